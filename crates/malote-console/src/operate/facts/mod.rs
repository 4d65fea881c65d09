//! The raw facts about a flow: its events, and its rows in the services' databases.

mod argument;
mod gather;
mod names;
mod operations;
#[doc(hidden)]
pub mod private;
mod processes;
mod skipped;
mod source;

#[doc(hidden)]
pub use argument::saga_argument;
pub(crate) use gather::MAX_ROWS;
#[doc(hidden)]
pub use gather::look_up;
pub use gather::{FlowLookup, find, gather, read_payloads, read_reasons};
pub use names::{MIN_ID_DIGITS, id_range};
pub(crate) use operations::{Operation, operations};
pub use processes::{Processes, Publisher};
pub(crate) use source::{INDEX_DELAY, last_published};

// its former name; see malote-core's `former_names.rs`
#[deprecated]
#[doc(hidden)]
pub use self::FlowLookup as Asked;

use crate::operate::{documents::FlowSaga, text::age};
use chrono::{DateTime, Utc};
use malote::{
    inspect::{
        AuditRow, Backlog, DeadRow, FailedAttemptsRow, FlowRow, HandledRow, Inspect, ParkedRow, RequestRow,
        ScheduledRow,
    },
    saga::{LogRow, Outline, Stored},
    topology::Topology,
};
use malote_core::{
    BoxFuture,
    internal::{LaneKey, document::Upcoming},
};
use std::{collections::HashMap, sync::Arc};
use tokio::sync::OnceCell;
use uuid::Uuid;

/// An event.
#[derive(Clone, Debug)]
pub struct Event {
    /// Its id.
    pub id: Uuid,
    /// Who published it.
    pub source: String,
    /// Its type.
    pub kind: String,
    /// Its topic.
    pub topic: String,
    /// Partition and offset, where they are known.
    pub place: Option<(i32, i64)>,
    /// Its ordering key.
    pub key: String,
    /// When it was written.
    pub at: DateTime<Utc>,
    /// The conversation it belongs to.
    pub correlation: Option<String>,
    /// The event that led to it.
    pub causation: Option<Uuid>,
    /// The trace in which it was written (`traceparent`).
    pub trace: Option<String>,
    /// The saga it belongs to.
    pub saga: Option<Uuid>,
    /// Its position in its service's outbox.
    pub sequence: Option<i64>,
    /// Whether it has left its service.
    pub published: bool,
    /// Its payload; only after [`read_payloads`].
    pub payload: Option<String>,
    /// Why something was refused, where it says so in a field `reason`; see [`read_reasons`].
    pub reason: Option<String>,
}

impl Event {
    /// The saga's id as text.
    pub fn saga_text(&self) -> Option<String> {
        self.saga.map(|saga| saga.to_string())
    }
}

/// A saga as its service has it.
#[derive(Clone, Debug)]
pub struct SagaFacts {
    /// The instance, without its state.
    pub saga: Stored,
    /// Its history.
    pub log: Vec<LogRow>,
    /// Its definition, where a process has told it.
    pub outline: Option<Outline>,
}

/// What one service's database says.
#[derive(Clone, Debug, Default)]
pub struct ServiceFacts {
    /// The service's name.
    pub name: String,
    /// The error, if a query failed.
    pub silent: Option<String>,
    /// Whether its inbox could be asked.
    pub has_inbox: bool,
    /// Whether a process of it runs.
    pub is_running: Option<bool>,
    /// Whether a process publishes its events.
    pub is_published: bool,
    /// The process that publishes its events, or did so last.
    pub process: Option<String>,
    /// Its consumers' backlogs.
    pub backlogs: Vec<Backlog>,
    /// What its consumers did with the events.
    pub handled: Vec<HandledRow>,
    /// Messages that failed, and those that wait behind them, lane by lane in their order.
    pub parked: Vec<ParkedRow>,
    /// The failed attempts at parked messages, and at those that were handled later.
    pub failed_attempts: Vec<FailedAttemptsRow>,
    /// Messages that were given up.
    pub dead: Vec<DeadRow>,
    /// Messages that are not due yet.
    pub scheduled: Vec<ScheduledRow>,
    /// Sagas that it coordinates.
    pub sagas: Vec<SagaFacts>,
    /// Requests that began the flow, where it was asked for by their key.
    pub requests: Vec<RequestRow>,
    /// Acts of people.
    pub audit: Vec<AuditRow>,
}

