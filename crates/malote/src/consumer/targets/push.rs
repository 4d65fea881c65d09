//! A push: a request to a sidecar's application, which writes the inbox row in its own transaction.

use super::{Applied, Consumer, ExecutionError, HandlerError, Messages, RoutedMessage, Target, Traits};
use crate::{
    consumer::message::Suspicion,
    handler::{
        application::{Application, Push, PushKind, PushReport},
        erased::{CallResult, set_cause},
        unit_of_work::UnitOfWork,
    },
};
use chrono::{DateTime, Utc};
use malote_core::{
    BoxFuture, Class, Envelope, History, ServiceStore, Store, StoreError,
    internal::{
        delivery::{State, Symptom},
        functions::Doubt,
    },
};
use std::{
    future::ready,
    sync::{Arc, atomic::Ordering::Relaxed},
    time::{Duration, Instant},
};

const NOT_ADMITTED: &str = "the application answered with success, but has committed no inbox row: it has not called \
    malote.admit(token), has rolled back, or has answered first. Work that it commits without admit is repeated at each \
    retry. For a receiver without a database, use --at-least-once";

const CUT_OFF: &str = "the sidecar has stopped during the request";

pub(super) struct PushTarget<S: Store>(pub(super) Arc<dyn Application<S>>);

impl<S: ServiceStore> Target<S> for PushTarget<S> {
    fn traits(&self) -> Traits {
        Traits { has_call: true, is_batched: false, commits_itself: true, is_idempotent: self.0.admits() }
    }

