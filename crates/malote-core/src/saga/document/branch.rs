//! Tracks what is known about a saga's state on one way through its steps, for the analysis in `flow.rs`.
//!
//! Suppose that an order gets a `code` only if `state.total > 100`, and a later step reads `code` under the same
//! condition. That read is safe. To see so, a [`Branch`] remembers which fields are set, and the results of the
//! comparisons that led to it. The branch without a code has answered "no", so it cannot reach the later step.
//!
//! An *update* is the mapping by which a reply assigns fields of the state. A field is *unset* if it is missing or
//! null. Reading one is an error, unless the path is *optional*: it ends in `?`.
//!
//! Forgetting a fact is always allowed: it can add a reported problem, but cannot hide one.

use super::{
    condition::{Comparison, Operand, Test},
    path::Path,
    value::{Mapping, Value, split_target},
};
use serde_json::value::RawValue;
use std::collections::BTreeMap;

/// How many results of comparisons a branch remembers.
pub(super) const MAX_RESULTS: usize = 16;
/// Longer constants are not compared, which bounds the time for a large document.
const MAX_COMPARED_BYTES: usize = 1000;

/// What a branch knows of one field.
#[derive(Clone, Copy, PartialEq)]
enum Known<'a> {
    Unset,
    Set,
    /// It is set to the constant with this JSON text.
    Is(&'a str),
}

/// A comparison in a form that it shares with its negation: `a != 1` is the question `a == 1`, answered with no.
#[derive(Clone, Copy, PartialEq)]
struct Question<'a> {
    path: &'a Path,
    operator: &'static str,
    /// The right side is this path, or else `constant`. The operator `set` has neither.
    other: Option<&'a Path>,
    constant: Option<&'a str>,
}

#[derive(Clone, Default, PartialEq)]
pub(super) struct Branch<'a> {
    /// Of any other field, only its declaration is known.
    fields: BTreeMap<&'a str, Known<'a>>,
    /// The questions that led here, with their answers, the latest first.
    results: Vec<(Question<'a>, bool)>,
}

/// Keeps only what holds whether or not each of these updates is applied.
pub(super) fn allow_for<'m>(branches: &mut [Branch<'_>], updates: impl Iterator<Item = &'m Mapping>) {
    let mut may_clear = BTreeMap::<&str, bool>::new();
    for (target, value) in updates.flat_map(|update| &update.0) {
        // a target such as `holds[part]` assigns one entry of a field, which cannot unset the field itself
        let (field, is_entry) = split_target(target);
        *may_clear.entry(field).or_default() |= value.may_clear() && !is_entry;
    }
    for branch in branches {
        may_clear.iter().for_each(|(field, may_clear)| branch.forget(field, *may_clear));
    }
}

impl<'a> Branch<'a> {
    pub fn is_set(&self, field: &str) -> bool {
        matches!(self.fields.get(field), Some(Known::Set | Known::Is(_)))
    }

    /// The field may have been assigned. If it was set, it still is, unless the assignment `may_clear` it.
    fn forget(&mut self, field: &str, may_clear: bool) {
        self.results.retain(|(question, _)| !question.reads(field));
        if let Some((field, Known::Set | Known::Is(_))) = self.fields.remove_entry(field)
            && !may_clear
        {
            self.fields.insert(field, Known::Set);
        }
    }

    /// The branch after a reply has been applied with this mapping.
    pub fn updated(&self, update: &'a Mapping) -> Self {
        let mut branch = self.clone();
        for (field, value) in &update.0 {
            branch.forget(field, value.may_clear());
            let known = match value {
                // a path with `?` may leave the field as it was
                _ if value.is_optional() => continue,
                _ if value.is_null() => Known::Unset,
                Value::Constant { value } => Known::Is(value.get()),
                // it copies a value that may be null, so the field may be set or unset
                Value::Nullable { .. } => continue,
                Value::Path(_) | Value::Object { .. } => Known::Set,
            };
            branch.fields.insert(field, known);
        }
        branch
    }

