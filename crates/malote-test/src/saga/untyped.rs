//! The laws and scenarios for definitions without Rust types, for the `malote` command. Failures are returned. Not a
//! stable API.

use super::{
    Answers,
    laws::Laws,
    simulation::{SagaState, Simulation, reply},
};
use malote_core::Message;
use malote_core::saga::{Direction, Input, Instance, Saga, SagaAction, Send, Verdict};
use std::{
    sync::{Arc, OnceLock},
    time::Duration,
};

/// Like [`laws`](fn@super::laws). `sample` returns the JSON of a reply or signal type, given the command if there is
/// one. The error is the first broken law, followed by the steps and the history.
pub fn check_laws<S: SagaState + Clone>(
    saga: &Saga<S>,
    state: S,
    sample: impl Fn(&str, Option<&Message>) -> String + 'static,
) -> Result<(), String> {
    saga.check().map_err(|bad| bad.to_string())?;
    let answers = Answers::sampled(&saga.outline(), move |kind, command| message(kind, sample(kind, command)));
    let failure = Arc::new(OnceLock::new());
    Laws { saga, state, answers: &answers, failure: Some(failure.clone()) }.check();
    failure.get().cloned().map_or(Ok(()), Err)
}

fn message(kind: &str, payload: String) -> Message {
    let (topic, key, content_type) = Default::default();
    Message { kind: kind.into(), topic, key, content_type, payload: payload.into() }
}

/// A scenario whose messages are JSON text.
pub struct Script<'s, S>(Simulation<'s, S>);

impl<'s, S: SagaState> Script<'s, S> {
    /// Starts the saga.
    pub fn start(saga: &'s Saga<S>, state: S) -> Result<Self, String> {
        let mut script = Self(Simulation::new(saga, state, Some(Arc::default())));
        script.feed(Input::Started)?;
        Ok(script)
    }

    /// Replies to the first unanswered command that has this reply type, or else to the last one again.
    pub fn reply(&mut self, kind: &str, payload: &str, step: Option<&str>) -> Result<(), String> {
        if let Some(name) = step {
            self.defer_parts_before(name)?;
        }
        let sim = &self.0;
        let matches = |send: &&Send| {
            let leg = &send.address.operation.leg;
            let Some(outline) = sim.step(leg) else { return false };
            let mut types = outline.undone_by.iter().map(|undo| &undo.asks).chain([&outline.asks]);
            step.is_none_or(|name| name == leg.step || name == leg.to_string())
                && types.any(|asks| asks.command.name == send.message.kind && asks.answers().any(|a| a.name == kind))
        };
        let asked: Vec<_> = sim.sends.iter().filter(matches).map(|send| &send.address.operation).collect();
        let operation = asked.iter().find(|operation| sim.history.definite(operation).is_none()).or(asked.last());
        let operation = operation.ok_or_else(|| format!("no command with the reply {kind} has been sent"))?;
        let input = reply(operation, &message(kind, payload.into()));
        self.feed(input)
    }

    /// A part of a loop can reply ahead of its turn only if the earlier ones have deferred their replies.
    fn defer_parts_before(&mut self, name: &str) -> Result<(), String> {
        let instance = &self.0.instance;
        let Some(at) = instance.legs.iter().position(|leg| leg.is_queued() && leg.id.to_string() == name) else {
            return Ok(());
        };
        let earlier = instance.legs[..at].iter().filter(|leg| leg.id.step == instance.legs[at].id.step);
        let unanswered = earlier.filter(|leg| leg.state.is_pending());
        for operation in Vec::from_iter(unanswered.map(|leg| instance.operation(leg, Direction::Do))) {
            self.feed(Input::deferred(&operation))?;
        }
        Ok(())
    }

    /// Sends a signal of a type that a step waits for.
    pub fn signal(&mut self, kind: &str, payload: &str) -> Result<(), String> {
        if !self.0.outline.steps.iter().any(|step| step.is_wait() && step.asks.answers().any(|a| a.name == kind)) {
            return Err(format!("no step waits for the signal {kind}"));
        }
        self.feed(self.0.signal(&message(kind, payload.into())))
    }

    /// Advances the clock, firing every timer that comes due.
    pub fn advance(&mut self, time: Duration) -> Result<(), String> {
        let until = self.0.now.saturating_add(time);
        for _ in 0..super::run::MAX_STEPS {
            if self.0.timers.values().all(|at| *at > until) {
                self.0.now = until;
                return self.0.result();
            }
            self.0.fire_next();
            self.call_off_functions();
        }
        Err("too many timers fire; advance by less, or allow fewer attempts".into())
    }

    /// Applies an operator's action. Fails if it is denied.
    pub fn act(&mut self, action: SagaAction) -> Result<(), String> {
        match self.0.act(action).verdict {
            Verdict::Denied(why) => Err(why),
            _ => {
                self.call_off_functions();
                self.0.result()
            }
        }
    }

    /// The current instance.
    pub fn instance(&self) -> &Instance<S> {
        &self.0.instance
    }

    /// Every command so far.
    pub fn sent(&self) -> &[Send] {
        &self.0.sends
    }

    /// Every end event so far.
    pub fn published(&self) -> &[Message] {
        &self.0.published
    }

    /// Renders the steps and the history.
    pub fn show(&self) -> String {
        self.0.show()
    }

    fn feed(&mut self, input: Input) -> Result<(), String> {
        self.0.feed(input);
        self.call_off_functions();
        self.0.result()
    }

    /// A compensating saga waits for a function that has no compensation. A sidecar ends that wait, so a script need not.
    fn call_off_functions(&mut self) {
        let instance = &self.0.instance;
        let awaited = instance.pending().filter(|leg| leg.direction() != instance.heading);
        for operation in Vec::from_iter(awaited.map(|leg| instance.operation(leg, Direction::Do))) {
            self.0.feed(Input::GivenUp {
                operation,
                reason: "the saga began to compensate before the reply arrived".into(),
            });
        }
    }
}
