//! What a sidecar reads to send consecutive steps of a saga in one request. No part of the public API.

use crate::{Postgres, Tx, delivery::inbox::columns, saga::operation_id, sql::record};
use malote_core::{
    Envelope, Message, StoreError,
    inbox::Arrival,
    saga::{Loaded, OperationId, OperationState, Stored},
};
use sqlx::Row;
use std::collections::HashMap;
use uuid::Uuid;

/// A saga, read without a lock.
pub struct Snapshot {
    /// The instance.
    pub instance: Box<Stored>,
    /// Whether a later step of a run would be admitted now.
    pub admits_followers: bool,
}

/// Reads those of these sagas that exist.
pub async fn snapshots(store: &Postgres, sagas: &[Uuid]) -> Result<HashMap<Uuid, Snapshot>, StoreError> {
    let read = async {
        let mut found = HashMap::new();
        for row in store.inner.fetch_all(store.inner.sql.list_saga_snapshots.query().bind(sagas)).await? {
            if let Loaded::Present(instance) = record::read(&row)? {
                found.insert(instance.id, Snapshot { instance, admits_followers: row.try_get("is_unchanged")? });
            }
        }
        Ok::<_, sqlx::Error>(found)
    };
    read.await.map_err(|error| store.inner.failed("reading the sagas of commands", error))
}

/// Whether a sidecar from before release 0.6.0 may coordinate the service's sagas. It would not take the steps of a run.
pub async fn has_earlier_sidecars(store: &Postgres, service: &str) -> Result<bool, StoreError> {
    let rows = store.inner.fetch_all(store.inner.sql.check_earlier_sidecars.query().bind(service)).await;
    rows.map(|rows| !rows.is_empty()).map_err(|error| store.inner.failed("looking for earlier sidecars", error))
}

/// The held replies of those of these commands whose runs have sent no reply, each with the index of its command.
pub async fn unsent_replies(
    store: &Postgres,
    tx: &mut Tx,
    consumer: &str,
    commands: &[(&Envelope, OperationId)],
) -> Result<Vec<(usize, Message)>, StoreError> {
    let (ids, days) = columns(commands.iter().map(|(command, _)| Arrival::of(command).places()[0]));
    let operations = record::column(commands, |(_, operation)| operation_id(operation));
    let query = store.inner.sql.list_unsent_replies.query().bind(consumer).bind(operations).bind(ids).bind(days);
    let read = async {
        let mut replies = Vec::new();
        for row in query.fetch_all(&mut **tx).await? {
            if let OperationState::Answered(reply) = record::read(&row)? {
                replies.push((row.try_get::<i64, _>("number")? as usize - 1, reply));
            }
        }
        Ok::<_, sqlx::Error>(replies)
    };
    read.await.map_err(|error| store.inner.failed("reading the held replies of runs", error))
}
