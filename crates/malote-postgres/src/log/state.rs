//! Reads the log's state for the diagnosis.

use super::{LogInner, admin::OVERDUE_SECONDS, retention::RetentionState};
use crate::sql::record;
use malote_core::{
    TransportError,
    inspect::Backlog,
    internal::{diagnosis::LogState, log::is_console_group},
};
use sqlx::Row;

impl LogInner {
    pub(super) async fn state(&self) -> Result<LogState, TransportError> {
        let (database, doing) = (&self.database, "reading the log's status");
        let RetentionState { is_closed, blocking, .. } = self.retention_state().await?;
        let tables = database.sql.status_tables.query().bind(OVERDUE_SECONDS);
        let expired_seconds = database.query_one(doing, tables, |row| row.try_get(1)).await?;
        let mut stopped = database.query(doing, database.sql.status_stopped.query(), record::read::<Backlog>).await?;
        stopped.retain(|backlog| !is_console_group(&backlog.consumer));
        Ok(LogState { is_closed, blocking, expired_seconds, stopped })
    }
}
