//! A verification in progress. Its memory does not grow with the number of rows.
//!
//! ```text
//!   outbox page ──▶ plan ──▶ a lookup per consumer ──▶ record ──▶ counted, or kept as absent ──▶ finish
//!                                    ▲                                           │
//!                                    └───────────────── pending ◀────────────────┘
//! ```

use super::{
    CatchUp, Consumer, RoutingCheck, Verdict,
    event::{Event, Stage},
    report::{OutboxSummary, Outcome, Report, Tally, Unknown},
};
use crate::{
    delivery::inbox::{Admission, Identity},
    event::{Envelope, EventType},
    store::{Extent, InboxEntry, OutboxEntry, Period},
    text::count,
};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap, hash_map::Entry},
    sync::Arc,
};

/// How many absent events are kept, to look them up again and to recognise their copies. Further ones are only counted.
pub(super) const MAX_ABSENT: usize = if cfg!(test) { 200 } else { 50_000 };

/// Compares outboxes with inboxes, a page at a time.
pub struct Comparison<'a> {
    routing: RoutingCheck<'a>,
    consumers: Vec<Consumer>,
    outboxes: Vec<(Extent, OutboxSummary)>,
    absent: HashMap<(usize, Identity), Absent>,
    /// The current page's events that `absent` has no room for, by consumer. A command's verdict needs all its lookups.
    overflow: Vec<(usize, Absent)>,
    /// By outbox, the types of the commands that no participant has or expects.
    unclaimed: BTreeMap<usize, BTreeSet<String>>,
    /// The outboxes whose default source seems to have changed.
    renamed: BTreeSet<usize>,
    /// How many commands of a type two consumers have both executed.
    repeated: BTreeMap<(String, usize, usize), u64>,
    tally: Tally,
}

/// An event that a consumer's inbox lacks.
struct Absent {
    /// Its first row, from which a repair starts.
    first: Arc<Event>,
    /// The row that decides its verdict: the first, or a copy.
    deciding: Arc<Event>,
    verdict: Verdict,
}

/// Events to look up in one consumer's inbox.
pub struct Lookup {
    /// The consumer's index in [`Comparison::consumers`].
    pub consumer: usize,
    events: Vec<Arc<Event>>,
    /// Commands that it is no longer expected to have, but may have executed.
    moved: Vec<Arc<Event>>,
}

impl Lookup {
    /// The topics of its events that the consumer reads.
    pub fn topics(&self) -> BTreeSet<&str> {
        self.events.iter().filter(|event| event.expected_on.is_none()).map(|event| &*event.topic).collect()
    }

    /// The inbox rows to read.
    pub fn rows(&self) -> Vec<Admission> {
        self.events
            .iter()
            .chain(&self.moved)
            .flat_map(|event| event.rows.iter().chain([&event.skip_marker]))
            .copied()
            .collect()
    }
}

impl<'a> Comparison<'a> {
    /// Starts a comparison that lists up to `listed` missing events.
    pub fn new(consumers: Vec<Consumer>, listed: usize) -> Self {
        Self {
            routing: RoutingCheck::default(),
            consumers,
            outboxes: Vec::new(),
            absent: HashMap::new(),
            overflow: Vec::new(),
            unclaimed: BTreeMap::new(),
            renamed: BTreeSet::new(),
            repeated: BTreeMap::new(),
            tally: Tally::new(listed),
        }
    }

    /// Also reports events that miss a consumer through a mistake in the routing.
    pub fn with_routing(self, routing: RoutingCheck<'a>) -> Self {
        Self { routing, ..self }
    }

    /// Collects the events for [`Self::take_unsettled`].
    pub fn with_unsettled(mut self) -> Self {
        self.tally.unsettled = Some(Vec::new());
        self
    }

    /// Returns the position, consumer and verdict of each event since the last call that may still be handled.
    pub fn take_unsettled(&mut self) -> Vec<(i64, usize, Verdict)> {
        self.count_all_absent();
        self.tally.unsettled.as_mut().map(std::mem::take).unwrap_or_default()
    }

    /// The consumers.
    pub fn consumers(&self) -> &[Consumer] {
        &self.consumers
    }

    /// Adds an outbox and returns its index. `extent` must be from before any consumer's progress is measured.
    pub fn add_outbox(&mut self, service: &str, extent: &Extent, period: Period) -> usize {
        self.outboxes.push((extent.clone(), OutboxSummary::new(service, extent, period)));
        self.outboxes.len() - 1
    }

