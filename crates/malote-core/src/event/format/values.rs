//! Reads types, IDs, keys and payloads as other programs write them.

use super::Location;
use crate::event::{RawRecord, parse_json, wire};
use bytes::Bytes;
use serde_json::value::RawValue;
use std::collections::BTreeMap;

type Members<'j> = BTreeMap<String, &'j RawValue>;

impl Location {
    /// The text at this location; `None` if that is missing or blank, or is a field that is neither a string nor a number.
    pub(super) fn read(&self, record: &RawRecord, payload: &[u8]) -> Option<String> {
        match self {
            // some serializers write each header as JSON
            Self::Header(name) => wire::key_text(&without_envelope(wire::header(record, name)?)),
            Self::Field(path) => field(payload, path),
        }
    }
}

pub(super) fn field(payload: &[u8], path: &str) -> Option<String> {
    let mut value: &RawValue = parse_json(payload).ok()?;
    for name in path.split('.') {
        value = serde_json::from_str::<Members<'_>>(value.get()).ok()?.remove(name)?;
    }
    // as it is written, so that no long number is rounded
    let is_number = value.get().starts_with(|first: char| first == '-' || first.is_ascii_digit());
    let text = if is_number { value.get().to_owned() } else { serde_json::from_str(value.get()).ok()? };
    wire::key_text(text.as_bytes())
}

/// Undoes Kafka Connect's JSON converter. That wraps a value as `{"schema": …, "payload": …}` unless its schemas are turned off, and
/// writes the JSON of an outbox row as a string. Any other bytes stay as they are.
pub(super) fn without_envelope(bytes: &[u8]) -> Bytes {
    let json = match envelope_payload(bytes) {
        Some("null") => return Bytes::new(),
        Some(payload) => payload.as_bytes(),
        None => bytes,
    };
    serde_json::from_slice::<String>(json).map_or_else(|_| Bytes::copy_from_slice(json), Bytes::from)
}

pub(super) fn envelope_payload(bytes: &[u8]) -> Option<&str> {
    let mut members: Members<'_> = serde_json::from_slice(bytes).ok()?;
    let (schema, payload) = (members.remove("schema")?, members.remove("payload")?);
    // an application's own field of that name is more likely to hold a name or a version
    let is_schema = schema.get() == "null" || schema.get().starts_with('{');
    (is_schema && members.is_empty()).then(|| payload.get())
}
