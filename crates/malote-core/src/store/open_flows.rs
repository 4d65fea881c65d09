//! Flows that have begun and not ended; see [`Expectation`](crate::Expectation).

use super::inspect::FlowRow;
use crate::port::InspectFuture;

/// The open flows of a store.
pub trait OpenFlows {
    /// Returns the open flows with these keys, overdue or not, the earliest deadline first.
    fn open_flows<'a>(&'a self, keys: &'a [String]) -> InspectFuture<'a, Vec<FlowRow>>;
}
