//! An event together with the envelope in which it came.

use super::{Envelope, Event, InvalidEvent, schemas::Direction};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

/// An event with its envelope, for a handler or an effect that wants to know the event's id, time, source,
/// correlation id or attributes: `async fn settle(payment: Received<PaymentApproved>, tx: &mut Tx) -> …`.
#[derive(Clone, Debug, PartialEq)]
pub struct Received<E> {
    /// The event.
    pub event: E,
    /// Its envelope.
    pub envelope: Envelope,
}

impl<E: Event> Event for Received<E> {
    const TYPE: &'static str = E::TYPE;
    fn topic() -> &'static str {
        E::topic()
    }
    fn key(&self) -> String {
        self.event.key()
    }
    fn keyed_by() -> Option<&'static str> {
        E::keyed_by()
    }
    fn payload_schema() -> Option<serde_json::Value> {
        E::payload_schema()
    }
    fn derived_schema(direction: Direction) -> Option<serde_json::Value> {
        E::derived_schema(direction)
    }
    fn from_converted(event: Box<dyn std::any::Any>, envelope: &Envelope) -> Option<Self> {
        E::from_converted(event, envelope).map(|event| Self { event, envelope: envelope.clone() })
    }
    fn open(envelope: &Envelope) -> Result<Self, InvalidEvent> {
        E::open(envelope).map(|event| Self { event, envelope: envelope.clone() })
    }
}

/// Written as the event alone.
impl<E: Serialize> Serialize for Received<E> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.event.serialize(serializer)
    }
}

/// Always fails: a payload lacks the envelope, so only [`Event::open`] can create a `Received`.
impl<'de, E> Deserialize<'de> for Received<E> {
    fn deserialize<D: Deserializer<'de>>(_: D) -> Result<Self, D::Error> {
        Err(de::Error::custom("a `Received` is built from an envelope and cannot be deserialized from a payload"))
    }
}
