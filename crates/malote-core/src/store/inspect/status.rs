//! The status of a store.

use crate::{
    port::LeaderProcess,
    saga::{SagaCount, SagaVersion},
};
use serde::Serialize;
use uuid::Uuid;

/// The status of a store. Counts are capped so that the query time stays bounded: a count above [`Status::COUNTED`]
/// means "more than that".
#[derive(Clone, Debug, Default, Serialize)]
pub struct Status {
    /// The outbox.
    pub outbox: OutboxStatus,
    /// Its relays.
    pub relays: Vec<RelayStatus>,
    /// The consumers with parked messages or dead letters.
    pub consumers: Vec<ConsumerStatus>,
    /// Dead letters of relays.
    pub relay_dead: u64,
    /// Sagas by definition, version and status.
    pub sagas: Vec<SagaCount>,
    /// The saga versions announced by processes, and when.
    pub saga_versions: Vec<SagaVersion>,
    /// Acts on sagas that no coordinator has dealt with.
    pub open_acts: u64,
    /// Envelopes that are not due yet.
    pub scheduled: u64,
    /// By how long the oldest due one is late, in seconds; none when none is late.
    pub scheduled_late_seconds: Option<f64>,
    /// The oldest transaction or snapshot that is open in the database.
    pub oldest_transaction: Option<Holder>,
    /// Size of SQLite's write-ahead log, in bytes.
    pub wal_bytes: Option<u64>,
    /// The version of malote's tables, and the one that this library knows.
    pub tables: (i64, i64),
}

impl Status {
    /// Rows of one kind are counted up to here.
    pub const COUNTED: u64 = 100_000;
}

/// The status of the outbox.
#[derive(Clone, Debug, Default, Serialize)]
pub struct OutboxStatus {
    /// Rows that are visible and not published; above 100,000 an estimate by positions.
    pub pending: u64,
    /// Age of the oldest of them, in seconds, from when it was written.
    pub oldest_seconds: Option<f64>,
    /// The last position that was handed out.
    pub last: i64,
    /// Unfilled positions below the cursor.
    pub gaps: u64,
    /// The event type and key of the oldest pending row.
    pub oldest: Option<(String, String)>,
}

/// A relay's lease and cursor.
#[derive(Clone, Debug, Serialize)]
pub struct RelayStatus {
    /// Its name.
    pub name: String,
    /// The leader's [`ProcessId`](crate::ProcessId).
    pub incarnation: Option<Uuid>,
    /// Grows with each change of the leader.
    pub epoch: i64,
    /// For how long the lease is still held, in seconds; `None` if it is free.
    pub lease_seconds: Option<f64>,
    /// The highest position read.
    pub high: i64,
    /// Positions below it that are open.
    pub gaps: u64,
}

/// The current or last relay process of an adopted table.
#[derive(Clone, Debug, PartialEq)]
pub struct TableRelay {
    /// `SCHEMA.TABLE`.
    pub table: String,
    /// The process.
    pub process: LeaderProcess,
    /// Whether it is still running and has reported recently.
    pub leads: bool,
}

/// The parked messages and dead letters of one consumer.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ConsumerStatus {
    /// Its name.
    pub name: String,
    /// Keys of which something is parked.
    pub parked_keys: u64,
    /// Messages that are parked, those behind a head included.
    pub parked_messages: u64,
    /// Keys that are blocked until an operator acts.
    pub held_keys: u64,
    /// Age of the oldest parked message, in seconds.
    pub oldest_parked_seconds: Option<f64>,
    /// Dead letters.
    pub dead: u64,
}

/// Messages that wait for a process with a handler for their type.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct UnhandledType {
    /// Their consumer.
    pub consumer: String,
    /// The type.
    #[serde(rename = "type")]
    pub kind: String,
    /// How many keys wait for it.
    pub keys: u64,
    /// For how long the first of them has, in seconds.
    pub oldest_seconds: f64,
}

/// Overdue and late flows that begin with one event type.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct FlowStatus {
    /// The service that begins them, and expects their end.
    pub consumer: String,
    /// The type of their first event.
    #[serde(rename = "type")]
    pub kind: String,
    /// How many have not ended in their time.
    pub stuck: u64,
    /// How long ago the oldest of them began, in seconds.
    pub oldest_seconds: Option<f64>,
    /// How many ended within the last day, but later than they had to.
    pub late: u64,
}

/// A transaction or slot that keeps old row versions alive.
#[derive(Clone, Debug, Serialize)]
pub struct Holder {
    /// How long it has been open, in seconds.
    pub seconds: f64,
    /// A process id, a prepared transaction's name, a replication slot.
    pub who: String,
}
