//! The sentences of a report. Whatever was not compared gets one.

use super::{OutboxSummary, Outcome, Report, Route, Unknown};
use crate::{operate::verify::Consumer, store::Extent};
use chrono::{DateTime, SecondsFormat, Utc};

impl Report {
    /// The result in one sentence.
    pub fn headline(&self) -> String {
        let are = |n| if n == 1 { "1 event is".to_owned() } else { format!("{n} events are") };
        let unhandled = self.undeclared + self.total.before_handler + self.total.skipped;
        match (self.outcome, self.total.arrived()) {
            (Outcome::Missing, _) => format!("{} missing.", are(self.total.missing)),
            (Outcome::Repeated, _) => "Two services have executed the same commands.".into(),
            _ if self.unmatched > 0 => {
                format!("{} may be missing through a mistake in the routing.", events(self.unmatched))
            }
            (Outcome::Unknown, _) => "Whether events are missing is unknown: not everything could be read.".into(),
            (Outcome::Pending, _) => format!(
                "{} pending: not published yet, or possibly in a backlog. No other event is missing.",
                are(self.total.pending)
            ),
            (Outcome::Complete, _) if unhandled > 0 => {
                format!("{} not handled, as the notes explain. No other event is missing.", are(unhandled))
            }
            (Outcome::Complete, 0) => "There were no events to compare.".into(),
            (Outcome::Complete, 1) => "Nothing is missing: 1 delivery was checked.".into(),
            (Outcome::Complete, n) => format!("Nothing is missing: {n} deliveries were checked."),
        }
    }
}

/// Adds the consumers that have events to check and no store, unless `unknown` has their error already.
pub(super) fn add_unknown(
    unknown: &mut Vec<Unknown>,
    consumers: &[Consumer],
    outboxes: &[(Extent, OutboxSummary)],
    routes: &[Route],
) {
    for Consumer { name, .. } in consumers.iter().filter(|consumer| consumer.store.is_none()) {
        if routes.iter().any(|route| route.consumer == *name) && !unknown.iter().any(|known| known.name == *name) {
            let reason = "its store is not configured, so its inbox cannot be read".into();
            unknown.push(Unknown { name: name.clone(), reason });
        }
    }
    for (_, summary) in outboxes.iter().filter(|(_, summary)| consumers.is_empty() && summary.rows > 0) {
        let reason = "no consumer is known; list the consumers' stores in malote.toml".into();
        unknown.push(Unknown { name: summary.service.clone(), reason });
    }
}

pub(super) fn of(outboxes: &[(Extent, OutboxSummary)], routes: &[Route]) -> Vec<String> {
    let of_outboxes = outboxes.iter().flat_map(|(extent, summary)| of_outbox(extent, summary));
    of_outboxes.chain(routes.iter().flat_map(of_route)).collect()
}

fn of_outbox(extent: &Extent, summary: &OutboxSummary) -> Vec<String> {
    let (service, mut notes) = (&summary.service, Vec::new());
    if extent.high > extent.sequence {
        notes.push(format!(
            "{service}: the relay's cursor ({}) is ahead of the outbox's sequence ({}), so new rows and replays are \
             not published. Run `malote relay reset` first.",
            extent.high, extent.sequence
        ));
    }
    if let Some(since) = summary.since.filter(|_| summary.truncated) {
        notes.push(format!("{service}: not checked before {}; the outbox no longer has those rows.", time(since)));
    }
    if summary.without_consumer > 0 {
        notes.push(format!("{service}: {} without a known consumer.", events(summary.without_consumer)));
    }
    if summary.unidentified > 0 {
        let events = events(summary.unidentified);
        notes.push(format!("{service}: {events} not checked: the row is invalid, or the id is in the payload."));
    }
    notes
}

fn of_route(Route { service, consumer, since, counts }: &Route) -> Vec<String> {
    let mut notes = Vec::new();
    let mut note = |count: u64, what: &str| {
        notes.extend((count > 0).then(|| format!("{service} to {consumer}: {} {what}", events(count))));
    };
    let since = since.map(time).unwrap_or_default();
    note(counts.too_old, &format!("from before {since} not checked; the inbox may no longer have their rows."));
    note(counts.before_handler, "from before the handler's first start, and not handled. A replay would deliver them.");
    note(counts.skipped, "skipped on purpose, by a start position or a seek.");
    note(counts.refused, "dead-lettered by the relay, and never published.");
    note(
        counts.discarded,
        "discarded or erased by an operator, or closed as the dead letter of a compensated or answered command. `malote audit` says which.",
    );
    notes
}

fn events(count: u64) -> String {
    format!("{count} event{}", if count == 1 { "" } else { "s" })
}

fn time(at: DateTime<Utc>) -> String {
    at.to_rfc3339_opts(SecondsFormat::Secs, true)
}
