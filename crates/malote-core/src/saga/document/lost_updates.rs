//! Keeps functions that run side by side from overwriting one another's updates.
//!
//! Suppose that an order adds shipping and tax in parallel. Both functions get a total of 100. One returns 105, and the
//! other 120. Storing both replies would lose the shipping, so the second fails, and the saga becomes stuck for an
//! operator.
//!
//! Writing a field is safe unless the function has read that field, and another has changed it since. Even then, two
//! cases lose nothing: the function has returned its input unchanged, or both have set the same flag or status.
//! Functions that declare what they read also get the stricter check of `stale_reads.rs`.

use super::{
    Type,
    json::{self, Json},
    path::Scope,
    value::{Mapping, Value},
};
use crate::saga::machine::faults::CONFLICT;
use serde_json::value::RawValue;
use std::collections::BTreeMap;

/// The input that a function got, beside the current state.
pub(super) struct Inputs<'a> {
    /// It built `sent` from the state at that time.
    mapping: &'a Mapping,
    sent: BTreeMap<String, &'a RawValue>,
    scope: Scope<'a>,
}

impl<'a> Inputs<'a> {
    pub fn new(mapping: &'a Mapping, sent: &'a str, scope: Scope<'a>) -> Self {
        Self { mapping, sent: serde_json::from_str(sent).unwrap_or_default(), scope }
    }

    /// Whether the function has read a field, and would get another value now.
    pub fn is_stale(&self, field: &str) -> bool {
        let inputs = self.mapping.select(|_, input| input.reads(field));
        let Ok(current) = inputs.evaluate(self.scope) else { return true };
        let is_same =
            |name: &String| are_equal(current.get(name.as_str()).map(|value| &**value), self.sent.get(name).copied());
        !inputs.0.keys().all(is_same)
    }

    /// Whether a result differs from the value that the field had for the function, or else has now.
    pub fn is_change(&self, field: &str, result: &RawValue) -> bool {
        !are_equal(Some(result), self.earlier(field).or_else(|| self.scope.state.get(field)))
    }

    /// Whether a result differs from the value that the field has now.
    pub fn replaces(&self, field: &str, result: &RawValue) -> bool {
        !are_equal(Some(result), self.scope.state.get(field))
    }

    /// A field's earlier value, which is known only if the function got all of it.
    pub fn earlier(&self, field: &str) -> Option<&RawValue> {
        let (name, _) = self.mapping.0.iter().find(|(_, input)| input.reads(field) && is_whole_field(input))?;
        Some(self.sent.get(name).copied().unwrap_or(RawValue::NULL))
    }
}

/// Fails if one of `values` would lose an update, and removes those that only pass an outdated input through.
///
/// `values` are the function's results, by the field of the state that each would set. The reply of a command to another service is
/// judged too, but only for the fields that `is_shared` with a function or a wait.
pub(super) fn keep_concurrent_updates(
    inputs: &Inputs<'_>,
    values: &mut BTreeMap<&str, Json>,
    is_shared: impl Fn(&str) -> bool,
) -> Result<(), String> {
    for field in Vec::from_iter(values.keys().copied().filter(|field| is_shared(field))) {
        match judge(field, &values[field], inputs) {
            Write::Safe => {}
            Write::OutdatedCopy => {
                values.remove(field);
            }
            Write::LosesUpdate => {
                return Err(format!(
                    "{CONFLICT}`state.{field}` too, and one update would be \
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

fn judge(field: &str, result: &RawValue, inputs: &Inputs<'_>) -> Write {
    if !inputs.is_stale(field) {
        return Write::Safe;
    }
    let earlier = inputs.earlier(field);
    if earlier.is_some() && are_equal(Some(result), earlier) {
        return Write::OutdatedCopy;
    }
    if is_label(result, earlier) && are_equal(Some(result), inputs.scope.state.get(field)) {
        return Write::Safe;
    }
    Write::LosesUpdate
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
pub(super) fn are_equal(one: Option<&RawValue>, other: Option<&RawValue>) -> bool {
    let [one, other] = [one, other].map(|value| value.map_or("null", RawValue::get));
    let parse = |text| serde_json::from_str::<serde_json::Value>(text).ok();
    one == other || parse(one).is_some_and(|one| Some(one) == parse(other))
}
