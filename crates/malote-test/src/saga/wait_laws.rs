//! The laws of steps that wait for a signal.

use super::{
    laws::{Laws, only},
    run::{Behaviour, Run},
    simulation::SagaState,
};
use malote_core::Message;
use malote_core::saga::{Input, LegId, SagaAction, Status, StepKind, StepOutline, StepState};

impl<S: SagaState + Clone> Laws<'_, '_, S> {
    /// Sends an invalid signal, a valid one and the refusal, all before the start.
    #[track_caller]
    pub fn early_signal(&self, step: &StepOutline) {
        let (mut run, leg) = (self.unstarted(), LegId::of(&step.name));
        let invalid = Message { payload: "\u{fffd}".into(), ..self.answers.signal_of(&step.asks.done.name) };
        run.signal(&invalid);
        for signal in step.asks.answers() {
            run.signal(&self.answers.signal_of(&signal.name));
        }
        run.feed(Input::Started);
        let status = run.finish(&|operation| only(operation, &leg, Behaviour::Silent));
        let is_done = run.sim.instance.leg(&leg).is_some_and(|leg| leg.state == StepState::Done);
        run.require("the first valid signal is kept until its step is reached", is_done && status == Status::Completed);
    }

    #[track_caller]
    pub fn missed_deadline(&self, step: &StepOutline) {
        let (mut run, leg) = (self.start(), LegId::of(&step.name));
        let status = run.finish(&|operation| only(operation, &leg, Behaviour::Silent));
        let expected = match step.kind {
            _ if step.is_optional_wait() => Status::Completed,
            StepKind::Compensatable => Status::Compensated,
            StepKind::Pivot | StepKind::Retriable => Status::Stuck,
        };
        run.require("a missed deadline counts as a refusal", status == expected);
        let snapshot = |run: &Run<'_, '_, S>| (run.sim.state(), run.sim.instance.legs.clone());
        let before = snapshot(&run);
        run.signal(&self.answers.signal_of(&step.asks.done.name));
        if status != Status::Stuck {
            return run.require("a late signal changes nothing", snapshot(&run) == before);
        }
        let status = run.finish(&|_| Behaviour::Done);
        run.require("a late signal resumes a stuck wait", status == Status::Completed);

        let mut run = self.start();
        run.finish(&|operation| only(operation, &leg, Behaviour::Silent));
        run.act(SagaAction::Retry { step: None });
        let status = run.finish(&|_| Behaviour::Done);
        run.require("a retried step waits for its signal again", status == Status::Completed);
    }
}
