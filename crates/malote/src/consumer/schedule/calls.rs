//! The slots for the calls of a service's effects or pushes. First attempts and retries share them.

use crate::{consumer::execute::ExecutionError, handler::availability::Availability, lock::lock};
use malote_core::internal::delivery::{self, Call, Demand, Load, Symptom};
use std::{
    convert::Infallible,
    sync::Mutex,
    time::{Duration, Instant},
};
use tokio::sync::{Semaphore, oneshot};

type Slots = delivery::Slots<oneshot::Sender<()>>;

/// How many steps of a handler may be checked or await their record, in addition to the running calls. With fewer, groups would be too small
/// to save anything, and each wait for a group would leave the application idle.
const MAX_AHEAD: usize = 128;
/// How often a reduced limit is logged.
const LOG_INTERVAL: Duration = Duration::from_secs(60);
/// With so many checked steps waiting for a slot, the application stays busy while results wait.
const BACKLOG: usize = 48;

pub(in crate::consumer) struct CallSlots {
    slots: Mutex<Slots>,
    logged: Mutex<Option<Instant>>,
    max_steps: usize,
    application: Option<Availability>,
    widening: Semaphore,
}

/// A slot, or the request for one.
pub(in crate::consumer) struct CallSlot<'c> {
    calls: &'c CallSlots,
    demand: Demand,
    request: Option<oneshot::Receiver<()>>,
}

/// The most steps of a handler that checks ahead.
pub(super) fn max_steps(calls: usize) -> usize {
    calls.saturating_add(MAX_AHEAD).min(Semaphore::MAX_PERMITS)
}

impl CallSlot<'_> {
    /// Records the end of its call.
    pub fn ended(&self, begun: Instant, error: Option<&ExecutionError>) {
        let symptom = match error {
            None => None,
            Some(ExecutionError::Handler(error)) => error.retry_symptom(),
            Some(_) => return,
        };
        self.calls.update(|slots| slots.ended(self.demand, begun, Instant::now(), symptom));
    }
}

impl Drop for CallSlot<'_> {
    fn drop(&mut self) {
        // under the lock, so that no grant comes in between
        self.calls.update(|slots| match self.request.take().is_none_or(|mut request| request.try_recv().is_ok()) {
            true => slots.release(self.demand),
            false => slots.withdraw(self.demand, oneshot::Sender::is_closed),
        });
    }
}

impl CallSlots {
    pub fn new(max: usize, checks_ahead: bool, application: Option<Availability>) -> Self {
        let (slots, logged) = (Mutex::new(Slots::new(max.min(Semaphore::MAX_PERMITS))), Mutex::default());
        let max_steps = if checks_ahead { max_steps(max) } else { max };
        Self { slots, logged, max_steps, application, widening: Semaphore::new(1) }
    }

    /// The most steps of a handler with a call that run at once.
    pub fn max_steps(&self) -> usize {
        self.max_steps
    }

    pub(super) fn read<T>(&self, read: impl FnOnce(&Slots) -> T) -> T {
        read(&lock(&self.slots))
    }

    pub fn has_backlog(&self) -> bool {
        self.read(Slots::waiting) >= BACKLOG
    }

    /// Waits for a slot. Cancel safe.
    pub async fn acquire(&self, demand: Demand) -> CallSlot<'_> {
        let ((grant, request), shared) =
            (oneshot::channel(), self.application.as_ref().filter(|it| it.shares_workers()));
        let mut slot = CallSlot { calls: self, demand, request: None };
        let request = slot.request.insert(request);
        self.update(|slots| {
            slots.share_workers(shared.is_some());
            slots.request(demand, grant);
        });
        let upkeep = async {
            match shared {
                _ if demand.call == Call::Retry(Symptom::Throttled) => Box::pin(self.end_pauses()).await,
                Some(application) if !demand.call.has_window() => Box::pin(self.widen_while_stalled(application)).await,
                _ => std::future::pending().await,
            }
        };
        tokio::select! {
            biased;
            _ = request => {}
            never = upkeep => match never {},
        }
        slot.request = None;
        slot
    }

    async fn end_pauses(&self) -> Infallible {
        loop {
            tokio::time::sleep(Slots::THROTTLE_PAUSE).await;
            self.update(|_| {});
        }
    }

    /// Slow calls must not hold up the other keys while the application has a free worker.
    async fn widen_while_stalled(&self, application: &Availability) -> Infallible {
        let _only_one = self.widening.acquire().await;
        loop {
            tokio::time::sleep(Slots::STALL).await;
            if self.read(Slots::is_stalled) && application.has_free_worker().await {
                self.update(Slots::widen);
            }
        }
    }

    /// Makes a change, and grants the slots that are free then.
    fn update<T>(&self, change: impl FnOnce(&mut Slots) -> T) -> T {
        let (mut slots, now) = (lock(&self.slots), Instant::now());
        let result = change(&mut slots);
        while let Some((_, grant)) = slots.grant(now) {
            // a request is withdrawn when its receiver is dropped
            let _ = grant.send(());
        }
        result
    }

    /// Adapts the limit to the end of a call.
    pub fn report(&self, service: &str, begun: Instant, load: Load) {
        let now = Instant::now();
        let Some(limit) = self.update(|slots| slots.report(begun, now, load)) else { return };
        let mut logged = lock(&self.logged);
        if logged.is_none_or(|logged| now > logged + LOG_INTERVAL) {
            *logged = Some(now);
            let cause = match load {
                Load::TimedOut => "requests time out",
                _ => "requests wait for the application's workers or pool",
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
    use crate::handler::endpoint::{Endpoint, Exchange, FailedProbe, Request};
    use futures::FutureExt;
    use malote_core::BoxFuture;
    use std::{future::pending, pin::pin, sync::Arc};
    use tokio::sync::Notify;

    const FIRST: Demand = Demand { handler: 0, call: Call::First };

    struct Workers {
        probed: Notify,
        free: Semaphore,
    }

    impl Endpoint for Workers {
        fn send<'a>(&'a self, _: Request<'a>) -> BoxFuture<'a, Exchange> {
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
        let _hanging = [calls.acquire(FIRST).await, calls.acquire(FIRST).await];
        let mut third = pin!(calls.acquire(FIRST));
        tokio::select! {
            _ = &mut third => panic!("a third call has begun without a free worker"),
            () = workers.probed.notified() => workers.free.add_permits(1),
        }
        let _slot = third.await;
        assert_eq!(calls.read(Slots::limit), 3);
    }

    #[tokio::test]
    async fn a_cancelled_request_keeps_no_slot_whether_it_was_granted_or_not() {
        let calls = CallSlots::new(1, false, None);
        let slot = calls.acquire(FIRST).await;
        assert!(calls.acquire(FIRST).now_or_never().is_none());
        let mut granted = Box::pin(calls.acquire(FIRST));
        assert!((&mut granted).now_or_never().is_none());
        drop((slot, granted));
        let slots = [(); 2].map(|()| calls.acquire(FIRST).now_or_never());
        assert_eq!(slots.map(|slot| slot.is_some()), [true, false]);
    }
}
