//! Holds back an undo whose input could still change, so that the undos of functions end as if they had run one after another.
//!
//! A failed compensation normally lets those of earlier steps go ahead. Suppose that two undos each refund an order unless its state says
//! `refunded`. If the second went ahead, the retry of the first would still have its old input, and refund again. So an undo waits for a
//! failed one if either sets a field that the other uses.
//!
//! Likewise, it waits for a step that has yet to answer, if it uses that result, until that step is undone. Parallel undos that would
//! wait for each other like this first give their functions some time to answer. A result that an undo has then missed makes the saga stuck.

use super::working_state::{LegIndex, Transition};
use crate::saga::{Answered, Direction, StepState};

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
        let awaits = |other: &LegIndex| is_open(*other) && self.awaits_parallel_result(at, *other);
        self.is_to_be_undone(at) && self.blocking_undo(at).is_none() && !stage.iter().any(awaits)
    }

    /// If the undos of unanswered functions that take the whole state waited too, they would always wait for each other.
    fn awaits_parallel_result(&self, at: LegIndex, other: LegIndex) -> bool {
        let Some(((stage, step), (other_stage, other_step))) = self.step(at).zip(self.step(other)) else {
            return false;
        };
        let is_exempt = step.undo_reads_all && self.instance.legs[at].doing.answer.is_none();
        stage == other_stage && step.name != other_step.name && !is_exempt && self.lacks_result_of(at, other)
    }

    /// The running functions whose undos would wait for one another's results, directly or through other steps.
    pub fn interdependent_functions(&self) -> Vec<LegIndex> {
        let legs = &self.instance.legs;
        let is_unanswered = |at: &LegIndex| {
            matches!(legs[*at].state, StepState::Asked | StepState::Resting | StepState::Unknown { .. })
        };
        let mut waiting = Vec::from_iter((0..legs.len()).filter(|at| is_unanswered(at) && self.has_undo(*at)));
        let is_free =
            |at: LegIndex, waiting: &[LegIndex]| !waiting.iter().any(|other| self.awaits_parallel_result(at, *other));
        loop {
            let (all, count) = (waiting.clone(), waiting.len());
            waiting.retain(|at| !is_free(*at, &all));
            if waiting.len() == count {
                break;
            }
        }
        waiting.retain(|at| legs[*at].state == StepState::Asked && self.is_function(*at));
        waiting
    }

    /// The parallel steps whose undos declare that they use this function's result, and were sent without it.
    pub fn missed_readers(&self, at: LegIndex) -> Vec<String> {
        if self.instance.heading == Direction::Do || !self.is_function(at) || !self.has_undo(at) {
            return Vec::new();
        }
        let is_missed = |reader: &LegIndex| {
            self.instance.legs[*reader].state.is_undo()
                && self.step(*reader).is_some_and(|(_, step)| !step.undo_reads_all)
                && self.awaits_parallel_result(*reader, at)
        };
        (0..self.instance.legs.len())
            .filter(is_missed)
            .map(|reader| self.instance.legs[reader].id.step.clone())
            .collect()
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
