//! A coordinator's own messages: starts, timers, signals and cancellations. `send_to_saga` builds the same in SQL.
//!
//! Signals and cancellations have the type, topic and key of the saga's timers, so they arrive in order with its start and its deadlines.
//! An earlier release reads only the member `timer`:
//!
//! | payload | an earlier release |
//! |---|---|
//! | `{"timer": "signal TYPE", "signal": {"type": …, "payload": …}}` | parks it, since it has no definition that waits |
//! | `{"timer": false, "cancel": {"reason": …}}` | makes a dead letter |

use crate::{
    event::{Envelope, EventType, Message, Sealer, from_json},
    failure::{Failure, Outcome},
    saga::{DEFINITION, INSTANCE, Outline, Stored, VERSION, restore::Origin},
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json, value::RawValue};
use uuid::Uuid;

/// Marks the last delivery of a dead-lettered answer, timer or notice. Its value is the reason.
pub const LAST_DELIVERY: &str = "malotesagalast";

/// The type of a coordinator's timers, which is also their topic.
pub fn timer_type(service: &str) -> EventType {
    let name = format!("{service}.saga-timer.v1");
    EventType { topic: name.clone(), name }
}

/// The attributes that address a message of that type to an instance.
pub fn attributes(definition: &str, version: u32, saga: Uuid, origin: Option<&Origin>) -> Vec<(String, String)> {
    let all = [(DEFINITION, definition.to_owned()), (VERSION, version.to_string()), (INSTANCE, saga.to_string())];
    all.map(|(name, value)| (name.to_owned(), value)).into_iter().chain(origin.map(Origin::attribute)).collect()
}

/// The signal types that a definition waits for.
pub fn awaited(outline: &Outline) -> Vec<&str> {
    let waits = outline.steps.iter().filter(|step| step.is_wait());
    waits.flat_map(|step| step.asks.answers()).map(|signal| signal.name.as_str()).collect()
}

/// A signal for a saga.
#[derive(Serialize, Deserialize)]
pub struct Signal {
    /// Its type.
    #[serde(rename = "type")]
    pub kind: String,
    /// Its payload, as the sender wrote it.
    pub payload: Box<RawValue>,
    /// The operator who sent it, for the history.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub actor: Option<String>,
}

impl Signal {
    /// Fails if the definition never waits for this type, or the payload is not JSON.
    pub fn new(outline: &Outline, kind: &str, payload: &[u8], actor: Option<&str>) -> Result<Self, String> {
        let awaited = awaited(outline);
        if !awaited.contains(&kind) {
            let known = match awaited.is_empty() {
                true => "it has no step that waits for a signal".to_owned(),
                false => format!("its signals are {}", awaited.join(", ")),
            };
            let Outline { saga, version, .. } = outline;
            return Err(format!("version {version} of saga {saga:?} never waits for {kind}; {known}"));
        }
        let payload = serde_json::from_slice(payload)
            .map_err(|error| format!("the signal's payload is not valid JSON: {}", crate::event::json_error(&error)))?;
        Ok(Self { kind: kind.to_owned(), payload, actor: actor.map(str::to_owned) })
    }

    /// Returns the envelope for the outbox of the coordinating `service`. Fails if it could never be delivered.
    pub fn seal(
        &self,
        sealer: &Sealer,
        service: &str,
        outline: &Outline,
        saga: Uuid,
        origin: Option<&Origin>,
    ) -> Result<Envelope, String> {
        #[derive(Serialize)]
        struct Payload<'s> {
            timer: String,
            signal: &'s Signal,
        }
        let payload = Payload { timer: format!("signal {}", self.kind), signal: self };
        let payload = serde_json::to_vec(&payload).map_err(|error| error.to_string())?.into();
        let EventType { name: kind, topic } = timer_type(service);
        let message = Message { kind, topic, key: saga.to_string(), content_type: "application/json".into(), payload };
        let sealed = sealer.seal(message).map_err(|invalid| invalid.to_string())?;
        let envelope = Envelope { headers: attributes(&outline.saga, outline.version, saga, origin), ..sealed };
        envelope.check().map_err(|invalid| invalid.to_string())?;
        Ok(envelope)
    }
}

/// A request to compensate a saga that has not reached its pivot.
#[derive(Deserialize)]
pub struct Cancellation {
    /// Why.
    pub reason: Option<String>,
    /// Why it was too late when it was requested. It is then only recorded, even if a restored saga could turn back.
    pub denied: Option<String>,
}

/// The service whose saga timers, starts and signals have this type.
pub fn coordinator_of(kind: &str) -> Option<&str> {
    kind.strip_suffix(".saga-timer.v1")
}

/// The notice that a command is a dead letter. No answer will come unless an operator redrives it.
pub const GIVEN_UP: &str = "malote.saga.given-up.v1";

/// The payload of [`GIVEN_UP`].
#[derive(Debug, Serialize, Deserialize)]
pub struct GivenUp {
    /// Why the command was given up.
    pub reason: String,
}

/// The payload of a timer, or of another message of its type.
#[derive(Deserialize)]
pub(in crate::saga) struct FiredTimer {
    /// Its name. Null starts the saga. An earlier release cannot read that, so it makes a dead letter instead of ignoring it.
    #[serde(default)]
    pub timer: Value,
    pub signal: Option<Signal>,
    pub cancel: Option<Cancellation>,
}

impl Cancellation {
    /// Decodes a message, if it is a cancellation.
    pub fn of(envelope: &Envelope) -> Option<Self> {
        coordinator_of(&envelope.kind).and_then(|_| from_json::<FiredTimer>(&envelope.payload).ok()?.cancel)
    }
}

/// The message of an instance's timer, with its attributes. Without a name, it starts the instance.
pub fn timer(
    timers: &EventType,
    instance: &Stored,
    origin: Option<&Origin>,
    name: Option<&str>,
) -> (Message, Vec<(String, String)>) {
    let (EventType { name: kind, topic }, payload) = (timers.clone(), json!({ "timer": name }).to_string().into());
    let message =
        Message { kind, topic, key: instance.id.to_string(), content_type: "application/json".into(), payload };
    (message, attributes(&instance.definition, instance.version, instance.id, origin))
}

/// Seals a message with attributes.
///
/// # Errors
/// A rejection, if it is invalid.
pub fn seal(sealer: &Sealer, message: Message, attributes: Vec<(String, String)>) -> Outcome<Envelope> {
    let sealed = sealer.seal(message).map(|sealed| Envelope { headers: attributes, ..sealed });
    sealed.and_then(|sealed| sealed.check().map(|()| sealed)).map_err(|invalid| Failure::reject(invalid.to_string()))
}
