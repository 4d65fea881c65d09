//! Rows of the outbox.
//!
//! Its column `headers` holds an envelope's further attributes as one JSON object of strings, by their CloudEvents names, so
//! that programs in other languages can write it by hand.

use crate::{
    event::{Envelope, TraceContext, wire},
    port::{Columns, FromRow, Unreadable},
    relay::exchange::{Read, Row},
};
use bytes::Bytes;
use chrono::{DateTime, SecondsFormat, Utc};
use serde::{
    Deserialize, Deserializer, Serialize,
    de::{Error as _, MapAccess, Visitor},
    ser::{SerializeMap, Serializer},
};
use serde_json::{Value, value::RawValue};
use std::{borrow::Cow, fmt};
use uuid::Uuid;

const SOURCE: &str = "source";
const TIME: &str = "time";
const CONTENT_TYPE: &str = "datacontenttype";
const CORRELATION: &str = "correlationid";
const CAUSATION: &str = "causationid";
const TRACE_PARENT: &str = "traceparent";
const TRACE_STATE: &str = "tracestate";

impl FromRow for Row {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let seq = row.get("seq")?;
        let written = || {
            let written = Written {
                id: row.get("id")?,
                kind: row.get("type")?,
                topic: row.get("topic")?,
                key: row.get("key")?,
                created_at: row.get("created_at")?,
                payload: row.get("payload")?,
            };
            written.envelope(seq, row.get::<Option<String>>("headers")?.as_deref(), || row.get("source"))
        };
        Ok(Self::of(seq, written()))
    }
}

impl Row {
    /// Creates a row, keeping a decoding error as its content: anybody may write to the outbox, and an invalid row must
    /// not block those behind it.
    pub fn of(seq: i64, envelope: Result<Envelope, Unreadable>) -> Self {
        Self { seq, envelope: envelope.map_err(|error| error.to_string()) }
    }
}

/// What the columns of an outbox row hold, beside its position and the further attributes.
pub struct Written {
    /// The event's id.
    pub id: Uuid,
    /// The event's type.
    pub kind: String,
    /// Its topic; defaults to the type.
    pub topic: Option<String>,
    /// Its key; defaults to the id.
    pub key: Option<String>,
    /// When the row was written.
    pub created_at: DateTime<Utc>,
    /// The payload; `None` if it is too large to be read.
    pub payload: Option<Bytes>,
}

impl Written {
    /// Builds the row's envelope. `source` is called if the headers name none.
    ///
    /// # Errors
    /// If the envelope is invalid.
    pub fn envelope(
        self,
        seq: i64,
        headers: Option<&str>,
        source: impl FnOnce() -> Result<String, Unreadable>,
    ) -> Result<Envelope, Unreadable> {
        let Self { id, kind, topic, key, created_at, payload } = self;
        let mut envelope = Envelope {
            id,
            topic: topic.unwrap_or_else(|| kind.clone()),
            key: key.filter(|key| !key.trim().is_empty()).unwrap_or_else(|| id.to_string()),
            kind,
            source: String::new(),
            time: created_at,
            content_type: "application/json".into(),
            correlation_id: None,
            causation_id: None,
            trace: None,
            hop: None,
            sequence: Some(seq),
            headers: Vec::new(),
            payload: payload.ok_or_else(Read::too_large)?,
        };
        if let Some(headers) = headers {
            read(headers, &mut envelope)?;
        }
        if envelope.source.trim().is_empty() {
            envelope.source = source()?;
        }
        envelope.check()?;
        Ok(envelope)
    }
}

/// The attributes of an envelope that have no column of their own, for the column `headers`.
pub struct Attributes<'e> {
    envelope: &'e Envelope,
    timed: bool,
}

impl<'e> Attributes<'e> {
    /// All attributes.
    pub fn of(envelope: &'e Envelope) -> Self {
        Self { envelope, timed: true }
    }

    /// All but the time, for a scheduled envelope, which gets the time of its outbox row.
    pub fn untimed(envelope: &'e Envelope) -> Self {
        Self { envelope, timed: false }
    }
}

impl Serialize for Attributes<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let envelope = self.envelope;
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry(SOURCE, &envelope.source)?;
        if self.timed {
            map.serialize_entry(TIME, &envelope.time.to_rfc3339_opts(SecondsFormat::Micros, true))?;
        }
        map.serialize_entry(CONTENT_TYPE, &envelope.content_type)?;
        if let Some(id) = &envelope.correlation_id {
            map.serialize_entry(CORRELATION, id)?;
        }
        if let Some(id) = &envelope.causation_id {
            map.serialize_entry(CAUSATION, id)?;
        }
        if let Some(trace) = &envelope.trace {
            map.serialize_entry(TRACE_PARENT, &trace.parent)?;
            if let Some(state) = &trace.state {
                map.serialize_entry(TRACE_STATE, state)?;
            }
        }
        for (name, value) in &envelope.headers {
            map.serialize_entry(name, value)?;
        }
        map.end()
    }
}

/// Sets the attributes of an envelope that the column holds; what it does not name stays as it is.
fn read(text: &str, envelope: &mut Envelope) -> Result<(), String> {
    let Members(members) = serde_json::from_str(text).map_err(|e| format!("invalid headers: {e}"))?;
    let mut state = None;
    for (name, value) in members {
        match &*name {
            SOURCE => envelope.source = value.into(),
            TIME => {
                envelope.time = wire::time(&value).ok_or_else(|| format!("invalid time {value:?} in the headers"))?
            }
            CONTENT_TYPE => (*value).clone_into(&mut envelope.content_type),
            CORRELATION => envelope.correlation_id = Some(value.into()),
            CAUSATION if let Ok(id) = value.parse() => envelope.causation_id = Some(id),
            TRACE_PARENT => envelope.trace = Some(TraceContext { parent: value.into(), state: None }),
            TRACE_STATE => state = Some(value.into()),
            _ => envelope.headers.push((name.into(), value.into())),
        }
    }
    if let Some(trace) = &mut envelope.trace {
        trace.state = state;
    }
    Ok(())
}

/// The members of an object in the order in which they stand, as text; those that are null are not there. Most are known or
/// read further, and so not copied.
struct Members<'t>(Vec<(Cow<'t, str>, Cow<'t, str>)>);

impl<'de> Deserialize<'de> for Members<'de> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Object;
        impl<'de> Visitor<'de> for Object {
            type Value = Members<'de>;
            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("an object")
            }
            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Members<'de>, A::Error> {
                let mut members = Vec::with_capacity(8);
                while let Some((Text(name), value)) = map.next_entry::<Text<'_>, &RawValue>()? {
                    members.extend(read_text(value).map_err(A::Error::custom)?.map(|value| (name, value)));
                }
                Ok(Members(members))
            }
        }
        deserializer.deserialize_map(Object)
    }
}

#[derive(Deserialize)]
struct Text<'t>(#[serde(borrow)] Cow<'t, str>);

/// A value as text: that of a string, or whatever else it is as it is written.
fn read_text(value: &RawValue) -> serde_json::Result<Option<Cow<'_, str>>> {
    Ok(match serde_json::from_str::<Option<Text<'_>>>(value.get()) {
        Ok(text) => text.map(|Text(text)| text),
        Err(_) => Some(serde_json::from_str::<Value>(value.get())?.to_string().into()),
    })
}
