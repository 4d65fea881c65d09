//! The state of a consumer group on its transport.

use crate::{BoxFuture, RecordOffset, Subscription, TransportError};
use serde::Serialize;
use std::{sync::Arc, time::Duration};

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

/// A subscription, with the control over its partitions if the transport offers that.
pub type Tracked = (Box<dyn Subscription>, Option<Arc<dyn PartitionControl>>);

/// Lets a consumer decide where its partitions start. The subscription delivers nothing of a partition before
/// [`start`](Self::start), and never skips a record by itself.
pub trait PartitionControl: Send + Sync {
    /// Returns the member's current state.
    fn status(&self) -> MemberStatus;
    /// Resolves when the status may have changed since the last call. Cancel safe.
    fn changed(&self) -> BoxFuture<'_, ()>;
    /// Reads the state of waiting partitions, and leaves out those that are unavailable. Records count as
    /// [recent](PartitionState::recent) up to the age `recent`.
    fn inspect<'a>(
        &'a self,
        partitions: &'a [AssignedPartition],
        recent: Duration,
    ) -> BoxFuture<'a, Result<Vec<PartitionState>, TransportError>>;
    /// Starts waiting partitions at these offsets, and commits the offsets. Revoked partitions are ignored.
    fn start<'a>(&'a self, starts: &'a [(PartitionState, i64)]) -> BoxFuture<'a, Result<(), TransportError>>;
    /// Whether the member still has a partition under this assignment.
    fn owns(&self, topic: &str, partition: i32, assignment: u64) -> bool;
    /// Gives up partitions that were [leaving](MemberStatus::leaving). The consumer has dropped their unacknowledged records, so
    /// one that stays after all delivers those again. Revoked partitions are ignored.
    fn release(&self, partitions: &[AssignedPartition]);
}

/// The state of a group member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MemberStatus {
    /// Whether it has joined its group.
    pub membership: Membership,
    /// The partitions that wait for their start: new ones, and those whose next offset is no longer in the log.
    pub waiting: Vec<AssignedPartition>,
    /// The partitions that move to another member once they are [released](PartitionControl::release), or after a time limit.
    pub leaving: Vec<AssignedPartition>,
    /// For partitions that end in offsets without a record, such as transaction markers: the last of these, to be
    /// acknowledged like a record. All earlier records are acknowledged.
    pub trailing: Vec<RecordOffset>,
    /// A topic that was recreated under the member, which must subscribe again.
    pub recreated: Option<String>,
}

/// Whether a member is in its group. A rebalance does not change it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Membership {
    /// It has not received its first assignment.
    #[default]
    Joining,
    /// It has an assignment, which may be empty.
    Joined,
    /// Its session has expired, and it has not received a new assignment.
    Lost,
}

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
