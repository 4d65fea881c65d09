//! Invents an initial state and replies for a document, so that `malote saga check` can run it against the saga laws.
//!
//! Suppose that an order copies `reply.price` to `state.total`, and asks for approval if `state.total > 100`. A
//! simulated reply must then have a numeric `price`, once above 100 and once not. So this file collects a *requirement*
//! (a type, and perhaps a value) for each *location* that the document reads. It carries those back through the copies
//! to the replies that they come from, and renders JSON that meets them.
//!
//! A step with `each` has a part for each element of a list, or for each key of a map. A sample gives it one. The *saga
//! laws* are the rules that every saga must keep under simulated failures.

use super::{
    Document, State, Type,
    condition::{Comparison, Condition, Operand, Ordered, Test},
    json,
    model::{Model, Step},
    parts::Each,
    path::{Path, Root},
    value::{Value, split_target},
};
use serde_json::value::RawValue;
use std::collections::BTreeMap;

/// The name of a step's only part. A part is named by a value in its element, which is rendered as 1 by default, or by
/// its key in a map. It is not the element's index in a list, which is "0".
const PART: &str = "1";
const MAX_DEPTH: usize = 16;
const MAX_REQUIREMENTS: usize = 2_000;

/// An initial state, and a payload for each type of reply and signal.
#[derive(Clone, Debug)]
pub struct Samples {
    pub state: State,
    pub replies: BTreeMap<String, String>,
}

/// The required types by location. A location begins with a reply's type, or with `STATE`.
#[derive(Default)]
struct Requirements(BTreeMap<Vec<String>, Requirement>);

const STATE: &str = "";

#[derive(Clone, Default)]
struct Requirement {
    kind: Type,
    /// JSON text that gives a comparison the intended result.
    value: Option<String>,
}

impl Document {
    /// One set that satisfies the steps' conditions where possible and, if there are any, one that does not.
    pub fn samples(&self) -> Vec<Samples> {
        let mut samples = Vec::from_iter(self.samples_for(true));
        if self.model.steps().any(|step| step.request.when.is_some()) {
            samples.extend(self.samples_for(false));
        }
        samples
    }

    /// `result` is what the comparisons should give.
    fn samples_for(&self, result: bool) -> Option<Samples> {
        let model = &*self.model;
        let mut all = Requirements::default();
        for (field, declared) in &model.state {
            all.add(vec![STATE.into(), field.clone()], declared.kind, None);
        }
        for path in model.on_end.values().flat_map(|end| end.fields.paths()) {
            all.add(locate(path, "", None), Type::Any, None);
        }
        model.steps().for_each(|step| all.add_reads(step, result));
        let requests = model.steps().flat_map(Step::requests);
        all.spread_times(requests.flat_map(|request| &request.when).flat_map(Condition::comparisons));
        // backwards, because a value must have what later steps read from its copy
        let mut kinds = Vec::new();
        for step in model.stages.iter().rev().flat_map(|stage| &stage.0) {
            for (kind, update) in step.requests().flat_map(|request| model.replies(request)) {
                kinds.push(kind);
                for (target, value) in &update.0 {
                    let (field, is_entry) = split_target(target);
                    let mut target = vec![STATE.to_owned(), field.to_owned()];
                    if is_entry {
                        target.push(PART.to_owned());
                    }
                    all.add_copy(target, value, kind, step.each.as_ref());
                }
            }
        }
        let replies = kinds.into_iter().map(|kind| (kind.to_owned(), all.render(&[kind.to_owned()], 1))).collect();
        all.unset_optional_fields(model, result);
        Some(Samples { state: serde_json::from_str(&all.render(&[STATE.to_owned()], 1)).ok()?, replies })
    }
}

/// The keys that lead to a path's value. `reply` is the type of the reply that the path may read.
fn locate(path: &Path, reply: &str, each: Option<&Each>) -> Vec<String> {
    let mut location = match (&path.root, each) {
        (Root::State(field), _) => vec![STATE.to_owned(), field.clone()],
        // `part` is the list's first element
        (Root::Part, Some(each)) => [locate(&each.source, reply, None), vec!["0".to_owned()]].concat(),
        _ => vec![reply.to_owned()],
    };
    location.extend(path.segments.iter().map(|segment| segment.key(PART).to_owned()));
    location
}

