//! Turns a service into a sidecar: a service whose handlers are in another process, the *application*.
//!
//! `malote sidecar` reads its settings, and passes them here. `mount` routes the subscribed types to the application's endpoint, and
//! `declare` adds what the application says of itself, such as the types that it emits, for `malote status` and `malote check`.
//!
//! An *inbox row* records that an event was handled, and commits in the application's transaction. A subscription's *key* is the text that
//! identifies its event type or pattern of types.

use super::postgres::PostgresApplication;
use crate::{context::limits::HandlerLimits, handler::endpoint::Endpoint, service::Service};
use malote_core::{
    EventType,
    internal::{
        document::{Deployed, Waiver},
        routing::saga_mark,
    },
    retry::Policy,
    topology::{Contract, ServiceTopology},
};
use malote_postgres::{Log, Postgres};
use std::{collections::HashMap, sync::Arc, time::Duration};

const MAX_BATCH: usize = 1000;

/// What a sidecar delivers, and how.
pub struct Subscriptions {
    /// The events.
    pub events: Vec<EventType>,
    /// The commands, to which the application replies.
    pub commands: Vec<EventType>,
    /// Whether a successful response suffices. Otherwise an event counts as handled only once the application has committed its inbox row.
    pub at_least_once: bool,
    /// The time limit of a request.
    pub timeout: Duration,
    /// The types that have settings of their own.
    pub by_type: HashMap<String, TypeSettings>,
    /// The saga versions whose steps the application implements as its own functions.
    pub deployed: Deployed,
    /// Set if consecutive steps of a saga may share a request.
    pub runs: Option<RunSettings>,
}

/// What a sidecar needs to send *runs*: several consecutive steps of a saga in one HTTP request.
#[derive(Clone)]
pub struct RunSettings {
    /// The sidecar's transport, a message log in PostgreSQL.
    pub log: Log,
    /// Set by `malote dev`, to allow runs even if the log is in another database. A run leaves commands out of the log, and a log that
    /// survives a restore of the service's database needs them for the same event IDs to be repeated.
    pub is_development: bool,
    /// The types of the commands that may follow another in a run.
    pub followers: Vec<String>,
    /// Once a run has taken this long, no further step of it begins.
    pub time_limit: Duration,
}

/// How a sidecar delivers one type.
pub struct TypeSettings {
    /// The time limit of a request.
    pub timeout: Duration,
    /// How to change that limit, for the error of a request that exceeds it.
    pub timeout_advice: String,
    /// The retry policy.
    pub policy: Policy,
    /// The concurrency and rate limits.
    pub limits: HandlerLimits,
}

/// Makes `service` the sidecar of the application at `endpoint`.
pub fn mount(
    service: Service<Postgres>,
    endpoint: Arc<dyn Endpoint>,
    subscriptions: Subscriptions,
) -> Service<Postgres> {
    let application = PostgresApplication::new(&service.context, endpoint, &subscriptions);
    let Subscriptions { events, commands, by_type, deployed, .. } = subscriptions;
    let mut service = mount_publisher(service).push_to(Arc::new(application), events, commands);
    // Tells the service's other releases which saga versions this one can execute.
    service.context.saga_marks =
        deployed.versions().into_iter().map(|(saga, version)| saga_mark(saga, version)).collect();
    for (kind, TypeSettings { policy, limits, .. }) in by_type {
        if let Some(registration) = service.context.routes.get_mut(&kind) {
            registration.policy = Some(policy);
        }
        service.context.limits.insert(kind, limits);
    }
    service
}

/// Makes `service` the sidecar of an application that consumes nothing.
pub fn mount_publisher(mut service: Service<Postgres>) -> Service<Postgres> {
    // The application may publish types that the settings do not list, so a topic is created on first use.
    service.context.settings.declares_topics = false;
    // Every sidecar coordinates the sagas that are stored as JSON documents for its service.
    service.context.load_documents = Some(|store, name| Box::pin(store.saga_documents(name)));
    service
}

/// What a sidecar's settings declare about its application.
pub struct Declaration {
    /// The types that it consumes and emits.
    pub topology: ServiceTopology,
    /// Consumed types that the sidecar does not deliver.
    pub undelivered: Vec<EventType>,
    /// Warnings about the settings, each with its fix.
    pub warnings: Vec<String>,
    /// The name and version of each of its sagas.
    pub sagas: Vec<(String, u32)>,
    /// Whether the settings list files with saga definitions. Unlike a library's sagas, those may be started without a version.
    pub has_saga_files: bool,
    /// The commands that other services answer.
    pub foreign_commands: Vec<EventType>,
    /// Message types, each with what its ordering key stands for, such as an order.
    pub keys: Vec<(String, String)>,
}

/// Adds a declaration to a mounted sidecar, which stores it. The subscriptions stay those of [`mount`].
pub fn declare(mut service: Service<Postgres>, declaration: Declaration) -> Service<Postgres> {
    let Declaration { topology: declared, undelivered, warnings, sagas, has_saga_files, foreign_commands, keys } =
        declaration;
    service.context.is_declared = declared != ServiceTopology::default();
    let topology = &mut service.context.topology;
    topology.emits = declared.emits;
    // the events that need no consumer
    topology.terminal = declared.terminal;
    for route in declared.routes {
        // a route is a handler: the type that it consumes, and those that it emits
        match topology.routes.iter_mut().find(|delivered| delivered.consumes == route.consumes) {
            Some(delivered) => delivered.emits.extend(route.emits),
            // the events of a handler that this sidecar does not deliver to still count as the service's
            None => topology.emits.extend(route.emits),
        }
    }
    service.context.undelivered = undelivered;
    service.context.warnings = warnings;
    service.context.declared_sagas = sagas;
    service.context.foreign_commands = foreign_commands;
    service.context.has_saga_files = has_saga_files;
    for (kind, key) in keys {
        let mut contract = Contract::default();
        contract.key = Some(key);
        service.context.contracts.declare(&kind, contract);
    }
    service
}

/// Sets where the subscription with this key begins to read, and the name of the projection (read model) that it builds.
pub fn set_position(
    service: &mut Service<Postgres>,
    key: &str,
    start: Option<malote_core::internal::positions::StartPosition>,
    projection: Option<String>,
) {
    service.context.positions.starts.extend(start.map(|start| (key.to_owned(), start)));
    service.context.positions.projections.extend(projection.map(|name| (key.to_owned(), name)));
}

/// Lets the sagas that the sidecar coordinates take the defaults which these waivers declare right.
pub fn set_waivers(service: &mut Service<Postgres>, waivers: Vec<Waiver>) {
    service.context.waivers = waivers;
}

/// Sends up to `max` events of the subscription with this key in one request.
pub fn set_batch(service: &mut Service<Postgres>, key: &str, max: usize) {
    service.context.batch_sizes.insert(key.to_owned(), max.min(MAX_BATCH));
}

/// Names the commands whose handlers have no effect outside their transaction. Such a command has either committed or done nothing, so its
/// compensation need not wait until it has succeeded.
pub fn set_transactional(service: &mut Service<Postgres>, commands: Vec<String>) {
    service.context.transactional = commands;
}
