//! Drops the records of partitions that are leaving. They stay unacknowledged, so the next owner receives them.
//!
//! All waiting records of a partition are dropped at once, and so is each that arrives or returns later. None can therefore
//! overtake a dropped one.

use super::Scheduler;
use crate::consumer::message::{RoutedMessage, Suspicion};
use malote_core::{
    ServiceStore, Store,
    internal::{AssignedPartition, delivery::State},
};

/// A partition of which nothing more starts.
pub(in crate::consumer) struct Leaving {
    pub partition: AssignedPartition,
    /// Whether a crash suspect was dropped.
    pub has_suspects: bool,
    /// The dropped suspects whose runs were already counted.
    pub counted: Vec<String>,
}

impl<'c, S: ServiceStore> Scheduler<'c, S> {
    /// Starts nothing more of a partition, until [`take_drained`](Self::take_drained) has returned it.
    pub(in crate::consumer) fn drain(&mut self, partition: AssignedPartition) {
        let mut waiting = self.queues.extract(|message| is_droppable(message, &partition));
        self.leaving.push(Leaving { partition, has_suspects: false, counted: Vec::new() });
        self.drop_leaving(&mut waiting);
    }

    pub(super) fn drop_leaving(&mut self, messages: &mut Vec<RoutedMessage<'c, S>>) {
        for Leaving { partition, has_suspects, counted } in &mut self.leaving {
            for message in messages.extract_if(.., |message| is_droppable(message, partition)) {
                *has_suspects |= message.suspicion != Suspicion::None;
                counted.extend((message.runs > 0).then(|| message.message_ref()));
            }
        }
    }

    /// Removes the leaving partitions that have no record in memory any more.
    pub(in crate::consumer) fn take_drained(&mut self) -> Vec<Leaving> {
        let (steps, queues) = (&self.steps, &self.queues);
        let is_busy = |partition: &AssignedPartition| {
            steps.values().any(|step| step.partitions.contains(partition))
                || queues.messages().filter_map(|message| message.offset()).any(|offset| partition.contains(offset))
        };
        self.leaving.extract_if(.., |leaving| !is_busy(&leaving.partition)).collect()
    }
}

/// The outcome of a call is recorded first. Such a message is the first of its key.
fn is_droppable<S: Store>(message: &RoutedMessage<'_, S>, partition: &AssignedPartition) -> bool {
    let has_outcome = message.traits().has_call && matches!(*message.state(), State::Called(_) | State::Failed(_));
    !has_outcome && message.offset().is_some_and(|offset| partition.contains(offset))
}

pub(super) fn partitions_of<S: Store>(messages: &[RoutedMessage<'_, S>]) -> Vec<AssignedPartition> {
    let mut partitions: Vec<AssignedPartition> = Vec::new();
    for offset in messages.iter().filter_map(|message| message.offset()) {
        if !partitions.iter().rev().any(|partition| partition.contains(offset)) {
            partitions.push(AssignedPartition::of(offset));
        }
    }
    partitions
}
