//! Runs statements whose locks others may wait for. Each reaches the server together with its commit, so a process that
//! freezes holds none of them.

use super::database::Database;
use crate::sql::{Query, Statement};
use futures::TryStreamExt;
use malote_core::TransportError;
use sqlx::{Executor, Row, postgres::PgRow};

impl Database {
    /// Runs a `SELECT` of a function that returns one row.
    pub(super) async fn call<T>(
        &self,
        doing: &str,
        statement: &Statement,
        bind: impl FnOnce(Query) -> Query + Send,
        read: impl Fn(&PgRow) -> Result<T, sqlx::Error> + Send + Sync,
    ) -> Result<T, TransportError> {
        if !self.server().needs_transaction() {
            return self.query_one(doing, bind(statement.query()), read).await;
        }
        // A message cannot have both parameters and a second statement. A cursor takes the parameters, and runs nothing
        // until it is fetched. The chained transaction is empty; sqlx needs one to end.
        let declare = bind(Statement::of("DECLARE call NO SCROLL CURSOR FOR {}", &[]).nest("{}", statement).query());
        let calling = async {
            let mut tx = self.begin().await?;
            declare.execute(&mut *tx).await?;
            let rows = tx.fetch_all("FETCH ALL FROM call; COMMIT AND CHAIN").await?;
            tx.commit().await?;
            read(rows.first().ok_or(sqlx::Error::RowNotFound)?)
        };
        self.run(doing, calling).await
    }

    /// Runs a `CALL` of a procedure that commits and then notifies, which cannot be done within a transaction.
    /// Also returns false if the procedure has left the notification to the caller.
    pub(super) async fn call_and_notify<T>(
        &self,
        doing: &str,
        query: Query,
        read: impl Fn(&PgRow) -> Result<T, sqlx::Error> + Send + Sync,
    ) -> Result<(T, bool), TransportError> {
        let calling = async {
            let mut session = self.server().sessions.acquire_for_background().await?;
            let mut rows = query.fetch(&mut *session);
            // The row proves the first commit. The server sends it before the second, which a full queue fails.
            let row = rows.try_next().await?.ok_or(sqlx::Error::RowNotFound)?;
            let notified = rows.try_collect::<Vec<PgRow>>().await;
            let is_committed: bool = row.try_get("is_committed")?;
            match notified {
                Ok(_) => session.done().await?,
                Err(error) if !is_committed => return Err(error),
                Err(error) => tracing::debug!("consumers will find the new records by polling: {error}"),
            }
            Ok((read(&row)?, is_committed))
        };
        self.run(doing, calling).await
    }

    /// Runs statements without parameters as one transaction. They may wait for locks, so they use the pool.
    pub(super) async fn execute(&self, statements: &Statement) -> Result<(), sqlx::Error> {
        let message = format!("SET TRANSACTION ISOLATION LEVEL READ COMMITTED; {}{{}}", self.server().message_prefix());
        let message = Statement::of(&message, &[]).nest("{}", statements);
        let mut session = self.server().sessions.acquire_for_background().await?;
        session.execute(message.text()).await?;
        session.done().await
    }
}

/// An SQL literal.
pub(super) fn array(numbers: impl Iterator<Item = Option<i64>>) -> String {
    let elements = Vec::from_iter(numbers.map(|number| number.map_or("NULL".into(), |number| number.to_string())));
    format!("'{{{}}}'", elements.join(","))
}
