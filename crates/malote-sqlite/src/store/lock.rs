//! The write lock: a permit within the process, then `BEGIN IMMEDIATE` among processes.
//!
//! ```text
//!   lock() ── turn ──▶ BEGIN IMMEDIATE, again while busy ──▶ Locked ── commit() ──▶ a task: COMMIT
//!     │ given up half-way                                      │ dropped
//!     └── sqlx's thread rolls back what nobody has taken       └── ROLLBACK, queued before the permit
//!                                                                  is passed on
//! ```
//!
//! A BEGIN sent as a plain statement stays open if its caller is cancelled, and the next user would write into a
//! transaction that is never committed. So it goes through sqlx's own begin, which rolls back on cancellation; a
//! connection still found in a transaction is replaced.
//!
//! The connection is passed on with the permit. A pool would ping it each time, which costs as much as a statement.
//!
//! The lock is released as soon as the commit is written; the committer then waits for the sync (fsync.rs).

use super::{Sqlite, WriterKind, classify, failed, record::Query, tx::commit_failed, write_queue::WritePermit};
use malote_core::{BoxFuture, Class, StoreError, retry::Backoff};
use sqlx::{Connection, SqlSafeStr, SqliteConnection, sqlite::SqliteTransactionManager};
use sqlx_core::transaction::TransactionManager;
use std::{
    ops::{Deref, DerefMut},
    time::Duration,
};
use tokio::{sync::OwnedMutexGuard, time::Instant};

const BEGINNING: &str = "beginning a transaction";

/// Logs transaction boundaries, which sqlx does not.
macro_rules! log_statement {
    ($statement:literal) => {
        tracing::debug!(target: "malote_sqlite::store::statements", $statement)
    };
}

/// The connection that writes, until it is dropped; none before the first use, and after it has failed.
pub(super) type Writer = OwnedMutexGuard<Option<SqliteConnection>>;

/// An open transaction that holds the write lock. Its fields are dropped in this order.
pub(super) struct Locked {
    writer: Writer,
    _permit: WritePermit,
    store: Sqlite,
    /// Whether it is still to be ended.
    open: bool,
    /// Whether its commit is done only once it is on the disk.
    durable: bool,
}

impl Sqlite {
    /// Takes a permit, then the write lock.
    pub(super) async fn lock(&self, who: WriterKind) -> Result<Locked, StoreError> {
        self.lock_for(who, true).await
    }

    /// Like `lock`, without a sync: for writes that must survive a process crash but may be lost in a power cut.
    pub(super) async fn lock_unsynced(&self, who: WriterKind) -> Result<Locked, StoreError> {
        self.lock_for(who, false).await
    }

    /// Runs one statement in autocommit mode, without a sync, and returns the number of rows that it changed.
    pub(super) async fn write(
        &self,
        who: WriterKind,
        doing: &str,
        statement: impl Fn() -> Query<'static> + Send,
    ) -> Result<u64, StoreError> {
        let changed = self.write_uncounted(who, doing, statement).await?;
        self.after_commit();
        Ok(changed)
    }

    /// Like `write`, without invalidating the poll cache.
    pub(super) async fn write_uncounted(
        &self,
        who: WriterKind,
        doing: &str,
        statement: impl Fn() -> Query<'static> + Send,
    ) -> Result<u64, StoreError> {
        let _permit = self.write_permit(who).await?;
        let written = self.writer(move |writer| Box::pin(statement().execute(writer))).await;
        written.map(|(_, done)| done.rows_affected()).map_err(failed(doing))
    }

    pub(super) async fn write_permit(&self, who: WriterKind) -> Result<WritePermit, StoreError> {
        self.0.write_queue.take(who).await.map_err(|closed| StoreError {
            doing: BEGINNING.into(),
            class: Class::Transient,
            source: closed.into(),
        })
    }

    async fn lock_for(&self, who: WriterKind, durable: bool) -> Result<Locked, StoreError> {
        let permit = self.write_permit(who).await?;
        let begin = || Some("BEGIN IMMEDIATE".into_sql_str());
        let begun = self.writer(|writer| Box::pin(SqliteTransactionManager::begin(writer, begin()))).await;
        let (writer, ()) = begun.map_err(failed(BEGINNING))?;
        log_statement!("BEGIN IMMEDIATE");
        self.0.writing.begun();
        Ok(Locked { writer, _permit: permit, store: self.clone(), open: true, durable })
    }

    /// Opens the connection that writes, if there is none yet.
    pub(super) async fn connect(&self) -> Result<(), StoreError> {
        let connected = self.writer(|_| Box::pin(std::future::ready(Ok(())))).await;
        connected.map(drop).map_err(failed("connecting"))
    }

