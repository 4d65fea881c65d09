//! Event contracts: the keys, schemas and guarantees that services declare.

use super::{Event, schemas::Direction};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// A service's declarations about an event that it consumes or emits. Omitting one is never an error.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Contract {
    /// What its key is; see [`Event::keyed_by`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// A JSON Schema of its data for both writing and reading; see [`Event::payload_schema`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema: Option<Value>,
    /// A JSON Schema of the data that the service writes; see [`schemas!`](crate::schemas).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub writes: Option<Value>,
    /// A JSON Schema of the data that the service reads.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reads: Option<Value>,
    /// The later version into which the service converts it for its handler.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub converts_to: Option<String>,
    /// Whether handling it always emits an event.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub always_followed: bool,
    /// Whether the service never has to refuse it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub cannot_fail: bool,
}

impl Contract {
    /// Returns the contract declared by `E`.
    pub fn of<E: Event>() -> Self {
        Self { key: E::keyed_by().map(str::to_owned), schema: E::payload_schema(), ..Self::default() }
    }
}

fn derived<E: Event>(direction: Direction) -> Option<Value> {
    E::payload_schema().is_none().then(|| E::derived_schema(direction)).flatten()
}

/// One schema for two Rust types that a service uses for the same event.
fn combined(keyword: &str, one: Option<Value>, other: Option<Value>) -> Option<Value> {
    match (one, other) {
        (Some(one), Some(other)) if one != other => {
            let mut both = json!({ keyword: [one, other] });
            (0..2).for_each(|index| move_references(&mut both[keyword][index], &format!("#/{keyword}/{index}")));
            Some(both)
        }
        (one, other) => one.or(other),
    }
}

fn move_references(schema: &mut Value, to: &str) {
    match schema {
        Value::Array(members) => members.iter_mut().for_each(|member| move_references(member, to)),
        Value::Object(members) => {
            if let Some(Value::String(target)) = members.get_mut("$ref") {
                *target = target.replacen('#', to, 1);
            }
            members.values_mut().for_each(|member| move_references(member, to));
        }
        _ => {}
    }
}

/// One service's contracts, by event type.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Contracts(BTreeMap<String, Contract>);

impl Contracts {
    /// Adds the contract of an event that the service emits.
    pub fn add<E: Event>(&mut self) {
        self.declare(E::TYPE, Contract { writes: derived::<E>(Direction::Write), ..Contract::of::<E>() });
    }

    /// Adds the contract of an event that the service consumes.
    #[doc(hidden)]
    pub fn add_consumed<E: Event>(&mut self) {
        self.declare(E::TYPE, Contract { reads: derived::<E>(Direction::Read), ..Contract::of::<E>() });
    }

    /// Merges `more` into the contract of a type.
    pub fn declare(&mut self, event: &str, more: Contract) {
        if more == Contract::default() {
            return;
        }
        let known = self.0.entry(event.to_owned()).or_default();
        known.key = known.key.take().or(more.key);
        known.schema = known.schema.take().or(more.schema);
        known.writes = combined("anyOf", known.writes.take(), more.writes);
        known.reads = combined("allOf", known.reads.take(), more.reads);
        known.converts_to = known.converts_to.take().or(more.converts_to);
        known.always_followed |= more.always_followed;
        known.cannot_fail |= more.cannot_fail;
    }

    /// Merges another set of contracts.
    pub fn extend(&mut self, other: Self) {
        other.0.into_iter().for_each(|(event, contract)| self.declare(&event, contract));
    }

    /// Returns the contract of a type.
    pub fn get(&self, event: &str) -> Option<&Contract> {
        self.0.get(event)
    }

    /// Returns a type, followed by the later versions into which the service converts it.
    #[doc(hidden)]
    pub fn versions_from<'c>(&'c self, event: &'c str) -> impl Iterator<Item = &'c str> {
        // an edited document may have a cycle
        std::iter::successors(Some(event), |event| self.get(event)?.converts_to.as_deref()).take(self.0.len() + 1)
    }

    /// Iterates over types and their contracts.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &Contract)> {
        self.0.iter().map(|(event, contract)| (event.as_str(), contract))
    }
}
