//! Acts on the messages and sagas of a service, as the pages carry them out, and their outcomes, which the command uses, too.
//!
//! ```text
//!   ActRequest, in a page's address ─▶ run, dry ─▶ run ─▶ Watched ─▶ outcomes: handled, failed again, waiting
//! ```
//!
//! The store checks and audits each act. Whether somebody may do it is asked before, by [`Verb::needs`].

#[doc(hidden)]
pub mod control;
mod outcome;
mod run;

pub use outcome::{Outcome, State, Watched};
pub use run::{Done, Refusal, is_possible, run};

use malote::{inspect::Permission, saga::SagaAction};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// The former name of [`ActRequest`].
#[deprecated(note = "is called `ActRequest`")]
#[doc(hidden)]
pub type Task = ActRequest;

/// An act and its target. One optional field names the target, or `of` and `cause` together; without a target nothing is
/// done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ActRequest {
    /// The service.
    pub service: String,
    /// The act.
    pub act: Verb,
    /// A dead letter, by its number.
    pub letter: Option<i64>,
    /// Parked messages of this topic, if their type is unknown.
    pub topic: Option<String>,
    /// Messages of this consumer or relay only.
    pub by: Option<String>,
    /// Messages of this type, or sagas of this definition,
    pub of: Option<String>,
    /// which failed for one cause; see [`cause_id`](crate::failures::cause_id).
    pub cause: Option<Uuid>,
    /// Dead letters up to this number: those that somebody has seen.
    pub seen: Option<i64>,
    /// A parked message, by its event.
    pub event: Option<Uuid>,
    /// Messages of this ordering key.
    pub key: Option<String>,
    /// A saga.
    pub saga: Option<Uuid>,
    /// Its step; all that wait where none is given.
    pub step: Option<String>,
    /// Also dead letters whose key has had a newer message handled.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub newer: bool,
}

/// An act.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Verb {
    /// The next attempt at parked messages is due now.
    Retry,
    /// Dead letters get another chance.
    Redrive,
    /// Dead letters are given up for good.
    Discard,
    /// The stored data of a key is erased.
    Erase,
    /// Steps of a saga are asked for again.
    SagaRetry,
    /// A step of a saga counts as done.
    SagaSkip,
    /// A saga turns back.
    SagaCompensate,
    /// A saga ends as it is.
    SagaAbandon,
}

impl ActRequest {
    /// An act without a target.
    pub fn new(service: &str, act: Verb) -> Self {
        Self {
            service: service.to_owned(),
            act,
            letter: None,
            topic: None,
            by: None,
            of: None,
            cause: None,
            seen: None,
            event: None,
            key: None,
            saga: None,
            step: None,
            newer: false,
        }
    }

    /// An act on a saga.
    pub fn saga(service: &str, saga: Uuid, deed: &SagaAction) -> Self {
        let act = match deed {
            SagaAction::Retry { .. } => Verb::SagaRetry,
            SagaAction::Skip { .. } => Verb::SagaSkip,
            SagaAction::Compensate | SagaAction::TurnBack => Verb::SagaCompensate,
            SagaAction::Abandon => Verb::SagaAbandon,
        };
        Self { saga: Some(saga), step: deed.step().map(str::to_owned), ..Self::new(service, act) }
    }

    /// The page that shows what it would do.
    pub fn link(&self) -> String {
        format!("/act?{}", serde_urlencoded::to_string(self).unwrap_or_default())
    }
}

impl Verb {
    /// The right that it needs.
    pub fn needs(self) -> Permission {
        if self == Self::Erase { Permission::Administer } else { Permission::Act }
    }

    /// The label of its button.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Retry => "Retry now",
            Self::Redrive => "Redrive",
            Self::Discard => "Discard",
            Self::Erase => "Erase",
            Self::SagaRetry => "Retry",
            Self::SagaSkip => "Skip",
            Self::SagaCompensate => "Compensate",
            Self::SagaAbandon => "Abandon",
        }
    }

    /// What it is done to, in the singular.
    pub fn thing(self) -> &'static str {
        match self {
            Self::Retry => "parked key",
            Self::Redrive | Self::Discard => "dead letter",
            Self::Erase => "message",
            Self::SagaRetry | Self::SagaSkip | Self::SagaCompensate | Self::SagaAbandon => "saga",
        }
    }

    /// What happens then.
    pub fn means(self) -> &'static str {
        match self {
            Self::Retry => "The next attempt runs now instead of at its scheduled time.",
            Self::Redrive => "The messages are handled again, in the order in which they failed. Fix the cause first.",
            Self::Discard => "The messages are discarded permanently. Messages held behind them continue.",
            Self::Erase => {
                "Payload, headers, key and errors are deleted. Erased messages cannot be handled or redriven. Each \
                 console erases the key from its index. Copies in the outbox, in sagas and on the transport remain."
            }
            Self::SagaRetry => {
                "The command of the waiting or stuck step is sent again. Fix the cause first. A wait or a sleep restarts its timer."
            }
            Self::SagaSkip => "The step is marked as done. Use this if you completed it manually.",
            Self::SagaCompensate => "The saga compensates its completed steps.",
            Self::SagaAbandon => "The saga ends without compensation.",
        }
    }

    /// Whether it is irreversible.
    pub fn is_final(self) -> bool {
        matches!(self, Self::Discard | Self::Erase | Self::SagaSkip | Self::SagaAbandon)
    }
}
