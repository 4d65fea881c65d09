//! References: JSON pointers from the root, none of which may loop or multiply without end.

use super::{bundle::Draft, keywords::Object};
use serde_json::Value;
use std::collections::HashMap;

/// How many schemas may apply to one value, and how deeply they may refer to each other.
const MAX_APPLIED: usize = 100_000;
const MAX_CHAIN: usize = 100;

/// Returns the schema that a normalized reference names.
pub fn target<'a>(root: &'a Value, reference: &str) -> Option<&'a Value> {
    root.get("$defs")?.get(reference.strip_prefix("#/$defs/")?)
}

/// The payload's schema in a normalized document.
pub fn entry(root: &Value) -> &Value {
    &root["$defs"]["0"]
}

/// Returns the JSON pointer of a reference in a bundle.
pub fn pointer(bundle: &Value, reference: &str) -> Result<String, String> {
    let fragment = reference.strip_prefix('#').ok_or_else(|| {
        format!(
            "$ref {reference:?} is neither in this document nor the name or $id of a local file; URLs are not fetched"
        )
    })?;
    let pointer = percent_encoding::percent_decode_str(fragment).decode_utf8_lossy();
    match bundle.pointer(&pointer) {
        Some(Value::Object(_) | Value::Bool(_)) => Ok(pointer.into_owned()),
        _ => Err(format!("$ref {reference:?} does not lead to a schema")),
    }
}

/// The draft of the schemas around the one at a pointer.
pub fn enclosing_draft(bundle: &Value, pointer: &str) -> Draft {
    let enclosing = pointer.match_indices('/').filter_map(|(end, _)| bundle.pointer(&pointer[..end]));
    enclosing.fold(Draft::Unknown, Draft::within)
}

/// Skips the schemas that only stand for one other schema.
pub fn unwrapped<'a>(root: &'a Value, schema: &'a Value) -> &'a Value {
    let sole = schema.as_object().filter(|all| all.len() == 1).and_then(|all| all.iter().next());
    let inner = sole.and_then(|(keyword, value)| match (keyword.as_str(), value) {
        ("$ref", Value::String(reference)) => target(root, reference),
        ("allOf" | "anyOf" | "oneOf", Value::Array(all)) if all.len() == 1 => all.first(),
        _ => None,
    });
    inner.map_or(schema, |inner| unwrapped(root, inner))
}

/// Checks that the schemas that apply to one value are few.
pub fn check(root: &Value) -> Result<(), String> {
    let mut sizes = HashMap::new();
    let mut definitions = root["$defs"].as_object().into_iter().flat_map(Object::values);
    definitions.try_for_each(|schema| applied(root, schema, &mut sizes, 0).map(drop))
}

/// Counts the schemas that apply to the same value as this one. `sizes` has `None` for those being counted.
fn applied(
    root: &Value,
    schema: &Value,
    sizes: &mut HashMap<*const Value, Option<usize>>,
    depth: usize,
) -> Result<usize, String> {
    match sizes.get(&std::ptr::from_ref(schema)) {
        Some(Some(size)) => return Ok(*size),
        Some(None) => return Err("a $ref leads back to itself without passing through a field or an item".into()),
        None if depth > MAX_CHAIN => return Err(format!("more than {MAX_CHAIN} references follow each other")),
        None => sizes.insert(schema, None),
    };
    let lists = ["allOf", "anyOf", "oneOf"].into_iter().filter_map(|keyword| schema.get(keyword)?.as_array());
    let single = ["not", "if", "then", "else"].into_iter().filter_map(|keyword| schema.get(keyword));
    let dependent = schema.get("dependentSchemas").and_then(Value::as_object).into_iter().flat_map(|all| all.values());
    let referenced = schema.get("$ref").and_then(Value::as_str).and_then(|reference| target(root, reference));
    let mut size = 1;
    for inner in lists.flatten().chain(single).chain(dependent).chain(referenced) {
        size += applied(root, inner, sizes, depth + 1)?;
        if size > MAX_APPLIED {
            return Err(format!("more than {MAX_APPLIED} schemas apply to one value"));
        }
    }
    sizes.insert(schema, Some(size));
    Ok(size)
}
