//! Shares a service's call slots among its handlers, and among first attempts and retries.
//!
//! A free slot goes to the queue with the fewest running calls. What has failed gets less:
//!
//! | calls | get |
//! |---|---|
//! | retries of handlers whose last retry has failed | one slot, and for each up to a quarter of the slots if no other call waits |
//! | a handler's retries after a slow failure, which may occupy a worker for a whole timeout | one slot, and another after each round of successes; one for all handlers whose retries fail too |
//! | a handler's retries after `Retry-After` | as many slots as the application accepts |
//! | handlers that only fail slowly while first attempts wait | three quarters of the slots |

use super::{Load, Symptom, call_limit::CallLimit};
use std::{
    collections::{BTreeMap, VecDeque},
    time::{Duration, Instant},
};

/// What a call is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Call {
    /// A record from the transport.
    First,
    /// A parked message that has not failed.
    Resumed,
    /// A parked message whose last attempt has failed in this way.
    Retry(Symptom),
}

impl Call {
    /// Whether it may have to wait although slots are free.
    pub fn has_window(self) -> bool {
        self == SLOW || self == THROTTLED
    }
}

const SLOW: Call = Call::Retry(Symptom::Slow);
const THROTTLED: Call = Call::Retry(Symptom::Throttled);
/// So many waiting retries keep an application busy that accepts them again.
const MAX_THROTTLED: usize = 16;
const WIDENING: Duration = Duration::from_secs(2);

/// The calls that wait in one queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Demand {
    /// Identifies their handler.
    pub handler: usize,
    /// What they are for.
    pub call: Call,
}

/// The slots of a service in one process. `W` stands for a waiting call.
pub struct Slots<W> {
    limit: CallLimit,
    /// Only those with waiting or running calls.
    queues: BTreeMap<Demand, Queue<W>>,
    handlers: BTreeMap<usize, Handler>,
    turns: u64,
    last_prompt_answer: Option<Instant>,
    /// Since when calls have been waiting for the limit.
    waiting_since: Option<Instant>,
}

struct Queue<W> {
    waiting: VecDeque<W>,
    running: usize,
    /// When it last got a slot, or began to wait.
    turn: u64,
}

#[derive(Default)]
struct Handler {
    last_success: Option<Instant>,
    has_failed_retry: bool,
    is_hanging: bool,
    /// How many retries after a slow failure may run.
    slow_window: Window,
    /// Whether those fail even one at a time.
    shares_slow_slot: bool,
    /// How many retries after `Retry-After` may run.
    throttled_window: Window,
    throttled_until: Option<Instant>,
}

/// A number of calls that starts at one, grows by one after a round of successes while it is used, and halves after a failure.
#[derive(Default)]
struct Window {
    growth: f64,
}

impl Window {
    fn size(&self) -> usize {
        self.growth as usize + 1
    }

    fn adapt(&mut self, has_succeeded: bool, running: usize) {
        let wider = self.growth + 1.0 / self.size() as f64;
        self.growth = if has_succeeded { wider.min(running as f64) } else { self.growth / 2.0 };
    }
}

impl<W> Slots<W> {
    /// The pause between retries that keep getting `Retry-After`. While one waits, call [`grant`](Self::grant) this often.
    pub const THROTTLE_PAUSE: Duration = Duration::from_millis(100);
    /// How long calls wait before shared workers are probed.
    pub const STALL: Duration = Duration::from_millis(250);

    /// Creates at most `max` slots.
    pub fn new(max: usize) -> Self {
        let (queues, handlers) = Default::default();
        Self { limit: CallLimit::new(max), queues, handlers, turns: 0, last_prompt_answer: None, waiting_since: None }
    }

    /// How many calls may run at once.
    pub fn limit(&self) -> usize {
        self.limit.limit()
    }

    /// How many parked messages may run, or wait for a slot. A hanging retry must not keep the others from being claimed.
    pub fn parked_share(&self) -> usize {
        three_quarters(self.limit.max()).min(self.limit() + 1) + self.running(|demand| demand.call == SLOW).min(1)
    }

