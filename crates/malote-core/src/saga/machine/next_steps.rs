//! Chooses the next steps from the state of the legs, after every input.
//!
//! ```text
//!   heading do                                     heading undo
//!   ──────────                                     ────────────
//!   a step refused or unknown                      a step is being undone ──▶ wait
//!     before the pivot, or the pivot refused       the last stage with something to undo ──▶ undo it
//!         ──▶ compensate                           nothing left
//!     otherwise ──▶ stuck                            all undone ──▶ compensated
//!   a step pending or queued ──▶ wait                some failed ──▶ stuck
//!   all done ──▶ next stage, or completed
//! ```

use super::working_state::{LegIndex, Transition};
use crate::saga::{Direction, EntryKind, Instance, Leg, LegId, Status, StepRequest, StepState};

impl<S> Transition<'_, S> {
    /// Advances as far as possible without another input.
    pub fn proceed(&mut self) {
        match self.instance.heading {
            Direction::Do => self.forward(),
            Direction::Undo => self.unwind(),
        }
    }

    fn forward(&mut self) {
        for stage in self.last_stage_reached().unwrap_or(0)..self.saga.stages.len() {
            if self.legs_of(stage).is_empty() {
                self.enter_stage(stage);
            }
            self.resolve_kept_signals();
            let legs = self.legs_of(stage);
            if !legs.iter().any(|at| self.instance.legs[*at].is_open(Direction::Do)) {
                self.continue_loops(&legs);
            }
            let fault = legs.iter().copied().find(|at| self.instance.legs[*at].has_fault());
            let failed = legs.iter().copied().filter(|at| self.instance.legs[*at].is_open(Direction::Do));
            // a parallel step's refusal ends the wait for a fix
            let failed = failed.min_by_key(|at| self.awaits_fix(*at));
            if let Some(failed) = fault.or(failed) {
                let leg = &self.instance.legs[failed];
                let reason = format!("{}: {}", leg.id, leg.state.reason().unwrap_or_default());
                return match fault.is_none() && !self.awaits_fix(failed) && self.may_turn_back() {
                    true => self.start_compensation(reason),
                    false => self.set_stuck(reason),
                };
            }
            if legs.iter().any(|at| self.instance.legs[*at].state.is_pending()) {
                return self.set_status(Status::Running);
            }
            self.keep_elements(&legs);
        }
        self.end(Status::Completed, EntryKind::Completed);
    }

    fn awaits_fix(&self, at: LegIndex) -> bool {
        matches!(self.instance.legs[at].state, StepState::Unknown { .. }) && self.is_function(at)
    }

    pub fn is_function(&self, at: LegIndex) -> bool {
        self.step(at).is_some_and(|(_, step)| step.forward.is_function)
    }

    /// The last stage of which a step was reached.
    pub fn last_stage_reached(&self) -> Option<usize> {
        (0..self.instance.legs.len()).filter_map(|at| self.step(at)).map(|(stage, _)| stage).max()
    }

    /// Sends the commands of a stage's steps, except those that the state leaves out.
    fn enter_stage(&mut self, stage: usize) {
        let saga = self.saga;
        for step in &saga.stages[stage] {
            let at = self.add_leg(LegId::of(&step.name), StepState::LeftOut);
            self.enter_step(at);
        }
    }

    /// Evaluates the condition and the parts of a step. The leg `at` becomes its first part.
    pub fn enter_step(&mut self, at: LegIndex) {
        let Some((stage, step)) = self.step(at) else { return };
        let state = &mut self.instance.state;
        let valid = self.saga.validator.as_ref().filter(|_| stage == 0).map_or(Ok(()), |check| check(state));
        let mut called = match valid.and_then(|()| step.called_for(state)) {
            Ok(called) => called.into_iter(),
            Err(reason) => return self.fail_unsent(at, Direction::Do, reason),
        };
        let Some(first) = called.next() else { return self.leave_out(at, None) };
        self.instance.legs[at].id = first;
        self.ask(at, Direction::Do);
        let is_loop = self.is_loop(at) && self.saga.begins_loops;
        for part in called {
            let at = self.add_leg(part, StepState::Resting);
            if !is_loop {
                self.ask(at, Direction::Do);
            }
        }
    }

    fn leave_out(&mut self, at: LegIndex, reason: Option<String>) {
        self.set_step_state(at, StepState::LeftOut);
        self.log_leg(EntryKind::LeftOut, at, Direction::Do, reason);
    }

    pub fn add_leg(&mut self, id: LegId, state: StepState) -> LegIndex {
        let doing = StepRequest { attempt: 1, ..StepRequest::default() };
        self.instance.legs.push(Leg { id, state, doing, undoing: None });
        self.instance.legs.len() - 1
    }

    /// Whether the saga may still compensate by itself: before the pivot, or if the pivot was refused.
    pub fn may_turn_back(&self) -> bool {
        let (Some(pivot), Some(reached)) = (self.saga.pivot(), self.last_stage_reached()) else { return true };
        let refused =
            || self.legs_of(pivot).iter().all(|at| matches!(self.instance.legs[*at].state, StepState::Refused { .. }));
        reached < pivot || (reached == pivot && refused())
    }

    /// Starts compensating. A step that has not answered yet may have been done, so it is compensated, too.
    pub fn start_compensation(&mut self, reason: String) {
        self.instance.heading = Direction::Undo;
        self.instance.reason = Some(reason.clone());
        self.log_saga(EntryKind::TurnedBack, Some(reason));
        self.remove_end_leg();
        self.instance.legs.retain(|leg| !leg.is_queued());
        self.resolve_kept_signals();
        let awaited = self.legs_to_await();
        for at in 0..self.instance.legs.len() {
            if awaited.contains(&at) {
                self.limit_wait(at);
            } else if self.instance.legs[at].state.is_pending() {
                self.cancel_timer(at, Direction::Do);
                if self.is_passive(at) {
                    self.leave_out(at, Some("the wait is cancelled, because the saga is compensating".into()));
                    continue;
                }
                let reason = "the saga began to compensate before the reply arrived".to_owned();
                self.log_leg(EntryKind::Unknown, at, Direction::Do, Some(reason.clone()));
                self.set_step_state(at, StepState::Unknown { reason });
            }
        }
        self.unwind();
    }

    /// Compensates stage by stage, in reverse. A failed compensation is reported and does not block those of earlier
    /// stages, unless they depend on it. A function's result that cannot be applied always does, because they may read it.
    fn unwind(&mut self) {
        for stage in (0..self.saga.stages.len()).rev() {
            let legs = self.legs_of(stage);
            for at in &legs {
                if !self.is_function(*at) {
                    self.forgo_reply(*at);
                }
                if !self.is_loop(*at) && self.may_undo(*at, &legs) {
                    self.undo(*at);
                }
            }
            self.unwind_loops(&legs);
            if legs.iter().any(|at| self.instance.legs[*at].state.is_pending()) {
                return self.set_status(Status::Compensating);
            }
            if let Some(leg) = legs.iter().map(|at| &self.instance.legs[*at]).find(|leg| leg.has_reply_fault()) {
                return self.set_stuck(format!("{}: {}", leg.id, leg.state.reason().unwrap_or_default()));
            }
            if let Some((waiting, failed)) = legs.iter().rev().find_map(|at| Some((*at, self.blocking_undo(*at)?))) {
                let [waiting, failed] = [waiting, failed].map(|at| &self.instance.legs[at].id);
                return self.set_stuck(format!("not undone: {failed}, on which the undo of {waiting} depends"));
            }
            if self.end_mutual_wait(&legs) {
                // the command may have failed to be built
                return self.unwind();
            }
        }
        let open: Vec<String> =
            self.instance.open().filter(|leg| leg.is_step()).map(|leg| leg.id.to_string()).collect();
        match open.is_empty() {
            true => self.end(Status::Compensated, EntryKind::Compensated),
            false => self.set_stuck(format!("not undone: {}", open.join(", "))),
        }
    }

    pub fn undo(&mut self, at: LegIndex) {
        let request = self.request_mut(at, Direction::Undo);
        request.attempt = request.attempt.max(1);
        self.ask_again(at, Direction::Undo);
    }

    /// Only a step that was sent, and not definitely refused, is compensated.
    pub fn is_to_be_undone(&self, at: usize) -> bool {
        let leg = &self.instance.legs[at];
        let asked = matches!(leg.state, StepState::Done | StepState::Skipped | StepState::Unknown { .. });
        asked && !leg.has_reply_fault() && self.has_undo(at)
    }

    pub fn has_undo(&self, at: LegIndex) -> bool {
        let Instance { state, on_request, .. } = &*self.instance;
        self.step(at).is_some_and(|(_, step)| step.has_undo(state, *on_request))
    }

    fn set_status(&mut self, status: Status) {
        if self.instance.heading == Direction::Do {
            self.instance.reason = None;
        }
        self.instance.status = status;
    }

    /// While compensating, the instance keeps the reason why that began; the steps show what is still open.
    pub fn set_stuck(&mut self, reason: String) {
        if self.instance.status != Status::Stuck {
            self.log_saga(EntryKind::Stuck, Some(reason.clone()));
        }
        if self.instance.heading == Direction::Do {
            self.instance.reason = Some(reason);
        }
        self.instance.status = Status::Stuck;
    }
}
