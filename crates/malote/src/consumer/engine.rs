//! What the delivery tasks of a service share in one process. It outlives their restarts.

use super::{
    routes::{Route, Routes},
    schedule::CallSlots,
    source::Claims,
    store::Capabilities,
};
use crate::context::ServiceContext;
use malote_core::{ProcessId, ServiceStore, Store};
use std::{
    hash::RandomState,
    sync::{
        Arc, Mutex,
        atomic::{AtomicBool, AtomicU32},
    },
    time::Instant,
};
use tokio::sync::Notify;

pub(crate) struct Engine<S: Store> {
    pub(super) service: Arc<ServiceContext<S>>,
    pub(super) process_id: ProcessId,
    pub(super) capabilities: Capabilities,
    pub(super) routes: Routes<S>,
    pub(super) calls: CallSlots,
    /// The lanes that this process has claimed.
    pub(super) claims: Claims,
    /// Tokens of the retry budget that were taken for retries which did not fail.
    pub(super) refunds: AtomicU32,
    /// Whether a sidecar's endpoint is reported as misconfigured.
    pub(super) is_refused: Mutex<bool>,
    /// Stays set if the retry task is aborted, as after a failover.
    pub(super) is_retrying: AtomicBool,
    /// When first attempts were last found waiting long for a transaction.
    pub(super) last_backlog: Mutex<Option<Instant>>,
    /// Wakes the retry task.
    pub(super) parked: Notify,
    /// Turns keys into numbers.
    pub(super) hasher: RandomState,
}

impl<S: ServiceStore> Engine<S> {
    pub(crate) fn new(service: Arc<ServiceContext<S>>, process_id: ProcessId) -> Arc<Self> {
        let capabilities = Capabilities::resolve(&service);
        let routes = Routes::new(&service, capabilities.has_breakers);
        let checks_ahead = routes.iter().any(|route| route.traits.is_idempotent);
        let (claims, refunds, is_refused, is_retrying, parked, hasher) = Default::default();
        let calls = CallSlots::new(
            service.settings.effects,
            checks_ahead,
            service.application.as_ref().map(|it| it.availability().clone()),
        );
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
            last_backlog: Mutex::default(),
            parked,
            hasher,
        })
    }

    /// The route of a type. Without a topic, the pattern of any topic may match.
    pub(super) fn route(&self, topic: Option<&str>, kind: &str) -> Option<&Route<S>> {
        self.routes.find(&self.service, topic, kind)
    }
}
