//! Keeps idempotency keys equal between versions where that is possible, and names the changes where it is not.
//!
//! Suppose that an order of version 1 is charged, that version 2 is deployed, and that a restore then loses the order. The
//! order is placed again, and starts in version 2. Its charge must have the same idempotency key as before. That key
//! depends on the step's name, and with `unique_keys` on the hash of the initial state.
//!
//! An added field would change that hash, so the hash leaves out each field that has its default. But only the application
//! knows what a start writes, so no change of the state counts as safe. A renamed step always gets other keys: sidecars of
//! release 0.6.0 derive them from the present name, and must agree with this release.

use super::{
    Document,
    calls::{CONDITION_FIELD, are_same},
    json::{self, Json},
    model::Step,
    undos,
};
use crate::saga::restore::hash;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// The keywords of a schema that do not affect how a value is written.
const ANNOTATIONS: [&str; 2] = ["title", "description"];

impl Document {
    /// The fields that the hash of an initial state leaves out if they are null or have these values, as a JSON object.
    /// `hashed_whole` are the saga's versions that a release before 0.7.0 has stored. Their fields stay in the hash, so that
    /// their sagas' keys can be repeated.
    pub fn unhashed_defaults(&self, hashed_whole: &[Self]) -> String {
        let mut values: BTreeMap<&str, Option<Json>> = BTreeMap::new();
        for (field, declared) in &self.model.state {
            // the libraries state a nullable field's default only in the schema
            let in_schema = self.state_schema["properties"][field].get("default").and_then(|it| json::encode(it).ok());
            let default = self.model.defaults.get(field).cloned().or(in_schema);
            let is_kept = hashed_whole.iter().any(|version| version.model.state.contains_key(field));
            if !is_kept && (default.is_some() || declared.is_optional) {
                values.insert(field, default);
            }
        }
        serde_json::to_string(&values).unwrap_or_default()
    }

    /// A hash of the state's schema, which a store keeps even where it does not keep the schema. `None` if that is unknown.
    pub fn state_digest(&self) -> Option<String> {
        if self.stored_digest.is_some() || self.state_schema.is_null() {
            return self.stored_digest.clone();
        }
        let mut schema = Value::clone(&self.state_schema);
        schema.as_object_mut()?.remove(undos::KEYWORD);
        remove_annotations(&mut schema);
        Some(hash(Uuid::nil(), "schema", schema.to_string().as_bytes()))
    }

    pub fn with_stored_digest(self, stored_digest: Option<String>) -> Self {
        Self { stored_digest, ..self }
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
            changes.extend(self.change_of_state(other));
        }
        changes
    }

    fn change_of_state(&self, other: &Self) -> Option<String> {
        let old = &*self.model;
        let new = &*other.model;
        let fields = BTreeSet::from_iter(old.state.keys().chain(new.state.keys()));
        // a start does not set the result of a condition
        let initial = fields.into_iter().filter(|field| !field.starts_with(CONDITION_FIELD));
        let mut changed = Vec::from_iter(initial.filter(|field| {
            !are_same(&old.state.get(*field), &new.state.get(*field))
                || !are_same(&old.defaults.get(*field), &new.defaults.get(*field))
        }));
        changed.truncate(3);
        if !changed.is_empty() {
            let names = Vec::from_iter(changed.iter().map(|field| format!("`{field}`"))).join(", ");
            return Some(format!("the state differs in {names}"));
        }
        (self.state_digest() != other.state_digest()).then(|| "the state's types or defaults may differ".to_owned())
    }
}

/// A property may have the name of an annotation, but its value is no text.
fn remove_annotations(schema: &mut Value) {
    match schema {
        Value::Object(members) => {
            members.retain(|name, value| !(value.is_string() && ANNOTATIONS.contains(&name.as_str())));
            members.iter_mut().filter(|(name, _)| *name != "default").for_each(|(_, value)| remove_annotations(value));
        }
        Value::Array(items) => items.iter_mut().for_each(remove_annotations),
        _ => {}
    }
}
