//! Finds the mistakes in a document's structure, names and types, before any saga runs.
//!
//! Suppose that an order's step sends `state.totl`, or compares the boolean `state.paid` with `<`. The document parses,
//! but the first order to reach that step would become stuck. `declarations` checks each path, assignment, comparison
//! and message against what `state` and `messages` declare. `definition` applies the rules that Rust sagas have too,
//! such as that each step before the pivot (the point of no return) can be compensated.
//!
//! A *stage* is a group of steps that run side by side. A *request* is what a step or a compensation sends or waits
//! for, and its *updates* copy values from a reply into the state. A step with `each` has a *part* for each element of
//! a list.
//!
//! Every problem is collected, with its place in the document. Reads of fields that may be unset are found in
//! `flow.rs`.

use super::{
    State, Type,
    condition::{Comparison, Condition, Operand, Test},
    json,
    model::{Action, Model, Request, Retry, Step},
    parts::Each,
    path::{Path, Root, Roots, Segment},
    suggestion,
    value::{Mapping, Value, split_target},
};
use crate::{
    event::is_topic,
    saga::{DefinitionError, Saga},
};
use std::collections::BTreeSet;

/// The rules of all sagas, with advice in the document's terms.
pub(super) fn definition(saga: &Saga<State>) -> Vec<String> {
    let describe = |mistake: DefinitionError| match mistake {
        DefinitionError::Empty => "`steps` is empty".to_owned(),
        DefinitionError::EmptyStage(number) => format!("steps[{}]: `parallel` is empty", number - 1),
        DefinitionError::NoCompensation(step) => format!(
            "step {step:?}: no compensation; add `undo` or `nothing_to_undo`, or `pivot` if it is the point \
             of no return"
        ),
        DefinitionError::CompensationAfterPivot(step) => {
            format!("step {step:?}: from the pivot on, only an operator can compensate; add `on_request` to its `undo`")
        }
        DefinitionError::Contradiction(step) => format!("step {step:?}: has both `undo` and `nothing_to_undo`"),
        DefinitionError::TwoSteps(step) => format!("two steps are named {step:?}; give each a unique `name`"),
        other => other.to_string(),
    };
    saga.check().err().into_iter().flat_map(|bad| bad.mistakes).map(describe).collect()
}

pub(super) fn declarations(model: &Model) -> Vec<String> {
    let mut checker = Checker { model, place: String::new(), used: BTreeSet::new(), problems: Vec::new() };
    checker.state();
    for (index, stage) in model.stages.iter().enumerate() {
        for step in &stage.0 {
            step.requests().for_each(|request| checker.request(step, request));
            checker.step(index, step);
        }
    }
    for (at, end) in &model.on_end {
        checker.place = at.place();
        end.fields.paths().into_iter().for_each(|path| checker.path(path));
        checker.message(&end.publish, &end.fields);
    }
    checker.unused_messages();
    checker.problems
}

/// Each method checks the element that it is named after, and adds to `problems`.
struct Checker<'a> {
    model: &'a Model,
    /// Where in the document the check is. Each problem begins with it.
    place: String,
    /// The message types seen so far.
    used: BTreeSet<&'a str>,
    problems: Vec<String>,
}

impl<'a> Checker<'a> {
    fn report(&mut self, why: impl AsRef<str>) {
        self.problems.push(format!("{}: {}", self.place, why.as_ref()));
    }

    fn require_declared(&mut self, field: &str) {
        if !self.model.state.contains_key(field) {
            // suggestions take time, and are of no use among hundreds of problems
            let known = self.model.state.keys().map(String::as_str);
            let hint = if self.problems.len() < 100 { suggestion(field, known) } else { None };
            self.report(format!("`{field}` is not declared under `state`{}", hint.unwrap_or_default()));
        }
    }

    /// `kind` is the type of the assigned value, or `None` for null.
    fn assignment(&mut self, field: &str, kind: Option<Type>) {
        self.require_declared(field);
        if field == self.model.key {
            self.report(format!("`state.{field}` is the business key, which only the start can set"));
        } else if let Some(Err(why)) = self.model.state.get(field).map(|declared| declared.check(field, kind)) {
            self.report(why);
        }
    }

    fn state(&mut self) {
        let model = self.model;
        self.place = "key".into();
        self.require_declared(&model.key);
        if model.state.get(&model.key).is_some_and(|key| key.is_optional || !can_be_key(key.kind)) {
            self.report(format!("`state.{}` must be declared as string or integer, without `?`", model.key));
        }
        self.place = "defaults".into();
        for (field, value) in &model.defaults {
            self.assignment(field, Type::of(value));
            if model.state.get(field).is_some_and(|declared| declared.is_optional) {
                self.report(format!("`state.{field}` has a default, so its type must not have `?`"));
            }
        }
    }

