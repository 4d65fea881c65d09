//! Messages, and the envelopes in which they travel.
//!
//! The transaction that publishes a [`Message`] seals it: it gets an id, a time, a source and a correlation id. From
//! then on it is an [`Envelope`], and nothing about it changes, through repeats, dead letters and redrives.

use super::{Clock, Event, wire::record_headers};
use bytes::Bytes;
use chrono::{DateTime, SubsecRound, Utc};
use std::{fmt, sync::Arc};
use uuid::Uuid;

/// The maximum size of an envelope: key, payload and headers together, in bytes.
///
/// Kafka refuses records above 1 MiB by default, and a refusal after the commit is too late, so the
/// size is checked when the row is written, with room left for the record's own framing.
pub const MAX_ENVELOPE_BYTES: usize = 1_000_000;

/// A message that is not published yet: an event as bytes, with its type, topic and key.
#[derive(Clone, PartialEq)]
pub struct Message {
    /// The event's type, such as `payment.settled.v1`.
    pub kind: String,
    /// The topic. Types that must stay in order share one.
    pub topic: String,
    /// Messages of one topic and key are delivered in order. Not blank.
    pub key: String,
    /// Media type of the payload.
    pub content_type: String,
    /// The payload, delivered byte for byte.
    pub payload: Bytes,
}

/// A published message: a CloudEvent with a topic and a key.
#[derive(Clone, PartialEq)]
pub struct Envelope {
    /// The message's permanent id. The inbox deduplicates by `id` and `source`.
    pub id: Uuid,
    /// The event's type.
    pub kind: String,
    /// The topic.
    pub topic: String,
    /// Ordering key.
    pub key: String,
    /// The service that wrote it.
    pub source: String,
    /// When it was written, by the writer's clock, to the microsecond. The Unix epoch if a foreign producer sent no
    /// valid time.
    pub time: DateTime<Utc>,
    /// Media type of the payload.
    pub content_type: String,
    /// Names the conversation: the id of its first message unless the writer chose another.
    pub correlation_id: Option<String>,
    /// The id of the message that caused this one. A foreign id that is not a UUID is in `headers` instead, as
    /// `causationid`.
    pub causation_id: Option<Uuid>,
    /// The trace in which it was written.
    pub trace: Option<TraceContext>,
    /// The trace context of the last hop, which the receiver continues.
    pub hop: Option<TraceContext>,
    /// Its position in the outbox, if known.
    pub sequence: Option<i64>,
    /// Further attributes, by name. Names are sent in a-z and 0-9 only: `Tenant-Id` as `tenantid`. One attribute holds the
    /// [record's own headers](Self::record_headers).
    pub headers: Vec<(String, String)>,
    /// The payload, byte for byte as it was published.
    pub payload: Bytes,
}

/// W3C Trace Context, as text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TraceContext {
    /// The `traceparent` header.
    pub parent: String,
    /// The `tracestate` header.
    pub state: Option<String>,
}

/// The origin of a message: its correlation id, causation id and trace.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Causation {
    /// The conversation it belongs to.
    pub correlation_id: Option<String>,
    /// The message that led to it.
    pub causation_id: Option<Uuid>,
    /// The current trace.
    pub trace: Option<TraceContext>,
}

impl Causation {
    /// The cause of what is published while `envelope` is handled.
    pub fn of(envelope: &Envelope) -> Self {
        Self {
            correlation_id: Some(envelope.correlation_id.clone().unwrap_or_else(|| envelope.id.to_string())),
            causation_id: Some(envelope.id),
            trace: envelope.hop.clone().or_else(|| envelope.trace.clone()),
        }
    }
}

/// Seals the messages of one transaction.
#[derive(Clone)]
pub struct Sealer {
    /// The service that publishes them.
    pub source: Arc<str>,
    /// Their correlation id, causation id and trace.
    pub cause: Causation,
    /// Where ids and times come from.
    pub clock: Arc<dyn Clock>,
    /// Records each envelope in a trace.
    pub tracer: Option<Arc<dyn Tracer>>,
}

/// Records new envelopes in a trace.
pub trait Tracer: Send + Sync + 'static {
    /// Records a new envelope as a span under its `trace`. Returns that span's context for the envelope to carry, or
    /// `None` if tracing is off.
    fn created(&self, envelope: &Envelope) -> Option<TraceContext>;
}

impl Sealer {
    /// Creates a sealer for the service `source`, without a cause or a tracer.
    pub fn new(source: &str, clock: Arc<dyn Clock>) -> Self {
        Self { source: source.into(), cause: Causation::default(), clock, tracer: None }
    }

    /// Turns a message into an envelope. Fails if it could never be delivered.
    pub fn seal(&self, message: Message) -> Result<Envelope, InvalidEvent> {
        let id = self.clock.id_of(&message);
        let mut envelope = Envelope {
            id,
            kind: message.kind,
            topic: message.topic,
            key: message.key,
            source: self.source.to_string(),
            time: self.clock.now().trunc_subsecs(6),
            content_type: message.content_type,
            correlation_id: Some(self.cause.correlation_id.clone().unwrap_or_else(|| id.to_string())),
            causation_id: self.cause.causation_id,
            trace: self.cause.trace.clone(),
            hop: None,
            sequence: None,
            headers: Vec::new(),
            payload: message.payload,
        };
        envelope.check()?;
        if let Some(created) = self.tracer.as_ref().and_then(|t| t.created(&envelope)) {
            envelope.trace = Some(created);
        }
        Ok(envelope)
    }
}

