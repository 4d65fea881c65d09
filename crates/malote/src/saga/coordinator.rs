//! The coordinator: the service that leads its sagas, by sending their commands and taking the replies.
//!
//! This file holds what it knows: each version of each definition, and the handlers of *local* steps, which run in the coordinator's own
//! transaction. From those it derives the types that the service consumes and emits, and the mistakes that prevent its start, such as a
//! local step without a handler. `receive.rs`, `start.rs` and `acts.rs` advance its sagas.

use super::{
    HandleCommand, notice, proofs::CachedKey, restore::ScanState, strays::StrayReplies, versions::UnknownVersions,
};
use crate::{handler::unit_of_work::save_sagas, outbox::Outbox};
use malote_core::{
    Class, EventType, Failure, Lane, ServiceStore, Store, StoreError, Transaction,
    internal::{coordinator::TurnOutput, document::Document},
    saga::{ErasedSaga, Outline, StepOutline},
    topology::{Contracts, Reaction, Route},
};
use std::{
    collections::{BTreeMap, HashMap},
    sync::Arc,
};
use uuid::Uuid;

/// The sagas of one service.
pub(crate) struct Coordinator<S: Store> {
    pub(super) service: Arc<str>,
    /// The name of the consumer that handles the sagas' messages.
    pub(super) consumer: Arc<str>,
    pub(super) outbox: Outbox<S>,
    /// The definitions, by name and version.
    pub(super) machines: BTreeMap<(String, u32), Box<dyn ErasedSaga>>,
    /// Those of `machines` that are defined by stored JSON documents instead of Rust code.
    pub(super) documents: BTreeMap<(String, u32), Document>,
    /// The handlers of local steps, by the type of their command.
    pub(super) locals: HashMap<String, Box<dyn HandleCommand<S>>>,
    /// The mistakes found so far in the definitions. Any of them prevents the service from starting.
    pub(crate) faults: Vec<String>,
    /// The type of its timers, which is also their topic.
    pub(super) timers: EventType,
    pub(super) unknown_versions: UnknownVersions,
    /// Whether this process has yet to look for cancellations that a database restore has lost.
    pub(super) scan: ScanState,
    /// Verifies that a start, signal, cancellation or deadline was written by this database.
    pub(super) key: CachedKey,
    /// Reports replies that name no saga.
    pub(super) strays: StrayReplies,
}

impl<S: ServiceStore> Coordinator<S> {
    pub(super) fn new(service: &str, store: S) -> Self {
        Self {
            service: service.into(),
            consumer: service.into(),
            outbox: Outbox::new(service, store),
            machines: BTreeMap::new(),
            documents: BTreeMap::new(),
            locals: HashMap::new(),
            faults: Vec::new(),
            timers: notice::timer_type(service),
            unknown_versions: UnknownVersions::default(),
            scan: ScanState::default(),
            key: CachedKey::default(),
            strays: StrayReplies::default(),
        }
    }

    pub(super) fn define(&mut self, machine: Box<dyn ErasedSaga>) {
        if let Err(bad) = machine.check() {
            self.faults.push(bad.to_string());
        }
        let Outline { saga: name, version, .. } = machine.outline();
        if self.machines.insert((name.clone(), version), machine).is_some() {
            self.faults.push(format!("version {version} of saga {name:?} is defined twice"));
        }
    }

    pub(super) fn local(&mut self, kind: &str, handler: Box<dyn HandleCommand<S>>) {
        if self.locals.insert(kind.to_owned(), handler).is_some() {
            self.faults.push(format!("two handlers for the local command {kind}; remove one"));
        }
    }

    /// The lane of a saga's start, signals, cancellations and deadlines. A *lane* is the queue of the messages with one topic and key.
    pub(crate) fn timer_lane(&self, saga: Uuid) -> Lane {
        Lane { topic: self.timers.topic.clone(), key: saga.to_string() }
    }

    pub(crate) fn outlines(&self) -> Vec<Outline> {
        self.machines.values().map(|machine| machine.outline()).collect()
    }

    /// The contracts of the non-local commands and their answers.
    pub(crate) fn contracts(&self) -> Contracts {
        let mut contracts = Contracts::default();
        self.machines.values().for_each(|machine| contracts.extend(machine.contracts()));
        contracts
    }

    /// Returns the errors in all definitions.
    pub(crate) fn check(&self, service: &str) -> Vec<String> {
        let mut faults = self.faults.clone();
        if *self.service != *service {
            faults.push(format!("the sagas belong to {:?}, but the service is {service:?}", self.service));
        }
        for Outline { saga, steps, .. } in self.outlines() {
            for kind in steps.iter().flat_map(local_commands) {
                if !self.locals.contains_key(kind) {
                    faults.push(format!(
                        "saga {saga:?} has no handler for its local step {kind}; add one with .local(…)"
                    ));
                }
            }
        }
        faults.sort_unstable();
        faults.dedup();
        faults
    }

    /// What the service reacts to because of its sagas; timers included.
    pub(crate) fn routes(&self) -> Vec<Route> {
        let mut routes: Vec<Route> = Vec::new();
        for route in self.machines.values().flat_map(|machine| machine.routes()) {
            match routes.iter_mut().find(|known| known.consumes == route.consumes) {
                Some(known) => {
                    let new: Vec<_> = route.emits.into_iter().filter(|event| !known.emits.contains(event)).collect();
                    known.emits.extend(new);
                }
                None => routes.push(route),
            }
        }
        routes.push(Route { consumes: self.timers.clone(), by: Reaction::Saga, emits: Vec::new() });
        routes
    }

    /// The types that it may emit without consuming an answer: commands, compensations after a timeout, end events
    /// and timers.
    pub(crate) fn emits(&self) -> Vec<EventType> {
        let mut emits = vec![self.timers.clone()];
        for step in self.machines.values().flat_map(|machine| machine.outline().steps) {
            emits.extend(step.is_remote().then_some(step.asks.command));
            emits.extend(step.undone_by.into_iter().filter(|undo| !undo.local).map(|undo| undo.asks.command));
        }
        emits.extend(self.machines.values().flat_map(|machine| machine.end_events()));
        emits.sort_unstable();
        emits.dedup();
        emits
    }

    pub(super) fn store(&self) -> &S {
        self.outbox.store()
    }

    pub(super) fn class(&self, failure: &Failure) -> Class {
        match failure {
            Failure::Error(error) => self.store().classify(&**error),
            Failure::Reject(_) => Class::Final,
            _ => Class::Transient,
        }
    }

    /// Converts a failure to a store error, with what was being attempted.
    pub(super) fn error(&self, doing: String, failure: Failure) -> StoreError {
        let class = self.class(&failure);
        let source = match failure {
            Failure::Error(error) => error,
            other => other.to_string().into(),
        };
        StoreError { doing, class, source }
    }

    /// Writes a *turn*: the changed instance and the new messages that result from one input. This is for a start or an operator's action.
    /// A consumer instead collects the turns of its messages, and saves them before it commits.
    pub(super) async fn write(&self, tx: &mut S::Tx, turn: TurnOutput) -> Result<(), StoreError> {
        save_sagas(self.store(), tx, &[turn.change]).await?;
        tx.append(turn.messages).await
    }
}

/// The types of a step's command and compensations that run in the coordinator's transaction.
fn local_commands(step: &StepOutline) -> Vec<&String> {
    let mut kinds = Vec::new();
    // only a local step has no deadline
    if step.deadline_ms.is_none() {
        kinds.push(&step.asks.command.name);
    }
    kinds.extend(step.undone_by.iter().filter(|undo| undo.local).map(|undo| &undo.asks.command.name));
    kinds
}
