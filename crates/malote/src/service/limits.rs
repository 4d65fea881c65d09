//! Limits for the handler of one event type.

use super::Service;
use malote_core::{Event, Store};
use std::time::Duration;

/// The longest interval between two messages.
const MAX_INTERVAL: Duration = Duration::from_secs(24 * 3600);

/// Limits for the handler or effect of one event type, in each process. See [`Service::limit`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct HandlerLimits {
    pub(crate) concurrency: Option<usize>,
    pub(crate) interval: Option<Duration>,
}

impl HandlerLimits {
    /// Sets how many calls, or transactions with the handler, may run at once. The minimum is 1.
    pub fn concurrency(self, max: usize) -> Self {
        Self { concurrency: Some(max.max(1)), ..self }
    }

    /// Allows `messages` in each `period`, evenly spaced. Above ten a second, those of 100 ms may start together. The minimum is
    /// one a day.
    pub fn rate(self, messages: u32, period: Duration) -> Self {
        Self { interval: Some((period / messages.max(1)).min(MAX_INTERVAL)), ..self }
    }
}

/// Limits.
impl<S: Store> Service<S> {
    /// Limits the handler or effect of `E`. Retries, and earlier versions that are [converted](Self::convert) to `E`, count against
    /// the limits. For its timeout and retry policy, see [`retrying`](crate::retrying).
    ///
    /// ```no_run
    /// # use malote::{Event, HandlerLimits, Service, Store};
    /// # use std::time::Duration;
    /// # fn f<S: Store, SignedUp: Event>(service: Service<S>) -> Service<S> {
    /// service.limit::<SignedUp>(HandlerLimits::default().concurrency(4).rate(600, Duration::from_secs(60)))
    /// # }
    /// ```
    pub fn limit<E: Event>(mut self, limits: HandlerLimits) -> Self {
        self.limits.insert(E::TYPE.to_owned(), limits);
        self
    }

    /// The errors for limits of types that have no handler of their own.
    pub(super) fn unused_limits(&self) -> impl Iterator<Item = String> {
        self.limits.keys().filter_map(|kind| match self.contracts.versions_from(kind).nth(1) {
            _ if !self.routes.contains_key(kind) => {
                Some(format!("service {} limits {kind}, which has no handler", self.name))
            }
            Some(later) => {
                Some(format!("service {} limits {kind}, which it converts; limit {later} instead", self.name))
            }
            None => None,
        })
    }
}
