//! The store port for retries: failed messages are parked, and later messages with their key queue behind them.
//!
//! ```text
//!   a message fails ──▶ its key becomes a lane: [ head · behind · behind ]
//!                                                  │ due: claimed (that a run begins is counted first)
//!                       handled ◀──────────────────┤
//!                       again later ◀──────────────┤
//!                       dead letter ◀──────────────┘   the next ones, if any; an empty lane goes
//! ```
//!
//! The head of a lane is claimed alone, because it may fail again. The messages behind it are claimed in batches, so
//! that a long queue catches up.
//!
//! Lanes are stored in the consumer's database, so every process of the service sees them and a rebalance moves
//! nothing.

use super::{Admission, DeadLetter, History, ProcessId, Release, Store, StoreError};
use crate::{Class, Envelope, RawRecord};
use chrono::{DateTime, Utc};
use std::{future::Future, time::Duration};

/// The queue of one topic and key. Its messages are handled in order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Lane {
    /// The topic.
    pub topic: String,
    /// The ordering key.
    pub key: String,
}

/// Whether messages of a lane may be handled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LaneState {
    /// Messages may be handled.
    Free,
    /// Messages may be handled, and are counted because they overtake a dead letter. See [`ParkingStore::pass`].
    Passing,
    /// A parked message or a dead letter blocks the lane; new messages are parked behind it.
    Busy,
}

/// A message to be parked.
#[derive(Clone, Debug)]
pub struct ToPark {
    /// Its lane.
    pub lane: Lane,
    /// Identifies it within the consumer: its envelope id, or its location on the transport.
    pub what: String,
    /// The inbox row to mark as parked; `None` for an unreadable record.
    pub admission: Option<Admission>,
    /// The event's type, where it could be read.
    pub kind: Option<String>,
    /// The record as received.
    pub record: RawRecord,
    /// Its failure; `None` if it only queues behind another message.
    pub setback: Option<RetryState>,
}

/// The last failure of a message, and the delay until its next attempt.
#[derive(Clone, Debug)]
pub struct RetryState {
    /// The class of the failure.
    pub class: Class,
    /// The error, cut by [`super::cut_reason`].
    pub error: String,
    /// The number of attempts so far.
    pub attempts: u32,
    /// The history, including this failure.
    pub history: History,
    /// The wait before the next attempt, by the database's clock.
    pub wait: Duration,
}

/// A message of a lane, claimed for one attempt.
#[derive(Clone, Debug)]
pub struct Parked {
    /// The lane.
    pub lane: Lane,
    /// The consumer.
    pub consumer: String,
    /// Its position among the parked messages.
    pub n: i64,
    /// The claim's fencing token, unique within the lane. Writes under an older epoch are rejected.
    pub epoch: i64,
    /// How long the claim lasts before another process may take over.
    pub holds: Duration,
    /// See [`ToPark::what`].
    pub what: String,
    /// See [`ToPark::admission`].
    pub admission: Option<Admission>,
    /// The attempt that is about to be made, from 1.
    pub attempts: u32,
    /// The number of runs that started and did not finish, including this one. More than one means that a process
    /// crashed or froze while this message was in flight.
    pub begun: u32,
    /// The time since its first failure, by the database's clock; zero if it only queued.
    pub age: Duration,
    /// Its earlier failures.
    pub history: History,
    /// The record as received.
    pub record: RawRecord,
}

/// The result of an attempt at a message.
#[derive(Clone, Debug)]
pub enum AttemptOutcome {
    /// Handled; its inbox row becomes `done`.
    Done,
    /// To be retried.
    Again(RetryState),
    /// Dead-lettered.
    Dead {
        /// The dead letter.
        dead: Box<DeadLetter>,
        /// Whether the key stays blocked until an operator acts.
        hold: bool,
    },
}

/// Attempts at messages of one lane that were claimed together.
#[derive(Clone, Copy, Debug)]
pub struct Attempted<'a> {
    /// The messages, in their order; at least one.
    pub claimed: &'a [Parked],
    /// The outcomes of a prefix of `claimed`; only the last may be a failure. The remaining messages were not
    /// attempted, and no attempt is counted for them.
    pub endings: &'a [AttemptOutcome],
    /// The maximum number of messages to claim next; 0 releases the lane.
    pub most: u32,
}

/// The messages of [`Attempted`] lanes, grouped by outcome.
#[derive(Debug, Default)]
pub struct Attempts<'a> {
    /// Handled.
    pub done: Vec<&'a Parked>,
    /// To be tried again.
    pub again: Vec<(&'a Parked, &'a RetryState)>,
    /// Dead-lettered: the lane, the message, the dead letter, and whether the lane stays held.
    pub dead: Vec<(&'a Attempted<'a>, &'a Parked, &'a DeadLetter, bool)>,
    /// Claimed, but no attempt has begun.
    pub not_begun: Vec<&'a Parked>,
    /// The lanes that can advance.
    pub go_on: Vec<&'a Attempted<'a>>,
}

