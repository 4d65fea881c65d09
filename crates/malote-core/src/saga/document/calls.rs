//! Tells what each function and step of a document reads and sets, and which ones correspond in two versions.
//!
//! Suppose that an order began under version 1, and version 2 has renamed its step "reserve" to "hold". The order still
//! sends the command of "reserve", and the new function "hold" answers it. Before `hazards.rs` can judge whether that
//! is safe, it must pair the two. Steps correspond by name, else by a declared renaming, else by the type of their
//! message.
//!
//! A *call* is a message that runs a function of the saga's own service: a step, its compensation (undo), or the
//! function at the saga's end. A stage is a group of steps that run side by side. A step with `each` has a part for
//! each element of a list, and its mappings read that element as `part`. A *mapping* copies values from the saga's
//! state to a command, or from a reply to the state.

use super::{
    model::{Action, End, EndEvent, Model, Request, Step},
    path::{Path, Root},
    value::{Mapping, split_target},
};
use std::collections::{BTreeMap, BTreeSet};

/// The new name of each renamed step.
pub(super) type Renames = BTreeMap<String, String>;

/// The prefix of the state's field in which a library stores the result of a condition that is a function.
pub(super) const CONDITION_FIELD: &str = "when:";

/// A step with its stage.
pub(super) type Placed<'d> = (usize, &'d Step);

/// A function step, its compensation, or the end function.
#[derive(Clone, Copy)]
pub(super) struct Call<'d> {
    /// The type of its message.
    pub kind: &'d str,
    pub role: Role<'d>,
    pub inputs: &'d Mapping,
    /// `None` for the end function.
    pub results: Option<&'d Mapping>,
}

#[derive(Clone, Copy)]
pub(super) enum Role<'d> {
    Step(Placed<'d>),
    Undo(Placed<'d>),
    End,
}

impl Model {
    pub fn placed_steps(&self) -> impl Iterator<Item = Placed<'_>> {
        self.stages.iter().enumerate().flat_map(|(stage, steps)| steps.0.iter().map(move |step| (stage, step)))
    }

    pub fn find(&self, name: &str) -> Option<Placed<'_>> {
        self.placed_steps().find(|(_, step)| step.name == name)
    }

    pub fn calls(&self) -> impl Iterator<Item = Call<'_>> {
        let functions = self.placed_steps().filter(|(_, step)| step.is_function());
        let step_calls = functions.flat_map(|(stage, step)| {
            let forward = Call::new(&step.request, Role::Step((stage, step)));
            let undos = step.undo.iter().map(move |undo| Call::new(undo, Role::Undo((stage, step))));
            [forward].into_iter().chain(undos)
        });
        let end = self.on_end.get(&End::Function);
        let end_call = end.map(|end| Call { kind: &end.publish, role: Role::End, inputs: &end.fields, results: None });
        step_calls.chain(end_call)
    }

    pub fn call(&self, kind: &str) -> Option<Call<'_>> {
        self.calls().find(|call| call.kind == kind)
    }

    /// Whether it sends, awaits or publishes this type.
    pub fn uses(&self, kind: &str) -> bool {
        let mut requests = self.steps().flat_map(Step::requests);
        self.on_end.values().any(|event| event.publish == kind)
            || requests.any(|request| {
                request.subject() == Some(kind) || self.replies(request).iter().any(|(reply, _)| *reply == kind)
            })
    }

    /// Whether a step of this stage or a later one reads a field, or an event at the saga's end does.
    pub fn is_read_from(&self, first_stage: usize, field: &str) -> bool {
        self.placed_steps().any(|(stage, step)| stage >= first_stage && step.reads(field))
            || self.on_end.values().any(|event| event.reads(field))
    }

    /// Whether nothing is undone once this stage has succeeded: it is or follows a pivot that not even an operator can undo.
    pub fn is_final(&self, stage: usize) -> bool {
        let is_irreversible = |step: &Step| step.pivot && step.undo.is_empty() && !step.nothing_to_undo;
        self.placed_steps().any(|(pivot_stage, step)| pivot_stage <= stage && is_irreversible(step))
    }

    /// Whether the undo of an earlier step may get a field from this step.
    pub fn undos_may_get(&self, (stage, step): Placed<'_>, field: &str) -> bool {
        if self.is_final(stage) { step.pivot && step.request.refused.writes(field) } else { step.writes(field) }
    }

    /// The call whose function answers `old`, a call of another version: the one with the same message type, else that
    /// of the renamed step.
    pub fn successor(&self, old: Call<'_>, renames: &Renames) -> Option<Call<'_>> {
        let renamed = self.calls().find(|call| match (old.role, call.role) {
            (Role::Step((_, old)), Role::Step((_, new))) | (Role::Undo((_, old)), Role::Undo((_, new))) => {
                renames.get(&old.name) == Some(&new.name)
            }
            _ => false,
        });
        self.call(old.kind).or(renamed)
    }

    /// A result of its call in which other steps or undos share differently in another version. Suppose that `price` and `tax`
    /// both set `total` in one, and only `price` in the other. Either version's `price` would omit the tax in the other, or add it
    /// a second time.
    pub fn divided_result<'d>(&self, call: Call<'d>, other: &Self) -> Option<&'d str> {
        let differ = |writes: &dyn Fn(&Step) -> bool| {
            let [own, theirs] = [self, other]
                .map(|model| BTreeSet::from_iter(model.steps().filter(|it| writes(it)).map(|it| &it.name)));
            own != theirs
        };
        call.changes().find(|field| match call.role {
            Role::Step(placed) => self.is_read_after(placed, field) && differ(&|step| step.writes(field)),
            Role::Undo(_) | Role::End => differ(&|step| step.undo_writes(field)),
        })
    }

    /// Its step that corresponds to `new`, a step of the version `later`.
    pub fn predecessor(&self, later: &Self, new: &Step, renames: &Renames) -> Option<Placed<'_>> {
        if let Some(namesake) = self.find(&new.name) {
            return Some(namesake);
        }
        if let Some(renamed) = self.placed_steps().find(|(_, old)| renames.get(&old.name) == Some(&new.name)) {
            return Some(renamed);
        }
        let subject = new.request.subject()?;
        let removed = self.placed_steps().filter(|(_, old)| later.find(&old.name).is_none());
        let mut alike = removed.filter(|(_, old)| old.request.subject() == Some(subject));
        let first = alike.next()?;
        // a command that two steps send identifies neither
        if alike.next().is_some() { None } else { Some(first) }
    }
}

