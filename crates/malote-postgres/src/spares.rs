//! Connections whose transaction has just been committed, for the next transactions.
//!
//! The pool takes a connection back by a task that tests it, with a round trip of its own. One that has committed is clean,
//! and a busy service wants it again at once. So it stays here for a moment. No transaction is open on it meanwhile, though
//! sqlx believes so.

use crate::store::{Inner, TxTimeouts};
use futures::FutureExt;
use sqlx::{AssertSqlSafe, Executor, Postgres as Db};
use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError, Weak},
    time::{Duration, Instant},
};
use tokio::{runtime::Handle, task::JoinHandle};

/// A spare that is unused for this long returns to the pool.
const UNUSED: Duration = Duration::from_millis(100);
/// How often to check whether the pool has run out of connections.
const CHECK_INTERVAL: Duration = Duration::from_millis(20);
/// How long a connection stays out of the pool at most; only the pool enforces a connection's lifetime.
const MAX_HOLD: Duration = Duration::from_secs(60);

/// The spare connections, most recently used last.
#[derive(Default)]
pub(crate) struct Spares(Mutex<State>);

#[derive(Default)]
struct State {
    waiting: Vec<Spare>,
    /// The task that returns unused spares.
    returning: Option<JoinHandle<()>>,
}

struct Spare {
    /// Always there, until it is used again.
    open: Option<Begun>,
    since: Instant,
    /// Where the pool takes it back, wherever this is dropped.
    runtime: Handle,
}

/// A transaction of sqlx, and since when its connection is out of the pool.
pub(crate) type Begun = (sqlx::Transaction<'static, Db>, Instant);

impl Inner {
    /// Begins a transaction on a connection that is here, if there is one and it is alive.
    pub(crate) async fn begin_again(&self, limits: TxTimeouts) -> Option<Begun> {
        let (mut open, left) = self.spare()?;
        if let Err(error) = open.execute(AssertSqlSafe(self.begin_statement(limits))).await {
            self.cutoff.learn(&error);
            self.spares.lock().waiting.clear();
            return None;
        }
        Some((open, left))
    }

    fn spare(&self) -> Option<Begun> {
        // whoever closes the pool waits for all of its connections
        while !self.pool.is_closed() {
            let mut spare = self.spares.lock().waiting.pop()?;
            if spare.open.as_ref().is_some_and(|(_, left)| self.cutoff.covers(left.elapsed())) {
                return spare.open.take();
            }
        }
        None
    }

    /// Keeps a connection that has just committed. Gives it back if somebody may wait for it in the pool.
    pub(crate) fn keep(self: &Arc<Self>, open: Begun, runtime: Handle) {
        let is_kept = self.has_more() && !self.behind_pooler && open.1.elapsed() < MAX_HOLD;
        let spare = Spare { open: Some(open), since: Instant::now(), runtime };
        if !is_kept {
            return;
        }
        let mut state = self.spares.lock();
        if state.returning.as_ref().is_none_or(JoinHandle::is_finished) {
            state.returning = Some(spare.runtime.spawn(give_back(Arc::downgrade(self))));
        }
        state.waiting.push(spare);
    }

    /// Whether the pool has connections for others.
    fn has_more(&self) -> bool {
        self.pool.num_idle() > 0 || self.pool.size() < self.pool.options().get_max_connections()
    }
}

/// Returns unused spares to the pool, or all of them if it is exhausted. Ends when none is left.
async fn give_back(inner: Weak<Inner>) {
    loop {
        tokio::time::sleep(CHECK_INTERVAL).await;
        let Some(inner) = inner.upgrade() else { return };
        let (has_more, mut state) = (inner.has_more(), inner.spares.lock());
        state.waiting.retain(|spare| has_more && spare.since.elapsed() < UNUSED);
        if state.waiting.is_empty() {
            state.returning = None;
            return;
        }
    }
}

impl Spares {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Spare {
    fn drop(&mut self) {
        let _entered = self.runtime.enter();
        if let Some((mut open, _)) = self.open.take() {
            // sqlx rolls back, which would write a warning to the server's log where nothing is open
            let _ = open.execute("BEGIN").now_or_never();
        }
    }
}
