//! What sagas wait for, and their business keys.

use super::Operator;
use crate::{
    port::{Columns, FromRow, StoreError, Unreadable},
    routing::SagaFunction,
    saga::{
        Direction, EntryKind, Leg, Loaded, LogRow, Outline, Status, StepOutline, StepState, Stored, id_for_key,
        machine::timers::SagaTimers, timer_id,
    },
    store::{Query, inspect::ScheduledRow},
    text::age,
};
use chrono::{DateTime, Utc};
use serde::Serialize;
use std::collections::{BTreeSet, HashMap};
use uuid::Uuid;

/// The number of sagas whose histories are in memory at once.
pub(super) const HISTORY_BATCH: usize = 200;

/// What operators see of a saga beyond its row. It has no payloads.
#[derive(Clone, Debug, Default, Serialize)]
pub struct SagaDetails {
    /// The business key, if the saga was started with one.
    pub key: Option<String>,
    /// What it waits for.
    pub waiting: Vec<SagaWait>,
    /// Signals that have arrived before their steps.
    pub kept_signals: Vec<KeptSignal>,
    /// What to do about a saga that a retry does not repair.
    pub advice: Option<&'static str>,
    /// Its last change, or the deadline of a long wait.
    #[serde(skip)]
    pub idle_since: DateTime<Utc>,
}

/// What a list calls a saga.
#[derive(Clone, Debug)]
pub struct SagaName {
    /// The name of its definition.
    pub definition: String,
    /// The business key, if the saga was started with one.
    pub key: Option<String>,
}

/// A signal that is kept for a later step.
#[derive(Clone, Debug, Serialize)]
pub struct KeptSignal {
    /// The step.
    pub step: String,
    /// The signal's type.
    #[serde(rename = "type")]
    pub kind: String,
}

/// What a saga can wait for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum WaitKind {
    /// A coordinator's first turn.
    Start,
    /// A participant's reply.
    Reply,
    /// The end of a backoff.
    Retry,
    /// A signal.
    Signal,
    /// The end of a sleep.
    Sleep,
}

/// A pending step, or the pending start.
#[derive(Clone, Debug, Serialize)]
pub struct SagaWait {
    /// What it waits for.
    #[serde(rename = "for")]
    pub kind: WaitKind,
    /// The step; `None` for the start.
    pub step: Option<String>,
    /// The type of the signal that completes the step, then that of the one that refuses it.
    pub signals: Vec<String>,
    /// When the wait began.
    pub since: DateTime<Utc>,
    /// When its timer is due; `None` for the start, and once the timer has fired.
    pub until: Option<DateTime<Utc>>,
    /// Whether it calls a function of the saga's own service.
    #[serde(skip)]
    pub is_function: bool,
}

impl SagaWait {
    /// Whether the step has sent a command.
    pub fn has_command(&self) -> bool {
        matches!(self.kind, WaitKind::Reply | WaitKind::Retry)
    }

    /// Whether it is the coordinator's turn.
    pub fn is_due(&self, now: DateTime<Utc>) -> bool {
        self.until.is_none_or(|until| until <= now)
    }

    /// Describes it as the predicate of a sentence about the saga.
    pub fn describe(&self, now: DateTime<Utc>) -> String {
        let (waited, step) = (age((now - self.since).as_seconds_f64()), self.step.as_deref().unwrap_or_default());
        let has_waited = format!("has waited {waited} at \"{step}\"");
        let (activity, end) = match self.kind {
            WaitKind::Start => return format!("has waited {waited} for a coordinator to start it"),
            WaitKind::Reply if self.is_function => (format!("{has_waited} for its function to succeed"), "deadline"),
            WaitKind::Reply => (format!("{has_waited} for a reply"), "deadline"),
            WaitKind::Retry => (has_waited, "next attempt"),
            WaitKind::Signal => (format!("{has_waited} for signal {}", self.signals.join(" or ")), "deadline"),
            WaitKind::Sleep => (format!("has slept {waited} at \"{step}\""), "continues"),
        };
        match self.until.filter(|until| *until > now) {
            Some(until) => format!("{activity}; {end} in {}", age((until - now).as_seconds_f64())),
            None => format!("{activity}; overdue: no coordinator has handled its timer yet"),
        }
    }
}

struct DetailsRow {
    saga: Stored,
    key: Option<String>,
    started_at: DateTime<Utc>,
    idle_since: DateTime<Utc>,
}

