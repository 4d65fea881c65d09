//! Finds parallel functions whose inputs no order of calls could have produced.
//!
//! Suppose that "flight" reads what the hotel costs, "hotel" reads what the flight costs, and each takes the rest of one budget. Both
//! get the state from before the group. A function that has seen a field's old value must *precede* the one that changes the field, so
//! here each would have to precede the other. The second reply therefore fails, and the saga becomes stuck.
//!
//! Or suppose that "price" reads a customer's tier and sets the total, and that a parallel signal changes the tier and sets the total
//! too. If the signal comes first, "price" would have to precede it, and yet would have the last word. That reply fails too.
//!
//! A function that takes the whole state would conflict with every other, so its reads do not count. It may also return fields that it
//! has not changed, and only its own input tells which. So it is judged at its own reply, against the functions that still run.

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

/// The ways in which a function's result could fit no order of calls.
#[derive(Default)]
pub(super) struct Conflicts(pub Vec<Conflict>);

/// It concerns two steps, of which one reads `read` and changes `changed`, and the other changes `read`.
pub(super) struct Conflict {
    pub kind: Kind,
    pub read: String,
    /// Whether the step's condition reads that field.
    is_tested: bool,
    pub changed: String,
    pub other: String,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Kind {
    /// The other step changes `read`, and it or a successor reads `changed`.
    Circle,
    /// The other step changes `read`, and it or a successor sets `changed`.
    Overwrites,
    /// This function takes the whole state and changes both fields, so the other one would overwrite `changed`.
    IsOverwritten,
}

/// A step's own request, or one of its compensations. A command to another service counts too, unless beside another command. So does a
/// wait, which reads what its condition compares.
#[derive(Clone, Copy)]
struct Function<'m> {
    step: &'m Step,
    request: &'m Request,
}

impl Conflicts {
    /// A step runs beside the other steps of its stage, and a compensation beside their compensations.
    pub fn of(model: &Model, step: &Step, request: &Request) -> Self {
        let own = Function { step, request };
        if !model.is_checked_for_conflicts(step) {
            return Self::default();
        }
        // the parts of a loop overlap if they defer their replies
        let beside = model.stage_of(step).iter().filter(|other| other.name != step.name || step.is_loop());
        let requests = beside.flat_map(|step| step.requests().map(move |request| Function { step, request }));
        let (of_whole_state, others): (Vec<_>, Vec<_>) =
            requests.filter(|it| it.is_undo() == own.is_undo()).partition(|it| it.takes_whole_state(model));
        let mut conflicts = Vec::new();
        // such a function's other changes are unknown, but it alone can have ended this condition
        for &other in of_whole_state.iter().filter(|other| other.step.name != step.name) {
            for field in &(&own.tests() & &own.changes()) & &other.changes() {
                conflicts.extend(own.conflicts(Kind::Overwrites, other, &[field].into(), &[field].into()));
            }
        }
        if own.takes_whole_state(model) {
            for &other in others.iter().filter(|other| other.request.command().is_some()) {
                // if the other function reads the field, it notices the change itself
                let blind = &(&other.changes() - &other.inputs()) & &own.changes();
                conflicts.extend(own.conflicts(
                    Kind::IsOverwritten,
                    other,
                    &(&other.inputs() & &own.changes()),
                    &blind,
                ));
            }
            return Self(conflicts);
        }
        for &other in others.iter().filter(|other| !step.is_command() || !other.step.is_command()) {
            let stale = &own.reads() & &other.changes();
            let read = successors(other, &others).into_iter().flat_map(Function::reads).collect();
            conflicts.extend(own.conflicts(Kind::Circle, other, &stale, &(&own.changes() & &read)));
            let writers = successors(other, &others).into_iter().filter(|it| it.is(other) || !it.is(own));
            let set = writers.flat_map(Function::changes).collect();
            conflicts.extend(own.conflicts(Kind::Overwrites, other, &stale, &(&own.changes() & &set)));
        }
        Self(conflicts)
    }

