//! Rows about sagas.

use crate::{
    event::Message,
    failure::cut_reason,
    port::{AuditInfo, Column, Columns, FromRow, Unreadable, Value, text},
    saga::{
        ActionOutcome, Direction, Entry, EntryKind, LegId, Loaded, LogRow, OpenAction, OperationState, Outline,
        RequestedAction, SagaCount, SagaRow, SagaVersion, Status, Stored,
    },
};
use serde::Serialize;
use std::time::Duration;
use uuid::Uuid;

/// What is stored as one word.
macro_rules! words {
    ($($type:ty),+) => {
        $(impl Value for $type {
            fn read(row: &dyn Columns, column: &str) -> Column<Self> {
                Ok(row.text(column)?.map(|word| serde_json::from_value(word.into())).transpose()?)
            }
        })+
    };
}
words!(Status, Direction, EntryKind);

impl FromRow for Loaded {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        if row.get("removed")? {
            return Ok(Self::Tombstone(row.get("status")?));
        }
        Ok(Self::Present(Box::new(Stored {
            id: row.get("id")?,
            definition: row.get("definition")?,
            version: row.get("version")?,
            state: row.get("state")?,
            status: row.get("status")?,
            heading: row.get("heading")?,
            on_request: row.get("on_request")?,
            reason: row.get("reason")?,
            legs: row.json("legs")?,
            entries: row.get("entries")?,
            revision: row.get("revision")?,
        })))
    }
}

impl FromRow for OperationState {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let Some(kind) = row.get("type")? else { return Ok(Self::CalledOff) };
        Ok(Self::Answered(Message {
            kind,
            topic: row.get("topic")?,
            key: row.get("key")?,
            content_type: row.get("content_type")?,
            payload: row.get("payload")?,
        }))
    }
}

impl FromRow for SagaRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            id: row.get("id")?,
            definition: row.get("definition")?,
            version: row.get("version")?,
            status: row.get("status")?,
            reason: row.get("reason")?,
            steps: row.json("steps")?,
            started_at: row.get("started_at")?,
            changed_at: row.get("changed_at")?,
        })
    }
}

/// Kinds that are stored as another kind with attempt 0. Earlier releases cannot read a history with an unknown kind.
const DISGUISED: [(EntryKind, EntryKind); 2] =
    [(EntryKind::Kept, EntryKind::Ignored), (EntryKind::Upgraded, EntryKind::Retried)];

impl FromRow for LogRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let mut entry = Entry {
            n: row.get("n")?,
            what: row.get("what")?,
            leg: row.get("leg")?,
            direction: row.get("direction")?,
            attempt: row.get("attempt")?,
            envelope: row.get("envelope")?,
            reason: row.get("reason")?,
            actor: row.get("actor")?,
        };
        if let Some((what, _)) =
            DISGUISED.into_iter().find(|(_, stored)| (entry.what, entry.attempt) == (*stored, Some(0)))
        {
            (entry.what, entry.attempt) = (what, None);
        }
        Ok(Self { at: row.get("at")?, trace: row.get("trace")?, entry })
    }
}

impl FromRow for Outline {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        row.json("outline")
    }
}

impl FromRow for AuditInfo {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { actor: row.get("actor")?, reason: row.get("reason")? })
    }
}

impl FromRow for RequestedAction {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { id: row.get("id")?, saga: row.get("saga")?, act: AuditInfo::from_row(row)?, deed: row.json("deed")? })
    }
}

impl FromRow for OpenAction {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let (number, asked_at) = (row.get("id")?, row.get("asked_at")?);
        Ok(Self { number, asked_at, act: AuditInfo::from_row(row)?, deed: row.json("deed")? })
    }
}

impl FromRow for ActionOutcome {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { denied: row.get("denied")?, says: row.get("outcome")? })
    }
}

impl FromRow for SagaCount {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            definition: row.get("definition")?,
            version: row.get("version")?,
            status: row.get("status")?,
            count: row.get("count")?,
            oldest_seconds: row.get::<Duration>("age")?.as_secs_f64(),
        })
    }
}

impl FromRow for SagaVersion {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let seen_seconds = row.get::<Duration>("age")?.as_secs_f64();
        Ok(Self { definition: row.get("definition")?, version: row.get("version")?, seen_seconds })
    }
}

/// Returns the column `saga.steps`: the names of the pending and blocking steps, as a JSON array.
pub fn saga_steps(instance: &Stored) -> String {
    serde_json::Value::from_iter(instance.waiting().iter().map(|leg| text(&leg.to_string()))).to_string()
}

/// An [`Entry`] as the columns of `saga_log`, with texts that every database can store.
#[derive(Debug, Serialize)]
#[non_exhaustive]
#[expect(missing_docs, reason = "the fields are those of `Entry`")]
pub struct SagaLogColumns {
    pub n: i64,
    pub what: String,
    pub leg: Option<String>,
    pub direction: Option<&'static str>,
    pub attempt: Option<i64>,
    pub envelope: Option<Uuid>,
    pub reason: Option<String>,
    pub actor: Option<String>,
}

impl From<&Entry> for SagaLogColumns {
    fn from(entry: &Entry) -> Self {
        let disguise = DISGUISED.into_iter().find(|(what, _)| *what == entry.what);
        let (what, attempt) = disguise.map_or((entry.what, entry.attempt), |(_, stored)| (stored, Some(0)));
        Self {
            n: entry.n.cast_signed(),
            // serde's name, by which it is read back; `as_str` is for display
            what: serde_json::json!(what).as_str().unwrap_or_default().to_owned(),
            leg: entry.leg.as_ref().map(|leg| text(&leg.to_string())),
            direction: entry.direction.map(Direction::as_str),
            attempt: attempt.map(i64::from),
            envelope: entry.envelope,
            reason: entry.reason.as_deref().map(cut_reason),
            actor: entry.actor.as_deref().map(cut_reason),
        }
    }
}

impl Value for LegId {
    fn read(row: &dyn Columns, column: &str) -> Column<Self> {
        Ok(row.text(column)?.map(Self::from))
    }
}
