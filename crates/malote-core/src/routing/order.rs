//! Finds types whose order a consumer may rely on, although their topics give them none.
//!
//! It is apart from [`Map::advice`], which strict settings and users' tests treat as errors.

use super::topology::{Map, ServiceTopology, remote_commands};
use crate::event::{EventType, Reaction, Route, pattern};
use std::{collections::BTreeSet, fmt};

/// The types of one publisher that a service consumes from different topics.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnorderedTypes<'m> {
    /// The consuming service.
    pub consumer: &'m str,
    publisher: &'m str,
    /// At least two.
    types: Vec<&'m str>,
}

/// A consumer's statement that it accepts a type in any order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OrderWaiver {
    /// The consumer.
    pub consumer: String,
    /// A type or a pattern.
    pub event: String,
}

impl OrderWaiver {
    /// Its `problem` among the waivers of `malote.toml`.
    pub const PROBLEM: &str = "unordered";
}

impl fmt::Display for UnorderedTypes<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { consumer, publisher, types } = self;
        let (last, others) = types.split_last().unwrap_or((&"", &[]));
        let risk = if others.len() > 1 { "they can overtake each other" } else { "either can overtake the other" };
        write!(
            f,
            "{consumer} consumes {} and {last} of {publisher} from different topics, so {risk}; \
             give them a shared topic, or add a waiver for `{}` to malote.toml if any order is safe",
            others.join(", "),
            OrderWaiver::PROBLEM
        )
    }
}

/// Returns one entry for each consumer and publisher.
pub fn unordered_types<'m>(map: &'m Map, waivers: &[OrderWaiver]) -> Vec<UnorderedTypes<'m>> {
    let (sagas, mut found) = (SagaTypes::of(map), Vec::new());
    for consumer in &map.flow.services {
        let is_waived =
            |kind: &str| waivers.iter().any(|of| of.consumer == consumer.name && pattern::matches(&of.event, kind));
        for publisher in &map.flow.services {
            let mut types = consumed(consumer, publisher);
            // a saga orders its own functions, and promises no order with anything else
            let is_function = |kind: &str| functions(consumer).any(|function| function.name == kind);
            types.retain(|(kind, _)| !sagas.replies.contains(kind) && !is_waived(kind) && !is_function(kind));
            let key = |kind: &str| {
                [publisher, consumer].iter().find_map(|of| map.contracts.get(&of.name)?.get(kind)?.key.as_ref())
            };
            let mut named = BTreeSet::<&str>::new();
            for (index, (one, topics)) in types.iter().enumerate() {
                for (other, _) in types[index + 1..].iter().filter(|(_, others)| topics.is_disjoint(others)) {
                    let is_exempt = sagas.are_ordered([one, other])
                        || are_alternatives(publisher, [one, other])
                        || key(one).zip(key(other)).is_some_and(|(key, other)| key != other);
                    named.extend([*one, *other].into_iter().filter(|_| !is_exempt));
                }
            }
            let types = Vec::from_iter(types.iter().map(|(kind, _)| *kind).filter(|kind| named.contains(kind)));
            if !types.is_empty() {
                found.push(UnorderedTypes { consumer: &consumer.name, publisher: &publisher.name, types });
            }
        }
    }
    found
}

/// The publisher's types that reach the consumer's handlers, each with its topics.
fn consumed<'m>(consumer: &ServiceTopology, publisher: &'m ServiceTopology) -> Vec<(&'m str, BTreeSet<&'m str>)> {
    let is_consumed = |event: &&EventType| {
        let mut subscriptions = handlers(consumer).map(|route| &route.consumes);
        subscriptions.any(|of| of.topic == event.topic && pattern::matches(&of.name, &event.name))
    };
    let mut types = Vec::<(&str, BTreeSet<_>)>::new();
    for EventType { name, topic } in publisher.all_emitted().filter(is_consumed) {
        match types.iter_mut().find(|(kind, _)| kind == name) {
            Some((_, topics)) => _ = topics.insert(topic.as_str()),
            None => types.push((name, [topic.as_str()].into())),
        }
    }
    types
}

fn handlers(service: &ServiceTopology) -> impl Iterator<Item = &Route> {
    service.routes.iter().filter(|route| route.by != Reaction::Saga)
}

/// The types that one handler may emit count as its alternative outcomes.
fn are_alternatives(publisher: &ServiceTopology, types: [&str; 2]) -> bool {
    handlers(publisher).any(|route| types.iter().all(|kind| route.emits.iter().any(|event| event.name == *kind)))
}

/// The types that call a service's functions, by their derived names. No declared version sends that of a renamed step's former name.
fn functions(service: &ServiceTopology) -> impl Iterator<Item = &EventType> {
    let is_function = |Route { consumes, emits, .. }: &&Route| {
        let mut steps = service
            .sagas
            .iter()
            .filter_map(|saga| consumes.name.strip_prefix(&saga.saga.replace(' ', "-"))?.strip_prefix('.'));
        let has_reply = emits.iter().any(|reply| reply.name.strip_suffix(".done") == Some(&consumes.name));
        steps.any(|step| has_reply || step == "on-end")
    };
    handlers(service).filter(is_function).map(|route| &route.consumes)
}

struct SagaTypes<'m> {
    replies: BTreeSet<&'m str>,
    /// Commands and end events.
    sent: BTreeSet<&'m str>,
    /// Each step's command, with one of its compensations.
    compensations: BTreeSet<[&'m str; 2]>,
}

impl<'m> SagaTypes<'m> {
    fn of(map: &'m Map) -> Self {
        let services = || map.flow.services.iter();
        let routes = || services().flat_map(|of| &of.routes).filter(|route| route.by == Reaction::Saga);
        let commands = services().flat_map(|of| remote_commands(&of.sagas)).map(|(.., asks)| &asks.command);
        let sent = routes().flat_map(|route| &route.emits).chain(commands).chain(services().flat_map(functions));
        let sent = sent.map(|event| &*event.name).collect();
        let steps = map.flow.sagas().flat_map(|(_, saga)| &saga.steps);
        let compensations = steps
            .flat_map(|step| step.undone_by.iter().map(|undo| [&*step.asks.command.name, &*undo.asks.command.name]));
        let replies = routes().map(|route| &*route.consumes.name).collect();
        Self { replies, sent, compensations: compensations.collect() }
    }

    /// A saga sends a message after the replies to those that precede it. Only a compensation may follow a timeout instead.
    fn are_ordered(&self, [one, other]: [&'m str; 2]) -> bool {
        let is_compensation = self.compensations.contains(&[one, other]) || self.compensations.contains(&[other, one]);
        self.sent.contains(one) && self.sent.contains(other) && !is_compensation
    }
}
