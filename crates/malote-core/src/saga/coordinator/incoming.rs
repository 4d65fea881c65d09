//! Decodes a coordinator's incoming messages: replies, timers, signals, cancellations and notices of dead letters.

use super::{
    history::Sender,
    messages::{FiredTimer, GIVEN_UP, GivenUp, LAST_DELIVERY},
};
use crate::{
    event::{Envelope, EventType, from_json},
    failure::{Failure, Outcome},
    port::AuditInfo,
    saga::{
        Address, DEFINITION, Disposition, ErasedSaga, INSTANCE, Input, Loaded, Reply, SagaAction, VERSION,
        protocol::functions::{RUN, UNDONE, VOID_RESULT, attribute},
        restore::Wait,
    },
};
use serde_json::Value;
use uuid::Uuid;

/// A message for one saga.
pub struct Incoming<'e> {
    /// The message as it came.
    pub envelope: &'e Envelope,
    /// The name of the saga's definition.
    pub definition: String,
    /// Its version.
    pub version: u32,
    /// The instance.
    pub saga: Uuid,
    /// What it means to the state machine.
    pub input: Input,
    /// Set on the last delivery of a dead letter, to the reason.
    pub given_up: Option<&'e str>,
    /// Set for a signal or a cancellation.
    pub sender: Option<Sender>,
    /// Set for a reply or a notice.
    address: Option<Address>,
}

impl<'e> Incoming<'e> {
    /// Decodes a message; `None` if it belongs to no saga. `timers` is the type of the coordinator's own messages.
    ///
    /// # Errors
    /// A rejection, if it is invalid.
    pub fn read(timers: &EventType, envelope: &'e Envelope) -> Outcome<Option<Self>> {
        if envelope.kind == timers.name {
            return Self::read_own(envelope).map(Some);
        }
        let Some(address) = Address::of(envelope).map_err(|bad| Failure::reject(bad.to_string()))? else {
            return Ok(None);
        };
        let operation = address.operation.clone();
        let input = match envelope.kind.as_str() {
            GIVEN_UP => Input::GivenUp { operation, reason: decode::<GivenUp>(envelope)?.reason },
            kind => Input::Reply(Reply {
                operation,
                kind: kind.to_owned(),
                payload: envelope.payload.clone(),
                envelope: Some(envelope.id),
            }),
        };
        let (definition, version, saga) = (address.definition.clone(), address.version, address.operation.saga);
        let given_up = attribute(envelope, LAST_DELIVERY);
        // the state machine would take it for a signal, which needs a proof
        if matches!(&input, Input::Reply(reply) if reply.is_signal()) {
            let why = format!("saga {saga}: this reply poses as a signal; discard it, and find its sender");
            return if given_up.is_some() { Ok(None) } else { Err(Failure::reject(why)) };
        }
        Ok(Some(Self { envelope, definition, version, saga, input, given_up, sender: None, address: Some(address) }))
    }

    fn read_own(envelope: &'e Envelope) -> Outcome<Self> {
        let fired = decode::<FiredTimer>(envelope)?;
        let need = |name: &str| {
            attribute(envelope, name).ok_or_else(|| Failure::reject(format!("the timer lacks the attribute {name}")))
        };
        let invalid = |name: &str| Failure::reject(format!("the timer's attribute {name} is invalid"));
        let (definition, version) =
            (need(DEFINITION)?.to_owned(), need(VERSION)?.parse().map_err(|_| invalid(VERSION))?);
        let saga = need(INSTANCE)?.parse().map_err(|_| invalid(INSTANCE))?;
        let denied = fired.cancel.as_ref().and_then(|cancel| cancel.denied.clone());
        let given_up = attribute(envelope, LAST_DELIVERY);
        // a last delivery is a copy, and the history names the message that its sender knows
        let original = given_up.and(envelope.causation_id).unwrap_or(envelope.id);
        let from = |actor| Some(Sender { envelope: original, actor, denied });
        let (input, sender) = match fired {
            FiredTimer { signal: Some(signal), .. } => {
                let payload = signal.payload.get().to_owned().into();
                (Input::signal(saga, &signal.kind, payload, Some(envelope.id)), from(signal.actor))
            }
            FiredTimer { cancel: Some(cancel), .. } => {
                (cancellation(&envelope.source, cancel.reason), from(Some(envelope.source.clone())))
            }
            FiredTimer { timer: Value::Null, .. } => (Input::Started, None),
            FiredTimer { timer: Value::String(name), .. } => (Input::Deadline(name), None),
            FiredTimer { .. } => return Err(Failure::reject(format!("the payload is not a valid {}", envelope.kind))),
        };
        Ok(Self { envelope, definition, version, saga, input, given_up, sender, address: None })
    }

    /// Whether the committed steps of a run have to be taken before it. A step's own reply leaves the saga on the run's path.
    pub fn may_follow_run(&self) -> bool {
        match self.input {
            Input::Started => false,
            Input::Reply(_) => attribute(self.envelope, RUN).is_some(),
            _ => true,
        }
    }

    /// What the state machine gets. A function's result is left out if its undo has had to run without it.
    pub fn input_for(&self, code: &dyn ErasedSaga) -> Input {
        match &self.input {
            Input::Reply(reply)
                if attribute(self.envelope, UNDONE).is_some() && code.is_function(&reply.operation.leg.step) =>
            {
                Input::Reply(Reply { payload: VOID_RESULT.into(), ..reply.clone() })
            }
            input => input.clone(),
        }
    }

    /// The failure that defers it.
    pub fn defer(&self, wait: Wait) -> Failure {
        wait.failure(self.saga, &self.definition, self.version)
    }

    pub(in crate::saga) fn disposition(&self, versions: &[u32], loaded: &Loaded) -> Disposition {
        match (&self.address, loaded) {
            (Some(address), _) => address.receive(versions, loaded.row()),
            (None, Loaded::Present(_)) if versions.contains(&self.version) => Disposition::Advance,
            (None, Loaded::Present(_)) => Disposition::Lacking,
            // a restore has lost the saga, and the handler that started it may run again
            (None, Loaded::Absent) => Disposition::Early,
            (None, Loaded::Tombstone(_)) => Disposition::Ended,
        }
    }
}

/// The input of a cancellation.
pub(in crate::saga) fn cancellation(actor: &str, reason: Option<String>) -> Input {
    let reason = reason.filter(|reason| !reason.trim().is_empty()).unwrap_or_else(|| "cancelled".into());
    Input::Act(AuditInfo { actor: actor.to_owned(), reason }, SagaAction::TurnBack)
}

/// The instance that a message names.
pub fn saga_of(envelope: &Envelope) -> Option<Uuid> {
    attribute(envelope, INSTANCE)?.parse().ok()
}

fn decode<T: serde::de::DeserializeOwned>(envelope: &Envelope) -> Outcome<T> {
    let failure = |why| Failure::reject(format!("the payload is not a valid {}: {why}", envelope.kind));
    from_json(&envelope.payload).map_err(failure)
}
