//! What `malote consumer` needs from a transport.

use crate::{BoxFuture, TransportError};
use std::time::SystemTime;

/// Reads offsets, and administers consumer groups without joining them.
pub trait GroupAdmin: Send + Sync {
    /// Returns every partition of those topics that exist.
    fn bounds<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
        time: SystemTime,
    ) -> BoxFuture<'a, Result<Vec<PartitionBounds>, TransportError>>;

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
}
