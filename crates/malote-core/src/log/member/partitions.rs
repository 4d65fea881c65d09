//! The partitions that a member owns: their assignment, start, acknowledgement and transfer.

use super::MemberState;
use crate::{delivery::positions::AssignedPartition, event::RecordOffset, log::Assignment};
use std::{
    collections::HashMap,
    time::{Duration, Instant},
};

/// A partition that the member has.
pub(super) struct Owned {
    pub(super) topic: String,
    pub(super) number: i32,
    pub(super) epoch: i64,
    /// The offset that comes next into the buffer.
    pub(super) fetch: i64,
    /// Whether there may be records in the log from there on.
    pub(super) behind: bool,
    /// Records below are with the handler, or were.
    pub(super) delivered: i64,
    /// Records below are acknowledged.
    acknowledged: i64,
    /// Whether a record was delivered since the assignment or the last release.
    pub(super) in_use: bool,
    /// Since when another member should have it.
    leaving: Option<Instant>,
    pub(super) phase: Phase,
}

/// Whether a partition is read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Phase {
    /// It waits for its start.
    Assigned,
    Reading,
    /// The record at this offset is gone. The partition waits for a new start once the earlier ones are acknowledged.
    Hole(i64),
}

/// A row of the member's assignments.
pub struct Assigned {
    /// The partition's number in the log, over all topics.
    pub partition: i64,
    /// Its topic.
    pub topic: String,
    /// Its number within the topic.
    pub number: i32,
    /// The group's offset.
    pub next: i64,
    /// The epoch of the assignment.
    pub epoch: i64,
    /// Whether another member is its target.
    pub leaving: bool,
}

impl Owned {
    fn describe(&self) -> AssignedPartition {
        let (topic, assignment) = (self.topic.clone(), self.epoch as u64);
        AssignedPartition { topic, partition: self.number, assignment, rejected: false }
    }

    /// Whether more of it may be buffered.
    pub(super) fn is_open(&self) -> bool {
        self.phase == Phase::Reading && self.leaving.is_none()
    }
}

impl MemberState {
    /// Replaces the member's assignments.
    pub fn assign(&mut self, assigned: Vec<Assigned>) {
        let is_kept =
            |partition: i64, epoch: i64| assigned.iter().any(|a| (a.partition, a.epoch) == (partition, epoch));
        let lost: Vec<i64> =
            self.owned.iter().filter(|(at, owned)| !is_kept(**at, owned.epoch)).map(|(at, _)| *at).collect();
        for partition in lost {
            self.drop_buffered(partition);
            self.owned.remove(&partition);
        }
        for a in assigned {
            let owned = self.owned.entry(a.partition).or_insert_with(|| Owned {
                topic: a.topic,
                number: a.number,
                epoch: a.epoch,
                fetch: a.next,
                behind: true,
                delivered: a.next,
                acknowledged: a.next,
                in_use: false,
                leaving: None,
                phase: if self.tracked { Phase::Assigned } else { Phase::Reading },
            });
            match (a.leaving, owned.leaving) {
                (true, None) => {
                    owned.leaving = Some(Instant::now());
                    self.drop_buffered(a.partition);
                }
                (false, Some(_)) => owned.leaving = None,
                _ => {}
            }
        }
    }

    /// The partitions that wait for their start.
    pub fn unstarted(&self) -> Vec<AssignedPartition> {
        let unstarted = self.owned.values().filter(|owned| match owned.phase {
            Phase::Assigned => true,
            Phase::Reading => false,
            Phase::Hole(offset) => owned.acknowledged >= offset,
        });
        unstarted.map(Owned::describe).collect()
    }

    /// The partitions whose transfer waits for [`release`](Self::release).
    pub fn leaving(&self) -> Vec<AssignedPartition> {
        self.owned.values().filter(|owned| owned.leaving.is_some() && owned.in_use).map(Owned::describe).collect()
    }

    /// Takes back the unacknowledged records of these partitions, which the consumer has dropped.
    pub fn release(&mut self, partitions: &[AssignedPartition]) {
        for at in partitions {
            if let Some(held) = self.find_assigned(at)
                && let Some(owned) = self.owned.get_mut(&held.partition)
            {
                (owned.delivered, owned.in_use) = (owned.acknowledged, false);
                self.drop_buffered(held.partition);
            }
        }
    }

    /// The offset at which a partition has met a hole.
    pub fn hole(&self, partition: i64) -> Option<i64> {
        let Phase::Hole(offset) = self.owned.get(&partition)?.phase else { return None };
        Some(offset)
    }

    /// Starts to read partitions at these offsets.
    pub fn start(&mut self, starts: &[(Assignment, i64)]) {
        for (held, offset) in starts {
            if let Some(owned) = self.owned.get_mut(&held.partition).filter(|owned| owned.epoch == held.epoch) {
                (owned.delivered, owned.acknowledged, owned.phase) = (*offset, *offset, Phase::Reading);
                self.drop_buffered(held.partition);
            }
        }
    }

    /// A partition, if the member has it under this assignment.
    pub fn find(&self, topic: &str, number: i32, assignment: u64) -> Option<Assignment> {
        let is_it = |owned: &Owned| owned.number == number && owned.topic == topic && owned.epoch as u64 == assignment;
        let (partition, owned) = self.owned.iter().find(|(_, owned)| is_it(owned))?;
        Some(Assignment { partition: *partition, epoch: owned.epoch })
    }

    /// Like [`find`](Self::find).
    pub fn find_assigned(&self, at: &AssignedPartition) -> Option<Assignment> {
        self.find(&at.topic, at.partition, at.assignment)
    }

    /// Partitions that another member should have, once nothing of them is with the handler, or for too long.
    pub fn ready_to_transfer(&self, longest: Duration) -> Vec<Assignment> {
        let is_free = |owned: &Owned| {
            let done = if self.tracked { !owned.in_use } else { owned.acknowledged >= owned.delivered };
            owned.leaving.is_some_and(|since| done || since.elapsed() >= longest)
        };
        let free = self.owned.iter().filter(|(_, owned)| is_free(owned));
        free.map(|(partition, owned)| Assignment { partition: *partition, epoch: owned.epoch }).collect()
    }

    /// The partitions of these places with the offsets behind them; places of partitions that are the
    /// member's no more, or not under that assignment, are passed over.
    pub fn handled(&self, places: &[RecordOffset]) -> Vec<(Assignment, i64)> {
        let mut handled: HashMap<i64, (Assignment, i64)> = HashMap::new();
        for place in places {
            if let Some(held) = self.find(&place.topic, place.partition, place.assignment) {
                let entry = handled.entry(held.partition).or_insert((held, 0));
                entry.1 = entry.1.max(place.offset + 1);
            }
        }
        handled.into_values().collect()
    }

    /// Whether a partition has met a hole.
    pub fn has_hole(&self) -> bool {
        self.owned.values().any(|owned| matches!(owned.phase, Phase::Hole(_)))
    }

    /// Takes note of acknowledged offsets.
    pub fn acknowledged(&mut self, handled: &[(Assignment, i64)]) {
        for (held, next) in handled {
            if let Some(owned) = self.owned.get_mut(&held.partition).filter(|owned| owned.epoch == held.epoch) {
                owned.acknowledged = owned.acknowledged.max(*next);
            }
        }
    }
}
