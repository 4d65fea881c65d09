//! Records whether this process is running or has stopped cleanly, for the other releases that run its sagas' functions.

use super::Consumer;
use malote_core::{ServiceStore, StoreError, chain, internal::routing::Presence};
use std::time::Duration;

/// A shutdown does not wait longer for an unreachable database.
const STOP_TIMEOUT: Duration = Duration::from_secs(2);

impl<S: ServiceStore> Consumer<S> {
    /// If this fails, other releases only wait longer for this one.
    pub(super) async fn record_stop(&self) {
        if self.stop.is_cancelled() {
            let _ = tokio::time::timeout(STOP_TIMEOUT, self.record_presence(Presence::Stopped)).await;
        }
    }

    pub(super) async fn record_presence(&self, presence: Presence) {
        if self.service.saga_marks.is_empty() {
            return;
        }
        if let Err(error) = self.save_presence(presence).await {
            tracing::debug!(service = %self.service.name, "could not record this process's presence: {}", chain(&error));
        }
    }

    /// Also removes the expired settings of other processes.
    async fn save_presence(&self, presence: Presence) -> Result<(), StoreError> {
        let store = &self.service.store;
        let now = self.now();
        let prefix = Presence::prefix_of(&self.service.name, &self.service.types(), self.engine.process_id.0);
        store.keep_settings(&prefix, &[presence.setting(&prefix, now)]).await?;
        for (name, recorded) in store.settings(Presence::PREFIX).await? {
            if Presence::has_expired(recorded, now) {
                store.keep_settings(&name, &[]).await?;
            }
        }
        Ok(())
    }
}
