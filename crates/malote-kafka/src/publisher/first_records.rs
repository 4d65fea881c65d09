//! One gate per partition, shut until the first record behind it is stored.
//!
//! A broker that has not met a producer on a partition takes whatever request of it comes first. If
//! it refuses or defers the very first one and takes the second, which was already on its way, then
//! later records lie before earlier ones, and the idempotent producer does not notice. Once one
//! record is stored the broker knows the sequence and holds to it. So the first record goes alone,
//! and those behind it wait here, partition by partition: a partition that is ill holds up no other.

use super::delivery_reports::RecordTag;
use malote_core::Envelope;
use std::{
    collections::{HashMap, VecDeque},
    sync::{Mutex, MutexGuard, PoisonError},
};

/// How many records may wait behind one gate.
const BEHIND: usize = 10_000;

/// A partition of a topic.
#[derive(Clone, Debug)]
pub(super) struct TopicPartition {
    pub(super) topic: String,
    pub(super) partition: i32,
}

/// A record on its way to the client.
pub(super) struct PendingRecord {
    pub(super) partition: i32,
    pub(super) envelope: Envelope,
    pub(super) entry: Box<RecordTag>,
}

/// What the client said to a record.
pub(super) enum Enqueued {
    Taken,
    /// No room; the record comes back.
    Full(Box<PendingRecord>),
    /// It will never take this one, and has said so.
    Refused,
    /// The publisher has ended, perhaps by this very record.
    Ended,
}

#[derive(Default)]
pub(super) struct FirstRecordGates(Mutex<HashMap<String, HashMap<i32, Gate>>>);

enum Gate {
    Open,
    Shut(VecDeque<PendingRecord>),
}

impl FirstRecordGates {
    fn lock(&self) -> MutexGuard<'_, HashMap<String, HashMap<i32, Gate>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Hands a record to the client by `give`, or lets it wait behind its gate.
    pub(super) fn enqueue(&self, mut pending: PendingRecord, produce: impl Fn(PendingRecord) -> Enqueued) -> Enqueued {
        let mut gates = self.lock();
        let (topic, partition) = (&pending.envelope.topic, pending.partition);
        let partitions = match gates.get_mut(topic) {
            Some(partitions) => partitions,
            None => gates.entry(topic.clone()).or_default(),
        };
        match partitions.get_mut(&partition) {
            Some(Gate::Open) => produce(pending),
            Some(Gate::Shut(behind)) if behind.len() >= BEHIND => Enqueued::Full(Box::new(pending)),
            Some(Gate::Shut(behind)) => {
                behind.push_back(pending);
                Enqueued::Taken
            }
            None => {
                pending.entry.opens = Some(TopicPartition { topic: topic.clone(), partition });
                let handed = produce(pending);
                if matches!(handed, Enqueued::Taken) {
                    partitions.insert(partition, Gate::Shut(VecDeque::new()));
                }
                handed
            }
        }
    }

    /// The first record of this partition is stored: lets out what waits, and opens the gate once
    /// nothing does. False if the client had no room for all of it.
    pub(super) fn open(&self, at: &TopicPartition, produce: impl Fn(PendingRecord) -> Enqueued) -> bool {
        let mut gates = self.lock();
        let Some(gate) = gates.get_mut(&at.topic).and_then(|partitions| partitions.get_mut(&at.partition)) else {
            return true;
        };
        if let Gate::Shut(behind) = gate {
            while let Some(pending) = behind.pop_front() {
                if let Enqueued::Full(pending) = produce(pending) {
                    behind.push_front(*pending);
                    return false;
                }
            }
        }
        *gate = Gate::Open;
        true
    }

    /// The publisher has ended: nothing waits any more.
    pub(super) fn clear(&self) {
        self.lock().clear();
    }
}
