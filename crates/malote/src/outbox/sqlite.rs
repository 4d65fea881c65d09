//! Writes in the caller's own sqlx transaction, on SQLite.

use super::Outbox;
use malote_core::{Event, ReplyOutcome, StoreError, When, internal::reply_message};
use malote_sqlite::Sqlite;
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
