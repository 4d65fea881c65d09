//! The states of a message in one process.
//!
//! ```text
//!   Received ──▶ Permitted ──▶ Calling ──▶ Called ──┐     a handler has no call: it runs from Permitted
//!      │             │            └──────▶ Failed ──┼──▶ Settled
//!      └─────────────┴───────────────────▶ Withheld ┘
//! ```

use std::time::Duration;

/// Where a message comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The transport. It has no inbox row unless it is a duplicate.
    Transport,
    /// A lane that this process has claimed.
    Parked,
}

/// The state of a message. `R` is the result of a call, and `E` the error of an attempt.
#[derive(Debug)]
pub enum State<R, E> {
    /// No user code has run.
    Received,
    /// The circuit breaker allows the attempt.
    Permitted {
        /// Whether it does so although it is open.
        is_probe: bool,
    },
    /// It is to be parked without an attempt.
    Withheld(Withheld),
    /// A call has begun, and no result is available: the call is running, or a rollback has consumed its result.
    Calling,
    /// The result of its call awaits a transaction.
    Called(R),
    /// The failure of its attempt awaits a transaction.
    Failed(E),
    /// Its outcome is committed.
    Settled {
        /// Whether later messages of its lane must wait.
        blocks_lane: bool,
    },
}

/// Why a message is parked without an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Withheld {
    /// Its handler's circuit breaker is open.
    Suspended,
    /// Its key's queue moves to the lane.
    Queued,
    /// Its type is paused, or its limits do not allow it soon.
    Limited,
    /// It is a retry that gives way to others, for this time.
    Postponed(Duration),
}

/// What the inbox knows about a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Inbox {
    /// It has not taken effect.
    New,
    /// An earlier delivery has dealt with it.
    Duplicate,
    /// A sidecar's application has committed it in an attempt of this delivery.
    Committed,
}

impl<R, E> State<R, E> {
    /// Whether its attempt is still to be made, or to be made again.
    pub fn is_pending(&self) -> bool {
        matches!(self, Self::Received | Self::Permitted { .. } | Self::Calling)
    }

    /// Whether the other side may have seen a call.
    pub fn has_begun(&self) -> bool {
        matches!(self, Self::Calling | Self::Called(_) | Self::Failed(_))
    }

    /// Takes the result of the call, if there is one.
    pub fn take_result(&mut self) -> Option<R> {
        match std::mem::replace(self, Self::Calling) {
            Self::Called(result) => Some(result),
            other => {
                *self = other;
                None
            }
        }
    }

    /// Withholds the message, unless its attempt has an outcome.
    pub fn withhold(&mut self, reason: Withheld) {
        if self.is_pending() {
            *self = Self::Withheld(reason);
        }
    }
}
