//! The working state of one transition: the instance being changed, and the decision being built.

use super::{
    Address, Answered, Decision, Direction, Entry, EntryKind, IgnoredReason, Instance, Leg, Saga, Send, StepRequest,
    StepState, Timer, Verdict, step::StepDef,
};
use crate::{inspect::Act, retry::Policy};
use std::time::Duration;
use uuid::Uuid;

/// The place of a leg in its instance. Legs are only added, so it stays true.
pub(super) type LegIndex = usize;

/// One call of [`Saga::advance`].
pub(super) struct Transition<'a, S> {
    pub saga: &'a Saga<S>,
    pub instance: &'a mut Instance<S>,
    pub decision: Decision,
    /// The envelope that brought the input.
    pub envelope: Option<Uuid>,
    /// The person who acts, if one does.
    pub by: Option<Act>,
}

impl<'a, S> Transition<'a, S> {
    pub fn new(saga: &'a Saga<S>, instance: &'a mut Instance<S>) -> Self {
        let decision = Decision { verdict: Verdict::Acted, sends: vec![], timers: vec![], log: vec![], ended: None };
        Self { saga, instance, decision, envelope: None, by: None }
    }

    /// The step of a leg, with its place in the order.
    pub fn step(&self, at: LegIndex) -> Option<(usize, &'a StepDef<S>)> {
        self.saga.find(&self.instance.legs[at].id.step)
    }

    /// The legs of a stage.
    pub fn legs_of(&self, stage: usize) -> Vec<LegIndex> {
        (0..self.instance.legs.len()).filter(|at| self.step(*at).is_some_and(|(its, _)| its == stage)).collect()
    }

    pub fn asking(&mut self, at: LegIndex, direction: Direction) -> &mut StepRequest {
        let leg = &mut self.instance.legs[at];
        match direction {
            Direction::Do => &mut leg.doing,
            Direction::Undo => leg.undoing.get_or_insert_default(),
        }
    }

    pub fn set_step_state(&mut self, at: LegIndex, state: StepState) {
        self.instance.legs[at].state = state;
    }

    /// How silence and refusal are met in a direction; none for what is done in the same transaction.
    pub fn policy(&self, at: LegIndex, direction: Direction) -> Option<Policy> {
        let (stage, step) = self.step(at)?;
        match direction {
            Direction::Do => step.forward.policy(self.saga.usual_policy(stage)),
            Direction::Undo => {
                let kind = &self.instance.legs[at].undoing.as_ref()?.sent.as_ref()?.kind;
                step.undo_by_kind(kind)?.exchange.policy(Policy::default())
            }
        }
    }

    /// Makes the command if none is in flight, sends it, and sets its timer.
    pub fn ask(&mut self, at: LegIndex, direction: Direction) {
        if let Err(reason) = self.write_command(at, direction) {
            return self.cannot_ask(at, direction, reason);
        }
        let operation = self.instance.operation(&self.instance.legs[at], direction);
        let undoes =
            (direction == Direction::Undo).then(|| self.instance.operation(&self.instance.legs[at], Direction::Do));
        let address =
            Address { definition: self.instance.definition.clone(), version: self.instance.version, operation, undoes };
        let policy = self.policy(at, direction);
        let asking = self.asking(at, direction);
        asking.asks += 1;
        let send = asking.sent.as_ref().map(|sent| Send::new(address, sent, policy.is_none()));
        self.decision.sends.extend(send);
        let state = match direction {
            Direction::Do => StepState::Asked,
            Direction::Undo => StepState::Undoing,
        };
        self.set_step_state(at, state);
        self.log_leg(EntryKind::Asked, at, direction, None);
        if let Some(policy) = policy {
            self.set_timer(at, direction, "deadline", policy.deadline);
        }
    }

    /// The same bytes for the same operation: a command is made anew only for a new attempt.
    fn write_command(&mut self, at: LegIndex, direction: Direction) -> Result<(), String> {
        if self.asking(at, direction).sent.is_some() {
            return Ok(());
        }
        let (_, step) = self.step(at).ok_or("the step is not in the definition")?;
        let exchange = match direction {
            Direction::Do => &step.forward,
            Direction::Undo => {
                let undo = step.undo(&self.instance.state, self.instance.on_request);
                &undo.ok_or("no compensation applies")?.exchange
            }
        };
        let sent = exchange
            .command(&self.instance.state, self.instance.legs[at].id.part())
            .map_err(|invalid| format!("the command could not be made: {invalid}"))?;
        self.asking(at, direction).sent = Some(sent);
        Ok(())
    }

    /// Nothing was sent, so nothing was done: that is as definite as a refusal.
    fn cannot_ask(&mut self, at: LegIndex, direction: Direction, reason: String) {
        self.log_leg(EntryKind::Unfit, at, direction, Some(reason.clone()));
        self.asking(at, direction).answer = Some(Answered::Refused);
        self.set_step_state(
            at,
            match direction {
                Direction::Do => StepState::Refused { reason },
                Direction::Undo => StepState::UndoFailed { reason },
            },
        );
    }

    pub fn set_timer(&mut self, at: LegIndex, direction: Direction, purpose: &str, after: Duration) {
        let leg = self.instance.legs[at].id.to_string();
        let asking = self.asking(at, direction);
        let name = format!("{}:{}:{purpose}:{leg}", direction.as_str(), asking.asks);
        asking.timer = Some(name.clone());
        self.decision.timers.push(Timer::Set { name, after });
    }

    /// Takes back this timer, and no other.
    pub fn cancel_timer(&mut self, at: LegIndex, direction: Direction) {
        if let Some(name) = self.asking(at, direction).timer.take() {
            self.decision.timers.push(Timer::Cancel { name });
        }
    }

    pub fn cancel_all(&mut self) {
        for leg in &mut self.instance.legs {
            let askings = std::iter::once(&mut leg.doing).chain(&mut leg.undoing);
            let names = askings.filter_map(|asking| asking.timer.take());
            self.decision.timers.extend(names.map(|name| Timer::Cancel { name }));
        }
    }

    pub fn log(&mut self, what: EntryKind, leg: Option<&Leg>, direction: Option<Direction>, reason: Option<String>) {
        self.instance.entries += 1;
        let attempt = direction.and_then(|d| leg?.asking(d)).map(|asking| asking.attempt);
        let envelope = (what != EntryKind::Asked).then_some(self.envelope).flatten();
        self.decision.log.push(Entry {
            n: self.instance.entries,
            what,
            leg: leg.map(|leg| leg.id.clone()),
            direction,
            attempt,
            envelope,
            reason,
            actor: self.by.as_ref().map(|act| act.actor.clone()),
        });
    }

    pub fn log_leg(&mut self, what: EntryKind, at: LegIndex, direction: Direction, reason: Option<String>) {
        let leg = self.instance.legs[at].clone();
        self.log(what, Some(&leg), Some(direction), reason);
    }

    pub fn log_saga(&mut self, what: EntryKind, reason: Option<String>) {
        self.log(what, None, None, reason);
    }

    /// Nothing changes, and that is recorded.
    pub fn ignore(&mut self, why: IgnoredReason) {
        self.decision.verdict = Verdict::Ignored(why);
    }

    /// Denies an operator action.
    pub fn deny(&mut self, why: impl Into<String>) {
        self.decision.verdict = Verdict::Denied(why.into());
    }
}
