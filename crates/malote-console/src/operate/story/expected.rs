//! What is still to come, by the flow's map and by the sagas' definitions.

use super::{Pending, PendingReason, pending::consumes};
use crate::operate::{
    facts::{Context, Facts, SagaFacts, ServiceFacts},
    text::one_of,
};
use malote::saga::{Direction, Outline, Status, StepOutline, Stored};
use malote_core::internal::document::Upcoming;
use serde::Serialize;
use std::collections::VecDeque;

/// What a service has still to do.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Expected {
    /// The service.
    pub service: String,
    /// The saga's step, where it is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub step: Option<String>,
    /// One of these it handles.
    pub handles: Vec<String>,
    /// One of these it publishes then.
    pub emits: Vec<String>,
}

impl Expected {
    /// In a sentence.
    pub fn says(&self) -> String {
        if let Some(step) = &self.step {
            return match (self.emits.is_empty(), self.handles.is_empty()) {
                (true, true) => format!("{} sleeps at {step}", self.service),
                (true, false) => format!("{} waits at {step} for {}", self.service, one_of(&self.handles)),
                (false, _) => format!("{} requests {step} ({})", self.service, one_of(&self.emits)),
            };
        }
        let then = match self.emits.is_empty() {
            true => String::new(),
            false => format!(", and publishes {}", one_of(&self.emits)),
        };
        format!("{} handles {}{then}", self.service, one_of(&self.handles))
    }
}

pub(super) fn of(facts: &Facts, context: &Context, pending: &[Pending]) -> Vec<Expected> {
    match facts.services.iter().all(|service| service.sagas.is_empty()) {
        true => choreographed(facts, pending),
        false => orchestrated(facts, context).map(|(service, _, step)| expected(service, step)).collect(),
    }
}

/// The sentences for [`of`], which also tell functions, conditions and parallel steps.
pub(super) fn sentences(facts: &Facts, context: &Context, all: &[Expected]) -> Vec<String> {
    let steps = Vec::from_iter(orchestrated(facts, context));
    let says = |&(service, of, step): &(&ServiceFacts, &SagaFacts, &StepOutline)| {
        let upcoming = context.upcoming.get(&(of.saga.id, step.name.clone()));
        let action = match upcoming {
            Some(Upcoming { decides: Some(_), .. }) => return None,
            Some(Upcoming { is_function: true, .. }) => format!("{} runs {}", service.name, step.name),
            _ => expected(service, step).says(),
        };
        let is_sibling = |&&(_, other, it): &&(_, &SagaFacts, &StepOutline)| {
            other.saga.id == of.saga.id && it.stage == step.stage && it.name != step.name
        };
        let siblings = Vec::from_iter(steps.iter().filter(is_sibling).map(|(.., it)| it.name.as_str())).join(", ");
        let parallel = if siblings.is_empty() { siblings } else { format!(", in parallel with {siblings}") };
        let is_uncertain = step.conditional && upcoming.is_none_or(|it| it.runs.is_none());
        Some(format!("{action}{parallel}{}", if is_uncertain { ", if its condition holds" } else { "" }))
    };
    if steps.is_empty() { all.iter().map(Expected::says).collect() } else { steps.iter().filter_map(says).collect() }
}

/// The steps to come, without those whose conditions are known to be false.
fn orchestrated<'f>(
    facts: &'f Facts,
    context: &'f Context,
) -> impl Iterator<Item = (&'f ServiceFacts, &'f SagaFacts, &'f StepOutline)> {
    let sagas = facts.services.iter().flat_map(|service| service.sagas.iter().map(move |saga| (service, saga)));
    let steps = sagas
        .flat_map(|(service, of)| steps_to_come(&of.saga, of.outline.as_ref()).map(move |step| (service, of, step)));
    steps.filter(|(_, of, step)| !context.is_left_out(of.saga.id, &step.name))
}

/// Follows the map from where the flow stands.
fn choreographed(facts: &Facts, pending: &[Pending]) -> Vec<Expected> {
    let mut all: Vec<Expected> = Vec::new();
    let mut next: VecDeque<(String, String)> = VecDeque::new();
    for one in pending {
        match one.why {
            // a relay gave it up, or has not come to it: everybody who listens has still to handle it
            PendingReason::Unpublished => next.extend(listeners(facts, &one.what)),
            _ => next.push_back((one.service.clone(), one.what.clone())),
        }
    }
    while let Some((service, kind)) = next.pop_front() {
        let Some(route) = consumes(facts, &service, &kind) else { continue };
        let at = all.iter().position(|known| known.service == service).unwrap_or_else(|| {
            all.push(Expected { service, ..Expected::default() });
            all.len() - 1
        });
        if all[at].handles.contains(&kind) {
            continue;
        }
        all[at].handles.push(kind);
        for event in &route.emits {
            if !all[at].emits.contains(&event.name) {
                all[at].emits.push(event.name.clone());
            }
            next.extend(listeners(facts, &event.name));
        }
    }
    all
}

fn listeners(facts: &Facts, kind: &str) -> Vec<(String, String)> {
    let services = facts.flow.services.iter().filter(|service| consumes(facts, &service.name, kind).is_some());
    services.map(|service| (service.name.clone(), kind.to_owned())).collect()
}

fn expected(service: &ServiceFacts, step: &StepOutline) -> Expected {
    Expected {
        service: service.name.clone(),
        step: Some(step.name.clone()),
        handles: step.asks.answers().filter(|_| step.is_wait()).map(|signal| signal.name.clone()).collect(),
        emits: super::command_of(step).map(str::to_owned).into_iter().collect(),
    }
}

/// The steps that a saga has not reached, as long as it goes forward.
pub(crate) fn steps_to_come<'s>(
    saga: &'s Stored,
    outline: Option<&'s Outline>,
) -> impl Iterator<Item = &'s StepOutline> {
    let goes_on = saga.heading == Direction::Do && matches!(saga.status, Status::Running | Status::Stuck);
    let steps = outline.filter(|_| goes_on).into_iter().flat_map(|outline| &outline.steps);
    steps.filter(|step| !saga.legs.iter().any(|leg| leg.id.step == step.name))
}