    /// Joins two branches into one, which keeps what both know.
    pub fn merged(mut self, other: Self) -> Self {
        self.results.retain(|result| other.results.contains(result));
        self.fields.retain(|field, known| match (*known, other.fields.get(field).copied()) {
            (ours, Some(theirs)) if ours == theirs => true,
            (Known::Unset, _) | (_, None | Some(Known::Unset)) => false,
            // it is set in both, but not to one known constant
            _ => {
                *known = Known::Set;
                true
            }
        });
        self
    }

    /// The branch on which the comparison has had this result. `None` if it cannot have that result here.
    pub fn assuming(&self, comparison: &'a Comparison, result: bool) -> Option<Self> {
        let (question, is_negated) = Question::of(comparison);
        let answer = result != is_negated;
        if self.results.contains(&(question, !answer)) || self.evaluate(comparison) == Some(!result) {
            return None;
        }
        let field = comparison.path.field()?;
        let mut branch = self.clone();
        if !branch.results.contains(&(question, answer)) {
            branch.results.insert(0, (question, answer));
            branch.results.truncate(MAX_RESULTS);
        }
        if answer {
            // no question is answered with yes for an unset value
            branch.fields.entry(field).or_insert(Known::Set);
        } else if matches!(comparison.test, Test::Set(_)) && comparison.path.segments.is_empty() {
            // the field itself, not something within it, was found to be unset
            branch.fields.insert(field, Known::Unset);
        }
        Some(branch)
    }

    /// The comparison's result, if what is known of its field decides it.
    fn evaluate(&self, Comparison { path, test }: &Comparison) -> Option<bool> {
        let known = *self.fields.get(path.field()?)?;
        match (known, test, test.operand()) {
            (Known::Unset, ..) => test.apply(None, None).ok(),
            // nothing is known of the values within a field
            _ if !path.segments.is_empty() => None,
            (_, Test::Set(expected), _) => Some(*expected),
            (Known::Is(text), _, Some(Operand::Constant(right)))
                if text.len() + right.get().len() < MAX_COMPARED_BYTES =>
            {
                let left = serde_json::from_str::<&RawValue>(text).ok()?;
                test.apply(Some(left), Some(&**right)).ok()
            }
            _ => None,
        }
    }
}

impl<'a> Question<'a> {
    fn reads(&self, field: &str) -> bool {
        self.path.field() == Some(field) || self.other.and_then(Path::field) == Some(field)
    }

    /// The question that a comparison asks, and whether the comparison is its negation.
    fn of(comparison: &'a Comparison) -> (Self, bool) {
        let (other, mut constant) = match comparison.test.operand() {
            Some(Operand::Field { path }) => (Some(path), None),
            Some(Operand::Constant(value)) => (None, Some(value.get())),
            None => (None, None),
        };
        // `a >= 1` is the negation of `a < 1`, and `a == false` that of `a == true`, only if both sides have a value.
        // With a path that ends in `?`, both may be false.
        let has_both_values = !comparison.path.is_optional && other.is_none_or(|path| !path.is_optional);
        let (operator, mut is_negated) = match &comparison.test {
            Test::Set(expected) => ("set", !*expected),
            Test::Eq(_) => ("eq", false),
            Test::Ne(_) => ("eq", true),
            Test::Lt(_) => ("lt", false),
            Test::Gt(_) => ("gt", false),
            Test::Gte(_) if has_both_values => ("lt", true),
            Test::Gte(_) => ("gte", false),
            Test::Lte(_) if has_both_values => ("gt", true),
            Test::Lte(_) => ("lte", false),
            Test::In(_) => ("in", false),
        };
        if has_both_values && constant == Some("false") {
            constant = Some("true");
            is_negated = !is_negated;
        }
        (Self { path: &comparison.path, operator, other, constant }, is_negated)
    }
}
