//! Moves an instance to another version of its document, if that version's steps could have brought it to its position and state.

use super::{
    Document, State,
    calls::are_same,
    forecast, json,
    members::{Members, field_of},
    model::{Model, Request, Step},
    value::split_target,
};
use crate::saga::{Answered, Direction, Instance, Leg, Saga, StepState, Stored, restore::Hold};
use std::collections::BTreeSet;

/// A refusal names steps and fields, but no values, so that equal causes can be grouped.
type Check = Result<(), String>;

/// An upgrade between two versions of a saga. The target may be the lower one.
pub struct Upgrade<'d> {
    from: &'d Model,
    to: &'d Model,
    /// Those of the two versions.
    members: [&'d Members; 2],
    saga: Saga<State>,
    kept_conditions: &'d [String],
}

impl<'d> Upgrade<'d> {
    pub fn new(from: &'d Document, to: &'d Document) -> Self {
        let members = [from.members(), to.members()];
        Self { from: &from.model, to: &to.model, members, saga: to.saga(), kept_conditions: &[] }
    }

    /// Accepts the results that the conditions of these steps have had, although they are functions.
    pub fn keeping(self, kept_conditions: &'d [String]) -> Result<Self, String> {
        let known = Vec::from_iter(self.to.steps().filter_map(Step::decides));
        match kept_conditions.iter().find(|kept| !known.contains(&kept.as_str())) {
            Some(kept) => Err(format!("{kept:?} has no function as its condition; these steps have one: {known:?}")),
            None => Ok(Self { kept_conditions, ..self }),
        }
    }