impl FromRow for DetailsRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let Loaded::Present(saga) = Loaded::from_row(row)? else { return Err("the saga was removed".into()) };
        let (started_at, idle_since) = (row.get("started_at")?, row.get("idle_since")?);
        Ok(Self { saga: *saga, key: row.get("key")?, started_at, idle_since })
    }
}

impl DetailsRow {
    fn details(&self, outlines: &[Outline], log: &[LogRow], timers: &[ScheduledRow]) -> SagaDetails {
        let saga = &self.saga;
        let outline = outlines.iter().find(|of| of.saga == saga.definition && of.version == saga.version);
        let step_of = |leg: &Leg| outline?.steps.iter().find(|step| step.name == leg.id.step);
        let pending = saga.pending().filter(|_| !saga.status.is_final());
        let is_function = |leg: &Leg| outline.into_iter().flat_map(SagaFunction::all).any(|it| it.step == leg.id.step);
        let wait = |leg: &Leg| self.wait(leg, step_of(leg), is_function(leg), log, timers);
        let mut waiting = Vec::from_iter(pending.map(wait));
        if saga.status == Status::Running && !saga.legs.iter().any(Leg::is_step) {
            let since = self.started_at;
            waiting.push(SagaWait {
                kind: WaitKind::Start,
                step: None,
                signals: Vec::new(),
                since,
                until: None,
                is_function: false,
            });
        }
        let kept = saga.kept_signals().map(|(step, kind)| KeptSignal { step: step.into(), kind: kind.into() });
        let (key, idle_since) = (self.key.clone(), self.idle_since);
        SagaDetails { key, waiting, kept_signals: kept.collect(), advice: advice(saga), idle_since }
    }

    fn wait(
        &self,
        leg: &Leg,
        step: Option<&StepOutline>,
        is_function: bool,
        log: &[LogRow],
        timers: &[ScheduledRow],
    ) -> SagaWait {
        let direction = leg.direction();
        let (kind, signals) = match (&leg.state, step) {
            (StepState::Resting | StepState::UndoResting { .. }, _) => (WaitKind::Retry, Vec::new()),
            (StepState::Asked, Some(step)) if step.is_wait() => {
                (WaitKind::Signal, step.asks.answers().map(|signal| signal.name.clone()).collect())
            }
            (StepState::Asked, Some(step)) if step.is_sleep() => (WaitKind::Sleep, Vec::new()),
            _ => (WaitKind::Reply, Vec::new()),
        };
        let began = log.iter().find(|LogRow { entry, .. }| {
            entry.what == EntryKind::Asked && entry.leg.as_ref() == Some(&leg.id) && entry.direction == Some(direction)
        });
        let timer = leg.asking(direction).and_then(|request| request.timer.as_ref());
        let timer = timer.map(|name| timer_id(self.saga.id, name).to_string());
        let until = timers.iter().find(|row| Some(&row.id) == timer.as_ref()).map(|row| row.due_at);
        let since = began.map_or(self.started_at, |row| row.at);
        SagaWait { kind, step: Some(leg.id.to_string()), signals, since, until, is_function }
    }
}

fn advice(saga: &Stored) -> Option<&'static str> {
    let is_first = saga.legs.iter().all(|leg| leg.doing.asks == 0);
    saga.open().filter(|_| saga.status == Status::Stuck).find_map(|leg| match leg.state {
        _ if !leg.is_step() => Some(
            "The end event cannot be built from the saga's state. Publish it yourself, then skip \"@end\" to end the saga \
             without it.",
        ),
        StepState::UndoFailed { .. } if leg.asking(Direction::Undo).is_none_or(|request| request.asks == 0) => Some(
            "The compensation cannot be built from the saga's state, and was not sent. Undo the step manually, then skip it.",
        ),
        _ if !leg.has_fault() => None,
        _ if leg.was_not_called() => Some(
            "No deployed function fits this saga's version. Move it to another version with `malote saga upgrade`, or deploy \
             the functions of its own and retry.",
        ),
        _ if leg.has_conflict() => Some(
            "The function has committed, but its result conflicts with another's. Skip the step with the whole, corrected result.",
        ),
        StepState::Unknown { .. } => Some(
            "The reply does not match the document, and a retry gets the same reply. Skip the step with a corrected reply, \
             or compensate the saga.",
        ),
        _ if is_first => Some(
            "The initial state does not match the document, so a retry fails again. Nothing was sent. Compensate the saga, \
             correct the code that starts it, and start one with a new key.",
        ),
        _ => Some(
            "The step cannot be built from the saga's state, so a retry fails again. Perform it manually and skip it, or \
             compensate the saga. Correct the document in a new version.",
        ),
    })
}