    /// How many such calls of a handler may wait. Further ones are postponed.
    pub fn max_waiting(&self, demand: Demand) -> usize {
        match demand.call {
            SLOW => self.handlers.get(&demand.handler).map_or(1, |handler| handler.slow_window.size()),
            THROTTLED => MAX_THROTTLED,
            _ => usize::MAX,
        }
    }

    /// Whether a handler's call that is no retry waits for a slot.
    pub fn is_awaited_by(&self, handler: usize) -> bool {
        self.has_waiting(|demand| demand.handler == handler && !matches!(demand.call, Call::Retry(_)))
    }

    /// Says whether calls share the endpoint's workers with its users.
    pub fn share_workers(&mut self, shares: bool) {
        self.limit.share_workers(shares);
    }

    /// Whether a call waits that [`widen`](Self::widen) would help.
    pub fn is_stalled(&self) -> bool {
        self.limit.is_reduced() && self.has_waiting(|demand| !demand.call.has_window())
    }

    /// With shared workers, allows one more call, because a worker is free.
    pub fn widen(&mut self) {
        self.limit.widen(self.running(|_| true));
    }

    /// The number of waiting calls.
    pub fn waiting(&self) -> usize {
        self.queues.values().map(|queue| queue.waiting.len()).sum()
    }

    /// Queues a call.
    pub fn request(&mut self, demand: Demand, waiter: W) {
        self.handlers.entry(demand.handler).or_default();
        let queue = Queue { waiting: VecDeque::new(), running: 0, turn: self.turns };
        self.queues.entry(demand).or_insert(queue).waiting.push_back(waiter);
    }

    /// Removes calls that wait no longer.
    pub fn withdraw(&mut self, demand: Demand, has_left: impl Fn(&W) -> bool) {
        self.shrink(demand, |queue| queue.waiting.retain(|waiter| !has_left(waiter)));
    }

    /// Gives a slot to the next call, until [`release`](Self::release).
    pub fn grant(&mut self, now: Instant) -> Option<(Demand, W)> {
        self.waiting_since =
            self.has_waiting(|demand| !demand.call.has_window()).then(|| self.waiting_since.unwrap_or(now));
        let (running, hanging) = (self.running(|_| true), self.running(|demand| self.may_hang(demand)));
        // a reduced limit must not be used up by calls that are expected to hang
        let is_spare = running >= self.limit();
        if is_spare && (running > hanging || running >= self.limit.max()) {
            return None;
        }
        let reserved = self.running(|demand| demand.call == SLOW && self.handlers[&demand.handler].shares_slow_slot);
        let failing = self.running(|demand| demand.call != SLOW && self.gives_way(demand));
        let is_allowed = |demand: Demand, queue: &Queue<W>| {
            let handler = &self.handlers[&demand.handler];
            match demand.call {
                _ if self.may_hang(demand) && (is_spare || hanging >= three_quarters(self.limit())) => false,
                SLOW if handler.shares_slow_slot => reserved == 0,
                SLOW => queue.running < handler.slow_window.size(),
                THROTTLED => queue.running < handler.throttled_window.size() && handler.throttled_until <= Some(now),
                // they would queue ahead of first attempts in an application with few workers
                _ => !self.gives_way(demand) || queue.running < self.limit.max().div_ceil(4),
            }
        };
        let (&demand, _) = (self.queues.iter())
            .filter(|(demand, queue)| !queue.waiting.is_empty() && is_allowed(**demand, queue))
            .min_by_key(|(demand, queue)| (self.gives_way(**demand) && failing > 0, queue.running, queue.turn))?;
        let queue = self.queues.get_mut(&demand)?;
        self.turns += 1;
        (queue.running, queue.turn) = (queue.running + 1, self.turns);
        Some((demand, queue.waiting.pop_front()?))
    }

