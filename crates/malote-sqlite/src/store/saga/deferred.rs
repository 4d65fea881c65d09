//! Operations whose replies are sent from a later transaction.

use super::super::{
    Sqlite, Tx, failed,
    record::{self, text},
};
use crate::sql;
use malote_core::{
    Envelope, Event, Message, ReplyOutcome, StoreError, Transaction,
    inspect::InspectFuture,
    internal::{AnyTx, Deferral, DeferredOperation, DeferredReplies, PendingReplies, SENDING_REPLY, reply_message},
    saga::OperationId,
};
use sqlx::{SqliteConnection, query, query_scalar};
use std::time::Duration;

impl Tx {
    /// Sends the reply that a command's handler has [deferred](malote_core::Deferrable::Later) under `reference`. The
    /// transaction must be that service's.
    ///
    /// # Errors
    /// Fails if the event is not a reply to that command or could never be delivered, or if a statement fails.
    pub async fn send_reply<E: Event>(&mut self, reference: &str, reply: E) -> Result<ReplyOutcome, StoreError> {
        let (reply, sealer, store) = (reply_message(reply)?, self.sealer().clone(), self.store.clone());
        let found = store.find_deferred_in(self, &sealer.source, reference, &reply).await?;
        let Some(operation) = found else { return Ok(ReplyOutcome::NotFound) };
        if let Some(envelope) = operation.seal(&sealer, reply)? {
            self.append(vec![envelope.clone()]).await?;
            store.store_deferred_reply_in(self, &operation, &envelope).await?;
        }
        Ok(operation.outcome())
    }
}

/// Also for a transaction that the caller has begun; see `caller_tx.rs`.
#[doc(hidden)]
impl Sqlite {
    pub async fn find_deferred_in(
        &self,
        tx: &mut SqliteConnection,
        consumer: &str,
        reference: &str,
        reply: &Message,
    ) -> Result<Option<DeferredOperation>, StoreError> {
        let find = query(sql::statement("find_deferred")).bind(consumer).bind(reference);
        let row = find.bind(&reply.kind).fetch_optional(tx).await;
        row.and_then(|row| row.as_ref().map(record::read).transpose()).map_err(failed(SENDING_REPLY))
    }

    pub async fn store_deferred_reply_in(
        &self,
        tx: &mut SqliteConnection,
        operation: &DeferredOperation,
        reply: &Envelope,
    ) -> Result<(), StoreError> {
        let store = query(sql::statement("store_deferred_reply")).bind(&reply.source);
        let store = store.bind(&operation.id).bind(&reply.kind).bind(&reply.topic).bind(&reply.key);
        let stored = store.bind(&reply.content_type).bind(&*reply.payload).execute(tx).await;
        stored.map(drop).map_err(failed(SENDING_REPLY))
    }
}

impl DeferredReplies for Sqlite {
    fn defer_reply<'a>(&'a self, tx: &'a mut AnyTx, deferral: Deferral<'a>) -> InspectFuture<'a, bool> {
        const DOING: &str = "deferring a reply";
        let Deferral { consumer, operation, reference, route, fingerprint } = deferral;
        Box::pin(async move {
            let tx = connection(tx).map_err(failed(DOING))?;
            let defer = query(sql::statement("defer_reply")).bind(consumer).bind(text(operation));
            match defer.bind(reference).bind(route).bind(fingerprint).execute(tx).await {
                Err(sqlx::Error::Database(error)) if error.is_unique_violation() => Ok(false),
                stored => stored.map(|_| true).map_err(failed(DOING)),
            }
        })
    }

    fn is_deferred<'a>(
        &'a self,
        tx: &'a mut AnyTx,
        consumer: &'a str,
        operation: &'a OperationId,
    ) -> InspectFuture<'a, bool> {
        const DOING: &str = "checking for a deferred reply";
        Box::pin(async move {
            let tx = connection(tx).map_err(failed(DOING))?;
            let check = query_scalar::<_, bool>(sql::statement("check_deferred")).bind(consumer);
            let found = check.bind(text(&operation.to_string())).fetch_optional(tx).await;
            found.map(Option::unwrap_or_default).map_err(failed(DOING))
        })
    }

    fn pending_replies(&self, age: Duration, limit: u32) -> InspectFuture<'_, Vec<PendingReplies>> {
        let count = query(sql::statement("status_replies")).bind(age.as_secs_f64()).bind(limit);
        Box::pin(self.find("counting pending replies", count))
    }
}

pub(in super::super) fn connection(tx: &mut AnyTx) -> Result<&mut SqliteConnection, sqlx::Error> {
    let own = tx.downcast_mut::<Tx>().map(|tx| &mut **tx);
    own.ok_or_else(|| sqlx::Error::InvalidArgument("the transaction belongs to another store".into()))
}
