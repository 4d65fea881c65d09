//! Requires of a sample every value that a saga document reads from its state.
//!
//! Suppose that an order reserves each of `state.lines`, and sends `part.sku`, which is the current line's SKU. A
//! simulated order would be stuck at that step unless its state has a list `lines`, whose element has a `sku`.

use super::{
    location::{Location, ONLY_INDEX, PART_NAME},
    requirements::{Requirement, Requirements},
};
use crate::saga::document::{
    Type,
    condition::Condition,
    model::{Model, Step},
    parts::Each,
    path::Root,
};

impl Requirements {
    /// `result` is what the conditions' comparisons should give.
    pub(super) fn add_reads(&mut self, model: &Model, result: bool) {
        // first, so that a declared type wins over one that a step suggests
        for (field, declared) in &model.state {
            self.add(Location::field(field), Requirement::of_type(declared.kind));
        }
        for path in model.on_end.values().flat_map(|end_event| end_event.fields.paths()) {
            self.add_presence(Location::in_state(path));
        }
        for step in model.steps() {
            self.add_step(step, result);
        }
    }

    fn add_step(&mut self, step: &Step, result: bool) {
        if let Some(each) = &step.each {
            self.add_only_element(each);
        }
        for request in step.requests() {
            for path in request.paths() {
                match path.root {
                    // what is read of a reply is required where it is copied to the state
                    Root::Reply => {}
                    // the whole element, which has been added above
                    Root::Part if path.segments.is_empty() => {}
                    Root::Part | Root::State(_) => self.add_presence(Location::in_request(path, step.each.as_ref())),
                }
            }
            for comparison in request.when.iter().flat_map(Condition::comparisons) {
                self.add_comparison(comparison, result);
            }
        }
    }

    /// Gives the collection over which a step runs one element. The collection is a list, unless it is declared as an
    /// object, whose keys are then the elements.
    fn add_only_element(&mut self, each: &Each) {
        let collection = Location::in_state(&each.source);
        self.add(collection.clone(), Requirement::of_type(Type::Array));
        let is_object = self.at(&collection).kind == Type::Object;
        let element = collection.child(if is_object { PART_NAME } else { ONLY_INDEX });
        match &each.by {
            // this field of the element names its part
            Some(field) => self.add_presence(element.child(field)),
            None => self.add_presence(element),
        }
    }
}
