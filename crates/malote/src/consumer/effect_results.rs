//! Records the results of effects that end at about the same time in one transaction.
//!
//! ```text
//!   call a ──▶┐
//!   call b ───┴─▶ BEGIN · admit all · SAVEPOINT · record a · SAVEPOINT · record b · COMMIT
//! ```
//!
//! Recording consumes a result, so each has a savepoint: one that fails must not repeat the calls of the others. The shared
//! transaction is tried once. If it fails, each message goes on alone. Results that have caused such a failure, or a conflict,
//! would do so again, so the consumer then stops sharing.

use super::{Consumer, effect_queue::EffectQueue, failure::ExecutionError, route::RoutedMessage};
use crate::combiner::{Combiner, GroupLimits};
use malote_core::{ServiceStore, Store};
use std::{ops::ControlFlow, sync::atomic::Ordering, time::Duration};

/// The most results in a transaction. PostgreSQL caches 64 subtransactions of each, and slows all sessions beyond that.
const MAX_RESULTS: usize = 60;

/// Whether a message is committed. If not, the error if it is the message's own.
type Recorded = Result<(), Option<ExecutionError>>;

/// The results that wait for a transaction.
pub(super) struct EffectResults<'c, S: Store> {
    consumer: &'c Consumer<S>,
    combiner: Combiner<RoutedMessage<'c, S>, (RoutedMessage<'c, S>, Recorded)>,
}

impl<'c, S: ServiceStore> EffectResults<'c, S> {
    pub(super) fn new(consumer: &'c Consumer<S>) -> Self {
        Self { consumer, combiner: Combiner::default() }
    }

    /// Makes the call of the queue's first message, and records its result together with those of other queues.
    pub(super) async fn call_and_record(&self, queue: &mut EffectQueue<'c, S>) -> ControlFlow<(), Recorded> {
        self.consumer.heartbeat.advanced();
        if let Err(error) = self.consumer.call_effect(&queue[0]).await {
            return ControlFlow::Continue(Err(Some(error)));
        }
        // if its lane is busy, a transaction of its own parks the whole queue at once
        if queue.len() > 1 && queue[0].call_result().is_none() {
            return ControlFlow::Continue(Err(None));
        }
        let (message, limits) = (queue.remove(0), self.limits());
        let recorded = match limits.size {
            0 | 1 => self.record(vec![message]).await.pop(),
            _ => self.combiner.run(message, limits, |messages| self.record(messages)).await,
        };
        // all queues are dropped together
        let Some((message, recorded)) = recorded else { return ControlFlow::Break(()) };
        queue.insert(0, message);
        ControlFlow::Continue(recorded)
    }

    /// Results are recorded one after the other, so slow ones are better off in transactions side by side.
    fn limits(&self) -> GroupLimits {
        let wait = self.consumer.timing().effect_group_wait;
        let each = (*self.consumer.record_time()).max(Duration::from_micros(1));
        let most = if self.consumer.records_alone.load(Ordering::Relaxed) { 1 } else { MAX_RESULTS };
        GroupLimits { size: (wait.div_duration_f32(each) as usize).min(most), wait }
    }

    async fn record(&self, messages: Vec<RoutedMessage<'c, S>>) -> Vec<(RoutedMessage<'c, S>, Recorded)> {
        let is_shared = messages.len() > 1;
        let committed = self.consumer.run_transaction(&messages, &[], is_shared, None).await;
        if is_shared && let Err(ExecutionError::Handler(error)) = &committed {
            self.consumer.stop_sharing_results(&error.why);
        }
        let (is_committed, mut own) = (committed.is_ok(), committed.err().filter(|_| !is_shared));
        messages.into_iter().map(|message| (message, if is_committed { Ok(()) } else { Err(own.take()) })).collect()
    }
}

impl<S: ServiceStore> Consumer<S> {
    pub(super) fn stop_sharing_results(&self, why: &str) {
        if !self.records_alone.swap(true, Ordering::Relaxed) {
            tracing::warn!(service = %self.service.name, "results of effects no longer share transactions in this process: {why}");
        }
    }
}
