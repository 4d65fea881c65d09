//! The operations this service has received as a saga participant, and its answers.

use super::super::{
    Tx, failed,
    record::{self, text},
};
use crate::sql;
use malote_core::{
    Message, StoreError,
    saga::{OperationId, OperationState},
};
use sqlx::{Row as _, query};

fn doing(what: &str, operation: &OperationId) -> String {
    format!("{what} operation {operation}")
}

pub(super) async fn recall(tx: &mut Tx, consumer: &str, operation: &OperationId) -> Result<OperationState, StoreError> {
    let doing = || doing("recalling", operation);
    let row = query(sql::statement("load_operations"))
        .bind(consumer)
        .bind(text(&operation.to_string()))
        .fetch_optional(&mut **tx)
        .await
        .map_err(failed(doing()))?;
    let fingerprint = row.as_ref().map_or(Ok(None), |row| row.try_get("fingerprint")).map_err(failed(doing()))?;
    tx.saga_notes.recall(operation, fingerprint);
    row.map_or(Ok(OperationState::Unknown), |row| record::read(&row)).map_err(failed(doing()))
}

pub(super) async fn remember(
    tx: &mut Tx,
    consumer: &str,
    operation: &OperationId,
    answer: &Message,
) -> Result<(), StoreError> {
    query(sql::statement("store_operations"))
        .bind(consumer)
        .bind(text(&operation.to_string()))
        .bind(&answer.kind)
        .bind(&answer.topic)
        .bind(&answer.key)
        .bind(&answer.content_type)
        .bind(answer.payload.as_ref())
        .bind(tx.saga_notes.to_store.get(operation).cloned())
        .execute(&mut **tx)
        .await
        .map_err(failed(doing("storing the reply to", operation)))?;
    Ok(())
}

pub(super) async fn call_off(tx: &mut Tx, consumer: &str, operation: &OperationId) -> Result<(), StoreError> {
    query(sql::statement("cancel_operation"))
        .bind(consumer)
        .bind(text(&operation.to_string()))
        .bind(tx.saga_notes.to_store.get(operation).cloned())
        .execute(&mut **tx)
        .await
        .map_err(failed(doing("calling off", operation)))?;
    Ok(())
}
