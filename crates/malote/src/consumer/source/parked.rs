//! The retry task: claims lanes when they are due, and gives their heads to the scheduler.
//!
//! Any number of processes do this at once. A claim is renewed or lasts longer than an attempt may take, and a process that outlives its claim
//! is fenced when it settles. A claim counts the start of a run, and its end resets the count. A head with an unfinished run is a
//! crash suspect and runs alone; after three it becomes a dead letter, as records do (crash_tracking.rs).

use super::{late::Lateness, suspended::Resumer};
use crate::consumer::{
    Consumer,
    execute::ExecutionError,
    message::RoutedMessage,
    routes::Route,
    schedule::{Class, Scheduler},
};
use malote_core::{BoxFuture, ClaimDue, Due, Parked, ServiceStore, Store, internal::delivery::Takeover};
use std::{
    ops::ControlFlow,
    sync::atomic::Ordering::Relaxed,
    time::{Duration, Instant},
};

/// Lanes that come due this close together are claimed in one go: each claim is a commit.
const CLAIM_LINGER: Duration = Duration::from_millis(20);
/// The shortest wait between two claims while a crash suspect runs.
const SUSPECT_LINGER: Duration = Duration::from_millis(100);
/// The longest wait that a store reports while it has a due lane that it could not claim.
const BUSY_LANE_WAIT: Duration = Duration::from_secs(1);
const HEARTBEAT: Duration = Duration::from_millis(500);

/// The kinds of claims, which take turns.
enum Turn<'c, S: Store> {
    Suspended,
    /// With the number of lanes that the route's limits allow.
    Limited(&'c Route<S>, usize),
    Due,
}

/// What the task knows from its earlier claims.
struct Claiming {
    /// When to claim due lanes next.
    next: Instant,
    /// Nothing was due soon at the last claim, and this process has parked nothing since.
    is_idle: bool,
    /// The index of the kind of claim whose turn is next.
    turn: usize,
    /// The same among the routes with limited messages.
    limited_turn: usize,
    /// The average size of the messages of the last claim.
    message_bytes: usize,
    resumer: Resumer,
    lateness: Lateness,
    takeover: Takeover,
}

impl<S: ServiceStore> Consumer<S> {
    /// Runs until stopped; while the store is unavailable it waits.
    pub(crate) async fn retry(&self) {
        metrics::counter!("malote_retries_total", "consumer" => self.service.name.to_string()).increment(0);
        // a parked start sends commands, whose replies a process without that version must know not to skip
        if self.service.parent.is_some() && Box::pin(self.announce_release()).await.is_break() {
            return;
        }
        if Box::pin(self.end_skips()).await.is_continue() && self.release_previous().await.is_continue() {
            let (mut scheduler, _renewal) = (Scheduler::new(self), self.renew_claims());
            let running = async {
                let _ = self.claim_until_stopped(&mut scheduler).await;
                scheduler.close().await;
            };
            // what outlasts the grace period counts as no attempt
            tokio::select! {
                () = Box::pin(running) => {}
                () = self.shutdown_deadline() => {}
            }
            self.engine.is_retrying.store(false, Relaxed);
        }
        let claims = self.engine.claims.all();
        let count = claims.len();
        if self.release(claims).await.is_break() {
            tracing::warn!(service = %self.service.name, "could not release {count} keys; they stay claimed until the claims expire");
        }
        Box::pin(self.record_stop()).await;
    }

