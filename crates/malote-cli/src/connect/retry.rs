//! Waits for a database or a transport: retries transient errors, and fails on permanent ones.

use crate::output::CommandError;
use malote::{Class, Health, State, StoreError, TransportError, chain, retry::Backoff};
use std::time::Duration;

const RETRY_BACKOFF: Backoff = Backoff { first: Duration::from_millis(200), most: Duration::from_secs(5) };

/// Why a database or transport could not be opened.
pub enum OpenError {
    /// A later attempt may succeed.
    Transient(String),
    /// An operator has to fix it.
    Permanent(String),
}

impl From<StoreError> for OpenError {
    fn from(error: StoreError) -> Self {
        if error.class == Class::Final { Self::Permanent(chain(&error)) } else { Self::Transient(chain(&error)) }
    }
}

impl From<TransportError> for OpenError {
    fn from(error: TransportError) -> Self {
        if error.transient { Self::Transient(chain(&error)) } else { Self::Permanent(chain(&error)) }
    }
}

#[cfg(not(files_only))]
impl From<sqlx::Error> for OpenError {
    fn from(error: sqlx::Error) -> Self {
        // class 42: a missing privilege or table
        match error.as_database_error().and_then(|error| error.code()).is_some_and(|code| code.starts_with("42")) {
            true => Self::Permanent(format!("{error}; `malote grants` prints the privileges that each role needs")),
            false => Self::Transient(error.to_string()),
        }
    }
}

/// The name of a service's database in the readiness report.
pub fn database(service: &str) -> String {
    format!("{service} database")
}

/// Retries `open` while it fails transiently, and reports each failure in the log and as readiness.
pub async fn open_with_retry<T, F>(what: &str, health: &Health, open: impl Fn() -> F) -> Result<T, CommandError>
where
    F: Future<Output = Result<T, OpenError>>,
{
    health.set(what, State::Starting);
    let mut attempt = 0;
    loop {
        attempt += 1;
        match open().await {
            Ok(opened) => {
                health.set(what, State::Working);
                return Ok(opened);
            }
            Err(OpenError::Permanent(why)) => return Err(CommandError::new(what, why)),
            Err(OpenError::Transient(why)) => {
                let wait = RETRY_BACKOFF.wait(attempt, 1.0);
                tracing::warn!("waiting for {what}, retrying in {wait:.1?}: {why}");
                health.set(what, State::Failing(why));
                tokio::time::sleep(wait).await;
            }
        }
    }
}
