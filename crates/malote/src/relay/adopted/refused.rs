//! Rows of an adopted table that the transport refused, and when each may be claimed again.
//!
//! Refused rows stay the oldest unpublished ones, and would fill every batch if they were claimed again at once. So
//! each backs off. After its last attempt a row becomes a dead letter or, if the source stores none, is skipped for as
//! long as this relay runs.

use malote_core::retry::Backoff;
use std::{collections::HashMap, time::Duration};
use tokio::time::Instant;

/// The most rows that are tracked. Further ones are claimed again at once.
const MAX_ROWS: usize = 10_000;

/// The refused rows, by the table's own ids.
pub(super) struct RefusedRows {
    rows: HashMap<String, RefusedRow>,
    backoff: Backoff,
    attempts: u32,
    keeps_dead: bool,
}

struct RefusedRow {
    attempts: u32,
    /// When it may be claimed again; `None` for never.
    again: Option<Instant>,
}

/// What follows from a refusal.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum AfterRefusal {
    /// It is tried again after this long.
    After(Duration),
    /// It has used all its attempts: this many.
    GivenUp(u32),
}

impl RefusedRows {
    /// `keeps_dead` says whether the source stores dead letters.
    pub(super) fn new(backoff: Backoff, attempts: u32, keeps_dead: bool) -> Self {
        Self { rows: HashMap::new(), backoff, attempts, keeps_dead }
    }

    /// Records a refusal; `jitter` is uniform in 0..1.
    pub(super) fn record(&mut self, id: &str, now: Instant, jitter: f64) -> AfterRefusal {
        if self.rows.len() >= MAX_ROWS && !self.rows.contains_key(id) {
            return AfterRefusal::After(Duration::ZERO);
        }
        let row = self.rows.entry(id.to_owned()).or_insert(RefusedRow { attempts: 0, again: None });
        row.attempts += 1;
        let wait = self.backoff.wait(row.attempts, jitter);
        let last = row.attempts >= self.attempts;
        row.again = (!last || self.keeps_dead).then(|| now + wait);
        if last { AfterRefusal::GivenUp(row.attempts) } else { AfterRefusal::After(wait) }
    }

    /// Forgets a row that was published after all, or is a dead letter.
    pub(super) fn forget(&mut self, id: &str) {
        self.rows.remove(id);
    }

    /// The rows that are not to be claimed now.
    pub(super) fn waiting(&self, now: Instant) -> Vec<String> {
        let waits = |row: &RefusedRow| row.again.is_none_or(|again| again > now);
        self.rows.iter().filter(|(_, row)| waits(row)).map(|(id, _)| id.clone()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    #[test]
    fn a_refused_row_waits_longer_each_time_and_is_given_up_at_last() {
        let mut refused = RefusedRows::new(Backoff { first: SECOND, most: 60 * SECOND }, 4, false);
        let mut now = Instant::now();
        for wait in [1, 2, 4] {
            assert_eq!(refused.record("a", now, 1.0), AfterRefusal::After(wait * SECOND));
            assert_eq!(refused.waiting(now), ["a"]);
            now += wait * SECOND;
            assert!(refused.waiting(now).is_empty(), "its time has come");
        }
        assert_eq!(refused.record("a", now, 1.0), AfterRefusal::GivenUp(4));
        assert_eq!(refused.waiting(now + 10_000 * SECOND), ["a"]);
        refused.forget("a");
        assert!(refused.waiting(now).is_empty());
    }

    /// Writing the dead letter may fail, and then the row is still there.
    #[test]
    fn a_row_is_claimed_again_until_its_dead_letter_is_written() {
        let mut refused = RefusedRows::new(Backoff { first: SECOND, most: SECOND }, 1, true);
        let now = Instant::now();
        for attempt in 1..4 {
            assert_eq!(refused.record("a", now, 1.0), AfterRefusal::GivenUp(attempt));
            assert_eq!(refused.waiting(now), ["a"]);
            assert!(refused.waiting(now + SECOND).is_empty());
        }
    }

    #[test]
    fn what_is_remembered_is_bounded() {
        let mut refused = RefusedRows::new(Backoff::default(), 3, true);
        let now = Instant::now();
        for n in 0..MAX_ROWS + 5 {
            refused.record(&n.to_string(), now, 0.5);
        }
        assert_eq!(refused.waiting(now).len(), MAX_ROWS);
    }
}
