//! Errors and advice in the terms of a declaration. The library's own messages name Rust's API.

use crate::settings::{self, model::Service};
use malote::topology::{Advice, Map, TopologyError};
use malote_core::internal::routing::unordered_types;

/// The section of a service that `malote.toml` declares.
fn declared(name: &str) -> Option<&'static Service> {
    settings::get().ok()?.services.get(name).filter(|service| service.is_declared())
}

/// Where a service's declaration is edited, unless it is a Rust service.
fn place(name: &str) -> Option<String> {
    Some(match declared(name)?.declaration {
        Some(_) => format!("in the code of {name}, then run `malote declaration`"),
        None if declared(name)?.served.is_some() => format!("in the code of {name}"),
        None => format!("under [services.{name}]"),
    })
}

pub fn error(error: &TopologyError) -> String {
    let reworded = match error {
        TopologyError::Unconsumed { service, event } => place(service).map(|place| {
            format!("{service} emits {event}, which has no consumer; add a handler, or declare it as `terminal` {place}")
        }),
        TopologyError::Unemitted { service, event } => declared(service).map(|_| {
            format!("{service} consumes {event}, which has no publisher; add the publishing service, or add the type to its `emits`")
        }),
        _ => None,
    };
    reworded.unwrap_or_else(|| error.to_string())
}

pub fn advice(map: &Map) -> Vec<String> {
    let describe = |advice: &Advice| {
        let reworded = match advice {
            Advice::NoRefusal { service, event, ending, asker } => place(service).map(|place| {
                format!(
                    "{service} replies to {event} only with {ending}, so {asker} never learns of a failure; add a failure event \
                     that {asker} consumes to the handler's `emits`, or declare the handler as `cannot_fail` {place}"
                )
            }),
            Advice::NoDeadline { asker, .. } if declared(asker).is_some() && consumes_own_event(map, asker) => return None,
            Advice::NoDeadline { asker, endings } => place(asker).map(|place| {
                format!(
                    "{asker} waits for {} without a deadline; schedule a timeout event, and declare it as emitted and consumed \
                     {place}",
                    endings.join(" or ")
                )
            }),
            _ => None,
        };
        Some(reworded.unwrap_or_else(|| advice.to_string()))
    };
    map.advice().iter().filter_map(describe).collect()
}

/// Unlike [`advice`], it fails no check, whatever is strict.
pub fn order_advice(map: &Map) -> Vec<String> {
    unordered_types(map, &settings::order_waivers()).iter().map(ToString::to_string).collect()
}

/// Unlike in Rust, the `emits` of a declared handler include the events that it schedules.
fn consumes_own_event(map: &Map, name: &str) -> bool {
    let mut services = map.flow.services.iter().filter(|service| service.name == name);
    services.any(|own| own.all_emitted().any(|event| own.routes.iter().any(|route| route.consumes == *event)))
}
