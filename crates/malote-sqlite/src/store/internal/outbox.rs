//! The relay's anchored reads and saves, and the reset of an outbox whose positions have gone back.

use crate::{
    sql,
    store::{
        Sqlite, WriterKind, failed,
        inspect::{end, note},
        record::{self, Query},
        relay,
    },
};
use chrono::{DateTime, Utc};
use malote_core::{
    BoxFuture, Lease, Read, SaveOutcome, Store, StoreError,
    inspect::{AuditInfo, InspectFuture},
    internal::{Admissions, Anchor, AnchoredOutbox, Failovers, HasPolls, OutboxState, Polls, ResetRefusal},
    relay::{Cursor, Window},
};
use sqlx::{SqliteConnection, query, query_as};
use std::time::Duration;

const RESETTING: &str = "resetting the relay";

impl AnchoredOutbox for Sqlite {
    fn outbox_state(&self, earlier: Anchor) -> InspectFuture<'_, OutboxState> {
        Box::pin(async move {
            let row = state_query(earlier).fetch_one(self.pool()).await;
            row.and_then(|row| record::read(&row)).map_err(failed("checking the outbox's positions"))
        })
    }

    /// Checks after the read: a file that was restored before it is still restored then.
    fn read_anchored<'a>(&'a self, window: &'a Window, anchor: Anchor) -> InspectFuture<'a, Option<Read>> {
        Box::pin(async move {
            let read = self.read(window).await?;
            if read.rows.is_empty() {
                return Ok(Some(read));
            }
            let state = self.outbox_state(anchor).await?;
            Ok((!state.lost_anchor && anchor.seq <= state.last).then_some(read))
        })
    }

    fn save_anchored<'a>(
        &'a self,
        lease: &'a Lease,
        cursor: &'a Cursor,
        lasts: Duration,
        anchor: Anchor,
    ) -> InspectFuture<'a, SaveOutcome> {
        Box::pin(relay::save(self, lease, cursor, lasts, anchor))
    }

    fn reset_outbox<'a>(
        &'a self,
        audit: &'a AuditInfo,
        since: Option<DateTime<Utc>>,
        dry: bool,
    ) -> InspectFuture<'a, Result<u64, ResetRefusal>> {
        Box::pin(reset(self, audit, since, dry))
    }
}

impl Admissions for Sqlite {}

impl HasPolls for Sqlite {
    fn polls(&self) -> Option<&dyn Polls> {
        None
    }
}

impl Failovers for Sqlite {
    fn failed_over(&self) -> BoxFuture<'_, ()> {
        Box::pin(std::future::pending())
    }
}

fn state_query(earlier: Anchor) -> Query<'static> {
    relay::bind_anchor(query(sql::statement("load_outbox_state")), earlier)
}

async fn reset(
    store: &Sqlite,
    audit: &AuditInfo,
    since: Option<DateTime<Utc>>,
    dry: bool,
) -> Result<Result<u64, ResetRefusal>, StoreError> {
    audit.check(RESETTING)?;
    let mut tx = store.lock(WriterKind::Request).await?;
    let moved = move_strays(&mut tx, since).await.map_err(failed(RESETTING))?;
    if let Ok(moved) = moved {
        note(&mut tx, audit, "relay reset", "outbox", &format!("{moved} rows moved")).await?;
    }
    end(tx, dry, || ()).await.map(|()| moved)
}

async fn move_strays(
    tx: &mut SqliteConnection,
    since: Option<DateTime<Utc>>,
) -> Result<Result<u64, ResetRefusal>, sqlx::Error> {
    let state: OutboxState = record::read(&state_query(Anchor::default()).fetch_one(&mut *tx).await?)?;
    let since = match state.strays_since(since) {
        Ok(since) => since.timestamp_millis(),
        Err(refusal) => return Ok(Err(refusal)),
    };
    let strays = query_as(sql::statement("count_strays")).bind(since);
    let (first, moved): (Option<i64>, i64) = strays.fetch_one(&mut *tx).await?;
    let last = state.last.max(state.high).max(state.top);
    let steps = [
        query(sql::statement("move_strays")).bind(first).bind(last),
        query(sql::statement("forget_sequence")),
        query(sql::statement("advance_sequence")).bind(last + moved),
        query(sql::statement("remove_stop")),
        query(sql::statement("reset_relay")),
    ];
    for step in steps {
        step.execute(&mut *tx).await?;
    }
    Ok(Ok(moved.cast_unsigned()))
}
