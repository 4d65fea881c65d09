//! The store port for saga instances and participants' operations.
//!
//! In the service's own database, named alike in both stores:
//!
//! | `saga` | |
//! |---|---|
//! | `id` | uuid, primary key: two starts meet here |
//! | `definition`, `version` | under which it began, and ends |
//! | `status`, `heading`, `on_request`, `reason` | as in [`Instance`](super::Instance) |
//! | `state` | JSON as text, as the saga wrote it (never `jsonb`) |
//! | `legs` | JSON as text: the steps that were reached |
//! | `entries`, `revision` | see there |
//! | `steps` | JSON as text: the names of the steps that wait or are open, for lists |
//! | `started_at`, `changed_at`, `ended_at` | by the database's clock; `ended_at` when a final status is reached, cleared when it is left |
//! | `waits_until` | the deadline of a long wait; the saga is idle from the later of this and `changed_at` |
//! | `origin` | its initial state, cause and time, which tell it from other instances that have had its id |
//! | `removed` | true for a tombstone: `state`, `legs` and `steps` are empty |
//!
//! An index on `(definition, version, status, changed_at) WHERE NOT removed` serves lists, counts and alarms; it has
//! few distinct prefixes, so queries scan each separately. Two indexes on `ended_at`, for instances and for tombstones,
//! serve the janitor.
//!
//! | `saga_log` | |
//! |---|---|
//! | `saga`, `n` | primary key: two coordinators cannot write the same transition |
//! | `at` | by the database's clock |
//! | `what`, `leg`, `direction`, `attempt`, `envelope`, `reason`, `actor` | as in [`Entry`](super::Entry) |
//! | `trace` | the `traceparent` of the transaction's cause |
//!
//! | `saga_definition` | |
//! |---|---|
//! | `definition`, `version` | primary key |
//! | `outline` | JSON of an [`Outline`], so that a story can be shown without the service's code |
//! | `seen_at` | when a process last said that it has code for it |
//!
//! | `saga_act` | |
//! |---|---|
//! | `id` | identity |
//! | `saga`, `deed` | to which instance, and what (JSON of a [`SagaAction`]) |
//! | `actor`, `reason`, `asked_at` | who, why, when |
//! | `done_at`, `outcome`, `denied` | null until a coordinator has dealt with it |
//!
//! | `operation` | what a participant was asked |
//! |---|---|
//! | `consumer`, `id` | primary key; `id` is an [`OperationId`] as text |
//! | `type`, `topic`, `key`, `content_type`, `payload` | its answer; all null: it was cancelled before it came, or its reply is deferred |
//! | `at` | by the database's clock; a thousand years ahead while a deferred reply is pending |
//! | `fingerprint` | its command's content and origin, which a repeat must match |
//! | `reference`, `route`, `compensated` | of a [deferred reply](crate::Deferrable) |
//!
//! One turn of a coordinator is one transaction: admit the message (inbox), [`load_saga`](SagaStore::load_saga),
//! [`advance`](super::Saga::advance), [`save_saga`](SagaStore::save_saga), append the commands to the outbox, set
//! and cancel timers. A timer is a scheduled envelope of the service to itself, whose id is
//! [`timer_id`](super::timer_id): set and fired in the transactions of the instance, so it can neither be lost
//! nor fire twice.

use super::{Entry, LegId, OperationId, Outline, SagaAction, Status, Stored};
use crate::{Envelope, Message, Store, StoreError, TraceContext, Transaction, inspect::AuditInfo};
use chrono::{DateTime, Utc};
use serde::Serialize;
use std::{collections::BTreeMap, fmt, future::Future, time::Duration};
use uuid::Uuid;

/// Stores saga instances, operator actions, and the operations of participants.
pub trait SagaStore: Store {
    /// Inserts an instance with its first history entries. Returns `false` and writes nothing if the id exists, even as
    /// a tombstone.
    fn insert_saga(
        &self,
        tx: &mut Self::Tx,
        instance: &Stored,
        log: &[Entry],
    ) -> impl Future<Output = Result<bool, StoreError>> + Send;

    /// Loads an instance for update. A concurrent writer either waits or fails the revision check when it saves.
    fn load_saga(&self, tx: &mut Self::Tx, id: Uuid) -> impl Future<Output = Result<Loaded, StoreError>> + Send;

    /// Saves an instance, increments its revision and appends to its history.
    ///
    /// Returns `false` and writes nothing if the stored revision is not `instance.revision`, even for a final status.
    /// The transaction must then roll back.
    fn save_saga(
        &self,
        tx: &mut Self::Tx,
        instance: &Stored,
        log: &[Entry],
    ) -> impl Future<Output = Result<bool, StoreError>> + Send;

    /// Records the definitions that this process has code for.
    fn define_sagas(&self, outlines: &[Outline]) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Counts unfinished instances by definition and version.
    fn sagas_under_way(&self) -> impl Future<Output = Result<Vec<(String, u32, u64)>, StoreError>> + Send;

