//! Random schemas, changes to them, and payloads. Shares no code with the comparison.

use fastrand::Rng;
use serde_json::{Map, Value, json};

const NAMES: [&str; 4] = ["a", "b", "c", "d"];
const TEXTS: [&str; 9] = ["", "a", "b", "ab", "abc", "12", "A", "2026-01-31", "3f2b8c1e-7d4a-4e9b-a6c5-0d1e2f3a4b5c"];

fn pick<T: Clone>(rng: &mut Rng, all: &[T]) -> T {
    all[rng.usize(..all.len())].clone()
}

/// A schema with a definition that may refer to itself.
pub fn document(rng: &mut Rng) -> Value {
    let mut root = object(rng, 2);
    root["$defs"] = json!({ "shared": object(rng, 1) });
    root
}

fn schema(rng: &mut Rng, depth: u32) -> Value {
    let variants = |rng: &mut Rng| [schema(rng, depth - 1), schema(rng, depth - 1)];
    let mut schema = match rng.u32(..if depth == 0 { 8 } else { 19 }) {
        0 | 1 => json!({ "type": "string" }),
        2 | 3 => json!({ "type": pick(rng, &["integer", "integer", "number"]) }),
        4 => json!({ "type": pick(rng, &[json!("boolean"), json!(["string", "null"]), json!(["integer", "null"])]) }),
        5 => json!({ "enum": [scalar(rng), scalar(rng), scalar(rng)] }),
        6 => json!({ "const": scalar(rng) }),
        7 => json!({ "anyOf": [{ "$ref": "#/$defs/shared" }, { "type": "null" }] }),
        8 | 9 => object(rng, depth - 1),
        10 => json!({ "type": "array", "items": schema(rng, depth - 1) }),
        11 => {
            json!({ "type": "array", "prefixItems": variants(rng), "items": pick(rng, &[json!(false), json!({ "type": "string" })]) })
        }
        12 => json!({ "type": "object", "additionalProperties": schema(rng, depth - 1) }),
        13 => json!({ "anyOf": variants(rng) }),
        14 => json!({ "oneOf": variants(rng) }),
        15 => json!({ "allOf": [object(rng, 0), object(rng, 0)] }),
        16 => json!({ "type": "object", "patternProperties": { pick(rng, &["^[0-9]+$", "^[a1]"]): schema(rng, 0) } }),
        _ => {
            let tagged = ["a", "b"].map(|tag| {
                let mut variant = object(rng, 0);
                variant["properties"]["tag"] = json!({ "const": tag });
                variant["required"].as_array_mut().expect("a list").push(json!("tag"));
                variant
            });
            json!({ "oneOf": tagged })
        }
    };
    if rng.u32(..3) == 0 {
        restrict(rng, &mut schema);
    }
    schema
}

fn object(rng: &mut Rng, depth: u32) -> Value {
    let (mut fields, mut required) = (Map::new(), Vec::new());
    for name in NAMES {
        if rng.bool() {
            fields.insert(name.to_owned(), schema(rng, depth));
            required.extend(rng.bool().then_some(name));
        }
    }
    json!({ "type": "object", "properties": fields, "required": required })
}

fn restrict(rng: &mut Rng, schema: &mut Value) {
    let number = json!(rng.i32(-2..4));
    let count = json!(rng.u32(..3));
    let options = match schema["type"].as_str() {
        Some("string") => vec![
            ("minLength", count.clone()),
            ("maxLength", count),
            ("pattern", json!(pick(rng, &["^a", "^[0-9]+$"]))),
            ("format", json!(pick(rng, &["uuid", "date"]))),
            ("not", json!({ "const": "a" })),
        ],
        Some("integer" | "number") => vec![
            ("minimum", number.clone()),
            ("maximum", number.clone()),
            ("exclusiveMinimum", number),
            ("multipleOf", json!(rng.u32(2..4))),
        ],
        Some("array") => vec![("minItems", count.clone()), ("maxItems", count), ("uniqueItems", json!(true))],
        // beside a union, `additionalProperties` would forbid the fields of its variants
        None => vec![("unevaluatedProperties", json!(false))],
        _ => vec![
            ("additionalProperties", json!(false)),
            ("additionalProperties", json!({ "type": "string" })),
            ("unevaluatedProperties", json!(false)),
            ("dependentRequired", json!({ "a": ["b"] })),
            ("maxProperties", count),
        ],
    };
    let (keyword, value) = pick(rng, &options);
    schema[keyword] = value;
}

