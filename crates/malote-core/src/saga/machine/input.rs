//! The inputs of the saga state machine.

use super::upgrade_request::UpgradeRequest;
use crate::{port::AuditInfo, saga::OperationId};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// An input for [`advance`](crate::saga::Saga::advance).
#[derive(Clone, Debug)]
pub enum Input {
    /// Starts the saga. A second start changes nothing.
    Started,
    /// An answer has come.
    Reply(Reply),
    /// The timer of this name has fired.
    Deadline(String),
    /// A command will never be executed: it is a dead letter, the broker refused it permanently, or a local step failed
    /// permanently.
    GivenUp {
        /// The command's operation.
        operation: OperationId,
        /// Why.
        reason: String,
    },
    /// An operator action.
    Act(AuditInfo, SagaAction),
}

/// The answer to an operation.
#[derive(Clone, PartialEq, Eq)]
pub struct Reply {
    /// What it answers, from its [`Address`](crate::saga::Address).
    pub operation: OperationId,
    /// Its type.
    pub kind: String,
    /// Its payload.
    pub payload: Bytes,
    /// The id of its envelope, for the history.
    pub envelope: Option<Uuid>,
}

/// An operator's action on a saga. Steps are named as in [`LegId`](crate::saga::LegId): `reserve stock`, or
/// `reserve stock#porto`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SagaAction {
    /// Resend the command now and reset its attempts, for one step or for all pending and stuck ones.
    Retry {
        /// The step; `None` for all.
        step: Option<String>,
    },
    /// Mark a step as done or, while compensating, as undone.
    Skip {
        /// Which step.
        step: String,
        /// The answer, as JSON of the command's [`Done`](crate::saga::Command::Done). Required going forward, because later
        /// steps may need it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        answer: Option<String>,
    },
    /// Compensate the saga. After the pivot, this includes the compensations declared `on_request`.
    Compensate,
    /// Compensate the saga unless the pivot's command has been sent, as when a customer cancels.
    TurnBack,
    /// End the saga as it is; nothing is undone.
    Abandon,
}

impl SagaAction {
    /// Moves an instance of a saga document to another version.
    #[doc(hidden)]
    pub fn upgrade(version: u32, kept_conditions: &[String]) -> Self {
        UpgradeRequest { version, kept_conditions: kept_conditions.to_vec() }.into_action()
    }

    /// The steps whose conditions keep their results in an upgrade.
    #[doc(hidden)]
    pub fn kept_conditions(&self) -> Vec<String> {
        UpgradeRequest::of(self).map(|upgrade| upgrade.kept_conditions).unwrap_or_default()
    }

    /// The version to which it moves the instance.
    #[doc(hidden)]
    pub fn upgrade_target(&self) -> Option<u32> {
        UpgradeRequest::of(self).map(|upgrade| upgrade.version)
    }

    /// The step that it names.
    pub fn step(&self) -> Option<&str> {
        match self {
            _ if UpgradeRequest::of(self).is_some() => None,
            Self::Retry { step } => step.as_deref(),
            Self::Skip { step, .. } => Some(step),
            Self::Compensate | Self::TurnBack | Self::Abandon => None,
        }
    }

    /// Returns the name used in output for operators and scripts.
    pub fn as_str(&self) -> &'static str {
        match self {
            _ if UpgradeRequest::of(self).is_some() => "upgrade",
            Self::Retry { .. } => "retry",
            Self::Skip { .. } => "skip",
            Self::Compensate => "compensate",
            Self::TurnBack => "turn back",
            Self::Abandon => "abandon",
        }
    }
}

/// Shows everything but the payload.
impl std::fmt::Debug for Reply {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Reply")
            .field("operation", &self.operation.to_string())
            .field("kind", &self.kind)
            .field("payload_bytes", &self.payload.len())
            .finish_non_exhaustive()
    }
}
