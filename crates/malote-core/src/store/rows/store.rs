//! Rows that a service works with.

use crate::{
    delivery::{DeadLetter, GivenUpBy, History, Lane, Parked, inbox::Admission},
    failure::Class,
    port::{Column, Columns, FromRow, Unreadable, Value},
    routing::Release,
    store::{
        RequestClaim, StoredResponse,
        inspect::{LaneProgress, Letter},
    },
};
use std::time::Duration;

impl FromRow for Lane {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { topic: row.get("topic")?, key: row.get("key")? })
    }
}

/// The inbox row that a message belongs to; none where it was no event.
impl FromRow for Option<Admission> {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let event = row.get("event_id").ok();
        Ok(event.zip(row.get("day").ok()).map(|(event_id, day)| Admission { event_id, day }))
    }
}

impl Parked {
    /// Reads a message whose lane `consumer` has claimed for the time `holds`.
    ///
    /// # Errors
    /// If a column is missing or has another type.
    pub fn from_row(row: &dyn Columns, consumer: &str, holds: Duration) -> Result<Self, Unreadable> {
        Ok(Self {
            lane: Lane::from_row(row)?,
            consumer: consumer.to_owned(),
            n: row.get("n")?,
            epoch: row.get("epoch")?,
            holds,
            what: row.get("what")?,
            admission: FromRow::from_row(row)?,
            attempts: row.get("attempts")?,
            begun: row.get("begun")?,
            age: row.get::<Option<_>>("age")?.unwrap_or_default(),
            history: row.get("history")?,
            record: row.record()?,
        })
    }
}

/// Tolerates an unknown owner or class, so that the dead letter can still be found and discarded.
impl FromRow for DeadLetter {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let (by, class): (String, String) = (row.get("by")?, row.get("class")?);
        Ok(Self {
            by: by.parse().unwrap_or(GivenUpBy::Consumer(by)),
            what: row.get("what")?,
            admission: FromRow::from_row(row)?,
            kind: row.get("type")?,
            topic: row.get("topic")?,
            key: row.get("key")?,
            partition: row.get("partition")?,
            offset: row.get("offset")?,
            class: class.parse().unwrap_or(Class::Final),
            reason: row.get("reason")?,
            attempts: row.get("attempts")?,
            history: row.get("history")?,
            correlation_id: row.get("correlation_id")?,
            trace: row.get("trace")?,
            record: row.record()?,
        })
    }
}

impl FromRow for Letter {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            id: row.get("id")?,
            dead: DeadLetter::from_row(row)?,
            passed_before: row.get("passed_before")?,
            holds_key: row.get("holds_key")?,
            place: row.get("place")?,
            now: row.get("now")?,
        })
    }
}

impl FromRow for LaneProgress {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { passed: row.get("passed")?, under_way: row.get("under_way")?, next: row.get("next")? })
    }
}

impl FromRow for Release {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { types: row.json("types")?, age: row.get("age")?, silent: row.get("silent")? })
    }
}

/// What prevents a claim, in this order: a different request, a stored response, another owner.
impl FromRow for RequestClaim {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        if !row.get::<bool>("same")? {
            return Ok(Self::Mismatch);
        }
        let Some(status) = row.get::<Option<i64>>("status")? else { return Ok(Self::Running(row.get("remaining")?)) };
        let body = row.get::<Option<_>>("body")?.unwrap_or_default();
        Ok(Self::Done(StoredResponse { status: status.try_into()?, headers: row.json("headers")?, body }))
    }
}

impl Value for History {
    fn read(row: &dyn Columns, column: &str) -> Column<Self> {
        Ok(row.text(column)?.map(|text| Self::from_json(&text)))
    }
}
