//! What the engine can use of its store and transport, and the fallbacks for a store that malote does not ship.

use super::{Consumer, execute::ExecutionError, message::RoutedMessage};
use crate::context::ServiceContext;
use malote_core::{Envelope, LaneState, ServiceStore, Transaction, TransportError, internal::Tracked};
use std::sync::Once;

/// Resolved once, when the service starts.
pub(super) struct Capabilities {
    /// How many transactions may run first attempts at once.
    pub(super) transactions: usize,
    pub(super) has_breakers: bool,
    pub(super) has_row_locks: bool,
    untracked_warning: Once,
}

impl Capabilities {
    pub(super) fn resolve<S: ServiceStore>(ServiceContext { name, store, settings, .. }: &ServiceContext<S>) -> Self {
        if store.internal().is_none() {
            tracing::warn!(
                service = %name,
                "the store is not one of malote's own, or wraps one: there are no stored offsets, incidents, pauses or circuit \
                 breakers"
            );
        }
        let max = store.internal().map_or(0, |store| store.max_transactions()).max(store.parallel());
        let wanted = settings.handlers.unwrap_or(store.parallel());
        if wanted > max {
            tracing::warn!(
                service = %name,
                "handlers_at_once is {wanted}, but the store allows {max}; on PostgreSQL, raise the connection budget"
            );
        }
        let has_breakers = settings.circuit_breaker && store.internal().is_some();
        let has_row_locks = store.internal().is_some_and(|store| store.has_row_locks());
        Self { transactions: wanted.min(max).max(1), has_breakers, has_row_locks, untracked_warning: Once::new() }
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// Subscribes, with control over the partitions' offsets if the store can keep them.
    pub(super) async fn subscribe(&self, topics: &[String]) -> Result<Tracked, TransportError> {
        let ServiceContext { name, store, transport, .. } = &*self.service;
        if store.internal().is_none() {
            return Ok((transport.subscribe(name, topics).await?, None));
        }
        let (subscription, control) = transport.subscribe_tracked(name, topics).await?;
        if control.is_none() {
            self.engine.capabilities.untracked_warning.call_once(|| {
                tracing::warn!(
                    service = %name, transport = transport.system(),
                    "the transport is not one of malote's own, or wraps one: offsets are not stored in the database, so events \
                     that a restore or a failover loses are neither handled again nor reported"
                );
            });
        }
        Ok((subscription, control))
    }

    /// Whether the event is new and its lane free. A parked message's lane is claimed already.
    pub(super) async fn is_call_due(
        &self,
        message: &RoutedMessage<'_, S>,
        event: &Envelope,
    ) -> Result<bool, ExecutionError> {
        let ServiceContext { name, store, .. } = &*self.service;
        if message.claim().is_some() {
            return Ok(true);
        }
        if let Some(store) = store.internal() {
            return self.check_call(store, message, event).await;
        }
        if let Some(is_due) = store.is_awaited(name, event, &message.lane).await? {
            return Ok(is_due);
        }
        let mut tx = self.begin().await?;
        let is_known = store.knows(&mut tx, name, event).await?;
        let lanes = store.lanes(&mut tx, name, std::slice::from_ref(&message.lane)).await?;
        tx.rollback().await?;
        Ok(!is_known && lanes != [LaneState::Busy])
    }
}
