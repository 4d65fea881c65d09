//! Status, doctor, and the other operator queries that [`malote_core::internal::operator`] does not supply.

mod acts;
mod combined;
mod doctor;
mod doctor_tables;
mod headroom;
pub(crate) mod large_counts;
pub(crate) mod rule_source;
mod saga;
mod status;

pub(crate) use acts::end;

use crate::{
    Postgres,
    error::sqlstate,
    migrate,
    sql::{self, record},
    store::{Inner, Session},
};
use futures::TryFutureExt;
use malote_core::{
    inspect::{Finding, Inspect, RelayStatus, TableRelay, UnhandledType},
    internal::{InternalStore, operator::prelude::*},
    rows::FromRow,
};
use sqlx::{Executor, Row, postgres::PgRow};
use status::COUNTED;

impl Inspect for Postgres {
    malote_core::operator_methods!();

    fn internal(&self) -> Option<&dyn InternalStore> {
        Some(self)
    }
    fn tables(&self) -> InspectFuture<'_, (i64, i64)> {
        let versions = self.inner.version().map_ok(|version| (version, migrate::KNOWN));
        self.with_context("checking for malote's tables", versions)
    }
    fn status(&self) -> InspectFuture<'_, Status> {
        self.with_context("reading the status", self.inner.status())
    }
    fn relays(&self) -> InspectFuture<'_, Vec<RelayStatus>> {
        self.with_context("listing relays", self.inner.relays())
    }
    fn unhandled(&self) -> InspectFuture<'_, Vec<UnhandledType>> {
        let rows = self.inner.fetch_all(self.inner.sql.list_unhandled.query().bind(COUNTED + 1));
        self.with_context("listing unhandled messages", async { record::read_all(&rows.await?) })
    }
    fn settings<'a>(&'a self, prefix: &'a str) -> InspectFuture<'a, Vec<(String, i64)>> {
        self.with_context("reading process settings", self.inner.list_settings(prefix))
    }
    fn table_relays(&self) -> InspectFuture<'_, Vec<TableRelay>> {
        self.with_context("listing relays of adopted tables", self.inner.table_relays())
    }
    fn doctor(&self) -> InspectFuture<'_, Vec<Finding>> {
        Box::pin(async move { Ok(self.inner.doctor().await) })
    }
}

impl Postgres {
    /// Adds `doing` to the error of `work`.
    pub(crate) fn with_context<'a, T>(
        &'a self,
        doing: &'a str,
        work: impl Future<Output = Result<T, sqlx::Error>> + Send + 'a,
    ) -> InspectFuture<'a, T> {
        Box::pin(work.map_err(move |error| self.inner.failed(doing, error)))
    }

    pub(crate) fn list<'a, T: FromRow + 'a>(&'a self, doing: &'a str, query: sql::Query) -> InspectFuture<'a, Vec<T>> {
        self.with_context(doing, self.inner.find(query))
    }

    /// Runs `work` only if the act can be audited.
    pub(crate) fn action<'a, T: 'a>(
        &'a self,
        act: &'a AuditInfo,
        doing: &'a str,
        work: impl Future<Output = Result<T, sqlx::Error>> + Send + 'a,
    ) -> InspectFuture<'a, T> {
        let work = self.with_context(doing, work);
        Box::pin(async move {
            act.check(doing)?;
            work.await
        })
    }
}

impl Inner {
    /// The version of the tables; 0 where there are none.
    async fn version(&self) -> Result<i64, sqlx::Error> {
        match self.fetch_one(self.sql.doctor_version.query()).await {
            Err(error) if matches!(sqlstate(&error).as_deref(), Some("42P01" | "3F000")) => Ok(0),
            row => row?.try_get("version"),
        }
    }

    /// Begins a transaction for operator queries.
    pub(crate) async fn inspection_session(&self) -> Result<Session, sqlx::Error> {
        let mut tx = self.begin().await?;
        tx.execute(self.sql.set_inspect_limits.text()).await?;
        Ok(tx)
    }

    async fn inspection_rows(&self, query: sql::Query) -> Result<Vec<PgRow>, sqlx::Error> {
        self.inspection_session().await?.finish_with(query).await
    }

    /// Runs an operator query and decodes its rows.
    pub(crate) async fn find<T: FromRow>(&self, query: sql::Query) -> Result<Vec<T>, sqlx::Error> {
        record::read_all(&self.inspection_rows(query).await?)
    }
}
