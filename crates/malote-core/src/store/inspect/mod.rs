//! The operators' port to a service's database: everything that the command, the console and the metrics read or do.
//!
//! It is object-safe, and works on the database alone: the service may be down. Whatever is done takes
//! an [`AuditInfo`], and its row in `audit` is written in the transaction that does it.

mod acts;
mod audit;
mod audit_filter;
mod flow;
mod redrive;
mod replay;
mod rows;
mod status;

pub use crate::{
    delivery::{Backlog, positions::ONLY_FOR},
    finding::doctor::{Finding, Severity},
    port::{AuditInfo, ConsumerProcess, InspectFuture, LeaderProcess, RetryLimits},
};
pub use acts::*;
pub use audit::{hidden_key, of_key, without_key};
pub use audit_filter::*;
pub use flow::*;
pub use redrive::{LaneProgress, Letter, Redriven};
pub use replay::Replaying;
pub use rows::*;
pub use status::*;

use crate::{
    delivery::DeadLetter,
    saga::{ActionOutcome, LogRow, OpenAction, Outline, SagaAction, SagaFilter, SagaRow, Stored},
};
use chrono::{DateTime, Utc};
use uuid::Uuid;

// their former names; see `former_names.rs`
#[deprecated]
#[doc(hidden)]
pub use self::{LookupField as Named, Permission as Right, RowKind as Rows, Severity as Grade};

/// The former name of [`InspectFuture`].
#[deprecated(note = "is called `InspectFuture`")]
#[doc(hidden)]
pub type Asked<'a, T> = InspectFuture<'a, T>;
/// The former name of [`AuditInfo`].
#[deprecated(note = "is called `AuditInfo`")]
#[doc(hidden)]
pub type Act = AuditInfo;
/// The former name of [`RecordText`].
#[deprecated(note = "is called `RecordText`")]
#[doc(hidden)]
pub type Shown = RecordText;

