//! A connection outside the driver's pool, and its way back.

use futures::FutureExt;
use sqlx::{Connection, Executor, PgConnection, Postgres as Db, pool::PoolConnection, postgres::PgTransactionManager};
use sqlx_core::transaction::TransactionManager;
use std::{
    ops::{Deref, DerefMut},
    sync::{
        Arc,
        atomic::{AtomicU32, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::{runtime::Handle, time::timeout};

/// The driver tests a returned connection without a timeout, so a server that hangs would keep its slot for ever.
const RETURN_TIMEOUT: Duration = Duration::from_secs(10);

tokio::task_local! {
    static IS_CLEAN: bool;
}

/// For the driver's release hook: whether the connection is known to have no transaction open.
pub(crate) fn is_known_clean() -> bool {
    IS_CLEAN.try_with(|is_clean| *is_clean).unwrap_or(false)
}

/// Dropped, on any thread, it rolls back and returns to the pool.
pub(super) struct Checkout {
    /// `None` only during the drop.
    connection: Option<PoolConnection<Db>>,
    /// When it left the pool.
    pub(super) since: Instant,
    /// Whether its last session ended without an error. The driver may still count that session's transaction.
    pub(super) is_clean: bool,
    /// When a handler or a request last used it.
    pub(super) last_work: Option<Instant>,
    pub(super) runtime: Handle,
    count: Arc<AtomicU32>,
}

impl Checkout {
    pub(super) fn new(connection: PoolConnection<Db>, since: Instant, count: &Arc<AtomicU32>) -> Self {
        count.fetch_add(1, Ordering::Relaxed);
        Self {
            connection: Some(connection),
            since,
            is_clean: false,
            last_work: None,
            runtime: Handle::current(),
            count: count.clone(),
        }
    }
}

impl Drop for Checkout {
    fn drop(&mut self) {
        let _entered = self.runtime.enter();
        let Some(mut connection) = self.connection.take() else { return };
        if self.is_clean && connection.is_in_transaction() {
            // a ROLLBACK alone would write a warning to the server's log
            let _ = connection.execute("BEGIN").now_or_never();
        }
        PgTransactionManager::start_rollback(&mut connection);
        let (returning, count) = (IS_CLEAN.scope(self.is_clean, connection.return_to_pool()), self.count.clone());
        self.runtime.spawn(async move {
            let _ = timeout(RETURN_TIMEOUT, returning).await;
            count.fetch_sub(1, Ordering::Relaxed);
        });
    }
}

const PRESENT: &str = "a checkout has its connection until it is dropped";

impl Deref for Checkout {
    type Target = PgConnection;
    #[allow(clippy::expect_used)]
    fn deref(&self) -> &PgConnection {
        self.connection.as_ref().expect(PRESENT)
    }
}

impl DerefMut for Checkout {
    #[allow(clippy::expect_used)]
    fn deref_mut(&mut self) -> &mut PgConnection {
        self.connection.as_mut().expect(PRESENT)
    }
}
