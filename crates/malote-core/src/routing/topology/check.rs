//! Checks that the services fit together: every event has a producer and a consumer, and all agree on topics,
//! keys and answers.

use super::{Map, ServiceTopology, Topology};
use crate::{
    event::{EventType, Route},
    saga::{CommandType, Outline},
};
use std::collections::{BTreeMap, BTreeSet};

/// An error in a topology.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum TopologyError {
    /// An event has no consumer.
    #[error(
        "{service} emits {event}, which has no consumer; add a handler, or declare it with .terminal::<…>(), or `terminal = true` in malote.toml"
    )]
    Unconsumed {
        /// The emitting service.
        service: String,
        /// The event type.
        event: String,
    },
    /// A saga's command has no handler.
    #[error(
        "saga {saga} of {service} sends {command} in step {step:?}, which has no handler; add .command(…) to the service that \
         consumes {topic}"
    )]
    Unhandled {
        /// The coordinating service.
        service: String,
        /// The saga.
        saga: String,
        /// The step, or the step being compensated.
        step: String,
        /// The command type.
        command: String,
        /// Its topic.
        topic: String,
    },
    /// A saga and a participant disagree on a command's answers.
    #[error(
        "saga {saga} expects {awaited} as the reply to {command}, but {handler} returns {given}; both must use the same \
         contract"
    )]
    OtherAnswer {
        /// Which saga.
        saga: String,
        /// The command.
        command: String,
        /// The answers the saga expects.
        awaited: String,
        /// The participant.
        handler: String,
        /// The answers the participant gives.
        given: String,
    },
    /// A definition that its own service would refuse to start with.
    #[error("{service} would not start: {what}")]
    Mistaken {
        /// Which service.
        service: String,
        /// What is wrong, and what to do.
        what: String,
    },
    /// A consumed event has no producer.
    #[error(
        "{service} consumes {event}, which has no publisher; add the publishing service, or declare it there with \
         .emits::<…>(), or `emits` in malote.toml"
    )]
    Unemitted {
        /// The consuming service.
        service: String,
        /// The event type.
        event: String,
    },
    /// One type on two topics.
    #[error("{event} uses two topics, {one} and {other}; an event type must have one topic")]
    TwoTopics {
        /// The type.
        event: String,
        /// One topic.
        one: String,
        /// The other.
        other: String,
    },
    /// Two services key one type differently.
    #[error(
        "{event} is keyed by {key} for {service}, but by {other_key} for {other}; both must use the same ordering key \
         (Event::keyed_by)"
    )]
    TwoKeys {
        /// The type.
        event: String,
        /// One service.
        service: String,
        /// Its key.
        key: String,
        /// The other one.
        other: String,
        /// The other one's key.
        other_key: String,
    },
    /// An endless cycle of events.
    #[error(
        "{} is an endless cycle, because each event always causes the next; let one handler return an Option or another event",
        .0.join(" → ")
    )]
    Endless(Vec<String>),
    /// One name, two services.
    #[error("two services are named {0}; they would share a consumer group and each receive only part of the events")]
    TwoServices(String),
}

impl Topology {
    /// Returns the errors in the topology, each once.
    pub fn check(&self) -> Vec<TopologyError> {
        let consumed: BTreeSet<_> = self.services.iter().flat_map(|s| &s.routes).map(|r| &r.consumes.name).collect();
        let emitted: BTreeSet<_> = self.services.iter().flat_map(|s| s.all_emitted()).map(|e| &e.name).collect();
        let terminal: BTreeSet<_> = self.services.iter().flat_map(|s| &s.terminal).map(|e| &e.name).collect();
        let mut found = Vec::new();
        for (i, service) in self.services.iter().enumerate() {
            if self.services[..i].iter().any(|other| other.name == service.name) {
                found.push(TopologyError::TwoServices(service.name.clone()));
            }
            let mistaken =
                |what: &String| TopologyError::Mistaken { service: service.name.clone(), what: what.clone() };
            found.extend(service.mistakes.iter().map(mistaken));
            found.extend(self.saga_faults(service));
            let asked: BTreeSet<_> = remote_commands(&service.sagas).map(|(_, _, asks)| &asks.command.name).collect();
            let events = service.all_emitted().filter(|e| !asked.contains(&e.name));
            for event in events.filter(|e| !consumed.contains(&e.name) && !terminal.contains(&e.name)) {
                found.push(TopologyError::Unconsumed { service: service.name.clone(), event: event.name.clone() });
            }
            for event in service.routes.iter().map(|r| &r.consumes).filter(|e| !emitted.contains(&e.name)) {
                found.push(TopologyError::Unemitted { service: service.name.clone(), event: event.name.clone() });
            }
        }
        let mut topics = BTreeMap::new();
        for event in self.services.iter().flat_map(|s| s.all_emitted().chain(s.routes.iter().map(|r| &r.consumes))) {
            let topic = topics.entry(&event.name).or_insert(&event.topic);
            if **topic != event.topic {
                found.push(TopologyError::TwoTopics {
                    event: event.name.clone(),
                    one: (*topic).clone(),
                    other: event.topic.clone(),
                });
            }
        }
        let mut seen = BTreeSet::new();
        found.retain(|fault| seen.insert(fault.to_string()));
        found
    }

