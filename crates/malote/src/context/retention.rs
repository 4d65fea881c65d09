//! How long each kind of row is kept, and when it is safe to prune the inbox.
//!
//! The inbox must remember an event for longer than a duplicate can take to arrive: topic retention, plus the longest
//! retries, plus a day. The remaining margin is the maximum age of a replayed event. The stored answers of saga
//! participants follow the same rule.

use malote_core::{Prune, TopicRetention};
use std::{iter, time::Duration};

const DAY: Duration = Duration::from_secs(24 * 3600);

/// How long a service keeps old rows. Defaults are in parentheses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Retention {
    /// Inbox rows (25 days). Must exceed topic retention, plus the longest retries, plus a day. The default covers
    /// Redpanda's defaults, under which a record stays for up to 21 days.
    pub inbox: Duration,
    /// Idempotency keys and stored responses of the HTTP edge (1 day).
    pub answers: Duration,
    /// Dead letters. `None` (the default) keeps them until an operator redrives or discards them.
    pub dead: Option<Duration>,
    /// The audit log of operator actions (400 days). Erasures are never pruned.
    pub audit: Duration,
    /// State, steps and history of finished sagas, participants' operations, and overdue flows (90 days).
    pub sagas: Duration,
    /// Tombstones, which record a saga's outcome and prevent a second start (400 days from its end).
    pub tombstones: Duration,
    /// Maximum age of the oldest unpublished row before the service reports not ready (1 minute). A consumer backlog
    /// that does not move gets twice the longest handler deadline in addition.
    pub lag: Duration,
}

impl Default for Retention {
    fn default() -> Self {
        Self {
            inbox: 25 * DAY,
            answers: DAY,
            dead: None,
            audit: 400 * DAY,
            sagas: 90 * DAY,
            tombstones: 400 * DAY,
            lag: Duration::from_secs(60),
        }
    }
}

impl Retention {
    /// Lists what to prune. Deduplication data is included only if `inbox_is_safe`, and tombstones are kept at least as
    /// long as the inbox.
    pub(crate) fn prunes(&self, inbox_is_safe: bool) -> Vec<Prune> {
        let mut deduplication = Vec::new();
        if inbox_is_safe {
            deduplication.push(Prune::Inbox(self.inbox));
            deduplication.push(Prune::Operations(self.inbox.max(self.sagas)));
            deduplication.push(Prune::Tombstones(self.tombstones.max(self.inbox)));
        }
        let sagas = [Prune::Sagas(self.sagas), Prune::Flows(self.sagas)];
        let for_operators = [Prune::Audit(self.audit), Prune::Recovered(self.inbox)];
        let rest = iter::once(Prune::Answers(self.answers)).chain(for_operators).chain(sagas);
        deduplication.into_iter().chain(rest).chain(self.dead.map(Prune::Dead)).collect()
    }

    /// Up to which age the inbox is certain to remember a record. Its rows are kept by whole days.
    pub(crate) fn remembered(&self) -> Duration {
        self.inbox.saturating_sub(DAY).max(self.inbox / 2)
    }

    /// Returns the maximum age of a replayed event, or why pruning the inbox is unsafe with these settings. `retries`
    /// is the longest time from the first to the last attempt of any handler.
    pub(crate) fn check(&self, keeps: TopicRetention, retries: Duration) -> Result<Duration, String> {
        let records = match keeps {
            TopicRetention::For(records) => records,
            // assume the broker's default: a week for the segment to close, and a week of retention
            TopicRetention::Unknown | TopicRetention::Always => 14 * DAY,
        };
        // rows are kept by whole days of the event's own time
        let longest = records.saturating_add(retries).saturating_add(DAY);
        let max_age = self.inbox.saturating_sub(longest);
        if !max_age.is_zero() || keeps == TopicRetention::Always {
            return Ok(max_age);
        }
        Err(format!(
            "the inbox is kept for {}, but a duplicate can arrive for {}: topic retention of {}, retries for {}, and a \
             day of rounding. Lower the topics' retention.ms or segment.ms, or `malote log retention`. A service in Rust can \
             instead raise `Retention::inbox`",
            days(self.inbox),
            days(longest),
            days(records),
            days(retries)
        ))
    }
}

fn days(duration: Duration) -> String {
    let hours = duration.as_secs() / 3600;
    if hours >= 48 { format!("{} days", hours / 24) } else { format!("{duration:?}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_inbox_that_forgets_too_early_is_refused_with_the_reason() {
        let retention = Retention::default();
        assert!(retention.check(TopicRetention::For(14 * DAY), DAY).unwrap() >= malote_core::inspect::Replay::YOUNG);
        assert_eq!(retention.check(TopicRetention::For(21 * DAY), DAY), Ok(2 * DAY), "Redpanda's defaults");
        assert_eq!(retention.check(TopicRetention::Unknown, DAY), Ok(9 * DAY));
        assert_eq!(Retention { inbox: DAY, ..retention }.check(TopicRetention::Always, DAY), Ok(Duration::ZERO));
        let short = Retention { inbox: 3 * DAY, ..retention };
        let why = short.check(TopicRetention::For(7 * DAY), DAY).expect_err("too short");
        assert!(why.contains("3 days") && why.contains("9 days") && why.contains("7 days"), "{why}");
        assert!(short.check(TopicRetention::For(DAY), Duration::from_secs(60)).is_ok());
        assert!(
            retention.check(TopicRetention::For(DAY), Duration::MAX).is_err(),
            "tried again for ever, kept for ever"
        );
        let deduplication = |p: &Prune| matches!(p, Prune::Inbox(_) | Prune::Operations(_) | Prune::Tombstones(_));
        assert!(!short.prunes(false).iter().any(deduplication));
        assert_eq!(short.prunes(true).iter().filter(|p| deduplication(p)).count(), 3);
    }

    #[test]
    fn what_was_asked_is_known_as_long_as_the_inbox_and_sagas_and_tombstones_no_shorter_than_the_inbox() {
        for (sagas, operations) in [(90 * DAY, 90 * DAY), (DAY, 30 * DAY)] {
            let retention = Retention { inbox: 30 * DAY, tombstones: DAY, sagas, ..Retention::default() };
            let prunes = retention.prunes(true);
            assert!(prunes.contains(&Prune::Operations(operations)) && prunes.contains(&Prune::Sagas(sagas)));
            assert!(prunes.contains(&Prune::Tombstones(30 * DAY)));
        }
    }
}
