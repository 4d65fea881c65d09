//! The store port for scheduled messages.

use super::{Store, StoreError};
use chrono::{DateTime, Utc};
use std::{future::Future, time::Duration};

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

/// Stores scheduled envelopes until they are due.
pub trait TimerStore: Store {
    /// Atomically moves up to `most` due envelopes to the outbox, in order of due time, and sets their time to now.
    /// Safe to call from several processes at once.
    fn fire(&self, most: u32) -> impl Future<Output = Result<Fired, StoreError>> + Send;

    /// Like [`fire`](Self::fire), but only for envelopes due by a time that [`due`](Self::due) returned. The default
    /// ignores that time.
    fn fire_until(&self, _until: DateTime<Utc>, most: u32) -> impl Future<Output = Result<Fired, StoreError>> + Send {
        self.fire(most)
    }

    /// Returns the state of the schedule. The default does not report the database's time.
    fn due(&self) -> impl Future<Output = Result<Schedule, StoreError>> + Send {
        async {
            let next = self.fire(0).await?.next;
            Ok(Schedule { now: DateTime::default(), due: u64::from(next.is_some_and(|next| next.is_zero())), next })
        }
    }
}
