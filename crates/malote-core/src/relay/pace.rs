//! Limits how fast rows are sent after an outage.
//!
//! A recovering broker can be overwhelmed by the accumulated backlog. So after an unknown delivery outcome a sender
//! starts with a small batch that grows with each confirmation ([`InFlightLimit`]), and resends are rate limited
//! ([`ResendBudget`]). Only one relay leads, so neither depends on the number of replicas.

use std::time::Duration;

/// The initial batch after an unknown outcome.
const SLOW_START_ROWS: usize = 16;

/// A sender's in-flight limit: its full share, or less during a slow start.
#[derive(Clone, Copy, Debug)]
pub(super) struct InFlightLimit {
    now: usize,
    share: usize,
}

impl InFlightLimit {
    pub(super) fn full(share: usize) -> Self {
        Self { now: share, share }
    }

    /// The share follows the size of the rows.
    pub(super) fn resize(&mut self, share: usize) {
        if self.now == self.share {
            self.now = share;
        }
        self.share = share;
        self.now = self.now.min(share);
    }

    /// Begins a slow start.
    pub(super) fn shrink(&mut self) {
        self.now = SLOW_START_ROWS.min(self.share);
    }

    /// After `stored` rows were confirmed, as many more may be in flight.
    pub(super) fn grow(&mut self, stored: usize) {
        self.now = self.now.saturating_add(stored).min(self.share);
    }

    pub(super) fn rows(&self) -> usize {
        self.now
    }
}

/// A token bucket for resent rows, with a burst of a tenth of a second's rate.
#[derive(Clone, Copy, Debug)]
pub struct ResendBudget {
    per_second: f64,
    tokens: f64,
    /// When `tokens` was last updated, on the caller's clock.
    at: Duration,
}

impl ResendBudget {
    /// Creates an empty bucket at `now`. The rate is at least one row per second.
    pub fn new(per_second: u32, now: Duration) -> Self {
        Self { per_second: f64::from(per_second.max(1)), tokens: 0.0, at: now }
    }

    /// How many rows may be sent again now.
    pub fn allows(&mut self, now: Duration) -> usize {
        let since = now.saturating_sub(self.at).as_secs_f64();
        self.at = self.at.max(now);
        self.tokens = (self.tokens + since * self.per_second).min((self.per_second / 10.0).max(1.0));
        self.tokens.max(0.0) as usize
    }

    /// Counts rows that were sent again.
    pub fn spend(&mut self, rows: usize) {
        self.tokens -= rows as f64;
    }

    /// When it will next allow a worthwhile number of rows, if none are spent until then.
    pub fn next(&self) -> Duration {
        let wanted = (self.per_second / 40.0).max(1.0);
        self.at + Duration::from_secs_f64(((wanted - self.tokens) / self.per_second).max(0.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::{prelude::*, test_runner::RngSeed};

    #[test]
    fn a_pace_begins_small_and_doubles() {
        let mut limit = InFlightLimit::full(1_000);
        limit.shrink();
        let mut sizes = Vec::new();
        while limit.rows() < 1_000 {
            sizes.push(limit.rows());
            limit.grow(limit.rows());
        }
        assert_eq!(sizes, [16, 32, 64, 128, 256, 512]);
    }

    #[test]
    fn a_pace_follows_its_share() {
        let mut limit = InFlightLimit::full(100);
        limit.resize(200);
        assert_eq!(limit.rows(), 200);
        limit.shrink();
        limit.resize(8);
        assert_eq!(limit.rows(), 8);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(17), ..ProptestConfig::default() })]
        #[test]
        fn a_budget_is_kept_in_every_second(
            rate in 1u32..5_000,
            takes in proptest::collection::vec((0u64..300, 0usize..1_000), 1..200),
        ) {
            let (mut now, mut budget) = (Duration::ZERO, ResendBudget::new(rate, Duration::ZERO));
            let mut spent: Vec<(Duration, usize)> = Vec::new();
            for (pause, want) in takes {
                now += Duration::from_millis(pause);
                let rows = want.min(budget.allows(now));
                budget.spend(rows);
                spent.push((now, rows));
            }
            for (from, _) in &spent {
                let second = spent.iter().filter(|(at, _)| at >= from && *at < *from + Duration::from_secs(1));
                let rows: usize = second.map(|(_, rows)| rows).sum();
                prop_assert!(rows as f64 <= f64::from(rate) * 1.1 + 1.0, "{rows} rows in the second from {from:?}");
            }
        }

        #[test]
        fn a_budget_allows_something_when_it_said_it_would(rate in 1u32..5_000, spend in 0usize..10_000) {
            let mut budget = ResendBudget::new(rate, Duration::from_secs(1));
            budget.allows(Duration::from_secs(2));
            budget.spend(spend);
            let next = budget.next() + Duration::from_micros(1);
            prop_assert!(budget.allows(next.max(Duration::from_secs(2))) >= 1);
        }
    }
}
