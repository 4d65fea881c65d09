//! Scheduled messages: when they are due, and which have fired.

use chrono::{DateTime, Utc};
use std::time::Duration;

/// The earliest time at which a scheduled envelope is sent, by the database's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum When {
    /// This long after the transaction that schedules it.
    After(Duration),
    /// At this time; at once when it has passed.
    At(DateTime<Utc>),
}

impl From<Duration> for When {
    fn from(after: Duration) -> Self {
        Self::After(after)
    }
}

impl From<DateTime<Utc>> for When {
    fn from(at: DateTime<Utc>) -> Self {
        Self::At(at)
    }
}

/// The result of firing due timers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Fired {
    /// How many envelopes moved to the outbox.
    pub moved: u32,
    /// How long until the next one is due, where there is one.
    pub next: Option<Duration>,
}

/// The state of the schedule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Schedule {
    /// The time, by the database's clock.
    pub now: DateTime<Utc>,
    /// How many envelopes are due.
    pub due: u64,
    /// The time until the next envelope is due, if any; zero if one is due now.
    pub next: Option<Duration>,
}
