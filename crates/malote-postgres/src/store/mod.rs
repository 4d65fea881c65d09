//! [`Postgres`]: the store.

mod recovery;
mod session;
mod store_trait;
mod timeouts;

pub(crate) use session::Session;
pub(crate) use timeouts::{SessionDefaults, TxTimeouts};

use crate::{
    Builder, Tx,
    connect::ConnectionCutoff,
    identifier::Identifier,
    partitions::AttachPauses,
    reader::Reader,
    spares::Spares,
    sql::{AnchoredStatements, Statements},
    wake::Wake,
};
use malote_core::{Expectations, Sealer, StoreError};
use sqlx::{PgPool, postgres::PgConnectOptions};
use std::{
    sync::{Arc, Mutex, atomic::AtomicBool},
    time::Duration,
};
use tokio::sync::{Notify, Semaphore};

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
    /// The pool's connect options, as the relay and the listener last got them.
    pub(crate) followed: Mutex<Arc<PgConnectOptions>>,
    /// One permit per connection available to external callers. They queue here, which keeps the pool's queue short for
    /// background tasks.
    pub(crate) request_permits: Arc<Semaphore>,
    /// The relay's own connections.
    pub(crate) relay: Mutex<PgPool>,
    /// Signals that the server has restarted, or is another.
    pub(crate) failed_over: Notify,
    pub(crate) sql: Statements,
    pub(crate) anchored: AnchoredStatements,
    pub(crate) schema: Identifier,
    pub(crate) wake: Wake,
    pub(crate) cutoff: Arc<ConnectionCutoff>,
    pub(crate) connect_failure: crate::connect_failure::ConnectFailure,
    pub(crate) defaults: Arc<SessionDefaults>,
    pub(crate) behind_pooler: bool,
    /// Sets the URL's search path for one transaction.
    pub(crate) set_local_path: Option<String>,
    /// What the URL asks for and does not get.
    pub(crate) url_warnings: Vec<String>,
    pub(crate) partition_rows: i64,
    pub(crate) attaching: AttachPauses,
    pub(crate) keep_outbox: Duration,
    pub(crate) reader: Reader,
    pub(crate) spares: Arc<Spares>,
    /// Whether the last read had rows far above their share of the byte limit. The next read then sums sizes at once.
    pub(crate) has_large_rows: AtomicBool,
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
    /// and never closes the pool. The relay and the listener open up to three connections of their own, with the pool's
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
