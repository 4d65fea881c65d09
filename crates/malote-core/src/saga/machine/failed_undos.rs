//! Holds back an undo for a failed one that shares its state, so that a retry keeps the order of a sequential program.
//!
//! A failed compensation normally lets those of earlier steps go ahead. Suppose that two undos each refund an order unless its state says
//! `refunded`. If the second went ahead, the retry of the first would still have its old input, and refund again. So an undo waits for a
//! failed one if either sets a field that the other uses, or if the failed one's step may yet return a result that it uses.

use super::working_state::{LegIndex, Transition};
use crate::saga::{Answered, StepState};

impl<S> Transition<'_, S> {
    fn has_undo_failed(&self, at: LegIndex) -> bool {
        matches!(self.instance.legs[at].state, StepState::UndoFailed { .. })
    }

    /// Whether the undo of `at` must not run before that of `failed`.
    fn is_held_by(&self, at: LegIndex, failed: LegIndex) -> bool {
        let Some((_, step)) = self.step(failed).filter(|_| self.is_to_be_undone(at)) else { return false };
        let name = &self.instance.legs[at].id.step;
        let shares_state = step.dependent_undos.contains(name) && (self.is_function(at) || self.is_function(failed));
        (step.name != *name || failed > at) && (shares_state || self.lacks_result_of(at, failed))
    }

    /// The failed undo that the undo of this leg must wait for.
    pub fn blocking_undo(&self, at: LegIndex) -> Option<LegIndex> {
        (0..self.instance.legs.len()).find(|other| self.has_undo_failed(*other) && self.is_held_by(at, *other))
    }

    /// Whether another undo waits for the result of this one.
    pub fn is_undo_result_needed(&self, at: LegIndex) -> bool {
        self.step(at).is_some_and(|(_, step)| step.has_undo_result)
            && (0..self.instance.legs.len()).any(|other| self.is_held_by(other, at))
    }

    /// Leaves a function's failed undo to `unwind` again, which resends several from last to first. Returns false for any other leg.
    pub fn queue_failed_undo(&mut self, at: LegIndex) -> bool {
        if !self.has_undo_failed(at) || !self.is_function(at) || !self.has_undo(at) {
            return false;
        }
        let state = match self.instance.legs[at].doing.answer {
            Some(Answered::Done) => StepState::Done,
            _ => StepState::Unknown { reason: "its compensation is to be sent again".into() },
        };
        self.set_step_state(at, state);
        true
    }
}
