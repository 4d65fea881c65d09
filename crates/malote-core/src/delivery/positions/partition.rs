//! The offsets of a partition, according to the transport and to the consumer's database.

use crate::{
    event::RecordOffset,
    port::{Columns, FromRow, Unreadable},
};
use std::ops::Range;

/// A partition under one assignment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AssignedPartition {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// See [`RecordOffset::assignment`].
    pub assignment: u64,
    /// Whether the broker rejected the offset at which the member was reading.
    pub rejected: bool,
}

impl AssignedPartition {
    /// The partition and assignment of a record.
    pub fn of(record: &RecordOffset) -> Self {
        Self {
            topic: record.topic.clone(),
            partition: record.partition,
            assignment: record.assignment,
            rejected: false,
        }
    }

    /// Whether a record was delivered under this assignment.
    pub fn contains(&self, record: &RecordOffset) -> bool {
        self.partition == record.partition && self.assignment == record.assignment && self.topic == record.topic
    }
}

/// What the transport knows of a partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartitionState {
    /// The partition.
    pub assigned: AssignedPartition,
    /// Changes when the topic is recreated; `None` if the broker has no topic ids.
    pub topic_id: Option<String>,
    /// The group's committed offset.
    pub group: Option<GroupOffset>,
    /// Whether the group's offset is stored with the records, so that it stays valid when the log goes back.
    pub group_follows_log: bool,
    /// Whether another program has committed metadata with that offset, which may name later records that it has handled.
    pub has_foreign_metadata: bool,
    /// The oldest offset in the log.
    pub first: i64,
    /// The offset of the oldest record that the inbox is certain to remember if it was handled.
    pub recent: i64,
    /// The offset of the next record to be written.
    pub end: i64,
}

/// A group's committed offset, by who committed it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GroupOffset {
    /// By a consumer that had stored it in its database first.
    Tracked(i64),
    /// By an operator's reset, or by a release that stores no offsets.
    External(i64),
}

impl GroupOffset {
    /// The first offset that is not acknowledged.
    pub fn offset(self) -> i64 {
        let (Self::Tracked(offset) | Self::External(offset)) = self;
        offset
    }
}

/// How far a consumer has handled a partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredOffset {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The id of the topic that the offset refers to, if the transport has ids.
    pub topic_id: Option<String>,
    /// The first offset that is not handled.
    pub offset: i64,
    /// The subscription that claimed the partition last.
    pub owner: i64,
    /// Whether the database server has run without interruption since that claim.
    pub same_server: bool,
}

impl StoredOffset {
    /// The owner of an offset that a rename, a seek or a retirement has left. It overrides the group's offset.
    pub const INHERITED: i64 = 0;

    /// Whether the database still has everything that `owner` committed, whose last save was `saved`. After a change of
    /// server the offset proves nothing, because the commits that followed the last save may be lost.
    pub fn is_intact(&self, owner: i64, saved: i64) -> bool {
        self.owner == owner && self.offset >= saved && self.same_server
    }
}

impl FromRow for StoredOffset {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            topic: row.get("topic")?,
            partition: row.get("partition")?,
            topic_id: row.get("topic_id")?,
            offset: row.get("next_offset")?,
            owner: row.get("owner")?,
            same_server: row.get("same_server")?,
        })
    }
}

/// The offsets of a partition.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PartitionBounds {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The topic's ID, if the transport has IDs.
    pub topic_id: Option<String>,
    /// The oldest offset.
    pub first: i64,
    /// The first offset written at or after the requested time, or else `end`.
    pub at_time: i64,
    /// The offset of the next record to be written.
    pub end: i64,
    /// The group's offset, or `first` without one. Only on Kafka, where a group's lag begins after aborted records.
    pub committed: Option<i64>,
    /// Whether the group has no offset. Only on Kafka, which expires them.
    pub lacks_offset: bool,
}

impl PartitionBounds {
    /// The records that a consumer with these stored offsets may not have handled.
    pub fn unhandled(&self, stored: &[StoredOffset]) -> Range<i64> {
        let applies = |row: &&StoredOffset| {
            let is_recreated = row.topic_id.as_ref().zip(self.topic_id.as_ref()).is_some_and(|(old, new)| old != new);
            row.topic == self.topic && row.partition == self.partition && !is_recreated && row.offset <= self.end
        };
        stored.iter().find(applies).map_or(self.first, |row| row.offset.max(self.first))..self.end
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_offset_limits_the_unhandled_range_only_if_it_refers_to_this_log() {
        let (topic, topic_id) = ("t".to_owned(), Some("new".to_owned()));
        let bounds = PartitionBounds {
            topic,
            partition: 1,
            topic_id,
            first: 10,
            at_time: 10,
            end: 20,
            committed: None,
            lacks_offset: false,
        };
        for (topic, partition, id, offset, start) in [
            ("t", 1, Some("new"), 15, 15),
            ("t", 1, None, 20, 20),
            ("t", 1, Some("new"), 5, 10),
            ("t", 1, Some("new"), 21, 10),
            ("t", 1, Some("old"), 15, 10),
            ("t", 0, Some("new"), 15, 10),
            ("u", 1, Some("new"), 15, 10),
        ] {
            let (topic, topic_id) = (topic.into(), id.map(String::from));
            let row = StoredOffset { topic, partition, topic_id, offset, owner: 1, same_server: true };
            assert_eq!(bounds.unhandled(std::slice::from_ref(&row)), start..20, "{row:?}");
        }
    }
}
