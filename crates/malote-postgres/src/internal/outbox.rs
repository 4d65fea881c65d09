//! The relay's anchored reads and saves, and the reset of an outbox whose positions have gone back.

use crate::{
    Postgres,
    sql::{Query, record},
    store::Inner,
};
use chrono::{DateTime, Utc};
use malote_core::{
    BoxFuture, Lease, Read, SaveOutcome,
    inspect::{AuditInfo, InspectFuture},
    internal::{Anchor, AnchoredOutbox, Failovers, OutboxState, ResetRefusal},
    relay::{Cursor, Window},
};
use sqlx::{Executor, Row};
use std::time::Duration;

impl AnchoredOutbox for Postgres {
    fn outbox_state(&self, earlier: Anchor) -> InspectFuture<'_, OutboxState> {
        self.with_context("checking the outbox's positions", async move {
            let rows = self.inner.control_query(self.inner.outbox_state_query(earlier)).await?;
            record::read(rows.first().ok_or(sqlx::Error::RowNotFound)?)
        })
    }

    fn read_anchored<'a>(&'a self, window: &'a Window, anchor: Anchor) -> InspectFuture<'a, Option<Read>> {
        Box::pin(async move {
            let read = self.inner.read(window, anchor).await?;
            Ok(read.inspect(|read| self.inner.wake.handover.was_read(&read.rows)))
        })
    }

    fn save_anchored<'a>(
        &'a self,
        lease: &'a Lease,
        cursor: &'a Cursor,
        lasts: Duration,
        anchor: Anchor,
    ) -> InspectFuture<'a, SaveOutcome> {
        Box::pin(self.inner.save(lease, cursor, lasts, anchor))
    }

    fn reset_outbox<'a>(
        &'a self,
        audit: &'a AuditInfo,
        since: Option<DateTime<Utc>>,
        dry: bool,
    ) -> InspectFuture<'a, Result<u64, ResetRefusal>> {
        self.action(audit, "resetting the relay", self.inner.reset_outbox(audit, since, dry))
    }
}

impl Failovers for Postgres {
    fn failed_over(&self) -> BoxFuture<'_, ()> {
        Box::pin(self.inner.failed_over.notified())
    }
}

impl Inner {
    fn outbox_state_query(&self, earlier: Anchor) -> Query {
        self.anchored.state.query().bind(earlier.seq).bind(earlier.id)
    }

    async fn reset_outbox(
        &self,
        audit: &AuditInfo,
        since: Option<DateTime<Utc>>,
        dry: bool,
    ) -> Result<Result<u64, ResetRefusal>, sqlx::Error> {
        let mut tx = self.begin().await?;
        if !dry {
            tx.execute(self.sql.lock_outbox.text()).await?;
        }
        let state: OutboxState = record::read(&self.outbox_state_query(Anchor::default()).fetch_one(&mut *tx).await?)?;
        let since = match state.strays_since(since) {
            Ok(since) => since,
            Err(refusal) => return tx.rollback().await.map(|()| Err(refusal)),
        };
        let strays = self.sql.count_strays.query().bind(since).fetch_one(&mut *tx).await?;
        let first: Option<DateTime<Utc>> = strays.try_get("first")?;
        let moved = strays.try_get::<i64, _>("rows")?.cast_unsigned();
        if dry {
            return tx.rollback().await.map(|()| Ok(moved));
        }
        let needed = state.high.max(state.top);
        if state.last < needed {
            self.sql.advance_sequence.query().bind(needed).execute(&mut *tx).await?;
        }
        self.sql.move_strays.query().bind(first).execute(&mut *tx).await?;
        self.sql.reset_relay.query().execute(&mut *tx).await?;
        self.note(&mut tx, audit, "relay reset", "outbox", &format!("{moved} rows moved")).await?;
        tx.commit().await.map(|()| Ok(moved))
    }
}

/// Binds an anchor as the next three parameters.
pub(crate) fn bind_anchor(query: Query, anchor: Anchor) -> Query {
    query.bind(anchor.server).bind(anchor.seq).bind(anchor.id)
}
