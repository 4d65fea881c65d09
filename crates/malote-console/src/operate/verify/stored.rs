//! Stores what a verification has found in each publisher's database, for the diagnosis.

use super::{Report, Verifier};
use crate::operate::{facts::Service, text::count};
use chrono::{SecondsFormat, TimeDelta};
use malote_core::{
    StoreError,
    internal::{Incident, IncidentKind, InternalStore, diagnosis::Kind},
    verify::{OutboxSummary, Route},
};

/// A repair's period begins up to this long before its first event.
const ROUNDING: TimeDelta = TimeDelta::seconds(1);

impl Verifier {
    /// Returns a note for each database in which the result could not be stored.
    pub(super) async fn store(&self, report: &Report) -> Vec<String> {
        let mut notes = Vec::new();
        for service in &self.services {
            if let Err(why) = self.store_in(service, report).await {
                notes.push(format!("`malote status` will not reflect this result for {}: {why}", service.name));
            }
        }
        notes
    }

    async fn store_in(&self, service: &Service, report: &Report) -> Result<(), String> {
        let Some(outbox) = report.outboxes.iter().find(|outbox| outbox.service == service.name) else { return Ok(()) };
        let Some(store) = service.store().await?.internal() else { return Ok(()) };
        let is_whole = self.period.since.is_none() && self.period.until.is_none();
        self.query(update(store, outbox, report, is_whole)).await
    }
}

async fn update(
    store: &dyn InternalStore,
    outbox: &OutboxSummary,
    report: &Report,
    is_whole: bool,
) -> Result<(), StoreError> {
    let mut stored = store.stored_findings().await?;
    stored.retain(|finding| finding.kind == Kind::MissingEvents.as_str());
    let routes = Vec::from_iter(report.routes.iter().filter(|route| route.service == outbox.service));
    for route in &routes {
        let repairs = report.repairs.iter().filter(|of| of.service == route.service && of.consumer == route.consumer);
        let earlier = stored.iter().find(|of| of.subject == route.consumer).and_then(|of| of.since);
        let since = repairs.map(|repair| repair.since).chain(earlier).min();
        if route.counts.missing > 0 {
            store.save_finding(Kind::MissingEvents, &route.consumer, &summary(route, is_whole), since).await?;
        }
    }
    for finding in stored {
        let (has_passed, compared_since) = match routes.iter().find(|route| route.consumer == finding.subject) {
            Some(route) => (route.counts.missing == 0 && is_settled(route), route.since),
            None => (report.unknown.is_empty(), outbox.since),
        };
        if !(is_whole && has_passed) {
            continue;
        }
        if let Some(since) = finding.since.filter(|since| since.checked_add_signed(ROUNDING) < compared_since) {
            let (consumer, since) = (&finding.subject, since.to_rfc3339_opts(SecondsFormat::Secs, true));
            let detail = format!(
                "events written from {since} on did not reach {consumer}, and expired before a repair was verified"
            );
            store.record_incident(&Incident::new(IncidentKind::MissingExpired, &outbox.service, detail)).await?;
        }
        store.remove_finding(Kind::MissingEvents, &finding.subject).await?;
    }
    Ok(())
}

fn is_settled(route: &Route) -> bool {
    route.counts.pending == 0 && route.counts.unknown == 0
}

fn summary(route: &Route, is_whole: bool) -> String {
    let bound = if is_whole && is_settled(route) { "" } else { "at least " };
    format!("{bound}{} did not reach {}", count(route.counts.missing, "event"), route.consumer)
}
