//! The retrier: claims parked messages when they are due, and attempts them again.
//!
//! ```text
//!   claim lanes that are due (the runs are counted) ────▶ BEGIN · run their heads · settle them · COMMIT
//!        ▲                                                     ▲                               │
//!        └── nothing due: wait ◀───────────────────────────────┴── the next ones of those lanes, if any
//! ```
//!
//! Any number of processes do this at once. A claim lasts longer than an attempt may take, and a process that outlives
//! its claim is fenced when it settles.
//!
//! - Due lanes share a transaction (attempt.rs), as the messages of a shard do, and so do the messages behind their heads.
//! - If that transaction fails or is slow, a few lanes run each by itself, with a connection each (lanes.rs). The others are
//!   released and claimed again, fewer at a time. Effects always run by themselves.
//! - A claim counts the start of a run, and its end resets the count. A head with an unfinished run is a crash suspect and
//!   runs alone; after three it becomes a dead letter, as records do (crash_tracking.rs).

mod attempt;
mod lanes;

use super::{Consumer, failure::ExecutionError};
use crate::{service::Service, supervise::Heartbeat};
use futures::stream::FuturesUnordered;
use lanes::LaneTasks;
use malote_core::{BoxFuture, ClaimDue, Due, ProcessId, ServiceStore, Store};
use std::{
    ops::ControlFlow,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::{Notify, Semaphore};

/// The most lanes that are claimed at once and share a transaction.
const MAX_LANES: usize = 128;
/// The most effect calls in flight.
const MAX_CALLS: usize = 16;
/// The most handlers that run by themselves. Each takes a connection from the pool.
const MAX_ISOLATED_LANES: usize = 4;
/// Lanes that come due this close together are claimed in one go: each claim is a commit.
const CLAIM_LINGER: Duration = Duration::from_millis(20);
/// The shortest wait between two claims while a crash suspect runs.
const SUSPECT_LINGER: Duration = Duration::from_millis(100);
const HEARTBEAT: Duration = Duration::from_millis(500);
/// A claim outlasts an attempt by this.
const CLAIM_MARGIN: Duration = Duration::from_secs(30);

/// Retries what is parked for one service in one process.
pub(crate) struct Retrier<S: Store> {
    consumer: Consumer<S>,
    /// Limits the lanes that run by themselves.
    isolated_permits: Semaphore,
}

impl<S: ServiceStore> Retrier<S> {
    pub(crate) fn new(
        service: Arc<Service<S>>,
        process_id: ProcessId,
        heartbeat: Heartbeat,
        parked: Arc<Notify>,
    ) -> Self {
        Self {
            consumer: Consumer::new(service, process_id, heartbeat, parked),
            isolated_permits: Semaphore::new(MAX_ISOLATED_LANES),
        }
    }

    /// Runs until stopped; while the store is unavailable it waits.
    pub(crate) async fn run(&self) {
        let mut tasks = LaneTasks(FuturesUnordered::new());
        self.claim_and_attempt(&mut tasks).await;
        // the other lanes are brought to their end first
        while tasks.next_ended().await {}
    }

    async fn claim_and_attempt<'r>(&'r self, tasks: &mut LaneTasks<'r>) {
        let Consumer { service, heartbeat, stop, parked, suspect_permit, .. } = &self.consumer;
        // an attempt may end with a statement that takes as long again
        let holds = service.longest() * 2 + CLAIM_MARGIN;
        // only as many lanes are claimed as can start at once, or claims would expire while they wait
        let capacity = match service.has_effects() {
            true => service.settings.effects.min(MAX_CALLS),
            false => MAX_LANES,
        };
        // the lanes that share the next transaction, and when to claim more
        let (mut lanes, mut next_claim) = (Vec::new(), Instant::now());
        // idle: nothing was due soon at the last claim, and this process has parked nothing since
        let (retry_poll, mut is_idle) = (service.settings.timing.retry_poll, false);
        while !stop.is_cancelled() {
            heartbeat.advanced();
            // even at the smallest size there is room for one new lane
            let size = self.consumer.transaction_size().0.max(lanes.len() + 1);
            let most = capacity.saturating_sub(tasks.0.len()).min(size).saturating_sub(lanes.len());
            let begun = Instant::now();
            if is_idle && begun >= next_claim && self.consumer.can_skip_claim() {
                next_claim = begun + retry_poll.min(HEARTBEAT);
            }
            if most > 0 && begun >= next_claim {
                let mut alone = suspect_permit.try_acquire().ok();
                let ask =
                    ClaimDue { most: most as u32, suspect: alone.is_some(), holds, budget: service.settings.budget };
                let claim = || Box::pin(self.claim(&ask)) as BoxFuture<'_, Result<Due, ExecutionError>>;
                let ControlFlow::Continue(due) = tasks.poll_during(self.consumer.retry_store(claim)).await else {
                    break;
                };
                heartbeat.working();
                is_idle = due.heads.is_empty() && lanes.is_empty() && due.next.is_none_or(|next| next > retry_poll);
                next_claim = begun
                    + match due.heads.len() {
                        // what is due may be suspects that wait for the end of another
                        0 if lanes.is_empty() => {
                            let least = if alone.is_some() { CLAIM_LINGER } else { SUSPECT_LINGER };
                            due.next.unwrap_or(Duration::MAX).max(least).min(retry_poll)
                        }
                        claimed if claimed == most => Duration::ZERO,
                        _ => CLAIM_LINGER,
                    };
                // ahead of the lanes that continue: there may not be time for all
                lanes.splice(..0, self.spawn_suspects_and_effects(due.heads, &mut alone, tasks));
            }
            if !lanes.is_empty() {
                lanes = self.retry_shared(lanes, tasks).await;
            } else if most == 0 {
                tasks.next_ended().await;
            } else {
                let idle = async {
                    tokio::select! {
                        () = parked.notified() => (next_claim, is_idle) = (Instant::now(), false),
                        () = tokio::time::sleep_until(next_claim.min(Instant::now() + HEARTBEAT).into()) => {}
                    }
                };
                tasks.poll_during(stop.run_until_cancelled(idle)).await;
            }
        }
        if !lanes.is_empty() {
            self.release_claims(lanes).await;
        }
    }

    async fn claim(&self, ask: &ClaimDue) -> Result<Due, ExecutionError> {
        let due = match self.consumer.claim_unhandled(ask).await? {
            Some(due) => due,
            None => self.consumer.service.store.claim_due(&self.consumer.service.name, ask).await?,
        };
        if !due.unheard {
            // some may have no handler here; while the releases are unknown, those wait
            if !due.heads.is_empty()
                && let Err(error) = self.consumer.refresh_releases().await
            {
                tracing::debug!(service = %self.consumer.service.name, "could not read the service's releases: {}", error.why());
            }
            return Ok(due);
        }
        self.release_claims(due.heads.into_iter().filter_map(|head| self.lane_of(vec![head])).collect()).await;
        Ok(Due { next: due.next, ..Due::default() })
    }
}
