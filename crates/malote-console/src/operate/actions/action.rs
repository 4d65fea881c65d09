//! The actions, with their names and the options that each takes.

use crate::operate::acts::Verb;
use malote::inspect::Permission;
use serde::{Deserialize, Serialize};

/// A repair action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Action {
    /// Returns dead letters to their consumer or relay.
    Redrive,
    /// Deletes dead letters.
    Discard,
    /// Makes parked keys due now.
    Retry,
    /// Republishes outbox rows.
    Replay,
    /// Closes incidents.
    Resolve,
    /// Erases the failed messages of a key.
    Erase,
    /// Resends the commands of waiting or failed steps.
    SagaRetry,
    /// Marks a step as done.
    SagaSkip,
    /// Compensates the completed steps.
    SagaCompensate,
    /// Ends sagas without compensation.
    SagaAbandon,
    /// Sends a signal to sagas.
    SagaSignal,
    /// Moves sagas to another version of their document.
    SagaUpgrade,
}

impl Action {
    /// The permission that it requires.
    pub fn needs(self) -> Permission {
        if self == Self::Erase { Permission::Administer } else { Permission::Act }
    }

    /// Whether it applies to sagas.
    pub fn is_saga(self) -> bool {
        matches!(
            self,
            Self::SagaRetry
                | Self::SagaSkip
                | Self::SagaCompensate
                | Self::SagaAbandon
                | Self::SagaSignal
                | Self::SagaUpgrade
        )
    }

    /// Its subcommand.
    pub fn command(self) -> &'static str {
        self.words()[0]
    }

    /// Its name in the audit log and in reports.
    pub fn name(self) -> &'static str {
        self.command().trim_start_matches("dead ")
    }

    /// Its verb.
    pub fn verb(self) -> &'static str {
        self.name().trim_start_matches("saga ")
    }

    /// What it applies to, in the singular.
    pub fn noun(self) -> &'static str {
        self.words()[1]
    }

    /// Its past participle.
    pub fn done(self) -> &'static str {
        self.words()[2]
    }

    /// The refusal of an ID that does not exist.
    pub fn not_found(self) -> &'static str {
        match self {
            Self::Resolve => "no open incident has this ID",
            Self::Retry => "this event is not waiting for a retry",
            _ if self.is_saga() => "no such saga",
            _ => "no such dead letter",
        }
    }

    fn words(self) -> [&'static str; 3] {
        match self {
            Self::Redrive => ["dead redrive", "dead letter", "redriven"],
            Self::Discard => ["dead discard", "dead letter", "discarded"],
            Self::Retry => ["retry", "parked key", "scheduled for immediate retry"],
            Self::Replay => ["replay", "row", "replayed"],
            Self::Resolve => ["resolve", "incident", "resolved"],
            Self::Erase => ["erase", "message", "erased"],
            Self::SagaRetry => ["saga retry", "saga", "queued for retry"],
            Self::SagaSkip => ["saga skip", "saga", "queued to skip the step"],
            Self::SagaCompensate => ["saga compensate", "saga", "queued for compensation"],
            Self::SagaAbandon => ["saga abandon", "saga", "queued to be abandoned"],
            Self::SagaSignal => ["saga signal", "saga", "signalled"],
            Self::SagaUpgrade => ["saga upgrade", "saga", "queued for the upgrade"],
        }
    }

    pub(super) fn accepts(self, option: Parameter) -> bool {
        use Parameter::*;
        let failures = matches!(self, Self::Redrive | Self::Discard | Self::Retry);
        match option {
            Key => self != Self::Resolve,
            Type | Topic | Since | Until => failures || matches!(self, Self::Replay | Self::Resolve),
            Event => failures || self == Self::Replay,
            By | Class => failures,
            Cause => failures || self.is_saga(),
            Definition | Version | Status | OlderThan | AtStep => self.is_saga(),
            ForceStale => self == Self::Redrive,
            ForceExpired | ToTopic | Consumer => self == Self::Replay,
            Step => matches!(self, Self::SagaRetry | Self::SagaSkip),
            Reply => self == Self::SagaSkip,
            Signal | Payload => self == Self::SagaSignal,
            ToVersion | KeepCondition => self == Self::SagaUpgrade,
            // an erasure is one transaction, for one key
            All | Rate | Limit | Continue => self != Self::Erase,
        }
    }
}

/// A filter or an option of a request.
#[derive(Clone, Copy)]
pub(super) enum Parameter {
    All,
    Type,
    Topic,
    Key,
    Event,
    By,
    Class,
    Cause,
    Since,
    Until,
    Definition,
    Version,
    Status,
    AtStep,
    OlderThan,
    ForceStale,
    ForceExpired,
    ToTopic,
    Consumer,
    Step,
    Signal,
    Reply,
    Payload,
    ToVersion,
    KeepCondition,
    Rate,
    Limit,
    Continue,
}

impl Parameter {
    /// Its name on the command line.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::All => "all",
            Self::Type => "type",
            Self::Topic => "topic",
            Self::Key => "key",
            Self::Event => "event",
            Self::By => "by",
            Self::Class => "class",
            Self::Cause => "cause",
            Self::Since => "since",
            Self::Until => "until",
            Self::Definition => "definition",
            Self::Version => "version",
            Self::Status => "status",
            Self::AtStep => "at-step",
            Self::OlderThan => "older-than",
            Self::ForceStale => "force-stale",
            Self::ForceExpired => "force-expired",
            Self::ToTopic => "to-topic",
            Self::Consumer => "consumer",
            Self::Step => "step",
            Self::Signal => "signal",
            Self::Reply => "reply",
            Self::Payload => "payload",
            Self::ToVersion => "to",
            Self::KeepCondition => "keep-condition",
            Self::Rate => "rate",
            Self::Limit => "limit",
            Self::Continue => "continue",
        }
    }
}

impl From<Verb> for Action {
    fn from(verb: Verb) -> Self {
        match verb {
            Verb::Retry => Self::Retry,
            Verb::Redrive => Self::Redrive,
            Verb::Discard => Self::Discard,
            Verb::Erase => Self::Erase,
            Verb::SagaRetry => Self::SagaRetry,
            Verb::SagaSkip => Self::SagaSkip,
            Verb::SagaCompensate => Self::SagaCompensate,
            Verb::SagaAbandon => Self::SagaAbandon,
        }
    }
}
