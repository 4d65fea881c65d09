//! A command and its answers with their types erased: what [`advance`](crate::saga::Saga::advance) works with.

use super::fields;
use crate::{
    event::{Contracts, Envelope, Message, from_json},
    failure::retry::Policy,
    saga::{Answered, Command, CommandType, Sent, Sleep},
};
use chrono::DateTime;
use std::time::Duration;
use uuid::Uuid;

pub(in crate::saga) type MakeFn<S, C> = Box<dyn Fn(&S, &str) -> C + Send + Sync>;
pub(in crate::saga) type FoldFn<S, R> = Box<dyn Fn(&mut S, &str, R) + Send + Sync>;
type EncodeFn<S> = Box<dyn Fn(&S, Asked<'_>) -> Result<Message, String> + Send + Sync>;
type ValidateFn = Box<dyn Fn(Answered, &[u8]) -> Result<(), String> + Send + Sync>;
type DecodeFn<S> = Box<dyn Fn(&mut S, Asked<'_>, &str, &[u8]) -> DecodedReply + Send + Sync>;

/// The request that a reply answers.
#[derive(Clone, Copy, Default)]
pub(crate) struct Asked<'a> {
    pub part: &'a str,
    /// The part's element as JSON, if the state's list may no longer have it.
    pub element: Option<&'a str>,
    /// The payload of the command, unless the reply is a signal or an operator's.
    pub payload: Option<&'a str>,
    /// Whether the step has been undone before its reply.
    pub is_undone: bool,
    /// The other steps whose undos use its result, and were sent before this reply.
    pub missed_readers: &'a [String],
    /// For a function, the other steps whose replies in the same direction are still to come.
    pub running: &'a [String],
}

/// A decoded answer.
pub(in crate::saga) enum DecodedReply {
    /// Success; the result has been applied to the state.
    Done,
    /// It was refused, for this reason.
    Refused(String),
    /// It is an answer, and cannot be read.
    Unreadable(String),
    /// It is no answer to this command.
    Other,
}

/// One command with its answers.
pub(crate) struct Exchange<S> {
    pub types: CommandType,
    /// Adds the contracts of these types.
    pub contracts: fn(&mut Contracts),
    pub deadline: Option<Duration>,
    pub policy: Option<Policy>,
    pub local: bool,
    /// Whether it calls a function of the saga's own service. A missing reply then makes the saga stuck, also before
    /// the pivot.
    pub is_function: bool,
    /// Whether a failure to build the command or to apply a reply is a fault; see `faults.rs`.
    pub(in crate::saga) fallible: bool,
    /// The field names of the success answer.
    fields: &'static [&'static str],
    write: EncodeFn<S>,
    read: DecodeFn<S>,
    validate: ValidateFn,
}

/// An [`Exchange`] before its types are erased.
pub(in crate::saga) struct TypedExchange<S, C: Command> {
    pub make: MakeFn<S, C>,
    pub done: FoldFn<S, C::Done>,
    pub refused: FoldFn<S, C::Refused>,
    pub deadline: Option<Duration>,
    pub policy: Option<Policy>,
    pub local: bool,
}

impl<S: 'static, C: Command> TypedExchange<S, C> {
    pub fn new(make: MakeFn<S, C>) -> Self {
        Self {
            make,
            done: Box::new(|_, _, _| ()),
            refused: Box::new(|_, _, _| ()),
            deadline: None,
            policy: None,
            local: false,
        }
    }

    pub fn erase(self) -> Exchange<S> {
        let Self { make, done, refused, deadline, policy, local } = self;
        let types = CommandType::of::<C>();
        let (done_type, refused_type) =
            (types.done.name.clone(), types.refused.as_ref().map(|refused| refused.name.clone()));
        let read = move |state: &mut S, Asked { part, .. }: Asked<'_>, kind: &str, payload: &[u8]| {
            if kind == done_type {
                decode::<C::Done>(kind, payload).map_or_else(DecodedReply::Unreadable, |answer| {
                    done(state, part, answer);
                    DecodedReply::Done
                })
            } else if Some(kind) == refused_type.as_deref() {
                decode::<C::Refused>(kind, payload).map_or_else(DecodedReply::Unreadable, |answer| {
                    let reason = answer.to_string();
                    refused(state, part, answer);
                    DecodedReply::Refused(reason)
                })
            } else {
                DecodedReply::Other
            }
        };
        let write = move |state: &S, Asked { part, .. }: Asked<'_>| {
            Message::of(&make(state, part)).map_err(|invalid| invalid.to_string())
        };
        let validate = |answer: Answered, payload: &[u8]| match answer {
            Answered::Done => decode::<C::Done>("signal", payload).map(drop),
            Answered::Refused => decode::<C::Refused>("signal", payload).map(drop),
        };
        let contracts = Contracts::add_request::<C>;
        let fields = fields::of::<C::Done>();
        Exchange {
            types,
            contracts,
            deadline,
            policy,
            local,
            is_function: false,
            fallible: false,
            fields,
            write: Box::new(write),
            read: Box::new(read),
            validate: Box::new(validate),
        }
    }
}

