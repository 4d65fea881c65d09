//! The next attempt at what is parked.
//!
//! ```text
//!   claim lanes that are due (the runs are counted) ────▶ BEGIN · run their heads · settle them · COMMIT
//!        ▲                                                     ▲                               │
//!        └── nothing due: wait ◀───────────────────────────────┴── the next ones of those lanes, if any
//! ```
//!
//! Any number of processes do this at once: a lane is claimed by one of them, for longer than an
//! attempt may take, and whoever outlives its claim is fenced when it wants to settle.
//!
//! The heads of several lanes share a transaction (attempt.rs), as a batch of the consumer does, and so does what only
//! waited behind them, so that what waits costs the others no commit for each message. Lanes that come due join in between
//! two transactions. What goes wrong with all of them is done again lane by lane, side by side (lanes.rs); so is what is
//! slow, and what is left when the shared transaction has taken its time. Only a few do so at once, for each has a
//! connection: the rest is handed back, and claimed again, fewer at a time. Effects are always side by side, and what is
//! under way so keeps no other lane waiting.
//!
//! A claim counts that a run begins, and its end sets the count back. So a head that died with its process, or
//! beside one that did, is known when it is claimed next: it goes with no other such, and what is left after
//! three runs without an end is given up, as for records (crash_tracking.rs).

mod attempt;
mod lanes;

use super::{Consumer, failure::ExecutionError};
use crate::{service::Service, supervise::Heartbeat};
use attempt::SHARED;
use futures::stream::FuturesUnordered;
use lanes::LaneTasks;
use malote_core::{BoxFuture, ClaimDue, Due, ProcessId, ServiceStore, Store};
use std::{
    ops::ControlFlow,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::{Notify, Semaphore};

/// How many lanes are claimed in one go, and run together; fewer where that goes badly.
const LANES: usize = 128;
/// How many calls to the outside may be under way.
const CALLS: usize = 16;
/// How many handlers may run by themselves: each has a connection, of which the others need some.
const APART: usize = 4;
/// Lanes that come due this close together are claimed in one go: each claim is a commit.
const GATHER: Duration = Duration::from_millis(20);
/// Longest wait between two looks: what is parked here is told of, and what others parked they try themselves.
const IDLE: Duration = Duration::from_secs(3);
/// Between two signs of life while nothing is due.
const BEAT: Duration = Duration::from_millis(500);
/// A claim outlasts an attempt by this.
const MARGIN: Duration = Duration::from_secs(30);

/// Retries what is parked for one service in one process.
pub(crate) struct Retrier<S: Store> {
    consumer: Consumer<S>,
    /// One for each handler that may run for itself.
    places: Semaphore,
}

impl<S: ServiceStore> Retrier<S> {
    pub(crate) fn new(service: Arc<Service<S>>, who: ProcessId, heartbeat: Heartbeat, parked: Arc<Notify>) -> Self {
        Self { consumer: Consumer::new(service, who, heartbeat, parked), places: Semaphore::new(APART) }
    }

    /// Runs until stopped; while the store is away it waits.
    pub(crate) async fn run(&self) {
        let mut tasks = LaneTasks(FuturesUnordered::new());
        self.claim_and_attempt(&mut tasks).await;
        // the other lanes are brought to their end first
        while tasks.next_ended().await {}
    }

    async fn claim_and_attempt<'r>(&'r self, tasks: &mut LaneTasks<'r>) {
        let Consumer { service, heartbeat, stop, parked, alone, .. } = &self.consumer;
        // an attempt may end with a statement that takes as long again
        let holds = service.longest() * 2 + MARGIN;
        // a lane is claimed when there is a place for it: its claim does not wait
        let places = match service.calls() {
            true => service.settings.effects.min(CALLS),
            false => LANES,
        };
        // those whose heads run together, and when it is worth claiming more
        let (mut lanes, mut look) = (Vec::new(), Instant::now());
        while !stop.is_cancelled() {
            heartbeat.advanced();
            // where it goes badly, too, one that comes due is claimed beside those that go on
            let share = self.consumer.share().0.max(lanes.len() + 1);
            let most = places.saturating_sub(tasks.0.len()).min(share).saturating_sub(lanes.len());
            let begun = Instant::now();
            if most > 0 && begun >= look {
                let mut alone = alone.try_acquire().ok();
                let ask =
                    ClaimDue { most: most as u32, suspect: alone.is_some(), holds, budget: service.settings.budget };
                let claim = || Box::pin(self.claim(&ask)) as BoxFuture<'_, Result<Due, ExecutionError>>;
                let ControlFlow::Continue(due) = tasks.meanwhile(self.consumer.retry_store(claim)).await else {
                    break;
                };
                heartbeat.working();
                look = begun
                    + match due.heads.len() {
                        // what is due may be suspects that wait for the end of another
                        0 if lanes.is_empty() => {
                            let least = if alone.is_some() { GATHER } else { SHARED };
                            due.next.unwrap_or(IDLE).clamp(least, IDLE)
                        }
                        claimed if claimed == most => Duration::ZERO,
                        _ => GATHER,
                    };
                // before those that go on: there may not be time for all
                lanes.splice(..0, self.begin(due.heads, &mut alone, tasks));
            }
            if !lanes.is_empty() {
                lanes = self.together(lanes, tasks).await;
            } else if most == 0 {
                tasks.next_ended().await;
            } else {
                let idle = async {
                    tokio::select! {
                        () = parked.notified() => look = Instant::now(),
                        () = tokio::time::sleep_until(look.min(Instant::now() + BEAT).into()) => {}
                    }
                };
                tasks.meanwhile(stop.run_until_cancelled(idle)).await;
            }
        }
        if !lanes.is_empty() {
            self.hand_back(lanes).await;
        }
    }

    async fn claim(&self, ask: &ClaimDue) -> Result<Due, ExecutionError> {
        let due = match self.consumer.claim_unhandled(ask).await? {
            Some(due) => due,
            None => self.consumer.service.store.claim_due(&self.consumer.service.name, ask).await?,
        };
        if !due.unheard {
            // there may be types among them that this process does not handle; what is not known by now waits
            if !due.heads.is_empty()
                && let Err(away) = self.consumer.look_for_releases().await
            {
                tracing::debug!(service = %self.consumer.service.name, "the releases are not known: {}", away.why());
            }
            return Ok(due);
        }
        self.hand_back(due.heads.into_iter().filter_map(|head| self.follow(vec![head])).collect()).await;
        Ok(Due { next: due.next, ..Due::default() })
    }
}
