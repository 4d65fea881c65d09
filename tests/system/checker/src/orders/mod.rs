//! The invariants of the order services and their payment provider.
//!
//! `history` restates what a saga may do; of the definition only the outline is used, for the order of the steps.

mod approvals;
mod history;
mod invariants;
mod outline;
mod participants;
mod snapshot;

use std::{collections::BTreeMap, time::UNIX_EPOCH};

pub use approvals::{Arrival, LARGE_AMOUNT};
pub use invariants::check;
pub use participants::wrong_outcomes;
pub use snapshot::{Locations, Snapshot};

/// What each line of an order, a reservation or a parcel holds: how many of which item.
pub type Lines = BTreeMap<String, i64>;

/// What clients asked for, and what there was.
#[derive(Clone, Debug, Default)]
pub struct Expected {
    /// The orders whose acceptance a client has seen, by the key they were sent under.
    pub accepted: BTreeMap<String, Placed>,
    /// How many there were of each item.
    pub stock: Lines,
    /// The completed orders that a restore has lost, by their IDs, unless they were placed again with equal content.
    pub lost: BTreeMap<String, Lost>,
}

/// An order that only its participants know.
#[derive(Clone, Debug)]
pub struct Lost {
    /// What was asked for.
    pub lines: Lines,
    /// What was charged.
    pub amount: i64,
}

/// An accepted order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Placed {
    /// Its id.
    pub id: String,
    /// What was asked for.
    pub lines: Lines,
    /// Its reviewer's decisions. Each was acknowledged before the next was sent.
    pub decisions: Vec<Decision>,
}

/// An approval or a rejection that has committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Decision {
    approves: bool,
    /// Unix time. The database runs on the same machine, so the clocks agree.
    acknowledged_ms: i64,
}

impl Decision {
    /// A decision whose acknowledgement has just arrived.
    pub fn acknowledged_now(approves: bool) -> Self {
        Self { approves, acknowledged_ms: UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as i64 }
    }
}
