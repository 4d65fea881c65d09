//! Tracks expected flows: events insert and delete their rows.

use super::{Sqlite, failed, outbox, record, relay::millis};
use malote_core::{Envelope, FlowChanges, FlowKey, StoreError};
use serde_json::{Value, json};
use sqlx::{SqliteConnection, query};
use std::collections::BTreeSet;
use uuid::Uuid;

pub(super) const BEGIN: &str = include_str!("../../sql/begin_flows.sql");

/// Writes envelopes to the outbox, and what they change about flows. Returns the last row's position, and the events
/// with which some begin.
pub(super) async fn publish(
    store: &Sqlite,
    tx: &mut SqliteConnection,
    envelopes: &[Envelope],
) -> Result<(i64, Vec<Uuid>), StoreError> {
    let published = envelopes.iter().map(|envelope| (envelope.id, &*envelope.kind, &*envelope.key));
    let changes = store.0.expectations.changes(published);
    end(tx, &changes.ended, &[]).await?;
    let last = outbox::append(tx, envelopes, begun(&changes)).await?;
    Ok((last, changes.begun.into_values().map(|(event, _)| event).collect()))
}

/// Notes what events change about flows that went to the outbox by themselves: their ids, types and keys.
pub(super) async fn published(
    store: &Sqlite,
    tx: &mut SqliteConnection,
    events: &[(Uuid, String, String)],
) -> Result<(), StoreError> {
    let changes = store.0.expectations.changes(events.iter().map(|(id, kind, key)| (*id, &**kind, &**key)));
    end(tx, &changes.ended, &[]).await?;
    let Some(rows) = begun(&changes) else { return Ok(()) };
    let written = query(BEGIN).bind(rows).execute(tx).await;
    written.map(drop).map_err(failed("writing down flows that begin"))
}

/// The rows of flows that begin, if any do, for [`BEGIN`].
fn begun(FlowChanges { begun, .. }: &FlowChanges) -> Option<String> {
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

/// Those that began with one of the events `but` go on.
pub(super) async fn end(tx: &mut SqliteConnection, flows: &BTreeSet<FlowKey>, but: &[Uuid]) -> Result<(), StoreError> {
    if flows.is_empty() {
        return Ok(());
    }
    let names =
        flows.iter().map(|flow| json!([&flow.consumer, &flow.begins, &flow.key].map(|name| record::text(name))));
    let (names, but) = (Value::from_iter(names).to_string(), json!(but).to_string());
    // in one go: each that is waited for costs two threads a turn
    let both = concat!(include_str!("../../sql/end_flows_late.sql"), ";", include_str!("../../sql/end_flows.sql"));
    let ended = query(both).bind(&names).bind(&but).execute(tx).await;
    ended.map(drop).map_err(failed("noting that flows have ended"))
}
