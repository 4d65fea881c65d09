//! Checks that a saga's start, signal, cancellation or deadline was written by the coordinator's own database.
//!
//! These messages travel on the coordinator's timer topic, to which any producer on the broker could write. A forged signal could approve an
//! order. So the relay signs them with a key from the database. If a message has no valid signature, the coordinator looks for it in its
//! own outbox instead.

use super::{
    coordinator::Coordinator,
    notes::{fetch, notes},
};
use malote_core::{
    Envelope, Row, ServiceStore, StoreError,
    internal::{
        operator::Query,
        saga_proofs::{SagaKey, digest, proof_of},
    },
};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The database's key, as it was last read.
#[derive(Default)]
pub(super) struct CachedKey(Mutex<Option<SagaKey>>);

impl CachedKey {
    fn lock(&self) -> MutexGuard<'_, Option<SagaKey>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn has_signed(&self, envelope: &Envelope) -> bool {
        self.lock().as_ref().is_some_and(|key| key.has_signed(envelope))
    }
}

impl<S: ServiceStore> Coordinator<S> {
    /// Whether a message is genuine. Only starts, signals, cancellations and deadlines need a *proof*: a valid signature, or their row in
    /// the outbox. A signed message costs no statement, once the key is read.
    pub(crate) async fn is_proven(&self, tx: &mut S::Tx, envelope: &Envelope) -> Result<bool, StoreError> {
        if !SagaKey::applies_to(envelope) || self.key.has_signed(envelope) {
            return Ok(true);
        }
        // a store that a user has written has no key
        if notes(self.store(), tx).is_none() {
            return Ok(true);
        }
        Box::pin(self.look_up_proof(tx, envelope)).await
    }

    async fn look_up_proof(&self, tx: &mut S::Tx, envelope: &Envelope) -> Result<bool, StoreError> {
        // The cached key did not verify this signature, but it may be missing or outdated.
        if proof_of(envelope).is_some() {
            let key = fetch(self.store(), tx, "reading the saga key", SagaKey::query()).await?.pop();
            *self.key.lock() = key;
            if self.key.has_signed(envelope) {
                return Ok(true);
            }
        }
        // A genuine message has no valid signature if the relay of an earlier release has sent it, or if the key was replaced since. Its
        // sequence number is then the position of an equal row in the outbox.
        let Some(position) = envelope.sequence else { return Ok(false) };
        let query = Query::new("find_outbox_row").bind(position);
        let row: Option<Row> = fetch(self.store(), tx, "looking for a message in the outbox", query).await?.pop();
        Ok(row.and_then(|row| row.envelope.ok()).is_some_and(|written| digest(&written) == digest(envelope)))
    }
}
