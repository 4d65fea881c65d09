//! Claims due lanes for retries, within the retry budget.
//!
//! The most overdue lane comes first, so a message that always fails cannot starve others. Retries take a token from a
//! bucket shared by all processes of the consumer; first attempts of queued messages are free. A claim holds at most
//! one crash suspect.

use super::{
    Sqlite, WriterKind, failed, record,
    relay::millis,
    timer::{remaining, still_ahead},
};
use crate::sql;
use malote_core::{Budget, ClaimDue, Due, Lane, Parked, StoreError, internal::delivery::Takeover};
use serde_json::{Value, json};
use sqlx::{Row, SqliteConnection, SqliteExecutor, sqlite::SqliteRow};
use std::{
    collections::HashMap,
    time::{Duration, Instant},
};

/// How many extra lanes are scanned for one that needs no token, when the retry budget is empty.
const EXTRA_CANDIDATES: u32 = 256;

const DOING: &str = "claiming unhandled messages";

/// A due lane, and whether its head needs a retry token or is a crash suspect.
struct Candidate {
    lane: Lane,
    retry: bool,
    suspect: bool,
}

pub(super) async fn claim_due(store: &Sqlite, consumer: &str, ask: &ClaimDue) -> Result<Due, StoreError> {
    let doing = || format!("claiming lanes of {consumer:?}");
    // most looks find nothing due, and need no lock for that
    let next = due(store, consumer).await?;
    if next.is_none_or(|wait| !wait.is_zero()) {
        return Ok(Due { next, ..Due::default() });
    }
    let begun = Instant::now();
    let mut tx = store.lock_unsynced(WriterKind::Task).await?;
    let ask = &Takeover::after_wait(ask, begun.elapsed());
    let candidates = candidates(&mut tx, consumer, ask.most).await?;
    let (heads, lacking) = claim_some(&mut tx, consumer, ask, candidates).await?;
    tx.commit(&doing(), || ()).await?;
    let mut next = due(store, consumer).await?;
    if let Some(lacking) = lacking.filter(|_| next.is_some_and(|wait| wait.is_zero())) {
        let wait = lacking / ask.budget.per_second.max(f64::MIN_POSITIVE);
        next = Some(Duration::try_from_secs_f64(wait).unwrap_or(ask.holds).max(Duration::from_millis(1)));
    }
    Ok(Due { heads, next, unheard: false })
}

/// Claims lanes whose head waits for a handler of one of `types`.
pub(super) async fn claim_unhandled(
    store: &Sqlite,
    consumer: &str,
    types: &[String],
    ask: &ClaimDue,
) -> Result<Due, StoreError> {
    // most looks find nothing, and need no lock for that
    let key = json!([consumer, types, ask.most]).to_string();
    let poll = unhandled(&store.0.readers, consumer, types, ask.most);
    if store.cached_if_empty(&store.0.poll_cache.unhandled, key, poll).await?.is_empty() {
        return Ok(Due::default());
    }
    let mut tx = store.lock_unsynced(WriterKind::Task).await?;
    let candidates = unhandled(&mut *tx, consumer, types, ask.most).await?;
    let (heads, _) = claim_some(&mut tx, consumer, ask, candidates).await?;
    tx.commit(DOING, || ()).await?;
    Ok(Due { heads, ..Due::default() })
}

/// Claims the lanes that a query selects.
pub(super) async fn claim_selected(
    store: &Sqlite,
    doing: &'static str,
    consumer: &str,
    lanes: record::Query<'_>,
    ask: &ClaimDue,
) -> Result<Due, StoreError> {
    let mut tx = store.lock_unsynced(WriterKind::Task).await?;
    let rows = lanes.fetch_all(&mut *tx).await.map_err(failed(doing))?;
    let candidates = rows.iter().map(candidate).collect::<Result<_, _>>().map_err(failed(doing))?;
    let (heads, _) = claim_some(&mut tx, consumer, ask, candidates).await?;
    tx.commit(doing, || ()).await?;
    Ok(Due { heads, ..Due::default() })
}

async fn unhandled(
    connection: impl SqliteExecutor<'_>,
    consumer: &str,
    types: &[String],
    most: u32,
) -> Result<Vec<Candidate>, StoreError> {
    let rows = sqlx::query(sql::statement("claim_unhandled_lanes"))
        .bind(record::text(consumer))
        .bind(json!(types).to_string())
        .bind(most)
        .fetch_all(connection)
        .await
        .map_err(failed(DOING))?;
    rows.iter().map(candidate).collect::<Result<_, _>>().map_err(failed(DOING))
}

/// Claims the candidates that the budget allows. Returns their heads, and the fraction of a token missing for more.
async fn claim_some(
    tx: &mut SqliteConnection,
    consumer: &str,
    ask: &ClaimDue,
    candidates: Vec<Candidate>,
) -> Result<(Vec<Parked>, Option<f64>), StoreError> {
    let tokens = tokens(tx, consumer, ask.budget).await?;
    let (mut lanes, mut spent, mut short) = (Vec::new(), 0.0, false);
    let mut suspect_may = ask.suspect;
    for Candidate { lane, retry, suspect } in candidates {
        if lanes.len() >= ask.most as usize {
            break;
        }
        if suspect && !suspect_may {
            continue;
        }
        if retry && tokens - spent < 1.0 {
            short = true;
            continue;
        }
        lanes.push(lane);
        spent += if retry { 1.0 } else { 0.0 };
        suspect_may &= !suspect;
    }
    let heads = claim(tx, consumer, &lanes, ask.holds).await?;
    sqlx::query(sql::statement("spend_retry_budget"))
        .bind(record::text(consumer))
        .bind(spent)
        .execute(tx)
        .await
        .map_err(failed(format!("spending the retry budget of {consumer:?}")))?;
    Ok((heads, short.then(|| (1.0 - (tokens - spent)).max(0.0))))
}

