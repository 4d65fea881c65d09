//! Finds the undos that depend on another step through the state, for `machine/failed_undos.rs` and `machine/late_results.rs`.

use super::{
    Document,
    calls::{CONDITION_FIELD, Placed},
    model::{End, Model, Request, Step},
    value::split_target,
};
use crate::saga::{Status, definition::step::ResultReader};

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
pub(super) fn result_readers(document: &Document, placed: Placed<'_>) -> Vec<ResultReader> {
    let (model, (stage, step)) = (&document.model, placed);
    let is_beside = |(other_stage, other): Placed<'_>| other_stage == stage && other.name != step.name;
    let fields = Vec::from_iter(targets([&step.request]).map(|(field, _)| field));
    let reader = |(_, other): Placed<'_>| {
        // a document does not say so, but a function that takes the whole state gets every field
        let takes_all = model.state.keys().all(|field| field.starts_with(CONDITION_FIELD) || other.undo_sends(field));
        // an empty undo has its step's inputs, which say nothing about those of a later version's real one
        let takes_all = takes_all && document.undoes(other) != Some(false);
        let is_certain = !other.is_function() || !takes_all || fields.iter().any(|field| other.undo_writes(field));
        let uses_result = document.may_run_undo(other) && fields.iter().any(|field| other.undo_uses(field));
        uses_result.then(|| ResultReader { step: other.name.clone(), is_certain })
    };
    model.placed_steps().filter(|other| follows(*other, placed) || is_beside(*other)).filter_map(reader).collect()
}

pub(super) fn is_result_read_at_end(model: &Model, step: &Step) -> bool {
    let mut events =
        [End::Status(Status::Compensated), End::Function].into_iter().filter_map(|end| model.on_end.get(&end));
    events.any(|event| targets([&step.request]).any(|(field, _)| event.reads(field)))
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
    pub fn undo_reads(&self, field: &str) -> bool {
        let mut sent = self.undo.iter().flat_map(|undo| undo.fields.paths());
        self.undo_tests(field) || sent.any(|path| self.source(path) == Some(field))
    }
}