/// Whether Kafka takes this as the name of a topic.
pub(crate) fn is_topic(name: &str) -> bool {
    let fits = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-');
    (1..=249).contains(&name.len()) && name.chars().all(fits) && !matches!(name, "." | "..")
}

/// Why a message cannot be published or decoded. Publishing fails when the message is written, not when it is sent.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum InvalidEvent {
    /// The topic's name is not one that Kafka takes.
    #[error(
        "the topic {0:?} of an event of type {1:?} is not a valid name: use 1 to 249 of the characters a-z A-Z 0-9 . _ -"
    )]
    Topic(String, String),
    /// The key is empty, or only whitespace.
    #[error(
        "the key of an event of type {0:?} is blank, and all events with such a key would wait for each other: use the \
         id of what the event is about, or one of its own"
    )]
    Key(String),
    /// A NUL character, which PostgreSQL cannot hold in text.
    #[error("the {0} of an event of type {1:?} holds a NUL character: remove it, or carry it in the payload")]
    Nul(&'static str, String),
    /// Too large for a broker with default settings.
    #[error(
        "an event of type {kind:?} takes {size} bytes, {limit} are allowed: store the bulk elsewhere and send a reference"
    )]
    Large {
        /// The event's type.
        kind: String,
        /// Its size in bytes.
        size: usize,
        /// The limit in bytes.
        limit: usize,
    },
    /// The event could not be written as JSON.
    #[error("an event of type {0:?} could not be written as JSON: {1}")]
    Encode(String, String),
    /// The payload is not an event of the expected type.
    #[error("the payload is not a {0}: {1}")]
    Decode(&'static str, String),
    /// An ordinary handler has returned [`Deferrable::Later`](crate::Deferrable::Later).
    #[error("this handler cannot defer a reply: register it with deferred_command or deferred_command_effect")]
    NotDeferrable,
    /// Its [record headers](Envelope::with_record_headers) are invalid; with the type and the reason.
    #[error("the record headers of an event of type {0:?} cannot be sent: {1}")]
    RecordHeaders(String, String),
}

impl Message {
    /// Serializes an event as JSON.
    pub fn of<E: Event>(event: &E) -> Result<Self, InvalidEvent> {
        let payload = serde_json::to_vec(event).map_err(|e| InvalidEvent::Encode(E::TYPE.into(), e.to_string()))?;
        Ok(Self {
            kind: E::TYPE.into(),
            topic: E::topic().into(),
            key: event.key(),
            content_type: "application/json".into(),
            payload: payload.into(),
        })
    }
}

impl Envelope {
    /// Deserializes the payload as an `E`.
    pub fn open<E: Event>(&self) -> Result<E, InvalidEvent> {
        E::open(self)
    }

    /// Estimates its size on the wire: key, payload and headers together, in bytes.
    pub fn size(&self) -> usize {
        const FIXED: usize = 512; // names and fixed-size values of the attributes on the wire
        let text = |t: &Option<TraceContext>| {
            t.as_ref().map_or(0, |t| t.parent.len() + t.state.as_ref().map_or(0, String::len))
        };
        FIXED
            + self.kind.len()
            + 2 * self.key.len()
            + self.source.len()
            + self.correlation_id.as_ref().map_or(0, String::len)
            + 2 * text(&self.trace)
            + self.headers.iter().map(|(k, v)| k.len() + v.len() + 4).sum::<usize>()
            + self.payload.len()
    }

    /// Fails if the envelope could never be delivered.
    pub fn check(&self) -> Result<(), InvalidEvent> {
        if !is_topic(&self.topic) {
            return Err(InvalidEvent::Topic(self.topic.clone(), self.kind.clone()));
        }
        if self.key.trim().is_empty() {
            return Err(InvalidEvent::Key(self.kind.clone()));
        }
        for (what, text) in [("type", &self.kind), ("key", &self.key), ("source", &self.source)] {
            if text.contains('\0') {
                return Err(InvalidEvent::Nul(what, self.kind.replace('\0', "\u{fffd}")));
            }
        }
        if let Some(why) = record_headers::fault(self) {
            return Err(InvalidEvent::RecordHeaders(self.kind.clone(), why));
        }
        let size = self.size();
        if size > MAX_ENVELOPE_BYTES {
            return Err(InvalidEvent::Large { kind: self.kind.clone(), size, limit: MAX_ENVELOPE_BYTES });
        }
        Ok(())
    }
}

/// Shows everything but the payload, which may be private.
impl fmt::Debug for Envelope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Envelope")
            .field("id", &self.id)
            .field("kind", &self.kind)
            .field("topic", &self.topic)
            .field("key", &self.key)
            .field("source", &self.source)
            .field("sequence", &self.sequence)
            .field("payload_bytes", &self.payload.len())
            .finish_non_exhaustive()
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Message")
            .field("kind", &self.kind)
            .field("topic", &self.topic)
            .field("key", &self.key)
            .field("payload_bytes", &self.payload.len())
            .finish_non_exhaustive()
    }
}