struct HistoryRow(Uuid, LogRow);

impl FromRow for HistoryRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self(row.get("saga")?, LogRow::from_row(row)?))
    }
}

impl Operator<'_> {
    /// Returns the details of those of these sagas that exist.
    pub async fn saga_details(self, ids: &[Uuid]) -> Result<HashMap<Uuid, SagaDetails>, StoreError> {
        let mut details = HashMap::new();
        let outlines = if ids.is_empty() { Vec::new() } else { self.saga_outlines().await? };
        for batch in ids.chunks(HISTORY_BATCH) {
            let rows = self.sagas_by_id(batch).await?;
            let timers: Vec<Uuid> = rows.iter().flat_map(|row| SagaTimers::ids(&row.saga)).collect();
            let timers: Vec<ScheduledRow> =
                self.fetch("listing timers", Query::new("list_scheduled_by_id").bind(timers)).await?;
            let waiting: Vec<Uuid> =
                rows.iter().filter_map(|row| row.saga.pending().next().map(|_| row.saga.id)).collect();
            let mut logs = self.saga_logs(&waiting).await?;
            for row in rows {
                let log = logs.remove(&row.saga.id).unwrap_or_default();
                details.insert(row.saga.id, row.details(&outlines, &log, &timers));
            }
        }
        Ok(details)
    }

    /// Returns the sagas of any definition whose ID is derived from this business key.
    pub async fn sagas_by_key(self, key: &str) -> Result<Vec<Uuid>, StoreError> {
        let outlines = self.saga_outlines().await?;
        let ids: BTreeSet<Uuid> = outlines.iter().map(|outline| id_for_key(&outline.saga, key)).collect();
        Ok(self.sagas_by_id(&Vec::from_iter(ids)).await?.into_iter().map(|row| row.saga.id).collect())
    }

    /// The IDs that sagas with this business key have, also those that are pruned or in another service.
    pub(super) async fn derived_ids(self, key: &str) -> Result<BTreeSet<String>, StoreError> {
        let outlines = Box::pin(self.saga_outlines()).await?;
        let names = outlines.iter().map(|outline| &outline.saga).chain(self.1.unwrap_or_default());
        Ok(names.map(|name| id_for_key(name, key).to_string()).collect())
    }

    /// Returns the names of those of these sagas that exist.
    pub async fn saga_names(self, ids: &[Uuid]) -> Result<HashMap<Uuid, SagaName>, StoreError> {
        let rows = self.sagas_by_id(ids).await?.into_iter();
        Ok(rows.map(|row| (row.saga.id, SagaName { definition: row.saga.definition, key: row.key })).collect())
    }

    /// Returns those of these sagas whose loop release 0.6.0 has not continued.
    pub async fn stalled_loops(self, ids: &[Uuid]) -> Result<Vec<Uuid>, StoreError> {
        let mut stalled = Vec::new();
        for batch in ids.chunks(HISTORY_BATCH) {
            let rows = self.sagas_by_id(batch).await?.into_iter();
            stalled.extend(rows.filter(|row| row.saga.stalled_part().is_some()).map(|row| row.saga.id));
        }
        Ok(stalled)
    }

    /// Returns the business key of a saga.
    pub async fn saga_key(self, id: Uuid) -> Result<Option<String>, StoreError> {
        Ok(self.sagas_by_id(&[id]).await?.pop().and_then(|row| row.key))
    }

    pub(super) async fn saga_logs(self, ids: &[Uuid]) -> Result<HashMap<Uuid, Vec<LogRow>>, StoreError> {
        let rows: Vec<HistoryRow> =
            self.fetch("reading saga histories", Query::new("list_saga_logs").bind(ids)).await?;
        let mut logs: HashMap<Uuid, Vec<LogRow>> = HashMap::new();
        rows.into_iter().for_each(|HistoryRow(saga, row)| logs.entry(saga).or_default().push(row));
        Ok(logs)
    }

    async fn sagas_by_id(self, ids: &[Uuid]) -> Result<Vec<DetailsRow>, StoreError> {
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        self.fetch("reading sagas", Query::new("list_sagas_by_id").bind(ids)).await
    }

    async fn saga_outlines(self) -> Result<Vec<Outline>, StoreError> {
        self.fetch("listing saga definitions", Query::new("list_saga_definitions")).await
    }
}
