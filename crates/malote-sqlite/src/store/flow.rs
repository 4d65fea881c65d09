//! Tracks expected flows: events insert and delete their rows.

use super::{Sqlite, failed, record, relay::millis};
use crate::sql;
use malote_core::{FlowChanges, FlowKey, StoreError};
use serde_json::{Value, json};
use sqlx::{AssertSqlSafe, SqliteConnection, query};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Records the flows that scheduled events begin and end when they reach the outbox; takes their ids, types and keys.
pub(super) async fn note_flows(
    store: &Sqlite,
    tx: &mut SqliteConnection,
    events: &[(Uuid, String, String)],
) -> Result<(), StoreError> {
    let changes = store.0.expectations.changes(events.iter().map(|(id, kind, key)| (*id, &**kind, &**key)));
    end(tx, &changes.ended, &[]).await?;
    let Some(rows) = begun_rows(&changes) else { return Ok(()) };
    let written = query(sql::statement("begin_flows")).bind(rows).execute(tx).await;
    written.map(drop).map_err(failed("recording started flows"))
}

/// The rows of flows that begin, if any do, for [`BEGIN`].
pub(super) fn begun_rows(FlowChanges { begun, .. }: &FlowChanges) -> Option<String> {
    let rows = begun.iter().map(|(flow, (event, within))| {
        json!({
            "consumer": record::text(&flow.consumer),
            "type": record::text(&flow.begins),
            "key": record::text(&flow.key),
            "event_id": event,
            "within": millis(*within),
        })
    });
    (!begun.is_empty()).then(|| Value::from_iter(rows).to_string())
}

/// Ends these flows, except those begun by one of the events `but`.
pub(super) async fn end(tx: &mut SqliteConnection, flows: &BTreeSet<FlowKey>, but: &[Uuid]) -> Result<(), StoreError> {
    if flows.is_empty() {
        return Ok(());
    }
    let names =
        flows.iter().map(|flow| json!([&flow.consumer, &flow.begins, &flow.key].map(|name| record::text(name))));
    let (names, but) = (Value::from_iter(names).to_string(), json!(but).to_string());
    // one call: each awaited statement costs two thread switches
    let both = AssertSqlSafe([sql::statement("end_flows_late"), sql::statement("end_flows")].join(";"));
    let ended = query(both).bind(&names).bind(&but).execute(tx).await;
    ended.map(drop).map_err(failed("recording ended flows"))
}
