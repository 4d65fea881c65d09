//! Starts sagas and sends them signals in the caller's own sqlx transaction, on PostgreSQL.
//!
//! An application that inserts an order can so start its saga atomically. No step runs here: each function writes a message to the outbox,
//! and the saga's coordinator handles that after the commit. To *seal* a message is to put it into an envelope, with an ID and a cause.

use crate::saga::Sagas;
use malote_core::{Event, StoreError};
use malote_postgres::Postgres;
use serde::Serialize;
use sqlx::PgTransaction;
use uuid::Uuid;

impl Sagas<Postgres> {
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
        tx: &mut PgTransaction<'_>,
        saga: &str,
        id: Uuid,
        state: &T,
    ) -> Result<bool, StoreError> {
        let outbox = self.outbox();
        let instance = self.new_instance(saga, id, state)?;
        let sealer = outbox.current_sealer();
        // The causing event's ID lets a saga that is started again after a database restore be matched with the lost
        // one.
        let Some(inserted) = outbox.store().insert_caused_saga_in(tx, &instance, sealer.cause.causation_id).await?
        else {
            return Ok(false);
        };
        let start = self.seal_start(&sealer, &instance, &inserted)?;
        outbox.execute(tx, &format!("starting saga {saga} {id}"), &outbox.sql().append(&start)).await.map(|_| true)
    }

    /// Like [`signal`](Self::signal), in your own transaction.
    pub async fn signal_in<E: Event>(
        &self,
        tx: &mut PgTransaction<'_>,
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
        // A saga that has ended long ago has no history left in which to record the signal, and gets no envelope.
        if let Some(envelope) = &sealed.envelope {
            outbox.execute(tx, &format!("sending {} to saga {id}", E::TYPE), &outbox.sql().append(envelope)).await?;
        }
        Ok(counts)
    }
}
