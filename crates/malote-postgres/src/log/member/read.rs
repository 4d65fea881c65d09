//! Reads records into a member's buffer.

use super::{Shared, session::Session};
use crate::sql::{Query, Statement};
use bytes::Bytes;
use malote_core::{
    RawRecord, TransportError,
    internal::log::{Loss, READ_BATCH, ReadRange, frame},
};
use sqlx::{Row, postgres::PgRow};
use std::{collections::HashMap, iter};

/// The size limit of any read.
pub(in crate::log) const READ_BYTES: usize = 4 << 20;
/// Up to this many unread records are read together, from any number of partitions.
const TAIL_RECORDS: i64 = 1024;
/// The partitions in one read of a larger backlog.
const BACKLOG_PARTITIONS: usize = 16;

/// A range, with the end offset that was known before the read.
type Unread = (ReadRange, i64);
/// A partition, and records with their offsets.
type Batch = (i64, Vec<(i64, RawRecord)>);

impl Session {
    /// Reads ahead in partitions that have new records. Returns whether there was any such partition.
    pub(super) async fn read(&mut self) -> Result<bool, TransportError> {
        let is_direct = !self.member.log.database.server().behind_pooler;
        Ok((is_direct && !self.has_backlog && self.read_tail().await?) || self.read_backlog().await?)
    }

    /// Reads all unread records with a plain query, if they are few and small, and none is missing. Returns whether it did.
    async fn read_tail(&mut self) -> Result<bool, TransportError> {
        let ranges = self.take_unread(usize::MAX);
        let expected = ranges.iter().map(|(range, end)| end.saturating_sub(range.from)).fold(0, i64::saturating_add);
        if (1..=TAIL_RECORDS).contains(&expected) {
            let ends = Vec::from_iter(ranges.iter().map(|(_, end)| *end));
            let query = self.query(&self.member.log.database.sql.read_tail, &ranges);
            let batches = self.fetch(query.bind(ends).bind(READ_BYTES as i64 / expected), &ranges).await?;
            if batches.iter().map(|(_, records)| records.len() as i64).sum::<i64>() == expected {
                self.buffer(ranges, batches);
                return Ok(true);
            }
        }
        self.put_back(&ranges);
        Ok(false)
    }

    async fn read_backlog(&mut self) -> Result<bool, TransportError> {
        let ranges = self.take_unread(BACKLOG_PARTITIONS);
        self.has_backlog = ranges.len() == BACKLOG_PARTITIONS;
        if ranges.is_empty() {
            return Ok(false);
        }
        let query = self.query(&self.member.log.database.sql.read, &ranges);
        let batches =
            self.fetch(query.bind(READ_BATCH as i32).bind((READ_BYTES / ranges.len()) as i32), &ranges).await?;
        self.buffer(ranges, batches);
        Ok(true)
    }

    fn take_unread(&self, limit: usize) -> Vec<Unread> {
        let mut shared = self.member.shared();
        let Shared { state, ends, .. } = &mut *shared;
        let with_end = |range: ReadRange| Some((range, *ends.get(&range.partition).filter(|end| **end > range.from)?));
        iter::from_fn(|| state.next_read()).filter_map(with_end).take(limit).collect()
    }

    fn put_back(&self, ranges: &[Unread]) {
        let mut shared = self.member.shared();
        ranges.iter().for_each(|(range, _)| shared.state.put_back(*range));
    }

    fn query(&self, statement: &Statement, ranges: &[Unread]) -> Query {
        let (partitions, offsets): (Vec<i64>, Vec<i64>) =
            ranges.iter().map(|(range, _)| (range.partition, range.from)).unzip();
        statement.query().bind(&self.incarnation).bind(partitions).bind(offsets)
    }

    async fn fetch(&self, query: Query, ranges: &[Unread]) -> Result<Vec<Batch>, TransportError> {
        self.member
            .log
            .database
            .control_query("reading the log", query, batch)
            .await
            .inspect_err(|_| self.put_back(ranges))
    }

    fn buffer(&mut self, ranges: Vec<Unread>, batches: Vec<Batch>) {
        let member = &self.member;
        let mut shared = member.shared();
        let mut by_partition: HashMap<i64, Vec<(i64, RawRecord)>> = HashMap::new();
        batches.into_iter().for_each(|(partition, rows)| by_partition.entry(partition).or_default().extend(rows));
        for (range, _) in ranges {
            let rows = by_partition.remove(&range.partition).unwrap_or_default();
            if rows.is_empty() {
                // the end may have been wrong; a complete poll tells
                self.snapshot = None;
                shared.ends.remove(&range.partition);
                if shared.state.tracked {
                    shared.state.removed(range);
                    continue;
                }
                shared.needs_poll = true;
                if let Some(end) = self.polled_ends.get(&range.partition)
                    && let Some(Loss { topic, partition, first, last }) = shared.state.skip_removed(range, *end)
                {
                    tracing::error!(group = member.group, topic, partition, first, last, "{}", Loss::MESSAGE);
                }
                continue;
            }
            if !shared.state.tracked
                && let Some(Loss { topic, partition, first, last }) = shared.state.loss(range, &rows)
            {
                tracing::error!(group = member.group, topic, partition, first, last, "{}", Loss::MESSAGE);
            }
            shared.state.buffer_rows(range, rows, false);
        }
        shared.learn_ends([]);
        member.ready.notify_one();
        if shared.state.has_hole() {
            member.changed.notify_one();
        }
    }
}

pub(in crate::log) fn batch(row: &PgRow) -> Result<Batch, sqlx::Error> {
    let column = |name| {
        let mut values = row.try_get::<Vec<Option<Vec<u8>>>, _>(name)?.into_iter();
        Ok::<_, sqlx::Error>(move || values.next().flatten().map(Bytes::from))
    };
    let (mut key, mut headers, mut payload) = (column("keys")?, column("headers")?, column("payloads")?);
    let offsets = (row.try_get::<i64, _>("first")?..row.try_get("next")?).take(READ_BATCH);
    Ok((
        row.try_get("partition")?,
        offsets.map(|offset| (offset, frame::record(key(), headers(), payload()))).collect(),
    ))
}
