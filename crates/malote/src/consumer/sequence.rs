//! Runs the messages of a transaction one after the other. After a failure, savepoints keep it from the others.
//!
//! ```text
//!   SAVEPOINT a b c d    d fails: ROLLBACK TO
//!             a b c      once more; how d fails is known by now, so it is not run again
//!   SAVEPOINT e f g h    ...
//! ```
//!
//! A savepoint for each message would cost two statements each. Only a message that has failed before gets its own.

use super::{
    Consumer,
    batches::{self, Suspects},
    failure::{ExecutionError, FailureAction, HandlerError},
    route::{RoutedMessage, Target},
};
use crate::saga::{Prefetch, UnitOfWork};
use malote_core::{Admitted, Envelope, Lane, LaneState, ServiceStore, Store, Transaction};
use std::{collections::HashMap, time::Instant};

/// How many messages share a savepoint after a failure. It doubles with each savepoint.
const MIN_SPAN: usize = 8;
/// The most messages that share one: all of them run once more when the last one fails.
const MAX_SPAN: usize = 64;

/// Decides which messages get a savepoint before them.
struct Savepoints {
    /// The index of the next message that gets one.
    next: usize,
    span: usize,
}

impl Savepoints {
    fn new() -> Self {
        Self { next: 0, span: MIN_SPAN }
    }

    /// Whether to set one before message `n`. `apart` is the number of messages from there that need their own.
    fn is_due(&mut self, n: usize, apart: Option<usize>) -> bool {
        let is_due = n >= self.next || apart.is_some();
        if is_due {
            *self = Self { next: n + apart.unwrap_or(self.span), span: (self.span * 2).min(MAX_SPAN) };
        }
        is_due
    }

    /// Message `n` has failed. Those before it run again under the same savepoint.
    fn failed(&mut self, n: usize) {
        *self = Self { next: n + 1, span: MIN_SPAN };
    }
}

/// Messages that run in one transaction.
pub(super) struct Sequence<'m, S: Store> {
    pub(super) members: Vec<BatchMember<'m, S>>,
    /// The lanes that are not free.
    pub(super) lanes: HashMap<Lane, LaneState>,
    /// Whether a failing message is rolled back to a savepoint. Otherwise it fails the whole transaction, which is
    /// cheaper while nothing fails.
    pub(super) isolate: bool,
    /// How the first one failed, if that is known: then it is not run again.
    pub(super) failed: Option<HandlerError>,
    /// After this, no further message starts. The first one always does.
    pub(super) until: Option<Instant>,
}

/// A message, with the result of its admission to the inbox, if any.
pub(super) struct BatchMember<'m, S: Store> {
    pub(super) message: &'m RoutedMessage<'m, S>,
    pub(super) admitted: Option<Admitted>,
}

/// The outcome of a message in a transaction.
pub(super) enum MessageOutcome {
    /// With the events that are to be written.
    Handled(Vec<Envelope>),
    /// Its writes are rolled back.
    Failed(FailureAction),
    /// It was not run: something before it in its lane waits.
    Behind,
}

impl MessageOutcome {
    /// Whether later messages of the lane must wait.
    pub(super) fn blocks_lane(&self) -> bool {
        match self {
            Self::Handled(_) => false,
            Self::Failed(action) => action.blocks_lane(),
            Self::Behind => true,
        }
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// Runs messages in their order. The outcomes are those of the first ones, or of all if there is time.
    pub(super) async fn run_sequence(
        &self,
        tx: &mut S::Tx,
        sequence: &Sequence<'_, S>,
    ) -> Result<Vec<MessageOutcome>, ExecutionError> {
        let Sequence { members, lanes, until, .. } = sequence;
        let mut outcomes = Vec::with_capacity(members.len());
        let mut failed = sequence.failed.clone().map(|error| (0, error));
        // the blocked lanes, each with the index of the message that blocks it
        let mut blocked: HashMap<&Lane, usize> = HashMap::new();
        let (mut savepoint_at, mut savepoints) = (0, Savepoints::new());
        let mut suspects = Suspects::first(if sequence.isolate { members.len() } else { 0 });
        let mut unit = self.shared_unit(tx, sequence).await.map_err(ExecutionError::Handler)?;
        while let Some(member @ BatchMember { message, .. }) = members.get(outcomes.len()) {
            let n = outcomes.len();
            let known = failed.take_if(|(at, _)| *at == n).map(|(_, error)| error);
            if n > 0 && known.is_none() && failed.is_none() && until.is_some_and(|until| self.tx_time() > until) {
                break;
            }
            let waits = |message: &RoutedMessage<'_, S>| {
                lanes.get(&message.lane) == Some(&LaneState::Busy)
                    || blocked.get(&message.lane).is_some_and(|from| *from < n)
            };
            if let Some(outcome) = self.skipped(member, known, waits(message)) {
                // the messages behind a parked one are claimed again, whatever its outcome
                if outcome.blocks_lane() || message.is_parked() {
                    blocked.entry(&message.lane).or_insert(n);
                }
                outcomes.push(outcome);
                continue;
            }
            let is_run = |member: &BatchMember<'_, S>| self.skipped(member, None, waits(member.message)).is_none();
            let until_failed = failed.as_ref().map_or(members.len(), |(at, _)| *at);
            let together = batches::batch_len(&members[n..until_failed], n, &suspects, is_run);
            // an effect has the transaction to itself, and needs no savepoint
            let isolate = sequence.isolate && !message.is_effect();
            let is_apart = message.has_failed() || message.is_batched();
            if isolate && savepoints.is_due(n, is_apart.then_some(together)) {
                tx.set_savepoint().await.map_err(ExecutionError::after_handler)?;
                savepoint_at = n;
            }
            match self.invoke(tx, &members[n..n + together], unit.as_mut()).await {
                Ok(events) => outcomes.extend(events.into_iter().map(MessageOutcome::Handled)),
                Err(error) if !isolate || error.is_conflict() => return Err(ExecutionError::Handler(error)),
                Err(error) => {
                    undo(tx, &error).await?;
                    outcomes.truncate(savepoint_at);
                    match together {
                        1 => {
                            savepoints.failed(n);
                            failed = Some((n, error));
                        }
                        _ => suspects.narrow_to(n + together),
                    }
                }
            }
        }
        if let Some(unit) = &mut unit {
            unit.flush(tx).await.map_err(|error| ExecutionError::Handler(error.into()))?;
        }
        Ok(outcomes)
    }

