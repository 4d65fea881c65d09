//! What the executor has observed, from which the scheduler sizes its steps.

use crate::batching::gathering::Gathering;
use malote_core::{internal::delivery::Concurrency, isolation::TransactionSize};
use std::time::{Duration, Instant};

/// After so many lock waits without a shared commit, the next shared transaction is expected to give way too.
const PERSISTENT_LOCK_WAITS: usize = 8;

#[derive(Default)]
pub(in crate::consumer) struct Measurements {
    size: TransactionSize,
    /// A further limit after a lock wait. Unlike `size`, it grows again however long transactions take.
    contended_size: Option<usize>,
    /// The transactions that have given way since a shared one committed.
    lock_waits: usize,
    pub concurrency: Concurrency,
    pub gathering: Gathering,
    /// Whether a transaction has had a conflict since a step last ended.
    pub has_conflict: bool,
    /// The same for a shared transaction that gave way.
    pub has_given_way: bool,
    /// Whether recording a call's result has failed, so that each needs a savepoint.
    pub isolates_results: bool,
    /// A moving average of the time that recording a call's result takes.
    pub record_time: Duration,
    /// Until when each such result needs a transaction of its own.
    pub records_alone_until: Option<Instant>,
}

impl Measurements {
    /// Whether transactions take turns, because of a conflict.
    pub fn is_serial(&self) -> bool {
        self.has_conflict || self.concurrency.is_serial()
    }

    /// How many messages may share the next transaction.
    pub fn max_messages(&self) -> usize {
        if self.concurrency.may_share() { self.size.0.min(self.contended_size.unwrap_or(usize::MAX)) } else { 1 }
    }

    pub(super) fn committed(&mut self, messages: usize, took: Duration) {
        self.size = self.size.after(messages, took);
        if let Some(size) = self.contended_size.filter(|size| messages >= *size) {
            self.contended_size = size.checked_mul(2);
        }
        if messages > 1 {
            self.lock_waits = 0;
        }
    }

    pub(super) fn gave_way(&mut self, next_size: usize) {
        self.has_given_way = true;
        self.lock_waits += 1;
        self.contended_size = Some(next_size);
    }

    pub(super) fn always_gives_way(&self) -> bool {
        self.lock_waits >= PERSISTENT_LOCK_WAITS
    }

    pub fn records_alone(&self) -> bool {
        self.records_alone_until.is_some_and(|until| Instant::now() < until)
    }

    pub fn recorded(&mut self, took: Duration) {
        self.record_time = (self.record_time * 7 + took) / 8;
    }

    /// Any of the transaction's messages may be the slow one.
    pub(super) fn timed_out(&mut self, timeout: Duration) {
        self.size = TransactionSize(1);
        self.concurrency.measured(1, timeout);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_transactions_regain_their_size_after_a_lock_wait() {
        let mut measurements = Measurements::default();
        measurements.gave_way(1);
        let sizes = [(); 5].map(|()| {
            let size = measurements.max_messages();
            measurements.committed(size, Duration::from_millis(300));
            size
        });
        assert_eq!(sizes, [1, 2, 4, 8, 8]);
    }
}
