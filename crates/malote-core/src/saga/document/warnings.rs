//! Warns of what may go wrong in a document that is valid.
//!
//! Suppose that an order's compensation "release" sends the ID from the reply to "reserve". That works until a
//! reservation times out, and is compensated without a reply. Two other risks are reported: functions that run side by
//! side and change one field, and a refusing signal after the pivot, the step from which a saga can no longer
//! compensate.
//!
//! A function is a step that calls the saga's own service. A step with `each` has a part for each element of a list.

use super::{
    Document,
    model::{Action, Model, Step},
    value::split_target,
};
use std::collections::{BTreeMap, BTreeSet};

impl Document {
    /// Describes each risk. Unlike [problems](Self::problems), these do not make the document invalid, because earlier
    /// releases accepted them.
    pub fn warnings(&self) -> Vec<String> {
        let model = &*self.model;
        let mut warnings = Vec::new();
        warnings.extend(model.stages.iter().flat_map(|stage| shared_fields(&stage.0)));
        warnings.extend(model.steps().flat_map(unreliable_reads));
        warnings.extend(late_refusals(model));
        warnings
    }
}

/// Warns of fields that several functions change at once. `steps` run side by side.
fn shared_fields(steps: &[Step]) -> Vec<String> {
    // for each field: the steps that set it, and whether each sets only its part's entry, as in `bins[part]`
    let mut writers = BTreeMap::<&str, Vec<(&Step, bool)>>::new();
    for step in steps.iter().filter(|step| step.is_function()) {
        for (field, is_entry) in step.request.done.0.keys().map(|target| split_target(target)) {
            writers.entry(field).or_default().push((step, is_entry));
        }
    }
    let describe = |(field, writers): (&str, Vec<(&Step, bool)>)| match writers[..] {
        // a single step conflicts with itself if each of its parts sets the whole field
        [(step, false)] if step.each.is_some() => Some(format!(
            "step {:?}: each part changes `state.{field}`, so one can overwrite another or make the saga stuck; \
             store each result under `{field}[part]`, and combine them in a later step",
            step.name
        )),
        [_] => None,
        _ => Some(format!(
            "the parallel steps {} all change `state.{field}`, so one can overwrite another or make the saga stuck; \
             give each its own field, or run them in order",
            Vec::from_iter(writers.iter().map(|(step, _)| format!("{:?}", step.name))).join(", ")
        )),
    };
    writers.into_iter().filter_map(describe).collect()
}

/// Warns of unconditional compensations that read a field from their step's reply, which may never have come. Functions
/// are exempt: their compensation always gets the result.
fn unreliable_reads(step: &Step) -> Vec<String> {
    if step.is_function() {
        return Vec::new();
    }
    let mut warnings = Vec::new();
    for undo in step.undo.iter().filter(|undo| undo.when.is_none()) {
        let read = undo.fields.paths().into_iter().filter_map(|path| path.field());
        let from_reply = BTreeSet::from_iter(read.filter(|field| step.request.done.writes(field)));
        for field in from_reply {
            warnings.push(format!(
                "{}: `state.{field}` comes from the step's reply, which is missing after a timeout or a cancellation; \
                 let the participant find its work by the business key",
                step.place(undo)
            ));
        }
    }
    warnings
}

/// Warns of waits after the pivot that a signal can refuse. The refusal of an optional step does no harm.
fn late_refusals(model: &Model) -> impl Iterator<Item = String> {
    model.steps().skip_while(|step| !step.pivot).filter(|step| !step.optional).filter_map(|step| {
        let Action::Wait { refused_by: Some(signal), .. } = &step.request.action else { return None };
        Some(format!(
            "step {:?}: it follows the pivot, so {signal} makes the saga stuck instead of compensating it; \
             move the pivot after this step, or make the step optional",
            step.name
        ))
    })
}
