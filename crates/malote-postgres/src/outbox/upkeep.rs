//! Deletes published outbox rows in batches. See docs/design/postgres.md.

use crate::store::{Inner, micros};
use malote_core::{StoreError, relay::Cursor};
use sqlx::Row;
use std::sync::atomic::Ordering;

/// Positions per statement.
const BATCH: i64 = 1_000;
/// Statements per run: 50,000 rows a second at the default interval.
const MAX_BATCHES: usize = 500;

impl Inner {
    /// Runs a bounded amount of maintenance, and returns a summary.
    pub(crate) async fn upkeep(&self, cursor: &Cursor) -> Result<String, StoreError> {
        let removed = self.remove_published(cursor.floor()).await;
        let removed = removed.map_err(|error| self.failed("deleting published rows", error))?;
        Ok(if removed == 0 { String::new() } else { format!("removed {removed} rows") })
    }

    async fn remove_published(&self, floor: i64) -> Result<i64, sqlx::Error> {
        let mut removed = 0;
        for _ in 0..MAX_BATCHES {
            let after = self.pruned.outbox.load(Ordering::Relaxed);
            if after == floor {
                break;
            }
            let arguments = [after, floor, BATCH, micros(self.keep_outbox) as i64].map(|number| number.to_string());
            let batch = self.run_atomically("", &self.sql.remove_published, &arguments).await?;
            removed += batch.try_get::<i64, _>("rows")?;
            self.pruned.outbox.store(batch.try_get("last")?, Ordering::Relaxed);
            if !batch.try_get::<bool, _>("more")? {
                break;
            }
        }
        Ok(removed)
    }
}
