//! The JSON Schema of `malote.toml`, and tests of the parser against it.

use super::settings::{all_sections, forms};
use crate::settings::{Settings, parse};
use schemars::{Schema, generate::SchemaSettings, transform::RecursiveTransform};
use serde_json::{Value, json};
use std::path::Path;

pub fn generate() -> Value {
    let settings = SchemaSettings::draft07().with(|settings| settings.inline_subschemas = true);
    let generator = settings.with_transform(RecursiveTransform(for_toml)).into_generator();
    let mut schema = generator.into_root_schema_for::<Settings>().to_value();
    schema["title"] = "malote.toml".into();
    // otherwise the order depends on serde_json's features
    schema.sort_all_objects();
    schema
}

/// TOML has no null, durations are strings, and the effective defaults are in the descriptions.
fn for_toml(schema: &mut Schema) {
    let Some(schema) = schema.as_object_mut() else { return };
    schema.retain(|keyword, _| !["default", "format"].contains(&keyword.as_str()));
    for (keyword, null) in [("type", json!("null")), ("enum", Value::Null), ("anyOf", json!({ "type": "null" }))] {
        let Some(Value::Array(items)) = schema.get_mut(keyword) else { continue };
        items.retain(|item| *item != null);
        if let ("type", [only]) = (keyword, &items[..]) {
            schema[keyword] = only.clone();
        }
    }
    if schema.get("required") == Some(&json!(["secs", "nanos"])) {
        schema.retain(|keyword, _| keyword == "description");
        schema.extend([("type".into(), json!("string")), ("examples".into(), json!(["30s", "1h30m", "7d"]))]);
    }
}

/// Gives each key a value of each TOML type.
#[test]
fn the_parser_refuses_what_the_schema_refuses_without_showing_values() {
    let values = [
        ("string", "'canary`, expected canary'"),
        ("integer", "-7777"),
        ("integer", "777777777777777777777"),
        ("number", "7777.5"),
        ("boolean", "true"),
        ("array", "[['canary']]"),
        ("object", "{ id = ['canary'] }"),
    ];
    for section in all_sections(&generate()) {
        for (key, schema) in section.schema["properties"].as_object().unwrap() {
            let types = String::from_iter(forms(schema).iter().map(|form| form["type"].to_string()))
                .replace("number", "number integer");
            for (kind, value) in values {
                let text = format!("{}\n{key} = {value}", section.header);
                let error = parse(Path::new(""), &text).err().map(|error| error.0).unwrap_or_default();
                assert!(types.contains(kind) || (error.contains("line 2, ") && error.contains(key)), "{text}\n{error}");
                for word in ["canary", "7777", "u16", "u32", "i64", "128", "struct", "sequence", "variant"] {
                    assert!(!error.contains(word), "{text}\n{error}");
                }
            }
        }
    }
}

#[test]
fn a_damaged_file_never_shows_a_secret() {
    let text =
        "[services.é]\nstore = 'postgres://u:canary@h/d'\nsidecar = { secrets = \"whsec_canary\", timeout = '3s' }\n";
    let mut random = fastrand::Rng::with_seed(58);
    for _ in 0..3000 {
        let mut damaged = Vec::from_iter(text.chars());
        for _ in 0..random.usize(1..4) {
            let at = random.usize(..damaged.len());
            let inserted = random.choice(Vec::from_iter("\n'\"[]{}=,.\\é#".chars())).filter(|_| random.bool());
            damaged.splice(at..at + random.usize(..2), inserted);
        }
        let error = parse(Path::new(""), &String::from_iter(damaged)).err();
        assert!(error.as_ref().is_none_or(|error| !error.0.contains("canary")), "{error:?}");
    }
}