    /// Takes the next page of an outbox, and returns what to look up.
    pub fn plan(&mut self, outbox: usize, page: Vec<OutboxEntry>) -> Vec<Lookup> {
        self.count_overflow();
        let mut lookups: Vec<_> = (0..self.consumers.len())
            .map(|consumer| Lookup { consumer, events: Vec::new(), moved: Vec::new() })
            .collect();
        for entry in page {
            let Some(event) = self.read(outbox, entry) else { continue };
            let mut has_consumer = self.consumers.iter().any(|consumer| event.is_for(consumer));
            let kind = EventType { name: event.kind.clone(), topic: event.topic.clone() };
            let misrouted = match event.only_for {
                None => self.routing.add(&self.outboxes[outbox].1.service, kind, has_consumer),
                Some(_) => &[],
            };
            for (consumer, lookup) in self.consumers.iter().zip(&mut lookups) {
                let event = match misrouted.iter().find(|(name, _)| *name == consumer.name) {
                    Some((_, topic)) => Arc::new(event.misrouted(topic)),
                    None if event.is_for(consumer) => event.clone(),
                    None if consumer.may_have_executed(&event.kind) => {
                        lookup.moved.push(event.clone());
                        continue;
                    }
                    None => continue,
                };
                has_consumer = true;
                match consumer.store {
                    None => self.tally.add(&event, lookup.consumer, Verdict::Unknown),
                    _ if event.written_at < consumer.horizon => {
                        self.tally.add(&event, lookup.consumer, Verdict::TooOld)
                    }
                    _ => lookup.events.push(event),
                }
            }
            self.outboxes[outbox].1.without_consumer += u64::from(!has_consumer);
        }
        lookups.retain(|lookup| !lookup.events.is_empty() || !lookup.moved.is_empty());
        lookups
    }

    /// Counts a row. Returns its event, unless the row does not identify one.
    fn read(&mut self, outbox: usize, entry: OutboxEntry) -> Option<Arc<Event>> {
        let OutboxEntry { row, created_at, refused, has_default_source } = entry;
        let (extent, summary) = self.outboxes.get_mut(outbox)?;
        summary.rows += 1;
        let Some(envelope) = row.envelope.ok().filter(|envelope| !is_structured(envelope)) else {
            summary.unidentified += 1;
            return None;
        };
        let stage = match row.seq <= extent.high && !extent.gaps.contains(row.seq) {
            _ if refused => Stage::Refused,
            true => Stage::Published,
            false => Stage::Unpublished,
        };
        Some(Arc::new(Event::new(outbox, row.seq, created_at, stage, envelope, has_default_source)))
    }

    /// Records the result of a lookup. `catch_up` gives the consumer's progress on a topic, as measured before `inbox`
    /// was read.
    pub fn record(&mut self, lookup: Lookup, inbox: Vec<InboxEntry>, catch_up: impl Fn(&str) -> CatchUp) {
        let inbox: HashMap<_, _> = inbox.into_iter().map(|entry| (entry.row, entry)).collect();
        self.record_executions(&lookup, &inbox);
        for event in lookup.moved.iter().filter(|event| event.find(&inbox).is_none()) {
            event.excuse(&self.consumers[lookup.consumer]);
        }
        for event in lookup.events {
            match event.find(&inbox) {
                Some(verdict) => self.record_found(&event, lookup.consumer, verdict),
                None => {
                    // a misrouted event is in no backlog, and no backlog ends in an answer without a handler
                    let is_lost = event.expected_on.is_some() || self.is_unanswered(&event, lookup.consumer);
                    let progress = if is_lost { CatchUp::Done } else { catch_up(&event.topic) };
                    let mut verdict = event.explain_absence(&self.consumers[lookup.consumer], progress);
                    // after a seek back or a replay, it is pending again
                    if verdict != Verdict::Pending
                        && inbox.get(&event.skip_marker).is_some_and(|row| row.is_from(&event.identity.source))
                    {
                        verdict = Verdict::Skipped;
                    }
                    if verdict == Verdict::Missing && event.may_have_former_source(&inbox) {
                        self.renamed.insert(event.outbox);
                        verdict = Verdict::Unknown;
                    }
                    if verdict.is_excused() {
                        event.excuse(&self.consumers[lookup.consumer]);
                    }
                    self.record_absent(event, lookup.consumer, verdict);
                }
            }
        }
    }

    /// Records a lookup whose inbox could not be read.
    pub fn record_unreadable(&mut self, lookup: Lookup) {
        for event in lookup.events {
            let verdict = event.explain_absence(&self.consumers[lookup.consumer], CatchUp::Unknown);
            self.record_absent(event, lookup.consumer, verdict);
        }
    }

    fn record_executions(&mut self, lookup: &Lookup, inbox: &HashMap<Admission, InboxEntry>) {
        let (consumer, commands) = (lookup.consumer, &self.consumers[lookup.consumer].commands);
        // an addressed copy is counted with its original
        for event in lookup.events.iter().chain(&lookup.moved).filter(|event| event.only_for.is_none()) {
            if commands.contains(&event.kind) && event.find(inbox) == Some(Verdict::Handled) {
                let first = *event.executed_by.get_or_init(|| consumer);
                if first != consumer {
                    *self
                        .repeated
                        .entry((event.kind.clone(), first.min(consumer), first.max(consumer)))
                        .or_default() += 1;
                }
            }
        }
    }

