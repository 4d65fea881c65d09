//! The circuit breaker of one handler in one process.
//!
//! ```text
//!   Closed ──many keys fail in a row──▶ Open ──a call succeeds──▶ Recovering ──ten intervals──▶ Closed
//!                                        ▲ one probe each interval    │ the rate doubles each interval
//!                                        └──many keys fail in a row───┘
//! ```
//!
//! Bad messages and an outage look alike until another key succeeds. So probes try different messages, and the failures of a
//! message that has been failing while others succeeded are no evidence.

use std::{
    collections::HashSet,
    time::{Duration, Instant},
};

/// How many keys must fail with no success between them.
const FAILING_KEYS: usize = 20;
/// The same for an endpoint that has refused every request since the process started.
const REFUSED_KEYS: usize = 3;
/// For so many intervals, a success shows that the messages which were failing already are at fault.
const SUCCESS_INTERVALS: u32 = 60;
const RECOVERY_INTERVALS: u32 = 10;

/// Decides whether a handler is called, and whether its failures count.
#[derive(Debug)]
pub struct Breaker {
    interval: Duration,
    phase: Phase,
    /// The keys that have failed since the last success, up to the threshold.
    failing: HashSet<u64>,
    /// Likewise, the keys whose first attempt was refused.
    refused: HashSet<u64>,
    last_success: Option<Instant>,
    last_failure: Option<Instant>,
    picked_newest: bool,
}

#[derive(Clone, Copy, Debug)]
enum Phase {
    Closed,
    Open { since: Instant, next_probe: Instant, is_adopted: bool },
    Recovering { since: Instant, step: u32, used: usize },
}

/// A retryable failure.
#[derive(Clone, Copy, Debug)]
pub struct FailedAttempt {
    /// Identifies the message's key.
    pub key: u64,
    /// The time since the message first failed; `None` if this is its first failure.
    pub failing_for: Option<Duration>,
    /// Whether the response suggests a misconfigured endpoint.
    pub is_refusal: bool,
}

/// The suspended messages to claim next.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Resume {
    /// How many.
    pub count: usize,
    /// Which ones.
    pub pick: Pick,
    /// Whether the breaker is open.
    pub is_probe: bool,
}

/// Selects among the suspended messages of a type.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Pick {
    /// The newest ones that have had no attempt.
    Newest,
    /// Those from this position on, where 0 is the oldest and 1 the newest.
    From(f64),
}

impl Breaker {
    /// Creates a closed breaker. `interval` is the time between two probes.
    pub fn new(interval: Duration) -> Self {
        let (failing, refused, last_success, last_failure) = Default::default();
        Self { interval, phase: Phase::Closed, failing, refused, last_success, last_failure, picked_newest: false }
    }

    /// Whether only probes are called.
    pub fn is_open(&self) -> bool {
        matches!(self.phase, Phase::Open { .. })
    }

    /// Whether failures use no attempts.
    pub fn is_outage(&self) -> bool {
        self.is_open() || self.failing.len() >= FAILING_KEYS || self.is_refused()
    }

    /// When it opened, if it is open and its endpoint refuses the requests.
    pub fn refused_since(&self) -> Option<Instant> {
        match self.phase {
            Phase::Open { since, .. } if self.is_refused() => Some(since),
            _ => None,
        }
    }

    fn is_refused(&self) -> bool {
        self.refused.len() >= if self.last_success.is_none() { REFUSED_KEYS } else { FAILING_KEYS }
    }

    /// When a message was last handled.
    pub fn last_success(&self) -> Option<Instant> {
        self.last_success
    }

    /// Records that a message was handled.
    pub fn succeeded(&mut self, now: Instant) {
        self.failing.clear();
        self.refused.clear();
        self.last_success = Some(now);
        if self.is_open() {
            self.phase = Phase::Recovering { since: now, step: 0, used: 0 };
        }
    }

    /// Records a retryable failure.
    pub fn failed(&mut self, now: Instant, FailedAttempt { key, failing_for, is_refusal }: FailedAttempt) {
        self.last_failure = Some(now);
        let quiet = self.quiet(now);
        let is_known_bad = failing_for.is_some_and(|age| quiet < age.min(self.interval * SUCCESS_INTERVALS));
        if !is_known_bad && self.failing.len() < FAILING_KEYS {
            self.failing.insert(key);
        }
        if is_refusal && failing_for.is_none() && self.refused.len() < FAILING_KEYS {
            self.refused.insert(key);
        }
        // a short burst of bad messages in a busy service stops no others
        if self.is_outage() && !self.is_open() && quiet >= self.interval {
            self.phase = Phase::Open { since: now, next_probe: now + self.interval, is_adopted: false };
        }
    }

