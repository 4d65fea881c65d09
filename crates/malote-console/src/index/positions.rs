//! How far the index has read. Its group may expire, so only the index can tell what it has missed.

use super::{Index, IndexError, Published, search::add_events};
use malote_core::{RecordOffset, internal::positions::PartitionBounds};
use rusqlite::{Connection, OptionalExtension, TransactionBehavior};

pub(super) fn add_table(connection: &mut Connection) -> rusqlite::Result<()> {
    if connection.table_exists(None, "position")? || connection.is_readonly("main")? {
        return Ok(());
    }
    let tx = connection.transaction_with_behavior(TransactionBehavior::Immediate)?;
    tx.execute_batch(include_str!("../../sql/position.sql"))?;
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
        Ok(next.is_some_and(|next| next < offset))
    }

    /// Logs the unread records that these partitions no longer have, and moves past them.
    pub(super) async fn skip_expired(&self, partitions: Vec<PartitionBounds>) -> Result<(), IndexError> {
        let group = self.group().to_owned();
        self.run(true, move |connection| {
            let tx = connection.transaction_with_behavior(TransactionBehavior::Immediate)?;
            for PartitionBounds { topic, partition, first: oldest, .. } in partitions {
                let next = load(&tx, &topic, partition)?.unwrap_or(oldest);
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
                save(&tx, &topic, partition, next.max(oldest))?;
            }
            tx.commit()
        })
        .await
    }
}

fn load(connection: &Connection, topic: &str, partition: i32) -> rusqlite::Result<Option<i64>> {
    let mut statement = connection.prepare_cached(include_str!("../../sql/load_position.sql"))?;
    statement.query_row((topic, partition), |row| row.get(0)).optional()
}

fn save(connection: &Connection, topic: &str, partition: i32, next: i64) -> rusqlite::Result<()> {
    connection.prepare_cached(include_str!("../../sql/save_position.sql"))?.execute((topic, partition, next))?;
    Ok(())
}
