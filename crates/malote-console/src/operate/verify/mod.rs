//! Runs a verification: reads stores and the transport for [`malote_core::verify`], which decides. `malote verify` and
//! the console both use it. No part of the public API.

mod activity;
mod background;
mod progress;
mod run;
mod stored;

pub use background::{Latest, Verified};
pub use malote_core::{
    internal::Period,
    verify::{Outcome, Report},
};

use crate::operate::{facts::Service, story::plain_command, text::quoted};
use chrono::{DateTime, SecondsFormat, Utc};
use malote::{StoreError, Transport, chain, topology::Topology};
use malote_core::verify::{RECORDING_INTERVAL, Repair};
use std::{sync::Arc, time::Duration};

/// Writes a command for a shell; see [`story::Command`](crate::story::Command).
pub type CommandWriter = Box<dyn Fn(&str, Option<&str>) -> String + Send + Sync>;

/// What to verify, and how.
pub struct Verifier {
    /// All services whose stores are known.
    pub services: Vec<Service>,
    /// Their topology; it may be empty.
    pub topology: Topology,
    /// Gives the consumers' offsets. Without it, the backlogs that they record are used.
    pub transport: Option<Arc<dyn Transport>>,
    /// Writes the repair commands.
    pub command: CommandWriter,
    /// Verifies only this service's outbox.
    pub publisher: Option<String>,
    /// When the events were written.
    pub period: Period,
    /// How long to wait for pending events after the scan.
    pub wait: Duration,
    /// How many missing events to list.
    pub listed: usize,
    /// After each page, pauses for this multiple of the time that it took.
    pub slowdown: u32,
    /// The time limit of one query.
    pub timeout: Duration,
    /// See [`RECORDING_INTERVAL`].
    pub recording_interval: Duration,
}

/// How far a verification has come.
#[derive(Clone, Copy, Debug)]
pub enum Step {
    /// It reads the outboxes.
    Scanning {
        /// The positions that it has passed.
        done: u64,
        /// All positions.
        total: u64,
    },
    /// It waits for pending events.
    Waiting,
}

impl Verifier {
    /// Creates a verifier for everything that these services' outboxes keep.
    pub fn new(services: Vec<Service>, topology: Topology, transport: Option<Arc<dyn Transport>>) -> Self {
        Self {
            services,
            topology,
            transport,
            command: Box::new(plain_command),
            publisher: None,
            period: Period::default(),
            wait: Duration::from_secs(30),
            listed: 20,
            slowdown: 0,
            timeout: Duration::from_secs(30),
            recording_interval: RECORDING_INTERVAL,
        }
    }

    /// Verifies once. Whatever cannot be read is unknown in the report.
    pub async fn verify(&self, on_step: &(dyn Fn(Step) + Sync)) -> Report {
        let mut report = Box::pin(run::run(self, on_step)).await;
        for repair in &mut report.repairs {
            let service = (self.services.len() > 1).then_some(&*repair.service);
            repair.command = (self.command)(&replay_arguments(repair), service) + " --reason TEXT";
        }
        let notes = Box::pin(self.store(&report)).await;
        report.notes.extend(notes);
        report
    }

    /// Runs a query within the time limit.
    pub(crate) async fn query<T>(&self, query: impl Future<Output = Result<T, StoreError>>) -> Result<T, String> {
        let result = tokio::time::timeout(self.timeout, query).await;
        result.map_err(|_| self.no_answer())?.map_err(|error| chain(&error))
    }

    fn no_answer(&self) -> String {
        format!("no response within {:?}", self.timeout)
    }
}

fn replay_arguments(repair: &Repair) -> String {
    let time = |at: DateTime<Utc>| at.to_rfc3339_opts(SecondsFormat::Millis, true);
    let mut words = vec![format!("replay --consumer {}", quoted(&repair.consumer))];
    words.extend(repair.kind.as_ref().map(|kind| format!("--type {}", quoted(kind))));
    words.push(format!("--topic {}", quoted(&repair.topic)));
    words.extend(repair.to_topic.as_ref().map(|topic| format!("--to-topic {}", quoted(topic))));
    words.push(format!("--since {} --until {}", time(repair.since), time(repair.until)));
    words.extend(repair.although_forgotten.then(|| "--force-expired".to_owned()));
    words.join(" ")
}
