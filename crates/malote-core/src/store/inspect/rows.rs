//! The rows of operator listings.

use crate::{
    delivery::{History, Lane},
    event::RawRecord,
};
use chrono::{DateTime, Utc};
use serde::Serialize;

/// A row of the outbox.
#[derive(Clone, Debug, Serialize)]
pub struct OutboxRow {
    /// Its position.
    pub seq: i64,
    /// The event.
    pub id: String,
    /// The event's type.
    #[serde(rename = "type")]
    pub kind: String,
    /// Where it goes.
    pub topic: String,
    /// Ordering key.
    pub key: String,
    /// When it was written.
    pub created_at: DateTime<Utc>,
    /// Bytes of its payload.
    pub payload_bytes: i64,
    /// Whether it has been published, by the cursor as it is stored.
    pub published: bool,
}

/// A parked message.
#[derive(Clone, Debug, Serialize)]
pub struct ParkedRow {
    /// Its consumer.
    pub consumer: String,
    /// Topic and key.
    #[serde(flatten)]
    pub lane: LaneText,
    /// Envelope id, or place.
    pub what: String,
    /// Event type, where it could be read.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    /// Attempts so far; 0 for one that waits behind another.
    pub attempts: u32,
    /// When it was parked.
    pub parked_at: DateTime<Utc>,
    /// When the next attempt is due; none for one that waits behind another, or is held.
    pub due_at: Option<DateTime<Utc>>,
    /// Whether the lane is blocked until an operator acts.
    pub held: bool,
    /// Class of the last failure.
    pub class: Option<String>,
    /// The last error.
    pub error: Option<String>,
}

/// Topic and key, for output.
#[derive(Clone, Debug, Serialize)]
pub struct LaneText {
    /// The topic.
    pub topic: String,
    /// The ordering key.
    pub key: String,
}

impl From<Lane> for LaneText {
    fn from(Lane { topic, key }: Lane) -> Self {
        Self { topic, key }
    }
}

/// A dead letter, without its record.
#[derive(Clone, Debug, Serialize)]
pub struct DeadRow {
    /// Its id, for redrive and discard.
    pub id: i64,
    /// The consumer or relay that dead-lettered it.
    pub by: String,
    /// Envelope id, or place.
    pub what: String,
    /// Event type, where it could be read.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    /// Topic.
    pub topic: String,
    /// Ordering key, where it could be read.
    pub key: Option<String>,
    /// Its partition, if known.
    pub partition: Option<i32>,
    /// Its offset, if known.
    pub offset: Option<i64>,
    /// Class of the last failure.
    pub class: String,
    /// Why it was given up.
    pub reason: String,
    /// Attempts in all.
    pub attempts: u32,
    /// Its failures and redrives.
    pub history: History,
    /// Its correlation id.
    pub correlation_id: Option<String>,
    /// The trace in which it was written (`traceparent`).
    pub trace: Option<String>,
    /// When it failed first.
    pub first_at: DateTime<Utc>,
    /// When it was given up.
    pub last_at: DateTime<Utc>,
    /// Whether its key is blocked until an operator acts.
    pub holds_key: bool,
    /// How many messages of its key were handled after it was given up.
    pub newer: u64,
    /// Bytes of its payload; none where nothing is left of it.
    pub payload_bytes: Option<i64>,
}

/// An envelope that is not due yet.
#[derive(Clone, Debug, Serialize)]
pub struct ScheduledRow {
    /// The envelope.
    pub id: String,
    /// Event type.
    #[serde(rename = "type")]
    pub kind: String,
    /// Topic.
    pub topic: String,
    /// Ordering key.
    pub key: String,
    /// When it is due.
    pub due_at: DateTime<Utc>,
}

/// An entry of the audit log.
#[derive(Clone, Debug, Serialize)]
pub struct AuditRow {
    /// Number.
    pub id: i64,
    /// When, by the database's clock.
    pub at: DateTime<Utc>,
    /// Who.
    pub actor: String,
    /// Which act, such as `redrive`.
    pub act: String,
    /// The target.
    pub target: String,
    /// Why, in their words.
    pub reason: String,
    /// The outcome.
    pub outcome: String,
}

/// A record formatted for display.
#[derive(Clone, Debug, Serialize)]
pub struct RecordText {
    /// Headers, as text where they are text.
    pub headers: Vec<(String, String)>,
    /// The payload as text, or in base 16 where it is not text.
    pub payload: Option<String>,
}

impl RecordText {
    /// Formats a record.
    pub fn of(record: &RawRecord) -> Self {
        let text = |bytes: &[u8]| match std::str::from_utf8(bytes) {
            Ok(text) => text.to_owned(),
            Err(_) => bytes.iter().map(|byte| format!("{byte:02x}")).collect(),
        };
        Self {
            headers: record.headers.iter().map(|(name, value)| (name.clone(), text(value))).collect(),
            payload: record.payload.as_deref().map(text),
        }
    }
}
