//! Which stored differences a run adds and removes.

use super::rows::key_hash;
use std::collections::HashMap;
use uuid::Uuid;

/// Changes to a rule's open differences. Only those from before the run can be gone: another run may have newer rows.
#[derive(Default)]
pub struct Changes {
    /// By key hash, the earlier fingerprints, and whether this run decides the key.
    earlier: HashMap<u64, (Vec<Uuid>, bool)>,
    /// The fingerprints of the confirmed differences.
    pub found: Vec<Uuid>,
}

impl Changes {
    /// Takes the fingerprints that are open at the start of a run.
    pub fn new(open: Vec<Uuid>) -> Self {
        let mut changes = Self::default();
        for fingerprint in open {
            changes.earlier.entry(fingerprint.as_u64_pair().0).or_default().0.push(fingerprint);
        }
        changes
    }

    /// Whether an earlier run has confirmed a difference of this key.
    pub fn is_open(&self, key: &str) -> bool {
        self.earlier.contains_key(&key_hash(key))
    }

    /// Marks all keys as decided, or none.
    pub fn mark_all(&mut self, is_decided: bool) {
        self.earlier.values_mut().for_each(|of| of.1 = is_decided);
    }

    /// Marks one key.
    pub fn mark(&mut self, key: &str, is_decided: bool) {
        self.earlier.entry(key_hash(key)).and_modify(|of| of.1 = is_decided);
    }

    /// The fingerprints to remove, before [`Self::found`] is added.
    pub fn gone(&self) -> Vec<Uuid> {
        self.earlier.values().filter(|of| of.1).flat_map(|of| &of.0).copied().collect()
    }
}
