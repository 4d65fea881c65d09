//! What the delivery tasks of a service share in one process. It outlives their restarts.

use super::{
    schedule::{CallSlots, Gate},
    source::Claims,
    store::Capabilities,
    targets::{self, Target, Traits},
};
use crate::service::Service;
use malote_core::{ProcessId, ServiceStore, Store};
use std::{
    collections::HashMap,
    hash::RandomState,
    sync::{
        Arc, Mutex,
        atomic::{AtomicBool, AtomicU32},
    },
};
use tokio::sync::Notify;

pub(crate) struct Engine<S: Store> {
    pub(super) service: Arc<Service<S>>,
    pub(super) process_id: ProcessId,
    pub(super) capabilities: Capabilities,
    /// Sorted by type.
    pub(super) routes: Vec<Route<S>>,
    pub(super) calls: CallSlots,
    /// The lanes that this process has claimed.
    pub(super) claims: Claims,
    /// Tokens of the retry budget that were taken for retries which did not fail.
    pub(super) refunds: AtomicU32,
    /// Whether a sidecar's endpoint is reported as misconfigured.
    pub(super) is_refused: Mutex<bool>,
    /// Stays set if the retry task is aborted, as after a failover.
    pub(super) is_retrying: AtomicBool,
    /// Wakes the retry task.
    pub(super) parked: Notify,
    /// Turns keys into numbers.
    pub(super) hasher: RandomState,
}

/// The destination of one event type.
pub(super) struct Route<S: Store> {
    /// Its index in [`Engine::routes`].
    pub(super) index: usize,
    pub(super) kind: String,
    pub(super) target: Box<dyn Target<S>>,
    pub(super) traits: Traits,
    /// Shared by the versions that are converted for one handler.
    pub(super) gate: Arc<Gate>,
    /// Whether it is a saga's command.
    pub(super) is_command: bool,
    /// Whether another handler consumes its topic.
    pub(super) shares_topic: bool,
    /// Whether it is no message of a saga, and its topic has those too.
    pub(super) is_beside_sagas: bool,
    /// Whether the store may have suspended messages of this type.
    pub(super) has_suspended: AtomicBool,
}

impl<S: ServiceStore> Engine<S> {
    pub(crate) fn new(service: Arc<Service<S>>, process_id: ProcessId) -> Arc<Self> {
        let capabilities = Capabilities::resolve(&service);
        let routes = routes(&service, capabilities.has_breakers);
        let checks_ahead = routes.iter().any(|route| route.traits.is_idempotent);
        let (claims, refunds, is_refused, is_retrying, parked, hasher) = Default::default();
        let calls = CallSlots::new(service.settings.effects, checks_ahead);
        Arc::new(Self {
            service,
            process_id,
            capabilities,
            routes,
            calls,
            claims,
            refunds,
            is_refused,
            is_retrying,
            parked,
            hasher,
        })
    }

    pub(crate) fn service(&self) -> &Service<S> {
        &self.service
    }

    pub(super) fn route(&self, kind: &str) -> Option<&Route<S>> {
        self.routes.binary_search_by(|route| route.kind.as_str().cmp(kind)).ok().map(|index| &self.routes[index])
    }
}

fn routes<S: ServiceStore>(service: &Service<S>, has_breakers: bool) -> Vec<Route<S>> {
    let latest = |kind| service.contracts.versions_from(kind).last().unwrap_or(kind);
    let consumed = || service.topology().routes.iter().map(|route| &route.consumes);
    let is_of_saga = |kind: &String| service.routes.get(kind).is_some_and(|route| route.reply_to.is_some());
    let mut registrations = Vec::from_iter(&service.routes);
    registrations.sort_by_key(|(kind, _)| *kind);
    let mut gates = HashMap::new();
    let routes = registrations.into_iter().enumerate().map(|(index, (kind, registration))| {
        let handled = latest(kind);
        let gate = gates.entry(handled).or_insert_with(|| Arc::new(Gate::new(service, handled, has_breakers)));
        let topic = consumed().find(|own| own.name == *kind).map(|own| &own.topic);
        let target = targets::new(&registration.handler);
        Route {
            index,
            kind: kind.clone(),
            traits: target.traits(),
            target,
            gate: gate.clone(),
            is_command: registration.is_command(),
            shares_topic: consumed().any(|other| Some(&other.topic) == topic && latest(&other.name) != handled),
            is_beside_sagas: !is_of_saga(kind)
                && consumed().any(|other| Some(&other.topic) == topic && is_of_saga(&other.name)),
            has_suspended: AtomicBool::new(false),
        }
    });
    routes.collect()
}
