//! The input of the diagnosis.

use super::RecentSaga;
use crate::{
    delivery::{Backlog, TypeLimit},
    finding::{IncidentRow, Kind, StoredFinding},
    identity::{Registration, TransportIdentity},
    operate::actions::{PendingSeek, UnhandledLetters, UnreadableLetters},
    port::LeaderProcess,
    routing::{OrderWaiver, Routing, StoredRelease},
    saga,
    store::{
        ParkedWait, Pause, SuspendedType,
        inspect::{ConsumerStatus, FlowRow, FlowStatus, Status, UnhandledType},
    },
    transport::{LogState, PartitionOwner},
};
use serde::Serialize;
use std::{collections::BTreeMap, time::Duration};

/// The state of some services and their broker.
#[derive(Clone, Debug, Default)]
pub struct Snapshot {
    /// The services whose databases answered.
    pub services: Vec<ServiceSnapshot>,
    /// The other services, each with its error.
    pub unreachable: Vec<(String, String)>,
    /// The broker.
    pub broker: Broker,
    /// The identity of the configured transport, if known.
    pub transport: Option<TransportIdentity>,
    /// The state of the PostgreSQL log, or why it is unknown; `None` for other transports.
    pub log: Option<Result<LogState, String>>,
    /// What is tolerated.
    pub limits: Limits,
    /// Whether suspected mistakes are critical, whatever the services declare.
    pub strict_mode: bool,
    /// The types whose order needs no advice.
    pub order_waivers: Vec<OrderWaiver>,
}

impl Snapshot {
    /// Whether strict mode applies to a service's database.
    pub fn is_strict(&self, service: &ServiceSnapshot) -> bool {
        self.strict_mode || service.routing.latest().map(|declaration| declaration.strict_mode).min() == Some(true)
    }

    /// Whether [`Limits::age`] applies to a service's messages wherever they wait.
    pub fn limits_all_waits(&self, service: &ServiceSnapshot) -> bool {
        self.limits.is_age_explicit || self.is_strict(service)
    }
}

/// Up to these limits, a finding is only a warning.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// The age of an unpublished event, and the delay of a scheduled message.
    pub age: Duration,
    /// Whether the caller has chosen `age`. It then also applies to backlogs and parked messages.
    pub is_age_explicit: bool,
    /// Dead letters per service.
    pub dead: u64,
    /// Stuck sagas and flows per service, together.
    pub stuck: u64,
}

impl Default for Limits {
    fn default() -> Self {
        Self { age: Duration::from_secs(60), is_age_explicit: false, dead: 0, stuck: 0 }
    }
}

/// The state of the broker.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(tag = "state", content = "error", rename_all = "snake_case")]
pub enum Broker {
    /// No transport is configured.
    #[default]
    NotChecked,
    /// It did not answer, with the error.
    Unreachable(String),
    /// It answered.
    Reachable,
}

