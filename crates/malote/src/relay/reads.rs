//! When the outbox is read, and how much of it.

use super::store_task::{STORE_ANSWERS, StoreTask, in_time};
use malote_core::{
    Envelope, Read, Row, Store, StoreError,
    relay::{ResendBudget, SendScheduler, Window},
};
use std::time::Duration;
use tokio::time::Instant;

/// Bytes of rows that one read aims at; the number of rows follows from their size so far.
const READ_BYTES: usize = 4 << 20;
pub(super) const READ_ROWS: usize = 4_000;
/// More ranges of gaps than this, and nothing but the gaps is read until some close.
const MOST_GAPS: usize = 10_000;
pub(super) const SHORTEST_POLL: Duration = Duration::from_millis(5);
/// How long more rows without a wake-up are expected after one.
const UNANNOUNCED_FOR: Duration = Duration::from_secs(60);

/// The reads of one leader, one at a time.
pub(super) struct Reads {
    pub(super) reading: StoreTask<(Window, Result<Read, StoreError>)>,
    /// When the tail is read next.
    pub(super) next: Instant,
    /// When it was read last, with room for its rows or without.
    last: Instant,
    pace: PollInterval,
    resends: Resends,
    /// Average size of a row.
    row_bytes: usize,
}

/// How soon the tail is read again.
struct PollInterval {
    poll: Duration,
    longest: Duration,
    /// A sign of new rows came after the last read began, which may not have seen them.
    woken: bool,
    /// Such a sign came before it.
    announced: bool,
    /// When there were last rows without one: somebody writes who does not say so.
    unannounced: Option<Instant>,
}

/// What may be sent a second time.
struct Resends {
    budget: ResendBudget,
    began: Instant,
}

impl Reads {
    /// Looks every `idle` at least, and sends `again` rows a second a second time at most.
    pub(super) fn new(idle: Duration, again: u32) -> Self {
        let now = Instant::now();
        Self {
            reading: StoreTask::none(),
            next: now,
            last: now,
            pace: PollInterval {
                poll: SHORTEST_POLL,
                longest: idle,
                woken: false,
                announced: false,
                unannounced: None,
            },
            resends: Resends { budget: ResendBudget::new(again, Duration::ZERO), began: now },
            row_bytes: 1024,
        }
    }

    /// Rows of one read.
    pub(super) fn limit(&self) -> usize {
        (READ_BYTES / self.row_bytes.max(1)).clamp(16, READ_ROWS)
    }

    /// When the tail is looked at though there is no room for its rows: there may be a new topic.
    pub(super) fn next_look(&self) -> Instant {
        self.last + self.pace.longest
    }

    /// When more may be sent a second time.
    pub(super) fn next_resend(&self) -> Instant {
        self.resends.began + self.resends.budget.next()
    }

    /// There are new rows.
    pub(super) fn wake(&mut self, scheduler: &SendScheduler) {
        self.pace.woken = true;
        if !is_full(scheduler) {
            self.next = Instant::now();
        }
    }

    /// Reads what can be sent, if there may be any; and the gaps at times, which only a read can close.
    pub(super) fn read_if_due<S: Store>(&mut self, now: Instant, scheduler: &SendScheduler, store: &S) {
        let (limit, full) = (self.limit(), is_full(scheduler));
        let again = self.resends.budget.allows(now - self.resends.began);
        let due = now >= self.next;
        let tail = due && (scheduler.has_room(limit) || now >= self.next_look()) && !full;
        let gaps = due && full;
        if !tail && !gaps && !scheduler.has_ready(again) {
            return;
        }
        if tail {
            (self.pace.announced, self.pace.woken, self.last) = (self.pace.woken, false, now);
        }
        let (mut window, store) = (scheduler.window(limit, tail, again), store.clone());
        self.reading.begin(async move {
            let read = in_time("reading the outbox", STORE_ANSWERS, store.read(&window)).await;
            // as if it had been asked for no more than there was room for
            if let Ok(Read { rows, cut: true, .. }) = &read {
                window.limit = rows.len();
            }
            (window, read)
        });
    }

    /// Takes in what a read found, of which `again` rows go out again, and decides when to read next.
    pub(super) fn was_read(&mut self, rows: &[Row], window: &Window, again: usize, scheduler: &SendScheduler) {
        if has_tail(window) || is_full(scheduler) {
            let at_once = rows.len() >= window.limit || (has_tail(window) && self.pace.woken);
            let wait = self.pace.after(rows.len(), scheduler);
            self.next = Instant::now() + if at_once { Duration::ZERO } else { wait };
        }
        self.resends.budget.spend(again);
        let bytes: usize = rows.iter().filter_map(|row| row.envelope.as_ref().ok()).map(Envelope::size).sum();
        if let Some(average) = bytes.checked_div(rows.len()) {
            self.row_bytes = usize::midpoint(self.row_bytes, average);
        }
    }
}

impl PollInterval {
    /// How long to wait after a read that found `count` rows. Rows that nobody has announced set the pace: more of them
    /// will come so, and what is late in a gap, too.
    fn after(&mut self, count: usize, scheduler: &SendScheduler) -> Duration {
        if count > 0 && !self.announced {
            self.unannounced = Some(Instant::now());
        }
        let has_silent_writers = self.unannounced.is_some_and(|last| last.elapsed() < UNANNOUNCED_FOR);
        let expects = count > 0 && (has_silent_writers || scheduler.gap_parts() > 0);
        self.poll = if expects { SHORTEST_POLL } else { self.poll * 2 };
        self.poll = self.poll.min(self.longest);
        self.poll
    }
}

/// Whether there are too many gaps to take on more.
pub(super) fn is_full(scheduler: &SendScheduler) -> bool {
    scheduler.gap_parts() >= MOST_GAPS
}

/// Whether new rows are asked for, and not only what is known to be missing.
pub(super) fn has_tail(window: &Window) -> bool {
    window.high != i64::MAX
}
