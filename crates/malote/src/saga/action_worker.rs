//! The task that executes stored actions of operators, and announces the saga versions that this process has code for.
//!
//! Suppose that the oldest open action is for a version that only another process has. It must not hold up the later ones, so each poll
//! continues after the last one's IDs, and wraps around at the newest. `acts.rs` executes each action.

use super::coordinator::Coordinator;
use crate::{health::supervise::Heartbeat, time::work_poll::WorkPoll};
use malote_core::{ServiceStore, Store, StoreError, chain};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};

/// How often this process announces its versions.
const ANNOUNCE_INTERVAL: Duration = Duration::from_secs(60);
/// The most actions in one poll.
const MAX_BATCH: u32 = 256;

pub(crate) struct ActionWorker<S: Store> {
    coordinator: Arc<Coordinator<S>>,
    /// How long an action may take.
    limit: Duration,
    poll: Duration,
    work: WorkPoll,
    heartbeat: Heartbeat,
}

impl<S: ServiceStore> ActionWorker<S> {
    pub(crate) fn new(
        coordinator: Arc<Coordinator<S>>,
        limit: Duration,
        poll: Duration,
        work: WorkPoll,
        heartbeat: Heartbeat,
    ) -> Self {
        Self { coordinator, limit, poll, work, heartbeat }
    }

    /// Runs until stopped; an error of the store ends it, and its supervisor starts it again.
    pub(crate) async fn run(&self) -> Result<(), StoreError> {
        let Self { coordinator, heartbeat, .. } = self;
        coordinator.check_documents().await?;
        self.announce().await?;
        // A saga is defined in Rust or by a stored JSON document, and one version must not be both. After the announcement, the store
        // refuses a document with one of these versions, but one may have been stored since the first check.
        coordinator.check_documents().await?;
        let mut next_announcement = Instant::now() + ANNOUNCE_INTERVAL;
        let mut last_id = 0;
        while !heartbeat.stop().is_cancelled() {
            if Instant::now() >= next_announcement {
                next_announcement = Instant::now() + ANNOUNCE_INTERVAL;
                self.announce().await?;
            }
            let actions = coordinator.store().open_acts(last_id, MAX_BATCH).await?;
            heartbeat.working();
            let has_more = actions.len() == MAX_BATCH as usize;
            last_id = if has_more { actions[actions.len() - 1] } else { 0 };
            let has_executed = self.process_all(actions).await;
            // Poll again at once only after a full batch that made progress. Postponed actions stay open, and must not cause a busy loop.
            if !(has_more && has_executed) {
                heartbeat.stop().run_until_cancelled(heartbeat.idle(self.wait_for_actions(next_announcement))).await;
            }
        }
        Ok(())
    }

    /// Stores the versions that this process has code for, so that operators can see which versions no process has.
    async fn announce(&self) -> Result<(), StoreError> {
        self.coordinator.store().define_sagas(&self.coordinator.outlines()).await
    }

    /// Returns whether any of them has ended, as done or denied.
    async fn process_all(&self, actions: Vec<i64>) -> bool {
        let mut has_executed = false;
        for id in actions {
            match self.coordinator.process(id, self.limit).await {
                Ok(outcome) => has_executed |= outcome.is_some(),
                Err(error) => tracing::error!(service = %self.coordinator.service, act = id, "{}", chain(&error)),
            }
            self.heartbeat.advanced();
            if self.heartbeat.stop().is_cancelled() {
                break;
            }
        }
        has_executed
    }

    /// Waits for one interval, and then until the service's shared poll shows an action, but not beyond `until`.
    async fn wait_for_actions(&self, until: Instant) {
        tokio::time::sleep(self.poll).await;
        // The shared poll runs as often as this task does, so accept a result that is up to two intervals old.
        let pending = self.work.wait_for(self.poll.saturating_mul(2), |work| work.saga_actions);
        let _ = tokio::time::timeout_at(until.into(), pending).await;
    }
}
