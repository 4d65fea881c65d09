//! Derives an event's schemas if its type implements `JsonSchema`. [`schemas!`](crate::schemas) expands to a call of
//! `Probe::schema`, which resolves to the inherent method where that applies, and otherwise to the trait's.

use serde_json::Value;
use std::marker::PhantomData;

/// serde may write less than it reads: defaults, skipped fields and separate names differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// What serialization produces.
    Write,
    /// What deserialization accepts.
    Read,
}

/// Stands for the type `T`.
pub struct Probe<T>(pub PhantomData<T>);

/// The fallback for types without a schema.
pub trait WithoutSchema {
    /// Returns `None`.
    fn schema(&self, _: Direction) -> Option<Value> {
        None
    }
}

impl<T> WithoutSchema for Probe<T> {}

#[cfg(feature = "schemars")]
impl<T: schemars::JsonSchema + serde::de::DeserializeOwned> Probe<T> {
    /// Returns the type's schema.
    pub fn schema(&self, direction: Direction) -> Option<Value> {
        use schemars::{Schema, generate::SchemaSettings, transform::RecursiveTransform};

        // without `properties`, a struct that has no fields would look like a map
        let declare_no_fields = RecursiveTransform(|schema: &mut Schema| {
            let keywords = ["properties", "additionalProperties", "patternProperties", "oneOf", "anyOf", "$ref"];
            if schema.get("type").is_some_and(|kind| kind == "object")
                && keywords.iter().all(|it| schema.get(*it).is_none())
            {
                schema.insert("properties".into(), Value::Object(Default::default()));
            }
        });
        let settings = SchemaSettings::draft2020_12().with_transform(declare_no_fields);
        let settings = match direction {
            Direction::Write => settings.for_serialize(),
            Direction::Read => settings.for_deserialize().with_transform(RecursiveTransform(forbid_content)),
        };
        let mut schema = settings.into_generator().into_root_schema_for::<T>().into();
        if direction == Direction::Read {
            super::adjacent_tags::mark(&mut schema, &|payload| {
                // a hand-written deserializer may panic on a placeholder
                let error = std::panic::catch_unwind(|| T::deserialize(payload).err().map(|error| error.to_string()));
                error.unwrap_or_else(|_| Some(String::new()))
            });
        }
        Some(schema)
    }
}

/// In an adjacently tagged enum, serde rejects content for a unit variant, and schemars does not say so. An internally
/// tagged enum whose variants all have the same single field looks alike; the check is then stricter than serde.
#[cfg(feature = "schemars")]
fn forbid_content(schema: &mut schemars::Schema) {
    let Some(Value::Array(variants)) = schema.get_mut("oneOf") else { return };
    let fields = |variant: &Value| Some(variant.get("properties")?.as_object()?.clone());
    let Some(fields) = variants.iter().map(fields).collect::<Option<Vec<_>>>() else { return };
    let untagged = fields.iter().flatten().filter(|(_, field)| field.get("const").is_none());
    let names: std::collections::BTreeSet<_> = untagged.map(|(name, _)| name).collect();
    let (Some(content), 1) = (names.first(), names.len()) else { return };
    for variant in variants.iter_mut().filter(|variant| variant.get("$ref").is_none()) {
        if variant["properties"].get(content).is_none() {
            variant["properties"][content] = serde_json::json!({ "type": "null" });
        }
    }
}
