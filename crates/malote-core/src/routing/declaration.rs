//! What a process consumes and emits, as stored in its database.

use super::{
    Routing,
    topology::{ServiceTopology, Topology},
};
use crate::{
    event::{EventType, Reaction, pattern},
    port::{Columns, FromRow, Unreadable},
    saga::coordinator::messages::timer_type,
};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::{collections::BTreeMap, time::Duration};
use uuid::Uuid;

/// The declaration of a process.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Declaration {
    /// Its service's topology, without saga definitions.
    pub topology: ServiceTopology,
    /// The id of its [`Release`](crate::Release).
    pub release: Uuid,
    /// Whether suspected mistakes are errors.
    pub strict_mode: bool,
    /// Warnings about its settings, each with its fix.
    pub warnings: Vec<String>,
    /// Types that a sidecar's settings declare as consumed, but leave out of those to deliver.
    pub undelivered: Vec<EventType>,
    /// The projection of each subscription that has one, by [key](pattern::key).
    pub projections: BTreeMap<String, String>,
    /// Set by `malote consumer retire`, which removes the routes.
    pub is_retired: bool,
    /// How a sidecar's application differs from it.
    #[serde(skip_serializing_if = "Drift::is_empty")]
    pub drift: Drift,
    /// The saga versions in its code or settings. A sidecar also runs stored ones that are no longer declared.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub sagas: Vec<(String, u32)>,
    /// Whether its settings list saga documents. Unlike a library's sagas, those may be started without a version.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_saga_files: bool,
    /// What the key of a type stands for, where that is declared.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub keys: BTreeMap<String, String>,
    /// Whether it is a sidecar that derives idempotency keys from a saga's seed. The statement `check_earlier_sidecars` reads this.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub applies_seeds: bool,
}

/// How the declaration that an application serves differs from that of its sidecar.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Drift {
    /// Types that the application has a handler for, and the sidecar does not deliver.
    pub undelivered: Vec<EventType>,
    /// Any other difference with its fix, or why the two cannot be compared.
    pub warning: Option<String>,
}

impl Drift {
    /// Whether the two agree.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// A row of the table `declaration`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredDeclaration {
    /// [`Declaration::id`], as computed by the release that stored it.
    pub id: Uuid,
    /// Its content.
    pub declaration: Declaration,
    /// The time since it was renewed.
    pub age: Duration,
}

impl Declaration {
    /// Whether a sidecar has stored it. Those of 0.5.0 and earlier do not say so.
    pub fn is_sidecar(&self) -> bool {
        self.applies_seeds
    }

    /// How often a declaration is renewed while its service has others.
    pub const RENEWAL: Duration = Duration::from_secs(20);
    /// How often the only declaration of a service is renewed.
    const SOLE_RENEWAL: Duration = Duration::from_secs(24 * 3600);

    /// The name of its service.
    pub fn service(&self) -> &str {
        &self.topology.name
    }

    /// Its stored form.
    pub fn json(&self) -> String {
        json!(self).to_string()
    }

    /// A hash of its content.
    pub fn id(&self) -> Uuid {
        Uuid::new_v5(&Uuid::NAMESPACE_OID, self.json().as_bytes())
    }

    /// The types that it may publish.
    pub fn emitted(&self) -> impl Iterator<Item = &EventType> {
        self.topology.all_emitted()
    }

    /// Whether one of its sagas sends this type.
    pub(super) fn is_of_saga(&self, event: &EventType) -> bool {
        let mut routes = self.topology.routes.iter().filter(|route| route.by == Reaction::Saga);
        routes.any(|route| route.emits.contains(event))
            || (coordinated_service(&self.topology).is_some() && self.topology.emits.contains(event))
    }

    /// The types and patterns that it consumes.
    pub fn subscriptions(&self) -> impl Iterator<Item = &EventType> {
        self.topology.routes.iter().map(|route| &route.consumes)
    }

    /// The types that a sidecar should deliver, but does not.
    pub(crate) fn all_undelivered(&self) -> impl Iterator<Item = &EventType> {
        self.undelivered.iter().chain(&self.drift.undelivered)
    }