/// The state of one service.
#[derive(Clone, Debug, Default)]
pub struct ServiceSnapshot {
    /// Its name.
    pub name: String,
    /// The status of its store.
    pub status: Status,
    /// Its processes.
    pub processes: Processes,
    /// The backlogs of its consumers.
    pub backlogs: Vec<Backlog>,
    /// Whether the backlog comes from the broker, rather than from the service's last report.
    pub is_backlog_live: bool,
    /// The topic of each partition with a live backlog, and the age of that in seconds.
    pub partition_ages: Vec<(String, f64)>,
    /// Parked messages that no process has a handler for.
    pub unhandled: Vec<UnhandledType>,
    /// Messages that circuit breakers have suspended.
    pub suspended: Vec<SuspendedType>,
    /// What its parked keys wait for; empty unless it was read.
    pub waits: Vec<ParkedWait>,
    /// What other commands and its processes have found.
    pub stored_findings: Vec<StoredFinding>,
    /// Whether a check has found its disk full.
    pub is_disk_full: bool,
    /// Overdue and late flows, counted by type.
    pub flows: Vec<FlowStatus>,
    /// The flows that are overdue for longest.
    pub stuck_flows: Vec<FlowRow>,
    /// The declarations and the traffic in its database.
    pub routing: Routing,
    /// The releases of its consumers; empty unless they were read.
    pub releases: Vec<StoredRelease>,
    /// Those of them that have a recent heartbeat, and have not stopped since; read only if it has sagas.
    pub running_releases: Vec<StoredRelease>,
    /// The saga versions that have run on its database; empty unless they were read.
    pub outlines: Vec<saga::Outline>,
    /// Its recent sagas by definition, the latest first; empty unless they were read.
    pub recent_sagas: Vec<RecentSaga>,
    /// Its dead letters that lacked a handler; empty unless they were read.
    pub unhandled_letters: Vec<UnhandledLetters>,
    /// Its dead letters that were no events; empty unless they were read.
    pub unreadable_letters: Vec<UnreadableLetters>,
    /// The formats of its topics; empty unless they were read.
    pub formats: crate::event::format::Formats,
    /// Its open incidents.
    pub incidents: Vec<IncidentRow>,
    /// Whether more incidents are open than are listed.
    pub has_more_incidents: bool,
    /// Its paused consumers.
    pub pauses: Vec<Pause>,
    /// Unfinished seeks and rebuilds; read only during a pause.
    pub pending_seeks: Vec<PendingSeek>,
    /// Its paused and throttled types.
    pub type_limits: Vec<TypeLimit>,
    /// The processes of earlier releases, which ignore those.
    pub ignoring_limits: Vec<String>,
    /// Paused consumers that the running service does not have, such as a former name.
    pub ineffective_pauses: Vec<String>,
    /// The identity checks of the services that run on its database.
    pub registrations: Vec<Registration>,
    /// The partitions that it consumes, with their owners; `None` if unknown.
    pub partitions: Option<Vec<PartitionOwner>>,
    /// The parts that are unknown. Their fields above are empty.
    pub unknown: BTreeMap<Part, Unknown>,
}

/// A part of a [`ServiceSnapshot`] that can be unknown by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Part {
    /// [`ServiceSnapshot::incidents`].
    Incidents,
    /// [`ServiceSnapshot::pauses`] and [`ServiceSnapshot::type_limits`].
    Pauses,
    /// [`ServiceSnapshot::suspended`].
    Suspended,
    /// [`ServiceSnapshot::processes`], except for the relays' leases.
    Processes,
    /// The backlogs that the service has reported.
    Backlogs,
    /// [`ServiceSnapshot::flows`] and [`ServiceSnapshot::stuck_flows`].
    Flows,
    /// [`ServiceSnapshot::routing`], and what is read about releases and their handlers.
    Routing,
    /// [`ServiceSnapshot::registrations`].
    Identities,
    /// [`ServiceSnapshot::waits`].
    Waits,
    /// [`ServiceSnapshot::recent_sagas`].
    RecentSagas,
    /// [`ServiceSnapshot::stored_findings`].
    StoredFindings,
    /// [`ServiceSnapshot::is_disk_full`].
    Disk,
    /// The backlog on the broker.
    Lag,
    /// [`ServiceSnapshot::partitions`].
    Owners,
    /// The pending rows of adopted tables.
    AdoptedTables,
}

impl Part {
    /// Its name in messages.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Incidents => "incidents",
            Self::Pauses => "paused consumers",
            Self::Suspended => "circuit breakers",
            Self::Processes => "processes",
            Self::Backlogs => "reported backlogs",
            Self::Flows => "overdue flows",
            Self::Routing => "declarations",
            Self::Identities => "identities",
            Self::Waits => "the age of parked messages",
            Self::RecentSagas => "recent sagas",
            Self::StoredFindings => "stored findings",
            Self::Disk => "disk space",
            Self::Lag => "consumer lag",
            Self::Owners => "partition owners",
            Self::AdoptedTables => "the backlog of an existing table",
        }
    }
}

