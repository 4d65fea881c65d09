//! Warns of what may go wrong in a document that is valid.
//!
//! Suppose that an order's compensation "release" sends the ID from the reply to "reserve". That works until a
//! reservation times out, and is compensated without a reply. Three other risks are reported: functions that run side by
//! side and change what the others use, a loop that runs once for equal elements, and a refusing signal after the pivot,
//! the step from which a saga can no longer compensate.
//!
//! A function is a step that calls the saga's own service.

use super::{
    Document,
    json::Type,
    model::{Action, Model, Step},
    stale_reads::{Conflict, Conflicts, Kind},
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
        warnings.extend(model.stages.iter().filter_map(|stage| mutual_reads(model, &stage.0)));
        warnings.extend(model.steps().flat_map(unreliable_reads));
        warnings.extend(model.steps().filter_map(|step| merged_elements(model, step)));
        warnings.extend(late_refusals(model));
        warnings
    }
}

/// Warns of fields that several steps, or their undos, change at once. `steps` run side by side.
fn shared_fields(steps: &[Step]) -> Vec<String> {
    let mut writers = BTreeMap::<(bool, &str), Vec<&Step>>::new();
    for step in steps {
        let requests = [(false, &step.request)].into_iter().chain(step.undo.iter().map(|undo| (true, undo)));
        let fields =
            requests.flat_map(|(is_undo, request)| request.done.0.keys().map(move |it| (is_undo, split_target(it).0)));
        BTreeSet::from_iter(fields).into_iter().for_each(|field| writers.entry(field).or_default().push(step));
    }
    // commands are not checked among themselves, nor are waits without a condition
    writers.retain(|_, steps| {
        let is_mixed = steps.iter().any(|step| step.is_command() != steps[0].is_command());
        let is_checked = |step: &&Step| step.is_function() || (!step.is_command() && step.compares().next().is_some());
        steps.len() > 1 && (is_mixed || steps.iter().any(is_checked))
    });
    let describe = |((is_undo, field), steps): ((bool, &str), Vec<&Step>)| {
        format!(
            "{}the parallel steps {} all change `state.{field}`, so one can overwrite another or make the saga stuck; \
             give each its own field, or run them in order",
            if is_undo { "the undos of " } else { "" },
            Vec::from_iter(steps.iter().map(|step| format!("{:?}", step.name))).join(", ")
        )
    };
    writers.into_iter().map(describe).collect()
}

/// Warns once for a stage of functions that read what the others change. A field that both change has its own warning.
fn mutual_reads(model: &Model, steps: &[Step]) -> Option<String> {
    steps.iter().find_map(|step| {
        let Conflict { read, changed, other, .. } = Conflicts::of(model, step, &step.request).0.into_iter().find(|it| it.kind == Kind::Circle && it.read != it.changed && it.other != step.name)?;
        Some(format!(
            "step {:?} reads `state.{read}`, which the parallel step {other:?} changes, and changes `state.{changed}`, which a \
             parallel step reads. The saga becomes stuck if both fields change; run the steps in order",
            step.name
        ))
    })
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

/// Warns of a loop over a list whose elements are their own names. A repeated element is then one part.
fn merged_elements(model: &Model, step: &Step) -> Option<String> {
    let each = step.each.as_ref()?;
    if !step.is_loop() || !each.takes_names() || model.type_of_path(&each.source) != Type::Array {
        return None;
    }
    Some(format!(
        "step {:?} runs only once for equal elements of `{}`. To run it for each, let its function take the element instead of \
         mapping `part` to a field, or set `by_position` in a document",
        step.name, each.source
    ))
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
