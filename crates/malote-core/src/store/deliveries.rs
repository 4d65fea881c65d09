//! What [`verify`](crate::verify) reads: an outbox page by page, and the inbox rows of its events.

use crate::{
    delivery::inbox::Admission,
    finding::doctor::{Finding, Severity},
    port::{Columns, FromRow, InspectFuture, Unreadable},
    relay::{Ranges, exchange::Row},
};
use chrono::{DateTime, Utc};
use std::time::Duration;

/// Reads for comparing outboxes with inboxes. Each takes bounded time.
pub trait Deliveries {
    /// Returns what the outbox and the inbox cover, and the relay's cursor.
    fn extent(&self) -> InspectFuture<'_, Extent>;
    /// Returns the releases of all consumers, including those that have stopped long ago.
    fn all_releases(&self) -> InspectFuture<'_, Vec<ReleaseRow>>;
    /// Returns the last position among the next `rows` outbox rows after `above`; `None` if there are no more.
    fn outbox_window(&self, above: i64, rows: u32) -> InspectFuture<'_, Option<i64>>;
    /// Returns up to `limit` rows after `above` and up to `last` that were written in the period, by position.
    fn outbox_page(&self, above: i64, last: i64, period: Period, limit: u32) -> InspectFuture<'_, Vec<OutboxEntry>>;
    /// Returns those of these inbox rows that exist.
    fn inbox_entries<'a>(&'a self, consumer: &'a str, rows: &'a [Admission]) -> InspectFuture<'a, Vec<InboxEntry>>;
}

/// A period of time. A missing end is open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Period {
    /// Inclusive.
    pub since: Option<DateTime<Utc>>,
    /// Exclusive.
    pub until: Option<DateTime<Utc>>,
}

/// What a store covers at one moment.
#[derive(Clone, Debug, Default)]
pub struct Extent {
    /// That moment, by the database's clock.
    pub now: DateTime<Utc>,
    /// The position of the oldest outbox row, and when it was written.
    pub first: Option<(i64, DateTime<Utc>)>,
    /// The position of the newest outbox row; 0 if there is none.
    pub last: i64,
    /// The last value of the outbox's sequence.
    pub sequence: i64,
    /// The high position of the relay's stored cursor.
    pub high: i64,
    /// The unpublished positions below it.
    pub gaps: Ranges,
    /// The maximum age of a replayed event, if a process has stored it.
    pub replayable: Option<Duration>,
    /// Inbox rows from before this time were deleted.
    pub inbox_pruned: Option<DateTime<Utc>>,
}

impl Extent {
    /// Compares the outbox's sequence with the relay's cursor, for `doctor`.
    pub fn check_cursor(&self) -> Finding {
        let Self { high, sequence, .. } = self;
        let (grade, says) = match high > sequence {
            true => (
                Severity::Fault,
                format!(
                    "the relay's cursor ({high}) is ahead of the outbox's sequence ({sequence}), as after a restore or a \
                     move by logical replication: new events are not published. Run `malote relay reset`"
                ),
            ),
            false => (Severity::Fine, "not ahead of the outbox's sequence".into()),
        };
        Finding { grade, what: "cursor".into(), says }
    }
}

impl FromRow for Extent {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            now: row.get("now")?,
            first: row.get::<Option<i64>>("first")?.zip(row.get("first_at")?),
            last: row.get("last")?,
            sequence: row.get("sequence")?,
            high: row.get("high")?,
            gaps: row.json::<Vec<(i64, i64)>>("gaps")?.into_iter().collect(),
            replayable: row.get::<Option<u64>>("replayable")?.map(Duration::from_secs),
            inbox_pruned: row.get::<Option<i64>>("inbox_pruned")?.and_then(DateTime::from_timestamp_millis),
        })
    }
}

/// The types that one release of a consumer handles.
#[derive(Clone, Debug)]
pub struct ReleaseRow {
    /// The consumer.
    pub consumer: String,
    /// The types.
    pub types: Vec<String>,
    /// When its first process started.
    pub since: DateTime<Utc>,
    /// The last heartbeat of any of its processes.
    pub seen_at: DateTime<Utc>,
}

impl FromRow for ReleaseRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let (since, seen_at) = (row.get("since")?, row.get("seen_at")?);
        Ok(Self { consumer: row.get("consumer")?, types: row.json("types")?, since, seen_at })
    }
}

/// An outbox row without its payload.
#[derive(Clone, Debug)]
pub struct OutboxEntry {
    /// Its position and its envelope, as the relay reads it.
    pub row: Row,
    /// When it was written.
    pub created_at: DateTime<Utc>,
    /// Whether the relay has dead-lettered it.
    pub refused: bool,
    /// Whether its source is the store's default, which on PostgreSQL changes with the database's name.
    pub has_default_source: bool,
}

impl FromRow for OutboxEntry {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        // another program may have written anything, and such a row must not end the scan
        let created_at = row.get("created_at").unwrap_or_default();
        let (refused, default_source) = (row.get("refused")?, row.get::<String>("source")?);
        let row = Row::from_row(row)?;
        let has_default_source = row.envelope.as_ref().is_ok_and(|envelope| envelope.source == default_source);
        Ok(Self { row, created_at, refused, has_default_source })
    }
}

/// An inbox row.
#[derive(Clone, Debug)]
pub struct InboxEntry {
    /// Its key.
    pub row: Admission,
    /// The event's source; a row without one stands for every source.
    pub source: Option<String>,
    /// One of the states in [`inbox`](crate::inbox).
    pub state: String,
}

impl InboxEntry {
    /// Whether it applies to an event of this source.
    pub fn is_from(&self, source: &str) -> bool {
        self.source.as_ref().is_none_or(|own| own == source)
    }
}

impl FromRow for InboxEntry {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let key = Admission { event_id: row.get("event_id")?, day: row.get("day")? };
        Ok(Self { row: key, source: row.get("source")?, state: row.get("state")? })
    }
}
