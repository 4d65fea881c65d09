//! The state of a consumer group on its transport.

use serde::Serialize;

/// A partition, and the member of a group that owns it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PartitionOwner {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The member, as the transport names it; `None` if the partition has no owner.
    pub member: Option<String>,
}
