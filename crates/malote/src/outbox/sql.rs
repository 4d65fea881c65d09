//! The outbox's statements for any PostgreSQL driver.

use super::Origin;
use malote_core::{Causation, Envelope, Event, StoreError, When, rows::Attributes};
use serde_json::json;
use std::{fmt, time::Duration};
use uuid::Uuid;

/// A longer delay would overflow PostgreSQL's timestamps.
const LONGEST_DELAY: Duration = Duration::from_secs(1000 * 365 * 24 * 3600);

/// Builds the PostgreSQL statements that publish, schedule and cancel events, for Diesel, SeaORM, tokio-postgres or any
/// other driver. It needs no connection and no cargo feature.
///
/// Execute each statement in the transaction that makes the change. Outside of a transaction it commits by itself.
/// `malote migrate` creates malote's tables, and a [`Service`](crate::Service) with its own pool sends the events.
///
/// ```
/// # #[derive(serde::Serialize, serde::Deserialize)] struct OrderPlaced { id: String }
/// # malote::event!(OrderPlaced = "order.placed.v1"; key = |event| event.id);
/// let outbox = malote::OutboxSql::new("orders");
/// let statement = outbox.publish(OrderPlaced { id: "o1".into() })?;
/// let (sql, params) = (statement.sql(), statement.params()); // bind each parameter as text
/// # Ok::<(), malote::StoreError>(())
/// ```
#[derive(Clone)]
pub struct OutboxSql {
    origin: Origin,
    /// As a quoted identifier.
    schema: String,
}

/// A statement with the placeholders `$1`, `$2`, … and their values, from [`OutboxSql`].
#[derive(Clone)]
#[must_use = "a statement does nothing until it is executed"]
pub struct Statement {
    id: Uuid,
    sql: String,
    params: Vec<String>,
}

impl OutboxSql {
    /// Creates the builder for the service named `source`, which becomes the `source` of its events.
    pub fn new(source: &str) -> Self {
        Self::of(Origin::new(source), "malote")
    }

    pub(super) fn of(origin: Origin, schema: &str) -> Self {
        Self { origin, schema: format!("\"{}\"", schema.replace('"', "\"\"")) }
    }

    /// Sets the schema of malote's tables. Defaults to `malote`.
    pub fn schema(self, name: &str) -> Self {
        Self::of(self.origin, name)
    }

    /// Returns a builder whose events have this cause; see [`Outbox::with_cause`](crate::Outbox::with_cause).
    pub fn with_cause(&self, cause: Causation) -> Self {
        Self { origin: self.origin.with_cause(cause), schema: self.schema.clone() }
    }

    /// Returns the statement that publishes the event, in the trace of the current span.
    ///
    /// # Errors
    /// Fails if the event could never be delivered, for example because it is too large.
    pub fn publish<E: Event>(&self, event: E) -> Result<Statement, StoreError> {
        Ok(self.append(&self.origin.seal("publishing", &event)?))
    }

    /// Like [`publish`](Self::publish), with [headers that keep their exact names](Envelope::with_record_headers), such as `tenant-id`.
    ///
    /// # Errors
    /// Also if a name is reserved.
    pub fn publish_with_record_headers<E: Event>(
        &self,
        event: E,
        headers: &[(&str, &str)],
    ) -> Result<Statement, StoreError> {
        let envelope = self.origin.seal("publishing", &event)?.with_record_headers(headers);
        Ok(self.append(&envelope.map_err(|invalid| super::unfit::<E>("publishing", invalid))?))
    }

    /// Returns the statement that schedules the event, for after a delay or at a time by the database's clock.
    ///
    /// # Errors
    /// See [`publish`](Self::publish).
    pub fn schedule<E: Event>(&self, event: E, when: impl Into<When>) -> Result<Statement, StoreError> {
        let (envelope, schema) = (self.origin.seal("scheduling", &event)?, &self.schema);
        let (base, micros) = match when.into() {
            When::After(delay) => (format!("{schema}.clock()"), delay.min(LONGEST_DELAY).as_micros().to_string()),
            When::At(time) => ("timestamptz 'epoch'".into(), time.timestamp_micros().max(0).to_string()),
        };
        let sql = format!(
            "INSERT INTO {schema}.scheduled (id, type, topic, key, headers, payload, due_at) \
             VALUES ({COLUMNS}, {base} + ($7::text || ' microseconds')::interval)"
        );
        let mut params = columns(&envelope, &Attributes::untimed(&envelope));
        params.push(micros);
        Ok(Statement { id: envelope.id, sql, params })
    }

    /// Returns the statement that cancels a scheduled event. It affects no row if the event was already sent or cancelled.
    pub fn cancel(&self, id: Uuid) -> Statement {
        let sql = format!("DELETE FROM {}.scheduled WHERE id = $1::text::uuid", self.schema);
        Statement { id, sql, params: vec![id.to_string()] }
    }

    pub(crate) fn append(&self, envelope: &Envelope) -> Statement {
        let sql = format!("SELECT {}.append_event({COLUMNS})", self.schema);
        Statement { id: envelope.id, sql, params: columns(envelope, &Attributes::of(envelope)) }
    }
}

/// The placeholders of [`columns`]. All are text, which every driver binds without optional features.
const COLUMNS: &str = "$1::text::uuid, $2::text, $3::text, $4::text, $5::text::json, convert_to($6::text, 'UTF8')";

fn columns(envelope: &Envelope, headers: &Attributes<'_>) -> Vec<String> {
    let Envelope { id, kind, topic, key, payload, .. } = envelope;
    // lossless: the payload is JSON
    let payload = String::from_utf8_lossy(payload).into_owned();
    vec![id.to_string(), kind.clone(), topic.clone(), key.clone(), json!(headers).to_string(), payload]
}

impl Statement {
    /// The event's id.
    pub fn id(&self) -> Uuid {
        self.id
    }

    /// The SQL text. It contains no event data, so a driver can prepare it once.
    pub fn sql(&self) -> &str {
        &self.sql
    }

    /// The parameters, in order. Bind each as text.
    pub fn params(&self) -> &[String] {
        &self.params
    }
}

/// Omits the parameters, which hold the payload.
impl fmt::Debug for Statement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Statement").field("id", &self.id).field("sql", &self.sql).finish_non_exhaustive()
    }
}
