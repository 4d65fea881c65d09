//! Rows about sagas.

use super::{Column, Columns, FromRow, Unreadable, Value};
use crate::{
    Message,
    inspect::Act,
    saga::{
        ActionOutcome, Direction, Entry, EntryKind, Loaded, LogRow, OpenAction, Outline, Recalled, RequestedAction,
        SagaCount, SagaRow, SagaVersion, Status, Stored,
    },
};
use std::time::Duration;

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

impl FromRow for Recalled {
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

impl FromRow for LogRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let entry = Entry {
            n: row.get("n")?,
            what: row.get("what")?,
            leg: row.get("leg")?,
            direction: row.get("direction")?,
            attempt: row.get("attempt")?,
            envelope: row.get("envelope")?,
            reason: row.get("reason")?,
            actor: row.get("actor")?,
        };
        Ok(Self { at: row.get("at")?, trace: row.get("trace")?, entry })
    }
}

impl FromRow for Outline {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        row.json("outline")
    }
}

impl FromRow for Act {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { actor: row.get("actor")?, reason: row.get("reason")? })
    }
}

impl FromRow for RequestedAction {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { id: row.get("id")?, saga: row.get("saga")?, act: Act::from_row(row)?, deed: row.json("deed")? })
    }
}

impl FromRow for OpenAction {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let (number, asked_at) = (row.get("id")?, row.get("asked_at")?);
        Ok(Self { number, asked_at, act: Act::from_row(row)?, deed: row.json("deed")? })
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
