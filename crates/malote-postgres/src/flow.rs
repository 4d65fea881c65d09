//! Tracks expected flows: events insert and delete their rows.

use crate::{
    record::{self, text},
    store::{Inner, micros},
};
use malote_core::{Envelope, FlowKey, StoreError};
use serde_json::{Value, json};
use sqlx::PgConnection;
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use uuid::Uuid;

/// Flows that begin, each with its first event and the time that it has.
type NewFlows = BTreeMap<FlowKey, (Uuid, Duration)>;

impl Inner {
    /// Writes envelopes to the outbox, and what they change about flows. Returns the events with which some begin.
    pub(crate) async fn publish(
        &self,
        connection: &mut PgConnection,
        envelopes: &[Envelope],
    ) -> Result<Vec<Uuid>, StoreError> {
        let published = envelopes.iter().map(|envelope| (envelope.id, &*envelope.kind, &*envelope.key));
        let flows = self.expectations.changes(published);
        let ended = self.end_flows(connection, &flows.ended, &[]).await;
        ended.map_err(|error| self.failed("noting that flows have ended", error))?;
        if flows.begun.is_empty() {
            return self.append(connection, envelopes).await.map(|()| Vec::new());
        }
        // the outbox has six arguments before it
        let begin = self.sql.begin_flows.with(&[("$1", "$7")]);
        self.append_beside(&begin, rows(&flows.begun), connection, envelopes).await?;
        Ok(flows.begun.into_values().map(|(event, _)| event).collect())
    }

    /// Notes what events change about flows that went to the outbox by themselves: their ids, types and keys.
    pub(crate) async fn note_flows(
        &self,
        connection: &mut PgConnection,
        published: &[(Uuid, String, String)],
    ) -> Result<(), sqlx::Error> {
        let flows = self.expectations.changes(published.iter().map(|(id, kind, key)| (*id, &**kind, &**key)));
        self.end_flows(connection, &flows.ended, &[]).await?;
        if !flows.begun.is_empty() {
            self.sql.begin_flows.query().bind(rows(&flows.begun)).execute(connection).await?;
        }
        Ok(())
    }

    /// Those that began with one of the events `but` go on.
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

/// As `begin_flows.sql` takes them. A key is that of a lane: an index takes it, however long it is.
fn rows(begun: &NewFlows) -> String {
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
