//! Invents an initial state and replies for a document, so that `malote saga check` can run the saga under simulated
//! failures.
//!
//! Suppose that an order copies `reply.price` to `state.total`, and asks for approval if `state.total > 100`. A
//! simulated reply must then have a numeric `price`, once above 100 and once not. So a sample is made in three steps:
//!
//! 1. `reads.rs` and `conditions.rs` collect a *requirement* for each value that the document reads. Here, that is a
//!    number above 100 at `state.total`.
//! 2. `copies.rs` passes each requirement on to the value's source, here `reply.price`.
//! 3. `requirements.rs` renders JSON that meets them.

mod conditions;
mod copies;
mod location;
mod reads;
mod requirements;

use super::{Document, State};
use location::Location;
use requirements::Requirements;
use std::collections::BTreeMap;

/// An initial state, and a payload for each type of reply and signal.
#[derive(Clone, Debug)]
pub struct Samples {
    pub state: State,
    pub replies: BTreeMap<String, String>,
}

impl Document {
    /// One set that satisfies the steps' conditions where possible and, if there are any, one that does not.
    pub fn samples(&self) -> Vec<Samples> {
        let mut samples = Vec::from_iter(self.samples_for(true));
        if self.model.steps().any(|step| step.request.when.is_some()) {
            samples.extend(self.samples_for(false));
        }
        samples
    }

    /// `result` is what the conditions' comparisons should give.
    fn samples_for(&self, result: bool) -> Option<Samples> {
        let model = &*self.model;
        let mut requirements = Requirements::default();
        requirements.add_reads(model, result);
        requirements.spread_times(model);
        let reply_types = requirements.add_copies(model);

        let render_reply = |kind: &str| (kind.to_owned(), requirements.render(&Location::reply(kind)));
        let replies = reply_types.into_iter().map(render_reply).collect();
        // only now, because a reply that sets an optional field needed that field's requirements
        requirements.unset_optional_fields(model, result);
        let state = serde_json::from_str(&requirements.render(&Location::state())).ok()?;
        Some(Samples { state, replies })
    }
}
