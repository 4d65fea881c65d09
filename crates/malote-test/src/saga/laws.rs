//! The laws of all sagas, and the scenarios that try to break them.

use super::{
    Answers, random,
    run::{Behaviour, Run},
    simulation::{FailureSink, SagaState, Simulation},
};
use malote_core::saga::{
    Direction, IgnoredReason, Input, LegId, OperationId, Saga, SagaAction, Status, StepKind, StepState, Verdict,
};

/// Checks that a saga keeps the laws of all sagas, from each of these initial states. Panics with the broken law, the
/// instance's steps and its history.
///
/// - Every step succeeds: the saga completes, and sends each command once.
/// - Each step is refused: only the earlier steps are compensated. After the pivot, the saga is stuck.
/// - Each step times out: it is compensated too. From the pivot on it is retried until the saga is stuck, and a late
///   answer still counts.
/// - Each answer and the start are repeated, at once and after the end: nothing changes.
/// - Each compensation is refused once, times out once, and is always refused: the others still run, and the saga
///   reports the one that it is stuck on.
/// - Each pair of answers is swapped: an answer to a command that was not sent is ignored.
/// - Each signal is early, invalid, repeated, missing and late: the first valid one decides, after the deadline only if the saga is stuck there.
/// - Each optional step is refused: the saga completes.
/// - An instance of another version is left alone.
/// - Five hundred random scenarios, with operator actions: each ends in a final status, or visibly stuck.
///
/// After every input it also checks that waits and timers match, the status agrees with the steps, only sent commands
/// are compensated and in reverse order, the attempt grows only after a definite answer, and the history is consistent.
///
/// Choose states that take every branch.
#[track_caller]
pub fn laws<S: SagaState + Clone>(saga: &Saga<S>, states: impl IntoIterator<Item = S>, answers: &Answers) {
    for state in states {
        Laws { saga, state, answers, failure: None }.check();
    }
}

pub(super) struct Laws<'s, 'a, S> {
    pub saga: &'s Saga<S>,
    pub state: S,
    pub answers: &'a Answers,
    pub failure: FailureSink,
}

/// `behaviour` for the command of `step`; all other commands succeed.
pub(super) fn only(operation: &OperationId, step: &LegId, behaviour: Behaviour) -> Behaviour {
    if operation.direction == Direction::Do && operation.leg == *step { behaviour } else { Behaviour::Done }
}

impl<'s, 'a, S: SagaState + Clone> Laws<'s, 'a, S> {
    #[track_caller]
    pub fn check(&self) {
        let (steps, outline) = (self.all_done(), self.saga.outline());
        self.another_version_is_left_alone();
        self.repeated(&|_| Behaviour::Done);
        self.swapped(&steps);
        for step in &steps {
            self.refused(step);
            match outline.steps.iter().find(|other| other.name == step.step) {
                Some(sleep) if sleep.is_sleep() => continue,
                Some(wait) if wait.is_wait() => {
                    self.early_signal(wait);
                    self.missed_deadline(wait);
                }
                _ => self.silent(step),
            }
            self.repeated(&|operation| only(operation, step, Behaviour::Refuse));
            self.compensations(step);
        }
        random::stories(self);
    }

    #[track_caller]
    pub fn unstarted(&self) -> Run<'s, 'a, S> {
        Run::new(Simulation::new(self.saga, self.state.clone(), self.failure.clone()), self.answers)
    }

    #[track_caller]
    pub fn start(&self) -> Run<'s, 'a, S> {
        let mut run = self.unstarted();
        run.feed(Input::Started);
        run
    }

    /// Returns the steps that this state takes.
    #[track_caller]
    fn all_done(&self) -> Vec<LegId> {
        let mut run = self.start();
        let status = run.finish(&|_| Behaviour::Done);
        run.require("a saga of which every step is done is completed", status == Status::Completed);
        let steps = run.asked(Direction::Do);
        run.require("each step is asked once", run.sim.operations().count() == steps.len());
        steps
    }

