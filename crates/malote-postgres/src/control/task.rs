//! The task that owns a control connection.

use super::{Connector, Operation, Request};
use crate::{
    connect::{PROBE_TIMEOUT, connect_error},
    error::invalidates_connection,
    sql::Query,
};
use sqlx::{
    Acquire, AssertSqlSafe, Connection, Executor, Row,
    postgres::{PgListener, PgNotification, PgRow},
};
use std::{collections::HashMap, sync::Arc, time::Duration};
use tokio::{
    sync::mpsc::{UnboundedReceiver, UnboundedSender},
    time::{Instant, sleep, timeout, timeout_at},
};

/// After this much silence, a connection without listeners is closed, and one with listeners is tested.
const IDLE_TIMEOUT: Duration = Duration::from_secs(20);
/// How often the slots are replaced if abandoned connections, which may never answer, hold all of them.
const ABANDON_INTERVAL: Duration = Duration::from_secs(120);
const PING_TIMEOUT: Duration = Duration::from_secs(5);

/// Connects whenever there is a request, and serves requests until that connection ends.
pub(super) async fn run(connector: Arc<Connector>, mut requests: UnboundedReceiver<Request>) {
    let (mut slots, mut created) = (connector.slots(), Instant::now());
    let mut is_reported = false;
    while let Some(request) = requests.recv().await {
        if request.reply.is_closed() {
            continue;
        }
        if slots.size() == slots.options().get_max_connections() && created.elapsed() > ABANDON_INTERVAL {
            (slots, created) = (connector.slots(), Instant::now());
        }
        let connecting = timeout_at(request.queued + connector.timeout, Box::pin(connector.connect(&slots)));
        match connecting.await.unwrap_or(Err(sqlx::Error::PoolTimedOut)) {
            Ok(connection) => {
                is_reported = false;
                Link { connection, listeners: HashMap::new() }.serve(request, &mut requests).await;
            }
            Err(error) => {
                let is_timeout = matches!(error, sqlx::Error::PoolTimedOut);
                let _ = request.reply.send(Err(error));
                if is_timeout && !std::mem::replace(&mut is_reported, true) {
                    tokio::spawn(report_refusal(connector.clone()));
                }
            }
        }
    }
}

/// Logs the cause of a timeout. The driver hides it, and the callers have usually given up by then.
async fn report_refusal(connector: Arc<Connector>) {
    if let Ok(options) = connector.options().await
        && let sqlx::Error::Database(error) = connect_error(&options).await
    {
        tracing::warn!("the server refuses the connection for leases and notifications: {error}");
    }
}

/// An open connection, and its listeners by channel.
struct Link {
    connection: PgListener,
    listeners: HashMap<String, Vec<UnboundedSender<PgNotification>>>,
}

impl Link {
    async fn serve(mut self, first: Request, requests: &mut UnboundedReceiver<Request>) {
        let mut is_usable = self.handle(first).await;
        while is_usable {
            while let Some(notification) = self.connection.next_buffered() {
                self.dispatch(&notification);
            }
            is_usable = tokio::select! {
                Some(request) = requests.recv() => self.handle(request).await,
                received = self.connection.try_recv() => {
                    received.ok().flatten().inspect(|notification| self.dispatch(notification)).is_some()
                }
                () = sleep(IDLE_TIMEOUT) => self.has_listeners() && self.is_on_primary().await,
            };
        }
    }

    /// Returns whether the connection is still usable.
    async fn handle(&mut self, Request { operation, mut reply, .. }: Request) -> bool {
        if reply.is_closed() {
            return true;
        }
        let abandoned = async {
            reply.closed().await;
            sleep(PROBE_TIMEOUT).await;
        };
        let result = tokio::select! {
            result = self.execute(operation) => result,
            () = abandoned => return false,
        };
        let is_usable = !result.as_ref().is_err_and(|error| invalidates_connection(error));
        let _ = reply.send(result);
        is_usable
    }

    async fn execute(&mut self, operation: Operation) -> Result<Vec<PgRow>, sqlx::Error> {
        match operation {
            Operation::Query(query, None) => query.fetch_all(&mut self.connection).await,
            Operation::Query(query, Some(begin)) => self.query_in_transaction(query, begin).await,
            Operation::Text(statement) => self.connection.fetch_all(statement.text()).await,
            Operation::Listen(channels, listener) => {
                let new = channels.iter().filter(|channel| !self.listeners.contains_key(*channel));
                self.connection.listen_all(new.map(String::as_str).collect::<Vec<_>>()).await?;
                for channel in channels {
                    let listeners = self.listeners.entry(channel).or_default();
                    listeners.retain(|listener| !listener.is_closed());
                    listeners.push(listener.clone());
                }
                Ok(Vec::new())
            }
        }
    }

    async fn query_in_transaction(&mut self, query: Query, begin: String) -> Result<Vec<PgRow>, sqlx::Error> {
        let connection = self.connection.acquire().await?;
        let rows = async {
            connection.execute(AssertSqlSafe(begin)).await?;
            // the previous transaction may have had another server connection
            connection.clear_cached_statements().await?;
            query.fetch_all(&mut *connection).await
        };
        let rows = rows.await;
        let ended = connection.execute(if rows.is_ok() { "COMMIT" } else { "ROLLBACK" }).await;
        rows.and_then(|rows| ended.map(|_| rows))
    }

    fn dispatch(&mut self, notification: &PgNotification) {
        if let Some(listeners) = self.listeners.get_mut(notification.channel()) {
            listeners.retain(|listener| listener.send(notification.clone()).is_ok());
        }
    }

    fn has_listeners(&self) -> bool {
        self.listeners.values().flatten().any(|listener| !listener.is_closed())
    }

    /// A dead connection is silent, and so is one to a demoted server.
    async fn is_on_primary(&mut self) -> bool {
        let row = timeout(PING_TIMEOUT, self.connection.fetch_one("SELECT NOT pg_is_in_recovery()")).await;
        matches!(row.map(|row| row?.try_get(0)), Ok(Ok(true)))
    }
}