    /// Runs `attempt` on the write connection, retrying while another process holds the lock. Returns the connection
    /// and the result.
    pub(super) async fn writer<T>(
        &self,
        attempt: impl for<'w> Fn(&'w mut SqliteConnection) -> BoxFuture<'w, Result<T, sqlx::Error>> + Send,
    ) -> Result<(Writer, T), sqlx::Error> {
        let mut writer = self.0.writer.clone().lock_owned().await;
        let end = Instant::now() + self.0.lock_wait;
        let mut attempts = 0;
        loop {
            // boxed, because opening the connection is a large future that would inflate every caller
            let attempted = match Box::pin(self.ready(&mut writer)).await {
                Ok(connection) => attempt(connection).await,
                Err(error) => Err(error),
            };
            match attempted {
                Ok(done) => return Ok((writer, done)),
                Err(busy) if classify::is_busy(&busy) && Instant::now() < end => pause(&mut attempts).await,
                Err(error) => {
                    if matches!(error, sqlx::Error::WorkerCrashed) {
                        *writer = None;
                    }
                    return Err(error);
                }
            }
        }
    }

    /// The connection that writes, with no transaction open.
    async fn ready<'w>(&self, writer: &'w mut Writer) -> Result<&'w mut SqliteConnection, sqlx::Error> {
        if self.0.readers.is_closed() {
            return Err(sqlx::Error::PoolClosed);
        }
        if let Some(connection) = &mut **writer
            && connection.is_in_transaction()
            // its rollback may be in progress
            && (connection.ping().await.is_err() || connection.is_in_transaction())
        {
            **writer = None;
        }
        if writer.is_none() {
            let mut connection = SqliteConnection::connect_with(&self.0.options).await?;
            self.0.writing.clone().install(&mut connection).await?;
            self.0.poll_cache.others.reset_version();
            **writer = Some(connection);
        }
        self.0.writing.clear();
        writer.as_mut().ok_or(sqlx::Error::WorkerCrashed)
    }
}

/// Before the next attempt.
async fn pause(attempts: &mut u32) {
    *attempts = attempts.saturating_add(1);
    let pause = Backoff { first: Duration::from_millis(1), most: Duration::from_millis(8) };
    tokio::time::sleep(pause.wait(*attempts, fastrand::f64())).await;
}

impl Locked {
    /// Commits in a spawned task, so that cancellation cannot interrupt it, and calls `then` on success.
    pub(super) async fn commit(mut self, doing: &str, then: impl FnOnce() + Send + 'static) -> Result<(), StoreError> {
        self.store.0.writing.committing(doing)?;
        let context = doing.to_owned();
        let commit = async move {
            log_statement!("COMMIT");
            let committed = SqliteTransactionManager::commit(&mut self).await;
            committed.map_err(|error| commit_failed(&context, error))?;
            self.open = false;
            let (store, durable) = (self.store.clone(), self.durable);
            drop(self);
            store.after_commit();
            if durable {
                store.synced(&context).await?;
            }
            then();
            Ok(())
        };
        match tokio::spawn(commit).await {
            Ok(result) => result,
            Err(stopped) => Err(StoreError { doing: doing.into(), class: Class::Unknown, source: stopped.into() }),
        }
    }

    /// Fails when the transaction is not there any more.
    pub(super) fn check(&self, doing: &str) -> Result<(), StoreError> {
        self.store.0.writing.check(doing)
    }

    pub(super) async fn rollback(mut self, doing: &str) -> Result<(), StoreError> {
        log_statement!("ROLLBACK");
        if !self.is_in_transaction() {
            // see `drop`
            return Ok(());
        }
        SqliteTransactionManager::rollback(&mut self).await.map_err(failed(doing))?;
        self.open = false;
        Ok(())
    }
}

impl Drop for Locked {
    /// Queues the rollback; the connection's next user waits for it.
    fn drop(&mut self) {
        if !self.open {
            return;
        }
        if self.is_in_transaction() {
            SqliteTransactionManager::start_rollback(self);
        } else {
            // sqlx has noticed an early end, and would not roll back what statements have begun since
            *self.writer = None;
        }
    }
}

// the connection is never taken while a transaction is open
const OPEN: &str = "a transaction has its connection";

impl Deref for Locked {
    type Target = SqliteConnection;
    fn deref(&self) -> &SqliteConnection {
        self.writer.as_ref().expect(OPEN)
    }
}

impl DerefMut for Locked {
    fn deref_mut(&mut self) -> &mut SqliteConnection {
        self.writer.as_mut().expect(OPEN)
    }
}
