//! One outbox row, and what became of it at one consumer.

use super::{CatchUp, Consumer};
use crate::{
    delivery::{
        inbox::{self, Admission, Arrival, Identity},
        positions::{ONLY_FOR, skip_marker},
    },
    event::Envelope,
    store::InboxEntry,
};
use chrono::{DateTime, Utc};
use std::{
    collections::HashMap,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicUsize, Ordering},
    },
};

/// Keys are only shown, and may be as large as an event.
const MAX_KEY_BYTES: usize = 200;

/// What became of an event at a consumer. Of two rows of one event, the one with the later verdict decides.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// The relay has dead-lettered it, so it was never published.
    Refused,
    /// The inbox may have forgotten it.
    TooOld,
    /// It was written before the consumer had a handler for its type.
    BeforeHandler,
    /// A start position or a seek has skipped it.
    Skipped,
    /// It was published, the consumer has passed it, and the inbox has no row for it. Or it is a command that nobody answers.
    Missing,
    /// The inbox or the consumer's progress could not be read, or the event's source may have changed. Or it is a
    /// command that no participant has or expects, or its consumer identifies it by a field of its payload.
    Unknown,
    /// It is not published yet, or may be in the consumer's backlog.
    Pending,
    /// An operator has discarded or erased it, or a participant has closed its dead letter.
    Discarded,
    /// It is a dead letter.
    Dead,
    /// It is parked.
    Parked,
    /// It was handled.
    Handled,
}

impl Verdict {
    /// Whether the consumer was not meant to handle the event.
    pub(super) fn is_excused(self) -> bool {
        matches!(self, Self::BeforeHandler | Self::Skipped)
    }
}

/// How far the relay had come with a row when the verification began.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    Unpublished,
    Published,
    Refused,
}

/// An outbox row, reduced to what the comparison needs.
#[derive(Clone, Debug)]
pub(super) struct Event {
    /// The index of its outbox.
    pub outbox: usize,
    pub position: i64,
    pub identity: Identity,
    pub kind: String,
    pub topic: String,
    pub key: String,
    pub written_at: DateTime<Utc>,
    /// The event's own time. In a replayed copy it is that of the original.
    pub time: DateTime<Utc>,
    /// The consumer that a replay has addressed it to.
    pub only_for: Option<String>,
    /// The topic on which its consumer expects it, if that is another.
    pub expected_on: Option<String>,
    /// The inbox rows that may record it.
    pub rows: Vec<Admission>,
    /// The inbox row that a seek writes instead.
    pub skip_marker: Admission,
    /// For a command, the first participant that was found to have executed it.
    pub executed_by: OnceLock<usize>,
    /// For a command, how many participants neither have nor expect it.
    excused: Arc<AtomicUsize>,
    stage: Stage,
    has_default_source: bool,
}

impl Event {
    pub fn new(
        outbox: usize,
        position: i64,
        written_at: DateTime<Utc>,
        stage: Stage,
        envelope: Envelope,
        has_default_source: bool,
    ) -> Self {
        let (identity, mut rows) = (Identity::of(&envelope), Arrival::of(&envelope).places());
        // the row under the day of its time is for release 0.1.0, and does not follow changes of state: it comes last
        if let [_, dated, own] = &mut rows[..] {
            std::mem::swap(dated, own);
        }
        let skip_marker = skip_marker(&envelope);
        let Envelope { kind, topic, key, time, headers, .. } = envelope;
        let key = key[..key.floor_char_boundary(MAX_KEY_BYTES)].to_owned();
        let only_for = headers.into_iter().find(|(name, _)| name == ONLY_FOR).map(|(_, consumer)| consumer);
        Self {
            outbox,
            position,
            identity,
            kind,
            topic,
            key,
            written_at,
            time,
            only_for,
            expected_on: None,
            rows,
            skip_marker,
            executed_by: OnceLock::new(),
            excused: Arc::default(),
            stage,
            has_default_source,
        }
    }

    /// This event, for a consumer that expects it on `topic`.
    pub fn misrouted(&self, topic: &str) -> Self {
        Self { expected_on: Some(topic.to_owned()), ..self.clone() }
    }

    pub fn is_for(&self, consumer: &Consumer) -> bool {
        self.only_for.as_ref().is_none_or(|name| *name == consumer.name) && consumer.receives(&self.kind, &self.topic)
    }

    /// Records that a consumer neither has nor expects it. That is final, so it happens once for each consumer.
    pub fn excuse(&self, consumer: &Consumer) {
        if consumer.may_have_executed(&self.kind) && self.time.min(self.written_at) >= consumer.horizon {
            self.excused.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Whether it is a command from which all its participants are excused, although it needs one.
    pub fn is_unclaimed(&self, consumers: &[Consumer]) -> bool {
        let excused = self.excused.load(Ordering::Relaxed);
        excused > 0 && excused == consumers.iter().filter(|consumer| consumer.may_have_executed(&self.kind)).count()
    }

    /// Its state in an inbox, if it has a row there.
    pub fn find(&self, inbox: &HashMap<Admission, InboxEntry>) -> Option<Verdict> {
        // a topic's format replaces the source of an event that also has its ID in a header
        let is_own = |entry: &&InboxEntry| {
            entry.is_from(&self.identity.source) || entry.is_from(&crate::event::format::topic_source(&self.topic))
        };
        let entry = self.rows.iter().filter_map(|row| inbox.get(row)).find(is_own)?;
        Some(match entry.state.as_str() {
            inbox::PARKED => Verdict::Parked,
            inbox::DEAD => Verdict::Dead,
            inbox::DISCARDED => Verdict::Discarded,
            _ => Verdict::Handled,
        })
    }

    /// Whether an event that [`Self::find`] misses may have been published with another default source. A replay would
    /// then repeat its effects.
    pub fn may_have_former_source(&self, inbox: &HashMap<Admission, InboxEntry>) -> bool {
        self.has_default_source && self.rows.iter().any(|row| inbox.contains_key(row))
    }

    /// Explains why a consumer's inbox has no row for it. `catch_up` must be from before the inbox was read.
    pub fn explain_absence(&self, consumer: &Consumer, catch_up: CatchUp) -> Verdict {
        match (self.stage, catch_up) {
            (Stage::Refused, _) => Verdict::Refused,
            _ if self.only_for.is_none() && consumer.starts_after(&self.kind, &self.topic, self.time) => {
                Verdict::Skipped
            }
            (Stage::Unpublished, _) | (_, CatchUp::Behind) => Verdict::Pending,
            (_, CatchUp::Unknown) => Verdict::Unknown,
            _ if consumer.identified_by_payload.contains(&self.topic) => Verdict::Unknown,
            _ if self.time < consumer.horizon => Verdict::TooOld,
            // on the right topic, a later handler could still have read it
            _ if self.expected_on.is_some() && self.topic == self.kind => Verdict::Missing,
            _ if consumer.took_over_after(&self.kind, self.time) => Verdict::Skipped,
            _ if consumer.lacked_handler(&self.kind, &self.topic, self.written_at) => Verdict::BeforeHandler,
            _ => Verdict::Missing,
        }
    }
}