    /// Frees a slot.
    pub fn release(&mut self, demand: Demand) {
        self.shrink(demand, |queue| queue.running -= 1);
        if demand.call == SLOW && !self.queues.contains_key(&demand) {
            self.handlers.entry(demand.handler).or_default().slow_window = Window::default();
        }
    }

    /// Records the end of a call that still has its slot. `symptom` is `None` if the message is not to be retried as a failure.
    pub fn ended(&mut self, demand: Demand, begun: Instant, now: Instant, symptom: Option<Symptom>) {
        let running = self.running(|other| other == demand);
        let is_in_the_way =
            symptom == Some(Symptom::Slow) && self.is_full(now) && self.has_waiting(|other| other.call == Call::First);
        let handler = self.handlers.entry(demand.handler).or_default();
        handler.is_hanging |= is_in_the_way && handler.last_success < Some(begun);
        if symptom.is_none() {
            (handler.last_success, handler.is_hanging) = (Some(now), false);
        }
        if let Call::Retry(_) = demand.call {
            handler.has_failed_retry = symptom.is_some();
        }
        let window = match demand.call {
            SLOW => &mut handler.slow_window,
            THROTTLED => &mut handler.throttled_window,
            _ => return,
        };
        let has_failed_alone = symptom.is_some() && window.size() == 1;
        window.adapt(symptom.is_none(), running);
        if demand.call == SLOW {
            handler.shares_slow_slot = has_failed_alone;
        } else if has_failed_alone {
            handler.throttled_until = Some(now + Self::THROTTLE_PAUSE);
        }
    }

    /// Adapts the limit to a response. A timeout shows overload only if the slots are exhausted and no later call has overtaken
    /// it. Otherwise its message hangs. Returns the limit if that reduces it.
    pub fn report(&mut self, begun: Instant, now: Instant, load: Load) -> Option<usize> {
        let running = self.running(|_| true);
        let is_overtaken = self.last_prompt_answer > Some(begun + now.saturating_duration_since(begun) / 2);
        // retries that have succeeded one at a time do not hang
        let has_widened = self.has_waiting(|demand| demand.call == SLOW && self.max_waiting(demand) > 2);
        let is_exhausted = has_widened
            || self.is_full(now)
            || self.running(|demand| demand.call != Call::First) >= three_quarters(self.limit.max());
        if load == Load::Light {
            self.last_prompt_answer = Some(now);
        }
        self.limit.follow(running);
        let before = self.limit();
        if load != Load::TimedOut || is_exhausted && !is_overtaken {
            self.limit.report(begun, now, load);
        }
        Some(self.limit()).filter(|limit| *limit < before)
    }

    /// With shared workers, calls also wait briefly while the window widens.
    fn is_full(&self, now: Instant) -> bool {
        self.waiting_since.is_some_and(|since| !self.limit.shares_workers() || now > since + WIDENING)
    }

    fn may_hang(&self, demand: Demand) -> bool {
        demand.call == SLOW || self.handlers[&demand.handler].is_hanging
    }

    fn gives_way(&self, demand: Demand) -> bool {
        matches!(demand.call, Call::Retry(_)) && self.handlers[&demand.handler].has_failed_retry
    }

    fn has_waiting(&self, counts: impl Fn(Demand) -> bool) -> bool {
        self.queues.iter().any(|(demand, queue)| counts(*demand) && !queue.waiting.is_empty())
    }

    fn running(&self, counts: impl Fn(Demand) -> bool) -> usize {
        self.queues.iter().filter(|(demand, _)| counts(**demand)).map(|(_, queue)| queue.running).sum()
    }

    fn shrink(&mut self, demand: Demand, change: impl FnOnce(&mut Queue<W>)) {
        let Some(queue) = self.queues.get_mut(&demand) else { return };
        change(queue);
        if queue.running == 0 && queue.waiting.is_empty() {
            self.queues.remove(&demand);
        }
    }
}

fn three_quarters(slots: usize) -> usize {
    (slots - slots.div_ceil(4)).max(1)
}
