//! Suspended messages, refunds to the retry budget, and the commands and dead letters of sagas.

use crate::{
    sql,
    store::{
        Sqlite, WriterKind, claim, failed, inbox,
        record::{self, Query},
        relay::millis,
    },
};
use malote_core::{
    Admission, ClaimDue, Due, Lane,
    inspect::InspectFuture,
    internal::{Lanes, StoredRecord, SuspendedType, delivery::Pick},
    rows::Columns,
};
use serde_json::{Value, json};
use sqlx::{query, sqlite::SqliteRow};
use std::time::Duration;

impl Lanes for Sqlite {
    fn suspended(&self, limit: u32) -> InspectFuture<'_, Vec<SuspendedType>> {
        let rows = query(sql::statement("list_suspended")).bind(limit);
        let rows = self.find("listing suspended messages", rows);
        Box::pin(self.cached_if_empty(&self.0.poll_cache.suspended, String::new(), rows))
    }

    fn claim_suspended<'a>(
        &'a self,
        consumer: &'a str,
        kind: &'a str,
        pick: Pick,
        request: &'a ClaimDue,
    ) -> InspectFuture<'a, Due> {
        let position = if let Pick::From(position) = pick { Some(position) } else { None };
        let lanes = query(sql::statement("claim_suspended_lanes")).bind(record::text(consumer));
        let lanes = lanes.bind(record::text(kind)).bind(request.most).bind(position);
        Box::pin(claim::claim_selected(self, "claiming suspended messages", consumer, lanes, request))
    }

    fn claim_limited<'a>(&'a self, consumer: &'a str, kind: &'a str, request: &'a ClaimDue) -> InspectFuture<'a, Due> {
        let lanes = query(sql::statement("claim_limited_lanes")).bind(record::text(consumer));
        let lanes = lanes.bind(record::text(kind)).bind(request.most);
        Box::pin(claim::claim_selected(self, "claiming limited messages", consumer, lanes, request))
    }

    fn has_late_lanes<'a>(&'a self, consumer: &'a str, delay: Duration) -> InspectFuture<'a, bool> {
        Box::pin(async move {
            let next = sqlx::query_scalar(sql::statement("next_due_lane")).bind(record::text(consumer));
            let next: Option<i64> =
                next.fetch_one(&self.0.readers).await.map_err(failed("looking for late retries"))?;
            Ok(next.is_some_and(|next| next < -millis(delay)))
        })
    }

    fn end_backoffs<'a>(&'a self, consumer: &'a str, kind: &'a str, limit: u32) -> InspectFuture<'a, ()> {
        const DOING: &str = "making retries due";
        Box::pin(async move {
            let mut tx = self.lock_unsynced(WriterKind::Task).await?;
            let end = query(sql::statement("end_backoffs")).bind(record::text(consumer));
            end.bind(record::text(kind)).bind(limit).execute(&mut *tx).await.map_err(failed(DOING))?;
            tx.commit(DOING, || ()).await
        })
    }

    fn end_deferrals<'a>(
        &'a self,
        consumer: &'a str,
        lanes: &'a [Lane],
        texts: &'a [&'a str],
    ) -> InspectFuture<'a, ()> {
        const DOING: &str = "making deferred messages due";
        Box::pin(async move {
            let mut tx = self.lock_unsynced(WriterKind::Task).await?;
            let end = for_lanes(sql::statement("end_deferrals"), consumer, lanes).bind(json!(texts).to_string());
            end.execute(&mut *tx).await.map_err(failed(DOING))?;
            tx.commit(DOING, || ()).await
        })
    }

    fn expire_claim<'a>(&'a self, consumer: &'a str, lane: &'a Lane, epoch: i64) -> InspectFuture<'a, ()> {
        const DOING: &str = "ending a claim";
        Box::pin(async move {
            let mut tx = self.lock_unsynced(WriterKind::Task).await?;
            let expire = query(sql::statement("expire_claim")).bind(record::text(consumer));
            let expire = expire.bind(&lane.topic).bind(&lane.key).bind(epoch);
            expire.execute(&mut *tx).await.map_err(failed(DOING))?;
            tx.commit(DOING, || ()).await
        })
    }

    fn renew_claims<'a>(
        &'a self,
        consumer: &'a str,
        claims: &'a [(Lane, i64)],
        lease: Duration,
    ) -> InspectFuture<'a, ()> {
        const DOING: &str = "renewing claims";
        let claims = Value::from_iter(claims.iter().map(|(lane, epoch)| json!([lane.topic, lane.key, epoch])));
        Box::pin(async move {
            let mut tx = self.lock_unsynced(WriterKind::Task).await?;
            let renew = query(sql::statement("renew_claims")).bind(record::text(consumer));
            renew.bind(claims.to_string()).bind(millis(lease)).execute(&mut *tx).await.map_err(failed(DOING))?;
            tx.commit(DOING, || ()).await
        })
    }

    fn refund_retries<'a>(&'a self, consumer: &'a str, tokens: u32) -> InspectFuture<'a, ()> {
        const DOING: &str = "refunding the retry budget";
        Box::pin(async move {
            let mut tx = self.lock_unsynced(WriterKind::Task).await?;
            let refund = query(sql::statement("spend_retry_budget")).bind(record::text(consumer));
            refund.bind(-f64::from(tokens)).execute(&mut *tx).await.map_err(failed(DOING))?;
            tx.commit(DOING, || ()).await
        })
    }

    fn merge_repeats<'a>(&'a self, consumer: &'a str, lanes: &'a [Lane]) -> InspectFuture<'a, ()> {
        const DOING: &str = "merging repeated commands";
        Box::pin(async move {
            let mut tx = self.lock_unsynced(WriterKind::Task).await?;
            let merge = for_lanes(sql::statement("merge_repeats"), consumer, lanes);
            let merged = merge.fetch_all(&mut *tx).await.map_err(failed(DOING))?;
            inbox::mark(&mut tx, consumer, &Vec::from_iter(merged.iter().filter_map(admission)), inbox::DONE).await?;
            tx.commit(DOING, || ()).await
        })
    }

    /// Only a sidecar has transactional calls, and it needs PostgreSQL.
    fn wake_commands<'a>(&'a self, _: &'a str, _: &'a [Lane], _: &'a [String]) -> InspectFuture<'a, ()> {
        Box::pin(std::future::ready(Ok(())))
    }

    fn may_skip(&self, n: i64, _: bool) -> InspectFuture<'_, bool> {
        Box::pin(async move {
            let found = query(sql::statement("check_skip")).bind(n).fetch_optional(self.pool()).await;
            Ok(found.map_err(failed("looking for a command's compensation"))?.is_some())
        })
    }

    /// SQLite has no failovers.
    fn clear_uncalled<'a>(&'a self, _: &'a str) -> InspectFuture<'a, ()> {
        Box::pin(std::future::ready(Ok(())))
    }

    fn dead_in_lanes<'a>(&'a self, consumer: &'a str, lanes: &'a [Lane]) -> InspectFuture<'a, Vec<StoredRecord>> {
        let letters = for_lanes(sql::statement("list_lane_letters"), consumer, lanes);
        Box::pin(self.find("listing the dead letters of lanes", letters))
    }
}

fn for_lanes(statement: &'static str, consumer: &str, lanes: &[Lane]) -> Query<'static> {
    let lanes = Value::from_iter(lanes.iter().map(|lane| json!([lane.topic, lane.key])));
    query(statement).bind(record::text(consumer)).bind(lanes.to_string())
}

fn admission(row: &SqliteRow) -> Option<Admission> {
    let row = record::Columns(row);
    Some(Admission { event_id: row.uuid("event_id").ok()??, day: row.day("day").ok()?? })
}
