//! Queries that keep an idle process quiet on a database server.

use super::{
    Pause, SuspendedType,
    inspect::{FlowStatus, Status, TableRelay, UnhandledType},
};
use crate::{
    delivery::{Backlog, Fired, Schedule},
    finding::IncidentRow,
    port::InspectFuture,
    relay::{Window, anchor::Anchor, exchange::Row},
    routing::Routing,
};
use chrono::{DateTime, Utc};
use std::time::Duration;

/// Replaces frequent polls by combined queries and notifications.
pub trait Polls: Send + Sync {
    /// Finds the work of a service that handles `types`, including retries that are due within `horizon`.
    fn pending_work<'a>(
        &'a self,
        service: &'a str,
        types: &'a [String],
        horizon: Duration,
    ) -> InspectFuture<'a, (Schedule, PendingWork)>;
    /// Fires due messages: only those of this type, or all but those.
    fn fire_by_type<'a>(
        &'a self,
        until: DateTime<Utc>,
        most: u32,
        kind: &'a str,
        only: bool,
    ) -> InspectFuture<'a, Fired>;
    /// Reads the overview, with at most `max_incidents` incidents. Fails if any part cannot be read.
    fn overview(&self, max_incidents: u32) -> InspectFuture<'_, Overview>;
    /// Whether notifications currently reach [`Store::woken`](crate::Store::woken).
    fn is_listening(&self) -> bool;
    /// Takes the rows of all commits that have woken the relay since the last call, if they are the first rows of `window` and
    /// were inserted within `max_age`. Otherwise it discards them, and the relay must read.
    fn take_committed(&self, window: &Window, anchor: Anchor, max_age: Duration) -> Option<Vec<Row>>;
    /// Asks the writers of the outbox's next positions to notify the relay when they commit.
    fn request_notifications(&self) -> InspectFuture<'_, NotifyRange>;
}

/// Gives access to [`Polls`], which an embedded database does not need.
pub trait HasPolls {
    /// `None` if each task is to poll by itself.
    fn polls(&self) -> Option<&dyn Polls>;
}

/// Which background tasks have something to do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PendingWork {
    /// A parked message is due soon, is suspended, or waits for a handler that this process has.
    pub retries: bool,
    /// An operator's action on a saga is open.
    pub saga_actions: bool,
    /// The consumer has [`Restrictions`](super::Restrictions).
    pub pause: bool,
    /// The position of the outbox's highest row.
    pub outbox_top: Option<i64>,
    /// The service's [coordinator](crate::internal::routing::coordinator_name) has parked messages or restrictions.
    pub coordinator: bool,
    /// A hash of the service's stored saga documents.
    pub documents: i64,
}

/// The results of the [`Inspect`](crate::inspect::Inspect) queries behind a service's metrics.
#[derive(Debug)]
pub struct Overview {
    /// The status.
    pub status: Status,
    /// Parked messages without a handler.
    pub unhandled: Vec<UnhandledType>,
    /// Messages that circuit breakers have suspended.
    pub suspended: Vec<SuspendedType>,
    /// The settings under the prefixes of the relay's leader, `at-work:` and `silent:`.
    pub settings: Vec<(String, i64)>,
    /// The relays of adopted tables.
    pub table_relays: Vec<TableRelay>,
    /// The consumers' backlogs.
    pub backlogs: Vec<Backlog>,
    /// Overdue and late flows.
    pub flows: Vec<FlowStatus>,
    /// Declarations and traffic.
    pub routing: Routing,
    /// What commands and processes have found.
    pub stored_findings: Vec<crate::finding::StoredFinding>,
    /// Open incidents.
    pub incidents: Vec<IncidentRow>,
    /// Paused and throttled types.
    pub type_limits: Vec<crate::delivery::TypeLimit>,
    /// Paused consumers.
    pub pauses: Vec<Pause>,
    /// The results of identity checks.
    pub registrations: Vec<crate::identity::Registration>,
}

/// The outbox positions whose writers were asked to notify the relay. Empty if writers have taken them all already.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NotifyRange {
    /// The last position whose writer may have missed the request.
    pub after: i64,
    /// The last position of the range.
    pub until: i64,
}
