//! What an error says about the other connections: the server was lost, or it refuses the login.

use crate::{
    Problem,
    error::{invalidates_connection, sqlstate},
};
use std::{
    error::Error,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::sync::Notify;

/// PgBouncer reports a refused login as a protocol violation, as it does an outage, so only the text tells them apart.
const POOLER_REFUSALS: [&str; 8] = [
    "authentication failed",
    "login rejected",
    "no such user",
    "no such database",
    // the server's, which PgBouncer passes on
    "is not permitted to log in",
    "\" does not exist",
    "permission denied for database",
    "pg_hba.conf",
];

/// Whether an error, or one that caused it, is a refused login.
pub(crate) fn is_refused_login(error: &(dyn Error + 'static)) -> bool {
    std::iter::successors(Some(error), |&error| error.source()).any(|error| match error.downcast_ref() {
        Some(error) => sqlstate(error).is_some_and(|state| {
            state.starts_with("28")
                || state == "08P01" && POOLER_REFUSALS.iter().any(|words| error.to_string().contains(words))
        }),
        None => error.downcast_ref().is_some_and(Problem::refuses_login),
    })
}

/// Connections made before a certain moment are not to be trusted.
#[derive(Debug)]
pub(crate) struct ConnectionCutoff {
    start: Instant,
    /// Microseconds since `start`.
    since: AtomicU64,
    /// Notified when a server may be lost, and at the end.
    pub(super) lost: Arc<Notify>,
    /// Notified when a login is refused, and at the end.
    pub(super) refused: Arc<Notify>,
}

impl Drop for ConnectionCutoff {
    fn drop(&mut self) {
        self.lost.notify_one();
        self.refused.notify_one();
    }
}

impl Default for ConnectionCutoff {
    fn default() -> Self {
        Self { start: Instant::now(), since: AtomicU64::new(0), lost: Arc::default(), refused: Arc::default() }
    }
}

impl ConnectionCutoff {
    pub(crate) fn covers(&self, age: Duration) -> bool {
        let made = self.start.elapsed().saturating_sub(age);
        made >= Duration::from_micros(self.since.load(Ordering::Relaxed))
    }

    /// Moves the cutoff to now.
    pub(crate) fn advance(&self) {
        let now = self.start.elapsed().as_micros().try_into().unwrap_or(u64::MAX);
        self.since.fetch_max(now, Ordering::Relaxed);
    }

    /// Moves the cutoff to now if the error shows that the server was lost.
    pub(crate) fn learn(&self, error: &(dyn Error + 'static)) {
        if is_refused_login(error) {
            // the connections that exist stay good
            self.refused.notify_one();
        } else if invalidates_connection(error) {
            self.advance();
            self.lost.notify_one();
        }
        // the current host is unreachable
        if matches!(error.downcast_ref(), Some(sqlx::Error::PoolTimedOut)) {
            self.lost.notify_one();
        }
    }
}
