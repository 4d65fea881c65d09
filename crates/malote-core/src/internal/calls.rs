//! What the scheduler asks a store before it runs user code.

use crate::{
    Envelope, Lane,
    inbox::{Arrival, Sources},
    inspect::InspectFuture,
};

/// The checks of a store.
pub trait Calls {
    /// Returns for each call whether its event is new to `consumer` and its lane is not busy. Only reads.
    fn due_calls<'a>(&'a self, consumer: &'a str, calls: &'a [PendingCall]) -> InspectFuture<'a, Vec<bool>>;
    /// The most handler transactions that the connection budget allows at once.
    fn max_transactions(&self) -> usize;
}

/// A call that has not been made.
pub struct PendingCall {
    /// Its event.
    pub event: Arrival,
    /// The lane of that event.
    pub lane: Lane,
}

impl PendingCall {
    /// The call for an event in this lane.
    pub fn new(event: &Envelope, lane: &Lane) -> Self {
        Self { event: Arrival::of(event), lane: lane.clone() }
    }

    /// Whether its event is a duplicate, given inbox rows that may also be those of other events.
    pub fn is_known(&self, rows: &Sources) -> bool {
        let own = self.event.places().into_iter().filter_map(|row| Some((row, rows.get(&row)?.clone())));
        self.event.is_known(&own.collect())
    }
}
