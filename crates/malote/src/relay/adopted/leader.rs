//! Says which process publishes a table, for people who look: nothing depends on it.

use crate::relay::this_process;
use malote_core::{ClaimSource, Failure, inspect::LeaderProcess};
use std::time::Duration;
use tokio::time::{Instant, timeout};

/// Between two signs that it still does.
const EVERY: Duration = Duration::from_secs(10);
/// How long publishing waits for it.
const PATIENCE: Duration = Duration::from_secs(2);

/// This process, as far as it has had its turn.
pub(super) struct LeaderRecord {
    process: LeaderProcess,
    said: Option<Instant>,
}

impl LeaderRecord {
    pub(super) fn new() -> Self {
        Self { process: this_process(), said: None }
    }

    /// It has had its turn. The log names it once: turns may pass with each batch.
    pub(super) async fn had_turn<C: ClaimSource>(&mut self, source: &C) {
        if self.said.is_none() {
            tracing::info!(table = source.name(), "this process publishes the table");
        }
        if self.said.is_none_or(|said| said.elapsed() > EVERY) {
            self.said = Some(Instant::now());
            self.record(source, true).await;
        }
    }

    /// It stops, and another one goes on.
    pub(super) async fn leaves<C: ClaimSource>(&self, source: &C) {
        if self.said.is_some() {
            self.record(source, false).await;
        }
    }

    async fn record<C: ClaimSource>(&self, source: &C, leads: bool) {
        if let Ok(Err(error)) = timeout(PATIENCE, source.say_who_publishes(&self.process, leads)).await {
            tracing::debug!("who publishes the table could not be written down: {}", Failure::from(error));
        }
    }
}
