//! Carries out the core's decisions as `malote`'s consumer does, with a store that takes no time.
//!
//! It is one process whose handlers make calls. It has no partitions, batches or limits of types.

use crate::{
    application::{Application, Response},
    workload::{MINUTE, SECOND, Workload},
};
use malote_core::{Class, internal::delivery::*, retry::Policy};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap, VecDeque},
    time::{Duration, Instant},
};

const TICK: u64 = 100;
const CONCURRENCY: usize = 16;
const MAX_CLAIMS: usize = 128;
const SLOW: Call = Call::Retry(Symptom::Slow);

/// An event, and what has become of it.
#[derive(Clone, Default)]
pub struct Message {
    pub responses: Vec<Response>,
    pub handled: Option<u64>,
    pub is_dead: bool,
    /// Whether it has been in a lane.
    is_parked: bool,
    attempts: u32,
    is_probe: bool,
}

struct Handler {
    breaker: Breaker,
    retries: Retries,
    suspended: BTreeSet<usize>,
    is_probing: bool,
}

/// Messages are named by the index of their event.
struct Engine<'w> {
    workload: &'w Workload,
    application: Application<'w>,
    random: fastrand::Rng,
    epoch: Instant,
    now: u64,
    messages: Vec<Message>,
    keys: HashMap<u64, VecDeque<usize>>,
    handlers: Vec<Handler>,
    slots: Slots<usize>,
    /// The claimed messages that wait for a slot.
    waiting: BTreeMap<Demand, VecDeque<usize>>,
    claimed: usize,
    /// By the time of their response.
    running: BTreeSet<(u64, usize, Demand)>,
    due: BTreeSet<(u64, usize)>,
    tokens: f64,
    stalled_since: u64,
}

/// Runs until nothing is left, or two hours after the fix.
pub fn run(workload: &Workload) -> Vec<Message> {
    let handler = |_| {
        let (retries, suspended, is_probing) = Default::default();
        Handler { breaker: Breaker::new(BreakerTiming::DEFAULT), retries, suspended, is_probing }
    };
    let (now, keys, waiting, claimed, running, due, stalled_since) = Default::default();
    let mut engine = Engine {
        workload,
        application: Application::new(workload),
        random: fastrand::Rng::with_seed(workload.fix),
        epoch: Instant::now(),
        messages: vec![Message::default(); workload.events.len()],
        handlers: (0..workload.handlers).map(handler).collect(),
        slots: Slots::new(CONCURRENCY.max(workload.workers)),
        tokens: workload.budget,
        now,
        keys,
        waiting,
        claimed,
        running,
        due,
        stalled_since,
    };
    engine.slots.share_workers(workload.shares_workers);
    engine.run();
    engine.messages
}

impl Message {
    fn symptom(&self) -> Option<Symptom> {
        self.responses.last()?.symptom
    }

    fn age(&self, now: u64) -> Duration {
        Duration::from_millis(self.responses.first().map_or(0, |first| now - first.at))
    }
}

