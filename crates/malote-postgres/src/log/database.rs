//! The log's connections and statements. It finds its server and follows failovers as a store does.

use crate::{
    Builder, Log, Problem,
    error::sqlstate,
    sql::{LOG, Query, Statement, identifier::Identifier, statements},
    store::{Inner, Session, TxTimeouts},
    url::invalid,
};
use malote_core::{Class, StoreError, TransportError};
use sqlx::postgres::PgRow;
use std::{
    io,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

/// The limit of one operation.
const TIMEOUT: Duration = Duration::from_secs(20);
/// A frozen process keeps a transaction open for this long at most.
const IDLE_TIMEOUT: Duration = Duration::from_secs(3);

statements!(LogStatements in LOG: append,
    append_and_notify,
    begin_session,
    check_receipts,
    commit_offsets,
    compact,
    create_topics,
    forget_group,
    has_members,
    has_migrations,
    inspect_partitions,
    join_group,
    list_backlog,
    list_bounds,
    list_migrations,
    list_owners,
    list_topics,
    load_group,
    load_identity,
    load_settings,
    poll,
    read,
    read_tail,
    rename_group,
    retain,
    save_checkpoint,
    save_claim,
    save_group,
    scan,
    set_closed,
    set_retention,
    identify_database,
    list_readers,
    status_groups,
    status_stopped,
    status_tables,
    status_topics);

pub(super) struct Database {
    /// The log's own connections, or those of a store in the same database.
    server: Mutex<Arc<Inner>>,
    /// The connection budget in the log's URL.
    budget: Option<u32>,
    schema: Identifier,
    pub(super) sql: LogStatements,
}

impl Database {
    pub(super) async fn connect(builder: Builder) -> Result<Self, TransportError> {
        let server = builder.connect().await.map_err(transport_error)?.inner;
        let (schema, budget) = (server.schema.clone(), server.budget);
        Ok(Self { sql: LogStatements::new(&schema), schema, budget, server: server.into() })
    }

    pub(super) fn server(&self) -> Arc<Inner> {
        self.server.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Runs an operation. It fails if the server does not answer, or is replaced meanwhile.
    pub(super) async fn run<T>(
        &self,
        doing: &str,
        operation: impl Future<Output = Result<T, sqlx::Error>> + Send,
    ) -> Result<T, TransportError> {
        let lost = |kind, why: &str| Err(sqlx::Error::Io(io::Error::new(kind, why)));
        let server = self.server();
        let result = tokio::select! {
            biased;
            result = Box::pin(operation) => result,
            () = server.failed_over.notified() => lost(io::ErrorKind::ConnectionAborted, "the server has changed"),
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

    /// Like [`query`](Self::query), on the control connection: a member that waits for the pool would miss its heartbeat.
    pub(super) async fn control_query<T>(
        &self,
        doing: &str,
        query: Query,
        read: impl Fn(&PgRow) -> Result<T, sqlx::Error> + Send + Sync,
    ) -> Result<Vec<T>, TransportError> {
        self.run(doing, async { self.server().control_query(query).await?.iter().map(&read).collect() }).await
    }

    /// Runs a statement without parameters on the control connection.
    pub(super) async fn simple_query(&self, statement: Statement) -> Result<Vec<PgRow>, sqlx::Error> {
        self.server().control_text(statement).await
    }

    async fn session(&self) -> Result<Session, sqlx::Error> {
        match self.server().needs_transaction() {
            true => self.begin().await,
            false => self.server().session().await,
        }
    }

    pub(super) async fn begin(&self) -> Result<Session, sqlx::Error> {
        self.server().begin_within(TxTimeouts { idle: Some(IDLE_TIMEOUT), ..TxTimeouts::default() }).await
    }

    pub(super) fn schema(&self) -> &Identifier {
        &self.schema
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
            _ => transport_error(self.server().failed(doing, error)),
        }
    }
}

impl Log {
    pub(crate) fn server(&self) -> Arc<Inner> {
        self.0.database.server()
    }

    pub(crate) fn budget(&self) -> Option<u32> {
        self.0.database.budget
    }

    /// Closes the log's own connections, and uses the store's from now on.
    pub(crate) fn use_connections_of(&self, store: &Arc<Inner>) {
        let mut server = self.0.database.server.lock().unwrap_or_else(PoisonError::into_inner);
        *server = store.clone();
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
