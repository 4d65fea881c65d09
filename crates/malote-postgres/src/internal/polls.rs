//! The periodic queries of a running service.

use crate::{
    Postgres,
    outbox::timer::schedule,
    sql::record::texts,
    store::{Inner, micros},
};
use chrono::{DateTime, Utc};
use malote_core::{
    Fired, Schedule,
    inspect::InspectFuture,
    internal::{Anchor, HasPolls, NotifyRange, Overview, PendingWork, Polls},
    relay::Window,
};
use sqlx::{Execute, Executor, Postgres as Db, Row, postgres::PgRow};
use std::time::Duration;

impl HasPolls for Postgres {
    fn polls(&self) -> Option<&dyn Polls> {
        Some(self)
    }
}

impl Polls for Postgres {
    fn pending_work<'a>(
        &'a self,
        service: &'a str,
        types: &'a [String],
        horizon: Duration,
    ) -> InspectFuture<'a, (Schedule, PendingWork)> {
        let query = self.inner.sql.count_scheduled_due.cross_join(&self.inner.sql.poll_work).query();
        let query = query.bind(service).bind(texts(types)).bind(micros(horizon));
        self.with_context("polling for due work", async {
            let row = self.inner.poll_rows(query).await?.pop().ok_or(sqlx::Error::RowNotFound)?;
            let work = PendingWork {
                retries: row.try_get("retries")?,
                saga_actions: row.try_get("saga_actions")?,
                pause: row.try_get("pause")?,
                outbox_top: row.try_get("outbox_top")?,
                coordinator: row.try_get("coordinator")?,
                documents: row.try_get("documents")?,
            };
            Ok((schedule(&row)?, work))
        })
    }

    fn fire_by_type<'a>(
        &'a self,
        until: DateTime<Utc>,
        most: u32,
        kind: &'a str,
        only: bool,
    ) -> InspectFuture<'a, Fired> {
        Box::pin(self.inner.fired(Some(until), most, (kind, only)))
    }

    fn overview(&self, max_incidents: u32) -> InspectFuture<'_, Overview> {
        self.with_context("reading the status", self.inner.overview(max_incidents))
    }

    fn is_listening(&self) -> bool {
        self.inner.wake.is_listening()
    }

    fn take_committed(&self, window: &Window, anchor: Anchor, max_age: Duration) -> Option<Vec<malote_core::Row>> {
        self.inner.wake.handover.take(window, anchor, max_age)
    }

    fn request_notifications(&self) -> InspectFuture<'_, NotifyRange> {
        self.with_context("requesting notifications", async {
            let query = self.inner.sql.request_notifications.query();
            let row = self.inner.control_query(query).await?.pop();
            let row = row.ok_or(sqlx::Error::RowNotFound)?;
            Ok(NotifyRange { after: row.try_get("after")?, until: row.try_get("until")? })
        })
    }
}

impl Inner {
    /// Runs a read-only query. Unlike a write, it needs no transaction just because the pool is the application's.
    pub(crate) async fn poll_rows(
        &self,
        query: impl Execute<'static, Db> + 'static,
    ) -> Result<Vec<PgRow>, sqlx::Error> {
        let mut session = match self.behind_pooler || self.has_stricter_isolation() {
            true => self.begin().await?,
            false => self.sessions.acquire_for_background().await?,
        };
        let rows = session.fetch_all(query).await?;
        session.done().await.map(|()| rows)
    }
}
