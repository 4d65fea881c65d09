//! Reads which processes a service has. Its publisher may be a standalone relay, which says nothing about the service.

use malote_core::{
    StoreError,
    inspect::{Inspect, LeaderProcess, RelayStatus, TableRelay},
    internal::{
        Pause,
        diagnosis::{Processes, Publisher},
    },
};
use std::cmp::Reverse;

/// Consumers report once a minute, and count as gone after this long.
const SILENT_SECONDS: i64 = 120;

/// Reads the processes of a service, given its relays.
///
/// # Errors
/// When the store fails.
pub async fn read_processes(store: &dyn Inspect, relays: &[RelayStatus]) -> Result<Processes, StoreError> {
    let mut settings = store.settings(LeaderProcess::PREFIX).await?;
    // a service that leads its own relay runs, whatever its consumers have reported
    if !publishers(relays, &settings).first().is_some_and(|relay| relay.leads && !is_standalone(relay)) {
        for prefix in ["at-work:", "silent:"] {
            settings.extend(store.settings(prefix).await?);
        }
    }
    Ok(processes(relays, &settings, store.table_relays().await?))
}

pub(super) fn processes(relays: &[RelayStatus], settings: &[(String, i64)], tables: Vec<TableRelay>) -> Processes {
    let under = |prefix: &'static str| settings.iter().filter(move |(name, _)| name.starts_with(prefix));
    let mut publishers = publishers(relays, &under(LeaderProcess::PREFIX).cloned().collect::<Vec<_>>());
    let runs = match publishers.first().filter(|relay| !is_standalone(relay)) {
        Some(relay) if relay.leads => Some(true),
        // whether a consumer has reported since the lease ended
        Some(_) => Some(under("at-work:").next().is_some()),
        None => under("silent:").map(|(_, seconds)| *seconds < SILENT_SECONDS).max(),
    };
    let table = |TableRelay { table, process, leads }| Publisher { relay: table, leads, process: Some(process) };
    publishers.extend(tables.into_iter().map(table));
    Processes { runs, publishers }
}

fn is_standalone(relay: &Publisher) -> bool {
    relay.process.as_ref().is_some_and(|process| process.only_relay)
}

/// Returns the paused consumers for which no process reports.
pub(super) async fn silent_consumers(store: &dyn Inspect, pauses: &[Pause]) -> Result<Vec<String>, StoreError> {
    let reports = store.settings("silent:").await?;
    let reporting = reports.iter().filter(|(_, seconds)| *seconds < SILENT_SECONDS);
    let reporting: Vec<_> = reporting.filter_map(|(name, _)| name.strip_prefix("silent:")).collect();
    let silent = pauses.iter().filter(|pause| !reporting.contains(&pause.consumer.as_str()));
    Ok(silent.map(|pause| pause.consumer.clone()).collect())
}

/// What the leases alone tell about the processes.
pub fn lease_holders(relays: &[RelayStatus]) -> Processes {
    Processes { runs: None, publishers: publishers(relays, &[]) }
}

/// The current relay comes first; others remain from former names of the service.
fn publishers(relays: &[RelayStatus], leaders: &[(String, i64)]) -> Vec<Publisher> {
    let leads = |relay: &RelayStatus| relay.lease_seconds.is_some_and(|left| left > 0.0);
    let mut relays: Vec<_> = relays.iter().collect();
    relays.sort_by_key(|relay| Reverse((leads(relay), relay.high)));
    let publisher = |relay: &RelayStatus| Publisher {
        relay: relay.name.clone(),
        leads: leads(relay),
        process: LeaderProcess::of(leaders, relay.epoch),
    };
    relays.into_iter().map(publisher).collect()
}
