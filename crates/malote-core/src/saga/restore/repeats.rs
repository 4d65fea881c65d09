//! Decides whether a command repeats the one for which a participant has stored its operation.
//!
//! Suppose that a payment service has charged order 17, and stores its reply under the ID of that *operation*. A
//! command with the same ID normally gets that reply again. But after a restore of the coordinator, it may ask for
//! another amount, or belong to a new order that has got the number 17. "Charged" would then be a false answer.
//!
//! So the participant also stores a [`Fingerprint`]: a hash of the command, and the *origin* that tells apart the sagas
//! with one ID. A command that differs in either is refused, and becomes a dead letter. Only if the first saga ended so
//! long ago that its ID is free again (its *tombstone* has expired) is the command executed as a new one.

use super::origins::{Origin, Relation, hash};
use crate::{delivery::positions::ONLY_FOR, event::Envelope, saga::OperationId};
use std::fmt;

/// Marks the first sending of a command by a saga that knows of no lost one.
pub const FIRST: &str = "malotesagafirst";

/// Why a participant neither executes nor answers a command. Its text is part of the dead letter's reason, in which the
/// coordinator, of any release, finds it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// The operation belongs to the saga with this origin. `None` if the reason was truncated.
    OtherSaga(Option<Origin>),
    /// The operation was first sent with other content.
    OtherContent,
    /// The command is that of a lost saga, or a lost saga has compensated it.
    LostSaga,
}

const OTHER_SAGA: &str = "the operation belongs to another saga with this ID (origin ";
const OTHER_CONTENT: &str = "the operation was first sent with other content";
const LOST_SAGA: &str = "this command belongs to a lost saga";

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::OtherSaga(Some(origin)) => write!(f, "{OTHER_SAGA}{origin})"),
            Self::OtherSaga(None) => f.write_str(OTHER_SAGA),
            Self::OtherContent => f.write_str(OTHER_CONTENT),
            Self::LostSaga => f.write_str(LOST_SAGA),
        }
    }
}

impl Refusal {
    /// The refusal in a dead letter's reason. `None` if the step itself has failed.
    pub fn find(reason: &str) -> Option<Self> {
        if let Some((_, rest)) = reason.split_once(OTHER_SAGA) {
            let origin = rest.split_once(')').and_then(|(origin, _)| Origin::parse(origin));
            Some(Self::OtherSaga(origin))
        } else if reason.contains(OTHER_CONTENT) {
            Some(Self::OtherContent)
        } else if reason.contains(LOST_SAGA) {
            Some(Self::LostSaga)
        } else {
            None
        }
    }
}

/// What a participant stores of a command. Its text is `CONTENT/ORIGIN`, and either may be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fingerprint {
    /// The hash of its type and payload. `None` if its compensation arrived first.
    content: Option<String>,
    /// The origin of its saga.
    pub origin: Option<Origin>,
}

/// How a command relates to a stored operation with its ID.
#[derive(Debug, PartialEq, Eq)]
pub enum Repeat {
    /// It is a repeat.
    Same,
    /// The operation is that of a saga whose tombstone has expired, so the command is new.
    Expired,
    /// It is neither executed nor answered.
    Refused(Refusal),
}

impl Fingerprint {
    /// The fingerprint of a command.
    pub fn of(command: &Envelope, operation: &OperationId) -> Self {
        Self { content: Some(hash(operation.saga, &command.kind, &command.payload)), origin: Origin::of(command) }
    }

    /// The fingerprint of the operation which a compensation undoes.
    pub fn undone_by(compensation: &Envelope) -> Self {
        Self { content: None, origin: Origin::of(compensation) }
    }

    /// Reads a stored one.
    pub fn parse(text: &str) -> Self {
        let (content, origin) = text.split_once('/').unwrap_or_default();
        let content = if content.is_empty() { None } else { Some(content.to_owned()) };
        Self { content, origin: Origin::parse(origin) }
    }

    /// Whether a repeated command comes from a saga that does not know that it has sent the command before, because a
    /// restore has lost that. Such a saga does not know either whether it has compensated the command since.
    pub fn is_repeated_unaware(&self, command: &Envelope) -> bool {
        let Some(origin) = Origin::of(command) else { return false };
        let Some(stored_origin) = &self.origin else { return false };
        let has = |attribute| command.headers.iter().any(|(name, _)| name == attribute);
        // `FIRST` on a repeat shows that the saga has forgotten the first sending. But an operator's replay for one
        // consumer (`ONLY_FOR`) is a copy of the first message, and has that mark for that reason alone.
        let claims_to_be_first = has(FIRST) && !has(ONLY_FOR);
        origin.is_later_than(stored_origin) || claims_to_be_first
    }

    /// Compares a command's fingerprint with the stored one. A part that either lacks counts as equal.
    pub fn repeats(&self, stored: &Self) -> Repeat {
        if let (Some(origin), Some(stored_origin)) = (&self.origin, &stored.origin) {
            match origin.relation(stored_origin) {
                Relation::Expired => return Repeat::Expired,
                Relation::Rival => return Repeat::Refused(Refusal::OtherSaga(Some(stored_origin.clone()))),
                Relation::Same => {}
            }
        }
        match (&self.content, &stored.content) {
            (Some(content), Some(stored_content)) if content != stored_content => {
                Repeat::Refused(Refusal::OtherContent)
            }
            _ => Repeat::Same,
        }
    }
}

impl fmt::Display for Fingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/", self.content.as_deref().unwrap_or_default())?;
        self.origin.as_ref().map_or(Ok(()), |origin| write!(f, "{origin}"))
    }
}

#[cfg(test)]
mod tests {
    use super::{super::origins::tests::origin, *};

    #[test]
    fn only_equal_content_of_the_same_saga_is_a_repeat() {
        let print = |content: &str, origin| Fingerprint { content: Some(content.into()), origin };
        let first = origin(10, 0, "ac");
        let (stored, other_content) = (print("x", Some(first.clone())), || Repeat::Refused(Refusal::OtherContent));
        for (command, expected) in [
            (print("x", Some(origin(20, 0, "a"))), Repeat::Same),
            (print("x", Some(origin(20, 0, "bc"))), Repeat::Same),
            (print("y", Some(origin(20, 0, "bc"))), other_content()),
            (print("x", None), Repeat::Same),
            (print("y", Some(first.clone())), other_content()),
            (print("y", None), other_content()),
            (print("x", Some(origin(20, 10, "ac"))), Repeat::Expired),
        ] {
            assert_eq!(command.repeats(&stored), expected, "{command}");
            assert_eq!(command.repeats(&Fingerprint::default()), Repeat::Same, "an earlier release has stored it");
            assert_eq!(Fingerprint::parse(&command.to_string()), command);
        }
        let rival = print("x", Some(origin(20, 0, "bd")));
        assert_eq!(rival.repeats(&stored), Repeat::Refused(Refusal::OtherSaga(Some(first))));
    }
}
