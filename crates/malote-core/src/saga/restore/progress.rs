//! Compares a continuation with the progress of the saga that a restore has lost.
//!
//! It must not turn back before it has come as far: it would compensate fewer steps than have taken effect, or an order
//! that is paid. Nor may it go on where the lost saga had timed out or was abandoned.

use super::{
    Decided, Effect, Hold, LostInput, Next, Provenance, Stage, Wait,
    recover::{Case, Check, settled, stop},
};
use crate::{
    finding::IncidentKind,
    port::AuditInfo,
    saga::{
        Direction, ErasedSaga, Input, Leg, OperationId, SagaAction, Status, StepState, Stored,
        coordinator::incoming::Incoming,
    },
};
use std::time::Duration;

/// After this time, a timer that came too early fires again.
const REPEAT_DELAY: Duration = Duration::from_secs(60);

impl Case<'_> {
    /// Delays a cancellation or a deadline that would turn the saga back before it has caught up.
    pub(super) fn await_catch_up(&mut self, code: &dyn ErasedSaga, instance: &Stored, message: &Incoming<'_>) -> Check {
        if message.given_up.is_some() || !self.turns_back_early(code, instance, &message.input)? {
            return Ok(());
        }
        if instance.legs.is_empty() || instance.awaits_reply() {
            return stop(Next::Wait(Wait::CatchingUp));
        }
        // only a signal can help, and it would queue behind a parked message
        self.report_missing_signal(instance);
        match &message.input {
            Input::Deadline(timer) => self.repeat_timer(timer),
            // the store has a copy of the cancellation
            _ if self.known.cancellation.is_some() => settled(),
            _ => stop(Next::Wait(Wait::CatchingUp)),
        }
    }

    fn turns_back_early(&self, code: &dyn ErasedSaga, instance: &Stored, input: &Input) -> Check<bool> {
        let known = &self.known;
        let is_behind = || is_behind(code, instance, known);
        Ok(match input {
            _ if instance.status != Status::Running => false,
            // the start and the replies may be waiting for an unproven cancellation
            Input::Act(..) if known.continued().is_some() && !known.has_unproven_cancellation => {
                instance.legs.is_empty() || is_behind()
            }
            Input::Deadline(timer) if had_timed_out(code, instance, known, timer) => false,
            Input::Deadline(_) if is_behind() && (instance.awaits_reply() || !known.was_compensated()) => {
                let mut later = instance.clone();
                code.advance_stored(&mut later, input.clone())?;
                later.heading == Direction::Undo
            }
            _ => false,
        })
    }

    pub(super) fn repeat_timer(&mut self, name: &str) -> Check {
        self.effects.push(Effect::Schedule(name.to_owned(), REPEAT_DELAY));
        settled()
    }

    pub(super) fn report_missing_signal(&mut self, instance: &Stored) {
        let detail = format!(
            "saga {} waits for a signal and may not compensate, because it had come further before a restore. Send the signal \
             again, or skip that step; then repeat any cancellation",
            instance.id
        );
        self.report(IncidentKind::SagaRewound, detail);
    }

    /// Denies an operator's action that contradicts what the saga had done before a restore.
    pub(super) fn check_against_lost(&self, code: &dyn ErasedSaga, instance: &Stored, action: &SagaAction) -> Check {
        let is_early = || {
            let has_other_version = matches!(self.known.conflict(instance), Some(Hold::Version(_)));
            has_other_version || (instance.heading == Direction::Do && is_behind(code, instance, &self.known))
        };
        let why = match action {
            SagaAction::Abandon => return Ok(()),
            _ if had_been_abandoned(code, instance, &self.known) => {
                "the saga was abandoned before a restore; abandon it again"
            }
            SagaAction::Compensate | SagaAction::TurnBack if !instance.status.is_final() && is_early() => {
                "the saga had come further before a restore; let it catch up, repeat a lost retry or skip, or abandon it"
            }
            _ => return Ok(()),
        };
        stop(Next::Reject(why.into()))
    }

    /// Applies the abandonment or the deadline that had preceded this input before a restore.
    pub(super) fn repeat_lost_input(&mut self, code: &dyn ErasedSaga, instance: &Stored, input: &Input) -> Check {
        if had_been_abandoned(code, instance, &self.known) {
            let lost = "Its last local steps and manual repairs may be lost";
            self.report(
                IncidentKind::SagaRewound,
                format!("saga {} is abandoned, as before a restore. {lost}", instance.id),
            );
            let by = AuditInfo { actor: self.facts.service.into(), reason: "it was abandoned before a restore".into() };
            return stop(Next::Precede(Input::Act(by, SagaAction::Abandon), Stage::Accepted));
        }
        let Input::Reply(reply) = input else { return Ok(()) };
        let leg = instance.legs.iter().find(|leg| leg.id == reply.operation.leg);
        match leg.and_then(|leg| leg.doing.timer.as_ref()) {
            Some(timer) if had_timed_out(code, instance, &self.known, timer) => {
                stop(Next::Precede(Input::Deadline(timer.clone()), Stage::Accepted))
            }
            _ => Ok(()),
        }
    }
}

