//! Tracks expected flows: events insert and delete their rows.

use crate::{
    sql::{encoding::Encoding, record::text},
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
    /// The argument of `fire_scheduled`: the flows that each event (id, type, key) ends and begins.
    pub(crate) fn flow_changes(&self, events: &[(Uuid, &str, &str)]) -> String {
        let encoding = &self.defaults.encoding;
        let changes = events.iter().flat_map(|&event| {
            let flows = self.expectations.changes([event].into_iter());
            let ended = flows.ended.into_iter().map(move |flow| flow_row(encoding, &flow, event.0, None));
            ended.chain(flows.begun.into_iter().map(|(flow, (id, within))| flow_row(encoding, &flow, id, Some(within))))
        });
        Value::from_iter(changes).to_string()
    }

    /// Ends these flows, except those begun by one of the events `but`, and cancels scheduled events.
    pub(crate) async fn end_flows(
        &self,
        connection: &mut PgConnection,
        flows: &BTreeSet<FlowKey>,
        but: &[Uuid],
        cancelled: &[Uuid],
    ) -> Result<(), sqlx::Error> {
        if flows.is_empty() && cancelled.is_empty() {
            return Ok(());
        }
        let column = |of: &dyn Fn(&FlowKey) -> String| flows.iter().map(of).collect::<Vec<_>>();
        let statement = if cancelled.is_empty() { &self.sql.end_flows } else { &self.appends.end_flows_and_cancel };
        let query = statement.query().bind(column(&|flow| text(&flow.consumer)));
        let query = query.bind(column(&|flow| text(&flow.begins)));
        let query = query.bind(column(&|flow| self.defaults.encoding.key(&flow.key))).bind(but);
        let query = if cancelled.is_empty() { query } else { query.bind(cancelled) };
        query.execute(connection).await.map(drop)
    }
}

/// The argument of `begin_flows`.
pub(crate) fn begun_rows(encoding: &Encoding, begun: &NewFlows) -> String {
    Value::from_iter(begun.iter().map(|(flow, (event, within))| flow_row(encoding, flow, *event, Some(*within))))
        .to_string()
}

/// Keys are shortened like those of lanes, so that they fit an index.
fn flow_row(encoding: &Encoding, flow: &FlowKey, event: Uuid, within: Option<Duration>) -> Value {
    json!({
        "consumer": text(&flow.consumer),
        "type": text(&flow.begins),
        "key": encoding.key(&flow.key),
        "event_id": event,
        "within": within.map(micros),
    })
}