    fn record_found(&mut self, event: &Event, consumer: usize, verdict: Verdict) {
        let was_absent = !self.absent.is_empty() && self.absent.remove(&(consumer, event.identity.clone())).is_some();
        // an addressed copy was counted with its original
        if was_absent || event.only_for.is_none() {
            match verdict {
                Verdict::Parked | Verdict::Dead if self.is_unanswered(event, consumer) => {
                    self.tally.add_unanswered(event, consumer);
                }
                _ => self.tally.add(event, consumer, verdict),
            }
        }
    }

    fn is_unanswered(&self, event: &Event, consumer: usize) -> bool {
        self.consumers[consumer].unanswered.contains(&event.kind)
    }

    fn record_absent(&mut self, event: Arc<Event>, consumer: usize, verdict: Verdict) {
        let is_full = self.absent.len() >= MAX_ABSENT;
        match self.absent.entry((consumer, event.identity.clone())) {
            Entry::Occupied(mut known) => {
                let known = known.get_mut();
                if Arc::ptr_eq(&known.deciding, &event) || verdict >= known.verdict {
                    (known.deciding, known.verdict) = (event, verdict);
                }
            }
            Entry::Vacant(_) if is_full => {
                self.overflow.push((consumer, Absent { first: event.clone(), deciding: event, verdict }));
            }
            Entry::Vacant(new) => _ = new.insert(Absent { first: event.clone(), deciding: event, verdict }),
        }
    }

    fn count_all_absent(&mut self) {
        self.count_overflow();
        for ((consumer, _), absent) in std::mem::take(&mut self.absent) {
            self.count_absent(consumer, absent);
        }
    }

    fn count_overflow(&mut self) {
        for (consumer, absent) in std::mem::take(&mut self.overflow) {
            self.count_absent(consumer, absent);
        }
    }

    fn count_absent(&mut self, consumer: usize, Absent { first, deciding, mut verdict }: Absent) {
        if verdict.is_excused()
            && self.consumers[consumer].may_have_executed(&first.kind)
            && deciding.is_unclaimed(&self.consumers)
        {
            // not missing: it may have had its effect, which a replay would repeat
            verdict = Verdict::Unknown;
            self.unclaimed.entry(first.outbox).or_default().insert(first.kind.clone());
        }
        self.tally.add(&first, consumer, verdict);
    }

    /// Returns the pending events, to look them up again, at most `size` per lookup.
    pub fn pending(&self, size: usize) -> Vec<Lookup> {
        let mut by_consumer = vec![Vec::new(); self.consumers.len()];
        for ((consumer, _), absent) in self.absent.iter().filter(|(_, absent)| absent.verdict == Verdict::Pending) {
            by_consumer[*consumer].push(absent.deciding.clone());
        }
        let lookups = by_consumer.iter().enumerate().flat_map(|(consumer, events)| {
            events.chunks(size.max(1)).map(move |events| Lookup {
                consumer,
                events: events.to_vec(),
                moved: Vec::new(),
            })
        });
        lookups.collect()
    }

    /// Ends the comparison. `unknown` is what could not be read, and `notes` what else was not compared.
    pub fn finish(mut self, mut unknown: Vec<Unknown>, notes: Vec<String>) -> Report {
        self.count_all_absent();
        for (outbox, kinds) in self.unclaimed {
            let kinds = Vec::from_iter(kinds).join(", ");
            let reason = format!(
                "it sent commands that no listed participant has executed ({kinds}): a restore has lost them, a seek has \
                 skipped them, or their participant's database is not listed. Reconcile their sagas, or list it in malote.toml"
            );
            unknown.push(Unknown { name: self.outboxes[outbox].1.service.clone(), reason });
        }
        let reason = "rows without a source have their ids in an inbox under another source, as after a change of the \
                      database's name. A replay that includes them repeats their effects";
        let renamed = self.renamed.iter().map(|outbox| self.outboxes[*outbox].1.service.clone());
        unknown.extend(renamed.map(|name| Unknown { name, reason: reason.into() }));
        let mut report = self.tally.report(&self.consumers, self.outboxes, unknown, notes);
        self.routing.complete(&mut report);
        for ((kind, one, other), commands) in self.repeated {
            let (one, other) = (&self.consumers[one].name, &self.consumers[other].name);
            let commands = count(commands, "command");
            report
                .notes
                .push(format!("Both {one} and {other} have executed {kind} ({commands}). Check their effects."));
            if report.outcome != Outcome::Missing {
                report.outcome = Outcome::Repeated;
            }
        }
        report
    }
}

/// Whether consumers take the event's ID from its payload, which a verification does not read.
pub fn is_structured(envelope: &Envelope) -> bool {
    envelope.content_type.to_ascii_lowercase().contains("application/cloudevents")
}
