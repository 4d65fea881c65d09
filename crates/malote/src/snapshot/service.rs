//! Reads a service's database.

use super::{
    lease_holders,
    processes::{processes, silent_consumers},
    read_processes,
};
use crate::time::clock::SystemClock;
use malote_core::{
    Clock as _, Release, StoreError, chain,
    inspect::{ConsumerProcess, Inspect, Status},
    internal::{
        Overview, ParkedWait,
        diagnosis::{Part, ServiceSnapshot, Unknown},
        formats::stored_formats,
        operator::Operator,
        processes_ignoring_limits,
        routing::{Activity, Presence},
    },
};
use std::collections::BTreeMap;

/// How many overdue flows and incidents are listed.
const MAX_ROWS: u32 = 100;

/// Reads the state of a service. A [`Part`] that cannot be read, for example by a restricted role, is marked unknown.
///
/// # Errors
/// When the status itself cannot be read.
pub async fn read_service(name: &str, store: &dyn Inspect) -> Result<ServiceSnapshot, StoreError> {
    let mut service = complete(name, store, store.status().await?).await?;
    let added = super::tables::add_backlogs(store, &mut service).await;
    known(&mut service.unknown, Part::AdoptedTables, added);
    // beyond the cap, a store estimates by positions, which may be too high
    service.status.outbox.pending = service.status.outbox.pending.min(Status::COUNTED + 1);
    if service.sum(|consumer| consumer.parked_messages) > 0 {
        add_waits(store, &mut service).await;
    }
    super::recent_sagas::add(store, &mut service).await;
    if service.knows(Part::Routing) {
        let added = Box::pin(add_handlers(store, &mut service)).await;
        known(&mut service.unknown, Part::Routing, added);
    }
    if let Some(store) = store.internal().filter(|_| !service.pauses.is_empty()) {
        let seeks = Operator::new(store).pending_seeks().await;
        service.pending_seeks = known(&mut service.unknown, Part::Pauses, seeks).unwrap_or_default();
    }
    if !service.type_limits.is_empty() {
        let settings = store.settings(ConsumerProcess::PREFIX).await;
        let settings = known(&mut service.unknown, Part::Processes, settings).unwrap_or_default();
        let earlier = processes_ignoring_limits(&settings, SystemClock.now());
        service.ignoring_limits = earlier.iter().map(|of| format!("pid {} on {}", of.pid, of.host)).collect();
    }
    Ok(service)
}

/// Adds what shows that a handler or a format is missing.
async fn add_handlers(inspect: &dyn Inspect, service: &mut ServiceSnapshot) -> Result<(), StoreError> {
    let Some(store) = inspect.internal() else { return Ok(()) };
    if service.sum(|consumer| consumer.dead) > 0 {
        service.unhandled_letters = Operator::new(store).unhandled_letters().await?;
        service.unreadable_letters = Operator::new(store).unreadable_letters(inspect).await?;
    }
    if service.routing.traffic.iter().any(|row| row.activity == Activity::Skipped) {
        service.formats = stored_formats(inspect, None).await?;
    }
    service.releases = store.stored_releases(None).await?;
    if !service.status.saga_versions.is_empty() {
        service.outlines = inspect.saga_definitions().await?;
        // if a role cannot read these, a release counts as running until its heartbeat is old
        let settings = inspect.settings(Presence::PREFIX).await.unwrap_or_default();
        let mut releases = service.releases.clone();
        Presence::apply(&mut releases, &settings, SystemClock.now());
        releases.retain(|of| of.release.silent < Release::AT_WORK);
        service.running_releases = releases;
    }
    Ok(())
}

async fn add_waits(store: &dyn Inspect, service: &mut ServiceSnapshot) {
    let unknown = &mut service.unknown;
    let Some(store) = store.internal() else {
        unknown.insert(Part::Waits, Unknown::Unavailable("not supported by its store"));
        return;
    };
    service.waits = known(unknown, Part::Waits, store.parked_waits(ParkedWait::MAX_KEYS).await).unwrap_or_default();
}