impl<'d> Call<'d> {
    fn new(request: &'d Request, role: Role<'d>) -> Self {
        let kind = request.command().unwrap_or_default();
        Self { kind, role, inputs: &request.fields, results: Some(&request.done) }
    }

    /// Whether this call always runs after the steps of `stage`. A compensation also follows its own step's stage.
    pub fn follows(self, stage: usize) -> bool {
        match self.role {
            Role::Step((call_stage, _)) => stage < call_stage,
            Role::Undo((call_stage, _)) => stage <= call_stage,
            Role::End => true,
        }
    }

    /// Whether it may get a step's result: it follows that step, or it is a later call of that step's loop.
    pub fn gets_result_of(self, (stage, step): Placed<'_>) -> bool {
        self.follows(stage) || matches!(self.role, Role::Step((_, own)) if own.is_loop() && own.name == step.name)
    }

    /// The fields of the state that it gets.
    pub fn reads(self) -> BTreeSet<&'d str> {
        self.inputs.paths().into_iter().filter_map(|path| self.source(path)).collect()
    }

    /// The field of the state from which one of its inputs comes.
    pub fn source(self, path: &'d Path) -> Option<&'d str> {
        self.step().map_or(path.field(), |step| step.source(path))
    }

    /// `None` for the end function.
    pub fn step(self) -> Option<&'d Step> {
        match self.role {
            Role::Step((_, step)) | Role::Undo((_, step)) => Some(step),
            Role::End => None,
        }
    }

    /// The fields of the state that it sets.
    pub fn changes(self) -> impl Iterator<Item = &'d str> {
        self.results.into_iter().flat_map(|results| results.0.keys()).map(|target| split_target(target).0)
    }

    /// Such as `the undo of "reserve"`.
    pub fn name(self) -> String {
        match self.role {
            Role::Step((_, step)) => format!("{:?}", step.name),
            Role::Undo((_, step)) => format!("the undo of {:?}", step.name),
            Role::End => "the end function".into(),
        }
    }
}