/// Constructors for types that are known only at run time. Errors name fields, never values.
impl<S: Clone + 'static> Exchange<S> {
    /// `write` receives the state and the part. `fold` returns the reason of a refusal; if it fails, its
    /// changes are discarded.
    pub fn request(
        types: CommandType,
        write: impl Fn(&S, Asked<'_>) -> Result<Message, String> + Send + Sync + 'static,
        fold: impl Fn(&mut S, Asked<'_>, Answered, &[u8]) -> Result<String, String> + Send + Sync + 'static,
    ) -> Self {
        let answers = types.clone();
        let read = move |state: &mut S, asked: Asked<'_>, kind: &str, payload: &[u8]| {
            let Some(answer) = answer_of(&answers, kind) else { return DecodedReply::Other };
            let mut changed = state.clone();
            let decoded = match (fold(&mut changed, asked, answer, payload), answer) {
                (Err(why), _) => return DecodedReply::Unreadable(why),
                (Ok(_), Answered::Done) => DecodedReply::Done,
                (Ok(reason), Answered::Refused) => DecodedReply::Refused(reason),
            };
            *state = changed;
            decoded
        };
        Self {
            types,
            contracts: |_| (),
            deadline: None,
            policy: None,
            local: false,
            is_function: false,
            fallible: true,
            fields: &[],
            write: Box::new(write),
            read: Box::new(read),
            validate: Box::new(|_, _| Ok(())),
        }
    }

    /// `validate` checks a signal on arrival, without the state. One that fails is ignored.
    pub fn wait(
        done: &str,
        refused: Option<&str>,
        deadline: Duration,
        validate: impl Fn(Answered, &[u8]) -> Result<(), String> + Send + Sync + 'static,
        fold: impl Fn(&mut S, Asked<'_>, Answered, &[u8]) -> Result<String, String> + Send + Sync + 'static,
    ) -> Self {
        let exchange =
            Self::request(CommandType::wait(done, refused), |_, _| Err("a wait has no command".into()), fold);
        Self { deadline: Some(deadline), validate: Box::new(validate), ..exchange }
    }

    pub fn sleep(duration: Duration) -> Self {
        Self { deadline: Some(duration), ..TypedExchange::<S, Sleep>::new(Box::new(|_, _| Sleep)).erase() }
    }
}

impl<S> Exchange<S> {
    /// Its timeout and retry policy, with `default` for what the definition leaves unset. `None` for a local command.
    pub fn policy(&self, default: Policy) -> Option<Policy> {
        let policy = if self.types.is_passive() { default.attempts(1) } else { self.policy.unwrap_or(default) };
        (!self.local).then_some(Policy { deadline: self.deadline.unwrap_or(policy.deadline), ..policy })
    }

    /// Builds the command from the state. Fails if it could never be sent.
    pub fn command(&self, state: &S, asked: Asked<'_>) -> Result<Sent, String> {
        (self.write)(state, asked).and_then(check_deliverable).map(|message| Sent {
            kind: message.kind,
            topic: message.topic,
            key: message.key,
            payload: String::from_utf8_lossy(&message.payload).into_owned(), // JSON is UTF-8
        })
    }

    /// The success answer's field names as a suffix for error messages; empty if they are unknown.
    pub fn fields(&self) -> String {
        if self.fields.is_empty() { String::new() } else { format!(" (its fields: {})", self.fields.join(", ")) }
    }

    /// Checks a signal's payload without applying it.
    pub(in crate::saga) fn validate(&self, kind: &str, payload: &[u8]) -> Result<(), String> {
        answer_of(&self.types, kind).map_or(Ok(()), |answer| (self.validate)(answer, payload))
    }

    /// Decodes an answer and, if it is readable, applies it to the state.
    pub(in crate::saga) fn apply_reply(
        &self,
        state: &mut S,
        asked: Asked<'_>,
        kind: &str,
        payload: &[u8],
    ) -> DecodedReply {
        (self.read)(state, asked, kind, payload)
    }
}

fn answer_of(types: &CommandType, kind: &str) -> Option<Answered> {
    let mut answers = types.answers().zip([Answered::Done, Answered::Refused]);
    answers.find(|(event, _)| event.name == kind).map(|(_, answer)| answer)
}

fn decode<T: serde::de::DeserializeOwned>(kind: &str, payload: &[u8]) -> Result<T, String> {
    from_json(payload).map_err(|why| format!("the payload is not a valid {kind}: {why}"))
}

/// Checks a command before it is recorded as sent, so that the saga never waits for an undeliverable one.
pub(in crate::saga) fn check_deliverable(message: Message) -> Result<Message, String> {
    const ADDRESS: usize = 1024; // room for the address that it travels with
    let envelope = Envelope {
        id: Uuid::nil(),
        kind: message.kind.clone(),
        topic: message.topic.clone(),
        key: message.key.clone(),
        source: String::new(),
        time: DateTime::UNIX_EPOCH,
        content_type: message.content_type.clone(),
        correlation_id: None,
        causation_id: None,
        trace: None,
        hop: None,
        sequence: None,
        headers: vec![(String::new(), " ".repeat(ADDRESS))],
        payload: message.payload.clone(),
    };
    envelope.check().map(|()| message).map_err(|invalid| invalid.to_string())
}
