//! Parses JSON without rounding its numbers.

use serde_json::{Value, from_str, value::RawValue};
use std::collections::BTreeMap;

/// A number with so many characters may not fit a float.
const LONG: usize = 16;

/// Long numbers become strings, also in JSON within a string.
pub(crate) fn parse(json: &[u8]) -> Option<Value> {
    // this also limits the depth
    let value: Value = serde_json::from_slice(json).ok()?;
    let has_long = json.split(|byte| !matches!(byte, b'0'..=b'9' | b'.')).any(|digits| digits.len() >= LONG);
    if has_long { exact(std::str::from_utf8(json).ok()?.trim()) } else { Some(value) }
}

fn exact(json: &str) -> Option<Value> {
    match json.bytes().next()? {
        b'[' => from_str::<Vec<&RawValue>>(json).ok()?.into_iter().map(|item| exact(item.get())).collect(),
        b'{' => {
            let members: BTreeMap<String, &RawValue> = from_str(json).ok()?;
            members.into_iter().map(|(name, member)| exact(member.get()).map(|value| (name, value))).collect()
        }
        b'"' => {
            let text: String = from_str(json).ok()?;
            let inner = parse(text.as_bytes()).filter(|inner| inner.is_object() || inner.is_array());
            Some(Value::String(inner.map_or(text, |inner| inner.to_string())))
        }
        _ if json.len() < LONG || json.contains(['e', 'E']) => from_str(json).ok(),
        _ if json.contains('.') => Some(json.trim_end_matches('0').trim_end_matches('.').into()),
        _ => Some(json.into()),
    }
}
