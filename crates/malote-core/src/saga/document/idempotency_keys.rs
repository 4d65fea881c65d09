//! Keeps idempotency keys equal between versions where that is possible, and names the changes where it is not.
//!
//! Suppose that an order of version 1 is charged, that version 2 is deployed, and that a restore then loses the order. The
//! order is placed again, and starts in version 2. Its charge must have the same idempotency key as before. That key
//! depends on the step's name, and with `unique_keys` on the hash of the initial state.
//!
//! An added field would change that hash, so the hash leaves out each field that has its default. But only the application
//! knows what a start writes, so no other version counts as safe for that hash. A renamed step always gets other keys:
//! sidecars of release 0.6.0 derive them from the present name, and must agree with this release.

use super::{Document, calls::are_same, model::Step};
use std::collections::BTreeMap;

impl Document {
    /// The fields that the hash of an initial state leaves out if they are null or have these values, as a JSON object.
    /// `hashed_whole` are the saga's versions that a release before 0.7.0 has stored. Their fields stay in the hash, so that
    /// their sagas' keys can be repeated.
    pub fn unhashed_defaults(&self, hashed_whole: &[Self]) -> String {
        let mut values = BTreeMap::new();
        for (field, declared) in &self.model.state {
            let default = self.model.defaults.get(field);
            let is_kept = hashed_whole.iter().any(|version| version.model.state.contains_key(field));
            if !is_kept && (default.is_some() || declared.is_optional) {
                values.insert(field, default);
            }
        }
        serde_json::to_string(&values).unwrap_or_default()
    }

    /// Why a saga of this version may get other idempotency keys if it starts again in `other`. The initial state counts if
    /// `hashes_state`, which is true if this saga or a possible child has `unique_keys`.
    pub fn changes_of_keys(&self, other: &Self, hashes_state: bool) -> Vec<String> {
        let mut changes = Vec::new();
        if self.model.key != other.model.key {
            changes.push("`key` has changed".to_owned());
        }
        if self.model.unique_keys != other.model.unique_keys {
            changes.push("`unique_keys` has changed".to_owned());
        }
        let has_keys = |step: &&Step| step.request.command().is_some() || !step.undo.is_empty();
        for step in self.model.steps().filter(has_keys) {
            match other.model.find(&step.name) {
                // its work may have moved to another step, whether or not the author has declared that
                None => changes.push(format!("the step {:?} is renamed or removed", step.name)),
                Some((_, namesake)) if !are_same(&step.each, &namesake.each) => {
                    changes.push(format!("`each` has changed in {:?}", step.name));
                }
                Some(_) => {}
            }
        }
        if self.end_function().is_some() && other.end_function().is_none() {
            changes.push("the end function is removed".to_owned());
        }
        if hashes_state {
            changes.push(
                "with `unique_keys`, they depend on the initial state, which it may write differently".to_owned(),
            );
        }
        changes
    }
}
