//! Rewrites a schema in draft 2020-12, and spells out what its generator leaves to conventions.

use super::{
    bundle::{Document, bundle},
    inheritance::{EXACT, Hierarchy, tag_values},
    keywords::{self, Object, each_subschema},
    refs,
    shape::Role,
};
use serde_json::{Value, json};
use std::collections::HashMap;
use url::Url;

/// How many schemas a document may contain.
const MAX_SCHEMAS: usize = 50_000;

/// Generators give the width of an integer only as its format.
pub const INTEGER_WIDTHS: [(&str, i64, u64); 10] = [
    ("int8", i8::MIN as i64, i8::MAX as u64),
    ("int16", i16::MIN as i64, i16::MAX as u64),
    ("int32", i32::MIN as i64, i32::MAX as u64),
    ("int64", i64::MIN, i64::MAX as u64),
    ("int", i64::MIN, i64::MAX as u64),
    ("uint8", 0, u8::MAX as u64),
    ("uint16", 0, u16::MAX as u64),
    ("uint32", 0, u32::MAX as u64),
    ("uint64", 0, u64::MAX),
    ("uint", 0, u64::MAX),
];

/// The payload's schema and all that it refers to, as numbered definitions without annotations.
pub struct Definitions {
    schemas: Object,
    /// The JSON pointer of each in the original document, and whether it is the union of that schema's children.
    origins: Vec<(String, bool)>,
    /// The keywords that describe the payload but are not compared, by JSON pointer.
    pub ignored: Object,
}

impl Definitions {
    pub fn of(document: &Value) -> Result<Self, String> {
        check_is_schema(document)?;
        let location = Url::parse("file:///").map_err(|error| error.to_string())?;
        let document = bundle::<String>(Document { location, content: document.clone() }, None, &mut |_| Ok(None))?;
        if let Some(reference) = document["$ref"].as_str() {
            document.pointer(&refs::pointer(&document, reference)?).map(check_is_schema).transpose()?;
        }
        let hierarchy = Hierarchy::of(&document);
        let entry = (String::new(), hierarchy.is_parent(""));
        let mut all = Self { schemas: Object::new(), origins: vec![entry.clone()], ignored: Object::new() };
        let (mut numbers, mut count) = (HashMap::from([(entry, 0)]), 0);
        while let Some((origin, is_union)) = all.origins.get(all.schemas.len()) {
            let mut definition = if *is_union {
                hierarchy.union(origin)?
            } else {
                let mut own = document.pointer(origin).cloned().unwrap_or_default();
                keywords::strip(&mut own, refs::enclosing_draft(&document, origin), origin, &mut all.ignored);
                hierarchy.prepare(origin, &mut own);
                own
            };
            let mut error = None;
            each_subschema(&mut definition, &mut |_, schema| {
                count += 1;
                // while references still have the names that its mapping uses
                require_discriminator(schema);
                error = error.take().or_else(|| all.link(schema, &document, &hierarchy, &mut numbers).err());
            });
            error.map_or(Ok(()), Err)?;
            if count > MAX_SCHEMAS {
                return Err(format!("it contains at least {count} schemas; the limit is {MAX_SCHEMAS}"));
            }
            all.schemas.insert(all.schemas.len().to_string(), definition);
        }
        Ok(all)
    }

    /// Points a schema's reference to a numbered definition.
    fn link(
        &mut self,
        schema: &mut Object,
        document: &Value,
        hierarchy: &Hierarchy<'_>,
        numbers: &mut HashMap<(String, bool), usize>,
    ) -> Result<(), String> {
        if let Some(keyword) = ["$dynamicRef", "$recursiveRef"].into_iter().find(|name| schema.contains_key(*name)) {
            return Err(format!("{keyword} is not supported; use $ref"));
        }
        let is_exact = schema.remove(EXACT).is_some();
        let Some(Value::String(reference)) = schema.get_mut("$ref") else { return Ok(()) };
        let pointer = refs::pointer(document, reference)?;
        let is_union = !is_exact && hierarchy.is_parent(&pointer);
        let number = numbers.entry((pointer, is_union)).or_insert_with_key(|origin| {
            self.origins.push(origin.clone());
            self.origins.len() - 1
        });
        *reference = format!("#/$defs/{number}");
        Ok(())
    }

