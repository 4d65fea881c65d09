//! A service's own database as one SQLite file.
//!
//! SQLite allows one writer at a time. A second gets "locked", and a reader cannot upgrade once another connection has
//! committed. This store hides both: every write transaction takes the lock when it begins, transactions of one process
//! queue for one connection (write_queue.rs), and other processes are waited for.
//!
//! ```text
//!   begin ──▶ turn ──▶ writer ──BEGIN IMMEDIATE──▶ Tx ──COMMIT──▶ relay is woken
//!   pool() ──────────▶ readers (cannot write)
//! ```

mod caller_tx;
mod claim;
mod classify;
mod crash_tracking;
mod dead_letters;
mod executor;
mod flow;
mod group_commit;
mod idempotency;
mod inbox;
mod inspect;
mod internal;
mod lock;
mod migrate;
mod outbox;
mod parking;
mod path;
mod poll_cache;
mod probe;
mod record;
mod relay;
mod release_requests;
mod retention;
mod saga;
mod settings;
mod settle;
mod timer;
mod tx;
mod tx_guard;
mod wal;
mod write_queue;

pub use tx::Tx;

use crate::{
    fsync::{GroupSync, Wal},
    network_fs,
};
use classify::failed;
use malote_core::{
    Admission, Admitted, Class, DeadLetter, Envelope, Expectation, Expectations, FlowKey, Lease, LeaseOutcome,
    ProcessId, Read, SaveOutcome, Sealer, Store, StoreError,
    internal::Anchor,
    relay::{Cursor, Window},
};
use sqlx::{
    Connection, SqliteConnection, SqlitePool,
    sqlite::{SqliteConnectOptions, SqliteJournalMode, SqlitePoolOptions, SqliteSynchronous},
};
use std::{
    collections::BTreeSet,
    error::Error,
    path::PathBuf,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicI64, Ordering},
    },
    time::Duration,
};
use tokio::sync::{Mutex, Notify};
use write_queue::{WriteQueue, WriterKind};

/// A service's own database: one SQLite file.
#[derive(Clone)]
pub struct Sqlite(Arc<Inner>);

struct Inner {
    path: PathBuf,
    instance: OnceLock<String>,
    /// The single write connection, used only with a permit; its options; and its transaction's state.
    writer: Arc<Mutex<Option<SqliteConnection>>>,
    options: SqliteConnectOptions,
    writing: tx_guard::TxGuard,
    write_queue: WriteQueue,
    pending_claims: idempotency::PendingClaims,
    pending_releases: release_requests::PendingReleases,
    poll_cache: poll_cache::PollCache,
    wal: Wal,
    readers: SqlitePool,
    appended: Notify,
    /// None where commits are not waited for.
    syncs: Option<GroupSync>,
    /// Rows of the outbox up to this one are on the disk.
    synced_up_to: AtomicI64,
    lock_wait: Duration,
    keep_outbox: Duration,
    checkpoints: wal::Checkpoints,
    /// Of the flows that begin with what is published here.
    expectations: Expectations,
}

/// How to open a [`Sqlite`].
#[derive(Clone, Debug)]
pub struct Builder {
    sync_every_commit: bool,
    readers: u32,
    lock_wait: Duration,
    keep_outbox: Duration,
    create: bool,
}

impl Default for Builder {
    fn default() -> Self {
        Self {
            sync_every_commit: true,
            readers: 4,
            lock_wait: Duration::from_secs(60),
            keep_outbox: Duration::from_secs(24 * 3600),
            create: true,
        }
    }
}

impl Builder {
    /// Sets whether commits wait for an fsync. On by default. Without it, a power cut may lose the last commits; a
    /// process crash loses none either way.
    pub fn sync_every_commit(mut self, yes: bool) -> Self {
        self.sync_every_commit = yes;
        self
    }

    /// Sets the number of read connections. Defaults to 4.
    pub fn readers(mut self, readers: u32) -> Self {
        self.readers = readers.max(1);
        self
    }

    /// How long to wait while another process holds the write lock; 60 s by default. After it a
    /// begin fails with [`Class::Conflict`].
    pub fn lock_wait(mut self, wait: Duration) -> Self {
        self.lock_wait = wait;
        self
    }

