//! The port to a service's own database.

mod adopted;
mod dead_letters;
mod idempotency;
mod parking;
mod relay;
mod release;
mod retention;
mod timer;

pub use adopted::{ClaimExclusions, ClaimSource, ClaimedRow, ClaimedRows, ReadRow, TableStatus};
pub use dead_letters::{DeadLetter, FailureRecord, GivenUpBy, History, REASON_BYTES, cut_reason};
pub use idempotency::{Claim, IdempotencyStore, RequestKey, StoredResponse};
pub use parking::{
    AttemptOutcome, Attempted, Attempts, Budget, ClaimDue, Due, Lane, LaneState, Parked, ParkingStore, RetryState,
    ToPark,
};
pub use relay::{Lease, LeaseOutcome, ProcessId, Read, Row, SaveOutcome};
pub use release::Release;
pub use retention::{Prune, Pruned, RetentionStore};
pub use timer::{Fired, Schedule, TimerStore, When};

use crate::{
    Admission, Admitted, Class, Envelope, Expectation, FlowKey, Sealer, chain,
    inspect::Inspect,
    relay::{Cursor, Window},
    saga::SagaStore,
};
use std::{collections::BTreeSet, error::Error, fmt, future::Future, time::Duration};
use uuid::Uuid;

/// Where a service keeps its state, its outbox and its inbox: one database, so one transaction.
pub trait Store: Clone + Send + Sync + 'static {
    /// A transaction that can write. Dropped without a commit, it leaves nothing behind, and its
    /// connection is handed to nobody before it is clean.
    type Tx: Transaction;

    /// Begins a transaction that can write, for somebody from outside: a client, an operator. Giving up on the future
    /// leaves no transaction open.
    fn begin(&self, sealer: Sealer) -> impl Future<Output = Result<Self::Tx, StoreError>> + Send;

    /// Begins a transaction for a task of the service itself, such as its consumer, which gives its work up after `most`. It
    /// has its turn however many come from outside. Where the database can wait for somebody else it ends a statement that
    /// takes longer, which a handler's deadline alone does not, and a transaction in which nothing happens any more, because
    /// its process stands still.
    fn begin_bounded(
        &self,
        sealer: Sealer,
        most: Duration,
    ) -> impl Future<Output = Result<Self::Tx, StoreError>> + Send {
        let _ = most;
        self.begin(sealer)
    }

    /// Fails with [`Class::Final`] when the database answers, and takes no writes because it is a copy of another. Asked when
    /// a service starts.
    fn takes_writes(&self) -> impl Future<Output = Result<(), StoreError>> + Send {
        std::future::ready(Ok(()))
    }

    /// What an error means that came out of a handler by `?`.
    fn classify(&self, error: &(dyn Error + Send + Sync + 'static)) -> Class;

    /// How many transactions a consumer may have open at once, so that others have room.
    fn parallel(&self) -> usize {
        1
    }

    /// Whether a COMMIT that failed was refused over what the transaction had written (a constraint that is
    /// checked late), and not because the store is away.
    fn blames_rows(&self, error: &StoreError) -> bool {
        error.class == Class::Final
    }

    /// Remembers that `consumer` handles these events, in the order given. [`crate::inbox`] says how.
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
    fn knows(
        &self,
        _tx: &mut Self::Tx,
        consumer: &str,
        event: &Envelope,
    ) -> impl Future<Output = Result<bool, StoreError>> + Send {
        let row = Admission::of(event);
        async move { Ok(self.seen(consumer, &[row]).await? == [true]) }
    }

    /// Writes rows of the inbox by hand, in the order given; says of each whether it is new. They stand for every source:
    /// for an event there is [`Self::admit_events`].
    fn admit(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        events: &[Admission],
    ) -> impl Future<Output = Result<Vec<bool>, StoreError>> + Send;

    /// Says of each of these rows whether it is there (without a transaction).
    fn seen(&self, consumer: &str, events: &[Admission]) -> impl Future<Output = Result<Vec<bool>, StoreError>> + Send;

    /// Stores a dead letter, where people can see it; the message's inbox row, where it has one, says `dead`. The
    /// same one stored twice is one row.
    fn set_aside(&self, tx: &mut Self::Tx, dead: &DeadLetter) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// From now on the transaction that publishes the first event of such a flow also writes a row for it, which
    /// operators see if the flow does not end in time ([`Inspect::flows`]). A store that does not do this lists none.
    fn expect(&self, _expectation: Expectation) {}

    /// Notes that flows have ended, because their service handles the last event of each in this transaction. Those
    /// that begin in it go on.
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

    /// Gives the lease back, so that the next need not wait for its end.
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

    /// Waits for a sign that there may be new rows. May never resolve, and may resolve for nothing:
    /// the relay polls beside it.
    fn woken(&self) -> impl Future<Output = ()> + Send;

    /// Keeps the tables in shape behind a relay that has come to `cursor`: makes partitions ahead,
    /// lets old rows go. Returns how many rows or partitions it made and removed, for the log.
    fn upkeep(&self, cursor: &Cursor) -> impl Future<Output = Result<String, StoreError>> + Send;

    /// Writes down what a process says of itself, for people to see ([`Inspect::settings`](crate::inspect::Inspect::settings)):
    /// these names and numbers, and no others whose names begin with `prefix`.
    fn keep_settings(
        &self,
        _prefix: &str,
        _settings: &[(String, i64)],
    ) -> impl Future<Output = Result<(), StoreError>> + Send {
        async { Ok(()) }
    }

    /// Who holds the gaps open, in words for a person (a process id, a prepared transaction's name).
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

    /// Cancels a scheduled envelope, by its id, in this transaction; false when there is none: it has been sent, or
    /// cancelled before.
    fn cancel(&mut self, id: Uuid) -> impl Future<Output = Result<bool, StoreError>> + Send;

    /// Sets the one savepoint of a transaction here: what is done from now on can be undone by itself. Where
    /// one was set before, what was done since stays.
    fn set_savepoint(&mut self) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Undoes what was done since the savepoint, which stays where it is: the transaction is as it was
    /// then, also where a statement had failed.
    fn undo_to_savepoint(&mut self) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Begins an attempt: a part of the transaction that can be undone by itself, and that may hold others. The
    /// savepoint stays where it is. A transaction does not commit before its attempts have ended.
    fn begin_attempt(&mut self) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Ends the attempt that was begun last: what it did is kept, or undone, also where a statement had failed.
    /// When this fails, the attempt is still open.
    fn end_attempt(&mut self, keep: bool) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Fails with [`Class::Final`] when the transaction is known to be over already, by something that was done in
    /// it: then nothing of it will be kept. Says nothing where only the database can tell.
    fn check(&self) -> Result<(), StoreError> {
        Ok(())
    }

    /// From here on a commit is refused, and nothing is kept: something else has to be committed along, which `by`
    /// does. It lifts this with `None` before it commits.
    fn commit_only_by(&mut self, _by: Option<&'static str>) {}

    /// What `publish` seals with from here on. May be changed: each event of a batch has its own cause.
    fn sealer(&mut self) -> &mut Sealer;

    /// Commits, and wakes the relay if anything was appended.
    fn commit(self) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Rolls back, and says whether that went well; dropping does the same without saying.
    fn rollback(self) -> impl Future<Output = Result<(), StoreError>> + Send;
}

/// All that a service needs of its database.
pub trait ServiceStore: ParkingStore + TimerStore + RetentionStore + SagaStore + Inspect {}
impl<S: ParkingStore + TimerStore + RetentionStore + SagaStore + Inspect> ServiceStore for S {}

/// What went wrong with the store.
#[derive(thiserror::Error)]
#[error("{doing}: {source}")]
pub struct StoreError {
    /// What was being attempted, such as `admitting 100 events`.
    pub doing: String,
    /// What the error means.
    pub class: Class,
    /// The database's own error.
    #[source]
    pub source: Box<dyn Error + Send + Sync>,
}

impl StoreError {
    /// A commit of a transaction that only `by` commits; see [`Transaction::commit_only_by`].
    pub fn only_by(by: &str) -> Self {
        let source = format!("nothing is kept: this transaction is committed by {by}, together with the answer");
        Self { doing: "committing a transaction".into(), class: Class::Final, source: source.into() }
    }
}

/// As text, with its causes: this is what a `main` that returns the error shows.
impl fmt::Debug for StoreError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&chain(self))
    }
}
