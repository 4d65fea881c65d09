//! The write lock: a turn within the process, then `BEGIN IMMEDIATE` among the processes.
//!
//! ```text
//!   lock() ── turn ──▶ BEGIN IMMEDIATE, again while busy ──▶ Locked ── commit() ──▶ a task: COMMIT
//!     │ given up half-way                                      │ dropped
//!     └── sqlx's thread rolls back what nobody has taken       └── ROLLBACK, queued before the turn
//!                                                                  is passed on
//! ```
//!
//! A BEGIN that is sent as a statement like any other stays open when its caller gives up, and the
//! next user of the connection writes into a transaction that nobody commits. So it goes through
//! sqlx's own way to begin, which is taken back; and a connection that is still found in a transaction
//! by whoever comes next is replaced.
//!
//! The connection goes from one to the next with the turn. A pool would ask it whether it is well each time, which costs
//! as much as a statement.
//!
//! The lock is passed on as soon as a commit is written. Whoever asked for it waits for the disk, too (fsync.rs).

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

/// Says what begins and ends transactions, of which sqlx tells nothing.
macro_rules! tell {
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
    /// Takes a turn, then the write lock.
    pub(super) async fn lock(&self, who: WriterKind) -> Result<Locked, StoreError> {
        self.lock_for(who, true).await
    }

    /// The same for a commit that need not wait for the disk: what it writes is there after the death
    /// of the process, and its loss in a power cut, which ends every process, does no harm.
    pub(super) async fn lock_light(&self, who: WriterKind) -> Result<Locked, StoreError> {
        self.lock_for(who, false).await
    }

    /// Runs one statement as a transaction of its own, which need not wait for the disk either; says how many rows it
    /// changed.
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

    /// The same for what changes nothing that anybody looks for.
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
        tell!("BEGIN IMMEDIATE");
        self.0.writing.begun();
        Ok(Locked { writer, _permit: permit, store: self.clone(), open: true, durable })
    }

    /// Opens the connection that writes, if there is none yet.
    pub(super) async fn connect(&self) -> Result<(), StoreError> {
        let connected = self.writer(|_| Box::pin(std::future::ready(Ok(())))).await;
        connected.map(drop).map_err(failed("connecting"))
    }

    /// The connection that writes, and what came of a first `attempt` with it: that is made again and again while another
    /// process has the lock.
    pub(super) async fn writer<T>(
        &self,
        attempt: impl for<'w> Fn(&'w mut SqliteConnection) -> BoxFuture<'w, Result<T, sqlx::Error>> + Send,
    ) -> Result<(Writer, T), sqlx::Error> {
        let mut writer = self.0.writer.clone().lock_owned().await;
        let end = Instant::now() + self.0.lock_wait;
        let mut attempts = 0;
        loop {
            // boxed, as it may have to open the connection: whoever waits for it would be as large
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
            // its rollback may be under way
            && (connection.ping().await.is_err() || connection.is_in_transaction())
        {
            **writer = None;
        }
        if writer.is_none() {
            let mut connection = SqliteConnection::connect_with(&self.0.options).await?;
            self.0.writing.clone().over(&mut connection).await?;
            self.0.poll_cache.others.counted_anew();
            **writer = Some(connection);
        }
        self.0.writing.over_now();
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
    /// Commits in a task of its own, and when that went well does `then`.
    pub(super) async fn commit(mut self, doing: &str, then: impl FnOnce() + Send + 'static) -> Result<(), StoreError> {
        self.store.0.writing.committing(doing)?;
        let doing_so = doing.to_owned();
        let commit = async move {
            tell!("COMMIT");
            let committed = SqliteTransactionManager::commit(&mut self).await;
            committed.map_err(|error| commit_failed(&doing_so, error))?;
            self.open = false;
            let (store, durable) = (self.store.clone(), self.durable);
            drop(self);
            store.after_commit();
            if durable {
                store.synced(&doing_so).await?;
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
        tell!("ROLLBACK");
        SqliteTransactionManager::rollback(&mut self).await.map_err(failed(doing))?;
        self.open = false;
        Ok(())
    }
}

impl Drop for Locked {
    /// Queues the rollback at once; whoever has the connection next waits for it.
    fn drop(&mut self) {
        if self.open {
            SqliteTransactionManager::start_rollback(self);
        }
    }
}

// nobody takes it out of there while a transaction is open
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
