//! See [`GroupAdmin`].

use super::{LogInner, control, groups, reader, writer::LogTx};
use crate::sql;
use chrono::{DateTime, Utc};
use futures::TryFutureExt;
use malote_core::{
    BoxFuture, RawRecord, TransportError,
    internal::positions::{GroupAdmin, PartitionBounds},
};
use std::{ops::Range, time::SystemTime};

impl GroupAdmin for LogInner {
    fn bounds<'a>(
        &'a self,
        _group: &'a str,
        topics: &'a [String],
        time: SystemTime,
    ) -> BoxFuture<'a, Result<Vec<PartitionBounds>, TransportError>> {
        let (topics, millis) = (serde_json::json!(topics).to_string(), DateTime::<Utc>::from(time).timestamp_millis());
        let read = self.writer.ask(false, move |log| bounds(log, &topics, millis));
        Box::pin(read.map_err(|error| TransportError::transient("reading the offsets of topics", error)))
    }

    fn scan<'a>(
        &'a self,
        topic: &'a str,
        ranges: &'a [Range<i64>],
        keep: fn(&RawRecord) -> bool,
    ) -> BoxFuture<'a, Result<Vec<(i64, RawRecord)>, TransportError>> {
        Box::pin(async move {
            let mut kept = Vec::new();
            for (partition, mut unread) in (0..).zip(ranges.iter().cloned()) {
                while !unread.is_empty() {
                    let (topic, from) = (topic.to_owned(), unread.start);
                    let read = self.writer.ask(false, move |log| records(log, &topic, partition, from)).await;
                    let mut records = read.map_err(|error| TransportError::transient("reading a topic", error))?;
                    records.retain(|(offset, _)| unread.contains(offset));
                    unread.start = records.last().map_or(unread.end, |(offset, _)| offset + 1);
                    kept.extend(records.into_iter().filter(|(_, record)| keep(record)));
                }
            }
            Ok(kept)
        })
    }

    fn has_members<'a>(&'a self, group: &'a str) -> BoxFuture<'a, Result<bool, TransportError>> {
        let (group, sql) = (group.to_owned(), sql::embedded("has_members"));
        let read =
            self.writer.ask(false, move |log| log.connection.query_row(sql, [&group], |row| row.get::<_, bool>(0)));
        Box::pin(read.map_err(|error| TransportError::transient("listing the members of a group", error)))
    }

    fn remove<'a>(&'a self, group: &'a str, successor: Option<&'a str>) -> BoxFuture<'a, Result<bool, TransportError>> {
        let (group, successor) = (group.to_owned(), successor.map(str::to_owned));
        let removed = self.writer.ask(true, move |log| {
            if let Some(successor) = &successor {
                log.run(sql::embedded("rename_group"), [&group, successor])?;
            }
            groups::forget(log, &group).map(|_| true)
        });
        Box::pin(removed.map_err(|error| TransportError::transient("deleting a group", error)))
    }
}

fn bounds(log: &LogTx<'_>, topics: &str, millis: i64) -> rusqlite::Result<Vec<PartitionBounds>> {
    let mut statement = log.connection.prepare_cached(sql::embedded("list_bounds"))?;
    let partitions = statement.query_map([topics], |row| {
        let (id, topic, partition, topic_id, end) = row.try_into()?;
        let (first, at_time) = control::search(log, id, 0..end, millis)?;
        Ok(PartitionBounds { topic, partition, topic_id, first, at_time, end, committed: None, lacks_offset: false })
    })?;
    partitions.collect()
}

fn records(log: &LogTx<'_>, topic: &str, partition: i32, from: i64) -> rusqlite::Result<Vec<(i64, RawRecord)>> {
    let sql = sql::embedded("find_partition");
    let id = log.connection.query_row(sql, (topic, partition), |row| row.get(0))?;
    Ok(reader::records(log.connection, id, from)?.0)
}
