//! The rows of lists.

use chrono::{DateTime, TimeDelta, Utc};
use malote::{
    StoreError,
    inspect::{Inspect, OutboxRow, ParkedRow},
};
use malote_core::{History, inspect::RetryLimits};
use serde::Serialize;
use std::collections::HashMap;

/// A row, and the service that it comes from.
#[derive(Serialize)]
pub struct ServiceRow<T> {
    pub service: String,
    #[serde(flatten)]
    pub row: T,
}

impl<T> ServiceRow<T> {
    pub fn all(service: String, rows: Vec<T>) -> impl Iterator<Item = Self> {
        rows.into_iter().map(move |row| Self { service: service.clone(), row })
    }
}

/// An outbox row, and whether the transport rejected it.
#[derive(Serialize)]
pub struct OutboxEntry {
    #[serde(flatten)]
    pub row: OutboxRow,
    pub refused: bool,
}

impl OutboxEntry {
    pub async fn read(store: &dyn Inspect, rows: Vec<OutboxRow>) -> Result<Vec<Self>, StoreError> {
        let positions: Vec<_> = rows.iter().map(|row| row.seq).collect();
        let refused = store.refused(&positions).await?;
        Ok(rows.into_iter().map(|row| Self { refused: refused.contains(&row.seq), row }).collect())
    }
}

/// A parked message, and what its attempts and its consumer's policy say.
#[derive(Serialize)]
pub struct ParkedEntry {
    #[serde(flatten)]
    pub row: ParkedRow,
    /// When it failed first, and why.
    pub first_at: Option<DateTime<Utc>>,
    pub first_error: Option<String>,
    /// How many attempts there are at most; none where no process has said so.
    pub most_attempts: Option<u32>,
    /// After this time there is no further attempt.
    pub given_up_at: Option<DateTime<Utc>>,
    /// How many messages of its key wait behind it; for people, who see no rows for these.
    #[serde(skip)]
    pub behind: u64,
}

impl ParkedEntry {
    /// Adds each message's first failure and its retry limits. Each row comes with the number queued behind it.
    pub async fn read(
        store: &dyn Inspect,
        rows: Vec<(ParkedRow, u64)>,
        limits: &RetryLimits,
    ) -> Result<Vec<Self>, StoreError> {
        let failed: Vec<_> = rows.iter().filter(|(row, _)| row.attempts > 0).map(|(row, _)| row.what.clone()).collect();
        let failed_attempts = store.failed_attempts(&failed).await?;
        let failed_attempts: HashMap<_, _> =
            failed_attempts.iter().map(|of| ((&*of.consumer, &*of.what), &of.history)).collect();
        let each = rows.into_iter().map(|(row, behind)| {
            let first = failed_attempts.get(&(&*row.consumer, &*row.what)).and_then(|history| first_failure(history));
            let limits = row.kind.as_deref().and_then(|kind| limits.limits(&row.consumer, kind));
            // no limit applies while it waits for a handler, its circuit breaker, or a pause or limit of its type
            let limits = limits.filter(|_| {
                row.attempts > 0 && !matches!(row.class.as_deref(), Some("unhandled" | "suspended" | "limited"))
            });
            let end =
                limits.and_then(|(_, within)| row.parked_at.checked_add_signed(TimeDelta::from_std(within).ok()?));
            Self {
                first_at: first.map(|(at, _)| at),
                first_error: first.map(|(_, why)| why.to_owned()),
                most_attempts: limits.map(|(limit, _)| limit),
                given_up_at: end,
                behind,
                row,
            }
        });
        Ok(each.collect())
    }
}

/// When and why it failed first.
pub fn first_failure(history: &History) -> Option<(DateTime<Utc>, &str)> {
    history.entries().iter().find(|entry| entry.attempt.is_some()).map(|entry| (entry.at, entry.why.as_str()))
}