/// All that is known about one id.
#[derive(Clone, Debug)]
pub struct Facts {
    /// The id, key or saga, whole.
    pub name: String,
    /// When it was asked.
    pub now: DateTime<Utc>,
    /// The events of the flow, in the order of their times.
    pub events: Vec<Event>,
    /// What each service says.
    pub services: Vec<ServiceFacts>,
    /// Who consumes and emits what.
    pub flow: Topology,
    /// Whether there is an index; without one only what the outboxes keep is known.
    pub indexed: bool,
}

/// What a lookup finds out beside its [`Facts`], which cannot get more fields.
#[doc(hidden)]
#[derive(Clone, Debug, Default)]
pub struct Context {
    /// The flows with these keys that a service still expects to end, the earliest deadline first.
    pub open_flows: Vec<FlowRow>,
    /// The services whose open flows could not be read.
    pub open_flows_unknown: Vec<String>,
    /// The flow's sagas, with what they wait for.
    pub sagas: Vec<FlowSaga>,
    /// By consumer and operation ID: whether a command without a reply was executed, or else skipped.
    pub executed: HashMap<(String, String), bool>,
    /// By saga and step: the steps to come of those sagas whose documents could be read.
    pub upcoming: HashMap<(Uuid, String), Upcoming>,
    /// The paused consumers.
    pub paused: Vec<String>,
    /// Whether an index was read, which the next two fields describe.
    pub has_index: bool,
    /// When the newest event of the index was written.
    pub newest_indexed: Option<DateTime<Utc>>,
    /// Whether an outbox has published events that the index lacks.
    pub is_index_stale: bool,
    /// Details that could not be read.
    pub notes: Vec<String>,
}

impl Context {
    /// Whether a step that a saga has not reached is known to be left out.
    pub fn is_left_out(&self, saga: Uuid, step: &str) -> bool {
        self.upcoming.get(&(saga, step.to_owned())).is_some_and(|step| step.runs == Some(false))
    }
}

/// Describes how far an index reaches, given the time of its newest event.
#[doc(hidden)]
pub fn index_age(newest: Option<DateTime<Utc>>, now: DateTime<Utc>) -> String {
    match newest {
        Some(at) => format!("the event index ends {} ago", age((now - at).as_seconds_f64())),
        None => "the event index is empty".into(),
    }
}

/// The name of the flow whose messages wait in a lane: its key, or its saga's id where sagas share a key.
pub(crate) fn flow_of_lane(key: &str) -> &str {
    LaneKey::subject(key)
}

/// Opens a service's database, or says why it cannot be opened.
pub type Opening = Box<dyn Fn() -> BoxFuture<'static, Result<Arc<dyn Inspect>, String>> + Send + Sync>;

/// A service whose database can be asked. It is opened when it is asked first, and again where that failed.
pub struct Service {
    /// Its name.
    pub name: String,
    open: Opening,
    store: OnceCell<Arc<dyn Inspect>>,
}

impl Service {
    /// A service that is not opened yet.
    pub fn new(name: impl Into<String>, open: Opening) -> Self {
        Self { name: name.into(), open, store: OnceCell::new() }
    }

    /// Its database.
    ///
    /// # Errors
    /// Why it cannot be opened, for people.
    pub async fn store(&self) -> Result<&dyn Inspect, String> {
        self.store.get_or_try_init(|| (self.open)()).await.map(|store| &**store)
    }

    /// Its database, for a background task.
    pub(crate) async fn shared_store(&self) -> Result<Arc<dyn Inspect>, String> {
        self.store.get_or_try_init(|| (self.open)()).await.cloned()
    }
}
