//! A rate limit that spaces messages evenly.

use std::time::{Duration, Instant};

/// Messages that are due within this time may start together. Timers and transactions are too coarse for high rates.
const BURST: Duration = Duration::from_millis(100);

/// Decides when the next messages may start.
#[derive(Clone, Copy, Debug)]
pub struct Rate {
    interval: Duration,
    next: Instant,
}

impl Rate {
    /// Allows one message in each `interval`.
    pub fn new(interval: Duration, now: Instant) -> Self {
        Self { interval: interval.max(Duration::from_nanos(1)), next: now }
    }

    /// Changes the interval. The next message waits no longer than the new one.
    pub fn set_interval(&mut self, interval: Duration, now: Instant) {
        let changed = Self::new(interval, self.next.min(now + interval));
        if changed.interval != self.interval {
            *self = changed;
        }
    }

    /// When the next message may start.
    pub fn next(&self) -> Instant {
        self.next
    }

    /// How many messages may start now.
    pub fn available(&self, now: Instant) -> usize {
        let late = now.checked_duration_since(self.next);
        late.map_or(0, |late| 1 + late.min(self.credit()).div_duration_f64(self.interval) as usize)
    }

    /// Counts messages that start now.
    pub fn spend(&mut self, now: Instant, messages: usize) {
        let from = self.next.max(now.checked_sub(self.credit()).unwrap_or(now));
        self.next = from + self.interval * u32::try_from(messages).unwrap_or(u32::MAX);
    }

    /// The most unused time that is made up for.
    fn credit(&self) -> Duration {
        BURST.saturating_sub(self.interval)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rate_is_reached_and_exceeded_by_at_most_one_burst() {
        let (mut random, start) = (fastrand::Rng::with_seed(50), Instant::now());
        for per_second in [1, 10, 30, 500, 20_000] {
            let mut rate = Rate::new(Duration::from_secs(1) / per_second, start);
            // an idle minute earns no credit
            let (mut now, mut started) = (start + Duration::from_secs(60), 0);
            while now < start + Duration::from_secs(70) {
                let count = rate.available(now);
                rate.spend(now, count);
                started += count as u32;
                now = rate.next() + Duration::from_micros(random.u64(..2_000));
            }
            let allowed = per_second * 98 / 10..=per_second * 10 + per_second / 10;
            assert!(allowed.contains(&started), "{started} in 10 s at {per_second} a second");
        }
    }
}
