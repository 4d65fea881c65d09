//! A flow has ended only if there is evidence for it. That nothing was found to be pending is not enough.

use super::pending::{consumes, has_received, is_old};
use crate::operate::{
    facts::{Context, Event, Facts, INDEX_DELAY, ServiceFacts, index_age},
    text::{age, count},
};
use chrono::{DateTime, Utc};
use malote::{inspect::FlowRow, topology::Reaction};
use uuid::Uuid;

/// Describes a flow that its service still expects to end.
pub(super) fn open_flow(flow: &FlowRow, now: DateTime<Utc>) -> String {
    let FlowRow { consumer, kind, due_at, .. } = flow;
    match *due_at <= now {
        true => format!("{consumer} expected an outcome of {kind} {} ago, and has none", since(*due_at, now)),
        false => format!("{consumer} expects an outcome of {kind} within {}", since(now, *due_at)),
    }
}

fn since(from: DateTime<Utc>, to: DateTime<Utc>) -> String {
    age((to - from).as_seconds_f64())
}

/// A saga that its coordinator lacks, with that service. A pruned one would have no unhandled message there.
pub(super) fn lost_saga(facts: &Facts) -> Option<(Uuid, &str)> {
    let is_stored = |id: Uuid| facts.services.iter().flat_map(|service| &service.sagas).any(|of| of.saga.id == id);
    facts.events.iter().filter(|event| !is_old(facts, event)).find_map(|event| {
        let saga = event.saga.filter(|id| !is_stored(*id))?;
        let first = facts.events.iter().find(|other| other.saga == Some(saga))?;
        let service =
            facts.services.iter().find(|of| of.name == first.source && of.silent.is_none() && of.has_inbox)?;
        let routes = || facts.flow.services.iter().filter(|of| of.name == service.name).flat_map(|of| &of.routes);
        let is_awaited = consumes(facts, &service.name, &event.kind).is_some() && !has_received(facts, service, event);
        (is_awaited && routes().any(|route| route.by == Reaction::Saga)).then_some((saga, service.name.as_str()))
    })
}

/// Why a flow in which nothing is pending may still not have ended.
pub(super) fn doubt(facts: &Facts, context: &Context) -> Option<String> {
    if let Some((saga, service)) = lost_saga(facts) {
        return Some(format!(
            "the saga {saga} is lost: the event index has it, but the database of {service} does not, as after a restore. \
             What its steps did in other systems remains"
        ));
    }
    if let Some((service, event)) = facts.events.iter().find_map(|event| unconfirmed(facts, event)) {
        let why = if is_old(facts, event) { ": the event is older than the inbox retention" } else { "" };
        return Some(format!("cannot confirm that {service} has handled {}{why}", event.kind));
    }
    if let Some(service) = facts.services.iter().find(|of| of.silent.is_some() && may_be_involved(facts, of)) {
        return Some(format!("{} may have pending work: its database cannot be read", service.name));
    }
    let is_unread = |of: &&ServiceFacts| context.open_flows_unknown.contains(&of.name) && may_be_involved(facts, of);
    if let Some(ServiceFacts { name, .. }) = facts.services.iter().find(is_unread) {
        return Some(format!("{name} may be expecting an outcome: its open flows cannot be read"));
    }
    if facts.services.iter().any(|service| !service.sagas.is_empty()) {
        return None;
    }
    let Some(last) = facts.events.last() else { return Some("no events of this flow are retained".into()) };
    let is_described = facts.flow.services.iter().any(|of| of.all_emitted().any(|event| event.name == last.kind));
    let is_received = facts.services.iter().any(|service| has_received(facts, service, last));
    (!is_described && !is_received)
        .then(|| format!("no service is known to have handled {}, and no flow document lists its consumers", last.kind))
}

/// A consumer of an event, of which nothing shows that it received it.
fn unconfirmed<'f>(facts: &'f Facts, event: &'f Event) -> Option<(&'f str, &'f Event)> {
    let names = facts.flow.services.iter().map(|of| of.name.as_str());
    let mut consumers = names.filter(|name| consumes(facts, name, &event.kind).is_some());
    let is_confirmed = |name: &&str| match facts.services.iter().find(|service| service.name == *name) {
        Some(service) => has_received(facts, service, event),
        None => facts.events.iter().any(|next| next.causation == Some(event.id) && next.source == *name),
    };
    consumers.find(|name| !is_confirmed(name)).map(|name| (name, event))
}

/// Only the topology can show that a service has nothing to do with a flow.
fn may_be_involved(facts: &Facts, service: &ServiceFacts) -> bool {
    let is_described = facts.flow.services.iter().any(|of| of.name == service.name);
    let meets = |event: &Event| event.source == service.name || consumes(facts, &service.name, &event.kind).is_some();
    !is_described || facts.events.is_empty() || facts.events.iter().any(meets)
}

/// Says so if the index is stale, or lacks events of this flow.
pub(super) fn index_note(facts: &Facts, context: &Context) -> Option<String> {
    let is_missing = |event: &&Event| event.published && event.place.is_none() && facts.now - event.at > INDEX_DELAY;
    let missing = facts.events.iter().filter(is_missing).count() as u64;
    let index = context.has_index.then(|| index_age(context.newest_indexed, facts.now))?;
    match (context.is_index_stale, missing) {
        (false, 0) => None,
        (_, 0) => Some(format!("{index}, and lacks later events; the outboxes were searched instead")),
        _ => Some(format!(
            "the event index lacks {} of this flow, shown from the outboxes instead; {index}",
            count(missing, "published event")
        )),
    }
}
