//! Scheduled envelopes, timed by the database's clock.

use crate::{
    Postgres,
    error::unwritable,
    sql::{Query, record::column},
    store::{Inner, micros},
    tx::{
        atomic::{SHORT_LOCK_WAIT, is_lock_timeout, literal},
        still_open,
    },
};
use chrono::{DateTime, Utc};
use malote_core::{Envelope, Fired, Schedule, StoreError, TimerStore, When, rows::Attributes};
use sqlx::{FromRow, PgConnection, Row, postgres::PgRow};
use std::{sync::Arc, time::Duration};
use uuid::Uuid;

/// Due messages that are read beyond a batch, to replace those that a cancelling transaction has locked.
const SPARE_CANDIDATES: i64 = 500;

/// A type, and whether to select only it, or all others.
type TypeFilter<'a> = (&'a str, bool);
const ALL_TYPES: TypeFilter<'static> = ("", false);

impl TimerStore for Postgres {
    async fn fire(&self, most: u32) -> Result<Fired, StoreError> {
        self.inner.fired(None, most, ALL_TYPES).await
    }

    async fn fire_until(&self, until: DateTime<Utc>, most: u32) -> Result<Fired, StoreError> {
        self.inner.fired(Some(until), most, ALL_TYPES).await
    }

    async fn due(&self) -> Result<Schedule, StoreError> {
        self.inner.read_schedule().await.map_err(|error| self.inner.failed("looking for what is due", error))
    }
}

impl Inner {
    pub(crate) async fn schedule(
        &self,
        connection: &mut PgConnection,
        all: &[(When, &Envelope)],
    ) -> Result<(), StoreError> {
        let Some((_, first)) = all.first() else { return Ok(()) };
        let doing = || format!("scheduling {}", first.kind);
        let query =
            bind_scheduled(self.sql.insert_scheduled.query(), all).map_err(|error| self.failed(doing(), error))?;
        let written = query.execute(connection).await.map_err(|error| self.failed(doing(), error))?;
        still_open(&written).map_err(|ended| ended.while_doing(doing()))
    }

    /// Returns how many were still there.
    pub(crate) async fn cancel(&self, connection: &mut PgConnection, ids: &[Uuid]) -> Result<u64, StoreError> {
        if ids.is_empty() {
            return Ok(0);
        }
        let gone = self.sql.cancel_scheduled.query().bind(ids).execute(connection).await;
        let gone = gone.map_err(|error| self.failed("taking back what was scheduled", error))?;
        Ok(gone.rows_affected())
    }

    pub(crate) async fn fired(
        self: &Arc<Self>,
        until: Option<DateTime<Utc>>,
        most: u32,
        types: TypeFilter<'_>,
    ) -> Result<Fired, StoreError> {
        let fired = self.fire(until, most, types).await.map_err(|error| self.failed("sending what is due", error))?;
        if fired.moved > 0 {
            self.wake.appended(self);
        }
        Ok(fired)
    }

    async fn read_schedule(&self) -> Result<Schedule, sqlx::Error> {
        schedule(&self.fetch_one(self.sql.count_scheduled_due.query()).await?)
    }

    async fn fire(&self, until: Option<DateTime<Utc>>, most: u32, types: TypeFilter<'_>) -> Result<Fired, sqlx::Error> {
        let mut session = self.session().await?;
        let next = self.next_scheduled(&mut session).await?;
        session.done().await?;
        if most == 0 || next.is_none_or(|next| !next.is_zero()) {
            return Ok(Fired { moved: 0, next });
        }
        let moved = self.move_due(until, most, types).await?;
        let mut session = self.session().await?;
        let next = self.next_scheduled(&mut session).await?;
        session.done().await?;
        // another process is firing them, so do not poll again at once
        let pause = if moved == 0 { Duration::from_millis(10) } else { Duration::ZERO };
        Ok(Fired { moved: moved.try_into().unwrap_or(u32::MAX), next: next.map(|next| next.max(pause)) })
    }

    /// Reads the due messages without a lock to work out their flows, then moves them in one statement.
    async fn move_due(
        &self,
        until: Option<DateTime<Utc>>,
        most: u32,
        (kind, only): TypeFilter<'_>,
    ) -> Result<i64, sqlx::Error> {
        let list = self.sql.list_scheduled_due.query().bind(i64::from(most) + SPARE_CANDIDATES).bind(until);
        let rows = self.fetch_all(list.bind(kind).bind(only)).await?;
        let due = rows.iter().map(FromRow::from_row).collect::<Result<Vec<(Uuid, &str, &str)>, _>>()?;
        if due.is_empty() {
            return Ok(0);
        }
        let ids = format!("'{{{}}}'", column(&due, |(id, ..)| id.to_string()).join(","));
        let arguments = [most.to_string(), ids, literal(&self.flow_changes(&due))];
        match self.run_atomically(SHORT_LOCK_WAIT, &self.sql.fire_scheduled, &arguments).await {
            Err(error) if is_lock_timeout(&error) => Ok(0),
            fired => fired?.try_get("moved"),
        }
    }

    async fn next_scheduled(&self, connection: &mut PgConnection) -> Result<Option<Duration>, sqlx::Error> {
        let row = self.sql.next_scheduled.query().fetch_optional(connection).await?;
        let next: Option<i64> = row.map(|row| row.try_get("next")).transpose()?;
        Ok(next.map(|next| Duration::from_micros(next.max(0).cast_unsigned())))
    }
}

/// Binds the parameters of `insert_scheduled`.
pub(crate) fn bind_scheduled(query: Query, all: &[(When, &Envelope)]) -> Result<Query, sqlx::Error> {
    let headers: Result<Vec<_>, _> = all.iter().map(|(_, e)| serde_json::to_string(&Attributes::untimed(e))).collect();
    let due = all.iter().map(|(when, _)| match *when {
        When::At(at) => (Some(at), 0.0),
        When::After(after) => (None, micros(after)),
    });
    let (at, after): (Vec<_>, Vec<_>) = due.unzip();
    let query = query.bind(column(all, |(_, e)| e.id)).bind(at).bind(after);
    let query = query.bind(column(all, |(_, e)| &*e.kind)).bind(column(all, |(_, e)| &*e.topic));
    Ok(query
        .bind(column(all, |(_, e)| &*e.key))
        .bind(headers.map_err(unwritable)?)
        .bind(column(all, |(_, e)| &*e.payload)))
}

/// Decodes the row of `count_scheduled_due`.
pub(crate) fn schedule(row: &PgRow) -> Result<Schedule, sqlx::Error> {
    let (due, next): (i64, Option<i64>) = (row.try_get("due")?, row.try_get("next")?);
    let next = next.map(|next| Duration::from_micros(next.cast_unsigned()));
    Ok(Schedule { now: row.try_get("now")?, due: due.cast_unsigned(), next })
}