/// Queries a store, and applies operator actions to it.
pub trait Inspect: Send + Sync + 'static {
    /// Returns the internal traits of a store that is part of malote.
    #[doc(hidden)]
    fn internal(&self) -> Option<&dyn crate::store::InternalStore> {
        None
    }
    /// Returns the schema version of malote's tables (0 if there are none) and the version this library expects. The
    /// only method that works with any schema version.
    fn tables(&self) -> InspectFuture<'_, (i64, i64)>;
    /// Returns the overall status, in bounded time.
    fn status(&self) -> InspectFuture<'_, Status>;
    /// Returns the relays' leases and cursors. Cheaper than the full [`status`](Self::status).
    fn relays(&self) -> InspectFuture<'_, Vec<RelayStatus>> {
        Box::pin(async move { Ok(self.status().await?.relays) })
    }
    /// Returns the consumers that have a backlog.
    fn backlogs(&self) -> InspectFuture<'_, Vec<Backlog>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Counts overdue flows and flows that ended late; see [`Expectation`](crate::Expectation).
    fn flows(&self) -> InspectFuture<'_, Vec<FlowStatus>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Flows that have not ended in their time, the longest overdue first, at most `most`.
    fn stuck_flows(&self, _most: u32) -> InspectFuture<'_, Vec<FlowRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Rows of the outbox that are kept, by position, at most `most`.
    fn outbox<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<OutboxRow>>;
    /// The newest rows of the outbox, the latest first, at most `most`.
    fn newest<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<OutboxRow>> {
        Box::pin(async move { Ok(latest(self.outbox(filter, u32::MAX).await?, most)) })
    }
    /// Returns which of these outbox positions will never be published, because the row was rejected or is unreadable.
    fn refused<'a>(&'a self, _positions: &'a [i64]) -> InspectFuture<'a, Vec<i64>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Returns the payloads at these outbox positions.
    fn payloads<'a>(&'a self, _positions: &'a [i64]) -> InspectFuture<'a, Vec<PayloadRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Messages that are parked, lane by lane in their order, at most `most`.
    fn parked<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<ParkedRow>>;
    /// The types of which messages wait for a process that handles them.
    fn unhandled(&self) -> InspectFuture<'_, Vec<UnhandledType>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Dead letters, in the order in which they were given up, at most `most`.
    fn dead<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<DeadRow>>;
    /// Like [`dead`](Self::dead), for ids above `above`. Use it to paginate.
    fn dead_above<'a>(&'a self, filter: &'a Filter, above: i64, most: u32) -> InspectFuture<'a, Vec<DeadRow>> {
        Box::pin(async move {
            let rows = self.dead(filter, u32::MAX).await?;
            Ok(rows.into_iter().filter(|row| row.id > above).take(most as usize).collect())
        })
    }
    /// Dead letters, newest first, at most `most`.
    fn latest_dead<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<DeadRow>> {
        Box::pin(async move { Ok(latest(self.dead(filter, u32::MAX).await?, most)) })
    }
    /// Completes a prefix to at most `most` keys or event ids, in order. The default returns none.
    fn complete<'a>(
        &'a self,
        _rows: RowKind,
        _named: LookupField,
        _beginning: &'a str,
        _most: u32,
    ) -> InspectFuture<'a, Vec<String>> {
        Box::pin(async { Ok(Vec::new()) })
    }
    /// One dead letter with its record.
    fn dead_letter(&self, id: i64) -> InspectFuture<'_, Option<(DeadRow, DeadLetter)>>;
    /// Envelopes that are not due yet, the next one first.
    fn scheduled(&self, most: u32) -> InspectFuture<'_, Vec<ScheduledRow>>;
    /// Returns those of these envelopes that are still scheduled, such as a saga's timers.
    fn scheduled_of<'a>(&'a self, ids: &'a [Uuid]) -> InspectFuture<'a, Vec<ScheduledRow>>;
    /// Returns up to `most` scheduled envelopes with these keys, such as a flow's deadlines.
    fn scheduled_for<'a>(&'a self, _keys: &'a [String], _most: u32) -> InspectFuture<'a, Vec<ScheduledRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// What the service's consumers did with these events, as long as their inboxes remember.
    fn handled<'a>(&'a self, _events: &'a [Uuid]) -> InspectFuture<'a, Vec<HandledRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Requests at the HTTP edge that were answered, by the key that the caller chose (`Idempotency-Key`).
    fn requests<'a>(&'a self, _key: &'a str) -> InspectFuture<'a, Vec<RequestRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Returns the failure histories of parked messages, by [`ParkedRow::what`].
    fn failed_attempts<'a>(&'a self, _parked: &'a [String]) -> InspectFuture<'a, Vec<FailedAttemptsRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// The former name of [`failed_attempts`](Self::failed_attempts).
    #[deprecated(note = "is called `failed_attempts`")]
    #[doc(hidden)]
    fn setbacks<'a>(&'a self, parked: &'a [String]) -> InspectFuture<'a, Vec<FailedAttemptsRow>> {
        self.failed_attempts(parked)
    }
    /// Returns the failure histories of messages that were eventually handled or discarded.
    fn recovered<'a>(&'a self, _what: &'a [String]) -> InspectFuture<'a, Vec<FailedAttemptsRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Returns the audit log, newest first.
    fn audit(&self, most: u32) -> InspectFuture<'_, Vec<AuditRow>>;
    /// Returns up to `most` matching audit entries, newest first.
    fn audit_of<'a>(&'a self, filter: &'a AuditFilter, most: u32) -> InspectFuture<'a, Vec<AuditRow>> {
        Box::pin(async move {
            let rows = self.audit(u32::MAX).await?;
            Ok(rows.into_iter().filter(|row| filter.has(row)).take(most as usize).collect())
        })
    }
    /// Sagas, the longest unchanged first, at most `most`.
    fn sagas<'a>(&'a self, filter: &'a SagaFilter, most: u32) -> InspectFuture<'a, Vec<SagaRow>>;
    /// Sagas, the one that changed last first, at most `most`.
    fn latest_sagas<'a>(&'a self, filter: &'a SagaFilter, most: u32) -> InspectFuture<'a, Vec<SagaRow>> {
        Box::pin(async move { Ok(latest(self.sagas(filter, u32::MAX).await?, most)) })
    }
    /// Returns up to `most` saga ids from `first` to `last`, in order, to resolve an id prefix.
    fn saga_ids(&self, first: Uuid, last: Uuid, most: u32) -> InspectFuture<'_, Vec<Uuid>>;
    /// One saga; none where it is not there, or only its tombstone.
    fn saga(&self, id: Uuid) -> InspectFuture<'_, Option<Stored>>;
    /// The history of a saga from its beginning.
    fn saga_log(&self, id: Uuid) -> InspectFuture<'_, Vec<LogRow>>;
    /// Returns the definitions announced by the service's processes, by name and version.
    fn saga_definitions(&self) -> InspectFuture<'_, Vec<Outline>>;
    /// Requests a [`SagaAction`] and returns the request's id. A coordinator of the service applies it, at once if one
    /// is running. Fails for an empty actor or reason, or an unknown instance.
    #[doc(alias = "request_action")]
    fn ask_deed<'a>(&'a self, act: &'a AuditInfo, saga: Uuid, deed: &'a SagaAction) -> InspectFuture<'a, i64>;
    /// Returns the pending actions of a saga, oldest first.
    #[doc(alias = "pending_actions")]
    fn open_deeds(&self, saga: Uuid) -> InspectFuture<'_, Vec<OpenAction>>;
    /// Returns the outcome of a requested action, or `None` while it is pending.
    #[doc(alias = "action_outcome")]
    fn deed_outcome(&self, id: i64) -> InspectFuture<'_, Option<ActionOutcome>>;
    /// Returns the settings with this prefix, as stored by [`Store::keep_settings`](crate::Store::keep_settings).
    /// [`RetryLimits`] and [`LeaderProcess`] decode them.
    fn settings<'a>(&'a self, _prefix: &'a str) -> InspectFuture<'a, Vec<(String, i64)>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Returns the current or last relay process of each adopted table.
    fn table_relays(&self) -> InspectFuture<'_, Vec<TableRelay>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Checks the database, its settings and malote's tables for problems.
    fn doctor(&self) -> InspectFuture<'_, Vec<Finding>>;

    /// Returns dead letters, oldest first, to their consumer's lanes or, for a relay's, to the outbox. A held key is
    /// released with its dead letter in front.
    fn redrive<'a>(&'a self, act: &'a AuditInfo, filter: &'a Filter, how: Redrive) -> InspectFuture<'a, Acted>;
    /// Discards dead letters permanently, and releases the keys they held.
    fn discard<'a>(&'a self, act: &'a AuditInfo, filter: &'a Filter, dry: bool) -> InspectFuture<'a, Acted>;
    /// Makes the next attempt at parked messages due now.
    fn retry_now<'a>(&'a self, act: &'a AuditInfo, filter: &'a Filter, dry: bool) -> InspectFuture<'a, Acted>;
    /// Resends rows that are still in the outbox, with their original ids.
    fn replay<'a>(&'a self, act: &'a AuditInfo, filter: &'a Filter, how: Replay) -> InspectFuture<'a, Acted>;
    /// Erases a key's data from dead letters and parked messages: payload, headers, key and errors.
    fn erase<'a>(&'a self, act: &'a AuditInfo, key: &'a str, dry: bool) -> InspectFuture<'a, Acted>;
    /// Writes an audit entry in its own transaction, for an action outside this trait, such as a manual `prune` that
    /// spans many transactions. `target` and `outcome` are free text.
    fn note<'a>(
        &'a self,
        act: &'a AuditInfo,
        name: &'a str,
        target: &'a str,
        outcome: &'a str,
    ) -> InspectFuture<'a, ()>;
}

