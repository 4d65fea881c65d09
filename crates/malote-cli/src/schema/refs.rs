//! References: all become JSON pointers from the root, and none may loop or multiply without end.

use super::dialect::each_subschema;
use serde_json::{Value, json};
use std::collections::HashMap;

/// How many schemas may apply to one value, and how deeply they may refer to each other.
const MAX_APPLIED: usize = 100_000;
pub const MAX_CHAIN: usize = 100;

/// Returns the schema that a normalized reference names.
pub fn target<'a>(root: &'a Value, reference: &str) -> Option<&'a Value> {
    let pointer = percent_encoding::percent_decode_str(reference.strip_prefix('#')?).decode_utf8().ok()?;
    root.pointer(&pointer).filter(|schema| schema.is_object() || schema.is_boolean())
}

/// Rewrites references by `$id` and `$anchor` as pointers, and removes those keywords.
pub fn to_pointers(root: &mut Value) -> Result<(), String> {
    let mut named = HashMap::new();
    // the locations of schemas with an `$id`, from which their own pointers start
    let mut resources = vec![String::new()];
    each_subschema(root, &mut |at, schema| {
        for keyword in ["$id", "id", "$anchor"] {
            let Some(Value::String(name)) = schema.remove(keyword) else { continue };
            if keyword == "$anchor" {
                named.insert(format!("#{name}"), at.to_owned());
            } else if !name.starts_with("#/") {
                if !name.starts_with('#') {
                    resources.push(at.to_owned());
                }
                named.insert(name.trim_end_matches('#').to_owned(), at.to_owned());
            }
        }
    });
    let mut error = None;
    each_subschema(root, &mut |at, schema| {
        if let Some(keyword) = ["$dynamicRef", "$recursiveRef"].into_iter().find(|name| schema.contains_key(*name)) {
            error = Some(format!("{keyword} is not supported; use $ref"));
        }
        let Some(Value::String(reference)) = schema.get_mut("$ref") else { return };
        let (document, fragment) = reference.split_once('#').unwrap_or((reference, ""));
        let within = |resource: &&String| {
            at.strip_prefix(*resource).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        };
        let pointer = match (document, fragment.is_empty() || fragment.starts_with('/')) {
            ("", true) => resources.iter().rfind(within).map(|base| format!("{base}{fragment}")),
            (_, true) => named.get(document).map(|base| format!("{base}{fragment}")),
            (_, false) => named.get(&format!("#{fragment}")).cloned(),
        };
        match pointer {
            Some(pointer) => *reference = format!("#{}", encoded(&pointer)),
            None => {
                error = Some(format!(
                    "$ref {reference:?} is neither in this document nor an existing file; URLs are not fetched"
                ))
            }
        }
    });
    error.map_or(Ok(()), Err)
}

/// Copies each schema that a pointer leads to into `$defs`, unless it is there. Only definitions are sure to be
/// normalized, and to stay in their place. Returns whether it has copied any; `copies` maps pointers to earlier copies.
pub fn hoist(root: &mut Value, copies: &mut HashMap<String, String>) -> Result<bool, String> {
    let is_stable = |reference: &str| {
        let name = reference.strip_prefix("#/$defs/").or(reference.strip_prefix("#/definitions/"));
        reference == "#" || name.is_some_and(|name| !name.contains('/'))
    };
    let mut new = Vec::new();
    each_subschema(root, &mut |_, schema| {
        let Some(Value::String(reference)) = schema.get_mut("$ref").filter(|it| !it.as_str().is_some_and(is_stable))
        else {
            return;
        };
        let next = format!("malote-{}", copies.len());
        let name = copies.entry(reference.clone()).or_insert_with(|| {
            new.push((reference.clone(), next.clone()));
            next
        });
        *reference = format!("#/$defs/{name}");
    });
    let mut size = 0;
    for (reference, name) in &new {
        let mut copy = existing(root, reference)?.clone();
        each_subschema(&mut copy, &mut |_, _| size += 1);
        if size > MAX_APPLIED {
            return Err(format!("its references lead to more than {MAX_APPLIED} schemas"));
        }
        let definitions = root.as_object_mut().map(|root| root.entry("$defs").or_insert_with(|| json!({})));
        definitions.and_then(Value::as_object_mut).ok_or("$defs is not an object")?.insert(name.clone(), copy);
    }
    Ok(!new.is_empty())
}

/// Generators leave names such as `Page[Order]` unescaped.
fn encoded(pointer: &str) -> String {
    use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
    const RESERVED: &AsciiSet =
        &NON_ALPHANUMERIC.remove(b'/').remove(b'$').remove(b'~').remove(b'_').remove(b'-').remove(b'.');
    utf8_percent_encode(&percent_decode_str(pointer).decode_utf8_lossy(), RESERVED).to_string()
}

/// Checks that each reference has a target, and that the schemas that apply to one value are few.
pub fn check(root: &Value, references: &[String]) -> Result<(), String> {
    let mut sizes = HashMap::new();
    applied(root, root, &mut sizes, 0)?;
    references.iter().try_for_each(|reference| applied(root, existing(root, reference)?, &mut sizes, 0).map(drop))
}

fn existing<'a>(root: &'a Value, reference: &str) -> Result<&'a Value, String> {
    target(root, reference).ok_or_else(|| format!("$ref {reference:?} does not lead to a schema"))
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
    let referenced =
        schema.get("$ref").and_then(Value::as_str).map(|reference| existing(root, reference)).transpose()?;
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
