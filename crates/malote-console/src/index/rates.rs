//! How many events there were, in whole minutes.

use super::{Index, IndexError};
use chrono::{DateTime, Utc};
use rusqlite::{Connection, Row, TransactionBehavior};
use std::collections::BTreeMap;

/// What one source published in one minute.
pub(crate) struct Rate {
    /// Since 1970.
    pub minute: i64,
    pub source: String,
    pub events: u64,
}

/// Adds the table of counts to an index that lacks it. A read-only index still tells its flows.
pub(super) fn add_tally(connection: &mut Connection) -> rusqlite::Result<()> {
    if connection.table_exists(None, "tally")? || connection.is_readonly("main")? {
        return Ok(());
    }
    let tx = connection.transaction_with_behavior(TransactionBehavior::Immediate)?;
    // another process may have added it meanwhile
    if !tx.table_exists(None, "tally")? {
        tx.execute_batch(include_str!("../../sql/tally.sql"))?;
    }
    tx.commit()
}

impl Index {
    /// Events by minute and source since a time.
    pub(crate) async fn rates(&self, since: DateTime<Utc>) -> Result<Vec<Rate>, IndexError> {
        self.run(false, move |connection| {
            let mut statement = connection.prepare_cached(include_str!("../../sql/rate.sql"))?;
            let rate = |row: &Row<'_>| {
                Ok(Rate { minute: row.get(0)?, source: row.get(1)?, events: row.get::<_, i64>(2)?.unsigned_abs() })
            };
            statement.query_map([since.timestamp_millis()], rate)?.collect()
        })
        .await
    }

    /// How many events each minute since a time had: minutes since 1970, and counts.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub async fn rate(&self, since: DateTime<Utc>) -> Result<Vec<(i64, u64)>, IndexError> {
        let mut minutes = BTreeMap::new();
        for rate in self.rates(since).await? {
            *minutes.entry(rate.minute).or_default() += rate.events;
        }
        Ok(minutes.into_iter().collect())
    }

    /// How many events each source and type had since a time.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub async fn types(&self, since: DateTime<Utc>) -> Result<Vec<(String, String, u64)>, IndexError> {
        self.run(false, move |connection| {
            let mut statement = connection.prepare_cached(include_str!("../../sql/types.sql"))?;
            let count = |row: &Row<'_>| Ok((row.get(0)?, row.get(1)?, row.get::<_, i64>(2)?.unsigned_abs()));
            statement.query_map([since.timestamp_millis()], count)?.collect()
        })
        .await
    }
}
