//! Keeps a sidecar's requests running while their checks and results share statements.
//!
//! ```text
//!   an effect   [ check · call · record ]       holds its permit throughout, so that a crash repeats few calls
//!   a push        check [ request ] record      holds it for the request only
//! ```
//!
//! With few permits, groups would be too small to save anything, and each wait for a group would leave the application idle.

use super::{
    Consumer,
    route::{RoutedMessage, Target},
};
use malote_core::ServiceStore;
use std::time::{Duration, Instant};
use tokio::sync::SemaphorePermit;

/// How many pushes may be checked or await their record, in addition to the running requests.
pub(super) const PUSHES_AHEAD: usize = 128;
/// An older check is repeated: another process or an operator may have changed the inbox or the lane.
const CHECK_LIFETIME: Duration = Duration::from_secs(1);

/// A push that was checked before its wait for a permit.
pub(super) struct CheckedPush<'c> {
    _permit: SemaphorePermit<'c>,
    /// `None` if the check has failed.
    is_due: Option<bool>,
    at: Instant,
}

impl CheckedPush<'_> {
    /// The result of the check, if it still counts.
    pub(super) fn is_due(&self) -> Option<bool> {
        self.is_due.filter(|_| self.at.elapsed() < CHECK_LIFETIME)
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// `None` if the message is no push.
    pub(super) async fn check_push(&self, message: &RoutedMessage<'_, S>) -> Option<CheckedPush<'_>> {
        let Target::Push(envelope, _) = &message.target else { return None };
        let permit = self.push_permits.acquire().await.ok()?;
        if self.stop.is_cancelled() {
            return None;
        }
        let is_due = self.is_call_due(message, envelope).await.ok();
        Some(CheckedPush { _permit: permit, is_due, at: Instant::now() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::sync::Semaphore;

    #[test]
    fn an_old_check_does_not_count() {
        let (permits, now) = (Semaphore::new(1), Instant::now());
        let checked_at = |at| CheckedPush { _permit: permits.try_acquire().unwrap(), is_due: Some(true), at }.is_due();
        assert_eq!(checked_at(now + Duration::from_secs(3600)), Some(true));
        assert_eq!(checked_at(now - CHECK_LIFETIME), None);
    }
}
