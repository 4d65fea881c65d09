//! The port to a service's own database.

mod admissions;
mod adopted;
mod anchored_outbox;
mod calls;
mod deliveries;
mod encoding;
mod evidence;
pub(crate) mod executor;
pub(crate) mod formats;
mod idempotency;
pub mod inspect;
mod internal;
mod lanes;
mod offsets;
mod open_flows;
mod parking;
mod pauses;
mod placements;
mod polls;
mod query;
mod replayed;
mod replies;
mod requests;
mod retention;
pub mod rows;
mod saga;
mod saga_lookups;
mod stored_messages;
mod timer;
pub mod url;

pub use admissions::{AdmissionRequest, Admissions, AdmittedBatch, SHARED_LOCK_WAIT};
pub use adopted::{ClaimExclusions, ClaimSource, ClaimedRow, ClaimedRows, ReadRow, TableStatus, UnmarkedRows};
pub use anchored_outbox::AnchoredOutbox;
pub use calls::{CallCheck, Calls, PendingCall};
pub use deliveries::{Deliveries, Extent, InboxEntry, OutboxEntry, Period, ReleaseRow};
pub use encoding::TextEncoding;
pub use evidence::{Evidence, ParkedWait, store_result};
pub use idempotency::{IdempotencyStore, RequestClaim, RequestKey, StoredResponse};
pub use internal::InternalStore;
pub use lanes::{Lanes, SuspendedType};
pub use offsets::{OffsetClaim, OffsetSave, Offsets};
pub use open_flows::OpenFlows;
pub use parking::ParkingStore;
pub use pauses::{Pause, Pauses, Restrictions, TypeChange};
pub use polls::{HasPolls, NotifyRange, Overview, PendingWork, Polls};
pub use query::{Param, Query};
pub use replayed::Replayed;
pub use replies::{
    AnyTx, Deferral, DeferredOperation, DeferredReplies, PendingReplies, ReplyRoute, SENDING_REPLY, check_reference,
    reply_attributes, reply_message,
};
pub use requests::{AnsweredRequest, Requests, own_transaction};
pub use retention::{Prune, Pruned, RetentionStore};
pub use saga::SagaStore;
pub use saga_lookups::{AcceptedCancellation, SagaLookups, SagaNotes, SignalTarget};
pub use stored_messages::{ScheduledPayload, StoredMessages, StoredRecord};
pub use timer::TimerStore;

use crate::{
    delivery::{
        DeadLetter, When,
        inbox::{Admission, Admitted},
    },
    event::{Envelope, Expectation, FlowKey, Sealer},
    failure::Class,
    port::StoreError,
    relay::{
        Cursor, Window,
        exchange::{Lease, LeaseOutcome, ProcessId, Read, SaveOutcome},
    },
};
use inspect::Inspect;
use std::{collections::BTreeSet, error::Error, future::Future, time::Duration};
use uuid::Uuid;

