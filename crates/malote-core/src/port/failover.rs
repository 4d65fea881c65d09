//! Failovers, which pending calls may never hear of.

use super::BoxFuture;

/// Tells when a store has left its server for another, or the server has restarted.
pub trait Failovers {
    /// Resolves at the next failover. Calls that are pending on the old server may never return: drop them.
    fn failed_over(&self) -> BoxFuture<'_, ()>;
}
