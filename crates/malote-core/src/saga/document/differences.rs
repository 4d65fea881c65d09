//! Warns an author of every way in which older sagas will differ from those of today's version.
//!
//! Suppose that version 2 of an order saga makes an optional age check required. Orders that began under version 1 keep
//! their own steps, and go on after a refusal. That may be intended, so it is a warning and stops nothing. The
//! differences that would give a function a wrong value are hazards, and are found in `hazards.rs`.
//!
//! The canonical forms are compared key by key, so a key that is added to the format is reported too. Only these
//! differences are safe:
//!
//! - a step's name, and the type that calls its function
//! - an added or removed field of the state, with its default, unless functions read one of each kind
//! - an added or removed input of a function
//! - a function's result in an added field, or an optional one in a removed field
//! - `unique_keys`, because a running saga must keep its idempotency keys
//!
//! What a change means for a saga that a restore has lost is in `idempotency_keys.rs`.
//!
//! `document` is the sagas' version, and `today` the highest one that the release has. After a rollback, that is the
//! lower of the two. "They" in a warning are the sagas of `document`.

use super::{
    Deployed, Document,
    calls::{CONDITION_FIELD, Call, Placed, are_same},
    defaults::FieldDefault,
    json::Json,
    members::field_of,
    model::{End, Request, Step},
    schema,
    undos::UNDO_FIELD,
    value::{Mapping, split_target},
};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

impl Deployed {
    /// The differences that may be harmless, and the fields that could not be compared. The fields in `reported`
    /// already have a hazard, and are not warned of again, unless a waiver excuses it.
    pub fn warnings(&self, document: &Document, reported: &BTreeSet<String>) -> Vec<String> {
        let Some(today) = self.versions_of(document.name()).next() else { return Vec::new() };
        let reported = &BTreeSet::from_iter(reported.iter().filter(|field| !self.waives(document, field)).cloned());
        let mut warnings = Vec::new();
        // with its own functions, a saga behaves as its version always has
        if !self.runs_own_functions(document) {
            let comparison = Comparison { document, today, reported };
            if document.has_kept_functions && today.version() > document.version() {
                warnings.push(format!(
                    "an earlier release has kept their own functions, but they will now run those of version {}",
                    today.version()
                ));
            }
            warnings.extend(comparison.top_level());
            warnings.extend(comparison.added_inputs());
            warnings.extend(comparison.narrowed_members());
            warnings.extend(comparison.added_and_removed_steps());
            warnings.extend(comparison.order());
            for ((_, old), (_, new)) in comparison.common_steps() {
                warnings.extend(comparison.step(old, new));
            }
        } else {
            warnings.extend(Comparison { document, today, reported }.deferred_results());
        }
        warnings.extend(self.changed_undos(document));
        warnings.extend(self.changed_effects(document));
        warnings.extend(self.uncompared(document, today));
        warnings
    }

    /// The undos that have become real or empty, which the documents do not show. A higher version's removal is a hazard.
    fn changed_undos(&self, document: &Document) -> Vec<String> {
        let declared = self.versions_of(document.name()).find(|declared| declared.version() == document.version());
        let (mut warnings, mut unknown) = (Vec::new(), Vec::new());
        for call in document.model.calls() {
            let Some((today, today_call)) = self.answering(document, call) else { continue };
            let (name, version) = (call.name(), today.version());
            match (document.is_real_undo(call), today.is_real_undo(today_call)) {
                (Some(false), Some(true)) if version > document.version() => {
                    warnings.push(format!("they will run {name}, which version {version} has added"));
                }
                (Some(true), Some(false)) if version == document.version() => {
                    warnings.push(format!("they will no longer run {name}; restore it, or raise the version"));
                }
                (None, Some(false)) if version > document.version() && declared.is_none() => unknown.push(name),
                _ => {}
            }
        }
        if !unknown.is_empty() {
            warnings.push(format!(
                "they will not run {}, which today's version lacks. Whether their own version had any is not stored",
                unknown.join(" or ")
            ));
        }
        warnings
    }
}

#[derive(Clone, Copy)]
struct Comparison<'d> {
    document: &'d Document,
    today: &'d Document,
    reported: &'d BTreeSet<String>,
}

