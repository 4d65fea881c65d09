//! Finds reads of state fields that may be unset, by following every way through the steps.
//!
//! Each way is a [`Branch`]: what is known about the state after some outcomes of conditions and optional steps.

use super::{
    condition::{Comparison, Condition, Operand, Test},
    model::{Action, End, Model, Request, Step},
    path::{Path, Segment},
    value::{Mapping, Value, split_target},
};
use crate::saga::Status;
use serde_json::value::RawValue;
use std::collections::{BTreeMap, BTreeSet};

/// Beyond this, branches are merged, which can only add problems.
const MAX_BRANCHES: usize = 64;
/// How many results of comparisons a branch remembers.
const MAX_RESULTS: usize = 16;

#[derive(Clone, Copy, PartialEq)]
enum Known<'a> {
    Unset,
    Set,
    /// The JSON text of a constant.
    Is(&'a str),
}

/// A comparison in a form that it shares with its negation.
#[derive(Clone, Copy, PartialEq)]
struct Question<'a> {
    path: &'a Path,
    operator: &'static str,
    other: Option<&'a Path>,
    constant: Option<&'a str>,
}

#[derive(Clone, Default, PartialEq)]
struct Branch<'a> {
    /// Of any other field, only its declaration is known.
    fields: BTreeMap<&'a str, Known<'a>>,
    results: Vec<(Question<'a>, bool)>,
}

type Branches<'a> = Vec<Branch<'a>>;

pub(super) fn unset_reads(model: &Model) -> Vec<String> {
    let mut flow = Flow {
        model,
        max_branches: max_branches(model),
        place: String::new(),
        stage: 0,
        compensated: None,
        problems: Vec::new(),
    };
    let mut branches = vec![Branch::default()];
    for stage in &model.stages {
        stage.0.iter().for_each(|step| flow.step(step, &branches));
        branches = flow.after_stage(&stage.0, branches);
        flow.stage += 1;
    }
    // only completion proves that any step has replied
    let anywhere = vec![Branch::default()];
    for (at, end) in &model.on_end {
        flow.place = at.place();
        flow.reads(end.fields.paths(), if *at == End::Status(Status::Completed) { &branches } else { &anywhere });
    }
    flow.problems
}

/// Each request and comparison copies all branches, so a very large document gets fewer.
fn max_branches(model: &Model) -> usize {
    const MAX_COPIED_ENTRIES: usize = 2_000_000;
    let requests = model.steps().flat_map(Step::requests);
    let copies: usize = requests.map(|request| 1 + request.when.iter().flat_map(Condition::comparisons).count()).sum();
    let targets: BTreeSet<&String> = model.updates_from(0).flat_map(|update| update.0.keys()).collect();
    let entries = model.state.len().max(targets.len()) + MAX_RESULTS;
    (MAX_COPIED_ENTRIES / (copies.max(1) * entries)).clamp(2, MAX_BRANCHES)
}

struct Flow<'a> {
    model: &'a Model,
    max_branches: usize,
    place: String,
    stage: usize,
    /// The step whose compensations are being checked.
    compensated: Option<&'a Step>,
    problems: Vec<String>,
}

