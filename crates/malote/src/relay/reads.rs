//! When the outbox is read, and how much of it.

use super::{
    Position,
    notifications::Notifications,
    store_task::{STORE_TIMEOUT, StoreTask, with_deadline},
};
use crate::{
    Timing,
    gathering::{Arrivals, Gathering},
    work_poll::WorkPoll,
};
use malote_core::{
    Envelope, Read, Row, Store, StoreError,
    internal::{NotifyRange, PendingWork},
    relay::{ResendBudget, SendScheduler, Window},
};
use std::time::Duration;
use tokio::time::Instant;

/// The largest target size of a read. The row count follows from the average row size so far.
const READ_BYTES: usize = 4 << 20;
pub(super) const READ_ROWS: usize = 4_000;
/// With this many ranges of gaps, only the gaps are read until some close.
const MAX_GAP_RANGES: usize = 10_000;
pub(super) const SHORTEST_POLL: Duration = Duration::from_millis(5);
/// How long to poll quickly after rows have arrived without a wake-up.
const UNANNOUNCED_FOR: Duration = Duration::from_secs(60);

/// What a batch costs the relay, the broker and its consumers, in reads.
const READS_PER_BATCH: f32 = 5.0;

/// `None` if the relay's anchor does not hold.
type ReadResult = Result<Option<Read>, StoreError>;

/// The reads of one leader, one at a time.
pub(super) struct Reads {
    pub(super) reading: StoreTask<(Window, ReadResult, Option<NotifyRange>)>,
    /// Whether the running read also requests notifications.
    is_requesting: bool,
    /// Whether notifications could arrive when the last read began.
    is_listening: bool,
    notifications: Notifications,
    next_poll: NextPoll,
    /// When the tail is read next.
    pub(super) next: Instant,
    /// When the tail was last read.
    last: Instant,
    pace: PollInterval,
    wake_ups: WakeUps,
    resends: Resends,
    /// Whether the last read of the tail reached its limit.
    has_backlog: bool,
    /// Average size of a row.
    row_bytes: usize,
    /// The size of a read that the service's buffer allows.
    pub(super) max_bytes: usize,
}

/// Whether the service's shared poll can replace the next read of the tail.
#[derive(PartialEq)]
enum NextPoll {
    Required,
    Optional,
    Skipped,
}

/// How soon the tail is read again.
struct PollInterval {
    poll: Duration,
    longest: Duration,
    /// The interval while commits are expected to notify.
    fallback: Duration,
    /// The interval between costly reads.
    probe: Duration,
    /// A wake-up came before the last read.
    announced: bool,
    /// When rows last arrived without a wake-up, from a writer that sends none.
    unannounced: Option<Instant>,
}

/// The commits that have woken the relay. Under load, one read waits for several.
struct WakeUps {
    /// Those after the last read began, whose rows that read may have missed.
    unread: Option<Arrivals>,
    gathering: Gathering,
    max_wait: Duration,
}

impl WakeUps {
    /// Only commits during the read show that the relay is busy. Those during its wait would justify any wait.
    fn was_read(&mut self, took: Duration, now: Instant) {
        self.gathering.began(self.unread.map_or(0, |unread| unread.count), now.into());
        self.gathering.ended(took.mul_f32(READS_PER_BATCH), now.into());
    }

    /// When their rows should be read.
    fn due(&self) -> Option<Instant> {
        Some(self.gathering.due(self.unread?, usize::MAX, self.max_wait).into())
    }
}

/// The rate limit on resends.
struct Resends {
    budget: ResendBudget,
    began: Instant,
}

impl Reads {
    /// Polls at least every `idle`, if given, and resends at most `again` rows per second.
    pub(super) fn new(idle: Option<Duration>, again: u32, timing: &Timing) -> Self {
        let (now, probe) = (Instant::now(), timing.outbox_probe);
        let longest = idle.unwrap_or(timing.outbox_poll);
        let fallback = idle.unwrap_or(timing.fallback_poll).max(longest);
        Self {
            reading: StoreTask::none(),
            is_requesting: false,
            next_poll: NextPoll::Required,
            is_listening: false,
            notifications: Notifications::new(now),
            next: now,
            last: now,
            pace: PollInterval { poll: SHORTEST_POLL, longest, fallback, probe, announced: false, unannounced: None },
            wake_ups: WakeUps { unread: None, gathering: Gathering::default(), max_wait: timing.max_gathering },
            resends: Resends { budget: ResendBudget::new(again, Duration::ZERO), began: now },
            has_backlog: false,
            row_bytes: 1024,
            max_bytes: READ_BYTES,
        }
    }

