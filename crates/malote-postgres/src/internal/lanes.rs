//! Suspended messages, refunds to the retry budget, and the commands and dead letters of sagas.

use crate::{
    Postgres,
    delivery::parking::names,
    sql::record::{self, text},
    store::micros,
};
use malote_core::{
    ClaimDue, Due, Lane,
    inspect::InspectFuture,
    internal::{Lanes, StoredRecord, SuspendedType, delivery::Pick},
};
use std::time::Duration;

impl Lanes for Postgres {
    fn suspended(&self, limit: u32) -> InspectFuture<'_, Vec<SuspendedType>> {
        let rows = self.inner.fetch_all(self.inner.sql.list_suspended.query().bind(i64::from(limit)));
        self.with_context("listing suspended messages", async { record::read_all(&rows.await?) })
    }

    fn claim_suspended<'a>(
        &'a self,
        consumer: &'a str,
        kind: &'a str,
        pick: Pick,
        request: &'a ClaimDue,
    ) -> InspectFuture<'a, Due> {
        let position = if let Pick::From(position) = pick { Some(position) } else { None };
        let lanes = self.inner.sql.claim_suspended_lanes.query().bind(consumer).bind(text(kind));
        let lanes = lanes.bind(i64::from(request.most)).bind(position);
        self.with_context("claiming suspended messages", self.inner.claim_selected(consumer, lanes, request))
    }

    fn claim_limited<'a>(&'a self, consumer: &'a str, kind: &'a str, request: &'a ClaimDue) -> InspectFuture<'a, Due> {
        let lanes = self.inner.sql.claim_limited_lanes.query().bind(consumer).bind(text(kind));
        let lanes = lanes.bind(i64::from(request.most));
        self.with_context("claiming limited messages", self.inner.claim_selected(consumer, lanes, request))
    }

    fn has_late_lanes<'a>(&'a self, consumer: &'a str, delay: Duration) -> InspectFuture<'a, bool> {
        let rows = self.inner.fetch_all(self.inner.sql.check_late_lanes.query().bind(consumer).bind(micros(delay)));
        self.with_context("looking for late retries", async { rows.await.map(|rows| !rows.is_empty()) })
    }

    fn end_backoffs<'a>(&'a self, consumer: &'a str, kind: &'a str, limit: u32) -> InspectFuture<'a, ()> {
        let end = self.inner.sql.end_backoffs.query().bind(consumer).bind(text(kind)).bind(i64::from(limit));
        self.with_context("making retries due", async { self.inner.execute(end).await.map(drop) })
    }

    fn end_deferrals<'a>(
        &'a self,
        consumer: &'a str,
        lanes: &'a [Lane],
        texts: &'a [&'a str],
    ) -> InspectFuture<'a, ()> {
        let (topics, keys) = names(lanes);
        let end = self.inner.sql.end_deferrals.query().bind(consumer).bind(topics).bind(keys).bind(texts);
        self.with_context("making deferred messages due", async { self.inner.execute(end).await.map(drop) })
    }

    fn expire_claim<'a>(&'a self, consumer: &'a str, lane: &'a Lane, epoch: i64) -> InspectFuture<'a, ()> {
        let expire = self.inner.sql.expire_claim.query().bind(consumer).bind(&lane.topic).bind(&lane.key).bind(epoch);
        self.with_context("ending a claim", async { self.inner.execute(expire).await.map(drop) })
    }

    /// Uses the control connection, so that no claim expires because the pool is busy.
    fn renew_claims<'a>(
        &'a self,
        consumer: &'a str,
        claims: &'a [(Lane, i64)],
        lease: Duration,
    ) -> InspectFuture<'a, ()> {
        let topics = Vec::from_iter(claims.iter().map(|(lane, _)| lane.topic.clone()));
        let (keys, epochs): (Vec<_>, Vec<_>) = claims.iter().map(|(lane, epoch)| (lane.key.clone(), *epoch)).unzip();
        let renew = self.inner.sql.renew_claims.query().bind(consumer).bind(topics).bind(keys);
        let renew = renew.bind(epochs).bind(micros(lease));
        self.with_context("renewing claims", async { self.inner.control_query(renew).await.map(drop) })
    }

    fn refund_retries<'a>(&'a self, consumer: &'a str, tokens: u32) -> InspectFuture<'a, ()> {
        let refund = self.inner.sql.refund_retry_budget.query().bind(consumer).bind(f64::from(tokens));
        self.with_context("refunding the retry budget", async { self.inner.execute(refund).await.map(drop) })
    }

    fn merge_repeats<'a>(&'a self, consumer: &'a str, lanes: &'a [Lane]) -> InspectFuture<'a, ()> {
        let (topics, keys) = names(lanes);
        let merge = self.inner.sql.merge_repeats.query().bind(consumer).bind(topics).bind(keys);
        self.with_context("merging repeated commands", async { self.inner.execute(merge).await.map(drop) })
    }

    fn wake_commands<'a>(&'a self, consumer: &'a str, lanes: &'a [Lane], kinds: &'a [String]) -> InspectFuture<'a, ()> {
        let (topics, keys) = names(lanes);
        let wake = self.inner.sql.wake_commands.query().bind(consumer).bind(topics).bind(keys).bind(kinds);
        self.with_context("making failed commands due", async { self.inner.execute(wake).await.map(drop) })
    }

    fn may_skip(&self, n: i64, is_transactional: bool) -> InspectFuture<'_, bool> {
        let rows = self.inner.fetch_all(self.inner.sql.check_skip.query().bind(n).bind(is_transactional));
        self.with_context("looking for a command's compensation", async { rows.await.map(|rows| !rows.is_empty()) })
    }

    fn clear_uncalled<'a>(&'a self, consumer: &'a str) -> InspectFuture<'a, ()> {
        let clear = self.inner.sql.clear_uncalled.query().bind(consumer);
        self.with_context("unmarking uncalled commands", async { self.inner.execute(clear).await.map(drop) })
    }

    fn dead_in_lanes<'a>(&'a self, consumer: &'a str, lanes: &'a [Lane]) -> InspectFuture<'a, Vec<StoredRecord>> {
        let (topics, keys) = names(lanes);
        let rows =
            self.inner.fetch_all(self.inner.sql.list_lane_letters.query().bind(consumer).bind(topics).bind(keys));
        self.with_context("listing the dead letters of lanes", async { record::read_all(&rows.await?) })
    }
}
