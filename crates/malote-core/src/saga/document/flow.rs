//! Finds the places where a document reads a field of the state that may be unset.
//!
//! Suppose that an order reserves stock only if it has physical goods, and stores the reply's ID in `hold`. A later
//! step that always sends `state.hold` would fail for a download. So would the reservation's compensation, which also
//! runs if no reply has arrived. This file reports both before any saga runs.
//!
//! It follows every way through the stages, which are the groups of steps that run side by side. Each way is a
//! [`Branch`]: what is known about the state after some outcomes of conditions and optional steps. A read is safe if
//! its field is set on every branch that reaches it. A step with `each` has a part for each element of a list, and can
//! store an entry for each, as in `bins[part]`.
//!
//! A *request* is a step's own action or one of its compensations. An *update* is the mapping by which a reply sets
//! fields. Where an update may or may not have happened, `allow_for` keeps only what is known in both cases.

use super::{
    branch::{Branch, MAX_RESULTS, allow_for},
    condition::{Comparison, Condition},
    model::{Action, End, Model, Request, Step},
    path::{Path, Segment},
    value::{Mapping, Value},
};
use crate::saga::Status;
use std::collections::BTreeSet;

/// Beyond this, branches are merged. That forgets facts, so it may report a safe read, but never hides an unsafe one.
const MAX_BRANCHES: usize = 64;

type Branches<'a> = Vec<Branch<'a>>;

pub(super) fn unset_reads(model: &Model) -> Vec<String> {
    let mut flow = Flow {
        model,
        max_branches: max_branches(model),
        place: String::new(),
        stage: 0,
        compensated: None,
        problems: Vec::new(),
    };
    let mut branches = vec![Branch::default()];
    for stage in &model.stages {
        stage.0.iter().for_each(|step| flow.check_step(step, &branches));
        branches = flow.after_stage(&stage.0, branches);
        flow.stage += 1;
    }
    // A completed saga has passed all stages. Any other end may come before the first reply, when nothing is known.
    let anywhere = vec![Branch::default()];
    for (at, end) in &model.on_end {
        flow.place = at.place();
        let reaching = if *at == End::Status(Status::Completed) { &branches } else { &anywhere };
        flow.check_reads(end.fields.paths(), reaching);
    }
    flow.problems
}

/// How many branches to keep. Each request and comparison copies them all, so a very large document gets fewer.
fn max_branches(model: &Model) -> usize {
    const MAX_COPIED_ENTRIES: usize = 2_000_000;
    let requests = model.steps().flat_map(Step::requests);
    let copies: usize = requests.map(|request| 1 + request.when.iter().flat_map(Condition::comparisons).count()).sum();
    let targets: BTreeSet<&String> = model.updates_from(0).flat_map(|update| update.0.keys()).collect();
    // a branch has an entry for each field, and for each result of a comparison that it remembers
    let entries_per_branch = model.state.len().max(targets.len()) + MAX_RESULTS;
    (MAX_COPIED_ENTRIES / (copies.max(1) * entries_per_branch)).clamp(2, MAX_BRANCHES)
}

struct Flow<'a> {
    model: &'a Model,
    max_branches: usize,
    /// Names the request that is being checked, in a problem.
    place: String,
    /// The stage that is being checked.
    stage: usize,
    /// The step whose compensations are being checked.
    compensated: Option<&'a Step>,
    problems: Vec<String>,
}

