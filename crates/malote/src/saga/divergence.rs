//! Reports replies which show that a saga and a participant disagree, as after a restore of either's database.
//!
//! The state machine ignores such a reply. Here it becomes a dead letter, so that an operator settles the difference.
//! A reply to a command that the saga has not sent may only be early: a restored coordinator reads its topics in any
//! order. So a timer checks it again, until the saga has sent the command or has come to rest without it.

use super::{
    cancellation::{self, WAS_COMPENSATED},
    coordinator::Coordinator,
    early_timer::awaits_reply,
};
use malote_core::{
    Envelope, Failure, Outcome, ServiceStore, Transaction, When,
    saga::{Answered, Direction, ErasedSaga, Input, LegId, OperationId, Reply, Status, StepState, Stored, Verdict},
};
use std::{cmp::Ordering, time::Duration};

const FIRST_DELAY_SECONDS: u64 = 5;
const LONGEST_DELAY_SECONDS: u64 = 3600;
/// Begins the name of a recheck's timer. An earlier release ignores that as a timer which is not set.
const PREFIX: &str = "unrequested:";

/// A pending check of a reply to a command that the saga has not sent.
#[derive(Debug, PartialEq)]
pub(super) struct Recheck {
    operation: OperationId,
    delay_seconds: u64,
}

impl Recheck {
    /// `None` for the timer of a step.
    pub(super) fn of_timer(name: &str) -> Option<Self> {
        let (delay, operation) = name.strip_prefix(PREFIX)?.split_once(':')?;
        Some(Self { operation: operation.parse().ok()?, delay_seconds: delay.parse().ok()? })
    }

    fn timer(&self) -> String {
        format!("{PREFIX}{}:{}", self.delay_seconds, self.operation)
    }
}

/// What a saga knows of an operation.
#[derive(Debug, PartialEq)]
enum Knowledge {
    Unrequested,
    Requested(Option<Answered>),
}