    /// Sets how long published rows are kept for replay, counted from when they were written. Defaults to 24 h; zero
    /// deletes them once published.
    pub fn keep_outbox(mut self, keep: Duration) -> Self {
        self.keep_outbox = keep;
        self
    }

    /// Sets whether a missing file is created. On by default; inspection tools turn it off.
    pub fn create(mut self, yes: bool) -> Self {
        self.create = yes;
        self
    }

    /// Opens a path or `sqlite:` URL, by default creating the file if necessary.
    pub async fn open(self, url_or_path: &str) -> Result<Sqlite, StoreError> {
        let doing = || format!("opening the SQLite file {url_or_path:?}");
        let options = path::options(url_or_path).map_err(failed(doing()))?;
        if [":memory:", "mode=memory"].iter().any(|memory| url_or_path.contains(memory)) {
            let source = "several connections share the database, so it has to be a file".into();
            return Err(StoreError { doing: doing(), class: Class::Final, source });
        }
        let options = options
            .create_if_missing(self.create)
            .journal_mode(SqliteJournalMode::Wal)
            // commits share an fsync afterwards
            .synchronous(SqliteSynchronous::Normal)
            .foreign_keys(true)
            // a WAL that grew under a long reader gives its space back
            .pragma("journal_size_limit", (64 << 20).to_string())
            // the own retry at BEGIN does the waiting, with jitter and in the queue's order
            .busy_timeout(Duration::from_millis(10));
        let whole = SqlitePoolOptions::new()
            .max_lifetime(None)
            .idle_timeout(None)
            .test_before_acquire(false)
            .acquire_timeout(self.lock_wait);
        let path = options.get_filename().to_owned();
        let reading = options.clone().busy_timeout(self.lock_wait).pragma("query_only", "on");
        let store = Sqlite(Arc::new(Inner {
            syncs: self.sync_every_commit.then(|| GroupSync::of(&path)),
            synced_up_to: AtomicI64::new(0),
            wal: Wal::of(&path),
            path,
            instance: OnceLock::new(),
            writer: Arc::default(),
            options,
            writing: tx_guard::TxGuard::default(),
            write_queue: WriteQueue::default(),
            pending_claims: idempotency::PendingClaims::default(),
            pending_releases: release_requests::PendingReleases::default(),
            poll_cache: poll_cache::PollCache::default(),
            readers: whole.max_connections(self.readers).connect_lazy_with(reading),
            appended: Notify::new(),
            lock_wait: self.lock_wait,
            keep_outbox: self.keep_outbox,
            checkpoints: wal::Checkpoints::default(),
            expectations: Expectations::default(),
        }));
        // the first connection makes the file and turns the WAL on
        store.connect().await.map_err(|e| StoreError { doing: doing(), ..e })?;
        network_fs::warn(&store.0.path);
        Ok(store)
    }
}

impl Sqlite {
    /// Opens a file as [`Builder::default`] does. Call [`Sqlite::migrate`] before the first use.
    pub async fn open(url_or_path: &str) -> Result<Self, StoreError> {
        Builder::default().open(url_or_path).await
    }

    /// The file that a path or a `sqlite:` URL means. `~/` is the home folder.
    pub fn path_of(url_or_path: &str) -> PathBuf {
        path::options(url_or_path).map_or_else(|_| url_or_path.into(), |options| options.get_filename().to_owned())
    }

    /// Opens a file with other settings.
    pub fn builder() -> Builder {
        Builder::default()
    }

    /// Returns a read-only pool for queries outside of a transaction. To write, use [`Store::begin`].
    pub fn pool(&self) -> &SqlitePool {
        &self.0.readers
    }

    /// Waits until all commits are synced. On error, their durability is unknown.
    async fn synced(&self, doing: &str) -> Result<(), StoreError> {
        let Some(syncs) = &self.0.syncs else { return Ok(()) };
        let failed =
            |error: std::io::Error| StoreError { doing: doing.to_owned(), class: Class::Unknown, source: error.into() };
        syncs.catch_up().await.map_err(failed)
    }