    /// Adopts the outage of another process, unless a message has just succeeded here. Otherwise each process would spend attempts
    /// on finding it again.
    pub fn adopt(&mut self, now: Instant) {
        if self.quiet(now) >= self.interval && !self.is_open() {
            self.phase = Phase::Open { since: now, next_probe: now + self.interval, is_adopted: true };
        }
    }

    /// No message is suspended any more, so an adopted outage is over, unless this process has met it too.
    pub fn end_adoption(&mut self) {
        let has_evidence = self.failing.len() >= FAILING_KEYS || self.is_refused();
        if matches!(self.phase, Phase::Open { is_adopted: true, .. }) && !has_evidence {
            self.phase = Phase::Closed;
        }
    }

    /// The time since the last success.
    fn quiet(&self, now: Instant) -> Duration {
        self.last_success.map_or(Duration::MAX, |success| now.saturating_duration_since(success))
    }

    /// Whether a message that is no probe may be attempted. If so, it is counted.
    pub fn permit(&mut self, now: Instant) -> bool {
        !self.is_open() && self.take(now, 1) == 1
    }

    /// Permits up to `limit` suspended messages. `random` is uniform in 0..1.
    pub fn resume(&mut self, now: Instant, limit: usize, random: f64) -> Option<Resume> {
        let count = self.take(now, limit);
        if count == 0 {
            return None;
        }
        let is_failing = self.last_failure.is_some_and(|at| now < at + self.interval * 2);
        self.picked_newest = !self.picked_newest;
        let pick = match (self.is_open() || is_failing, self.picked_newest) {
            (false, _) => Pick::From(0.0),
            (true, true) => Pick::Newest,
            (true, false) => Pick::From(random),
        };
        Some(Resume { count, pick, is_probe: self.is_open() })
    }

    /// When [`resume`](Self::resume) permits a message.
    pub fn next_resume(&self, now: Instant) -> Instant {
        match self.phase {
            Phase::Open { next_probe, .. } => next_probe,
            Phase::Recovering { since, step, used } if used >= allowance(step) => since + self.interval * (step + 1),
            _ => now,
        }
    }

    fn take(&mut self, now: Instant, limit: usize) -> usize {
        match &mut self.phase {
            Phase::Closed => limit,
            Phase::Open { next_probe, .. } if now < *next_probe || limit == 0 => 0,
            Phase::Open { next_probe, .. } => {
                *next_probe = now + self.interval;
                1
            }
            Phase::Recovering { since, step, used } => {
                let current = now.saturating_duration_since(*since).div_duration_f64(self.interval) as u32;
                if current >= RECOVERY_INTERVALS {
                    self.phase = Phase::Closed;
                    return limit;
                }
                if current > *step {
                    (*step, *used) = (current, 0);
                }
                let count = limit.min(allowance(*step) - *used);
                *used += count;
                count
            }
        }
    }
}

