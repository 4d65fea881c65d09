//! Reports the loss of records that were published without a checkpoint, as those of an existing outbox table are.
//! Nothing can send them again, and only the process that published them can notice.

use super::LogInner;
use chrono::{DateTime, Utc};
use malote_core::TransportError;
use sqlx::Row;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The last record of an append. A log that has it has all earlier commits too.
#[derive(Clone, PartialEq)]
pub(super) struct Mark {
    pub(super) incarnation: String,
    pub(super) partition: i64,
    pub(super) end: i64,
    pub(super) at: DateTime<Utc>,
    /// They contain the event's id.
    pub(super) headers: Vec<u8>,
}

#[derive(Default)]
pub(super) struct LastAppend(Mutex<Option<Mark>>);

impl LastAppend {
    pub(super) fn mark(&self) -> MutexGuard<'_, Option<Mark>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl LogInner {
    /// Logs an error if the log has another incarnation than at the last append, and lacks its record.
    pub(super) async fn check_last_append(&self) -> Result<(), TransportError> {
        let Some(mark) = self.last_append.mark().clone() else { return Ok(()) };
        let query = self.database.sql.check_append.query().bind(&mark.incarnation).bind(mark.partition);
        let query = query.bind(mark.end).bind(&mark.headers).bind(mark.at);
        let read = |row: &sqlx::postgres::PgRow| Ok((row.try_get(0)?, row.try_get(1)?));
        let found: Option<(bool, Option<DateTime<Utc>>)> =
            self.database.query("checking the log", query, read).await?.pop();
        if let Some((is_kept, newest)) = found
            && self.last_append.mark().take_if(|last| *last == mark).is_some()
            && !is_kept
        {
            let since = newest.map_or("the log's last backup".into(), |time| time.to_rfc3339());
            tracing::error!(
                kind = malote_core::internal::Incident::LOG_REWOUND,
                "the log has lost acknowledged records, as after a restore or a failover. They are NOT sent again: mark the \
                 rows that were published since {since} as pending"
            );
        }
        Ok(())
    }
}
