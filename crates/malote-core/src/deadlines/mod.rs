//! When scheduled messages that are due may be sent.
//!
//! Most of them are deadlines: they say that an answer did not come. Only a service that was ready, and has handled what
//! had come by then, can know that:
//!
//! ```text
//!   due ──▶ at work for a while? ──yes──▶ has it handled what had come by then? ──yes──▶ fires
//!                 │ no: waits                        │ no: waits                 after an outage spread over a minute
//! ```
//!
//! Nothing of this is stored. Each process judges by what it has seen itself, and the first one that is sure fires:
//! so one that was just started holds up nothing beside another that was there all the time.

use crate::{PartitionLag, Schedule};
use chrono::{DateTime, Utc};
use std::{
    collections::{HashMap, VecDeque},
    time::{Duration, Instant},
};

/// How long a service must have been ready again before deadlines fire: meanwhile its commands go out, and participants
/// that were away with it answer.
pub const SETTLED: Duration = Duration::from_secs(15);
/// How long an outage holds deadlines up at most, from its beginning, or from when the first process saw it.
pub const OUTAGE: Duration = Duration::from_secs(240);
/// What became due in an outage fires within this time after it.
pub const SPREAD: Duration = Duration::from_secs(60);
/// How long deadlines wait at most for the consumer to handle what had come.
pub const LAG: Duration = Duration::from_secs(300);
/// A process that has not looked for this long was away itself.
const AWAY: Duration = Duration::from_secs(5);
/// The shortest time between two marks.
const APART: Duration = Duration::from_secs(1);

/// What one process knows of a service's deadlines.
#[derive(Debug, Default)]
pub struct Deadlines {
    /// The database's clock at the last look.
    looked: Option<DateTime<Utc>>,
    /// Whether it was at work before, or something has waited since before its start.
    began: bool,
    outage: Option<Outage>,
    marks: VecDeque<Watermark>,
    /// Everything that had come by then is handled.
    handled: Option<DateTime<Utc>>,
}

/// What may fire now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Firing {
    /// What was due by then, by the database's clock.
    pub until: DateTime<Utc>,
    /// The most that may fire in this second; none where there is no limit.
    pub most: Option<u64>,
}

/// A time in which the service was not at work.
#[derive(Clone, Copy, Debug)]
struct Outage {
    first: Instant,
    last: Instant,
}

impl Outage {
    /// From then on deadlines may fire again.
    fn ends(&self) -> Instant {
        (self.last + SETTLED).min(self.first + OUTAGE)
    }
}

/// What had come by a moment: the ends of the partitions of which something was unread.
#[derive(Debug)]
struct Watermark {
    at: Instant,
    clock: DateTime<Utc>,
    ends: Vec<(String, i32, i64)>,
}

impl Deadlines {
    /// Takes in whether the service is at work. To be called at each look at the schedule.
    pub fn look(&mut self, at: Instant, schedule: &Schedule, works: bool) {
        let away = match self.looked.replace(schedule.now) {
            // of a schedule on which nothing is near, nothing was missed
            None => schedule.next.is_some_and(|next| next < SETTLED),
            Some(last) => (schedule.now - last).to_std().is_ok_and(|since| since > AWAY) || self.began && !works,
        };
        self.began |= works || away;
        if away {
            let same = self.outage.filter(|outage| at < outage.last + SETTLED + SPREAD);
            self.outage = Some(Outage { first: same.map_or(at, |outage| outage.first), last: at });
        }
    }

    /// What may fire of what is due; `unread` is what waits for the service, asked after the schedule was looked at.
    pub fn firing(&mut self, at: Instant, schedule: &Schedule, unread: &[PartitionLag]) -> Option<Firing> {
        let got_on = self.mark(at, schedule.now, unread);
        let until = self.handled?;
        let ends = self.outage.map_or(at, |outage| outage.ends());
        if at < ends {
            return None;
        }
        let left = (ends + SPREAD).saturating_duration_since(at).as_secs();
        let spread = self.outage.is_some() && left > 0;
        match spread {
            true => Some(Firing { until, most: Some(schedule.due.div_ceil(left)) }),
            // what was due by the same time as before has fired
            false => got_on.then_some(Firing { until, most: None }),
        }
    }

    /// Notes what has come by now, and how far the service has got with what had come before; says whether it has got on.
    fn mark(&mut self, at: Instant, clock: DateTime<Utc>, unread: &[PartitionLag]) -> bool {
        if unread.is_empty() || self.marks.back().is_none_or(|last| at >= last.at + APART) {
            let end = |first: &PartitionLag| first.offset.saturating_add_unsigned(first.records);
            let ends = unread.iter().map(|first| (first.topic.clone(), first.partition, end(first))).collect();
            self.marks.push_back(Watermark { at, clock, ends });
        }
        let first: HashMap<_, _> =
            unread.iter().map(|first| ((&*first.topic, first.partition), first.offset)).collect();
        let passed = |(topic, partition, end): &(String, i32, i64)| {
            first.get(&(&**topic, *partition)).is_none_or(|offset| offset >= end)
        };
        let mut got_on = false;
        while let Some(mark) = self.marks.pop_front_if(|mark| at >= mark.at + LAG || mark.ends.iter().all(passed)) {
            (self.handled, got_on) = (Some(mark.clock), true);
        }
        got_on
    }
}

#[cfg(test)]
mod tests;
