//! Strings, numbers, booleans and null: the questions that go to the crate `jsonschema`.

use super::{
    dialect::INTEGER_WIDTHS,
    shape::{Kind, Shape},
};
use chrono::{NaiveDateTime, NaiveTime};
use jsonschema::{
    Draft, ValidationError, Validator,
    canonical::{self, CanonicalSchema, Containment, Satisfiability},
};
use serde_json::{Map, Value, json};
use std::net::IpAddr;

/// What a question costs, in steps of a comparison's budget.
pub const COST: usize = 100;

pub fn validator(schema: &Value) -> Result<Validator, ValidationError<'static>> {
    // a reader that names the width of an integer does not take 1.0
    let widths = INTEGER_WIDTHS.map(|(width, ..)| width);
    let options = widths
        .into_iter()
        .fold(jsonschema::options(), |options, width| options.with_number_format(width, |n| !n.is_f64()));
    options
        .offline()
        .with_draft(Draft::Draft202012)
        // readers parse these strings into types
        .should_validate_formats(true)
        .with_format("partial-date-time", |text: &str| text.parse::<NaiveDateTime>().is_ok())
        .with_format("partial-time", |text: &str| text.parse::<NaiveTime>().is_ok())
        .with_format("ip", |text: &str| text.parse::<IpAddr>().is_ok())
        .build(schema)
}

pub fn matches(pattern: &str, text: &str) -> bool {
    validator(&json!({ "pattern": pattern })).is_ok_and(|pattern| pattern.is_valid(&json!(text)))
}

pub fn canonical(schema: &Value) -> Option<CanonicalSchema> {
    canonical::options()
        .offline()
        .with_draft(Draft::Draft202012)
        .should_validate_formats(true)
        .canonicalize(schema)
        .ok()
}

/// Whether `reader` is proven to accept all that `writer` does.
pub fn covers(reader: &Value, writer: &Value) -> bool {
    canonical(reader)
        .zip(canonical(writer))
        .is_some_and(|(reader, writer)| matches!(reader.covers(&writer), Ok(Containment::Yes)))
}

/// Whether it is proven that no value satisfies both.
pub fn are_disjoint(one: &Value, other: &Value) -> bool {
    is_empty(&json!({ "allOf": [one, other] }))
}

/// Whether it is proven that no value satisfies it.
pub fn is_empty(schema: &Value) -> bool {
    canonical(schema).is_some_and(|schema| schema.satisfiability() == Satisfiability::No)
}

/// Whether the writer has each of the reader's constraints, or a narrower one. Both are results of [`schema`]. This is quicker
/// than [`covers`], which also proves nothing about limits beyond `i64`.
pub fn implies(writer: &Value, reader: &Value) -> bool {
    fn parts(schema: &Value) -> impl Iterator<Item = &Map<String, Value>> {
        schema["allOf"].as_array().into_iter().flatten().filter_map(Value::as_object)
    }
    let is_ordered = |low: &Value, high: &Value| match [low, high].map(|limit| limit.as_number()?.as_i128()) {
        [Some(low), Some(high)] => low <= high,
        _ => low == high || low.as_f64() < high.as_f64(),
    };
    // between integers, `below 5` is `at most 4`
    let is_integer = parts(writer).any(|part| part.get("type").is_some_and(|kind| kind == "integer"));
    let is_adjacent = |keyword: &str, limit: &Value| {
        let (exclusive, step) = match keyword {
            "minimum" => ("exclusiveMinimum", -1),
            "maximum" => ("exclusiveMaximum", 1),
            _ => return false,
        };
        let integer = |value: &Value| value.as_number()?.as_i128();
        let mut own = parts(writer).filter_map(|part| integer(part.get(exclusive)?));
        is_integer && integer(limit).is_some_and(|limit| own.any(|own| (own - limit) * step <= 1))
    };
    let is_implied = |(keyword, limit): (&String, &Value)| {
        is_adjacent(keyword, limit)
            || parts(writer).filter_map(|part| part.get(keyword)).any(|own| match keyword.as_str() {
                "minimum" | "exclusiveMinimum" | "minLength" => is_ordered(limit, own),
                "maximum" | "exclusiveMaximum" | "maxLength" => is_ordered(own, limit),
                "type" => own == limit || own == "integer",
                "if" => false,
                _ => own == limit,
            })
    };
    !has_reference(reader)
        && reader.get("not").is_none()
        && (writer == reader || parts(reader).flatten().all(is_implied))
}

fn has_reference(schema: &Value) -> bool {
    match schema {
        Value::Object(members) => members.contains_key("$ref") || members.values().any(has_reference),
        Value::Array(members) => members.iter().any(has_reference),
        _ => false,
    }
}