    #[track_caller]
    fn refused(&self, step: &LegId) {
        let mut run = self.start();
        let status = run.finish(&|operation| only(operation, step, Behaviour::Refuse));
        if status == Status::Completed {
            return; // a step that is optional, or cannot be refused
        }
        run.require("the saga continues after an optional step is refused", !self.saga.is_optional(&step.step));
        run.require("what is refused is not undone", !run.asked(Direction::Undo).contains(step));
        match run.sim.kind(step) {
            StepKind::Retriable => {
                run.require("a refusal after the pivot makes it stuck", status == Status::Stuck);
                run.require("after the pivot nothing is undone", run.asked(Direction::Undo).is_empty());
            }
            _ => run.require("a refusal undoes what came before", status == Status::Compensated),
        }
    }

    #[track_caller]
    fn silent(&self, step: &LegId) {
        let mut run = self.start();
        if run.sim.sends.iter().any(|send| send.address.operation.leg == *step && send.local) {
            return;
        }
        let status = run.finish(&|operation| only(operation, step, Behaviour::Silent));
        let Some(operation) = run.operation(step) else { return };
        if run.sim.sends.iter().any(|send| send.address.operation == operation && send.local) {
            return;
        }
        let Some(late) = run.answer(&operation, Behaviour::Done) else { return };
        let undoable = run.sim.step(step).is_some_and(|step| !step.undone_by.is_empty());
        if run.sim.kind(step) == StepKind::Compensatable {
            run.require("silence before the pivot turns the saga back", status == Status::Compensated);
            let undone = run.asked(Direction::Undo).contains(step);
            run.require("a step that may have been done is undone", undone == undoable);
            let sent = run.sim.sends.len();
            run.deliver(&operation, &late);
            run.require("late success is compensated once", run.sim.sends.len() == sent);
            return self.late_while_compensating(step);
        }
        run.require("silence from the pivot on makes it stuck", status == Status::Stuck);
        run.require("from the pivot on nothing is undone", run.asked(Direction::Undo).is_empty());
        run.deliver(&operation, &late);
        let status = run.finish(&|_| Behaviour::Done);
        run.require("a late answer still counts", status == Status::Completed);
    }

    /// The answer arrives during compensation.
    #[track_caller]
    fn late_while_compensating(&self, step: &LegId) {
        let mut run = self.start();
        run.finish(&|operation| match operation.direction {
            Direction::Undo => Behaviour::Silent,
            Direction::Do => only(operation, step, Behaviour::Silent),
        });
        if run.sim.instance.status != Status::Stuck {
            return; // nothing to undo
        }
        let Some(operation) = run.operation(step) else { return };
        let Some(late) = run.answer(&operation, Behaviour::Done) else { return };
        run.deliver(&operation, &late);
        run.require("a late success alone undoes nothing", run.sim.instance.status == Status::Stuck);
        run.act(SagaAction::Retry { step: None });
        let status = run.finish(&|_| Behaviour::Done);
        run.require("what is stuck ends when a person has it tried again", status == Status::Compensated);
    }

    #[track_caller]
    fn repeated(&self, behaviour: &dyn Fn(&OperationId) -> Behaviour) {
        let mut once = self.start();
        once.finish(behaviour);
        let mut twice = self.start();
        twice.copies = 2;
        twice.finish(behaviour);
        let same = once.sim.state() == twice.sim.state() && once.sim.sends == twice.sim.sends;
        twice.require("an answer that comes twice counts once", same);
        let before = (twice.sim.state(), twice.sim.instance.status);
        for (operation, answer) in twice.delivered.clone() {
            twice.deliver(&operation, &answer);
        }
        for timer in twice.sim.timers_ever.clone() {
            twice.feed(Input::Deadline(timer));
        }
        twice.feed(Input::Started);
        let same = once.sim.sends == twice.sim.sends && before == (twice.sim.state(), twice.sim.instance.status);
        twice.require("whatever comes again after the end changes nothing", same);
    }

    /// Refuses `step`, and makes each resulting compensation fail in turn.
    #[track_caller]
    fn compensations(&self, step: &LegId) {
        let mut run = self.start();
        run.finish(&|operation| only(operation, step, Behaviour::Refuse));
        for undo in run.asked(Direction::Undo) {
            let is = |operation: &OperationId| operation.direction == Direction::Undo && operation.leg == undo;
            let local = run.sim.sends.iter().any(|send| is(&send.address.operation) && send.local);
            if !local {
                self.refused_once(step, &is);
                self.silent_once(step, &is);
            }
            self.refused_for_ever(step, &undo, &is);
        }
    }

