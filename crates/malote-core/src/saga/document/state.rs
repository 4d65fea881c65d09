//! The state of a saga that a document defines: JSON fields, which are checked against their declared types.
//!
//! Suppose that an order declares `total` as an integer, and a reply would set it to "80". The update fails there, so
//! that no later step gets a value of the wrong type. The start is checked likewise, after the defaults have been
//! added. Null counts as unset. A step with a part for each element of a list can set only that part's entry, as in
//! `bins[part]`.

use super::{
    Type,
    json::{self, Json},
    model::Model,
    value::split_target,
};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::value::RawValue;
use std::{collections::BTreeMap, fmt};

/// Deserializes from any JSON, so that a malformed state makes only its own saga stuck.
#[derive(Clone, Default)]
pub struct State {
    fields: BTreeMap<String, Json>,
    /// The original, if it is not an object.
    malformed: Option<Json>,
}

impl State {
    pub(super) fn new(value: &RawValue) -> Self {
        match serde_json::from_str(value.get()) {
            Ok(fields) => Self { fields, malformed: None },
            Err(_) => Self { fields: BTreeMap::new(), malformed: Some(value.to_owned()) },
        }
    }

    pub(super) fn get(&self, field: &str) -> Option<&RawValue> {
        self.fields.get(field).map(|value| &**value).filter(|value| json::is_set(value))
    }

    /// Adds the defaults, and checks the declared fields. Other fields are kept.
    pub(super) fn prepare(&mut self, model: &Model) -> Result<(), String> {
        if self.malformed.is_some() {
            return Err("the state is not a valid JSON object".into());
        }
        for (field, default) in &model.defaults {
            if self.get(field).is_none() {
                self.fields.insert(field.clone(), default.clone());
            }
        }
        model.state.iter().try_for_each(|(field, declared)| declared.check(field, self.get(field).and_then(Type::of)))
    }

    /// Stores `values` under their targets. `part` is the key of the entry that a target such as `bins[part]` sets.
    pub(super) fn update(&mut self, model: &Model, part: &str, values: BTreeMap<&str, Json>) -> Result<(), String> {
        for (target, value) in values {
            let (field, is_entry) = split_target(target);
            let value = if is_entry { self.with_entry(field, part, &value)? } else { value };
            if let Some(declared) = model.state.get(field) {
                declared.check(field, Type::of(&value))?;
            }
            self.fields.insert(field.to_owned(), value);
        }
        Ok(())
    }

    /// Puts the entries of an object in the order of the parts, after those that belong to none.
    pub(super) fn sort_entries(&mut self, field: &str, parts: &[String]) -> Result<(), String> {
        let mut entries = self.get(field).and_then(json::ordered_members).unwrap_or_default();
        let positions: BTreeMap<&String, usize> = parts.iter().zip(0..).collect();
        entries.sort_by_key(|(name, _)| positions.get(name));
        let object = json::encode(&Entries(entries))?;
        self.fields.insert(field.to_owned(), object);
        Ok(())
    }

    fn with_entry(&self, field: &str, part: &str, value: &RawValue) -> Result<Json, String> {
        let entries = self.get(field).map_or(Some(Vec::new()), json::ordered_members);
        let mut entries = entries.ok_or_else(|| format!("`state.{field}` is not an object"))?;
        entries.retain(|(name, _)| name != part);
        entries.push((part.to_owned(), value));
        let object = json::encode(&Entries(entries))?;
        json::check_size(object.get().len()).map(|()| object)
    }
}

/// An object whose members keep their order.
struct Entries<'j>(Vec<(String, &'j RawValue)>);

impl Serialize for Entries<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(name, value)| (name, value)))
    }
}

impl Serialize for State {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match &self.malformed {
            Some(original) => original.serialize(serializer),
            None => self.fields.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for State {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Json::deserialize(deserializer).map(|value| Self::new(&value))
    }
}

/// Shows no values, which may be private.
impl fmt::Debug for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.fields.keys()).finish()
    }
}
