//! Deferred replies in the table `operation` (docs/design/sagas.md).

use crate::{
    event::{Causation, Envelope, Event, Message, Sealer, TraceContext},
    failure::Class,
    port::{Columns, FromRow, InspectFuture, StoreError, Unreadable, text},
    saga::{Address, CommandType, OperationId, protocol::deferred_reply::ReplyOutcome, restore::Origin},
};
use serde::{Deserialize, Serialize};
use std::{any::Any, collections::BTreeMap, error::Error, time::Duration};

/// The longest reference, in bytes.
const MAX_REFERENCE: usize = 255;

/// A store's [`Store::Tx`](crate::Store::Tx).
pub type AnyTx = dyn Any + Send;

/// The operations whose replies are deferred.
pub trait DeferredReplies {
    /// Stores an operation as pending, or as compensated if its compensation has arrived during its call. Returns `false`
    /// if an unanswered operation has the reference; the transaction must then roll back.
    fn defer_reply<'a>(&'a self, tx: &'a mut AnyTx, deferral: Deferral<'a>) -> InspectFuture<'a, bool>;
    /// Whether an operation's reply was deferred. Until it is sent, the operation reads as `CalledOff`.
    fn is_deferred<'a>(
        &'a self,
        tx: &'a mut AnyTx,
        consumer: &'a str,
        operation: &'a OperationId,
    ) -> InspectFuture<'a, bool>;
    /// Groups the operations that have been pending for `age` or longer, up to `limit` of them.
    fn pending_replies(&self, age: Duration, limit: u32) -> InspectFuture<'_, Vec<PendingReplies>>;
}

/// The arguments of [`DeferredReplies::defer_reply`].
pub struct Deferral<'a> {
    /// The service.
    pub consumer: &'a str,
    /// The operation's ID.
    pub operation: &'a str,
    /// The participant's name for it.
    pub reference: &'a str,
    /// A [`ReplyRoute`] as JSON.
    pub route: &'a str,
    /// That of its command, if it belongs to a saga.
    pub fingerprint: Option<&'a str>,
}

/// Checks a reference as the SQL function `reply_later` does.
pub fn check_reference(reference: &str) -> Result<(), String> {
    if reference.trim().is_empty() || reference.len() > MAX_REFERENCE || reference.contains('\0') {
        return Err(format!(
            "a reply's reference must have 1 to {MAX_REFERENCE} bytes, and be neither blank nor contain NUL"
        ));
    }
    Ok(())
}

/// The attributes that a reply copies from its command.
pub fn reply_attributes(address: &Address, origin: Option<&Origin>) -> Vec<(String, String)> {
    address.headers().into_iter().chain(origin.map(Origin::attribute)).collect()
}

/// What a reply needs of its command. The SQL functions use the same JSON.
#[derive(Serialize, Deserialize)]
pub struct ReplyRoute {
    command: String,
    key: String,
    /// The topic of each reply type; `None` if they are not declared.
    replies: Option<BTreeMap<String, String>>,
    address: BTreeMap<String, String>,
    headers: Inherited,
}

#[derive(Serialize, Deserialize)]
struct Inherited {
    correlationid: Option<String>,
    causationid: Option<uuid::Uuid>,
    traceparent: Option<String>,
    tracestate: Option<String>,
}

impl ReplyRoute {
    /// `cause` is what an immediate reply would have.
    pub fn new(command: &Envelope, types: &CommandType, address: Option<&Address>, cause: &Causation) -> Self {
        let address = address.map(|address| reply_attributes(address, Origin::of(command).as_ref()));
        Self {
            command: text(&command.kind),
            key: text(&command.key),
            replies: Some(types.answers().map(|reply| (reply.name.clone(), reply.topic.clone())).collect()),
            address: address.into_iter().flatten().map(|(name, value)| (name, text(&value))).collect(),
            headers: Inherited {
                correlationid: cause.correlation_id.as_deref().map(text),
                causationid: cause.causation_id,
                traceparent: cause.trace.as_ref().map(|trace| text(&trace.parent)),
                tracestate: cause.trace.as_ref().and_then(|trace| trace.state.as_deref().map(text)),
            },
        }
    }

    fn cause(&self) -> Causation {
        let Inherited { correlationid, causationid, traceparent, tracestate } = &self.headers;
        let trace = traceparent.clone().map(|parent| TraceContext { parent, state: tracestate.clone() });
        Causation { correlation_id: correlationid.clone(), causation_id: *causationid, trace }
    }
}

/// The operation that a reference names.
pub struct DeferredOperation {
    /// Its ID.
    pub id: String,
    route: ReplyRoute,
    is_answered: bool,
    is_compensated: bool,
}

impl DeferredOperation {
    /// Returns the envelope to publish and store; `None` if the operation has a reply already.
    pub fn seal(&self, sealer: &Sealer, reply: Message) -> Result<Option<Envelope>, StoreError> {
        let route = &self.route;
        if let Some(replies) = route.replies.as_ref().filter(|replies| !replies.contains_key(&reply.kind)) {
            let expected = Vec::from_iter(replies.keys().map(String::as_str)).join(" or ");
            return Err(invalid(format!("{} is not a reply to {}; send {expected}", reply.kind, route.command)));
        }
        if self.is_answered {
            return Ok(None);
        }
        let sealed = Sealer { cause: route.cause(), ..sealer.clone() }.seal(reply).map_err(invalid)?;
        let envelope = Envelope { headers: route.address.clone().into_iter().collect(), ..sealed };
        envelope.check().map_err(invalid)?;
        Ok(Some(envelope))
    }

    /// The outcome of replying to it.
    pub fn outcome(&self) -> ReplyOutcome {
        match (self.is_answered, self.is_compensated) {
            (true, _) => ReplyOutcome::Duplicate,
            (false, true) => ReplyOutcome::Compensated,
            (false, false) => ReplyOutcome::Sent,
        }
    }
}

impl FromRow for DeferredOperation {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            id: row.get("id")?,
            route: row.json("route")?,
            is_answered: row.get::<Option<String>>("type")?.is_some(),
            is_compensated: row.get("compensated")?,
        })
    }
}

/// The context of the errors of `send_reply`.
pub const SENDING_REPLY: &str = "sending a deferred reply";

/// Serializes the argument of `send_reply`.
pub fn reply_message(reply: impl Event) -> Result<Message, StoreError> {
    Message::of(&reply).map_err(invalid)
}

fn invalid(why: impl Into<Box<dyn Error + Send + Sync>>) -> StoreError {
    StoreError { doing: SENDING_REPLY.into(), class: Class::Final, source: why.into() }
}

/// The pending operations of one consumer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PendingReplies {
    /// The consumer.
    pub consumer: String,
    /// Their number.
    pub count: u64,
    /// How long the oldest has been pending.
    pub age: Duration,
}

impl FromRow for PendingReplies {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { consumer: row.get("consumer")?, count: row.get("count")?, age: row.get("age")? })
    }
}
