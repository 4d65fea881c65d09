//! A coordinator's messages other than answers: timers, notices of dead-lettered commands, and the last delivery of its
//! own dead letters.

use super::Attributes;
pub(crate) use malote_core::internal::signals::{LAST_DELIVERY, timer_type};
use malote_core::{
    Class, DeadLetter, Envelope, EventType, Message, from_json,
    internal::{reply_attributes, saga_origins::Origin, saga_proofs::SagaKey, saga_repeats::rival_in, signals},
    saga::{Address, DEFINITION, Stored},
    wire,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The notice that a command is a dead letter. No answer will come unless an operator redrives it.
pub(crate) const GIVEN_UP: &str = "malote.saga.given-up.v1";

/// A message for a coordinator, with the attributes that name its saga.
type Notice = (Message, Attributes);

/// Who is notified of a dead letter, and on which topic.
#[derive(Clone)]
pub(crate) enum ReplyTo {
    /// The saga that sent the command, on the topic of its answers.
    Requester(String),
    /// The same where that topic is unknown: on the topic of the sender's timers.
    Source,
    /// The coordinator itself, on the topic of its timers. The message is delivered once more, and nothing runs then
    /// that could fail again.
    Coordinator(String),
}

/// The payload of [`GIVEN_UP`].
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct GivenUp {
    pub reason: String,
}

/// The payload of a timer, or of another message of its type.
#[derive(Deserialize)]
pub(crate) struct FiredTimer {
    /// Its name. Null starts the saga. An earlier release cannot read that, so it makes a dead letter instead of ignoring it.
    #[serde(default)]
    pub timer: Value,
    pub signal: Option<signals::Signal>,
    pub cancel: Option<signals::Cancellation>,
}

/// The message of an instance's timer.
pub(crate) fn timer(timers: &EventType, instance: &Stored, origin: Option<&Origin>, name: &str) -> Notice {
    let message = json_message(&timers.name, &timers.topic, instance.id.to_string(), json!({ "timer": name }));
    (message, signals::attributes(&instance.definition, instance.version, instance.id, origin))
}

/// The message that starts a stored instance: a timer without a name.
#[cfg(any(feature = "postgres", feature = "sqlite"))]
pub(crate) fn start(timers: &EventType, instance: &Stored, origin: Option<&Origin>) -> Notice {
    let (message, attributes) = timer(timers, instance, origin, "");
    (Message { payload: json!({ "timer": null }).to_string().into(), ..message }, attributes)
}

/// Decodes a message, if it is a cancellation.
pub(super) fn cancellation(envelope: &Envelope) -> Option<signals::Cancellation> {
    SagaKey::applies_to(envelope).then(|| from_json::<FiredTimer>(&envelope.payload).ok()?.cancel)?
}

/// The notice for a dead letter; `None` if it belongs to no saga.
pub(crate) fn given_up(envelope: &Envelope, reply_to: Option<&ReplyTo>, class: Class, why: &str) -> Option<Notice> {
    match reply_to? {
        ReplyTo::Requester(topic) => command_given_up(envelope, topic, class, why),
        ReplyTo::Source => command_given_up(envelope, &timer_type(&envelope.source).topic, class, why),
        ReplyTo::Coordinator(topic) => last_delivery(envelope, topic, why),
    }
}

/// The notice for a command that the transport has permanently refused. It goes to the command's source, since the
/// relay may have another name.
pub(crate) fn refused(dead: &DeadLetter) -> Option<Notice> {
    let envelope = wire::decode(&dead.topic, &dead.record).ok()?;
    // a notice about a refused notice would start an endless chain
    if envelope.kind == GIVEN_UP {
        return None;
    }
    command_given_up(&envelope, &timer_type(&envelope.source).topic, dead.class, &dead.reason)
}

fn last_delivery(envelope: &Envelope, topic: &str, why: &str) -> Option<Notice> {
    let has = |name: &str| envelope.headers.iter().any(|(attribute, _)| attribute == name);
    // a timer names no operation; a message with an invalid address has nobody to notify
    let is_timer = envelope.kind == topic;
    let is_addressed = if is_timer { has(DEFINITION) } else { matches!(Address::of(envelope), Ok(Some(_))) };
    if !is_addressed || has(LAST_DELIVERY) {
        return None;
    }
    let Envelope { kind, key, content_type, payload, headers, .. } = envelope.clone();
    let attributes = headers.into_iter().chain([(LAST_DELIVERY.to_owned(), why.to_owned())]).collect();
    Some((Message { kind, topic: topic.to_owned(), key, content_type, payload }, attributes))
}

fn command_given_up(envelope: &Envelope, topic: &str, class: Class, why: &str) -> Option<Notice> {
    let address = Address::of(envelope).ok().flatten()?;
    let reason = format!("the command became a dead letter ({}): {why}", class.as_str());
    // with the origin of the saga that has the operation, the notice makes the coordinator hold this one
    let origin = rival_in(why).filter(|_| address.undoes.is_none()).or_else(|| Origin::of(envelope));
    let notice = json_message(GIVEN_UP, topic, envelope.key.clone(), json!(GivenUp { reason }));
    Some((notice, reply_attributes(&address, origin.as_ref())))
}

fn json_message(kind: &str, topic: &str, key: String, payload: Value) -> Message {
    let (content_type, payload) = ("application/json".into(), payload.to_string().into());
    Message { kind: kind.into(), topic: topic.into(), key, content_type, payload }
}
