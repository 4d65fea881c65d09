//! What one handler's messages must pass: its circuit breaker, and its concurrency and rate limits.

use crate::{consumer::lock, service::Service, supervise::Heartbeat};
use malote_core::{
    Store,
    internal::delivery::{Breaker, FailedAttempt, Rate, Resume, State, Withheld},
};
use std::{
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};
use tokio::sync::{MutexGuard, Semaphore, SemaphorePermit};

/// The range of the delay of a message that is parked because of the limits.
const SHORTEST_DELAY: Duration = Duration::from_secs(1);
const LONGEST_DELAY: Duration = Duration::from_secs(120);
/// How many probes may run at once. Hanging ones must leave slots for the retries of other handlers.
const MAX_PROBES: usize = 3;

pub(in crate::consumer) struct Gate {
    service: Arc<str>,
    kind: String,
    /// With the latest error; `None` if it is switched off.
    breaker: Option<Mutex<(Breaker, String)>>,
    probes: Semaphore,
    /// With its size.
    concurrency: Option<(Semaphore, usize)>,
    /// Locked from a step's wait for it until the step starts.
    rate: Option<tokio::sync::Mutex<Rate>>,
    pace: Mutex<Pace>,
}

/// How fast the limits let messages through.
struct Pace {
    interval: Duration,
    /// A moving average of a step's time for one message.
    per_message: Duration,
    /// When the last message that was parked because of the limits is due.
    last_due: Instant,
}

pub(super) struct GatePermit<'c> {
    gate: &'c Gate,
    _slot: Option<SemaphorePermit<'c>>,
    rate: Option<MutexGuard<'c, Rate>>,
    /// When the step started, and with how many messages.
    started: Option<(Instant, usize)>,
}

impl Gate {
    pub fn new<S: Store>(service: &Service<S>, kind: &str, has_breaker: bool) -> Self {
        let (limits, now) = (service.limits.get(kind).copied().unwrap_or_default(), Instant::now());
        let breaker = has_breaker.then(|| (Breaker::new(service.settings.timing.probe_interval), String::new()));
        let interval = limits.interval.unwrap_or_default();
        Self {
            service: service.name.clone(),
            kind: kind.to_owned(),
            breaker: breaker.map(Mutex::new),
            probes: Semaphore::new(MAX_PROBES),
            concurrency: limits.concurrency.map(|max| (Semaphore::new(max.min(Semaphore::MAX_PERMITS)), max)),
            rate: limits.interval.map(|interval| Rate::new(interval, now).into()),
            pace: Mutex::new(Pace { interval, per_message: Duration::ZERO, last_due: now }),
        }
    }

    pub fn is_limited(&self) -> bool {
        self.concurrency.is_some() || self.rate.is_some()
    }

