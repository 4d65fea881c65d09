//! Decides whether a command repeats the one for which a participant has stored its operation.

use super::origins::{Origin, Relation, hash};
use crate::{event::Envelope, saga::OperationId};
use std::fmt;

/// Parts of a participant's refusals. The coordinator finds them in the notice of the dead letter, so they must not change.
const OTHER_SAGA: &str = "the operation belongs to another saga with this ID (origin ";
const OTHER_CONTENT: &str = "the operation was first sent with other content";
/// Part of the refusal of a service's command to itself, and of a command that is undone.
pub const LOST_SAGA: &str = "this command belongs to a lost saga";

/// What a participant stores of a command. Its text is `CONTENT/ORIGIN`, and either may be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fingerprint {
    /// The hash of its type and payload. `None` if its compensation arrived first.
    content: Option<String>,
    /// That of its saga.
    pub origin: Option<Origin>,
}

/// How a command relates to a stored operation with its ID.
#[derive(Debug, PartialEq, Eq)]
pub enum Repeat {
    /// It is a repeat.
    Same,
    /// The operation is that of a saga whose tombstone has expired, so the command is new.
    Expired,
    /// It is neither executed nor answered, for this reason.
    Refused(String),
}

impl Fingerprint {
    /// That of a command.
    pub fn of(command: &Envelope, operation: &OperationId) -> Self {
        Self { content: Some(hash(operation.saga, &command.kind, &command.payload)), origin: Origin::of(command) }
    }

    /// That of the operation which a compensation undoes.
    pub fn undone_by(compensation: &Envelope) -> Self {
        Self { content: None, origin: Origin::of(compensation) }
    }

    /// Reads a stored one.
    pub fn parse(text: &str) -> Self {
        let (content, origin) = text.split_once('/').unwrap_or_default();
        Self { content: (!content.is_empty()).then(|| content.to_owned()), origin: Origin::parse(origin) }
    }

    /// Compares the parts that both have.
    pub fn repeats(&self, stored: &Self) -> Repeat {
        if let Some((own, first)) = self.origin.as_ref().zip(stored.origin.as_ref()) {
            match own.relation(first) {
                Relation::Expired => return Repeat::Expired,
                Relation::Rival => return Repeat::Refused(format!("{OTHER_SAGA}{first})")),
                Relation::Same => {}
            }
        }
        match (&self.content, &stored.content) {
            (Some(own), Some(first)) if own != first => Repeat::Refused(OTHER_CONTENT.into()),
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

/// Whether a dead letter's reason is a [`Repeat::Refused`] or [`LOST_SAGA`], and so no failure of the step.
pub fn is_refused_repeat(reason: &str) -> bool {
    [OTHER_SAGA, OTHER_CONTENT, LOST_SAGA].iter().any(|part| reason.contains(part))
}

/// The other saga that such a reason names.
pub fn rival_in(reason: &str) -> Option<Origin> {
    Origin::parse(reason.split_once(OTHER_SAGA)?.1.split_once(')')?.0)
}

#[cfg(test)]
mod tests {
    use super::{super::origins::tests::origin, *};

    #[test]
    fn only_equal_content_of_the_same_saga_is_a_repeat() {
        let print = |content: &str, origin| Fingerprint { content: Some(content.into()), origin };
        let first = origin(10, 0, "ac");
        let (stored, other_content) = (print("x", Some(first.clone())), || Repeat::Refused(OTHER_CONTENT.into()));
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
        let Repeat::Refused(why) = print("x", Some(origin(20, 0, "bd"))).repeats(&stored) else { panic!() };
        assert_eq!((is_refused_repeat(&why), rival_in(&why)), (true, Some(first)));
    }
}
