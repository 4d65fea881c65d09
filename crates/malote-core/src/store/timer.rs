//! The store port for scheduled messages.

use super::Store;
use crate::{
    delivery::{Fired, Schedule},
    port::StoreError,
};
use chrono::{DateTime, Utc};
use std::future::Future;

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
