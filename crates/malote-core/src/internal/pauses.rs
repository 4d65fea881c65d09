//! Pauses: an operator stops a consumer, or one of its types, in all its processes, for example during a repair.

use super::{
    Limits, TypeLimit,
    operator::{Executor, Operator, Query, RowSink},
};
use crate::{
    StoreError,
    inspect::{AuditInfo, InspectFuture},
    rows::{Columns, FromRow, Unreadable},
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

impl<S: Executor> Pauses for S {
    fn pause<'a>(&'a self, audit: &'a AuditInfo, consumer: &'a str, dry: bool) -> InspectFuture<'a, bool> {
        let query = Query::new("insert_pause").bind(consumer).bind(&audit.actor).bind(&audit.reason);
        Box::pin(apply(self, audit, query, TypeChange::Set(Limits::PAUSED), format!("consumer {consumer}"), dry))
    }

    fn resume<'a>(&'a self, audit: &'a AuditInfo, consumer: &'a str, dry: bool) -> InspectFuture<'a, bool> {
        let query = Query::new("remove_pause").bind(consumer);
        Box::pin(apply(self, audit, query, TypeChange::Resume, format!("consumer {consumer}"), dry))
    }

    fn pauses(&self) -> InspectFuture<'_, Vec<Pause>> {
        Box::pin(Operator::new(self).fetch("listing paused consumers", Query::new("list_pauses")))
    }

    fn change_type<'a>(
        &'a self,
        audit: &'a AuditInfo,
        consumer: &'a str,
        kind: &'a str,
        change: TypeChange,
        dry: bool,
    ) -> InspectFuture<'a, bool> {
        let row = |name: &'static str, paused: bool| Query::new(name).bind(consumer).bind(kind).bind(paused);
        let query = match change {
            TypeChange::Set(Limits { paused, rate, concurrency }) => {
                let (messages, period_ms) = rate.map(|rate| (rate.messages, rate.period_ms)).unzip();
                let query = row("save_type_limit", paused).bind(messages).bind(period_ms).bind(concurrency);
                query.bind(&audit.actor).bind(&audit.reason)
            }
            TypeChange::Resume => row("remove_type_limit", true),
            TypeChange::RemoveLimits => row("remove_type_limit", false),
        };
        Box::pin(apply(self, audit, query, change, format!("consumer {consumer}, type {kind}"), dry))
    }

    fn type_limits(&self) -> InspectFuture<'_, Vec<TypeLimit>> {
        Box::pin(Operator::new(self).fetch("listing the limits of types", Query::new("list_type_limits")))
    }

    fn known_types<'a>(&'a self, consumer: &'a str) -> InspectFuture<'a, Vec<String>> {
        let query = Query::new("list_known_types").bind(consumer);
        Box::pin(Operator::new(self).column("listing a consumer's types", "type", query))
    }

    fn restrictions<'a>(&'a self, consumer: &'a str) -> InspectFuture<'a, Restrictions> {
        Box::pin(async move {
            let (mut restrictions, query) = (Restrictions::default(), Query::new("list_restrictions").bind(consumer));
            self.run_query("reading pauses and limits", query, &mut restrictions).await?;
            Ok(restrictions)
        })
    }
}

async fn apply(
    store: &dyn Executor,
    audit: &AuditInfo,
    query: Query,
    change: TypeChange,
    target: String,
    dry: bool,
) -> Result<bool, StoreError> {
    let mut action = Operator::new(store).begin(audit, "changing a pause or a limit").await?;
    let changed = action.execute(query).await? > 0;
    action.note(change.verb(), &target, &if changed { change.done() } else { "no change".to_owned() });
    action.end(dry).await.map(|()| changed)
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