    #[track_caller]
    fn refused_once(&self, step: &LegId, is: &dyn Fn(&OperationId) -> bool) {
        let mut run = self.start();
        let status = run.finish(&|operation| match is(operation) && operation.attempt == 1 {
            true => Behaviour::Refuse,
            false => only(operation, step, Behaviour::Refuse),
        });
        run.require("a compensation that is refused is tried again", status == Status::Compensated);
    }

    #[track_caller]
    fn silent_once(&self, step: &LegId, is: &dyn Fn(&OperationId) -> bool) {
        let mut run = self.start();
        let asked = std::cell::Cell::new(0);
        let status = run.finish(&|operation| {
            if is(operation) {
                asked.set(asked.get() + 1);
            }
            match is(operation) && asked.get() == 1 {
                true => Behaviour::Silent,
                false => only(operation, step, Behaviour::Refuse),
            }
        });
        let attempts = run.sim.sends.iter().filter(|send| is(&send.address.operation));
        let same = attempts.clone().all(|send| send.address.operation.attempt == 1) && attempts.count() == 2;
        run.require("an unanswered compensation is sent again, as the same operation", same);
        run.require("and then the saga goes on", status == Status::Compensated);
    }

    #[track_caller]
    fn refused_for_ever(&self, step: &LegId, undo: &LegId, is: &dyn Fn(&OperationId) -> bool) {
        let mut run = self.start();
        let status = run.finish(&|operation| match is(operation) {
            true => Behaviour::Refuse,
            false => only(operation, step, Behaviour::Refuse),
        });
        if status == Status::Compensated {
            return; // a compensation that cannot be refused
        }
        let open: Vec<_> = run.sim.instance.open().map(|leg| leg.id.clone()).collect();
        run.require("a compensation that fails for good makes it stuck", status == Status::Stuck);
        run.require("what is not undone is shown", open == [undo.clone()]);
        let mut others = run.sim.instance.legs.iter().filter(|leg| leg.id != *undo);
        let left = others.any(|leg| {
            let undos = run.sim.step(&leg.id).is_some_and(|step| !step.undone_by.is_empty());
            undos && matches!(leg.state, StepState::Done | StepState::Skipped | StepState::Unknown { .. })
        });
        run.require("a compensation that fails does not stop the earlier ones", !left);
        run.act(SagaAction::Retry { step: Some(undo.to_string()) });
        let status = run.finish(&|_| Behaviour::Done);
        run.require("what is stuck ends when a person has it tried again", status == Status::Compensated);
    }

    /// Delivers each answer ahead of each one that it should follow.
    #[track_caller]
    fn swapped(&self, steps: &[LegId]) {
        let mut straight = self.start();
        straight.finish(&|_| Behaviour::Done);
        for (at, first) in steps.iter().enumerate() {
            for second in &steps[at + 1..] {
                let mut run = self.start();
                let early = straight.operation(second);
                let answer = early.and_then(|early| Some((straight.answer(&early, Behaviour::Done)?, early)));
                run.overtakes = answer.map(|(answer, early)| (first.clone(), early, answer));
                let status = run.finish(&|_| Behaviour::Done);
                run.require("answers may overtake each other", status == Status::Completed);
                let stage = |leg| run.sim.step(leg).map(|step| step.stage);
                // an early signal counts, and may change the order of parallel steps
                let is_signal = run.sim.step(second).is_some_and(|step| step.is_wait());
                let same = is_signal || stage(first) == stage(second) || run.sim.state() == straight.sim.state();
                run.require("an answer to what was not asked is nothing", same);
            }
        }
    }

    #[track_caller]
    fn another_version_is_left_alone(&self) {
        let mut sim = self.unstarted().sim;
        sim.instance.version = sim.instance.version.wrapping_add(1);
        let decision = self.saga.advance(&mut sim.instance, Input::Started);
        if decision.verdict != Verdict::Ignored(IgnoredReason::NotOurs) {
            sim.fail(|| format!("law broken: an instance of another version is left alone\n{}", sim.show()));
        }
    }
}
