//! The lock timeout of a shared transaction. Its handlers did not ask for it, so none may act on the error: a handler that
//! catches it must not commit, and one that turns it into a rejection must not be believed.

use super::Tx;
use crate::{Problem, error::sqlstate};
use futures::future::BoxFuture;
use malote_core::{Class, StoreError};
use sqlx::{Connection, Executor, PgConnection, Postgres};
use std::time::{Duration, Instant};

/// The evidence of a timeout. Errors on the bare connection are invisible here, so their duration stands in for them.
#[derive(Default)]
pub(crate) struct LockLimit {
    pub(crate) wait: Option<Duration>,
    pub(crate) has_expired: bool,
    loan: Option<Loan>,
    /// Whether a loan since the last savepoint lasted long enough for a timeout.
    had_slow_loan: bool,
}

/// A use of the bare connection. It lasts until the next use of the transaction.
struct Loan {
    since: Instant,
    /// A nested transaction can roll the error back unnoticed.
    is_nested: bool,
}

impl LockLimit {
    pub(super) fn lend(&mut self, is_nested: bool) {
        self.loan = self.wait.map(|_| Loan { since: Instant::now(), is_nested });
    }

    pub(super) fn end_loan(&mut self, connection: &PgConnection) {
        (self.has_expired, self.had_slow_loan) =
            (self.may_have_expired(connection), self.had_slow_loan || self.slow_loan().is_some());
        self.loan = None;
    }

    pub(super) fn check(&self, connection: &PgConnection) -> Result<(), StoreError> {
        let expired = || Problem::Refused("it waited for a lock").while_doing("running a shared transaction");
        if self.may_have_expired(connection) { Err(StoreError { class: Class::Conflict, ..expired() }) } else { Ok(()) }
    }

    /// A statement has succeeded, so no earlier loan has aborted the transaction.
    pub(super) fn clear_suspicion(&mut self) {
        self.had_slow_loan = false;
    }

    /// A nested transaction that was dropped has left its rollback in the write buffer.
    fn may_have_expired(&self, connection: &PgConnection) -> bool {
        self.has_expired || self.slow_loan().is_some_and(|loan| loan.is_nested || connection.should_flush())
    }

    fn slow_loan(&self) -> Option<&Loan> {
        self.loan.as_ref().filter(|loan| self.wait.is_some_and(|wait| loan.since.elapsed() >= wait))
    }
}

impl Tx {
    /// Shadows sqlx's method of the connection, to notice nested transactions.
    #[doc(hidden)]
    pub fn begin(&mut self) -> BoxFuture<'_, Result<sqlx::Transaction<'_, Postgres>, sqlx::Error>> {
        let (connection, limit) = self.user_connection();
        limit.lend(true);
        Box::pin(connection.begin())
    }

    /// The same.
    #[doc(hidden)]
    pub fn transaction<'a, F, R, E>(&'a mut self, callback: F) -> impl Future<Output = Result<R, E>> + Send + 'a
    where
        F: for<'c> FnOnce(&'c mut sqlx::Transaction<'_, Postgres>) -> BoxFuture<'c, Result<R, E>> + Send + Sync + 'a,
        R: Send + 'a,
        E: From<sqlx::Error> + Send + 'a,
    {
        let (connection, limit) = self.user_connection();
        limit.lend(true);
        connection.transaction(callback)
    }

    /// Before a rollback to a savepoint: a slow loan that has aborted the transaction counts as a timeout.
    pub(super) async fn detect_lock_timeout(&mut self) {
        self.lock_limit.end_loan(&self.session);
        if self.lock_limit.had_slow_loan
            && let Err(error) = self.own_connection().execute("SELECT").await
        {
            self.lock_limit.has_expired |= matches!(sqlstate(&error).as_deref(), Some("25P02" | "55P03"));
        }
    }
}
