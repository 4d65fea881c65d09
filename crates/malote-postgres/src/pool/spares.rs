//! Clean connections that stay out of the driver's pool for a moment, which saves its round trip on their return.

use super::Checkout;
use sqlx::PgPool;
use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError, Weak},
    time::{Duration, Instant},
};
use tokio::task::JoinHandle;

/// A spare that is unused for this long returns to the pool.
const MAX_IDLE: Duration = Duration::from_millis(100);
/// The same after a handler or a request, since another is likely to follow.
const MAX_IDLE_AFTER_WORK: Duration = Duration::from_secs(2);
/// How often to check whether the pool has run out of connections.
const CHECK_INTERVAL: Duration = Duration::from_millis(20);
/// How long a connection stays out of the pool at most; only the pool enforces a connection's lifetime.
const MAX_HOLD: Duration = Duration::from_secs(60);

pub(super) struct Spares {
    pool: PgPool,
    /// Whether only malote uses the pool, so that all its waiters are registered.
    is_private: bool,
    /// Each waiter holds a clone.
    waiters: Arc<()>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// Each with the time of its last use, the most recent last.
    stack: Vec<(Checkout, Instant)>,
    /// The task that returns unused spares.
    returning: Option<JoinHandle<()>>,
}

impl Spares {
    pub(super) fn new(pool: PgPool, is_private: bool) -> Arc<Self> {
        Arc::new(Self { pool, is_private, waiters: Arc::default(), state: Mutex::default() })
    }

    /// Keeps the connection, unless a task may be waiting for it in the pool.
    pub(super) fn offer(self: &Arc<Self>, checkout: Checkout, is_awaited: bool) {
        let mut state = self.lock();
        if !(is_awaited || self.pool_has_room()) || checkout.since.elapsed() >= MAX_HOLD {
            return;
        }
        if state.returning.as_ref().is_none_or(JoinHandle::is_finished) {
            state.returning = Some(checkout.runtime.spawn(return_unused(Arc::downgrade(self))));
        }
        state.stack.push((checkout, Instant::now()));
    }

    /// The caller counts as waiting for a connection until it drops the result.
    pub(super) fn register_waiter(&self) -> Arc<()> {
        self.waiters.clone()
    }

    pub(super) fn pop(&self) -> Option<Checkout> {
        self.lock().stack.pop().map(|(checkout, _)| checkout)
    }

    pub(super) fn len(&self) -> usize {
        self.lock().stack.len()
    }

    /// The spares that are kept for the next handler or request.
    pub(super) fn reserved(&self) -> usize {
        self.lock().stack.iter().filter(|(spare, _)| has_worked(spare)).count()
    }

    fn pool_has_room(&self) -> bool {
        (self.is_private && Arc::strong_count(&self.waiters) == 1)
            || self.pool.num_idle() > 0
            || self.pool.size() < self.pool.options().get_max_connections()
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns unused spares to the pool, or all of them if it is exhausted or closed. Ends when none is left.
async fn return_unused(spares: Weak<Spares>) {
    loop {
        tokio::time::sleep(CHECK_INTERVAL).await;
        let Some(spares) = spares.upgrade() else { return };
        let (has_room, mut state) = (spares.pool_has_room() && !spares.pool.is_closed(), spares.lock());
        state.stack.retain(|(spare, used)| has_room && (used.elapsed() < MAX_IDLE || has_worked(spare)));
        if state.stack.is_empty() {
            state.returning = None;
            return;
        }
    }
}

fn has_worked(spare: &Checkout) -> bool {
    spare.last_work.is_some_and(|at| at.elapsed() < MAX_IDLE_AFTER_WORK)
}
