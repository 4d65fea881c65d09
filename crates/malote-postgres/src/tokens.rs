//! The sidecar's side of the SQL function `admit`: tokens, and the check of the row that it writes. No part of the public API.

use crate::{Postgres, Tx, record::text};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use chrono::{DateTime, Utc};
use malote_core::{
    Admission, Causation, Envelope, Identity, StoreError, inbox::Arrival, internal::id_seed, saga::Address,
};
use serde_json::{Map, Value, json};
use sha2::{Digest, Sha256};
use sqlx::Row;
use std::time::Duration;

/// One attempt at an event.
pub struct Attempt<'a> {
    /// The service.
    pub consumer: &'a str,
    /// The event.
    pub event: &'a Envelope,
    /// Its inbox row with the time from [`renew`], if it is parked.
    pub parked: Option<(Admission, DateTime<Utc>)>,
    /// The cause of what the application publishes.
    pub cause: Causation,
    /// Whether the application has to reply.
    pub is_command: bool,
    /// The saga of a command.
    pub address: Option<&'a Address>,
    /// How long the application's transaction may be idle.
    pub timeout: Duration,
}

/// Signs the tokens of one database. Not `Debug`: it is a secret.
pub struct TokenKey(Vec<u8>);

impl TokenKey {
    /// The argument of `admit` for this attempt.
    pub fn token(&self, attempt: &Attempt<'_>) -> String {
        let body = BASE64_STANDARD.encode(attempt.fields().to_string());
        // nested, because PostgreSQL has no HMAC without an extension
        let hash = |message: &[u8]| Sha256::new().chain_update(&self.0).chain_update(message).finalize();
        format!("{:x}.{body}", hash(&hash(body.as_bytes())))
    }
}

impl Attempt<'_> {
    fn fields(&self) -> Value {
        let Self { consumer, event, cause, .. } = self;
        let rows = Arrival::of(event).places();
        let (row, (seed, millis)) = (self.parked.map_or(rows[0], |(row, _)| row), id_seed(event, consumer));
        let inherited = [
            ("source", Some((*consumer).to_owned())),
            ("correlationid", cause.correlation_id.clone()),
            ("causationid", cause.causation_id.map(|id| id.to_string())),
            ("traceparent", cause.trace.as_ref().map(|trace| trace.parent.clone())),
            ("tracestate", cause.trace.as_ref().and_then(|trace| trace.state.clone())),
        ];
        let mut fields = json!({
            "consumer": consumer,
            "id": row.event_id,
            "day": row.day,
            "source": Identity::of(event).source,
            "headers": object(inherited.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?)))),
            "id_seed": seed,
            "id_millis": millis,
            "timeout_ms": self.timeout.as_millis().clamp(1, i32::MAX as u128) as i32,
        });
        match self.parked {
            Some((_, at)) => fields["at"] = json!(at),
            None => fields["own_id"] = json!(rows.last().map(|own| own.event_id)),
        }
        if self.is_command {
            fields["key"] = text(&event.key).into();
            fields["address"] = object(self.address.map(Address::headers).unwrap_or_default());
        }
        if let Some(address) = self.address {
            fields["operation"] = crate::saga::operation_id(&address.operation).into();
        }
        fields
    }
}

fn object(pairs: impl IntoIterator<Item = (String, String)>) -> Value {
    Map::from_iter(pairs.into_iter().map(|(name, value)| (name, text(&value).into()))).into()
}

/// Returns the database's key, which the first call creates.
pub async fn key(store: &Postgres) -> Result<TokenKey, StoreError> {
    let secret = async { store.inner.fetch_one(store.inner.sql.load_token_key.query()).await?.try_get(0) };
    secret.await.map(TokenKey).map_err(|error| store.inner.failed("reading the key for tokens", error))
}

/// Revokes the tokens of a parked event, and returns the time for a new one. `None` if the event has no inbox row.
pub async fn renew(store: &Postgres, consumer: &str, row: Admission) -> Result<Option<DateTime<Utc>>, StoreError> {
    let query = store.inner.sql.revoke_tokens.query().bind(consumer).bind(row.event_id).bind(row.day);
    let at = async { store.inner.fetch_all(query).await?.first().map(|row| row.try_get(1)).transpose() };
    at.await.map_err(|error| store.inner.failed("beginning an attempt", error))
}

/// Revokes the tokens of a parked event, and returns whether an application has committed it.
pub async fn revoke(store: &Postgres, tx: &mut Tx, consumer: &str, row: Admission) -> Result<bool, StoreError> {
    let query = store.inner.sql.revoke_tokens.query().bind(consumer).bind(row.event_id).bind(row.day);
    let is_done = async { query.fetch_optional(&mut **tx).await?.map_or(Ok(false), |row| row.try_get(0)) };
    is_done.await.map_err(|error| store.inner.failed("checking the inbox for the application's commit", error))
}

/// Wakes the relay, since the application may have published.
pub fn wake_relay(store: &Postgres) {
    store.inner.wake.appended(&store.inner);
}