impl<'a> Attempts<'a> {
    /// Groups the messages by outcome.
    pub fn of(lanes: &'a [Attempted<'a>]) -> Self {
        let mut sorted = Self::default();
        for lane in lanes {
            let (mut endings, mut goes_on) = (lane.endings.iter(), true);
            for message in lane.claimed {
                match endings.next() {
                    Some(AttemptOutcome::Done) => sorted.done.push(message),
                    Some(AttemptOutcome::Again(failed)) => {
                        sorted.again.push((message, failed));
                        goes_on = false;
                    }
                    Some(AttemptOutcome::Dead { dead, hold }) => {
                        sorted.dead.push((lane, message, dead, *hold));
                        goes_on = !hold;
                    }
                    None => sorted.not_begun.push(message),
                }
            }
            if goes_on {
                sorted.go_on.push(lane);
            }
        }
        sorted
    }
}

/// A rate limit on a consumer's failing retries, shared by all of its processes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Budget {
    /// Retries per second.
    pub per_second: f64,
    /// The maximum burst after an idle period.
    pub burst: f64,
}

impl Default for Budget {
    fn default() -> Self {
        Self { per_second: 100.0, burst: 100.0 }
    }
}

/// A request to claim lanes whose head is due.
#[derive(Clone, Debug)]
pub struct ClaimDue {
    /// The maximum number of lanes.
    pub most: u32,
    /// Whether the claim may include a crash suspect: a head with an unfinished run. It includes at most one, so that
    /// every counted run has a chance to finish.
    pub suspect: bool,
    /// How long the claim lasts. Must exceed the deadline of an attempt.
    pub holds: Duration,
    /// The consumer's retry budget.
    pub budget: Budget,
}

/// Lanes that were claimed.
#[derive(Clone, Debug, Default)]
pub struct Due {
    /// Their heads.
    pub heads: Vec<Parked>,
    /// When to poll again, if messages are waiting.
    pub next: Option<Duration>,
    /// Whether the claim's outcome is unknown because the response was lost. The lanes must then be released, not
    /// attempted.
    pub unheard: bool,
}

/// Stores parked messages for retries, and tracks crashes and releases of a consumer.
pub trait ParkingStore: Store {
    /// Returns the state of each lane. Lanes that are not free stay unchanged until the transaction ends.
    ///
    /// Call it after [`Store::admit`], as a separate statement, so that it sees messages parked by a transaction that
    /// held the same events before.
    fn lanes(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        lanes: &[Lane],
    ) -> impl Future<Output = Result<Vec<LaneState>, StoreError>> + Send;

    /// Returns whether the event is new to `consumer` and its lane is free, or `None` if that takes a write
    /// transaction.
    fn is_awaited(
        &self,
        _consumer: &str,
        _event: &Envelope,
        _lane: &Lane,
    ) -> impl Future<Output = Result<Option<bool>, StoreError>> + Send {
        std::future::ready(Ok(None))
    }

    /// Locks lanes in a global order to prevent deadlocks. Call it first when several lanes will be changed by more
    /// than one of [`Self::park`], [`Self::pass`] and [`Store::set_aside`]. A single-writer store does nothing.
    fn lock_lanes(
        &self,
        _tx: &mut Self::Tx,
        _consumer: &str,
        _lanes: &[Lane],
    ) -> impl Future<Output = Result<(), StoreError>> + Send {
        std::future::ready(Ok(()))
    }

    /// Records that no call has begun for messages that this transaction has parked, each with its [`ToPark::what`], if the
    /// subscription `owner` still has their partitions.
    #[doc(hidden)]
    fn mark_uncalled(
        &self,
        _tx: &mut Self::Tx,
        _consumer: &str,
        _owner: i64,
        _messages: &[(crate::RecordOffset, String)],
    ) -> impl Future<Output = Result<(), StoreError>> + Send {
        std::future::ready(Ok(()))
    }

    /// Appends messages to their lanes in the order given, and marks their inbox rows as `parked`.
    fn park(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        letters: &[ToPark],
    ) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Stores a dead letter like [`Store::set_aside`], and blocks later messages with its key until an operator acts.
    fn hold(&self, tx: &mut Self::Tx, dead: &DeadLetter) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Counts messages that were handled in lanes with a dead letter ([`LaneState::Passing`]), so that
    /// a redrive can tell that something newer has been handled since.
    fn pass(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        lanes: &[Lane],
    ) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Claims due lanes, most overdue first, and counts the start of a run for each head, in its own transaction.
    /// [`Self::settle`] ends the run. Lanes in use are skipped, not waited for.
    fn claim_due(&self, consumer: &str, ask: &ClaimDue) -> impl Future<Output = Result<Due, StoreError>> + Send;

