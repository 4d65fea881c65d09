//! Detects stuck flows: an event that must be followed by one of several others within a time.
//!
//! In a choreography no service sees the whole sequence, so a missing outcome goes unnoticed. The service that begins a
//! flow therefore writes a row with the first event and deletes it with the last. An overdue row is a stuck flow.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{PoisonError, RwLock},
    time::Duration,
};
use uuid::Uuid;

/// Declares that an event must be followed by one of several others within a time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expectation {
    /// The service.
    pub consumer: String,
    /// The type of the event with which a flow begins.
    pub begins: String,
    /// The types of the events that end it, each for the same key.
    pub ends: Vec<String>,
    /// How long that may take.
    pub within: Duration,
}

impl Expectation {
    /// Returns the marker in [`Release::types`](crate::Release::types) which shows that a release detects the end of
    /// such flows.
    pub fn mark(&self) -> String {
        format!("flow {}", self.begins)
    }

    /// The flow that an event of this type and key ends, if any.
    pub fn ended_by(&self, kind: &str, key: &str) -> Option<FlowKey> {
        self.ends.iter().any(|end| end == kind).then(|| self.flow(key))
    }

    fn flow(&self, key: &str) -> FlowKey {
        FlowKey { consumer: self.consumer.clone(), begins: self.begins.clone(), key: key.to_owned() }
    }
}

/// The flows of one key that began with events of one type.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct FlowKey {
    /// The service that expects their end.
    pub consumer: String,
    /// The type of their first events.
    pub begins: String,
    /// The ordering key.
    pub key: String,
}

/// The flows that a batch of published events ends and begins. Ends apply first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FlowChanges {
    /// The flows that end.
    pub ended: BTreeSet<FlowKey>,
    /// The flows that begin, each with the id of its first event and its time limit.
    pub begun: BTreeMap<FlowKey, (Uuid, Duration)>,
}

/// The expectations that apply to the events that a store publishes.
#[derive(Debug, Default)]
pub struct Expectations(RwLock<Vec<Expectation>>);

impl Expectations {
    /// Adds an expectation, replacing the service's earlier one for the same flows.
    pub fn add(&self, new: Expectation) {
        let mut all = self.0.write().unwrap_or_else(PoisonError::into_inner);
        all.retain(|old| (&old.consumer, &old.begins) != (&new.consumer, &new.begins));
        all.push(new);
    }

    /// Returns the changes caused by these events (id, type, key), given in publishing order.
    pub fn changes<'e>(&self, published: impl Iterator<Item = (Uuid, &'e str, &'e str)>) -> FlowChanges {
        let (all, mut changes) = (self.0.read().unwrap_or_else(PoisonError::into_inner), FlowChanges::default());
        if all.is_empty() {
            return changes;
        }
        for (id, kind, key) in published {
            for ended in all.iter().filter_map(|each| each.ended_by(kind, key)) {
                changes.begun.remove(&ended);
                changes.ended.insert(ended);
            }
            for each in all.iter().filter(|each| each.begins == kind) {
                changes.begun.entry(each.flow(key)).or_insert((id, each.within));
            }
        }
        changes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn events_begin_and_end_flows_in_their_order() {
        let expectations = Expectations::default();
        let (id, other) = (Uuid::from_u128(1), Uuid::from_u128(2));
        let changed = |events: &[(Uuid, &str, &str)]| {
            let FlowChanges { ended, begun } = expectations.changes(events.iter().copied());
            let begun: Vec<_> =
                begun.into_iter().map(|(flow, (id, within))| (flow.key, id, within.as_secs())).collect();
            (ended.into_iter().map(|flow| flow.key).collect::<Vec<_>>(), begun)
        };
        assert_eq!(changed(&[(id, "asked", "a")]), (vec![], vec![]), "nothing is expected");

        let within = Duration::from_secs;
        let expect = |ends: &[&str], seconds| Expectation {
            consumer: "shop".into(),
            begins: "asked".into(),
            ends: ends.iter().map(|&end| end.to_owned()).collect(),
            within: within(seconds),
        };
        expectations.add(expect(&["paid"], 1));
        expectations.add(expect(&["paid", "refused"], 60));
        let a = || "a".to_owned();
        assert_eq!(changed(&[(id, "asked", "a"), (other, "asked", "a")]), (vec![], vec![(a(), id, 60)]));
        assert_eq!(changed(&[(id, "asked", "a"), (other, "refused", "a")]), (vec![a()], vec![]));
        assert_eq!(changed(&[(id, "paid", "a"), (other, "asked", "a")]), (vec![a()], vec![(a(), other, 60)]));
        assert_eq!(changed(&[(id, "asked", "a"), (other, "paid", "b")]), (vec!["b".into()], vec![(a(), id, 60)]));
        assert_eq!(changed(&[(id, "sent", "a")]), (vec![], vec![]));
    }
}
