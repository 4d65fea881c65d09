//! Adapts the size of a type's batched pushes: it halves after a failure, and grows with successes. If batches keep failing,
//! they pause.

use std::time::{Duration, Instant};

/// The failures in a row before the first pause.
const FAILURES_TO_PAUSE: u32 = 3;
const FIRST_PAUSE: Duration = Duration::from_secs(1);
const LONGEST_PAUSE: Duration = Duration::from_secs(60);

/// How many events the next request may have.
#[derive(Clone, Copy, Debug)]
pub struct BatchSize {
    max: usize,
    size: usize,
    failures: u32,
    /// When the last failure was counted. Batches that began earlier say nothing about the new size.
    reduced: Option<Instant>,
    paused_until: Option<Instant>,
}

impl BatchSize {
    /// Starts at the configured maximum.
    pub fn new(max: usize) -> Self {
        Self { max, size: max, failures: 0, reduced: None, paused_until: None }
    }

    /// The current size; 1 during a pause.
    pub fn get(&self, now: Instant) -> usize {
        if self.paused_until.is_some_and(|until| now < until) { 1 } else { self.size }
    }

    /// Records a success, and returns whether it is the first after a pause.
    pub fn succeeded(&mut self, begun: Instant) -> bool {
        if self.is_outdated(begun) {
            return false;
        }
        (self.size, self.failures) = (self.max.min(self.size + self.size.div_ceil(8)), 0);
        self.paused_until.take().is_some()
    }

    /// Records the failure of a batch of so many events, and returns the pause that it begins.
    pub fn failed(&mut self, events: usize, begun: Instant, now: Instant) -> Option<Duration> {
        if self.is_outdated(begun) {
            return None;
        }
        self.size = self.size.min((events / 2).max(2));
        (self.failures, self.reduced) = (self.failures.saturating_add(1), Some(now));
        let doublings = self.failures.checked_sub(FAILURES_TO_PAUSE)?;
        let pause = FIRST_PAUSE.saturating_mul(2u32.saturating_pow(doublings)).min(LONGEST_PAUSE);
        self.paused_until = Some(now + pause);
        Some(pause)
    }

    fn is_outdated(&self, begun: Instant) -> bool {
        self.reduced.is_some_and(|reduced| begun < reduced)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: Duration = Duration::from_millis(1);

    #[test]
    fn batches_that_keep_failing_pause_for_longer_and_recover() {
        let (mut size, mut now) = (BatchSize::new(100), Instant::now());
        let steps = [(50, 0), (25, 0), (12, 1), (6, 2), (3, 4), (2, 8), (2, 16), (2, 32)];
        for (expected, seconds) in steps.into_iter().chain([(2, 60); 50]) {
            let pause = size.failed(size.get(now), now, now + MS).unwrap_or_default();
            // concurrent batches count once
            assert!(size.failed(2, now, now + MS).is_none() && !size.succeeded(now));
            assert_eq!(size.get(now + pause) == 1, seconds > 0);
            now += pause + MS;
            assert_eq!((size.get(now), pause.as_secs()), (expected, seconds));
        }
        assert_eq!((0..30).filter(|_| size.succeeded(now)).count(), 1);
        assert_eq!((size.get(now), size.failed(100, now, now)), (100, None));
    }
}
