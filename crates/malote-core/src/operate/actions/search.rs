//! What the console's index reads from a store.

use super::Operator;
use crate::{
    port::{Columns, FromRow, StoreError, Unreadable},
    store::{Query, inspect::AuditRow},
};
use chrono::{DateTime, Utc};
use uuid::Uuid;

/// A saga's state, with what decides whether an erasure applies to it.
pub struct SearchableSaga {
    /// Its ID.
    pub id: Uuid,
    /// Its state, as JSON.
    pub state: String,
    /// The business key, if it was started with one.
    pub key: Option<String>,
    /// When it started, by the database's clock.
    pub started_at: DateTime<Utc>,
    /// When it ended.
    pub ended_at: Option<DateTime<Utc>>,
}

impl FromRow for SearchableSaga {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let (started_at, ended_at) = (row.get("started_at")?, row.get("ended_at")?);
        Ok(Self { id: row.get("id")?, state: row.get("state")?, key: row.get("key")?, started_at, ended_at })
    }
}

struct SagaId(Uuid);

impl FromRow for SagaId {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        row.get("id").map(Self)
    }
}

impl Operator<'_> {
    /// Returns the audit entries of the erasures since a time, in any order.
    pub async fn erasures(self, since: DateTime<Utc>) -> Result<Vec<AuditRow>, StoreError> {
        self.fetch("reading the audit log", Query::new("list_erasures").bind(since)).await
    }

    /// Returns those of these sagas that exist.
    pub async fn searchable_sagas(self, ids: &[Uuid]) -> Result<Vec<SearchableSaga>, StoreError> {
        self.fetch("reading sagas", Query::new("list_searchable_sagas").bind(ids)).await
    }

    /// Returns those of these sagas that exist, or have left a tombstone.
    pub async fn known_sagas(self, ids: &[Uuid]) -> Result<Vec<Uuid>, StoreError> {
        let rows: Vec<SagaId> = self.fetch("reading sagas", Query::new("list_saga_origins").bind(ids)).await?;
        Ok(rows.into_iter().map(|SagaId(id)| id).collect())
    }
}