    /// Fails if a conflict has arisen. `values` are the function's results, by their targets. `is_called_for` is false if its step's
    /// condition no longer holds. `running` names the steps beside it that have yet to reply.
    pub fn check(
        &self,
        inputs: &Inputs<'_>,
        is_called_for: bool,
        values: &BTreeMap<&str, Json>,
        running: &[String],
    ) -> Result<(), String> {
        let is_changed = |field: &str| {
            values.iter().any(|(target, value)| {
                let (written, is_entry) = split_target(target);
                written == field && (is_entry || inputs.is_change(field, value))
            })
        };
        let has_arisen = |conflict: &&Conflict| {
            let Conflict { read, changed, other, .. } = conflict;
            let has_lost_condition = conflict.is_tested && !is_called_for;
            let is_stale = || has_lost_condition || inputs.is_stale(read);
            // an entry for a part has another target, and replaces nothing
            let result = values.get(changed.as_str());
            match conflict.kind {
                Kind::Circle => {
                    // it may have set a tested flag to the value that the other function has just stored
                    let sets_flag =
                        has_lost_condition && changed == read && result.is_some() && inputs.earlier(read).is_none();
                    (sets_flag || is_changed(changed)) && is_stale()
                }
                Kind::Overwrites => result.is_some_and(|result| inputs.replaces(changed, result)) && is_stale(),
                Kind::IsOverwritten => {
                    running.contains(other) && result.is_some() && is_changed(changed) && is_changed(read)
                }
            }
        };
        let Some(Conflict { kind, read, changed, other, .. }) = self.0.iter().find(has_arisen) else { return Ok(()) };
        let why = match kind {
            Kind::Circle => format!("`state.{read}` without seeing this one's `state.{changed}`"),
            Kind::Overwrites => {
                format!(
                    "`state.{read}`, which this one has read, and may have set `state.{changed}` too (step {other:?})"
                )
            }
            Kind::IsOverwritten => {
                format!(
                    "or will change `state.{changed}` too, without seeing this one's `state.{read}` (step {other:?})"
                )
            }
        };
        Err(format!(
            "{CONFLICT}{why}, which no order of calls explains; check their effects, and skip this step with the right result"
        ))
    }
}

/// `first`, and those of `functions` that it may have to precede, directly or through others.
fn successors<'m>(first: Function<'m>, functions: &[Function<'m>]) -> Vec<Function<'m>> {
    let mut found = vec![first];
    let mut next = 0;
    while let Some(read) = found.get(next).map(|function| function.reads()) {
        for &function in functions {
            let is_known = found.iter().any(|known| known.is(function));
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

    fn is(self, other: Self) -> bool {
        std::ptr::eq(self.request, other.request)
    }

    /// A document does not say so, but a function that takes the whole state gets every field.
    fn takes_whole_state(self, model: &Model) -> bool {
        // an element of a list is no declaration of that list
        let inputs = BTreeSet::from_iter(self.request.fields.paths().into_iter().filter_map(Path::field));
        self.step.is_function()
            && model.state.keys().all(|field| field.starts_with(CONDITION_FIELD) || inputs.contains(&**field))
    }

    /// One for each pair of these fields.
    fn conflicts(self, kind: Kind, other: Self, read: &BTreeSet<&str>, changed: &BTreeSet<&str>) -> Vec<Conflict> {
        let conflict = |read: &str, changed: &str| Conflict {
            kind,
            read: read.into(),
            is_tested: other.step.name != self.step.name && self.tests().contains(read),
            changed: changed.into(),
            other: other.step.name.clone(),
        };
        read.iter().flat_map(|read| changed.iter().map(|changed| conflict(read, changed))).collect()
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
        self.request
            .updates()
            .into_iter()
            .flat_map(|update| update.0.keys())
            .map(|target| split_target(target).0)
            .collect()
    }
}
