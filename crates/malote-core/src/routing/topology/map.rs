//! A topology with its contracts, as `malote map` reads it.

use super::{ServiceTopology, Topology};
use crate::event::{Contract, Contracts};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A topology with its services' contracts: the document that `malote map` reads.
///
/// A serialized [`Topology`] is a valid map without contracts, which allows fewer checks. Contracts are separate because
/// programs construct flows field by field.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Document")]
#[non_exhaustive]
pub struct Map {
    /// Who consumes and emits what.
    #[serde(flatten)]
    pub flow: Topology,
    /// The contracts, by service.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub contracts: BTreeMap<String, Contracts>,
}

/// The form for deserializing, since `flatten` would lose the line numbers of errors.
#[derive(Deserialize)]
struct Document {
    services: Vec<ServiceTopology>,
    #[serde(default)]
    contracts: BTreeMap<String, Contracts>,
}

impl From<Document> for Map {
    fn from(Document { services, contracts }: Document) -> Self {
        Self { flow: Topology { services }, contracts }
    }
}

impl Map {
    /// Adds a service and its contracts.
    pub fn add(&mut self, service: ServiceTopology, contracts: Contracts) {
        if contracts != Contracts::default() {
            self.contracts.entry(service.name.clone()).or_default().extend(contracts);
        }
        self.flow.services.push(service);
    }

    /// Adds the services of another map.
    pub fn extend(&mut self, other: Self) {
        self.flow.services.extend(other.flow.services);
        for (service, contracts) in other.contracts {
            self.contracts.entry(service).or_default().extend(contracts);
        }
    }

    /// Returns a service's contract for a type, or the default.
    pub fn contract(&self, service: &str, event: &str) -> Contract {
        self.contracts.get(service).and_then(|known| known.get(event)).cloned().unwrap_or_default()
    }

    /// Returns the type whose handler a service gives an event to: its own, or that of the version it is converted into.
    pub(super) fn handled_as<'m>(&'m self, service: &str, event: &'m str) -> &'m str {
        self.contracts.get(service).and_then(|contracts| contracts.versions_from(event).last()).unwrap_or(event)
    }

    /// Serializes the map as the JSON that `malote map` reads.
    pub fn json(&self) -> String {
        serde_json::to_string_pretty(self).expect("all of it is text, lists and names") + "\n"
    }
}
