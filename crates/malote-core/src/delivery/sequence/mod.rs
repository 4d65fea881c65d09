//! Decides how the messages of one transaction run, so that a failure is kept from the others. No part of the public API.
//!
//! ```text
//!   SAVEPOINT a b c d    d fails: ROLLBACK TO
//!             a b c      once more; how d fails is known by now, so it is not run again
//!   SAVEPOINT e f g h    ...
//! ```
//!
//! A savepoint for each message would cost two statements each. Only a message that has failed before gets its own,
//! and so do each effect and each call of a batch handler. A call that fails is bisected until the failing message is found.

mod savepoints;
#[cfg(test)]
mod tests;

use super::Lane;
use savepoints::Savepoints;
use std::{collections::HashMap, ops::Range};

/// What the sequencer needs to know about a message.
#[derive(Clone, Copy, Debug)]
pub struct Message<'m> {
    /// Its lane.
    pub lane: &'m Lane,
    /// Whether something waited in that lane before this transaction.
    pub is_lane_busy: bool,
    /// Whether it comes from a claimed lane.
    pub is_parked: bool,
    /// Whether it is an effect. Its result can be recorded only once, so no other message's failure may undo that.
    pub is_effect: bool,
    /// Whether an earlier attempt has failed.
    pub has_failed: bool,
    /// Its type, if a batch handler takes it.
    pub batch: Option<&'m str>,
}

/// The outcome of a message that is not run.
pub struct Skipped<O> {
    /// The outcome.
    pub outcome: O,
    /// Whether later messages of its lane must wait.
    pub blocks_lane: bool,
}

/// What the caller does next.
#[derive(Debug, PartialEq, Eq)]
pub enum Step<E> {
    /// Set a savepoint, which replaces the one before.
    SetSavepoint,
    /// Run these messages in one call, and report [`Sequencer::succeeded`] or [`Sequencer::failed`].
    Run(Range<usize>),
    /// Roll back to the savepoint, because of this error.
    RollBack(E),
    /// Abandon the transaction.
    Abort(E),
    /// Take [the outcomes](Sequencer::into_outcomes).
    Done,
}

/// The state of one transaction's messages. `O` is the outcome of a message, and `E` the error of a handler.
pub struct Sequencer<'m, O, E> {
    messages: Vec<Message<'m>>,
    /// The outcomes of the first messages. Its length is the index of the next message.
    outcomes: Vec<O>,
    /// `None` if a failure aborts the whole transaction.
    savepoints: Option<Savepoints>,
    /// A message that has failed and is not run again, until the rerun of those before it has reached it.
    known_failure: Option<(usize, E)>,
    /// The blocked lanes, each with the index of the message that blocks it.
    blocked: HashMap<&'m Lane, usize>,
    /// Batch calls before this index are halved, since a failing message is among them.
    suspects_end: usize,
    /// The messages of the latest [`Step::Run`].
    running: Range<usize>,
    /// A step that is already decided.
    queued: Option<Step<E>>,
}

impl<'m, O, E: Clone> Sequencer<'m, O, E> {
    /// With `isolate`, a failing message is rolled back to a savepoint. `first_failure` is how the first message fails,
    /// if that is known.
    pub fn new(messages: Vec<Message<'m>>, isolate: bool, first_failure: Option<E>) -> Self {
        Self {
            outcomes: Vec::with_capacity(messages.len()),
            savepoints: isolate.then(Savepoints::new),
            known_failure: first_failure.map(|error| (0, error)),
            blocked: HashMap::new(),
            suspects_end: if isolate { messages.len() } else { 0 },
            running: 0..0,
            queued: None,
            messages,
        }
    }

    /// Returns the next step.
    ///
    /// `skip` gets a message's index, its known failure, and whether its lane is blocked, and says whether it is settled
    /// without running. Once `is_late`, no further message starts, except the first and those of a rerun.
    pub fn next(
        &mut self,
        skip: impl Fn(usize, Option<E>, bool) -> Option<Skipped<O>>,
        is_late: impl Fn() -> bool,
    ) -> Step<E> {
        if let Some(step) = self.queued.take() {
            return step;
        }
        while let Some(&message) = self.messages.get(self.outcomes.len()) {
            let n = self.outcomes.len();
            if n > 0 && self.known_failure.is_none() && is_late() {
                break;
            }
            let failure = self.known_failure.take_if(|(at, _)| *at == n).map(|(_, error)| error);
            let Some(Skipped { outcome, blocks_lane }) = skip(n, failure, self.waits(&message, n)) else {
                let len = self.call_len(n, |other| skip(other, None, self.waits(&self.messages[other], n)).is_none());
                return self.start(message, n..n + len);
            };
            // the messages behind a parked one are claimed again, whatever its outcome
            if blocks_lane || message.is_parked {
                self.blocked.entry(message.lane).or_insert(n);
            }
            self.outcomes.push(outcome);
        }
        Step::Done
    }

    /// Records an outcome for each message of the last [`Step::Run`].
    pub fn succeeded(&mut self, outcomes: impl IntoIterator<Item = O>) {
        self.outcomes.extend(outcomes);
    }

    /// Records that the last [`Step::Run`] failed. After a conflict, only a new transaction helps.
    pub fn failed(&mut self, error: E, is_conflict: bool) {
        let Range { start, end } = self.running;
        let Some(savepoints) = self.savepoints.as_mut().filter(|_| !is_conflict) else {
            self.queued = Some(Step::Abort(error));
            return;
        };
        self.outcomes.truncate(savepoints.latest());
        if end - start == 1 {
            savepoints.failed(start);
            self.known_failure = Some((start, error.clone()));
        } else {
            self.suspects_end = end;
        }
        self.queued = Some(Step::RollBack(error));
    }

    /// The outcomes of all messages, or of the first ones if time ran out.
    pub fn into_outcomes(self) -> Vec<O> {
        self.outcomes
    }

    /// Whether a message's lane is blocked when message `n` is next.
    fn waits(&self, message: &Message<'_>, n: usize) -> bool {
        message.is_lane_busy || self.blocked.get(message.lane).is_some_and(|from| *from < n)
    }

    /// How many messages from `n` on go to their handler in one call.
    fn call_len(&self, n: usize, is_run: impl Fn(usize) -> bool) -> usize {
        let batch = |n: usize| self.messages[n].batch.filter(|_| !self.messages[n].has_failed);
        let Some(kind) = batch(n) else { return 1 };
        let end = self.known_failure.as_ref().map_or(self.messages.len(), |(at, _)| *at);
        let end = if n < self.suspects_end { end.min(n + (self.suspects_end - n) / 2) } else { end };
        1 + (n + 1..end).take_while(|&other| batch(other) == Some(kind) && is_run(other)).count()
    }

    fn start(&mut self, first: Message<'_>, run: Range<usize>) -> Step<E> {
        self.running = run.clone();
        let apart = (first.has_failed || first.is_effect || first.batch.is_some()).then_some(run.len());
        if self.savepoints.as_mut().is_some_and(|savepoints| savepoints.set_if_due(run.start, apart)) {
            self.queued = Some(Step::Run(run));
            return Step::SetSavepoint;
        }
        Step::Run(run)
    }
}