    /// Claims lanes whose head waits for a process that handles its type ([`Class::Unhandled`]), if that is one of
    /// `types`, whether they are due or not; otherwise like [`Self::claim_due`].
    fn claim_unhandled(
        &self,
        _consumer: &str,
        _types: &[String],
        _ask: &ClaimDue,
    ) -> impl Future<Output = Result<Due, StoreError>> + Send {
        std::future::ready(Ok(Due::default()))
    }

    /// Records that a running process of `consumer` handles these types.
    fn note_release(&self, _consumer: &str, _types: &[String]) -> impl Future<Output = Result<(), StoreError>> + Send {
        std::future::ready(Ok(()))
    }

    /// The releases of `consumer` that were noted within [`Release::REMEMBERED`].
    fn releases(&self, _consumer: &str) -> impl Future<Output = Result<Vec<Release>, StoreError>> + Send {
        std::future::ready(Ok(Vec::new()))
    }

    /// Records the outcomes of attempts in the transaction that made them, and returns the next messages of each lane.
    /// Each lane may appear once.
    ///
    /// Returns `None` if a claim was lost or an attempted message no longer exists; the transaction must then roll
    /// back. Missing messages that were not attempted are ignored.
    ///
    /// The next messages are those that only queued. They stay under the same claim, and a run is counted for each. A
    /// message that failed before, or a crash suspect, instead makes its lane due for a new claim; but a suspect may
    /// follow another suspect.
    fn settle(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        lanes: &[Attempted<'_>],
    ) -> impl Future<Output = Result<Option<Vec<Vec<Parked>>>, StoreError>> + Send;

    /// Returns which of these events another open transaction has admitted or is about to, so that admitting them would
    /// block. None are locked in a single-writer store.
    fn locked(
        &self,
        _consumer: &str,
        events: &[&Envelope],
    ) -> impl Future<Output = Result<Vec<bool>, StoreError>> + Send {
        std::future::ready(Ok(vec![false; events.len()]))
    }

    /// Registers `who` as the owner of these partitions (topic, number), in its own transaction. Returns for each
    /// whether the previous owner failed to release it, and so may have crashed on one of its next records.
    #[doc(alias = "own_partitions")]
    fn take_custody(
        &self,
        consumer: &str,
        who: ProcessId,
        partitions: &[(String, i32)],
    ) -> impl Future<Output = Result<Vec<bool>, StoreError>> + Send;

    /// Releases the partitions of `who`, which must have no work in flight.
    #[doc(alias = "release_partitions")]
    fn give_back(&self, consumer: &str, who: ProcessId) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Returns the number of unfinished runs of each message.
    fn runs(&self, consumer: &str, what: &[String]) -> impl Future<Output = Result<Vec<u32>, StoreError>> + Send;

    /// Counts the start of a run for each message, in its own transaction. Returns the numbers of unfinished runs,
    /// including this one. Duplicates count once.
    fn runs_begin(&self, consumer: &str, what: &[String]) -> impl Future<Output = Result<Vec<u32>, StoreError>> + Send;

    /// Records that the runs of these messages finished, with any outcome, in the transaction that finishes them.
    fn runs_ended(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        what: &[String],
    ) -> impl Future<Output = Result<(), StoreError>> + Send;
}

impl Parked {
    /// The maximum payload bytes claimed at once behind the heads of all lanes. Each lane gets at least one message.
    pub const BYTES: i64 = 1 << 20;

    /// Whether a process may have crashed while this message was in flight.
    pub fn is_suspect(&self) -> bool {
        self.begun > 1
    }

    /// Returns its position if it was redriven. Redriven messages have negative positions, ahead of all parked ones,
    /// and keep them if they are dead-lettered again.
    pub fn redriven(&self) -> Option<i64> {
        Some(self.n).filter(|n| *n < 0)
    }

    /// Returns the reference, key and history, which are kept after it is handled.
    #[doc(hidden)]
    pub fn failed_attempts(&self) -> (&str, &str, &History) {
        (&self.what, &self.lane.key, &self.history)
    }

    /// The former name of [`failed_attempts`](Self::failed_attempts).
    #[deprecated(note = "is called `failed_attempts`")]
    #[doc(hidden)]
    pub fn setbacks(&self) -> (&str, &str, &History) {
        self.failed_attempts()
    }

    /// Returns the dead letter to store, assigned to this message's lane regardless of its record.
    pub fn letter(&self, dead: &DeadLetter) -> DeadLetter {
        DeadLetter {
            topic: self.lane.topic.clone(),
            key: Some(self.lane.key.clone()),
            admission: dead.admission.or(self.admission),
            ..dead.clone()
        }
    }

    /// Returns when it was parked, relative to `now`. Informational only.
    pub fn since(&self, now: DateTime<Utc>) -> DateTime<Utc> {
        chrono::TimeDelta::from_std(self.age).ok().and_then(|age| now.checked_sub_signed(age)).unwrap_or(now)
    }
}
