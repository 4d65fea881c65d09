//! Migrations as a script, for `psql` or a migration tool.

use super::{
    KNOWN, LOCKS, MIGRATIONS, keeping_readers,
    locks::{Lock, Patience, SchemaLocks, lock_all, lock_tables},
};
use crate::{
    Postgres,
    log::migrate as log,
    sql::{self, Statement, identifier::Identifier},
    url::invalid,
};
use malote_core::StoreError;

impl Postgres {
    /// Returns the migrations after version `from` as a script, for `psql` or a migration tool. Version 0 is a database
    /// without malote's tables. `malote migrate --sql` prints the same.
    ///
    /// The script has the effect of [`migrate`](Self::migrate), but fails if it has waited a minute for its locks. It skips
    /// migrations that were applied, and has no `BEGIN` or `COMMIT`: each migration is one atomic statement.
    ///
    /// # Errors
    /// Fails if the schema's name is invalid, or `from` is newer than this release.
    pub fn migration_sql(schema: &str, from: u32) -> Result<String, StoreError> {
        store_script(schema, from, None)
    }

    /// For `malote migrate --sql --with-log`. The two scripts in turn would keep the store locked while they wait for the log.
    #[doc(hidden)]
    pub fn migration_sql_with_log(schema: &str, from: u32, log_schema: &str) -> Result<String, StoreError> {
        store_script(schema, from, Some(log_schema))
    }
}

fn store_script(schema: &str, from: u32, log_schema: Option<&str>) -> Result<String, StoreError> {
    let doing = "writing the migration script";
    let identifier = |name| Identifier::new("the schema", name).map_err(|error| error.while_doing(doing));
    let (schema, log_schema) = (identifier(schema)?, log_schema.map(identifier).transpose()?);
    if i64::from(from) > KNOWN {
        return Err(invalid(format!("version {from} is unknown; the latest is {KNOWN}")).while_doing(doing));
    }
    let is_selected = |version: i32| version.unsigned_abs() > from;
    let mut locks = vec![SchemaLocks::new(&schema, LOCKS, is_selected)];
    locks.extend(log_schema.as_ref().map(log::locks));
    let title = format!("Migrates malote's tables in the schema {} from version {from} to {KNOWN}.", schema.quoted());
    let mut script = head(&title, &locks);
    for (version, name, sql) in MIGRATIONS.iter().filter(|(version, ..)| is_selected(*version)) {
        script += &step(&schema, *version, name, sql, LOCKS);
    }
    if let Some(schema) = &log_schema {
        script += &format!("\n-- {}\n{}", log::title(schema), log::steps(schema));
    }
    Ok(script)
}

/// The beginning of a script. A tool may run all steps in one transaction, where a step cannot release the locks of earlier ones.
pub(crate) fn head(title: &str, locks: &[SchemaLocks<'_>]) -> String {
    let reason = "Within one transaction, the locks of all missing migrations must be taken first.";
    format!("-- {title}\n\n-- {reason}\n{}\n", lock_all(locks, Patience::Script).text().0)
}

/// One migration of a script.
pub(crate) fn step(schema: &Identifier, version: i32, name: &str, sql: &str, locks: &[(i32, Lock)]) -> String {
    let locks = lock_tables(&[SchemaLocks::new(schema, locks, |other| other == version)], Patience::Script);
    let step = Statement::new(sql::statement("script_migration"), schema)
        .with(&[("{schema}", schema.as_str()), ("{version}", &version.to_string()), ("{name}", name)])
        .nest("{locks}", &locks)
        .nest("{statements}", &keeping_readers(schema, &Statement::new(sql, schema)));
    format!("\n-- {version}: {name}\n{}\n", step.text().0)
}
