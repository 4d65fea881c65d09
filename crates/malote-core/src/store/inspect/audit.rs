//! The texts of the audit log. Keys appear only as hashes.

use super::{Acted, Filter, Replay};
use crate::failure::cut_reason;
use std::collections::BTreeSet;
use uuid::Uuid;

const OF_KEY: &str = " of a key with the hash ";

/// Replaces a key in the audit log, which outlives erased data.
pub(super) fn key_hash(key: &str) -> String {
    Uuid::new_v5(&Uuid::NAMESPACE_OID, key.as_bytes()).to_string()
}

/// Describes a key by its hash.
pub fn hidden_key(key: &str) -> String {
    format!("key with the hash {}", key_hash(key))
}

/// The suffix of a target that identifies its keys. A message whose lane is narrower than its key has two.
pub fn of_key(keys: &BTreeSet<&str>) -> String {
    let hashes: Vec<_> = keys.iter().map(|key| key_hash(key)).collect();
    if hashes.is_empty() { String::new() } else { format!("{OF_KEY}{}", hashes.join(" ")) }
}

/// Strips the trailing key hash from a target.
pub fn without_key(target: &str) -> &str {
    target.split_once(OF_KEY).map_or(target, |(rest, _)| rest)
}

impl Filter {
    /// The audit target of an action on the selected `rows`.
    pub fn target(&self, rows: &str) -> String {
        let mut words = vec![rows.to_owned()];
        words.extend(self.key.as_deref().map(hidden_key));
        let mut say = |name: &str, value: Option<String>| words.extend(value.map(|value| format!("{name} {value}")));
        say("numbers", self.ids.as_ref().map(|ids| format!("{ids:.200?}")));
        say("by", self.by.clone());
        say("type", self.kind.clone());
        say("topic", self.topic.clone());
        say("class", self.class.clone());
        say("event", self.event.clone());
        say("since", self.since.map(|at| at.to_rfc3339()));
        say("until", self.until.map(|at| at.to_rfc3339()));
        say("that are", self.pending.then(|| "pending".to_owned()));
        cut_reason(&words.join(", "))
    }
}

impl Replay {
    /// The audit target of a replay.
    pub fn target(&self, filter: &Filter) -> String {
        let mut words = filter.target("outbox rows");
        for (name, to) in [("to topic", &self.topic), ("for consumer", &self.consumer)] {
            if let Some(to) = to {
                words.push_str(&format!(", {name} {to}"));
            }
        }
        if self.although_forgotten {
            words.push_str(", although forgotten");
        }
        words
    }
}

fn count(number: u64, one: &str, several: &str) -> String {
    format!("{number} {}", if number == 1 { one } else { several })
}

impl Acted {
    /// The audit outcome of making parked messages due.
    pub fn due_now(keys: u64) -> String {
        format!("{} due now", count(keys, "parked key is", "parked keys are"))
    }

    /// The audit outcome of erasing a key.
    pub fn erased(dead: u64, parked: u64) -> String {
        let dead = count(dead, "dead letter", "dead letters");
        format!("{dead} emptied, {} removed", count(parked, "parked message", "parked messages"))
    }
}
