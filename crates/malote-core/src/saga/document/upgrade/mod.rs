//! Decides whether a running saga (an instance) may move to another version of its document, and moves it.
//!
//! Suppose that version 1 reserves stock and then charges a card, and version 2 adds a fraud check between the two. An
//! order that is still reserving may move, and will be checked. One that has sent the charge may not: version 2 assumes
//! that every charged order was checked. The rule is that the target's steps could have brought the instance to its
//! position and its state. `position.rs` compares the steps, `messages.rs` what they have exchanged, and `fields.rs`
//! the state. The first objection is the refusal.
//!
//! A leg is the instance's record of one step, or of one part of a step that repeats for each element of a list.
//! Its `doing.asks` counts the sendings of the step's command. An instance's heading is `Do` until it compensates.

mod fields;
mod messages;
mod position;

use super::{
    Document, State,
    defaults::FieldDefault,
    forecast,
    members::Members,
    model::{Model, Step},
    undos,
};
use crate::saga::{Direction, Instance, Leg, Saga, StepState, Stored, restore::Hold};
use std::collections::BTreeSet;

/// A refusal names steps and fields, but no values, so that equal causes can be grouped.
type Check = Result<(), String>;

/// An upgrade between two versions of a saga. The target may be the lower one.
pub struct Upgrade<'d> {
    from: &'d Model,
    to: &'d Model,
    /// The fields within the state's fields, such as `lines[].price`.
    old_members: &'d Members,
    new_members: &'d Members,
    /// The fields that the target adds.
    new_fields: Vec<(&'d str, FieldDefault)>,
    /// The steps whose real undos the target lacks.
    removed_undos: Vec<&'d str>,
    /// The target, compiled.
    saga: Saga<State>,
    /// See [`Self::keeping`].
    kept_conditions: &'d [String],
}

impl<'d> Upgrade<'d> {
    pub fn new(from: &'d Document, to: &'d Document) -> Self {
        Self {
            from: &from.model,
            to: &to.model,
            old_members: from.members(),
            new_members: to.members(),
            new_fields: to.fields_added_since(from).map(|field| (field, to.default_of(field))).collect(),
            removed_undos: undos::lacking_in(from, to),
            saga: to.saga(),
            kept_conditions: &[],
        }
    }

    /// Names the steps whose conditions keep the result that they had. A condition that is a function of the service
    /// may decide otherwise in the target, so an operator has to confirm that.
    pub fn keeping(self, kept_conditions: &'d [String]) -> Result<Self, String> {
        let known = Vec::from_iter(self.to.steps().filter_map(Step::decides));
        match kept_conditions.iter().find(|kept| !known.contains(&kept.as_str())) {
            Some(kept) => Err(format!("{kept:?} has no function as its condition; these steps have one: {known:?}")),
            None => Ok(Self { kept_conditions, ..self }),
        }
    }

