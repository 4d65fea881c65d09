//! The metrics of a relay.

use chrono::{DateTime, Utc};
use malote_core::{Clock, Envelope, Report};
use metrics::{counter, gauge, histogram};
use std::sync::Arc;

/// The counters of one service's relay.
#[derive(Clone)]
pub(super) struct Counters {
    service: Arc<str>,
    clock: Arc<dyn Clock>,
}

impl Counters {
    pub(super) fn new(service: Arc<str>, clock: Arc<dyn Clock>) -> Self {
        Self { service, clock }
    }

    /// Counts the stored envelopes of a batch, and records their latency.
    pub(super) fn published(&self, batch: &[Envelope], reports: &[Report]) {
        self.published_at(batch.iter().map(|envelope| envelope.time), reports);
    }

    /// Like `published`, given only the times at which the envelopes were written.
    pub(super) fn published_at(&self, times: impl Iterator<Item = DateTime<Utc>>, reports: &[Report]) {
        let (now, lag) = (self.clock.now(), histogram!("malote_publish_seconds", "service" => self.service.clone()));
        let mut published = 0;
        for (time, _) in times.zip(reports).filter(|(_, report)| **report == Report::Stored) {
            lag.record((now - time).to_std().unwrap_or_default());
            published += 1;
        }
        counter!("malote_published_total", "service" => self.service.clone()).increment(published);
    }

    /// Counts rows that may have been sent before.
    pub(super) fn resent(&self, rows: usize) {
        if rows > 0 {
            counter!("malote_resent_total", "service" => self.service.clone()).increment(rows as u64);
        }
    }

    /// Counts a lease that was lost to another process.
    pub(super) fn fenced(&self) {
        counter!("malote_fenced_total", "service" => self.service.clone()).increment(1);
    }

    pub(super) fn leads(&self, leads: bool) {
        gauge!("malote_relay_leader", "service" => self.service.clone()).set(if leads { 1.0 } else { 0.0 });
    }
}
