//! Records partition owners and unfinished runs, to identify messages that crash their process.
//!
//! These commits are not synced. They only need to survive a process crash; after a power cut, the worst case is one
//! extra attempt.

use super::{Sqlite, WriterKind, failed, record};
use crate::sql;
use malote_core::{ProcessId, StoreError};
use serde_json::json;
use sqlx::{Row, SqliteConnection, sqlite::SqliteRow};
use std::collections::{HashMap, HashSet};

pub(super) async fn take_custody(
    store: &Sqlite,
    consumer: &str,
    who: ProcessId,
    partitions: &[(String, i32)],
) -> Result<Vec<bool>, StoreError> {
    let doing = || format!("acquiring {} partitions for {consumer:?}", partitions.len());
    let which = json!(partitions).to_string();
    let mut tx = store.lock_unsynced(WriterKind::Task).await?;
    let left: Vec<(String, i32)> = sqlx::query_as(sql::statement("list_unreleased_custody"))
        .bind(record::text(consumer))
        .bind(who.0.to_string())
        .bind(&which)
        .fetch_all(&mut *tx)
        .await
        .map_err(failed(doing()))?;
    let left = HashSet::<_>::from_iter(left);
    sqlx::query(sql::statement("claim_custody"))
        .bind(record::text(consumer))
        .bind(who.0.to_string())
        .bind(&which)
        .execute(&mut *tx)
        .await
        .map_err(failed(doing()))?;
    tx.commit(&doing(), || ()).await?;
    Ok(partitions.iter().map(|partition| left.contains(partition)).collect())
}

pub(super) async fn give_back(store: &Sqlite, consumer: &str, who: ProcessId) -> Result<(), StoreError> {
    let doing = format!("releasing the partitions of {consumer:?}");
    let give_back = || {
        let give_back = sqlx::query(sql::statement("release_custody")).bind(record::text(consumer));
        give_back.bind(who.0.to_string())
    };
    store.write(WriterKind::Task, &doing, give_back).await.map(drop)
}

pub(super) async fn runs(store: &Sqlite, consumer: &str, what: &[String]) -> Result<Vec<u32>, StoreError> {
    let doing = || format!("reading handler runs of {} messages", what.len());
    let rows = sqlx::query(sql::statement("list_open_runs"))
        .bind(record::text(consumer))
        .bind(json!(what).to_string())
        .fetch_all(&store.0.readers)
        .await;
    counts(&rows.map_err(failed(doing()))?, what).map_err(failed(doing()))
}

pub(super) async fn runs_begin(store: &Sqlite, consumer: &str, what: &[String]) -> Result<Vec<u32>, StoreError> {
    let doing = || format!("recording handler runs of {} messages", what.len());
    let mut tx = store.lock_unsynced(WriterKind::Task).await?;
    let rows = sqlx::query(sql::statement("begin_runs"))
        .bind(record::text(consumer))
        .bind(json!(what).to_string())
        .fetch_all(&mut *tx)
        .await;
    let begun = counts(&rows.map_err(failed(doing()))?, what).map_err(failed(doing()))?;
    tx.commit(&doing(), || ()).await?;
    Ok(begun)
}

fn counts(rows: &[SqliteRow], what: &[String]) -> Result<Vec<u32>, sqlx::Error> {
    let begun = rows.iter().map(|row| Ok((row.try_get("what")?, row.try_get("begun")?)));
    let begun = begun.collect::<Result<HashMap<String, u32>, sqlx::Error>>()?;
    Ok(what.iter().map(|what| begun.get(what).copied().unwrap_or_default()).collect())
}

pub(super) async fn runs_ended(tx: &mut SqliteConnection, consumer: &str, what: &[String]) -> Result<(), StoreError> {
    sqlx::query(sql::statement("end_runs"))
        .bind(record::text(consumer))
        .bind(json!(what).to_string())
        .execute(tx)
        .await
        .map_err(failed(format!("clearing handler runs of {} messages", what.len())))?;
    Ok(())
}
