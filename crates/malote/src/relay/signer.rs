//! Signs the starts, signals, cancellations and deadlines of sagas, which proves that this outbox had them.

use malote_core::{
    Row, chain,
    internal::{InternalStore, operator::Operator, saga_proofs::SagaKey},
};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Clones share the key. It is read when a row first needs it.
#[derive(Clone, Default)]
pub(super) struct Signer(Arc<Mutex<Option<SagaKey>>>);

impl Signer {
    /// A new lease may be on another database.
    pub(super) fn forget_key(&self) {
        *self.key() = None;
    }

    /// Without a key the rows stay unsigned, which must not stop publishing: their coordinator finds them in the outbox.
    pub(super) async fn sign(&self, store: &dyn InternalStore, rows: &mut [Row]) {
        let envelopes = rows.iter_mut().filter_map(|row| row.envelope.as_mut().ok());
        let unsigned = Vec::from_iter(envelopes.filter(|envelope| SagaKey::applies_to(envelope)));
        if unsigned.is_empty() {
            return;
        }
        if self.key().is_none() {
            match Box::pin(Operator::new(store).fetch("reading the saga key", SagaKey::query())).await {
                Ok(mut keys) => *self.key() = keys.pop(),
                Err(error) => tracing::warn!("messages of sagas are published without a proof: {}", chain(&error)),
            }
        }
        if let Some(key) = &*self.key() {
            unsigned.into_iter().for_each(|envelope| key.sign(envelope));
        }
    }

    fn key(&self) -> MutexGuard<'_, Option<SagaKey>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