impl Stored {
    pub(super) fn awaits_reply(&self) -> bool {
        let legs = self.legs.iter().filter(|leg| leg.is_step() && leg.state != StepState::Skipped);
        legs.filter_map(|leg| leg.asking(leg.direction()))
            .any(|request| request.sent.is_some() && request.answer.is_none())
    }
}

/// A timer fires only while its reply is missing, but that reply may still have won the race.
fn had_timed_out(code: &dyn ErasedSaga, instance: &Stored, known: &Provenance, timer: &str) -> bool {
    let has_fired = known.lost_inputs().iter().any(|input| matches!(input, LostInput::Timer(name) if name == timer));
    let is_later = |operation| legs_of(code, instance, operation).is_some_and(|legs| legs.is_empty());
    has_fired && known.was_compensated() && !known.lost_replies().any(is_later)
}

/// The legs of an operation's step. `None` if the lost saga had another version, and this one lacks the step.
fn legs_of<'s>(code: &dyn ErasedSaga, instance: &'s Stored, operation: &OperationId) -> Option<Vec<&'s Leg>> {
    let name = &operation.leg.step;
    let has_step = code.outline().steps.iter().any(|step| step.name == *name);
    has_step.then(|| instance.legs.iter().filter(|leg| leg.id.step == *name).collect())
}

fn had_been_abandoned(code: &dyn ErasedSaga, instance: &Stored, known: &Provenance) -> bool {
    known.had_decided(&Decided::Abandon)
        && !instance.status.is_final()
        && !has_yet_to_send(code, instance, instance, known)
}

fn is_behind(code: &dyn ErasedSaga, instance: &Stored, known: &Provenance) -> bool {
    known.lost_inputs().iter().any(|input| match input {
        LostInput::Reply(operation) => lacks_reply(code, instance, operation),
        // a skip settles all attempts
        LostInput::Decided(Decided::Skip(direction, leg)) => {
            let last = OperationId { saga: instance.id, leg: leg.clone(), direction: *direction, attempt: u32::MAX };
            lacks_reply(code, instance, &last)
        }
        _ => false,
    })
}

fn lacks_reply(code: &dyn ErasedSaga, instance: &Stored, operation: &OperationId) -> bool {
    let awaits = |Leg { id, state, doing, .. }: &Leg| {
        let is_open = doing.asks > 0 && doing.answer.is_none() && *state != StepState::Skipped;
        is_open && *id == operation.leg && doing.attempt <= operation.attempt
    };
    operation.direction == Direction::Do
        && legs_of(code, instance, operation).is_some_and(|legs| legs.is_empty() || legs.into_iter().any(awaits))
}

/// Whether a step that the lost saga had a reply to is still to be sent, given the instance before and after a turn.
pub(super) fn has_yet_to_send(code: &dyn ErasedSaga, before: &Stored, after: &Stored, known: &Provenance) -> bool {
    let is_sent = |legs: &[&Leg]| legs.iter().any(|leg| leg.doing.asks > 0);
    known.lost_replies().any(|operation| {
        let legs = legs_of(code, before, operation).zip(legs_of(code, after, operation));
        // a step that is left out has a leg without a sending
        legs.is_some_and(|(before, after)| !is_sent(&before) && (after.is_empty() || is_sent(&after)))
    })
}