    fn call<'t>(
        &'t self,
        consumer: &'t Consumer<S>,
        message: &'t RoutedMessage<'_, S>,
        event: &'t Envelope,
    ) -> BoxFuture<'t, Result<CallResult<S>, ExecutionError>> {
        Box::pin(async move {
            let plan = Box::pin(consumer.plan_commands(std::slice::from_ref(message))).await?.pop().flatten();
            let (mut report, begun) = (PushReport::default(), Instant::now());
            let kind = match message.route.is_some_and(|route| route.is_command) {
                true if message.is_prechecked.load(Relaxed) => PushKind::NewCommand,
                true => PushKind::Command,
                false => PushKind::Event,
            };
            let running_until = consumer.earlier_attempt_runs_until(message);
            let push = Push {
                event,
                kind,
                lane: &message.lane,
                parked: message.admission(),
                is_transactional: consumer.service.transactional.contains(&event.kind),
                may_overlap: running_until.is_some(),
                was_attempted: message.history().is_some_and(|history| !history.is_empty()),
                run: plan.as_ref().filter(|plan| !plan.followers.is_empty()),
            };
            let is_own_effect =
                kind != PushKind::Event && !push.is_transactional && event.source == *consumer.service.name;
            let pushed = tokio::select! {
                pushed = consumer.invoke(event, &[], self.0.push(push, &mut report)) => pushed,
                // it is parked while there is time, so that the next process knows that it may still run
                () = consumer.shutdown_nears(), if is_own_effect => {
                    let running_until = running_until.max(Some(consumer.may_run_until(event, Doubt::Unanswered(begun.elapsed()))));
                    let error = HandlerError::new(Class::Transient, CUT_OFF).deferred();
                    return Err(ExecutionError::Handler(HandlerError { running_until, ..error }));
                }
            };
            if let Some(load) = report.load {
                consumer.engine.calls.report(&consumer.service.name, begun, load);
            }
            if let Some((version, wait)) = report.lacking {
                return Err(ExecutionError::Handler(consumer.lacks_version(&event.kind, version, wait)));
            }
            match pushed {
                Ok(Ok(result)) => {
                    plan.iter().for_each(|plan| drop(consumer.credit_followers(plan, &report)));
                    Ok(result)
                }
                // like an unavailable store, an application that is down is not the message's fault
                Ok(Err(why)) => Err(ExecutionError::Unavailable(why)),
                Err(error) => {
                    let PushReport {
                        failed_request,
                        is_commit_unknown,
                        is_refusal,
                        is_throttled,
                        exception,
                        is_unanswered,
                        has_crashed,
                        ..
                    } = report;
                    let symptom = if is_throttled { Symptom::Throttled } else { error.symptom };
                    let has_given_up = is_own_effect && symptom == Symptom::Slow && error.fault.is_retryable();
                    let doubt = match is_unanswered {
                        true => Some(Doubt::Unanswered(error.duration)),
                        false => has_given_up.then_some(Doubt::FailedSlowly(error.duration)),
                    };
                    let running_until = running_until.max(doubt.map(|doubt| consumer.may_run_until(event, doubt)));
                    let failed_request = failed_request.filter(|_| !is_commit_unknown);
                    let error = HandlerError { failed_request, is_refusal, symptom, exception, running_until, ..error };
                    let crashes = message.history().map_or(0, History::crashes);
                    Err(ExecutionError::Handler(if has_crashed { error.crashed(crashes) } else { error }))
                }
            }
        })
    }

    fn apply<'t>(
        &'t self,
        consumer: &'t Consumer<S>,
        tx: &'t mut S::Tx,
        messages: &'t Messages<'_, '_, S>,
        _: Option<&'t mut UnitOfWork<'_, S>>,
    ) -> BoxFuture<'t, Applied> {
        let applied = match *messages[0].0.state() {
            // with its row, it would not have been applied
            State::Called(CallResult::Accepted { needs_row: true, .. }) => {
                return Box::pin(consumer.settle_unadmitted(tx, messages[0]));
            }
            State::Called(CallResult::Accepted { needs_row: false, .. }) => Ok(vec![Vec::new()]),
            _ => return Box::pin(consumer.record_single(tx, messages[0])),
        };
        Box::pin(ready(applied))
    }

    fn end_calls<'t>(
        &'t self,
        consumer: &'t Consumer<S>,
        tx: &'t mut S::Tx,
        message: &'t RoutedMessage<'_, S>,
    ) -> BoxFuture<'t, Result<bool, StoreError>> {
        match (message.admission(), message.envelope()) {
            (Some(row), _) => self.0.revoke(tx, row),
            // it was unreadable when it became a dead letter
            (None, Some(event)) => Box::pin(consumer.service.store.knows(tx, &consumer.service.name, event)),
            (None, None) => Box::pin(ready(Ok(false))),
        }
    }

    fn committed<'t>(
        &'t self,
        consumer: &'t Consumer<S>,
        tx: &'t mut S::Tx,
        message: &'t RoutedMessage<'_, S>,
    ) -> BoxFuture<'t, Result<(), StoreError>> {
        let mut failed_requests = Vec::from_iter(message.failed_batch);
        if let State::Failed(error) = &*message.state() {
            self.0.availability().alive(message.kind().unwrap_or_default());
            self.0.wake_relay();
            tracing::warn!(
                service = %consumer.service.name, event = message.message_ref(), key = message.lane.key,
                "handled, because the application has committed, although the request failed: {}", error.why
            );
            failed_requests.extend(error.failed_request);
        }
        Box::pin(async move {
            let Some(event) = message.envelope() else { return Ok(()) };
            for request in failed_requests {
                self.0.report_if_committed(tx, event, request).await?;
            }
            Ok(())
        })
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// Until when another attempt at a message may still run: one that got no response, or one of a process that has crashed.
    fn earlier_attempt_runs_until(&self, message: &RoutedMessage<'_, S>) -> Option<DateTime<Utc>> {
        let now = self.now();
        let follows_crash = match message.parked() {
            Some(parked) => parked.is_suspect(),
            None => message.suspicion != Suspicion::None && !self.is_first_delivery_of_command(message),
        };
        let known = message.history().and_then(History::running_until).filter(|until| *until > now);
        known.max(
            message
                .envelope()
                .filter(|_| follows_crash)
                .map(|event| self.may_run_until(event, Doubt::Unanswered(Duration::ZERO))),
        )
    }

    fn may_run_until(&self, event: &Envelope, doubt: Doubt) -> DateTime<Utc> {
        doubt.lasts_until(self.now(), event.time, self.service.policy(Some(&event.kind)).deadline)
    }

    /// A success without an inbox row is the application's mistake, unless `admit` has refused a command because of its operation.
    async fn settle_unadmitted(&self, tx: &mut S::Tx, (message, event): (&RoutedMessage<'_, S>, &Envelope)) -> Applied {
        if message.route.is_some_and(|route| route.is_command) {
            set_cause(tx, event);
            let store = &self.service.store;
            let settled = UnitOfWork::new(store, &self.service.name).settle_if_stored(tx, event).await;
            if let Some(instead) = settled.map_err(|failure| HandlerError::from_failure(store, failure))? {
                return Ok(vec![instead]);
            }
        }
        Err(HandlerError { is_refusal: true, ..HandlerError::new(Class::Transient, NOT_ADMITTED) })
    }
}
