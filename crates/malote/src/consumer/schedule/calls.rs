//! The slots for the calls of a service's effects or pushes. First attempts and retries share them.

use crate::{consumer::lock, sidecar::Availability, supervise::Heartbeat};
use malote_core::internal::delivery::{CallLimit, Load};
use std::{
    convert::Infallible,
    sync::Mutex,
    time::{Duration, Instant},
};
use tokio::sync::{Semaphore, SemaphorePermit};

/// How many steps may be checked or await their record, in addition to the running calls. With fewer, groups would be too small
/// to save anything, and each wait for a group would leave the application idle.
const MAX_AHEAD: usize = 128;
/// How often a reduced limit is logged.
const LOG_INTERVAL: Duration = Duration::from_secs(60);
/// How long the first call in line waits before shared workers are probed.
const STALL: Duration = Duration::from_millis(250);

pub(in crate::consumer) struct CallSlots {
    slots: Semaphore,
    state: Mutex<SlotState>,
    /// Limits the steps that take their slot after their check.
    ahead: Semaphore,
    max_steps: usize,
    application: Option<Availability>,
    widening: Semaphore,
}

struct SlotState {
    limit: CallLimit,
    /// The semaphore's permits, free or not. They shrink to the limit as they are acquired.
    permits: usize,
    logged: Option<Instant>,
}

pub(in crate::consumer) struct CallSlot<'c> {
    _permit: Option<SemaphorePermit<'c>>,
}

impl CallSlots {
    pub fn new(max: usize, checks_ahead: bool, application: Option<Availability>) -> Self {
        let max = max.min(Semaphore::MAX_PERMITS - MAX_AHEAD);
        let max_steps = if checks_ahead { max + MAX_AHEAD } else { max };
        let state = Mutex::new(SlotState { limit: CallLimit::new(max), permits: max, logged: None });
        Self {
            slots: Semaphore::new(max),
            state,
            ahead: Semaphore::new(max_steps),
            max_steps,
            application,
            widening: Semaphore::new(1),
        }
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
        let (mut permit, shared) = (None, self.application.as_ref().filter(|it| it.shares_workers()));
        loop {
            if permit.is_none() {
                permit = match shared {
                    Some(application) => tokio::select! {
                        biased;
                        permit = self.slots.acquire() => permit.ok(),
                        never = Box::pin(self.widen_while_stalled(application)) => match never {},
                    },
                    None => self.slots.acquire().await.ok(),
                };
            }
            let pause = {
                let mut state = lock(&self.state);
                state.limit.share_workers(shared.is_some());
                if state.permits > state.limit.limit() {
                    state.permits -= 1;
                    permit.take().into_iter().for_each(SemaphorePermit::forget);
                    continue;
                }
                state.limit.paused_until(Instant::now())
            };
            match pause {
                Some(until) => heartbeat.idle(tokio::time::sleep_until(until.into())).await,
                None => return CallSlot { _permit: permit },
            }
        }
    }

    /// Slow calls must not hold up the other keys while the application has a free worker.
    async fn widen_while_stalled(&self, application: &Availability) -> Infallible {
        let _only_one = self.widening.acquire().await;
        loop {
            tokio::time::sleep(STALL).await;
            let can_widen = {
                let state = lock(&self.state);
                state.limit.is_reduced() && state.permits <= state.limit.limit()
            };
            if can_widen && application.has_free_worker().await {
                let mut state = lock(&self.state);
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
                Load::Queued => "requests wait for the application's workers or pool",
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sidecar::{Endpoint, FailedProbe, Request, Response};
    use malote_core::BoxFuture;
    use std::{future::pending, pin::pin, sync::Arc};
    use tokio::sync::Notify;

    struct Workers {
        probed: Notify,
        free: Semaphore,
    }

    impl Endpoint for Workers {
        fn send<'a>(&'a self, _: Request<'a>) -> BoxFuture<'a, Response> {
            Box::pin(pending())
        }

        fn probe(&self) -> BoxFuture<'_, Result<(), FailedProbe>> {
            self.probed.notify_one();
            Box::pin(async {
                drop(self.free.acquire().await);
                Ok(())
            })
        }

        fn refuses_connections(&self) -> BoxFuture<'_, bool> {
            Box::pin(pending())
        }

        fn shares_workers(&self) -> bool {
            true
        }
    }

    #[tokio::test]
    async fn a_call_overtakes_two_hanging_ones_only_once_a_probe_finds_a_free_worker() {
        let workers = Arc::new(Workers { probed: Notify::new(), free: Semaphore::new(0) });
        let calls = CallSlots::new(16, false, Some(Availability::new(workers.clone(), Duration::ZERO)));
        let heartbeat = Heartbeat::detached();
        let _hanging = [calls.acquire(&heartbeat).await, calls.acquire(&heartbeat).await];
        let mut third = pin!(calls.acquire(&heartbeat));
        tokio::select! {
            _ = &mut third => panic!("a third call has begun without a free worker"),
            () = workers.probed.notified() => workers.free.add_permits(1),
        }
        let _slot = third.await;
        assert_eq!(calls.available(Instant::now()), 3);
    }
}
