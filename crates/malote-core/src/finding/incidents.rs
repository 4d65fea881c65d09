//! Incidents: losses and jumps that a process has noticed once, and that the store keeps until an operator resolves them.

use super::IncidentKind;
use crate::port::{AuditInfo, Columns, FromRow, InspectFuture, Unreadable};
use chrono::{DateTime, Utc};
use serde::Serialize;

/// The attribute of an event from an adopted table whose id is not a UUID, and whose time is that of its row. It lets
/// consumers notice [`IncidentKind::IdsReused`].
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
    /// The name of an [`IncidentKind`]. A later release may store others.
    pub kind: String,
    /// The service that noticed it.
    pub service: String,
    /// The topic, if it concerns one.
    pub topic: Option<String>,
    /// What happened, with its figures, and what the process did about it. Contains no key and no payload.
    pub detail: String,
}

impl Incident {
    /// An incident that concerns no single topic.
    pub fn new(kind: IncidentKind, service: &str, detail: String) -> Self {
        Self { kind: kind.as_str().to_owned(), service: service.to_owned(), topic: None, detail }
    }

    /// Names the topic that it concerns.
    #[must_use]
    pub fn on(self, topic: &str) -> Self {
        Self { topic: Some(topic.to_owned()), ..self }
    }

    /// Whether it has this kind.
    pub fn is(&self, kind: IncidentKind) -> bool {
        self.kind == kind.as_str()
    }

    /// Whether only `malote relay reset` may resolve it.
    pub fn needs_reset(&self) -> bool {
        self.is(IncidentKind::OutboxStopped)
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
