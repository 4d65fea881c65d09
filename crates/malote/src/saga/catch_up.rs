//! A continuation must not turn back before it has come as far as the lost saga: it would compensate fewer steps than have
//! taken effect, or an order that is paid. Nor may it go on where the lost saga had timed out.

use super::{
    coordinator::Coordinator, decisions, early_timer::awaits_reply, incoming::Recipient, origins::other_version,
};
use malote_core::{
    Outcome, ServiceStore,
    internal::{
        Incident,
        saga_origins::{ABANDONED, Provenance},
    },
    saga::{Direction, ErasedSaga, Input, Leg, OperationId, SagaAction, Status, StepState, Stored},
};

impl<S: ServiceStore> Coordinator<S> {
    /// Delays an input that [comes too early](Self::turns_back_early).
    pub(super) async fn await_catch_up(
        &self,
        tx: &mut S::Tx,
        instance: &Stored,
        (to, input): (&Recipient, &Input),
    ) -> Outcome {
        if instance.legs.is_empty() || awaits_reply(instance) {
            return Err(to.catching_up());
        }
        // only a signal can help, and it would queue behind a parked message
        self.report_missing_signal(tx, instance).await?;
        match input {
            Input::Deadline(timer) => self.repeat_timer(tx, instance, timer).await,
            // the store has a copy of the cancellation
            _ if self.provenance(tx, instance.id).cancellation.is_some() => Ok(()),
            _ => Err(to.catching_up()),
        }
    }

    pub(super) async fn report_missing_signal(&self, tx: &mut S::Tx, instance: &Stored) -> Outcome {
        let detail = format!(
            "saga {} waits for a signal and may not compensate, because it had come further before a restore. Send the signal \
             again, or skip that step; then repeat any cancellation",
            instance.id
        );
        self.report(tx, Incident::SAGA_REWOUND, detail).await?;
        Ok(())
    }

    /// Whether a cancellation or a deadline would turn it back before it has caught up.
    pub(super) fn turns_back_early(
        &self,
        tx: &mut S::Tx,
        machine: &dyn ErasedSaga,
        instance: &Stored,
        (to, input): (&Recipient, &Input),
    ) -> Outcome<bool> {
        if to.given_up.is_some() || instance.status != Status::Running {
            return Ok(false);
        }
        let known = self.provenance(tx, instance.id);
        let is_behind = || is_behind(machine, instance, &known);
        Ok(match input {
            // the start and the replies may be waiting for an unproven cancellation
            Input::Act(..) if known.continued().is_some() && !known.has_unproven_cancellation => {
                instance.legs.is_empty() || is_behind()
            }
            Input::Deadline(timer) if had_timed_out(machine, instance, &known, timer) => false,
            Input::Deadline(_) if is_behind() && (awaits_reply(instance) || !known.was_compensated()) => {
                let mut later = instance.clone();
                machine.advance_stored(&mut later, input.clone())?;
                later.heading == Direction::Undo
            }
            _ => false,
        })
    }

    /// Why an operator's action is denied, given what the saga had done before a restore.
    pub(super) fn contradicts_lost(
        &self,
        tx: &mut S::Tx,
        machine: &dyn ErasedSaga,
        instance: &Stored,
        action: &SagaAction,
    ) -> Option<&'static str> {
        let known = self.provenance(tx, instance.id);
        match action {
            SagaAction::Abandon => None,
            _ if had_been_abandoned(machine, instance, &known) => {
                Some("the saga was abandoned before a restore; abandon it again")
            }
            SagaAction::Compensate | SagaAction::TurnBack if !instance.status.is_final() => {
                let is_behind = instance.heading == Direction::Do && is_behind(machine, instance, &known);
                (is_behind || other_version(instance, &known).is_some()).then_some(
                    "the saga had come further before a restore; let it catch up, repeat a lost retry or skip, or abandon it",
                )
            }
            _ => None,
        }
    }

    /// Returns the abandonment or the deadline that had preceded this input before a restore.
    pub(super) fn overtaken_input(
        &self,
        tx: &mut S::Tx,
        machine: &dyn ErasedSaga,
        instance: &Stored,
        input: &Input,
    ) -> Option<Input> {
        let known = self.provenance(tx, instance.id);
        if had_been_abandoned(machine, instance, &known) {
            return Some(self.abandon_again());
        }
        let Input::Reply(reply) = input else { return None };
        let timer = instance.legs.iter().find(|leg| leg.id == reply.operation.leg)?.doing.timer.as_ref()?;
        had_timed_out(machine, instance, &known, timer).then(|| Input::Deadline(timer.clone()))
    }
}

/// A timer fires only while its reply is missing, but that reply may still have won the race.
fn had_timed_out(machine: &dyn ErasedSaga, instance: &Stored, known: &Provenance, timer: &String) -> bool {
    let is_later = |operation| legs_of(machine, instance, &operation).is_some_and(|legs| legs.is_empty());
    known.lost_inputs().contains(timer) && known.was_compensated() && !known.lost_replies().any(is_later)
}

/// The legs of an operation's step. `None` if the lost saga had another version, and this one lacks the step.
fn legs_of<'s>(machine: &dyn ErasedSaga, instance: &'s Stored, operation: &OperationId) -> Option<Vec<&'s Leg>> {
    let name = &operation.leg.step;
    let has_step = machine.outline().steps.iter().any(|step| step.name == *name);
    has_step.then(|| instance.legs.iter().filter(|leg| leg.id.step == *name).collect())
}

fn had_been_abandoned(machine: &dyn ErasedSaga, instance: &Stored, known: &Provenance) -> bool {
    known.had_decided(ABANDONED) && !instance.status.is_final() && !has_yet_to_send(machine, [instance; 2], known)
}

fn is_behind(machine: &dyn ErasedSaga, instance: &Stored, known: &Provenance) -> bool {
    let skips = known.lost_inputs().iter().filter_map(|input| decisions::skipped(instance.id, input));
    known.lost_replies().chain(skips).any(|operation| lacks_reply(machine, instance, &operation))
}

fn lacks_reply(machine: &dyn ErasedSaga, instance: &Stored, operation: &OperationId) -> bool {
    let awaits = |Leg { id, state, doing, .. }: &Leg| {
        let is_open = doing.asks > 0 && doing.answer.is_none() && *state != StepState::Skipped;
        is_open && *id == operation.leg && doing.attempt <= operation.attempt
    };
    operation.direction == Direction::Do
        && legs_of(machine, instance, operation).is_some_and(|legs| legs.is_empty() || legs.into_iter().any(awaits))
}

/// Whether a step that the lost saga had a reply to is still to be sent, given the instance before and after a turn.
pub(super) fn has_yet_to_send(machine: &dyn ErasedSaga, instances: [&Stored; 2], known: &Provenance) -> bool {
    known.lost_replies().any(|operation| {
        let asks = |saga| legs_of(machine, saga, &operation).map(|legs| legs.iter().map(|leg| leg.doing.asks).max());
        // a step that is left out has a leg without a sending
        matches!(instances.map(asks), [Some(None | Some(0)), Some(None | Some(1..))])
    })
}
