//! Scheduled envelopes, timed by the database's clock.

use super::{Sqlite, WriterKind, failed, flow, relay::millis};
use crate::sql;
use chrono::{DateTime, Utc};
use malote_core::{Class, Envelope, Fired, Schedule, StoreError, TimerStore, When, rows::Attributes};
use serde_json::json;
use sqlx::SqliteConnection;
use std::time::Duration;
use uuid::Uuid;

pub(super) async fn schedule(tx: &mut SqliteConnection, when: When, envelope: &Envelope) -> Result<(), StoreError> {
    let doing = || format!("scheduling an event of type {:?}", envelope.kind);
    envelope.check().map_err(|e| StoreError { doing: doing(), class: Class::Final, source: e.into() })?;
    let (after, at) = match when {
        // what is less than a millisecond counts as one
        When::After(after) => (Some(millis(after.saturating_add(Duration::from_nanos(999_999)))), None),
        When::At(at) => (None, Some(at.timestamp_millis().saturating_add(1))),
    };
    sqlx::query(sql::statement("insert_scheduled"))
        .bind(envelope.id.to_string())
        .bind(&envelope.kind)
        .bind(&envelope.topic)
        .bind(&envelope.key)
        .bind(json!(Attributes::untimed(envelope)).to_string())
        .bind(envelope.payload.as_ref())
        .bind(after)
        .bind(at)
        .execute(tx)
        .await
        .map_err(failed(doing()))?;
    Ok(())
}

/// Returns how many were still there.
pub(super) async fn cancel(tx: &mut SqliteConnection, ids: &[Uuid]) -> Result<u64, StoreError> {
    if ids.is_empty() {
        return Ok(0);
    }
    let gone = sqlx::query(sql::statement("cancel_scheduled")).bind(json!(ids).to_string()).execute(tx).await;
    Ok(gone.map_err(failed("cancelling scheduled events"))?.rows_affected())
}

impl TimerStore for Sqlite {
    async fn fire(&self, most: u32) -> Result<Fired, StoreError> {
        fire(self, None, most).await
    }

    async fn fire_until(&self, until: DateTime<Utc>, most: u32) -> Result<Fired, StoreError> {
        fire(self, Some(until.timestamp_millis()), most).await
    }

    async fn due(&self) -> Result<Schedule, StoreError> {
        let query = async {
            let row = sqlx::query_as(sql::statement("count_scheduled_due")).fetch_one(&self.0.readers);
            let (now, due, next): (i64, i64, Option<i64>) = row.await.map_err(failed("listing due messages"))?;
            let now = DateTime::from_timestamp_millis(now).unwrap_or_default();
            Ok(Schedule { now, due: due.cast_unsigned(), next: next.map(remaining) })
        };
        self.cached(&self.0.poll_cache.schedule, "", not_due, query).await
    }
}

/// Ages a cached schedule by `since`. `None` once an envelope may be due, which the database's clock must decide.
fn not_due(Schedule { now, due, next }: Schedule, since: Duration) -> Option<Schedule> {
    let next = still_ahead(next, since)?;
    (due == 0).then_some(Schedule { now: now + since, due, next })
}

/// Shortens a cached wait by `since`. `None` once it may be over.
pub(super) fn still_ahead(next: Option<Duration>, since: Duration) -> Option<Option<Duration>> {
    match next {
        Some(next) => next.checked_sub(since).filter(|remaining| !remaining.is_zero()).map(Some),
        None => Some(None),
    }
}

/// Moves what was due by `until`, or is by now.
async fn fire(store: &Sqlite, until: Option<i64>, most: u32) -> Result<Fired, StoreError> {
    let next = next(store).await?;
    if next.is_none_or(|wait| !wait.is_zero()) {
        return Ok(Fired { moved: 0, next });
    }
    let doing = "moving due messages to the outbox";
    let mut tx = store.lock(WriterKind::Task).await?;
    let moved = sqlx::query(sql::statement("fire_scheduled"))
        .bind(i64::from(most))
        .bind(until)
        .execute(&mut *tx)
        .await
        .map_err(failed(doing))?;
    let moved = u32::try_from(moved.rows_affected()).unwrap_or(u32::MAX);
    let gone = sqlx::query_as(sql::statement("remove_fired")).bind(moved).fetch_all(&mut *tx).await;
    let published: Vec<(String, String, String)> = gone.map_err(failed(doing))?;
    let published = published.into_iter().map(|(id, kind, key)| (id.parse().unwrap_or_default(), kind, key));
    flow::note_flows(store, &mut tx, &published.collect::<Vec<_>>()).await?;
    let woken = store.clone();
    tx.commit(doing, move || {
        if moved > 0 {
            woken.wake()
        }
    })
    .await?;
    Ok(Fired { moved, next: self::next(store).await? })
}

async fn next(store: &Sqlite) -> Result<Option<Duration>, StoreError> {
    let due: Option<i64> = sqlx::query_scalar(sql::statement("next_scheduled"))
        .fetch_one(&store.0.readers)
        .await
        .map_err(failed("listing due messages"))?;
    Ok(due.map(remaining))
}

/// The remaining time, or zero if overdue.
pub(super) fn remaining(millis: i64) -> Duration {
    Duration::from_millis(u64::try_from(millis).unwrap_or(0))
}
