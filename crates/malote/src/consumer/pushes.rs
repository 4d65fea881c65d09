//! Keeps a sidecar's requests running while their checks and results share statements.
//!
//! ```text
//!   an effect   [ check · call · record ]       holds its permit throughout, so that a crash repeats few calls
//!   a push        check [ request ] record      holds it for the request only, since `admit` makes a repeat harmless
//! ```
//!
//! With few permits, groups would be too small to save anything, and each wait for a group would leave the application idle.
//! In the at-least-once mode, a push is run like an effect.

use super::{
    Consumer,
    failure::ExecutionError,
    route::{RoutedMessage, Target},
};
use crate::Service;
use malote_core::{ServiceStore, Store};
use std::time::Instant;
use tokio::sync::SemaphorePermit;

/// How many pushes may be checked or await their record, in addition to the running requests.
pub(super) fn max_ahead<S: Store>(service: &Service<S>) -> usize {
    if service.application.as_ref().is_some_and(|application| application.admits()) { 128 } else { 0 }
}

/// A push that was checked before its wait for a permit.
pub(super) struct CheckedPush<'c> {
    _permit: SemaphorePermit<'c>,
    is_due: Result<bool, ExecutionError>,
    expires: Instant,
}

impl CheckedPush<'_> {
    /// The result of the check, unless it has expired.
    pub(super) fn is_due(&self) -> Option<Result<bool, ExecutionError>> {
        (Instant::now() < self.expires).then(|| self.is_due.clone())
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// `None` if the message is not checked ahead.
    pub(super) async fn check_push(&self, message: &RoutedMessage<'_, S>) -> Option<CheckedPush<'_>> {
        let Target::Push(envelope, application) = &message.target else { return None };
        if message.isolated || !application.admits() {
            return None;
        }
        let permit = self.push_permits.acquire().await.ok().filter(|_| !self.stop.is_cancelled())?;
        // a longer wait could span a failover, or an operator's redrive
        let expires = Instant::now() + self.timing().offset_check;
        Some(CheckedPush { _permit: permit, is_due: self.is_call_due(message, envelope).await, expires })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;
    use tokio::sync::Semaphore;

    #[test]
    fn a_check_expires() {
        let (permits, now) = (Semaphore::new(1), Instant::now());
        let check = |expires| CheckedPush { _permit: permits.try_acquire().unwrap(), is_due: Ok(true), expires };
        assert!(matches!(check(now + Duration::from_secs(3600)).is_due(), Some(Ok(true))));
        assert!(check(now).is_due().is_none());
    }
}