impl<'a> Flow<'a> {
    fn step(&mut self, step: &'a Step, entry: &[Branch<'a>]) {
        let model = self.model;
        let (mut remaining, _) = self.request(step, &step.request, entry.to_vec());
        self.reads(step.each.iter().map(|each| &each.source).collect(), &remaining);
        if step.undo.is_empty() {
            return;
        }
        allow_for(&mut remaining, model.updates_from(self.stage));
        self.compensated = Some(step);
        for undo in &step.undo {
            let (_, others) = self.request(step, undo, remaining.clone());
            // an automatic compensation also runs where one on request would apply
            if !undo.on_request || step.undo.iter().all(|other| other.on_request) {
                remaining = others;
            }
        }
        self.compensated = None;
    }

    /// Returns the branches on which the request is made, and the others.
    fn request(&mut self, step: &Step, request: &'a Request, branches: Branches<'a>) -> (Branches<'a>, Branches<'a>) {
        self.place = step.place(request);
        let (taken, others) = match &request.when {
            Some(when) => self.split(when, branches),
            None => (branches, Vec::new()),
        };
        self.reads(request.paths(), &taken);
        (taken, others)
    }

    fn after_stage(&mut self, steps: &'a [Step], mut branches: Branches<'a>) -> Branches<'a> {
        for (index, step) in steps.iter().enumerate() {
            let siblings = || steps[..index].iter().flat_map(|other| other.request.updates());
            // conditions see the state before the stage, which `branches` no longer describes for these fields
            let is_stale = |when: &Condition| {
                let mut fields = when.comparisons().into_iter().flat_map(Comparison::paths).filter_map(Path::field);
                fields.any(|field| siblings().any(|update| update.writes(field)))
            };
            self.place = step.place(&step.request);
            let (taken, left_out) = match &step.request.when {
                Some(when) if is_stale(when) => (branches.clone(), branches),
                Some(when) => self.split(when, branches),
                None => (branches, Vec::new()),
            };
            let mut replied = self.outcomes(step, taken);
            // replies arrive in any order
            let overlaps = |update: &&Mapping| {
                update.0.keys().any(|target| step.request.updates().iter().any(|own| own.0.contains_key(target)))
            };
            allow_for(&mut replied, siblings().filter(overlaps));
            branches = self.union(replied, left_out);
        }
        branches
    }

    /// The branches on which the saga continues after a step.
    fn outcomes(&self, step: &'a Step, mut branches: Branches<'a>) -> Branches<'a> {
        let request = &step.request;
        if step.each.is_some() {
            // it may have no parts
            allow_for(&mut branches, request.updates().into_iter());
            return branches;
        }
        let after = |update: &'a Mapping| Vec::from_iter(branches.iter().map(|branch| branch.updated(update)));
        let mut outcomes = after(&request.done);
        if step.optional && self.model.replies(request).len() == 2 {
            outcomes = self.union(outcomes, after(&request.refused));
        }
        if step.optional && matches!(request.action, Action::Wait { .. }) {
            outcomes = self.union(outcomes, branches);
        }
        outcomes
    }

    /// Checks a condition's own reads. Returns the branches on which it holds, and those on which it does not.
    fn split(&mut self, condition: &'a Condition, mut branches: Branches<'a>) -> (Branches<'a>, Branches<'a>) {
        let (inner, is_all) = match condition {
            Condition::All { all } => (all, true),
            Condition::Any { any } => (any, false),
            Condition::One(comparison) => {
                if comparison.test.operand().is_some() {
                    self.reads(comparison.paths(), &branches);
                }
                let assuming = |result: bool| {
                    Vec::from_iter(branches.iter().filter_map(|branch| branch.assuming(comparison, result)))
                };
                return (assuming(true), assuming(false));
            }
        };
        let mut decided = Vec::new();
        for one in inner {
            let (holds, fails) = self.split(one, branches);
            let (open, closed) = if is_all { (holds, fails) } else { (fails, holds) };
            (branches, decided) = (open, self.union(decided, closed));
        }
        if is_all { (branches, decided) } else { (decided, branches) }
    }

    fn union(&self, one: Branches<'a>, other: Branches<'a>) -> Branches<'a> {
        let mut all = Vec::new();
        // neighbours differ in the oldest outcomes, on which later steps depend least
        let size = if one.len() + other.len() > self.max_branches { 2 } else { 1 };
        for group in one.chunks(size).chain(other.chunks(size)) {
            all.extend(group.iter().cloned().reduce(Branch::merged));
        }
        all.dedup();
        all
    }

    fn reads(&mut self, paths: Vec<&Path>, branches: &[Branch<'a>]) {
        for path in paths.into_iter().filter(|path| !path.is_optional && !branches.is_empty()) {
            if let Some(field) = path.field().filter(|field| !self.is_set(field, path, branches)) {
                let (place, why) = (&self.place, self.cause(field));
                self.problems.push(format!(
                    "{place}: `{path}` may be unset: {why}; write `{path}?`, or make sure that it is set"
                ));
            }
        }
    }

    fn is_set(&self, field: &str, path: &Path, branches: &[Branch<'a>]) -> bool {
        let model = self.model;
        // an undeclared field is reported elsewhere
        let is_required = model.state.get(field).is_none_or(|declared| !declared.is_optional);
        let is_given = is_required && !model.defaults.contains_key(field);
        let writes_entry = |step: &Step| step.request.done.writes_entry(field);
        if path.segments.first() == Some(&Segment::Part) && !is_given && model.steps().any(writes_entry) {
            return self.has_entries(field);
        }
        is_required || branches.iter().all(|branch| matches!(branch.fields.get(field), Some(Known::Set | Known::Is(_))))
    }

    /// Whether an earlier step sets the entry of each part, and none may clear it from then on.
    fn has_entries(&self, field: &str) -> bool {
        let sets = |update: &Mapping| update.entry(field).is_some_and(|it| !it.is_optional() && !it.may_clear());
        let fills = |step: &Step| sets(&step.request.done) && (!step.optional || sets(&step.request.refused));
        let filled = self.model.stages[..self.stage].iter().rposition(|stage| stage.0.iter().any(fills));
        filled.is_some_and(|from| self.last_to_assign(field, from, Value::may_clear).is_none())
    }

    /// Of the steps from a stage on that can have replied by now, the last that assigns such a value to the field.
    fn last_to_assign(&self, field: &str, from: usize, is_wanted: fn(&Value) -> bool) -> Option<&'a Step> {
        let stages = &self.model.stages;
        let end = if self.compensated.is_some() { stages.len() } else { self.stage };
        let replied = (from..end).flat_map(|stage| stages[stage].0.iter().map(move |step| (stage, step)));
        let mut assigning = replied.filter(|(stage, step)| {
            // the compensations of earlier stages run later
            let undone = if *stage >= self.stage { &step.undo[..] } else { &[] };
            let updates = undone.iter().chain([&step.request]).flat_map(Request::updates);
            updates.flat_map(|update| update.values_of(field)).any(is_wanted)
        });
        assigning.next_back().map(|(_, step)| step)
    }

    fn cause(&self, field: &str) -> String {
        if self.compensated.is_some_and(|step| step.request.done.writes(field)) {
            return "it comes from the step's own reply, but a step is also compensated if no reply has arrived".into();
        }
        if let Some(step) = self.last_to_assign(field, 0, Value::is_nullable) {
            return format!("a null from step {:?} may clear it", step.name);
        }
        let mut stages = self.model.stages.iter().enumerate();
        let writes = |step: &&Step| step.requests().flat_map(Request::updates).any(|update| update.writes(field));
        match stages.find_map(|(index, stage)| Some((index, &stage.0.iter().find(writes)?.name))) {
            None => "it is optional, and no step sets it".into(),
            Some((index, name)) if index >= self.stage => {
                format!("step {name:?}, which sets it, does not precede this one")
            }
            Some((_, name)) => format!("the saga can get here without a value from step {name:?}"),
        }
    }
}

