//! Decides what an outage logs: its beginning, a reminder each minute, and its end. No part of the public API.

use std::{
    fmt,
    time::{Duration, Instant},
};

/// The time between two lines about one outage.
pub const REMINDER: Duration = Duration::from_secs(60);

/// The current outage of one thing, if it has one. Each method returns what to log.
#[derive(Debug, Default)]
pub struct Outage(Option<Ongoing>);

#[derive(Debug)]
struct Ongoing {
    began: Instant,
    logged: Instant,
    last_failure: Instant,
    failures: u64,
}

/// What to log about a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notice {
    /// An outage has begun.
    Began,
    /// It is not over yet.
    Continues(Summary),
}

/// The extent of an outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Summary {
    /// How long it has lasted.
    pub lasted: Duration,
    /// How many failures it has had.
    pub failures: u64,
}

impl Outage {
    /// No outage.
    pub const NONE: Self = Self(None);

    /// Records a failure.
    pub fn failed(&mut self, now: Instant) -> Option<Notice> {
        let Some(ongoing) = &mut self.0 else {
            self.0 = Some(Ongoing { began: now, logged: now, last_failure: now, failures: 1 });
            return Some(Notice::Began);
        };
        (ongoing.last_failure, ongoing.failures) = (now, ongoing.failures.saturating_add(1));
        self.remind(now).map(Notice::Continues)
    }

    /// Returns a reminder if one is due, even without a further failure.
    pub fn remind(&mut self, now: Instant) -> Option<Summary> {
        let ongoing = self.0.as_mut().filter(|ongoing| now.saturating_duration_since(ongoing.logged) >= REMINDER)?;
        ongoing.logged = now;
        Some(ongoing.summary(now))
    }

    /// Records a success, which ends the outage.
    pub fn recovered(&mut self, now: Instant) -> Option<Summary> {
        self.0.take().map(|ongoing| ongoing.summary(now))
    }

    /// Ends the outage if nothing has failed for `quiet`. For callers to whom one success proves nothing.
    pub fn end_if_quiet(&mut self, now: Instant, quiet: Duration) -> Option<Summary> {
        let ended = self.0.take_if(|ongoing| now.saturating_duration_since(ongoing.last_failure) >= quiet)?;
        Some(ended.summary(ended.last_failure))
    }

    /// Whether there is an outage.
    pub fn is_ongoing(&self) -> bool {
        self.0.is_some()
    }
}

impl Ongoing {
    fn summary(&self, until: Instant) -> Summary {
        Summary { lasted: until.saturating_duration_since(self.began), failures: self.failures }
    }
}

impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} s and {} failure{}",
            self.lasted.as_secs(),
            self.failures,
            if self.failures == 1 { "" } else { "s" }
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn summary(seconds: u64, failures: u64) -> Summary {
        Summary { lasted: Duration::from_secs(seconds), failures }
    }

    #[test]
    fn an_outage_logs_its_beginning_a_reminder_each_minute_and_its_end() {
        let (mut outage, start) = (Outage::NONE, Instant::now());
        let at = |seconds| start + Duration::from_secs(seconds);
        assert_eq!((outage.recovered(at(0)), outage.remind(at(90))), (None, None));
        let notices: Vec<_> = (0..165).filter_map(|second| outage.failed(at(second))).collect();
        assert_eq!(notices, [Notice::Began, Notice::Continues(summary(60, 61)), Notice::Continues(summary(120, 121))]);
        assert_eq!((outage.remind(at(179)), outage.remind(at(180))), (None, Some(summary(180, 165))));
        assert_eq!((outage.recovered(at(190)), outage.recovered(at(191))), (Some(summary(190, 165)), None));
        assert_eq!(outage.failed(at(192)), Some(Notice::Began));
    }

    #[test]
    fn silence_ends_an_outage_at_its_last_failure() {
        let (mut outage, start, quiet) = (Outage::NONE, Instant::now(), Duration::from_secs(30));
        let at = |seconds| start + Duration::from_secs(seconds);
        outage.failed(at(0));
        outage.failed(at(20));
        assert_eq!(outage.end_if_quiet(at(49), quiet), None);
        assert_eq!(outage.end_if_quiet(at(50), quiet), Some(summary(20, 2)));
        assert!(!outage.is_ongoing());
    }
}
