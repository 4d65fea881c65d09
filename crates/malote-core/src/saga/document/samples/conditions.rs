//! Chooses the values in a sample that make a saga's conditions true, or false.
//!
//! Suppose that an order asks for approval if `state.total > 100`. One simulated order must take that step, and another
//! must leave it out. So one sample gets the total 1e30, and the other 100. Throughout, `result` is what every
//! comparison should give in the sample. This is a best effort: if two comparisons contradict each other, the first wins.

use super::{
    location::Location,
    requirements::{Requirement, Requirements},
};
use crate::saga::document::{
    Type,
    condition::{Comparison, Condition, Operand, Ordered, Test},
    json,
    model::{Model, Step},
};
use serde_json::value::RawValue;
use std::collections::BTreeMap;

impl Requirements {
    pub(super) fn add_comparison(&mut self, Comparison { path, test }: &Comparison, result: bool) {
        let location = Location::in_state(path);
        let kind = self.at(&location).kind;
        self.add(location, Requirement { kind, value: value_for(test, kind, result) });
        if let Some(Operand::Field { path: other }) = test.operand() {
            // as in `state.country in state.allowed`
            let kind = if matches!(test, Test::In(_)) { Type::Array } else { Type::Any };
            self.add(Location::in_state(other), Requirement::of_type(kind));
        }
    }

    /// If `state.due` must be a time, and is compared with `state.paid`, then `state.paid` must be a time too. It gets
    /// the same value, and so does each field that it is compared with in turn.
    pub(super) fn spread_times(&mut self, model: &Model) {
        let mut compared_with = compared_fields(model);
        let mut unvisited = Vec::from_iter(compared_with.keys().cloned());
        while let Some(location) = unvisited.pop() {
            let Some(time) = self.at(&location).value.filter(|value| is_time(value)) else { continue };
            for other in compared_with.remove(&location).unwrap_or_default() {
                self.add(other.clone(), Requirement { kind: Type::Any, value: Some(time.clone()) });
                unvisited.push(other);
            }
        }
    }

    /// An optional field starts unset, unless a step's condition needs a value there.
    pub(super) fn unset_optional_fields(&mut self, model: &Model, result: bool) {
        let conditions = model.steps().flat_map(|step| &step.request.when);
        let comparisons = Vec::from_iter(conditions.flat_map(Condition::comparisons));
        for (field, declared) in &model.state {
            if declared.is_optional && !comparisons.iter().any(|comparison| needs_value(comparison, field, result)) {
                self.remove_within(&Location::field(field));
            }
        }
    }
}

fn needs_value(comparison: &Comparison, field: &str, result: bool) -> bool {
    if comparison.path.field() != Some(field) {
        return false;
    }
    match comparison.test {
        // `"set": true` needs a value to be true, and `"set": false` needs one to be false
        Test::Set(expects_value) => expects_value == result,
        _ => true,
    }
}

/// For each field, the fields with which a condition compares it. A list after `in` does not count, since it is no time.
fn compared_fields(model: &Model) -> BTreeMap<Location, Vec<Location>> {
    let mut compared_with = BTreeMap::<_, Vec<_>>::new();
    let conditions = model.steps().flat_map(Step::requests).flat_map(|request| &request.when);
    for Comparison { path, test } in conditions.flat_map(Condition::comparisons) {
        if !matches!(test, Test::In(_))
            && let Some(Operand::Field { path: other }) = test.operand()
        {
            let left = Location::in_state(path);
            let right = Location::in_state(other);
            compared_with.entry(left.clone()).or_default().push(right.clone());
            compared_with.entry(right).or_default().push(left);
        }
    }
    compared_with
}

fn is_time(json_text: &str) -> bool {
    let Ok(value) = serde_json::from_str(json_text) else { return false };
    matches!(Ordered::of(value), Ok(Ordered::Timestamp(_) | Ordered::Date(_)))
}

/// JSON text of the type `kind`, for which a comparison with a constant has this result. `None` if the test has no
/// constant, or if no candidate fits.
fn value_for(test: &Test, kind: Type, result: bool) -> Option<String> {
    let Operand::Constant(constant) = test.operand()? else { return None };
    candidates(constant).into_iter().find(|text| {
        let value = serde_json::from_str::<&RawValue>(text).ok();
        let has_type = value.and_then(Type::of).is_some_and(|found| kind.accepts(found));
        has_type && test.apply(value, Some(&**constant)) == Ok(result)
    })
}

/// The constant itself, or the first of a list, and then extreme values. Each is also tried in quotes, because times
/// are strings, and amounts may be.
fn candidates(constant: &RawValue) -> Vec<String> {
    let first = json::items(constant).and_then(|items| items.first().copied()).unwrap_or(constant);
    let extremes = match Ordered::of(first) {
        Ok(Ordered::Timestamp(_)) => &["9999-12-31T23:59:59Z", "0000-01-01T00:00:00Z"][..],
        Ok(Ordered::Date(_)) => &["9999-12-31", "0000-01-01"],
        _ => &["1e30", "-1e30", "true", "false"],
    };
    let unquoted = [first.get()].into_iter().chain(extremes.iter().copied());
    unquoted.flat_map(|text| [text.to_owned(), format!("\"{text}\"")]).collect()
}
