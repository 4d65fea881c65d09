//! Finds the fields that make a later version's function unsafe for the instances of an earlier one.

use super::{
    Document,
    calls::{CONDITION_FIELD, Call, Placed, Renames, Role, are_same, is_decision},
    members::{Members, field_of},
    model::{Model, Step},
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
    cause: Cause,
    /// The type of the message that calls it, unless it may run.
    kind: Option<String>,
    /// The number of stages whose functions must not run either: each would take the instance further from an upgrade.
    stages: usize,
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
    /// The instance may leave out this step, which always runs in the later version.
    ReadsUncertainResult(String),
    /// It is called for other parts; the field is the list of either version.
    OtherParts,
    /// It may leave a test to its condition, which compares this path or else calls a function, unlike the instance's.
    UntestedCondition(Option<String>),
    /// The field is a new member of one that this step sets.
    ReadsNewMember(String),
    NotPassed,
    NoConstantDefault,
    /// This version in between has another default.
    ChangedDefault(u32),
    /// The function no longer reads this field.
    Replaces(String),
}

/// A call of an earlier version, and that of the version whose function answers it.
pub(super) struct Pair<'d> {
    pub old: (&'d Model, Call<'d>),
    pub new: (&'d Model, Call<'d>),
    /// Those of the earlier version, and of the later one.
    pub members: [&'d Members; 2],
    pub renames: &'d Renames,
    /// The stored versions between the two.
    pub between: &'d [&'d Document],
}

