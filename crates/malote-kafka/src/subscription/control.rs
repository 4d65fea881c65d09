//! Lets a consumer decide where its partitions start.

use super::{inspect_partitions, shared::SharedState};
use crate::config::Credentials;
use malote_core::{
    BoxFuture, TransportError,
    internal::{AssignedPartition, MemberStatus, PartitionControl, PartitionState},
};
use rdkafka::ClientConfig;
use std::{
    sync::Arc,
    thread::Thread,
    time::{Duration, SystemTime},
};

pub(super) struct Control {
    pub(super) shared_state: Arc<SharedState>,
    pub(super) member: Thread,
    /// The configuration for [`inspect_partitions`].
    pub(super) inspector: ClientConfig,
    pub(super) credentials: Arc<Credentials>,
}

impl PartitionControl for Control {
    fn status(&self) -> MemberStatus {
        self.shared_state.status()
    }

    fn changed(&self) -> BoxFuture<'_, ()> {
        Box::pin(self.shared_state.changed.notified())
    }

    fn inspect<'a>(
        &'a self,
        partitions: &'a [AssignedPartition],
        recent: Duration,
    ) -> BoxFuture<'a, Result<Vec<PartitionState>, TransportError>> {
        let since = SystemTime::now().checked_sub(recent).unwrap_or(SystemTime::UNIX_EPOCH);
        Box::pin(inspect_partitions(self.inspector.clone(), self.credentials.clone(), partitions.to_vec(), since, true))
    }

    fn start<'a>(&'a self, starts: &'a [(PartitionState, i64)]) -> BoxFuture<'a, Result<(), TransportError>> {
        starts.iter().for_each(|(state, offset)| self.shared_state.start(state, *offset));
        self.member.unpark();
        Box::pin(std::future::ready(Ok(())))
    }

    fn release(&self, partitions: &[AssignedPartition]) {
        self.shared_state.release(partitions);
        self.member.unpark();
    }

    fn owns(&self, topic: &str, partition: i32, assignment: u64) -> bool {
        self.shared_state.owns(&(topic.to_owned(), partition), assignment)
    }
}
