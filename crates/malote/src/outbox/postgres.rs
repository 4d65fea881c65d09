//! Writes in the caller's own sqlx transaction, on PostgreSQL.

use super::{Outbox, OutboxSql, Statement};
use malote_core::{
    Event, ReplyOutcome, StoreError, When,
    internal::{SENDING_REPLY, reply_message},
};
use malote_postgres::Postgres;
use sqlx::{PgConnection, PgTransaction};
use uuid::Uuid;

impl Outbox<Postgres> {
    /// Writes the event to the outbox in your own transaction, and returns its id. The commit notifies an idle relay; a
    /// busy one [polls](crate::Service::idle_poll). The transaction must be on the store's database.
    ///
    /// ```no_run
    /// # async fn f(outbox: malote::Outbox<malote::postgres::Postgres>, pool: sqlx::PgPool, event: impl malote::Event) -> anyhow::Result<()> {
    /// let mut tx = pool.begin().await?;
    /// sqlx::query("INSERT INTO orders (id) VALUES ($1)").bind("o1").execute(&mut *tx).await?;
    /// outbox.publish_in(&mut tx, event).await?;
    /// tx.commit().await?;
    /// # Ok(()) }
    /// ```
    ///
    /// A pool or a bare connection does not compile, because the event would commit by itself:
    ///
    /// ```compile_fail,E0308
    /// # async fn f(outbox: malote::Outbox<malote::postgres::Postgres>, pool: sqlx::PgPool, event: impl malote::Event) -> anyhow::Result<()> {
    /// outbox.publish_in(&pool, event).await?;
    /// # Ok(()) }
    /// ```
    ///
    /// ```compile_fail,E0308
    /// # async fn f(outbox: malote::Outbox<malote::postgres::Postgres>, pool: sqlx::PgPool, event: impl malote::Event) -> anyhow::Result<()> {
    /// let mut connection = pool.acquire().await?;
    /// outbox.publish_in(&mut connection, event).await?;
    /// # Ok(()) }
    /// ```
    ///
    /// # Errors
    /// Fails if the event could never be delivered, or the statement fails.
    pub async fn publish_in<E: Event>(&self, tx: &mut PgTransaction<'_>, event: E) -> Result<Uuid, StoreError> {
        let statement = self.sql().publish(event)?;
        self.execute(tx, &format!("publishing {}", E::TYPE), &statement).await.map(|_| statement.id())
    }

    /// Schedules the event in your own transaction, for after a delay or at a time by the database's clock. Returns its
    /// id, for `cancel_in`.
    ///
    /// # Errors
    /// Fails if the event could never be delivered, or the statement fails.
    pub async fn schedule_in<E: Event>(
        &self,
        tx: &mut PgTransaction<'_>,
        event: E,
        when: impl Into<When>,
    ) -> Result<Uuid, StoreError> {
        let statement = self.sql().schedule(event, when)?;
        self.execute(tx, &format!("scheduling {}", E::TYPE), &statement).await.map(|_| statement.id())
    }

    /// Sends a [deferred](crate::saga::Deferrable::Later) reply in your own transaction. The outbox must be that of the
    /// service that has handled the command.
    ///
    /// # Errors
    /// Fails if the event is not a reply to that command or could never be delivered, or if a statement fails.
    pub async fn send_reply_in<E: Event>(
        &self,
        tx: &mut PgTransaction<'_>,
        reference: &str,
        reply: E,
    ) -> Result<ReplyOutcome, StoreError> {
        let (reply, sealer) = (reply_message(reply)?, self.origin.current_sealer());
        let found = self.store.find_deferred_in(tx, &sealer.source, reference, &reply).await?;
        let Some(operation) = found else { return Ok(ReplyOutcome::NotFound) };
        if let Some(envelope) = operation.seal(&sealer, reply)? {
            self.execute(tx, SENDING_REPLY, &self.sql().append(&envelope)).await?;
            self.store.store_deferred_reply_in(tx, &operation, &envelope).await?;
        }
        Ok(operation.outcome())
    }

    /// Cancels a scheduled event in your own transaction. Returns `false` if it was already sent or cancelled.
    ///
    /// # Errors
    /// Fails if the statement fails.
    pub async fn cancel_in(&self, tx: &mut PgTransaction<'_>, id: Uuid) -> Result<bool, StoreError> {
        Ok(self.execute(tx, "cancelling a scheduled event", &self.sql().cancel(id)).await? > 0)
    }

    /// Returns this outbox's statements for another driver.
    pub fn sql(&self) -> OutboxSql {
        OutboxSql::of(self.origin.clone(), self.store.schema())
    }

    pub(crate) async fn execute(
        &self,
        tx: &mut PgConnection,
        doing: &str,
        statement: &Statement,
    ) -> Result<u64, StoreError> {
        self.store.execute_in(tx, doing, statement.sql(), statement.params()).await
    }
}
