//! Messages that wait for another attempt, and those that wait behind them.
//!
//! ```text
//!   a message fails ──▶ its key becomes a lane: [ head · behind · behind ]
//!                                                  │ due: claimed (that a run begins is counted first)
//!                       handled ◀──────────────────┤
//!                       again later ◀──────────────┤
//!                       dead letter ◀──────────────┘   the next ones, if any; an empty lane goes
//! ```
//!
//! A head is claimed by itself: it may fail again. Those that only waited behind it follow several at a time, so
//! that a key with much behind it catches up.
//!
//! A lane lies in the consumer's own database, so every process of the service sees it and a
//! rebalance moves nothing.

use super::{Admission, DeadLetter, History, ProcessId, Release, Store, StoreError};
use crate::{Class, Envelope, RawRecord};
use chrono::{DateTime, Utc};
use std::{future::Future, time::Duration};

/// A topic and a key: messages that have both in common keep their order.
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
    /// They may.
    Free,
    /// They may, and are counted: a dead letter of the lane has been left behind. See [`ParkingStore::pass`].
    Passing,
    /// A message of it is parked, or a dead letter holds it: they go behind.
    Busy,
}

/// A message that is to wait.
#[derive(Clone, Debug)]
pub struct ToPark {
    /// Its lane.
    pub lane: Lane,
    /// Identifies it in the consumer: its envelope id, or its place.
    pub what: String,
    /// The inbox row that it has, and that says from now on that it is parked; none for a record
    /// that cannot be read.
    pub admission: Option<Admission>,
    /// The event's type, where it could be read.
    pub kind: Option<String>,
    /// The record as it came.
    pub record: RawRecord,
    /// Why it waits; none for one that waits behind another.
    pub setback: Option<RetryState>,
}

/// How an attempt went wrong, and when the next one may be made.
#[derive(Clone, Debug)]
pub struct RetryState {
    /// The class of the failure.
    pub class: Class,
    /// The error, cut by [`super::cut_reason`].
    pub error: String,
    /// How often it was tried so far.
    pub attempts: u32,
    /// What happened so far, this included.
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
    /// Its place among the parked.
    pub n: i64,
    /// The claim's own number, which no other of the lane ever has; what an older one wants to change is refused.
    pub epoch: i64,
    /// For how long the lane is claimed; then somebody else may.
    pub holds: Duration,
    /// See [`ToPark::what`].
    pub what: String,
    /// See [`ToPark::admission`].
    pub admission: Option<Admission>,
    /// The attempt that is about to be made, from 1.
    pub attempts: u32,
    /// How many runs have begun and not ended, this one included. More than one tells that a process died, or
    /// stood still, over this message or beside it.
    pub begun: u32,
    /// How long ago it failed first (zero for one that only waited behind), by the database's clock.
    pub age: Duration,
    /// What happened so far.
    pub history: History,
    /// The record as it came.
    pub record: RawRecord,
}

/// The result of an attempt at a message.
#[derive(Clone, Debug)]
pub enum AttemptOutcome {
    /// Handled; its inbox row says `done`.
    Done,
    /// To be tried again.
    Again(RetryState),
    /// Given up.
    Dead {
        /// The dead letter.
        dead: Box<DeadLetter>,
        /// Whether the key stays held until a person decides.
        hold: bool,
    },
}

/// Attempts at messages of one lane that were claimed together.
#[derive(Clone, Copy, Debug)]
pub struct Attempted<'a> {
    /// The messages, in their order; at least one.
    pub claimed: &'a [Parked],
    /// How the first of them came out: all were handled but perhaps the last. Of the others no attempt has begun, and
    /// none counts.
    pub endings: &'a [AttemptOutcome],
    /// The most messages of the lane to claim next. With 0 the lane is given back.
    pub most: u32,
}

