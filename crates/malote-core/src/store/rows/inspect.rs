//! Decodes the rows of operator queries.

use crate::{
    delivery::Backlog,
    port::{Columns, FromRow, Unreadable},
    store::inspect::{
        AuditRow, ConsumerStatus, DeadRow, FailedAttemptsRow, FlowRow, FlowStatus, HandledRow, LaneText, OutboxRow,
        ParkedRow, PayloadRow, RequestRow, ScheduledRow, UnhandledType,
    },
};
use bytes::Bytes;
use std::time::Duration;

impl FromRow for OutboxRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            seq: row.get("seq")?,
            id: row.get("id")?,
            kind: row.get("type")?,
            topic: row.get("topic")?,
            key: row.get("key")?,
            created_at: row.get("created_at")?,
            payload_bytes: row.get("payload_bytes")?,
            published: row.get("published")?,
        })
    }
}

impl FromRow for FlowStatus {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            consumer: row.get("consumer")?,
            kind: row.get("type")?,
            stuck: row.get("stuck")?,
            oldest_seconds: row.get::<Option<Duration>>("age")?.map(|age| age.as_secs_f64()),
            late: row.get("late")?,
        })
    }
}

impl FromRow for FlowRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            consumer: row.get("consumer")?,
            kind: row.get("type")?,
            key: row.get("key")?,
            event: row.get("event_id")?,
            begun_at: row.get("begun_at")?,
            due_at: row.get("due_at")?,
        })
    }
}

impl FromRow for ParkedRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            consumer: row.get("consumer")?,
            lane: LaneText { topic: row.get("topic")?, key: row.get("key")? },
            what: row.get("what")?,
            kind: row.get("type")?,
            attempts: row.get("attempts")?,
            parked_at: row.get("parked_at")?,
            due_at: row.get("due_at")?,
            held: row.get("held")?,
            class: row.get("class")?,
            error: row.get("error")?,
        })
    }
}

impl FromRow for DeadRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            id: row.get("id")?,
            by: row.get("by")?,
            what: row.get("what")?,
            kind: row.get("type")?,
            topic: row.get("topic")?,
            key: row.get("key")?,
            partition: row.get("partition")?,
            offset: row.get("offset")?,
            class: row.get("class")?,
            reason: row.get("reason")?,
            attempts: row.get("attempts")?,
            history: row.get("history")?,
            correlation_id: row.get("correlation_id")?,
            trace: row.get("trace")?,
            first_at: row.get("first_at")?,
            last_at: row.get("last_at")?,
            holds_key: row.get("holds_key")?,
            newer: row.get("newer")?,
            payload_bytes: row.get("payload_bytes")?,
        })
    }
}

impl FromRow for ScheduledRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            id: row.get("id")?,
            kind: row.get("type")?,
            topic: row.get("topic")?,
            key: row.get("key")?,
            due_at: row.get("due_at")?,
        })
    }
}

impl FromRow for AuditRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            id: row.get("id")?,
            at: row.get("at")?,
            actor: row.get("actor")?,
            act: row.get("act")?,
            target: row.get("target")?,
            reason: row.get("reason")?,
            outcome: row.get("outcome")?,
        })
    }
}

impl FromRow for HandledRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            consumer: row.get("consumer")?,
            event: row.get("event_id")?,
            source: row.get("source")?,
            state: row.get("state")?,
            at: row.get("at")?,
        })
    }
}

impl FromRow for RequestRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let body: Option<Bytes> = row.get("body")?;
        let names = Self::names(&row.json::<Vec<_>>("headers")?, &body.unwrap_or_default());
        Ok(Self { scope: row.get("scope")?, status: row.get("status")?, at: row.get("at")?, names })
    }
}

impl FromRow for FailedAttemptsRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { consumer: row.get("consumer")?, what: row.get("what")?, history: row.get("history")? })
    }
}

impl FromRow for PayloadRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self::of(row.get("id")?, row.get::<Bytes>("payload")?.into()))
    }
}

impl FromRow for ConsumerStatus {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            name: row.get("consumer")?,
            parked_keys: row.get("parked_keys")?,
            parked_messages: row.get("parked_messages")?,
            held_keys: row.get("held_keys")?,
            oldest_parked_seconds: row.get::<Option<_>>("age")?.map(seconds),
            dead: row.get("dead")?,
        })
    }
}

impl FromRow for UnhandledType {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            consumer: row.get("consumer")?,
            kind: row.get("type")?,
            keys: row.get("keys")?,
            oldest_seconds: seconds(row.get("age")?),
        })
    }
}

impl FromRow for Backlog {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            consumer: row.get("consumer")?,
            messages: row.get("messages")?,
            oldest_seconds: seconds(row.get("age")?),
        })
    }
}

/// Rounds once, where `as_secs_f64` rounds twice and can leave stray digits in JSON.
fn seconds(age: Duration) -> f64 {
    age.as_nanos() as f64 / 1e9
}