    /// Finds saga commands that have no handler, or mismatched answers.
    fn saga_faults(&self, service: &ServiceTopology) -> Vec<TopologyError> {
        let mut faults = Vec::new();
        for (outline, step, asks) in remote_commands(&service.sagas) {
            let handlers = self.services.iter().flat_map(|s| s.routes.iter().map(move |route| (&s.name, route)));
            let handlers: Vec<_> = handlers.filter(|(_, route)| route.consumes.name == asks.command.name).collect();
            let saga = format!("{} version {}", outline.saga, outline.version);
            if handlers.is_empty() {
                let EventType { name: command, topic } = asks.command.clone();
                let (service, step) = (service.name.clone(), step.to_owned());
                faults.push(TopologyError::Unhandled { service, saga, step, command, topic });
                continue;
            }
            let given = |route: &Route| route.emits.iter().any(|event| event.name == asks.done.name);
            let is_answered = handlers.iter().any(|(_, route)| given(route));
            let is_listener = |route: &Route| is_answered && route.emits.is_empty();
            if let Some((handler, route)) = handlers.iter().find(|(_, route)| !given(route) && !is_listener(route)) {
                let names: Vec<_> = route.emits.iter().map(|event| event.name.as_str()).collect();
                let given = if names.is_empty() { "nothing".into() } else { names.join(" | ") };
                let (command, awaited) = (asks.command.name.clone(), asks.done.name.clone());
                faults.push(TopologyError::OtherAnswer { saga, command, awaited, handler: (*handler).clone(), given });
            }
        }
        faults
    }
}

impl Map {
    /// Like [`Topology::check`], and also finds conflicting keys and endless cycles, which need the contracts.
    pub fn check(&self) -> Vec<TopologyError> {
        let mut found = self.flow.check();
        found.retain(
            |fault| !matches!(fault, TopologyError::Unemitted { service, event } if self.has_publisher(service, event)),
        );
        found.extend(self.key_faults());
        found.extend(self.endless());
        found
    }

    /// Whether some version that a service gives to the same handler as `event` has a publisher.
    #[doc(hidden)]
    pub fn has_publisher(&self, service: &str, event: &str) -> bool {
        let handler = self.handled_as(service, event);
        let mut emitted = self.flow.services.iter().flat_map(ServiceTopology::all_emitted);
        emitted.any(|version| self.handled_as(service, &version.name) == handler)
    }

    /// Finds types that services key differently.
    fn key_faults(&self) -> Vec<TopologyError> {
        let mut keys = BTreeMap::new();
        let mut found = Vec::new();
        let services = self.flow.services.iter().filter_map(|service| self.contracts.get_key_value(&service.name));
        for (other, contracts) in services {
            for (event, contract) in contracts.iter() {
                let Some(other_key) = &contract.key else { continue };
                let (service, key): &mut (&String, &String) = keys.entry(event).or_insert((other, other_key));
                if *key != other_key {
                    let (service, key) = ((*service).clone(), (*key).clone());
                    let (other, other_key) = (other.clone(), other_key.clone());
                    found.push(TopologyError::TwoKeys { event: event.to_owned(), service, key, other, other_key });
                }
            }
        }
        found
    }

    /// Finds cycles without an exit, in which every handler always emits an event that continues the cycle.
    fn endless(&self) -> Vec<TopologyError> {
        let routes = self.flow.services.iter().flat_map(|service| service.routes.iter().map(move |r| (service, r)));
        let certain = |service: &ServiceTopology, event: &str| self.contract(&service.name, event).always_followed;
        let certain = routes.filter(|(service, route)| certain(service, &route.consumes.name));
        let mut onward: Vec<_> = certain.filter(|(_, route)| !route.emits.is_empty()).collect();
        loop {
            let goes_on: BTreeSet<_> = onward.iter().map(|(_, route)| &route.consumes.name).collect();
            let before = onward.len();
            onward.retain(|(_, route)| route.emits.iter().all(|event| goes_on.contains(&event.name)));
            if onward.len() == before {
                break;
            }
        }
        let next: BTreeMap<_, _> = onward
            .iter()
            .map(|(service, route)| (&route.consumes.name, (&service.name, &route.emits[0].name)))
            .collect();
        let mut visited = BTreeSet::new();
        let mut found = Vec::new();
        for start in next.keys() {
            let (mut path, mut event) = (Vec::new(), *start);
            while visited.insert(event) {
                path.push(event);
                event = next[event].1;
            }
            // a path into a cycle that was already reported is not a new cycle
            let Some(begin) = path.iter().position(|passed| *passed == event) else { continue };
            let cycle = path[begin..].iter().flat_map(|event| [(*event).clone(), next[event].0.clone()]);
            found.push(TopologyError::Endless(cycle.chain([event.clone()]).collect()));
        }
        found
    }
}

/// The non-local commands of sagas, each with its saga and step.
pub(crate) fn remote_commands(sagas: &[Outline]) -> impl Iterator<Item = (&Outline, &str, &CommandType)> {
    sagas.iter().flat_map(|saga| {
        saga.steps.iter().flat_map(move |step| {
            let own = step.is_remote().then_some(&step.asks);
            let undos = step.undone_by.iter().filter(|undo| !undo.local).map(|undo| &undo.asks);
            own.into_iter().chain(undos).map(move |asks| (saga, step.name.as_str(), asks))
        })
    })
}
