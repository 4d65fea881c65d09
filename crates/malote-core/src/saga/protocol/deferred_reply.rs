//! Replies that a participant sends from a later transaction than the command's.

use crate::event::{Contracts, EventType, Events, InvalidEvent, Message};

/// What the handler of a deferred command returns: `Deferrable<Answer<Command>>`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Deferrable<A> {
    /// Replies in this transaction.
    Now(A),
    /// Commits the operation as pending under this reference, which a later transaction passes to `send_reply`.
    ///
    /// It has 1 to 255 bytes, and differs from those of the service's other unanswered operations.
    Later(String),
}

/// The result of `send_reply`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[must_use = "the reference may be unknown, or the operation answered or compensated already"]
pub enum ReplyOutcome {
    /// The reply is published when the transaction commits.
    Sent,
    /// The operation has a reply already. Nothing has changed.
    Duplicate,
    /// The command's compensation arrived first. The reply is still published, for the saga's history.
    Compensated,
    /// No operation has this reference. The command's transaction may not have committed yet, so try again later.
    NotFound,
}

impl<D, R> From<Result<D, R>> for Deferrable<Result<D, R>> {
    fn from(answer: Result<D, R>) -> Self {
        Self::Now(answer)
    }
}

impl<A: Events> Events for Deferrable<A> {
    fn types(into: &mut Vec<EventType>) {
        A::types(into);
    }
    fn contracts(into: &mut Contracts) {
        A::contracts(into);
    }
    fn write(self, into: &mut Vec<Message>) -> Result<(), InvalidEvent> {
        match self {
            Self::Now(answer) => answer.write(into),
            // the handlers of deferred commands never get here
            Self::Later(_) => Err(InvalidEvent::NotDeferrable),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_ordinary_handler_cannot_defer() {
        assert_eq!(Deferrable::<()>::Later("r".into()).write(&mut Vec::new()), Err(InvalidEvent::NotDeferrable));
    }
}
