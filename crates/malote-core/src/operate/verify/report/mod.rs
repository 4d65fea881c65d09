//! The result of a verification.

mod notes;
mod tally;

pub(super) use tally::Tally;

use super::Verdict;
use crate::store::{Extent, Period};
use chrono::{DateTime, Utc};
use serde::Serialize;
use uuid::Uuid;

/// The result of a verification.
#[derive(Clone, Debug, Serialize)]
pub struct Report {
    /// The result in one word.
    pub outcome: Outcome,
    /// The counts of all routes together.
    pub total: Counts,
    /// The outboxes that were read.
    pub outboxes: Vec<OutboxSummary>,
    /// The counts for each service and consumer.
    pub routes: Vec<Route>,
    /// The first of the missing events.
    pub missing: Vec<MissingEvent>,
    /// The replays that deliver all missing events.
    pub repairs: Vec<Repair>,
    /// Events that probably miss a consumer through a mistake in the routing. [`Self::unknown`] or a note names it.
    pub unmatched: u64,
    /// Other events that are neither declared nor consumed.
    pub undeclared: u64,
    /// What could not be read.
    pub unknown: Vec<Unknown>,
    /// What else was not compared, or needs explaining.
    pub notes: Vec<String>,
}

/// The result in one word. The first that applies counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Outcome {
    /// Events are missing.
    Missing,
    /// Two consumers have executed the same command of a saga.
    Repeated,
    /// Something could not be read.
    Unknown,
    /// Events may still arrive.
    Pending,
    /// Every event that was compared has arrived.
    Complete,
}

/// The number of events with each [`Verdict`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[allow(missing_docs, reason = "each is named after its verdict")]
pub struct Counts {
    pub handled: u64,
    pub parked: u64,
    pub dead: u64,
    pub discarded: u64,
    pub pending: u64,
    pub missing: u64,
    pub unknown: u64,
    pub refused: u64,
    pub before_handler: u64,
    pub too_old: u64,
    pub skipped: u64,
}

impl Counts {
    fn add(&mut self, verdict: Verdict) {
        *match verdict {
            Verdict::Handled => &mut self.handled,
            Verdict::Parked => &mut self.parked,
            Verdict::Dead => &mut self.dead,
            Verdict::Discarded => &mut self.discarded,
            Verdict::Pending => &mut self.pending,
            Verdict::Missing => &mut self.missing,
            Verdict::Unknown => &mut self.unknown,
            Verdict::Refused => &mut self.refused,
            Verdict::BeforeHandler => &mut self.before_handler,
            Verdict::TooOld => &mut self.too_old,
            Verdict::Skipped => &mut self.skipped,
        } += 1;
    }

    /// Those that have an inbox row.
    pub fn arrived(&self) -> u64 {
        self.handled + self.parked + self.dead + self.discarded
    }

    /// Those without a column of their own in tables. [`Report::notes`] and [`Report::unknown`] explain them.
    pub fn other(&self) -> u64 {
        self.discarded + self.unknown + self.refused + self.before_handler + self.too_old + self.skipped
    }
}

/// The part of an outbox that was read.
#[derive(Clone, Debug, Serialize)]
pub struct OutboxSummary {
    /// Its service.
    pub service: String,
    /// The start of the period that it covers; `None` if that is the outbox's first event ever.
    pub since: Option<DateTime<Utc>>,
    /// The end of that period.
    pub until: DateTime<Utc>,
    /// Whether the requested period starts earlier, among rows that were deleted.
    pub truncated: bool,
    /// The rows in the period.
    pub rows: u64,
    /// Rows that no known consumer handles.
    pub without_consumer: u64,
    /// Rows that are invalid, or whose event id is in their payload.
    pub unidentified: u64,
}

impl OutboxSummary {
    pub(super) fn new(service: &str, extent: &Extent, period: Period) -> Self {
        let kept_since = match extent.first {
            Some((position, at)) => (position > 1).then_some(at),
            None => (extent.sequence > 0).then_some(extent.now),
        };
        let until = period.until.map_or(extent.now, |until| until.min(extent.now));
        Self {
            service: service.to_owned(),
            since: period.since.max(kept_since).map(|since| since.min(until)),
            until,
            truncated: kept_since > period.since,
            rows: 0,
            without_consumer: 0,
            unidentified: 0,
        }
    }
}

/// The events of one service for one consumer.
#[derive(Clone, Debug, Serialize)]
pub struct Route {
    /// The publishing service.
    pub service: String,
    /// The consumer.
    pub consumer: String,
    /// The start of the period that was compared, limited by what the outbox and the inbox keep.
    pub since: Option<DateTime<Utc>>,
    /// What became of the events.
    #[serde(flatten)]
    pub counts: Counts,
}

/// An event that a consumer has lost.
#[derive(Clone, Debug, Serialize)]
pub struct MissingEvent {
    /// The publishing service.
    pub service: String,
    /// The consumer.
    pub consumer: String,
    /// Its position in the outbox.
    pub seq: i64,
    /// Its id.
    pub id: Uuid,
    /// Its source.
    pub source: String,
    /// Its type.
    #[serde(rename = "type")]
    pub kind: String,
    /// Its topic.
    pub topic: String,
    /// Its key, shortened if it is long.
    pub key: String,
    /// When it was written.
    pub created_at: DateTime<Utc>,
}

/// A replay that delivers the missing events of one topic to one consumer, in their order. It also sends the events
/// between them, which the consumer deduplicates.
#[derive(Clone, Debug, Serialize)]
pub struct Repair {
    /// The publishing service.
    pub service: String,
    /// The consumer.
    pub consumer: String,
    /// The topic.
    pub topic: String,
    /// The topic to replay to, if the consumer reads another.
    pub to_topic: Option<String>,
    /// The type, if all missing events have the same.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    /// How many events are missing.
    pub events: u64,
    /// The start of the period to replay.
    pub since: DateTime<Utc>,
    /// Its end, exclusive.
    pub until: DateTime<Utc>,
    /// A limit of rows that is high enough.
    #[serde(skip)]
    pub most: u64,
    /// Whether the events are too old for a plain replay, although this consumer's inbox still covers them.
    #[serde(skip)]
    pub although_forgotten: bool,
    /// The command line. The caller fills it in, since it knows how to reach the database.
    pub command: String,
}

/// Something that could not be read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Unknown {
    /// The service or consumer that it concerns, or `transport`.
    pub name: String,
    /// Why.
    pub reason: String,
}
