//! See [`GroupAdmin`].

use super::{
    Log,
    member::read::{READ_BYTES, batch},
};
use chrono::{DateTime, Utc};
use malote_core::{
    BoxFuture, RawRecord, TransportError,
    internal::{
        log::READ_BATCH,
        positions::{GroupAdmin, PartitionBounds},
    },
};
use sqlx::{Row, postgres::PgRow};
use std::{ops::Range, time::SystemTime};

impl GroupAdmin for Log {
    fn bounds<'a>(
        &'a self,
        _group: &'a str,
        topics: &'a [String],
        time: SystemTime,
    ) -> BoxFuture<'a, Result<Vec<PartitionBounds>, TransportError>> {
        let query = self.0.database.sql.list_bounds.query().bind(topics).bind(DateTime::<Utc>::from(time));
        Box::pin(self.0.database.query("reading the offsets of topics", query, read_bounds))
    }

    fn scan<'a>(
        &'a self,
        topic: &'a str,
        ranges: &'a [Range<i64>],
        keep: fn(&RawRecord) -> bool,
    ) -> BoxFuture<'a, Result<Vec<(i64, RawRecord)>, TransportError>> {
        Box::pin(async move {
            let mut kept = Vec::new();
            for (partition, mut unread) in (0_i32..).zip(ranges.iter().cloned()) {
                while !unread.is_empty() {
                    let query = self.0.database.sql.scan.query().bind(topic).bind(partition).bind(unread.start);
                    let query = query.bind(READ_BATCH as i32).bind(READ_BYTES as i32);
                    let batches = self.0.database.query("reading a topic", query, batch).await?;
                    let mut records = Vec::from_iter(batches.into_iter().flat_map(|(_, records)| records));
                    records.retain(|(offset, _)| unread.contains(offset));
                    unread.start = records.last().map_or(unread.end, |(offset, _)| offset + 1);
                    kept.extend(records.into_iter().filter(|(_, record)| keep(record)));
                }
            }
            Ok(kept)
        })
    }

    fn has_members<'a>(&'a self, group: &'a str) -> BoxFuture<'a, Result<bool, TransportError>> {
        let query = self.0.database.sql.has_members.query().bind(group);
        Box::pin(self.0.database.query_one("listing the members of a group", query, |row| row.try_get::<bool, _>(0)))
    }

    fn remove<'a>(&'a self, group: &'a str, successor: Option<&'a str>) -> BoxFuture<'a, Result<bool, TransportError>> {
        Box::pin(async move {
            if let Some(successor) = successor {
                let query = self.0.database.sql.rename_group.query().bind(group).bind(successor);
                self.0.database.query("renaming a group", query, |_| Ok(())).await?;
            }
            self.forget_group(group).await.map(|_| true)
        })
    }
}

fn read_bounds(row: &PgRow) -> Result<PartitionBounds, sqlx::Error> {
    let (topic, partition, topic_id, first, at_time, end) = sqlx::FromRow::from_row(row)?;
    Ok(PartitionBounds { topic, partition, topic_id, first, at_time, end, committed: None, lacks_offset: false })
}
