//! The horizon: the id below which every transaction of this database has ended.
//!
//! A read gets the server's `xmin` for free, but a transaction in any database holds that back. Only while it does so
//! is the horizon queried.

use crate::store::Inner;
use malote_core::internal::Anchor;
use sqlx::Row;
use std::{
    sync::{MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// How long `xmin` must lag before the first query, and the time between two.
const QUERY_INTERVAL: Duration = Duration::from_millis(250);
const PAUSE_AFTER_REFUSAL: Duration = Duration::from_secs(60);

/// Decides when the horizon is queried. It affects only how soon gaps close.
#[derive(Default)]
pub(crate) struct HorizonSchedule {
    latest_bound: u64,
    due: Option<Instant>,
    paused_until: Option<Instant>,
}

impl HorizonSchedule {
    pub(crate) fn saved(&mut self, bound: u64) {
        self.latest_bound = bound;
    }

    pub(crate) fn was_read(&mut self, xmin: u64, now: Instant) {
        self.due = (xmin < self.latest_bound).then_some(self.due.unwrap_or(now + QUERY_INTERVAL));
    }

    fn take_due(&mut self, now: Instant) -> bool {
        self.paused_until.is_none_or(|until| until <= now) && self.due.take_if(|due| *due <= now).is_some()
    }
}

impl Inner {
    pub(crate) fn horizon_schedule(&self) -> MutexGuard<'_, HorizonSchedule> {
        self.horizon_schedule.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// `None` if no query is due, the anchor's server is gone, or the role may not read the views.
    pub(crate) async fn horizon_if_due(&self, anchor: Anchor) -> Result<Option<u64>, sqlx::Error> {
        let is_due = self.horizon_schedule().take_due(Instant::now());
        if !is_due {
            return Ok(None);
        }
        match self.control_query(self.sql.read_horizon.query().bind(anchor.server)).await {
            Ok(rows) => rows.first().map(|row| row.try_get::<i64, _>(0).map(i64::cast_unsigned)).transpose(),
            // class 42: a missing privilege or object
            Err(sqlx::Error::Database(error)) if error.code().is_some_and(|code| code.starts_with("42")) => {
                self.horizon_schedule().paused_until = Some(Instant::now() + PAUSE_AFTER_REFUSAL);
                tracing::warn!("transactions of other databases keep gaps in the outbox open too: {error}");
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The queries during 100 reads, ten to an interval, after a save with the id 10.
    fn queries(xmin: impl Fn(u32) -> u64) -> usize {
        let (mut schedule, start, mut count) = (HorizonSchedule::default(), Instant::now(), 0);
        schedule.saved(10);
        for read in 0..100 {
            let now = start + QUERY_INTERVAL / 10 * read;
            count += usize::from(schedule.take_due(now));
            schedule.was_read(xmin(read), now);
        }
        count
    }

    #[test]
    fn the_horizon_is_queried_only_while_xmin_keeps_lagging() {
        assert_eq!(queries(|_| 10), 0);
        assert_eq!(queries(|read| 6 + u64::from(read % 5)), 0);
        assert_eq!(queries(|_| 9), 9);
    }
}
