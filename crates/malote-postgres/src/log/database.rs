//! The log's connections and statements. It finds its server and follows failovers as a store does.

use crate::{
    Builder, Problem,
    error::sqlstate,
    identifier::Identifier,
    sql::{Query, Statement, statements},
    store::{Inner, Session, TxTimeouts},
    url::invalid,
};
use malote_core::{Class, StoreError, TransportError};
use sqlx::{Executor, postgres::PgRow};
use std::{io, sync::Arc, time::Duration};

/// The limit of one operation.
const TIMEOUT: Duration = Duration::from_secs(20);
/// A frozen process keeps the lock of a topic or a group for this long at most.
const IDLE_TIMEOUT: Duration = Duration::from_secs(3);

statements!(LogStatements in "log/": append,
    begin_session,
    check_receipts,
    compact,
    create_topics,
    find_group,
    forget_group,
    has_migrations,
    inspect_partitions,
    join_group,
    list_backlog,
    list_members,
    list_migrations,
    list_owners,
    list_shares,
    list_topics,
    load_settings,
    lock_group,
    poll,
    read,
    remove_members,
    retain,
    save_checkpoint,
    save_shares,
    set_closed,
    set_retention,
    status_groups,
    status_tables,
    status_topics);

pub(super) struct Database {
    pub(super) server: Arc<Inner>,
    pub(super) sql: LogStatements,
}

impl Database {
    pub(super) async fn connect(builder: Builder) -> Result<Self, TransportError> {
        let server = builder.connect().await.map_err(transport_error)?.inner;
        Ok(Self { sql: LogStatements::new(&server.schema), server })
    }

    /// Runs an operation. It fails if the server does not answer, or is replaced meanwhile.
    pub(super) async fn run<T>(
        &self,
        doing: &str,
        operation: impl Future<Output = Result<T, sqlx::Error>> + Send,
    ) -> Result<T, TransportError> {
        let lost = |kind, why: &str| Err(sqlx::Error::Io(io::Error::new(kind, why)));
        let mut operation = Box::pin(operation);
        // declared later, so that it is dropped before the operation returns its connection
        let mut abandoned = Abandoned(Some(&self.server));
        let result = tokio::select! {
            biased;
            result = &mut operation => {
                abandoned.0 = None;
                result
            }
            () = self.server.failed_over.notified() => lost(io::ErrorKind::ConnectionAborted, "the server has changed"),
            () = tokio::time::sleep(TIMEOUT) => lost(io::ErrorKind::TimedOut, "the server does not answer"),
        };
        result.map_err(|error| self.failed(doing, error))
    }

    /// Runs one query as an operation.
    pub(super) async fn query<T>(
        &self,
        doing: &str,
        query: Query,
        read: impl Fn(&PgRow) -> Result<T, sqlx::Error> + Send + Sync,
    ) -> Result<Vec<T>, TransportError> {
        self.run(doing, async { self.session().await?.finish_with(query).await?.iter().map(&read).collect() }).await
    }

    /// Like [`query`](Self::query), for one that always returns a row.
    pub(super) async fn query_one<T>(
        &self,
        doing: &str,
        query: Query,
        read: impl Fn(&PgRow) -> Result<T, sqlx::Error> + Send + Sync,
    ) -> Result<T, TransportError> {
        self.query(doing, query, read).await?.pop().ok_or_else(|| self.failed(doing, sqlx::Error::RowNotFound))
    }

    /// Runs a statement without parameters. Behind a pooler, it needs no transaction around it.
    pub(super) async fn simple_query(&self, statement: Statement) -> Result<Vec<PgRow>, sqlx::Error> {
        let mut session = match self.server.has_stricter_isolation() {
            true => self.session().await?,
            false => Session::Plain(Box::pin(self.server.pool.acquire()).await?),
        };
        let rows = session.fetch_all(statement.text()).await?;
        session.done().await.map(|()| rows)
    }

    async fn session(&self) -> Result<Session, sqlx::Error> {
        match self.server.needs_transaction() {
            true => self.begin().await.map(Session::Within),
            false => self.server.session().await,
        }
    }

    pub(super) async fn begin(&self) -> Result<sqlx::Transaction<'static, sqlx::Postgres>, sqlx::Error> {
        self.server.begin_within(TxTimeouts { idle: Some(IDLE_TIMEOUT), ..TxTimeouts::default() }).await
    }

    pub(super) fn schema(&self) -> &Identifier {
        &self.server.schema
    }

    fn failed(&self, doing: &str, error: sqlx::Error) -> TransportError {
        match sqlstate(&error).as_deref() {
            Some(state @ ("ML001" | "ML002")) => {
                let message = error.as_database_error().map(|error| error.message().to_owned()).unwrap_or_default();
                let source = if state == "ML001" { Outdated(message).into() } else { Box::from(message) };
                TransportError { doing: doing.to_owned(), transient: true, source }
            }
            // no such schema, table or function
            Some("3F000" | "42P01" | "42883") => {
                let (schema, problem) = (self.schema().quoted(), Problem::from(error));
                let why = format!(
                    "the schema {schema} has no log, or only a part of one; run `malote log migrate` ({problem})"
                );
                TransportError::transient(doing, invalid(why))
            }
            _ => transport_error(self.server.failed(doing, error)),
        }
    }
}

/// An operation that was cut off may have left a transaction open, so no earlier connection is used again.
struct Abandoned<'a>(Option<&'a Inner>);

impl Drop for Abandoned<'_> {
    fn drop(&mut self) {
        if let Some(server) = self.0 {
            server.cutoff.advance();
        }
    }
}

/// The log may have gone back in time, so what the process knows of it is void.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(super) struct Outdated(pub(super) String);

pub(super) fn is_outdated(error: &TransportError) -> bool {
    error.source.is::<Outdated>()
}

pub(super) fn transport_error(error: StoreError) -> TransportError {
    TransportError { doing: error.doing, transient: error.class != Class::Final, source: error.source }
}
