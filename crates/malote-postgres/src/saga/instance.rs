//! Instances with their history, and the definitions that there is code for.

use crate::{
    Tx,
    record::{self, text},
    sql::Statement,
    store::Inner,
};
use malote_core::{
    cut_reason,
    rows::{SagaLogColumns, saga_steps},
    saga::{Entry, Loaded, Outline, Stored},
};
use uuid::Uuid;

impl Inner {
    pub(super) async fn insert_saga(&self, tx: &mut Tx, instance: &Stored, log: &[Entry]) -> Result<bool, sqlx::Error> {
        let made = instance_query(&self.sql.insert_saga, instance)?;
        let made = made.bind(&instance.definition).bind(i64::from(instance.version));
        if made.execute(&mut **tx).await?.rows_affected() == 0 {
            return Ok(false);
        }
        self.append_saga_log(tx, instance.id, log).await.map(|()| true)
    }

    pub(super) async fn load_saga(&self, tx: &mut Tx, id: Uuid) -> Result<Loaded, sqlx::Error> {
        let row = self.sql.load_saga.query().bind(id).fetch_optional(&mut **tx).await?;
        row.map_or(Ok(Loaded::Absent), |row| record::read(&row))
    }

    pub(super) async fn save_saga(&self, tx: &mut Tx, instance: &Stored, log: &[Entry]) -> Result<bool, sqlx::Error> {
        let saved = instance_query(&self.sql.save_saga, instance)?;
        if saved.execute(&mut **tx).await?.rows_affected() == 0 {
            return Ok(false);
        }
        self.append_saga_log(tx, instance.id, log).await.map(|()| true)
    }

    /// Adds to the history.
    async fn append_saga_log(&self, tx: &mut Tx, id: Uuid, log: &[Entry]) -> Result<(), sqlx::Error> {
        if log.is_empty() {
            return Ok(());
        }
        let trace = tx.sealer().cause.trace.as_ref().map(|trace| text(&trace.parent));
        log_query(&self.sql.append_saga_log, id, trace, log).execute(&mut **tx).await.map(drop)
    }

    pub(super) async fn define_sagas(&self, outlines: &[Outline]) -> Result<(), sqlx::Error> {
        let names: Vec<&str> = outlines.iter().map(|outline| outline.saga.as_str()).collect();
        let versions: Vec<i64> = outlines.iter().map(|outline| i64::from(outline.version)).collect();
        let texts: Vec<String> =
            outlines.iter().map(serde_json::to_string).collect::<Result<_, _>>().map_err(unwritable)?;
        let mut session = self.session().await?;
        self.sql.define_sagas.query().bind(names).bind(versions).bind(texts).execute(&mut *session).await?;
        session.done().await
    }
}

type Query<'q> = sqlx::query::Query<'q, sqlx::Postgres, sqlx::postgres::PgArguments>;

/// What is written of an instance, new or changed.
fn instance_query<'q>(statement: &'q Statement, instance: &'q Stored) -> Result<Query<'q>, sqlx::Error> {
    Ok(statement
        .query()
        .bind(instance.id)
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

fn log_query<'q>(statement: &'q Statement, id: Uuid, trace: Option<String>, log: &[Entry]) -> Query<'q> {
    let rows: Vec<_> = log.iter().map(SagaLogColumns::from).collect();
    statement
        .query()
        .bind(id)
        .bind(trace)
        .bind(Vec::from_iter(rows.iter().map(|row| row.n)))
        .bind(Vec::from_iter(rows.iter().map(|row| row.what.as_str())))
        .bind(Vec::from_iter(rows.iter().map(|row| row.leg.as_deref())))
        .bind(Vec::from_iter(rows.iter().map(|row| row.direction)))
        .bind(Vec::from_iter(rows.iter().map(|row| row.attempt)))
        .bind(Vec::from_iter(rows.iter().map(|row| row.envelope)))
        .bind(Vec::from_iter(rows.iter().map(|row| row.reason.as_deref())))
        .bind(Vec::from_iter(rows.iter().map(|row| row.actor.as_deref())))
}

pub(crate) fn unwritable(error: serde_json::Error) -> sqlx::Error {
    sqlx::Error::Encode(error.into())
}