impl Engine<'_> {
    fn run(&mut self) {
        let (mut arrivals, mut tick) = (self.workload.events.iter().enumerate().peekable(), 0);
        while (arrivals.peek().is_some() || !self.keys.is_empty()) && self.now < self.workload.fix + 120 * MINUTE {
            let next = [arrivals.peek().map(|(_, event)| event.at), self.running.first().map(|call| call.0)];
            self.now = next.into_iter().flatten().fold(tick, u64::min);
            if let Some((n, event)) = arrivals.next_if(|(_, event)| event.at == self.now) {
                let queue = self.keys.entry(event.key).or_default();
                queue.push_back(n);
                if queue.len() == 1 {
                    self.schedule(n);
                }
            } else if self.now == tick {
                tick += TICK;
                self.tokens = self.workload.budget.min(self.tokens + self.workload.budget / (SECOND / TICK) as f64);
                self.sweep();
            } else if let Some((_, n, demand)) = self.running.pop_first() {
                self.respond(n, demand);
            }
            self.claim();
            self.start_calls();
        }
    }

    fn instant(&self, at: u64) -> Instant {
        self.epoch + Duration::from_millis(at)
    }

    fn handler(&mut self, n: usize) -> &mut Handler {
        &mut self.handlers[self.workload.events[n].handler]
    }

    /// Queues the first message of a key for a slot.
    fn schedule(&mut self, n: usize) {
        let (message, handler) = (&self.messages[n], self.workload.events[n].handler);
        let breaker = &self.handlers[handler].breaker;
        let call = match message.symptom() {
            _ if message.is_probe && breaker.is_slow() => SLOW,
            Some(symptom) => Call::Retry(symptom),
            None if message.is_parked => Call::Resumed,
            None => Call::First,
        };
        self.claimed += usize::from(message.is_parked);
        if !message.is_probe && breaker.refuses(self.instant(self.now), message.symptom().is_some()) {
            return self.settle(n, Attempt::Withheld(Withheld::Suspended));
        }
        self.waiting.entry(Demand { handler, call }).or_default().push_back(n);
        self.slots.request(Demand { handler, call }, n);
    }

    fn start_calls(&mut self) {
        let now = self.instant(self.now);
        if !self.workload.shares_workers || !self.slots.is_stalled() {
            self.stalled_since = self.now;
        } else if now >= self.instant(self.stalled_since) + Slots::<usize>::STALL {
            self.stalled_since = self.now;
            self.application.has_free_worker(self.now).then(|| self.slots.widen());
        }
        while let Some((demand, n)) = self.slots.grant(now) {
            self.waiting.entry(demand).or_default().pop_front();
            let is_retry = self.messages[n].symptom().is_some();
            if self.messages[n].is_probe || self.handler(n).breaker.permit(now, is_retry) {
                let response = self.application.call(&self.workload.events[n], is_retry, self.now);
                self.messages[n].responses.push(response);
                self.running.insert((response.at, n, demand));
            } else {
                self.slots.release(demand);
                self.settle(n, Attempt::Withheld(Withheld::Suspended));
            }
        }
    }

    fn respond(&mut self, n: usize, demand: Demand) {
        let Message { ref responses, attempts, .. } = self.messages[n];
        let (Response { sent, symptom, retry_after, load, .. }, is_retry) =
            (responses[responses.len() - 1], responses.len() > 1);
        let (begun, now, key) = (self.instant(sent), self.instant(self.now), self.workload.events[n].key);
        if let Some(load) = load {
            self.slots.report(begun, now, load);
        }
        self.slots.ended(demand, begun, now, symptom);
        self.slots.release(demand);
        if is_retry {
            self.handler(n).retries.ended(symptom.is_some());
        }
        let Some(symptom) = symptom else {
            self.handler(n).breaker.succeeded(now);
            return self.settle(n, Attempt::Called);
        };
        let defer = retry_after.map(Duration::from_millis);
        self.settle(n, Attempt::Failed(Fault { class: Class::Transient, defer, is_lacking: false }));
        let failure = FailedAttempt {
            key,
            number: attempts + 1,
            is_retry,
            is_last: self.messages[n].is_dead,
            symptom,
            duration: now - begun,
            is_refusal: false,
        };
        let was_open = self.handler(n).breaker.is_open();
        self.handler(n).breaker.failed(now, failure);
        if !was_open && self.handler(n).breaker.is_open() {
            self.end_backoffs(demand.handler);
        }
    }

    fn end_backoffs(&mut self, handler: usize) {
        let has_failed = |n: usize| {
            self.workload.events[n].handler == handler && self.messages[n].symptom() != Some(Symptom::Throttled)
        };
        self.due = self.due.iter().map(|&(due, n)| (if has_failed(n) { due.min(self.now) } else { due }, n)).collect();
    }

    fn settle(&mut self, n: usize, attempt: Attempt) {
        let (message, handler) = (&mut self.messages[n], &mut self.handlers[self.workload.events[n].handler]);
        handler.is_probing &= !std::mem::take(&mut message.is_probe);
        self.claimed -= usize::from(message.is_parked);
        self.tokens += f64::from(message.attempts > 0 && !matches!(attempt, Attempt::Failed(_)));
        let facts = Facts {
            origin: if message.is_parked { Origin::Parked } else { Origin::Transport },
            inbox: Inbox::New,
            is_blocked: false,
            attempt,
            number: message.attempts + 1,
            age: message.age(self.now),
            has_key: true,
            is_outage: handler.breaker.is_outage(),
        };
        let verdict = settle(&facts, &Policy::default(), self.random.f64());
        message.is_parked |= verdict.blocks_lane();
        match verdict {
            Verdict::Retry { attempts, wait } => {
                message.attempts = attempts;
                self.due.insert((self.now + wait.as_millis() as u64, n));
            }
            Verdict::Suspend { .. } => drop(handler.suspended.insert(n)),
            Verdict::DeadLetter { .. } => message.is_dead = true,
            _ => message.handled = Some(self.now),
        }
        if !verdict.blocks_lane() {
            self.continue_key(n);
        }
    }

    fn continue_key(&mut self, n: usize) {
        let key = self.workload.events[n].key;
        let queue = self.keys.get_mut(&key).unwrap();
        queue.pop_front();
        let Some(&next) = queue.front() else { return drop(self.keys.remove(&key)) };
        self.messages[next].is_parked = self.messages[n].is_parked;
        self.schedule(next);
    }

    fn claimable(&self) -> usize {
        let apart = self.waiting.iter().filter(|(demand, _)| demand.call.has_window());
        let apart: usize = apart.map(|(_, queue)| queue.len()).sum();
        self.slots.parked_share().saturating_sub(self.claimed - apart).min(MAX_CLAIMS.saturating_sub(self.claimed))
    }

    fn take_token(&mut self, n: usize) -> bool {
        let cost = f64::from(self.messages[n].attempts > 0);
        let has_token = self.tokens >= cost;
        self.tokens -= if has_token { cost } else { 0.0 };
        has_token
    }

    /// The kinds of claims take turns.
    fn claim(&mut self) {
        let (kinds, first) = (self.handlers.len() + 1, self.random.usize(..=self.handlers.len()));
        for turn in first..first + kinds {
            match (turn % kinds).checked_sub(1) {
                None => self.claim_due(),
                Some(handler) => self.claim_suspended(handler),
            }
        }
    }

    fn claim_due(&mut self) {
        while let Some(&(due, n)) = self.due.first()
            && due <= self.now
            && self.claimable() > 0
            && self.take_token(n)
        {
            self.due.pop_first();
            let now = self.instant(self.now);
            if now > self.instant(due) + Retries::LATE && !self.handler(n).retries.admit_when_late(now) {
                self.claimed += 1;
                self.postpone(n);
            } else {
                self.schedule(n);
            }
        }
    }

    fn claim_suspended(&mut self, index: usize) {
        let Handler { suspended, is_probing, breaker, .. } = &self.handlers[index];
        let Some((&oldest, &newest)) = suspended.first().zip(suspended.last()) else { return };
        let now = self.instant(self.now);
        if *is_probing && breaker.is_outage() || breaker.next_resume(now) > now {
            return;
        }
        let most = self.claimable();
        let Handler { suspended, breaker, .. } = &mut self.handlers[index];
        let Some(Resume { count, pick, is_probe }) = breaker.resume(now, most, self.random.f64()) else { return };
        let select = |pick| match pick {
            Pick::Newest => Vec::from_iter(
                suspended.iter().rev().filter(|n| self.messages[**n].responses.is_empty()).take(count).copied(),
            ),
            Pick::From(at) => {
                suspended.range(oldest + ((newest - oldest) as f64 * at) as usize..).take(count).copied().collect()
            }
        };
        let picked = pick.with_fallbacks().map(select).find(|picked| !picked.is_empty()).unwrap();
        for n in picked {
            if self.take_token(n) {
                self.handlers[index].suspended.remove(&n);
                self.handlers[index].is_probing |= is_probe;
                self.messages[n].is_probe = is_probe;
                self.schedule(n);
            }
        }
    }

    /// Returns the retries to the store that would keep others from being claimed.
    fn sweep(&mut self) {
        let mut excess = Vec::new();
        for (demand, queue) in self.waiting.iter_mut().filter(|(demand, _)| demand.call.has_window()) {
            let kept = self.slots.max_waiting(*demand);
            excess.extend(queue.drain(kept.min(queue.len())..).map(|n| (*demand, n)));
        }
        for (demand, n) in excess {
            self.slots.withdraw(demand, |waiter| *waiter == n);
            self.postpone(n);
        }
    }

    fn postpone(&mut self, n: usize) {
        let (now, age, jitter) = (self.instant(self.now), self.messages[n].age(self.now), self.random.f64());
        let Handler { breaker, retries, .. } = self.handler(n);
        let reason = if breaker.is_outage() {
            Withheld::Suspended
        } else {
            Withheld::Postponed(retries.postpone(now, age, jitter))
        };
        self.settle(n, Attempt::Withheld(reason));
    }
}
