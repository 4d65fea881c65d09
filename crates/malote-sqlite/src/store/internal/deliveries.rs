//! Reads for `malote verify`.

use crate::{
    sql,
    store::{Sqlite, failed, record},
};
use chrono::{DateTime, Utc};
use malote_core::{
    Admission,
    inspect::InspectFuture,
    internal::{Deliveries, Extent, InboxEntry, OutboxEntry, Period, ReleaseRow},
};
use serde_json::{Value, json};
use sqlx::{query, query_scalar};

impl Deliveries for Sqlite {
    fn extent(&self) -> InspectFuture<'_, Extent> {
        Box::pin(async move {
            let row = query(sql::statement("verify_extent")).fetch_one(&self.0.readers).await;
            row.and_then(|row| record::read(&row)).map_err(failed("reading the relay's cursor"))
        })
    }

    fn all_releases(&self) -> InspectFuture<'_, Vec<ReleaseRow>> {
        let releases = query(sql::statement("verify_releases"));
        Box::pin(self.find("listing the consumers' releases", releases))
    }

    fn outbox_window(&self, above: i64, rows: u32) -> InspectFuture<'_, Option<i64>> {
        Box::pin(async move {
            let last = query_scalar(sql::statement("verify_window")).bind(above).bind(rows);
            last.fetch_one(&self.0.readers).await.map_err(failed("reading the outbox"))
        })
    }

    fn outbox_page(&self, above: i64, last: i64, period: Period, limit: u32) -> InspectFuture<'_, Vec<OutboxEntry>> {
        let millis = |at: Option<DateTime<Utc>>| at.map(|at| at.timestamp_millis());
        let page = query(sql::statement("verify_outbox")).bind(above).bind(last);
        Box::pin(
            self.find("reading the outbox", page.bind(millis(period.since)).bind(millis(period.until)).bind(limit)),
        )
    }

    fn inbox_entries<'a>(&'a self, consumer: &'a str, rows: &'a [Admission]) -> InspectFuture<'a, Vec<InboxEntry>> {
        let rows = Value::from_iter(rows.iter().map(|row| json!([row.event_id, row.day]))).to_string();
        let entries = query(sql::statement("verify_inbox")).bind(consumer).bind(rows);
        Box::pin(self.find("reading the inbox", entries))
    }
}
