//! Passes the requirements on a saga's state back to the replies from which that state is copied.
//!
//! Suppose that an order's first step copies `reply.quote` to `state.quote`, and that its second step reads
//! `state.quote.price`. The simulated reply replaces whatever the initial state had there, so it needs a `quote` with a
//! `price` too.
//!
//! A *sample* is an invented initial state and one payload for each type of reply, with which a saga is simulated. A
//! *requirement* says that a value must exist at a *location* in the sample, and perhaps its type or content.

use super::{
    location::{Location, PART_NAME},
    requirements::Requirements,
};
use crate::saga::document::{
    model::Model,
    parts::Each,
    path::{Path, Root},
    value::{Value, split_target},
};

impl Requirements {
    /// Adds the requirements of each copied value to its source. Returns the types of all replies and signals.
    pub(super) fn add_copies<'m>(&mut self, model: &'m Model) -> Vec<&'m str> {
        let mut reply_types = Vec::new();
        // backwards, because a later step may copy the value again, and so add to its requirements
        for step in model.stages.iter().rev().flat_map(|stage| &stage.0) {
            for (reply, update) in step.requests().flat_map(|request| model.replies(request)) {
                reply_types.push(reply);
                for (target, value) in &update.0 {
                    self.add_copy(&locate_target(target), value, reply, step.each.as_ref());
                }
            }
        }
        reply_types
    }

    /// `value` is written to `target` when a reply of the type `reply` arrives. `each` is set if the reply's step runs
    /// for each element of a list.
    fn add_copy(&mut self, target: &Location, value: &Value, reply: &str, each: Option<&Each>) {
        match value {
            Value::Constant { .. } => {}
            Value::Path(path) | Value::Nullable { nullable: path } => {
                if can_change(path, each) {
                    self.require_the_same(target, Location::of(path, reply, each));
                }
            }
            Value::Object { fields } => {
                for (name, member) in &fields.0 {
                    self.add_copy(&target.child(name), member, reply, each);
                }
            }
        }
    }

    /// Whatever is required at `target` or below it is also required of `source`, which must exist in any case.
    fn require_the_same(&mut self, target: &Location, source: Location) {
        let at_target = self.within(target).into_iter();
        let at_source = Vec::from_iter(at_target.map(|(keys, requirement)| (source.join(keys), requirement.clone())));
        for (location, requirement) in at_source {
            self.add(location, requirement);
        }
        self.add_presence(source);
    }
}

/// A target is a field of the state, such as `quote`. In a step that runs for each element of a list, it can also be
/// that element's entry in a field, such as `holds[part]`.
fn locate_target(target: &str) -> Location {
    let (field, is_entry) = split_target(target);
    if is_entry { Location::field(field).child(PART_NAME) } else { Location::field(field) }
}

/// Whether a sample may change the value at this path. `part` is the current element of a step that runs for each
/// element of a list. The saga identifies that element by its field `by`. Without `by`, the element may be its own
/// identifier, which has to stay `PART_NAME`, the identifier of a sample's only element.
fn can_change(path: &Path, each: Option<&Each>) -> bool {
    path.root != Root::Part || each.is_some_and(|each| each.by.is_some())
}
