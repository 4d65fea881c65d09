//! The concurrency and rate limits of one handler. An operator can tighten them, or pause the handler, while steps wait.

use crate::{context::limits::HandlerLimits, health::supervise::Heartbeat};
use malote_core::internal::{Limits, RateLimit, delivery::Rate};
use std::time::{Duration, Instant};
use tokio::sync::{Mutex, MutexGuard, watch};

pub(in crate::consumer) struct Limiter {
    state: watch::Sender<LimiterState>,
    /// Locked by the step whose turn is next. Under a rate limit, it stays locked until that step starts.
    rate: Mutex<Rate>,
}

#[derive(Clone, Copy)]
struct LimiterState {
    configured: HandlerLimits,
    operator: Limits,
    /// The steps that hold a permit.
    steps: usize,
}

pub(super) struct LimitPermit<'c> {
    limiter: &'c Limiter,
    rate: Option<MutexGuard<'c, Rate>>,
}

impl LimiterState {
    fn interval(&self) -> Option<Duration> {
        self.configured.interval.max(self.operator.rate.map(RateLimit::interval))
    }

    fn concurrency(&self) -> Option<usize> {
        self.operator.concurrency.map(|max| max as usize).into_iter().chain(self.configured.concurrency).min()
    }
}

impl Limiter {
    pub(super) fn new(configured: HandlerLimits) -> Self {
        let state = watch::Sender::new(LimiterState { configured, operator: Limits::default(), steps: 0 });
        Self { state, rate: Mutex::new(Rate::new(configured.interval.unwrap_or_default(), Instant::now())) }
    }

    /// Replaces the operator's limits, and returns whether they have changed.
    pub fn set(&self, limits: Limits) -> bool {
        self.state.send_if_modified(|state| std::mem::replace(&mut state.operator, limits) != limits)
    }

    pub fn is_paused(&self) -> bool {
        self.state.borrow().operator.paused
    }

    pub fn is_limited(&self) -> bool {
        let state = self.state.borrow();
        state.interval().is_some() || state.concurrency().is_some()
    }

    /// Whether a step is waiting for the limits. Only such a step subscribes to their changes.
    pub fn is_reached(&self) -> bool {
        self.state.receiver_count() > 0
    }

    /// How many messages the rate limit allows within `time`; at least one.
    pub(super) fn messages_within(&self, time: Duration) -> usize {
        self.state.borrow().interval().map_or(usize::MAX, |interval| time.div_duration_f64(interval) as usize).max(1)
    }

    /// Waits until the limits allow a step.
    pub(super) async fn enter(&self, heartbeat: &Heartbeat) -> LimitPermit<'_> {
        let mut rate = match self.rate.try_lock() {
            Ok(rate) => rate,
            Err(_) => heartbeat.idle(self.rate.lock()).await,
        };
        let mut changes = self.state.subscribe();
        loop {
            let (state, now) = (*changes.borrow_and_update(), Instant::now());
            rate.set_interval(state.interval().unwrap_or_default(), now);
            if state.concurrency().is_some_and(|max| state.steps >= max) {
                let _ = changes.changed().await;
            } else if state.interval().is_some() && rate.next() > now {
                let _ = heartbeat.idle(tokio::time::timeout_at(rate.next().into(), changes.changed())).await;
            } else {
                self.state.send_modify(|state| state.steps += 1);
                return LimitPermit { limiter: self, rate: state.interval().is_some().then_some(rate) };
            }
        }
    }
}

impl LimitPermit<'_> {
    pub(super) fn available(&self, now: Instant) -> usize {
        self.rate.as_ref().map_or(usize::MAX, |rate| rate.available(now))
    }

    pub(super) fn begin(&mut self, messages: usize, now: Instant) {
        self.rate.take().into_iter().for_each(|mut rate| rate.spend(now, messages));
    }
}

impl Drop for LimitPermit<'_> {
    fn drop(&mut self) {
        self.limiter.state.send_modify(|state| state.steps -= 1);
    }
}

#[cfg(all(test, feature = "sqlite"))]
mod tests {
    use super::*;
    use futures::FutureExt;

    #[tokio::test]
    async fn an_operator_can_lower_the_configured_concurrency_but_not_raise_it() {
        let (limiter, heartbeat) = (Limiter::new(HandlerLimits::default().concurrency(2)), Heartbeat::detached());
        let first = limiter.enter(&heartbeat).await;
        limiter.set(Limits { concurrency: Some(1), ..Limits::default() });
        let mut waiting = Box::pin(limiter.enter(&heartbeat));
        assert!((&mut waiting).now_or_never().is_none() && limiter.is_reached());
        limiter.set(Limits { concurrency: Some(9), ..Limits::default() });
        let _second = waiting.now_or_never().expect("the change wakes it");
        assert!(!limiter.is_reached());
        assert!(limiter.enter(&heartbeat).now_or_never().is_none());
        drop(first);
        assert!(limiter.enter(&heartbeat).now_or_never().is_some());
    }
}
