//! Status, doctor, and the other operator queries that [`malote_core::internal::operator`] does not supply.

mod acts;
pub(super) mod doctor;
mod saga;
mod status;

pub(super) use acts::{end, note};
pub(super) use saga::sagas_under_way;

use super::{Sqlite, failed, migrate, settings};
use crate::sql;
use malote_core::{
    StoreError,
    inspect::{Finding, Inspect, RelayStatus, UnhandledType},
    internal::{InternalStore, operator::prelude::*},
};
use sqlx::query;
use status::COUNTED;

impl Inspect for Sqlite {
    malote_core::operator_methods!();

    fn internal(&self) -> Option<&dyn InternalStore> {
        Some(self)
    }
    fn tables(&self) -> InspectFuture<'_, (i64, i64)> {
        Box::pin(async move {
            let doing = "checking for malote's tables";
            let mut reader = self.reader(doing).await?;
            Ok((status::version(&mut reader).await.map_err(failed(doing))?, migrate::KNOWN))
        })
    }
    fn status(&self) -> InspectFuture<'_, Status> {
        Box::pin(status::status(self))
    }
    fn relays(&self) -> InspectFuture<'_, Vec<RelayStatus>> {
        Box::pin(status::relays(self))
    }
    fn unhandled(&self) -> InspectFuture<'_, Vec<UnhandledType>> {
        let rows = query(sql::statement("list_unhandled")).bind(COUNTED + 1);
        let rows = self.find("listing unhandled messages", rows);
        Box::pin(self.cached_if_empty(&self.0.poll_cache.types, String::new(), rows))
    }
    fn settings<'a>(&'a self, prefix: &'a str) -> InspectFuture<'a, Vec<(String, i64)>> {
        Box::pin(settings::list(self, prefix))
    }
    fn doctor(&self) -> InspectFuture<'_, Vec<Finding>> {
        Box::pin(doctor::doctor(self))
    }
}

impl Sqlite {
    /// A connection that reads.
    async fn reader(&self, doing: &str) -> Result<sqlx::pool::PoolConnection<sqlx::Sqlite>, StoreError> {
        Box::pin(self.0.readers.acquire()).await.map_err(failed(doing))
    }
}
