//! Gathers the facts for [`settle`], and turns its verdict into what the store writes.

use super::{
    Consumer, HandlerError, RoutedMessage,
    report::Report,
    transaction::{Emitted, Member},
};
use crate::{
    consumer::{encoding::storable_notice, message::Content},
    handler::erased::cause_of,
};
use malote_core::{
    AttemptOutcome, Class, DeadLetter, Envelope, FailureRecord, RetryState, ServiceStore, Transaction,
    internal::{
        delivery::{Attempt, Facts, Inbox, Origin, State, Verdict, settle},
        formats::OTHER_TOPIC,
    },
    saga::DEFINITION,
};
use std::{sync::atomic::Ordering::Relaxed, time::Duration};

/// A suspended or limited lane is due after one to two times this, in case no process is left that claims it by type.
const SUSPENSION: Duration = Duration::from_secs(1800);
/// The same for a limited lane in a store that cannot claim by type.
const LIMIT_RECHECK: Duration = Duration::from_secs(5);
const QUEUED: &str = "moved to its lane without an attempt, because its key has a backlog";
const UNANSWERED: &str = "moved to its lane without an attempt, because its batch got no response";
const UNRECORDED: &str = "a call has begun, but has no recorded result";
const LIMITED: &str = "its type is paused, or has a concurrency or rate limit";

/// The outcome of a message in a transaction.
pub(super) struct Outcome {
    pub(super) verdict: Verdict,
    /// The failure that led to the verdict.
    pub(super) error: Option<HandlerError>,
    /// Whether it is a coordinator's dead letter without a proof. A last delivery would pass through the outbox, and get one.
    pub(super) is_unproven: bool,
    events: Vec<Envelope>,
}

