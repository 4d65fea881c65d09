//! Creates the log's tables.

use super::{Log, database::transport_error};
use crate::{
    Postgres,
    error::sqlstate,
    migrate::{
        locks::{
            Lock::{self, Exclusive, Maintenance, Topics, Writes},
            SchemaLocks, lock_for_one_round, report_conflict,
        },
        script::{head, step},
    },
    sql::{Statement, identifier::Identifier},
    url::invalid,
};
use malote_core::{Store, TransportError};
use sqlx::Row;
use std::time::Duration;

/// In order; a migration that was released is never changed. No name is that of a store's migration.
const MIGRATIONS: &[(&str, &[&str])] = &[
    (
        "log",
        &[
            include_str!("../../sql/log/0001_tables.sql"),
            include_str!("../../sql/log/0001_functions.sql"),
            include_str!("../../sql/log/0001_retention.sql"),
        ],
    ),
    (
        "log_deletes",
        &[
            include_str!("../../sql/log/0002_tables.sql"),
            include_str!("../../sql/log/0002_functions.sql"),
            include_str!("../../sql/log/0002_groups.sql"),
            include_str!("../../sql/log/0002_retention.sql"),
            include_str!("../../sql/log/0002_privileges.sql"),
        ],
    ),
    ("log_identities", &[include_str!("../../sql/log/0003_identities.sql")]),
    ("log_anchors", &[include_str!("../../sql/log/0004_anchors.sql")]),
    ("log_appends", &[include_str!("../../sql/log/0005_appends.sql")]),
    ("log_v0_5_0", &[include_str!("../../sql/log/0006_v0_5_0.sql")]),
];

/// What each migration locks of the objects that exist before it. A test compares this list with the locks that the files take.
const LOCKS: &[(i32, Lock)] = &[
    (2, Topics),
    (2, Writes("consumer_group assignment topic")),
    (2, Exclusive("record blocking_group segment_end log partition_end partition batch")),
    (2, Maintenance("segment member heartbeat group_offset checkpoint")),
    (4, Exclusive("checkpoint")),
    (6, Exclusive("blocking_group")),
];

/// How many migrations this release cannot run without. The later ones only change retention.
const REQUIRED_MIGRATIONS: usize = 5;

/// The delay before a migration that could not lock a table is retried.
const RETRY_DELAY: Duration = Duration::from_secs(1);

impl Log {
    /// Creates or upgrades the log's tables, and returns the number of migrations that were missing.
    ///
    /// Idempotent, and safe to run from several processes at once. If there is nothing to apply it only reads, and needs
    /// no DDL privileges. An upgrade waits for transactions that use the tables, such as a dump, and names them in a warning.
    /// If the role may not apply an upgrade that this release can run without, it logs a warning and returns 0.
    ///
    /// # Errors
    /// Fails if the server is a standby, the schema holds a store's tables, or the role may not create the tables.
    pub async fn migrate(&self) -> Result<u32, TransportError> {
        self.migrate_at_least(REQUIRED_MIGRATIONS).await
    }

    /// For `malote log migrate`, which must fail if any migration stays missing.
    #[doc(hidden)]
    pub async fn migrate_all(&self) -> Result<u32, TransportError> {
        self.migrate_at_least(MIGRATIONS.len()).await
    }

    async fn migrate_at_least(&self, required: usize) -> Result<u32, TransportError> {
        let (database, doing) = (&self.0.database, "migrating the log");
        let schema = database.schema();
        Postgres { inner: database.server().clone() }.takes_writes().await.map_err(transport_error)?;
        let has_migrations = database.sql.has_migrations.query().bind(schema.as_str().to_owned());
        let mut applied: Vec<String> = Vec::new();
        if database.query_one(doing, has_migrations, |row| row.try_get(0)).await? {
            applied = database.query(doing, database.sql.list_migrations.query(), |row| row.try_get(0)).await?;
        }
        if applied.first().is_some_and(|first| first != MIGRATIONS[0].0) {
            let why = format!("the schema {} holds a service's tables; the log needs its own", schema.quoted());
            return Err(TransportError::permanent(doing, invalid(why)));
        }
        let missing = MIGRATIONS.len().saturating_sub(applied.len());
        if missing == 0 {
            return Ok(0);
        }
        let statements = format!("{}\n{}", lock_for_one_round(locks(schema)).text().0, steps(schema));
        let statements = Statement::of(&statements, &[]);
        loop {
            let apply = async {
                let Err(error) = database.execute(&statements).await else { return Ok(Ok(Some(missing as u32))) };
                let advice = match sqlstate(&error).as_deref() {
                    // lock timeout, deadlock
                    Some("55P03" | "40P01") => {
                        report_conflict(doing, &error);
                        return Ok(Ok(None));
                    }
                    Some("42501") if applied.len() >= required => {
                        tracing::warn!(
                            "cannot upgrade the log {MISSING_PRIVILEGE}; until then, retention waits for consoles"
                        );
                        return Ok(Ok(Some(0)));
                    }
                    Some("42501") => MISSING_PRIVILEGE.to_owned(),
                    // duplicate table
                    Some("42P07") if applied.is_empty() => schema_only_copy(schema),
                    _ => return Err(error),
                };
                Ok(Err(TransportError::permanent(format!("{doing} {advice}"), crate::Problem::from(error))))
            };
            if let Some(count) = database.run(doing, apply).await?? {
                return Ok(count);
            }
            tokio::time::sleep(RETRY_DELAY).await;
        }
    }
}

const MISSING_PRIVILEGE: &str = "without the privilege (run `malote log migrate` as a role that owns the schema or may \
                                 create it, or apply `malote log migrate --sql`)";

fn schema_only_copy(schema: &Identifier) -> String {
    let schema = schema.quoted();
    format!(
        "(its tables exist, but {schema}.migration is empty, as after a schema-only dump; restore the data of {schema} too, \
         or drop it if it has none, and migrate again)"
    )
}

pub(super) fn script(schema: &Identifier) -> String {
    head(&title(schema), &[locks(schema)]) + &steps(schema)
}

pub(crate) fn title(schema: &Identifier) -> String {
    format!("Creates or upgrades malote's log in the schema {}.", schema.quoted())
}

pub(crate) fn locks(schema: &Identifier) -> SchemaLocks<'_> {
    SchemaLocks::new(schema, LOCKS, |_| true)
}

pub(crate) fn steps(schema: &Identifier) -> String {
    (1..).zip(MIGRATIONS).map(|(version, (name, parts))| step(schema, version, name, &parts.concat(), LOCKS)).collect()
}
