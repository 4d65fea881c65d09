//! What this service was asked as a participant of sagas, and what it answered.

use crate::{
    Tx,
    sql::record::{self, column, text},
    store::Inner,
};
use malote_core::{
    Message,
    saga::{OperationId, OperationState},
};
use sqlx::Row as _;
use std::collections::HashMap;

/// The operation's id, shortened to fit an index.
pub(crate) fn id(operation: &OperationId) -> String {
    record::key(&operation.to_string()).into_owned()
}

impl Inner {
    pub(super) async fn recall(
        &self,
        tx: &mut Tx,
        consumer: &str,
        operations: &[OperationId],
    ) -> Result<Vec<OperationState>, sqlx::Error> {
        let ids = column(operations, id);
        self.lock_operations(tx, consumer, &ids).await?;
        let rows = self.sql.load_operations.query().bind(consumer).bind(&ids).fetch_all(&mut **tx).await?;
        let found = rows.iter().map(|row| Ok((row.try_get("id")?, row)));
        let found = found.collect::<Result<HashMap<&str, _>, sqlx::Error>>()?;
        let states = operations.iter().zip(&ids).map(|(operation, id)| {
            let row = found.get(&**id).copied();
            tx.saga_notes.recall(operation, row.map_or(Ok(None), |row| row.try_get("fingerprint"))?);
            row.map_or(Ok(OperationState::Unknown), record::read)
        });
        states.collect()
    }

    /// Serialises transactions on the same operation, so that a cancellation sees the answer of a concurrent execution.
    async fn lock_operations(&self, tx: &mut Tx, consumer: &str, ids: &[String]) -> Result<(), sqlx::Error> {
        let query = self.sql.lock_operations.query().bind(consumer).bind(ids);
        query.execute(&mut **tx).await.map(drop)
    }

    pub(super) async fn remember(
        &self,
        tx: &mut Tx,
        consumer: &str,
        answers: &[(OperationId, Message)],
    ) -> Result<(), sqlx::Error> {
        let texts = |of: fn(&Message) -> &str| column(answers, |(_, answer)| text(of(answer)));
        let query =
            self.sql.store_operations.query().bind(consumer).bind(column(answers, |(operation, _)| id(operation)));
        let query = query
            .bind(texts(|answer| &answer.kind))
            .bind(texts(|answer| &answer.topic))
            .bind(texts(|answer| &answer.key));
        let query =
            query.bind(texts(|answer| &answer.content_type)).bind(column(answers, |(_, answer)| &*answer.payload));
        let query = query.bind(column(answers, |(operation, _)| tx.saga_notes.to_store.get(operation).cloned()));
        query.execute(&mut **tx).await.map(drop)
    }

    pub(super) async fn call_off(
        &self,
        tx: &mut Tx,
        consumer: &str,
        operation: &OperationId,
    ) -> Result<(), sqlx::Error> {
        self.lock_operations(tx, consumer, &[id(operation)]).await?;
        let query = self.sql.cancel_operation.query().bind(consumer).bind(id(operation));
        let query = query.bind(tx.saga_notes.to_store.get(operation).cloned());
        query.execute(&mut **tx).await.map(drop)
    }
}
