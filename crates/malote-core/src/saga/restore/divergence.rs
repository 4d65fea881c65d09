//! Turns a reply into a dead letter if it shows that a saga and a participant disagree.
//!
//! Suppose that an order has recorded its charge as refused, and a restored payment service now answers "charged". The
//! state machine would ignore that reply, and the customer would pay for nothing. As a dead letter, it makes an
//! operator settle the difference.
//!
//! A reply to a command that the saga has not sent is a disagreement too, but it may only be early, because a restored
//! coordinator reads its topics in any order. So a timer checks it again, at growing intervals. The checks stop when
//! the saga has sent the command. If the saga ends or gets stuck without it, the timer becomes the dead letter.
//!
//! An *operation* is one attempt at the command or the compensation of a *leg*, which is a step or one part of a step.

use super::{
    Effect, Next,
    cancellation::applies,
    late_success::is_orphaned,
    recover::{Case, Check, settled, stop},
};
use crate::{
    event::Envelope,
    saga::{
        Answered, Direction, ErasedSaga, LegId, OperationId, Reply, Status, StepState, Stored,
        coordinator::incoming::Incoming,
    },
};
use std::{cmp::Ordering, fmt, time::Duration};

const FIRST_DELAY_SECONDS: u64 = 5;
const LONGEST_DELAY_SECONDS: u64 = 3600;

/// A pending check of an *early* reply: one to a command that the saga has not sent. Its text is the name of a timer.
/// No step sets a timer with that name, so an earlier release ignores it.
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
    /// The saga has not sent it.
    Unrequested,
    /// The saga has sent it, and has no reply that another could contradict.
    Open,
    /// The saga has recorded this outcome.
    Answered(Answered),
}

impl Stored {
    fn knowledge(&self, operation: &OperationId) -> Knowledge {
        let Some(leg) = self.leg(&operation.leg) else { return Knowledge::Unrequested };
        let Some(request) = leg.asking(operation.direction) else { return Knowledge::Unrequested };
        // `asks` counts how often the command was sent.
        if request.asks == 0 {
            return Knowledge::Unrequested;
        }
        match operation.attempt.cmp(&request.attempt) {
            Ordering::Greater => Knowledge::Unrequested,
            // The operator has overruled the participant.
            Ordering::Equal if leg.state == StepState::Skipped => Knowledge::Open,
            Ordering::Equal => request.answer.map_or(Knowledge::Open, Knowledge::Answered),
            // Only a refusal leads to a further attempt.
            Ordering::Less => Knowledge::Answered(Answered::Refused),
        }
    }

    pub(super) fn is_unrequested(&self, operation: &OperationId) -> bool {
        self.knowledge(operation) == Knowledge::Unrequested
    }

    /// The recorded reply of a leg. A skip counts as a success.
    pub(super) fn answer(&self, leg: &LegId, direction: Direction) -> Option<Answered> {
        self.leg(leg)?.asking(direction)?.answer
    }
}

impl Case<'_> {
    /// Rejects a reply that contradicts the saga, and schedules a recheck of one that the saga has not asked for.
    pub(super) fn check_reply(
        &mut self,
        code: &dyn ErasedSaga,
        instance: &Stored,
        reply: &Reply,
        envelope: &Envelope,
    ) -> Check {
        // A success that comes too late is an incident, and no dead letter.
        if is_orphaned(code, instance, reply, envelope)? {
            self.report_orphaned_effect(instance, &reply.operation);
            return Ok(());
        }
        self.report_late_success(code, instance, reply, envelope)?;

        match instance.knowledge(&reply.operation) {
            Knowledge::Unrequested => self.await_request(instance, reply.operation.clone(), FIRST_DELAY_SECONDS),
            Knowledge::Answered(recorded) if outcome_of(code, reply).is_some_and(|outcome| outcome != recorded) => {
                diverged(instance, &reply.operation, "contradicts the outcome that the saga has recorded")
            }
            Knowledge::Answered(_) | Knowledge::Open => Ok(()),
        }
    }

    /// Handles the timer that checks an early reply again.
    pub(super) fn recheck(
        &mut self,
        code: &dyn ErasedSaga,
        instance: &Stored,
        message: &Incoming<'_>,
        recheck: Recheck,
    ) -> Check {
        let Recheck { operation, delay_seconds } = recheck;
        // The awaited reply will never come, so the saga is cancelled if it still can be.
        if self.is_called_off(instance, &operation) && applies(code, instance, &self.cancellation(None))? {
            return stop(Next::Replace(self.cancellation(None)));
        }
        let is_last_delivery = message.given_up.is_some();
        let has_sent_command = !instance.is_unrequested(&operation);
        if is_last_delivery || has_sent_command {
            return settled();
        }
        // A saga that has begun and awaits no reply is waiting for a signal. If the early reply is from a later step,
        // the saga had passed this wait before a restore. The signal is then lost: if it were still on the transport,
        // it would have preceded this timer.
        let awaits_signal = instance.status == Status::Running && !instance.legs.is_empty() && !instance.awaits_reply();
        let had_come_further = operation.direction == Direction::Do && self.known.continued().is_some();
        if awaits_signal && had_come_further {
            self.report_missing_signal(instance);
        }
        let delay = delay_seconds.saturating_mul(2).clamp(FIRST_DELAY_SECONDS, LONGEST_DELAY_SECONDS);
        self.await_request(instance, operation, delay)?;
        settled()
    }

    /// Whether the saga waits for a command that will never be answered: before a restore, its compensation
    /// (`answered`) had a reply, and the command itself had none. That happens if a failover loses a command but not
    /// its compensation.
    fn is_called_off(&self, instance: &Stored, answered: &OperationId) -> bool {
        let command = OperationId { direction: Direction::Do, ..answered.clone() };
        let had_reply = |operation: &OperationId| self.known.lost_replies().any(|lost| lost == operation);
        let awaits_command = instance.heading == Direction::Do && instance.knowledge(&command) == Knowledge::Open;
        awaits_command && had_reply(answered) && !had_reply(&command)
    }

    /// Schedules the next check of an early reply, or rejects it if the saga has ended or is stuck.
    fn await_request(&mut self, instance: &Stored, operation: OperationId, delay_seconds: u64) -> Check {
        if instance.status.is_final() || instance.status == Status::Stuck {
            return diverged(instance, &operation, "answers a request that the saga never sent");
        }
        let name = Recheck { operation, delay_seconds }.to_string();
        self.effects.push(Effect::Schedule(name, Duration::from_secs(delay_seconds)));
        Ok(())
    }
}

/// What a reply's type says; `None` if it does not answer that step.
pub(super) fn outcome_of(code: &dyn ErasedSaga, Reply { operation, kind, .. }: &Reply) -> Option<Answered> {
    let step = code.outline().steps.into_iter().find(|step| step.name == operation.leg.step)?;
    let commands = match operation.direction {
        Direction::Do => vec![step.asks],
        Direction::Undo => step.undone_by.into_iter().map(|undo| undo.asks).collect(),
    };
    let command = commands.iter().find(|command| command.answers().any(|answer| answer.name == *kind))?;
    Some(if command.done.name == *kind { Answered::Done } else { Answered::Refused })
}

fn diverged(instance: &Stored, OperationId { leg, direction, .. }: &OperationId, how: &str) -> Check {
    let command = if *direction == Direction::Undo { "compensation" } else { "command" };
    stop(Next::Reject(format!(
        "saga {} and a participant disagree: the reply to the {command} of \"{leg}\" {how}. If a database was \
         restored, reconcile the two manually, then discard this",
        instance.id
    )))
}
