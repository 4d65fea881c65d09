//! Instances with their history, and the definitions that there is code for.

use crate::{
    Tx,
    error::unwritable,
    sql::{
        Query, Statement,
        record::{self, column, text},
    },
    store::{Inner, micros},
};
use malote_core::{
    TraceContext, cut_reason,
    internal::{restore::Origin, saga_timers::SagaTimers},
    rows::{SagaLogColumns, saga_steps},
    saga::{Entry, Loaded, Outline, Stored},
};
use sqlx::Row as _;
use std::collections::HashMap;
use uuid::Uuid;

/// An instance to write, the new entries of its history, and their trace.
pub(super) type Write<'w> = (&'w Stored, &'w [Entry], Option<&'w TraceContext>);

impl Inner {
    pub(super) async fn insert_saga(
        &self,
        tx: &mut Tx,
        new @ (instance, log, _): Write<'_>,
    ) -> Result<bool, sqlx::Error> {
        let insert = self.new_saga(instance, tx.sealer().cause.causation_id)?;
        let Some(row) = insert.fetch_optional(&mut **tx).await? else { return Ok(false) };
        tx.saga_notes.sagas.insert(instance.id, record::read(&row)?);
        if !log.is_empty() {
            with_entries(self.sql.append_saga_log.query(), &[new])?.execute(&mut **tx).await?;
        }
        Ok(true)
    }

    /// The statement that inserts an instance, without its history.
    pub(crate) fn new_saga(&self, instance: &Stored, cause: Option<Uuid>) -> Result<Query, sqlx::Error> {
        let insert = with_instances(&self.sql.insert_saga, &[(instance, &[], None)])?;
        Ok(insert.bind(&instance.definition).bind(i64::from(instance.version)).bind(Origin::hashes(instance, cause)))
    }

    pub(super) async fn load_sagas(&self, tx: &mut Tx, ids: &[Uuid]) -> Result<Vec<Loaded>, sqlx::Error> {
        let rows = self.sql.load_saga.query().bind(ids).fetch_all(&mut **tx).await?;
        for row in &rows {
            tx.saga_notes.sagas.insert(row.try_get("id")?, record::read(row)?);
        }
        let found = rows.iter().map(|row| Ok((row.try_get("id")?, record::read(row)?)));
        let mut found = found.collect::<Result<HashMap<Uuid, Loaded>, sqlx::Error>>()?;
        Ok(ids.iter().map(|id| found.remove(id).unwrap_or(Loaded::Absent)).collect())
    }

    pub(super) async fn save_sagas(
        &self,
        tx: &mut Tx,
        all: &[Write<'_>],
        timers: &[SagaTimers],
    ) -> Result<bool, sqlx::Error> {
        let saved = with_entries(with_instances(&self.sql.save_saga, all)?, all)?
            .bind(column(timers, |timers| timers.wait.map(micros)))
            .bind(column(timers, |timers| column(&timers.stored, Uuid::to_string).join(",")));
        Ok(saved.execute(&mut **tx).await?.rows_affected() == all.len() as u64)
    }

    pub(super) async fn define_sagas(&self, outlines: &[Outline]) -> Result<(), sqlx::Error> {
        let names: Vec<&str> = outlines.iter().map(|outline| outline.saga.as_str()).collect();
        let versions: Vec<i64> = outlines.iter().map(|outline| i64::from(outline.version)).collect();
        let texts: Vec<String> =
            outlines.iter().map(serde_json::to_string).collect::<Result<_, _>>().map_err(unwritable)?;
        self.execute(self.sql.define_sagas.query().bind(names).bind(versions).bind(texts)).await.map(drop)
    }
}

/// Binds the columns of instances, new or changed.
fn with_instances(statement: &Statement, all: &[Write<'_>]) -> Result<Query, sqlx::Error> {
    let all = &column(all, |(instance, ..)| *instance);
    let legs: Result<Vec<_>, _> = all.iter().map(|saga| serde_json::to_string(&saga.legs)).collect();
    Ok(statement
        .query()
        .bind(column(all, |saga| saga.id))
        .bind(column(all, |saga| saga.revision.cast_signed()))
        .bind(column(all, |saga| saga.status.as_str()))
        .bind(column(all, |saga| saga.heading.as_str()))
        .bind(column(all, |saga| saga.on_request))
        .bind(column(all, |saga| saga.reason.as_deref().map(cut_reason)))
        .bind(column(all, |saga| &*saga.state))
        .bind(legs.map_err(unwritable)?)
        .bind(column(all, |saga| saga.entries.cast_signed()))
        .bind(column(all, |saga| saga_steps(saga)))
        .bind(column(all, |saga| saga.status.is_final())))
}

/// Binds the columns of their new history entries.
fn with_entries(query: Query, all: &[Write<'_>]) -> Result<Query, sqlx::Error> {
    let entries = all.iter().flat_map(|(instance, log, trace)| {
        log.iter().map(move |entry| (instance.id, trace, SagaLogColumns::from(entry)))
    });
    let (sagas, traces, log): (Vec<Uuid>, Vec<&Option<&TraceContext>>, Vec<SagaLogColumns>) = entries.collect();
    Ok(query
        .bind(sagas)
        .bind(column(&traces, |trace| trace.map(|trace| text(&trace.parent))))
        .bind(column(&log, |entry| entry.n))
        .bind(column(&log, |entry| entry.what.as_str()))
        .bind(column(&log, |entry| entry.leg.as_deref()))
        .bind(column(&log, |entry| entry.direction))
        .bind(column(&log, |entry| entry.attempt))
        .bind(column(&log, |entry| entry.envelope))
        .bind(column(&log, |entry| entry.reason.as_deref()))
        .bind(column(&log, |entry| entry.actor.as_deref())))
}
