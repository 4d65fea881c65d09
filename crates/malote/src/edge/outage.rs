//! Logs requests that fail because the database is unavailable as one outage, instead of one error each.
//!
//! The state is per process, since a [`Problem`](super::Problem) knows no service. A successful request proves nothing:
//! it may not have needed the database. So the outage ends when no request has failed for a while.

use malote_core::{
    Class, StoreError, chain,
    outage::{Notice, Outage},
};
use std::{
    error::Error,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// Longer than a request waits for the database by default.
const QUIET: Duration = Duration::from_secs(30);

static OUTAGE: Mutex<Outage> = Mutex::new(Outage::NONE);

fn outage() -> MutexGuard<'static, Outage> {
    OUTAGE.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Logs why a request failed: as part of an outage if the database is unavailable, otherwise as an error.
pub(super) fn log_failure(what: &str, error: &(dyn Error + 'static)) {
    if is_unavailable(error) {
        log_unavailable(what, &chain(error))
    } else {
        tracing::error!(error = chain(error), "{what}")
    }
}

/// Whether a retry may succeed once the database is back.
pub(super) fn is_unavailable(error: &(dyn Error + 'static)) -> bool {
    match error.downcast_ref::<StoreError>() {
        Some(error) => matches!(error.class, Class::Transient | Class::Unknown),
        #[cfg(feature = "postgres")]
        None => malote_postgres::is_unavailable(error),
        #[cfg(not(feature = "postgres"))]
        None => false,
    }
}

/// Counts a request that failed for lack of the database.
pub(super) fn log_unavailable(what: &str, error: &str) {
    log_end();
    let notice = outage().failed(Instant::now());
    match notice {
        Some(Notice::Began) => {
            tracing::error!(error, "requests are failing, and are logged once a minute: {what}");
            if let Ok(runtime) = tokio::runtime::Handle::try_current() {
                runtime.spawn(await_end());
            }
        }
        Some(Notice::Continues(summary)) => {
            tracing::error!(error, "requests are still failing after {summary}: {what}")
        }
        None => tracing::debug!(error, "{what}"),
    }
}

async fn await_end() {
    while outage().is_ongoing() {
        tokio::time::sleep(QUIET / 6).await;
        log_end();
    }
}

fn log_end() {
    let ended = outage().end_if_quiet(Instant::now(), QUIET);
    if let Some(summary) = ended {
        tracing::info!("requests have stopped failing after {summary}; none has failed for {QUIET:?}");
    }
}
