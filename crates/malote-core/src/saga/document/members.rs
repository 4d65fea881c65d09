//! The fields within a state's fields, such as `lines[].price`. A document names none, so they come from the schema of its state.

use super::{Document, State};
use serde_json::Value;
use std::collections::BTreeMap;

/// The most subschemas that are read. References can multiply them.
const MAX_SUBSCHEMAS: usize = 50_000;
const MAX_DEPTH: usize = 64;

/// By their paths, in which `[]` stands for every element or entry, and `[2]` for a union's second type of object.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Members(BTreeMap<String, Member>);

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Member {
    /// Null if it has none.
    pub default: Value,
    /// Whether a missing value fails, or is generated at each read.
    pub is_required: bool,
}

impl Members {
    /// Empty if the schema is too large, since a partial list would make members look removed.
    fn of(schema: &Value) -> Self {
        let mut walk = Walk { root: schema, open: Vec::new(), visited: 0, found: BTreeMap::new() };
        walk.visit(schema, "", 0);
        let is_nested = |path: &str| walk.visited <= MAX_SUBSCHEMAS && path.len() > field_of(path).len();
        Self(walk.found.clone().into_iter().filter(|(path, _)| is_nested(path)).collect())
    }

    /// True also if they are unknown.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    /// A member that only one has; `None` if either is unknown. Defaults may differ: a program may compute one at its start.
    pub fn difference<'m>(&'m self, other: &'m Self) -> Option<&'m str> {
        let mut paths = self.paths().chain(other.paths()).filter(|_| !self.is_empty() && !other.is_empty());
        paths.find(|path| self.0.contains_key(*path) != other.0.contains_key(*path))
    }

    /// Those that `other` lacks, in the objects that both describe.
    pub(super) fn missing_in<'m>(&'m self, other: &'m Self) -> impl Iterator<Item = &'m str> {
        self.paths().filter(|member| !other.0.contains_key(*member) && other.has_sibling(member))
    }

    /// The fields in which `other` describes an object that this does not, so that nothing there is compared.
    pub(super) fn undescribed<'m>(&'m self, other: &'m Self) -> impl Iterator<Item = &'m str> {
        let fields = other.0.keys().map(|member| field_of(member));
        fields.filter(|field| self.0.keys().all(|own| field_of(own) != *field))
    }

    pub(super) fn get(&self, member: &str) -> Option<&Member> {
        self.0.get(member)
    }

    /// Whether the state has anything but its default there.
    pub(super) fn has_value(&self, member: &str, state: &State) -> bool {
        let (field, default) = (field_of(member), self.get(member).map(|it| &it.default));
        let value = state.get(field).and_then(|value| serde_json::from_str(value.get()).ok());
        value.is_some_and(|value| differs(&value, &member[field.len()..], default))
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

/// Whether a value at the path `rest` is neither null nor the default.
fn differs(value: &Value, rest: &str, default: Option<&Value>) -> bool {
    match rest.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        Some(("", rest)) => {
            let entries = value.as_object().into_iter().flat_map(|entries| entries.values());
            value.as_array().into_iter().flatten().chain(entries).any(|item| differs(item, rest, default))
        }
        Some((_variant, rest)) => differs(value, rest, default),
        None => match rest.strip_prefix('.').map(|rest| rest.split_at(field_of(rest).len())) {
            Some((name, rest)) => differs(&value[name], rest, default),
            None => !value.is_null() && Some(value) != default,
        },
    }
}

struct Walk<'s> {
    root: &'s Value,
    /// The references being followed, which end a recursive type.
    open: Vec<&'s str>,
    visited: usize,
    found: BTreeMap<String, Member>,
}

impl<'s> Walk<'s> {
    fn visit(&mut self, schema: &'s Value, path: &str, depth: usize) {
        self.visited += usize::from(schema.is_object());
        if !schema.is_object() || self.visited > MAX_SUBSCHEMAS || depth > MAX_DEPTH {
            return;
        }
        if let Some(reference) = schema["$ref"].as_str().filter(|reference| !self.open.contains(reference))
            && let Some(target) = reference.strip_prefix('#').and_then(|pointer| self.root.pointer(pointer))
        {
            self.open.push(reference);
            self.visit(target, path, depth + 1);
            self.open.pop();
        }
        let list = |keyword: &str| schema[keyword].as_array().into_iter().flatten();
        list("allOf").for_each(|part| self.visit(part, path, depth + 1));
        // only variants with members are numbered, so that allowing null or text changes no path
        let mut number = 1;
        for variant in list("anyOf").chain(list("oneOf")) {
            let known = self.found.len();
            self.visit(variant, &if number == 1 { path.to_owned() } else { format!("{path}[{number}]") }, depth + 1);
            number += usize::from(self.found.len() > known);
        }
        let by_pattern = schema["patternProperties"].as_object().into_iter().flat_map(|all| all.values());
        let items = [&schema["items"], &schema["additionalProperties"]].into_iter().chain(by_pattern);
        for item in items.chain(list("items")).chain(list("prefixItems")) {
            self.visit(item, &format!("{path}[]"), depth + 1);
        }
        for (name, property) in schema["properties"].as_object().into_iter().flatten() {
            let member = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
            self.visit(property, &member, depth + 1);
            let is_required = list("required").any(|required| required == name) && property.get("default").is_none();
            self.found.insert(member, Member { default: property["default"].clone(), is_required });
        }
    }
}

impl Document {
    pub fn members(&self) -> &Members {
        &self.members
    }

    /// The JSON Schema that its members are from; null if there is none.
    pub fn state_schema(&self) -> &Value {
        &self.state_schema
    }

    pub fn with_state_schema(self, schema: Value) -> Self {
        Self { members: Members::of(&schema).into(), state_schema: schema.into(), ..self }
    }

    /// A version from before release 0.6.0 has stored no members. It has run the functions of the highest such version, and so takes those.
    pub fn with_inherited_members<'d>(self, stored: impl Iterator<Item = &'d Self>) -> Self {
        let described = stored.filter(|it| it.is_unguarded && it.name() == self.name() && !it.members.is_empty());
        let highest = described.max_by_key(|it| it.version());
        let Some(highest) = highest.filter(|_| self.is_unguarded && self.members.is_empty()) else { return self };
        let mut members = highest.members.0.clone();
        members.retain(|member, _| self.model.state.contains_key(field_of(member)));
        Self { members: Members(members).into(), ..self }
    }
}
