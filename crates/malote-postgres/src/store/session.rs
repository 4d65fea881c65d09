//! Connections and transactions for malote's own statements.

use super::{Inner, TxTimeouts};
use crate::{pool::Session, sql::Query};
use sqlx::{AssertSqlSafe, Connection, Executor, postgres::PgRow};
use std::{
    sync::{Arc, PoisonError, atomic::Ordering},
    time::{Duration, Instant},
};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// How often one connection of a busy store discards its plans. A plan for a table that was last analysed while it was
/// empty scans it, and would stay until the next ANALYZE, however the table grows.
const REPLAN_INTERVAL: Duration = Duration::from_secs(1);

/// A transaction of malote's own that is idle for this long has lost its process. Longer than a transport may take
/// to answer, for which rows of an adopted table are kept locked.
const IDLE_TIMEOUT: Duration = Duration::from_secs(120);

impl Inner {
    /// Waits for an external caller's permit, with the pool's timeout.
    pub(crate) async fn request_permit(&self) -> Result<OwnedSemaphorePermit, sqlx::Error> {
        self.permit(&self.request_permits).await
    }

    pub(crate) async fn permit(&self, permits: &Arc<Semaphore>) -> Result<OwnedSemaphorePermit, sqlx::Error> {
        let permit = tokio::time::timeout(self.pool.options().get_acquire_timeout(), permits.clone().acquire_owned());
        permit.await.map_err(|_| sqlx::Error::PoolTimedOut)?.map_err(|_| sqlx::Error::PoolClosed)
    }

    /// A transaction of malote's own, whose statements follow each other.
    pub(crate) async fn begin(&self) -> Result<Session, sqlx::Error> {
        self.begin_within(TxTimeouts { idle: Some(IDLE_TIMEOUT), ..TxTimeouts::default() }).await
    }

    /// A transaction of malote's own, which the server ends when it is over its limits.
    pub(crate) async fn begin_within(&self, limits: TxTimeouts) -> Result<Session, sqlx::Error> {
        Ok(self.begin_on(self.sessions.acquire_for_background().await?, self.begin_statement(limits), None).await?.0)
    }

    /// The transaction of a handler or a request, and the rows of its `first` statements.
    pub(crate) async fn begin_work(
        &self,
        limits: TxTimeouts,
        first: Option<&str>,
    ) -> Result<(Session, Vec<PgRow>), sqlx::Error> {
        let mut begin = self.begin_statement(limits);
        if !self.behind_pooler && self.is_replanning_due() {
            begin.push_str("; DISCARD PLANS");
        }
        self.begin_on(self.sessions.acquire().await?.for_work(), begin, first).await
    }

    async fn begin_on(
        &self,
        mut session: Session,
        begin: String,
        first: Option<&str>,
    ) -> Result<(Session, Vec<PgRow>), sqlx::Error> {
        // Otherwise the driver must begin the transaction to count it, and discards the rows of that message.
        if let Some(first) = first
            && session.is_in_transaction()
            && !self.behind_pooler
        {
            let rows = session.begin_again(format!("{begin}; {first}")).await?;
            return Ok((session, rows));
        }
        session.begin_transaction(begin).await?;
        if self.is_shared && self.behind_pooler {
            // they were deallocated with the BEGIN
            session.clear_cached_statements().await?;
        }
        let rows = match first {
            Some(first) => session.fetch_all(AssertSqlSafe(first.to_owned())).await?,
            None => Vec::new(),
        };
        Ok((session, rows))
    }

    fn is_replanning_due(&self) -> bool {
        let mut replanned = self.replanned.lock().unwrap_or_else(PoisonError::into_inner);
        let elapsed = replanned.elapsed();
        if elapsed > REPLAN_INTERVAL {
            *replanned = Instant::now();
        }
        // after a longer pause, the store is not busy
        (REPLAN_INTERVAL..2 * REPLAN_INTERVAL).contains(&elapsed)
    }

    pub(crate) fn begin_statement(&self, limits: TxTimeouts) -> String {
        // Read committed, whatever the database's default is: `admit` and the lanes reason about it. Deferrable changes
        // nothing then, and is the mark by which `append_outbox` knows this transaction.
        let mut begin = "BEGIN ISOLATION LEVEL READ COMMITTED DEFERRABLE".to_owned();
        if self.behind_pooler {
            // The driver's statement names would collide with those of the server connection's previous user.
            begin.push_str("; DEALLOCATE ALL");
            begin.extend(self.set_local_path.iter().flat_map(|statement| ["; ", statement]));
        }
        limits.set_in(&mut begin, &self.defaults);
        begin
    }

    /// Whether a single statement needs a transaction around it. Preparing and running are two messages, which a pooler
    /// keeps together only in one. And without one, it runs at the session's isolation level.
    pub(crate) fn needs_transaction(&self) -> bool {
        self.behind_pooler || self.is_shared || self.has_stricter_isolation()
    }

    /// Whether the sessions' default is above read committed.
    pub(crate) fn has_stricter_isolation(&self) -> bool {
        self.defaults.is_stricter.load(Ordering::Relaxed)
    }

    /// A connection for one operation outside of a transaction.
    pub(crate) async fn session(&self) -> Result<Session, sqlx::Error> {
        match self.needs_transaction() {
            true => self.begin().await,
            false => self.sessions.acquire_for_background().await,
        }
    }

    /// Runs one statement outside the caller's transaction (if need be, in one of its own), and returns the number
    /// of rows that it changed.
    pub(crate) async fn execute(&self, query: Query) -> Result<u64, sqlx::Error> {
        let mut session = self.session().await?;
        let changed = query.execute(&mut *session).await?.rows_affected();
        session.done().await.map(|()| changed)
    }

    /// Runs one query outside the caller's transaction (if need be, in one of its own).
    pub(crate) async fn fetch_all(&self, query: Query) -> Result<Vec<PgRow>, sqlx::Error> {
        self.session().await?.finish_with(query).await
    }

    /// Like [`Self::fetch_all`], for a query that always returns one row.
    pub(crate) async fn fetch_one(&self, query: Query) -> Result<PgRow, sqlx::Error> {
        self.fetch_all(query).await?.pop().ok_or(sqlx::Error::RowNotFound)
    }
}