    /// Rows of one read.
    pub(super) fn limit(&self) -> usize {
        (self.max_bytes.min(READ_BYTES) / self.row_bytes.max(1)).clamp(2, READ_ROWS)
    }

    /// When to read the tail even though no sender has room: it may hold a new topic.
    pub(super) fn next_probe(&self) -> Instant {
        self.last + self.pace.probe
    }

    /// When the budget allows more resends.
    pub(super) fn next_resend(&self) -> Instant {
        self.resends.began + self.resends.budget.next()
    }

    /// Handles a wake-up: there are new rows.
    pub(super) fn wake(&mut self, scheduler: &SendScheduler) {
        let (now, unread) = (Instant::now(), &mut self.wake_ups.unread);
        *unread = Some(unread.map_or(Arrivals::one(now.into()), |unread| unread.and_one(now.into())));
        self.notifications.woken();
        self.next_poll = NextPoll::Required;
        // a backlog is read without a pause
        if !is_full(scheduler) && !self.has_backlog {
            self.next = self.wake_ups.due().unwrap_or(now);
        }
    }

    /// Skips a slow poll that is due, if the shared one has seen no new row. Returns whether it did.
    pub(super) fn skip_poll<S: Store>(&mut self, now: Instant, work: &WorkPoll, position: &Position<S>) -> bool {
        if now < self.next || self.next_poll == NextPoll::Required {
            return false;
        }
        let is_idle = position.is_listening() && work.is_idle(self.shared_poll_age(), self.needs_read());
        (self.next_poll, self.next) =
            if is_idle { (NextPoll::Skipped, now + self.pace.fallback) } else { (NextPoll::Required, now) };
        is_idle
    }

    /// Resolves when a poll that was skipped is needed after all.
    pub(super) fn skipped_poll_needed<'w>(&self, work: &'w WorkPoll) -> impl Future<Output = ()> + use<'w> {
        let needed =
            (self.next_poll == NextPoll::Skipped).then(|| work.wait_for(self.shared_poll_age(), self.needs_read()));
        async {
            match needed {
                Some(needed) => needed.await,
                None => std::future::pending().await,
            }
        }
    }

    pub(super) fn poll_now(&mut self) {
        (self.next_poll, self.next) = (NextPoll::Required, Instant::now());
    }

    /// Its results arrive at the interval of the slow poll, so they must last longer.
    fn shared_poll_age(&self) -> Duration {
        self.pace.fallback * 2
    }

    fn needs_read(&self) -> impl Fn(PendingWork) -> bool + use<> {
        let high = self.notifications.high();
        // a pause stops the shared poll
        move |work| work.pause || work.outbox_top.is_some_and(|top| top != high)
    }

    /// Starts a read if there may be rows to send, or if gaps must close before more can be read.
    pub(super) fn read_if_due<S: Store>(&mut self, now: Instant, scheduler: &SendScheduler, position: &Position<S>) {
        let (limit, full) = (self.limit(), is_full(scheduler));
        let again = self.resends.budget.allows(now - self.resends.began);
        let due = now >= self.next;
        let tail = due && (scheduler.has_room(limit) || now >= self.next_probe()) && !full;
        let gaps = due && full;
        if !tail && !gaps && !scheduler.has_ready(again) {
            return;
        }
        if tail {
            (self.pace.announced, self.last) = (self.wake_ups.unread.take().is_some(), now);
        }
        self.is_listening = position.is_listening();
        // a request must not delay the row that has woken the relay
        let is_requesting = tail && !self.pace.announced && self.is_listening && self.notifications.is_request_due(now);
        self.is_requesting = is_requesting;
        let (mut window, position) = (scheduler.window(limit, tail, again), position.clone());
        self.reading.begin(async move {
            let mut range = None;
            let read = async {
                if is_requesting {
                    range = position.request_notifications().await;
                }
                position.read(&window).await
            };
            let read = with_deadline("reading the outbox", STORE_TIMEOUT, read).await;
            // a read cut short by size counts as one that reached its limit
            if let Ok(Some(Read { rows, cut: true, .. })) = &read {
                window.limit = rows.len();
            }
            (window, read, range)
        });
    }

    /// Waits for the running read; forever if there is none.
    pub(super) async fn result(&mut self) -> (Window, ReadResult) {
        let (window, read, range) = self.reading.result().await;
        if self.is_requesting {
            self.notifications.requested(range, Instant::now());
        }
        (window, read)
    }

    /// Records a read, of which `again` rows are resends, and schedules the next.
    pub(super) fn was_read(&mut self, rows: &[Row], window: &Window, again: usize, scheduler: &SendScheduler) {
        if has_tail(window) || is_full(scheduler) {
            let now = Instant::now();
            if has_tail(window) {
                let is_woken = self.pace.announced || self.wake_ups.unread.is_some();
                let is_poll = self.is_listening && !is_woken && !self.has_backlog;
                self.notifications.was_read(window.high, rows.iter().map(|row| row.seq), is_poll, now);
            }
            self.has_backlog = rows.len() >= window.limit;
            if has_tail(window) && self.pace.announced && !self.has_backlog {
                self.wake_ups.was_read(now - self.last, now);
            }
            let is_notified = self.is_listening
                && !is_full(scheduler)
                && self.notifications.are_expected(scheduler.gap_parts() > 0, now);
            let poll = now + if is_notified { self.pace.relax() } else { self.pace.after(rows.len(), scheduler) };
            let woken = self.wake_ups.due().filter(|_| has_tail(window));
            // the shared poll does not look into gaps
            let is_slow = is_notified && self.pace.fallback > self.pace.longest && scheduler.gap_parts() == 0;
            self.next_poll =
                if is_slow && woken.is_none() && !self.has_backlog { NextPoll::Optional } else { NextPoll::Required };
            self.next = if self.has_backlog { now } else { woken.unwrap_or(poll) };
        }
        self.resends.budget.spend(again);
        let bytes: usize = rows.iter().filter_map(|row| row.envelope.as_ref().ok()).map(Envelope::size).sum();
        if let Some(average) = bytes.checked_div(rows.len()) {
            self.row_bytes = usize::midpoint(self.row_bytes, average).max(average);
        }
    }
}