impl<'a> Flow<'a> {
    /// `entry` are the branches at the start of its stage.
    fn check_step(&mut self, step: &'a Step, entry: &[Branch<'a>]) {
        let model = self.model;
        let (mut remaining, _) = self.check_request(step, &step.request, entry.to_vec());
        self.check_reads(step.each.iter().map(|each| &each.source).collect(), &remaining);
        if step.undo.is_empty() {
            return;
        }
        // a compensation may run after any of the later replies, or after none
        allow_for(&mut remaining, model.updates_from(self.stage));
        self.compensated = Some(step);
        for undo in &step.undo {
            let (_, others) = self.check_request(step, undo, remaining.clone());
            // The first compensation that applies is sent, so the next sees only the other branches. But one that is
            // `on_request` (by an operator) is passed over in an automatic compensation, and hides nothing from that.
            if !undo.on_request || step.undo.iter().all(|other| other.on_request) {
                remaining = others;
            }
        }
        self.compensated = None;
    }

    /// Returns the branches on which the request is made, and the others.
    fn check_request(
        &mut self,
        step: &Step,
        request: &'a Request,
        branches: Branches<'a>,
    ) -> (Branches<'a>, Branches<'a>) {
        self.place = step.place(request);
        let (taken, others) = match &request.when {
            Some(when) => self.split(when, branches),
            None => (branches, Vec::new()),
        };
        self.check_reads(request.paths(), &taken);
        (taken, others)
    }

    /// The branches on which the saga continues after all steps of a stage.
    fn after_stage(&mut self, steps: &'a [Step], mut branches: Branches<'a>) -> Branches<'a> {
        for (index, step) in steps.iter().enumerate() {
            let sibling_updates = || steps[..index].iter().flat_map(|other| other.request.updates());
            // A condition sees the state before the stage, but `branches` already has the earlier siblings' updates.
            // If it tests a field that they write, the step may be taken or left out on every branch.
            let is_stale = |when: &Condition| {
                let mut fields = when.comparisons().into_iter().flat_map(Comparison::paths).filter_map(Path::field);
                fields.any(|field| sibling_updates().any(|update| update.writes(field)))
            };
            self.place = step.place(&step.request);
            let (taken, left_out) = match &step.request.when {
                Some(when) if is_stale(when) => (branches.clone(), branches),
                Some(when) => self.split(when, branches),
                None => (branches, Vec::new()),
            };
            let mut replied = self.outcomes(step, taken);
            // a parallel step that sets the same field may reply later, and overwrite this step's value
            let overlaps = |update: &&Mapping| {
                update.0.keys().any(|target| step.request.updates().iter().any(|other| other.0.contains_key(target)))
            };
            allow_for(&mut replied, sibling_updates().filter(overlaps));
            branches = self.union(replied, left_out);
        }
        branches
    }

    /// The branches on which the saga continues after a step.
    fn outcomes(&self, step: &'a Step, mut branches: Branches<'a>) -> Branches<'a> {
        let request = &step.request;
        if step.each.is_some() {
            // it may have no parts
            allow_for(&mut branches, request.updates().into_iter());
            return branches;
        }
        let after = |update: &'a Mapping| Vec::from_iter(branches.iter().map(|branch| branch.updated(update)));
        let mut outcomes = after(&request.done);
        // the first reply is the success, and a second one is the refusal; only an optional step goes on after that
        let has_refusal = self.model.replies(request).len() == 2;
        if step.optional && has_refusal {
            outcomes = self.union(outcomes, after(&request.refused));
        }
        if step.optional && matches!(request.action, Action::Wait { .. }) {
            // a missed deadline changes no field
            outcomes = self.union(outcomes, branches);
        }
        outcomes
    }

    /// Checks a condition's own reads. Returns the branches on which it holds, and those on which it does not.
    fn split(&mut self, condition: &'a Condition, branches: Branches<'a>) -> (Branches<'a>, Branches<'a>) {
        match condition {
            Condition::One(comparison) => {
                // only `set` has no operand, and it may test an unset field
                if comparison.test.operand().is_some() {
                    self.check_reads(comparison.paths(), &branches);
                }
                let assuming = |result: bool| {
                    Vec::from_iter(branches.iter().filter_map(|branch| branch.assuming(comparison, result)))
                };
                (assuming(true), assuming(false))
            }
            // evaluation stops at the first condition that decides, so each sees only the undecided branches
            Condition::All { all } => {
                let mut undecided = branches;
                let mut failed = Vec::new();
                for inner in all {
                    let (holds, fails) = self.split(inner, undecided);
                    undecided = holds;
                    failed = self.union(failed, fails);
                }
                (undecided, failed)
            }
            Condition::Any { any } => {
                let mut undecided = branches;
                let mut held = Vec::new();
                for inner in any {
                    let (holds, fails) = self.split(inner, undecided);
                    undecided = fails;
                    held = self.union(held, holds);
                }
                (held, undecided)
            }
        }
    }

    /// Both sets of branches. If they are too many, neighbours are merged in pairs.
    fn union(&self, one: Branches<'a>, other: Branches<'a>) -> Branches<'a> {
        let mut all = Vec::new();
        // neighbours differ in the oldest outcomes, on which later steps depend least
        let size = if one.len() + other.len() > self.max_branches { 2 } else { 1 };
        for group in one.chunks(size).chain(other.chunks(size)) {
            all.extend(group.iter().cloned().reduce(Branch::merged));
        }
        all.dedup();
        all
    }

    fn check_reads(&mut self, paths: Vec<&Path>, branches: &[Branch<'a>]) {
        if branches.is_empty() {
            // no saga gets here
            return;
        }
        for path in paths.into_iter().filter(|path| !path.is_optional) {
            let Some(field) = path.field() else { continue };
            if !self.is_set(field, path, branches) {
                let place = &self.place;
                let why = self.cause(field);
                self.problems.push(format!(
                    "{place}: `{path}` may be unset: {why}; write `{path}?`, or make sure that it is set"
                ));
            }
        }
    }

    fn is_set(&self, field: &str, path: &Path, branches: &[Branch<'a>]) -> bool {
        let model = self.model;
        // an undeclared field is reported elsewhere
        let is_required = model.state.get(field).is_none_or(|declared| !declared.is_optional);
        let comes_from_start = is_required && !model.defaults.contains_key(field);
        let writes_entry = |step: &Step| step.request.done.writes_entry(field);
        let reads_entry = path.segments.first() == Some(&Segment::Part);
        // for `bins[part]` that steps fill in, it is not enough that `bins` is set: each part needs its entry
        if reads_entry && !comes_from_start && model.steps().any(writes_entry) {
            return self.has_entries(field);
        }
        is_required || branches.iter().all(|branch| branch.is_set(field))
    }

    /// Whether an earlier step sets the entry of each part, and none may clear it from then on.
    fn has_entries(&self, field: &str) -> bool {
        let sets =
            |update: &Mapping| update.entry(field).is_some_and(|value| !value.is_optional() && !value.may_clear());
        // the saga also goes on after an optional step's refusal, so that must set the entry too
        let fills = |step: &Step| sets(&step.request.done) && (!step.optional || sets(&step.request.refused));
        let filled = self.model.stages[..self.stage].iter().rposition(|stage| stage.0.iter().any(fills));
        filled.is_some_and(|from| self.last_to_assign(field, from, Value::may_clear).is_none())
    }

    /// The last step that assigns a value to `field` for which `is_wanted` holds. It searches the stages from `from`
    /// on, as far as they can have replied before the request that is being checked.
    fn last_to_assign(&self, field: &str, from: usize, is_wanted: fn(&Value) -> bool) -> Option<&'a Step> {
        let stages = &self.model.stages;
        // before a compensation, any later step may have replied
        let end = if self.compensated.is_some() { stages.len() } else { self.stage };
        for stage in (from..end).rev() {
            for step in stages[stage].0.iter().rev() {
                // compensations run in reverse order, so those of earlier stages cannot have replied yet
                let undone = if stage >= self.stage { &step.undo[..] } else { &[] };
                let updates = undone.iter().chain([&step.request]).flat_map(Request::updates);
                if updates.flat_map(|update| update.values_of(field)).any(is_wanted) {
                    return Some(step);
                }
            }
        }
        None
    }

    /// Explains to the author why a field may be unset.
    fn cause(&self, field: &str) -> String {
        if self.compensated.is_some_and(|step| step.request.done.writes(field)) {
            return "it comes from the step's own reply, but a step is also compensated if no reply has arrived".into();
        }
        if let Some(step) = self.last_to_assign(field, 0, Value::is_nullable) {
            return format!("a null from step {:?} may clear it", step.name);
        }
        let writes = |step: &Step| step.requests().flat_map(Request::updates).any(|update| update.writes(field));
        let Some((stage, writer)) = self.model.placed_steps().find(|(_, step)| writes(step)) else {
            return "it is optional, and no step sets it".into();
        };
        let name = &writer.name;
        if stage >= self.stage {
            format!("step {name:?}, which sets it, does not precede this one")
        } else {
            format!("the saga can get here without a value from step {name:?}")
        }
    }
}
