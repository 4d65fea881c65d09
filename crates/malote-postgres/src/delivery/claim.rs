//! Claims due lanes for retries, within the retry budget.
//!
//! A claim is one transaction of four short statements: refill the consumer's token bucket, which serialises its
//! claimers; lock the due lanes; claim their heads in a snapshot newer than the locks; compute the next due time.

use crate::{
    error::class_of_commit,
    sql::{
        Query,
        record::{Columns, texts},
    },
    store::{Inner, Session, TxTimeouts, micros},
};
use malote_core::{ClaimDue, Class, Due, Parked, internal::delivery::Takeover};
use sqlx::{PgConnection, Row, postgres::PgRow};
use std::time::{Duration, Instant};

/// How many lanes are scanned for one that needs no token, when the retry budget is empty.
const SCAN_LIMIT: i64 = 2_000;
/// The delay before a due lane that is in use is tried again.
pub(crate) const BUSY_LANE_DELAY: Duration = Duration::from_millis(100);
/// A claim locks the retry budget, so a process that freezes in it stops the retries of all others for this long.
const IDLE_TIMEOUT: Duration = Duration::from_secs(5);

impl Inner {
    pub(crate) async fn claim_due(&self, consumer: &str, ask: &ClaimDue) -> Result<Due, sqlx::Error> {
        let begun = Instant::now();
        let mut session = self.session().await?;
        let (overdue, next) = self.due(&mut session, consumer).await?;
        session.done().await?;
        if !overdue || ask.most == 0 {
            return Ok(Due { next: if overdue { Some(Duration::ZERO) } else { next }, ..Due::default() });
        }
        let mut tx = self.begin_claim().await?;
        let tokens = self.tokens(&mut tx, consumer, ask).await?;
        let ask = &Takeover::after_wait(ask, begun.elapsed());
        let lanes = self.lanes_due(&mut tx, consumer, ask, tokens).await?;
        let heads = self.claim_heads(&mut tx, consumer, ask, tokens, &lanes).await?;
        let (overdue, next) = self.due(&mut tx, consumer).await?;
        let full = heads.len() >= usize::try_from(ask.most).unwrap_or(usize::MAX);
        let next = if !overdue {
            next
        } else if full {
            Some(Duration::ZERO)
        } else {
            // the lane is in use, or the tokens are used up
            let token = Duration::try_from_secs_f64(1.0 / ask.budget.per_second).unwrap_or(Duration::from_secs(1));
            Some(token.clamp(Duration::from_millis(1), BUSY_LANE_DELAY.max(token.min(Duration::from_secs(1)))))
        };
        Self::claimed(tx, heads, next).await
    }

    /// Claims lanes whose head waits for a handler of one of `types`.
    pub(crate) async fn claim_unhandled(
        &self,
        consumer: &str,
        types: &[String],
        ask: &ClaimDue,
    ) -> Result<Due, sqlx::Error> {
        let lanes = self.sql.claim_unhandled_lanes.query().bind(consumer).bind(texts(types)).bind(i64::from(ask.most));
        self.claim_selected(consumer, lanes, ask).await
    }

    /// Claims the lanes that a query selects and locks.
    pub(crate) async fn claim_selected(
        &self,
        consumer: &str,
        lanes: Query,
        ask: &ClaimDue,
    ) -> Result<Due, sqlx::Error> {
        let mut tx = self.begin_claim().await?;
        let lanes = lanes.fetch_all(&mut *tx).await?;
        if lanes.is_empty() {
            tx.rollback().await?;
            return Ok(Due::default());
        }
        let tokens = self.tokens(&mut tx, consumer, ask).await?;
        let heads = self.claim_heads(&mut tx, consumer, ask, tokens, &lanes).await?;
        Self::claimed(tx, heads, None).await
    }

    async fn begin_claim(&self) -> Result<Session, sqlx::Error> {
        self.begin_within(TxTimeouts { idle: Some(IDLE_TIMEOUT), ..TxTimeouts::default() }).await
    }