    pub fn normalized(&self, role: Role) -> Result<Value, String> {
        let mut root = json!({ "$ref": "#/$defs/0", "$defs": self.schemas });
        each_subschema(&mut root, &mut |_, schema| {
            upgrade_draft(schema);
            upgrade_nullable(schema);
            expand_format(schema);
            if role == Role::Reader {
                accept_aliases(schema);
                accept_other_variants(schema);
            }
        });
        keywords::simplify(&mut root);
        refs::check(&root)?;
        Ok(root)
    }

    /// Translates a JSON pointer of the normalized document to one of the original.
    pub fn original(&self, pointer: &str) -> Option<String> {
        let within = pointer.strip_prefix("/$defs/")?;
        let (number, rest) = within.split_at(within.find('/').unwrap_or(within.len()));
        Some(self.origins.get(number.parse::<usize>().ok()?)?.0.clone() + rest)
    }
}

/// Any JSON object is formally a schema that accepts everything, so a wrong file would pass every check.
fn check_is_schema(document: &Value) -> Result<(), String> {
    const TYPED: [&str; 12] =
        ["type", "$ref", "properties", "required", "enum", "const", "allOf", "anyOf", "oneOf", "not", "if", "items"];
    const ANNOTATIONS: [&str; 11] = [
        "$schema",
        "$id",
        "$comment",
        "title",
        "description",
        "default",
        "example",
        "examples",
        "deprecated",
        "readOnly",
        "writeOnly",
    ];
    let is_annotation = |keyword: &String| ANNOTATIONS.contains(&keyword.as_str()) || keyword.starts_with("x-");
    match document {
        Value::Bool(_) => Ok(()),
        Value::Object(keywords) if TYPED.iter().any(|keyword| keywords.contains_key(*keyword)) => Ok(()),
        Value::Object(keywords) if keywords.keys().all(is_annotation) => Ok(()),
        Value::Object(_) => Err(
            "not a payload's schema: it has no `type`, `properties` or `$ref`; FILE#/POINTER selects one within a file"
                .into(),
        ),
        _ => Err("not a JSON Schema: expected an object".into()),
    }
}

/// Adds a condition.
fn also(schema: &mut Object, condition: Value) {
    if let Value::Array(all) = schema.entry("allOf").or_insert_with(|| json!([])) {
        all.push(condition);
    }
}

fn upgrade_draft(schema: &mut Object) {
    let rest = schema.remove("additionalItems");
    if schema.get("items").is_some_and(Value::is_array) {
        let prefix = schema.remove("items");
        schema.extend(prefix.map(|prefix| ("prefixItems".to_owned(), prefix)));
        schema.extend(rest.map(|rest| ("items".to_owned(), rest)));
    }
    for (exclusive, inclusive) in [("exclusiveMinimum", "minimum"), ("exclusiveMaximum", "maximum")] {
        if let Some(&Value::Bool(is_exclusive)) = schema.get(exclusive) {
            schema.remove(exclusive);
            if is_exclusive && let Some(bound) = schema.remove(inclusive) {
                schema.insert(exclusive.to_owned(), bound);
            }
        }
    }
    if let Some(Value::Object(dependencies)) = schema.remove("dependencies") {
        for (name, dependency) in dependencies {
            let keyword = if dependency.is_array() { "dependentRequired" } else { "dependentSchemas" };
            if let Value::Object(all) = schema.entry(keyword).or_insert_with(|| json!({})) {
                all.insert(name, dependency);
            }
        }
    }
}

/// OpenAPI's discriminator must be present, and has the values that its mapping gives to each variant.
fn require_discriminator(schema: &mut Object) {
    let Some(discriminator) = schema.remove("discriminator") else { return };
    let Some(tag) = discriminator["propertyName"].as_str() else { return };
    let union = if schema.contains_key("oneOf") { "oneOf" } else { "anyOf" };
    let Some(Value::Array(variants)) = schema.get_mut(union) else { return };
    let name = |reference: &Value| Some(reference.as_str()?.rsplit('/').next()?.to_owned());
    let mut tags = HashMap::<_, Vec<_>>::new();
    for (key, target) in discriminator["mapping"].as_object().into_iter().flatten() {
        tags.entry(name(target)).or_default().extend(tag_values(key));
    }
    for variant in variants.iter_mut().filter_map(Value::as_object_mut) {
        let tags = variant.get("$ref").and_then(|reference| tags.get(&Some(name(reference)?)));
        let field = tags.map_or(json!(true), |tags| json!({ "enum": tags }));
        if variant.get("type").is_none_or(|kind| kind != "null") {
            also(variant, json!({ "properties": { tag: field }, "required": [tag] }));
        }
    }
    // the tag selects the variant, so their other fields may overlap
    if !schema.contains_key("anyOf") {
        let variants = schema.remove("oneOf");
        schema.extend(variants.map(|variants| ("anyOf".to_owned(), variants)));
    }
}

