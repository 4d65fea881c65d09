//! Keeps functions that run side by side from overwriting one another's updates.
//!
//! Each has computed its result from the state at the start of its stage. Writing a field is safe unless the function has read that
//! field, and another has changed it since.

use super::{
    Type,
    json::{self, Json},
    path::Scope,
    value::{Mapping, Value},
};
use serde_json::value::RawValue;
use std::collections::BTreeMap;

/// Fails if one of `values` would lose an update, and removes those that only pass an outdated input through.
///
/// `fields` has built the function's input `sent`, and `scope` has the current state.
pub(super) fn keep_concurrent_updates(
    fields: &Mapping,
    sent: &str,
    scope: Scope<'_>,
    values: &mut BTreeMap<&str, Json>,
) -> Result<(), String> {
    let sent: BTreeMap<String, &RawValue> = serde_json::from_str(sent).unwrap_or_default();
    for field in Vec::from_iter(values.keys().copied()) {
        let inputs = fields.select(|_, input| input.reads(field));
        let was_sent = |name: &String| sent.get(name).copied();
        let is_current = inputs.evaluate(scope).is_ok_and(|now| {
            inputs.0.keys().all(|name| are_equal(now.get(name.as_str()).map(|value| &**value), was_sent(name)))
        });
        if is_current {
            continue;
        }
        let value = &*values[field];
        let read = inputs.0.iter().find(|(_, input)| is_whole_field(input)).map(|(name, _)| was_sent(name));
        if read.is_some_and(|read| are_equal(Some(value), read)) {
            values.remove(field);
        } else if !(is_label(value, read.flatten()) && are_equal(Some(value), scope.state.get(field))) {
            return Err(format!(
                "a function that ran beside this one has changed `state.{field}` too, and one update would be lost; \
                 skip this step with the right result"
            ));
        }
    }
    Ok(())
}

fn is_whole_field(input: &Value) -> bool {
    input.is_copy() && input.paths().iter().all(|path| path.whole_field().is_some())
}

/// Two functions may both set a flag or a status. Equal numbers, dates or lists may be two equal additions, and so may a text that
/// extends the one that was `read`.
fn is_label(value: &RawValue, read: Option<&RawValue>) -> bool {
    let Some(text) = json::string(value) else { return matches!(Type::of(value), None | Some(Type::Boolean)) };
    let extends = |read: String| !read.is_empty() && text.contains(&read);
    !text.contains(|c: char| c.is_ascii_digit()) && !read.and_then(json::string).is_some_and(extends)
}

/// An absent value equals null, and spacing does not count.
fn are_equal(one: Option<&RawValue>, other: Option<&RawValue>) -> bool {
    let [one, other] = [one, other].map(|value| value.map_or("null", RawValue::get));
    let parse = |text| serde_json::from_str::<serde_json::Value>(text).ok();
    one == other || parse(one).is_some_and(|one| Some(one) == parse(other))
}