impl Requirements {
    /// The first type and value of a location win.
    fn add(&mut self, location: Vec<String>, kind: Type, value: Option<String>) {
        if location.len() <= MAX_DEPTH && self.0.len() < MAX_REQUIREMENTS {
            let known = self.0.entry(location).or_default();
            known.kind = if known.kind == Type::Any { kind } else { known.kind };
            known.value = known.value.take().or(value);
        }
    }

    /// An optional field starts unset, unless a step's condition needs a value there to have this result.
    fn unset_optional_fields(&mut self, model: &Model, result: bool) {
        let conditions = model.steps().flat_map(|step| &step.request.when);
        let comparisons = Vec::from_iter(conditions.flat_map(Condition::comparisons));
        for (field, _) in model.state.iter().filter(|(_, declared)| declared.is_optional) {
            // a test of `set` has the wanted result without a value if it expects the opposite of `result`
            let needs_value = |comparison: &&Comparison| {
                let wants_unset = matches!(comparison.test, Test::Set(expected) if expected != result);
                comparison.path.field() == Some(field.as_str()) && !wants_unset
            };
            if !comparisons.iter().any(needs_value) {
                self.0.retain(|location, _| location[0] != STATE || location.get(1) != Some(field));
            }
        }
    }

    /// The requirements at a location and below it, each with the rest of its location.
    fn within(&self, parent: &[String]) -> Vec<(&[String], &Requirement)> {
        let from = self.0.range(parent.to_vec()..);
        from.map_while(|(location, requirement)| Some((location.strip_prefix(parent)?, requirement))).collect()
    }

    fn add_reads(&mut self, step: &Step, result: bool) {
        if let Some(each) = &step.each {
            let source = locate(&each.source, "", None);
            self.add(source.clone(), Type::Array, None);
            // a field that is declared as an object stays one: it gets the key `PART`, where a list gets the index 0
            let first = if self.0.get(&source).is_some_and(|known| known.kind == Type::Object) { PART } else { "0" };
            self.add(source.into_iter().chain([first.to_owned()]).chain(each.by.clone()).collect(), Type::Any, None);
        }
        for request in step.requests() {
            // the element itself was added above, so only the paths into it remain
            let reads = request
                .paths()
                .into_iter()
                .filter(|path| path.field().is_some() || (path.root == Root::Part && !path.segments.is_empty()));
            reads.for_each(|path| self.add(locate(path, "", step.each.as_ref()), Type::Any, None));
            for Comparison { path, test } in request.when.iter().flat_map(Condition::comparisons) {
                let location = locate(path, "", None);
                let kind = self.0.get(&location).map_or(Type::Any, |known| known.kind);
                self.add(location, kind, witness(test, kind, result));
                if let Some(Operand::Field { path }) = test.operand() {
                    self.add(
                        locate(path, "", None),
                        if matches!(test, Test::In(_)) { Type::Array } else { Type::Any },
                        None,
                    );
                }
            }
        }
    }

