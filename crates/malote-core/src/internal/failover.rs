//! Failovers that no connection reports.

use crate::BoxFuture;

/// Tells when a store has left a server that stopped answering.
pub trait Failovers {
    /// Resolves at the next such failover. Calls that are pending on the old server may never return: drop them.
    fn left_hung_server(&self) -> BoxFuture<'_, ()>;
}
