//! [`Session`]: one use of a pooled connection.

use super::{Checkout, Spares};
use crate::sql::Query;
use sqlx::{
    AssertSqlSafe, Connection, Executor, PgConnection, SqlSafeStr,
    postgres::{PgRow, PgTransactionManager},
};
use sqlx_core::transaction::TransactionManager;
use std::{
    ops::{Deref, DerefMut},
    sync::Arc,
    time::Instant,
};

/// A connection for single statements, or for one transaction. Dropped, it rolls back.
pub(crate) struct Session {
    checkout: Checkout,
    has_transaction: bool,
    spares: Option<Arc<Spares>>,
}

impl Session {
    pub(super) fn new(mut checkout: Checkout, spares: Option<Arc<Spares>>) -> Self {
        checkout.is_clean = false;
        Self { checkout, has_transaction: false, spares }
    }

    /// Begins a transaction with `statement`.
    pub(crate) async fn begin_transaction(&mut self, statement: String) -> Result<(), sqlx::Error> {
        let statement = AssertSqlSafe(statement).into_sql_str();
        self.has_transaction = true;
        // a `Tx` commits with its own statement, so the driver still counts that transaction on a spare
        match self.is_in_transaction() {
            true => self.execute(statement).await.map(drop),
            false => PgTransactionManager::begin(self, Some(statement)).await,
        }
    }

    /// The same on a connection whose last transaction the driver still counts. Returns the rows of `statements`.
    pub(crate) async fn begin_again(&mut self, statements: String) -> Result<Vec<PgRow>, sqlx::Error> {
        self.has_transaction = true;
        self.fetch_all(AssertSqlSafe(statements)).await
    }

    /// Marks the connection as used by a handler or a request.
    pub(crate) fn for_work(mut self) -> Self {
        self.checkout.last_work = Some(Instant::now());
        self
    }

    /// Runs a last query, and ends the session.
    pub(crate) async fn finish_with(mut self, query: Query) -> Result<Vec<PgRow>, sqlx::Error> {
        let rows = query.fetch_all(&mut *self).await?;
        self.done().await.map(|()| rows)
    }

    /// Ends the session, and commits its transaction if it has one.
    pub(crate) async fn done(self) -> Result<(), sqlx::Error> {
        if self.has_transaction {
            return self.commit().await;
        }
        self.release(false);
        Ok(())
    }

    pub(crate) async fn commit(mut self) -> Result<(), sqlx::Error> {
        PgTransactionManager::commit(&mut self).await.map(|()| self.release(false))
    }

    pub(crate) async fn rollback(mut self) -> Result<(), sqlx::Error> {
        PgTransactionManager::rollback(&mut self).await.map(|()| self.release(false))
    }

    /// Releases a connection without an open transaction. If it `is_awaited` by the next holder of a permit, it becomes a
    /// spare even in an exhausted pool.
    pub(crate) fn release(mut self, is_awaited: bool) {
        self.checkout.is_clean = true;
        if let Some(spares) = self.spares {
            spares.offer(self.checkout, is_awaited);
        }
    }
}

impl Deref for Session {
    type Target = PgConnection;
    fn deref(&self) -> &PgConnection {
        &self.checkout
    }
}

impl DerefMut for Session {
    fn deref_mut(&mut self) -> &mut PgConnection {
        &mut self.checkout
    }
}
