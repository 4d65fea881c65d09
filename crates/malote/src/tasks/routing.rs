//! Stores the declaration of a process, and counts the types that it publishes, receives and skips.
//!
//! The observer's poll reads both tables, so a process writes only when something has changed.

use crate::Service;
use malote_core::{
    Envelope, Release, ServiceStore, StoreError, chain,
    inspect::ONLY_FOR,
    internal::{
        InternalStore,
        routing::{Activity, Declaration, Drift, Novelty, Routing, TrafficCounter},
    },
    topology::ServiceTopology,
};
use std::{
    collections::BTreeSet,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicI64, Ordering::Relaxed},
    },
    time::Instant,
};
use tokio::sync::watch;

/// The counts of one service in this process.
pub(crate) struct TrafficMeter {
    service: Arc<str>,
    counter: Mutex<TrafficCounter>,
    resent_until: AtomicI64,
}

impl TrafficMeter {
    pub(crate) fn new(service: &str) -> Arc<Self> {
        Arc::new(Self { service: service.into(), counter: Mutex::default(), resent_until: AtomicI64::new(0) })
    }

    fn counter(&self) -> MutexGuard<'_, TrafficCounter> {
        self.counter.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Counts events, each given by its topic and type. Logs the first skipped event of each.
    pub(crate) fn count<'e>(&self, events: impl Iterator<Item = (Activity, &'e str, &'e str)>) {
        let (service, now, mut counter) = (&*self.service, Instant::now(), self.counter());
        for (activity, topic, kind) in events {
            match counter.add(activity, topic, kind, now) {
                Some(Novelty::NewType) if activity == Activity::Skipped => {
                    tracing::info!(service, topic, r#type = kind, "skipping a type that no subscription matches");
                }
                Some(Novelty::NewType) if activity == Activity::Excluded => {
                    tracing::info!(
                        service,
                        topic,
                        r#type = kind,
                        "skipping events because of a start position or a seek"
                    );
                }
                Some(Novelty::Overflow) => {
                    let activity = activity.as_str();
                    tracing::warn!(service, topic, "some {activity} types are not tracked: too many, or too long");
                }
                _ => {}
            }
        }
    }

    /// The topics on which this process has counted such an event.
    pub(crate) fn topics(&self, activity: Activity) -> BTreeSet<String> {
        self.counter().topics(activity).cloned().collect()
    }

    /// The rows up to this position were counted before. Counting them again would revive a repaired routing mistake.
    pub(crate) fn set_resent_until(&self, position: i64) {
        self.resent_until.store(position, Relaxed);
    }

    /// Counts rows of the outbox, each with its position.
    pub(crate) fn count_published<'e>(&self, rows: impl Iterator<Item = (i64, &'e Envelope)>) {
        let resent_until = self.resent_until.load(Relaxed);
        self.count(rows.filter(|(position, _)| *position > resent_until).map(|(_, event)| {
            let is_replay = event.headers.iter().any(|(name, _)| name == ONLY_FOR);
            (if is_replay { Activity::Replayed } else { Activity::Published }, &*event.topic, &*event.kind)
        }));
    }
}

/// A sidecar's coordinator runs all stored versions, so only its sidecar declares some.
fn declared_sagas<S: ServiceStore>(service: &Service<S>) -> Vec<(String, u32)> {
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
    pub(crate) async fn start<S: ServiceStore>(service: &'s Service<S>) -> Option<Self> {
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
