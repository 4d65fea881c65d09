//! [`Postgres`]: the store.

mod control;
pub(crate) mod idempotency;
mod recovery;
pub(crate) mod retention;
mod session;
pub(crate) mod settings;
mod store_trait;
mod timeouts;

pub(crate) use crate::pool::Session;
pub(crate) use timeouts::{SessionDefaults, TxTimeouts};

use crate::{
    Builder, Tx,
    connect::ConnectionCutoff,
    control::Control,
    outbox::{append::AppendStatements, horizon::HorizonSchedule, wake::Wake},
    pool::Pool,
    sql::{AnchoredStatements, Statements, identifier::Identifier},
    store::retention::PruneProgress,
    url::hosts::ServerRun,
};
use malote_core::{Expectations, Sealer, StoreError};
use sqlx::PgPool;
use std::{
    sync::{Arc, Mutex, atomic::AtomicBool},
    time::{Duration, Instant},
};
use tokio::sync::{Notify, Semaphore, watch};

/// A service's own PostgreSQL database. Cheap to clone; clones share the connections.
#[derive(Clone)]
pub struct Postgres {
    pub(crate) inner: Arc<Inner>,
}

/// What the clones share.
pub(crate) struct Inner {
    pub(crate) pool: PgPool,
    /// Whether the pool is the application's.
    pub(crate) is_shared: bool,
    /// Whether only a log uses these connections.
    pub(crate) is_log: bool,
    /// Lends the pool's connections to malote.
    pub(crate) sessions: Arc<Pool>,
    /// One permit per connection available to external callers. They queue here, which keeps the pool's queue short for
    /// background tasks.
    pub(crate) request_permits: Arc<Semaphore>,
    /// Handlers leave one connection free, so that they cannot all wait for a second one.
    pub(crate) handler_permits: Arc<Semaphore>,
    pub(crate) control: Arc<Control>,
    /// The connection to `listen_url`.
    pub(crate) direct: Option<Arc<Control>>,
    /// The connection budget of a process with this URL.
    pub(crate) budget: Option<u32>,
    /// The server that the pool reaches.
    pub(crate) server: watch::Sender<ServerRun>,
    /// Signals that the server has restarted, or is another.
    pub(crate) failed_over: Notify,
    pub(crate) sql: Statements,
    pub(crate) anchored: AnchoredStatements,
    pub(crate) appends: AppendStatements,
    pub(crate) schema: Identifier,
    pub(crate) wake: Wake,
    pub(crate) cutoff: Arc<ConnectionCutoff>,
    pub(crate) connect_failure: crate::connect::failure::ConnectFailure,
    pub(crate) defaults: Arc<SessionDefaults>,
    pub(crate) behind_pooler: bool,
    /// Sets the pool's search path for one transaction.
    pub(crate) set_local_path: Option<String>,
    /// Sets the role of an application's pool for one transaction.
    pub(crate) set_local_role: Option<String>,
    /// What the URL asks for and does not get.
    pub(crate) url_warnings: Vec<String>,
    pub(crate) pruned: PruneProgress,
    pub(crate) keep_outbox: Duration,
    pub(crate) large_counts: Mutex<crate::inspect::large_counts::LargeCounts>,
    /// When a connection last discarded its plans.
    pub(crate) replanned: Mutex<Instant>,
    /// Whether the last read had rows far above their share of the byte limit. The next read then sums sizes at once.
    pub(crate) has_large_rows: AtomicBool,
    pub(crate) horizon_schedule: Mutex<HorizonSchedule>,
    /// Of the flows that begin with what is published here.
    pub(crate) expectations: Expectations,
}

impl Postgres {
    /// Connects with the settings of [`Builder::new`].
    ///
    /// # Errors
    /// See [`Builder::connect`].
    pub async fn connect(url: &str) -> Result<Self, StoreError> {
        Builder::new(url).connect().await
    }

    /// Creates a store on the application's own pool. [`Builder::from_pool`] takes further settings.
    ///
    /// malote works with the pool's size, hooks and isolation level. It changes no session setting on its connections,
    /// and never closes the pool. It opens one more connection for leases and notifications, with the pool's
    /// current connect options and the role of its sessions.
    ///
    /// ```no_run
    /// # async fn f(pool: sqlx::PgPool) -> Result<(), malote_core::StoreError> {
    /// # use malote_postgres::Postgres;
    /// let store = Postgres::from_pool(pool.clone()).await?;
    /// store.migrate().await?;
    /// # Ok(())
    /// # }
    /// ```
    ///
    /// # Errors
    /// See [`Builder::connect`].
    pub async fn from_pool(pool: PgPool) -> Result<Self, StoreError> {
        Builder::from_pool(pool).connect().await
    }

    /// Creates a store without a server, on which every operation fails. Use it to build a service for its flow document
    /// where no database runs, such as in CI.
    pub async fn offline() -> Self {
        Builder::offline().await
    }

    /// Returns a builder for other settings.
    pub fn builder(url: impl Into<String>) -> Builder {
        Builder::new(url)
    }

    /// The pool, for statements that need no transaction with malote. Unless it is the application's own, a connection
    /// that comes back inside a transaction is cleaned before the next borrower gets it.
    pub fn pool(&self) -> &PgPool {
        &self.inner.pool
    }

    /// The schema of malote's tables.
    pub fn schema(&self) -> &str {
        self.inner.schema.as_str()
    }

    /// Begins a `READ COMMITTED` transaction. Cancel safe: dropping the future leaves no transaction open.
    ///
    /// # Errors
    /// Fails if no connection is available.
    pub async fn begin(&self, sealer: Sealer) -> Result<Tx, StoreError> {
        Tx::begin_external(self.inner.clone(), sealer, TxTimeouts::default()).await
    }
}

/// Whole seconds; a thousand years at most, too.
pub(crate) fn seconds(duration: Duration) -> i64 {
    (micros(duration) / 1e6) as i64
}

/// Microseconds, as the statements take a duration; a thousand years at most, which PostgreSQL's times can hold.
pub(crate) fn micros(duration: Duration) -> f64 {
    const LONGEST: f64 = 1e6 * 3600.0 * 24.0 * 365.0 * 1000.0;
    (duration.as_secs_f64() * 1e6).min(LONGEST)
}