/// Like [`read_service`], without adopted tables, and in one query if possible. Otherwise calls `heartbeat` on the way.
pub(crate) async fn observe(
    name: &str,
    store: &dyn Inspect,
    heartbeat: impl Fn(),
) -> Result<ServiceSnapshot, StoreError> {
    if let Some(polls) = store.internal().and_then(|store| store.polls()) {
        match polls.overview(MAX_ROWS + 1).await {
            Ok(overview) => return Ok(with_details(store, from_overview(name, overview)).await),
            // separate queries show which part is unreadable
            Err(error) => tracing::debug!(service = name, "the combined status query failed: {}", chain(&error)),
        }
    }
    let status = store.status().await?;
    heartbeat();
    complete(name, store, status).await
}

fn from_overview(name: &str, overview: Overview) -> ServiceSnapshot {
    let Overview {
        status,
        unhandled,
        suspended,
        settings,
        table_relays,
        type_limits,
        stored_findings,
        backlogs,
        flows,
        routing,
        incidents,
        pauses,
        registrations,
    } = overview;
    let (name, processes) = (name.to_owned(), processes(&status.relays, &settings, table_relays));
    ServiceSnapshot {
        name,
        status,
        processes,
        type_limits,
        stored_findings,
        backlogs,
        unhandled,
        suspended,
        flows,
        routing,
        incidents,
        pauses,
        registrations,
        ..Default::default()
    }
}

/// Reads the other parts, one query at a time.
async fn complete(name: &str, store: &dyn Inspect, status: Status) -> Result<ServiceSnapshot, StoreError> {
    let unhandled = store.unhandled().await?;
    let mut service = ServiceSnapshot { name: name.to_owned(), status, unhandled, ..ServiceSnapshot::default() };
    if service.cursor_ahead().is_some() {
        // a status reads the outbox before the cursor, so a busy relay may have passed it meanwhile
        service.status.outbox.last = store.status().await?.outbox.last;
    }
    let (unknown, relays) = (&mut service.unknown, &service.status.relays);
    let processes = known(unknown, Part::Processes, read_processes(store, relays).await);
    service.processes = processes.unwrap_or_else(|| lease_holders(relays));
    service.backlogs = known(unknown, Part::Backlogs, store.backlogs().await).unwrap_or_default();
    service.flows = known(unknown, Part::Flows, store.flows().await).unwrap_or_default();
    match store.internal() {
        Some(store) => {
            service.incidents =
                known(unknown, Part::Incidents, store.incidents(MAX_ROWS + 1).await).unwrap_or_default();
            service.type_limits = known(unknown, Part::Pauses, store.type_limits().await).unwrap_or_default();
            service.pauses = known(unknown, Part::Pauses, store.pauses().await).unwrap_or_default();
            service.routing = known(unknown, Part::Routing, store.routing().await).unwrap_or_default();
            service.registrations = known(unknown, Part::Identities, store.registrations().await).unwrap_or_default();
            service.stored_findings =
                known(unknown, Part::StoredFindings, store.stored_findings().await).unwrap_or_default();
            let suspended = store.suspended(Status::COUNTED as u32 + 1).await;
            service.suspended = known(unknown, Part::Suspended, suspended).unwrap_or_default();
        }
        None => {
            let unsupported = |part| (part, Unknown::Unavailable("not supported by its store"));
            unknown.extend([Part::Incidents, Part::Pauses].map(unsupported));
        }
    }
    Ok(with_details(store, service).await)
}

/// Adds what is read only if a flow is stuck or a consumer paused.
async fn with_details(store: &dyn Inspect, mut service: ServiceSnapshot) -> ServiceSnapshot {
    service.has_more_incidents = service.incidents.len() > MAX_ROWS as usize;
    service.incidents.truncate(MAX_ROWS as usize);
    let unknown = &mut service.unknown;
    if service.flows.iter().any(|of| of.stuck > 0) {
        service.stuck_flows = known(unknown, Part::Flows, store.stuck_flows(MAX_ROWS).await).unwrap_or_default();
    }
    if !service.pauses.is_empty() && service.processes.runs == Some(true) {
        let silent = silent_consumers(store, &service.pauses).await;
        service.ineffective_pauses = known(unknown, Part::Processes, silent).unwrap_or_default();
    }
    service
}

pub(super) fn known<T>(unknown: &mut BTreeMap<Part, Unknown>, part: Part, read: Result<T, StoreError>) -> Option<T> {
    read.map_err(|error| unknown.insert(part, Unknown::Failed(chain(&error)))).ok()
}
