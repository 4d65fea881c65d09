//! Tells which nested fields of a saga's state were added or removed between two versions.
//!
//! Suppose that version 2 of an order renames `lines[].price` to `lines[].cents`. Both documents declare only `lines`,
//! as an array, so they look alike. Yet the new function would find no cents in an old order, and charge the default.
//! To catch this, each version also has the JSON Schema of its state, from which `schema.rs` lists the paths.
//!
//! A *field* is at the top of the state (`lines`), and a *member* is nested in one (`lines[].price`). A version may
//! have no schema, or describe only some objects. What is unknown never counts as a difference, but the check warns of it.

use super::{
    Document, State, Type,
    schema::{self, Opaque},
};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The members of one version's state, by their paths. In a path, `[]` stands for every element of an array or entry of
/// a map, and `[2]` for the second type of object in a union.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Members(BTreeMap<String, Member>);

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Member {
    /// The value that it gets if a state lacks it. Null if the schema gives none.
    pub default: Value,
    /// Whether it has no constant default: reading a state without it fails, or generates a new value each time.
    pub is_required: bool,
    /// Whether it is within a value that its library does not validate. The libraries of 0.6.0 describe no such member.
    pub is_unvalidated: bool,
}

impl Members {
    /// Lists the members that a schema describes, or none if the schema is too large.
    fn from_schema(state_schema: &Value) -> Self {
        let mut properties = schema::properties(state_schema).unwrap_or_default();
        // the document itself declares the fields
        properties.retain(|path, _| path != field_of(path));
        Self(properties)
    }

    /// Whether the state has no members, or they are unknown.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    /// A member that only one of the two has; `None` if the members of either are unknown. Defaults are not compared,
    /// because a program may compute one when it starts.
    pub fn difference<'m>(&'m self, other: &'m Self) -> Option<&'m str> {
        if self.is_empty() || other.is_empty() {
            return None;
        }
        let compares_unvalidated = self.has_unvalidated() && other.has_unvalidated();
        let known = self.0.iter().chain(&other.0).filter(|(_, member)| compares_unvalidated || !member.is_unvalidated);
        known.map(|(path, _)| path.as_str()).find(|path| self.0.contains_key(*path) != other.0.contains_key(*path))
    }

    /// Whether this describes members that were unknown when the same version was `stored`.
    pub fn completes(&self, stored: &Self) -> bool {
        (stored.is_empty() && !self.is_empty()) || (!stored.has_unvalidated() && self.has_unvalidated())
    }

    fn has_unvalidated(&self) -> bool {
        self.0.values().any(|member| member.is_unvalidated)
    }

    /// The members of this version that `other` lacks, although it describes the object that they are in.
    pub(super) fn missing_in<'m>(&'m self, other: &'m Self) -> impl Iterator<Item = &'m str> {
        self.paths().filter(|member| !other.0.contains_key(*member) && other.describes_parent(member))
    }

    /// The fields that have members in `other`, but none in this version. Nothing within them can be compared.
    pub(super) fn undescribed<'m>(&'m self, other: &'m Self) -> impl Iterator<Item = &'m str> {
        let fields = other.0.keys().map(|member| field_of(member));
        fields.filter(|field| self.0.keys().all(|member| field_of(member) != *field))
    }

    pub(super) fn get(&self, member: &str) -> Option<&Member> {
        self.0.get(member)
    }

    pub(super) fn is_required(&self, path: &str) -> bool {
        self.get(path).is_some_and(|member| member.is_required)
    }

    /// Whether the state has anything but null or the default at a member's path.
    pub(super) fn has_value(&self, path: &str, state: &State) -> bool {
        let field = field_of(path);
        let Some(text) = state.get(field) else { return false };
        let Ok(value) = serde_json::from_str(text.get()) else { return false };
        let default = self.get(path).map(|member| &member.default);
        values_at(&value, &path[field.len()..]).into_iter().any(|value| !value.is_null() && Some(value) != default)
    }

