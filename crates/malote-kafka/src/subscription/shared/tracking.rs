//! The state of a member whose consumer stores its offsets.
//!
//! ```text
//!   Assigned ──consumer starts it──▶ Starting ──member's thread──▶ Reading ──offset out of range──▶ Rejected
//!                                       ▲                                                              │
//!                                       └────── consumer starts it, once all is acknowledged ◀─────────┘
//! ```

use super::{PartitionProgress, SharedState, TopicPartition};
use crate::subscription::topic_id;
use malote_core::{
    RecordOffset,
    internal::{AssignedPartition, MemberStatus, Membership, PartitionState},
};
use std::collections::{BTreeSet, HashMap};

/// Whether the client fetches a partition.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Phase {
    Assigned,
    Starting,
    Reading,
    Rejected,
}

/// What is known of the member and its topics.
#[derive(Default)]
pub(super) struct Tracking {
    membership: Membership,
    /// The first id that was seen of each topic.
    topic_ids: HashMap<String, String>,
    /// The topics that have another id by now. Their records are dropped.
    pub(super) recreated: BTreeSet<String>,
    /// The partitions of a pending revoke, and whether the consumer has yet to release each.
    pub(super) leaving: HashMap<TopicPartition, bool>,
}

impl SharedState {
    pub(in crate::subscription) fn status(&self) -> MemberStatus {
        let locked = self.locked();
        let Tracking { membership, recreated, leaving, .. } = &locked.tracking;
        let mut status = MemberStatus { membership: *membership, ..MemberStatus::default() };
        let mut is_drained = true;
        for ((topic, partition), progress) in &locked.assigned {
            let (partition, assignment, phase) = (*partition, progress.assignment, progress.phase);
            if let Some(&in_use) = leaving.get(&(topic.clone(), partition)) {
                if in_use {
                    status.leaving.push(AssignedPartition {
                        topic: topic.clone(),
                        partition,
                        assignment,
                        rejected: false,
                    });
                }
            } else if recreated.contains(topic) {
                is_drained &= progress.acknowledged >= progress.received;
            } else if let Some(offset) = progress.trailing() {
                status.trailing.push(RecordOffset { topic: topic.clone(), partition, offset, assignment });
            } else if phase == Phase::Assigned
                || (phase == Phase::Rejected && progress.acknowledged >= progress.received)
            {
                let rejected = phase == Phase::Rejected;
                status.waiting.push(AssignedPartition { topic: topic.clone(), partition, assignment, rejected });
            }
        }
        // the buffered records of the old topic exist nowhere else, so they are handled first
        status.recreated = recreated.first().filter(|_| is_drained).cloned();
        status
    }

    /// Delivers no more of these partitions, and asks the consumer to release those that it has started.
    pub(in crate::subscription) fn begin_leaving(&self, partitions: &[TopicPartition]) {
        let mut locked = self.locked();
        for at in partitions {
            let in_use =
                self.tracked && locked.assigned.get(at).is_some_and(|progress| progress.phase != Phase::Assigned);
            locked.tracking.leaving.insert(at.clone(), in_use);
            locked.drop_buffered(at);
        }
        self.changed.notify_one();
    }

    pub(in crate::subscription) fn release(&self, partitions: &[AssignedPartition]) {
        let mut locked = self.locked();
        for AssignedPartition { topic, partition, assignment, .. } in partitions {
            let at = (topic.clone(), *partition);
            if locked.assigned.get(&at).is_some_and(|progress| progress.assignment == *assignment) {
                locked.tracking.leaving.entry(at).and_modify(|in_use| *in_use = false);
            }
        }
    }

    pub(in crate::subscription) fn awaits_release(&self) -> bool {
        self.locked().tracking.leaving.values().any(|in_use| *in_use)
    }

    pub(in crate::subscription) fn set_membership(&self, membership: Membership) {
        self.locked().tracking.membership = membership;
        self.changed.notify_one();
    }

    /// Notes a topic's id. Another one than before means that the topic was recreated.
    pub(in crate::subscription) fn observe_topic_id(&self, topic: &str, id: &str) {
        let tracking = &mut self.locked().tracking;
        if tracking.topic_ids.entry(topic.to_owned()).or_insert_with(|| id.to_owned()) != id {
            tracking.recreated.insert(topic.to_owned());
            self.changed.notify_one();
        }
    }

    /// The metadata for a commit, if the consumer stores its offsets.
    pub(in crate::subscription) fn marker(&self, topic: &str, offset: i64) -> Option<String> {
        let marker = || topic_id::marker(self.locked().tracking.topic_ids.get(topic).map(String::as_str), offset);
        self.tracked.then(marker)
    }

    pub(in crate::subscription) fn owns(&self, at: &TopicPartition, assignment: u64) -> bool {
        self.locked().assigned.get(at).is_some_and(|progress| progress.assignment == assignment)
    }

    /// Sets where a waiting partition starts. That offset is due to be committed.
    pub(in crate::subscription) fn start(&self, state: &PartitionState, offset: i64) {
        let AssignedPartition { topic, partition, assignment, .. } = &state.assigned;
        if let Some(id) = &state.topic_id {
            self.observe_topic_id(topic, id);
        }
        let mut locked = self.locked();
        if !locked.tracking.recreated.contains(topic)
            && let Some(progress) = locked.assigned.get_mut(&(topic.clone(), *partition))
            && progress.assignment == *assignment
            && matches!(progress.phase, Phase::Assigned | Phase::Rejected)
        {
            let offset = Some(offset);
            *progress = PartitionProgress {
                acknowledged: offset,
                received: offset,
                ..PartitionProgress::new(*assignment, Phase::Starting)
            };
        }
    }

    /// Returns the partitions that the client is to fetch from now on, with their offsets.
    pub(in crate::subscription) fn take_starting(&self) -> Vec<(TopicPartition, i64)> {
        let mut locked = self.locked();
        let starting = locked.assigned.iter_mut().filter(|(_, progress)| progress.phase == Phase::Starting);
        let starting = starting.filter_map(|(at, progress)| {
            progress.phase = Phase::Reading;
            Some((at.clone(), progress.received?))
        });
        starting.collect()
    }

    pub(in crate::subscription) fn is_reading(&self, at: &TopicPartition) -> bool {
        self.locked().assigned.get(at).is_some_and(|progress| progress.phase == Phase::Reading)
    }

    /// Stops a partition whose offset the broker has rejected. Returns whether it was being read.
    pub(in crate::subscription) fn reject(&self, at: &TopicPartition) -> bool {
        let mut locked = self.locked();
        let reading = locked.assigned.get_mut(at).filter(|progress| progress.phase == Phase::Reading);
        self.changed.notify_one();
        reading.map(|progress| progress.phase = Phase::Rejected).is_some()
    }

    /// Notes the client's position in a partition, which also passes offsets without a record.
    pub(in crate::subscription) fn set_position(&self, at: &TopicPartition, position: i64) {
        if let Some(progress) = self.locked().assigned.get_mut(at).filter(|progress| progress.phase == Phase::Reading) {
            progress.position = Some(position);
            if progress.trailing().is_some() {
                self.changed.notify_one();
            }
        }
    }
}

impl PartitionProgress {
    /// See [`MemberStatus::trailing`].
    fn trailing(&self) -> Option<i64> {
        let is_ahead = self.acknowledged >= self.received && self.position > self.acknowledged;
        self.position.filter(|_| is_ahead).map(|position| position - 1)
    }
}
