//! An application must run to serve its declaration, so it may publish and start sagas before its database has that declaration.

use super::log;
use crate::{
    connect::{sql::qualify, store::Server},
    output::{CommandError, count},
    sidecar::declaration::pending,
    topology::delivery::Delivery,
};
use malote::{EventType, chain, postgres::Postgres, topology::ServiceTopology};
use sqlx::AssertSqlSafe;
use std::error::Error;

/// Waits for the transactions that have published without the declaration.
const AWAIT_WRITERS: &str = "SET LOCAL lock_timeout = '10s'; LOCK malote.{table} IN SHARE ROW EXCLUSIVE MODE";
const REROUTE: &str = "
    WITH scheduled AS (
        UPDATE malote.scheduled SET topic = malote.declared_topic(type, NULL) WHERE type = ANY ($1) AND coalesce(topic, type) = type)
    UPDATE malote.outbox SET topic = malote.declared_topic(type, NULL)
     WHERE seq IN (SELECT seq FROM malote.outbox_status WHERE type = ANY ($1) AND topic = type AND NOT published)";

/// Stores the saga documents. Unlike a deployment, it replaces a version that has no unfinished saga.
pub async fn store_sagas(name: &str, server: &Server, delivery: &Delivery) -> Result<(), CommandError> {
    if delivery.sagas.is_empty() {
        return Ok(());
    }
    let stored = async { server.connect(|builder| builder).await?.replace_saga_documents(name, &delivery.sagas).await };
    Box::pin(stored).await.map_err(|error| CommandError(chain(&error)))
}

/// Gives unpublished events the topic that was not declared yet when they were written. The relay must not be running.
pub async fn route_early_events(
    server: &Server,
    schema: Option<&str>,
    declared: &ServiceTopology,
) -> Result<(), CommandError> {
    let routed = async { reroute(&server.connect(|builder| builder).await?, schema, declared).await };
    let moved = Box::pin(routed).await.map_err(|error| CommandError::new("routing earlier events", chain(&*error)))?;
    if moved > 0 {
        log::line(&declared.name, &format!("applied the declared topics to {}", count(moved, "earlier event")));
    }
    Ok(())
}

async fn reroute(store: &Postgres, schema: Option<&str>, declared: &ServiceTopology) -> Result<u64, Box<dyn Error>> {
    let has_one_topic = |event: &EventType| declared.all_emitted().all(|of| of.name != event.name || of == event);
    let events =
        Vec::from_iter(declared.all_emitted().filter(|event| event.topic != event.name && has_one_topic(event)));
    if events.is_empty() {
        return Ok(0);
    }
    pending::declare_types(store, declared).await?;
    let types = Vec::from_iter(events.iter().map(|event| event.name.clone()));
    // a transaction for each table, because the application writes them in either order
    for table in ["scheduled", "outbox"] {
        let wait = qualify(&AWAIT_WRITERS.replace("{table}", table), schema);
        sqlx::raw_sql(AssertSqlSafe(wait)).execute(store.pool()).await?;
    }
    let moved = sqlx::query(AssertSqlSafe(qualify(REROUTE, schema))).bind(types).execute(store.pool()).await?;
    Ok(moved.rows_affected())
}
