//! Predicts which steps an instance will run, if all succeed.

use super::{
    Document, State,
    model::{Model, Step},
};
use crate::saga::{Direction, Leg, Saga, Stored};

/// A step that an instance has yet to send.
#[derive(Clone, Debug)]
pub struct Upcoming {
    pub step: String,
    /// `None` if an earlier step may still change its condition or its parts.
    pub runs: Option<bool>,
    pub is_function: bool,
    /// The step whose condition it is.
    pub decides: Option<String>,
}

impl Document {
    /// `instance` needs its state.
    pub fn forecast(&self, instance: &Stored) -> Vec<Upcoming> {
        let upcoming = |(step, runs): (&Step, _)| {
            let (is_function, decides) = (step.is_function(), step.decides().map(str::to_owned));
            Upcoming { step: step.name.clone(), runs, is_function, decides }
        };
        unsent(&self.model, &self.saga(), instance).map(upcoming).collect()
    }
}

pub(super) fn unsent<'m>(
    model: &'m Model,
    saga: &Saga<State>,
    instance: &Stored,
) -> impl Iterator<Item = (&'m Step, Option<bool>)> {
    let state: State = serde_json::from_str(&instance.state).unwrap_or_default();
    let legs = move |step: &'m Step| instance.legs.iter().filter(move |leg| leg.id.step == step.name);
    let is_open = move |step: &'m Step| legs(step).next().is_none() || legs(step).any(|leg| !leg.state.is_passed());
    let is_unsent = move |step: &'m Step| legs(step).next().is_none() || legs(step).any(Leg::is_unsent);
    let steps = model.placed_steps().filter(move |(_, step)| instance.heading == Direction::Do && is_unsent(step));
    steps.map(move |(stage, step)| {
        let mut earlier = model.placed_steps().filter(|(other, step)| *other < stage && is_open(step));
        let may_change = earlier.any(|(_, other)| step.entry_reads().any(|field| other.writes(field)));
        (step, (!may_change).then(|| !saga.called_for(&step.name, &state).is_empty()))
    })
}
