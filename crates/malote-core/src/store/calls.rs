//! What the scheduler asks a store before it runs user code.

use crate::{
    delivery::{
        Lane,
        inbox::{Arrival, Sources},
    },
    event::Envelope,
    port::InspectFuture,
    saga::{OperationId, restore::Origin},
};
use uuid::Uuid;

/// The checks of a store.
pub trait Calls {
    /// Checks each call of `consumer`. Only reads.
    fn due_calls<'a>(&'a self, consumer: &'a str, calls: &'a [PendingCall]) -> InspectFuture<'a, Vec<CallCheck>>;
    /// The most handler transactions that the connection budget allows at once.
    fn max_transactions(&self) -> usize;
}

/// What a store has found for a [`PendingCall`].
#[derive(Clone, Copy)]
pub struct CallCheck {
    /// Whether its event is new and its lane is not busy.
    pub is_due: bool,
    /// Whether it names an operation or a saga, and they are as expected. Otherwise a transaction checks them, so a store may
    /// always say no.
    pub is_prechecked: bool,
}

/// A call that has not been made.
pub struct PendingCall {
    /// Its event.
    pub event: Arrival,
    /// The lane of that event.
    pub lane: Lane,
    /// A command's operation. It is expected to be unknown, and the lane to have no dead letters.
    pub operation: Option<OperationId>,
    /// The consumer's own saga that has sent the event. It is expected to exist with this origin.
    pub saga: Option<(Uuid, Origin)>,
}

impl PendingCall {
    /// The call for an event in this lane.
    pub fn new(event: &Envelope, lane: &Lane) -> Self {
        Self { event: Arrival::of(event), lane: lane.clone(), operation: None, saga: None }
    }

    /// Whether its event is a duplicate, given inbox rows that may also be those of other events.
    pub fn is_known(&self, rows: &Sources) -> bool {
        let own = self.event.places().into_iter().filter_map(|row| Some((row, rows.get(&row)?.clone())));
        self.event.is_known(&own.collect())
    }
}
