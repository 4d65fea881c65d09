//! The key of a lane, in which a consumer parks messages. Each saga has its own, so that one that fails holds up no other.

use std::fmt;
use uuid::Uuid;

/// The stores' statements match this text too, and the length of the whole suffix.
const OPEN: &str = " (saga ";
/// Longer keys get no lane per saga, because the stores shorten them.
const MAX_KEY_BYTES: usize = 512;
const ID_LENGTH: usize = 36;

/// A lane's key. Its text is stored with parked messages and dead letters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LaneKey<'k> {
    /// The ordering key of its messages.
    Plain(&'k str),
    /// The messages of one saga with this ordering key.
    Saga(&'k str, Uuid),
}

impl fmt::Display for LaneKey<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Plain(key) => f.write_str(key),
            Self::Saga(key, saga) => write!(f, "{key}{OPEN}{saga})"),
        }
    }
}

impl<'k> LaneKey<'k> {
    /// The lane of a saga's command or reply with this ordering key.
    pub fn of(key: &'k str, saga: Uuid) -> Self {
        if key.len() <= MAX_KEY_BYTES && key != saga.to_string() { Self::Saga(key, saga) } else { Self::Plain(key) }
    }

    /// Reads a stored one.
    pub fn parse(text: &'k str) -> Self {
        let parts =
            text.strip_suffix(')').and_then(|rest| rest.rsplit_once(OPEN)).filter(|(_, id)| id.len() == ID_LENGTH);
        parts.and_then(|(key, id)| Some(Self::Saga(key, id.parse().ok()?))).unwrap_or(Self::Plain(text))
    }

    /// The ordering key.
    pub fn key(self) -> &'k str {
        let (Self::Plain(key) | Self::Saga(key, _)) = self;
        key
    }

    /// The ID of the saga, if the lane has one. A plain key that is a UUID may be such an ID.
    pub fn saga(self) -> Option<Uuid> {
        match self {
            Self::Plain(key) => key.parse().ok(),
            Self::Saga(_, saga) => Some(saga),
        }
    }

    /// The part of a stored key that names its saga, or else the whole key.
    pub fn subject(text: &'k str) -> &'k str {
        match Self::parse(text) {
            Self::Plain(key) => key,
            Self::Saga(key, _) => &text[key.len() + OPEN.len()..][..ID_LENGTH],
        }
    }

    /// Whether a stored key is `key`, or begins like the lane of one of its sagas. An erasure selects lanes in this way.
    pub fn belongs_to(text: &str, key: &str) -> bool {
        text.strip_prefix(key).is_some_and(|rest| rest.is_empty() || rest.starts_with(OPEN))
    }
}
