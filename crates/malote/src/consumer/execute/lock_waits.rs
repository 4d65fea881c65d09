//! A shared transaction gives way when it waits for a lock (docs/decisions/0083-a-shared-transaction-gives-way.md).

use super::{Consumer, Plan, RoutedMessage};
use malote_core::{
    ServiceStore,
    internal::{SHARED_LOCK_WAIT, delivery::State},
};
use std::{sync::atomic::Ordering::Relaxed, time::Duration};

/// The most messages that run alone after one lock wait. A larger transaction is first divided into parts of this size.
const MAX_ALONE: usize = 32;
/// The results of effects wait longer, because a rollback repeats their calls.
const RESULT_LOCK_WAIT: Duration = Duration::from_millis(100);

impl<S: ServiceStore> Consumer<S> {
    /// The limit for a transaction of these messages; `None` if it is not shared, or runs no user code.
    pub(super) fn lock_wait(&self, messages: &[RoutedMessage<'_, S>], plan: Plan) -> Option<Duration> {
        if !self.engine.capabilities.has_row_locks || messages.len() == 1 && !plan.drains {
            return None;
        }
        let attempted = messages.iter().filter(|message| !matches!(*message.state(), State::Withheld(_)));
        let route = attempted.filter_map(|message| message.route).find(|route| !route.traits.commits_itself)?;
        Some(if route.traits.has_call { RESULT_LOCK_WAIT } else { SHARED_LOCK_WAIT })
    }

    /// Prepares the messages of a transaction that gave way for their return to the queues.
    pub(super) fn give_way(&self, messages: &[RoutedMessage<'_, S>], why: &str) {
        tracing::debug!(service = %self.service.name, messages = messages.len(), "a shared transaction gave way: {why}");
        let mut measurements = self.measurements();
        measurements.has_given_way = true;
        measurements.size.0 = measurements.size.0.min(MAX_ALONE);
        if messages.len() <= MAX_ALONE {
            messages.iter().for_each(|message| message.runs_alone.store(true, Relaxed));
        }
    }
}
