//! What the executor has observed, from which the scheduler sizes its steps.

use crate::gathering::Gathering;
use malote_core::{internal::delivery::Concurrency, isolation::TransactionSize};
use std::time::{Duration, Instant};

#[derive(Default)]
pub(in crate::consumer) struct Measurements {
    pub size: TransactionSize,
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
