//! Makes all undos agree on the result of a step that is still unanswered when its saga begins to compensate.
//!
//! Suppose that "hotel" returns what it has spent, and that the undo of "wallet" refunds the rest. That undo is a *reader* of the hotel's
//! result, and waits until the hotel has answered or is undone. Parallel readers that would wait for each other first give their functions
//! some time, and then one goes ahead. A result that a reader has missed never enters the state silently: a function's makes the saga
//! stuck, and a command's is ignored, as if it had never come.
//!
//! These rules concern functions. Two commands do not wait for each other.

use super::{
    timers::Purpose,
    working_state::{LegIndex, Transition},
};
use crate::saga::{Direction, StepState, definition::step::ResultReader, protocol::functions::LONGEST_ATTEMPT};
use std::time::Duration;

/// How long parallel functions may still run before their undos are sent, if those use one another's results.
const RESULT_WAIT: Duration = Duration::from_secs(30);

impl<S> Transition<'_, S> {
    fn is_unanswered(&self, at: LegIndex) -> bool {
        let leg = &self.instance.legs[at];
        leg.doing.answer.is_none() && leg.doing.asks > 0
    }

    fn have_same_step(&self, at: LegIndex, other: LegIndex) -> bool {
        self.instance.legs[at].id.step == self.instance.legs[other].id.step
    }

    fn have_same_stage(&self, at: LegIndex, other: LegIndex) -> bool {
        self.step(at).zip(self.step(other)).is_some_and(|((stage, _), (other_stage, _))| stage == other_stage)
    }

    /// How the undo of `reader` uses the result of `other`, if at all.
    fn as_reader(&self, reader: LegIndex, other: LegIndex) -> Option<&ResultReader> {
        let (_, step) = self.step(other)?;
        step.result_readers.iter().find(|it| it.step == self.instance.legs[reader].id.step)
    }

    fn is_certain_reader(&self, reader: LegIndex, other: LegIndex) -> bool {
        self.as_reader(reader, other).is_some_and(|it| it.is_certain)
    }

    /// Whether the undo of `reader` uses a result that `other` may yet return.
    pub fn lacks_result_of(&self, reader: LegIndex, other: LegIndex) -> bool {
        self.is_unanswered(other)
            && (self.is_function(reader) || self.is_function(other))
            && self.as_reader(reader, other).is_some()
    }

    /// Whether `reader` waits for a parallel step. If unanswered functions that take the whole state did, they would always wait for
    /// each other.
    fn awaits_parallel(&self, reader: LegIndex, other: LegIndex) -> bool {
        let is_unanswered_step =
            || (0..self.instance.legs.len()).any(|at| self.have_same_step(at, reader) && self.is_unanswered(at));
        self.have_same_stage(reader, other)
            && !self.have_same_step(reader, other)
            && self.lacks_result_of(reader, other)
            && (self.instance.legs[other].has_reply_fault()
                || self.is_certain_reader(reader, other)
                || !is_unanswered_step())
    }

    /// Whether nothing holds back this leg's undo. `stage` has the legs of its stage.
    pub fn may_undo(&self, at: LegIndex, stage: &[LegIndex]) -> bool {
        let is_open = |other: LegIndex| {
            let leg = &self.instance.legs[other];
            leg.state.is_pending() || leg.has_reply_fault() || self.is_to_be_undone(other)
        };
        let awaits = |other: &LegIndex| is_open(*other) && self.awaits_parallel(at, *other);
        self.is_to_be_undone(at) && self.blocking_undo(at).is_none() && !stage.iter().any(awaits)
    }

    /// Those of these legs whose undos wait for one another's results, directly or through others.
    fn in_mutual_wait(&self, mut legs: Vec<LegIndex>) -> Vec<LegIndex> {
        loop {
            let before = legs.clone();
            let waits = |at: LegIndex| before.iter().any(|other| self.awaits_parallel(at, *other));
            let is_awaited = |at: LegIndex| before.iter().any(|other| self.awaits_parallel(*other, at));
            legs.retain(|at| waits(*at) && is_awaited(*at));
            if legs.len() == before.len() {
                return legs;
            }
        }
    }

    /// The legs whose replies a saga still awaits when it begins to compensate. No undo queues behind a step without one, so only its
    /// reply shows that it has ended.
    pub fn legs_to_await(&self) -> Vec<LegIndex> {
        let all = 0..self.instance.legs.len();
        let unsettled = all.clone().filter(|at| self.is_unanswered(*at) && self.has_undo(*at));
        let mutual = self.in_mutual_wait(unsettled.collect());
        let is_awaited = |at: &LegIndex| match (self.is_function(*at), self.has_undo(*at)) {
            (true, true) => mutual.contains(at),
            (true, false) => true,
            (false, true) => false,
            (false, false) => !self.is_passive(*at) && all.clone().any(|reader| self.lacks_result_of(reader, *at)),
        };
        all.clone().filter(|at| self.instance.legs[*at].state == StepState::Asked).filter(is_awaited).collect()
    }

    /// Shortens the wait for a reply, because one that is deferred for days must not hold up the compensation for that long.
    pub fn limit_wait(&mut self, at: LegIndex) {
        let limit = self.longest_wait(at);
        if self.policy(at, Direction::Do).is_some_and(|policy| policy.deadline > limit) {
            self.cancel_timer(at, Direction::Do);
            // a second deadline would have the first one's name
            self.set_timer(at, Direction::Do, Purpose::Backoff, limit);
        }
    }

    pub fn longest_wait(&self, at: LegIndex) -> Duration {
        if self.has_undo(at) { RESULT_WAIT } else { LONGEST_ATTEMPT }
    }

    /// Sends one undo of a stage in which all the others wait for it, and it for them. Returns false if no undo is left.
    pub fn end_mutual_wait(&mut self, stage: &[LegIndex]) -> bool {
        let waiting = Vec::from_iter(stage.iter().copied().filter(|at| self.is_to_be_undone(*at)));
        let Some(&last) = waiting.last() else { return false };
        // a command's compensation never gets its own result, so it misses least
        let chosen =
            self.in_mutual_wait(waiting.clone()).into_iter().max_by_key(|at| !self.is_function(*at)).unwrap_or(last);
        let last_part = waiting.into_iter().rfind(|at| self.have_same_step(*at, chosen)).unwrap_or(chosen);
        self.undo(last_part);
        true
    }

    /// The other steps whose undos use this leg's result, and were sent without it. A parallel one that only takes the whole state is exempt.
    pub fn missed_readers(&self, at: LegIndex) -> Vec<String> {
        let legs = &self.instance.legs;
        let is_missed = |reader: &LegIndex| {
            legs[*reader].state.is_undo()
                && !self.have_same_step(*reader, at)
                && (!self.have_same_stage(*reader, at) || self.is_certain_reader(*reader, at))
                && self.lacks_result_of(*reader, at)
        };
        (0..legs.len()).filter(is_missed).map(|reader| legs[reader].id.step.clone()).collect()
    }
}
