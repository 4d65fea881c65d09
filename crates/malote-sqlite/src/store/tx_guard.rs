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
/// Open: any commit is refused.
const OPEN: u8 = 1;
/// Rolled back early.
const ENDED: u8 = 2;
/// Being committed.
const COMMITTING: u8 = 3;

/// The state of a connection's transaction, updated by its hooks in statement order.
#[derive(Clone, Default)]
pub(super) struct TxGuard(Arc<AtomicU8>);

impl TxGuard {
    /// Watches a new connection.
    pub(super) async fn install(self, connection: &mut SqliteConnection) -> Result<(), sqlx::Error> {
        let mut handle = connection.lock_handle().await?;
        let (commit_state, rollback_state) = (self.0.clone(), self.0);
        handle.set_commit_hook(move || matches!(commit_state.load(Ordering::SeqCst), NONE | COMMITTING));
        handle.set_rollback_hook(move || {
            let _ =
                rollback_state.fetch_update(Ordering::SeqCst, Ordering::SeqCst, |now| (now != NONE).then_some(ENDED));
        });
        Ok(())
    }

    /// A transaction has begun.
    pub(super) fn begun(&self) {
        self.0.store(OPEN, Ordering::SeqCst);
    }

    /// There is none any more.
    pub(super) fn clear(&self) {
        self.0.store(NONE, Ordering::SeqCst);
    }

    /// Fails when the transaction is not there any more.
    pub(super) fn check(&self, doing: &str) -> Result<(), StoreError> {
        if self.0.load(Ordering::SeqCst) == ENDED { Err(ended(doing)) } else { Ok(()) }
    }

    /// Allows the next commit, unless the transaction has ended.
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