    /// One unit of work for all messages, unless one of them may be rolled back by itself.
    async fn shared_unit(
        &self,
        tx: &mut S::Tx,
        sequence: &Sequence<'_, S>,
    ) -> Result<Option<UnitOfWork<'_, S>>, HandlerError> {
        if sequence.isolate || sequence.members.len() < 2 {
            return Ok(None);
        }
        let mut rows = Prefetch::default();
        for BatchMember { message, .. } in &sequence.members {
            // the retrier may have locked the saga of a parked key
            if let Target::Handler(envelope, handler) = &message.target
                && sequence.lanes.get(&message.lane) != Some(&LaneState::Busy)
            {
                handler.prefetch(envelope, &mut rows);
            }
        }
        let mut unit = UnitOfWork::new(&self.service.store, &self.service.name);
        Box::pin(unit.prefetch(tx, rows)).await?;
        Ok(Some(unit))
    }

    /// The outcome of a message that is not run, because its lane is blocked or its failure is known.
    fn skipped(
        &self,
        BatchMember { message, admitted }: &BatchMember<'_, S>,
        known: Option<HandlerError>,
        waits: bool,
    ) -> Option<MessageOutcome> {
        // even in a blocked lane, a finished call is recorded, and a message past the crash limit becomes a dead letter
        let cannot_wait =
            message.call_result().is_some() || HandlerError::after_crashes(message.attempt.begun).is_some();
        if waits && known.is_none() && !cannot_wait {
            return Some(MessageOutcome::Behind);
        }
        if let Some(error) = known.or_else(|| self.precondition_failure(message)) {
            return Some(MessageOutcome::Failed(self.decide(message, *admitted, &error)));
        }
        // a parked effect is claimed again, since its call needs no open transaction
        let is_uncalled = message.is_effect() && message.call_result().is_none();
        (message.is_parked() && is_uncalled).then_some(MessageOutcome::Behind)
    }
}

/// Rolls back to the savepoint. If the failure has ended the transaction, it is reported for the whole chunk.
async fn undo(tx: &mut impl Transaction, error: &HandlerError) -> Result<(), ExecutionError> {
    tx.undo_to_savepoint().await.map_err(|failed| match ExecutionError::after_handler(failed) {
        ExecutionError::Handler(_) => ExecutionError::Handler(error.clone()),
        ExecutionError::Lost(_) => ExecutionError::Lost(error.clone()),
        unavailable => unavailable,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const MESSAGES: usize = 500;

    /// Returns how often each message runs, and the number of savepoints.
    fn run(fails: impl Fn(usize) -> bool) -> ([usize; MESSAGES], usize) {
        let (mut savepoints, mut runs, mut set) = (Savepoints::new(), [0; MESSAGES], Vec::new());
        let mut n = 0;
        while n < MESSAGES {
            let is_known = fails(n) && runs[n] > 0;
            if !is_known {
                set.extend(savepoints.is_due(n, None).then_some(n));
                runs[n] += 1;
            }
            if fails(n) && !is_known {
                savepoints.failed(n);
                n = set[set.len() - 1];
            } else {
                n += 1;
            }
        }
        (runs, set.len())
    }

    #[test]
    fn a_bad_message_costs_the_good_ones_little() {
        for every in 1..=MESSAGES {
            let (runs, savepoints) = run(|n| n % every == every - 1);
            let (bad, reruns) = (MESSAGES / every, runs.iter().sum::<usize>() - MESSAGES);
            assert!(runs.iter().all(|runs| (1..=2).contains(runs)), "one in {every} fails: {runs:?}");
            assert!(reruns <= bad * 63, "one in {every} fails: {reruns} run again");
            assert!(savepoints <= 11 + bad * 4, "one in {every} fails: {savepoints} savepoints");
        }
    }
}
