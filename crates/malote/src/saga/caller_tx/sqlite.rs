//! Starts a saga, or sends it a signal, in the caller's own sqlx transaction on SQLite.
//!
//! Suppose that a request stores an order and starts its saga: both must commit, or neither. So each function writes a
//! message to the outbox in that transaction, and the coordinator advances the saga when it gets the message. To *seal*
//! a message is to put it into an envelope, with an ID and the saga's attributes.

use crate::saga::Sagas;
use malote_core::{Event, StoreError};
use malote_sqlite::Sqlite;
use serde::Serialize;
use sqlx::SqliteTransaction;
use uuid::Uuid;

impl Sagas<Sqlite> {
    /// Starts a saga in your own transaction, under the newest version of its definition. Returns `false` and writes
    /// nothing if a saga with this id was started before.
    ///
    /// The instance commits with the transaction. Unlike with [`start`](Self::start), its first step runs afterwards, in
    /// the coordinator, even if that step is local.
    ///
    /// # Errors
    /// Fails on a store error, an unknown definition, or a state that does not serialize. The transaction must then be
    /// rolled back.
    pub async fn start_in<T: Serialize + Sync>(
        &self,
        tx: &mut SqliteTransaction<'_>,
        saga: &str,
        id: Uuid,
        state: &T,
    ) -> Result<bool, StoreError> {
        let outbox = self.outbox();
        let instance = self.new_instance(saga, id, state)?;
        let sealer = outbox.current_sealer();
        // The causing event's ID lets a saga that is started again after a database restore be matched with the lost
        // one.
        let cause = sealer.cause.causation_id;
        let Some(inserted) = outbox.store().insert_caused_saga_in(tx, &instance, cause).await? else {
            return Ok(false);
        };
        let start = self.seal_start(&sealer, &instance, &inserted)?;
        outbox.store().append_in(tx, &start).await.map(|()| true)
    }

    /// Like [`signal`](Self::signal), in your own transaction.
    pub async fn signal_in<E: Event>(
        &self,
        tx: &mut SqliteTransaction<'_>,
        id: Uuid,
        signal: &E,
    ) -> Result<bool, StoreError> {
        let outbox = self.outbox();
        let target = outbox.store().signal_target_in(tx, id).await?;
        let sealed = self.seal_signal(&outbox.current_sealer(), id, target, signal)?;
        let counts = match &sealed.claim {
            Some(claim) => outbox.store().claim_signal_in(tx, claim).await?,
            None => false,
        };
        // An ended saga still records the signal in its history. Only a removed one gets no message.
        if let Some(envelope) = &sealed.envelope {
            outbox.store().append_in(tx, envelope).await?;
        }
        Ok(counts)
    }
}
