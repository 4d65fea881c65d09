//! The inbox: which events a consumer has handled.

use super::{failed, record};
use crate::sql;
use malote_core::{
    Admission, Admitted, Envelope, StoreError,
    inbox::{Arrival, Arrivals, InboxRow, Sources},
};
use serde_json::{Value, json};
use sqlx::{Row as _, SqliteConnection, SqliteExecutor, SqlitePool, sqlite::SqliteRow};
use std::collections::HashSet;

pub(super) use malote_core::inbox::{DEAD, DISCARDED, DONE, PARKED};

/// Also returns whether all lanes are known to be free.
pub(super) async fn admit_events(
    tx: &mut SqliteConnection,
    consumer: &str,
    events: &[&Envelope],
) -> Result<(Vec<Admitted>, bool), StoreError> {
    let admitted = admit_arrivals(tx, consumer, &Arrivals::of(events)).await;
    admitted.map_err(failed(format!("admitting {} events to the inbox of {consumer:?}", events.len())))
}

async fn admit_arrivals(
    tx: &mut SqliteConnection,
    consumer: &str,
    arrivals: &Arrivals,
) -> Result<(Vec<Admitted>, bool), sqlx::Error> {
    let (new, free) = write(tx, consumer, &arrivals.rows()).await?;
    let (sources, _) = sources(&mut *tx, consumer, &arrivals.existing_rows(&new)).await?;
    let mut admitted = arrivals.classify(&new, &sources);
    let others = arrivals.others(&admitted);
    if !others.is_empty() {
        let own: Vec<InboxRow<'_>> = others.iter().map(|other| other.own).collect();
        let (new, _) = write(tx, consumer, &own).await?;
        others.iter().zip(new).for_each(|(other, new)| admitted[other.at].new = new);
        let first = to_json(others.iter().map(|other| (other.first, None)));
        sqlx::query(sql::statement("renew_inbox")).bind(consumer).bind(first).execute(tx).await?;
    }
    Ok((admitted, free))
}

/// Whether an event has come before, and whether all lanes are known to be free.
pub(super) async fn knows(
    connection: &mut SqliteConnection,
    consumer: &str,
    event: &Envelope,
) -> Result<(bool, bool), StoreError> {
    let arrival = Arrival::of(event);
    let sources = sources(connection, consumer, &arrival.places()).await;
    let (sources, free) = sources.map_err(failed(format!("checking the inbox of {consumer:?} for an event")))?;
    Ok((arrival.is_known(&sources), free))
}

/// Writes rows without a source.
pub(super) async fn admit(
    tx: &mut SqliteConnection,
    consumer: &str,
    events: &[Admission],
) -> Result<Vec<bool>, StoreError> {
    let rows: Vec<InboxRow<'_>> = events.iter().map(|row| (*row, None)).collect();
    let new = write(tx, consumer, &rows).await;
    let (new, _) = new.map_err(failed(format!("admitting {} events to the inbox of {consumer:?}", events.len())))?;
    Ok(new)
}

/// Inserts rows. Returns for each whether it is new, and whether all lanes are known to be free.
async fn write(
    tx: &mut SqliteConnection,
    consumer: &str,
    rows: &[InboxRow<'_>],
) -> Result<(Vec<bool>, bool), sqlx::Error> {
    if rows.is_empty() {
        return Ok((Vec::new(), false));
    }
    let admit = match rows {
        [(row, source)] => sqlx::query(sql::statement("admit_one_event"))
            .bind(consumer)
            .bind(row.event_id.to_string())
            .bind(row.day.to_string())
            .bind(*source),
        _ => sqlx::query(sql::statement("admit_events")).bind(consumer).bind(to_json(rows.iter().copied())),
    };
    let new = admit.fetch_all(tx).await?;
    let free = new.first().map_or(Ok(false), |row| row.try_get("free"))?;
    let mut new = new.iter().map(admission).collect::<Result<HashSet<_>, _>>()?;
    // removed when found: the second delivery of an event within one batch is not new
    Ok((rows.iter().map(|(row, _)| new.remove(row)).collect(), free))
}

/// Returns the sources of those rows that exist, and whether all lanes are known to be free.
pub(super) async fn sources(
    connection: impl SqliteExecutor<'_>,
    consumer: &str,
    rows: &[Admission],
) -> Result<(Sources, bool), sqlx::Error> {
    if rows.is_empty() {
        return Ok((Sources::new(), false));
    }
    let there = sqlx::query(sql::statement("find_in_inbox")).bind(consumer);
    let there = there.bind(to_json(rows.iter().map(|row| (*row, None)))).fetch_all(connection).await?;
    let free = there.first().map_or(Ok(false), |row| row.try_get("free"))?;
    let known = there.iter().filter_map(|row| Some((record::read::<Option<_>>(row).transpose()?, row)));
    let known = known.map(|(row_of, row)| Ok((row_of?, row.try_get("source")?))).collect::<Result<_, sqlx::Error>>()?;
    Ok((known, free))
}

/// Sets the state of inbox rows, skipping those that do not exist.
pub(super) async fn mark(
    tx: &mut SqliteConnection,
    consumer: &str,
    events: &[Admission],
    state: &str,
) -> Result<(), StoreError> {
    if events.is_empty() {
        return Ok(());
    }
    sqlx::query(sql::statement("mark_inbox"))
        .bind(consumer)
        .bind(to_json(events.iter().map(|row| (*row, None))))
        .bind(state)
        .execute(tx)
        .await
        .map_err(failed(format!("marking {} events in the inbox of {consumer:?}", events.len())))?;
    Ok(())
}

pub(super) async fn seen(readers: &SqlitePool, consumer: &str, events: &[Admission]) -> Result<Vec<bool>, StoreError> {
    let seen = sources(readers, consumer, events).await;
    let (seen, _) =
        seen.map_err(failed(format!("checking {} events against the inbox of {consumer:?}", events.len())))?;
    Ok(events.iter().map(|event| seen.contains_key(event)).collect())
}

fn admission(row: &SqliteRow) -> Result<Admission, sqlx::Error> {
    record::read::<Option<_>>(row)?.ok_or_else(|| sqlx::Error::Decode("an inbox row has no ID or no day".into()))
}

/// `[[event id, day, source], …]`.
fn to_json<'s>(rows: impl Iterator<Item = InboxRow<'s>>) -> String {
    Value::from_iter(rows.map(|(row, source)| json!([row.event_id, row.day.to_string(), source]))).to_string()
}
