//! Routes: what a service consumes, and what it may emit in response.

use super::EventType;
use serde::{Deserialize, Serialize};

/// An event that a service consumes, and what it may emit in response.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Route {
    /// The event it reacts to.
    pub consumes: EventType,
    /// The kind of reaction.
    pub by: Reaction,
    /// What it may emit.
    #[serde(default)]
    pub emits: Vec<EventType>,
}

/// How a service reacts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Reaction {
    /// In its own database, in one transaction.
    Handler,
    /// By calling an external service.
    Effect,
    /// By advancing a saga.
    Saga,
}
