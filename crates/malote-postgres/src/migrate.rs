//! Migrations: numbered, forward only, each one transaction.

use crate::{Postgres, error::class_of, sql::Statement, store::Inner};
use malote_core::{Class, Store, StoreError};
use sqlx::{AssertSqlSafe, Executor, PgConnection, Row};
use std::time::Duration;

/// In order; a migration that was released is never changed.
const MIGRATIONS: &[(i32, &str, &str)] = &[
    (1, "first", include_str!("../sql/migrations/0001_first.sql")),
    (2, "waiting", include_str!("../sql/migrations/0002_waiting.sql")),
    (3, "sagas", include_str!("../sql/migrations/0003_sagas.sql")),
    (4, "begun", include_str!("../sql/migrations/0004_begun.sql")),
    (5, "operating", include_str!("../sql/migrations/0005_operating.sql")),
    (6, "sources", include_str!("../sql/migrations/0006_sources.sql")),
    (7, "releases", include_str!("../sql/migrations/0007_releases.sql")),
    (8, "adopted", include_str!("../sql/migrations/0008_adopted.sql")),
    (9, "outbox", include_str!("../sql/migrations/0009_outbox.sql")),
    (10, "flows", include_str!("../sql/migrations/0010_flows.sql")),
    (11, "recovered", include_str!("../sql/migrations/0011_recovered.sql")),
    (12, "incidents", include_str!("../sql/migrations/0012_incidents.sql")),
    (13, "offsets", include_str!("../sql/migrations/0013_offsets.sql")),
    (14, "pauses", include_str!("../sql/migrations/0014_pauses.sql")),
];

/// The version of the tables that this library knows.
pub(crate) const KNOWN: i64 = MIGRATIONS[MIGRATIONS.len() - 1].0 as i64;

/// The delay before a migration that could not lock a table is retried.
const AGAIN: Duration = Duration::from_millis(500);

impl Postgres {
    /// Migrates malote's tables to this version, and returns the number of migrations applied.
    ///
    /// Idempotent, and safe to run from several processes at once; an interrupted migration rolls back. A database with
    /// a newer schema is left unchanged. If there is nothing to apply it only reads, and needs no DDL privileges.
    ///
    /// # Errors
    /// Fails if the server is a standby or a statement fails. To apply a migration, the role must own the schema or
    /// be allowed to create it.
    pub async fn migrate(&self) -> Result<u32, StoreError> {
        // what a standby answers to a statement that writes looks as if it would pass
        Store::takes_writes(self).await?;
        let mut taken = 0;
        let applied = self.inner.applied().await;
        let applied = applied.map_err(|error| self.inner.failed("reading the version of malote's tables", error))?;
        for (version, name, sql) in MIGRATIONS.iter().filter(|(version, ..)| !applied.contains(version)) {
            let doing = || format!("running migration {version:04}_{name}");
            let took = loop {
                match self.inner.migrate(*version, name, sql).await {
                    Err(error) if class_of(&error) == Class::Conflict => {
                        tracing::info!("{} waits for transactions that use the tables", doing());
                        tokio::time::sleep(AGAIN).await;
                    }
                    step => break step.map_err(|error| self.inner.failed(doing(), error))?,
                }
            };
            taken += u32::from(took);
        }
        Ok(taken)
    }
}

impl Inner {
    /// The migrations that were applied.
    async fn applied(&self) -> Result<Vec<i32>, sqlx::Error> {
        let mut tx = self.begin().await?;
        let mut rows = Vec::new();
        if self.has_migration_table(&mut tx).await? {
            rows =
                tx.fetch_all(AssertSqlSafe(format!("SELECT version FROM {}.migration", self.schema.quoted()))).await?;
        }
        tx.commit().await?;
        rows.iter().map(|row| row.try_get(0)).collect()
    }

    /// Asks the catalogue: `CREATE TABLE IF NOT EXISTS` needs DDL privileges, and logs a notice.
    async fn has_migration_table(&self, tx: &mut PgConnection) -> Result<bool, sqlx::Error> {
        let schema = self.schema.as_str();
        let exists = format!("SELECT FROM pg_tables WHERE schemaname = '{schema}' AND tablename = 'migration'");
        Ok(tx.fetch_optional(AssertSqlSafe(exists)).await?.is_some())
    }

    /// Returns `false` if the migration was already applied.
    async fn migrate(&self, version: i32, name: &str, sql: &str) -> Result<bool, sqlx::Error> {
        let mut tx = self.begin().await?;
        self.lock(&mut tx).await?;
        // all that use a table queue behind who waits to change it
        tx.execute("SET LOCAL lock_timeout = '200ms'").await?;
        let schema = self.schema.quoted();
        let new = !self.is_applied(&mut tx, version).await?;
        if new {
            tx.execute(Statement::new(sql, &self.schema).text()).await?;
            if version == 1 {
                self.make_first(&mut tx).await?;
            }
            // version and name are this file's own
            let note = format!("INSERT INTO {schema}.migration (version, name) VALUES ({version}, '{name}')");
            tx.execute(AssertSqlSafe(note)).await?;
        }
        tx.commit().await?;
        Ok(new)
    }

    /// One at a time: by a lock that ends with the transaction, however that ends.
    async fn lock(&self, tx: &mut PgConnection) -> Result<(), sqlx::Error> {
        let schema = self.schema.as_str();
        let lock = format!("SELECT pg_advisory_xact_lock(hashtextextended('malote migration {schema}', 0))");
        tx.execute(AssertSqlSafe(lock)).await.map(drop)
    }

    async fn is_applied(&self, tx: &mut PgConnection, version: i32) -> Result<bool, sqlx::Error> {
        let (schema, plain) = (self.schema.quoted(), self.schema.as_str());
        // A more privileged role may have created the schema for us.
        let exists = format!("SELECT FROM pg_namespace WHERE nspname = '{plain}'");
        if tx.fetch_optional(AssertSqlSafe(exists)).await?.is_none() {
            tx.execute(AssertSqlSafe(format!("CREATE SCHEMA {schema}"))).await?;
        }
        let table = format!(
            "CREATE TABLE {schema}.migration \
             (version integer PRIMARY KEY, name text NOT NULL, applied_at timestamptz NOT NULL DEFAULT clock_timestamp())"
        );
        if !self.has_migration_table(tx).await? {
            tx.execute(AssertSqlSafe(table)).await?;
        }
        let asked = format!("SELECT count(*) FROM {schema}.migration WHERE version = {version}");
        let row = tx.fetch_one(AssertSqlSafe(asked)).await?;
        Ok(row.try_get::<i64, _>(0)? > 0)
    }
}
