//! Pauses: an operator stops a consumer in all its processes, for example during a repair.

use crate::{
    inspect::{AuditInfo, InspectFuture},
    rows::{Columns, FromRow, Unreadable},
};
use chrono::{DateTime, Utc};
use serde::Serialize;

/// The paused consumers of a store. Both actions write an audit entry, and return whether they changed anything.
pub trait Pauses {
    /// Pauses a consumer.
    fn pause<'a>(&'a self, audit: &'a AuditInfo, consumer: &'a str, dry: bool) -> InspectFuture<'a, bool>;
    /// Resumes a paused consumer.
    fn resume<'a>(&'a self, audit: &'a AuditInfo, consumer: &'a str, dry: bool) -> InspectFuture<'a, bool>;
    /// Returns the paused consumers, by name.
    fn pauses(&self) -> InspectFuture<'_, Vec<Pause>>;
}

/// A paused consumer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Pause {
    /// Its name.
    pub consumer: String,
    /// When it was paused.
    pub at: DateTime<Utc>,
    /// Who paused it.
    pub actor: String,
    /// Why.
    pub reason: String,
}

impl FromRow for Pause {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            consumer: row.get("consumer")?,
            at: row.get("at")?,
            actor: row.get("actor")?,
            reason: row.get("reason")?,
        })
    }
}
