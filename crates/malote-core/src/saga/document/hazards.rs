//! Decides whether a later version's function is safe for a saga that began under an earlier version.
//!
//! Old sagas keep their own steps, but call today's functions. Suppose that version 2 adds a step that sets `tax`, and
//! that its function "charge" reads `tax`. An order of version 1 never runs that step, so it would be charged the
//! default. That is a *hazard*: the function would get, or leave, a value unlike in any saga of its own version.
//!
//! A hazard *stops* the call, so that the function does not run. The usual remedy is to *upgrade* the saga (instance)
//! to the later version. That is refused once the saga has come too far, so a hazard may stop earlier steps too.
//!
//! A call is a message that runs a function: a step, its compensation (undo), or the end function. A stage is a group
//! of steps that run side by side. A field is at the top of the state, and a member is nested in one, like
//! `lines[].price`. A step with `each` has a part for each element of a list, and calls its function for each part.
//! Throughout, `old` is the saga's version, and `new` is the version whose function would run.

use super::{
    Document,
    calls::{CONDITION_FIELD, Call, Placed, Renames, Role, is_decision},
    defaults::FieldDefault,
    hazard::{Cause, Hazard},
    members::{Members, field_of},
    model::{End, Model, Step},
    path::Path,
    undos::UNDO_FIELD,
};
use crate::saga::Status;

/// A call, with the version that it belongs to.
#[derive(Clone, Copy)]
pub(super) struct Side<'d> {
    pub document: &'d Document,
    pub model: &'d Model,
    pub members: &'d Members,
    pub call: Call<'d>,
    /// Whether its step has a real undo. `None` if that is unknown, or it is the end function.
    pub has_real_undo: Option<bool>,
}

impl<'d> Side<'d> {
    pub fn new(document: &'d Document, call: Call<'d>) -> Self {
        let has_real_undo = call.step().and_then(|step| document.undoes(step));
        Self { document, model: &document.model, members: &document.members, call, has_real_undo }
    }

    /// The list for each of whose elements the function is called.
    fn list(self) -> Option<&'d Path> {
        Some(&self.call.step()?.each.as_ref()?.source)
    }
}

/// A saga's call, and that of the version whose function answers it.
pub(super) struct Pair<'d> {
    pub old: Side<'d>,
    pub new: Side<'d>,
    pub renames: &'d Renames,
    /// The stored versions between the two.
    pub between: &'d [&'d Document],
}

