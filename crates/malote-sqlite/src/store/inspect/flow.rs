//! Queries that trace the events of one flow.

use super::super::Sqlite;
use malote_core::{
    StoreError,
    inspect::{FailedAttemptsRow, HandledRow, PayloadRow, RequestRow, ScheduledRow},
};
use serde_json::json;
use sqlx::query;
use uuid::Uuid;

pub(super) async fn scheduled(store: &Sqlite, most: u32) -> Result<Vec<ScheduledRow>, StoreError> {
    let rows = query(include_str!("../../../sql/list_scheduled.sql")).bind(most);
    store.find("listing what is scheduled", rows).await
}

pub(super) async fn scheduled_of(store: &Sqlite, ids: &[Uuid]) -> Result<Vec<ScheduledRow>, StoreError> {
    let rows = query(include_str!("../../../sql/list_scheduled_by_id.sql")).bind(json!(ids).to_string());
    store.find("looking for timers", rows).await
}

pub(super) async fn scheduled_for(store: &Sqlite, keys: &[String], most: u32) -> Result<Vec<ScheduledRow>, StoreError> {
    let rows = query(include_str!("../../../sql/list_scheduled_by_key.sql")).bind(json!(keys).to_string()).bind(most);
    store.find("looking for deadlines", rows).await
}

pub(super) async fn handled(store: &Sqlite, events: &[Uuid]) -> Result<Vec<HandledRow>, StoreError> {
    let rows = query(include_str!("../../../sql/list_handled.sql")).bind(json!(events).to_string());
    store.find("asking what was handled", rows).await
}

pub(super) async fn requests(store: &Sqlite, key: &str) -> Result<Vec<RequestRow>, StoreError> {
    store.find("looking for a request", query(include_str!("../../../sql/list_requests.sql")).bind(key)).await
}

pub(super) async fn failed_attempts(store: &Sqlite, parked: &[String]) -> Result<Vec<FailedAttemptsRow>, StoreError> {
    let rows = query(include_str!("../../../sql/list_failed_attempts.sql")).bind(json!(parked).to_string());
    store.find("asking how attempts went", rows).await
}

pub(super) async fn recovered(store: &Sqlite, what: &[String]) -> Result<Vec<FailedAttemptsRow>, StoreError> {
    let rows = query(include_str!("../../../sql/list_recovered.sql")).bind(json!(what).to_string());
    store.find("asking how attempts went", rows).await
}

pub(super) async fn payloads(store: &Sqlite, positions: &[i64]) -> Result<Vec<PayloadRow>, StoreError> {
    let rows = query(include_str!("../../../sql/list_payloads.sql")).bind(json!(positions).to_string());
    store.find("reading what events say", rows).await
}
