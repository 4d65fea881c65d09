//! Hints about what a topology may be missing. They are not errors, and a declaration silences each.

use super::{Map, ServiceTopology, Topology};
use crate::event::{Reaction, Route};
use std::collections::BTreeSet;

/// Something that a topology may lack.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Advice {
    /// A handler can report success to the service that began a flow, but not failure.
    #[error(
        "{service} replies to {event} only with {ending}, so {asker} never learns of a failure; return a failure event from \
         the handler (see events!), or declare .cannot_fail::<…>() on {service}"
    )]
    NoRefusal {
        /// The answering service.
        service: String,
        /// The event it handles.
        event: String,
        /// Its only answer.
        ending: String,
        /// The service that began the flow.
        asker: String,
    },
    /// A service waits for others without a timeout.
    #[error(
        "{asker} waits for {} without a deadline; schedule a timeout event (tx.schedule), handle it, and declare it with \
         .emits::<…>()",
        .endings.join(" or ")
    )]
    NoDeadline {
        /// The waiting service.
        asker: String,
        /// The events it waits for.
        endings: Vec<String>,
    },
    /// A step of a saga waits without a limit.
    #[error("step {step:?} of saga {saga} in {service} has no timeout; add .within(…)")]
    Unlimited {
        /// The coordinating service.
        service: String,
        /// The saga.
        saga: String,
        /// The step.
        step: String,
    },
}

impl Map {
    /// Returns hints about what the topology may be missing. They are not errors.
    pub fn advice(&self) -> Vec<Advice> {
        let mut found = Vec::new();
        for service in &self.flow.services {
            let endings = FlowStart::by(service, &self.flow).endings(self);
            found.extend(endings.iter().filter(|ending| ending.is_only).map(|ending| Advice::NoRefusal {
                service: ending.service.to_owned(),
                event: ending.route.consumes.name.clone(),
                ending: ending.event.to_owned(),
                asker: service.name.clone(),
            }));
            if !endings.is_empty() && !has_own_timeout(service) {
                let endings: BTreeSet<_> = endings.iter().map(|ending| ending.event.to_owned()).collect();
                found.push(Advice::NoDeadline { asker: service.name.clone(), endings: endings.into_iter().collect() });
            }
        }
        found.extend(self.flow.unlimited_steps());
        found
    }
}

/// Whether a service consumes an event that it schedules for itself.
fn has_own_timeout(service: &ServiceTopology) -> bool {
    consumed(service).any(|event| service.emits.iter().any(|own| own.name == event))
}

/// The types that a service consumes, except in sagas, which have their own deadlines and refusals.
fn consumed(service: &ServiceTopology) -> impl Iterator<Item = &str> {
    let routes = service.routes.iter().filter(|route| route.by != Reaction::Saga);
    routes.map(|route| route.consumes.name.as_str())
}

/// The flows that a service begins, and how other services continue them.
struct FlowStart<'f> {
    /// The reactions of the others.
    others: Vec<(&'f ServiceTopology, &'f Route)>,
    /// The types that its events lead to.
    follows: BTreeSet<&'f str>,
    /// The types that it consumes.
    consumed: BTreeSet<&'f str>,
    /// The types that it consumes, and those that lead to them.
    leads_back: BTreeSet<&'f str>,
}

/// An event with which another service may end a flow.
struct FlowEnd<'f> {
    service: &'f str,
    route: &'f Route,
    event: &'f str,
    /// Whether that service has no other way to respond.
    is_only: bool,
}

impl<'f> FlowStart<'f> {
    fn by(asker: &'f ServiceTopology, topology: &'f Topology) -> Self {
        let others = topology.services.iter().filter(|other| other.name != asker.name);
        let others: Vec<_> = others.flat_map(|other| other.routes.iter().map(move |route| (other, route))).collect();
        let consumed: BTreeSet<_> = consumed(asker).collect();
        let begun = asker.emits.iter().map(|event| event.name.as_str()).collect();
        let follows = closure(begun, |known| {
            let reacting = others.iter().filter(|(_, route)| known.contains(route.consumes.name.as_str()));
            reacting.flat_map(|(_, route)| &route.emits).map(|event| event.name.as_str()).collect()
        });
        let leads_back = closure(consumed.clone(), |known| {
            let leads = |route: &Route| route.emits.iter().any(|event| known.contains(event.name.as_str()));
            others.iter().filter(|(_, route)| leads(route)).map(|(_, route)| route.consumes.name.as_str()).collect()
        });
        Self { others, follows, consumed, leads_back }
    }

    /// The endings that come from handlers which may fail.
    fn endings(&self, map: &Map) -> Vec<FlowEnd<'f>> {
        let may_fail = |service: &ServiceTopology, route: &Route| {
            let handled = map.handled_as(&service.name, &route.consumes.name);
            route.by != Reaction::Saga && !map.contract(&service.name, handled).cannot_fail
        };
        let reached = self.others.iter().filter(|(_, route)| self.follows.contains(route.consumes.name.as_str()));
        let mut endings = Vec::new();
        for (service, route) in reached.filter(|(service, route)| may_fail(service, route)) {
            // an event published outside of a handler may be a refusal, too
            let ways = route.emits.iter().chain(&service.emits).map(|event| event.name.as_str());
            let ways: BTreeSet<_> = ways.filter(|event| self.leads_back.contains(event)).collect();
            let ends =
                route.emits.iter().map(|event| event.name.as_str()).filter(|event| self.consumed.contains(event));
            endings.extend(ends.map(|event| FlowEnd {
                service: &service.name,
                route,
                event,
                is_only: ways.len() == 1,
            }));
        }
        endings
    }
}

/// The transitive closure of a set under `next`.
fn closure<'f>(mut known: BTreeSet<&'f str>, next: impl Fn(&BTreeSet<&'f str>) -> Vec<&'f str>) -> BTreeSet<&'f str> {
    loop {
        let before = known.len();
        known.extend(next(&known));
        if known.len() == before {
            return known;
        }
    }
}

impl Topology {
    fn unlimited_steps(&self) -> impl Iterator<Item = Advice> {
        self.sagas().flat_map(|(service, saga)| {
            let unlimited = saga.steps.iter().filter(|step| step.deadline_ms == Some(u64::MAX));
            unlimited.map(move |step| Advice::Unlimited {
                service: service.to_owned(),
                saga: format!("{} version {}", saga.saga, saga.version),
                step: step.name.clone(),
            })
        })
    }
}
