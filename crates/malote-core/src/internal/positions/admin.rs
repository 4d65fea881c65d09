//! What `malote consumer` and a starting consumer need from a transport.

use crate::{BoxFuture, RawRecord, TransportError, internal::StoredOffset};
use std::{ops::Range, time::SystemTime};

/// Reads offsets and records, and administers consumer groups without joining them.
pub trait GroupAdmin: Send + Sync {
    /// Returns every partition of those topics that exist.
    fn bounds<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
        time: SystemTime,
    ) -> BoxFuture<'a, Result<Vec<PartitionBounds>, TransportError>>;

    /// Reads a range of each partition of a topic, and returns the records that `keep` accepts. The index of a range is the
    /// number of its partition.
    fn scan<'a>(
        &'a self,
        topic: &'a str,
        ranges: &'a [Range<i64>],
        keep: fn(&RawRecord) -> bool,
    ) -> BoxFuture<'a, Result<Vec<RawRecord>, TransportError>>;

    /// Returns the topics that are compacted, or whose settings are unreadable.
    fn compacted<'a>(&'a self, _topics: &'a [String]) -> BoxFuture<'a, Result<Vec<String>, TransportError>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }

    /// Whether the group has live members.
    fn has_members<'a>(&'a self, group: &'a str) -> BoxFuture<'a, Result<bool, TransportError>>;

    /// Deletes a group, if it exists. Records that the transport retains for it are retained for the `successor` instead.
    /// Returns `false` if the group remains for lack of a permission, and will expire.
    fn remove<'a>(&'a self, group: &'a str, successor: Option<&'a str>) -> BoxFuture<'a, Result<bool, TransportError>>;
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
        let bounds =
            PartitionBounds { topic, partition: 1, topic_id, first: 10, at_time: 10, end: 20, committed: None };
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