/// Keeps only what holds whether or not each of these updates is applied.
fn allow_for<'m>(branches: &mut [Branch<'_>], updates: impl Iterator<Item = &'m Mapping>) {
    let mut may_clear = BTreeMap::<&str, bool>::new();
    for (target, value) in updates.flat_map(|update| &update.0) {
        let (field, is_entry) = split_target(target);
        *may_clear.entry(field).or_default() |= value.may_clear() && !is_entry;
    }
    for branch in branches {
        may_clear.iter().for_each(|(field, may_clear)| branch.forget(field, *may_clear));
    }
}

impl<'a> Branch<'a> {
    fn forget(&mut self, field: &str, may_clear: bool) {
        self.results.retain(|(question, _)| {
            ![question.path.field(), question.other.and_then(Path::field)].contains(&Some(field))
        });
        if let Some((field, Known::Set | Known::Is(_))) = self.fields.remove_entry(field).filter(|_| !may_clear) {
            self.fields.insert(field, Known::Set);
        }
    }

    fn updated(&self, update: &'a Mapping) -> Self {
        let mut branch = self.clone();
        for (field, value) in &update.0 {
            branch.forget(field, value.may_clear());
            let known = match value {
                _ if value.is_optional() => continue,
                _ if value.is_null() => Known::Unset,
                Value::Constant { value } => Known::Is(value.get()),
                Value::Nullable { .. } => continue,
                Value::Path(_) | Value::Object { .. } => Known::Set,
            };
            branch.fields.insert(field, known);
        }
        branch
    }

