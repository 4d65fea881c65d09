//! Decodes structured mode, in which the whole event is one JSON object. Its data is kept byte for byte.

use super::{Malformed, attributes::RecordAttributes, header, media_type};
use crate::event::{Envelope, RawRecord, parse_json};
use bytes::Bytes;
use serde_json::value::RawValue;
use std::{borrow::Cow, collections::BTreeMap};

/// The members of the object, each as it is written.
pub(super) type RawMembers<'r> = BTreeMap<String, &'r RawValue>;

pub(super) fn members(record: &RawRecord) -> Result<RawMembers<'_>, Malformed> {
    let payload = record.payload.as_ref().ok_or(Malformed::Missing("the payload"))?;
    parse_json(payload).map_err(Malformed::Structured)
}

pub(super) fn read(topic: &str, record: &RawRecord, mut members: RawMembers<'_>) -> Result<Envelope, Malformed> {
    let mut data = |name| members.remove(name);
    let (plain, encoded) = (data("data"), data("data_base64").filter(|value| !is_null(value)));
    let list = members.into_iter().filter(|(name, _)| name != "specversion");
    let list = list.filter_map(|(name, value)| Some((name.to_ascii_lowercase().into(), attribute(value)?)));
    let mut attributes = RecordAttributes::new(list.collect(), false);
    // Python's library has the type of the data in the header, where that of the whole event should be
    let in_header = || header(record, "content-type").and_then(|text| String::from_utf8(text.to_vec()).ok());
    let of_data = |text: &String| !text.is_empty() && !media_type(text).starts_with("application/cloudevents");
    let content_type = attributes.text("datacontenttype").or_else(|| in_header().filter(of_data));
    let payload = match (plain, encoded) {
        (Some(plain), Some(_)) if !is_null(plain) => {
            return Err(Malformed::Structured("it has both data and data_base64".into()));
        }
        (_, Some(encoded)) => binary(encoded)?,
        // as version 0.3 has it
        (Some(plain), None)
            if attributes.text("datacontentencoding").is_some_and(|how| how.eq_ignore_ascii_case("base64")) =>
        {
            binary(plain)?
        }
        (Some(plain), None) => data_bytes(plain, content_type.as_deref()),
        (None, None) => Bytes::new(),
    };
    let default_type = if encoded.is_some() { "application/octet-stream" } else { "application/json" };
    attributes.envelope(topic, record, content_type.unwrap_or_else(|| default_type.into()), payload)
}

fn is_null(value: &RawValue) -> bool {
    value.get() == "null"
}

/// The text of a JSON string.
fn string(value: &RawValue) -> Option<String> {
    serde_json::from_str(value.get()).ok()
}

/// An attribute's value as text: numbers and booleans as they are written. Null is none.
fn attribute(value: &RawValue) -> Option<Cow<'_, [u8]>> {
    (!is_null(value)).then(|| match string(value) {
        Some(text) => text.into_bytes().into(),
        None => value.get().as_bytes().into(),
    })
}

/// The bytes of `data`: a string's content if the media type is not JSON, and otherwise the JSON text.
fn data_bytes(data: &RawValue, content_type: Option<&str>) -> Bytes {
    let as_it_is = || Bytes::copy_from_slice(data.get().as_bytes());
    match content_type.is_none_or(is_json) {
        true => as_it_is(),
        false if is_null(data) => Bytes::new(),
        false => string(data).map_or_else(as_it_is, Bytes::from),
    }
}

/// Whether a media type is JSON.
pub fn is_json(content_type: &str) -> bool {
    let media_type = media_type(content_type);
    media_type.ends_with("/json") || media_type.ends_with("+json")
}

fn binary(data: &RawValue) -> Result<Bytes, Malformed> {
    let wrong = || Malformed::Structured("its binary data are not Base64".into());
    string(data).and_then(|text| base64(&text)).ok_or_else(wrong)
}

/// Base64 in either alphabet, with its padding or without.
fn base64(text: &str) -> Option<Bytes> {
    let (mut bytes, mut bits, mut count) = (Vec::with_capacity(text.len() / 4 * 3 + 3), 0_u32, 0);
    for digit in text.trim_end().trim_end_matches('=').bytes().filter(|byte| !byte.is_ascii_whitespace()) {
        let value = match digit {
            b'A'..=b'Z' => digit - b'A',
            b'a'..=b'z' => digit - b'a' + 26,
            b'0'..=b'9' => digit - b'0' + 52,
            b'+' | b'-' => 62,
            b'/' | b'_' => 63,
            _ => return None,
        };
        (bits, count) = (bits << 6 | u32::from(value), count + 6);
        if count >= 8 {
            count -= 8;
            bytes.push((bits >> count) as u8);
        }
    }
    (count < 6).then(|| bytes.into())
}
