//! Finds adjacently tagged enums that have only unit variants. They reject content, but schemars gives them the schema of an
//! internally tagged enum, which ignores it. Deserialization tells them apart: only an adjacent tag may be `{"Name": null}`.

use serde_json::{Map, Value, json};
use std::collections::HashSet;

/// How deeply a placeholder follows a schema.
const MAX_DEPTH: usize = 8;

/// Deserializes a payload, and returns the error.
type Read<'r> = &'r dyn Fn(Value) -> Option<String>;

/// Adds `x-adjacent-tag` to each such enum. `read` is called only if the schema has a tagged enum of unit variants.
pub(super) fn mark(root: &mut Value, read: Read<'_>) {
    let mut search = Search { root, read, path: Vec::new(), visited: HashSet::new(), found: Vec::new() };
    search.visit(String::new());
    for (pointer, tag) in search.found {
        if let Some(Value::Object(schema)) = root.pointer_mut(&pointer) {
            schema.insert("x-adjacent-tag".into(), tag.into());
        }
    }
}

#[derive(Clone, Copy)]
enum Step<'s> {
    Field(&'s str),
    Item(usize),
    /// To another schema of the same value.
    InPlace,
}

struct Search<'s> {
    root: &'s Value,
    read: Read<'s>,
    /// The enclosing schemas, each with the step that leaves it.
    path: Vec<(&'s Value, Step<'s>)>,
    visited: HashSet<String>,
    /// JSON pointers of enums, and their tags.
    found: Vec<(String, String)>,
}

impl<'s> Search<'s> {
    fn visit(&mut self, pointer: String) {
        let Some(schema) = self.root.pointer(&pointer).filter(|_| self.visited.insert(pointer.clone())) else { return };
        if let Some((tag, name)) = unit_variant(schema)
            && self.is_adjacent(schema, tag, name)
        {
            self.found.push((pointer.clone(), tag.to_owned()));
        }
        for (inner, step) in subschemas(schema, &pointer) {
            self.path.push((schema, step));
            self.visit(inner);
            self.path.pop();
        }
    }

    /// The payloads need not be valid: it suffices that deserialization reaches the tag. Other fields are omitted at first,
    /// since a placeholder may be rejected earlier; `flatten` and `untagged` need them.
    fn is_adjacent(&self, schema: &'s Value, tag: &'s str, name: &str) -> bool {
        let verdict = [false, true].into_iter().find_map(|is_complete| {
            let error = |value: Value| {
                let path = self.path.iter().copied().chain([(schema, Step::Field(tag))]);
                (self.read)(path.rev().fold(value, |value, (schema, step)| self.wrap(value, schema, step, is_complete)))
            };
            let plain = error(json!(name));
            (plain != error(json!(0.5))).then(|| plain == error(json!({ name: null })))
        });
        verdict.unwrap_or(false)
    }

    fn wrap(&self, value: Value, schema: &Value, step: Step<'_>, is_complete: bool) -> Value {
        let mut outer = match step {
            Step::Field(name) => json!({ name: value }),
            Step::Item(index) => {
                let earlier = list(&schema["prefixItems"]).take(index);
                earlier.map(|item| self.placeholder(item, 0)).chain([value]).collect()
            }
            Step::InPlace => value,
        };
        if let Value::Object(fields) = &mut outer {
            for (name, field) in required(schema).filter(|(_, field)| is_complete || field.get("const").is_some()) {
                fields.entry(name).or_insert_with(|| self.placeholder(field, 0));
            }
        }
        outer
    }

    /// A value that probably satisfies the schema.
    fn placeholder(&self, schema: &Value, depth: usize) -> Value {
        let inner = |schema| if depth < MAX_DEPTH { self.placeholder(schema, depth + 1) } else { Value::Null };
        if let Some(value) = schema.get("const").or(schema["enum"].get(0)) {
            return value.clone();
        }
        let referenced = target(schema).and_then(|pointer| self.root.pointer(pointer));
        let applied = referenced.or(schema["oneOf"].get(0)).or(schema["anyOf"].get(0)).map(inner).unwrap_or_default();
        match (schema["type"].get(0).unwrap_or(&schema["type"]).as_str(), schema["format"].as_str()) {
            (Some("object"), _) => {
                let fields = required(schema).map(|(name, field)| (name.to_owned(), inner(field)));
                fields.chain(applied.as_object().cloned().unwrap_or_default()).collect()
            }
            (Some("array"), _) => list(&schema["prefixItems"]).map(inner).collect(),
            (_, Some("uuid")) => json!("00000000-0000-0000-0000-000000000000"),
            (_, Some("date-time")) => json!("2000-01-01T00:00:00Z"),
            (_, Some("partial-date-time")) => json!("2000-01-01T00:00:00"),
            (_, Some("date")) => json!("2000-01-01"),
            (Some("string"), _) => json!("1"),
            (Some("integer" | "number"), _) => json!(1),
            (Some("boolean"), _) => json!(true),
            _ => applied,
        }
    }
}

/// The tag and the name of a variant, if the schema is a union whose variants have only a tag.
fn unit_variant(schema: &Value) -> Option<(&str, &str)> {
    let units = list(&schema["oneOf"]).map(|variant| {
        let (tag, field) = variant["properties"].as_object().filter(|fields| fields.len() == 1)?.iter().next()?;
        Some((tag.as_str(), field["const"].as_str()?))
    });
    units.collect::<Option<Vec<_>>>()?.first().copied()
}

/// The JSON pointers at which a schema may have subschemas.
fn subschemas<'s>(schema: &'s Value, at: &str) -> Vec<(String, Step<'s>)> {
    let mut all = Vec::from_iter(target(schema).map(|pointer| (pointer.to_owned(), Step::InPlace)));
    // "1" is a key of maps by string and by integer
    all.extend([(format!("{at}/items"), Step::Item(0)), (format!("{at}/additionalProperties"), Step::Field("1"))]);
    for keyword in ["properties", "patternProperties"] {
        for name in schema[keyword].as_object().into_iter().flat_map(Map::keys) {
            let step = Step::Field(if keyword == "properties" { name } else { "1" });
            all.push((format!("{at}/{keyword}/{}", name.replace('~', "~0").replace('/', "~1")), step));
        }
    }
    for keyword in ["prefixItems", "allOf", "anyOf", "oneOf"] {
        let step = |index| if keyword == "prefixItems" { Step::Item(index) } else { Step::InPlace };
        all.extend((0..list(&schema[keyword]).count()).map(|index| (format!("{at}/{keyword}/{index}"), step(index))));
    }
    all
}

fn target(schema: &Value) -> Option<&str> {
    schema["$ref"].as_str()?.strip_prefix('#')
}

fn required(schema: &Value) -> impl Iterator<Item = (&str, &Value)> {
    list(&schema["required"]).filter_map(Value::as_str).map(|name| (name, &schema["properties"][name]))
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}
