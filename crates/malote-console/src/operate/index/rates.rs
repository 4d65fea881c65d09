//! How many events there were.

use super::{Index, IndexError, sql};
use chrono::{DateTime, Utc};
use rusqlite::{Connection, Row, TransactionBehavior};
use std::collections::BTreeMap;

/// What one source published of one type in one minute.
pub(crate) struct Rate {
    /// Since 1970.
    pub minute: i64,
    pub source: String,
    pub kind: String,
    pub events: u64,
}

/// Adds the table of counts to an index that lacks it. A read-only index still tells its flows.
pub(super) fn add_tally(connection: &mut Connection) -> rusqlite::Result<()> {
    if connection.table_exists(None, "tally")? || connection.is_readonly("main")? {
        return Ok(());
    }
    let tx = connection.transaction_with_behavior(TransactionBehavior::Immediate)?;
    // another process may have added it meanwhile, which `table_exists` would not see: it reads the cached schema
    if !tx.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'tally'")?.exists([])? {
        tx.execute_batch(include_str!("../../../sql/schema/tally.sql"))?;
    }
    tx.commit()
}

impl Index {
    /// Events by minute, source and type since a time.
    pub(crate) async fn rates(&self, since: DateTime<Utc>) -> Result<Vec<Rate>, IndexError> {
        self.run(false, move |connection| {
            let mut statement = connection.prepare_cached(match connection.table_exists(None, "tally")? {
                true => sql::statement("rate"),
                false => sql::statement("rate_untallied"),
            })?;
            let rate = |row: &Row<'_>| {
                let (minute, source, kind, events): (_, _, _, i64) = row.try_into()?;
                Ok(Rate { minute, source, kind, events: events.unsigned_abs() })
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
        let mut types = BTreeMap::new();
        for rate in self.rates(since).await? {
            *types.entry((rate.source, rate.kind)).or_default() += rate.events;
        }
        Ok(types.into_iter().map(|((source, kind), events)| (source, kind, events)).collect())
    }
}