    /// The steps whose conditions are functions that may have run for an instance, and are not kept. The documents
    /// cannot tell whether the target's function would decide otherwise.
    pub fn unconfirmed_conditions(&self, legs: &[Leg], heading: Direction) -> impl Iterator<Item = &'d str> {
        self.to.steps().filter_map(move |condition| {
            // a compensating instance takes no further step, whatever a condition would decide
            if heading != Direction::Do {
                return None;
            }
            // a function that is the condition of "ship" runs as a step of its own, which decides "ship"
            let decided_step = condition.decides()?;
            let was_called = legs_of(condition, legs).any(|leg| leg.doing.asks > 0);
            let is_kept = self.kept_conditions.iter().any(|kept| kept == decided_step);
            if was_called && !is_kept { Some(decided_step) } else { None }
        })
    }

    /// Returns the instance in the target version, or the refusal. It sends nothing: the caller then advances it.
    pub fn apply(&self, stored: &Stored) -> Result<Stored, String> {
        let version = self.to.version;
        self.check_movable(stored)?;
        let mut instance: Instance<State> = stored.clone().into_typed().map_err(|error| error.why)?;
        instance.version = version;
        // steps that have failed before any of them was sent do not count as reached
        self.leave_unbegun_stage(&mut instance);

        self.check_position(&instance)?;
        self.check_groups(&instance)?;
        self.check_divided_results(&instance)?;
        self.check_undos(&instance)?;
        self.check_dropped_fields(&instance.state)?;
        self.add_nullable_defaults(&mut instance.state)?;
        self.check_new_fields(&instance.state)?;

        // the remaining checks see the state with the target's defaults
        instance.state.prepare(self.to).map_err(|why| format!("its state does not fit version {version}: {why}"))?;
        self.check_reached_steps(&instance)?;
        self.check_new_members(&instance)?;
        self.check_kept_signals(&instance)?;
        self.saga.fits(&instance).map_err(|why| format!("it does not fit version {version}: {why}"))?;
        self.check_conditions_confirmed(&instance)?;
        instance.into_stored().map_err(|error| error.to_string())
    }

    /// The commands that an upgraded instance will send if all succeed, each with whether that is certain.
    pub fn next_commands(&self, upgraded: &Stored) -> Vec<(&'d str, bool)> {
        let mut commands = Vec::new();
        for (step, runs) in forecast::unsent(self.to, &self.saga, upgraded) {
            let Some(command) = step.request.command() else { continue };
            match runs {
                Some(true) => commands.push((command, true)),
                // an earlier step may still change its condition or its list
                None => commands.push((command, false)),
                Some(false) => {}
            }
        }
        commands
    }

    /// The refusals that do not depend on the steps.
    fn check_movable(&self, stored: &Stored) -> Check {
        let version = self.to.version;
        if stored.status.is_final() {
            return Err(format!("it has ended: it is {}", stored.status.as_str()));
        }
        if stored.version == version {
            return Err(format!("it has version {version} already"));
        }
        // a held instance may be confused with a saga that a restore has lost, and waits for an operator
        if Hold::of(stored).is_some() {
            return Err("it is held after a restore; decide that first".into());
        }
        if self.from.key != self.to.key {
            return Err(format!("version {version} has another business key"));
        }
        Ok(())
    }

    /// For each reached step, the target must have given it the same legs, and must accept what each has exchanged.
    fn check_reached_steps(&self, instance: &Instance<State>) -> Check {
        for name in reached_steps(instance) {
            let Some((old_stage, old)) = self.from.find(name) else { continue };
            let Some((stage, new)) = self.to.find(name) else { continue };
            let legs = Vec::from_iter(legs_of(old, &instance.legs));
            self.check_entry(old, (stage, new), &legs, instance)?;
            self.check_elements((old_stage, old), new, instance)?;
            for leg in legs {
                self.check_leg(old, new, leg)?;
            }
        }
        Ok(())
    }

    /// A step that may have been done must keep its undo, as long as the instance can compensate.
    fn check_undos(&self, instance: &Instance<State>) -> Check {
        let is_final = |leg: &Leg| self.from.find(&leg.id.step).is_some_and(|(stage, _)| self.from.is_final(stage));
        if instance.legs.iter().any(|leg| leg.state == StepState::Done && is_final(leg)) {
            return Ok(());
        }
        let is_settled =
            |leg: &Leg| matches!(leg.state, StepState::Undone | StepState::Refused { .. } | StepState::LeftOut);
        match instance.legs.iter().find(|leg| !is_settled(leg) && self.removed_undos.contains(&&*leg.id.step)) {
            Some(leg) => {
                Err(format!("it has reached the step {:?}, whose undo version {} lacks", leg.id.step, self.to.version))
            }
            None => Ok(()),
        }
    }

    fn check_conditions_confirmed(&self, instance: &Instance<State>) -> Check {
        let version = self.to.version;
        match self.unconfirmed_conditions(&instance.legs, instance.heading).next() {
            Some(step) => Err(format!(
                "it has reached the condition of {step:?}, a function that may decide otherwise in version {version}. \
                 If a result of the earlier function may stand, keep it: `--keep-condition {step:?}`"
            )),
            None => Ok(()),
        }
    }
}

/// The names of the steps that have a leg, in order and once each.
fn reached_steps(instance: &Instance<State>) -> impl Iterator<Item = &str> {
    let mut seen = BTreeSet::new();
    let names = instance.legs.iter().filter(|leg| leg.is_step()).map(|leg| &*leg.id.step);
    names.filter(move |name| seen.insert(*name))
}

fn legs_of<'l>(step: &Step, legs: &'l [Leg]) -> impl Iterator<Item = &'l Leg> {
    legs.iter().filter(move |leg| leg.id.step == step.name)
}
