//! The status queries.

use super::{
    super::{Sqlite, failed, migrate, record},
    saga,
};
use crate::sql;
use malote_core::{
    StoreError,
    inspect::{ConsumerStatus, OutboxStatus, RelayStatus, Status},
};
use sqlx::{Row, SqliteConnection, query};
use std::time::Duration;

/// Rows that are counted; of the outbox, the positions say about how many more there are.
pub(super) const COUNTED: i64 = Status::COUNTED.cast_signed();
const DOING: &str = "reading the status";

pub(super) async fn status(store: &Sqlite) -> Result<Status, StoreError> {
    let status = store.cached(&store.0.poll_cache.status, "", aged_status, query_status(store)).await?;
    // leases are renewed all the time
    Ok(Status { relays: relays(store).await?, wal_bytes: Some(store.wal_bytes().unwrap_or(0)), ..status })
}

/// Ages a cached status by `since`, given that nothing was written. Scheduled envelopes may have become due.
fn aged_status(mut status: Status, since: Duration) -> Option<Status> {
    let since = since.as_secs_f64();
    let consumers = status.consumers.iter_mut().filter_map(|consumer| consumer.oldest_parked_seconds.as_mut());
    let sagas = status.sagas.iter_mut().map(|of| &mut of.oldest_seconds);
    let versions = status.saga_versions.iter_mut().map(|of| &mut of.seen_seconds);
    let ages = status.outbox.oldest_seconds.iter_mut().chain(consumers).chain(sagas).chain(versions);
    ages.for_each(|age| *age += since);
    (status.scheduled == 0).then_some(status)
}

/// Without the relays and the size of the log.
async fn query_status(store: &Sqlite) -> Result<Status, StoreError> {
    let mut reader = store.reader(DOING).await?;
    let rest = query(sql::statement("status_counts")).bind(COUNTED + 1).fetch_one(&mut *reader).await;
    let rest = rest.map_err(failed(DOING))?;
    let count = |column| rest.try_get(column).map(i64::unsigned_abs).map_err(failed(DOING));
    Ok(Status {
        outbox: outbox(&mut reader).await.map_err(failed(DOING))?,
        relays: Vec::new(),
        consumers: consumers(&mut reader).await.map_err(failed(DOING))?,
        relay_dead: count("relay_dead")?,
        sagas: saga::counts(&mut reader).await.map_err(failed(DOING))?,
        saga_versions: saga::versions(&mut reader).await.map_err(failed(DOING))?,
        open_acts: count("open_acts")?,
        scheduled: count("scheduled")?,
        scheduled_late_seconds: rest.try_get::<Option<i64>, _>("late").map_err(failed(DOING))?.map(seconds),
        // SQLite does not expose its readers; a long one shows in the size of the log
        oldest_transaction: None,
        wal_bytes: None,
        tables: (version(&mut reader).await.map_err(failed(DOING))?, migrate::KNOWN),
    })
}

/// The version of malote's tables; 0 where there are none.
pub(super) async fn version(reader: &mut SqliteConnection) -> Result<i64, sqlx::Error> {
    sqlx::query_scalar(sql::statement("status_tables")).fetch_one(reader).await
}

async fn outbox(reader: &mut SqliteConnection) -> Result<OutboxStatus, sqlx::Error> {
    let row = query(sql::statement("status_outbox")).bind(COUNTED + 1).fetch_one(reader).await?;
    let counted: i64 = row.try_get("pending")?;
    let (last, high, gaps): (i64, i64, i64) = (row.try_get("last")?, row.try_get("high")?, row.try_get("gaps")?);
    let pending = if counted > COUNTED { (last - high + gaps).max(counted) } else { counted };
    let (kind, key): (Option<String>, Option<String>) = (row.try_get("type")?, row.try_get("key")?);
    Ok(OutboxStatus {
        pending: pending.unsigned_abs(),
        oldest_seconds: row.try_get::<Option<i64>, _>("age")?.map(seconds),
        last,
        gaps: gaps.unsigned_abs(),
        oldest: kind.zip(key),
    })
}

pub(super) async fn relays(store: &Sqlite) -> Result<Vec<RelayStatus>, StoreError> {
    let rows = query(sql::statement("status_relays")).fetch_all(&store.0.readers).await;
    let rows = rows.map_err(failed(DOING))?;
    let each = rows.iter().map(|row| {
        let incarnation: Option<String> = row.try_get("incarnation")?;
        let left: i64 = row.try_get("ms_left")?;
        Ok(RelayStatus {
            name: row.try_get("name")?,
            lease_seconds: incarnation.as_ref().filter(|_| left > 0).map(|_| seconds(left)),
            incarnation: incarnation.and_then(|id| id.parse().ok()),
            epoch: row.try_get("epoch")?,
            high: row.try_get("high")?,
            gaps: row.try_get::<i64, _>("gaps")?.unsigned_abs(),
        })
    });
    each.collect::<Result<_, sqlx::Error>>().map_err(failed(DOING))
}

async fn consumers(reader: &mut SqliteConnection) -> Result<Vec<ConsumerStatus>, sqlx::Error> {
    let rows = query(sql::statement("status_consumers")).bind(COUNTED + 1).fetch_all(reader).await?;
    rows.iter().map(record::read).collect()
}

fn seconds(millis: i64) -> f64 {
    millis.max(0) as f64 / 1000.0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_waits_is_older_later_and_what_is_scheduled_is_looked_up() {
        let consumers = vec![ConsumerStatus { oldest_parked_seconds: Some(3.0), ..ConsumerStatus::default() }];
        let status = Status { consumers, ..Status::default() };
        let later = aged_status(status.clone(), Duration::from_secs(2)).unwrap();
        assert_eq!(later.consumers[0].oldest_parked_seconds, Some(5.0));
        assert!(aged_status(Status { scheduled: 1, ..status }, Duration::ZERO).is_none());
    }
}
