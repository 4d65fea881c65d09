//! What only a sidecar's first attempts have: a request with several events, and a read in place of the transaction.
//!
//! ```text
//!   check all ──▶ one request ──2xx──▶ all inbox rows there? ──yes──▶ settled
//!       └─ not due     └─ any failure          └─ no        ──▶ back to their queues, to be sent singly
//! ```
//!
//! A batch uses no attempt, even if it gets no response and its events are parked. A key moves on only when its event has an
//! inbox row, and any such row refuses a late batch.

use super::{Consumer, ExecutionError, RoutedMessage, report::Report, settlement::Outcome, transaction::Member};
use crate::{
    consumer::{message::Suspicion, routes::Route, schedule::CallSlot},
    handler::{
        application::{EarlyEnd, Plan, PushReport},
        erased::CallResult,
    },
    lock::lock,
};
use malote_core::{
    Envelope, LaneState, ServiceStore,
    internal::delivery::{Inbox, Origin, State, Withheld},
};
use std::{ops::ControlFlow, sync::atomic::Ordering::Relaxed, time::Instant};

const NOT_ADMITTED: &str = "the application answered with success, but has not committed malote.begin_batch(tokens)";

/// Why a healthy application has asked for a batch's messages singly, by its `Malote-Error`.
fn gave_way(failure: &str) -> Option<&'static str> {
    let causes = [("BatchLockTimeout", "a lock wait"), ("NeedsOwnTransaction", "a refusal or a deferred reply")];
    causes.into_iter().find(|(error, _)| failure.contains(error)).map(|(_, cause)| cause)
}

impl<S: ServiceStore> Consumer<S> {
    /// Runs a step whose messages have one route and distinct keys. Those that it leaves unsettled are then sent singly.
    pub(super) async fn push_batch<'c>(
        &'c self,
        messages: &mut [RoutedMessage<'c, S>],
        mut slot: Option<CallSlot<'c>>,
    ) -> ControlFlow<()> {
        self.heartbeat.advanced();
        messages.iter_mut().for_each(|message| message.was_batched = true);
        let Some(route) = messages[0].route else { return ControlFlow::Continue(()) };
        if !matches!(self.lost_end(messages).await, Ok(None)) {
            return ControlFlow::Continue(());
        }
        let due = self.which_are_due(messages).await?;
        let Ok(mut planned) = Box::pin(self.plan_commands(messages)).await else { return ControlFlow::Continue(()) };
        let (mut count, mut plans) = (0, Vec::new());
        for (index, is_due) in due.into_iter().enumerate() {
            let may_share = is_due && (planned[index].is_some() || !route.is_command);
            if may_share && self.obstacle(&messages[index]).is_none() && route.gate.permit(&messages[index]) {
                messages.swap(count, index);
                plans.extend(planned[index].take());
                count += 1;
            }
        }
        if count < 2 || self.stop.is_cancelled() {
            return ControlFlow::Continue(());
        }
        self.align_followers(&mut plans);
        let (batch, begun) = (&mut messages[..count], Instant::now());
        let (pushed, report) = self.request_batch(batch, &plans).await;
        report.load.into_iter().for_each(|load| self.engine.calls.report(&self.service.name, begun, load));
        if !matches!(&pushed, Err(ExecutionError::Handler(error)) if gave_way(&error.why).is_some()) {
            slot.iter().for_each(|slot| slot.ended(begun, pushed.as_ref().err()));
        }
        slot.take_if(|_| route.traits.is_idempotent);
        match pushed {
            Ok(request) => {
                let is_committed = self.settle_batch(batch, request, slot).await?;
                self.adapt_batch_size(route, count, begun, (!is_committed).then_some(NOT_ADMITTED));
                if let Some(plan) = plans.first().filter(|_| is_committed) {
                    self.adapt_to_followers(plan, &report, count, begun);
                }
            }
            Err(ExecutionError::Handler(error)) => {
                let failed_request = report.failed_request.filter(|_| !report.is_commit_unknown);
                batch.iter_mut().for_each(|message| message.failed_batch = failed_request);
                if !report.is_throttled {
                    self.adapt_batch_size(route, count, begun, Some(&error.why));
                }
                // single requests would wait for the batch's transaction, time out, and use an attempt
                let waited = self.until_unlocked(&mut batch[0]).await;
                if report.failed_request.is_none() {
                    self.park_unanswered(batch, slot).await?;
                }
                return waited;
            }
            // the single requests wait for the end of the outage
            Err(_) => {}
        }
        ControlFlow::Continue(())
    }

