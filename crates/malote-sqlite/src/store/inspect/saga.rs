//! Counts of sagas.

use super::super::{Sqlite, failed, record};
use crate::sql;
use malote_core::{
    StoreError,
    saga::{SagaCount, SagaVersion, Status},
};
use serde_json::json;
use sqlx::{SqliteConnection, query};

/// Counts instances by definition, version and status.
pub(super) async fn counts(reader: &mut SqliteConnection) -> Result<Vec<SagaCount>, sqlx::Error> {
    let mut all = Vec::new();
    for (ended, most) in SagaCount::LIMITS {
        all.extend(counted(reader, ended, most).await?);
    }
    all.sort_by(|a, b| (&a.definition, a.version, a.status).cmp(&(&b.definition, b.version, b.status)));
    Ok(all)
}

async fn counted(reader: &mut SqliteConnection, ended: bool, most: i64) -> Result<Vec<SagaCount>, sqlx::Error> {
    let statuses = json!(Status::names(ended)).to_string();
    let counts = query(sql::statement("status_sagas")).bind(statuses).bind(most);
    counts.fetch_all(reader).await?.iter().map(record::read).collect()
}

/// When a process last said that it has code for a version.
pub(super) async fn versions(reader: &mut SqliteConnection) -> Result<Vec<SagaVersion>, sqlx::Error> {
    let rows = query(sql::statement("list_saga_versions")).fetch_all(reader).await?;
    rows.iter().map(record::read).collect()
}

/// Definitions and versions of what has not ended.
pub(in super::super) async fn sagas_under_way(store: &Sqlite) -> Result<Vec<(String, u32, u64)>, StoreError> {
    let doing = "listing active sagas";
    let counts = counted(&mut *store.reader(doing).await?, false, i64::MAX).await.map_err(failed(doing))?;
    Ok(SagaCount::by_version(counts))
}
