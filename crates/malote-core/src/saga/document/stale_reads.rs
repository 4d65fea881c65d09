//! Finds parallel functions whose inputs no order of calls could have produced.
//!
//! Suppose that "flight" reads what the hotel costs, "hotel" reads what the flight costs, and each takes the rest of one budget. Both
//! get the state from before the group. A function that has seen a field's old value must *precede* the one that changes the field, so
//! here each would have to precede the other. The second reply therefore fails, and the saga becomes stuck.
//!
//! Only functions that declare what they read take part. One that takes the whole state would conflict with every other.

use super::{
    calls::CONDITION_FIELD,
    json::Json,
    lost_updates::Inputs,
    model::{Model, Request, Step},
    path::Path,
    value::split_target,
};
use crate::saga::machine::faults::CONFLICT;
use std::collections::{BTreeMap, BTreeSet};

/// The ways in which a function could have to precede itself.
#[derive(Default)]
pub(super) struct Conflicts(pub Vec<Conflict>);

/// It arises if another function changes `read`, and this one changes `changed`.
pub(super) struct Conflict {
    pub read: String,
    /// Whether the step's condition reads that field.
    is_tested: bool,
    pub changed: String,
    /// The step that changes `read`.
    pub other: String,
}

/// A step's own request, or one of its compensations.
#[derive(Clone, Copy)]
struct Function<'m> {
    step: &'m Step,
    request: &'m Request,
}

impl Conflicts {
    /// A step runs beside the other steps of its stage, and a compensation beside their compensations.
    pub fn of(model: &Model, step: &Step, request: &Request) -> Self {
        let own = Function { step, request };
        if !model.is_concurrent(step) || !own.declares_reads(model) {
            return Self::default();
        }
        let stage = model.find(&step.name).map_or(&[][..], |(stage, _)| &model.stages[stage].0);
        // the parts of a loop overlap if they defer their replies
        let beside = stage.iter().filter(|other| other.name != step.name || step.is_loop());
        let functions = beside.flat_map(|step| step.requests().map(move |request| Function { step, request }));
        let others = Vec::from_iter(functions.filter(|it| it.is_undo() == own.is_undo() && it.declares_reads(model)));
        let mut conflicts = Vec::new();
        for &other in &others {
            let successors = successors(other, &others);
            let is_read = |field: &&str| successors.iter().any(|successor| successor.reads().contains(field));
            for read in own.reads().intersection(&other.changes()) {
                for changed in own.changes().into_iter().filter(is_read) {
                    conflicts.push(Conflict {
                        read: (*read).into(),
                        is_tested: other.step.name != step.name && own.tests().contains(read),
                        changed: changed.into(),
                        other: other.step.name.clone(),
                    });
                }
            }
        }
        Self(conflicts)
    }

    /// Fails if a conflict has arisen. `values` are the function's results, by their targets. `is_called_for` is false if its step's
    /// condition no longer holds.
    pub fn check(&self, inputs: &Inputs<'_>, is_called_for: bool, values: &BTreeMap<&str, Json>) -> Result<(), String> {
        let has_arisen = |conflict: &&Conflict| {
            let has_lost_condition = conflict.is_tested && !is_called_for;
            let is_changed = values.iter().any(|(target, value)| match split_target(target) {
                (written, _) if written != conflict.changed => false,
                // it may have set a tested flag to the value that the other function has just stored
                (written, _) if has_lost_condition && written == conflict.read && inputs.earlier(written).is_none() => {
                    true
                }
                (written, is_entry) => is_entry || inputs.is_change(written, value),
            });
            is_changed && (has_lost_condition || inputs.is_stale(&conflict.read))
        };
        match self.0.iter().find(has_arisen) {
            None => Ok(()),
            Some(Conflict { read, changed, .. }) => Err(format!(
                "{CONFLICT}`state.{read}` without seeing this one's `state.{changed}`, which no \
                 order of calls explains; check their effects, and skip this step with the right result"
            )),
        }
    }
}

/// `first`, and those of `functions` that it may have to precede, directly or through others.
fn successors<'m>(first: Function<'m>, functions: &[Function<'m>]) -> Vec<Function<'m>> {
    let mut found = vec![first];
    let mut next = 0;
    while let Some(read) = found.get(next).map(|function| function.reads()) {
        for &function in functions {
            let is_known = found.iter().any(|known| std::ptr::eq(known.request, function.request));
            if !is_known && !read.is_disjoint(&function.changes()) {
                found.push(function);
            }
        }
        next += 1;
    }
    found
}

impl<'m> Function<'m> {
    fn is_undo(self) -> bool {
        !std::ptr::eq(self.request, &self.step.request)
    }

    /// A document does not say so, but a function that takes the whole state gets every field.
    fn declares_reads(self, model: &Model) -> bool {
        let inputs = self.inputs();
        self.step.is_function()
            && model.state.keys().any(|field| !field.starts_with(CONDITION_FIELD) && !inputs.contains(&**field))
    }

    fn reads(self) -> BTreeSet<&'m str> {
        self.inputs().into_iter().chain(self.tests()).collect()
    }

    /// The fields of its step's condition.
    fn tests(self) -> BTreeSet<&'m str> {
        if self.is_undo() { BTreeSet::new() } else { self.step.compares().filter_map(Path::field).collect() }
    }

    fn inputs(self) -> BTreeSet<&'m str> {
        self.request.fields.paths().into_iter().filter_map(|path| self.step.source(path)).collect()
    }

    fn changes(self) -> BTreeSet<&'m str> {
        self.request.done.0.keys().map(|target| split_target(target).0).collect()
    }
}
