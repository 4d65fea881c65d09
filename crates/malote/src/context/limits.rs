//! Limits for the handler of one event type.

use std::time::Duration;

/// The longest interval between two messages.
const MAX_INTERVAL: Duration = Duration::from_secs(24 * 3600);

/// Limits for the handler or effect of one event type, in each process. See [`Service::limit`](crate::Service::limit).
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
