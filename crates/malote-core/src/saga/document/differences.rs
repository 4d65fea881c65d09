//! Warns an author of the ways in which older sagas will differ from those of today's version.
//!
//! Suppose that version 2 of an order saga adds a step that sends a receipt. Orders that began under version 1 keep
//! their own steps, and will send none. That may be intended, so it is a warning and stops nothing. The differences
//! that would give a function a wrong value are hazards, and are found in `hazards.rs`.
//!
//! `document` is the older version, and `today` the highest one that the release has. "They" in a warning are the
//! older version's sagas. A member is a field within a field of the state, like `lines[].price`.

use super::{
    Deployed, Document,
    calls::{CONDITION_FIELD, Call, are_same},
    members::field_of,
    model::Step,
};
use std::collections::BTreeSet;

impl Deployed {
    /// The differences that may be harmless, and the fields that could not be compared. The fields in `reported`
    /// already have a hazard, and are not warned of again.
    pub fn warnings(&self, document: &Document, reported: &BTreeSet<String>) -> Vec<String> {
        let Some(today) = self.versions_of(document.name()).next() else { return Vec::new() };
        let mut warnings = Vec::new();
        // an older saga calls today's functions, unless the release has kept those of its version
        let calls_todays_functions = today.version() > document.version() && !self.runs_own_functions(document);
        if calls_todays_functions {
            warnings.extend(added_steps(document, today, reported));
            warnings.extend(removed_steps(document, today));
            warnings.extend(changed_conditions(document, today, reported));
        }
        warnings.extend(waits(document).filter_map(|wait| outdated_wait(document, today, wait)));
        warnings.extend(self.uncompared_fields(document));
        warnings
    }

    /// The fields whose members another version describes, and `document` does not.
    fn uncompared_fields(&self, document: &Document) -> Vec<String> {
        let mut fields = BTreeSet::new();
        for declared in self.versions_of(document.name()) {
            fields.extend(document.members.undescribed(&declared.members));
        }
        fields.retain(|field| document.model.state.contains_key(*field));
        let describe =
            |field| format!("the fields within `{field}` are not compared, because this version has stored none");
        fields.into_iter().map(describe).collect()
    }
}

/// The older version's name for one of today's steps.
fn former_name<'d>(document: &'d Document, today: &Document, step: &Step) -> Option<&'d str> {
    let (_, former) = document.model.predecessor(&today.model, step, today.renames())?;
    Some(&former.name)
}

fn added_steps(document: &Document, today: &Document, reported: &BTreeSet<String>) -> Vec<String> {
    let mut added = Vec::new();
    for step in today.model.steps() {
        // a hazard about a field that the new step sets has already told of this step
        let is_reported = reported.iter().any(|field| step.writes(field));
        if former_name(document, today, step).is_none() && !is_reported {
            added.push(format!("the new step {:?}", step.name));
        }
    }
    if today.end_function().is_some() && document.end_function().is_none() {
        added.push("the new end function".to_owned());
    }
    added.iter().map(|what| format!("they will not run {what}, unless you upgrade them")).collect()
}

/// A removed step matters only if it sets a field that today's functions read.
fn removed_steps(document: &Document, today: &Document) -> Vec<String> {
    let kept = BTreeSet::from_iter(today.model.steps().filter_map(|step| former_name(document, today, step)));
    let mut warnings = Vec::new();
    for step in document.model.steps().filter(|step| !kept.contains(step.name.as_str())) {
        if let Some(field) = today.model.calls().flat_map(Call::reads).find(|field| step.writes(field)) {
            let name = &step.name;
            warnings.push(format!(
                "they still run the removed step {name:?}, which changes `{field}` for today's functions"
            ));
        }
    }
    warnings
}

fn changed_conditions(document: &Document, today: &Document, reported: &BTreeSet<String>) -> Vec<String> {
    let mut warnings = Vec::new();
    for step in today.model.steps().filter(|step| step.is_function()) {
        let name = &step.name;
        let Some((_, former)) = document.model.find(name) else { continue };
        // a hazard about a step's condition is reported under the name `when:STEP`
        let is_reported = reported.contains(&format!("{CONDITION_FIELD}{name}"));
        if !are_same(&former.request.when, &step.request.when) && !is_reported {
            warnings.push(format!(
                "they run today's function of {name:?} under their own condition, unless you upgrade them"
            ));
        }
    }
    warnings
}

/// The steps that send no command.
fn waits(document: &Document) -> impl Iterator<Item = &Step> {
    document.model.steps().filter(|step| step.request.command().is_none())
}

/// Today's code sends the signals of every version, and may have renamed a field that an older wait reads. One name
/// that has gone and one that has come are taken for a renaming.
fn outdated_wait(document: &Document, today: &Document, wait: &Step) -> Option<String> {
    let signal = wait.request.subject()?;
    let version = today.version();
    let describe = |removed: &str, added: &str| {
        format!(
            "they read `{removed}` from the signal {signal}, and version {version} reads `{added}`; keep sending both"
        )
    };

    // the mapping itself reads another field of the signal
    let old_paths = wait.request.reply_paths();
    let new_waits = waits(today).filter(|step| step.request.subject() == Some(signal));
    let new_paths = BTreeSet::from_iter(new_waits.flat_map(|step| step.request.reply_paths()));
    if let Some(removed) = old_paths.difference(&new_paths).next()
        && let Some(added) = new_paths.difference(&old_paths).next()
    {
        return Some(describe(removed, added));
    }

    // or a member has been renamed within a field of the state that the signal sets
    let is_from_signal = |member: &&str| wait.writes(field_of(member));
    let removed = document.members.missing_in(&today.members).find(is_from_signal)?;
    let added = today.members.missing_in(&document.members).find(is_from_signal)?;
    Some(describe(removed, added))
}
