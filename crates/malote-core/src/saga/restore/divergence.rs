//! Reports replies which show that a saga and a participant disagree, as after a restore of either's database.
//!
//! The state machine ignores such a reply. Here it becomes a dead letter, so that an operator settles the difference.
//! A reply to a command that the saga has not sent may only be early: a restored coordinator reads its topics in any
//! order. So a timer checks it again, until the saga has sent the command or has come to rest without it.

use super::{
    Decided, EarlierSuccess, Effect, Fact, Next,
    cancellation::applies,
    recover::{Case, Check, Stop, settled, stop},
};
use crate::{
    delivery::inbox::Identity,
    event::Envelope,
    finding::IncidentKind,
    saga::{
        Answered, Direction, ErasedSaga, Input, Leg, LegId, OperationId, Reply, Send, Status, StepState, Stored,
        coordinator::{history::ignored_prefix, incoming::Incoming},
        protocol::functions::{LATE, attribute},
    },
};
use std::{cmp::Ordering, fmt, time::Duration};

const FIRST_DELAY_SECONDS: u64 = 5;
const LONGEST_DELAY_SECONDS: u64 = 3600;

/// A pending check of a reply to a command that the saga has not sent. Its text is the name of a timer, which an earlier
/// release ignores because it is not set.
#[derive(Debug, PartialEq)]
pub(super) struct Recheck {
    pub operation: OperationId,
    pub delay_seconds: u64,
}

impl fmt::Display for Recheck {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "unrequested:{}:{}", self.delay_seconds, self.operation)
    }
}

impl Recheck {
    /// `None` for the name of another timer.
    pub fn parse(name: &str) -> Option<Self> {
        let (delay, operation) = name.strip_prefix("unrequested:")?.split_once(':')?;
        Some(Self { operation: operation.parse().ok()?, delay_seconds: delay.parse().ok()? })
    }
}

/// What a saga knows of an operation.
#[derive(Debug, PartialEq)]
enum Knowledge {
    Unrequested,
    Requested(Option<Answered>),
}

impl Stored {
    fn knowledge(&self, operation: &OperationId) -> Knowledge {
        let leg = self.legs.iter().find(|leg| leg.id == operation.leg);
        let Some(request) = leg.and_then(|leg| leg.asking(operation.direction)).filter(|request| request.asks > 0)
        else {
            return Knowledge::Unrequested;
        };
        match operation.attempt.cmp(&request.attempt) {
            Ordering::Greater => Knowledge::Unrequested,
            // the operator has overruled the participant
            Ordering::Equal if leg.is_some_and(|leg| leg.state == StepState::Skipped) => Knowledge::Requested(None),
            Ordering::Equal => Knowledge::Requested(request.answer),
            // only a refusal ends an attempt
            Ordering::Less => Knowledge::Requested(Some(Answered::Refused)),
        }
    }

    pub(super) fn is_unrequested(&self, operation: &OperationId) -> bool {
        self.knowledge(operation) == Knowledge::Unrequested
    }

    /// The recorded reply of a leg. A skip counts as a success.
    pub(super) fn answer(&self, leg: &LegId, direction: Direction) -> Option<Answered> {
        self.legs.iter().find(|it| it.id == *leg)?.asking(direction)?.answer
    }
}

