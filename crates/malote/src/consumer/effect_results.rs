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
//!
//! Results that are recorded in batches outlast a rollback, and a message without a call has none to lose. Those form
//! transactions of their own, which need neither precaution.

use super::{Consumer, effect_queue::EffectQueue, failure::ExecutionError, pushes, route::RoutedMessage};
use crate::{
    any_handler::CallResult,
    combiner::{Combiner, GroupLimits},
};
use malote_core::{ServiceStore, Store};
use std::{collections::BTreeMap, ops::ControlFlow, sync::atomic::Ordering, time::Duration};

/// The most savepoints in a transaction. PostgreSQL caches 64 subtransactions of each, and slows all sessions beyond that.
const MAX_SAVEPOINTS: usize = 60;

/// Whether a message is committed. If not, the error if it is the message's own.
type Recorded = Result<(), Option<ExecutionError>>;

/// The results that wait for a transaction.
pub(super) struct EffectResults<'c, S: Store> {
    consumer: &'c Consumer<S>,
    /// The results that recording consumes.
    single: Results<'c, S>,
    others: Results<'c, S>,
}

type Results<'c, S> = Combiner<RoutedMessage<'c, S>, (RoutedMessage<'c, S>, Recorded)>;

impl<'c, S: ServiceStore> EffectResults<'c, S> {
    pub(super) fn new(consumer: &'c Consumer<S>) -> Self {
        Self { consumer, single: Combiner::default(), others: Combiner::default() }
    }

    /// Records the result of the queue's first message, together with those of other queues.
    pub(super) async fn record_first(&self, queue: &mut EffectQueue<'c, S>) -> ControlFlow<(), Recorded> {
        // if its lane is busy, a transaction of its own parks the whole queue at once
        if queue.len() > 1 && queue[0].call_result().is_none() {
            return ControlFlow::Continue(Err(None));
        }
        let message = queue.remove(0);
        let is_single = matches!(*message.call_result(), Some(CallResult::Single(_)));
        let (combiner, limits) = (if is_single { &self.single } else { &self.others }, self.limits(is_single));
        let recorded = match limits.size {
            0 | 1 => self.record(vec![message], is_single).await.pop(),
            _ => combiner.run(message, limits, |messages| self.record(messages, is_single)).await,
        };
        // all queues are dropped together
        let Some((message, recorded)) = recorded else { return ControlFlow::Break(()) };
        queue.insert(0, message);
        ControlFlow::Continue(recorded)
    }

    fn limits(&self, is_single: bool) -> GroupLimits {
        let (settings, timing) = (&self.consumer.service.settings, self.consumer.timing());
        let wait = timing.effect_group_wait;
        let size = match is_single {
            false => settings.batch,
            true if self.consumer.records_alone.load(Ordering::Relaxed) => 1,
            // they are recorded one after the other, so slow ones are better off in transactions side by side
            true => {
                let each = (*self.consumer.record_time()).max(Duration::from_micros(1));
                (wait.div_duration_f32(each) as usize).min(MAX_SAVEPOINTS)
            }
        };
        // a group that waits for a lock must leave permits for other calls
        let permits = settings.effects.saturating_add(pushes::max_ahead(&self.consumer.service));
        GroupLimits { size: size.min(permits / 2), wait, gather: timing.max_gathering }
    }

    /// Returns the messages in their order.
    async fn record(
        &self,
        messages: Vec<RoutedMessage<'c, S>>,
        are_single: bool,
    ) -> Vec<(RoutedMessage<'c, S>, Recorded)> {
        let is_shared = messages.len() > 1;
        let isolate = is_shared && are_single;
        // each has a key of its own, so they may be sorted: a batch is a run of one type
        let mut numbered: Vec<_> = messages.into_iter().enumerate().collect();
        numbered.sort_by(|(_, one), (_, other)| one.kind().cmp(&other.kind()));
        let (places, messages): (Vec<_>, Vec<_>) = numbered.into_iter().unzip();
        let committed = self.consumer.run_transaction(&messages, &[], isolate, None).await;
        if isolate && let Err(ExecutionError::Handler(error)) = &committed {
            self.consumer.stop_sharing_results(&error.why);
        }
        let (is_committed, mut own) = (committed.is_ok(), committed.err().filter(|_| !is_shared));
        let in_order: BTreeMap<_, _> = places.into_iter().zip(messages).collect();
        in_order.into_values().map(|message| (message, if is_committed { Ok(()) } else { Err(own.take()) })).collect()
    }
}

impl<S: ServiceStore> Consumer<S> {
    pub(super) fn stop_sharing_results(&self, why: &str) {
        if !self.records_alone.swap(true, Ordering::Relaxed) {
            tracing::warn!(service = %self.service.name, "effect results no longer share transactions in this process: {why}");
        }
    }
}