    async fn claim_until_stopped<'c>(&'c self, scheduler: &mut Scheduler<'c, S>) -> ControlFlow<()> {
        let (next, resumer, takeover) = (Instant::now(), Resumer::default(), self.takeover());
        let mut state = Claiming {
            next,
            is_idle: false,
            turn: 0,
            limited_turn: 0,
            message_bytes: 1,
            lateness: Lateness::default(),
            resumer,
            takeover,
        };
        while !self.stop.is_cancelled() {
            let now = Instant::now();
            if !scheduler.is_stuck(now) {
                self.heartbeat.advanced();
            }
            if state.is_idle && now >= state.next && self.can_skip_claim() {
                state.next = now + self.timing().retry_poll.min(HEARTBEAT);
            }
            let most = scheduler.claimable().min((scheduler.free_bytes() / state.message_bytes).max(1));
            let next_resume = self.next_resume(now);
            let mut turns = [
                next_resume.filter(|next| now >= *next).map(|_| Turn::Suspended),
                scheduler.next_limited(state.limited_turn).map(|(route, room)| Turn::Limited(route, room)),
                (now >= state.next).then_some(Turn::Due),
            ];
            let turn =
                (state.turn..turns.len()).chain(0..state.turn).find_map(|index| Some((index, turns[index].take()?)));
            if let Some((index, turn)) = turn.filter(|_| most > 0) {
                let request = ClaimDue {
                    most: most as u32,
                    suspect: state.takeover.is_allowed(now)
                        && !scheduler.has(|class| matches!(class, Class::Isolated(_))),
                    holds: self.claim_duration(),
                    budget: self.service.settings.budget,
                };
                state.turn = index + 1;
                let messages = match turn {
                    Turn::Suspended => scheduler.poll_during(self.resume(&mut state.resumer, request)).await?,
                    Turn::Limited(route, room) => {
                        state.limited_turn = route.index + 1;
                        let request = ClaimDue { most: most.min(room) as u32, ..request };
                        scheduler.poll_during(self.claim_limited(route, request)).await?
                    }
                    Turn::Due => scheduler.poll_during(self.claim_due(&mut state, &request)).await?,
                };
                if let Some(bytes) = messages.iter().map(RoutedMessage::size).sum::<usize>().checked_div(messages.len())
                {
                    state.message_bytes = bytes.max(1);
                }
                scheduler.add(messages);
                continue;
            }
            let next =
                next_resume.into_iter().chain([state.next]).filter(|_| most > 0).fold(now + HEARTBEAT, Instant::min);
            tokio::select! {
                biased;
                () = self.stop.cancelled() => {}
                () = scheduler.next_event() => {}
                () = self.engine.parked.notified() => (state.next, state.is_idle) = (Instant::now(), false),
                () = tokio::time::sleep_until(next.into()) => {}
            }
        }
        ControlFlow::Continue(())
    }

    async fn claim_due(&self, state: &mut Claiming, request: &ClaimDue) -> ControlFlow<(), Vec<RoutedMessage<'_, S>>> {
        let (begun, retry_poll) = (Instant::now(), self.timing().retry_poll);
        self.end_backoffs().await?;
        let mut messages = self.find_suspended(&mut state.resumer, request).await?;
        let claim = || Box::pin(self.try_claim_due(request, begun)) as BoxFuture<'_, Result<Due, _>>;
        let due = self.retry_store(claim).await?;
        self.heartbeat.working();
        let has_due_lanes = !due.heads.is_empty() || due.next.is_some_and(|next| next <= BUSY_LANE_WAIT);
        state.takeover.claimed(has_due_lanes, Instant::now());
        state.is_idle = due.heads.is_empty() && due.next.is_none_or(|next| next > retry_poll);
        state.next = begun
            + match due.heads.len() {
                // what is due may be suspects that wait for the end of another
                0 => {
                    let least = if request.suspect { CLAIM_LINGER } else { SUSPECT_LINGER };
                    due.next.unwrap_or(Duration::MAX).max(least).min(retry_poll)
                }
                claimed if claimed == request.most as usize => Duration::ZERO,
                _ => CLAIM_LINGER,
            };
        messages.extend(self.route_claimed(due).await?);
        self.postpone_if_late(&mut state.lateness, &messages).await?;
        ControlFlow::Continue(messages)
    }

    async fn try_claim_due(&self, request: &ClaimDue, begun: Instant) -> Result<Due, ExecutionError> {
        self.refund_retries().await?;
        if let Some(due) = self.claim_unhandled(request).await? {
            return Ok(due);
        }
        let request = Takeover::after_wait(request, begun.elapsed());
        Ok(self.service.store.claim_due(&self.service.name, &request).await?)
    }

    /// Returns the tokens of retries that did not fail, so that the budget slows no recovery.
    pub(super) async fn refund_retries(&self) -> Result<(), ExecutionError> {
        match (self.service.store.internal(), self.engine.refunds.swap(0, Relaxed)) {
            (Some(store), tokens @ 1..) => Ok(store.refund_retries(&self.service.name, tokens).await?),
            _ => Ok(()),
        }
    }

    /// Registers claims, and routes their messages. If the outcome of the claim is unknown, they are released.
    pub(super) async fn route_claimed(&self, due: Due) -> ControlFlow<(), Vec<RoutedMessage<'_, S>>> {
        let claims = Vec::from_iter(due.heads.into_iter().map(|head: Parked| self.engine.claims.begin(head)));
        if due.unheard {
            return self.release(claims).await.map_continue(|()| Vec::new());
        }
        // some may have no handler here; while the releases are unknown, those wait
        if !claims.is_empty()
            && let Err(error) = self.refresh_releases().await
        {
            tracing::debug!(service = %self.service.name, "could not read the service's releases: {}", error.why());
        }
        ControlFlow::Continue(claims.iter().flat_map(|claim| RoutedMessage::claimed(&self.engine, claim)).collect())
    }
}
