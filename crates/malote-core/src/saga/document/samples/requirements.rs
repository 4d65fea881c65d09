//! Holds what a saga document requires of the values in a sample, and renders JSON that meets those requirements.
//!
//! Suppose that an order reads `state.customer.email`, and compares `state.total` with 100. The first requires only that
//! the value exists, and the second requires a number such as 1e30. The sample's state is then
//! `{"customer": {"email": "1"}, "total": 1e30}`.
//!
//! A *sample* is an invented initial state and one payload for each type of reply, with which a saga is simulated. A
//! *location* names the state or a reply, and then the keys that lead to a value in it.

use super::location::Location;
use crate::saga::document::Type;
use std::collections::BTreeMap;

/// A document that copies a value into itself would otherwise make the requirements grow with each step.
const MAX_DEPTH: usize = 16;
const MAX_REQUIREMENTS: usize = 2_000;

#[derive(Default)]
pub(super) struct Requirements(BTreeMap<Location, Requirement>);

/// The default requires only that the value exists.
#[derive(Clone, Default)]
pub(super) struct Requirement {
    pub kind: Type,
    /// JSON text that gives a comparison the intended result.
    pub value: Option<String>,
}

impl Requirement {
    pub fn of_type(kind: Type) -> Self {
        Self { kind, value: None }
    }
}

impl Requirements {
    /// The first type and the first value that are required of a location win.
    pub fn add(&mut self, location: Location, requirement: Requirement) {
        if location.depth() > MAX_DEPTH || self.0.len() >= MAX_REQUIREMENTS {
            return;
        }
        let known = self.0.entry(location).or_default();
        if known.kind == Type::Any {
            known.kind = requirement.kind;
        }
        if known.value.is_none() {
            known.value = requirement.value;
        }
    }

    /// Requires only that a value exists.
    pub fn add_presence(&mut self, location: Location) {
        self.add(location, Requirement::default());
    }

    pub fn at(&self, location: &Location) -> Requirement {
        self.0.get(location).cloned().unwrap_or_default()
    }

    /// The requirements at `parent` and below it, each with the keys that lead to it from `parent`.
    pub fn within(&self, parent: &Location) -> Vec<(&[String], &Requirement)> {
        // the locations below `parent` sort directly after it, so the first other one ends the search
        let from_parent = self.0.range(parent..);
        from_parent.map_while(|(location, requirement)| Some((location.keys_from(parent)?, requirement))).collect()
    }

    /// Removes the requirements at `parent` and below it.
    pub fn remove_within(&mut self, parent: &Location) {
        self.0.retain(|location, _| location.keys_from(parent).is_none());
    }

    pub fn render(&self, location: &Location) -> String {
        self.render_with(location, 1)
    }

    /// `number` fills in for a string or a number of no required content. It differs between an array's elements.
    fn render_with(&self, location: &Location, number: usize) -> String {
        let Requirement { kind, value } = self.at(location);
        let keys = self.child_keys(location);
        let is_whole_message_or_state = location.depth() == 1;
        match (kind, value) {
            (Type::Array, _) => self.render_array(location, &keys),
            (Type::Object, _) => self.render_object(location, &keys, number),
            _ if !keys.is_empty() => self.render_object(location, &keys, number),
            (Type::Any, _) if is_whole_message_or_state => "{}".to_owned(),
            (_, Some(value)) => value,
            (Type::Boolean, None) => "false".to_owned(),
            (Type::Integer | Type::Number, None) => number.to_string(),
            (_, None) => format!("\"{number}\""),
        }
    }

    /// The keys directly below a location that lead to a requirement.
    fn child_keys(&self, location: &Location) -> Vec<&String> {
        let mut keys = Vec::from_iter(self.within(location).into_iter().filter_map(|(keys, _)| keys.first()));
        keys.dedup();
        keys
    }

    /// Renders at least one element, and enough for the highest index among `keys`.
    fn render_array(&self, location: &Location, keys: &[&String]) -> String {
        let last = keys.iter().filter_map(|key| key.parse::<u8>().ok()).max().unwrap_or(0);
        let element = |index: usize| self.render_with(&location.child(&index.to_string()), index + 1);
        let elements = Vec::from_iter((0..=usize::from(last)).map(element));
        format!("[{}]", elements.join(","))
    }

    fn render_object(&self, location: &Location, keys: &[&String], number: usize) -> String {
        let mut members = Vec::new();
        for key in keys {
            let name = serde_json::Value::from(key.as_str());
            members.push(format!("{name}:{}", self.render_with(&location.child(key), number)));
        }
        format!("{{{}}}", members.join(","))
    }
}