/// The messages of [`Attempted`] lanes, by what becomes of them.
#[derive(Debug, Default)]
pub struct Attempts<'a> {
    /// Handled.
    pub done: Vec<&'a Parked>,
    /// To be tried again.
    pub again: Vec<(&'a Parked, &'a RetryState)>,
    /// Given up: its lane, the message, the dead letter, and whether the lane stays held.
    pub dead: Vec<(&'a Attempted<'a>, &'a Parked, &'a DeadLetter, bool)>,
    /// Claimed, but no attempt has begun.
    pub not_begun: Vec<&'a Parked>,
    /// The lanes in which something may follow now.
    pub go_on: Vec<&'a Attempted<'a>>,
}

impl<'a> Attempts<'a> {
    /// Sorts them.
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

/// Limits how many second and later attempts a consumer makes, all of its processes together.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Budget {
    /// Attempts a second.
    pub per_second: f64,
    /// Attempts that may come at once after a quiet time.
    pub burst: f64,
}

impl Default for Budget {
    fn default() -> Self {
        Self { per_second: 100.0, burst: 100.0 }
    }
}

/// Asks for lanes whose head is due.
#[derive(Clone, Debug)]
pub struct ClaimDue {
    /// The most lanes to claim.
    pub most: u32,
    /// Whether a suspect may be among them: a head of which a run has begun and not ended. There is never more
    /// than one in a claim, for each run that is counted must be able to end.
    pub suspect: bool,
    /// For how long they are claimed: longer than an attempt may take.
    pub holds: Duration,
    /// What all processes of the consumer may do together.
    pub budget: Budget,
}

/// Lanes that were claimed.
#[derive(Clone, Debug, Default)]
pub struct Due {
    /// Their heads.
    pub heads: Vec<Parked>,
    /// When it is worth asking again, if something waits.
    pub next: Option<Duration>,
    /// Whether nobody knows if they were: the answer was lost. They are not to be tried, but given back.
    pub unheard: bool,
}

/// The part of a store in which messages wait.
pub trait ParkingStore: Store {
    /// Says of each lane whether its messages may be handled. Call it after [`Store::admit`], in a
    /// statement of its own: it then sees what was parked by whoever held the same events before.
    /// The lanes that are not free stay as they are until the transaction ends.
    fn lanes(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        lanes: &[Lane],
    ) -> impl Future<Output = Result<Vec<LaneState>, StoreError>> + Send;

    /// Whether an event is new to `consumer`, and its lane free, where that can be told without a transaction that could
    /// write; none where it cannot.
    fn is_awaited(
        &self,
        _consumer: &str,
        _event: &Envelope,
        _lane: &Lane,
    ) -> impl Future<Output = Result<Option<bool>, StoreError>> + Send {
        std::future::ready(Ok(None))
    }

    /// Locks lanes of which several are about to change by more than one of [`Self::park`], [`Self::pass`]
    /// and [`Store::set_aside`], in one order for all, so that two transactions never wait for each other in a
    /// circle. Call it before the first of these. Where one transaction writes at a time there is nothing to do.
    fn lock_lanes(
        &self,
        _tx: &mut Self::Tx,
        _consumer: &str,
        _lanes: &[Lane],
    ) -> impl Future<Output = Result<(), StoreError>> + Send {
        std::future::ready(Ok(()))
    }

    /// Parks messages, in the order given, at the end of their lanes; their inbox rows say `parked`.
    fn park(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        letters: &[ToPark],
    ) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Stores a dead letter as [`Store::set_aside`] does, and holds its key until a person decides: later messages
    /// wait behind it.
    fn hold(&self, tx: &mut Self::Tx, dead: &DeadLetter) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Counts messages that were handled in lanes with a dead letter ([`LaneState::Passing`]), so that
    /// a redrive can tell that something newer has been handled since.
    fn pass(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        lanes: &[Lane],
    ) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Claims lanes that are due, the longest overdue first, and counts that a run of each head begins, in a
    /// transaction of its own; [`Self::settle`] ends it. A lane that somebody is at is left out, not waited for.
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

    /// Writes down that a process of `consumer` is at work that handles these types.
    fn note_release(&self, _consumer: &str, _types: &[String]) -> impl Future<Output = Result<(), StoreError>> + Send {
        std::future::ready(Ok(()))
    }

