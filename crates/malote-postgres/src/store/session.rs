//! Connections and transactions for malote's own statements.

use super::{Inner, TxTimeouts};
use crate::{
    spares::{Spare, Spares},
    sql::Query,
};
use sqlx::{AssertSqlSafe, Connection, PgConnection, Postgres as Db, pool::PoolConnection, postgres::PgRow};
use std::{
    ops::{Deref, DerefMut},
    sync::{Arc, atomic::Ordering},
    time::Duration,
};
use tokio::sync::OwnedSemaphorePermit;

/// A transaction of malote's own that is idle for this long has lost its process. Longer than a transport may take
/// to answer, for which rows of an adopted table are kept locked.
const IDLE_TIMEOUT: Duration = Duration::from_secs(120);

impl Inner {
    /// Waits for an external caller's permit, with the pool's timeout.
    pub(crate) async fn request_permit(&self) -> Result<OwnedSemaphorePermit, sqlx::Error> {
        let request_permits = self.request_permits.clone();
        let place =
            tokio::time::timeout(self.pool.options().get_acquire_timeout(), request_permits.acquire_owned()).await;
        place.map_err(|_| sqlx::Error::PoolTimedOut)?.map_err(|_| sqlx::Error::PoolClosed)
    }

    /// A transaction of malote's own, whose statements follow each other.
    pub(crate) async fn begin(&self) -> Result<sqlx::Transaction<'static, Db>, sqlx::Error> {
        self.begin_within(TxTimeouts { idle: Some(IDLE_TIMEOUT), ..TxTimeouts::default() }).await
    }

    /// A transaction on a connection of the pool, which the server ends when it is over its limits. All in one message.
    pub(crate) async fn begin_within(&self, limits: TxTimeouts) -> Result<sqlx::Transaction<'static, Db>, sqlx::Error> {
        let mut begin = self.begin_statement(limits);
        // other pools do this on their spare connections
        if self.is_shared && self.spares.is_replanning_due() {
            begin.push_str("; DISCARD PLANS");
        }
        let mut tx = boxed(self.pool.begin_with(AssertSqlSafe(begin))).await?;
        if self.is_shared && self.behind_pooler {
            // they were deallocated with the BEGIN
            tx.clear_cached_statements().await?;
        }
        Ok(tx)
    }

    pub(crate) fn begin_statement(&self, limits: TxTimeouts) -> String {
        // Read committed, whatever the database's default is: `admit` and the lanes reason about it. Deferrable changes
        // nothing then, and is the mark by which `append_outbox.sql` knows this transaction.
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
        if self.needs_transaction() {
            return Ok(Session::Within(self.begin().await?));
        }
        Ok(Session::Plain(boxed(self.pool.acquire()).await?))
    }

    /// A session for plain statements, which may run on a spare connection. Not for sqlx's `begin`.
    pub(crate) async fn statement_session(&self) -> Result<Session, sqlx::Error> {
        match (!self.needs_transaction()).then(|| self.spare()).flatten() {
            Some(spare) => Ok(Session::Spare(spare, self.spares.clone())),
            None => self.session().await,
        }
    }

    /// Runs one statement outside the caller's transaction (if need be, in one of its own), and returns the number
    /// of rows that it changed.
    pub(crate) async fn execute(&self, query: Query) -> Result<u64, sqlx::Error> {
        let mut session = self.statement_session().await?;
        let changed = query.execute(&mut *session).await?.rows_affected();
        session.done().await.map(|()| changed)
    }

    /// Runs one query outside the caller's transaction (if need be, in one of its own).
    pub(crate) async fn fetch_all(&self, query: Query) -> Result<Vec<PgRow>, sqlx::Error> {
        self.statement_session().await?.finish_with(query).await
    }

    /// Like [`Self::fetch_all`], for a query that always returns one row.
    pub(crate) async fn fetch_one(&self, query: Query) -> Result<PgRow, sqlx::Error> {
        self.fetch_all(query).await?.pop().ok_or(sqlx::Error::RowNotFound)
    }

    /// A connection for one operation of the relay.
    pub(crate) async fn relay_session(&self) -> Result<Session, sqlx::Error> {
        if self.behind_pooler {
            return self.session().await;
        }
        Ok(Session::Plain(boxed(self.relay_pool().acquire()).await?))
    }
}

/// Boxes a future that may open a connection. It is large, and would make its callers overflow the stack in unoptimised
/// builds.
fn boxed<T>(connecting: impl Future<Output = T> + Send) -> impl Future<Output = T> + Send {
    Box::pin(connecting)
}

/// A connection on which one statement is a transaction.
pub(crate) enum Session {
    Plain(PoolConnection<Db>),
    Within(sqlx::Transaction<'static, Db>),
    /// With where it returns to.
    Spare(Spare, Arc<Spares>),
}

impl Session {
    /// Runs a last query, and ends the session.
    pub(crate) async fn finish_with(mut self, query: Query) -> Result<Vec<PgRow>, sqlx::Error> {
        let rows = query.fetch_all(&mut *self).await?;
        self.done().await.map(|()| rows)
    }

    pub(crate) async fn done(self) -> Result<(), sqlx::Error> {
        match self {
            Self::Plain(_) => Ok(()),
            Self::Within(tx) => tx.commit().await,
            Self::Spare(spare, spares) => {
                spares.add(spare);
                Ok(())
            }
        }
    }
}

impl Deref for Session {
    type Target = PgConnection;
    fn deref(&self) -> &PgConnection {
        match self {
            Self::Plain(connection) => connection,
            Self::Within(tx) => tx,
            Self::Spare(spare, _) => spare,
        }
    }
}

impl DerefMut for Session {
    fn deref_mut(&mut self) -> &mut PgConnection {
        match self {
            Self::Plain(connection) => connection,
            Self::Within(tx) => tx,
            Self::Spare(spare, _) => spare,
        }
    }
}