    /// Commits a claim. If the outcome is unknown, the caller must release it.
    async fn claimed(tx: Session, heads: Vec<Parked>, next: Option<Duration>) -> Result<Due, sqlx::Error> {
        match tx.commit().await {
            Ok(()) => Ok(Due { heads, next, unheard: false }),
            Err(error) if heads.is_empty() || class_of_commit(&error) != Class::Unknown => Err(error),
            Err(_) => Ok(Due { heads, next: Some(Duration::ZERO), unheard: true }),
        }
    }

    /// Refills the retry budget, and returns its tokens.
    async fn tokens(&self, connection: &mut PgConnection, consumer: &str, ask: &ClaimDue) -> Result<f64, sqlx::Error> {
        let budget = self.sql.refill_retry_budget.query().bind(consumer);
        budget.bind(ask.budget.per_second).bind(ask.budget.burst).fetch_one(connection).await?.try_get("tokens")
    }

    /// Whether a lane is due, and how long until the next one is.
    async fn due(
        &self,
        connection: &mut PgConnection,
        consumer: &str,
    ) -> Result<(bool, Option<Duration>), sqlx::Error> {
        let row = self.sql.next_due_lane.query().bind(consumer).fetch_one(connection).await?;
        let next = row.try_get::<Option<i64>, _>("next")?;
        Ok((row.try_get("overdue")?, next.map(|next| Duration::from_micros(next.max(0).cast_unsigned()))))
    }

    /// Locks lanes that are due, and ends those that are empty.
    async fn lanes_due(
        &self,
        connection: &mut PgConnection,
        consumer: &str,
        ask: &ClaimDue,
        tokens: f64,
    ) -> Result<Vec<PgRow>, sqlx::Error> {
        let lanes = self.sql.claim_due_lanes.query().bind(consumer).bind(i64::from(ask.most)).bind(tokens >= 1.0);
        let lanes =
            lanes.bind(SCAN_LIMIT.max(i64::from(ask.most))).bind(ask.suspect).fetch_all(&mut *connection).await?;
        let mut empty = Vec::new();
        for row in &lanes {
            if row.try_get("empty")? {
                empty.push((row.try_get("topic")?, row.try_get("key")?));
            }
        }
        if !empty.is_empty() {
            self.end_empty(&mut *connection, consumer, empty).await?;
        }
        Ok(lanes)
    }

    /// Claims the heads of lanes that this transaction has locked.
    pub(crate) async fn claim_heads(
        &self,
        connection: &mut PgConnection,
        consumer: &str,
        ask: &ClaimDue,
        tokens: f64,
        lanes: &[PgRow],
    ) -> Result<Vec<Parked>, sqlx::Error> {
        if lanes.is_empty() {
            return Ok(Vec::new());
        }
        let (topics, keys) = columns(lanes)?;
        let query = self.sql.claim_heads.query().bind(consumer).bind(topics).bind(keys);
        // rounded down: a part of a token is none
        let query = query.bind(tokens.max(0.0).floor() as i64).bind(micros(ask.holds)).bind(ask.suspect);
        let rows = query.fetch_all(connection).await?;
        rows.iter().map(|row| parked(row, consumer, ask.holds)).collect()
    }
}

/// A claimed message.
pub(crate) fn parked(row: &PgRow, consumer: &str, holds: Duration) -> Result<Parked, sqlx::Error> {
    Parked::from_row(&Columns(row), consumer, holds).map_err(sqlx::Error::Decode)
}

/// The lanes of rows, as two columns.
pub(crate) fn columns(rows: &[PgRow]) -> Result<(Vec<String>, Vec<String>), sqlx::Error> {
    let column = |name: &str| rows.iter().map(|row| row.try_get(name)).collect::<Result<Vec<String>, _>>();
    Ok((column("topic")?, column("key")?))
}

pub(crate) fn count(attempts: u32) -> i32 {
    attempts.try_into().unwrap_or(i32::MAX)
}