fn knowledge(instance: &Stored, operation: &OperationId) -> Knowledge {
    let leg = instance.legs.iter().find(|leg| leg.id == operation.leg);
    let Some(request) = leg.and_then(|leg| leg.asking(operation.direction)).filter(|request| request.asks > 0) else {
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

pub(super) fn is_unrequested(instance: &Stored, operation: &OperationId) -> bool {
    knowledge(instance, operation) == Knowledge::Unrequested
}

/// The recorded reply of a leg. A skip counts as a success.
pub(super) fn answer(instance: &Stored, leg: &LegId, direction: Direction) -> Option<Answered> {
    instance.legs.iter().find(|it| it.id == *leg)?.asking(direction)?.answer
}

/// What a reply's type says; `None` if it does not answer that step.
fn meaning(machine: &dyn ErasedSaga, Reply { operation, kind, .. }: &Reply) -> Option<Answered> {
    let step = machine.outline().steps.into_iter().find(|step| step.name == operation.leg.step)?;
    let commands = match operation.direction {
        Direction::Do => vec![step.asks],
        Direction::Undo => step.undone_by.into_iter().map(|undo| undo.asks).collect(),
    };
    let command = commands.iter().find(|command| command.answers().any(|answer| answer.name == *kind))?;
    Some(if command.done.name == *kind { Answered::Done } else { Answered::Refused })
}

fn diverged(instance: &Stored, OperationId { leg, direction, .. }: &OperationId, how: &str) -> Failure {
    let command = if *direction == Direction::Undo { "compensation" } else { "command" };
    Failure::reject(format!(
        "saga {} and a participant disagree: the reply to the {command} of \"{leg}\" {how}. If a database was restored, \
         reconcile the two manually, then discard this",
        instance.id
    ))
}

impl<S: ServiceStore> Coordinator<S> {
    /// Rejects a reply that shows a divergence, and schedules a recheck of one that may.
    pub(super) async fn check_reply(
        &self,
        tx: &mut S::Tx,
        machine: &dyn ErasedSaga,
        instance: &Stored,
        (reply, envelope): (&Reply, &Envelope),
    ) -> Outcome {
        let operation = &reply.operation;
        let is_answered = answer(instance, &operation.leg, operation.direction).is_some();
        if (is_answered || instance.status == Status::Abandoned || self.provenance(tx, instance.id).lost.is_some())
            && meaning(machine, reply) == Some(Answered::Done)
        {
            Box::pin(self.check_success(tx, (machine, instance), (operation, envelope), is_answered)).await?;
        }
        match knowledge(instance, operation) {
            Knowledge::Unrequested => {
                Box::pin(self.await_request(tx, instance, operation.clone(), FIRST_DELAY_SECONDS)).await
            }
            Knowledge::Requested(Some(known)) if meaning(machine, reply).is_some_and(|says| says != known) => {
                Err(diverged(instance, operation, "contradicts the outcome that the saga has recorded"))
            }
            Knowledge::Requested(_) => Ok(()),
        }
    }

    /// Turns a recheck into a cancellation, if the saga waits for the step whose compensation was answered. A failover can
    /// lose a command but not its compensation, and the participant then never answers that command.
    pub(super) fn cancel_if_called_off(
        &self,
        tx: &mut S::Tx,
        machine: &dyn ErasedSaga,
        instance: &Stored,
        input: Input,
    ) -> Outcome<Input> {
        let Input::Deadline(timer) = &input else { return Ok(input) };
        let Some(Recheck { operation, .. }) = Recheck::of_timer(timer) else { return Ok(input) };
        let (known, command) =
            (self.provenance(tx, instance.id), OperationId { direction: Direction::Do, ..operation.clone() });
        let is_called_off = known.lost_replies().any(|it| it == operation)
            && known.lost_replies().all(|it| it != command)
            && instance.heading == Direction::Do
            && knowledge(instance, &command) == Knowledge::Requested(None);
        let cancellation = cancellation::input(&self.service, Some(WAS_COMPENSATED.into()));
        let applies = is_called_off
            && matches!(machine.advance_stored(&mut instance.clone(), cancellation.clone())?.verdict, Verdict::Acted);
        Ok(if applies { cancellation } else { input })
    }

    pub(super) async fn recheck(&self, tx: &mut S::Tx, instance: &Stored, recheck: Recheck) -> Outcome {
        let delay = recheck.delay_seconds.saturating_mul(2).clamp(FIRST_DELAY_SECONDS, LONGEST_DELAY_SECONDS);
        if !is_unrequested(instance, &recheck.operation) {
            return Ok(());
        }
        // a lost signal would have preceded this timer
        let is_waiting = instance.status == Status::Running && !instance.legs.is_empty() && !awaits_reply(instance);
        if is_waiting
            && recheck.operation.direction == Direction::Do
            && self.provenance(tx, instance.id).continued().is_some()
        {
            Box::pin(self.report_missing_signal(tx, instance)).await?;
        }
        Box::pin(self.await_request(tx, instance, recheck.operation, delay)).await
    }

    async fn await_request(
        &self,
        tx: &mut S::Tx,
        instance: &Stored,
        operation: OperationId,
        delay_seconds: u64,
    ) -> Outcome {
        if instance.status.is_final() || instance.status == Status::Stuck {
            return Err(diverged(instance, &operation, "answers a request that the saga never sent"));
        }
        let timer = self.seal_timer(tx, instance, &Recheck { operation, delay_seconds }.timer())?;
        Ok(tx.schedule(When::After(Duration::from_secs(delay_seconds)), timer).await?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use malote_core::saga::LegId;
    use uuid::Uuid;

    #[test]
    fn a_recheck_is_read_from_its_timer_and_from_no_other() {
        let mut random = fastrand::Rng::with_seed(38);
        for _ in 0..200 {
            let step: String =
                (0..random.usize(1..12)).filter_map(|_| random.choice(['a', ':', ' ', 'é', '7'])).collect();
            let direction = if random.bool() { Direction::Do } else { Direction::Undo };
            let (saga, attempt) = (Uuid::from_u128(random.u128(..)), random.u32(1..));
            let operation = OperationId { saga, leg: LegId::of(&step), direction, attempt };
            let recheck = Recheck { operation, delay_seconds: random.u64(..) };
            assert_eq!(Recheck::of_timer(&format!("do:1:deadline:{}", recheck.timer())), None);
            assert_eq!(Recheck::of_timer(&recheck.timer()), Some(recheck));
        }
    }
}
