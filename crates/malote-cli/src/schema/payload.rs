//! Why a reader rejects a stored payload. Payloads are private, so the answer has only names from the schema.

use super::Prepared;
use jsonschema::{ValidationError, error::ValidationErrorKind as Kind, paths::LocationSegment};
use serde_json::Value;

/// How many errors the validator may have to collect for an explanation.
const MAX_ERRORS: usize = 100_000;

pub fn rejection(reader: &Prepared, payload: &Value) -> Option<(String, String)> {
    if reader.validator.is_valid(payload) {
        return None;
    }
    // it keeps the errors of every variant at every level
    let is_affordable = widest_union(&reader.root).saturating_pow(depth(payload)) <= MAX_ERRORS;
    let error = is_affordable.then(|| reader.validator.validate(payload).err()).flatten();
    Some(
        error.map_or_else(
            || (String::new(), "does not fit the schema".to_owned()),
            |error| explained(&reader.root, &error),
        ),
    )
}

fn members(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten().chain(value.as_object().into_iter().flat_map(|members| members.values()))
}

fn depth(payload: &Value) -> u32 {
    members(payload).map(|member| 1 + depth(member)).max().unwrap_or(0)
}

/// The most variants of one union that may have members.
fn widest_union(schema: &Value) -> usize {
    let unions = ["anyOf", "oneOf"].into_iter().filter_map(|keyword| schema.get(keyword));
    let is_scalar = |variant: &&Value| variant["type"].as_str().is_some_and(|kind| kind != "object" && kind != "array");
    let widths = unions.map(|variants| members(variants).filter(|variant| !is_scalar(variant)).count());
    widths.chain(members(schema).map(widest_union)).fold(1, usize::max)
}

fn explained(root: &Value, error: &ValidationError<'_>) -> (String, String) {
    if let Kind::AnyOf { context } | Kind::OneOfNotValid { context } = error.kind() {
        // an optional value is a union with null; its error is that of the other variant
        let is_other_type = |inner: &ValidationError<'_>| {
            matches!(inner.kind(), Kind::Type { .. })
                && inner.instance_path().as_str() == error.instance_path().as_str()
        };
        let mut near = context.iter().filter(|errors| !errors.iter().any(is_other_type));
        if let (Some([first, ..]), None) = (near.next().map(Vec::as_slice), near.next()) {
            return explained(root, first);
        }
    }
    let mut names: Vec<_> = error.instance_path().into_iter().collect();
    let why = match error.kind() {
        Kind::Required { property } => {
            names.extend(property.as_str().map(LocationSegment::from));
            "is missing".to_owned()
        }
        Kind::AdditionalProperties { .. } | Kind::UnevaluatedProperties { .. } => "has an unknown field".to_owned(),
        Kind::Type { .. } => "has another type".to_owned(),
        Kind::Enum { .. } | Kind::Constant { .. } => "has an unknown value".to_owned(),
        Kind::AnyOf { .. } | Kind::OneOfNotValid { .. } => "fits none of the variants".to_owned(),
        Kind::Format { format } => format!("is not in the format {format:?}"),
        Kind::Minimum { .. } | Kind::Maximum { .. } => "is out of range".to_owned(),
        other => format!("does not satisfy `{}`", other.keyword()),
    };
    let field = names.into_iter().fold(String::new(), |path, segment| {
        let dot = if path.is_empty() { "" } else { "." };
        match segment {
            LocationSegment::Property(name) if is_declared(root, &name) => format!("{path}{dot}{name}"),
            // the key of a map is data
            LocationSegment::Property(_) => format!("{path}{dot}*"),
            LocationSegment::Index(_) => format!("{path}[]"),
        }
    });
    (field, why)
}

/// Whether the schema has a field of this name.
fn is_declared(schema: &Value, name: &str) -> bool {
    schema["properties"].get(name).is_some()
        || members(&schema["required"]).any(|required| required == name)
        || members(schema).any(|inner| is_declared(inner, name))
}
