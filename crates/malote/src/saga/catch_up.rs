//! A continuation must not turn back before it has come as far as the lost saga: it would compensate fewer steps than have
//! taken effect, or an order that is paid.

use super::{coordinator::Coordinator, incoming::Recipient};
use malote_core::{
    Outcome, ServiceStore,
    saga::{Direction, ErasedSaga, Input, Leg, OperationId, Status, StepState, Stored},
};

impl<S: ServiceStore> Coordinator<S> {
    /// Defers a cancellation or a deadline that would turn it back too early.
    pub(super) fn require_caught_up(
        &self,
        tx: &mut S::Tx,
        machine: &dyn ErasedSaga,
        instance: &Stored,
        (to, input): (&Recipient, &Input),
    ) -> Outcome {
        if to.given_up.is_some() || instance.status != Status::Running {
            return Ok(());
        }
        let known = self.provenance(tx, instance.id);
        let is_behind = || known.lost_replies().iter().any(|operation| lacks_reply(machine, instance, operation));
        let must_wait = match input {
            // the start and the replies may be waiting for an unproven cancellation
            Input::Act(..) if known.continued().is_some() && !known.has_unproven_cancellation => {
                instance.legs.is_empty() || is_behind()
            }
            Input::Deadline(_) if !known.was_compensated() && is_behind() => {
                let mut later = instance.clone();
                machine.advance_stored(&mut later, input.clone())?;
                later.heading == Direction::Undo
            }
            _ => false,
        };
        if must_wait { Err(to.catching_up()) } else { Ok(()) }
    }
}

/// The legs of an operation's step. `None` if the lost saga had another version, and this one lacks the step.
fn legs_of<'s>(machine: &dyn ErasedSaga, instance: &'s Stored, operation: &OperationId) -> Option<Vec<&'s Leg>> {
    let name = &operation.leg.step;
    let has_step = machine.outline().steps.iter().any(|step| step.name == *name);
    has_step.then(|| instance.legs.iter().filter(|leg| leg.id.step == *name).collect())
}

fn lacks_reply(machine: &dyn ErasedSaga, instance: &Stored, operation: &OperationId) -> bool {
    let awaits = |Leg { id, state, doing, .. }: &Leg| {
        let is_open = doing.asks > 0 && doing.answer.is_none() && *state != StepState::Skipped;
        is_open && *id == operation.leg && doing.attempt <= operation.attempt
    };
    operation.direction == Direction::Do
        && legs_of(machine, instance, operation).is_some_and(|legs| legs.is_empty() || legs.into_iter().any(awaits))
}

/// Whether the step of one of these operations is still to be sent, given the instance before and after a turn.
pub(super) fn has_yet_to_send(machine: &dyn ErasedSaga, instances: [&Stored; 2], operations: &[OperationId]) -> bool {
    operations.iter().any(|operation| {
        let asks = |saga| legs_of(machine, saga, operation).map(|legs| legs.iter().map(|leg| leg.doing.asks).max());
        // a step that is left out has a leg without a sending
        matches!(instances.map(asks), [Some(None | Some(0)), Some(None | Some(1..))])
    })
}
