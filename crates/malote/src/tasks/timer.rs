//! Moves scheduled messages to the outbox when they are due.
//!
//! ```text
//!   tx.schedule(event, when) ─COMMIT─▶ scheduled ──due, by the database's clock──▶ outbox ──▶ relay
//! ```
//!
//! An envelope moves atomically and never early, and any number of processes may poll. Most envelopes are deadlines
//! that an answer cancels, so one also waits until the messages that arrived before its due time are handled
//! ([`malote_core::deadlines`]).

use super::backlog;
use crate::{context::ServiceContext, health::supervise::Heartbeat, saga::timer_type};
use chrono::{DateTime, Utc};
use malote_core::{
    Fired, ServiceStore, Store, StoreError, chain,
    deadlines::{Deadlines, Firing},
};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};

/// The most envelopes that one transaction moves.
const MAX_BATCH: u32 = 500;

/// Fires one service's timers in one process.
pub(crate) struct TimerTask<S: Store> {
    service: Arc<ServiceContext<S>>,
    heartbeat: Heartbeat,
    idle_poll: Duration,
    /// The poll interval while a due envelope is held back.
    held_poll: Duration,
}

impl<S: ServiceStore> TimerTask<S> {
    pub(crate) fn new(service: Arc<ServiceContext<S>>, heartbeat: Heartbeat) -> Self {
        let idle_poll = service.settings.timing.timer_poll;
        Self { service, heartbeat, idle_poll, held_poll: idle_poll / 5 }
    }

    /// Runs until stopped. Its state survives store errors, each of which would otherwise postpone all deadlines again.
    pub(crate) async fn run(&self) {
        let (mut deadlines, mut errors) = (Deadlines::with_grace(self.service.settings.timing.outage_grace), 0);
        while !self.heartbeat.stop().is_cancelled() {
            let wait = match self.poll(&mut deadlines).await {
                Ok(wait) => {
                    errors = 0;
                    wait
                }
                Err(error) => {
                    errors += 1;
                    let (wait, why) = (self.service.settings.backoff.wait(errors, fastrand::f64()), chain(&error));
                    tracing::debug!(service = %self.service.name, "checking deadlines again in {wait:.1?}: {why}");
                    self.heartbeat.failing(why);
                    wait
                }
            };
            self.heartbeat.stop().run_until_cancelled(self.service.until_next_poll(wait)).await;
        }
    }

    /// Fires the envelopes that may fire. Returns the wait until the next poll.
    async fn poll(&self, deadlines: &mut Deadlines) -> Result<Duration, StoreError> {
        let schedule = self.service.poll_work().await?;
        self.heartbeat.working();
        let lag_query = async {
            match schedule.due {
                0 => Ok(None),
                _ if self.service.routes.is_empty() => Ok(None),
                _ => {
                    let topics = self.service.readable_topics();
                    let lag_query = self.service.transport.unread(&self.service.name, &topics);
                    backlog::with_heartbeat(lag_query, || self.heartbeat.advanced()).await
                }
            }
        };
        let Some(unread) = self.heartbeat.stop().run_until_cancelled(lag_query).await else {
            return Ok(self.idle_poll);
        };
        let at = Instant::now();
        let is_ready =
            self.heartbeat.health().is_ready_without(&self.service.unrelated_parts(), tokio::time::Instant::now());
        deadlines.look(at, &schedule, unread.is_ok() && is_ready);
        if schedule.due == 0 {
            // a little early, so that the relay reads a row that this poll finds within the interval
            let longest = self.idle_poll - self.idle_poll / 20;
            return Ok(schedule.next.unwrap_or(longest).max(Duration::from_millis(1)).min(longest));
        }
        // unknown lag does not delay timers
        let mut unread = unread.ok().flatten().unwrap_or_default();
        unread.extend(self.service.unreadable_topics.assumed_lag());
        match deadlines.firing(at, &schedule, &unread) {
            Some(firing) => self.fire(firing).await,
            None => Ok(self.held_poll),
        }
    }

    /// A sidecar and its coordinator each wait for their own backlog, so each fires only its own messages.
    async fn fire_own(&self, until: DateTime<Utc>, most: u32) -> Result<Fired, StoreError> {
        let ServiceContext { store, parent, load_documents, .. } = &*self.service;
        let polls = store.internal().and_then(|store| store.polls());
        match polls.filter(|_| parent.is_some() || load_documents.is_some()) {
            Some(polls) => {
                polls.fire_by_type(until, most, &timer_type(self.service.source()).name, parent.is_some()).await
            }
            None => store.fire_until(until, most).await,
        }
    }

    async fn fire(&self, Firing { until, most }: Firing) -> Result<Duration, StoreError> {
        let mut left = most.unwrap_or(u64::MAX);
        while left > 0 {
            let most = u32::try_from(left).unwrap_or(MAX_BATCH).min(MAX_BATCH);
            let fired = self.fire_own(until, most).await?;
            self.heartbeat.advanced();
            metrics::counter!("malote_scheduled_fired_total", "service" => self.service.name.to_string())
                .increment(fired.moved.into());
            if fired.moved < most {
                let next = fired.next.unwrap_or(self.idle_poll);
                return Ok(match fired.moved {
                    // a parked message may hold back those that are due, for minutes
                    0 => self.idle_poll.min(self.held_poll * 5),
                    _ if next.is_zero() => self.held_poll,
                    _ => next.min(self.idle_poll),
                });
            }
            left -= u64::from(fired.moved);
        }
        Ok(self.idle_poll)
    }
}

#[cfg(all(test, feature = "sqlite"))]
mod tests {
    use super::*;
    use malote_core::inspect::Inspect as _;
    use malote_sqlite::{Embedded, Sqlite};

    const OVERDUE: &str = "INSERT INTO malote_scheduled (id, due_at, type, topic, key, headers, payload, created_at)
         WITH RECURSIVE n (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM n LIMIT 1200)
         SELECT n, n, 'x.v1', 'x.v1', 'k', '{}', '', 0 FROM n";

    /// Also where that is more than goes into one transaction.
    #[tokio::test]
    async fn no_more_deadlines_fire_in_a_second_than_may() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = |name: &str| folder.path().join(name).to_str().expect("text").to_owned();
        let store = Sqlite::open(&path("asker.db")).await.expect("opened");
        store.migrate().await.expect("migrated");
        let mut tx = crate::outbox::Outbox::new("asker", store.clone()).begin().await.expect("begun");
        sqlx::Executor::execute(&mut *tx, OVERDUE).await.expect("written");
        tx.commit().await.expect("committed");

        let log = Embedded::open(&path("log.db")).await.expect("opened");
        let timer =
            TimerTask::new(Arc::new(ServiceContext::new("asker", store.clone(), Arc::new(log))), Heartbeat::detached());
        for (most, left) in [(Some(3), 1197), (Some(700), 497), (None, 0)] {
            let wait = timer.fire(Firing { until: chrono::Utc::now(), most }).await.expect("fired");
            assert_eq!(store.scheduled(2000).await.expect("listed").len(), left);
            assert_eq!(wait, Duration::from_secs(1));
        }
    }
}