fn latest<T>(rows: Vec<T>, most: u32) -> Vec<T> {
    rows.into_iter().rev().take(most as usize).collect()
}

/// A permission of an operator or their program. No permission implies another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Permission {
    /// See states, counts, ids, keys and errors.
    View,
    /// See payloads and headers, too.
    ViewPayload,
    /// Redrive, discard, retry, replay; every [`SagaAction`] on a saga.
    Act,
    /// Erase, prune, migrate.
    Administer,
}

impl Permission {
    /// All of them.
    pub const ALL: [Self; 4] = [Self::View, Self::ViewPayload, Self::Act, Self::Administer];

    /// Returns the name used in settings and output.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::View => "view",
            Self::ViewPayload => "payload",
            Self::Act => "act",
            Self::Administer => "administer",
        }
    }
}

/// The kinds of rows that a [`Filter`] selects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RowKind {
    /// Events that were written.
    Outbox,
    /// Messages that failed and will be retried, and those that wait behind them.
    Parked,
    /// Messages that were given up.
    Dead,
}

/// The field by which a row is looked up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LookupField {
    /// The ordering key.
    Key,
    /// The event id or correlation id.
    Event,
}

impl RowKind {
    /// How the stores' statements name the two together.
    #[doc(hidden)]
    pub fn by(self, named: LookupField) -> &'static str {
        match (self, named) {
            (Self::Outbox, LookupField::Key) => "outbox key",
            (Self::Outbox, LookupField::Event) => "outbox event",
            (Self::Parked, LookupField::Key) => "parked key",
            (Self::Parked, LookupField::Event) => "parked event",
            (Self::Dead, LookupField::Key) => "dead key",
            (Self::Dead, LookupField::Event) => "dead event",
        }
    }
}

/// Selects rows. All set fields must match.
#[derive(Clone, Debug, Default)]
pub struct Filter {
    /// Dead letters by their number.
    pub ids: Option<Vec<i64>>,
    /// `consumer NAME` or `relay NAME`; for parked messages the consumer's name alone.
    pub by: Option<String>,
    /// Event type.
    pub kind: Option<String>,
    /// Topic.
    pub topic: Option<String>,
    /// Ordering key.
    pub key: Option<String>,
    /// Class of the last failure, by its name.
    pub class: Option<String>,
    /// Event id, or correlation id.
    pub event: Option<String>,
    /// Written, parked or given up at or after this time.
    pub since: Option<DateTime<Utc>>,
    /// Before this time.
    pub until: Option<DateTime<Utc>>,
    /// Of outbox rows: only those that are not published yet.
    pub pending: bool,
}