    /// Keeps the steps that all runs of a batch have in common, as far as their own types take batches of this size.
    fn align_followers(&self, plans: &mut [Plan]) {
        let is_shared = |step: usize| {
            let commands = Option::<Vec<_>>::from_iter(plans.iter().map(|it| Some(&it.followers.get(step)?.command)))?;
            let first = commands.first()?;
            let size = self.engine.route(Some(&first.topic), &first.kind)?.batch_size.as_ref()?;
            Some(commands.iter().all(|it| it.kind == first.kind) && lock(size).get(Instant::now()) >= commands.len())
        };
        let common = (0..).take_while(|step| is_shared(*step) == Some(true)).count();
        plans.iter_mut().for_each(|plan| plan.followers.truncate(common));
    }

    /// A later step that fails gets smaller batches of its own, and so no longer follows in large ones.
    fn adapt_to_followers(&self, plan: &Plan, report: &PushReport, sagas: usize, begun: Instant) {
        for route in self.credit_followers(plan, report) {
            self.adapt_batch_size(route, sagas, begun, None);
        }
        if let Some(EarlyEnd { follower, failure: Some(why) }) = &report.early_end
            && let Some(route) = self.route_of(&plan.followers[*follower])
        {
            self.adapt_batch_size(route, sagas, begun, Some(why));
        }
    }

    /// Parks the events without an attempt, unless they are committed. One of them may have crashed the application, which stops
    /// this consumer. The next one would batch them again, so that event would never become a dead letter.
    async fn park_unanswered<'c>(
        &'c self,
        batch: &[RoutedMessage<'_, S>],
        slot: Option<CallSlot<'c>>,
    ) -> ControlFlow<()> {
        if !self.which_are_due(batch).await?.contains(&true) {
            return ControlFlow::Continue(());
        }
        batch.iter().for_each(|message| message.withhold(Withheld::Queued));
        Box::pin(self.commit(batch, slot, None)).await
    }

