//! Limits for the handler of one event type.

use super::Service;
use crate::context::limits::HandlerLimits;
use malote_core::{Event, Store};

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
        self.context.limits.insert(E::TYPE.to_owned(), limits);
        self
    }

    /// The errors for limits of types that have no handler of their own.
    pub(super) fn unused_limits(&self) -> impl Iterator<Item = String> {
        self.context.limits.keys().filter_map(|kind| match self.context.contracts.versions_from(kind).nth(1) {
            _ if !self.context.routes.contains_key(kind) => {
                Some(format!("service {} limits {kind}, which has no handler", self.context.name))
            }
            Some(later) => {
                Some(format!("service {} limits {kind}, which it converts; limit {later} instead", self.context.name))
            }
            None => None,
        })
    }
}
