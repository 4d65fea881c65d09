//! Keeps functions that run side by side from overwriting one another's updates.
//!
//! Suppose that an order adds shipping and tax in parallel. Both functions get a total of 100. One returns 105, and the
//! other 120. Storing both replies would lose the shipping, so the second fails, and the saga becomes stuck for an
//! operator.
//!
//! Writing a field is safe unless the function has read that field, and another has changed it since. Even then, two
//! cases lose nothing: the function has returned its input unchanged, or both have set the same flag or status.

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
/// `values` are the function's results, by the field of the state that each would set. `sent` is the input that the
/// function got, which `input_mapping` built from the state at that time. `scope` has the current state.
pub(super) fn keep_concurrent_updates(
    input_mapping: &Mapping,
    sent: &str,
    scope: Scope<'_>,
    values: &mut BTreeMap<&str, Json>,
) -> Result<(), String> {
    let sent: BTreeMap<String, &RawValue> = serde_json::from_str(sent).unwrap_or_default();
    for field in Vec::from_iter(values.keys().copied()) {
        match judge(field, &values[field], input_mapping, &sent, scope) {
            Write::Safe => {}
            Write::OutdatedCopy => {
                values.remove(field);
            }
            Write::LosesUpdate => {
                return Err(format!(
                    "a function that ran beside this one has changed `state.{field}` too, and one update would be \
                     lost; skip this step with the right result"
                ));
            }
        }
    }
    Ok(())
}

/// What storing a function's result in a field would do.
enum Write {
    Safe,
    /// The function has only returned its input, so the other function's value must stay.
    OutdatedCopy,
    LosesUpdate,
}

fn judge(
    field: &str,
    result: &RawValue,
    input_mapping: &Mapping,
    sent: &BTreeMap<String, &RawValue>,
    scope: Scope<'_>,
) -> Write {
    let inputs = input_mapping.select(|_, input| input.reads(field));
    if are_current(&inputs, sent, scope) {
        return Write::Safe;
    }
    // the field's earlier value is known only if the function got all of it
    let whole_input = inputs.0.iter().find(|(_, input)| is_whole_field(input));
    let earlier = whole_input.and_then(|(name, _)| sent.get(name).copied());
    if whole_input.is_some() && are_equal(Some(result), earlier) {
        return Write::OutdatedCopy;
    }
    let current = scope.state.get(field);
    if is_label(result, earlier) && are_equal(Some(result), current) {
        return Write::Safe;
    }
    Write::LosesUpdate
}

/// Whether these inputs, built from the current state, would be what the function got.
fn are_current(inputs: &Mapping, sent: &BTreeMap<String, &RawValue>, scope: Scope<'_>) -> bool {
    let Ok(current) = inputs.evaluate(scope) else { return false };
    inputs.0.keys().all(|name| are_equal(current.get(name.as_str()).map(|value| &**value), sent.get(name).copied()))
}

fn is_whole_field(input: &Value) -> bool {
    input.is_copy() && input.paths().iter().all(|path| path.whole_field().is_some())
}

/// Whether a value looks like a flag or a status, which two functions may both set without loss: null, a boolean, or a
/// text without digits. Other equal results may hide an update: if both add 5 to 100, both return 105. The same holds
/// for a text that extends the field's `earlier` one.
fn is_label(value: &RawValue, earlier: Option<&RawValue>) -> bool {
    let Some(text) = json::string(value) else { return matches!(Type::of(value), None | Some(Type::Boolean)) };
    if text.contains(|c: char| c.is_ascii_digit()) {
        return false;
    }
    let earlier_text = earlier.and_then(json::string).unwrap_or_default();
    let extends_earlier = !earlier_text.is_empty() && text.contains(&earlier_text);
    !extends_earlier
}

/// An absent value equals null, and spacing does not count.
fn are_equal(one: Option<&RawValue>, other: Option<&RawValue>) -> bool {
    let [one, other] = [one, other].map(|value| value.map_or("null", RawValue::get));
    let parse = |text| serde_json::from_str::<serde_json::Value>(text).ok();
    one == other || parse(one).is_some_and(|one| Some(one) == parse(other))
}
