//! Finds the fields that make a later version's function unsafe for the instances of an earlier one.

use super::{
    calls::{Call, Renames, Role},
    model::{Model, Step},
    path::Path,
};
use std::fmt;

/// A field whose value a function would get, or leave, unlike in any instance of its own version.
#[derive(Clone, Debug)]
pub struct Hazard {
    pub field: String,
    /// The version whose function would run.
    pub version: u32,
    /// Whether both versions were stored before release 0.6.0, and so have run together already.
    pub is_tolerated: bool,
    /// Names that function.
    function: String,
    /// The type of the message that calls it.
    kind: String,
    cause: Cause,
    /// The last stage whose functions must not run either: each would take the instance further from an upgrade.
    until: Option<usize>,
}

#[derive(Clone, Debug)]
enum Cause {
    /// The instance lacks this step, or has it later.
    ReadsAddedResult(String),
    SharesAddedResult(String),
    /// The instance has this step, but does not keep the field.
    ReadsDiscardedResult(String),
    /// This command or wait reads the function's result.
    ReturnsDiscardedResult(String),
    NotPassed,
    NoConstantDefault,
    /// The function no longer reads this field.
    Replaces(String),
}

/// A call of an earlier version, and that of the version whose function answers it.
pub(super) struct Pair<'d> {
    pub old: (&'d Model, Call<'d>),
    pub new: (&'d Model, Call<'d>),
    pub renames: &'d Renames,
}

impl Pair<'_> {
    pub fn hazards(&self) -> Vec<Hazard> {
        let (_, call) = self.new;
        let of_reads = call.reads().into_iter().filter_map(|field| self.read(field).or_else(|| self.default(field)));
        of_reads.chain(call.changes().filter_map(|field| self.change(field))).collect()
    }

    /// The function must get every earlier step's result.
    fn read(&self, field: &str) -> Option<Hazard> {
        let ((old, old_call), (new, call)) = (self.old, self.new);
        let mut writers = new.placed_steps().filter(|(stage, step)| call.follows(*stage) && step.writes(field));
        writers.find_map(|(_, writer)| match old.predecessor(writer, self.renames) {
            Some((stage, own)) if old_call.follows(stage) => (!own.writes(field)).then(|| {
                let hazard = self.hazard(field, Cause::ReadsDiscardedResult(own.name.clone()));
                Hazard { until: hazard.until.max(Some(stage)), ..hazard }
            }),
            _ => Some(self.hazard(field, Cause::ReadsAddedResult(writer.name.clone()))),
        })
    }

    /// A field that the command lacks must be a new one, whose default is the same for every call.
    fn default(&self, field: &str) -> Option<Hazard> {
        let ((old, old_call), (new, call)) = (self.old, self.new);
        call.inputs.0.iter().find(|(name, value)| value.reads(field) && !old_call.inputs.0.contains_key(*name))?;
        let is_computed = new.state.get(field).is_some_and(|it| !it.is_optional) && !new.defaults.contains_key(field);
        let mut dropped = old_call.inputs.paths().into_iter().filter_map(Path::field);
        let cause = match dropped.find(|read| !new.state.contains_key(*read)) {
            _ if old.state.contains_key(field) => Cause::NotPassed,
            Some(former) => Cause::Replaces(former.to_owned()),
            None => is_computed.then_some(Cause::NoConstantDefault)?,
        };
        Some(self.hazard(field, cause))
    }

    /// Its result must not count on what the instance will not do with it.
    fn change(&self, field: &str) -> Option<Hazard> {
        let ((old, old_call), (new, call)) = (self.old, self.new);
        let Role::Step((stage, _)) = call.role else { return None };
        let is_added = |step: &Step| old.predecessor(step, self.renames).is_none();
        if let Some(added) = new.steps().find(|step| step.writes(field) && is_added(step)) {
            return Some(self.hazard(field, Cause::SharesAddedResult(added.name.clone())));
        }
        let mut later = new.placed_steps().filter(|(other, _)| *other > stage).map(|(_, step)| step);
        let reader = later.find(|step| !step.stuck_on_failure && step.reads(field) && !is_added(step))?;
        let is_discarded = old_call.changes().all(|kept| kept != field);
        is_discarded.then(|| self.hazard(field, Cause::ReturnsDiscardedResult(reader.name.clone())))
    }

    fn hazard(&self, field: &str, cause: Cause) -> Hazard {
        let ((_, call), (new, _)) = (self.old, self.new);
        let until = match call.role {
            Role::Step((stage, _)) => Some(stage),
            Role::Undo(_) => None,
            Role::End => Some(usize::MAX),
        };
        let (field, function, kind) = (field.to_owned(), call.name(), call.kind.to_owned());
        Hazard { field, version: new.version, is_tolerated: false, function, kind, cause, until }
    }
}

impl Hazard {
    /// Whether it forbids a call of the earlier version.
    pub(super) fn forbids(&self, call: Call<'_>) -> bool {
        self.kind == call.kind || matches!(call.role, Role::Step((stage, _)) if Some(stage) <= self.until)
    }
}

impl fmt::Display for Hazard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { field, version, function, .. } = self;
        write!(f, "in version {version}, {function} ")?;
        match &self.cause {
            Cause::ReadsAddedResult(step) => {
                write!(f, "reads `{field}` from the step {step:?}, which this version does not run before it")
            }
            Cause::SharesAddedResult(step) => {
                write!(f, "changes `{field}` together with the step {step:?}, which this version lacks")
            }
            Cause::ReadsDiscardedResult(step) => {
                write!(f, "reads `{field}` from the step {step:?}, whose result this version discards")
            }
            Cause::ReturnsDiscardedResult(step) => {
                write!(f, "returns `{field}` for the step {step:?}, but this version discards it")
            }
            Cause::NotPassed => {
                write!(f, "reads `{field}`, but would get its default, since this version does not pass it")
            }
            Cause::NoConstantDefault => write!(f, "reads the new field `{field}`, which has no constant default"),
            Cause::Replaces(former) => write!(f, "reads `{field}` instead of `{former}`, and would get its default"),
        }
    }
}
