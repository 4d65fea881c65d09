//! How far a consumer is behind.

use serde::Serialize;
use std::time::Duration;

/// The records of a partition that are not acknowledged; see [`Transport::unread`](crate::Transport::unread).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartitionLag {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The offset of the first record that is not acknowledged.
    pub offset: i64,
    /// The number of records from that offset on, including any holes in the offsets.
    pub records: u64,
}

/// A partition's lag and its age; see [`Transport::waiting`](crate::Transport::waiting).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartitionBacklog {
    /// The unacknowledged records.
    pub unread: PartitionLag,
    /// How long ago the first record was written.
    pub age: Option<Duration>,
}

impl PartitionBacklog {
    /// Drops the ages.
    pub fn unread(all: Vec<Self>) -> Vec<PartitionLag> {
        all.into_iter().map(|waiting| waiting.unread).collect()
    }
}

/// The oldest open transaction of any producer in a partition. No consumer gets a record from its offset on until it ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenTransaction {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The offset of its first record.
    pub offset: i64,
}

impl OpenTransaction {
    /// Whether it hides the first record of this lag.
    pub fn blocks(&self, lag: &PartitionLag) -> bool {
        self.topic == lag.topic && self.partition == lag.partition && self.offset <= lag.offset
    }
}

/// A consumer's backlog on the transport, as last observed by one of its processes.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Backlog {
    /// The consumer's name.
    pub consumer: String,
    /// How many messages wait.
    pub messages: u64,
    /// For how long the first of them has waited at least, in seconds.
    pub oldest_seconds: f64,
}
