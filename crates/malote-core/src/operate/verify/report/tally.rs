//! Adds up verdicts, and derives the repairs.

use super::{Counts, MissingEvent, OutboxSummary, Outcome, Repair, Report, Route, Unknown, notes};
use crate::{
    operate::verify::{Consumer, Verdict, event::Event},
    store::Extent,
};
use chrono::{DateTime, SubsecRound as _, TimeDelta, Utc};
use std::collections::BTreeMap;

/// The default limit of `malote replay`.
const REPLAY_ROWS: u64 = 1_000;
/// How long a printed replay stays valid while its events age.
const TIME_TO_REPAIR: TimeDelta = TimeDelta::hours(1);

/// The verdicts so far. Outboxes and consumers are indexes.
pub(in crate::operate::verify) struct Tally {
    total: Counts,
    routes: BTreeMap<(usize, usize), Counts>,
    /// By outbox, consumer and topic: order holds within a topic, so one replay must cover all its types.
    losses: BTreeMap<(usize, usize, Topics), Loss>,
    /// The first missing events, by outbox, position and consumer.
    listed: BTreeMap<(usize, i64, usize), MissingEvent>,
    max_listed: usize,
    /// If they are collected, the position, consumer and verdict of each event that is not final.
    pub unsettled: Option<Vec<(i64, usize, Verdict)>>,
}

/// The topic of an event, and the one on which its consumer expects it, if that is another.
type Topics = (String, Option<String>);

struct Loss {
    events: u64,
    kind: Option<String>,
    first: DateTime<Utc>,
    last: DateTime<Utc>,
    /// The earliest event time, which is what a replay checks.
    oldest: DateTime<Utc>,
}

impl Tally {
    pub fn new(max_listed: usize) -> Self {
        let (total, routes, losses, listed) = Default::default();
        Self { total, routes, losses, listed, max_listed, unsettled: None }
    }

    pub fn add(&mut self, event: &Event, consumer: usize, verdict: Verdict) {
        self.count(event, consumer, verdict);
        if verdict == Verdict::Missing {
            self.add_loss(event, consumer);
            self.list(event, consumer);
        }
    }

    /// Counts a command that its consumer has stored, and does not answer. A replay would be a duplicate.
    pub fn add_unanswered(&mut self, event: &Event, consumer: usize) {
        self.count(event, consumer, Verdict::Missing);
        self.list(event, consumer);
    }

    fn count(&mut self, event: &Event, consumer: usize, verdict: Verdict) {
        if let Some(unsettled) = &mut self.unsettled
            && matches!(verdict, Verdict::Pending | Verdict::Parked | Verdict::Missing | Verdict::Unknown)
        {
            unsettled.push((event.position, consumer, verdict));
        }
        self.total.add(verdict);
        self.routes.entry((event.outbox, consumer)).or_default().add(verdict);
    }

    fn add_loss(&mut self, event: &Event, consumer: usize) {
        let at = event.written_at;
        let new = || Loss { events: 0, kind: Some(event.kind.clone()), first: at, last: at, oldest: at };
        let topics = (event.topic.clone(), event.expected_on.clone());
        let loss = self.losses.entry((event.outbox, consumer, topics)).or_insert_with(new);
        loss.events += 1;
        loss.kind.take_if(|kind| *kind != event.kind);
        (loss.first, loss.last) = (loss.first.min(at), loss.last.max(at));
        loss.oldest = loss.oldest.min(at).min(event.time);
    }

    fn list(&mut self, event: &Event, consumer: usize) {
        let missing = MissingEvent {
            service: String::new(),
            consumer: String::new(),
            seq: event.position,
            id: event.identity.id,
            source: event.identity.source.clone(),
            kind: event.kind.clone(),
            topic: event.topic.clone(),
            key: event.key.clone(),
            created_at: event.written_at,
        };
        self.listed.insert((event.outbox, event.position, consumer), missing);
        if self.listed.len() > self.max_listed {
            self.listed.pop_last();
        }
    }

    pub fn report(
        self,
        consumers: &[Consumer],
        outboxes: Vec<(Extent, OutboxSummary)>,
        mut unknown: Vec<Unknown>,
        other_notes: Vec<String>,
    ) -> Report {
        let names =
            |outbox: usize, consumer: usize| (outboxes[outbox].1.service.clone(), consumers[consumer].name.clone());
        let route = |((outbox, index), counts): ((usize, usize), Counts)| {
            let (service, consumer) = names(outbox, index);
            let horizon = (counts.too_old > 0).then_some(consumers[index].horizon);
            Route { service, consumer, since: outboxes[outbox].1.since.max(horizon), counts }
        };
        let listed = |((outbox, _, consumer), event): ((usize, i64, usize), MissingEvent)| {
            let (service, consumer) = names(outbox, consumer);
            MissingEvent { service, consumer, ..event }
        };
        let repair = |((outbox, consumer, topics), loss): ((usize, usize, Topics), Loss)| {
            loss.repair(&outboxes[outbox], &consumers[consumer].name, topics)
        };
        let routes: Vec<_> = self.routes.into_iter().map(route).collect();
        let missing = self.listed.into_iter().map(listed).collect();
        let repairs = self.losses.into_iter().map(repair).collect();
        notes::add_unknown(&mut unknown, consumers, &outboxes, &routes);
        let notes = [notes::of(&outboxes, &routes), other_notes].concat();
        let outcome = match self.total {
            Counts { missing: 1.., .. } => Outcome::Missing,
            total if total.unknown > 0 || !unknown.is_empty() => Outcome::Unknown,
            Counts { pending: 1.., .. } => Outcome::Pending,
            _ => Outcome::Complete,
        };
        let outboxes = outboxes.into_iter().map(|(_, summary)| summary).collect();
        Report {
            outcome,
            total: self.total,
            outboxes,
            routes,
            missing,
            repairs,
            unmatched: 0,
            undeclared: 0,
            unknown,
            notes,
        }
    }
}

impl Loss {
    fn repair(self, (extent, summary): &(Extent, OutboxSummary), consumer: &str, (topic, to_topic): Topics) -> Repair {
        let later = |at: DateTime<Utc>, delta| at.checked_add_signed(delta).unwrap_or(at);
        Repair {
            service: summary.service.clone(),
            consumer: consumer.to_owned(),
            topic,
            to_topic,
            kind: self.kind,
            events: self.events,
            // SQLite stores milliseconds
            since: self.first.trunc_subsecs(3),
            until: later(self.last.trunc_subsecs(3), TimeDelta::milliseconds(1)),
            // with room for rows that the rounding adds
            most: (summary.rows + REPLAY_ROWS / 2).next_multiple_of(REPLAY_ROWS),
            although_forgotten: self.oldest < later(extent.replayable_since(), TIME_TO_REPAIR),
            command: String::new(),
        }
    }
}
