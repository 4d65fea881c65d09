//! Stores the declaration of a process, and the counts of the types that it publishes, receives and skips.
//!
//! The observer's poll reads both tables, so a process writes only when something has changed.

use crate::context::{ServiceContext, traffic::TrafficMeter};
use malote_core::{
    Release, ServiceStore, StoreError, chain,
    internal::{
        InternalStore,
        routing::{Declaration, Drift, Routing},
    },
    topology::ServiceTopology,
};
use std::time::Instant;
use tokio::sync::watch;

/// A sidecar's coordinator runs all stored versions, so only its sidecar declares some.
fn declared_sagas<S: ServiceStore>(service: &ServiceContext<S>) -> Vec<(String, u32)> {
    let defined = service.topology().sagas.iter().filter(|_| service.parent.is_none());
    let mut sagas = Vec::from_iter(defined.map(|outline| (outline.saga.clone(), outline.version)));
    sagas.extend_from_slice(&service.declared_sagas);
    sagas.sort_unstable();
    sagas
}

/// Writes both tables for one process. A failure is logged, and does not stop the service.
pub(crate) struct RoutingWriter<'s> {
    store: &'s dyn InternalStore,
    meter: &'s TrafficMeter,
    /// `None` for a standalone relay, which does not know its service.
    declaration: Option<Declaration>,
    drift: Option<&'s watch::Receiver<Drift>>,
    is_failing: bool,
}

impl<'s> RoutingWriter<'s> {
    /// Stores the declaration. Returns `None` for a store that malote does not ship.
    pub(crate) async fn start<S: ServiceStore>(service: &'s ServiceContext<S>) -> Option<Self> {
        let store = service.store.internal()?;
        let declaration = (!service.settings.only_relay).then(|| Declaration {
            topology: ServiceTopology { sagas: Vec::new(), ..service.topology().clone() },
            release: Release::id(&service.types()),
            strict_mode: service.settings.strict_mode,
            warnings: service.warnings.iter().cloned().chain(service.format_warnings()).collect(),
            undelivered: service.undelivered.clone(),
            projections: service.projections(),
            is_retired: false,
            drift: service.drift.as_ref().map(|drift| drift.borrow().clone()).unwrap_or_default(),
            sagas: declared_sagas(service),
            has_saga_files: service.has_saga_files,
            applies_seeds: service.load_documents.is_some(),
            keys: service.contracts.iter().filter_map(|(kind, of)| Some((kind.to_owned(), of.key.clone()?))).collect(),
        });
        let mut writer =
            Self { store, meter: &service.traffic, declaration, drift: service.drift.as_ref(), is_failing: false };
        if let Some(declaration) = &writer.declaration {
            let saved = store.save_declaration(declaration, true).await;
            writer.report(saved);
        }
        Some(writer)
    }

    /// Writes what is due after each poll, and the remaining counts when the polls end.
    pub(crate) async fn run(mut self, mut polls: watch::Receiver<Routing>) {
        loop {
            let is_last = polls.changed().await.is_err();
            let routing = polls.borrow_and_update().clone();
            let written = self.write(&routing, is_last).await;
            self.report(written);
            if is_last {
                return;
            }
        }
    }

    async fn write_drift(&mut self, routing: &Routing) -> Result<(), StoreError> {
        let (Some(own), Some(drift)) = (&mut self.declaration, self.drift) else { return Ok(()) };
        let drift = drift.borrow().clone();
        if routing.needs_drift(own, &drift) {
            let changed = Declaration { drift, ..own.clone() };
            self.store.save_declaration(&changed, true).await?;
            *own = changed;
        }
        Ok(())
    }

    async fn write(&mut self, routing: &Routing, is_last: bool) -> Result<(), StoreError> {
        self.write_drift(routing).await?;
        let (service, now) = (&*self.meter.service, Instant::now());
        if let Some(own) = self.declaration.as_ref().filter(|own| !is_last && routing.needs_renewal(service, own.id()))
        {
            self.store.save_declaration(own, false).await?;
        }
        // during a deploy, events are compared with the old declaration before it expires
        let is_due = is_last || routing.is_changing() || self.meter.counter().is_due(now);
        let counts = if is_due { self.meter.counter().unsaved(service, routing, now) } else { Vec::new() };
        if !counts.is_empty() {
            self.store.save_traffic(service, &counts).await?;
            self.meter.counter().mark_saved(&counts);
        }
        Ok(())
    }

    fn report(&mut self, result: Result<(), StoreError>) {
        let was_failing = std::mem::replace(&mut self.is_failing, result.is_err());
        if let (Err(error), false) = (result, was_failing) {
            tracing::warn!(service = %self.meter.service, "routing mistakes may go unreported: {}", chain(&error));
        }
    }
}
