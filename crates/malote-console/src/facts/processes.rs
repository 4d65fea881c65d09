//! Which processes a service has. Whoever publishes its events may be a relay of its own, which handles nothing.

use malote::{
    StoreError,
    inspect::{Inspect, LeaderProcess, RelayStatus, TableRelay},
};
use serde::Serialize;
use std::cmp::Reverse;

/// Processes say about once a minute that they are at work.
const SILENT_SECONDS: i64 = 120;

/// Who publishes what a service writes, and whether the service itself runs.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Processes {
    /// Whether a process of the service runs; none if that is unknown.
    pub runs: Option<bool>,
    /// Who publishes malote's outbox, and other tables.
    pub publishers: Vec<Publisher>,
}

/// A process that publishes an outbox, or did so last.
#[derive(Clone, Debug, Serialize)]
pub struct Publisher {
    /// The relay's name; or `SCHEMA.TABLE` of an outbox that malote did not make.
    pub relay: String,
    /// Whether it does so now.
    pub leads: bool,
    /// None if an earlier release runs there.
    #[serde(flatten)]
    pub process: Option<LeaderProcess>,
}

impl Processes {
    /// Asks a service's database, with the relays of its status.
    ///
    /// # Errors
    /// When the store fails.
    pub async fn of(store: &dyn Inspect, relays: &[RelayStatus]) -> Result<Self, StoreError> {
        let (leaders, tables) = (store.settings(LeaderProcess::PREFIX).await?, store.table_relays().await?);
        let relay = |relay: &RelayStatus| Publisher {
            relay: relay.name.clone(),
            leads: leads(relay),
            process: LeaderProcess::of(&leaders, relay.epoch),
        };
        let table = |TableRelay { table, process, leads }| Publisher { relay: table, leads, process: Some(process) };
        // another is left of a former name
        let mut relays: Vec<_> = relays.iter().collect();
        relays.sort_by_key(|relay| Reverse((leads(relay), relay.high)));
        let own: Vec<_> = relays.into_iter().map(relay).collect();
        let runs = runs(store, &own).await?;
        Ok(Self { runs, publishers: own.into_iter().chain(tables.into_iter().map(table)).collect() })
    }

    /// The same, and for a service without a relay whether its consumers still report.
    pub(crate) async fn with_consumers(store: &dyn Inspect, relays: &[RelayStatus]) -> Result<Self, StoreError> {
        let mut processes = Self::of(store, relays).await?;
        if relays.is_empty() {
            processes.runs = reports(store).await?;
        }
        Ok(processes)
    }

    /// Whether somebody publishes.
    pub fn publish(&self) -> bool {
        self.publishers.iter().any(|one| one.leads)
    }

    /// Who publishes, or did so last.
    pub fn leader(&self) -> Option<&LeaderProcess> {
        let leads = self.publishers.iter().find(|one| one.leads);
        leads.or(self.publishers.first()).and_then(|one| one.process.as_ref())
    }
}

/// By the lease that a process of the service renews; or by its own word, where a relay elsewhere has that.
async fn runs(store: &dyn Inspect, relays: &[Publisher]) -> Result<Option<bool>, StoreError> {
    let is_relay_only = |one: &Publisher| one.process.as_ref().is_some_and(|process| process.only_relay);
    Ok(match relays.iter().find(|one| one.leads) {
        _ if relays.is_empty() => None,
        Some(leader) if is_relay_only(leader) => reports(store).await?,
        Some(_) => Some(true),
        None => Some(!store.settings("at-work:").await?.is_empty()),
    })
}

/// Whether a consumer has reported lately; none if none ever has.
async fn reports(store: &dyn Inspect) -> Result<Option<bool>, StoreError> {
    let silent = store.settings("silent:").await?;
    Ok(silent.iter().map(|(_, seconds)| *seconds).min().map(|seconds| seconds < SILENT_SECONDS))
}

/// Whether a relay has the lease now.
fn leads(relay: &RelayStatus) -> bool {
    relay.lease_seconds.is_some_and(|left| left > 0.0)
}