impl PollInterval {
    /// The wait while commits notify. When they cease to, polling resumes at its fastest.
    fn relax(&mut self) -> Duration {
        self.poll = SHORTEST_POLL;
        self.fallback
    }

    /// The wait after a read that found `count` rows. It is short if more rows are likely to come without a wake-up,
    /// from a silent writer or into a gap, and doubles otherwise.
    fn after(&mut self, count: usize, scheduler: &SendScheduler) -> Duration {
        if count > 0 && !self.announced {
            self.unannounced = Some(Instant::now());
        }
        let has_silent_writers = self.unannounced.is_some_and(|last| last.elapsed() < UNANNOUNCED_FOR);
        let expects = count > 0 && (has_silent_writers || scheduler.gap_parts() > 0);
        self.poll = if expects { SHORTEST_POLL } else { self.poll * 2 };
        let longest = if is_full(scheduler) { self.longest.max(self.probe) } else { self.longest };
        self.poll = self.poll.min(longest);
        self.poll
    }
}

/// Whether there are too many gaps to take on more.
pub(super) fn is_full(scheduler: &SendScheduler) -> bool {
    scheduler.gap_parts() >= MAX_GAP_RANGES
}

/// Whether the window includes new rows, and not only gaps.
pub(super) fn has_tail(window: &Window) -> bool {
    window.high != i64::MAX
}

#[cfg(test)]
mod tests {
    use super::*;

    /// How long a commit waits after reads during each of which so many others came.
    fn wait(commits_per_read: usize) -> Duration {
        let mut wake_ups = WakeUps { unread: None, gathering: Gathering::default(), max_wait: Duration::from_secs(1) };
        let now = Instant::now();
        let commit = Arrivals::one(now.into());
        for _ in 0..40 {
            wake_ups.unread = (commits_per_read > 0).then_some(Arrivals { count: commits_per_read, ..commit });
            wake_ups.was_read(Duration::from_millis(1), now);
        }
        wake_ups.unread = Some(commit);
        wake_ups.due().unwrap() - now
    }

    /// A commit at a random time waits half an interval in the median.
    #[test]
    fn without_notifications_a_commit_waits_at_most_50_ms_however_long_the_relay_was_idle() {
        let timing = Timing::default();
        let mut reads = Reads::new(None, 1, &timing);
        let scheduler = SendScheduler::resume(Default::default(), 1, READ_ROWS);
        let waits: Vec<_> = (0..10_000).map(|_| reads.pace.after(0, &scheduler).as_millis()).collect();
        assert_eq!(waits[..3], [10, 20, 40]);
        assert!(waits[3..].iter().all(|wait| *wait == 50));
        assert!(reads.pace.relax() < Duration::from_secs(1));
        assert_eq!(reads.next_probe() - reads.last, Duration::from_millis(500), "costly reads stay rare");
    }

    #[test]
    fn a_relay_waits_only_if_commits_come_faster_than_it_reads() {
        assert_eq!([wait(0), wait(1)], [Duration::ZERO; 2]);
        assert!(wait(2) > Duration::ZERO);
    }
}