    /// Returns up to `most` ids of pending actions above `after`, oldest first.
    fn open_acts(&self, after: i64, most: u32) -> impl Future<Output = Result<Vec<i64>, StoreError>> + Send;

    /// Locks a pending action for this transaction. `None` if it is finished or locked elsewhere.
    fn take_act(
        &self,
        tx: &mut Self::Tx,
        id: i64,
    ) -> impl Future<Output = Result<Option<RequestedAction>, StoreError>> + Send;

    /// Records an action's outcome for its requester and in `audit`, in this transaction. The audit entry is named
    /// `saga retry`, `saga skip`, …, and its target is the instance and the step, if any.
    fn answer_act(
        &self,
        tx: &mut Self::Tx,
        asked: &RequestedAction,
        outcome: &ActionOutcome,
    ) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Looks up an operation of `consumer`, and locks it until the transaction ends.
    #[doc(alias = "load_operation")]
    fn recall(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        operation: &OperationId,
    ) -> impl Future<Output = Result<OperationState, StoreError>> + Send;

    /// Stores the answer to an operation. The first answer wins.
    fn remember(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        operation: &OperationId,
        answer: &Message,
    ) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Cancels an operation that has not arrived yet. Does nothing if it was answered.
    #[doc(alias = "cancel_operation")]
    fn call_off(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        operation: &OperationId,
    ) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// [`load_saga`](Self::load_saga) for distinct ids, with a result for each. A store that pays a round trip per
    /// statement overrides this and the next three methods.
    fn load_sagas(
        &self,
        tx: &mut Self::Tx,
        ids: &[Uuid],
    ) -> impl Future<Output = Result<Vec<Loaded>, StoreError>> + Send {
        async move {
            let mut loaded = Vec::with_capacity(ids.len());
            for id in ids {
                loaded.push(self.load_saga(tx, *id).await?);
            }
            Ok(loaded)
        }
    }

    /// [`save_saga`](Self::save_saga) for distinct instances, with their timers. False if any of them has another
    /// revision; the transaction must not commit then.
    fn save_sagas(
        &self,
        tx: &mut Self::Tx,
        changes: &[SagaChange],
    ) -> impl Future<Output = Result<bool, StoreError>> + Send {
        async move {
            for change in changes {
                let trace = std::mem::replace(&mut tx.sealer().cause.trace, change.trace.clone());
                let saved = self.save_saga(tx, &change.instance, &change.log).await;
                tx.sealer().cause.trace = trace;
                if !saved? {
                    return Ok(false);
                }
                for timer in &change.cancelled {
                    tx.cancel(*timer).await?;
                }
                for (after, timer) in &change.scheduled {
                    tx.schedule((*after).into(), timer.clone()).await?;
                }
            }
            Ok(true)
        }
    }

    /// [`recall`](Self::recall) for distinct operations, with a result for each.
    fn recall_all(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        operations: &[OperationId],
    ) -> impl Future<Output = Result<Vec<OperationState>, StoreError>> + Send {
        async move {
            let mut recalled = Vec::with_capacity(operations.len());
            for operation in operations {
                recalled.push(self.recall(tx, consumer, operation).await?);
            }
            Ok(recalled)
        }
    }

    /// [`remember`](Self::remember) for several answers.
    fn remember_all(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        answers: &[(OperationId, Message)],
    ) -> impl Future<Output = Result<(), StoreError>> + Send {
        async move {
            for (operation, answer) in answers {
                self.remember(tx, consumer, operation, answer).await?;
            }
            Ok(())
        }
    }
}

/// The changes that one input has made to a saga.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct SagaChange {
    /// The changed instance, still with the revision that was read.
    pub instance: Box<Stored>,
    /// New entries of its history.
    pub log: Vec<Entry>,
    /// The trace that those entries belong to.
    pub trace: Option<TraceContext>,
    /// Timers to cancel, before the new ones are set.
    pub cancelled: Vec<Uuid>,
    /// Timers to set, each with its delay.
    pub scheduled: Vec<(Duration, Envelope)>,
}

impl SagaChange {
    /// Creates a change without history entries or timers.
    pub fn of(instance: Box<Stored>, trace: Option<TraceContext>) -> Self {
        Self { instance, trace, log: Vec::new(), cancelled: Vec::new(), scheduled: Vec::new() }
    }

    /// Cancels a timer, whether it is stored or was set by this change.
    pub fn cancel(&mut self, timer: Uuid) {
        self.scheduled.retain(|(_, scheduled)| scheduled.id != timer);
        self.cancelled.push(timer);
    }
}

/// The result of loading an instance.
#[derive(Clone, Debug, PartialEq)]
pub enum Loaded {
    /// There is no such instance.
    Absent,
    /// The instance.
    Present(Box<Stored>),
    /// Only its tombstone, with the final status.
    Tombstone(Status),
}