    fn merged(mut self, other: Self) -> Self {
        self.results.retain(|result| other.results.contains(result));
        self.fields.retain(|field, known| match (*known, other.fields.get(field).copied()) {
            (own, Some(theirs)) if own == theirs => true,
            (Known::Unset, _) | (_, None | Some(Known::Unset)) => false,
            _ => {
                *known = Known::Set;
                true
            }
        });
        self
    }

    /// `None` if the comparison cannot have this result here.
    fn assuming(&self, comparison: &'a Comparison, result: bool) -> Option<Self> {
        let (question, is_negated) = Question::of(comparison);
        let answer = result != is_negated;
        if self.results.contains(&(question, !answer)) || self.evaluate(comparison) == Some(!result) {
            return None;
        }
        let (mut branch, field) = (self.clone(), comparison.path.field()?);
        if !branch.results.contains(&(question, answer)) {
            branch.results.insert(0, (question, answer));
            branch.results.truncate(MAX_RESULTS);
        }
        if answer {
            // no question is answered with yes for an unset value
            branch.fields.entry(field).or_insert(Known::Set);
        } else if matches!(comparison.test, Test::Set(_)) && comparison.path.segments.is_empty() {
            branch.fields.insert(field, Known::Unset);
        }
        Some(branch)
    }

    fn evaluate(&self, Comparison { path, test }: &Comparison) -> Option<bool> {
        match (*self.fields.get(path.field()?)?, test, test.operand()) {
            (Known::Unset, ..) => test.apply(None, None).ok(),
            _ if !path.segments.is_empty() => None,
            (_, Test::Set(expected), _) => Some(*expected),
            (Known::Is(text), _, Some(Operand::Constant(right))) if text.len() + right.get().len() < 1000 => {
                test.apply(Some(serde_json::from_str::<&RawValue>(text).ok()?), Some(&**right)).ok()
            }
            _ => None,
        }
    }
}

impl<'a> Question<'a> {
    /// Also returns whether the comparison is its negation.
    fn of(comparison: &'a Comparison) -> (Self, bool) {
        let (other, mut constant) = match comparison.test.operand() {
            Some(Operand::Field { path }) => (Some(path), None),
            Some(Operand::Constant(value)) => (None, Some(value.get())),
            None => (None, None),
        };
        // an unset value is neither less nor greater, and neither true nor false
        let is_total = !comparison.path.is_optional && other.is_none_or(|path| !path.is_optional);
        let (operator, mut is_negated) = match &comparison.test {
            Test::Set(expected) => ("set", !*expected),
            Test::Eq(_) => ("eq", false),
            Test::Ne(_) => ("eq", true),
            Test::Lt(_) => ("lt", false),
            Test::Gt(_) => ("gt", false),
            Test::Gte(_) => (if is_total { "lt" } else { "gte" }, is_total),
            Test::Lte(_) => (if is_total { "gt" } else { "lte" }, is_total),
            Test::In(_) => ("in", false),
        };
        if is_total && constant == Some("false") {
            (constant, is_negated) = (Some("true"), !is_negated);
        }
        (Self { path: &comparison.path, operator, other, constant }, is_negated)
    }
}
