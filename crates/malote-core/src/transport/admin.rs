//! What `malote consumer` and a starting consumer need from a transport.

use super::PreviousConsumer;
use crate::{
    delivery::positions::PartitionBounds,
    event::RawRecord,
    port::{BoxFuture, TransportError},
};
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

    /// Reads a range of each partition of a topic, and returns the records that `keep` accepts, with their offsets. The index of
    /// a range is the number of its partition.
    fn scan<'a>(
        &'a self,
        topic: &'a str,
        ranges: &'a [Range<i64>],
        keep: fn(&RawRecord) -> bool,
    ) -> BoxFuture<'a, Result<Vec<(i64, RawRecord)>, TransportError>>;

    /// Like [`scan`](Self::scan), without the records of aborted transactions. Fails if an open one hides a part of a range.
    fn scan_committed<'a>(
        &'a self,
        topic: &'a str,
        ranges: &'a [Range<i64>],
    ) -> BoxFuture<'a, Result<Vec<(i64, RawRecord)>, TransportError>> {
        self.scan(topic, ranges, |_| true)
    }

    /// Whether malote gives the records of this topic the time of their events, and not that of their sending.
    fn uses_event_time(&self, _topic: &str) -> bool {
        false
    }

    /// Whether that is so for any topic.
    fn has_event_time_topics(&self) -> bool {
        false
    }

    /// Whether a record header chooses the partitions of this topic's events.
    fn has_partition_header(&self, _topic: &str) -> bool {
        false
    }

    /// Describes the other program that has committed offsets to a group, whose service reads the topics `consumed`.
    fn previous_consumer<'a>(
        &'a self,
        _group: &'a str,
        _consumed: &'a [String],
    ) -> BoxFuture<'a, Result<PreviousConsumer, TransportError>> {
        Box::pin(std::future::ready(Ok(PreviousConsumer::default())))
    }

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
