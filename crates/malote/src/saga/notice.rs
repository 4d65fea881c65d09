//! The notices of dead letters: to the saga that has sent a command, and the last delivery of a coordinator's own message.

use super::Attributes;
pub(crate) use malote_core::internal::signals::{LAST_DELIVERY, timer_type};
use malote_core::{
    Class, DeadLetter, Envelope, Message,
    internal::{
        coordinator::{GIVEN_UP, GivenUp},
        reply_attributes,
        restore::{Origin, Refusal},
    },
    saga::{Address, DEFINITION},
    wire,
};
use serde_json::json;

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

/// The notice that a sidecar does not call its own saga's function. It takes the place of the reply.
#[cfg(feature = "postgres")]
pub(crate) fn not_called(command: &Envelope, reason: String) -> Option<Notice> {
    without_reply(command, &timer_type(&command.source).topic, reason)
}

fn command_given_up(envelope: &Envelope, topic: &str, class: Class, why: &str) -> Option<Notice> {
    without_reply(envelope, topic, format!("the command became a dead letter ({}): {why}", class.as_str()))
}

fn without_reply(envelope: &Envelope, topic: &str, reason: String) -> Option<Notice> {
    let address = Address::of(envelope).ok().flatten()?;
    // with the origin of the saga that has the operation, the notice makes the coordinator hold this one
    let origin = match Refusal::find(&reason) {
        Some(Refusal::OtherSaga(Some(rival))) if address.undoes.is_none() => Some(rival),
        _ => Origin::of(envelope),
    };
    let (content_type, payload) = ("application/json".into(), json!(GivenUp { reason }).to_string().into());
    let notice =
        Message { kind: GIVEN_UP.into(), topic: topic.into(), key: envelope.key.clone(), content_type, payload };
    Some((notice, reply_attributes(&address, origin.as_ref())))
}
