//! The transport's side: the claims of running processes.

use crate::port::{BoxFuture, TransportError};
use serde::Serialize;
use std::time::Duration;

/// Keeps claims. They expire by the real time, not by the clock that tests replace.
pub trait ClaimRegistry: Send + Sync {
    /// Reads the transport's own identity, if it has one.
    fn identity(&self) -> BoxFuture<'_, Result<Option<TransportIdentity>, TransportError>>;
    /// Updates the claim if it is live, and reads the claims on its store or consumer name. `groups` are the store's
    /// consumers, for a transport that finds claims by group.
    fn renew<'a>(
        &'a self,
        claim: &'a Claim,
        groups: &'a [String],
        lease: Duration,
    ) -> BoxFuture<'a, Result<Roster, TransportError>>;
    /// Stores a claim. A lease of zero withdraws it.
    fn announce<'a>(&'a self, claim: &'a Claim, lease: Duration) -> BoxFuture<'a, Result<(), TransportError>>;
    /// Whether a claim is part of a group membership. It then appears or changes only when the consumer joins.
    fn is_membership(&self) -> bool {
        false
    }
}

/// A process's statement of the database that it uses.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Claim {
    /// Random for each run of a service.
    pub id: i64,
    /// The service's name.
    pub service: String,
    /// Whether it claims that name as a consumer group. Unrelated databases may publish under one name.
    pub consumes: bool,
    /// The store's ID.
    pub store: i64,
    /// The store's instance.
    pub instance: i64,
    /// Decides between active instances. A failover and a takeover raise it.
    pub term: i64,
    /// False if the process is held back.
    pub is_active: bool,
    /// The database and the process's host, without credentials.
    pub database: String,
    /// In a roster, the longest time that may have passed since its last renewal.
    pub age: Duration,
}

/// The result of [`ClaimRegistry::renew`].
#[derive(Clone, Debug, Default)]
pub struct Roster {
    /// The live claims.
    pub claims: Vec<Claim>,
    /// The transport's own identity, if it has one.
    pub transport: Option<TransportIdentity>,
    /// Why other processes cannot see the claim.
    pub unchecked: Option<String>,
}

/// Identifies a log or a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct TransportIdentity {
    /// The same under every URL.
    pub id: String,
    /// Its kind and address, without credentials.
    pub description: String,
}
