//! Refuses to upgrade a running saga to another version, the *target*, unless that would have led it through the same
//! steps.
//!
//! Suppose that an order has reserved stock and sent its charge. The target must have both steps, and no other before
//! the charge, since the order would never run it. If the target reserves only for totals above 100, this order's total
//! must be above 100.
//!
//! A stage is a group of steps that run side by side. The pivot is the step after which a saga no longer compensates.
//! A leg is the saga's record of one step, or of one part of a step that repeats for each element of a list.
//! A step is *reached* once it has a leg, even if its condition has left it out.

use super::{Check, Upgrade, legs_of, reached_steps};
use crate::saga::{
    Direction, Instance, Leg, StepState,
    document::{
        State,
        calls::{Placed, Role, are_same},
        compile::keeps_elements,
        model::{Model, Step},
    },
};
use std::{cmp::Ordering, collections::BTreeSet};

impl Upgrade<'_> {
    /// Removes the legs of the last stage, if it has failed before it sent anything. It then does not count as reached,
    /// so the target may add a step before it.
    pub(super) fn leave_unbegun_stage(&self, instance: &mut Instance<State>) {
        let stage_of = |leg: &Leg| self.from.find(&leg.id.step).map(|(stage, _)| stage);
        let Some(last_stage) = instance.legs.iter().filter_map(stage_of).max() else { return };
        let last_legs = || instance.legs.iter().filter(|leg| stage_of(leg) == Some(last_stage));
        let has_failed_unsent = last_legs().any(Leg::is_unsent);
        let has_sent_any = last_legs().any(was_sent);
        let is_compensating = instance.heading != Direction::Do;
        if has_failed_unsent && !has_sent_any && !is_compensating {
            instance.legs.retain(|leg| stage_of(leg) != Some(last_stage));
        }
    }

    /// The reached steps must be a prefix of the target's.
    pub(super) fn check_position(&self, instance: &Instance<State>) -> Check {
        let version = self.to.version;
        let mut last_stage = None;
        for name in reached_steps(instance) {
            let stage = self.stage_in_target(name)?;
            last_stage = last_stage.max(Some(stage));
        }
        let Some(last_stage) = last_stage else { return Ok(()) };

        let reached = BTreeSet::from_iter(reached_steps(instance));
        let missed =
            self.to.placed_steps().find(|(stage, step)| *stage <= last_stage && !reached.contains(&*step.name));
        let Some((_, missed)) = missed else { return Ok(()) };
        // a condition that is a function runs as a step of its own, so the refusal names the step that it guards
        Err(match missed.decides() {
            Some(name) => {
                format!("it has reached the step {name:?}, whose condition is a new function in version {version}")
            }
            None => format!("it has passed the place of the step {:?} in version {version}", missed.name),
        })
    }

    /// The target may put the steps of a reached group in sequence only if that would have made no difference. It would
    /// take an unfinished step for passed, and no longer check the results for lost updates.
    pub(super) fn check_groups(&self, instance: &Instance<State>) -> Check {
        let stages = |name| Some((self.from.find(name)?.0, self.to.find(name)?));
        let reached = Vec::from_iter(reached_steps(instance).filter_map(stages));
        let is_passed = |step: &Step| legs_of(step, &instance.legs).all(|leg| leg.state.is_passed());
        let has_run = |step: &Step| legs_of(step, &instance.legs).any(was_sent);
        for (group, (first_stage, first)) in &reached {
            for (_, (_, second)) in reached.iter().filter(|(other, (stage, _))| other == group && stage > first_stage) {
                let is_shared = |field: &String| first.writes(field) && (second.reads(field) || second.writes(field));
                let has_missed_result = second.entry_reads().any(|field| first.writes(field))
                    || (has_run(second) && self.to.state.keys().any(is_shared));
                let is_dependent = has_run(first) && has_missed_result;
                if is_dependent || !is_passed(first) || !is_passed(second) {
                    return Err(format!(
                        "it has begun {:?} in parallel with {:?}, and version {} runs them in sequence",
                        first.name, second.name, self.to.version
                    ));
                }
            }
        }
        Ok(())
    }

    /// After a rollback, the lower version's steps must not repeat or omit work that the higher one has moved between its
    /// functions. An upgrade to a higher version is meant to add steps, so there the check's advice names this risk.
    pub(super) fn check_divided_results(&self, instance: &Instance<State>) -> Check {
        let version = self.to.version;
        if version > self.from.version {
            return Ok(());
        }
        for call in self.from.calls() {
            let (step, direction) = match call.role {
                Role::Step((_, step)) => (step, Direction::Do),
                Role::Undo((_, step)) => (step, Direction::Undo),
                Role::End => continue,
            };
            // a function that has not answered may have committed, unless no release could call it
            let may_have_run = legs_of(step, &instance.legs).any(|leg| {
                let was_withheld = leg.direction() == direction && leg.was_not_called();
                leg.asking(direction).is_some_and(|request| request.asks > 0) && !was_withheld
            });
            if may_have_run && let Some(field) = self.from.divided_result(call, self.to) {
                return Err(format!(
                    "it may have run {}, and version {version} divides the work on `{field}` differently between its steps",
                    call.name()
                ));
            }
        }
        Ok(())
    }

    /// Fails unless the target has this reached step, with the same messages and on the same side of the pivot.
    fn stage_in_target(&self, name: &str) -> Result<usize, String> {
        let version = self.to.version;
        let (Some((old_stage, old)), Some((new_stage, new))) = (self.from.find(name), self.to.find(name)) else {
            return Err(format!("it has reached the step {name:?}, which version {version} lacks or has renamed"));
        };
        if !self.has_same_messages(&old.request, &new.request) || old.is_function() != new.is_function() {
            return Err(format!("it has reached the step {name:?}, which has other messages in version {version}"));
        }
        if side_of_pivot(self.from, old_stage) != side_of_pivot(self.to, new_stage) {
            return Err(format!("it has reached the step {name:?}, and version {version} moves the pivot across it"));
        }
        Ok(new_stage)
    }

    /// A step's *entry* is its condition (`when`) and its list (`each`), which decide what legs it gets. The entry in
    /// the target (`new`) must give a reached step (`old`) the `legs` that it has.
    pub(super) fn check_entry(
        &self,
        old: &Step,
        (stage, new): Placed<'_>,
        legs: &[&Leg],
        instance: &Instance<State>,
    ) -> Check {
        let has_same_entry = are_same(&old.request.when, &new.request.when) && are_same(&old.each, &new.each);
        // a step that has failed before it began evaluates `when` and `each` again when it is retried
        if has_same_entry || legs[0].failed_on_entry() {
            return Ok(());
        }
        let name = &new.name;
        let version = self.to.version;
        // parts are named by position or by a field, so those of another list may have the same names
        if !old.has_same_list(new) && legs.iter().any(|leg| leg.id.part.is_some()) {
            return Err(format!("it has begun the parts of {name:?}, which has another `each` in version {version}"));
        }
        // only today's state is known, so it must still have the values that the step saw
        if let Some(field) = new.entry_reads().find(|field| self.may_have_changed_since(stage, field, instance)) {
            return Err(format!(
                "it has passed the condition of {name:?}, which differs in version {version}, and `{field}` may have \
                 changed since"
            ));
        }
        if !self.calls_for_same_legs(name, legs, &instance.state) {
            return Err(format!(
                "it has passed the condition of {name:?}, which has another result in version {version}"
            ));
        }
        Ok(())
    }

    /// An undo of the target must find the elements for which its step has run: in the list, or else kept in the legs.
    pub(super) fn check_elements(&self, (stage, old): Placed<'_>, new: &Step, instance: &Instance<State>) -> Check {
        let Some(list) = old.each.as_ref().and_then(|each| each.source.field()) else { return Ok(()) };
        let has_run = |step: &Step| legs_of(step, &instance.legs).any(|leg| leg.doing.answer.is_some());
        let has_run_undo = |step: &Step| {
            legs_of(step, &instance.legs).filter_map(|leg| leg.asking(Direction::Undo)).any(|undo| undo.asks > 0)
        };
        let has_set_list =
            |step: &Step| (step.writes(list) && has_run(step)) || (step.undo_writes(list) && has_run_undo(step));
        let has_changed = self.from.placed_steps().any(|(at, step)| at > stage && has_set_list(step));
        if new.undo_reads_part() && has_run(old) && has_changed && !keeps_elements(self.from, (stage, old)) {
            return Err(format!(
                "it has changed `{list}` since the step {:?}, whose undo needs the former elements in version {}",
                old.name, self.to.version
            ));
        }
        Ok(())
    }

    /// Whether a step of this stage or a later one sets the field, and has been answered.
    fn may_have_changed_since(&self, first_stage: usize, field: &str, instance: &Instance<State>) -> bool {
        let is_answered = |step: &Step| legs_of(step, &instance.legs).any(|leg| leg.doing.answer.is_some());
        let mut reached = reached_steps(instance).filter_map(|name| self.to.find(name));
        reached.any(|(stage, step)| stage >= first_stage && is_answered(step) && step.writes(field))
    }

    /// Whether the target's step would, in this state, begin exactly the legs that the instance has begun.
    fn calls_for_same_legs(&self, name: &str, legs: &[&Leg], state: &State) -> bool {
        let Some((_, step)) = self.saga.find(name) else { return false };
        let Ok(called_for) = step.called_for(state) else { return false };
        // a leg that was left out without being sent only records that the saga has passed the step
        let begun = legs.iter().filter(|leg| leg.state != StepState::LeftOut || was_sent(leg));
        begun.map(|leg| &leg.id).eq(&called_for)
    }
}

/// Whether its command was sent, or its wait has begun.
fn was_sent(leg: &Leg) -> bool {
    leg.doing.asks > 0
}

/// Whether a stage is before, at or after the pivot. Without a pivot, every stage is before it.
fn side_of_pivot(model: &Model, stage: usize) -> Ordering {
    match model.placed_steps().find(|(_, step)| step.pivot) {
        Some((pivot_stage, _)) => stage.cmp(&pivot_stage),
        None => Ordering::Less,
    }
}
