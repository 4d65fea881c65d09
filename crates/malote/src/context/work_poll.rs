//! Runs a service's shared poll for work.

use super::ServiceContext;
use crate::time::work_poll::Poll;
use malote_core::{Schedule, ServiceStore, StoreError, internal::PendingWork};
use std::time::Duration;
use tokio::time::Instant;

impl<S: ServiceStore> ServiceContext<S> {
    /// Returns the state of the scheduled messages, and shares what else is pending.
    pub(crate) async fn poll_work(&self) -> Result<Schedule, StoreError> {
        if let Some(poll) =
            self.parent.as_ref().and_then(|sidecar| sidecar.work.for_coordinator(self.settings.timing.timer_poll))
        {
            self.work.share(poll);
            return Ok(poll.schedule);
        }
        let asked = Instant::now();
        let (schedule, work) = self.query_work().await?;
        if let Some(work) = work {
            self.work.share(Poll { asked, schedule, work });
        }
        Ok(schedule)
    }

    pub(crate) async fn query_work(&self) -> Result<(Schedule, Option<PendingWork>), StoreError> {
        let Some(polls) = self.store.internal().and_then(|store| store.polls()) else {
            return Ok((self.store.due().await?, None));
        };
        // the retry task relies on a result for one interval, and must then still be ahead of the retry
        let horizon = self.settings.timing.retry_poll.saturating_mul(2);
        let (schedule, work) = polls.pending_work(&self.name, &self.types(), horizon).await?;
        Ok((schedule, Some(work)))
    }

    /// Waits until the next poll is due. A coordinator's follows that of its sidecar at once.
    pub(crate) async fn until_next_poll(&self, wait: Duration) {
        match &self.parent {
            Some(sidecar) => _ = tokio::time::timeout(wait, sidecar.work.next_result()).await,
            None => tokio::time::sleep(wait).await,
        }
    }
}