fn upgrade_nullable(schema: &mut Object) {
    if ![schema.remove("nullable"), schema.remove("x-nullable")].contains(&Some(Value::Bool(true))) {
        return;
    }
    if let Some(single @ Value::String(_)) = schema.get_mut("type")
        && single != "null"
    {
        *single = json!([single, "null"]);
    }
    if let Some(Value::Array(values)) = schema.get_mut("enum")
        && !values.contains(&Value::Null)
    {
        values.push(Value::Null);
    }
    let moved = ["$ref", "allOf", "anyOf", "oneOf"].into_iter().filter_map(|keyword| schema.remove_entry(keyword));
    let moved: Object = moved.collect();
    if !moved.is_empty() {
        schema.insert("anyOf".to_owned(), json!([moved, { "type": "null" }]));
    }
}

/// Adds what a format implies.
fn expand_format(schema: &mut Object) {
    let format = schema.get("format").and_then(Value::as_str).unwrap_or_default();
    let implied = match format {
        "uuid1" | "uuid3" | "uuid4" | "uuid5" | "uuid6" | "uuid7" | "uuid8" => json!({ "format": "uuid" }),
        "guid" => return drop(schema.insert("format".to_owned(), json!("uuid"))),
        // hints for user interfaces
        "password" | "binary" => return drop(schema.remove("format")),
        _ => match INTEGER_WIDTHS.into_iter().find(|(width, ..)| *width == format) {
            Some((_, minimum, maximum)) => json!({ "minimum": minimum, "maximum": maximum }),
            None => return,
        },
    };
    also(schema, implied);
}

/// `x-aliases` on a field stands for `#[serde(alias)]`: the reader takes at most one of the names.
fn accept_aliases(schema: &mut Object) {
    let Some(Value::Object(fields)) = schema.get_mut("properties") else { return };
    let aliased = fields.iter_mut().filter_map(|(name, field)| {
        let aliases = match field.as_object_mut()?.remove("x-aliases")? {
            Value::Array(aliases) => aliases,
            alias => vec![alias],
        };
        let aliases = aliases.into_iter().filter_map(|alias| alias.as_str().map(str::to_owned));
        Some(([name.clone()].into_iter().chain(aliases).collect::<Vec<_>>(), field.clone()))
    });
    for (names, field) in aliased.collect::<Vec<_>>() {
        let mut is_required = false;
        if let Some(Value::Array(required)) = schema.get_mut("required") {
            is_required = required.iter().any(|name| *name == names[0]);
            required.retain(|name| *name != names[0]);
        }
        for name in &names[1..] {
            schema["properties"][name] = field.clone();
        }
        let only = |name: &String| {
            let others = names.iter().filter(|other| *other != name).map(|other| (other.clone(), json!(false)));
            json!({ "properties": others.collect::<Object>(), "required": Vec::from_iter(is_required.then_some(name)) })
        };
        also(schema, json!({ "anyOf": names.iter().map(only).collect::<Vec<_>>() }));
    }
}

/// `x-other` on a variant stands for `#[serde(other)]`: it takes every name that no other variant has.
fn accept_other_variants(schema: &mut Object) {
    let Some(Value::Array(variants)) = schema.get_mut("oneOf") else { return };
    let Some(other) = variants.iter().position(|variant| variant["x-other"] == true) else { return };
    let mut fields = variants[other].get("properties").and_then(Value::as_object).into_iter().flatten();
    let tag = fields.find(|(_, field)| field.get("const").is_some()).map(|(name, _)| name.clone());
    let name_in = |variant: &Value| tag.as_ref().map_or(variant, |tag| &variant["properties"][tag]).clone();
    let known = variants.iter().enumerate().filter(|(index, _)| *index != other).flat_map(|(_, variant)| {
        let name = name_in(variant);
        // a variant with data has its name as its only field
        let listed = ["enum", "required"].into_iter().filter_map(|keyword| name[keyword].as_array()).flatten();
        name.get("const").into_iter().chain(listed).cloned().collect::<Vec<_>>()
    });
    let known: Vec<_> = known.collect();
    let any_other = json!({ "type": "string", "not": { "enum": known }, "x-known": known });
    match &tag {
        Some(tag) => variants[other]["properties"][tag] = any_other,
        None => variants[other] = any_other,
    }
}