impl Loaded {
    /// For [`Address::receive`](super::Address::receive).
    pub fn row(&self) -> super::Presence {
        match self {
            Self::Absent => super::Presence::Absent,
            Self::Present(_) => super::Presence::Present,
            Self::Tombstone(_) => super::Presence::Ended,
        }
    }
}

/// What a participant knows of an operation.
#[derive(Clone, Debug, PartialEq)]
pub enum OperationState {
    /// It is new, or has not been answered.
    Unknown,
    /// Its answer.
    Answered(Message),
    /// It has no reply and must not be executed: its compensation arrived first, or its reply is deferred.
    CalledOff,
}

/// An action requested by an operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestedAction {
    /// Its number.
    pub id: i64,
    /// The instance.
    pub saga: Uuid,
    /// Who, and why.
    pub act: AuditInfo,
    /// The action.
    pub deed: SagaAction,
}

impl RequestedAction {
    /// The action's name in the audit log.
    pub fn name(&self) -> String {
        format!("saga {}", self.deed.as_str())
    }

    /// The action's target in the audit log.
    pub fn target(&self) -> String {
        match self.deed.step() {
            Some(step) => format!("saga {}, step {step}", self.saga),
            None => format!("saga {}", self.saga),
        }
    }
}

/// A requested action that no coordinator has processed yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenAction {
    /// Its number.
    pub number: i64,
    /// When it was asked for, by the database's clock.
    pub asked_at: DateTime<Utc>,
    /// Who, and why.
    pub act: AuditInfo,
    /// The action.
    pub deed: SagaAction,
}

/// The outcome of an operator action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ActionOutcome {
    /// Whether it was denied; nothing has changed then.
    pub denied: bool,
    /// The saga's new state, or why the action was denied and what to do instead.
    pub says: String,
}

/// The form used in the audit log.
impl fmt::Display for ActionOutcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let denied = if self.denied { "denied: " } else { "" };
        write!(f, "{denied}{}", self.says)
    }
}

/// Selects instances. Unset fields match all.
#[derive(Clone, Debug, Default)]
pub struct SagaFilter {
    /// The definition's name.
    pub definition: Option<String>,
    /// The definition's version.
    pub version: Option<u32>,
    /// Any of these statuses; empty matches all.
    pub statuses: Vec<Status>,
    /// Idle for longer than this, by the database's clock: unchanged, and past the deadline of any long wait.
    pub older_than: Option<Duration>,
    /// The name of a pending or blocking step.
    pub step: Option<String>,
}

impl SagaFilter {
    /// Returns the statuses to query. A filter by step excludes final ones.
    pub fn wanted(&self) -> Vec<Status> {
        let asked = |status: &Status| self.statuses.is_empty() || self.statuses.contains(status);
        Status::ALL.into_iter().filter(asked).filter(|status| self.step.is_none() || !status.is_final()).collect()
    }
}

/// An instance in a list.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct SagaRow {
    /// The instance.
    pub id: Uuid,
    /// Its definition's name.
    pub definition: String,
    /// Its version.
    pub version: u32,
    /// Its status.
    pub status: Status,
    /// Why it is compensating or stuck.
    pub reason: Option<String>,
    /// The pending and blocking steps.
    pub steps: Vec<LegId>,
    /// When it began.
    pub started_at: DateTime<Utc>,
    /// When it changed last.
    pub changed_at: DateTime<Utc>,
}

/// A stored history entry.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct LogRow {
    /// When, by the database's clock.
    pub at: DateTime<Utc>,
    /// In which trace (`traceparent`).
    pub trace: Option<String>,
    /// The entry.
    #[serde(flatten)]
    pub entry: Entry,
}

/// How many instances of a definition are in a status.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct SagaCount {
    /// The definition's name.
    pub definition: String,
    /// The version.
    pub version: u32,
    /// The status; final ones are counted, too, while they are kept.
    pub status: Status,
    /// The count, capped at 100,000, or at 10,000 for a final status. A count at the cap means that many or more.
    pub count: u64,
    /// The longest time any of them has been [idle](SagaFilter::older_than), in seconds.
    pub oldest_seconds: f64,
}

impl SagaCount {
    /// The count limits for unfinished (`false`) and finished (`true`) sagas.
    pub const LIMITS: [(bool, i64); 2] = [(false, 100_000), (true, 10_000)];

    /// Sums the counts by definition and version.
    pub fn by_version(counts: Vec<Self>) -> Vec<(String, u32, u64)> {
        let mut all = BTreeMap::new();
        for of in counts {
            *all.entry((of.definition, of.version)).or_insert(0) += of.count;
        }
        all.into_iter().map(|((definition, version), count)| (definition, version, count)).collect()
    }
}

/// A definition version that a process has code for. Processes announce theirs about once a minute.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct SagaVersion {
    /// The definition's name.
    pub definition: String,
    /// The version.
    pub version: u32,
    /// Seconds since the last announcement.
    pub seen_seconds: f64,
}
