//! Keeps the order of function undos when one fails.
//!
//! A failed compensation normally lets those of earlier steps go ahead. Suppose that two undos each refund an order unless its state says
//! `refunded`. If the second went ahead, the retry of the first would still have its old input, and refund again. So an undo waits for a
//! failed one if either sets a field that the other uses.

use super::working_state::{LegIndex, Transition};
use crate::saga::{Answered, StepState};

impl<S> Transition<'_, S> {
    fn is_failed_function_undo(&self, at: LegIndex) -> bool {
        matches!(self.instance.legs[at].state, StepState::UndoFailed { .. }) && self.is_function(at)
    }

    /// The failed undo that the undo of this leg must wait for.
    pub fn blocking_undo(&self, at: LegIndex) -> Option<LegIndex> {
        let (_, step) = self.step(at).filter(|_| self.is_to_be_undone(at))?;
        let blocks = |failed: &LegIndex| {
            let Some((_, other)) = self.step(*failed) else { return false };
            let is_later = other.name != step.name || *failed > at;
            is_later && other.dependent_undos.contains(&step.name)
        };
        (0..self.instance.legs.len()).filter(|failed| self.is_failed_function_undo(*failed)).find(blocks)
    }

    /// Leaves a function's failed undo to `unwind` again, which resends several from last to first. Returns false for any other leg.
    pub fn queue_failed_undo(&mut self, at: LegIndex) -> bool {
        if !self.is_failed_function_undo(at) || !self.has_undo(at) {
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
