//! The progress and the result of an action.

use super::{Continuation, Id, Request};
use crate::operate::{keys::key_of_lane, story::event_label, text::count};
use malote_core::internal::{LaneKey, operator::LaneId};
use serde::Serialize;
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

/// What a run has done so far. The command and the API print it as JSON.
#[derive(Clone, Debug, Serialize)]
pub struct Report {
    /// The action's name.
    pub act: &'static str,
    /// Whether the run only checks the rows.
    pub dry_run: bool,
    /// Whether and how the run has ended.
    pub state: RunState,
    /// The number of selected rows at the start.
    pub total: u64,
    /// The number of rows changed, or that a dry run would change.
    pub done: u64,
    /// How many of them are redriven ahead of an older dead letter with their key.
    pub overtaking: u64,
    /// The messages of the key's sagas that an erasure, a discard or a replay does not select.
    pub excluded: u64,
    /// The first refused rows.
    pub refused: Vec<Refusal>,
    /// The number of refused rows.
    pub refused_total: u64,
    /// The number of sagas that an upgrade refuses for each cause.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub refused_by_cause: BTreeMap<String, u64>,
    /// The steps whose conditions refused sagas have passed, and that the request could keep.
    #[serde(skip)]
    pub unconfirmed_conditions: BTreeSet<String>,
    /// The number of rows that needed no action when the run reached them.
    pub skipped: u64,
    /// The number of rows that the run has not reached.
    pub remaining: u64,
    /// Continues the same request with the remaining rows.
    pub continuation: Option<Continuation>,
    /// Why the run failed.
    pub error: Option<String>,
}

impl Report {
    /// What to do about the sagas that an upgrade refuses.
    pub const REFUSED_UPGRADES: &str =
        "Refused sagas stay in their version. If today's functions are unsafe for it, keep it with its own functions.";

    /// The report of a run that has not started.
    pub fn new(request: &Request, dry_run: bool) -> Self {
        Self {
            act: request.action.name(),
            dry_run,
            state: RunState::Running,
            total: 0,
            done: 0,
            overtaking: 0,
            excluded: 0,
            refused: Vec::new(),
            refused_total: 0,
            refused_by_cause: BTreeMap::new(),
            unconfirmed_conditions: BTreeSet::new(),
            skipped: 0,
            remaining: 0,
            continuation: request.continuation.clone(),
            error: None,
        }
    }

    /// The warning about dead letters that overtake older ones, if there are any.
    pub fn overtaking_warning(overtaking: u64, dry_run: bool) -> Option<String> {
        let (letters, verb) = (count(overtaking, "dead letter"), if dry_run { "would overtake" } else { "overtook" });
        (overtaking > 0).then(|| format!("{letters} {verb} an older one with the same key, making it stale"))
    }

    /// The warning about the messages that a key does not select, if there are any.
    pub fn excluded_warning(excluded: u64) -> Option<String> {
        let messages = count(excluded, "message");
        (excluded > 0).then(|| {
            format!("this excludes {messages} of the key's sagas; select each by the key that a JSON list shows")
        })
    }

    /// Reconciles the initial count with the rows that the run has found.
    pub(super) fn close(&mut self, remaining: u64) {
        let found = self.done + self.refused_total + remaining;
        self.total = self.total.max(found);
        (self.remaining, self.skipped) = (remaining, self.total - found);
        self.continuation.take_if(|_| remaining == 0);
    }
}

/// The state of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum RunState {
    /// It is in progress.
    Running,
    /// It has processed every selected row.
    Finished,
    /// It has reached its limit, and rows remain.
    Limited,
    /// It was stopped.
    Stopped,
    /// The store has failed. Earlier batches stay committed.
    Failed,
}

/// A row that an action refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Refusal {
    /// The service.
    pub service: String,
    /// The row.
    pub id: Id,
    /// Why, and what to do instead.
    pub why: String,
    /// Whether `force_stale` overrides the refusal.
    pub stale: bool,
    /// Whether a signal's saga has already ended.
    #[serde(skip)]
    pub too_late: bool,
}

/// A selected row, as a confirmation names it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Item {
    /// The dead letter, outbox position, incident or saga.
    pub id: Option<Id>,
    /// The event ID, or the position of an unreadable record.
    pub event: Option<String>,
    /// The event type, saga definition or kind of incident; the topic of an unreadable record.
    #[serde(rename = "type")]
    pub kind: String,
    /// The ordering key; for a saga, that of its commands.
    pub key: Option<String>,
    /// The last error, or the text of an incident.
    pub reason: Option<String>,
    /// The commands that a saga will send.
    pub commands: Vec<String>,
    #[serde(skip)]
    pub(super) lane: Option<LaneId>,
    /// Replaces a `key` that is a saga's ID.
    #[serde(skip)]
    pub(super) business_key: Option<String>,
}

impl Item {
    /// The consumer and the saga, which tell the lanes of one key apart.
    pub(crate) fn place(&self) -> Option<String> {
        let LaneId { consumer, key, .. } = self.lane.as_ref()?;
        let saga = match LaneKey::parse(key) {
            LaneKey::Saga(_, saga) => Some(saga.to_string()),
            LaneKey::Plain(key) => self.business_key.as_ref().map(|_| key.to_owned()),
        };
        let saga = saga.map(|id| format!(", saga {id}")).unwrap_or_default();
        Some(format!("in {}{saga}", consumer.strip_prefix("consumer ").unwrap_or(consumer)))
    }

    pub(crate) fn shown_key(&self) -> Option<&str> {
        self.business_key.as_deref().or(self.key.as_deref().map(key_of_lane))
    }
}

impl fmt::Display for Item {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (key, id) = (self.shown_key(), self.event.clone().or(self.id.map(|id| id.to_string())));
        let place = self.place();
        let parts = [key, Some(event_label(&self.kind)), id.as_deref().filter(|id| Some(*id) != key), place.as_deref()];
        f.write_str(&Vec::from_iter(parts.into_iter().flatten()).join("  "))
    }
}
