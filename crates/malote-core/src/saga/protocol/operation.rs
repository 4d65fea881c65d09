//! Operation ids, which make a saga's commands idempotent.

use crate::event::IdempotencyKey;
use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};
use uuid::Uuid;

/// Whether a command executes a step or compensates it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Direction {
    /// The step itself.
    Do,
    /// Its compensation.
    Undo,
}

impl Direction {
    pub(in crate::saga) fn parse(text: &str) -> Option<Self> {
        [Self::Do, Self::Undo].into_iter().find(|direction| direction.as_str() == text)
    }

    /// Returns the name used in output for operators and scripts.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Do => "do",
            Self::Undo => "undo",
        }
    }
}

/// Identifies a step, or one part of a step that runs per part.
///
/// Written `reserve stock`, or `reserve stock#porto`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(into = "String", from = "String")]
pub struct LegId {
    /// The step's name.
    pub step: String,
    /// Which part of it.
    pub part: Option<String>,
}

impl LegId {
    /// Identifies a step that has no parts.
    pub fn of(step: &str) -> Self {
        Self { step: step.into(), part: None }
    }

    /// The part's name; empty for a step that has no parts.
    pub fn part(&self) -> &str {
        self.part.as_deref().unwrap_or_default()
    }
}

impl fmt::Display for LegId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.part {
            Some(part) => write!(f, "{}#{part}", self.step),
            None => f.write_str(&self.step),
        }
    }
}

impl From<String> for LegId {
    fn from(text: String) -> Self {
        match text.split_once('#') {
            Some((step, part)) => Self { step: step.into(), part: Some(part.into()) },
            None => Self { step: text, part: None },
        }
    }
}

impl From<LegId> for String {
    fn from(leg: LegId) -> Self {
        leg.to_string()
    }
}

/// Identifies one logical command of a saga, however often it is sent.
///
/// The attempt number grows only after a definite answer, so a resend after a timeout has the same id. Participants
/// answer a repeated operation with the stored answer, and external providers get it as their idempotency key.
/// Formatted as `01977c1f-…:do:1:reserve stock`, with the free text last.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct OperationId {
    /// The instance.
    pub saga: Uuid,
    /// The step.
    pub leg: LegId,
    /// Whether it executes or compensates the step.
    pub direction: Direction,
    /// Counts from 1.
    pub attempt: u32,
}

impl OperationId {
    /// Returns the key for external providers: stable across resends and processes, and valid in an HTTP header.
    pub fn idempotency_key(&self) -> IdempotencyKey {
        IdempotencyKey(Uuid::new_v5(&self.saga, self.to_string().as_bytes()).to_string())
    }
}

impl fmt::Display for OperationId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{}:{}", self.saga, self.direction.as_str(), self.attempt, self.leg)
    }
}

/// A string that is not a valid operation id.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid saga operation ID {0:?}: expected SAGA:do|undo:ATTEMPT:STEP")]
pub struct NoOperation(pub String);

impl FromStr for OperationId {
    type Err = NoOperation;

    fn from_str(text: &str) -> Result<Self, NoOperation> {
        let none = || NoOperation(text.chars().take(200).collect());
        let mut parts = text.splitn(4, ':');
        let mut part = || parts.next().ok_or_else(none);
        let saga = part()?.parse().map_err(|_| none())?;
        let direction = match part()? {
            "do" => Direction::Do,
            "undo" => Direction::Undo,
            _ => return Err(none()),
        };
        let attempt = part()?.parse().map_err(|_| none())?;
        let leg = LegId::from(part()?.to_owned());
        Ok(Self { saga, leg, direction, attempt })
    }
}

impl TryFrom<String> for OperationId {
    type Error = NoOperation;
    fn try_from(text: String) -> Result<Self, NoOperation> {
        text.parse()
    }
}

impl From<OperationId> for String {
    fn from(operation: OperationId) -> Self {
        operation.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_operation_is_read_back_whatever_its_part_is_called() {
        for leg in ["reserve", "reserve#porto", "reserve#a:b#c", "reserve#"] {
            let operation = OperationId {
                saga: Uuid::from_u128(7),
                leg: LegId::from(leg.to_owned()),
                direction: Direction::Undo,
                attempt: 3,
            };
            assert_eq!(operation.to_string().parse(), Ok(operation));
        }
        for text in ["", "x", "x:do:1:a", "00000000-0000-0000-0000-000000000007:do:x:a"] {
            assert_eq!(text.parse::<OperationId>(), Err(NoOperation(text.into())));
        }
    }
}
