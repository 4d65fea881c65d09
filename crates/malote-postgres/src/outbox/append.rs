//! Inserts events into the outbox.

use super::{
    handover::{Inserted, Ticket},
    timer::bind_scheduled,
};
use crate::{
    delivery::flow::{self, NewFlows},
    error::unwritable,
    internal::bind_anchor,
    sql::{Query, Statement, Statements, record::column},
    store::Inner,
    tx::ended_by_statement,
};
use malote_core::{
    Envelope, Row, StoreError, When,
    rows::{Attributes, Written},
};
use sqlx::{PgConnection, Row as _, postgres::PgRow};
use uuid::Uuid;

/// The inserts, each without and with `return_positions`.
pub(crate) struct AppendStatements {
    one: [Statement; 2],
    /// Indexed by whether it also begins flows, and whether it schedules events.
    many: [[[Statement; 2]; 2]; 2],
    pub(crate) end_flows_and_cancel: Statement,
}

impl AppendStatements {
    pub(crate) fn new(sql: &Statements) -> Self {
        let both = |append: &Statement| {
            let anchor = [1, 2, 3].map(|n| format!("${}", append.parameters() + n)).join(", ");
            [append.clone(), sql.return_positions.with(&[("{anchor}", &anchor)]).nest("{append}", append)]
        };
        let many = [&sql.append_outbox, &sql.append_outbox.with_cte("flows", &sql.begin_flows)];
        Self {
            one: both(&sql.append_outbox_one),
            many: many.map(|append| [both(append), both(&append.with_cte("timers", &sql.insert_scheduled))]),
            end_flows_and_cancel: sql.end_flows.with_cte("timers", &sql.cancel_scheduled),
        }
    }
}

impl Inner {
    /// Writes envelopes to the outbox, with `timers` and the flows that they begin and end. Returns the events that begin one, and
    /// the rows if they can be handed over.
    pub(crate) async fn publish(
        &self,
        connection: &mut PgConnection,
        envelopes: Vec<Envelope>,
        timers: &[(When, &Envelope)],
        ticket: Option<Ticket>,
    ) -> Result<(Vec<Uuid>, Option<Inserted>), StoreError> {
        let published = envelopes.iter().map(|envelope| (envelope.id, &*envelope.kind, &*envelope.key));
        let flows = self.expectations.changes(published);
        let ended = self.end_flows(connection, &flows.ended, &[], &[]).await;
        ended.map_err(|error| self.failed("noting that flows have ended", error))?;
        let (headers, positions) = self.insert_events(connection, &envelopes, &flows.begun, timers, ticket).await?;
        let inserted = ticket.filter(|_| positions.len() == envelopes.len()).and_then(|ticket| {
            let rows = envelopes.into_iter().zip(&headers).zip(&positions);
            let rows = rows.map(|((envelope, headers), position)| as_read(envelope, headers, position));
            Some(Inserted::new(rows.collect::<Option<_>>()?, ticket))
        });
        Ok((flows.begun.into_values().map(|(event, _)| event).collect(), inserted))
    }

    /// Writes sealed envelopes, in the order given.
    pub(crate) async fn append(&self, connection: &mut PgConnection, envelopes: &[Envelope]) -> Result<(), StoreError> {
        if envelopes.is_empty() {
            return Ok(());
        }
        self.insert_events(connection, envelopes, &NewFlows::new(), &[], None).await.map(drop)
    }

    /// Returns each row's headers and, with a ticket, its position.
    async fn insert_events(
        &self,
        connection: &mut PgConnection,
        envelopes: &[Envelope],
        begun: &NewFlows,
        timers: &[(When, &Envelope)],
        ticket: Option<Ticket>,
    ) -> Result<(Vec<String>, Vec<PgRow>), StoreError> {
        let doing = || format!("writing {} envelopes to the outbox", envelopes.len());
        let headers: Result<Vec<String>, _> =
            envelopes.iter().map(|e| serde_json::to_string(&Attributes::of(e))).collect();
        let headers = headers.map_err(|error| self.failed(doing(), unwritable(error)))?;
        let (sql, form) = (&self.appends, usize::from(ticket.is_some()));
        let (has_flows, has_timers) = (!begun.is_empty(), !timers.is_empty());
        let mut query = match (envelopes, headers.as_slice()) {
            ([envelope], [headers]) if !has_flows && !has_timers => bind_one(&sql.one[form], envelope, headers),
            _ => bind_all(&sql.many[usize::from(has_flows)][usize::from(has_timers)][form], envelopes, &headers),
        };
        if has_flows {
            query = query.bind(flow::begun_rows(&self.defaults.encoding, begun));
        }
        if has_timers {
            query = bind_scheduled(query, timers).map_err(|error| self.failed(doing(), error))?;
        }
        let written = match ticket {
            Some(ticket) => {
                bind_anchor(query, ticket.anchor).fetch_all(connection).await.map(|rows| (rows.len() as u64, rows))
            }
            None => query.execute(connection).await.map(|done| (done.rows_affected(), Vec::new())),
        };
        match written.map_err(|error| self.failed(doing(), error))? {
            (0, _) => Err(ended_by_statement().while_doing(doing())),
            (_, positions) => Ok((headers, positions)),
        }
    }
}

/// Decodes the columns as a read does, so that a resent record equals the first.
fn as_read(envelope: Envelope, headers: &str, position: &PgRow) -> Option<Row> {
    let seq = position.try_get::<Option<i64>, _>(0).ok()??;
    let Envelope { id, kind, topic, key, time, payload, .. } = envelope;
    let written = Written { id, kind, topic: Some(topic), key: Some(key), created_at: time, payload: Some(payload) };
    let envelope = written.envelope(seq, Some(headers), || Err("no source".into())).ok()?;
    Some(Row { seq, envelope: Ok(envelope) })
}

/// Binds the columns of one envelope.
fn bind_one(statement: &Statement, e: &Envelope, headers: &str) -> Query {
    statement.query().bind(e.id).bind(&*e.kind).bind(&*e.topic).bind(&*e.key).bind(headers).bind(&*e.payload)
}

/// Binds each column of the envelopes as an array.
fn bind_all(statement: &Statement, all: &[Envelope], headers: &[String]) -> Query {
    let query = statement.query().bind(column(all, |e| e.id)).bind(column(all, |e| &*e.kind));
    let query = query.bind(column(all, |e| &*e.topic)).bind(column(all, |e| &*e.key));
    query.bind(headers).bind(column(all, |e| &*e.payload))
}
