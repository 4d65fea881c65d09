//! Auditing for actions that run in the store's own transactions.

use crate::{pool::Session, sql::record::text, store::Inner};
use malote_core::inspect::AuditInfo;
use sqlx::PgConnection;

impl Inner {
    /// Writes an audit entry in the action's transaction.
    pub(crate) async fn note(
        &self,
        connection: &mut PgConnection,
        act: &AuditInfo,
        name: &str,
        target: &str,
        outcome: &str,
    ) -> Result<(), sqlx::Error> {
        let query = self.sql.insert_audit.query().bind(text(&act.actor)).bind(name).bind(text(target));
        query.bind(text(&act.reason)).bind(text(outcome)).execute(connection).await.map(drop)
    }
}

/// Commits an action, or rolls back a dry run.
pub(crate) async fn end(tx: Session, dry: bool) -> Result<(), sqlx::Error> {
    if dry { tx.rollback().await } else { tx.commit().await }
}
