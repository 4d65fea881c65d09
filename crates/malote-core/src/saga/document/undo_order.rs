//! Finds the undos that depend on another step through the state, for `machine/failed_undos.rs` and `machine/late_results.rs`.

use super::{
    Document,
    calls::{CONDITION_FIELD, Placed},
    model::{Model, Request, Step},
    value::split_target,
};

/// The steps whose undos follow this step's, and set a field that it uses, or use one that it sets.
pub(super) fn dependent_undos(model: &Model, placed: Placed<'_>) -> Vec<String> {
    let (_, step) = placed;
    let affects = |writer: &Step, other: &Step| {
        targets(&writer.undo).any(|(field, is_entry)| {
            // each part of a loop sets its own entry
            let is_shared = !is_entry || writer.name != other.name;
            other.undo_reads(field) || (is_shared && other.undo_writes(field))
        })
    };
    let dependent = model
        .placed_steps()
        .filter(|other| follows(*other, placed) && (affects(step, other.1) || affects(other.1, step)));
    dependent.map(|(_, other)| other.name.clone()).collect()
}

/// The steps whose undos read or set a field of this step's result, and follow its undo or run beside it.
pub(super) fn result_readers(model: &Model, placed: Placed<'_>) -> Vec<String> {
    let (stage, step) = placed;
    let is_beside = |(other_stage, other): Placed<'_>| other_stage == stage && other.name != step.name;
    let uses_result = |other: &Step| targets([&step.request]).any(|(field, _)| other.undo_uses(field));
    let readers =
        model.placed_steps().filter(|other| (follows(*other, placed) || is_beside(*other)) && uses_result(other.1));
    readers.map(|(_, other)| other.name.clone()).collect()
}

/// Whether an undo's inputs may be more than it uses. A function that takes the whole state gets every field, and an empty undo has its
/// step's inputs, for the real one that a later version may add.
pub(super) fn has_undeclared_reads(document: &Document, step: &Step) -> bool {
    let takes_all =
        || document.model.state.keys().all(|field| field.starts_with(CONDITION_FIELD) || step.undo_reads(field));
    step.is_function() && (document.undoes(step) == Some(false) || takes_all())
}

/// Whether an undo of the first step runs after one of the second.
fn follows((stage, step): Placed<'_>, (other_stage, other): Placed<'_>) -> bool {
    stage < other_stage || (step.name == other.name && step.is_loop())
}

/// The fields that these requests set, and whether each only gets an entry.
fn targets<'r>(requests: impl IntoIterator<Item = &'r Request>) -> impl Iterator<Item = (&'r str, bool)> {
    requests
        .into_iter()
        .flat_map(Request::updates)
        .flat_map(|update| update.0.keys())
        .map(|target| split_target(target))
}

impl Step {
    /// Whether a compensation reads a field, or sets it.
    pub fn undo_uses(&self, field: &str) -> bool {
        self.undo_reads(field) || self.undo_writes(field)
    }

    /// Whether a compensation reads a field: in its condition, its command, or as the list of its part.
    fn undo_reads(&self, field: &str) -> bool {
        let mut sent = self.undo.iter().flat_map(|undo| undo.fields.paths());
        self.undo_tests(field) || sent.any(|path| self.source(path) == Some(field))
    }
}
