//! Holds back an undo whose input could still change, so that the undos of functions end as if they had run one after another.
//!
//! A failed compensation normally lets those of earlier steps go ahead. Suppose that two undos each refund an order unless its state says
//! `refunded`. If the second went ahead, the retry of the first would still have its old input, and refund again. So an undo waits for a
//! failed one if either sets a field that the other uses.
//!
//! Likewise, it waits for a step that has yet to answer, if it uses that result, until that step is undone.

use super::working_state::{LegIndex, Transition};
use crate::saga::{Answered, StepState};

impl<S> Transition<'_, S> {
    fn has_undo_failed(&self, at: LegIndex) -> bool {
        matches!(self.instance.legs[at].state, StepState::UndoFailed { .. })
    }

    /// Whether the undo of `at` uses a result that `other` may yet return. Two commands do not wait for each other.
    fn lacks_result_of(&self, at: LegIndex, other: LegIndex) -> bool {
        let name = &self.instance.legs[at].id.step;
        self.instance.legs[other].doing.answer.is_none()
            && (self.is_function(at) || self.is_function(other))
            && self.step(other).is_some_and(|(_, step)| step.result_readers.contains(name))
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

    /// Whether nothing holds back this leg's undo. `stage` has the legs of its stage.
    pub fn may_undo(&self, at: LegIndex, stage: &[LegIndex]) -> bool {
        let legs = &self.instance.legs;
        let is_open = |other: LegIndex| legs[other].state.is_pending() || self.is_to_be_undone(other);
        let awaits = |other: &LegIndex| {
            legs[*other].id.step != legs[at].id.step && is_open(*other) && self.lacks_result_of(at, *other)
        };
        self.is_to_be_undone(at) && self.blocking_undo(at).is_none() && !stage.iter().any(awaits)
    }

    /// Sends the last undo of a stage whose undos all wait for one another's steps. Returns false if there is none.
    pub fn end_mutual_wait(&mut self, stage: &[LegIndex]) -> bool {
        let Some(last) = stage.iter().rfind(|at| self.is_to_be_undone(**at)) else { return false };
        self.undo(*last);
        true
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
