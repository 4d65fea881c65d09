//! Pauses: an operator stops a consumer, or one of its types, in all its processes, for example during a repair.

use super::executor::RowSink;
use crate::{
    delivery::{Limits, TypeLimit},
    port::{AuditInfo, Columns, FromRow, InspectFuture, Unreadable},
};
use chrono::{DateTime, Utc};
use serde::Serialize;

/// The pauses and limits of a store. All actions write an audit entry, and return whether they changed anything.
pub trait Pauses {
    /// Pauses a consumer.
    fn pause<'a>(&'a self, audit: &'a AuditInfo, consumer: &'a str, dry: bool) -> InspectFuture<'a, bool>;
    /// Resumes a paused consumer.
    fn resume<'a>(&'a self, audit: &'a AuditInfo, consumer: &'a str, dry: bool) -> InspectFuture<'a, bool>;
    /// Returns the paused consumers, by name.
    fn pauses(&self) -> InspectFuture<'_, Vec<Pause>>;
    /// Changes the pause or the limits of a type.
    fn change_type<'a>(
        &'a self,
        audit: &'a AuditInfo,
        consumer: &'a str,
        kind: &'a str,
        change: TypeChange,
        dry: bool,
    ) -> InspectFuture<'a, bool>;
    /// Returns the pauses and limits of types, by consumer and type.
    fn type_limits(&self) -> InspectFuture<'_, Vec<TypeLimit>>;
    /// Returns the types that a consumer has subscribed to or received, and those with limits.
    fn known_types<'a>(&'a self, consumer: &'a str) -> InspectFuture<'a, Vec<String>>;
    /// Returns what a consumer's processes poll for, in one query.
    fn restrictions<'a>(&'a self, consumer: &'a str) -> InspectFuture<'a, Restrictions>;
}

/// An operator's action on one type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TypeChange {
    /// Pauses it, or replaces its limits.
    Set(Limits),
    /// Ends its pause.
    Resume,
    /// Removes its limits.
    RemoveLimits,
}

/// Everything that an operator or a limit holds back in a consumer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Restrictions {
    /// Whether the whole consumer is paused.
    pub is_paused: bool,
    /// The pauses and limits of types. A type may occur twice.
    pub limits: Vec<(String, Limits)>,
    /// The types that have parked messages of the class [`Limited`](crate::Class::Limited).
    pub waiting: Vec<String>,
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

impl TypeChange {
    /// The name of the action.
    pub fn verb(self) -> &'static str {
        match self {
            Self::Set(Limits { paused: true, .. }) => "pause",
            Self::Resume => "resume",
            Self::Set(_) | Self::RemoveLimits => "limit",
        }
    }

    /// The type's state afterwards.
    pub fn done(self) -> String {
        match self {
            Self::Set(limits) => limits.to_string(),
            Self::Resume => "resumed".into(),
            Self::RemoveLimits => Limits::default().to_string(),
        }
    }
}

impl RowSink for Restrictions {
    fn accept(&mut self, row: &dyn Columns) -> Result<(), Unreadable> {
        match (row.get::<Option<String>>("type")?, Limits::from_row(row)?) {
            (None, _) => self.is_paused = true,
            (Some(kind), limits) if limits == Limits::default() => self.waiting.push(kind),
            (Some(kind), limits) => self.limits.push((kind, limits)),
        }
        Ok(())
    }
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
