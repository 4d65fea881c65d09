//! The audited transaction of an operator action.

use super::Operator;
use crate::{
    event::Envelope,
    port::{AuditInfo, Field, FromRow, StoreError, text},
    store::{
        Query,
        executor::{ColumnSink, Transaction},
    },
};
use serde_json::{Value, json};

/// A transaction that commits its changes together with their audit entries. Dropping it rolls it back.
pub struct Action {
    tx: Box<dyn Transaction>,
    audit: AuditInfo,
    entries: Vec<Value>,
}

impl Operator<'_> {
    /// Begins an action. Fails if the actor or the reason is empty.
    pub async fn begin(self, audit: &AuditInfo, doing: &str) -> Result<Action, StoreError> {
        audit.check(doing)?;
        Ok(Action { tx: self.0.begin_action(doing).await?, audit: audit.clone(), entries: Vec::new() })
    }

    /// Writes an audit entry in its own transaction.
    pub async fn note(self, audit: &AuditInfo, name: &str, target: &str, outcome: &str) -> Result<(), StoreError> {
        let mut action = self.begin(audit, "writing the audit log").await?;
        action.note(name, target, outcome);
        action.commit().await
    }
}

impl Action {
    /// Runs a statement, and returns the number of changed rows.
    pub async fn execute(&mut self, query: Query) -> Result<u64, StoreError> {
        self.tx.execute(query).await
    }

    /// Runs a statement, and decodes its rows.
    pub async fn fetch<T: FromRow + Send>(&mut self, query: Query) -> Result<Vec<T>, StoreError> {
        let mut rows: Vec<T> = Vec::new();
        self.tx.fetch(query, &mut rows).await?;
        Ok(rows)
    }

    /// Runs a statement, and returns one of its columns.
    pub async fn column<T: Field + Send>(&mut self, name: &'static str, query: Query) -> Result<Vec<T>, StoreError> {
        let mut column = ColumnSink::<T> { name, values: Vec::new() };
        self.tx.fetch(query, &mut column).await?;
        Ok(column.values)
    }

    /// Appends events to the outbox.
    pub async fn append(&mut self, events: &[Envelope]) -> Result<(), StoreError> {
        if events.is_empty() { Ok(()) } else { self.tx.append(events).await }
    }

    /// Adds an audit entry. The commit writes all of them in one statement.
    pub fn note(&mut self, name: &str, target: &str, outcome: &str) {
        self.entries.push(json!({ "act": text(name), "target": text(target), "outcome": text(outcome) }));
    }

    /// Writes the audit entries, and commits.
    pub async fn commit(self) -> Result<(), StoreError> {
        let Self { mut tx, audit, entries } = self;
        if !entries.is_empty() {
            let insert = Query::new("insert_audit_entries").bind(audit.actor).bind(audit.reason);
            tx.execute(insert.bind(Value::from(entries))).await?;
        }
        tx.end(true).await
    }

    /// Commits, or rolls back a dry run.
    pub async fn end(self, dry: bool) -> Result<(), StoreError> {
        if dry { self.tx.end(false).await } else { self.commit().await }
    }
}