/// How many messages one interval of a recovery permits.
fn allowance(step: u32) -> usize {
    2 << step
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::ops::Range;

    const SECOND: Duration = Duration::from_secs(1);

    fn fail(breaker: &mut Breaker, now: Instant, keys: Range<u64>, failing_for: Option<Duration>) {
        keys.for_each(|key| breaker.failed(now, FailedAttempt { key, failing_for, is_refusal: false }));
    }

    fn open(now: Instant) -> Breaker {
        let mut breaker = Breaker::new(SECOND);
        fail(&mut breaker, now, 0..20, None);
        breaker
    }

    #[test]
    fn it_opens_after_twenty_keys_without_a_success() {
        let (mut breaker, now) = (Breaker::new(SECOND), Instant::now());
        (0..100).for_each(|_| fail(&mut breaker, now, 0..19, None));
        breaker.succeeded(now);
        fail(&mut breaker, now + SECOND, 20..39, None);
        assert!(!breaker.is_outage() && breaker.permit(now));
        fail(&mut breaker, now + SECOND, 39..40, None);
        assert!(breaker.is_open() && !breaker.permit(now + SECOND * 100));
    }

    #[test]
    fn a_short_burst_of_failures_stops_no_calls() {
        let (mut breaker, now) = (Breaker::new(SECOND), Instant::now());
        breaker.succeeded(now);
        fail(&mut breaker, now + SECOND / 2, 0..1_000, None);
        assert!(breaker.is_outage() && breaker.permit(now + SECOND / 2));
        breaker.succeeded(now + SECOND / 2);
        assert!(!breaker.is_outage() && (0..5_000).all(|_| breaker.permit(now + SECOND)));
    }

    #[test]
    fn messages_that_failed_while_others_succeeded_are_no_evidence_for_a_minute() {
        let (mut breaker, now) = (Breaker::new(SECOND), Instant::now());
        breaker.succeeded(now);
        fail(&mut breaker, now + SECOND * 59, 0..100, Some(SECOND * 600));
        assert!(!breaker.is_outage());
        fail(&mut breaker, now + SECOND * 60, 0..100, Some(SECOND * 600));
        assert!(breaker.is_open());
    }

    #[test]
    fn six_hours_of_outage_permit_one_probe_a_second() {
        let start = Instant::now();
        let (mut breaker, mut picks) = (open(start), Vec::new());
        for now in (0..=6 * 3600 * 4).map(|quarter| start + SECOND / 4 * quarter) {
            assert!(!breaker.permit(now));
            let is_due = breaker.next_resume(now) <= now;
            let resume = breaker.resume(now, 100, 0.5);
            assert_eq!(resume.map(|resume| (resume.count, resume.is_probe)), is_due.then_some((1, true)));
            picks.extend(resume.map(|resume| resume.pick));
            fail(&mut breaker, now, 0..1, None);
        }
        assert_eq!(picks, [Pick::Newest, Pick::From(0.5)].repeat(3 * 3600));
    }

    #[test]
    fn a_recovery_doubles_the_rate_and_resumes_the_oldest_first() {
        let start = Instant::now();
        let (mut breaker, fixed) = (open(start), start + SECOND * 5);
        breaker.succeeded(fixed);
        let resumed = (0..11).map(|second| {
            let now = fixed + SECOND * second;
            let resume = breaker.resume(now, 5_000, 0.5).unwrap();
            assert_eq!((resume.pick, resume.is_probe), (Pick::From(0.0), false));
            assert_eq!(breaker.permit(now), second == 10);
            assert_eq!(breaker.next_resume(now), if second == 10 { now } else { now + SECOND });
            resume.count
        });
        assert_eq!(Vec::from_iter(resumed), [2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 5_000]);
    }

    #[test]
    fn only_a_process_without_a_recent_success_adopts_an_outage() {
        let now = Instant::now() + SECOND;
        for (success, adopts) in [(None, true), (Some(now - SECOND), true), (Some(now - SECOND / 2), false)] {
            let mut breaker = Breaker::new(SECOND);
            success.into_iter().for_each(|success| breaker.succeeded(success));
            breaker.adopt(now);
            assert_eq!(breaker.is_open(), adopts);
            breaker.end_adoption();
            assert!(!breaker.is_open());
        }
        let mut own = open(now);
        own.end_adoption();
        assert!(own.is_open());
    }

    #[test]
    fn refused_retries_show_no_misconfiguration() {
        let (mut breaker, now) = (Breaker::new(SECOND), Instant::now());
        (0..100)
            .for_each(|key| breaker.failed(now, FailedAttempt { key, failing_for: Some(SECOND), is_refusal: true }));
        assert!(breaker.is_open() && breaker.refused_since().is_none());
    }

    #[test]
    fn three_refused_keys_suffice_until_the_first_success() {
        let now = Instant::now();
        for (has_succeeded, failing_for) in [(false, None), (true, None), (false, Some(SECOND))] {
            let mut breaker = Breaker::new(SECOND);
            has_succeeded.then(|| breaker.succeeded(now));
            (0..3).for_each(|key| breaker.failed(now + SECOND, FailedAttempt { key, failing_for, is_refusal: true }));
            assert_eq!(breaker.refused_since().is_some(), !has_succeeded && failing_for.is_none());
        }
    }
}
