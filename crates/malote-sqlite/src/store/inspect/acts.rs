//! Auditing for actions that run in the store's own transactions.

use super::super::{failed, lock::Locked};
use crate::sql;
use malote_core::{StoreError, cut_reason, inspect::AuditInfo};
use sqlx::{SqliteConnection, query};

/// Writes an audit entry in the action's transaction.
pub(in super::super) async fn note(
    tx: &mut SqliteConnection,
    act: &AuditInfo,
    name: &str,
    target: &str,
    outcome: &str,
) -> Result<(), StoreError> {
    let audit = query(sql::statement("insert_audit")).bind(&act.actor).bind(name).bind(target);
    let written = audit.bind(&act.reason).bind(cut_reason(outcome)).execute(tx).await;
    written.map(drop).map_err(failed(format!("writing the audit log: {name}")))
}

/// Commits an action, or rolls back a dry run.
pub(in super::super) async fn end(
    tx: Locked,
    dry: bool,
    then: impl FnOnce() + Send + 'static,
) -> Result<(), StoreError> {
    let doing = "committing an action";
    if dry { tx.rollback(doing).await } else { tx.commit(doing, then).await }
}
