//! One query polls for scheduled messages, retries, saga actions, a pause and new outbox rows.
//!
//! The timer task runs it, because it polls most often. The other tasks skip their own queries while a recent result shows no
//! work for them. Without such a result they poll by themselves, so none depends on the timer task.

use malote_core::{Schedule, internal::PendingWork};
use std::time::Duration;
use tokio::{
    sync::watch,
    time::{Instant, timeout_at},
};

#[derive(Clone, Copy)]
pub(crate) struct Poll {
    /// When its query began.
    pub(crate) asked: Instant,
    pub(crate) schedule: Schedule,
    pub(crate) work: PendingWork,
}

/// The latest result.
#[derive(Clone, Default)]
pub(crate) struct WorkPoll(watch::Sender<Option<Poll>>);

impl WorkPoll {
    pub(crate) fn share(&self, poll: Poll) {
        self.0.send_replace(Some(poll));
    }

    pub(crate) async fn next_result(&self) {
        // `self` keeps the channel open
        let _ = self.0.subscribe().changed().await;
    }

    /// Whether a result younger than `max_age` shows no work.
    pub(crate) fn is_idle(&self, max_age: Duration, has_work: impl Fn(PendingWork) -> bool) -> bool {
        self.idle_until(max_age, has_work).is_some()
    }

    /// Waits while [`is_idle`](Self::is_idle) holds.
    pub(crate) async fn wait_for(&self, max_age: Duration, has_work: impl Fn(PendingWork) -> bool) {
        let mut results = self.0.subscribe();
        while let Some(expiry) = self.idle_until(max_age, &has_work) {
            let _ = timeout_at(expiry, results.changed()).await;
        }
    }

    /// A sidecar's recent result, if it shows that its coordinator needs no query of its own.
    pub(crate) fn for_coordinator(&self, interval: Duration) -> Option<Poll> {
        let (poll, max_age) = ((*self.0.borrow())?, interval.saturating_mul(2));
        let is_idle = !poll.work.coordinator && poll.schedule.next.is_none_or(|next| next > max_age);
        let work = PendingWork { retries: false, pause: false, ..poll.work };
        (is_idle && poll.asked.elapsed() < max_age).then_some(Poll { work, ..poll })
    }

    fn idle_until(&self, max_age: Duration, has_work: impl Fn(PendingWork) -> bool) -> Option<Instant> {
        let Poll { asked, work, .. } = (*self.0.borrow())?;
        asked.checked_add(max_age).filter(|expiry| !has_work(work) && Instant::now() < *expiry)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    const HOUR: Duration = Duration::from_secs(3600);

    #[tokio::test]
    async fn a_task_waits_only_while_a_recent_result_shows_no_work_for_it() {
        let poll = WorkPoll::default();
        let schedule = Schedule { now: chrono::Utc::now(), due: 0, next: None };
        let report = |pause| {
            poll.0.send_replace(Some(Poll {
                asked: Instant::now(),
                schedule,
                work: PendingWork { pause, ..Default::default() },
            }))
        };
        assert!(!poll.is_idle(HOUR, |work| work.pause), "there is no result");
        report(false);
        let mut waiting = Box::pin(poll.wait_for(HOUR, |work| work.pause));
        assert_eq!((&mut waiting).now_or_never(), None);
        report(true);
        assert_eq!(waiting.now_or_never(), Some(()));
        assert!(poll.is_idle(HOUR, |work| work.retries));
        // ends when the result is too old
        poll.wait_for(Duration::from_millis(1), |work| work.retries).await;
    }
}
