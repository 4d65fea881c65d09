//! The store port for retries: failed messages are parked, and later messages with their key queue behind them.

use super::Store;
use crate::{
    delivery::{Attempted, ClaimDue, DeadLetter, Due, Lane, LaneState, Parked, ToPark},
    event::Envelope,
    port::StoreError,
    relay::exchange::ProcessId,
    routing::Release,
};
use std::future::Future;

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
        _messages: &[(crate::event::RecordOffset, String)],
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

    /// Claims lanes whose head waits for a process that handles its type ([`Class::Unhandled`](crate::Class::Unhandled)), if that is one of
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
