//! The command's clock and timeouts. In debug builds, tests replace them through the environment.

use chrono::{DateTime, Utc};
use malote::{Clock as _, SystemClock};
use std::time::Duration;

/// The current time.
pub fn now() -> DateTime<Utc> {
    overridden("MALOTE_TEST_NOW").unwrap_or_else(|| SystemClock.now())
}

/// A time limit for a database, a transport or a relay to answer.
pub fn timeout(default: Duration) -> Duration {
    test_timeout().unwrap_or(default)
}

/// The time limit that a test has set.
pub fn test_timeout() -> Option<Duration> {
    overridden("MALOTE_TEST_TIMEOUT_MS").map(Duration::from_millis)
}

fn overridden<T: std::str::FromStr>(variable: &str) -> Option<T> {
    if cfg!(debug_assertions) { std::env::var(variable).ok()?.parse().ok() } else { None }
}
