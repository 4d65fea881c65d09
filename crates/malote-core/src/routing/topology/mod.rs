//! The topology, as the handlers declare it: who consumes what and emits what.
//!
//! In a choreography no service holds the whole sequence; it emerges from the subscriptions. This module derives it
//! from the handlers' types, checks it and draws it.

mod advice;
mod check;
mod draw;
mod map;

pub use crate::event::{Contract, Contracts, Reaction, Route};
pub use advice::Advice;
pub use check::TopologyError;
pub(crate) use check::remote_commands;
pub use map::Map;

use crate::{event::EventType, saga::Outline};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

// its former name; see `former_names.rs`
#[deprecated]
#[doc(hidden)]
pub use TopologyError as Fault;

/// The former name of [`Topology`].
#[deprecated(note = "is called `Topology`")]
#[doc(hidden)]
pub type Flow = Topology;
/// The former name of [`ServiceTopology`].
#[deprecated(note = "is called `ServiceTopology`")]
#[doc(hidden)]
pub type ServiceFlow = ServiceTopology;

/// A set of services, with the events that each consumes and emits.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Topology {
    /// The services, in the order in which they were named.
    pub services: Vec<ServiceTopology>,
}

/// One service's part of a topology.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceTopology {
    /// The service's name, which is also its consumer group.
    pub name: String,
    /// The events it consumes.
    #[serde(default)]
    pub routes: Vec<Route>,
    /// The events it publishes outside of handlers.
    #[serde(default)]
    pub emits: Vec<EventType>,
    /// Its events that need no consumer.
    #[serde(default)]
    pub terminal: Vec<EventType>,
    /// The sagas that it coordinates, every version of each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sagas: Vec<Outline>,
    /// Errors in its saga definitions that would prevent it from starting.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mistakes: Vec<String>,
}

impl ServiceTopology {
    /// Every type that may leave the service.
    pub fn all_emitted(&self) -> impl Iterator<Item = &EventType> {
        self.routes.iter().flat_map(|r| &r.emits).chain(&self.emits)
    }

    /// The topics it consumes, sorted and without duplicates.
    pub fn topics(&self) -> Vec<String> {
        let topics: BTreeSet<_> = self.routes.iter().map(|r| r.consumes.topic.clone()).collect();
        topics.into_iter().collect()
    }

    /// The topics it publishes to, sorted and without duplicates.
    pub fn emitted_topics(&self) -> Vec<String> {
        let topics: BTreeSet<_> = self.all_emitted().map(|e| e.topic.clone()).collect();
        topics.into_iter().collect()
    }
}

impl Topology {
    /// Every saga with its service.
    pub fn sagas(&self) -> impl Iterator<Item = (&str, &Outline)> {
        self.services.iter().flat_map(|service| service.sagas.iter().map(|saga| (service.name.as_str(), saga)))
    }
}