impl<'d> Comparison<'d> {
    fn top_level(self) -> Vec<String> {
        let old = &*self.document.model;
        let new = &*self.today.model;
        let mut warnings = Vec::new();
        for key in changed_keys(old, new) {
            match key.as_str() {
                // the steps are compared one by one, and so are the defaults
                "version" | "unique_keys" | "steps" | "defaults" => {}
                "state" => {
                    for field in self.kept_fields(changed_keys(&old.state, &new.state)) {
                        warnings.push(format!("they keep their own type of `{field}`"));
                    }
                }
                "messages" => warnings.extend(self.messages()),
                "on_end" => warnings.extend(End::all().filter_map(|end| self.end(end))),
                key => warnings.push(format!("they keep their own `{key}`")),
            }
        }
        for field in self.kept_fields(old.state.keys().cloned().collect()) {
            if old.state[&field].is_optional && new.defaults.contains_key(&field) && !old.defaults.contains_key(&field)
            {
                warnings.push(format!(
                    "if their `{field}` is null, they get its default from version {}",
                    self.today.version()
                ));
            } else if self.document.has_other_default(self.today, &field) {
                warnings.push(format!("they keep their own default of `{field}`"));
            }
        }
        warnings
    }

    /// The new fields that today's functions read, and whose default may be wrong although there is no hazard.
    fn added_inputs(self) -> Vec<String> {
        let [old_inputs, new_inputs] =
            [self.document, self.today].map(|it| BTreeSet::from_iter(it.model.calls().flat_map(Call::reads)));
        let removed = self.document.fields_added_since(self.today).find(|field| old_inputs.contains(field));
        let added = self.today.fields_added_since(self.document);
        let warning = |field| match (removed, self.today.default_of(field)) {
            (Some(removed), _) => Some(format!(
                "they get the default of `{field}`, and no function reads their `{removed}`; if that is a renamed field, \
                 keep their own functions"
            )),
            (None, FieldDefault::Unreadable) => Some(format!(
                "they get the default of `{field}` from each function's input type; make sure that it is the same constant in all"
            )),
            (None, _) => None,
        };
        added
            .filter(|field| new_inputs.contains(field) && !self.reported.contains(*field))
            .filter_map(warning)
            .collect()
    }

    /// The members with a value, or without one, that today's functions would reject.
    fn narrowed_members(self) -> Vec<String> {
        let [old, new] = [self.document, self.today].map(|document| schema::types(document.state_schema()));
        let mut warnings = Vec::new();
        for (path, old_types) in old.iter().filter(|(path, _)| *path != field_of(path)) {
            let Some(new_types) = new.get(path) else { continue };
            let is_accepted =
                |kind: &&str| new_types.contains(kind) || (*kind == "integer" && new_types.contains("number"));
            let is_newly_required = self.today.members.is_required(path) && !self.document.members.is_required(path);
            let rejected = old_types.iter().copied().find(|kind| !is_accepted(kind));
            if let Some(kind) = rejected.or(is_newly_required.then_some("absent")) {
                warnings.push(format!(
                    "their `{path}` may be {kind}, which version {} rejects; such a saga becomes stuck, unless you keep its own functions",
                    self.today.version()
                ));
            }
        }
        warnings
    }

    /// Those of these fields that both versions have.
    fn kept_fields(self, mut fields: Vec<String>) -> Vec<String> {
        fields.retain(|field| self.document.model.state.contains_key(field));
        fields.retain(|field| self.today.model.state.contains_key(field));
        fields
    }

    /// A type that only one version uses is reported with its step.
    fn messages(self) -> Vec<String> {
        let old = &self.document.model;
        let new = &self.today.model;
        let mut kinds = changed_keys(&old.messages, &new.messages);
        kinds.retain(|kind| old.uses(kind) && new.uses(kind));
        kinds.iter().map(|kind| format!("they keep their own topic, key and replies for {kind}")).collect()
    }

