//! Lists the properties in the JSON Schema of a saga's state, each under a path.
//!
//! Suppose that an order's state has a list of lines with a price, and a payment that is a `Card` or a `Voucher`. Its
//! paths are `lines`, `lines[].price`, `payment`, `payment.number` and `payment[2].code`. `[]` stands for every element
//! of a list or entry of a map, and `[2]` for a union's second type of object. Paths contain no names of types, so
//! `members.rs` can compare two versions even if a type was renamed.

use super::members::Member;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The most subschemas that are read. References can multiply them.
const MAX_SUBSCHEMAS: usize = 50_000;
const MAX_DEPTH: usize = 64;
/// Like `anyOf`, for a value that a library does not validate, such as a sealed interface in Java. It is a keyword of its own, so that
/// a version that was stored without it stays equal to itself, also for release 0.6.0.
const VARIANTS: &str = "x-malote-variants";

/// `None` if the schema is too large, since a partial list would make properties look removed.
pub(super) fn properties(schema: &Value) -> Option<BTreeMap<String, Member>> {
    Walk::over(schema).map(|walk| walk.found)
}

/// The JSON types that each path may have. A path without any is unknown, or takes every value.
pub(super) fn types(schema: &Value) -> BTreeMap<String, BTreeSet<&str>> {
    Walk::over(schema).map(|walk| walk.types).unwrap_or_default()
}

/// A value whose content the schema does not describe.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Opaque {
    /// A library that cannot describe a state gives `{"type": "object"}`.
    WholeState,
    /// The value at a path such as `lines[].pay`.
    At(String),
}

pub(super) fn opaque(schema: &Value) -> BTreeSet<Opaque> {
    Walk::over(schema).map(|walk| walk.opaque).unwrap_or_default()
}

struct Walk<'s> {
    root: &'s Value,
    /// The references being followed. Meeting one again ends a recursive type.
    open_references: Vec<&'s str>,
    /// Whether the walk is within [`VARIANTS`].
    is_unvalidated: bool,
    visited: usize,
    found: BTreeMap<String, Member>,
    types: BTreeMap<String, BTreeSet<&'s str>>,
    opaque: BTreeSet<Opaque>,
}

impl<'s> Walk<'s> {
    fn over(root: &'s Value) -> Option<Self> {
        let mut walk = Self {
            root,
            open_references: Vec::new(),
            is_unvalidated: false,
            visited: 0,
            found: BTreeMap::new(),
            types: BTreeMap::new(),
            opaque: BTreeSet::new(),
        };
        walk.visit(root, "", 0);
        (walk.visited <= MAX_SUBSCHEMAS).then_some(walk)
    }

    /// `schema` describes the value at `path`.
    fn visit(&mut self, schema: &'s Value, path: &str, depth: usize) {
        if !schema.is_object() {
            return;
        }
        self.visited += 1;
        if self.visited > MAX_SUBSCHEMAS || depth > MAX_DEPTH {
            return;
        }
        for kind in list(schema, "type").chain([&schema["type"]]).filter_map(Value::as_str) {
            self.types.entry(without_variant(path).to_owned()).or_default().insert(kind);
        }
        // the root of a flat state's schema only lists the undos
        let is_about_value = !path.is_empty() || schema.get("type").is_some();
        if is_about_value && !describes_content(schema) {
            self.opaque.insert(if path.is_empty() { Opaque::WholeState } else { Opaque::At(path.to_owned()) });
        }
        self.follow_reference(schema, path, depth);
        for part in list(schema, "allOf") {
            self.visit(part, path, depth + 1);
        }
        self.visit_variants(schema, path, depth);
        self.visit_elements(schema, path, depth);
        self.visit_properties(schema, path, depth);
    }

    fn follow_reference(&mut self, schema: &'s Value, path: &str, depth: usize) {
        let Some(reference) = schema["$ref"].as_str() else { return };
        if self.open_references.contains(&reference) {
            return;
        }
        let Some(target) = reference.strip_prefix('#').and_then(|pointer| self.root.pointer(pointer)) else { return };
        self.open_references.push(reference);
        self.visit(target, path, depth + 1);
        self.open_references.pop();
    }

    /// Only variants with properties are numbered, so that allowing null or text changes no path.
    fn visit_variants(&mut self, schema: &'s Value, path: &str, depth: usize) {
        let was_unvalidated = self.is_unvalidated;
        self.is_unvalidated |= schema[VARIANTS].is_array();
        let mut number = 1;
        for variant in list(schema, "anyOf").chain(list(schema, "oneOf")).chain(list(schema, VARIANTS)) {
            let found_before = self.found.len();
            let variant_path = if number == 1 { path.to_owned() } else { format!("{path}[{number}]") };
            self.visit(variant, &variant_path, depth + 1);
            if self.found.len() > found_before {
                number += 1;
            }
        }
        self.is_unvalidated = was_unvalidated;
    }

    /// Lists, maps and tuples all use `[]`.
    fn visit_elements(&mut self, schema: &'s Value, path: &str, depth: usize) {
        // an object with properties may allow further ones, which no function reads
        let further = &schema["additionalProperties"];
        let is_open_record = schema["properties"].is_object() && !describes_content(further);
        let uniform = [&schema["items"], if is_open_record { &Value::Null } else { further }];
        let by_pattern = schema["patternProperties"].as_object().into_iter().flat_map(|patterns| patterns.values());
        let by_position = list(schema, "items").chain(list(schema, "prefixItems"));
        for element in uniform.into_iter().chain(by_pattern).chain(by_position) {
            self.visit(element, &format!("{path}[]"), depth + 1);
        }
    }

    fn visit_properties(&mut self, schema: &'s Value, path: &str, depth: usize) {
        let Some(properties) = schema["properties"].as_object() else { return };
        for (name, property) in properties {
            let property_path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
            self.visit(property, &property_path, depth + 1);
            let is_listed = list(schema, "required").any(|required| required == name);
            // a missing value is no error if there is a default
            let is_required = is_listed && property.get("default").is_none();
            let default = property["default"].clone();
            self.found.insert(property_path, Member { default, is_required, is_unvalidated: self.is_unvalidated });
        }
    }
}

/// Whether its type has no content, or it has subschemas for that.
fn describes_content(schema: &Value) -> bool {
    const LISTS: [&str; 6] = ["allOf", "anyOf", "oneOf", VARIANTS, "items", "prefixItems"];
    const OBJECTS: [&str; 4] = ["items", "properties", "additionalProperties", "patternProperties"];
    let kinds = Vec::from_iter(list(schema, "type").chain([&schema["type"]]).filter_map(Value::as_str));
    let is_scalar = !kinds.is_empty() && !kinds.contains(&"object") && !kinds.contains(&"array");
    is_scalar
        || schema["$ref"].is_string()
        || LISTS.iter().any(|keyword| schema[keyword].is_array())
        || OBJECTS.iter().any(|keyword| schema[keyword].is_object())
}

/// All variants of a union are types of one value, so `payment[2]` is `payment`.
fn without_variant(path: &str) -> &str {
    match path.strip_suffix(']').and_then(|path| path.rsplit_once('[')) {
        Some((union, number)) if !number.is_empty() => without_variant(union),
        _ => path,
    }
}

/// Empty unless the keyword holds an array.
fn list<'s>(schema: &'s Value, keyword: &str) -> impl Iterator<Item = &'s Value> {
    schema[keyword].as_array().into_iter().flatten()
}