    /// For `lines[].price`, whether any path begins with `lines[].`.
    fn describes_parent(&self, member: &str) -> bool {
        let parent = &member[..member.rfind('.').map_or(0, |dot| dot + 1)];
        // the paths are sorted, so only the first from there on need be tested
        let next = self.0.range(parent.to_owned()..).next();
        next.is_some_and(|(path, _)| path.starts_with(parent))
    }
}

/// The field or member that holds the value at a path: `lines` for `lines[][2]`.
fn holder_of(path: &str) -> &str {
    match path.strip_suffix(']').and_then(|path| path.rsplit_once('[')) {
        Some((outer, _)) => holder_of(outer),
        None => path,
    }
}

/// The state's field that a member is in.
pub(super) fn field_of(member: &str) -> &str {
    member.split(['.', '[']).next().unwrap_or_default()
}

/// Follows the rest of a path, such as `[].price`, and returns the values there.
pub(super) fn values_at<'v>(value: &'v Value, path: &str) -> Vec<&'v Value> {
    if let Some(rest) = path.strip_prefix("[]") {
        return match value {
            Value::Array(elements) => elements.iter().flat_map(|element| values_at(element, rest)).collect(),
            Value::Object(entries) => entries.values().flat_map(|entry| values_at(entry, rest)).collect(),
            _ => Vec::new(),
        };
    }
    if let Some((_variant, rest)) = path.strip_prefix('[').and_then(|path| path.split_once(']')) {
        // a value does not say which type of a union it has
        return values_at(value, rest);
    }
    if let Some(path) = path.strip_prefix('.') {
        let (name, rest) = path.split_at(field_of(path).len());
        return value.get(name).map(|member| values_at(member, rest)).unwrap_or_default();
    }
    vec![value]
}

impl Document {
    pub fn members(&self) -> &Members {
        &self.members
    }

    /// The JSON Schema that its members are from; null if there is none.
    pub fn state_schema(&self) -> &Value {
        &self.state_schema
    }

    /// The fields and members of both versions within which a change could go unnoticed: either version does not describe their
    /// content, or has an object there that the other lacks. That is also the case if a union has gained or lost a type.
    pub(super) fn incomparable_with(&self, other: &Self) -> BTreeSet<String> {
        let mut paths = Vec::new();
        for (own, other) in [(self, other), (other, self)] {
            let may_nest =
                |field: &&String| matches!(own.model.type_of_field(field), Type::Object | Type::Array | Type::Any);
            for opaque in schema::opaque(&own.state_schema) {
                match opaque {
                    Opaque::WholeState => paths.extend(own.model.state.keys().filter(may_nest).cloned()),
                    Opaque::At(path) => paths.push(path),
                }
            }
            let unmatched = own.members.paths().filter(|member| !other.members.describes_parent(member));
            paths.extend(unmatched.filter_map(|member| Some(member.rsplit_once('.')?.0.to_owned())));
        }
        let has = |document: &Self, path: &str| {
            document.model.state.contains_key(path) || document.members.get(path).is_some()
        };
        let holders = paths.iter().map(|path| holder_of(path));
        holders.filter(|path| has(self, path) && has(other, path)).map(str::to_owned).collect()
    }

    pub fn with_state_schema(self, schema: Value) -> Self {
        Self { members: Members::from_schema(&schema).into(), state_schema: schema.into(), ..self }
    }

    /// Fills in the members of an *unguarded* version that has stored none. Such a version was stored before release
    /// 0.6.0 of malote, when the latest functions ran for the sagas of all versions. So its sagas have the members of
    /// the highest unguarded version among `stored` that describes any.
    pub fn with_inherited_members<'d>(self, stored: impl Iterator<Item = &'d Self>) -> Self {
        if !self.is_unguarded || !self.members.is_empty() {
            return self;
        }
        let unguarded = stored.filter(|other| other.is_unguarded && other.name() == self.name());
        let described = unguarded.filter(|other| !other.members.is_empty());
        let Some(highest) = described.max_by_key(|other| other.version()) else { return self };
        let mut members = highest.members.0.clone();
        members.retain(|member, _| self.model.state.contains_key(field_of(member)));
        Self { members: Members(members).into(), ..self }
    }
}