    fn end(self, end: End) -> Option<String> {
        let is_function = end == End::Function;
        match (self.document.model.on_end.get(&end), self.today.model.on_end.get(&end)) {
            (None, None) => None,
            (None, Some(_)) if is_function => {
                Some("they will not run the end function, unless you upgrade them".into())
            }
            (None, Some(new)) => Some(format!("they will not publish {}, unless you upgrade them", new.publish)),
            (Some(_), None) if is_function => Some("they still call their end function".into()),
            (Some(old), None) => Some(format!("they still publish {}", old.publish)),
            (Some(old), Some(new)) => {
                let is_safe = |key: &String| key == "fields" && is_function && agree(&old.fields, &new.fields);
                let key = changed_keys(old, new).into_iter().find(|key| !is_safe(key))?;
                Some(format!("they keep their own `{key}` in `{}`, unless you upgrade them", end.place()))
            }
        }
    }

    /// The older version's step that corresponds to one of today's.
    fn former(self, step: &Step) -> Option<Placed<'d>> {
        self.document.model.predecessor(&self.today.model, step, self.today.renames())
    }

    /// The steps that both versions have, each with today's second.
    fn common_steps(self) -> Vec<(Placed<'d>, Placed<'d>)> {
        self.today.model.placed_steps().filter_map(|new| Some((self.former(new.1)?, new))).collect()
    }

    fn added_and_removed_steps(self) -> Vec<String> {
        let version = self.today.version();
        let mut warnings = Vec::new();
        let mut kept = BTreeSet::new();
        for step in self.today.model.steps() {
            // two of today's steps may send the command of one former step, which runs only once
            if self.former(step).is_none_or(|(_, former)| !kept.insert(&former.name)) {
                let name = &step.name;
                warnings
                    .push(format!("they will not run the step {name:?} of version {version}, unless you upgrade them"));
            }
        }
        for step in self.document.model.steps().filter(|step| !kept.contains(&step.name)) {
            warnings.push(format!("they still run the step {:?}, which version {version} lacks", step.name));
        }
        warnings
    }

    /// Today's code sends the deferred replies for all versions, even for one that has kept its own functions.
    fn deferred_results(self) -> Vec<String> {
        let mut warnings = Vec::new();
        for ((_, old), (_, new)) in self.common_steps().into_iter().filter(|((_, old), _)| old.is_function()) {
            let [old_paths, new_paths] = [old, new].map(|step| BTreeSet::from_iter(step.request.reply_paths()));
            if let Some(path) = old_paths.difference(&new_paths).next().filter(|_| old.decides().is_none()) {
                warnings.push(format!(
                    "they read `{path}` from {:?}, and version {} does not. If that step returns `Pending`, build its reply with \
                     their own definition, or they may become stuck",
                    old.name,
                    self.today.version()
                ));
            }
        }
        warnings
    }

    /// Names each step at most once, because one moved step changes its order with many others.
    fn order(self) -> Vec<String> {
        let steps = self.common_steps();
        let mut named = BTreeSet::new();
        let mut warnings = Vec::new();
        for (at, ((first_old_stage, first), (first_new_stage, _))) in steps.iter().enumerate() {
            for ((old_stage, second), (new_stage, _)) in &steps[at + 1..] {
                let order = first_old_stage.cmp(old_stage);
                if order == first_new_stage.cmp(new_stage)
                    || named.contains(&first.name)
                    || named.contains(&second.name)
                {
                    continue;
                }
                named.extend([&first.name, &second.name]);
                let relation = match order {
                    std::cmp::Ordering::Less => "before",
                    std::cmp::Ordering::Equal => "in parallel with",
                    std::cmp::Ordering::Greater => "after",
                };
                warnings.push(format!("they still run {:?} {relation} {:?}", first.name, second.name));
            }
        }
        warnings
    }

    fn step(self, old: &Step, new: &Step) -> Vec<String> {
        let name = &old.name;
        let mut warnings = Vec::new();
        for key in changed_keys(old, new) {
            let behaviour = match key.as_str() {
                "name" => continue,
                // a hazard about a step's condition is reported under the name `when:STEP`
                "when" if self.reported.contains(&format!("{CONDITION_FIELD}{}", new.name)) => continue,
                "when" if has_renamed_condition(old, new) => continue,
                "when" => format!("run {name:?} under their own condition"),
                "optional" if old.optional => format!("go on if {name:?} is refused"),
                "optional" => format!("do not go on if {name:?} is refused"),
                "pivot" if old.pivot => format!("keep {name:?} as their pivot"),
                "pivot" => format!("do not have {name:?} as their pivot"),
                // the same change as the one of `undo`
                "nothing_to_undo" if old.undo.is_empty() != new.undo.is_empty() => continue,
                "undo" if self.reported.contains(&format!("{UNDO_FIELD}{name}")) && old.undo.is_empty() => continue,
                "undo" if old.undo.is_empty() => format!("do not undo {name:?}"),
                "undo" if new.undo.is_empty() => format!("still undo {name:?}"),
                "undo" if old.undo.len() == new.undo.len() => {
                    let Some(key) = self.changed_undo_key(old, new) else { continue };
                    format!("keep their own `{key}` in the undo of {name:?}")
                }
                key if self.is_safe(key, (old, &old.request), (new, &new.request)) => continue,
                "within" => format!("keep their own deadline for {name:?}"),
                key => format!("keep their own `{key}` in {name:?}"),
            };
            warnings.push(format!("they {behaviour}, unless you upgrade them"));
        }
        warnings
    }

    /// The first key that differs between two equally long lists of compensations, and is not safe.
    fn changed_undo_key(self, old: &Step, new: &Step) -> Option<String> {
        old.undo.iter().zip(&new.undo).find_map(|(old_undo, new_undo)| {
            let mut keys = changed_keys(old_undo, new_undo).into_iter();
            keys.find(|key| !self.is_safe(key, (old, old_undo), (new, new_undo)))
        })
    }

    /// Whether a key's difference is safe in a step or a compensation, or is left to the hazards.
    fn is_safe(self, key: &str, (old_step, old): (&Step, &Request), (new_step, new): (&Step, &Request)) -> bool {
        if !old_step.is_function() || !new_step.is_function() {
            return false;
        }
        match key {
            "send" => self.today.renames().get(&old_step.name) == Some(&new_step.name),
            "fields" => agree(&old.fields, &new.fields),
            // a condition that is a function stores its result under the name of its step, which may be renamed
            "done" if old_step.decides().is_some() && new_step.decides().is_some() => true,
            "done" => changed_keys(&old.done, &new.done).iter().all(|target| self.is_safe_result(&old.done, target)),
            _ => false,
        }
    }

    /// Whether older sagas may ignore a function's result, or go without one, where the versions differ in this target.
    fn is_safe_result(self, old: &Mapping, target: &str) -> bool {
        let (field, _) = split_target(target);
        match old.values_of(field).next() {
            None => !self.document.model.state.contains_key(field) || self.reported.contains(field),
            Some(value) => !self.today.model.state.contains_key(field) && (value.is_optional() || value.is_nullable()),
        }
    }
}

/// Whether the conditions differ only in the step's name, under which a condition that is a function stores its result.
fn has_renamed_condition(old: &Step, new: &Step) -> bool {
    let [old, new] = [old, new].map(|step| {
        let text = serde_json::to_string(&step.request.when).unwrap_or_default();
        text.replace(&format!("state.{CONDITION_FIELD}{}", step.name), CONDITION_FIELD)
    });
    old == new
}

/// Whether the inputs that both have come from the same sources.
fn agree(old: &Mapping, new: &Mapping) -> bool {
    old.0.iter().all(|(name, value)| new.0.get(name).is_none_or(|other| are_same(value, other)))
}

/// The keys whose values differ in the canonical forms of two objects, or that only one has.
fn changed_keys<T: Serialize>(old: &T, new: &T) -> Vec<String> {
    let [old, new] = [old, new].map(|object| {
        let text = serde_json::to_string(object).unwrap_or_default();
        serde_json::from_str::<BTreeMap<String, Json>>(&text).unwrap_or_default()
    });
    let keys = BTreeSet::from_iter(old.keys().chain(new.keys()));
    keys.into_iter().filter(|key| !are_same(&old.get(*key), &new.get(*key))).cloned().collect()
}
