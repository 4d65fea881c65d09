//! The control connection: one for each database, outside the pool, so that no load on the pool costs a lease.
//!
//! It listens for notifications, and runs the short statements of the relay and of the log's members. One task owns it,
//! so a caller that is cancelled or not polled blocks no other.

mod connector;
mod task;

pub(crate) use connector::{Connector, Target};

use crate::sql::{Query, Statement};
use malote_core::retry::Backoff;
use sqlx::postgres::{PgNotification, PgRow};
use std::{
    io,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::{
    sync::{mpsc, oneshot},
    task::JoinHandle,
    time::Instant,
};

/// The pauses between attempts to listen again.
pub(crate) const RECONNECT: Backoff = Backoff { first: Duration::from_millis(100), most: Duration::from_secs(10) };

/// Connects at its first use.
pub(crate) struct Control {
    connector: Arc<Connector>,
    task: Mutex<Option<(mpsc::UnboundedSender<Request>, JoinHandle<()>)>>,
}

enum Operation {
    /// A prepared statement. Behind a pooler, it has the statement that begins its transaction.
    Query(Query, Option<String>),
    /// Statements for the simple protocol.
    Text(Statement),
    Listen(Vec<String>, mpsc::UnboundedSender<PgNotification>),
}

struct Request {
    operation: Operation,
    queued: Instant,
    reply: oneshot::Sender<Result<Vec<PgRow>, sqlx::Error>>,
}

impl Control {
    pub(crate) fn new(connector: Connector) -> Self {
        Self { connector: Arc::new(connector), task: Mutex::default() }
    }

    pub(crate) async fn query(&self, query: Query, begin: Option<String>) -> Result<Vec<PgRow>, sqlx::Error> {
        self.request(Operation::Query(query, begin)).await
    }

    pub(crate) async fn text(&self, statement: Statement) -> Result<Vec<PgRow>, sqlx::Error> {
        self.request(Operation::Text(statement)).await
    }

    pub(crate) async fn listen(&self, channels: &[String]) -> Result<Listener, sqlx::Error> {
        let (sender, notifications) = mpsc::unbounded_channel();
        self.request(Operation::Listen(channels.to_vec(), sender)).await.map(|_| Listener(notifications))
    }

    /// Abandons the connection, and fails pending requests and listeners.
    pub(crate) fn disconnect(&self) {
        if let Some((_, task)) = self.lock().take() {
            task.abort();
        }
    }

    async fn request(&self, operation: Operation) -> Result<Vec<PgRow>, sqlx::Error> {
        let (reply, result) = oneshot::channel();
        self.send(Request { operation, queued: Instant::now(), reply });
        result.await.map_err(|_| lost())?
    }

    fn send(&self, request: Request) {
        let mut task = self.lock();
        // its runtime may have ended
        task.take_if(|(queue, _)| queue.is_closed());
        let (queue, _) = task.get_or_insert_with(|| {
            let (queue, requests) = mpsc::unbounded_channel();
            // a debug build of `spawn` copies the future twenty times on the stack
            (queue, tokio::spawn(Box::pin(task::run(self.connector.clone(), requests))))
        });
        let _ = queue.send(request);
    }

    fn lock(&self) -> MutexGuard<'_, Option<(mpsc::UnboundedSender<Request>, JoinHandle<()>)>> {
        self.task.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Control {
    fn drop(&mut self) {
        self.disconnect();
    }
}

/// The notifications of some channels. It ends with its connection, so that its user knows when some may have been missed.
pub(crate) struct Listener(mpsc::UnboundedReceiver<PgNotification>);

impl Listener {
    pub(crate) async fn next(&mut self) -> Result<PgNotification, sqlx::Error> {
        self.0.recv().await.ok_or_else(lost)
    }
}

fn lost() -> sqlx::Error {
    io::Error::new(io::ErrorKind::ConnectionAborted, "the connection was lost").into()
}
