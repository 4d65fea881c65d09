//! Writes in a transaction that the caller has begun, for `Outbox::publish_in` and its siblings in crate `malote`.
//!
//! The connection is not the store's, so an error on it invalidates none of the store's connections.

use crate::{
    Postgres, Problem,
    sql::{Query, record},
};
use malote_core::{StoreError, internal::restore::Provenance, saga::Stored};
use sqlx::{AssertSqlSafe, PgConnection};
use uuid::Uuid;

#[doc(hidden)]
impl Postgres {
    /// Runs a statement of `OutboxSql`, and returns the number of rows that it affected.
    pub async fn execute_in(
        &self,
        tx: &mut PgConnection,
        doing: &str,
        sql: &str,
        params: &[String],
    ) -> Result<u64, StoreError> {
        let query = params.iter().fold(sqlx::query(AssertSqlSafe(sql.to_owned())), |query, param| query.bind(param));
        let done = self.unnamed_if_pooled(query).execute(tx).await;
        done.map(|done| done.rows_affected()).map_err(|error| Problem::from(error).while_doing(doing))
    }

    /// Returns `false` if the id is taken.
    pub async fn insert_saga_in(&self, tx: &mut PgConnection, instance: &Stored) -> Result<bool, StoreError> {
        Ok(self.insert_caused_saga_in(tx, instance, None).await?.is_some())
    }

    /// The same with the event that caused the start. Returns `None` if the id is taken.
    #[doc(hidden)]
    pub async fn insert_caused_saga_in(
        &self,
        tx: &mut PgConnection,
        instance: &Stored,
        cause: Option<Uuid>,
    ) -> Result<Option<Provenance>, StoreError> {
        let inserted = async {
            let row = self.unnamed_if_pooled(self.inner.new_saga(instance, cause)?).fetch_optional(tx).await?;
            row.as_ref().map(record::read).transpose()
        };
        inserted.await.map_err(|error| Problem::from(error).while_doing(format!("inserting saga {}", instance.id)))
    }

    /// Behind a pooler, a named statement would outlive the transaction on a shared connection.
    fn unnamed_if_pooled(&self, query: Query) -> Query {
        query.persistent(!self.inner.behind_pooler)
    }
}
