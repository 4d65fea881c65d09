//! Migrations: numbered, forward only, each in its own transaction.
//!
//! The transaction takes the write lock before it reads the version, so concurrent processes apply each migration once,
//! and a crash leaves none half applied. A file with a newer schema is left unchanged; migrations stay compatible with
//! the previous version.

use super::{Sqlite, WriterKind, failed};
use malote_core::StoreError;
use sqlx::Executor;

const MIGRATIONS: &[(i64, &str, &str)] = &[
    (1, "first", include_str!("../../sql/migrations/0001_first.sql")),
    (2, "waiting", include_str!("../../sql/migrations/0002_waiting.sql")),
    (3, "sagas", include_str!("../../sql/migrations/0003_sagas.sql")),
    (4, "begun", include_str!("../../sql/migrations/0004_begun.sql")),
    (5, "operating", include_str!("../../sql/migrations/0005_operating.sql")),
    (6, "sources", include_str!("../../sql/migrations/0006_sources.sql")),
    (7, "releases", include_str!("../../sql/migrations/0007_releases.sql")),
    (8, "adopted", include_str!("../../sql/migrations/0008_adopted.sql")),
    (9, "outbox", include_str!("../../sql/migrations/0009_outbox.sql")),
    (10, "flows", include_str!("../../sql/migrations/0010_flows.sql")),
    (11, "recovered", include_str!("../../sql/migrations/0011_recovered.sql")),
    (12, "incidents", include_str!("../../sql/migrations/0012_incidents.sql")),
    (13, "offsets", include_str!("../../sql/migrations/0013_offsets.sql")),
    (14, "pauses", include_str!("../../sql/migrations/0014_pauses.sql")),
    (15, "suspended", include_str!("../../sql/migrations/0015_suspended.sql")),
    (16, "declarations", include_str!("../../sql/migrations/0016_declarations.sql")),
    (17, "identities", include_str!("../../sql/migrations/0017_identities.sql")),
    (18, "type_limits", include_str!("../../sql/migrations/0018_type_limits.sql")),
    (19, "findings", include_str!("../../sql/migrations/0019_findings.sql")),
    (20, "positions", include_str!("../../sql/migrations/0020_positions.sql")),
    (21, "seeks", include_str!("../../sql/migrations/0021_seeks.sql")),
    (22, "replies", include_str!("../../sql/migrations/0022_replies.sql")),
    (23, "idle_sagas", include_str!("../../sql/migrations/0023_idle_sagas.sql")),
    (24, "v0_5_0", include_str!("../../sql/migrations/0024_v0_5_0.sql")),
    (25, "v0_7_0", include_str!("../../sql/migrations/0025_v0_7_0.sql")),
];

/// The version of the tables that this library knows.
pub(super) const KNOWN: i64 = MIGRATIONS[MIGRATIONS.len() - 1].0;

const VERSION: &str = "SELECT coalesce(max(number), 0) FROM malote_migration";

impl Sqlite {
    /// Migrates malote's tables to this version, and returns the number of migrations applied. Idempotent, and safe to
    /// run from several processes at once. If there is nothing to apply it only reads.
    pub async fn migrate(&self) -> Result<u32, StoreError> {
        // it fails if there are no tables yet; the steps report any other cause
        let version = sqlx::query_scalar::<_, i64>(VERSION).fetch_one(&self.0.readers).await;
        if version.is_ok_and(|version| version >= KNOWN) {
            return Ok(0);
        }
        let mut applied = 0;
        while step(self).await? {
            applied += 1;
        }
        Ok(applied)
    }
}

/// Takes the next step; false when there is none.
async fn step(store: &Sqlite) -> Result<bool, StoreError> {
    let doing = "migrating malote's tables";
    let mut tx = store.lock(WriterKind::Request).await?;
    let connection = &mut *tx;
    connection.execute(include_str!("../../sql/schema/migrations.sql")).await.map_err(failed(doing))?;
    let done: i64 = sqlx::query_scalar(VERSION).fetch_one(&mut *connection).await.map_err(failed(doing))?;
    let Some((number, name, sql)) = MIGRATIONS.iter().find(|(number, ..)| *number > done) else {
        tx.rollback(doing).await?;
        return Ok(false);
    };
    let doing = format!("applying migration {number:04}_{name}");
    sqlx::raw_sql(*sql).execute(&mut *connection).await.map_err(failed(&doing))?;
    sqlx::query("INSERT INTO malote_migration (number, name) VALUES ($1, $2)")
        .bind(number)
        .bind(name)
        .execute(&mut *connection)
        .await
        .map_err(failed(&doing))?;
    tx.commit(&doing, || ()).await?;
    Ok(true)
}