impl Pair<'_> {
    pub fn hazards(&self) -> Vec<Hazard> {
        let mut hazards = Vec::new();
        hazards.extend(self.other_parts());
        hazards.extend(self.untested_condition());
        hazards.extend(self.removed_undo());
        hazards.extend(self.unreachable_undo());
        for field in self.new.call.reads() {
            let hazard = self
                .missing_earlier_result(field)
                .or_else(|| self.missing_later_result(field))
                .or_else(|| self.wrong_default(field));
            hazards.extend(hazard);
        }
        for field in self.new.call.changes() {
            hazards.extend(self.misused_result(field));
        }
        hazards.extend(self.member_hazards());
        hazards
    }

    /// Whether the function reads a result that the saga's version does not compute, or does not store.
    pub fn lacks_result(&self) -> bool {
        let is_missing =
            |field| self.missing_earlier_result(field).or_else(|| self.missing_later_result(field)).is_some();
        self.new.call.reads().into_iter().any(is_missing)
    }

    /// The hazards of the new members in the fields that the function reads.
    pub fn member_hazards(&self) -> Vec<Hazard> {
        let reads = self.new.call.reads();
        let mut hazards = Vec::new();
        for member in self.new.members.missing_in(self.old.members) {
            if reads.contains(field_of(member))
                && let Some(cause) = self.wrong_member_default(member)
            {
                hazards.push(self.hazard(member, cause));
            }
        }
        hazards
    }

    /// A new member gets its default, which must stand in neither for a removed field nor for a step's result.
    fn wrong_member_default(&self, member: &str) -> Option<Cause> {
        let field = field_of(member);
        let removed_beside = self.removed_members().find(|former| field_of(former) == field);
        if let Some(former) = removed_beside.or_else(|| self.removed_input()) {
            return Some(Cause::Replaces(former.to_owned()));
        }
        let call = self.new.call;
        let writer = self.new.model.placed_steps().find(|(stage, step)| match call.role {
            _ if call.gets_result_of((*stage, step)) => step.writes(field),
            Role::Undo(_) => self.undo_may_get((*stage, step), field),
            Role::Step(_) | Role::End => false,
        });
        if let Some((_, writer)) = writer {
            return Some(Cause::ReadsNewMember(writer.name.clone()));
        }
        let declared = self.new.members.get(member)?;
        if declared.is_required {
            return Some(Cause::NoConstantDefault);
        }
        let differing =
            self.between.iter().find(|version| version.members.get(member).is_some_and(|other| other != declared))?;
        Some(Cause::ChangedDefault(differing.version()))
    }

    /// Whether an undo may get a field from this later step of the new version. The saga's own version decides how long
    /// it may compensate, so the field counts unless the step is final in both.
    fn undo_may_get(&self, (stage, writer): Placed<'_>, field: &str) -> bool {
        let is_final_in_old = self.predecessor(writer).is_none_or(|(old_stage, _)| self.old.model.is_final(old_stage));
        self.new.model.undos_may_get((stage, writer), field) || (writer.writes(field) && !is_final_in_old)
    }

    fn removed_members(&self) -> impl Iterator<Item = &str> {
        self.old.members.missing_in(self.new.members)
    }

    /// A field or a member that the old function reads, and the new version lacks. It may have been renamed.
    fn removed_input(&self) -> Option<&str> {
        let reads = self.old.call.reads();
        let field = reads.iter().copied().find(|read| !self.new.model.state.contains_key(*read));
        field.or_else(|| self.removed_members().find(|member| reads.contains(field_of(member))))
    }

    /// The function may count on a test that only the new version's condition makes.
    fn untested_condition(&self) -> Option<Hazard> {
        let Role::Step((_, old)) = self.old.call.role else { return None };
        let Role::Step((_, new)) = self.new.call.role else { return None };
        let path = new.further_test(old)?;
        let compared = if is_decision(path) { None } else { Some(path.to_string()) };
        let hazard = self.hazard(&format!("{CONDITION_FIELD}{}", new.name), Cause::UntestedCondition(compared));
        // only that function is stopped: an upgrade remains possible until it has run
        Some(Hazard { stopped_stages: 0, ..hazard })
    }

    /// An empty undo must not stand in for a real one.
    fn removed_undo(&self) -> Option<Hazard> {
        let Role::Undo((_, step)) = self.old.call.role else { return None };
        let is_removed = self.old.has_real_undo? && !self.new.has_real_undo?;
        is_removed.then(|| self.hazard(&format!("{UNDO_FIELD}{}", step.name), Cause::RemovedUndo))
    }

    /// A saga with an empty undo calls the new version's real one, but a saga without any undo cannot.
    fn unreachable_undo(&self) -> Option<Hazard> {
        let step = self.old.call.step().filter(|step| step.undo.is_empty() && self.needs_other_undo())?;
        let hazard = self.hazard(&format!("{UNDO_FIELD}{}", step.name), Cause::UnreachableUndo);
        // only that function is stopped: an upgrade remains possible until it has run
        Some(Hazard { stopped_stages: 0, ..hazard })
    }

    /// Whether the function of a step counts on a real undo, which the saga's version lacks although it may compensate.
    fn needs_other_undo(&self) -> bool {
        let Role::Step((stage, step)) = self.old.call.role else { return false };
        // not even an operator can compensate a step that has neither
        let is_final = self.old.model.is_final(stage) || (step.undo.is_empty() && !step.nothing_to_undo);
        (self.old.has_real_undo, self.new.has_real_undo) == (Some(false), Some(true)) && !is_final
    }

    /// Whether the function cannot stand in, because only one version has a real undo for its step.
    pub fn has_other_undo(&self) -> bool {
        match self.old.call.role {
            Role::Undo(_) => self.old.has_real_undo.zip(self.new.has_real_undo).is_some_and(|(old, new)| old != new),
            Role::Step(_) | Role::End => self.needs_other_undo(),
        }
    }

    /// Whether the function expects another *entry* into its step: the parts of another list, or a condition that the
    /// old version does not test.
    pub fn has_other_entry(&self) -> bool {
        self.other_parts().is_some() || self.untested_condition().is_some()
    }

    /// A function for a whole list must not be called for each element, nor for those of another list.
    fn other_parts(&self) -> Option<Hazard> {
        if self.old.call.step()?.has_same_list(self.new.call.step()?) {
            return None;
        }
        let list = self.new.list().or(self.old.list())?;
        Some(self.hazard(list.field()?, Cause::OtherParts))
    }

    /// The old version's step that corresponds to this one of the new version.
    fn predecessor(&self, step: &Step) -> Option<Placed<'_>> {
        self.old.model.predecessor(self.new.model, step, self.renames)
    }

    /// Each step that sets a field before the function in the new version must also do so in the old one.
    fn missing_earlier_result(&self, field: &str) -> Option<Hazard> {
        let always_runs = |step: &Step| step.request.when.is_none() && !step.optional;
        for (stage, writer) in self.new.model.placed_steps() {
            if !self.new.call.gets_result_of((stage, writer)) || !writer.writes(field) {
                continue;
            }
            let run_before = self.predecessor(writer).filter(|old| self.old.call.gets_result_of(*old));
            let Some((old_stage, old_step)) = run_before else {
                return Some(self.hazard(field, Cause::ReadsAddedResult(writer.name.clone())));
            };
            if !old_step.writes(field) {
                return Some(self.discarded(field, (old_stage, old_step)));
            }
            if self.new.call.follows(stage) && always_runs(writer) && !always_runs(old_step) {
                return Some(self.hazard(field, Cause::ReadsUncertainResult(old_step.name.clone())));
            }
        }
        None
    }

    /// An undo may read the results of later steps and of their undos, and the end function those of any undo. So the
    /// old version must store those results wherever the new one does.
    fn missing_later_result(&self, field: &str) -> Option<Hazard> {
        let first_stage = match self.new.call.role {
            Role::Step(_) => return None,
            Role::Undo((stage, _)) => stage + 1,
            Role::End => 0,
        };
        // the other undos of its stage, and those of its own loop, may run before it too
        let is_beside = |(stage, writer): Placed<'_>| match self.new.call.role {
            Role::Undo((own_stage, own)) => stage == own_stage && (own.name != writer.name || own.is_loop()),
            Role::Step(_) | Role::End => false,
        };
        for (stage, writer) in self.new.model.placed_steps().filter(|it| it.0 >= first_stage || is_beside(*it)) {
            let Some((old_stage, old_step)) = self.predecessor(writer) else { continue };
            if writer.undo_writes(field) && !old_step.undo_writes(field) {
                return Some(self.hazard(field, Cause::ReadsDiscardedResult(old_step.name.clone())));
            }
            if stage >= first_stage && self.undo_may_get((stage, writer), field) && !old_step.writes(field) {
                // only that step is stopped: the undo may run, since it must also work if that step never ran
                return Some(Hazard { stopped_type: None, ..self.discarded(field, (old_stage, old_step)) });
            }
        }
        None
    }

    /// The hazard of a result that the old version does not store. It also stops the step that would return it.
    fn discarded(&self, field: &str, (stage, step): Placed<'_>) -> Hazard {
        let hazard = self.hazard(field, Cause::ReadsDiscardedResult(step.name.clone()));
        Hazard { stopped_stages: hazard.stopped_stages.max(stage + 1), ..hazard }
    }

    /// A field that the old command lacks must be a new one, whose default is the same for every call.
    fn wrong_default(&self, field: &str) -> Option<Hazard> {
        if !self.command_lacks(field) {
            return None;
        }
        if self.old.model.state.contains_key(field) {
            return Some(self.hazard(field, Cause::NotPassed));
        }
        if let Some(former) = self.removed_input() {
            return Some(self.hazard(field, Cause::Replaces(former.to_owned())));
        }
        if matches!(self.new.document.default_of(field), FieldDefault::NotConstant) {
            return Some(self.hazard(field, Cause::NoConstantDefault));
        }
        let mut declaring = self.between.iter().filter(|version| version.model.state.contains_key(field));
        let differing = declaring.find(|version| version.has_other_default(self.new.document, field))?;
        Some(self.hazard(field, Cause::ChangedDefault(differing.version())))
    }

    /// Whether the function takes a field through an input that the old command does not have.
    fn command_lacks(&self, field: &str) -> bool {
        let call = self.new.call;
        let new_inputs = call.inputs.0.iter().filter(|(name, _)| !self.old.call.inputs.0.contains_key(*name));
        new_inputs.flat_map(|(_, value)| value.paths()).any(|path| call.source(path) == Some(field))
    }

    /// A function's result must not count on a step that the old version lacks, nor be discarded before a step needs
    /// it.
    fn misused_result(&self, field: &str) -> Option<Hazard> {
        let Role::Step((stage, _)) = self.new.call.role else { return self.discarded_undo_result(field) };
        let Role::Step((old_stage, _)) = self.old.call.role else { return None };
        let is_added = |step: &Step| self.predecessor(step).is_none();
        let mut undos = self.new.model.calls().filter(|call| matches!(call.role, Role::Undo(_)));
        let is_read_by_undo = !self.old.model.is_final(old_stage) && undos.any(|undo| undo.reads().contains(field));
        if (is_read_by_undo || self.new.model.is_read_from(stage + 1, field))
            && let Some(added) = self.new.model.steps().find(|step| step.writes(field) && is_added(step))
        {
            return Some(self.hazard(field, Cause::SharesAddedResult(added.name.clone())));
        }
        let is_stored_by_old = self.old.call.changes().any(|kept| kept == field);
        if is_stored_by_old {
            return None;
        }
        let may_compensate = !self.old.model.is_final(old_stage);
        let reader = self
            .later_step_that_reads(stage, field)
            .or_else(|| self.undo_that_reads(stage, field).filter(|_| may_compensate))
            .or_else(|| {
                let is_possible =
                    |end| end != End::Function && (may_compensate || end != End::Status(Status::Compensated));
                self.end_event_that_reads(field, is_possible)
            })?;
        Some(self.hazard(field, Cause::ReturnsDiscardedResult(reader)))
    }

    /// The same for an undo, after which only other undos and the end read the state.
    fn discarded_undo_result(&self, field: &str) -> Option<Hazard> {
        let Role::Undo((stage, _)) = self.new.call.role else { return None };
        if self.old.call.changes().any(|kept| kept == field) {
            return None;
        }
        let at_end = || self.end_event_that_reads(field, |end| end == End::Status(Status::Compensated));
        let reader = stage.checked_sub(1).and_then(|earlier| self.undo_that_reads(earlier, field)).or_else(at_end)?;
        Some(self.hazard(field, Cause::ReturnsDiscardedResult(reader)))
    }

    /// Names a step that reads a field without a function's input. A function that reads it has its own hazard.
    fn later_step_that_reads(&self, stage: usize, field: &str) -> Option<String> {
        let needs_field = |step: &Step| {
            let Some((_, old)) = self.predecessor(step) else { return false };
            if step.is_function() { step.tests(field) && old.tests(field) } else { step.reads(field) }
        };
        let (_, step) = self.new.model.placed_steps().find(|(other, step)| *other > stage && needs_field(step))?;
        Some(format!("the step {:?}", step.name))
    }

    /// The same for the undos of the stages up to this one.
    fn undo_that_reads(&self, last_stage: usize, field: &str) -> Option<String> {
        let reads = |step: &Step| step.undo_tests(field) || (!step.is_function() && step.undo_sends(field));
        let needs_field = |step: &Step| reads(step) && self.predecessor(step).is_some_and(|(_, old)| reads(old));
        let (_, step) =
            self.new.model.placed_steps().find(|(stage, step)| *stage <= last_stage && needs_field(step))?;
        Some(format!("the undo of {:?}", step.name))
    }

    /// Names an event at one of these ends that has the field in both versions.
    fn end_event_that_reads(&self, field: &str, is_possible: impl Fn(End) -> bool) -> Option<String> {
        let mut events = self.new.model.on_end.iter().filter(|(end, _)| is_possible(**end));
        let (_, event) = events.find(|(end, event)| {
            let old = self.old.model.on_end.get(end);
            event.reads(field) && old.is_some_and(|old| old.reads(field))
        })?;
        Some(format!("the event {}", event.publish))
    }

    /// Stops the call, and the stages that lead up to it. For an undo, only the call is stopped.
    fn hazard(&self, field: &str, cause: Cause) -> Hazard {
        let call = self.old.call;
        let stopped_stages = match call.role {
            Role::Step((stage, _)) => stage + 1,
            Role::Undo(_) => 0,
            Role::End => self.old.model.stages.len(),
        };
        Hazard {
            field: field.to_owned(),
            version: self.new.model.version,
            is_tolerated: false,
            function: call.name(),
            cause,
            stopped_type: Some(call.kind.to_owned()),
            stopped_stages,
        }
    }
}
