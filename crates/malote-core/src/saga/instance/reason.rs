//! The reason that is stored with a step that has not succeeded.
//!
//! It is one text, which people read. Two causes also change what the saga does next, and are recognised by how that text begins.
//! Stored sagas and earlier releases depend on those spellings, so they cannot change.

use super::Leg;
use std::fmt;

/// Begins [`StepReason::NotCalled`].
pub const NOT_CALLED: &str = "its function was not called: ";
/// Begins [`StepReason::MissedSignal`]. The SQL function `accepts_signal` reads it too.
pub(in crate::saga) const MISSED: &str = "no signal within ";

/// Why a step has not succeeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepReason<'a> {
    /// A sidecar has withheld the step's command from its function, so that sending had no effect. It holds the sidecar's
    /// explanation. An earlier coordinator takes the notice with this reason for a dead letter's.
    NotCalled(&'a str),
    /// A wait has reached its deadline. It holds the time limit, such as `2d`.
    MissedSignal(&'a str),
    /// Any other text, such as a participant's reason for a refusal.
    Other(&'a str),
}

impl<'a> StepReason<'a> {
    /// Reads a stored reason.
    pub fn parse(text: &'a str) -> Self {
        if let Some(explanation) = text.strip_prefix(NOT_CALLED) {
            Self::NotCalled(explanation)
        } else if let Some(limit) = text.strip_prefix(MISSED) {
            Self::MissedSignal(limit)
        } else {
            Self::Other(text)
        }
    }
}

impl fmt::Display for StepReason<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotCalled(explanation) => write!(f, "{NOT_CALLED}{explanation}"),
            Self::MissedSignal(limit) => write!(f, "{MISSED}{limit}"),
            Self::Other(text) => f.write_str(text),
        }
    }
}

impl Leg {
    /// Whether it has failed because a sidecar did not call its function.
    #[doc(hidden)]
    pub fn was_not_called(&self) -> bool {
        matches!(self.state.reason().map(StepReason::parse), Some(StepReason::NotCalled(_)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_text_is_written_as_it_was_read() {
        let mut random = fastrand::Rng::with_seed(102);
        for _ in 0..200 {
            let text = String::from_iter(
                (0..random.usize(..4)).filter_map(|_| random.choice([NOT_CALLED, MISSED, "é", ": "])),
            );
            assert_eq!(StepReason::parse(&text).to_string(), text);
            for reason in [StepReason::NotCalled(&text), StepReason::MissedSignal(&text)] {
                assert_eq!(StepReason::parse(&reason.to_string()), reason);
            }
        }
    }
}
