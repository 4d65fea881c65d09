//! Reads for `malote verify`.

use crate::{
    Postgres,
    sql::record::{self, column, text},
};
use malote_core::{
    Admission,
    inspect::InspectFuture,
    internal::{Deliveries, Extent, InboxEntry, OutboxEntry, Period, ReleaseRow},
};
use sqlx::Row as _;

impl Deliveries for Postgres {
    fn extent(&self) -> InspectFuture<'_, Extent> {
        let extent = async { record::read(&self.inner.fetch_one(self.inner.sql.verify_extent.query()).await?) };
        self.with_context("reading the relay's cursor", extent)
    }

    fn all_releases(&self) -> InspectFuture<'_, Vec<ReleaseRow>> {
        self.list("listing the consumers' releases", self.inner.sql.verify_releases.query())
    }

    fn outbox_window(&self, above: i64, rows: u32) -> InspectFuture<'_, Option<i64>> {
        let query = self.inner.sql.verify_window.query().bind(above).bind(i64::from(rows));
        self.with_context("reading the outbox", async { self.inner.fetch_one(query).await?.try_get("last") })
    }

    fn outbox_page(&self, above: i64, last: i64, period: Period, limit: u32) -> InspectFuture<'_, Vec<OutboxEntry>> {
        let query = self.inner.sql.verify_outbox.query().bind(above).bind(last);
        self.list("reading the outbox", query.bind(period.since).bind(period.until).bind(i64::from(limit)))
    }

    fn inbox_entries<'a>(&'a self, consumer: &'a str, rows: &'a [Admission]) -> InspectFuture<'a, Vec<InboxEntry>> {
        let query = self.inner.sql.verify_inbox.query().bind(text(consumer));
        self.list("reading the inbox", query.bind(column(rows, |row| row.event_id)).bind(column(rows, |row| row.day)))
    }
}