impl Outcome {
    pub(super) fn handled(events: Vec<Envelope>) -> Self {
        Self { verdict: Verdict::Handled, error: None, is_unproven: false, events }
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// Why a message cannot be attempted, if it cannot.
    pub(super) fn obstacle(&self, message: &RoutedMessage<'_, S>) -> Option<HandlerError> {
        match &message.content {
            Content::Invalid(_, why) => Some(HandlerError::new(Class::Final, why)),
            Content::Event(_) => HandlerError::after_crashes(message.runs)
                .or_else(|| self.lacks_handler(message))
                .or_else(|| self.precedes_return(message))
                .or_else(|| self.is_on_other_topic(message)),
        }
    }

    /// Settles a message. `failure` is that of its run in this transaction.
    pub(super) fn outcome(
        &self,
        member: &Member<'_, '_, S>,
        failure: Option<HandlerError>,
        is_blocked: bool,
    ) -> Outcome {
        let message = member.message;
        let (attempt, error) = match (failure, &*message.state(), self.obstacle(message)) {
            (Some(error), ..) => (Attempt::Failed(error.fault), Some(error)),
            (None, State::Failed(error), _) => (Attempt::Failed(error.fault), Some(error.clone())),
            (None, State::Called(_), _) => (Attempt::Called, None),
            // its attempts have failed by crashing
            (.., Some(error)) if HandlerError::after_crashes(message.runs).is_some() => {
                (Attempt::Failed(error.fault), Some(error))
            }
            (.., Some(error)) => (Attempt::Impossible(error.fault), Some(error)),
            (None, State::Withheld(reason), None) => (Attempt::Withheld(*reason), None),
            (None, _, None) => (Attempt::Pending, None),
        };
        let (number, age) = message.attempt();
        let facts = Facts {
            origin: message.origin(),
            inbox: member.inbox,
            is_blocked,
            attempt,
            number,
            age,
            has_key: message.envelope().is_some(),
            is_outage: error.is_some() && message.route.is_some_and(|route| route.gate.is_outage()),
        };
        let mut verdict = settle(&facts, &self.service.policy(message.kind()), fastrand::f64());
        if let Verdict::DeadLetter { hold, .. } = &mut verdict {
            *hold &= !error.as_ref().is_some_and(HandlerError::is_moved);
        }
        Outcome { verdict, error, is_unproven: false, events: Vec::new() }
    }

    /// Adds an outcome to `emitted` and `report`, and returns what the store records. `None` if the message only queues.
    pub(super) fn settlement(
        &self,
        tx: &mut S::Tx,
        member: &Member<'_, '_, S>,
        outcome: Outcome,
        emitted: &mut Emitted,
        report: &mut Report,
    ) -> Option<AttemptOutcome> {
        report.add(member, &outcome);
        let (message, Outcome { verdict, error, is_unproven, events }) = (member.message, outcome);
        self.log(message, verdict, error.as_ref());
        let failure = |attempts, wait| self.retry_state(message, error.as_ref(), attempts, wait);
        match verdict {
            Verdict::Run | Verdict::Skip | Verdict::Queue => None,
            Verdict::Handled => {
                emitted.events.extend(events);
                // `admit` has ended its flows, and the application may have begun the next
                let event = message.envelope().filter(|_| member.inbox != Inbox::Committed);
                emitted.ended.extend(event.into_iter().flat_map(|event| self.service.ended_by(event)));
                Some(AttemptOutcome::Done)
            }
            Verdict::Retry { attempts, wait } => Some(AttemptOutcome::Again(failure(attempts, wait))),
            Verdict::Suspend { attempts } => {
                let retry = failure(attempts, SUSPENSION.mul_f64(1.0 + fastrand::f64()));
                let cause = message.route.filter(|_| error.is_none()).map_or(retry.error, |route| route.gate.cause());
                Some(AttemptOutcome::Again(RetryState { class: Class::Suspended, error: cause, ..retry }))
            }
            Verdict::Limit { attempts } => {
                let wait = if self.service.store.internal().is_some() { SUSPENSION } else { LIMIT_RECHECK };
                let retry = failure(attempts, wait.mul_f64(1.0 + fastrand::f64()));
                Some(AttemptOutcome::Again(RetryState { class: Class::Limited, error: LIMITED.into(), ..retry }))
            }
            Verdict::DeadLetter { attempts, hold } => {
                // crashed runs count here, though not for the policy
                let failure = failure(attempts.max(message.runs.saturating_sub(1)).max(1), Duration::ZERO);
                let mut dead = message.dead_letter(&self.service.name, member.admitted, failure);
                // after a forced redrive, another failure leaves an ordinary dead letter
                dead.record.headers.retain(|(name, _)| name != OTHER_TOPIC);
                if error.as_ref().is_some_and(|error| error.is_on_other_topic) {
                    dead.record.headers.push((OTHER_TOPIC.to_owned(), "".into()));
                }
                // a notice could overtake the other service's reply, and make the saga send the command again
                if !is_unproven && !error.as_ref().is_some_and(HandlerError::is_moved) {
                    emitted.events.extend(self.saga_notice(tx, message, &dead));
                }
                Some(AttemptOutcome::Dead { dead: Box::new(dead), hold })
            }
        }
    }

    /// Without an `error`, the message was withheld.
    fn retry_state(
        &self,
        message: &RoutedMessage<'_, S>,
        error: Option<&HandlerError>,
        attempts: u32,
        wait: Duration,
    ) -> RetryState {
        let mut history = message.history().cloned().unwrap_or_default();
        let last = message.symptom().and(message.history()).and_then(|history| history.entries().last());
        let (class, why) = match (error, last) {
            (Some(error), _) => (error.fault.class, &*error.why),
            (None, Some(last)) => (last.what.parse().unwrap_or(Class::Transient), &*last.why),
            _ if message.was_batched => (Class::Transient, UNANSWERED),
            _ => (Class::Transient, QUEUED),
        };
        if let Some(error) = error.filter(|_| class != Class::Unhandled) {
            history
                .push_with(FailureRecord::failed(self.now(), message.attempt().0, class, why), error.retry_symptom());
            history.note(error.crashes, error.running_until);
        } else if message.was_called.load(Relaxed) && message.route.is_some_and(|route| route.is_command) {
            // an empty history would allow a skip
            history.push(FailureRecord::failed(self.now(), message.attempt().0, Class::Unknown, UNRECORDED));
        }
        RetryState { class, error: why.to_owned(), attempts, history, wait }
    }

    /// Logs an event that a sidecar's application has committed. `malote dev` prints this module's log.
    pub(super) fn log_pushed(&self, message: &RoutedMessage<'_, S>) {
        let (service, key) = (&self.service.name, message.envelope().map_or(&message.lane.key, |event| &event.key));
        let saga = || {
            let command = message.envelope().filter(|_| message.route.is_some_and(|route| route.is_command))?;
            command.headers.iter().find(|(name, _)| name == DEFINITION).map(|(_, saga)| saga.as_str())
        };
        tracing::debug!(%service, event = message.message_ref(), r#type = message.kind(), key, command_of = saga(), "handled");
    }

    fn log(&self, message: &RoutedMessage<'_, S>, verdict: Verdict, error: Option<&HandlerError>) {
        if verdict == Verdict::Handled && self.service.application.is_some() {
            self.log_pushed(message);
        }
        let Some(HandlerError { fault, why, .. }) = error else { return };
        let (service, event, key, r#type) =
            (&self.service.name, message.message_ref(), &message.lane.key, message.kind());
        let correlation_id = message.envelope().and_then(|envelope| envelope.correlation_id.as_deref());
        match (verdict, message.origin()) {
            (Verdict::Retry { .. }, Origin::Transport) if fault.class == Class::Unhandled => {
                tracing::debug!(%service, event, r#type, key, correlation_id, "{why}");
            }
            (Verdict::Retry { wait, .. }, Origin::Transport) => {
                tracing::warn!(%service, event, r#type, key, correlation_id, "parked, retrying in {wait:.1?}: {why}");
            }
            (Verdict::Retry { attempts, wait }, Origin::Parked) => {
                tracing::info!(%service, event, r#type, key, correlation_id, attempts, "retrying in {wait:.1?}: {why}");
            }
            (Verdict::Suspend { .. }, _) => {
                tracing::debug!(%service, event, r#type, key, correlation_id, "suspended: {why}")
            }
            (Verdict::DeadLetter { attempts, .. }, _) => {
                tracing::warn!(%service, event, r#type, key, correlation_id, attempts, "dead letter: {why}");
            }
            _ => {}
        }
    }

    /// The notice that tells a saga that its command is a dead letter, so that no reply will come.
    fn saga_notice(&self, tx: &mut S::Tx, message: &RoutedMessage<'_, S>, dead: &DeadLetter) -> Option<Envelope> {
        let envelope = message.envelope()?;
        let route = self.engine.route(Some(&message.lane.topic), &envelope.kind)?;
        let reply_to = self.service.routes.get(&route.subscription)?.reply_to.as_deref();
        let (notice, attributes) = crate::saga::given_up(envelope, reply_to, dead.class, &dead.reason)?;
        tx.sealer().cause = cause_of(envelope);
        // a command that is redriven and given up again needs a second notice
        tx.sealer().derive_ids_from(None);
        storable_notice(&self.service.store, crate::saga::seal(tx, notice, attributes).ok()?)
    }
}