    /// The steps whose conditions are functions that may have run for an instance, and are not kept. The documents cannot tell
    /// whether the target's function would decide otherwise.
    pub fn unconfirmed_conditions(&self, legs: &[Leg], heading: Direction) -> impl Iterator<Item = &'d str> {
        let has_run = move |step: &&Step| legs.iter().any(|leg| leg.id.step == step.name && leg.doing.asks > 0);
        let conditions = self.to.steps().filter(move |_| heading == Direction::Do).filter(has_run);
        conditions.filter_map(Step::decides).filter(|step| !self.kept_conditions.iter().any(|kept| kept == step))
    }

    /// Returns the instance in the target version. The upgrade's action then lets it proceed.
    pub fn apply(&self, stored: &Stored) -> Result<Stored, String> {
        let version = self.to.version;
        let refusals = [
            (stored.status.is_final(), format!("it has ended: it is {}", stored.status.as_str())),
            (stored.version == version, format!("it has version {version} already")),
            (Hold::of(stored).is_some(), "it is held after a restore; decide that first".into()),
            (self.from.key != self.to.key, format!("version {version} has another business key")),
        ];
        refusals.into_iter().try_for_each(|(applies, why)| if applies { Err(why) } else { Ok(()) })?;
        let mut instance: Instance<State> = stored.clone().into_typed().map_err(|error| error.why)?;
        instance.version = version;
        self.leave_unbegun_stage(&mut instance);
        self.check_position(&instance)?;
        self.check_dropped_fields(&instance.state)?;
        self.check_new_fields(&instance.state)?;
        instance.state.prepare(self.to).map_err(|why| format!("its state does not fit version {version}: {why}"))?;
        for ((_, old), (stage, new)) in
            self.reached(&instance).filter_map(|it| self.from.find(it).zip(self.to.find(it)))
        {
            let legs = Vec::from_iter(instance.legs.iter().filter(|leg| leg.id.step == old.name));
            self.check_entry((old, new), stage, &legs, &instance)?;
            legs.into_iter().try_for_each(|leg| self.check_leg((old, new), leg))?;
        }
        self.check_new_members(&instance)?;
        self.check_kept_signals(&instance)?;
        self.saga.fits(&instance).map_err(|why| format!("it does not fit version {version}: {why}"))?;
        if let Some(step) = self.unconfirmed_conditions(&instance.legs, instance.heading).next() {
            return Err(format!(
                "it has reached the condition of {step:?}, a function that may decide otherwise in version {version}. \
                 If a result of the earlier function may stand, keep it: `--keep-condition {step:?}`"
            ));
        }
        instance.into_stored().map_err(|error| error.to_string())
    }

    /// The commands that an upgraded instance will send if all succeed, each with whether that is certain.
    pub fn next_commands(&self, upgraded: &Stored) -> Vec<(&'d str, bool)> {
        let sent = forecast::unsent(self.to, &self.saga, upgraded).filter(|(_, runs)| *runs != Some(false));
        sent.filter_map(|(step, runs)| Some((step.request.command()?, runs.is_some()))).collect()
    }

    /// A stage that has failed before it sent anything does not count as reached, so a step may be added before it.
    fn leave_unbegun_stage(&self, instance: &mut Instance<State>) {
        let stage = |leg: &Leg| self.from.find(&leg.id.step).map(|(stage, _)| stage);
        let Some(last) = instance.legs.iter().filter_map(stage).max() else { return };
        let legs = || instance.legs.iter().filter(|leg| stage(leg) == Some(last));
        if instance.heading == Direction::Do && legs().any(Leg::is_unsent) && legs().all(|leg| leg.doing.asks == 0) {
            instance.legs.retain(|leg| stage(leg) != Some(last));
        }
    }

    fn reached<'i>(&self, instance: &'i Instance<State>) -> impl Iterator<Item = &'i str> + use<'i> {
        let mut seen = BTreeSet::new();
        instance.legs.iter().filter(|leg| leg.is_step()).map(|leg| &*leg.id.step).filter(move |name| seen.insert(*name))
    }

    /// The reached steps must be a prefix of the target's, with the same messages, and on the same side of the pivot.
    fn check_position(&self, instance: &Instance<State>) -> Check {
        let (version, mut last) = (self.to.version, None);
        for name in self.reached(instance) {
            let ((old_stage, old), (stage, new)) = (self.from.find(name).zip(self.to.find(name))).ok_or_else(|| {
                format!("it has reached the step {name:?}, which version {version} lacks or has renamed")
            })?;
            if !self.has_same_messages(&old.request, &new.request) || old.is_function() != new.is_function() {
                return Err(format!("it has reached the step {name:?}, which has other messages in version {version}"));
            }
            if side_of_pivot(self.from, old_stage) != side_of_pivot(self.to, stage) {
                return Err(format!(
                    "it has reached the step {name:?}, and version {version} moves the pivot across it"
                ));
            }
            last = last.max(Some(stage));
        }
        let reached = BTreeSet::from_iter(self.reached(instance));
        match self.to.placed_steps().find(|(stage, step)| Some(*stage) <= last && !reached.contains(&*step.name)) {
            Some((_, step)) if step.decides().is_some() => Err(format!(
                "it has reached the step {:?}, whose condition is a new function in version {version}",
                step.decides().unwrap_or_default()
            )),
            Some((_, step)) => Err(format!("it has passed the place of the step {:?} in version {version}", step.name)),
            None => Ok(()),
        }
    }

    fn has_same_messages(&self, old: &Request, new: &Request) -> bool {
        let (before, after) = (self.from.replies(old), self.to.replies(new));
        // the target may know a further refusal
        let knows_replies = before.len() <= after.len() && before.iter().zip(&after).all(|(old, new)| old.0 == new.0);
        old.subject() == new.subject() && old.command() == new.command() && knows_replies
    }

    /// A value must not be lost with its field: a lower version would ignore it, and a new field may be its new name.
    fn check_dropped_fields(&self, state: &State) -> Check {
        let (from, to, [old_members, members]) = (self.from, self.to, self.members);
        let may_matter = to.version < from.version
            || to.state.keys().any(|field| !from.state.contains_key(field))
            || members.missing_in(old_members).next().is_some();
        let has_value = |field: &&String| {
            let default = from.defaults.get(*field).map(|value| value.get());
            state.get(field).is_some_and(|value| Some(value.get()) != default && json::is_set(value))
        };
        let fields = from.state.keys().filter(|field| !to.state.contains_key(*field)).filter(has_value);
        let members = old_members.missing_in(members).filter(|member| old_members.has_value(member, state));
        match may_matter.then(|| fields.map(String::as_str).chain(members).next()).flatten() {
            Some(field) => Err(format!("it has a value in `{field}`, which version {} lacks", to.version)),
            None => Ok(()),
        }
    }

    /// A library leaves the default of a nullable field to the start. If that is not null, it asks for null in place of an unset value.
    fn check_new_fields(&self, state: &State) -> Check {
        let inputs = self.to.calls().flat_map(|call| call.inputs.0.values()).filter(|value| value.is_nullable());
        let is_new = |field: &&str| !self.from.state.contains_key(*field) && state.get(field).is_none();
        let mut fields = inputs.flat_map(|value| value.paths()).filter_map(|path| path.whole_field()).filter(is_new);
        fields.find(|field| !self.to.steps().any(|step| step.writes(field))).map_or(Ok(()), |field| {
            let version = self.to.version;
            Err(format!("the new field `{field}` would be null, since version {version} states no default; make it optional or not nullable"))
        })
    }

    /// A default must not stand in for a member that a step may set in the target.
    fn check_new_members(&self, instance: &Instance<State>) -> Check {
        let [old_members, members] = self.members;
        for member in members.missing_in(old_members).filter(|member| !members.has_value(member, &instance.state)) {
            let version = self.to.version;
            if members.get(member).is_some_and(|it| it.is_required) && instance.state.get(field_of(member)).is_some() {
                return Err(format!("the new field `{member}` has no constant default in version {version}"));
            }
            // a signal is read by the target's mapping, but a function in flight may be either version's
            let has_run = |step: &Step, leg: &Leg| {
                leg.id.step == step.name
                    && (leg.doing.answer.is_some() || (step.is_function() && leg.doing.asks > 0))
            };
            let mut writers = self.to.steps().filter(|step| step.writes(field_of(member)));
            if let Some(step) = writers.find(|step| instance.legs.iter().any(|leg| has_run(step, leg))) {
                let name = &step.name;
                return Err(format!("it has run the step {name:?}, which may set `{member}` in version {version}"));
            }
        }
        Ok(())
    }

    /// The target's condition and parts must have given a reached step the same legs.
    fn check_entry(
        &self,
        (old, new): (&Step, &Step),
        stage: usize,
        legs: &[&Leg],
        instance: &Instance<State>,
    ) -> Check {
        if are_same(&(&old.request.when, &old.each), &(&new.request.when, &new.each)) || legs[0].failed_on_entry() {
            return Ok(());
        }
        let (name, version) = (&new.name, self.to.version);
        let since = self.reached(instance).filter_map(|name| self.to.find(name).filter(|(at, _)| *at >= stage));
        let has_replied =
            |step: &Step| instance.legs.iter().any(|leg| leg.id.step == step.name && leg.doing.answer.is_some());
        let since = Vec::from_iter(since.map(|(_, step)| step).filter(|step| has_replied(step)));
        if let Some(field) = new.entry_reads().find(|field| since.iter().any(|step| step.writes(field))) {
            return Err(format!(
                "it has passed the condition of {name:?}, which differs in version {version}, and `{field}` may have changed since"
            ));
        }
        let begun = legs.iter().filter(|leg| leg.state != StepState::LeftOut || leg.doing.asks > 0).map(|leg| &leg.id);
        let called_for = self.saga.find(name).and_then(|(_, step)| step.called_for(&instance.state).ok());
        match called_for.is_some_and(|called_for| begun.eq(&called_for)) {
            true => Ok(()),
            false => {
                Err(format!("it has passed the condition of {name:?}, which has another result in version {version}"))
            }
        }
    }

    fn check_leg(&self, (old, new): (&Step, &Step), leg: &Leg) -> Check {
        let (name, version) = (&old.name, self.to.version);
        if leg.is_refused_optional() && !new.optional {
            return Err(format!("its step {name:?} was refused, and is not optional in version {version}"));
        }
        let may_be_done = leg.doing.asks > 0 && leg.doing.answer != Some(Answered::Refused);
        if may_be_done && !old.undo.is_empty() && new.undo.is_empty() {
            return Err(format!("it has run the step {name:?}, which has no compensation in version {version}"));
        }
        self.check_request(new, (&old.request, &new.request), leg, Direction::Do)?;
        let sent = leg.undoing.as_ref().and_then(|undo| undo.sent.as_ref()).map(|sent| &*sent.kind);
        let undos = [old, new].map(|step| step.undo.iter().find(|undo| sent.is_some() && undo.command() == sent));
        match undos[0].zip(undos[1]) {
            Some((old, new)) if !self.has_same_messages(old, new) => {
                Err(format!("the compensation of {name:?} has other replies in version {version}"))
            }
            undo => undo.map_or(Ok(()), |undo| self.check_request(new, undo, leg, Direction::Undo)),
        }
    }

    /// A reply must have set what the target takes from it. `step` is the target's.
    fn check_request(&self, step: &Step, (old, new): (&Request, &Request), leg: &Leg, direction: Direction) -> Check {
        let (name, version, Some(request)) = (&step.name, self.to.version, leg.asking(direction)) else {
            return Ok(());
        };
        let (old_update, update) = match request.answer {
            Some(Answered::Done) if step.is_function() => {
                self.check_inputs(step, (old, new)).map(|()| (&old.done, &new.done))?
            }
            Some(Answered::Done) => (&old.done, &new.done),
            Some(Answered::Refused) => (&old.refused, &new.refused),
            None if request.sent.is_some() => return self.check_in_flight(step, (old, new)),
            None => return Ok(()),
        };
        match update.0.iter().find(|(target, value)| !are_same(&old_update.0.get(*target), &Some(*value))) {
            Some((target, _)) => Err(format!(
                "it has passed the step {name:?}, from which version {version} takes `{}`",
                split_target(target).0
            )),
            None => Ok(()),
        }
    }

    /// A command is resent unchanged, and either version's function may answer it.
    fn check_in_flight(&self, step: &Step, (old, new): (&Request, &Request)) -> Check {
        let (name, version) = (&step.name, self.to.version);
        if step.is_function() && !are_same(&old.done, &new.done) {
            return Err(format!("it awaits the function of {name:?}, which has other results in version {version}"));
        }
        self.check_inputs(step, (old, new))
    }

    /// The target's step must not depend on a value that the instance had, and did not send.
    fn check_inputs(&self, step: &Step, (old, new): (&Request, &Request)) -> Check {
        let (name, version) = (&step.name, self.to.version);
        let lacking = new.fields.0.iter().filter(|(input, _)| !old.fields.0.contains_key(*input));
        let mut fields = lacking.flat_map(|(_, value)| value.paths()).filter_map(|path| step.source(path));
        fields.find(|field| self.from.state.contains_key(*field)).map_or(Ok(()), |field| {
            Err(format!("it has sent the step {name:?} without `{field}`, which version {version} sends"))
        })
    }

    fn check_kept_signals(&self, instance: &Instance<State>) -> Check {
        for (step, signal) in instance.kept() {
            let wait = self.saga.find(step).map(|(_, it)| it).filter(|it| it.signals().any(|kind| kind == signal.kind));
            let is_valid = wait.is_some_and(|it| it.forward.validate(&signal.kind, signal.payload.as_bytes()).is_ok());
            let steps = self.from.find(step).zip(self.to.find(step));
            if !is_valid || steps.is_some_and(|((_, old), (_, new))| self.reads_other_fields(old, new)) {
                let (kind, version) = (&signal.kind, self.to.version);
                return Err(format!(
                    "it keeps the signal {kind} for the step {step:?}, and version {version} cannot use it"
                ));
            }
        }
        Ok(())
    }

    /// Whether the target's wait takes a further field, or one that has lost a member or has gained one without a default.
    fn reads_other_fields(&self, old: &Step, new: &Step) -> bool {
        let [old_members, members] = self.members;
        let required = members.missing_in(old_members).filter(|it| members.get(it).is_some_and(|it| it.is_required));
        !new.request.reply_paths().is_subset(&old.request.reply_paths())
            || old_members.missing_in(members).chain(required).any(|member| new.writes(field_of(member)))
    }
}

fn side_of_pivot(model: &Model, stage: usize) -> std::cmp::Ordering {
    stage.cmp(&model.placed_steps().find(|(_, step)| step.pivot).map_or(usize::MAX, |(pivot, _)| pivot))
}
