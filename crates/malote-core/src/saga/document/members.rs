//! The fields within a state's fields, such as `lines[].price`. A document names none, so they come from its functions' schemas.

use super::{
    Document, State,
    calls::Call,
    model::Model,
    path::{Path, Root, Segment},
};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;

/// The most subschemas that are read for one input. References can multiply them.
const MAX_SUBSCHEMAS: usize = 5_000;
const MAX_DEPTH: usize = 64;

/// The members that a version's functions read, each with its default or null. `[]` stands for every element or entry.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Members(BTreeMap<String, Value>);

impl Members {
    /// Reads the schemas under a declaration's `answers` and `consumes`.
    pub(super) fn declared(model: &Model, declaration: &Value) -> Self {
        let entries = ["answers", "consumes"].into_iter().filter_map(|list| declaration[list].as_array()).flatten();
        let mut members = Self::default();
        for (entry, call) in entries.filter_map(|entry| Some((entry, model.call(entry["type"].as_str()?)?))) {
            let root = &entry["schema"];
            for (input, value) in call.inputs.0.iter().filter(|(_, value)| value.is_copy()) {
                let Some(source) = value.paths().first().and_then(|path| location(call, path)) else { continue };
                let mut walk = Walk { root, open: Vec::new(), visited: 0, found: BTreeMap::new() };
                walk.visit(&resolved(root, root)["properties"][input], &source, 0);
                // a partial list would make members look removed
                members.0.extend(walk.found.into_iter().filter(|_| walk.visited <= MAX_SUBSCHEMAS));
            }
        }
        members
    }

    /// Adds those of another release of the same version.
    pub fn extend(&mut self, other: &Self) {
        self.0.extend(other.0.clone());
    }

    /// Those that `other` lacks, in the objects that both describe.
    pub(super) fn missing_in<'m>(&'m self, other: &'m Self) -> impl Iterator<Item = &'m str> {
        self.0.keys().map(String::as_str).filter(|member| !other.0.contains_key(*member) && other.has_sibling(member))
    }

    pub(super) fn default_of(&self, member: &str) -> Option<&Value> {
        self.0.get(member)
    }

    /// Whether the state has anything but its default there.
    pub(super) fn has_value(&self, member: &str, state: &State) -> bool {
        let field = field_of(member);
        let value = state.get(field).and_then(|value| serde_json::from_str(value.get()).ok());
        value.is_some_and(|value| differs(&value, &member[field.len()..], self.0.get(member)))
    }

    fn has_sibling(&self, member: &str) -> bool {
        let parent = &member[..member.rfind('.').map_or(0, |dot| dot + 1)];
        self.0.range(parent.to_owned()..).next().is_some_and(|(sibling, _)| sibling.starts_with(parent))
    }
}

/// The state's field that a member is in.
pub(super) fn field_of(member: &str) -> &str {
    member.split(['.', '[']).next().unwrap_or_default()
}

/// Where in the state a function's input comes from.
fn location(call: Call<'_>, path: &Path) -> Option<String> {
    let start = match &path.root {
        Root::State(field) => field.clone(),
        Root::Part => location(call, &call.step()?.each.as_ref()?.source)? + "[]",
        Root::Reply => return None,
    };
    Some(path.segments.iter().fold(start, |parent, segment| match segment {
        Segment::Name(name) if name.parse::<usize>().is_err() => format!("{parent}.{name}"),
        _ => parent + "[]",
    }))
}

/// Whether a value at the path `rest` is neither null nor the default.
fn differs(value: &Value, rest: &str, default: Option<&Value>) -> bool {
    if let Some(rest) = rest.strip_prefix("[]") {
        let entries = value.as_object().into_iter().flat_map(|entries| entries.values());
        return value.as_array().into_iter().flatten().chain(entries).any(|item| differs(item, rest, default));
    }
    match rest.strip_prefix('.').map(|rest| rest.split_at(field_of(rest).len())) {
        Some((name, rest)) => differs(&value[name], rest, default),
        None => !value.is_null() && Some(value) != default,
    }
}

fn resolved<'s>(root: &'s Value, schema: &'s Value) -> &'s Value {
    schema["$ref"].as_str().and_then(|it| root.pointer(it.strip_prefix('#')?)).unwrap_or(schema)
}

struct Walk<'s> {
    root: &'s Value,
    /// The references being followed, which end a recursive type.
    open: Vec<&'s str>,
    visited: usize,
    found: BTreeMap<String, Value>,
}

impl<'s> Walk<'s> {
    fn visit(&mut self, schema: &'s Value, path: &str, depth: usize) {
        self.visited += usize::from(schema.is_object());
        if !schema.is_object() || self.visited > MAX_SUBSCHEMAS || depth > MAX_DEPTH {
            return;
        }
        if let Some(reference) = schema["$ref"].as_str().filter(|reference| !self.open.contains(reference)) {
            self.open.push(reference);
            self.visit(resolved(self.root, schema), path, depth + 1);
            self.open.pop();
        }
        let list = |keyword: &str| schema[keyword].as_array().into_iter().flatten();
        for variant in ["anyOf", "oneOf", "allOf"].into_iter().flat_map(list) {
            self.visit(variant, path, depth + 1);
        }
        let items = [&schema["items"], &schema["additionalProperties"]].into_iter();
        for item in items.chain(list("items")).chain(list("prefixItems")) {
            self.visit(item, &format!("{path}[]"), depth + 1);
        }
        for (name, property) in schema["properties"].as_object().into_iter().flatten() {
            let member = format!("{path}.{name}");
            self.visit(property, &member, depth + 1);
            self.found.insert(member, property["default"].clone());
        }
    }
}

impl Document {
    /// Empty unless it is a declaration's highest version, or was stored as one.
    pub fn members(&self) -> &Members {
        &self.members
    }

    pub fn with_members(self, members: Members) -> Self {
        Self { members: members.into(), ..self }
    }
}