    /// A type is handled on any topic that the process reads, a pattern only on its own.
    pub(super) fn handles(&self, event: &EventType) -> bool {
        let on_topic = || self.subscriptions().filter(|of| of.topic == event.topic);
        on_topic().any(|of| pattern::matches(&of.name, &event.name))
            || (on_topic().next().is_some() && self.subscriptions().any(|of| of.name == event.name))
    }
}

impl Routing {
    /// Whether a running process has to store its declaration again.
    pub fn needs_renewal(&self, service: &str, id: Uuid) -> bool {
        let stored = || self.declarations.iter().filter(|stored| stored.declaration.service() == service);
        let interval = if stored().count() > 1 { Declaration::RENEWAL } else { Declaration::SOLE_RENEWAL };
        stored().find(|stored| stored.id == id).is_none_or(|own| own.age >= interval)
    }

    /// Whether a sidecar that has stored `own` has to store it again with this drift. That makes it the latest declaration, which
    /// alone gives findings. So a sidecar that is being replaced stays silent, unless events would be skipped unreported.
    pub fn needs_drift(&self, own: &Declaration, drift: &Drift) -> bool {
        self.latest().find(|latest| latest.service() == own.service() && !latest.is_retired).is_some_and(|latest| {
            let is_unreported =
                latest.drift.undelivered.is_empty() && !drift.undelivered.iter().all(|of| latest.handles(of));
            is_unreported || (own.drift != *drift && latest.topology == own.topology)
        })
    }

    /// Whether the database has only retired consumers.
    pub fn is_retired(&self) -> bool {
        !self.declarations.is_empty() && self.latest().all(|latest| latest.is_retired)
    }

    /// Whether some service has several declarations, as in a rolling deploy.
    pub fn is_changing(&self) -> bool {
        self.by_service().any(|all| all.len() > 1)
    }
}

/// The consumer as which a sidecar coordinates its service's saga documents. `poll_work` repeats this rule.
pub fn coordinator_name(service: &str) -> String {
    format!("{service}.sagas")
}

/// The service whose coordinator this consumer is, if it is one.
pub fn coordinated_service(consumer: &ServiceTopology) -> Option<&str> {
    let service = consumer.name.strip_suffix(".sagas")?;
    consumer.routes.iter().any(|route| route.consumes == timer_type(service)).then_some(service)
}

/// Adds stored declarations to the topology of the flow documents. A document may differ from what is deployed, so stored routes
/// replace its routes.
pub fn deployed_topology<'a>(documents: &Topology, stores: impl IntoIterator<Item = &'a Routing>) -> Topology {
    let mut services = documents.services.clone();
    for all in stores.into_iter().flat_map(Routing::by_service) {
        let stored = || all.iter().map(|stored| &stored.declaration.topology);
        let name = all[0].declaration.service();
        // a map shows a coordinator's routes as those of its service
        let coordinated = coordinated_service(&all[0].declaration.topology);
        if let Some(service) = services.iter_mut().find(|service| Some(service.name.as_str()) == coordinated) {
            service.routes.retain(|route| route.by != Reaction::Saga);
        }
        let index = services.iter().position(|service| service.name == name).unwrap_or_else(|| {
            services.push(ServiceTopology { name: name.to_owned(), ..ServiceTopology::default() });
            services.len() - 1
        });
        let service = &mut services[index];
        if all[0].declaration.is_retired || stored().any(|stored| !stored.routes.is_empty()) {
            service.routes.clear();
        }
        for stored in stored() {
            add_missing(&mut service.routes, &stored.routes);
            add_missing(&mut service.emits, &stored.emits);
            add_missing(&mut service.terminal, &stored.terminal);
        }
    }
    Topology { services }
}

fn add_missing<T: Clone + PartialEq>(all: &mut Vec<T>, more: &[T]) {
    for item in more {
        if !all.contains(item) {
            all.push(item.clone());
        }
    }
}

impl FromRow for StoredDeclaration {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { id: row.get("id")?, declaration: row.json("content")?, age: row.get("age")? })
    }
}