    /// The releases of `consumer` that were noted within [`Release::REMEMBERED`].
    fn releases(&self, _consumer: &str) -> impl Future<Output = Result<Vec<Release>, StoreError>> + Send {
        std::future::ready(Ok(Vec::new()))
    }

    /// Ends attempts at messages of lanes, each lane once, in the transaction that made them, and says what follows in
    /// each. Nothing where one of the claims was over, for somebody else may be at it, or where a message that was tried
    /// has gone: the transaction must not commit. Of what was not tried it does not matter whether it has gone.
    ///
    /// What follows is under the same claim, and a run of it is counted: messages that only waited. One that was tried
    /// before, or of which a run has begun and not ended, makes its lane due instead, for a claim to decide about it;
    /// but the latter may follow another such.
    fn settle(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        lanes: &[Attempted<'_>],
    ) -> impl Future<Output = Result<Option<Vec<Vec<Parked>>>, StoreError>> + Send;

    /// Which of these events another transaction has admitted that is still open, or is about to: who admits them waits for
    /// its end. None where one transaction writes at a time.
    fn locked(
        &self,
        _consumer: &str,
        events: &[&Envelope],
    ) -> impl Future<Output = Result<Vec<bool>, StoreError>> + Send {
        std::future::ready(Ok(vec![false; events.len()]))
    }

    /// Takes partitions (topic, number) for `who`, in a transaction of its own; says of each whether
    /// its last holder never gave it back: it may have died over one of the records that come first.
    fn take_custody(
        &self,
        consumer: &str,
        who: ProcessId,
        partitions: &[(String, i32)],
    ) -> impl Future<Output = Result<Vec<bool>, StoreError>> + Send;

    /// Gives back whatever `who` holds: nothing of it is under way any more.
    fn give_back(&self, consumer: &str, who: ProcessId) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// How many runs of each of these have begun and not ended.
    fn runs(&self, consumer: &str, what: &[String]) -> impl Future<Output = Result<Vec<u32>, StoreError>> + Send;

    /// Counts runs that are about to begin, in a transaction of its own; returns how many runs of each have
    /// begun and not ended, this one included. What is named twice runs once.
    fn runs_begin(&self, consumer: &str, what: &[String]) -> impl Future<Output = Result<Vec<u32>, StoreError>> + Send;

    /// The runs of these have come to an end, whichever, in the transaction that they end with.
    fn runs_ended(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        what: &[String],
    ) -> impl Future<Output = Result<(), StoreError>> + Send;
}

impl Parked {
    /// The most bytes of payload that follow in one go, for all lanes together. One message of each follows in any case.
    pub const BYTES: i64 = 1 << 20;

    /// Whether a process may have died over it, or beside it.
    pub fn is_suspect(&self) -> bool {
        self.begun > 1
    }

    /// Its place, if it was redriven: those are in front of all that was parked, at places below zero. It keeps it if it
    /// is given up again.
    pub fn redriven(&self) -> Option<i64> {
        Some(self.n).filter(|n| *n < 0)
    }

    /// What is kept of it when it was handled: its name, its key, and how attempts failed before.
    #[doc(hidden)]
    pub fn failed_attempts(&self) -> (&str, &str, &History) {
        (&self.what, &self.lane.key, &self.history)
    }

    /// The former name of [`failed_attempts`](Self::failed_attempts).
    #[deprecated(note = "is called `failed_attempts`")]
    pub fn setbacks(&self) -> (&str, &str, &History) {
        self.failed_attempts()
    }

    /// What is kept of it when it is given up: it counts in its own lane, whatever its record says.
    pub fn letter(&self, dead: &DeadLetter) -> DeadLetter {
        DeadLetter {
            topic: self.lane.topic.clone(),
            key: Some(self.lane.key.clone()),
            admission: dead.admission.or(self.admission),
            ..dead.clone()
        }
    }

    /// When it was parked, for people; by the clock given.
    pub fn since(&self, now: DateTime<Utc>) -> DateTime<Utc> {
        chrono::TimeDelta::from_std(self.age).ok().and_then(|age| now.checked_sub_signed(age)).unwrap_or(now)
    }
}
