//! The position and the upper bound of a run.

use super::Action;
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use chrono::{DateTime, Utc};
use malote_core::internal::operator::{LaneId, SagaSpan, Span};
use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};
use uuid::Uuid;

/// The part of a selection that a run has yet to process. Its text is safe in URLs and shells.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Continuation {
    /// The highest ID at the start; for parked keys and sagas, the database's time in microseconds. It excludes the copies
    /// that a replay appends, and the rows that fail again.
    pub(crate) upto: i64,
    pub(super) after: Position,
}

/// The last row that was processed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Position {
    Start,
    Number(i64),
    Key(LaneId),
    Saga(Uuid),
}

impl Continuation {
    pub(crate) fn start(upto: i64) -> Self {
        Self { upto: upto.max(0), after: Position::Start }
    }

    pub(super) fn fits(&self, action: Action) -> bool {
        match self.after {
            Position::Start => true,
            Position::Number(_) => action != Action::Retry && !action.is_saga(),
            Position::Key(_) => action == Action::Retry,
            Position::Saga(_) => action.is_saga(),
        }
    }

    pub(super) fn span(&self) -> Span {
        let after = if let Position::Number(after) = self.after { after } else { Span::ALL.after };
        Span { after, upto: self.upto }
    }

    pub(super) fn time(&self) -> Option<DateTime<Utc>> {
        DateTime::from_timestamp_micros(self.upto)
    }

    pub(super) fn key(&self) -> Option<&LaneId> {
        if let Position::Key(key) = &self.after { Some(key) } else { None }
    }

    pub(super) fn saga(&self) -> Option<Uuid> {
        if let Position::Saga(id) = self.after { Some(id) } else { None }
    }

    /// Excludes sagas that have changed since the start: nobody has reviewed their new state.
    pub(super) fn saga_span(&self) -> SagaSpan {
        SagaSpan { after: self.saga(), changed_by: self.time() }
    }

    fn parse(text: &str) -> Option<Self> {
        let parts: Vec<&str> = text.splitn(4, '.').collect();
        let decode = |part: &str| String::from_utf8(BASE64_URL_SAFE_NO_PAD.decode(part).ok()?).ok();
        let after = match *parts.get(1..)? {
            [] => Position::Start,
            [id] => id.parse().map(Position::Saga).or_else(|_| id.parse().map(Position::Number)).ok()?,
            [consumer, topic, key] => {
                Position::Key(LaneId { consumer: decode(consumer)?, topic: decode(topic)?, key: decode(key)? })
            }
            _ => return None,
        };
        Some(Self { upto: parts.first()?.parse::<i64>().ok().filter(|upto| *upto >= 0)?, after })
    }
}

impl fmt::Display for Continuation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.upto)?;
        match &self.after {
            Position::Start => Ok(()),
            Position::Number(number) => write!(f, ".{number}"),
            Position::Saga(id) => write!(f, ".{id}"),
            Position::Key(LaneId { consumer, topic, key }) => [consumer, topic, key]
                .into_iter()
                .try_for_each(|part| write!(f, ".{}", BASE64_URL_SAFE_NO_PAD.encode(part))),
        }
    }
}

impl FromStr for Continuation {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        Self::parse(text).ok_or_else(|| "expected the continuation token of an earlier run".to_owned())
    }
}

impl TryFrom<String> for Continuation {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl From<Continuation> for String {
    fn from(continuation: Continuation) -> Self {
        continuation.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_round_trip_and_damaged_ones_do_not_panic() {
        let mut rng = fastrand::Rng::with_seed(1);
        let text = |rng: &mut fastrand::Rng| (0..rng.usize(..6)).map(|_| rng.char(..)).collect::<String>();
        for _ in 0..2_000 {
            let key = LaneId { consumer: text(&mut rng), topic: text(&mut rng), key: text(&mut rng) };
            let saga = Uuid::from_u128(rng.u128(..));
            for after in [Position::Start, Position::Number(rng.i64(..)), Position::Key(key), Position::Saga(saga)] {
                let continuation = Continuation { upto: rng.i64(0..), after };
                let mut token = continuation.to_string();
                assert!(token.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c)), "{token}");
                assert_eq!(Continuation::parse(&token), Some(continuation));
                token.insert(rng.usize(..=token.len()), ['.', '-', '0', 'é', '\0'][rng.usize(..5)]);
                if let Some(parsed) = Continuation::parse(&token) {
                    assert_eq!(Continuation::parse(&parsed.to_string()), Some(parsed));
                }
            }
        }
    }
}
