//! Adapts the number of concurrent calls to an endpoint: it halves on overload, and grows by one after a round of successes.
//! If calls occupy workers that users need too, it starts low and follows their use, like a TCP window.

use std::time::Instant;

/// A quick success counts as so many slow ones.
const LIGHT_WEIGHT: usize = 16;
/// With fewer, one slow call would delay every other key.
const FIRST_WINDOW: usize = 2;

/// What the end of a call says about its endpoint's load.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Load {
    /// It succeeded well within its timeout.
    Light,
    /// It succeeded, but took most of its timeout.
    Heavy,
    /// It has waited for a worker that the application's users need too.
    Queued,
    /// It timed out.
    TimedOut,
}

/// How many calls may run at once.
#[derive(Clone, Copy, Debug)]
pub(super) struct CallLimit {
    max: usize,
    limit: usize,
    /// With shared workers: the part of the limit that is known to be needed.
    window: Option<usize>,
    successes: usize,
    /// When the last overload was counted. Calls that began earlier report the same one.
    reduced: Option<Instant>,
}

impl CallLimit {
    /// Starts at the configured maximum.
    pub fn new(max: usize) -> Self {
        Self { max, limit: max, window: None, successes: 0, reduced: None }
    }

    /// How many calls may run at once.
    pub fn limit(&self) -> usize {
        self.window.map_or(self.limit, |window| window.min(self.limit))
    }

    /// The configured maximum.
    pub fn max(&self) -> usize {
        self.max
    }

    pub fn shares_workers(&self) -> bool {
        self.window.is_some()
    }

    /// Says whether calls share the endpoint's workers with its users.
    pub fn share_workers(&mut self, shares: bool) {
        self.window = shares.then(|| self.window.unwrap_or(FIRST_WINDOW));
    }

    /// With shared workers, allows one call more than are running. After each call, that doubles them in a round.
    pub fn follow(&mut self, running: usize) {
        self.window = self.window.map(|_| FIRST_WINDOW.max(running + 1));
    }

    /// With shared workers, allows one more call, because a worker is free.
    pub fn widen(&mut self, running: usize) {
        let wider = self.max.min(self.limit().max(running) + 1);
        if self.window.is_some() {
            (self.window, self.limit) = (Some(wider), self.limit.max(wider));
        }
    }

    /// Whether the limit is below the configured maximum.
    pub fn is_reduced(&self) -> bool {
        self.limit() < self.max
    }

    /// Records the end of a call.
    pub fn report(&mut self, begun: Instant, now: Instant, load: Load) {
        if self.reduced.is_some_and(|reduced| begun <= reduced) {
            return;
        }
        if let Load::Light | Load::Heavy = load {
            if self.window.is_none_or(|window| window > self.limit) {
                self.successes += if load == Load::Light { LIGHT_WEIGHT } else { 1 };
            }
            if self.successes / LIGHT_WEIGHT >= self.limit {
                (self.limit, self.successes) = (self.max.min(self.limit.saturating_add(1)), 0);
            }
            return;
        }
        (self.limit, self.successes, self.reduced) = ((self.limit() / 2).max(1), 0, Some(now));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    const MS: Duration = Duration::from_millis(1);

    #[test]
    fn a_round_of_timeouts_halves_the_limit_once_and_successes_restore_it() {
        let (mut calls, now) = (CallLimit::new(16), Instant::now());
        (0..16).for_each(|_| calls.report(now, now + MS, Load::TimedOut));
        assert_eq!(calls.limit(), 8);
        (0..8).for_each(|_| calls.report(now + MS * 2, now + MS * 3, Load::Light));
        assert_eq!(calls.limit(), 9);
        (0..1_000).for_each(|_| calls.report(now + MS * 2, now + MS * 3, Load::Light));
        assert_eq!(calls.limit(), 16);
    }

    #[test]
    fn slow_successes_restore_the_limit_slowly() {
        let (mut calls, now) = (CallLimit::new(2), Instant::now());
        calls.report(now, now, Load::TimedOut);
        let limits = (0..16).map(|_| {
            calls.report(now + MS, now + MS, Load::Heavy);
            calls.limit()
        });
        assert_eq!(limits.filter(|limit| *limit == 1).count(), 15);
    }

    #[test]
    fn with_shared_workers_the_limit_starts_low_and_grows_only_while_it_is_used() {
        let (mut calls, now) = (CallLimit::new(16), Instant::now());
        let finish = |calls: &mut CallLimit, running: usize| {
            calls.follow(running);
            calls.report(now + MS, now + MS, Load::Light);
            calls.limit()
        };
        assert_eq!(finish(&mut calls, 1), 16);
        calls.share_workers(true);
        assert_eq!(calls.limit(), 2);
        assert_eq!([2, 3, 4, 5].map(|running| finish(&mut calls, running)), [3, 4, 5, 6]);
        calls.report(now, now, Load::Queued);
        assert!((0..1_000).all(|_| finish(&mut calls, 1) == 2));
        assert_eq!([2, 3, 3, 3].map(|running| finish(&mut calls, running)), [3, 3, 3, 4]);
        (0..20).for_each(|_| calls.widen(0));
        assert_eq!(calls.limit(), 16);
    }
}
