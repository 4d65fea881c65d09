//! Prevents writes from being committed after a transaction has ended early.
//!
//! SQLite rolls back the whole transaction on some errors (a full disk, `ON CONFLICT ROLLBACK`, `RAISE(ROLLBACK)`), and
//! a handler may execute `ROLLBACK` or `COMMIT`. Later statements would then autocommit regardless of the message's
//! outcome. A commit hook therefore allows only the store's own COMMIT of the original transaction.

use malote_core::{Class, StoreError};
use sqlx::SqliteConnection;
use std::sync::{
    Arc,
    atomic::{AtomicU8, Ordering},
};

/// SQLite's result code when the commit hook refuses.
pub(super) const REFUSED: i32 = 531;

/// No transaction of ours: nothing is refused.
const NONE: u8 = 0;
/// Open: whatever commits now is not us.
const OPEN: u8 = 1;
/// It is gone.
const ENDED: u8 = 2;
/// Being committed.
const COMMITTING: u8 = 3;

/// The state of a connection's transaction, updated by its hooks in statement order.
#[derive(Clone, Default)]
pub(super) struct TxGuard(Arc<AtomicU8>);

impl TxGuard {
    /// Watches a new connection.
    pub(super) async fn over(self, connection: &mut SqliteConnection) -> Result<(), sqlx::Error> {
        let mut handle = connection.lock_handle().await?;
        let (asked, told) = (self.0.clone(), self.0);
        handle.set_commit_hook(move || matches!(asked.load(Ordering::SeqCst), NONE | COMMITTING));
        handle.set_rollback_hook(move || {
            let _ = told.fetch_update(Ordering::SeqCst, Ordering::SeqCst, |now| (now != NONE).then_some(ENDED));
        });
        Ok(())
    }

    /// A transaction has begun.
    pub(super) fn begun(&self) {
        self.0.store(OPEN, Ordering::SeqCst);
    }

    /// There is none any more.
    pub(super) fn over_now(&self) {
        self.0.store(NONE, Ordering::SeqCst);
    }

    /// Fails when the transaction is not there any more.
    pub(super) fn check(&self, doing: &str) -> Result<(), StoreError> {
        if self.0.load(Ordering::SeqCst) == ENDED { Err(ended(doing)) } else { Ok(()) }
    }

    /// The next commit is ours, unless there is nothing left to commit.
    pub(super) fn committing(&self, doing: &str) -> Result<(), StoreError> {
        let ours = self.0.compare_exchange(OPEN, COMMITTING, Ordering::SeqCst, Ordering::SeqCst);
        if ours.is_ok() { Ok(()) } else { Err(ended(doing)) }
    }
}

/// The error for a transaction that ended early.
pub(super) fn ended(doing: &str) -> StoreError {
    let source = "the transaction was over already: an error that was swallowed, or a statement, had rolled it back \
                  as a whole. Nothing of it is kept";
    StoreError { doing: doing.to_owned(), class: Class::Final, source: source.into() }
}
