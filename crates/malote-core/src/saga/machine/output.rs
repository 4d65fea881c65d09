//! The output of the state machine: commands, timers and history entries for the coordinator to write.

use crate::{
    event::Message,
    saga::{Address, Direction, LegId, OperationId, Sent, Status},
};
use serde::{Deserialize, Serialize};
use std::{fmt, time::Duration};
use uuid::Uuid;

/// The result of an [`Input`](crate::saga::Input). It must be written in one transaction with the changed instance.
#[derive(Clone, Debug, PartialEq)]
pub struct Decision {
    /// Whether the input was applied.
    pub verdict: Verdict,
    /// Commands to send, in this order.
    pub sends: Vec<Send>,
    /// Timers to set and cancel, in this order.
    pub timers: Vec<Timer>,
    /// Entries to append to the history, in this order.
    pub log: Vec<Entry>,
    /// The final status, if this input has ended the saga.
    pub ended: Option<Status>,
}

/// Whether an input was applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// It was applied.
    Acted,
    /// It changes nothing, for this reason. The history records it, unless the instance belongs to another definition.
    Ignored(IgnoredReason),
    /// An operator action is not allowed, with advice on what to do instead. Nothing was changed or recorded.
    Denied(String),
}

/// Why an input changes nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum IgnoredReason {
    /// A second start.
    StartedAlready,
    /// The saga has ended.
    Ended,
    /// The operation was never asked for.
    NotAsked,
    /// Answered already: a duplicate, or a contradiction.
    AnsweredAlready,
    /// It was not waited for any more.
    NotAwaited,
    /// It answers an earlier attempt.
    EarlierAttempt,
    /// The message is not an answer to this command.
    NoAnswer,
    /// The answer is unreadable, and no longer needed.
    Unreadable,
    /// The timer was cancelled or has already fired.
    NotSet,
    /// The instance is of another definition or version, or not of a shape that this one makes.
    NotOurs,
    /// No step waits for a signal of this type.
    UnknownSignal,
    /// The signal's payload is invalid. Its step still accepts a valid one.
    InvalidSignal,
}

impl fmt::Display for IgnoredReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::StartedAlready => "it has started already",
            Self::Ended => "the saga has ended",
            Self::NotAsked => "this was never asked for",
            Self::AnsweredAlready => "it was answered already",
            Self::NotAwaited => "it is not waited for any more",
            Self::EarlierAttempt => "it answers an attempt that is over",
            Self::NoAnswer => "it is no answer to what was asked",
            Self::Unreadable => "it came late, and cannot be read",
            Self::NotSet => "this timer is not set",
            Self::NotOurs => "the instance is of another definition or version",
            Self::UnknownSignal => "no step waits for this signal",
            Self::InvalidSignal => "the signal's payload is invalid",
        })
    }
}

/// A command that is to be sent.
#[derive(Clone, Debug, PartialEq)]
pub struct Send {
    /// Its saga and operation, which travel in the envelope's attributes.
    pub address: Address,
    /// The command.
    pub message: Message,
    /// Whether it goes to the service's own handler instead of the outbox. The answer is the next input, in the same
    /// transaction.
    pub local: bool,
}

impl Send {
    pub(in crate::saga) fn new(address: Address, sent: &Sent, local: bool) -> Self {
        let message = Message {
            kind: sent.kind.clone(),
            topic: sent.topic.clone(),
            key: sent.key.clone(),
            content_type: "application/json".into(),
            payload: sent.payload.clone().into(),
        };
        Self { address, message, local }
    }
}

/// A change to an instance's timers. Each name is set once, and fires once or is cancelled.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Timer {
    /// Fire after this time, by the database's clock; give its name to
    /// [`Input::Deadline`](crate::saga::Input::Deadline).
    Set {
        /// Its name.
        name: String,
        /// The delay from this transaction.
        after: Duration,
    },
    /// Cancel the timer, unless it has already fired.
    Cancel {
        /// Its name.
        name: String,
    },
}

/// Returns the deterministic id of the scheduled envelope for an instance's timer.
pub fn timer_id(saga: Uuid, name: &str) -> Uuid {
    Uuid::new_v5(&saga, name.as_bytes())
}

/// One line of an instance's history: an intent ([`EntryKind::Asked`]), or an outcome.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// Its number in the instance, from 1.
    pub n: u64,
    /// The kind of entry.
    pub what: EntryKind,
    /// The step; `None` if the entry is about the whole saga.
    pub leg: Option<LegId>,
    /// Whether the step was being executed or compensated.
    pub direction: Option<Direction>,
    /// In which attempt.
    pub attempt: Option<u32>,
    /// The envelope of the input. For [`EntryKind::Asked`], the coordinator fills in the command's envelope.
    pub envelope: Option<Uuid>,
    /// A reason or note for operators.
    pub reason: Option<String>,
    /// The operator, if one acted.
    pub actor: Option<String>,
}

impl Entry {
    /// Returns the entry's operation in the instance `saga`.
    pub fn operation(&self, saga: Uuid) -> Option<OperationId> {
        let (leg, direction, attempt) = (self.leg.clone()?, self.direction?, self.attempt?);
        Some(OperationId { saga, leg, direction, attempt })
    }
}

/// The kind of a history entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum EntryKind {
    /// The saga began.
    Started,
    /// The intent: a command goes out, or a wait or a sleep begins.
    Asked,
    /// It was done.
    Done,
    /// It was refused.
    Refused,
    /// No answer came in time.
    Silent,
    /// The saga stopped waiting; the outcome is unknown.
    Unknown,
    /// A compensation failed, and is no longer retried.
    Failed,
    /// An answer that cannot be read.
    Unreadable,
    /// A command could not be built, or could never be delivered.
    Unfit,
    /// The step's condition did not hold, or it had no parts.
    LeftOut,
    /// An operator retried the step.
    Retried,
    /// An operator marked the step as done.
    Skipped,
    /// The saga began to compensate.
    TurnedBack,
    /// The saga cannot go on by itself.
    Stuck,
    /// The saga ended with everything done.
    Completed,
    /// The saga ended with everything undone.
    Compensated,
    /// An operator abandoned the saga.
    Abandoned,
    /// An input that changed nothing.
    Ignored,
    /// A signal arrived before its step was reached, and is kept for it.
    Kept,
    /// An operator moved the saga to another version of its document.
    Upgraded,
}

impl EntryKind {
    /// Returns the name used in output for operators and scripts.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Started => "started",
            Self::Asked => "asked",
            Self::Done => "done",
            Self::Refused => "refused",
            Self::Silent => "silent",
            Self::Unknown => "unknown",
            Self::Failed => "failed",
            Self::Unreadable => "unreadable",
            Self::Unfit => "unfit",
            Self::LeftOut => "left out",
            Self::Retried => "retried",
            Self::Skipped => "skipped",
            Self::TurnedBack => "turned back",
            Self::Stuck => "stuck",
            Self::Completed => "completed",
            Self::Compensated => "compensated",
            Self::Abandoned => "abandoned",
            Self::Ignored => "ignored",
            Self::Kept => "kept",
            Self::Upgraded => "upgraded",
        }
    }
}