impl Pair<'_> {
    pub fn hazards(&self) -> Vec<Hazard> {
        let (_, call) = self.new;
        let of_read = |field| self.read(field).or_else(|| self.read_later(field)).or_else(|| self.default(field));
        let of_changes = call.changes().filter_map(|field| self.change(field));
        let of_entry = self.parts().into_iter().chain(self.condition());
        of_entry
            .chain(call.reads().into_iter().filter_map(of_read))
            .chain(of_changes)
            .chain(self.of_members())
            .collect()
    }

    /// A new member gets its default, which must stand in neither for a removed field nor for a step's result.
    pub fn of_members(&self) -> impl Iterator<Item = Hazard> {
        let ((new, call), [old_members, members]) = (self.new, self.members);
        let reads = call.reads();
        members.missing_in(old_members).filter(move |it| reads.contains(field_of(it))).filter_map(move |member| {
            let may_precede = |stage| call.follows(stage) || matches!(call.role, Role::Undo(_));
            let writer = new.placed_steps().find(|(stage, step)| may_precede(*stage) && step.writes(field_of(member)));
            let differs =
                |other: &&&Document| other.members.get(member).is_some_and(|it| Some(it) != members.get(member));
            let sibling = old_members.missing_in(members).find(|former| field_of(former) == field_of(member));
            let cause = match (sibling.or_else(|| self.removed_input()), writer) {
                (Some(former), _) => Cause::Replaces(former.to_owned()),
                (None, Some((_, writer))) => Cause::ReadsNewMember(writer.name.clone()),
                _ if members.get(member)?.is_required => Cause::NoConstantDefault,
                (None, None) => Cause::ChangedDefault(self.between.iter().find(differs)?.version()),
            };
            Some(self.hazard(member, cause))
        })
    }

    /// A field or a member that the earlier function reads, and the later version lacks.
    fn removed_input(&self) -> Option<&str> {
        let (reads, [old_members, members]) = (self.old.1.reads(), self.members);
        let field = reads.iter().copied().find(|read| !self.new.0.state.contains_key(*read));
        field.or_else(|| old_members.missing_in(members).find(|member| reads.contains(field_of(member))))
    }

    /// Only that function is stopped: an upgrade remains possible until it has run.
    fn condition(&self) -> Option<Hazard> {
        let (Role::Step((_, old)), Role::Step((_, new))) = (self.old.1.role, self.new.1.role) else { return None };
        let path = new.further_test(old)?;
        let cause = Cause::UntestedCondition((!is_decision(path)).then(|| path.to_string()));
        Some(Hazard { stages: 0, ..self.hazard(&format!("{CONDITION_FIELD}{}", new.name), cause) })
    }

    /// Whether the answering function counts on other parts, or on a further test.
    pub fn has_other_entry(&self) -> bool {
        self.parts().or_else(|| self.condition()).is_some()
    }

    /// A function for a whole list must not be called for each element, nor for those of another list.
    fn parts(&self) -> Option<Hazard> {
        let [old, new] = [self.old.1, self.new.1].map(|call| Some(&call.step()?.each.as_ref()?.source));
        let is_same = old.map(|path| (&path.root, &path.segments)) == new.map(|path| (&path.root, &path.segments));
        Some(self.hazard(new.or(old).filter(|_| !is_same)?.field()?, Cause::OtherParts))
    }

    fn predecessor(&self, step: &Step) -> Option<Placed<'_>> {
        self.old.0.predecessor(self.new.0, step, self.renames)
    }

    /// The function must get every earlier step's result.
    fn read(&self, field: &str) -> Option<Hazard> {
        let ((_, old_call), (new, call)) = (self.old, self.new);
        let mut writers = new.placed_steps().filter(|(stage, step)| call.follows(*stage) && step.writes(field));
        writers.find_map(|(_, writer)| match self.predecessor(writer) {
            Some((stage, own)) if old_call.follows(stage) && !own.writes(field) => {
                Some(self.discarded(field, (stage, own)))
            }
            Some((stage, own)) if old_call.follows(stage) => {
                let is_certain = |step: &Step| step.request.when.is_none() && !step.optional;
                (is_certain(writer) && !is_certain(own))
                    .then(|| self.hazard(field, Cause::ReadsUncertainResult(own.name.clone())))
            }
            _ => Some(self.hazard(field, Cause::ReadsAddedResult(writer.name.clone()))),
        })
    }

    /// An undo also gets the results of the later steps that have run, and it and the end function those of their undos.
    fn read_later(&self, field: &str) -> Option<Hazard> {
        let (new, call) = self.new;
        let first = match call.role {
            Role::Step(_) => return None,
            Role::Undo((stage, _)) => stage + 1,
            Role::End => 0,
        };
        new.placed_steps().filter(|(stage, _)| *stage >= first).find_map(|(_, writer)| {
            let (stage, own) = self.predecessor(writer)?;
            if writer.undo_writes(field) && !own.undo_writes(field) {
                return Some(self.hazard(field, Cause::ReadsDiscardedResult(own.name.clone())));
            }
            // it suffices to stop that step, since the undo must cope without it anyway
            (writer.writes(field) && !own.writes(field))
                .then(|| Hazard { kind: None, ..self.discarded(field, (stage, own)) })
        })
    }

    fn discarded(&self, field: &str, (stage, step): Placed<'_>) -> Hazard {
        let hazard = self.hazard(field, Cause::ReadsDiscardedResult(step.name.clone()));
        Hazard { stages: hazard.stages.max(stage + 1), ..hazard }
    }

    /// A field that the command lacks must be a new one, whose default is the same for every call.
    fn default(&self, field: &str) -> Option<Hazard> {
        let ((old, old_call), (new, call)) = (self.old, self.new);
        let lacking = call.inputs.0.iter().filter(|(name, _)| !old_call.inputs.0.contains_key(*name));
        lacking.flat_map(|(_, value)| value.paths()).find(|path| call.source(path) == Some(field))?;
        let default = new.defaults.get(field);
        let differs =
            |other: &&Model| other.state.contains_key(field) && !are_same(&other.defaults.get(field), &default);
        let cause = match self.removed_input() {
            _ if old.state.contains_key(field) => Cause::NotPassed,
            Some(former) => Cause::Replaces(former.to_owned()),
            None if default.is_none() && new.state.get(field).is_some_and(|it| !it.is_optional) => {
                Cause::NoConstantDefault
            }
            None => Cause::ChangedDefault(self.between.iter().map(|it| &*it.model).find(differs)?.version),
        };
        Some(self.hazard(field, cause))
    }

    /// Its result must not count on what the instance will not do with it.
    fn change(&self, field: &str) -> Option<Hazard> {
        let ((_, old_call), (new, call)) = (self.old, self.new);
        let Role::Step((stage, _)) = call.role else { return None };
        let is_added = |step: &Step| self.predecessor(step).is_none();
        if let Some(added) = new.steps().find(|step| step.writes(field) && is_added(step)) {
            return Some(self.hazard(field, Cause::SharesAddedResult(added.name.clone())));
        }
        let mut later = new.placed_steps().filter(|(other, _)| *other > stage).map(|(_, step)| step);
        let reader = later.find(|step| !step.is_function() && step.reads(field) && !is_added(step))?;
        let is_discarded = old_call.changes().all(|kept| kept != field);
        is_discarded.then(|| self.hazard(field, Cause::ReturnsDiscardedResult(reader.name.clone())))
    }

    fn hazard(&self, field: &str, cause: Cause) -> Hazard {
        let ((old, call), (new, _)) = (self.old, self.new);
        let stages = match call.role {
            Role::Step((stage, _)) => stage + 1,
            Role::Undo(_) => 0,
            Role::End => old.stages.len(),
        };
        let (field, function, kind) = (field.to_owned(), call.name(), Some(call.kind.to_owned()));
        Hazard { field, version: new.version, is_tolerated: false, function, cause, kind, stages }
    }
}

