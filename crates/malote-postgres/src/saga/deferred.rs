//! Operations whose replies are sent from a later transaction.

use super::operation_id;
use crate::{Postgres, Problem, Tx, sql::record, store::Inner};
use malote_core::{
    Envelope, Event, Message, ReplyOutcome, StoreError, Transaction,
    inspect::InspectFuture,
    internal::{
        AnyTx, Deferral, DeferredOperation, DeferredReplies, PendingReplies, SENDING_REPLY, check_reference,
        reply_message,
    },
    saga::OperationId,
};
use sqlx::{PgConnection, Row as _};
use std::time::Duration;

impl Tx {
    /// Sends the reply that a command's handler has [deferred](malote_core::Deferrable::Later) under `reference`. The
    /// transaction must be that service's. Call it before your own writes: it waits for a concurrent reply or compensation.
    ///
    /// # Errors
    /// Fails if the event is not a reply to that command or could never be delivered, or if a statement fails.
    pub async fn send_reply<E: Event>(&mut self, reference: &str, reply: E) -> Result<ReplyOutcome, StoreError> {
        let (reply, sealer, inner) = (reply_message(reply)?, self.sealer().clone(), self.inner.clone());
        let failed = |error| inner.failed(SENDING_REPLY, error);
        let found = inner.find_deferred(self, &sealer.source, reference, &reply).await.map_err(failed)?;
        let Some(operation) = found else { return Ok(ReplyOutcome::NotFound) };
        if let Some(envelope) = operation.seal(&sealer, reply)? {
            // first, because it fails if a statement has ended the transaction
            self.append(vec![envelope.clone()]).await?;
            inner.store_deferred_reply(self, &operation, &envelope).await.map_err(failed)?;
        }
        Ok(operation.outcome())
    }
}

/// In a transaction that the caller has begun; see `caller_tx.rs`.
#[doc(hidden)]
impl Postgres {
    pub async fn find_deferred_in(
        &self,
        tx: &mut PgConnection,
        consumer: &str,
        reference: &str,
        reply: &Message,
    ) -> Result<Option<DeferredOperation>, StoreError> {
        let found = self.inner.find_deferred(tx, consumer, reference, reply).await;
        found.map_err(|error| Problem::from(error).while_doing(SENDING_REPLY))
    }

    /// Whether an operation's compensation has arrived before its deferred reply.
    pub async fn is_compensated_in(
        &self,
        tx: &mut PgConnection,
        consumer: &str,
        operation: &OperationId,
    ) -> Result<bool, StoreError> {
        let query = self.inner.sql.check_compensated.query().bind(consumer).bind(operation_id(operation));
        let found = query.fetch_optional(tx).await;
        found.map(|row| row.is_some()).map_err(|error| self.inner.failed("checking for a compensation", error))
    }

    pub async fn store_deferred_reply_in(
        &self,
        tx: &mut PgConnection,
        operation: &DeferredOperation,
        reply: &Envelope,
    ) -> Result<(), StoreError> {
        let stored = self.inner.store_deferred_reply(tx, operation, reply).await;
        stored.map_err(|error| Problem::from(error).while_doing(SENDING_REPLY))
    }
}

impl Inner {
    async fn find_deferred(
        &self,
        tx: &mut PgConnection,
        consumer: &str,
        reference: &str,
        reply: &Message,
    ) -> Result<Option<DeferredOperation>, sqlx::Error> {
        if check_reference(reference).is_err() {
            return Ok(None);
        }
        let query = self.sql.find_deferred.query().bind(consumer).bind(reference).bind(&reply.kind);
        query.persistent(!self.behind_pooler).fetch_optional(tx).await?.as_ref().map(record::read).transpose()
    }

    async fn store_deferred_reply(
        &self,
        tx: &mut PgConnection,
        operation: &DeferredOperation,
        reply: &Envelope,
    ) -> Result<(), sqlx::Error> {
        let query = self.sql.store_deferred_reply.query().bind(&reply.source).bind(&operation.id).bind(&reply.kind);
        let query = query.bind(&reply.topic).bind(&reply.key).bind(&reply.content_type).bind(&*reply.payload);
        query.persistent(!self.behind_pooler).execute(tx).await.map(drop)
    }
}

impl DeferredReplies for Postgres {
    fn defer_reply<'a>(&'a self, tx: &'a mut AnyTx, deferral: Deferral<'a>) -> InspectFuture<'a, bool> {
        let Deferral { consumer, operation, reference, route, fingerprint } = deferral;
        let query = self.inner.sql.defer_reply.query().bind(consumer).bind(record::key(operation).into_owned());
        self.with_context("deferring a reply", async move {
            let tx = connection(tx)?;
            match query.bind(reference).bind(route).bind(fingerprint).execute(tx).await {
                Err(sqlx::Error::Database(error)) if error.is_unique_violation() => Ok(false),
                stored => stored.map(|_| true),
            }
        })
    }

    fn is_deferred<'a>(
        &'a self,
        tx: &'a mut AnyTx,
        consumer: &'a str,
        operation: &'a OperationId,
    ) -> InspectFuture<'a, bool> {
        let query = self.inner.sql.check_deferred.query().bind(consumer).bind(operation_id(operation));
        self.with_context("checking for a deferred reply", async move {
            let tx = connection(tx)?;
            query.fetch_optional(tx).await?.map_or(Ok(false), |row| row.try_get(0))
        })
    }

    fn pending_replies(&self, age: Duration, limit: u32) -> InspectFuture<'_, Vec<PendingReplies>> {
        let query = self.inner.sql.status_replies.query().bind(age.as_secs_f64()).bind(i64::from(limit));
        self.list("counting pending replies", query)
    }
}

pub(crate) fn connection(tx: &mut AnyTx) -> Result<&mut PgConnection, sqlx::Error> {
    let own = tx.downcast_mut::<Tx>().map(|tx| &mut **tx);
    own.ok_or_else(|| sqlx::Error::InvalidArgument("the transaction belongs to another store".into()))
}
