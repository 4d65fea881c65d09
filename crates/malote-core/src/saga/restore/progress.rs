//! Compares how far a saga has come with how far it had come before a restore.
//!
//! Suppose that an order had reserved stock and charged a card, and a restore takes it back to the reservation. The
//! order as it was is the *lost saga*, and its [`Provenance`] lists the replies, timers and decisions that it had. As
//! the charge's reply is among them, the restored instance *is behind*, and compensating now would miss the charge.
//!
//! These functions only answer such questions. `catch_up.rs`, `cancellation.rs` and `actions.rs` act on the answers. A
//! *leg* is a step, or one part of a step, and an instance has legs only for the steps that it has reached.

use super::{Decided, LostInput, Provenance};
use crate::saga::{Direction, ErasedSaga, Leg, OperationId, StepState, Stored};

/// Whether the lost saga had got past a step that this instance has yet to finish.
pub(super) fn is_behind(code: &dyn ErasedSaga, instance: &Stored, known: &Provenance) -> bool {
    known.lost_inputs().iter().any(|input| match input {
        LostInput::Reply(operation) => lacks_reply(code, instance, operation),
        LostInput::Decided(Decided::Skip(direction, leg)) => {
            // A skip settles every attempt, so it counts as the reply to the highest possible one.
            let last = OperationId { saga: instance.id, leg: leg.clone(), direction: *direction, attempt: u32::MAX };
            lacks_reply(code, instance, &last)
        }
        _ => false,
    })
}

/// Whether the instance has not reached the step of this command, or still waits for its reply.
fn lacks_reply(code: &dyn ErasedSaga, instance: &Stored, operation: &OperationId) -> bool {
    if operation.direction == Direction::Undo {
        return false;
    }
    let Some(legs) = legs_of(code, instance, operation) else { return false };
    // `doing` is the leg's command, and `asks` counts its sendings. A leg at a later attempt has had this reply.
    let awaits_it = |leg: &Leg| {
        let is_open =
            (leg.doing.asks > 0 || leg.is_queued()) && leg.doing.answer.is_none() && leg.state != StepState::Skipped;
        is_open && leg.id == operation.leg && leg.doing.attempt <= operation.attempt
    };
    legs.is_empty() || legs.into_iter().any(awaits_it)
}

/// Whether this timer had made the lost saga compensate.
pub(super) fn had_timed_out(code: &dyn ErasedSaga, instance: &Stored, known: &Provenance, timer: &str) -> bool {
    let has_fired = known.lost_inputs().iter().any(|input| matches!(input, LostInput::Timer(name) if name == timer));
    if !has_fired || !known.was_compensated() {
        return false;
    }
    // The step's reply may still have won the race with the timer. A reply to a later step shows that.
    let is_of_later_step = |operation: &OperationId| {
        let is_queued = instance.leg(&operation.leg).is_some_and(Leg::is_queued);
        is_queued || legs_of(code, instance, operation).is_some_and(|legs| legs.is_empty())
    };
    !known.lost_replies().any(is_of_later_step)
}

/// Whether the instance has reached the point at which an operator had abandoned the lost saga.
pub(super) fn had_been_abandoned(code: &dyn ErasedSaga, instance: &Stored, known: &Provenance) -> bool {
    known.had_decided(&Decided::Abandon)
        && !instance.status.is_final()
        && !has_yet_to_send(code, instance, instance, known)
}

/// Whether the lost saga had a reply to a step that the instance has yet to send.
///
/// `before` is the instance now, and `after` what it would be after its next input. Without an input, they are equal.
/// A step that `after` has left out does not count, because the instance will never send it.
pub(super) fn has_yet_to_send(code: &dyn ErasedSaga, before: &Stored, after: &Stored, known: &Provenance) -> bool {
    let is_sent = |legs: &[&Leg]| legs.iter().any(|leg| leg.doing.asks > 0);
    known.lost_replies().any(|operation| {
        let Some(legs_before) = legs_of(code, before, operation) else { return false };
        let Some(legs_after) = legs_of(code, after, operation) else { return false };
        // A step whose condition is false gets a leg, but is never sent.
        let is_left_out = !legs_after.is_empty() && !is_sent(&legs_after);
        let is_queued = legs_before.iter().any(|leg| leg.id == operation.leg && leg.is_queued());
        is_queued || (!is_sent(&legs_before) && !is_left_out)
    })
}

/// The legs of an operation's step, of which there are none until the instance reaches it. `None` if the lost saga had
/// another version, and this one lacks the step.
fn legs_of<'s>(code: &dyn ErasedSaga, instance: &'s Stored, operation: &OperationId) -> Option<Vec<&'s Leg>> {
    let name = &operation.leg.step;
    let has_step = code.outline().steps.iter().any(|step| step.name == *name);
    if !has_step {
        return None;
    }
    Some(instance.legs.iter().filter(|leg| leg.id.step == *name).collect())
}

impl Stored {
    /// Whether a command or a compensation has been sent and not answered. A wait for a signal sends nothing.
    pub(super) fn awaits_reply(&self) -> bool {
        let legs = self.legs.iter().filter(|leg| leg.is_step() && leg.state != StepState::Skipped);
        let mut requests = legs.filter_map(|leg| leg.asking(leg.direction()));
        requests.any(|request| request.sent.is_some() && request.answer.is_none())
    }
}
