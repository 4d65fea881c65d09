//! Records the results of calls that end at about the same time in one transaction.
//!
//! ```text
//!   call a ──▶┐
//!   call b ───┴─▶ BEGIN · admit all · record a · record b · COMMIT
//! ```
//!
//! The shared transaction is tried once. If it fails, each message goes on alone. Recording consumes a result, so that repeats
//! calls, and must not recur: after a first failure each result gets a savepoint, and after a failure despite those, or a
//! conflict, sharing pauses.
//!
//! Results that are recorded in batches outlast a rollback, and a message without a call has none to lose. Those form
//! transactions of their own, which need neither precaution.

use super::{Consumer, ExecutionError, Plan, RoutedMessage};
use crate::{
    batching::combiner::{Combiner, GroupLimits},
    handler::erased::CallResult,
    lock::lock,
};
use malote_core::{
    ServiceStore, Store,
    internal::delivery::{Origin, State},
};
use std::{
    collections::BTreeMap,
    ops::ControlFlow,
    sync::Mutex,
    time::{Duration, Instant},
};

/// The most savepoints in a transaction. PostgreSQL caches 64 subtransactions of each, and slows all sessions beyond that.
const MAX_SAVEPOINTS: usize = 60;
/// Long, because the next failure may repeat calls again.
const SHARING_PAUSE: Duration = Duration::from_secs(3600);

/// Whether a message is committed. If not, the error if it is the message's own.
type Recorded = Result<(), Option<ExecutionError>>;

/// The results that wait for a transaction.
pub(in crate::consumer) struct CallResults<'c, S: Store> {
    consumer: &'c Consumer<S>,
    /// The results that recording consumes.
    single: Results<'c, S>,
    others: Results<'c, S>,
    /// Until when results wait during a backlog of pushes.
    next_group: Mutex<Instant>,
}

type Results<'c, S> = Combiner<RoutedMessage<'c, S>, (RoutedMessage<'c, S>, Recorded)>;

impl<'c, S: ServiceStore> CallResults<'c, S> {
    pub fn new(consumer: &'c Consumer<S>) -> Self {
        Self {
            consumer,
            single: Combiner::default(),
            others: Combiner::default(),
            next_group: Mutex::new(Instant::now()),
        }
    }

    /// Records the result of a step's only message, together with those of other steps.
    pub(super) async fn record(&self, step: &mut Vec<RoutedMessage<'c, S>>) -> ControlFlow<(), Recorded> {
        if self.consumer.origin == Origin::Transport && self.consumer.engine.calls.has_backlog() {
            tokio::time::sleep_until(self.next_group(Instant::now()).into()).await;
        }
        let message = step.remove(0);
        let is_single = matches!(*message.state(), State::Called(CallResult::Single(_)));
        let (combiner, limits) = (if is_single { &self.single } else { &self.others }, self.limits(is_single));
        let recorded = match limits.size {
            0 | 1 => self.record_group(vec![message], is_single).await.pop(),
            _ => combiner.run(message, limits, |messages| self.record_group(messages, is_single)).await,
        };
        // all steps are dropped together
        let Some((message, recorded)) = recorded else { return ControlFlow::Break(()) };
        step.push(message);
        ControlFlow::Continue(recorded)
    }

    /// Larger groups also share the checks of the next pushes, and the relay's reads and sends.
    fn next_group(&self, now: Instant) -> Instant {
        let mut next = lock(&self.next_group);
        if *next <= now {
            *next = now + self.consumer.timing().max_gathering / 2;
        }
        *next
    }

    fn limits(&self, is_single: bool) -> GroupLimits {
        let (measurements, timing) = (self.consumer.measurements(), self.consumer.timing());
        let wait = timing.effect_group_wait;
        let size = match is_single {
            false => self.consumer.service.settings.batch,
            true if measurements.records_alone() => 1,
            // they are recorded one after the other, so slow ones are better off in transactions side by side
            true => {
                let each = measurements.record_time.max(Duration::from_micros(1));
                (wait.div_duration_f32(each) as usize).min(MAX_SAVEPOINTS)
            }
        };
        // a group that waits for a lock must leave slots for other calls
        GroupLimits { size: size.min(self.consumer.engine.calls.max_steps() / 2), wait, gather: timing.max_gathering }
    }

    /// Returns the messages in their order.
    async fn record_group(
        &self,
        messages: Vec<RoutedMessage<'c, S>>,
        are_single: bool,
    ) -> Vec<(RoutedMessage<'c, S>, Recorded)> {
        self.consumer.wake_relay_after_pushes(&messages);
        if self.consumer.confirm_pushes(&messages).await {
            return messages.into_iter().map(|message| (message, Ok(()))).collect();
        }
        let is_shared = messages.len() > 1;
        let may_fail = self.consumer.origin == Origin::Parked || self.consumer.measurements().isolates_results;
        let isolate = is_shared && are_single && may_fail;
        // each has a key of its own, so they may be sorted: a batch is a run of one type
        let mut numbered: Vec<_> = messages.into_iter().enumerate().collect();
        numbered.sort_by(|(_, one), (_, other)| one.kind().cmp(&other.kind()));
        let (places, messages): (Vec<_>, Vec<_>) = numbered.into_iter().unzip();
        // a timeout would repeat their calls
        let committed = Box::pin(self.consumer.transaction(&messages, Plan::unbounded(isolate))).await;
        match committed.as_ref().err().filter(|_| are_single) {
            // no result is consumed yet
            Some(ExecutionError::Conflict(_)) if !isolate => {}
            Some(error) if is_shared && error.is_conflict() => self.consumer.stop_sharing_results(error.why()),
            Some(ExecutionError::Handler(error)) if isolate => self.consumer.stop_sharing_results(&error.why),
            Some(ExecutionError::Handler(_)) => self.consumer.measurements().isolates_results = true,
            _ => {}
        }
        let (is_committed, mut own) = (committed.is_ok(), committed.err().filter(|_| !is_shared));
        let in_order: BTreeMap<_, _> = places.into_iter().zip(messages).collect();
        in_order.into_values().map(|message| (message, if is_committed { Ok(()) } else { Err(own.take()) })).collect()
    }
}

impl<S: ServiceStore> Consumer<S> {
    pub(super) fn stop_sharing_results(&self, why: &str) {
        let mut measurements = self.measurements();
        if !measurements.records_alone() {
            (measurements.records_alone_until, measurements.isolates_results) =
                (Some(Instant::now() + SHARING_PAUSE), true);
            tracing::warn!(service = %self.service.name, "effect results are recorded singly for an hour in this process: {why}");
        }
    }
}
