//! What the relay may publish, and what it may forget.
//!
//! The outbox is a log. Its positions are handed out when a row is written, but rows become visible
//! when their transaction commits, in another order; a cursor that only remembers the highest
//! position loses the row of a transaction that commits late. So the cursor is a high position *and
//! the gaps below it*:
//!
//! ```text
//!    position   1   2   3   4   5   6   7
//!    visible    x   x       x       x          read: publish 1 2 4 6, high = 6, gaps = {3 5}
//!    later      x   x   x   x       x   x      read: publish 3 7,     high = 7, gaps = {5}
//!    5 was rolled back: closed once every transaction that could have filled it has ended
//! ```
//!
//! A gap may be closed when two facts are known. Its *bound* is the id of a transaction that began
//! after the read which first saw the gap; whoever took the missing position had an id by then, a
//! smaller one (the outbox's column order sees to it). And a later reading snapshot in which
//! everything below the bound has ended still does not show the row. [`CursorTracker`] keeps account
//! of this, and [`SendScheduler`] decides which of the rows may be sent now: each topic has a share of its own.

mod cursor_tracker;
mod pace;
mod ranges;
mod send_scheduler;

pub use cursor_tracker::{CursorTracker, Observation, Ticket, Window};
pub use pace::ResendBudget;
pub use ranges::Ranges;
pub use send_scheduler::{SendScheduler, Sorted};

/// The former name of [`CursorTracker`].
#[deprecated(note = "is called `CursorTracker`")]
pub type Plan = CursorTracker;
/// The former name of [`SendScheduler`].
#[deprecated(note = "is called `SendScheduler`")]
pub type Traffic = SendScheduler;
/// The former name of [`ResendBudget`].
#[deprecated(note = "is called `ResendBudget`")]
pub type Budget = ResendBudget;

/// How far a relay has come: everything up to `high` is published, except the gaps.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cursor {
    /// The highest position that was published or may be forgotten.
    pub high: i64,
    /// Positions up to `high` that are still to come, or may be.
    pub gaps: Ranges,
}

impl Cursor {
    /// Rows at or below this position are no longer needed by the relay.
    pub fn floor(&self) -> i64 {
        self.gaps.first().map_or(self.high, |gap| gap - 1)
    }
}
