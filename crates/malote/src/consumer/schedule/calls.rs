//! The slots for the calls of a service's effects or pushes. First attempts and retries share them.

use crate::{consumer::lock, sidecar::Availability, supervise::Heartbeat};
use malote_core::internal::delivery::{CallLimit, Load};
use std::{
    pin::pin,
    sync::Mutex,
    time::{Duration, Instant},
};
use tokio::sync::{Semaphore, SemaphorePermit};

/// How many steps may be checked or await their record, in addition to the running calls. With fewer, groups would be too small
/// to save anything, and each wait for a group would leave the application idle.
const MAX_AHEAD: usize = 128;
/// How often a reduced limit is logged.
const LOG_INTERVAL: Duration = Duration::from_secs(60);
/// After so long without progress, the calls on shared workers may be hanging.
const STALL: Duration = Duration::from_secs(5);

pub(in crate::consumer) struct CallSlots {
    slots: Semaphore,
    state: Mutex<SlotState>,
    /// Limits the steps that take their slot after their check.
    ahead: Semaphore,
    max_steps: usize,
    application: Option<Availability>,
}

struct SlotState {
    limit: CallLimit,
    /// The semaphore's permits, free or not. They shrink to the limit as they are acquired.
    permits: usize,
    logged: Option<Instant>,
    /// When a slot was last taken or added.
    advanced: Instant,
}

pub(in crate::consumer) struct CallSlot<'c> {
    _permit: Option<SemaphorePermit<'c>>,
}

impl CallSlots {
    pub fn new(max: usize, checks_ahead: bool, application: Option<Availability>) -> Self {
        let max = max.min(Semaphore::MAX_PERMITS - MAX_AHEAD);
        let max_steps = if checks_ahead { max + MAX_AHEAD } else { max };
        let state =
            Mutex::new(SlotState { limit: CallLimit::new(max), permits: max, logged: None, advanced: Instant::now() });
        Self { slots: Semaphore::new(max), state, ahead: Semaphore::new(max_steps), max_steps, application }
    }

    /// The most steps with a call that run at once.
    pub fn max_steps(&self) -> usize {
        self.max_steps
    }

    /// How many calls may run now; 0 during a pause.
    pub(super) fn available(&self, now: Instant) -> usize {
        let limit = lock(&self.state).limit;
        if limit.paused_until(now).is_some() { 0 } else { limit.limit() }
    }

    /// How many slots retries may use. Hanging retries must leave some for first attempts.
    pub(super) fn retry_share(&self) -> usize {
        let limit = lock(&self.state).limit.limit();
        (limit - limit.div_ceil(4)).max(1)
    }

    pub(super) async fn acquire_ahead(&self) -> Option<SemaphorePermit<'_>> {
        self.ahead.acquire().await.ok()
    }

    pub(super) async fn acquire(&self, heartbeat: &Heartbeat) -> CallSlot<'_> {
        let (mut permit, shares_workers) = (None, self.application.as_ref().is_some_and(Availability::shares_workers));
        loop {
            if permit.is_none() {
                permit = if shares_workers {
                    Box::pin(self.acquire_or_widen()).await
                } else {
                    self.slots.acquire().await.ok()
                };
            }
            let pause = {
                let mut state = lock(&self.state);
                state.limit.share_workers(shares_workers);
                if state.permits > state.limit.limit() {
                    state.permits -= 1;
                    permit.take().into_iter().for_each(SemaphorePermit::forget);
                    continue;
                }
                state.advanced = Instant::now();
                state.limit.paused_until(state.advanced)
            };
            match pause {
                Some(until) => heartbeat.idle(tokio::time::sleep_until(until.into())).await,
                None => return CallSlot { _permit: permit },
            }
        }
    }

    async fn acquire_or_widen(&self) -> Option<SemaphorePermit<'_>> {
        let mut acquired = pin!(self.slots.acquire());
        loop {
            if let Ok(permit) = tokio::time::timeout(STALL, &mut acquired).await {
                return permit.ok();
            }
            let mut state = lock(&self.state);
            if state.advanced.elapsed() >= STALL && state.permits <= state.limit.limit() {
                state.advanced = Instant::now();
                state.limit.widen();
                self.add_permits(&mut state);
            }
        }
    }

    fn add_permits(&self, state: &mut SlotState) {
        self.slots.add_permits(state.limit.limit().saturating_sub(state.permits));
        state.permits = state.permits.max(state.limit.limit());
    }

    /// Adapts the limit to the end of a call.
    pub fn report(&self, service: &str, begun: Instant, load: Load) {
        let (mut state, now) = (lock(&self.state), Instant::now());
        let running = state.permits.saturating_sub(self.slots.available_permits());
        state.limit.follow(running);
        let before = state.limit.limit();
        state.limit.report(begun, now, load);
        let limit = state.limit.limit();
        self.add_permits(&mut state);
        if limit < before && state.logged.is_none_or(|logged| now > logged + LOG_INTERVAL) {
            state.logged = Some(now);
            let cause = match load {
                Load::TimedOut => "requests time out",
                Load::Queued => "requests wait for the application's workers",
                _ => "the application answers with Retry-After",
            };
            tracing::warn!(
                service,
                "{cause}; sending at most {limit} at once until it recovers. If this recurs, lower --concurrency, or give the \
                 application more workers"
            );
        }
    }
}
