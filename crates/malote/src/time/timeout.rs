//! Runs user code with a timeout, and turns panics into failures.

use futures::FutureExt;
use malote_core::{Failure, Outcome};
use std::{any::Any, future::Future, panic::AssertUnwindSafe, time::Duration};

/// Runs `work`; a timeout or a panic becomes a retryable failure.
pub(crate) async fn with_timeout<T>(limit: Duration, work: impl Future<Output = Outcome<T>>) -> Outcome<T> {
    match tokio::time::timeout(limit, AssertUnwindSafe(work).catch_unwind()).await {
        Ok(Ok(outcome)) => outcome,
        Ok(Err(panic)) => Err(Failure::retry(format!("it panicked: {}", panic_message(&*panic)))),
        Err(_) => Err(Failure::retry(format!("timed out after {limit:?}"))),
    }
}

fn panic_message(panic: &(dyn Any + Send)) -> &str {
    let text = panic.downcast_ref::<&str>().copied();
    text.or_else(|| panic.downcast_ref::<String>().map(String::as_str)).unwrap_or("nothing")
}