    /// Waits until the limits allow a step.
    pub(super) async fn enter(&self, heartbeat: &Heartbeat) -> GatePermit<'_> {
        let mut permit = GatePermit { gate: self, _slot: None, rate: None, started: None };
        if let Some((slots, _)) = &self.concurrency {
            permit._slot = slots.acquire().await.ok();
        }
        if let Some(rate) = &self.rate {
            let wait = async {
                let rate = rate.lock().await;
                if rate.next() > Instant::now() {
                    tokio::time::sleep_until(rate.next().into()).await;
                }
                rate
            };
            permit.rate = Some(heartbeat.idle(wait).await);
        }
        permit
    }

    /// The delay of a message that is parked because of the limits. Such messages come due at the pace that the limits allow.
    pub(super) fn throttle(&self, now: Instant) -> Withheld {
        let mut pace = lock(&self.pace);
        let slots = self.concurrency.as_ref().map(|(_, max)| *max as f64);
        let interval = pace.interval.max(slots.map(|slots| pace.per_message.div_f64(slots)).unwrap_or_default());
        let delay = (pace.last_due.saturating_duration_since(now) + interval).max(SHORTEST_DELAY);
        pace.last_due = now + delay.min(LONGEST_DELAY);
        Withheld::Throttled(if delay > LONGEST_DELAY { LONGEST_DELAY.mul_f64(1.0 + fastrand::f64()) } else { delay })
    }

    /// Whether a message may be attempted now. If the circuit breaker refuses, its state says so.
    pub fn permit<R, E>(&self, state: &mut State<R, E>) -> bool {
        let is_permitted = match state {
            State::Permitted { is_probe: true } => return true,
            State::Received => self.breaker(|breaker| breaker.permit(Instant::now())).unwrap_or(true),
            _ if state.is_pending() => !self.is_open(),
            _ => return false,
        };
        *state = if is_permitted { State::Permitted { is_probe: false } } else { State::Withheld(Withheld::Suspended) };
        is_permitted
    }

    pub fn is_open(&self) -> bool {
        self.breaker(|breaker| breaker.is_open()).unwrap_or(false)
    }

    pub fn is_outage(&self) -> bool {
        self.breaker(|breaker| breaker.is_outage()).unwrap_or(false)
    }

    /// The handler's latest error.
    pub fn cause(&self) -> String {
        self.breaker.as_ref().map(|breaker| lock(breaker).1.clone()).unwrap_or_default()
    }

    pub fn succeeded(&self) {
        self.update(None, |breaker, now| breaker.succeeded(now));
    }

    pub fn failed(&self, failures: Vec<(FailedAttempt, String)>) {
        for (failure, cause) in failures {
            self.update(Some(cause), |breaker, now| breaker.failed(now, failure));
        }
    }

    /// Another process has suspended messages, for this cause.
    pub fn adopt(&self, cause: String) {
        self.update(Some(cause).filter(|_| !self.is_open()), Breaker::adopt);
    }

    pub fn can_probe(&self) -> bool {
        self.probes.available_permits() > 0
    }

    /// A probe holds this until it has ended.
    pub fn probe(&self) -> Option<SemaphorePermit<'_>> {
        self.probes.try_acquire().ok()
    }

    /// Permits up to `limit` suspended messages. Without a circuit breaker, another process has suspended them.
    pub fn resume(&self, limit: usize) -> Option<Resume> {
        let resume = |breaker: &mut Breaker| breaker.resume(Instant::now(), limit, fastrand::f64());
        self.breaker(resume).unwrap_or_else(|| resume(&mut Breaker::new(Duration::MAX)))
    }

    /// Reads or changes the circuit breaker, unless it is switched off.
    pub fn breaker<T>(&self, action: impl FnOnce(&mut Breaker) -> T) -> Option<T> {
        self.breaker.as_ref().map(|breaker| action(&mut lock(breaker).0))
    }

    /// Changes the circuit breaker, and logs if that opens or closes it.
    fn update(&self, new_cause: Option<String>, change: impl FnOnce(&mut Breaker, Instant)) {
        let Some(mut state) = self.breaker.as_ref().map(lock) else { return };
        let (breaker, cause) = &mut *state;
        if let Some(new_cause) = new_cause {
            *cause = new_cause;
        }
        let (was_open, service, r#type) = (breaker.is_open(), &self.service, &self.kind);
        change(breaker, Instant::now());
        match (was_open, breaker.is_open()) {
            (false, true) => {
                tracing::warn!(%service, r#type, "the circuit breaker is open; messages wait until a probe succeeds: {cause}");
            }
            (true, false) => tracing::info!(%service, r#type, "a probe has succeeded; suspended messages resume"),
            _ => {}
        }
    }
}

impl GatePermit<'_> {
    pub(super) fn available(&self, now: Instant) -> usize {
        self.rate.as_ref().map_or(usize::MAX, |rate| rate.available(now))
    }

    pub(super) fn begin(&mut self, messages: usize, now: Instant) {
        self.rate.take().into_iter().for_each(|mut rate| rate.spend(now, messages));
        self.started = Some((now, messages));
    }
}

impl Drop for GatePermit<'_> {
    fn drop(&mut self) {
        if let Some((since, messages)) = self.started {
            let mut pace = lock(&self.gate.pace);
            pace.per_message = (pace.per_message * 3 + since.elapsed().div_f64(messages.max(1) as f64)) / 4;
        }
    }
}
