//! The table `consumer_offset`.

use crate::{
    Postgres,
    sql::{Query, record},
};
use malote_core::{
    inspect::InspectFuture,
    internal::{OffsetClaim, OffsetSave, Offsets, StoredOffset},
};
use sqlx::Row;

impl Offsets for Postgres {
    fn offsets<'a>(&'a self, consumer: &'a str) -> InspectFuture<'a, Vec<StoredOffset>> {
        let rows = self.inner.poll_rows(self.inner.sql.list_offsets.query().bind(consumer));
        self.with_context("reading the stored offsets", async { record::read_all(&rows.await?) })
    }

    fn claim_offsets<'a>(
        &'a self,
        consumer: &'a str,
        owner: i64,
        claims: &'a [OffsetClaim],
    ) -> InspectFuture<'a, Vec<(String, i32)>> {
        let query = self.inner.sql.claim_offsets.query().bind(consumer).bind(owner);
        let query = query
            .bind(column(claims, |claim| claim.topic.clone()))
            .bind(column(claims, |claim| claim.partition))
            .bind(column(claims, |claim| claim.topic_id.clone()))
            .bind(column(claims, |claim| claim.offset))
            .bind(column(claims, |claim| claim.expected.map(|(owner, _)| owner)))
            .bind(column(claims, |claim| claim.expected.map(|(_, offset)| offset)));
        self.write_offsets("claiming offsets", query)
    }

    fn save_offsets<'a>(
        &'a self,
        consumer: &'a str,
        owner: i64,
        saves: &'a [OffsetSave],
    ) -> InspectFuture<'a, Vec<(String, i32)>> {
        let query = self.inner.sql.save_offsets.query().bind(consumer).bind(owner);
        let query = query
            .bind(column(saves, |save| save.topic.clone()))
            .bind(column(saves, |save| save.partition))
            .bind(column(saves, |save| save.offset))
            .bind(column(saves, |save| save.saved));
        self.write_offsets("saving offsets", query)
    }

    fn can_fail_over(&self) -> bool {
        true
    }
}

impl Postgres {
    /// Runs a statement that returns the partitions that it has written.
    fn write_offsets<'a>(&'a self, doing: &'a str, query: Query) -> InspectFuture<'a, Vec<(String, i32)>> {
        self.with_context(doing, async {
            let rows = self.inner.fetch_all(query).await?;
            rows.iter().map(|row| Ok((row.try_get("topic")?, row.try_get("partition")?))).collect()
        })
    }
}

fn column<R, T>(rows: &[R], value: impl Fn(&R) -> T) -> Vec<T> {
    rows.iter().map(value).collect()
}
