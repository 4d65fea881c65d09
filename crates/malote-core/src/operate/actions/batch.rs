//! What the batches of all actions share.

use super::{Action, Operator};
use crate::{
    event::Envelope,
    failure::Class,
    port::{AuditInfo, Columns, Field, FromRow, StoreError, Unreadable},
    store::Query,
};

/// The maximum number of rows in one transaction.
pub const BATCH: u32 = 1_000;

/// A range of a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Span {
    /// The position after which it begins.
    pub after: i64,
    /// The highest id. Fixed before an action, it excludes the rows that the action itself causes.
    pub upto: i64,
}

impl Span {
    /// The whole table.
    pub const ALL: Self = Self { after: 0, upto: i64::MAX };
}

/// The size of a selection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Extent {
    /// The number of rows.
    pub count: u64,
    /// The highest id, or 0.
    pub last: i64,
}

impl Extent {
    pub(super) const BY_ID: &'static str = "count(*) AS count, max(id) AS last";
    pub(super) const COUNT: &'static str = "count(*) AS count, 0 AS last";
}

impl FromRow for Extent {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { count: row.get("count")?, last: row.get::<Option<i64>>("last")?.unwrap_or(0) })
    }
}

/// An action's transaction, or its preview, which runs the same queries but neither locks nor writes.
pub(super) struct Batch<'s> {
    pub(super) operator: Operator<'s>,
    doing: &'static str,
    action: Option<Action>,
}

impl<'s> Operator<'s> {
    pub(super) async fn batch(
        self,
        audit: &AuditInfo,
        doing: &'static str,
        dry: bool,
    ) -> Result<Batch<'s>, StoreError> {
        let action = if dry { None } else { Some(self.begin(audit, doing).await?) };
        Ok(Batch { operator: self, doing, action })
    }

    pub(super) async fn extent(self, doing: &str, query: Query) -> Result<Extent, StoreError> {
        Ok(self.fetch::<Extent>(doing, query).await?.pop().unwrap_or_default())
    }
}

impl Batch<'_> {
    pub(super) async fn fetch<T: FromRow + Send>(&mut self, query: Query) -> Result<Vec<T>, StoreError> {
        match &mut self.action {
            Some(action) => action.fetch(query).await,
            None => self.operator.fetch(self.doing, query).await,
        }
    }

    pub(super) async fn column<T: Field + Send>(
        &mut self,
        name: &'static str,
        query: Query,
    ) -> Result<Vec<T>, StoreError> {
        match &mut self.action {
            Some(action) => action.column(name, query).await,
            None => self.operator.column(self.doing, name, query).await,
        }
    }

    pub(super) async fn execute(&mut self, query: Query) -> Result<(), StoreError> {
        let Some(action) = &mut self.action else { return Ok(()) };
        action.execute(query).await.map(drop)
    }

    pub(super) async fn append(&mut self, events: &[Envelope]) -> Result<(), StoreError> {
        let Some(action) = &mut self.action else { return Ok(()) };
        action.append(events).await
    }

    pub(super) fn note(&mut self, name: &str, target: &str, outcome: &str) {
        if let Some(action) = &mut self.action {
            action.note(name, target, outcome);
        }
    }

    pub(super) async fn commit(self) -> Result<(), StoreError> {
        let Some(action) = self.action else { return Ok(()) };
        action.commit().await
    }
}

/// How many more lock conflicts a transaction may have. Each has waited for its lock, so a retry needs no delay.
pub(super) struct Conflicts(pub(super) u32);

impl Conflicts {
    /// Returns `None` if the transaction should run again.
    pub(super) fn tolerate<T>(&mut self, result: Result<T, StoreError>) -> Result<Option<T>, StoreError> {
        match result {
            Err(error) if error.class == Class::Conflict && self.0 > 0 => {
                self.0 -= 1;
                Ok(None)
            }
            result => result.map(Some),
        }
    }
}
