//! Commits messages transaction by transaction. [`Isolation`] makes the transactions smaller after a failure.

use super::{Consumer, failure::ExecutionError, route::RoutedMessage};
use malote_core::{
    BoxFuture, ServiceStore,
    isolation::{Isolation, NextPart},
};
use std::ops::ControlFlow;

impl<S: ServiceStore> Consumer<S> {
    /// Repeats the next transaction until it commits, and returns how many messages it has handled, parked or given up.
    /// `behind` are later messages with a single message's key: if that one is parked, they join its lane, and count.
    /// `failure` is how a first try has ended, if there was one. Breaks when it is stopped while the store is unavailable.
    pub(super) async fn commit_next(
        &self,
        messages: &[RoutedMessage<'_, S>],
        behind: &[RoutedMessage<'_, S>],
        isolation: &mut Isolation,
        mut failure: Option<ExecutionError>,
    ) -> ControlFlow<(), usize> {
        loop {
            let limit = self.transaction_size().0;
            let (next, isolate) = match isolation.next(limit) {
                NextPart::Done => return ControlFlow::Continue(0),
                NextPart::Together(range) => (&messages[range], false),
                NextPart::Apart(range) => (&messages[range], true),
            };
            self.heartbeat.advanced();
            let record =
                |error| Box::pin(self.transaction(next, behind, true, Some(error))) as BoxFuture<'_, Result<usize, _>>;
            let tried = match failure.take() {
                Some(error) => Err(error),
                None => self.transaction(next, behind, isolate, None).await,
            };
            let committed = match tried {
                Ok(committed) => Some(committed),
                Err(error) => self.recover(error, isolation, record).await?,
            };
            if let Some(committed) = committed {
                isolation.dealt_with();
                return ControlFlow::Continue(committed);
            }
        }
    }
}
