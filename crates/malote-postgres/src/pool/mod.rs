//! Lends the connections of an sqlx pool to malote's sessions, and keeps that pool as small as its load allows.
//!
//! sqlx uses its idle connections in turn, so periodic work keeps all of them from timing out. It also opens a new one
//! whenever two statements overlap, and tests each returned connection with a round trip.

mod activity;
mod checkout;
mod session;
mod spares;

pub(crate) use activity::Activity;
pub(crate) use checkout::is_known_clean;
pub(crate) use session::Session;

use crate::connect::ConnectionCutoff;
use checkout::Checkout;
use spares::Spares;
use sqlx::PgPool;
use std::{
    sync::{
        Arc, Weak,
        atomic::{AtomicU32, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::time::{sleep, timeout};

/// How long background work waits for a connection in use before a quiet pool opens another.
const GROWTH_DELAY: Duration = Duration::from_millis(200);
/// How long a new connection may take before one that has become free is used instead.
const CONNECT_DELAY: Duration = Duration::from_millis(500);
/// sqlx does not signal that a connection has become idle.
const FREE_POLL: Duration = Duration::from_millis(2);

pub(crate) struct Pool {
    driver: PgPool,
    cutoff: Arc<ConnectionCutoff>,
    activity: Arc<Activity>,
    /// `None` where the driver's hooks must see each use: in an application's pool, and behind a pooler.
    spares: Option<Arc<Spares>>,
    /// The connections that sessions and spares hold.
    checked_out: Arc<AtomicU32>,
}

impl Pool {
    pub(crate) fn new(
        driver: PgPool,
        cutoff: Arc<ConnectionCutoff>,
        activity: Arc<Activity>,
        keeps_spares: bool,
        is_private: bool,
    ) -> Arc<Self> {
        let spares = keeps_spares.then(|| Spares::new(driver.clone(), is_private));
        Arc::new(Self { driver, cutoff, activity, spares, checked_out: Arc::default() })
    }

    /// Takes a free connection, or opens one.
    pub(crate) async fn acquire(&self) -> Result<Session, sqlx::Error> {
        // first, so that a connection cannot become a spare between the check and the wait
        let _waiter = self.spares.as_deref().map(Spares::register_waiter);
        let checkout = match self.take_spare() {
            Some(spare) => spare,
            None => {
                // boxed, because it would make its callers overflow the stack in unoptimised builds
                let checkout = timeout(self.driver.options().get_acquire_timeout(), Box::pin(self.check_out()));
                checkout.await.map_err(|_| sqlx::Error::PoolTimedOut)??
            }
        };
        Ok(Session::new(checkout, self.spares.clone()))
    }

    /// Like [`Self::acquire`], but periodic tasks that coincide take turns on one connection.
    pub(crate) async fn acquire_for_background(&self) -> Result<Session, sqlx::Error> {
        if self.activity.is_quiet() && self.driver.size() == 1 && self.limit() > 1 {
            let _ = timeout(GROWTH_DELAY, self.until_free()).await;
        }
        self.acquire().await
    }

    async fn check_out(&self) -> Result<Checkout, sqlx::Error> {
        loop {
            let since = Instant::now();
            // sqlx retries a full server until its timeout, and ignores connections that are returned meanwhile
            let freed = async {
                sleep(CONNECT_DELAY).await;
                while self.is_full() || self.free() == 0 {
                    sleep(10 * FREE_POLL).await;
                }
            };
            tokio::select! {
                biased;
                connection = self.driver.acquire() => return Ok(Checkout::new(connection?, since, &self.checked_out)),
                () = freed => {}
            }
            if let Some(spare) = self.take_spare() {
                return Ok(spare);
            }
        }
    }

    fn take_spare(&self) -> Option<Checkout> {
        // closing the pool waits for all of its connections
        let spares = self.spares.as_ref().filter(|_| !self.driver.is_closed())?;
        let spare = std::iter::from_fn(|| spares.pop()).find(|spare| self.cutoff.covers(spare.since.elapsed()))?;
        self.activity.record_use();
        Some(spare)
    }

    async fn until_free(&self) {
        while self.free() == 0 {
            sleep(FREE_POLL).await;
        }
    }

    /// The open connections that nobody uses.
    pub(crate) fn free(&self) -> usize {
        self.driver.num_idle() + self.spares.as_ref().map_or(0, |spares| spares.len())
    }

    pub(crate) fn limit(&self) -> u32 {
        self.driver.options().get_max_connections()
    }

    /// Whether all connections are known to be open. The driver's size also counts attempts to connect.
    pub(crate) fn is_full(&self) -> bool {
        self.checked_out.load(Ordering::Relaxed) as usize + self.driver.num_idle() >= self.limit() as usize
    }

    /// Closes all free connections but one whenever the pool is quiet. Runs until it is dropped or closed.
    pub(crate) async fn shrink_when_quiet(pool: Weak<Self>) {
        loop {
            sleep(activity::WINDOW).await;
            let Some(pool) = pool.upgrade().filter(|pool| !pool.driver.is_closed()) else { return };
            pool.activity.end_window();
            // the application cannot use these, and would open the closed connection again
            let reserved = pool.spares.as_ref().map_or(0, |spares| spares.reserved());
            while pool.activity.is_quiet()
                && pool.free() > 1 + reserved
                && let Some(mut idle) = pool.driver.try_acquire()
            {
                idle.close_on_drop();
            }
        }
    }
}
