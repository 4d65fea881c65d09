//! Records the outcomes of retries in their own attempt's transaction, and advances their lanes.

use super::{
    claim::{self, Follows},
    dead_letters, failed, inbox, parking, record,
    relay::millis,
};
use crate::sql;
use malote_core::{Admission, Attempted, Attempts, History, Lane, Parked, RetryState, StoreError};
use serde_json::{Value, json};
use sqlx::{SqliteConnection, query, query_scalar};
use std::collections::HashMap;

pub(super) async fn settle(
    tx: &mut SqliteConnection,
    consumer: &str,
    lanes: &[Attempted<'_>],
) -> Result<Option<Vec<Vec<Parked>>>, StoreError> {
    if !are_held(tx, consumer, lanes).await? {
        return Ok(None);
    }
    let Attempts { done, again, dead, not_begun, go_on } = Attempts::of(lanes);
    let over: Vec<&Parked> = done.iter().copied().chain(dead.iter().map(|(_, message, ..)| *message)).collect();
    if !change(tx, &over, sql::statement("remove_parked")).await? || !postpone(tx, &again).await? {
        return Ok(None);
    }
    change(tx, &not_begun, sql::statement("uncount_runs")).await?;
    let admissions: Vec<Admission> = done.iter().filter_map(|message| message.admission).collect();
    inbox::mark(tx, consumer, &admissions, inbox::DONE).await?;
    keep_failed_attempts(tx, consumer, done.iter().map(|message| message.failed_attempts())).await?;
    record_redriven(tx, consumer, &done).await?;
    parking::pass(tx, consumer, done.iter().map(|message| &message.lane)).await?;
    for (_, message, letter, hold) in dead {
        let letter = message.letter(letter);
        dead_letters::store_dead_letter(tx, &letter, hold).await?;
        if let Some(place) = message.redriven() {
            dead_letters::keep_place(tx, &letter, place).await?;
        }
    }
    let mut next = follow(tx, consumer, &go_on).await?;
    let again = again.iter().map(|(head, failed)| json!([head.lane.topic, head.lane.key, millis(failed.wait)]));
    let go_on = go_on.iter().map(|lane| {
        let Parked { lane, holds, .. } = &lane.claimed[0];
        json!([lane.topic, lane.key, next.get(lane).map(|_| millis(*holds))])
    });
    wait(tx, consumer, again.chain(go_on).collect()).await?;
    let follows = |lane: &Attempted<'_>| next.remove(&lane.claimed[0].lane).unwrap_or_default();
    Ok(Some(lanes.iter().map(follows).collect()))
}

/// Stores the failure histories of messages that are no longer parked, by reference and key.
pub(super) async fn keep_failed_attempts<'m>(
    tx: &mut SqliteConnection,
    consumer: &str,
    messages: impl Iterator<Item = (&'m str, &'m str, &'m History)>,
) -> Result<(), StoreError> {
    let messages = messages.filter(|(.., history)| !history.is_empty());
    let rows: Vec<_> = messages.map(|(what, key, history)| json!([what, key, history.to_json()])).collect();
    if rows.is_empty() {
        return Ok(());
    }
    query(sql::statement("save_failed_attempts"))
        .bind(record::text(consumer))
        .bind(Value::from(rows).to_string())
        .execute(tx)
        .await
        .map_err(failed(format!("recording failed attempts of {consumer:?}")))?;
    Ok(())
}

/// Whether the claims on all these lanes are still held.
async fn are_held(tx: &mut SqliteConnection, consumer: &str, lanes: &[Attempted<'_>]) -> Result<bool, StoreError> {
    let heads = lanes.iter().map(|lane| &lane.claimed[0]);
    let claims = heads.map(|head| json!([head.lane.topic, head.lane.key, head.epoch]));
    let held: i64 = query_scalar(sql::statement("count_claimed_lanes"))
        .bind(record::text(consumer))
        .bind(Value::from_iter(claims).to_string())
        .fetch_one(tx)
        .await
        .map_err(failed(format!("reading {} lanes of {consumer:?}", lanes.len())))?;
    Ok(held == lanes.len() as i64)
}

/// Runs a statement on messages. Returns `false` if one no longer exists.
async fn change(tx: &mut SqliteConnection, messages: &[&Parked], statement: &'static str) -> Result<bool, StoreError> {
    if messages.is_empty() {
        return Ok(true);
    }
    let changed = query(statement)
        .bind(Value::from_iter(messages.iter().map(|message| message.n)).to_string())
        .execute(tx)
        .await
        .map_err(failed(format!("settling {} parked messages", messages.len())))?;
    Ok(changed.rows_affected() == messages.len() as u64)
}

/// Records which of the messages that `parking::pass` is about to count were redriven.
async fn record_redriven(tx: &mut SqliteConnection, consumer: &str, done: &[&Parked]) -> Result<(), StoreError> {
    let rows: Vec<Value> = done
        .iter()
        .filter_map(|message| message.redriven().map(|n| json!([message.lane.topic, message.lane.key, n])))
        .collect();
    if rows.is_empty() {
        return Ok(());
    }
    let update = query(sql::statement("record_redriven")).bind(record::text(consumer));
    let updated = update.bind(Value::from(rows).to_string()).execute(tx).await;
    updated.map(drop).map_err(failed(format!("counting redriven messages of {consumer:?}")))
}

/// Records the failures of heads. Returns `false` if one no longer exists.
async fn postpone(tx: &mut SqliteConnection, heads: &[(&Parked, &RetryState)]) -> Result<bool, StoreError> {
    if heads.is_empty() {
        return Ok(true);
    }
    let rows = heads.iter().map(|(head, failed)| {
        json!([head.n, failed.attempts, failed.class.as_str(), failed.error, failed.history.to_json()])
    });
    let kept = query(sql::statement("postpone_retries"))
        .bind(Value::from_iter(rows).to_string())
        .execute(tx)
        .await
        .map_err(failed(format!("postponing {} parked messages", heads.len())))?;
    Ok(kept.rows_affected() == heads.len() as u64)
}

/// Claims the queued messages that follow, under the same claim. A crash suspect may follow another suspect.
async fn follow(
    tx: &mut SqliteConnection,
    consumer: &str,
    lanes: &[&Attempted<'_>],
) -> Result<HashMap<Lane, Vec<Parked>>, StoreError> {
    let follows = lanes.iter().map(|lane| {
        let head = &lane.claimed[0];
        Follows { lane: &head.lane, most: lane.most, tried: false, begun: head.is_suspect() }
    });
    let holds = lanes.iter().map(|lane| lane.claimed[0].holds).min().unwrap_or_default();
    claim::messages(tx, consumer, &follows.collect::<Vec<_>>(), holds).await
}

/// Sets when lanes are due, and removes empty ones. Each is `[topic, key, milliseconds]`; with `null` it is due at once
/// if anything is parked.
pub(super) async fn wait(tx: &mut SqliteConnection, consumer: &str, lanes: Vec<Value>) -> Result<(), StoreError> {
    let lanes = Value::from(lanes);
    query(sql::statement("set_lanes_due"))
        .bind(record::text(consumer))
        .bind(lanes.to_string())
        .execute(&mut *tx)
        .await
        .map_err(failed(format!("scheduling lanes of {consumer:?}")))?;
    end_lanes(tx, consumer, &lanes).await
}

/// Removes lanes that are empty. Each is `[topic, key, …]`.
pub(super) async fn end_lanes(tx: &mut SqliteConnection, consumer: &str, lanes: &Value) -> Result<(), StoreError> {
    query(sql::statement("end_lanes"))
        .bind(record::text(consumer))
        .bind(lanes.to_string())
        .execute(tx)
        .await
        .map_err(failed(format!("closing lanes of {consumer:?}")))?;
    Ok(())
}
