//! Builds the *notice* that tells a saga of a dead letter, so that it never waits for a message that nobody will handle.
//!
//! Suppose that the payment service gives up on an order's "charge the card". No reply will come, so the dead letter commits together with a
//! notice to the coordinator, which then compensates the order or marks it as stuck. The same happens if the transport refuses the command.
//! If the dead letter is the coordinator's own message, such as a reply whose local step keeps failing, the notice is a copy of that
//! message: its *last delivery*, in which local steps fail without running.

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
    /// The saga that sent the command, if the topic of its answers is unknown. The notice goes to the topic of its coordinator's timers.
    Source,
    /// The coordinator itself, on the topic of its timers. The message is delivered once more, and nothing runs then
    /// that could fail again.
    Coordinator(String),
}

/// The notice for a message that its consumer has given up on, and made a dead letter. `None` if it belongs to no saga.
pub(crate) fn given_up(envelope: &Envelope, reply_to: Option<&ReplyTo>, class: Class, why: &str) -> Option<Notice> {
    match reply_to? {
        ReplyTo::Requester(topic) => command_given_up(envelope, topic, class, why),
        ReplyTo::Source => command_given_up(envelope, &timer_type(&envelope.source).topic, class, why),
        ReplyTo::Coordinator(topic) => last_delivery(envelope, topic, why),
    }
}

/// The notice for a command that the transport has permanently refused. It goes to the service that wrote the command, which need not be
/// the one whose relay tried to publish it.
pub(crate) fn refused(dead: &DeadLetter) -> Option<Notice> {
    let envelope = wire::decode(&dead.topic, &dead.record).ok()?;
    // a notice about a refused notice would start an endless chain
    if envelope.kind == GIVEN_UP {
        return None;
    }
    command_given_up(&envelope, &timer_type(&envelope.source).topic, dead.class, &dead.reason)
}

/// Copies a coordinator's dead letter for its last delivery, and adds the reason as an attribute.
fn last_delivery(envelope: &Envelope, topic: &str, why: &str) -> Option<Notice> {
    let has = |name: &str| envelope.headers.iter().any(|(attribute, _)| attribute == name);
    // A timer's type equals the name of the timer topic. Its attributes name a saga but no command, so it has no `Address`.
    let is_timer = envelope.kind == topic;
    let is_addressed = if is_timer { has(DEFINITION) } else { matches!(Address::of(envelope), Ok(Some(_))) };
    // there is nobody to notify, or this has been the last delivery already
    if !is_addressed || has(LAST_DELIVERY) {
        return None;
    }
    let Envelope { kind, key, content_type, payload, headers: mut attributes, .. } = envelope.clone();
    attributes.push((LAST_DELIVERY.to_owned(), why.to_owned()));
    Some((Message { kind, topic: topic.to_owned(), key, content_type, payload }, attributes))
}

/// The notice that a sidecar will not send this command to its application, because the application's code does not fit the saga's version.
/// It takes the place of the reply.
#[cfg(feature = "postgres")]
pub(crate) fn not_called(command: &Envelope, reason: String) -> Option<Notice> {
    without_reply(command, &timer_type(&command.source).topic, reason)
}

fn command_given_up(envelope: &Envelope, topic: &str, class: Class, why: &str) -> Option<Notice> {
    without_reply(envelope, topic, format!("the command became a dead letter ({}): {why}", class.as_str()))
}

/// The notice that a command will get no reply. `None` if no saga has sent it.
fn without_reply(envelope: &Envelope, topic: &str, reason: String) -> Option<Notice> {
    let address = Address::of(envelope).ok().flatten()?;
    // After a database restore, a new saga may reuse the ID of a lost one; their *origins* tell them apart. A participant that has executed
    // this step for the lost saga refuses the command, and names that saga's origin. Passing it on makes the coordinator stop the new saga
    // for an operator, instead of compensating it. The notice for a compensation keeps the command's own origin.
    let origin = match Refusal::find(&reason) {
        Some(Refusal::OtherSaga(Some(lost_saga))) if address.undoes.is_none() => Some(lost_saga),
        _ => Origin::of(envelope),
    };
    let notice = Message {
        kind: GIVEN_UP.into(),
        topic: topic.into(),
        key: envelope.key.clone(),
        content_type: "application/json".into(),
        payload: json!(GivenUp { reason }).to_string().into(),
    };
    Some((notice, reply_attributes(&address, origin.as_ref())))
}