/// Changes one schema somewhere in a document.
pub fn change(rng: &mut Rng, schema: &mut Value, is_root: bool) {
    let Value::Object(keywords) = schema else { return };
    let mut inner: Vec<(&mut Value, bool)> = Vec::new();
    for (keyword, value) in keywords.iter_mut() {
        match (keyword.as_str(), value) {
            ("properties" | "patternProperties" | "$defs", Value::Object(named)) => {
                inner.extend(named.values_mut().map(|schema| (schema, keyword == "$defs")));
            }
            ("anyOf" | "oneOf" | "allOf" | "prefixItems", Value::Array(list)) => {
                inner.extend(list.iter_mut().map(|it| (it, false)))
            }
            ("items" | "additionalProperties", value) => inner.push((value, false)),
            _ => {}
        }
    }
    if !inner.is_empty() && rng.u32(..3) > 0 {
        let (inner, is_root) = inner.swap_remove(rng.usize(..inner.len()));
        return change(rng, inner, is_root);
    }
    let name = pick(rng, &NAMES);
    match (rng.u32(..7), keywords.contains_key("properties")) {
        (0, _) if !is_root => *schema = self::schema(rng, 1),
        (1, _) if !is_root => *schema = json!({ "anyOf": [schema.take(), self::schema(rng, 0)] }),
        (2, _) => {
            let removable: Vec<_> =
                keywords.keys().filter(|it| !["$defs", "type"].contains(&it.as_str())).cloned().collect();
            removable.get(rng.usize(..=removable.len())).map(|keyword| keywords.remove(keyword));
        }
        (3, true) => schema["properties"][name] = self::schema(rng, 0),
        (4, true) => drop(schema["properties"].as_object_mut().expect("fields").remove(name)),
        (5, true) => schema["required"] = json!(NAMES.into_iter().filter(|_| rng.u32(..4) == 0).collect::<Vec<_>>()),
        _ => restrict(rng, schema),
    }
}

fn scalar(rng: &mut Rng) -> Value {
    match rng.u32(..8) {
        0 => Value::Null,
        1 => json!(rng.bool()),
        2..=4 => json!(rng.i32(-3..5)),
        _ => json!(pick(rng, &TEXTS)),
    }
}

/// A value that has only declared fields, and often satisfies the schema.
pub fn payload(rng: &mut Rng, root: &Value, schema: &Value, depth: u32) -> Value {
    if depth == 0 {
        return Value::Null;
    }
    let list = |keyword: &str| schema[keyword].as_array().filter(|list| !list.is_empty());
    if let Some(value) = schema.get("const").cloned().or_else(|| list("enum").map(|values| pick(rng, values))) {
        return value;
    }
    let referenced = schema["$ref"].as_str().and_then(|reference| root.pointer(&reference[1..]));
    let variants = ["anyOf", "oneOf"].map(|keyword| list(keyword).map(|all| &all[rng.usize(..all.len())]));
    let applied =
        referenced.into_iter().chain(list("allOf").into_iter().flatten()).chain(variants.into_iter().flatten());
    let applied: Vec<_> = applied.map(|inner| payload(rng, root, inner, depth - 1)).collect();
    let kind = list("type").map_or_else(|| schema["type"].clone(), |kinds| pick(rng, kinds));
    let own = match kind.as_str() {
        Some("object") => Some(fields(rng, root, schema, depth)),
        Some("array") => {
            let item = |index| schema["prefixItems"].get(index).unwrap_or(&schema["items"]);
            Some((0..rng.usize(..4)).map(|index| payload(rng, root, item(index), depth - 1)).collect())
        }
        Some("string") => Some(json!(pick(rng, &TEXTS))),
        Some("integer") if rng.u32(..4) == 0 => {
            Some(pick(rng, &[json!(255), json!(i32::MAX), json!(i64::MIN), json!(u64::MAX)]))
        }
        Some("integer") => Some(json!(rng.i32(-3..5))),
        Some("number") => Some(json!(f64::from(rng.i32(-6..10)) / 2.0)),
        Some("boolean") => Some(json!(rng.bool())),
        Some(_) => Some(Value::Null),
        None => None,
    };
    let merged = own.into_iter().chain(applied).reduce(|one, other| match (one, other) {
        (Value::Object(one), Value::Object(other)) => Value::Object(one.into_iter().chain(other).collect()),
        (_, other) => other,
    });
    merged.unwrap_or_else(|| scalar(rng))
}

fn fields(rng: &mut Rng, root: &Value, schema: &Value, depth: u32) -> Value {
    let mut object = Map::new();
    let required = schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str);
    object.extend(required.map(|name| (name.to_owned(), scalar(rng))));
    for (name, field) in schema["properties"].as_object().into_iter().flatten() {
        if object.contains_key(name) || rng.bool() {
            object.insert(name.clone(), payload(rng, root, field, depth - 1));
        }
    }
    for field in schema["patternProperties"].as_object().into_iter().flat_map(Map::values) {
        object.extend(rng.bool().then(|| ("12".to_owned(), payload(rng, root, field, depth - 1))));
    }
    if let Some(extra) = schema.get("additionalProperties").filter(|extra| **extra != false && rng.bool()) {
        let name = pick(rng, &["a", "b", "12", "other"]);
        object.entry(name).or_insert_with(|| payload(rng, root, extra, depth - 1));
    }
    object.into()
}