    /// Records that the outbox is synced up to this row. Positions are handed out in the order of commits.
    fn mark_synced(&self, row: i64) {
        self.0.synced_up_to.fetch_max(row, Ordering::Relaxed);
    }

    /// Closes the connections after the transactions that are in flight. What was written goes from
    /// the WAL into the file, and the WAL goes away, unless another process has the file open.
    pub async fn close(&self) {
        let _permit = self.0.write_queue.take(WriterKind::Request).await;
        self.0.readers.close().await;
        if let Some(writer) = self.0.writer.lock().await.take() {
            // the next open finishes any cleanup that fails here
            let _ = writer.close().await;
        }
    }
}

impl Store for Sqlite {
    type Tx = Tx;

    async fn begin(&self, sealer: Sealer) -> Result<Tx, StoreError> {
        tx::begin(self, sealer, WriterKind::Request).await
    }
    async fn begin_bounded(&self, sealer: Sealer, _: Duration) -> Result<Tx, StoreError> {
        // nothing but the write lock is waited for, and that only here
        tx::begin(self, sealer, WriterKind::Task).await
    }
    fn classify(&self, error: &(dyn Error + Send + Sync + 'static)) -> Class {
        classify::of(error)
    }
    fn blames_rows(&self, error: &StoreError) -> bool {
        error.class == Class::Final || classify::blames_rows(error)
    }
    async fn admit_events(
        &self,
        tx: &mut Tx,
        consumer: &str,
        events: &[&Envelope],
    ) -> Result<Vec<Admitted>, StoreError> {
        let (admitted, free) = inbox::admit_events(tx, consumer, events).await?;
        tx.lanes_are_free = free;
        Ok(admitted)
    }
    async fn knows(&self, tx: &mut Tx, consumer: &str, event: &Envelope) -> Result<bool, StoreError> {
        Ok(inbox::knows(tx, consumer, event).await?.0)
    }
    async fn admit(&self, tx: &mut Tx, consumer: &str, events: &[Admission]) -> Result<Vec<bool>, StoreError> {
        inbox::admit(tx, consumer, events).await
    }
    async fn seen(&self, consumer: &str, events: &[Admission]) -> Result<Vec<bool>, StoreError> {
        inbox::seen(&self.0.readers, consumer, events).await
    }
    async fn set_aside(&self, tx: &mut Tx, dead: &DeadLetter) -> Result<(), StoreError> {
        dead_letters::store_dead_letter(tx, dead, false).await
    }
    fn expect(&self, expectation: Expectation) {
        self.0.expectations.add(expectation);
    }
    async fn end_flows(&self, tx: &mut Tx, flows: &BTreeSet<FlowKey>) -> Result<(), StoreError> {
        let begun = tx.begun.clone();
        flow::end(tx, flows, &begun).await
    }
    async fn take_lease(&self, name: &str, who: ProcessId, lasts: Duration) -> Result<LeaseOutcome, StoreError> {
        relay::take_lease(self, name, who, lasts).await
    }
    async fn release_lease(&self, lease: &Lease) -> Result<(), StoreError> {
        relay::release_lease(self, lease).await
    }
    async fn read(&self, window: &Window) -> Result<Read, StoreError> {
        let read = outbox::read(self, window).await?;
        let last = read.rows.last().map_or(0, |row| row.seq);
        if last > self.0.synced_up_to.load(Ordering::Relaxed) {
            self.synced("reading the outbox").await?;
            self.mark_synced(last);
        }
        Ok(read)
    }
    async fn save(&self, lease: &Lease, cursor: &Cursor, lasts: Duration) -> Result<SaveOutcome, StoreError> {
        relay::save(self, lease, cursor, lasts, Anchor::default()).await
    }
    async fn woken(&self) {
        self.0.appended.notified().await;
    }
    async fn upkeep(&self, cursor: &Cursor) -> Result<String, StoreError> {
        outbox::upkeep(self, cursor).await
    }
    async fn keep_settings(&self, prefix: &str, settings: &[(String, i64)]) -> Result<(), StoreError> {
        settings::keep(self, prefix, settings).await
    }
}
