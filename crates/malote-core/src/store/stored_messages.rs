//! The messages that a store will deliver later, with their payloads.

use crate::{
    event::RawRecord,
    port::{Columns, FromRow, InspectFuture, Unreadable},
};
use bytes::Bytes;
use uuid::Uuid;

/// Reads a store's waiting messages page by page.
pub trait StoredMessages {
    /// Returns up to `most` scheduled messages, by id, beginning after `after`.
    fn scheduled_payloads(&self, after: Option<Uuid>, most: u32) -> InspectFuture<'_, Vec<ScheduledPayload>>;
    /// Returns up to `most` parked messages, by number, beginning after `after`.
    fn parked_records(&self, after: i64, most: u32) -> InspectFuture<'_, Vec<StoredRecord>>;
    /// The same for dead letters.
    fn dead_records(&self, after: i64, most: u32) -> InspectFuture<'_, Vec<StoredRecord>>;
}

/// A scheduled message.
pub struct ScheduledPayload {
    /// The event's id.
    pub id: Uuid,
    /// The event's type.
    pub kind: String,
    /// Its data.
    pub payload: Bytes,
}

/// A parked message or a dead letter.
pub struct StoredRecord {
    /// Its number in its table.
    pub n: i64,
    /// `consumer NAME` or `relay NAME`.
    pub by: String,
    /// Its event id, or its offset.
    pub what: String,
    /// Its topic.
    pub topic: String,
    /// The record as it arrived.
    pub record: RawRecord,
}

impl FromRow for ScheduledPayload {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { id: row.get("id")?, kind: row.get("type")?, payload: row.get("payload")? })
    }
}

impl FromRow for StoredRecord {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let (n, by, what) = (row.get("n")?, row.get("by")?, row.get("what")?);
        Ok(Self { n, by, what, topic: row.get("topic")?, record: row.record()? })
    }
}
