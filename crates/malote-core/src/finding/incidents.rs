//! Incidents: losses and jumps that a process has noticed once, and that the store keeps until an operator resolves them.

use crate::port::{AuditInfo, Columns, FromRow, InspectFuture, Unreadable};
use chrono::{DateTime, Utc};
use serde::Serialize;

/// The attribute of an event from an adopted table whose id is not a UUID, and whose time is that of its row. It lets
/// consumers notice [`Incident::IDS_REUSED`].
pub const ROW_TIME: &str = "maloterowtime";

/// The incidents of a store.
pub trait Incidents {
    /// Stores an incident, unless an equal one is open.
    fn record_incident<'a>(&'a self, incident: &'a Incident) -> InspectFuture<'a, ()>;
    /// Returns up to `limit` open incidents, oldest first.
    fn incidents(&self, limit: u32) -> InspectFuture<'_, Vec<IncidentRow>>;
    /// Resolves these open incidents, with an audit entry for each. Returns how many there were.
    fn resolve_incidents<'a>(&'a self, audit: &'a AuditInfo, ids: &'a [i64], dry: bool) -> InspectFuture<'a, u64>;
}

/// A loss or a jump of positions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Incident {
    /// One of the constants of this type. A later release may store others.
    pub kind: String,
    /// The service that noticed it.
    pub service: String,
    /// The topic, if it concerns one.
    pub topic: Option<String>,
    /// What happened, with its figures, and what the process did about it. Contains no key and no payload.
    pub detail: String,
}

impl Incident {
    /// Records were removed from a topic before the consumer read them.
    pub const RECORDS_LOST: &str = "records-lost";
    /// A topic was deleted and created again, or truncated. Unread records may be lost.
    pub const TOPIC_RECREATED: &str = "topic-recreated";
    /// The consumer's database was behind its group, and the consumer reads the difference again.
    pub const CONSUMER_REWOUND: &str = "consumer-rewound";
    /// The database has lost commits, and the relay continues from an earlier position.
    pub const OUTBOX_REWOUND: &str = "outbox-rewound";
    /// The log has lost acknowledged records. The relay publishes them again, except from an adopted table.
    pub const LOG_REWOUND: &str = "log-rewound";
    /// The outbox's positions went back, and the relay publishes nothing until `malote relay reset`.
    pub const OUTBOX_STOPPED: &str = "outbox-stopped";
    /// New events of an adopted table had the ids of earlier ones, and were skipped as duplicates.
    pub const IDS_REUSED: &str = "ids-reused";
    /// A sidecar's application committed an admission, and answered with a failure. The event's effect may be missing.
    pub const FAILURE_COMMITTED: &str = "failure-committed";
    /// Events that a verification found missing have expired before another one confirmed their repair.
    pub const MISSING_EXPIRED: &str = "missing-expired";
    /// An earlier release has claimed a partition with an unfinished seek or rebuild. A trigger records it.
    pub const SEEK_IGNORED: &str = "seek-ignored";
    /// A saga has started with the ID of another one, which a restore has lost.
    pub const SAGA_ID_REUSED: &str = "saga-id-reused";
    /// A saga needs an operator to catch up with what it had done before a restore.
    pub const SAGA_REWOUND: &str = "saga-rewound";
    /// A participant has executed a command that an operator or another service had settled.
    pub const LATE_SUCCESS: &str = "late-success";

    /// Whether only `malote relay reset` may resolve it.
    pub fn needs_reset(&self) -> bool {
        self.kind == Self::OUTBOX_STOPPED
    }
}

/// An open incident.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct IncidentRow {
    /// Its number in its store.
    pub id: i64,
    /// When it was noticed.
    pub at: DateTime<Utc>,
    /// What happened.
    #[serde(flatten)]
    pub incident: Incident,
}

impl IncidentRow {
    /// The target of its audit entry.
    pub fn target(&self) -> String {
        format!("incident {} ({})", self.id, self.incident.kind)
    }
}

impl FromRow for IncidentRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let incident = Incident {
            kind: row.get("kind")?,
            service: row.get("service")?,
            topic: row.get("topic")?,
            detail: row.get("detail")?,
        };
        Ok(Self { id: row.get("id")?, at: row.get("at")?, incident })
    }
}
