//! When the outbox is read, and how much of it.

use super::{
    Position,
    notifications::Notifications,
    poll_interval::{Found, PollInterval},
    store_task::{STORE_TIMEOUT, StoreTask, with_deadline},
};
use crate::{
    batching::gathering::{Arrivals, Gathering},
    time::{timing::Timing, work_poll::WorkPoll},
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
/// A timer would make a shorter wait this long or longer.
const SHORTEST_GATHERING: Duration = Duration::from_millis(1);
/// How long commits wait for the report of the batch before them.
const MAX_REPORT_WAIT: Duration = Duration::from_millis(5);

/// What a batch costs the relay, the broker and its consumers, in reads.
const READS_PER_BATCH: f32 = 5.0;

/// `None` if the relay's anchor does not hold.
type ReadResult = Result<Option<Read>, StoreError>;

/// The reads of one leader, one at a time.
pub(super) struct Reads {
    pub(super) reading: StoreTask<(Window, ReadResult, Option<NotifyRange>)>,
    /// Whether the running read also requests notifications.
    is_requesting: bool,
    /// Whether the running read is a hand-over, which runs no statement.
    is_handover: bool,
    /// Whether notifications could arrive when the last read began.
    is_listening: bool,
    notifications: Notifications,
    next_poll: NextPoll,
    /// When the tail is read next.
    pub(super) next: Instant,
    /// When the tail was last read.
    last: Instant,
    pace: Pace,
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
struct Pace {
    poll: PollInterval,
    longest: Duration,
    /// The interval while commits are expected to notify.
    fallback: Duration,
    /// The interval between costly reads.
    probe: Duration,
    /// A wake-up came before the last read.
    announced: bool,
}

/// The commits that have woken the relay. Under load, one read waits for several.
struct WakeUps {
    /// Those after the last read began, whose rows that read may have missed.
    unread: Option<Arrivals>,
    gathering: Gathering,
    max_wait: Duration,
    /// When rows were last handed over, until a batch is reported. The next commits share a batch meanwhile.
    sent: Option<Instant>,
}

impl WakeUps {
    /// Only commits during the read show that the relay is busy. Those during its wait would justify any wait.
    fn was_read(&mut self, took: Duration, now: Instant) {
        self.gathering.began(self.unread.map_or(0, |unread| unread.count), now.into());
        self.gathering.ended(took.mul_f32(READS_PER_BATCH), now.into());
    }

    /// When their rows should be read.
    fn due(&self) -> Option<Instant> {
        let unread = self.unread?;
        let due = self.gathering.due(unread, usize::MAX, self.max_wait);
        let due = Instant::from(if due < unread.first + SHORTEST_GATHERING { unread.first } else { due });
        Some(self.sent.map_or(due, |sent| due.max(sent + self.max_wait.min(MAX_REPORT_WAIT))))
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
            is_handover: false,
            next_poll: NextPoll::Required,
            is_listening: false,
            notifications: Notifications::new(now),
            next: now,
            last: now,
            pace: Pace { poll: PollInterval::new(), longest, fallback, probe, announced: false },
            wake_ups: WakeUps {
                unread: None,
                gathering: Gathering::default(),
                max_wait: timing.max_gathering,
                sent: None,
            },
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
        self.pace.poll.woken();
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
        let mut window = scheduler.window(limit, tail, again);
        if self.begin_handover(&window, position) {
            return;
        }
        // a request must not delay the row that has woken the relay
        let is_requesting = tail && !self.pace.announced && self.is_listening && self.notifications.is_request_due(now);
        self.is_requesting = is_requesting;
        let position = position.clone();
        self.reading.begin(async move {
            let mut range = None;
            let read = async {
                if is_requesting {
                    range = position.request_notifications().await;
                }
                let mut read = position.read(&window).await?;
                position.sign(read.as_mut().map(|read| &mut read.rows[..]).unwrap_or_default()).await;
                Ok(read)
            };
            let read = with_deadline("reading the outbox", STORE_TIMEOUT, read).await;
            // a read cut short by size counts as one that reached its limit
            if let Ok(Some(Read { rows, cut: true, .. })) = &read {
                window.limit = rows.len();
            }
            (window, read, range)
        });
    }

    /// The transport has reported a batch.
    pub(super) fn was_reported(&mut self, scheduler: &SendScheduler) {
        if self.wake_ups.sent.take().is_some() && !is_full(scheduler) {
            self.next = self.wake_ups.due().map_or(self.next, |due| due.min(self.next));
        }
    }

    /// Replaces a read by the rows that this process has committed, if possible. Returns whether it did.
    fn begin_handover<S: Store>(&mut self, window: &Window, position: &Position<S>) -> bool {
        let rows = has_tail(window).then(|| position.take_committed(window)).flatten();
        // a wake-up has no rows if the previous hand-over took them, but a poll must read
        let rows = rows.filter(|rows| !self.has_backlog && (self.pace.announced || !rows.is_empty()));
        self.is_handover = rows.is_some();
        let Some(mut rows) = rows else { return false };
        (self.pace.announced, self.is_requesting) = (true, false);
        // like a read that reached its limit, it says nothing about later positions; and it closes no gap
        let window = Window { limit: rows.len(), ..window.clone() };
        let position = position.clone();
        self.reading.begin(async move {
            let signed = async {
                position.sign(&mut rows).await;
                Ok(Some(Read { ended_below: 0, rows, cut: true }))
            };
            (window, with_deadline("reading the saga key", STORE_TIMEOUT, signed).await, None)
        });
        true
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
            let is_expected = self.pace.announced || self.wake_ups.unread.is_some() || self.has_backlog;
            let found = match rows.len() - again {
                0 => Found::Nothing,
                _ if is_expected => Found::Announced,
                _ => Found::Unannounced,
            };
            if has_tail(window) {
                let is_poll = self.is_listening && !is_expected;
                self.notifications.was_read(window.high, rows.iter().map(|row| row.seq), is_poll, now);
            }
            self.wake_ups.sent = (self.is_handover && !rows.is_empty()).then_some(now);
            self.has_backlog = !self.is_handover && rows.len() >= window.limit;
            if has_tail(window) && self.pace.announced && !self.has_backlog {
                self.wake_ups.was_read(now - self.last, now);
            }
            let is_notified = self.is_listening
                && !is_full(scheduler)
                && self.notifications.are_expected(scheduler.gap_parts() > 0, now);
            let longest = if is_full(scheduler) { self.pace.longest.max(self.pace.probe) } else { self.pace.longest };
            let interval = self.pace.poll.after(found, longest, now);
            let poll = now + if is_notified { self.pace.fallback } else { interval };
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
        let mut wake_ups =
            WakeUps { unread: None, gathering: Gathering::default(), max_wait: Duration::from_secs(1), sent: None };
        let now = Instant::now();
        let commit = Arrivals::one(now.into());
        for _ in 0..40 {
            wake_ups.unread = (commits_per_read > 0).then_some(Arrivals { count: commits_per_read, ..commit });
            wake_ups.was_read(Duration::from_millis(1), now);
        }
        wake_ups.unread = Some(commit);
        wake_ups.due().unwrap() - now
    }

    #[test]
    fn the_slow_poll_comes_within_a_second() {
        let reads = Reads::new(None, 1, &Timing::default());
        assert!(reads.pace.fallback < Duration::from_secs(1));
        assert_eq!(reads.next_probe() - reads.last, Duration::from_millis(500), "costly reads stay rare");
    }

    #[test]
    fn a_commit_waits_briefly_for_the_batch_in_flight() {
        let (mut wake_ups, now) = (Reads::new(None, 1, &Timing::default()).wake_ups, Instant::now());
        (wake_ups.unread, wake_ups.sent) = (Some(Arrivals::one(now.into())), Some(now));
        assert_eq!(wake_ups.due(), Some(now + MAX_REPORT_WAIT));
        wake_ups.sent = None;
        assert_eq!(wake_ups.due(), Some(now));
    }

    #[test]
    fn a_relay_waits_only_if_commits_come_faster_than_it_reads() {
        assert_eq!([wait(0), wait(1)], [Duration::ZERO; 2]);
        assert!(wait(2) > Duration::ZERO);
    }
}
