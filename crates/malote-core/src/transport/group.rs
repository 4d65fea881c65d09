//! The state of a consumer group on its transport.

use super::Subscription;
use crate::{
    delivery::positions::{AssignedPartition, PartitionState},
    event::RecordOffset,
    port::{BoxFuture, TransportError},
};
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
