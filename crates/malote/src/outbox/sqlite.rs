//! Writes in the caller's own sqlx transaction, on SQLite.

use super::Outbox;
use crate::{saga::Sagas, sqlite::Sqlite};
use malote_core::{Event, ReplyOutcome, StoreError, When, internal::reply_message};
use serde::Serialize;
use sqlx::SqliteTransaction;
use uuid::Uuid;

impl Outbox<Sqlite> {
    /// Writes the event to the outbox in your own transaction, and returns its id. The relay finds the commit by
    /// [polling](crate::Service::idle_poll).
    ///
    /// The transaction must be on the store's file. Begin it with `pool.begin_with("BEGIN IMMEDIATE")`: malote writes to
    /// the file too, so a deferred transaction that reads first can fail with `SQLITE_BUSY`.
    ///
    /// # Errors
    /// Fails if the event could never be delivered, or the statement fails.
    pub async fn publish_in<E: Event>(&self, tx: &mut SqliteTransaction<'_>, event: E) -> Result<Uuid, StoreError> {
        let envelope = self.origin.seal("publishing", &event)?;
        self.store.append_in(tx, &envelope).await.map(|()| envelope.id)
    }

    /// Schedules the event in your own transaction, for after a delay or at a time by the database's clock. Returns its
    /// id, for `cancel_in`.
    ///
    /// # Errors
    /// Fails if the event could never be delivered, or the statement fails.
    pub async fn schedule_in<E: Event>(
        &self,
        tx: &mut SqliteTransaction<'_>,
        event: E,
        when: impl Into<When>,
    ) -> Result<Uuid, StoreError> {
        let envelope = self.origin.seal("scheduling", &event)?;
        self.store.schedule_in(tx, when.into(), &envelope).await.map(|()| envelope.id)
    }

    /// Sends a [deferred](crate::saga::Deferrable::Later) reply in your own transaction. The outbox must be that of the
    /// service that has handled the command.
    ///
    /// # Errors
    /// Fails if the event is not a reply to that command or could never be delivered, or if a statement fails.
    pub async fn send_reply_in<E: Event>(
        &self,
        tx: &mut SqliteTransaction<'_>,
        reference: &str,
        reply: E,
    ) -> Result<ReplyOutcome, StoreError> {
        let (reply, sealer) = (reply_message(reply)?, self.origin.current_sealer());
        let found = self.store.find_deferred_in(tx, &sealer.source, reference, &reply).await?;
        let Some(operation) = found else { return Ok(ReplyOutcome::NotFound) };
        if let Some(envelope) = operation.seal(&sealer, reply)? {
            self.store.append_in(tx, &envelope).await?;
            self.store.store_deferred_reply_in(tx, &operation, &envelope).await?;
        }
        Ok(operation.outcome())
    }

    /// Cancels a scheduled event in your own transaction. Returns `false` if it was already sent or cancelled.
    ///
    /// # Errors
    /// Fails if the statement fails.
    pub async fn cancel_in(&self, tx: &mut SqliteTransaction<'_>, id: Uuid) -> Result<bool, StoreError> {
        self.store.cancel_in(tx, id).await
    }
}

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
        let (instance, sealer) = (self.new_instance(saga, id, state)?, outbox.origin.current_sealer());
        let Some(inserted) = outbox.store.insert_caused_saga_in(tx, &instance, sealer.cause.causation_id).await? else {
            return Ok(false);
        };
        let start = self.seal_start(&sealer, &instance, &inserted)?;
        outbox.store.append_in(tx, &start).await.map(|()| true)
    }

    /// Like [`signal`](Self::signal), in your own transaction.
    pub async fn signal_in<E: Event>(
        &self,
        tx: &mut SqliteTransaction<'_>,
        id: Uuid,
        signal: &E,
    ) -> Result<bool, StoreError> {
        let outbox = self.outbox();
        let target = outbox.store.signal_target_in(tx, id).await?;
        let sealed = self.seal_signal(&outbox.origin.current_sealer(), id, target, signal)?;
        if let Some(envelope) = &sealed.envelope {
            outbox.store.append_in(tx, envelope).await?;
        }
        Ok(!sealed.has_ended)
    }
}