impl Hazard {
    /// Whether it forbids a call of the earlier version.
    pub(super) fn forbids(&self, call: Call<'_>) -> bool {
        self.kind.as_deref() == Some(call.kind) || matches!(call.role, Role::Step((stage, _)) if stage < self.stages)
    }

    /// What to do about it. An upgrade helps neither an instance that `has_ended`, nor one that lacks a value.
    pub fn remedies(&self, document: &Document, has_ended: bool) -> String {
        let (saga, from, to) = (document.name(), document.version(), self.version);
        if from == to {
            return format!(
                "Give version {from} its own copy of the earlier types. If the default is right for it, add a waiver for `{}`",
                self.field
            );
        }
        let upgrade = match self.cause {
            _ if has_ended => String::new(),
            Cause::NoConstantDefault | Cause::Replaces(_) => String::new(),
            _ => format!(
                ", or run `malote saga upgrade --definition {saga:?} --version {from} --to {to}` for the sagas that it accepts"
            ),
        };
        let waived = match self.cause {
            Cause::UntestedCondition(_) => "the function is right without that test",
            _ => "the default is right for it",
        };
        format!("Keep version {from} with its own functions{upgrade}. If {waived}, add a waiver for `{}`", self.field)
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
            Cause::ReadsUncertainResult(step) => {
                write!(f, "reads `{field}` from the step {step:?}, which this version may leave out")
            }
            Cause::OtherParts => {
                write!(f, "has another `each` than in this version, so it would get other parts of `{field}`")
            }
            Cause::UntestedCondition(None) => {
                write!(f, "runs only if a function as its condition holds, which this version does not call")
            }
            Cause::UntestedCondition(Some(path)) => {
                write!(f, "runs only if a condition on `{path}` holds, which this version does not test")
            }
            Cause::ReadsNewMember(step) => {
                write!(f, "reads the new field `{field}`, which the step {step:?} may set, but has not for older sagas")
            }
            Cause::NotPassed => {
                write!(f, "reads `{field}`, but would get its default, since this version does not pass it")
            }
            Cause::NoConstantDefault => write!(f, "reads the new field `{field}`, which has no constant default"),
            Cause::ChangedDefault(other) => {
                write!(f, "reads the new field `{field}`, which has another default in version {other}")
            }
            Cause::Replaces(former) => write!(f, "reads `{field}` instead of `{former}`, and would get its default"),
        }
    }
}
