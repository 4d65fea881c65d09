//! Creates the log's tables.

use super::{Log, database::transport_error};
use crate::{
    Postgres,
    error::sqlstate,
    identifier::Identifier,
    migrate::{create_migration_table, script_step},
    sql::Statement,
    url::invalid,
};
use malote_core::{Store, TransportError};
use sqlx::{Executor, Row};

/// In order; a migration that was released is never changed. No name is that of a store's migration.
const MIGRATIONS: &[(&str, &[&str])] = &[(
    "log",
    &[
        include_str!("../../sql/log/0001_tables.sql"),
        include_str!("../../sql/log/0001_functions.sql"),
        include_str!("../../sql/log/0001_retention.sql"),
    ],
)];

impl Log {
    /// Creates or upgrades the log's tables, and returns the number of migrations that were missing.
    ///
    /// Idempotent, and safe to run from several processes at once. If there is nothing to apply it only reads, and needs
    /// no DDL privileges.
    ///
    /// # Errors
    /// Fails if the server is a standby, the schema holds a store's tables, or the role may not create the tables.
    pub async fn migrate(&self) -> Result<u32, TransportError> {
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
        let apply = async {
            let mut tx = database.server().begin().await?;
            database.server().lock_migrations(&mut tx).await?;
            match tx.execute(sqlx::AssertSqlSafe(script(schema))).await {
                Err(error) if sqlstate(&error).as_deref() == Some("42501") => Ok(Err(error)),
                applied => applied.and(tx.commit().await).map(Ok),
            }
        };
        database.run(doing, apply).await?.map_err(|error| {
            let fix =
                "run `malote log migrate` as a role that may create the schema, or apply `malote log migrate --sql`";
            TransportError::permanent(format!("{doing} without the privilege ({fix})"), crate::Problem::from(error))
        })?;
        Ok(missing as u32)
    }
}

pub(super) fn script(schema: &Identifier) -> String {
    let mut script = format!("-- Creates or upgrades malote's log in the schema {}.\n", schema.quoted());
    script += &format!("\n{}\n", create_migration_table(schema).text().0);
    for (version, (name, parts)) in (1..).zip(MIGRATIONS) {
        script += &script_step(schema, version, name, &Statement::new(&parts.concat(), schema));
    }
    script
}
