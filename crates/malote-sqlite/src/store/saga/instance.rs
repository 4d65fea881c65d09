//! Instances with their history, and the definitions that there is code for.

use super::super::{
    Sqlite, Tx, WriterKind, failed,
    record::{self, Query},
    relay::millis,
};
use crate::sql;
use malote_core::{
    StoreError, Transaction, cut_reason,
    internal::{
        restore::{Origin, Provenance},
        saga_timers::SagaTimers,
    },
    rows::{SagaLogColumns, saga_steps},
    saga::{Entry, Loaded, Outline, SagaChange, Stored},
};
use serde_json::json;
use sqlx::{SqliteConnection, query};
use uuid::Uuid;

pub(super) async fn insert(tx: &mut Tx, instance: &Stored, log: &[Entry]) -> Result<bool, StoreError> {
    let cause = tx.sealer().cause.causation_id;
    let Some(provenance) = insert_row(tx, instance, cause).await? else { return Ok(false) };
    tx.saga_notes.sagas.insert(instance.id, provenance);
    append_log(tx, instance.id, log).await.map(|()| true)
}

pub(in super::super) async fn insert_row(
    tx: &mut SqliteConnection,
    instance: &Stored,
    cause: Option<Uuid>,
) -> Result<Option<Provenance>, StoreError> {
    let doing = || format!("writing the new saga {}", instance.id);
    let made = instance_query(query(sql::statement("insert_saga")), instance).map_err(failed(doing()))?;
    let made = made.bind(&instance.definition).bind(instance.version).bind(Origin::hashes(instance, cause));
    let rows = made.fetch_all(tx).await.map_err(failed(doing()))?;
    rows.first().map(record::read).transpose().map_err(failed(doing()))
}

pub(super) async fn load(tx: &mut Tx, id: Uuid) -> Result<Loaded, StoreError> {
    let doing = || format!("reading saga {id}");
    let row = query(sql::statement("load_saga"))
        .bind(id.to_string())
        .fetch_optional(&mut **tx)
        .await
        .map_err(failed(doing()))?;
    let Some(row) = row else { return Ok(Loaded::Absent) };
    tx.saga_notes.sagas.insert(id, record::read(&row).map_err(failed(doing()))?);
    record::read(&row).map_err(failed(doing()))
}

pub(super) async fn save(
    tx: &mut Tx,
    instance: &Stored,
    log: &[Entry],
    timers: SagaTimers,
) -> Result<bool, StoreError> {
    let doing = || format!("writing saga {}", instance.id);
    let saved = instance_query(query(sql::statement("save_saga")), instance).map_err(failed(doing()))?;
    let saved = saved.bind(timers.wait.map(millis)).bind(json!(timers.stored).to_string());
    let saved = saved.execute(&mut **tx).await.map_err(failed(doing()))?;
    if saved.rows_affected() == 0 {
        return Ok(false);
    }
    append_log(tx, instance.id, log).await.map(|()| true)
}

pub(super) async fn save_changes(tx: &mut Tx, changes: &[SagaChange]) -> Result<bool, StoreError> {
    for change in changes {
        let trace = std::mem::replace(&mut tx.sealer().cause.trace, change.trace.clone());
        let saved = save(tx, &change.instance, &change.log, SagaTimers::of(&change.instance, &change.scheduled)).await;
        tx.sealer().cause.trace = trace;
        if !saved? {
            return Ok(false);
        }
        for timer in &change.cancelled {
            Transaction::cancel(tx, *timer).await?;
        }
        for (after, timer) in &change.scheduled {
            Transaction::schedule(tx, (*after).into(), timer.clone()).await?;
        }
    }
    Ok(true)
}

/// Adds to the history.
async fn append_log(tx: &mut Tx, id: Uuid, log: &[Entry]) -> Result<(), StoreError> {
    if log.is_empty() {
        return Ok(());
    }
    let doing = || format!("writing the history of saga {id}");
    let entries: Vec<_> = log.iter().map(SagaLogColumns::from).collect();
    let trace = tx.sealer().cause.trace.as_ref().map(|trace| trace.parent.clone());
    query(sql::statement("append_saga_log"))
        .bind(id.to_string())
        .bind(trace)
        .bind(json!(entries).to_string())
        .execute(&mut **tx)
        .await
        .map_err(failed(doing()))?;
    Ok(())
}

pub(super) async fn define(store: &Sqlite, outlines: &[Outline]) -> Result<(), StoreError> {
    let doing = "registering saga definitions";
    let mut tx = store.lock(WriterKind::Request).await?;
    for outline in outlines {
        let text = serde_json::to_string(outline).map_err(unwritable).map_err(failed(doing))?;
        query(sql::statement("define_sagas"))
            .bind(&outline.saga)
            .bind(outline.version)
            .bind(text)
            .execute(&mut *tx)
            .await
            .map_err(failed(doing))?;
    }
    tx.commit(doing, || ()).await
}

/// Leaves tombstones of sagas that ended long ago. Says of how many.
pub(in super::super) async fn leave_tombstones(
    tx: &mut SqliteConnection,
    keep: i64,
    most: u32,
) -> Result<u64, StoreError> {
    let doing = "removing old sagas";
    let ids: Vec<String> = sqlx::query_scalar(sql::statement("prune_sagas"))
        .bind(keep)
        .bind(i64::from(most))
        .fetch_all(&mut *tx)
        .await
        .map_err(failed(doing))?;
    let these = json!(ids).to_string();
    for statement in [
        sql::statement("remove_saga_log"),
        sql::statement("remove_saga_acts"),
        sql::statement("remove_saga_signals"),
        sql::statement("leave_tombstones"),
    ] {
        query(statement).bind(&these).execute(&mut *tx).await.map_err(failed(doing))?;
    }
    Ok(ids.len() as u64)
}

/// Precedes the removal of tombstones: notes their horizon, and removes the notes of lost sagas of their age.
pub(in super::super) async fn forget_origins(
    tx: &mut SqliteConnection,
    keep: i64,
    most: u32,
) -> Result<(), StoreError> {
    let doing = "removing old tombstones";
    let horizon = query(sql::statement("save_saga_horizon")).bind(keep).bind(i64::from(most));
    horizon.execute(&mut *tx).await.map_err(failed(doing))?;
    query(sql::statement("prune_lost_sagas")).bind(keep).execute(tx).await.map_err(failed(doing))?;
    Ok(())
}

/// What is written of an instance, new or changed.
fn instance_query<'q>(statement: Query<'q>, instance: &'q Stored) -> Result<Query<'q>, sqlx::Error> {
    Ok(statement
        .bind(instance.id.to_string())
        .bind(instance.revision.cast_signed())
        .bind(instance.status.as_str())
        .bind(instance.heading.as_str())
        .bind(instance.on_request)
        .bind(instance.reason.as_deref().map(cut_reason))
        .bind(&instance.state)
        .bind(serde_json::to_string(&instance.legs).map_err(unwritable)?)
        .bind(instance.entries.cast_signed())
        .bind(saga_steps(instance))
        .bind(instance.status.is_final()))
}

fn unwritable(error: serde_json::Error) -> sqlx::Error {
    sqlx::Error::Encode(error.into())
}