async fn due(store: &Sqlite, consumer: &str) -> Result<Option<Duration>, StoreError> {
    let query = async {
        let query = sqlx::query_scalar(sql::statement("next_due_lane")).bind(record::text(consumer));
        let next: Result<Option<i64>, _> = query.fetch_one(&store.0.readers).await;
        Ok(next.map_err(failed(format!("listing due lanes of {consumer:?}")))?.map(remaining))
    };
    store.cached(&store.0.poll_cache.lanes, consumer, still_ahead, query).await
}

async fn candidates(tx: &mut SqliteConnection, consumer: &str, most: u32) -> Result<Vec<Candidate>, StoreError> {
    let doing = || format!("listing due lanes of {consumer:?}");
    let rows = sqlx::query(sql::statement("claim_due_lanes"))
        .bind(record::text(consumer))
        .bind(i64::from(most.saturating_add(EXTRA_CANDIDATES)))
        .fetch_all(tx)
        .await
        .map_err(failed(doing()))?;
    rows.iter().map(candidate).collect::<Result<_, _>>().map_err(failed(doing()))
}

fn candidate(row: &SqliteRow) -> Result<Candidate, sqlx::Error> {
    let (attempts, begun): (u32, u32) = (row.try_get("attempts")?, row.try_get("begun")?);
    Ok(Candidate { lane: record::read(row)?, retry: attempts > 0, suspect: begun > 0 })
}

async fn tokens(tx: &mut SqliteConnection, consumer: &str, budget: Budget) -> Result<f64, StoreError> {
    sqlx::query_scalar(sql::statement("refill_retry_budget"))
        .bind(record::text(consumer))
        .bind(budget.per_second)
        .bind(budget.burst)
        .fetch_one(tx)
        .await
        .map_err(failed(format!("reading the retry budget of {consumer:?}")))
}

/// Claims lanes; returns their heads, in the order of the lanes.
async fn claim(
    tx: &mut SqliteConnection,
    consumer: &str,
    lanes: &[Lane],
    holds: Duration,
) -> Result<Vec<Parked>, StoreError> {
    let doing = || format!("claiming {} lanes of {consumer:?}", lanes.len());
    let named = lanes.iter().map(|lane| json!([lane.topic, lane.key]));
    sqlx::query(sql::statement("claim_lanes"))
        .bind(record::text(consumer))
        .bind(Value::from_iter(named).to_string())
        .bind(millis(holds))
        .execute(&mut *tx)
        .await
        .map_err(failed(doing()))?;
    let follows = lanes.iter().map(|lane| Follows { lane, most: 1, tried: true, begun: true });
    let mut heads = messages(tx, consumer, &follows.collect::<Vec<_>>(), holds).await?;
    Ok(lanes.iter().filter_map(|lane| heads.remove(lane)).flatten().collect())
}

/// Which messages may be claimed next in a lane.
pub(super) struct Follows<'l> {
    pub(super) lane: &'l Lane,
    /// The most messages.
    pub(super) most: u32,
    /// Whether the first one may have been tried before.
    pub(super) tried: bool,
    /// Whether a run of the first one may have begun and not ended.
    pub(super) begun: bool,
}

/// Claims the first messages of each lane, in order, and counts a run for each.
pub(super) async fn messages(
    tx: &mut SqliteConnection,
    consumer: &str,
    lanes: &[Follows<'_>],
    holds: Duration,
) -> Result<HashMap<Lane, Vec<Parked>>, StoreError> {
    let Some(most) = lanes.iter().map(|follows| follows.most).max().filter(|most| *most > 0) else {
        return Ok(HashMap::new());
    };
    let doing = || format!("reading messages of {} lanes of {consumer:?}", lanes.len());
    let asked = lanes
        .iter()
        .filter(|follows| follows.most > 0)
        .map(|follows| json!([follows.lane.topic, follows.lane.key, follows.most, follows.tried, follows.begun]));
    let rows = sqlx::query(sql::statement("claim_messages"))
        .bind(record::text(consumer))
        .bind(Value::from_iter(asked).to_string())
        .bind(most)
        .bind(Parked::BYTES / lanes.len() as i64)
        .fetch_all(tx)
        .await
        .map_err(failed(doing()))?;
    let mut taken: HashMap<Lane, Vec<Parked>> = HashMap::new();
    for row in &rows {
        let message = Parked::from_row(&record::Columns(row), consumer, holds).map_err(sqlx::Error::Decode);
        let message = message.map_err(failed(doing()))?;
        taken.entry(message.lane.clone()).or_default().push(message);
    }
    taken.values_mut().for_each(|messages| messages.sort_by_key(|message| message.n));
    Ok(taken)
}