/// A service's database. It holds the service's state, outbox and inbox, so that one transaction covers all three.
///
/// Writing a new store is not a supported extension point. An existing one still compiles, but lacks the checks for
/// failovers and restores, and malote reports their result as unknown.
pub trait Store: Clone + Send + Sync + 'static {
    /// A write transaction. Dropping it rolls back, and its connection is not reused before the rollback completes.
    type Tx: Transaction;

    /// Begins a write transaction for an external caller, such as a client or an operator. Cancel safe: dropping the
    /// future leaves no transaction open.
    fn begin(&self, sealer: Sealer) -> impl Future<Output = Result<Self::Tx, StoreError>> + Send;

    /// Begins a transaction for a background task, such as the consumer, that abandons its work after `most`.
    ///
    /// External callers cannot starve it. A database in which statements wait for other sessions also enforces the
    /// limit itself, which a handler's deadline cannot: it aborts a longer statement, and an idle transaction of a
    /// frozen process.
    fn begin_bounded(
        &self,
        sealer: Sealer,
        most: Duration,
    ) -> impl Future<Output = Result<Self::Tx, StoreError>> + Send {
        let _ = most;
        self.begin(sealer)
    }

    /// Fails with [`Class::Final`] if the database is a read-only replica. Called when a service starts.
    fn takes_writes(&self) -> impl Future<Output = Result<(), StoreError>> + Send {
        std::future::ready(Ok(()))
    }

    /// Classifies an error that a handler propagated with `?`.
    fn classify(&self, error: &(dyn Error + Send + Sync + 'static)) -> Class;

    /// How many transactions a consumer may have open at once without starving other work.
    fn parallel(&self) -> usize {
        1
    }

    /// Whether a COMMIT failed because of the transaction's writes (a deferred constraint) rather than an outage.
    fn blames_rows(&self, error: &StoreError) -> bool {
        error.class == Class::Final
    }

    /// Records in the inbox that `consumer` handles these events, in the order given. See [`crate::inbox`].
    fn admit_events(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        events: &[&Envelope],
    ) -> impl Future<Output = Result<Vec<Admitted>, StoreError>> + Send {
        let rows: Vec<Admission> = events.iter().map(|event| Admission::of(event)).collect();
        async move {
            let new = self.admit(tx, consumer, &rows).await?;
            Ok(rows.into_iter().zip(new).map(|(row, new)| Admitted { row, new }).collect())
        }
    }

    /// Whether `consumer` has handled an event already.
    #[doc(alias = "is_duplicate")]
    fn knows(
        &self,
        _tx: &mut Self::Tx,
        consumer: &str,
        event: &Envelope,
    ) -> impl Future<Output = Result<bool, StoreError>> + Send {
        let row = Admission::of(event);
        async move { Ok(self.seen(consumer, &[row]).await? == [true]) }
    }

    /// Inserts raw inbox rows in the order given, and returns for each whether it is new. Such rows match every source;
    /// for events, use [`Self::admit_events`].
    fn admit(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        events: &[Admission],
    ) -> impl Future<Output = Result<Vec<bool>, StoreError>> + Send;

    /// Returns for each inbox row whether it exists, without a transaction.
    fn seen(&self, consumer: &str, events: &[Admission]) -> impl Future<Output = Result<Vec<bool>, StoreError>> + Send;

    /// Stores a dead letter and marks its inbox row, if any, as `dead`. Storing it twice yields one row.
    #[doc(alias = "dead_letter")]
    fn set_aside(&self, tx: &mut Self::Tx, dead: &DeadLetter) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Registers an expectation. From now on, publishing the first event of such a flow also writes a row in the same
    /// transaction, which [`Inspect::flows`] reports once it is overdue. The default tracks nothing.
    fn expect(&self, _expectation: Expectation) {}

    /// Ends flows whose last event is handled in this transaction. Flows that begin in the same transaction stay open.
    fn end_flows(
        &self,
        _tx: &mut Self::Tx,
        _flows: &BTreeSet<FlowKey>,
    ) -> impl Future<Output = Result<(), StoreError>> + Send {
        std::future::ready(Ok(()))
    }

    /// Takes, or renews, the lease of the relay `name`.
    fn take_lease(
        &self,
        name: &str,
        who: ProcessId,
        lasts: Duration,
    ) -> impl Future<Output = Result<LeaseOutcome, StoreError>> + Send;

    /// Releases the lease, so that a standby need not wait for it to expire.
    fn release_lease(&self, lease: &Lease) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Reads the rows of a window in one snapshot, by position, up to [`Read::BYTES`].
    fn read(&self, window: &Window) -> impl Future<Output = Result<Read, StoreError>> + Send;

    /// Stores the cursor and renews the lease, if the lease is still held. The transaction that
    /// does it begins after this call, so its id is a bound for every gap seen before.
    fn save(
        &self,
        lease: &Lease,
        cursor: &Cursor,
        lasts: Duration,
    ) -> impl Future<Output = Result<SaveOutcome, StoreError>> + Send;

    /// Waits for a hint that there may be new rows. It may resolve spuriously or never; the relay also polls.
    fn woken(&self) -> impl Future<Output = ()> + Send;

    /// Maintains the tables for a relay at `cursor`: creates upcoming partitions and deletes old rows. Returns a
    /// summary for the log.
    fn upkeep(&self, cursor: &Cursor) -> impl Future<Output = Result<String, StoreError>> + Send;

    /// Replaces all settings whose names begin with `prefix` by these, for operators to read through
    /// [`Inspect::settings`](crate::inspect::Inspect::settings).
    fn keep_settings(
        &self,
        _prefix: &str,
        _settings: &[(String, i64)],
    ) -> impl Future<Output = Result<(), StoreError>> + Send {
        async { Ok(()) }
    }

    /// Describes the transactions that keep gaps open, by process id or prepared transaction name.
    fn gap_holders(&self) -> impl Future<Output = Result<Vec<String>, StoreError>> + Send {
        async { Ok(Vec::new()) }
    }
}

/// A transaction of a [`Store`].
pub trait Transaction: Send + 'static {
    /// Writes sealed envelopes to the outbox, in the order given, in one statement where the database can.
    fn append(&mut self, envelopes: Vec<Envelope>) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Writes a sealed envelope that is to be sent later, in this transaction.
    fn schedule(&mut self, when: When, envelope: Envelope) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Cancels a scheduled envelope in this transaction. Returns `false` if it was already sent or cancelled.
    fn cancel(&mut self, id: Uuid) -> impl Future<Output = Result<bool, StoreError>> + Send;

    /// Moves the transaction's single savepoint here, keeping all work done so far.
    fn set_savepoint(&mut self) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Rolls back to the savepoint, which stays set. Also recovers from a failed statement.
    fn undo_to_savepoint(&mut self) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Begins an attempt: a nestable part of the transaction that can be rolled back by itself. It does not move the
    /// savepoint. All attempts must end before the commit.
    fn begin_attempt(&mut self) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Ends the innermost attempt by keeping its work or rolling it back, even after a failed statement. On error the
    /// attempt stays open.
    fn end_attempt(&mut self, keep: bool) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Fails with [`Class::Final`] if a statement is known to have ended the transaction, so that nothing will be
    /// committed. Succeeds if only the database could tell.
    fn check(&self) -> Result<(), StoreError> {
        Ok(())
    }

    /// Makes a direct commit fail and roll back, because `by` must add its own writes first. `by` lifts the restriction
    /// with `None` before it commits.
    fn commit_only_by(&mut self, _by: Option<&'static str>) {}

    /// Returns the sealer that `publish` uses. It is mutable because each event of a batch has its own cause.
    fn sealer(&mut self) -> &mut Sealer;

    /// Commits, and wakes the relay if anything was appended.
    fn commit(self) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Rolls back. Unlike dropping the transaction, this reports errors.
    fn rollback(self) -> impl Future<Output = Result<(), StoreError>> + Send;
}

/// All store traits that a service needs.
pub trait ServiceStore: ParkingStore + TimerStore + RetentionStore + SagaStore + Inspect {}
impl<S: ParkingStore + TimerStore + RetentionStore + SagaStore + Inspect> ServiceStore for S {}
