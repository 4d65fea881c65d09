//! Decides when the next shared transaction starts, and how many keys it takes.

use super::{Class, Scheduler, Step};
use crate::{batching::gathering::Arrivals, lock::lock};
use malote_core::{
    ServiceStore,
    internal::delivery::{BatchLimits, Origin, Retries},
};
use std::time::{Duration, Instant};

/// A transaction takes no further message once it has so many bytes. Parking them copies each several times.
const MAX_BYTES: usize = 4 << 20;
/// While transactions take turns after a conflict, another starts only after this time.
const SERIAL_WAIT: Duration = Duration::from_secs(5);
/// The same while only shared transactions take turns. They shrink if they take longer.
const SHARED_TURN: Duration = Duration::from_millis(500);
/// A transaction that outlasts the longest deadline by this may hang.
const STUCK_MARGIN: Duration = Duration::from_secs(1);

impl<S: ServiceStore> Scheduler<'_, S> {
    /// The bounds of a transaction that may take all ready keys.
    pub(in crate::consumer) fn full_batch(&self) -> BatchLimits {
        let messages = self.consumer.measurements().max_messages().min(self.consumer.service.settings.batch);
        BatchLimits { messages, keys: usize::MAX, bytes: MAX_BYTES, distinct_keys: false }
    }

    /// Whether the ready messages fill the next transactions. Further ones would only be out of reach for other processes.
    pub(in crate::consumer) fn has_enough_ready(&self) -> bool {
        let transactions = self.shared_steps().count().max(1);
        self.queues.count(Class::Shared).1 >= self.full_batch().messages.saturating_mul(transactions)
    }

    /// Whether a transaction may hang. Nothing starts then, so that the heartbeat stops and the task is restarted.
    pub(in crate::consumer) fn is_stuck(&self, now: Instant) -> bool {
        let oldest = self.steps.values().find(|step| step.is_transaction);
        let age = oldest.map(|step| now.saturating_duration_since(step.since));
        age.and_then(|age| age.checked_sub(STUCK_MARGIN))
            .is_some_and(|age| age > self.consumer.service.longest_transaction())
    }

    /// `None` if the ready messages should wait: for more of them, or for a running transaction to end.
    pub(super) fn next_shared_batch(&mut self, now: Instant) -> Option<BatchLimits> {
        let (consumer, full) = (self.consumer, self.full_batch());
        let (keys, waiting) = self.queues.count(Class::Shared);
        let first = self.queues.ready_keys(Class::Shared).next().and_then(|key| self.queues.waiting(key).next());
        let ((message, first), running) = (first?, self.shared_steps().count());
        if consumer.origin == Origin::Transport && now > first + Retries::LATE {
            *lock(&consumer.engine.last_backlog) = Some(now);
        }
        // several transactions of failing retries would queue for connections ahead of first attempts
        let gives_way =
            message.symptom().is_some() && message.route.is_some_and(|route| route.gate.retries().are_failing());
        let count = waiting + self.shared_steps().map(|step| step.messages).sum::<usize>();
        let (timing, measurements) = (consumer.timing(), consumer.measurements());
        let max_wait = match consumer.origin {
            Origin::Transport => timing.handler_wait,
            Origin::Parked if gives_way => timing.retry_tx_timeout,
            Origin::Parked => timing.handler_wait.min(timing.retry_tx_timeout),
        };
        let is_serial = measurements.is_serial();
        let wanted = if is_serial || gives_way { 1 } else { measurements.concurrency.transactions(count, max_wait) };
        let free = wanted.min(consumer.engine.capabilities.transactions).saturating_sub(running);
        let (due, limits) = match (free, consumer.origin) {
            // the running transactions may be slower than expected
            (0, _) => {
                let latest = self.shared_steps().map(|step| step.since).max().unwrap_or(now);
                let sharing =
                    self.shared_steps().filter(|step| step.messages > 1 && measurements.concurrency.shares_in_turns());
                let due = first.max(latest) + if is_serial { max_wait.max(SERIAL_WAIT) } else { max_wait };
                (sharing.map(|step| step.since + SHARED_TURN).fold(due, Instant::max), full)
            }
            (_, Origin::Transport) => {
                let arrivals = Arrivals { count, first, last: self.last_arrival };
                let due = measurements.gathering.due(arrivals, full.messages, timing.max_gathering);
                (due, BatchLimits { keys: keys.div_ceil(free), ..full })
            }
            (_, Origin::Parked) => (now, BatchLimits { keys: keys.div_ceil(free), ..full }),
        };
        if due > now {
            self.wake_at(due);
        }
        (due <= now).then_some(limits)
    }

    /// The same for a handler with limits, which decide its concurrency unless transactions take turns after a conflict.
    pub(super) fn next_limited_batch(&mut self, now: Instant) -> Option<BatchLimits> {
        let is_serial = self.consumer.measurements().is_serial();
        let latest = self.steps.values().filter(|step| step.is_transaction && is_serial).map(|step| step.since).max();
        let due = latest.map(|since| since + SERIAL_WAIT).filter(|due| *due > now);
        due.into_iter().for_each(|due| self.wake_at(due));
        due.is_none().then(|| self.full_batch())
    }

    fn shared_steps(&self) -> impl Iterator<Item = &Step> {
        self.steps.values().filter(|step| step.class == Class::Shared)
    }
}
