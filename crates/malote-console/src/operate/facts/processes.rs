//! The processes of a service, for users of this crate. malote itself uses the diagnosis's types, which may change.

use malote::{
    StoreError,
    inspect::{Inspect, LeaderProcess, RelayStatus},
    snapshot::read_processes,
};
use malote_core::internal::diagnosis;
use serde::Serialize;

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
        let diagnosis::Processes { runs, publishers } = read_processes(store, relays).await?;
        let publisher = |diagnosis::Publisher { relay, leads, process }| Publisher { relay, leads, process };
        Ok(Self { runs, publishers: publishers.into_iter().map(publisher).collect() })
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
