//! Migrations: numbered, forward only, each one transaction.

pub(crate) mod grants;
pub(crate) mod locks;
pub(crate) mod script;

use crate::{
    Postgres,
    error::{class_of, sqlstate},
    sql::{self, Statement, identifier::Identifier},
    store::Inner,
};
use locks::{
    Lock::{self, Exclusive, Maintenance, Writes},
    SchemaLocks, lock_for_one_round, report_conflict,
};
use malote_core::{Class, Store, StoreError};
use sqlx::{AssertSqlSafe, Executor, PgConnection, Row};
use std::time::Duration;

/// In order; a migration that was released is never changed.
const MIGRATIONS: &[(i32, &str, &str)] = &[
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
    (15, "partitions", include_str!("../../sql/migrations/0015_partitions.sql")),
    (16, "publish", include_str!("../../sql/migrations/0016_publish.sql")),
    (17, "admit", include_str!("../../sql/migrations/0017_admit.sql")),
    (18, "upkeep", include_str!("../../sql/migrations/0018_upkeep.sql")),
    (19, "notify", include_str!("../../sql/migrations/0019_notify.sql")),
    (20, "suspended", include_str!("../../sql/migrations/0020_suspended.sql")),
    (21, "declarations", include_str!("../../sql/migrations/0021_declarations.sql")),
    (
        22,
        "arguments",
        concat!(
            include_str!("../../sql/migrations/0022_checks.sql"),
            include_str!("../../sql/migrations/0022_ids.sql"),
            include_str!("../../sql/migrations/0022_publish.sql")
        ),
    ),
    (23, "identities", include_str!("../../sql/migrations/0023_identities.sql")),
    (24, "type_limits", include_str!("../../sql/migrations/0024_type_limits.sql")),
    (25, "findings", include_str!("../../sql/migrations/0025_findings.sql")),
    (26, "positions", include_str!("../../sql/migrations/0026_positions.sql")),
    (27, "seeks", include_str!("../../sql/migrations/0027_seeks.sql")),
    (28, "publish_cost", include_str!("../../sql/migrations/0028_publish.sql")),
    (29, "admission", include_str!("../../sql/migrations/0029_admission.sql")),
    (30, "handover", include_str!("../../sql/migrations/0030_handover.sql")),
    (31, "handlers", include_str!("../../sql/migrations/0031_handlers.sql")),
    (32, "batches", include_str!("../../sql/migrations/0032_batches.sql")),
    (33, "requests", include_str!("../../sql/migrations/0033_requests.sql")),
    (34, "testing", include_str!("../../sql/migrations/0034_testing.sql")),
    (35, "outcomes", include_str!("../../sql/migrations/0035_outcomes.sql")),
    (36, "replies", include_str!("../../sql/migrations/0036_replies.sql")),
    (37, "saga_functions", include_str!("../../sql/migrations/0037_saga_functions.sql")),
    (38, "idle_sagas", include_str!("../../sql/migrations/0038_idle_sagas.sql")),
    (39, "v0_5_0", include_str!("../../sql/migrations/0039_v0_5_0.sql")),
    (40, "v0_6_0", include_str!("../../sql/migrations/0040_v0_6_0.sql")),
    (41, "v0_7_0", include_str!("../../sql/migrations/0041_v0_7_0.sql")),
];

/// What each migration locks of the objects that exist before it, in the order of the first attempt. No release has tables
/// older than version 5. A test compares this list with the locks that the files take.
const LOCKS: &[(i32, Lock)] = &[
    (6, Exclusive("inbox")),
    (7, Writes("parked")),
    (9, Exclusive("outbox_status outbox")),
    (12, Exclusive("scheduled relay")),
    (17, Exclusive("inbox")),
    (17, Writes("operation")),
    (18, Exclusive("inbox outbox")),
    (18, Maintenance("audit budget consumer_offset custody dead flow idempotency incident lane migration operation")),
    (18, Maintenance("parked pause recovered relay release run saga saga_act saga_definition saga_log scheduled")),
    (18, Maintenance("setting skipped token_key")),
    (20, Exclusive("parked")),
    (20, Writes("dead")),
    (24, Writes("parked")),
    (26, Exclusive("lane")),
    (26, Writes("dead")),
    (27, Exclusive("consumer_offset")),
    (33, Writes("idempotency")),
    (36, Exclusive("operation")),
    (37, Exclusive("saga")),
    (38, Exclusive("saga")),
    (39, Exclusive("idempotency parked operation saga_definition saga saga_cancellation dead")),
    (39, Exclusive("release registration store_identity")),
    (40, Exclusive("saga_document operation saga")),
    (41, Exclusive("saga saga_document saga_signal")),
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
    /// Each migration first takes all its locks, without a deadlock with the application. It waits as long as that takes, and
    /// logs a warning with the lock and the session that it waits for.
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
                        report_conflict(&doing(), &error);
                        tokio::time::sleep(AGAIN).await;
                    }
                    Err(error) if sqlstate(&error).as_deref() == Some("42501") => {
                        let fix = "run `malote migrate` as the owner of the tables, or apply `malote migrate --sql`";
                        return Err(self.inner.failed(format!("{} without the privilege ({fix})", doing()), error));
                    }
                    // duplicate function, duplicate table
                    Err(error) if *version == 1 && matches!(sqlstate(&error).as_deref(), Some("42723" | "42P07")) => {
                        let schema = self.inner.schema.quoted();
                        let cause = format!(
                            "malote's objects exist, but {schema}.migration is empty, as after a schema-only dump; restore \
                             the data of {schema} too, or drop it if it has none, and migrate again"
                        );
                        return Err(self.inner.failed(format!("{} ({cause})", doing()), error));
                    }
                    step => break step.map_err(|error| self.inner.failed(doing(), error))?,
                }
            };
            taken += u32::from(took);
        }
        Ok(taken)
    }
}

/// Wraps a migration, so that a backup role can still read everything after it.
fn keeping_readers(schema: &Identifier, statements: &Statement) -> Statement {
    Statement::new(sql::statement("keep_readers"), schema).nest("{changes}", statements)
}

fn create_migration_table(schema: &Identifier) -> Statement {
    Statement::new(sql::statement("create_migration_table"), schema).with(&[("{schema}", schema.as_str())])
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
        // others queue behind this transaction, even if it waits for a lock that the list lacks, or its process freezes
        tx.execute("SET LOCAL lock_timeout = '200ms'; SET LOCAL idle_in_transaction_session_timeout = '5s'").await?;
        tx.execute(lock_for_one_round(SchemaLocks::new(&self.schema, LOCKS, |other| other == version)).text()).await?;
        let schema = self.schema.quoted();
        let new = !self.is_applied(&mut tx, version).await?;
        if new {
            tx.execute(keeping_readers(&self.schema, &Statement::new(sql, &self.schema)).text()).await?;
            // version and name are this file's own
            let note = format!("INSERT INTO {schema}.migration (version, name) VALUES ({version}, '{name}')");
            tx.execute(AssertSqlSafe(note)).await?;
        }
        tx.commit().await?;
        Ok(new)
    }

    async fn is_applied(&self, tx: &mut PgConnection, version: i32) -> Result<bool, sqlx::Error> {
        let schema = self.schema.quoted();
        let asked = format!("SELECT count(*) FROM {schema}.migration WHERE version = {version}");
        let row = tx.fetch_one(AssertSqlSafe(asked)).await?;
        Ok(row.try_get::<i64, _>(0)? > 0)
    }
}
