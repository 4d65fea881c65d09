//! Simulates a coordinator for one instance, with timers on a virtual clock and a record of all that was sent.

use super::{history::History, invariants};
use malote_core::Message;
use malote_core::inspect::AuditInfo;
use malote_core::saga::{
    Decision, Entry, EntryKind, Input, Instance, LegId, OperationId, Outline, Reply, Saga, SagaAction, Send, StepKind,
    StepOutline, Timer, Verdict,
};
use serde::{Serialize, de::DeserializeOwned};
use std::{
    collections::BTreeMap,
    sync::{Arc, OnceLock},
    time::Duration,
};
use uuid::Uuid;

/// A saga's state that can be stored.
pub trait SagaState: Serialize + DeserializeOwned + 'static {}
impl<S: Serialize + DeserializeOwned + 'static> SagaState for S {}

/// Receives the first failure. Without one, a failure panics.
pub(super) type FailureSink = Option<Arc<OnceLock<String>>>;

pub(super) struct Simulation<'s, S> {
    pub saga: &'s Saga<S>,
    pub outline: Outline,
    pub instance: Instance<S>,
    /// The instance as a store would keep it.
    stored: String,
    pub now: Duration,
    /// The pending timers, each with its due time.
    pub timers: BTreeMap<String, Duration>,
    /// Every timer that was ever set.
    pub timers_ever: Vec<String>,
    /// Everything that was ever sent.
    pub sends: Vec<Send>,
    /// The operation of each command, wait and sleep.
    operations: Vec<OperationId>,
    /// The end events.
    pub published: Vec<Message>,
    failure: FailureSink,
    pub log: Vec<Entry>,
    pub history: History,
}

impl<'s, S: SagaState> Simulation<'s, S> {
    /// Creates an instance that has not started.
    pub fn new(saga: &'s Saga<S>, state: S, failure: FailureSink) -> Self {
        let sim = Self {
            saga,
            outline: saga.outline(),
            instance: saga.begin(Uuid::from_u128(0x5a6a), state),
            stored: String::new(),
            now: Duration::ZERO,
            timers: BTreeMap::new(),
            timers_ever: Vec::new(),
            sends: Vec::new(),
            operations: Vec::new(),
            published: Vec::new(),
            failure,
            log: Vec::new(),
            history: History::default(),
        };
        if let Err(bad) = saga.check() {
            sim.fail(|| bad.to_string());
        }
        sim
    }

    #[track_caller]
    pub fn fail(&self, message: impl FnOnce() -> String) {
        let Some(failure) = &self.failure else { panic!("{}", message()) };
        failure.get_or_init(message);
    }

    /// The first failure, if failures do not panic.
    pub fn result(&self) -> Result<(), String> {
        self.failure.as_ref().and_then(|failure| failure.get().cloned()).map_or(Ok(()), Err)
    }

    pub fn signal(&self, signal: &Message) -> Input {
        Input::signal(self.instance.id, &signal.kind, signal.payload.clone(), None)
    }

    /// Applies an input, round-trips the instance through JSON as a store would, and checks the invariants.
    #[track_caller]
    pub fn feed(&mut self, input: Input) -> Decision {
        let applied = input.clone();
        let possible = self.outline.possible(&self.instance);
        let decision = self.saga.advance(&mut self.instance, input);
        let stored = serde_json::to_string(&self.instance).expect("an instance can be written");
        // most random inputs are ignored, and parsing dominates the run time
        if decision.verdict == Verdict::Acted {
            match serde_json::from_str(&stored) {
                Ok(instance) => self.instance = instance,
                Err(error) => self.fail(|| format!("law broken: an instance is read as it was written: {error}")),
            }
        }
        let unchanged = stored == self.stored;
        self.stored = stored;
        for timer in &decision.timers {
            match timer {
                Timer::Set { name, after } => {
                    self.timers.insert(name.clone(), self.now.saturating_add(*after));
                    self.timers_ever.push(name.clone());
                }
                Timer::Cancel { name } => drop(self.timers.remove(name)),
            }
        }
        let known = self.sends.len();
        self.sends.extend(decision.sends.iter().cloned());
        self.log.extend(decision.log.iter().cloned());
        self.operations.extend(intents(self.instance.id, &decision));
        self.published.extend(decision.ended.and_then(|_| self.saga.end_message(&self.instance)));
        let path = self.history.read(self.instance.id, &self.outline, &decision.log, &decision.sends);
        let law = path.and_then(|()| invariants::check(self, known, &decision, unchanged));
        if let Err(broken) = law.and_then(|()| invariants::check_offered(&possible, &applied, &decision)) {
            self.fail(|| format!("{broken}\nafter {applied:?}\n{}", self.show()));
        }
        decision
    }

    #[track_caller]
    pub fn act(&mut self, action: SagaAction) -> Decision {
        let act = AuditInfo { actor: "tester".into(), reason: "the test says so".into() };
        self.feed(Input::Act(act, action))
    }

    /// Advances the clock to the next timer, and fires it.
    #[track_caller]
    pub fn fire_next(&mut self) -> Option<(String, Decision)> {
        let (name, at) = self.timers.iter().min_by_key(|(_, at)| **at).map(|(name, at)| (name.clone(), *at))?;
        self.now = self.now.max(at);
        self.timers.remove(&name);
        let decision = self.feed(Input::Deadline(name.clone()));
        Some((name, decision))
    }

    /// The operation of each command, wait and sleep, in order.
    pub fn operations(&self) -> impl DoubleEndedIterator<Item = &OperationId> {
        self.operations.iter()
    }

    pub fn step(&self, leg: &LegId) -> Option<&StepOutline> {
        self.outline.steps.iter().find(|step| step.name == leg.step)
    }

    pub fn kind(&self, leg: &LegId) -> StepKind {
        self.step(leg).map_or(StepKind::Compensatable, |step| step.kind)
    }

    pub fn state(&self) -> String {
        serde_json::to_string(&self.instance.state).expect("a state can be written")
    }

    /// Renders the instance's steps and history.
    pub fn show(&self) -> String {
        let log = self.log.iter().map(|entry| {
            let leg = entry.leg.as_ref().map(ToString::to_string).unwrap_or_default();
            let direction = entry.direction.map_or("", |direction| direction.as_str());
            let attempt = entry.attempt.map(|attempt| attempt.to_string()).unwrap_or_default();
            let reason = entry.reason.as_deref().unwrap_or_default();
            let what = match entry.what {
                EntryKind::Silent => "timed out",
                EntryKind::TurnedBack => "compensates",
                what => what.as_str(),
            };
            format!("  {:>3} {what:11} {direction:4} {leg} {attempt} {reason}\n", entry.n)
        });
        format!("{}{}", self.outline.text_of(&self.instance), log.collect::<String>())
    }
}

/// The operations of the commands, waits and sleeps that a decision begins.
pub(super) fn intents(saga: Uuid, decision: &Decision) -> impl Iterator<Item = OperationId> {
    decision.log.iter().filter(|entry| entry.what == EntryKind::Asked).filter_map(move |entry| entry.operation(saga))
}

pub(super) fn reply(to: &OperationId, answer: &Message) -> Input {
    Input::Reply(Reply {
        operation: to.clone(),
        kind: answer.kind.clone(),
        payload: answer.payload.clone(),
        envelope: None,
    })
}
