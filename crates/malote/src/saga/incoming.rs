//! Decodes a coordinator's incoming messages into an instance and an input, and defines why one may be deferred.

use super::{
    cancellation,
    history::Sender,
    notice::{FiredTimer, GIVEN_UP, GivenUp, LAST_DELIVERY},
};
use crate::any_handler::rejected;
use chrono::{DateTime, Utc};
use malote_core::{
    Class, Envelope, EventType, Failure, Outcome, StoreError, chain, from_json,
    internal::saga_origins::NOT_FOUND,
    saga::{Address, DEFINITION, Disposition, INSTANCE, Input, Loaded, Reply, VERSION},
};
use serde_json::Value;
use std::time::Duration;
use uuid::Uuid;

/// Part of the error of a message that waits while its saga is held.
pub(super) const HELD: &str = "a restore has lost a saga with this ID or cause";

// The first delays. They grow while a message waits for the same reason.
/// How long an answer waits whose instance is not stored yet.
const EARLY_DELAY: Duration = Duration::from_millis(500);
/// How long a deadline waits for an answer that is parked.
const PARKED_DELAY: Duration = Duration::from_secs(1);
/// How long a message waits for a process that has code for its version.
const MISSING_CODE_DELAY: Duration = Duration::from_secs(5);

/// Defers a message whose instance is not stored.
pub(super) fn not_found(saga: Uuid, definition: &str) -> Failure {
    Failure::defer(
        EARLY_DELAY,
        format!("saga {saga} of {definition}{NOT_FOUND} yet, or it is in another database, or lost"),
    )
}

/// Defers a message without a time limit: the last delivery of a dead letter would decide for the operator.
pub(super) fn held(saga: Uuid) -> Failure {
    Failure::unsupported(PARKED_DELAY, format!("saga {saga}: {HELD}; see `malote saga show`"))
}

/// The instance that a message is addressed to.
pub(super) struct Recipient {
    pub definition: String,
    pub version: u32,
    pub saga: Uuid,
    address: Option<Address>,
    /// When it was sent.
    pub sent: DateTime<Utc>,
    /// Set on the last delivery of a dead letter, to the reason.
    pub given_up: Option<String>,
    /// Set for a signal or a cancellation.
    pub sender: Option<Sender>,
}

impl Recipient {
    pub fn early(&self) -> Failure {
        not_found(self.saga, &self.definition)
    }

    /// Like [`held`], it has no time limit.
    pub fn cancellation_unproven(&self) -> Failure {
        let why = "its pivot waits for an unproven cancellation; redrive or discard that dead letter";
        Failure::unsupported(PARKED_DELAY, format!("saga {}: {why}", self.saga))
    }

    pub fn unproven(&self) -> Failure {
        Failure::reject(format!(
            "saga {}: nothing proves that this database has written this start, signal, cancellation or deadline. It is \
             forged, or from an earlier release and no longer in the outbox. Redrive it only if it is genuine. \
             A deadline with its ID does not fire again: check the saga",
            self.saga
        ))
    }

    pub fn answer_parked(&self) -> Failure {
        Failure::defer(PARKED_DELAY, format!("saga {}: a reply arrived before this deadline and is parked", self.saga))
    }

    pub fn catching_up(&self) -> Failure {
        let why = "it may not compensate before it has caught up with the saga that a restore has lost";
        Failure::unsupported(PARKED_DELAY, format!("saga {}: {why}", self.saga))
    }

    pub fn timer_not_set(&self) -> Failure {
        let why =
            format!("saga {}: this timer fired before a restore, and waits for the reply that sets it", self.saga);
        Failure::defer(PARKED_DELAY, why)
    }

    pub fn scan_pending(&self) -> Failure {
        let why = format!("saga {}: the timer topic has not been scanned for cancellations yet", self.saga);
        Failure::defer(PARKED_DELAY, why)
    }

    pub fn lacking(&self) -> Failure {
        let Self { definition, version, saga, .. } = self;
        Failure::unsupported(
            MISSING_CODE_DELAY,
            format!("saga {saga}: this process does not run version {version} of {definition}; start one that does"),
        )
    }

    /// Defers the message if the saga's row is unreadable, since a newer release may have written it.
    pub fn unreadable(&self, error: StoreError) -> Failure {
        match error.class {
            Class::Final => {
                let why =
                    format!("this process cannot read the saga; start one of the newest release: {}", chain(&error));
                Failure::unsupported(MISSING_CODE_DELAY, why)
            }
            _ => error.into(),
        }
    }

