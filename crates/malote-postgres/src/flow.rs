//! Tracks expected flows: events insert and delete their rows.

use crate::{
    record::{self, text},
    store::{Inner, micros},
};
use malote_core::FlowKey;
use serde_json::{Value, json};
use sqlx::PgConnection;
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use uuid::Uuid;

/// Flows that begin, each with its first event and the time that it has.
pub(crate) type NewFlows = BTreeMap<FlowKey, (Uuid, Duration)>;

impl Inner {
    /// Records the flows that scheduled events begin and end when they reach the outbox; takes their ids, types and keys.
    pub(crate) async fn note_flows(
        &self,
        connection: &mut PgConnection,
        published: &[(Uuid, String, String)],
    ) -> Result<(), sqlx::Error> {
        let flows = self.expectations.changes(published.iter().map(|(id, kind, key)| (*id, &**kind, &**key)));
        self.end_flows(connection, &flows.ended, &[]).await?;
        if !flows.begun.is_empty() {
            self.sql.begin_flows.query().bind(begun_rows(&flows.begun)).execute(connection).await?;
        }
        Ok(())
    }

    /// Ends these flows, except those begun by one of the events `but`.
    pub(crate) async fn end_flows(
        &self,
        connection: &mut PgConnection,
        flows: &BTreeSet<FlowKey>,
        but: &[Uuid],
    ) -> Result<(), sqlx::Error> {
        if flows.is_empty() {
            return Ok(());
        }
        let column = |of: fn(&FlowKey) -> String| flows.iter().map(of).collect::<Vec<_>>();
        let query = self.sql.end_flows.query().bind(column(|flow| text(&flow.consumer)));
        let query = query.bind(column(|flow| text(&flow.begins))).bind(column(|flow| record::key(&flow.key).into()));
        query.bind(but).execute(connection).await.map(drop)
    }
}

/// The argument of `begin_flows.sql`. Keys are shortened like those of lanes, so that they fit an index.
pub(crate) fn begun_rows(begun: &NewFlows) -> String {
    let each = begun.iter().map(|(flow, (event, within))| {
        json!({
            "consumer": text(&flow.consumer),
            "type": text(&flow.begins),
            "key": record::key(&flow.key),
            "event_id": event,
            "within": micros(*within),
        })
    });
    Value::from_iter(each).to_string()
}
