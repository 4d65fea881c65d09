//! Stores and prunes dead letters.

use super::{
    failed, inbox,
    record::{self, text},
    settle,
};
use crate::sql;
use malote_core::{DeadLetter, StoreError, inspect::Letter};
use serde_json::json;
use sqlx::{SqlSafeStr, SqliteConnection, query};

/// Stores a dead letter. With `hold`, it blocks its lane until an operator acts.
pub(super) async fn store_dead_letter(
    tx: &mut SqliteConnection,
    dead: &DeadLetter,
    hold: bool,
) -> Result<(), StoreError> {
    let doing = || format!("writing a dead letter for {:?}", dead.what);
    let by = dead.by.to_string();
    let (topic, key) = (text(&dead.topic), dead.key.as_deref().map(text));
    let consumer = dead.by.consumer().map(text);
    let known: Option<i64> = sqlx::query_scalar(sql::statement("find_dead_letter"))
        .bind(&by)
        .bind(&dead.what)
        .fetch_optional(&mut *tx)
        .await
        .map_err(failed(doing()))?;
    query(sql::statement("insert_dead_letter"))
        .bind(&by)
        .bind(&dead.what)
        .bind(dead.admission.map(|a| a.event_id.to_string()))
        .bind(dead.admission.map(|a| a.day.to_string()))
        .bind(&dead.kind)
        .bind(&topic)
        .bind(&key)
        .bind(dead.partition)
        .bind(dead.offset)
        .bind(dead.class.as_str())
        .bind(DeadLetter::reason(&dead.reason))
        .bind(dead.attempts)
        .bind(dead.history.to_json())
        .bind(&dead.correlation_id)
        .bind(&dead.trace)
        .bind(dead.history.entries().first().map(|entry| entry.at.timestamp_millis()))
        .bind(dead.record.key.as_deref())
        .bind(record::headers(&dead.record))
        .bind(dead.record.payload.as_deref())
        .bind(&consumer)
        .bind(hold)
        .execute(&mut *tx)
        .await
        .map_err(failed(doing()))?;
    let Some(consumer) = consumer else { return refuse(tx, dead).await };
    if let Some(key) = key {
        if known.is_none() {
            on_lane(tx, sql::statement("increment_lane_dead"), &consumer, &topic, &key).await?;
        }
        if hold {
            on_lane(tx, sql::statement("hold_lane"), &consumer, &topic, &key).await?;
        }
    }
    inbox::mark(tx, dead.by.consumer().unwrap_or_default(), dead.admission.as_slice(), inbox::DEAD).await
}

/// Marks the outbox row as refused.
async fn refuse(tx: &mut SqliteConnection, dead: &DeadLetter) -> Result<(), StoreError> {
    let Some(seq) = dead.offset else { return Ok(()) };
    let doing = || format!("rejecting outbox row {seq}");
    query(sql::statement("mark_refused")).bind(seq).execute(&mut *tx).await.map_err(failed(doing()))?;
    let letter = query(sql::statement("describe_refused"));
    let letter = letter.bind(seq).bind(dead.by.to_string()).bind(&dead.what).execute(tx).await;
    letter.map(drop).map_err(failed(doing()))
}

/// Keeps the place of a letter that had been redriven; see [`malote_core::Parked::redriven`].
pub(super) async fn keep_place(tx: &mut SqliteConnection, dead: &DeadLetter, place: i64) -> Result<(), StoreError> {
    let keep = query(sql::statement("save_letter_place")).bind(dead.by.to_string()).bind(&dead.what).bind(place);
    keep.execute(tx).await.map(drop).map_err(failed(format!("writing a dead letter for {:?}", dead.what)))
}

/// Reads a letter; none when there is none of that number.
async fn letter(connection: &mut SqliteConnection, id: i64) -> Result<Option<Letter>, StoreError> {
    let doing = || format!("reading dead letter {id}");
    let row = query(sql::statement("load_dead_letter")).bind(id).fetch_optional(connection).await;
    row.map_err(failed(doing()))?.map(|row| record::read(&row)).transpose().map_err(failed(doing()))
}

/// Deletes a dead letter and updates its lane.
async fn remove(tx: &mut SqliteConnection, letter: &Letter) -> Result<(), StoreError> {
    query(sql::statement("remove_dead"))
        .bind(letter.id)
        .execute(&mut *tx)
        .await
        .map_err(failed(format!("removing dead letter {}", letter.id)))?;
    let (Some(consumer), Some(key)) = (letter.dead.by.consumer().map(text), &letter.dead.key) else { return Ok(()) };
    let topic = &letter.dead.topic;
    on_lane(tx, sql::statement("decrement_lane_dead"), &consumer, topic, key).await?;
    settle::end_lanes(tx, &consumer, &json!([[topic, key]])).await
}

/// Discards a dead letter that does not hold its key.
async fn discard(tx: &mut SqliteConnection, letter: &Letter) -> Result<(), StoreError> {
    remove(tx, letter).await?;
    let Some(consumer) = letter.dead.by.consumer() else { return Ok(()) };
    inbox::mark(tx, consumer, letter.admission().as_slice(), inbox::DISCARDED).await
}

/// Discards expired dead letters, and returns their number.
pub(super) async fn prune(tx: &mut SqliteConnection, keep: i64, most: u32) -> Result<u64, StoreError> {
    let ids: Vec<i64> = sqlx::query_scalar(sql::statement("prune_dead"))
        .bind(keep)
        .bind(i64::from(most))
        .fetch_all(&mut *tx)
        .await
        .map_err(failed("listing old dead letters"))?;
    for id in &ids {
        if let Some(letter) = letter(tx, *id).await? {
            discard(tx, &letter).await?;
        }
    }
    Ok(ids.len() as u64)
}

async fn on_lane(
    tx: &mut SqliteConnection,
    statement: impl SqlSafeStr,
    consumer: &str,
    topic: &str,
    key: &str,
) -> Result<(), StoreError> {
    query(statement)
        .bind(consumer)
        .bind(topic)
        .bind(key)
        .execute(tx)
        .await
        .map_err(failed(format!("updating a lane of {consumer:?}")))?;
    Ok(())
}
