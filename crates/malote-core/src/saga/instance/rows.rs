//! What a store keeps about sagas, their actions and participants' operations.

use crate::{
    event::{Envelope, Message, TraceContext},
    port::AuditInfo,
    saga::{Entry, LegId, SagaAction, Status, Stored, machine::upgrade_request::UpgradeRequest},
};
use chrono::{DateTime, Utc};
use serde::Serialize;
use std::{collections::BTreeMap, fmt, time::Duration};
use uuid::Uuid;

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

    /// Adds a change that has begun with this one's instance, so that one write stores both.
    #[doc(hidden)]
    pub fn extend(&mut self, later: Self) {
        later.cancelled.into_iter().for_each(|timer| self.cancel(timer));
        self.scheduled.extend(later.scheduled);
        self.log.extend(later.log);
        self.instance = later.instance;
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
    /// The instance, if it is present.
    #[doc(hidden)]
    pub fn instance(&self) -> Option<&Stored> {
        if let Self::Present(instance) = self { Some(instance) } else { None }
    }

    /// For [`Address::receive`](crate::saga::Address::receive).
    pub fn row(&self) -> crate::saga::Presence {
        match self {
            Self::Absent => crate::saga::Presence::Absent,
            Self::Present(_) => crate::saga::Presence::Present,
            Self::Tombstone(_) => crate::saga::Presence::Ended,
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
        if let Some(upgrade) = UpgradeRequest::of(&self.deed) {
            return format!("saga {}, to version {}{}", self.saga, upgrade.version, upgrade.describe_kept_conditions());
        }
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
