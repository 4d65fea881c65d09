//! Records which process publishes an adopted table. This is informational, for operators.

use crate::identity::this_process;
use malote_core::{ClaimSource, Failure, inspect::LeaderProcess};
use std::time::Duration;
use tokio::time::{Instant, timeout};

const ANNOUNCE_INTERVAL: Duration = Duration::from_secs(10);
const WRITE_TIMEOUT: Duration = Duration::from_secs(2);

/// This process, and when it last announced that it publishes.
pub(super) struct LeaderRecord {
    process: LeaderProcess,
    announced: Option<Instant>,
}

impl LeaderRecord {
    pub(super) fn new() -> Self {
        Self { process: this_process(), announced: None }
    }

    /// Called after each turn. Logs only the first, since relays may take turns with every batch.
    pub(super) async fn on_turn<C: ClaimSource>(&mut self, source: &C) {
        if self.announced.is_none() {
            tracing::debug!(table = source.name(), "this process publishes the table");
        }
        if self.announced.is_none_or(|announced| announced.elapsed() > ANNOUNCE_INTERVAL) {
            self.announced = Some(Instant::now());
            self.record(source, true).await;
        }
    }

    /// Withdraws the announcement, if there was one.
    pub(super) async fn on_stop<C: ClaimSource>(&self, source: &C) {
        if self.announced.is_some() {
            self.record(source, false).await;
        }
    }

    async fn record<C: ClaimSource>(&self, source: &C, leads: bool) {
        if let Ok(Err(error)) = timeout(WRITE_TIMEOUT, source.say_who_publishes(&self.process, leads)).await {
            tracing::debug!("could not record the relay process: {}", Failure::from(error));
        }
    }
}