impl Case<'_> {
    /// Rejects a reply that shows a divergence, and schedules a recheck of one that may.
    pub(super) fn check_reply(
        &mut self,
        code: &dyn ErasedSaga,
        instance: &Stored,
        reply: &Reply,
        envelope: &Envelope,
    ) -> Check {
        // `check_success` reports what an operator has settled
        let is_settled = || {
            instance.status == Status::Abandoned
                || instance.leg(&reply.operation.leg).is_some_and(|leg| leg.state == StepState::Skipped)
        };
        let is_late = attribute(envelope, LATE).is_some() || follows_compensation(code, instance, reply)?;
        if is_late && !is_settled() {
            let OperationId { saga, leg, direction, .. } = &reply.operation;
            let what = if *direction == Direction::Undo { "compensation" } else { "effect" };
            let detail = format!(
                "the {what} of \"{leg}\" in saga {saga} of {} has succeeded after it was refused, or its saga had compensated",
                instance.definition
            );
            self.report(IncidentKind::OrphanedEffect, detail);
            return Ok(());
        }
        self.check_success(code, instance, reply, envelope)?;
        match instance.knowledge(&reply.operation) {
            Knowledge::Unrequested => self.await_request(instance, reply.operation.clone(), FIRST_DELAY_SECONDS),
            Knowledge::Requested(Some(known)) if meaning(code, reply).is_some_and(|says| says != known) => {
                diverged(instance, &reply.operation, "contradicts the outcome that the saga has recorded")
            }
            Knowledge::Requested(_) => Ok(()),
        }
    }

    /// Reports the success of a command that an operator or another service has settled. That costs a statement, so it is for
    /// replies that are repeated or follow a restore.
    fn check_success(&mut self, code: &dyn ErasedSaga, instance: &Stored, reply: &Reply, envelope: &Envelope) -> Check {
        let (operation, is_abandoned) = (&reply.operation, instance.status == Status::Abandoned);
        let is_answered = instance.answer(&operation.leg, operation.direction).is_some();
        if !(is_answered || is_abandoned || self.known.lost.is_some()) || meaning(code, reply) != Some(Answered::Done) {
            return Ok(());
        }
        let Some(EarlierSuccess { source, is_skipped, other_source }) = &self.facts.earlier_success else {
            let early_prefix = answers_one_command(code, &reply.kind).then(|| ignored_prefix(&reply.kind));
            return Err(Stop::Needs(Fact::EarlierSuccess {
                operation: Box::new(operation.clone()),
                reply: Identity::of(envelope),
                early_prefix,
            }));
        };
        let after = match other_source {
            Some(other) => format!("{other} had executed it too, unless that is its former name"),
            None if *is_skipped => "an operator had skipped it".into(),
            // a repeated abandonment has its own incident
            None if is_abandoned && !is_answered && !self.known.had_decided(&Decided::Abandon) => {
                "an operator had abandoned its saga".into()
            }
            None => return Ok(()),
        };
        let (step, saga, kind) = (&operation.leg.step, &instance.definition, &reply.kind);
        self.report(
            IncidentKind::LateSuccess,
            format!("{source} has answered the step {step:?} of {saga} with {kind}, after {after}"),
        );
        Ok(())
    }

    pub(super) fn recheck(
        &mut self,
        code: &dyn ErasedSaga,
        instance: &Stored,
        message: &Incoming<'_>,
        recheck: Recheck,
    ) -> Check {
        let Recheck { operation, delay_seconds } = recheck;
        if self.is_called_off(instance, &operation) && applies(code, instance, &self.cancellation(None))? {
            return stop(Next::Replace(self.cancellation(None)));
        }
        if message.given_up.is_some() || !instance.is_unrequested(&operation) {
            return settled();
        }
        // a lost signal would have preceded this timer
        let is_waiting = instance.status == Status::Running && !instance.legs.is_empty() && !instance.awaits_reply();
        if is_waiting && operation.direction == Direction::Do && self.known.continued().is_some() {
            self.report_missing_signal(instance);
        }
        let delay = delay_seconds.saturating_mul(2).clamp(FIRST_DELAY_SECONDS, LONGEST_DELAY_SECONDS);
        self.await_request(instance, operation, delay)?;
        settled()
    }

    /// Whether the saga waits for the step whose compensation was answered. A failover can lose a command but not its
    /// compensation, and the participant then never answers that command.
    fn is_called_off(&self, instance: &Stored, answered: &OperationId) -> bool {
        let command = OperationId { direction: Direction::Do, ..answered.clone() };
        self.known.lost_replies().any(|it| it == answered)
            && self.known.lost_replies().all(|it| *it != command)
            && instance.heading == Direction::Do
            && instance.knowledge(&command) == Knowledge::Requested(None)
    }

    fn await_request(&mut self, instance: &Stored, operation: OperationId, delay_seconds: u64) -> Check {
        if instance.status.is_final() || instance.status == Status::Stuck {
            return diverged(instance, &operation, "answers a request that the saga never sent");
        }
        let name = Recheck { operation, delay_seconds }.to_string();
        self.effects.push(Effect::Schedule(name, Duration::from_secs(delay_seconds)));
        Ok(())
    }
}

/// Whether it is the success of a function without a compensation, for which its compensating saga had stopped waiting.
fn follows_compensation(code: &dyn ErasedSaga, instance: &Stored, reply: &Reply) -> Check<bool> {
    let is_left_behind = |leg: &Leg| matches!(leg.state, StepState::Unknown { .. }) && !leg.has_reply_fault();
    let is_late = instance.heading == Direction::Undo
        && instance.leg(&reply.operation.leg).is_some_and(is_left_behind)
        && code.is_function(&reply.operation.leg.step)
        && meaning(code, reply) == Some(Answered::Done);
    // its result may satisfy the condition of a compensation
    let undoes = |send: &Send| send.address.undoes.as_ref() == Some(&reply.operation);
    Ok(is_late && !code.advance_stored(&mut instance.clone(), Input::Reply(reply.clone()))?.sends.iter().any(undoes))
}

/// What a reply's type says; `None` if it does not answer that step.
fn meaning(code: &dyn ErasedSaga, Reply { operation, kind, .. }: &Reply) -> Option<Answered> {
    let step = code.outline().steps.into_iter().find(|step| step.name == operation.leg.step)?;
    let commands = match operation.direction {
        Direction::Do => vec![step.asks],
        Direction::Undo => step.undone_by.into_iter().map(|undo| undo.asks).collect(),
    };
    let command = commands.iter().find(|command| command.answers().any(|answer| answer.name == *kind))?;
    Some(if command.done.name == *kind { Answered::Done } else { Answered::Refused })
}

fn answers_one_command(code: &dyn ErasedSaga, kind: &str) -> bool {
    let steps = code.outline().steps;
    let commands = steps.iter().flat_map(|step| step.undone_by.iter().map(|undo| &undo.asks).chain([&step.asks]));
    commands.filter(|command| command.answers().any(|answer| answer.name == kind)).count() == 1
}

fn diverged(instance: &Stored, OperationId { leg, direction, .. }: &OperationId, how: &str) -> Check {
    let command = if *direction == Direction::Undo { "compensation" } else { "command" };
    stop(Next::Reject(format!(
        "saga {} and a participant disagree: the reply to the {command} of \"{leg}\" {how}. If a database was restored, \
         reconcile the two manually, then discard this",
        instance.id
    )))
}
