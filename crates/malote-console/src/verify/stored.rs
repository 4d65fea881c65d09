//! Stores what a verification has found in each publisher's database, for the diagnosis.

use super::{Report, Verifier};
use crate::{facts::Service, text::count};
use malote_core::{
    internal::{diagnosis::Kind, store_result},
    verify::Route,
};
use std::collections::BTreeMap;

impl Verifier {
    /// Returns a note for each database in which the result could not be stored.
    pub(super) async fn store(&self, report: &Report) -> Vec<String> {
        let mut notes = Vec::new();
        for service in &self.services {
            if report.outboxes.iter().any(|outbox| outbox.service == service.name)
                && let Err(why) = self.store_in(service, report).await
            {
                notes.push(format!("`malote status` will not reflect this result for {}: {why}", service.name));
            }
        }
        notes
    }

    async fn store_in(&self, service: &Service, report: &Report) -> Result<(), String> {
        let Some(store) = service.store().await?.internal() else { return Ok(()) };
        let routes = Vec::from_iter(report.routes.iter().filter(|route| route.service == service.name));
        let is_whole = self.period.since.is_none() && self.period.until.is_none();
        let losses = routes.iter().filter(|route| route.counts.missing > 0);
        let found = BTreeMap::from_iter(losses.map(|route| (route.consumer.clone(), summary(route, is_whole))));
        let has_passed = |consumer: &str| match routes.iter().find(|route| route.consumer == consumer) {
            Some(route) => is_whole && is_settled(route),
            None => is_whole && report.unknown.is_empty(),
        };
        self.query(store_result(store, Kind::MissingEvents, &found, &has_passed)).await
    }
}

fn is_settled(route: &Route) -> bool {
    route.counts.pending == 0 && route.counts.unknown == 0
}

fn summary(route: &Route, is_whole: bool) -> String {
    let bound = if is_whole && is_settled(route) { "" } else { "at least " };
    format!("{bound}{} did not reach {}", count(route.counts.missing, "event"), route.consumer)
}