    fn step(&mut self, stage: usize, step: &Step) {
        self.place = step.place(&step.request);
        for pair in step.undo.windows(2) {
            let [earlier, later] = pair else { continue };
            // The first compensation that applies is sent, so one without `when` hides the next. But one that only an
            // operator can request does not hide an automatic one.
            let is_shadowed = earlier.when.is_none() && (!earlier.on_request || later.on_request);
            if is_shadowed {
                if let Some(command) = later.command() {
                    self.report(format!("{command} is never sent, because the compensation before it always applies"));
                }
                break;
            }
        }
        if let Some(each) = &step.each {
            self.each(stage, step, each);
        }
    }

    /// The step has a part for each element of a list, which must stay as it is while the parts read it.
    fn each(&mut self, stage: usize, step: &Step, each: &Each) {
        let source = &each.source;
        let kind = self.model.type_of_path(source);
        self.path(source);
        // an object's keys can serve as parts, but they have no fields and no positions
        if !(Type::Array.accepts(kind) || (kind == Type::Object && each.takes_names())) {
            self.report(format!("`each` needs an array, or an object without `by`, but `{source}` is {kind}"));
        }
        let part_reads =
            Vec::from_iter(step.requests().flat_map(Request::paths).filter(|path| path.root == Root::Part));
        // an element that serves as its part's name is a string or an integer, and so has no fields
        if let Some(path) = part_reads.iter().find(|path| each.takes_names() && !path.segments.is_empty()) {
            self.report(format!("`{path}` needs elements that are objects; name their unique field with `by`"));
        }
        let field = source.field().unwrap_or_default();
        // Parts find their element in the list again for each reply and compensation, so no reply from this stage on
        // may replace it. A loop keeps its elements when its stage ends, and parts by position without a compensation need
        // them no longer.
        let is_needed_only_in_stage = step.is_loop() || (each.by_position && step.undo.is_empty());
        let own_stage = self.model.stages[stage].0.iter();
        let updates = match is_needed_only_in_stage {
            true if step.undo.is_empty() => Vec::from_iter(own_stage.flat_map(|step| step.request.updates())),
            true => Vec::from_iter(own_stage.flat_map(Step::requests).flat_map(Request::updates)),
            false => self.model.updates_from(stage).collect(),
        };
        let is_list_replaced = updates.iter().any(|update| update.0.contains_key(field));
        if !part_reads.is_empty() && is_list_replaced {
            self.report(format!(
                "`state.{field}` holds its parts, but a reply replaces it; copy that reply to another field"
            ));
        }
    }

    fn request(&mut self, step: &Step, request: &'a Request) {
        let model = self.model;
        self.place = step.place(request);
        request.when.iter().flat_map(Condition::comparisons).for_each(|comparison| self.comparison(comparison));
        request.paths().into_iter().for_each(|path| self.path(path));
        for (target, value) in request.updates().into_iter().flat_map(|update| &update.0) {
            self.update(target, value);
        }
        let replies = model.replies(request);
        replies.iter().for_each(|(kind, _)| self.spelling(kind));
        if let Action::Send { retry: Some(Retry(policy)), .. } = &request.action
            && policy.backoff.first > policy.backoff.most
        {
            self.report("`backoff.first` exceeds `backoff.most`, which is 10m by default; increase `most`");
        }
        if let Some(command) = request.command() {
            self.used.extend(replies.iter().map(|(kind, _)| *kind));
            self.message(command, &request.fields);
            replies.iter().for_each(|(kind, _)| self.topic(kind));
        }
        // the success comes first, and then the refusal if there is one
        let has_refusal = replies.len() >= 2;
        if !has_refusal && !request.refused.is_empty() {
            self.report(match request.command() {
                Some(command) => format!("`refused` never applies: `messages` has no `refused` for {command}"),
                None => "`refused` never applies without `refused_by`; a missed deadline changes no field".to_owned(),
            });
        }
    }

    /// One assignment from a reply. `target` is a field of the state, or one part's entry in it, as in `bins[part]`.
    fn update(&mut self, target: &str, value: &Value) {
        let model = self.model;
        let (field, is_entry) = split_target(target);
        if is_entry {
            // the field holds the entries, whose own types are not declared
            self.assignment(field, Some(Type::Object));
            return;
        }
        self.assignment(field, model.type_of(value));
        let is_required = model.state.get(field).is_some_and(|declared| !declared.is_optional);
        if value.is_nullable() && is_required {
            self.report(format!(
                "`state.{field}` cannot be cleared, because its type has no `?`; add one, or replace \
                 `nullable` with a path that ends in `?`"
            ));
        }
    }

    fn spelling(&mut self, name: &str) {
        if name.trim() != name {
            self.report(format!("{name:?} begins or ends with a space; remove it"));
        }
    }

    /// Reports a constant that looks like a path, such as "state.limit". It would be compared as text, without an
    /// error.
    fn constant(&mut self, text: &str) {
        let is_declared = |path: Path| path.field().is_some_and(|field| self.model.state.contains_key(field));
        if Path::parse(text, Roots::default()).is_ok_and(is_declared) {
            self.report(format!("{text:?} is a constant here; to compare two fields, write {{\"path\": {text:?}}}"));
        }
    }

