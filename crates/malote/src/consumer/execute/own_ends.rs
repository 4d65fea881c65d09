//! Keeps the end event of a lost saga from its own service's handlers; `saga/restore/own_ends.rs` decides.

use super::{Consumer, ExecutionError, HandlerError, RoutedMessage};
use crate::saga;
use malote_core::{ServiceStore, Transaction, internal::restore::Origin};
use uuid::Uuid;

impl<S: ServiceStore> Consumer<S> {
    /// An operator's redrive overrules the check.
    pub(super) fn own_end(&self, message: &RoutedMessage<'_, S>) -> Option<(Uuid, Origin)> {
        if message.is_redriven() {
            return None;
        }
        saga::own_end(self.service.source(), message.envelope()?)
    }

    /// The check for calls, in a transaction of its own.
    pub(super) async fn lost_end(
        &self,
        messages: &[RoutedMessage<'_, S>],
    ) -> Result<Option<HandlerError>, ExecutionError> {
        let ends = Vec::from_iter(messages.iter().filter_map(|message| self.own_end(message)));
        if ends.is_empty() {
            return Ok(None);
        }
        let mut tx = Box::pin(self.begin()).await?;
        let checked = Box::pin(saga::check_ends(&self.service.store, self.service.source(), &mut tx, &ends)).await?;
        tx.rollback().await?;
        Ok(checked.err().map(|failure| HandlerError::from_failure(&self.service.store, failure)))
    }
}