/// A scalar shape as a schema of its own. A reference under `not` or `if` leads nowhere in it, so nothing is proven.
pub fn schema(shape: &Shape<'_>) -> Value {
    let own: &[&str] = match shape.kind {
        Kind::String => &["minLength", "maxLength", "pattern", "format"],
        Kind::Number => &["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf"],
        _ => &[],
    };
    let applies =
        |keyword: &str| own.contains(&keyword) || ["const", "enum", "not", "if", "then", "else"].contains(&keyword);
    let parts = shape.parts.iter().map(|part| {
        // of an integer that may also be written as a string
        let is_width = |value: &Value| {
            part.schema.get("type").is_some_and(Value::is_array)
                && INTEGER_WIDTHS.iter().any(|(width, ..)| value == width)
        };
        let keywords = part
            .schema
            .iter()
            .filter(|(keyword, value)| applies(keyword) && !(*keyword == "format" && is_width(value)));
        keywords.map(|(keyword, value)| (keyword.clone(), value.clone())).collect::<Map<_, _>>()
    });
    let kind = json!({ "type": if is_integer(shape) { "integer" } else { shape.kind.name() } });
    let parts = parts.filter(|part| !part.is_empty()).map(Value::Object);
    json!({ "allOf": Vec::from_iter(std::iter::once(kind).chain(parts)) })
}

/// The same, with the lengths to which its formats limit a string.
pub fn with_implied_length(shape: &Shape<'_>) -> Value {
    let lengths = shape.keyword("format").filter_map(|format| match format.as_str()? {
        "uuid" => Some((36, 36)),
        "date" => Some((10, 10)),
        "ipv4" => Some((7, 15)),
        "ipv6" | "ip" => Some((2, 45)),
        "hostname" => Some((1, 255)),
        // a local part of 64 characters, `@` and a host name
        "email" => Some((3, 320)),
        _ => None,
    });
    let limits = lengths.map(|(least, most)| json!({ "minLength": least, "maxLength": most }));
    json!({ "allOf": Vec::from_iter(limits.chain([schema(shape)])) })
}

pub fn is_integer(shape: &Shape<'_>) -> bool {
    let has_fractions =
        |types: &Value| types == "number" || types.as_array().is_some_and(|all| all.contains(&json!("number")));
    shape.kind == Kind::Number && !shape.keyword("type").all(has_fractions)
}

/// Numbers that a reader of floats would round, if the writer has more precision. A plain `number` is taken for a double.
pub fn rounded(writer: &Shape<'_>, reader: &Shape<'_>) -> Vec<Value> {
    let is_single = |shape: &Shape<'_>| shape.keyword("format").any(|format| format == "float");
    if reader.kind != Kind::Number || is_integer(reader) || reader.keyword("type").next().is_none() || is_single(writer)
    {
        return Vec::new();
    }
    let first_inexact: i64 = match is_single(reader) {
        true => (1 << 24) + 1,
        false if is_integer(writer) => (1 << 53) + 1,
        false => return Vec::new(),
    };
    let limits = ["minimum", "exclusiveMinimum", "maximum", "exclusiveMaximum"]
        .into_iter()
        .flat_map(|name| writer.keyword(name));
    let near_limits =
        limits.filter_map(Value::as_f64).flat_map(|limit| [limit + 0.001_234_567_891, limit - 0.001_234_567_891]);
    let fractions = [0.123_456_789_012].into_iter().chain(near_limits).filter(|number| number.fract() != 0.0);
    [json!(first_inexact), json!(-first_inexact)].into_iter().chain(fractions.map(Value::from)).collect()
}

/// Whether neither side states its precision, so that a rounded number may never occur.
pub fn is_precision_unknown(writer: &Shape<'_>, reader: &Shape<'_>) -> bool {
    reader.keyword("format").next().is_none() && writer.keyword("maximum").next().is_none()
}

/// The limits of 128-bit integers cannot be written as JSON numbers, so only their formats tell this.
pub fn overflows(writer: &Shape<'_>, reader: &Shape<'_>) -> bool {
    writer.keyword("format").any(|format| format == "uint128")
        && reader.keyword("format").any(|format| format == "int128")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exclusive_limit_of_integers_implies_the_adjacent_inclusive_one() {
        let schema = |kind: &str, keyword: &str, limit: Value| json!({"allOf": [{"type": kind}, {keyword: limit}]});
        for (kind, exclusive, own, inclusive, limit, is_implied) in [
            ("integer", "exclusiveMaximum", json!(1_u64 << 63), "maximum", i64::MAX, true),
            ("integer", "exclusiveMaximum", json!((1_u64 << 63) + 1), "maximum", i64::MAX, false),
            ("integer", "exclusiveMinimum", json!(-1), "minimum", 0, true),
            ("integer", "exclusiveMinimum", json!(-2), "minimum", 0, false),
            ("number", "exclusiveMaximum", json!(5), "maximum", 4, false),
        ] {
            let (writer, reader) = (schema(kind, exclusive, own), schema(kind, inclusive, limit.into()));
            assert_eq!(implies(&writer, &reader), is_implied, "{writer}");
        }
    }
}