    /// A message type without a `topic` uses its own name as one.
    fn topic(&mut self, kind: &str) {
        let has_topic = self.model.messages.get(kind).is_some_and(|message| message.topic.is_some());
        if !has_topic && !is_topic(kind) {
            self.report(format!("{kind:?} is not a valid topic name; give this type a `topic` under `messages`"));
        }
    }

    fn message(&mut self, kind: &'a str, fields: &Mapping) {
        let model = self.model;
        self.used.insert(kind);
        self.spelling(kind);
        self.topic(kind);
        let Some(key) = model.key_field(kind) else { return };
        let key_type = fields.0.get(key).and_then(|value| model.type_of(value));
        if !key_type.is_some_and(can_be_key) {
            self.report(format!("`{key}` is the key of {kind}, so `fields` must set it to a string or an integer"));
        }
    }

    fn path(&mut self, path: &Path) {
        for segment in &path.segments {
            if let Segment::Name(name) = segment {
                self.spelling(name);
            }
        }
        let Some(field) = path.field() else { return };
        self.require_declared(field);
        let kind = self.model.type_of_field(field);
        // only the first segment can be checked: an object takes any key, an array an index or `[part]`, a scalar none
        let is_valid = match (path.segments.first(), kind) {
            (None, _) | (_, Type::Any | Type::Object) | (Some(Segment::Part), Type::Array) => true,
            (Some(Segment::Name(index)), Type::Array) => index.parse::<usize>().is_ok(),
            _ => false,
        };
        if !is_valid {
            self.report(format!("`{path}` cannot select a field of {kind}"));
        }
    }

    fn comparison(&mut self, comparison: &Comparison) {
        let Comparison { path, test } = comparison;
        comparison.paths().into_iter().for_each(|path| self.path(path));
        let left = self.model.type_of_path(path);
        let rights = self.operand_types(path, left, test);
        let is_equality = matches!(test, Test::Eq(_) | Test::Ne(_) | Test::In(_));
        // Booleans can only be tested for equality with each other. Strings and numbers mix, because a string may hold
        // a decimal.
        let is_comparable = |right: Type| match (left, right) {
            _ if left.is_container() || right.is_container() => false,
            (Type::Boolean, _) | (_, Type::Boolean) => is_equality && left.accepts(right),
            _ => true,
        };
        if let Some(right) = rights.into_iter().find(|right| !is_comparable(*right)) {
            self.report(format!("`{path}` is {left}, and cannot be compared with {right} in this way"));
        }
    }

    /// The types with which `path`, of type `left`, is compared. Reports an operand that is wrong in itself. Empty if
    /// nothing remains to be checked.
    fn operand_types(&mut self, path: &Path, left: Type, test: &Test) -> Vec<Type> {
        match (test, test.operand()) {
            (_, None) => Vec::new(),
            (Test::In(_), Some(Operand::Field { path: list })) => {
                if !Type::Array.accepts(self.model.type_of_path(list)) {
                    self.report(format!("`in` needs an array, which `{list}` is not"));
                }
                // the type of an array's elements is not declared
                vec![Type::Any]
            }
            (_, Some(Operand::Field { path: other })) => vec![self.model.type_of_path(other)],
            (_, Some(Operand::Constant(value))) => {
                // a list of constants, as for `in`, or a single one
                let values = json::items(value).unwrap_or_else(|| vec![&**value]);
                values.iter().copied().filter_map(json::string).for_each(|text| self.constant(&text));
                if left.is_numeric() && values.iter().any(|value| json::decimal(value).is_none()) {
                    self.report(format!("`{path}` is {left}, and can be compared only with numbers"));
                    return Vec::new();
                }
                values.into_iter().filter_map(Type::of).collect()
            }
        }
    }

    /// Reports entries of `messages` that nothing uses. If one is a misspelt reply, its `topic` would be ignored, and
    /// the reply expected on the default topic.
    fn unused_messages(&mut self) {
        let model = self.model;
        self.place = "messages".into();
        let awaited =
            BTreeSet::from_iter(model.steps().flat_map(|step| model.replies(&step.request)).map(|(kind, _)| kind));
        for kind in model.messages.keys() {
            if self.used.contains(kind.as_str()) {
                continue;
            }
            if awaited.contains(kind.as_str()) {
                self.report(format!(
                    "{kind:?} is a signal, which is not read from a topic; remove it, and call signal_saga"
                ));
            } else {
                self.report(format!("{kind:?} is not used by any step or end event; correct or remove it"));
            }
        }
    }
}

/// A key is a string or an integer. `number` is allowed because TypeScript declares most integers so.
fn can_be_key(kind: Type) -> bool {
    matches!(kind, Type::String | Type::Integer | Type::Number | Type::Any)
}
