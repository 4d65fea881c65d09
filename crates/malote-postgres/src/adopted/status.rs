//! The backlog of an adopted table, and warnings about rows that no claim can see.

use super::Adopted;
use crate::Postgres;
use malote_core::{
    TableStatus, chain,
    inspect::Status,
    internal::{Evidence, diagnosis::Kind},
};
use sqlx::Row;
use std::{
    sync::{MutexGuard, PoisonError, atomic::Ordering},
    time::Instant,
};

/// Since when this process has seen rows wait. Their own times may be missing, or in the future.
#[derive(Default)]
pub(super) struct Waiting {
    /// The id of the first pending row.
    first: Option<(String, Instant)>,
    /// The warning about sentinels that are never claimed.
    sentinels: Option<(String, Instant)>,
}

/// A table's status, with what its warnings are derived from.
pub(super) struct Observation {
    status: TableStatus,
    /// Total inserts and deletes.
    pub counts: (i64, i64),
    lacks_ids: bool,
}

impl Adopted {
    pub(super) async fn status(&self) -> Result<TableStatus, sqlx::Error> {
        self.prune_skipped().await?;
        let observed = self.observe().await?;
        let mut status = TableStatus { warning: self.warning(&observed), ..observed.status.clone() };
        if let Some((warning, since)) = self.missed_sentinels(&observed).await? {
            status.warning.get_or_insert(warning);
            status.pending += 1;
            status.oldest_seconds = Some(since.elapsed().as_secs_f64().max(status.oldest_seconds.unwrap_or(0.0)));
        }
        self.report_backlog(&status).await;
        Ok(status)
    }

    fn waiting(&self) -> MutexGuard<'_, Waiting> {
        self.seen.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// How long this row has been the first pending one, in seconds.
    fn first_in_line(&self, id: Option<String>) -> Option<f64> {
        let first = &mut self.waiting().first;
        if first.as_ref().map(|(known, _)| known) != id.as_ref() {
            *first = id.map(|id| (id, Instant::now()));
        }
        first.as_ref().map(|(_, since)| since.elapsed().as_secs_f64())
    }

    pub(super) async fn observe(&self) -> Result<Observation, sqlx::Error> {
        let mut session = self.inner.inspection_session().await?;
        let counted = i64::try_from(Status::COUNTED).unwrap_or(i64::MAX);
        let row =
            self.sql.status_adopted.query().bind(counted + 1).bind(self.table.oid).fetch_one(&mut *session).await?;
        session.done().await?;
        let ages = [row.try_get("oldest_seconds")?, self.first_in_line(row.try_get("first_id")?)];
        let status = TableStatus {
            pending: row.try_get::<i64, _>("pending")?.cast_unsigned(),
            oldest_seconds: ages.into_iter().flatten().reduce(f64::max),
            dead: row.try_get::<i64, _>("dead")?.cast_unsigned(),
            warning: None,
        };
        let counts = (row.try_get("inserted")?, row.try_get("deleted")?);
        Ok(Observation { status, counts, lacks_ids: row.try_get("lacks_ids")? })
    }

    /// Records the backlog and the warning for `malote status` and the console. Publishing does not depend on it.
    async fn report_backlog(&self, status: &TableStatus) {
        if !self.names_process {
            return;
        }
        let prefix = format!("table-backlog:{}:", self.name);
        let pending = (format!("{prefix}pending"), status.pending.cast_signed());
        let oldest = status.oldest_seconds.map(|seconds| (format!("{prefix}oldest-seconds"), seconds as i64));
        let report: Vec<_> = [pending].into_iter().chain(oldest).collect();
        if let Err(error) = self.inner.keep_settings(&prefix, &report).await {
            tracing::warn!("{}", self.inner.failed("reporting the backlog of an adopted table", error));
        }
        let Some(warning) = &status.warning else { return };
        let store = Postgres { inner: self.inner.clone() };
        // the relay also logs the warning, and its role need not have this table
        if let Err(error) = store.save_finding(Kind::RelayWarning, &self.name, warning, None).await {
            tracing::debug!("{}", chain(&error));
        }
    }

    /// Stops skipping rows that were resolved directly in the table.
    async fn prune_skipped(&self) -> Result<(), sqlx::Error> {
        let Some(statement) = &self.sql.prune_skipped else { return Ok(()) };
        self.inner.execute(statement.query()).await.map(drop)
    }

    /// Looks for sentinels that were written after the start. Once found, they count as a backlog until the relay restarts.
    async fn missed_sentinels(&self, observed: &Observation) -> Result<Option<(String, Instant)>, sqlx::Error> {
        let known = self.waiting().sentinels.clone();
        let is_plain = self.table.has_pages();
        // any other table is scanned from its start, so that ends with the first claimed row
        let is_worthwhile = match is_plain {
            true => observed.counts.0 != self.before.0,
            false => observed.status.pending == 0 && !self.seen.rows.load(Ordering::Relaxed),
        };
        let Some(column) = self.time_mark.as_ref().filter(|_| known.is_none() && is_worthwhile) else {
            return Ok(known);
        };
        let found =
            self.table.missed_sentinels(&self.inner, column, !is_plain).await?.map(|warning| (warning, Instant::now()));
        self.waiting().sentinels.clone_from(&found);
        Ok(found)
    }

    /// Warns of rows that no claim can see: those without an id, and those that are deleted as they are inserted.
    pub(super) fn warning(&self, observed: &Observation) -> Option<String> {
        let name = &self.name;
        if observed.lacks_ids {
            return Some(format!("pending rows of {name} have a NULL id, and are not published until they get one"));
        }
        let (inserted, deleted) = (observed.counts.0 - self.before.0, observed.counts.1 - self.before.1);
        let vanish = self.deletes && observed.status.pending == 0 && inserted > 0 && deleted >= inserted;
        (vanish && !self.seen.rows.load(Ordering::Relaxed)).then(|| {
            format!(
                "{inserted} rows were written to {name} and deleted again before this relay saw them. Unless another relay \
                 published them, the application deletes them in the inserting transaction. For Debezium's Quarkus \
                 extension, set quarkus.debezium-outbox.remove-after-insert=false"
            )
        })
    }
}
