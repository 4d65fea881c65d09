//! The store's side: its identity, and what processes and operators record about it.

use super::{ConsumerHistory, TransportIdentity};
use crate::{
    finding::Kind,
    port::{AuditInfo, Columns, Failovers, FromRow, InspectFuture, Unreadable},
};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use uuid::Uuid;

/// The identity tables of a store.
pub trait Identities: Failovers + Send + Sync {
    /// Returns an owned handle.
    fn identities(&self) -> Arc<dyn Identities>;
    /// Names the database, without credentials.
    fn location(&self) -> String;
    /// Reads the identity, and creates it at the first call. `None` if tables or privileges are missing.
    fn identity<'a>(&'a self, service: &'a str) -> InspectFuture<'a, Option<StoreIdentity>>;
    /// Records an incident if sagas of functions may have lost commits since the last call by any process. A witness has run
    /// through a synchronous failover.
    fn note_lineage(&self, _is_witness: bool) -> InspectFuture<'_, ()> {
        Box::pin(std::future::ready(Ok(())))
    }
    /// Stores or refreshes a registration.
    fn register<'a>(&'a self, registration: &'a Registration) -> InspectFuture<'a, ()>;
    /// Withdraws the registrations with this name and role. Processes that still run register again.
    fn deregister<'a>(&'a self, registration: &'a Registration) -> InspectFuture<'a, ()>;
    /// Stores a hold with the registration, or with `None` removes the holds on its transport that apply to it.
    fn set_hold<'a>(&'a self, registration: &'a Registration, hold: Option<&'a Hold>) -> InspectFuture<'a, ()>;
    /// Returns the registrations that were refreshed recently.
    fn registrations(&self) -> InspectFuture<'_, Vec<Registration>>;
    /// Returns the history of `name` and of every known consumer.
    fn consumer_histories<'a>(&'a self, name: &'a str) -> InspectFuture<'a, Vec<ConsumerHistory>>;
    /// Executes an action for a service, with an audit entry. Check [`IdentityAction::refusal`] first.
    fn change_identity<'a>(
        &'a self,
        audit: &'a AuditInfo,
        service: &'a str,
        action: &'a IdentityAction,
    ) -> InspectFuture<'a, ()>;
}

/// A store's identity, as one service reads it.
#[derive(Clone, Debug, Default)]
pub struct StoreIdentity {
    /// Stored, so a copy inherits it.
    pub id: i64,
    /// Derived from the running server or the file, so a copy has another.
    pub instance: i64,
    /// Whether its commits wait for a standby.
    pub is_synchronous: bool,
    /// The time in milliseconds of a recent takeover by this instance.
    pub takeover: Option<i64>,
    /// The names of the store's consumers.
    pub groups: Vec<String>,
    /// Whether running processes must register again: a new consumer waits to see them, or a replica has deregistered.
    pub is_probed: bool,
    /// Whether the service has consumed here, or an operator has accepted its name.
    pub is_known: bool,
    /// The consumer's first name, if it was renamed.
    pub original: Option<String>,
    /// The name under which this consumer continues.
    pub successor: Option<String>,
    /// The holds that apply to the service, on any transport.
    pub holds: Vec<Hold>,
}

/// The record of a confirmed conflict. It holds processes back on one transport until an operator decides.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Hold {
    /// The transport's ID; empty if it has none.
    pub transport: String,
    /// The other database.
    pub rival: String,
    /// Whether the two have the same store ID. The hold then applies to all services of the database.
    pub is_copy: bool,
}

impl FromRow for StoreIdentity {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let instance = Uuid::new_v5(&Uuid::NAMESPACE_OID, row.get::<String>("instance")?.as_bytes());
        Ok(Self {
            id: row.get("id")?,
            instance: instance.as_u64_pair().0.cast_signed(),
            is_synchronous: row.get("is_synchronous")?,
            takeover: row.get("takeover")?,
            groups: row.json("consumers")?,
            is_probed: row.get("is_probed")?,
            is_known: row.get("is_known")?,
            original: row.get("original")?,
            successor: row.get("successor")?,
            holds: row.json("holds")?,
        })
    }
}

/// The latest result of a service's identity check.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Registration {
    /// The service.
    pub name: String,
    /// False for a process that only publishes.
    pub consumes: bool,
    /// Its transport, if that has an identity.
    pub transport: Option<TransportIdentity>,
    /// What needs attention.
    pub problem: Option<Problem>,
}

/// A finding of a running process.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Problem {
    /// The name of its [`Kind`]. A later release may store others.
    pub kind: String,
    /// Names both sides.
    pub summary: String,
    /// The stopped consumer that a new name may continue.
    pub earlier: Option<String>,
}

impl Problem {
    /// Creates a problem without an earlier consumer.
    pub fn new(kind: Kind, summary: String) -> Self {
        Self { kind: kind.as_str().to_owned(), summary, earlier: None }
    }

    /// Whether it has this kind.
    pub fn is(&self, kind: Kind) -> bool {
        self.kind == kind.as_str()
    }
}

impl Registration {
    /// The ID of its transport; empty if that has none.
    pub fn transport_id(&self) -> &str {
        self.transport.as_ref().map_or("", |transport| &transport.id)
    }

    /// The values of the columns `transport_id`, `transport`, `problem`, `summary` and `earlier`.
    pub fn columns(&self) -> [Option<String>; 5] {
        let (id, transport) = self.transport.clone().map(|transport| (transport.id, transport.description)).unzip();
        let (kind, summary) = self.problem.clone().map(|problem| (problem.kind, problem.summary)).unzip();
        [id, transport, kind, summary, self.problem.as_ref().and_then(|problem| problem.earlier.clone())]
    }
}

impl FromRow for Registration {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let transport = row.text("transport_id")?.zip(row.text("transport")?);
        let (problem, earlier) = (row.text("problem")?.zip(row.text("summary")?), row.text("earlier")?);
        Ok(Self {
            name: row.get("service")?,
            consumes: row.get("consumes")?,
            transport: transport.map(|(id, description)| TransportIdentity { id, description }),
            problem: problem.map(|(kind, summary)| Problem { kind, summary, earlier }),
        })
    }
}

/// An operator's decision.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum IdentityAction {
    /// Makes this instance the active one.
    Takeover,
    /// Gives a copy its own store ID and checkpoint.
    Detach,
    /// Moves this earlier consumer's state to the service's name.
    Continue(String),
    /// Accepts the service's name as a new consumer.
    New,
}

impl IdentityAction {
    /// Its name in the audit log.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Takeover => "identity takeover",
            Self::Detach => "identity detach",
            Self::Continue(_) => "consumer rename",
            Self::New => "identity new",
        }
    }

    /// Its outcome in the audit log.
    pub fn outcome(&self) -> String {
        match self {
            Self::Takeover => "takeover requested".to_owned(),
            Self::Detach => "database detached from its original".to_owned(),
            Self::Continue(earlier) => format!("continues consumer {earlier}"),
            Self::New => "starts as a new consumer".to_owned(),
        }
    }
}
