//! Converts a row of an adopted table to an envelope.

use bytes::Bytes;
use chrono::{DateTime, Utc};
use malote_core::{Envelope, Read, ReadRow, internal::ROW_TIME};
use serde::de::IgnoredAny;
use sqlx::{Row, postgres::PgRow};
use uuid::Uuid;

/// What the payload's column holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Payload {
    Json,
    Text,
    Bytes,
}

impl Payload {
    pub(super) fn of(kind: &str) -> Option<Self> {
        match kind {
            "json" | "jsonb" => Some(Self::Json),
            "text" | "character varying" => Some(Self::Text),
            "bytea" => Some(Self::Bytes),
            _ => None,
        }
    }

    /// An expression for the bytes of a column.
    pub(super) fn bytes_of(self, column: &str) -> String {
        match self {
            Self::Bytes => column.to_owned(),
            Self::Json | Self::Text => format!("convert_to({column}::text, 'UTF8')"),
        }
    }

    /// Many keep JSON in a column of another type.
    fn media_type(self, payload: &[u8]) -> &'static str {
        let is_json = || {
            matches!(payload.trim_ascii_start().first(), Some(b'{' | b'['))
                && serde_json::from_slice::<IgnoredAny>(payload).is_ok()
        };
        match self {
            Self::Json => "application/json",
            _ if is_json() => "application/json",
            Self::Text => "text/plain; charset=utf-8",
            Self::Bytes => "application/octet-stream",
        }
    }
}

/// What all rows of a table have in common.
#[derive(Clone)]
pub(super) struct RowDefaults {
    pub(super) source: String,
    /// The names of the required columns, for error messages.
    pub(super) kind: String,
    pub(super) topic: String,
    /// The prefix for the value of the topic's column.
    pub(super) prefix: String,
    pub(super) payload: Payload,
    pub(super) media_type: Option<String>,
}

impl RowDefaults {
    /// An invalid row yields its own error, so that it does not fail the batch.
    pub(super) fn read(&self, row: &PgRow) -> Result<ReadRow, sqlx::Error> {
        let id: String = row.try_get("id")?;
        let envelope = self.envelope(&id, row);
        Ok((id, envelope))
    }

    fn envelope(&self, id: &str, row: &PgRow) -> Result<Envelope, String> {
        let text = |name: &str| row.try_get::<Option<String>, _>(name).map_err(|error| error.to_string());
        let needed = |name: &str, column: &str| {
            text(name)?.filter(|text| !text.trim().is_empty()).ok_or_else(|| format!("its {column} is NULL or blank"))
        };
        let kind = needed("kind", &self.kind)?;
        let topic = self.prefix.clone() + &needed("topic", &self.topic)?;
        let payload = row.try_get::<Option<&[u8]>, _>("payload").map_err(|error| error.to_string())?;
        let bare: bool = row.try_get("bare").map_err(|error| error.to_string())?;
        if payload.is_none() && !bare {
            return Err(Read::too_large());
        }
        let payload = Bytes::copy_from_slice(payload.unwrap_or_default());
        let own = id
            .parse()
            .unwrap_or_else(|_| Uuid::new_v5(&Uuid::NAMESPACE_URL, format!("{}/{id}", self.source).as_bytes()));
        // where readers of Debezium's events look for it
        let mut headers = vec![("id".into(), id.to_owned())];
        if id.parse::<Uuid>().is_err() && row.try_get("has_time").map_err(|error| error.to_string())? {
            headers.push((ROW_TIME.into(), "true".into()));
        }
        let envelope = Envelope {
            id: own,
            kind,
            topic,
            key: text("key")?.filter(|key| !key.trim().is_empty()).unwrap_or_else(|| id.to_owned()),
            source: self.source.clone(),
            time: row.try_get::<DateTime<Utc>, _>("time").map_err(|error| error.to_string())?,
            content_type: self.media_type.clone().unwrap_or_else(|| self.payload.media_type(&payload).into()),
            correlation_id: None,
            causation_id: None,
            trace: None,
            hop: None,
            sequence: None,
            headers,
            payload,
        };
        envelope.check().map_err(|unfit| unfit.to_string())?;
        Ok(envelope)
    }
}
