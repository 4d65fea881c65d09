//! Which stored differences a run adds and removes.

use super::{Difference, rows::key_hash};
use std::collections::{BTreeSet, HashMap};
use uuid::Uuid;

/// The fingerprints of a rule's differences.
#[derive(Default)]
pub struct Stored {
    /// Those that are not accepted.
    pub open: BTreeSet<Uuid>,
    /// The others.
    pub accepted: BTreeSet<Uuid>,
}

impl Stored {
    /// Whether a key has an open difference.
    pub fn is_open(&self, key: &str) -> bool {
        let [first, last] = [0, u64::MAX].map(|rows| Uuid::from_u64_pair(key_hash(key), rows));
        self.open.range(first..=last).next().is_some()
    }

    /// Whether this key's open difference is another one.
    pub fn has_other(&self, difference: &Difference) -> bool {
        self.is_open(&difference.key) && !self.open.contains(&difference.fingerprint)
    }

    fn all(&self) -> impl Iterator<Item = Uuid> {
        self.open.iter().chain(&self.accepted).copied()
    }
}

/// Changes to a rule's differences. Only those from before the run can be gone: another run may have newer rows.
#[derive(Default)]
pub struct Changes {
    /// The differences at the start of the run.
    pub earlier: Stored,
    /// By the hash of each of their keys, whether this run decides it.
    decided: HashMap<u64, bool>,
    /// The confirmed and the accepted differences of this run.
    pub seen: BTreeSet<Uuid>,
}

impl Changes {
    /// Starts with no key decided.
    pub fn new(earlier: Stored) -> Self {
        let decided = earlier.all().map(|fingerprint| (fingerprint.as_u64_pair().0, false)).collect();
        Self { earlier, decided, seen: BTreeSet::new() }
    }

    /// Whether a key has an earlier difference, open or accepted.
    pub fn has_earlier(&self, key: &str) -> bool {
        !self.decided.is_empty() && self.decided.contains_key(&key_hash(key))
    }

    /// Marks all keys as decided, or none.
    pub fn mark_all(&mut self, is_decided: bool) {
        self.decided.values_mut().for_each(|of| *of = is_decided);
    }

    /// Marks one key.
    pub fn mark(&mut self, key: &str, is_decided: bool) {
        self.decided.entry(key_hash(key)).and_modify(|of| *of = is_decided);
    }

    /// The fingerprints to add.
    pub fn found(&self) -> Vec<Uuid> {
        self.seen.difference(&self.earlier.open).filter(|of| !self.earlier.accepted.contains(of)).copied().collect()
    }

    /// The fingerprints to remove. An acceptance ends too, or it would hide a recurrence.
    pub fn gone(&self) -> Vec<Uuid> {
        self.earlier.all().filter(|of| self.decided[&of.as_u64_pair().0] && !self.seen.contains(of)).collect()
    }
}
