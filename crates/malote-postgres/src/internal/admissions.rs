//! BEGIN, inbox, lanes and offsets in one message (docs/design/inbox.md).

use crate::{
    Postgres, Tx,
    delivery::inbox::{in_lock_order, which_are_new},
    error::sqlstate,
    sql::record,
    store::TxTimeouts,
    tx::atomic::{array_literal, literal, substitute},
};
use chrono::NaiveDate;
use malote_core::{
    Admission, chain,
    inbox::{Arrivals, InboxRow},
    inspect::InspectFuture,
    internal::{AdmissionRequest, Admissions, AdmittedBatch, own_transaction},
};
use sqlx::{AssertSqlSafe, Executor, Row, ValueRef, postgres::PgRow};
use std::{any::Any, sync::Once, time::Duration};

/// The columns of `admit_batch`, by which its rows differ from those of `list_offsets`.
const INBOX_COLUMNS: usize = 2;

impl Admissions for Postgres {
    fn begin_admitting<'a>(&'a self, request: AdmissionRequest<'a>) -> InspectFuture<'a, Option<AdmittedBatch>> {
        let AdmissionRequest { consumer, events, sealer, timeout, lock_wait, reads_offsets } = request;
        self.with_context("beginning a transaction and admitting its events", async move {
            let arrivals = Arrivals::of(events);
            let asked = arrivals.rows();
            let statements = self.admission_statements(consumer, &asked, reads_offsets);
            let limits = TxTimeouts { lock: lock_wait, ..TxTimeouts::of_work(timeout) };
            let begun = Tx::begin_and_run(self.inner.clone(), sealer, limits, &statements).await;
            let (mut tx, mut written) = match begun {
                // a lock timeout or a dead connection; the separate statements report any error that lasts
                Err(error @ (sqlx::Error::Io(_) | sqlx::Error::Database(_))) => {
                    // the function is missing, or not granted
                    let is_lasting = sqlstate(&error).is_some_and(|code| code.starts_with("42"));
                    let error = self.inner.failed("admitting events with BEGIN", error);
                    static WARNING: Once = Once::new();
                    if is_lasting {
                        WARNING.call_once(|| tracing::warn!("{}; using slower, separate statements", chain(&error)));
                    }
                    return Ok(None);
                }
                begun => begun?,
            };
            tx.lock_limit.wait = lock_wait;
            let offsets = written.split_off(written.partition_point(|row| row.len() == INBOX_COLUMNS));
            let has_lanes = written.pop_if(|row| row.try_get_raw(0).is_ok_and(|id| id.is_null())).is_some();
            let new = which_are_new(&asked, &written, admission)?;
            let rows = self.inner.finish_admission(&mut tx, consumer, &arrivals, &new).await?;
            // such a row was written after the lanes were read
            let has_shared_id = rows.iter().zip(events).any(|(admitted, event)| admitted.row.event_id != event.id);
            let offsets = record::read_all(&offsets)?;
            Ok(Some(AdmittedBatch { tx: Box::new(tx), rows, may_have_lanes: has_lanes || has_shared_id, offsets }))
        })
    }

    fn has_row_locks(&self) -> bool {
        true
    }

    fn limit_lock_waits<'a>(&'a self, tx: &'a mut (dyn Any + Send), wait: Duration) -> InspectFuture<'a, ()> {
        Box::pin(async move {
            let tx = own_transaction::<Tx>(tx)?;
            tx.lock_limit.wait = Some(wait);
            let set =
                tx.own_connection().execute(AssertSqlSafe(format!("SET LOCAL lock_timeout = {}", wait.as_millis())));
            set.await.map(drop).map_err(|error| self.inner.failed("beginning a shared transaction", error))
        })
    }
}

impl Postgres {
    fn admission_statements(&self, consumer: &str, rows: &[InboxRow<'_>], reads_offsets: bool) -> String {
        let (sql, rows) = (&self.inner.sql, in_lock_order(rows));
        let arguments = [
            literal(consumer),
            array_literal(rows.iter().map(|(row, _)| Some(row.event_id))),
            array_literal(rows.iter().map(|(row, _)| Some(row.day.to_epoch_days()))),
            array_literal(rows.iter().map(|(_, source)| *source)),
        ];
        let mut statements = substitute(&sql.admit_batch.text().0, &arguments);
        if reads_offsets {
            statements.extend(["; ", &substitute(&sql.list_offsets.text().0, &arguments)]);
        }
        statements
    }
}

fn admission(row: &PgRow) -> Result<Admission, sqlx::Error> {
    let day = NaiveDate::from_epoch_days(row.try_get("day")?).unwrap_or_default();
    Ok(Admission { event_id: row.try_get("event_id")?, day })
}
