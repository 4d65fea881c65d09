//! Decides how soon the outbox is polled again. Short intervals are only for *silent* writers, whose commits send no wake-up.

use super::notifications::IDLE_AFTER;
use std::time::Duration;
use tokio::time::Instant;

pub(crate) const SHORTEST_POLL: Duration = Duration::from_millis(5);
/// How long a silent writer is expected to write again.
const SILENT_FOR: Duration = Duration::from_secs(60);

/// What a read has found.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Found {
    Nothing,
    /// Rows that a wake-up or a backlog accounts for.
    Announced,
    Unannounced,
}

pub(super) struct PollInterval {
    interval: Duration,
    /// When the last read found rows whose wake-up may still be on its way.
    suspected: Option<Instant>,
    /// When a read last found rows whose wake-up never came.
    proven: Option<Instant>,
}

impl PollInterval {
    pub(super) fn new() -> Self {
        Self { interval: SHORTEST_POLL, suspected: None, proven: None }
    }

    pub(super) fn woken(&mut self) {
        self.suspected = None;
    }

    /// The wait after a read. It doubles up to `longest` while nothing is found.
    pub(super) fn after(&mut self, found: Found, longest: Duration, now: Instant) -> Duration {
        self.proven = self.suspected.or(self.proven);
        self.suspected = (found == Found::Unannounced).then_some(now);
        let is_proven_within = |period| self.proven.is_some_and(|at| now < at + period);
        let interval = match found {
            Found::Unannounced => SHORTEST_POLL,
            // it is not asked to notify until the relay is idle
            _ if is_proven_within(IDLE_AFTER) => SHORTEST_POLL,
            Found::Announced if is_proven_within(SILENT_FOR) => SHORTEST_POLL,
            // that poll may request notifications
            Found::Announced => IDLE_AFTER,
            Found::Nothing => self.interval * 2,
        };
        self.interval = interval.min(longest);
        self.interval
    }
}

#[cfg(test)]
mod tests {
    use super::{Found::*, *};

    /// The waits in milliseconds after these reads, each at the end of the wait before it.
    fn waits(poll: &mut PollInterval, reads: &[Found]) -> Vec<u128> {
        let mut now = Instant::now();
        let wait = |found: &Found| {
            let wait = poll.after(*found, crate::time::timing::Timing::default().outbox_poll, now);
            now += wait;
            wait.as_millis()
        };
        reads.iter().map(wait).collect()
    }

    #[test]
    fn without_notifications_a_commit_waits_at_most_50_ms_however_long_the_relay_was_idle() {
        let waits = waits(&mut PollInterval::new(), &vec![Nothing; 10_000]);
        assert_eq!(waits[..3], [10, 20, 40]);
        assert!(waits[3..].iter().all(|wait| *wait == 50));
    }

    #[test]
    fn a_late_wake_up_proves_no_silent_writer() {
        let mut poll = PollInterval::new();
        assert_eq!(waits(&mut poll, &[Announced, Nothing, Unannounced]), [50, 50, 5]);
        poll.woken();
        assert_eq!(waits(&mut poll, &[Announced, Nothing]), [50, 50]);
    }

    #[test]
    fn a_silent_writer_is_polled_for_until_the_relay_is_idle() {
        let reads = [&[Unannounced][..], &[Nothing; 13], &[Announced]].concat();
        let waits = waits(&mut PollInterval::new(), &reads);
        assert_eq!(waits[..10], [5; 10]);
        assert_eq!(waits[10..], [10, 20, 40, 50, 5]);
    }
}
