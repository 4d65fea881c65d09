//! Finds out why the pool has no connection.
//!
//! The driver's pool retries a refused connection, a server that is starting and one that is full until its timeout,
//! and then reports only the timeout. A connection of our own shows the cause.

use super::PROBE_TIMEOUT;
use crate::{Problem, error::invalidates_connection};
use sqlx::{ConnectOptions as _, Connection as _, PgPool};
use std::{
    error::Error,
    iter::successors,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// The least time between two probes.
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// How long the result of a probe explains timeouts.
const VALID_FOR: Duration = Duration::from_secs(60);

/// The result of the latest probe.
#[derive(Clone, Default)]
pub(crate) struct ConnectFailure(Arc<Mutex<Probe>>);

#[derive(Default)]
struct Probe {
    started: Option<Instant>,
    error: Option<String>,
}

impl ConnectFailure {
    /// Replaces a pool timeout with its known cause. A lost connection starts a probe too, so that the cause is known
    /// by the first timeout.
    pub(crate) fn explain(&self, pool: &PgPool, is_full: bool, error: sqlx::Error) -> Problem {
        let is_timeout = matches!(error, sqlx::Error::PoolTimedOut);
        if !is_timeout && !invalidates_connection(&error) {
            return error.into();
        }
        // a probe beside a full pool would exceed the budget
        let cause = if is_timeout && is_full { None } else { self.probe(pool) };
        let cause = cause.unwrap_or_else(|| "all are in use, or the server does not answer".into());
        if is_timeout { Problem::NoConnection(cause) } else { error.into() }
    }

    /// Starts a probe if one is due, and returns the error of the one before.
    fn probe(&self, pool: &PgPool) -> Option<String> {
        let mut probe = self.lock();
        let age = probe.started.map_or(Duration::MAX, |started| started.elapsed());
        probe.error.take_if(|_| age > VALID_FOR);
        if let Some(runtime) = tokio::runtime::Handle::try_current().ok().filter(|_| age > PROBE_INTERVAL) {
            probe.started = Some(Instant::now());
            let (this, options) = (self.clone(), pool.connect_options());
            runtime.spawn(async move {
                let connect = async { options.connect().await?.close().await };
                let error = tokio::time::timeout(PROBE_TIMEOUT, connect).await.ok().and_then(Result::err);
                this.lock().error =
                    error.map(|error| format!("the last attempt to connect failed: {}", malote_core::chain(&error)));
            });
        }
        probe.error.clone()
    }

    fn lock(&self) -> MutexGuard<'_, Probe> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Whether a driver error, or one that it caused, shows that the server is unavailable.
#[doc(hidden)]
pub fn is_unavailable(error: &(dyn Error + 'static)) -> bool {
    invalidates_connection(error) || is_pool_timeout(error)
}

fn is_pool_timeout(error: &(dyn Error + 'static)) -> bool {
    let mut causes = successors(Some(error), |&error| error.source());
    causes.any(|error| matches!(error.downcast_ref(), Some(sqlx::Error::PoolTimedOut)))
}

/// Whether the store or a pool could not get a connection, so that nothing was attempted.
#[doc(hidden)]
pub fn lacks_connection(error: &(dyn Error + 'static)) -> bool {
    let mut problems = successors(Some(error), |&error| error.source()).filter_map(|error| error.downcast_ref());
    is_pool_timeout(error)
        || problems.any(|problem: &Problem| matches!(problem, Problem::NoConnection(_)) || problem.refuses_login())
}