    /// For each message, whether it is new and its lane free.
    async fn which_are_due(&self, messages: &[RoutedMessage<'_, S>]) -> ControlFlow<(), Vec<bool>> {
        let Some(store) = self.service.store.internal() else { return ControlFlow::Continue(Vec::new()) };
        let calls: Vec<_> =
            messages.iter().filter_map(|message| Some(self.pending_call(message, message.envelope()?))).collect();
        let checks = self.retry_store(|| Box::pin(self.due_calls(store, &calls))).await?;
        for (message, check) in messages.iter().zip(&checks).filter(|(it, _)| it.route.is_some_and(|it| it.is_command))
        {
            message.is_prechecked.store(check.is_prechecked, Relaxed);
        }
        ControlFlow::Continue(checks.iter().map(|check| check.is_due).collect())
    }

    /// Returns the number of the request if the application has reported success.
    async fn request_batch(
        &self,
        batch: &[RoutedMessage<'_, S>],
        plans: &[Plan],
    ) -> (Result<i64, ExecutionError>, PushReport) {
        let (mut report, mut events, mut lanes) = (PushReport::default(), Vec::new(), Vec::new());
        for message in batch {
            *message.state() = State::Calling;
            message.was_called.store(true, Relaxed);
            events.extend(message.envelope());
            lanes.push(&message.lane);
        }
        let (Some(application), [first, others @ ..]) = (&self.service.application, &events[..]) else {
            return (Err(ExecutionError::Unavailable("only a sidecar sends batches".into())), report);
        };
        let pushed = self.invoke(first, others, application.push_batch(&events, &lanes, plans, &mut report)).await;
        (pushed.map_err(ExecutionError::Handler).and_then(|sent| sent.map_err(ExecutionError::Unavailable)), report)
    }

    /// Settles a batch after a successful response. Returns false if the application has not committed it.
    async fn settle_batch<'c>(
        &'c self,
        batch: &mut [RoutedMessage<'c, S>],
        request: i64,
        slot: Option<CallSlot<'c>>,
    ) -> ControlFlow<(), bool> {
        let needs_row = batch[0].traits().is_idempotent;
        batch.iter().for_each(|message| *message.state() = State::Called(CallResult::Accepted { needs_row, request }));
        self.wake_relay_after_pushes(batch);
        if self.confirm_pushes(batch).await {
            return ControlFlow::Continue(true);
        }
        if needs_row {
            // a missing row must not count as a failed attempt
            batch.iter().for_each(|message| *message.state() = State::Calling);
            // the application may have answered before its commit
            self.until_unlocked(&mut batch[0]).await?;
            if self.which_are_due(batch).await?.contains(&true) {
                return ControlFlow::Continue(false);
            }
        }
        Box::pin(self.commit(batch, slot, None)).await.map_continue(|()| true)
    }

    fn adapt_batch_size(&self, route: &Route<S>, events: usize, begun: Instant, failure: Option<&str>) {
        let Some(mut size) = route.batch_size.as_ref().map(lock) else { return };
        let (service, r#type) = (&self.service.name, &route.kind);
        match failure.map(|why| (gave_way(why).ok_or(why), size.failed(events, begun, Instant::now()))) {
            Some((Ok(cause), Some(pause))) => {
                tracing::info!(%service, r#type, "batches keep ending at {cause}, so events are sent singly for {pause:?}")
            }
            Some((Ok(cause), None)) => {
                tracing::debug!(%service, r#type, events, "a batch ended at {cause}; sending its events singly")
            }
            Some((Err(why), Some(pause))) => tracing::warn!(
                %service, r#type,
                "batches keep failing, so events are sent singly for {pause:?}: {why}. If single events succeed, check that \
                 the handler accepts batches, or lower `batch`"
            ),
            Some((Err(why), None)) => {
                tracing::info!(%service, r#type, events, "a batch failed; sending its events singly: {why}")
            }
            None if size.succeeded(begun) => tracing::info!(%service, r#type, "batches succeed again"),
            None => {}
        }
    }

    /// Once for a group: a wake-up for each response would make the relay read and send a few rows at a time.
    pub(super) fn wake_relay_after_pushes(&self, messages: &[RoutedMessage<'_, S>]) {
        if let Some(application) = &self.service.application
            && messages.iter().any(|message| message.was_called.load(Relaxed))
        {
            application.wake_relay();
        }
    }

    /// Settles successful pushes with one read, if each has committed its inbox row and nothing is left to write. Otherwise it
    /// settles none, and returns false.
    pub(super) async fn confirm_pushes(&self, messages: &[RoutedMessage<'_, S>]) -> bool {
        let Some(application) = &self.service.application else { return false };
        let requests: Option<Vec<_>> = messages.iter().map(|message| self.request_to_confirm(message)).collect();
        let Some(requests) = requests else { return false };
        // the transaction reports an unavailable store; waiting for a connection is no stall
        if !self.heartbeat.idle(application.have_committed(&requests)).await.unwrap_or(false) {
            return false;
        }
        let (mut report, handled) = (Report::default(), Outcome::handled(Vec::new()));
        for message in messages {
            self.log_pushed(message);
            report.add(&Member { message, inbox: Inbox::Committed, admitted: None, lane: LaneState::Free }, &handled);
        }
        Box::pin(self.after_commit(messages, report)).await;
        true
    }

    /// The event and the number of a successful request, unless its transaction has more to do than to find the inbox row.
    fn request_to_confirm<'m>(&self, message: &'m RoutedMessage<'_, S>) -> Option<(&'m Envelope, i64)> {
        let State::Called(CallResult::Accepted { needs_row: true, request }) = *message.state() else { return None };
        let event = message.envelope()?;
        let has_writes = self.origin == Origin::Parked
            || message.suspicion != Suspicion::None
            || (message.route?.is_command && !message.is_prechecked.load(Relaxed))
            || self.service.ended_by(event).next().is_some();
        (!has_writes).then_some((event, request))
    }
}
