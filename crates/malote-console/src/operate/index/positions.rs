//! How far the index has read. Its group may expire, so only the index can tell what it has missed.

use super::{Index, IndexError, Published, search::add_events, sql};
use chrono::{DateTime, Utc};
use malote::{Clock as _, SystemClock};
use malote_core::{RecordOffset, internal::positions::PartitionBounds};
use rusqlite::{Connection, OptionalExtension, TransactionBehavior};
use std::ops::Range;

/// A topic, a partition, and its offsets after the index's position that the group may have passed.
type Unread = (String, i32, Range<i64>);

pub(super) fn group(connection: &Connection) -> rusqlite::Result<String> {
    connection.query_row("SELECT consumer_group FROM reader", [], |row| row.get(0))
}

/// A sentence that names the topics whose records have expired unread, if there are any.
pub(super) fn gap_note(connection: &Connection) -> rusqlite::Result<Option<String>> {
    if !connection.table_exists(None, "gap")? {
        return Ok(None);
    }
    let sql = "SELECT group_concat(topic, ', '), max(found_at) FROM gap";
    let (topics, at) = connection.query_row(sql, [], |row| <(Option<String>, Option<i64>)>::try_from(row))?;
    Ok(topics.zip(at).map(|(topics, at)| {
        let at = DateTime::from_timestamp(at / 1000, 0).unwrap_or_default();
        format!("Records of {topics} may have expired before the console read them. Events before {at} may be missing.")
    }))
}

fn add_gap(connection: &Connection, topic: &str) -> rusqlite::Result<()> {
    let now = SystemClock.now().timestamp_millis();
    connection.execute("INSERT OR REPLACE INTO gap (topic, found_at) VALUES (?1, ?2)", (topic, now)).map(drop)
}

pub(super) fn add_tables(connection: &mut Connection) -> rusqlite::Result<()> {
    if connection.is_readonly("main")? {
        return Ok(());
    }
    connection.execute_batch(sql::statement("gap"))?;
    if connection.table_exists(None, "position")? {
        return Ok(());
    }
    let tx = connection.transaction_with_behavior(TransactionBehavior::Immediate)?;
    tx.execute_batch(sql::statement("position"))?;
    tx.commit()
}

impl Index {
    /// Inserts events, and saves the last record that was read of each partition.
    pub(super) async fn advance(&self, events: Vec<Published>, last: Vec<RecordOffset>) -> Result<(), IndexError> {
        self.write(move |tx, fields| {
            add_events(tx, fields, &events)?;
            last.iter().try_for_each(|place| save(tx, &place.topic, place.partition, place.offset + 1))
        })
        .await
    }

    /// Whether there are unread offsets before a record.
    pub(super) async fn has_gap_before(&self, place: RecordOffset) -> Result<bool, IndexError> {
        let RecordOffset { topic, partition, offset, .. } = place;
        let next = self.run(false, move |connection| load(connection, &topic, partition)).await?;
        Ok(next.unwrap_or(0) < offset)
    }

    /// Records that these topics may have gaps.
    pub(super) async fn add_gaps(&self, topics: Vec<String>) -> Result<(), IndexError> {
        self.run(true, move |connection| topics.iter().try_for_each(|topic| add_gap(connection, topic))).await
    }

    /// Forgets the gaps whose events would have been pruned.
    pub(super) async fn prune_gaps(&self, before: DateTime<Utc>) -> Result<usize, IndexError> {
        let before = before.timestamp_millis();
        self.run(true, move |connection| connection.execute("DELETE FROM gap WHERE found_at < ?1", [before])).await
    }

    /// Reports the unread records that these partitions no longer have, moves past them, and returns what remains.
    pub(super) async fn skip_expired(
        &self,
        group: String,
        partitions: Vec<PartitionBounds>,
    ) -> Result<Vec<Unread>, IndexError> {
        self.run(true, move |connection| {
            let tx = connection.transaction_with_behavior(TransactionBehavior::Immediate)?;
            let mut unread = Vec::new();
            for PartitionBounds { topic, partition, first: oldest, at_time, end, committed, .. } in partitions {
                let position = load(&tx, &topic, partition)?;
                // the index would not keep the records before `at_time`
                if position.unwrap_or(0) < oldest && at_time <= oldest {
                    add_gap(&tx, &topic)?;
                }
                // for a new index, that is no error
                let next = position.unwrap_or(oldest);
                if next < oldest {
                    tracing::error!(
                        group = group.as_str(),
                        topic = topic.as_str(),
                        partition,
                        first = next,
                        last = oldest - 1,
                        "records expired before the console read them; its index continues without their events"
                    );
                }
                let (next, end) = (next.max(oldest), committed.unwrap_or(end));
                save(&tx, &topic, partition, next)?;
                if next < end {
                    unread.push((topic, partition, next..end));
                }
            }
            tx.commit().map(|()| unread)
        })
        .await
    }
}

fn load(connection: &Connection, topic: &str, partition: i32) -> rusqlite::Result<Option<i64>> {
    let mut statement = connection.prepare_cached(sql::statement("load_position"))?;
    statement.query_row((topic, partition), |row| row.get(0)).optional()
}

fn save(connection: &Connection, topic: &str, partition: i32, next: i64) -> rusqlite::Result<()> {
    connection.prepare_cached(sql::statement("save_position"))?.execute((topic, partition, next))?;
    Ok(())
}