    pub fn disposition(&self, versions: &[u32], loaded: &Loaded) -> Disposition {
        match &self.address {
            Some(address) => address.receive(versions, loaded.row()),
            None => match loaded {
                Loaded::Present(_) if versions.contains(&self.version) => Disposition::Advance,
                Loaded::Present(_) => Disposition::Lacking,
                // a restore has lost the saga, and the handler that started it may run again
                Loaded::Absent => Disposition::Early,
                Loaded::Tombstone(_) => Disposition::Ended,
            },
        }
    }
}

/// Decodes a message; `None` if it belongs to no saga.
pub(super) fn read(timers: &EventType, envelope: &Envelope) -> Outcome<Option<(Recipient, Input)>> {
    if envelope.kind == timers.name {
        return read_timer(envelope).map(Some);
    }
    let Some(address) = Address::of(envelope).map_err(rejected)? else {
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
    let (sent, given_up) = (envelope.time, find(envelope, LAST_DELIVERY));
    // the state machine would take it for a signal, which needs a proof
    if matches!(&input, Input::Reply(reply) if reply.is_signal()) {
        let why = format!("saga {saga}: this reply poses as a signal; discard it, and find its sender");
        return if given_up.is_some() { Ok(None) } else { Err(Failure::reject(why)) };
    }
    Ok(Some((Recipient { definition, version, saga, address: Some(address), sent, given_up, sender: None }, input)))
}

fn read_timer(envelope: &Envelope) -> Outcome<(Recipient, Input)> {
    let (fired, to) = (decode::<FiredTimer>(envelope)?, timer_of(envelope)?);
    let denied = fired.cancel.as_ref().and_then(|cancel| cancel.denied.clone());
    let (actor, input) = match fired {
        FiredTimer { signal: Some(signal), .. } => {
            let payload = signal.payload.get().to_owned().into();
            (signal.actor, Input::signal(to.saga, &signal.kind, payload, Some(envelope.id)))
        }
        FiredTimer { cancel: Some(cancel), .. } => {
            (Some(envelope.source.clone()), cancellation::input(&envelope.source, cancel.reason))
        }
        FiredTimer { timer: Value::Null, .. } => return Ok((to, Input::Started)),
        FiredTimer { timer: Value::String(name), .. } => return Ok((to, Input::Deadline(name))),
        FiredTimer { .. } => return Err(Failure::reject(format!("the payload is not a valid {}", envelope.kind))),
    };
    Ok((Recipient { sender: Some(Sender { envelope: envelope.id, actor, denied }), ..to }, input))
}

/// The instance that an answer, a timer or a notice names.
pub(super) fn saga_of(envelope: &Envelope) -> Option<Uuid> {
    find(envelope, INSTANCE)?.parse().ok()
}

/// Whether this reason for a deferral is one of [`Recipient`]'s.
pub(crate) fn is_wait(envelope: &Envelope, why: &str) -> bool {
    saga_of(envelope).is_some_and(|saga| why.starts_with(&format!("saga {saga}")))
}

fn timer_of(envelope: &Envelope) -> Outcome<Recipient> {
    let need = |name: &str| {
        find(envelope, name).ok_or_else(|| Failure::reject(format!("the timer lacks the attribute {name}")))
    };
    let number = |name: &str| Failure::reject(format!("the timer's attribute {name} is invalid"));
    Ok(Recipient {
        definition: need(DEFINITION)?,
        version: need(VERSION)?.parse().map_err(|_| number(VERSION))?,
        saga: need(INSTANCE)?.parse().map_err(|_| number(INSTANCE))?,
        address: None,
        sender: None,
        sent: envelope.time,
        given_up: find(envelope, LAST_DELIVERY),
    })
}

fn find(envelope: &Envelope, attribute: &str) -> Option<String> {
    envelope.headers.iter().find(|(name, _)| name == attribute).map(|(_, value)| value.clone())
}

fn decode<T: serde::de::DeserializeOwned>(envelope: &Envelope) -> Outcome<T> {
    let failure = |why| Failure::reject(format!("the payload is not a valid {}: {why}", envelope.kind));
    from_json(&envelope.payload).map_err(failure)
}