/// Why a [`Part`] is unknown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unknown {
    /// Reading it failed, with the error.
    Failed(String),
    /// It cannot be read in this setup, with the reason.
    Unavailable(&'static str),
}

/// The processes of a service.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Processes {
    /// Whether a process of the service itself runs; `None` if unknown.
    pub runs: Option<bool>,
    /// The publishers of malote's outbox, the current one first, and then those of adopted tables.
    pub publishers: Vec<Publisher>,
}

/// The process that publishes an outbox, or did so last.
#[derive(Clone, Debug, Serialize)]
pub struct Publisher {
    /// The relay's name, or `SCHEMA.TABLE` of an adopted table.
    pub relay: String,
    /// Whether it publishes now.
    pub leads: bool,
    /// `None` if unknown.
    #[serde(flatten)]
    pub process: Option<LeaderProcess>,
}

impl Processes {
    /// Whether any process publishes.
    pub fn publish(&self) -> bool {
        self.publishers.iter().any(|one| one.leads)
    }

    /// The process that publishes, or did so last.
    pub fn leader(&self) -> Option<&LeaderProcess> {
        let leads = self.publishers.iter().find(|one| one.leads);
        leads.or(self.publishers.first()).and_then(|one| one.process.as_ref())
    }
}

impl ServiceSnapshot {
    /// Whether this part was read.
    pub fn knows(&self, part: Part) -> bool {
        !self.unknown.contains_key(&part)
    }

    /// Whether a finding of this kind is stored.
    pub fn has_stored(&self, kind: Kind) -> bool {
        self.stored_findings.iter().any(|stored| stored.kind == kind.as_str())
    }

    /// Whether it is known that no process of the service runs.
    pub fn is_down(&self) -> bool {
        self.processes.runs == Some(false) && !(self.routing.is_retired() && self.status.outbox.pending == 0)
    }

    /// Whether this consumer is paused.
    pub fn is_paused(&self, consumer: &str) -> bool {
        self.pauses.iter().any(|pause| pause.consumer == consumer)
    }

    /// Whether a pause holds back one of its consumers.
    pub fn has_effective_pause(&self) -> bool {
        self.pauses.iter().any(|pause| !self.ineffective_pauses.contains(&pause.consumer))
    }

    /// Whether the backlog is current. A service reports it only while it runs, is not paused and reaches the broker.
    pub fn knows_backlog(&self, broker: &Broker) -> bool {
        let is_reported = self.knows(Part::Backlogs)
            && self.processes.runs == Some(true)
            && !self.has_effective_pause()
            && !matches!(broker, Broker::Unreachable(_));
        self.is_backlog_live || is_reported
    }

    /// Whether the service has ever written or published an event.
    pub fn needs_relay(&self) -> bool {
        !self.processes.publishers.is_empty() || self.status.outbox.last > 0
    }

    /// The highest position that a relay has read, if the outbox is behind it.
    pub fn cursor_ahead(&self) -> Option<i64> {
        self.status.relays.iter().map(|relay| relay.high).max().filter(|high| *high > self.status.outbox.last)
    }

    /// Whether the count of pending events is complete.
    pub fn knows_pending(&self) -> bool {
        !self.is_relay_stopped() && self.knows(Part::AdoptedTables)
    }

    /// Whether the relay waits for a reset. Rows below its cursor then only seem to be published.
    pub fn is_relay_stopped(&self) -> bool {
        self.cursor_ahead().is_some() || self.incidents.iter().any(|row| row.incident.needs_reset())
    }

    /// Sums a count over all consumers.
    pub fn sum(&self, count: fn(&ConsumerStatus) -> u64) -> u64 {
        self.status.consumers.iter().map(count).sum()
    }

    /// The number of dead letters, of consumers and relays.
    pub fn dead_letters(&self) -> u64 {
        self.status.relay_dead + self.sum(|consumer| consumer.dead)
    }

    /// The number of stuck sagas.
    pub fn stuck_sagas(&self) -> u64 {
        self.status.sagas.iter().filter(|of| of.status == saga::Status::Stuck).map(|of| of.count).sum()
    }
}
