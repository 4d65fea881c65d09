//! The routes of a service: one for each subscription, and one for each type that a pattern has matched, so that every type has
//! its own circuit breaker.

use super::{
    schedule::Gate,
    targets::{self, Target, Traits},
};
use crate::{context::ServiceContext, lock::lock};
use malote_core::{
    EventType, ServiceStore, Store,
    internal::{delivery::BatchSize, pattern},
};
use std::{
    collections::HashMap,
    ops::Index,
    sync::{Arc, Mutex, OnceLock, atomic::AtomicBool},
};

/// Further matched types share the route of their pattern, which has no circuit breaker.
const MAX_MATCHED: usize = 1000;

pub(super) struct Routes<S: Store> {
    /// Sorted by subscription.
    subscribed: Vec<Route<S>>,
    /// The indexes of the patterns in `subscribed`, the longest first.
    patterns: Vec<usize>,
    /// Filled in order. Messages borrow their routes, so none may move.
    matched: Vec<OnceLock<Route<S>>>,
    /// The slot in `matched` of each pattern's index and type.
    slots: Mutex<HashMap<(usize, String), usize>>,
    has_breakers: bool,
}

/// The destination of one event type.
pub(super) struct Route<S: Store> {
    /// Its index in [`Routes`].
    pub(super) index: usize,
    pub(super) kind: String,
    /// The key of its registration in the service: its type, or that of a pattern.
    pub(super) subscription: String,
    pub(super) target: Box<dyn Target<S>>,
    pub(super) traits: Traits,
    /// Shared by the versions that are converted for one handler.
    pub(super) gate: Arc<Gate>,
    /// Set if a sidecar sends its events in batches.
    pub(super) batch_size: Option<Mutex<BatchSize>>,
    /// Whether it is a saga's command.
    pub(super) is_command: bool,
    /// Whether another handler consumes its topic.
    pub(super) shares_topic: bool,
    /// Whether it is no message of a saga, and its topic has those too.
    pub(super) is_beside_sagas: bool,
    /// Whether its circuit breaker has opened since the last claim.
    pub(super) has_opened: AtomicBool,
    /// Whether the store may have suspended messages of this type.
    pub(super) has_suspended: AtomicBool,
    /// Whether it may have messages that wait for the limits of this type.
    pub(super) has_limited: AtomicBool,
}

impl<S: ServiceStore> Routes<S> {
    pub(super) fn new(service: &ServiceContext<S>, has_breakers: bool) -> Self {
        let mut keys = Vec::from_iter(service.routes.keys());
        keys.sort();
        let (mut subscribed, mut patterns, mut gates) = (Vec::new(), Vec::new(), HashMap::new());
        for (index, key) in keys.into_iter().enumerate() {
            let (handled, is_pattern) =
                (latest(service, key), service.application.is_some() && pattern::is_pattern(key));
            let gate = || Arc::new(Gate::new(service, index, handled, has_breakers && !is_pattern));
            subscribed.push(Route::new(service, index, key, key, gates.entry(handled).or_insert_with(gate).clone()));
            patterns.extend(is_pattern.then_some(index));
        }
        patterns.sort_by_key(|index| std::cmp::Reverse(subscribed[*index].kind.rfind('=')));
        let matched =
            std::iter::repeat_with(OnceLock::new).take(if patterns.is_empty() { 0 } else { MAX_MATCHED }).collect();
        Self { subscribed, patterns, matched, slots: Mutex::default(), has_breakers }
    }

    /// An exact subscription takes precedence over a pattern.
    pub(super) fn find(&self, service: &ServiceContext<S>, topic: Option<&str>, kind: &str) -> Option<&Route<S>> {
        if let Ok(index) = self.subscribed.binary_search_by(|route| route.kind.as_str().cmp(kind)) {
            return Some(&self.subscribed[index]);
        }
        let mut patterns = self.patterns.iter().map(|index| &self.subscribed[*index]);
        let shared = patterns.find(|route| pattern::covers(&route.kind, topic, kind))?;
        let (mut slots, key) = (lock(&self.slots), (shared.index, kind.to_owned()));
        let slot = slots.get(&key).copied().unwrap_or(slots.len());
        let Some(route) = self.matched.get(slot) else { return Some(shared) };
        Some(route.get_or_init(|| {
            slots.insert(key, slot);
            if slots.len() == MAX_MATCHED {
                tracing::warn!(service = %service.name, "patterns have matched {MAX_MATCHED} types; further ones get no circuit breaker, pause or limit");
            }
            // the store keeps suspended messages by type, whatever their topic
            let gate = self.iter().find(|other| other.kind == kind).map(|other| other.gate.clone());
            let index = self.subscribed.len() + slot;
            let gate = gate.unwrap_or_else(|| Arc::new(Gate::new(service, index, kind, self.has_breakers)));
            Route::new(service, index, kind, &shared.kind, gate)
        }))
    }
}

impl<S: Store> Routes<S> {
    pub(super) fn has_patterns(&self) -> bool {
        !self.patterns.is_empty()
    }

    /// Returns the routes in the order of their indexes.
    pub(super) fn iter(&self) -> impl Iterator<Item = &Route<S>> {
        self.subscribed.iter().chain(self.matched.iter().map_while(OnceLock::get))
    }
}

impl<S: Store> Index<usize> for Routes<S> {
    type Output = Route<S>;

    fn index(&self, index: usize) -> &Route<S> {
        let matched = || self.matched[index - self.subscribed.len()].get();
        self.subscribed.get(index).or_else(matched).expect("the index is that of a route")
    }
}

impl<S: ServiceStore> Route<S> {
    fn new(service: &ServiceContext<S>, index: usize, kind: &str, subscription: &str, gate: Arc<Gate>) -> Self {
        let registration = &service.routes[subscription];
        let consumed = || service.topology().routes.iter().map(|route| &route.consumes);
        let topic = consumed().find(|own| pattern::key(own) == subscription).map(|own| &own.topic);
        let neighbours = || consumed().filter(|other| Some(&other.topic) == topic);
        let is_of_saga =
            |other: &EventType| service.routes.get(&pattern::key(other)).is_some_and(|it| it.reply_to.is_some());
        let target = targets::new(&registration.handler);
        // a pattern's own route mixes types
        let is_transactional = || service.transactional.iter().any(|other| other == kind);
        let may_batch = (!registration.is_command() || is_transactional()) && !pattern::is_pattern(kind);
        let batch_size = service.batch_sizes.get(subscription).filter(|max| may_batch && **max > 1);
        Self {
            index,
            kind: kind.to_owned(),
            subscription: subscription.to_owned(),
            traits: target.traits(),
            target,
            gate,
            batch_size: batch_size.map(|max| Mutex::new(BatchSize::new(*max))),
            is_command: registration.is_command(),
            shares_topic: neighbours().any(|other| latest(service, &other.name) != latest(service, kind)),
            is_beside_sagas: registration.reply_to.is_none() && neighbours().any(is_of_saga),
            has_opened: AtomicBool::new(false),
            has_suspended: AtomicBool::new(false),
            has_limited: AtomicBool::new(false),
        }
    }
}

/// The version of a type that its handler takes.
fn latest<'a, S: Store>(service: &'a ServiceContext<S>, kind: &'a str) -> &'a str {
    service.contracts.versions_from(kind).last().unwrap_or(kind)
}
