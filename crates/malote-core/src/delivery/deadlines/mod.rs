//! Decides when due scheduled messages may fire.
//!
//! Most scheduled messages are deadlines, which claim that an answer did not arrive. A service can only know that if it
//! was running and has handled everything received by then:
//!
//! ```text
//!   due ──▶ at work for a while? ──yes──▶ has it handled what had come by then? ──yes──▶ fires
//!                 │ no: waits                        │ no: waits                 after an outage spread over a minute
//! ```
//!
//! This state is not stored. Each process decides from its own observations, and the first that is certain fires, so a
//! newly started process does not delay a long-running one.

#[cfg(test)]
mod tests;

use super::{PartitionLag, Schedule};
use chrono::{DateTime, Utc};
use std::{
    collections::{HashMap, VecDeque},
    sync::Arc,
    time::{Duration, Instant},
};

/// The grace period after an outage, in which commands go out and recovering participants answer.
pub const SETTLED: Duration = Duration::from_secs(15);
/// The longest time an outage delays deadlines, from its start or from when it was first observed.
pub const OUTAGE: Duration = Duration::from_secs(240);
/// The period over which deadlines that came due in an outage are spread.
pub const SPREAD: Duration = Duration::from_secs(60);
/// The longest time deadlines wait for the consumer to catch up.
pub const LAG: Duration = Duration::from_secs(300);
/// A longer gap between polls counts as an outage of this process.
const MAX_GAP: Duration = Duration::from_secs(5);
/// The shortest time between two watermarks.
const WATERMARK_INTERVAL: Duration = Duration::from_secs(1);

/// One process's view of a service's outages and lag, from which it decides when deadlines fire.
#[derive(Debug, Default)]
pub struct Deadlines {
    /// Replaces [`SETTLED`].
    grace: Option<Duration>,
    /// The database's clock at the last poll.
    last_poll: Option<DateTime<Utc>>,
    /// Whether the service has worked since this process started, or was found to have been down.
    began: bool,
    outage: Option<Outage>,
    marks: VecDeque<Watermark>,
    /// All messages that had arrived by this time are handled.
    handled: Option<DateTime<Utc>>,
}

/// The scheduled messages that may fire now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Firing {
    /// Messages due by this time may fire. By the database's clock.
    pub until: DateTime<Utc>,
    /// The most that may fire in this second; `None` for no limit.
    pub most: Option<u64>,
}

/// A period in which the service was not working.
#[derive(Clone, Copy, Debug)]
struct Outage {
    first: Instant,
    last: Instant,
}

impl Outage {
    /// When deadlines may fire again.
    fn ends(&self, grace: Duration) -> Instant {
        (self.last + grace).min(self.first + OUTAGE)
    }
}

/// Topics, partitions and their end offsets.
type Ends = Arc<[(String, i32, i64)]>;

/// The end offsets, at one moment, of the partitions that had unread records.
#[derive(Debug)]
struct Watermark {
    at: Instant,
    clock: DateTime<Utc>,
    /// `None` during an outage.
    ends: Option<Ends>,
}

impl Deadlines {
    /// Uses another grace period than [`SETTLED`], and scales [`SPREAD`] with it. For malote's own tests only.
    #[doc(hidden)]
    pub fn with_grace(grace: Duration) -> Self {
        Self { grace: Some(grace), ..Self::default() }
    }

    fn grace(&self) -> Duration {
        self.grace.unwrap_or(SETTLED)
    }

    fn spread(&self) -> Duration {
        self.grace().mul_f64(SPREAD.div_duration_f64(SETTLED))
    }

    /// Records whether the service is working. Call it at each poll of the schedule.
    pub fn look(&mut self, at: Instant, schedule: &Schedule, works: bool) {
        let was_down = match self.last_poll.replace(schedule.now) {
            // if no deadline is near at the start, none was missed
            None => schedule.next.is_some_and(|next| next < self.grace()),
            Some(last) => (schedule.now - last).to_std().is_ok_and(|since| since > MAX_GAP) || self.began && !works,
        };
        self.began |= works || was_down;
        if was_down {
            let same = self.outage.filter(|outage| at < outage.last + self.grace() + self.spread());
            self.outage = Some(Outage { first: same.map_or(at, |outage| outage.first), last: at });
        }
    }

    /// Decides which due envelopes may fire. `unread` is the consumer's lag, queried after the schedule.
    pub fn firing(&mut self, at: Instant, schedule: &Schedule, unread: &[PartitionLag]) -> Option<Firing> {
        let ends = self.outage.map_or(at, |outage| outage.ends(self.grace()));
        self.mark(at, schedule.now, unread);
        if at < ends {
            // lag that is seen now proves nothing: after a restore, the consumer has yet to go back
            self.marks.iter_mut().for_each(|mark| mark.ends = None);
            return None;
        }
        let advanced = self.advance(at, unread);
        let until = self.handled?;
        let left = (ends + self.spread()).saturating_duration_since(at).as_secs();
        let spread = self.outage.is_some() && left > 0;
        match spread {
            true => Some(Firing { until, most: Some(schedule.due.div_ceil(left)) }),
            // without progress, everything due by `until` has fired already
            false => advanced.then_some(Firing { until, most: None }),
        }
    }

    /// Records a watermark, and gives the current end offsets to those that have none.
    fn mark(&mut self, at: Instant, clock: DateTime<Utc>, unread: &[PartitionLag]) {
        if unread.is_empty() || self.marks.back().is_none_or(|last| at >= last.at + WATERMARK_INTERVAL) {
            self.marks.push_back(Watermark { at, clock, ends: None });
        }
        let end = |first: &PartitionLag| first.offset.saturating_add_unsigned(first.records);
        let ends: Ends = unread.iter().map(|first| (first.topic.clone(), first.partition, end(first))).collect();
        for mark in &mut self.marks {
            mark.ends.get_or_insert_with(|| ends.clone());
        }
    }

    /// Drops the watermarks that the consumer has passed. Returns whether there were any.
    fn advance(&mut self, at: Instant, unread: &[PartitionLag]) -> bool {
        let first: HashMap<_, _> =
            unread.iter().map(|first| ((&*first.topic, first.partition), first.offset)).collect();
        let passed = |(topic, partition, end): &(String, i32, i64)| {
            first.get(&(&**topic, *partition)).is_none_or(|offset| offset >= end)
        };
        let mut advanced = false;
        let is_over = |mark: &mut Watermark| {
            at >= mark.at + LAG || mark.ends.as_ref().is_some_and(|ends| ends.iter().all(passed))
        };
        while let Some(mark) = self.marks.pop_front_if(is_over) {
            (self.handled, advanced) = (Some(mark.clock), true);
        }
        advanced
    }
}