    /// A field that is compared with a field that holds a time must hold one too. It gets the same value.
    fn spread_times<'a>(&mut self, comparisons: impl Iterator<Item = &'a Comparison>) {
        let mut others = BTreeMap::<_, Vec<_>>::new();
        for Comparison { path, test } in comparisons.filter(|comparison| !matches!(comparison.test, Test::In(_))) {
            if let Some(Operand::Field { path: other }) = test.operand() {
                let [one, other] = [path, other].map(|path| locate(path, "", None));
                others.entry(one.clone()).or_default().push(other.clone());
                others.entry(other).or_default().push(one);
            }
        }
        let mut open = Vec::from_iter(others.keys().cloned());
        while let Some(location) = open.pop() {
            let Some(time) = self.0.get(&location).and_then(|known| known.value.clone()).filter(|value| is_time(value))
            else {
                continue;
            };
            for other in others.remove(&location).unwrap_or_default() {
                self.add(other.clone(), Type::Any, Some(time.clone()));
                open.push(other);
            }
        }
    }

    /// Requires of a value's source what is required of the `target` to which it is copied.
    fn add_copy(&mut self, target: Vec<String>, value: &Value, reply: &str, each: Option<&Each>) {
        match value {
            // A copy from `part` is followed only with `by`, where the element is an object with fields. Otherwise the
            // element may be the part's name, which must stay `PART`, or a key of a map, which has no index 0.
            Value::Path(path) | Value::Nullable { nullable: path }
                if path.root != Root::Part || each.is_some_and(|each| each.by.is_some()) =>
            {
                let source = locate(path, reply, each);
                let copied = Vec::from_iter(
                    self.within(&target)
                        .into_iter()
                        .map(|(rest, needed)| ([&source[..], rest].concat(), needed.clone())),
                );
                for (location, needed) in copied {
                    self.add(location, needed.kind, needed.value);
                }
                self.add(source, Type::Any, None);
            }
            Value::Object { fields } => {
                for (name, inner) in &fields.0 {
                    self.add_copy(target.iter().chain([name]).cloned().collect(), inner, reply, each);
                }
            }
            Value::Path(_) | Value::Nullable { .. } | Value::Constant { .. } => {}
        }
    }

    /// `number` distinguishes the elements of an array.
    fn render(&self, location: &[String], number: usize) -> String {
        let Requirement { kind, value } = self.0.get(location).cloned().unwrap_or_default();
        let mut names = Vec::from_iter(self.within(location).into_iter().filter_map(|(rest, _)| rest.first()));
        names.dedup();
        let child = |name: String, number: usize| self.render(&[location, &[name][..]].concat(), number);
        if kind == Type::Array {
            let last = names.iter().filter_map(|name| name.parse::<u8>().ok()).max().unwrap_or(0);
            let items = Vec::from_iter((0..=usize::from(last)).map(|index| child(index.to_string(), index + 1)));
            return format!("[{}]", items.join(","));
        }
        // An object is declared, or has required members, or is a whole state or reply (a location of length 1) of
        // which no type is required.
        if kind == Type::Object || !names.is_empty() || (kind == Type::Any && location.len() == 1) {
            let member =
                |name: &String| format!("{}:{}", serde_json::Value::from(name.as_str()), child(name.clone(), number));
            return format!("{{{}}}", Vec::from_iter(names.into_iter().map(member)).join(","));
        }
        value.unwrap_or_else(|| match kind {
            Type::Boolean => "false".to_owned(),
            Type::Integer | Type::Number => number.to_string(),
            _ => format!("\"{number}\""),
        })
    }
}

fn is_time(text: &str) -> bool {
    serde_json::from_str(text)
        .is_ok_and(|value| matches!(Ordered::of(value), Ok(Ordered::Timestamp(_) | Ordered::Date(_))))
}

/// A value of type `kind` for which a comparison with a constant has this result. It tries the constant (the first of a
/// list) and then extreme values, each as it is and as a string.
fn witness(test: &Test, kind: Type, result: bool) -> Option<String> {
    let Operand::Constant(constant) = test.operand()? else { return None };
    let first = json::items(constant).and_then(|items| items.first().copied()).unwrap_or(&**constant);
    let others = match Ordered::of(first) {
        Ok(Ordered::Timestamp(_)) => &["9999-12-31T23:59:59Z", "0000-01-01T00:00:00Z"][..],
        Ok(Ordered::Date(_)) => &["9999-12-31", "0000-01-01"],
        _ => &["1e30", "-1e30", "true", "false"],
    };
    let plain = [first.get()].into_iter().chain(others.iter().copied());
    let mut candidates = plain.flat_map(|text| [text.to_owned(), format!("\"{text}\"")]);
    candidates.find(|text| {
        let value = serde_json::from_str::<&RawValue>(text).ok();
        value.and_then(Type::of).is_some_and(|found| kind.accepts(found))
            && test.apply(value, Some(&**constant)) == Ok(result)
    })
}