impl Request {
    /// The type that it sends or waits for.
    pub fn subject(&self) -> Option<&str> {
        match &self.action {
            Action::Send { send: kind, .. } | Action::Wait { wait: kind, .. } => Some(kind),
            Action::Sleep { .. } => None,
        }
    }
}

impl Step {
    /// Whether one of its replies or signals sets a field.
    pub fn writes(&self, field: &str) -> bool {
        self.request.updates().iter().any(|update| update.writes(field))
    }

    /// The paths that its condition compares.
    pub fn compares(&self) -> impl Iterator<Item = &Path> {
        self.request.when.iter().flat_map(|when| when.comparisons()).flat_map(|comparison| comparison.paths())
    }

    /// A path that this step's condition tests, and the condition of `other` does not. This step's function may count
    /// on that test, which a saga of the other version has not made.
    pub fn further_test(&self, other: &Self) -> Option<&Path> {
        let is_same = |one: &Path, other: &Path| {
            let is_same_path = (&one.root, &one.segments) == (&other.root, &other.segments);
            // A condition that is a function stores its result in a field that is named after the step. The step may
            // be renamed, so any two such fields count as the same test.
            is_same_path || (is_decision(one) && is_decision(other))
        };
        self.compares().find(|path| !other.compares().any(|tested| is_same(tested, path)))
    }

    /// Whether both repeat for the elements of the same list, or neither repeats.
    pub fn has_same_list(&self, other: &Self) -> bool {
        let [own, others] =
            [self, other].map(|step| step.each.as_ref().map(|each| (&each.source.root, &each.source.segments)));
        own == others
    }

    /// The fields that are read on entering the step, to decide whether it runs and which parts it has.
    pub fn entry_reads(&self) -> impl Iterator<Item = &str> {
        self.compares().chain(self.each.iter().map(|each| &each.source)).filter_map(Path::field)
    }

    /// If this step only computes the condition of another step, the name of that one. A library turns a condition of
    /// "ship" that is a function into a step "ship.when", which stores its result in the field `when:ship`.
    pub fn decides(&self) -> Option<&str> {
        let stores_decision = self.request.done.0.keys().any(|target| target.starts_with(CONDITION_FIELD));
        if stores_decision { self.name.strip_suffix(".when") } else { None }
    }

    /// Whether the reply to one of its compensations sets a field.
    pub fn undo_writes(&self, field: &str) -> bool {
        self.undo.iter().flat_map(Request::updates).any(|update| update.writes(field))
    }

    /// The field of the state from which a value in its mappings comes. For `part.sku` in a step for each of
    /// `state.lines`, that is `lines`.
    pub fn source<'d>(&'d self, path: &'d Path) -> Option<&'d str> {
        if path.root == Root::Part { self.each.as_ref()?.source.field() } else { path.field() }
    }

    /// Whether it or a compensation uses a field, in a mapping, a condition or `each`.
    pub fn reads(&self, field: &str) -> bool {
        self.requests().flat_map(Request::paths).any(|path| path.field() == Some(field)) || self.tests(field)
    }

    /// Whether a field decides if it or a compensation runs, or which parts it has.
    pub fn tests(&self, field: &str) -> bool {
        self.undo_tests(field) || self.entry_reads().any(|read| read == field)
    }

    /// Whether the condition of a compensation compares a field.
    pub fn undo_tests(&self, field: &str) -> bool {
        let comparisons = self.undo.iter().flat_map(|undo| &undo.when).flat_map(|when| when.comparisons());
        comparisons.flat_map(|comparison| comparison.paths()).any(|path| path.field() == Some(field))
    }

    /// Whether the command of a compensation has a field.
    pub fn undo_sends(&self, field: &str) -> bool {
        self.undo.iter().flat_map(|undo| undo.fields.paths()).any(|path| path.field() == Some(field))
    }
}

impl EndEvent {
    pub fn reads(&self, field: &str) -> bool {
        self.fields.paths().iter().any(|path| path.field() == Some(field))
    }
}

/// Whether it holds the result of a function that is a condition.
pub(super) fn is_decision(path: &Path) -> bool {
    path.field().is_some_and(|field| field.starts_with(CONDITION_FIELD))
}

/// Compares two parts of documents by their canonical forms.
pub(super) fn are_same<T: serde::Serialize>(one: &T, other: &T) -> bool {
    serde_json::to_string(one).ok() == serde_json::to_string(other).ok()
}
