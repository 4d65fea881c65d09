//! The locks of migrations, and the statements that take them all before a migration changes anything.
//!
//! Applications have no single lock order, so a migration that holds one table and waits for the next can close a cycle.
//! PostgreSQL checks for a deadlock once in each wait, after `deadlock_timeout`, and aborts the session that checks. So
//! `lock_tables` ends an attempt before the check of any waiting session: the limit is for the whole attempt, not
//! for each lock. It then releases everything, and begins the next attempt with the lock that was busy, which teaches it
//! the application's order.

use super::create_migration_table;
use crate::sql::{self, Statement, identifier::Identifier};
use sqlx::postgres::PgDatabaseError;

/// What a migration locks. Names are separated by spaces, and a table includes its partitions.
#[derive(Clone, Copy)]
pub(crate) enum Lock {
    /// Tables and views that it alters or drops.
    Exclusive(&'static str),
    /// Tables on which it creates an index or a trigger. They can still be read.
    Writes(&'static str),
    /// Tables whose storage parameters it sets. They can still be read and written.
    Maintenance(&'static str),
    /// The advisory locks with which the log's appends and retention begin.
    Topics,
}

impl Lock {
    /// A query for `lock_tables`.
    fn query(self, schema: &str) -> String {
        let (mode, names) = match self {
            Self::Exclusive(names) => ("ACCESS EXCLUSIVE", names),
            Self::Writes(names) => ("SHARE ROW EXCLUSIVE", names),
            Self::Maintenance(names) => ("SHARE UPDATE EXCLUSIVE", names),
            Self::Topics => {
                let keys = format!("SELECT 0 UNION SELECT id::integer FROM {schema}.topic");
                return format!("SELECT '{schema}.batch', 'ACCESS EXCLUSIVE', key FROM ({keys}) k (key)");
            }
        };
        format!("SELECT '{schema}.' || name, '{mode}', NULL::integer FROM string_to_table('{names}', ' ') name")
    }
}

/// The locks that some migrations of one schema need, by their version.
pub(crate) struct SchemaLocks<'a> {
    schema: &'a Identifier,
    locks: Vec<(i32, Lock)>,
}

impl<'a> SchemaLocks<'a> {
    pub(crate) fn new(schema: &'a Identifier, all: &[(i32, Lock)], is_selected: impl Fn(i32) -> bool) -> Self {
        Self { schema, locks: all.iter().copied().filter(|(version, _)| is_selected(*version)).collect() }
    }

    /// SQL expressions: a lock's query if its migration is missing. A schema without migrations has no users.
    fn queries(&self) -> impl Iterator<Item = String> {
        let schema = self.schema.quoted();
        self.locks.iter().map(move |(version, lock)| {
            let query = lock.query(&schema);
            format!(
                "\n        CASE WHEN (SELECT max(version) FROM {schema}.migration) < {version} THEN $${query}$$ END"
            )
        })
    }
}

/// How long to try before the statement fails with SQLSTATE 55P03.
#[derive(Clone, Copy)]
pub(crate) enum Patience {
    /// The caller tries again. Its transaction must not last, because it holds back vacuum and the relay's gaps.
    OneRound,
    /// Nobody tries again.
    Script,
}

impl Patience {
    fn interval(self) -> &'static str {
        match self {
            Self::OneRound => "7s",
            Self::Script => "60s",
        }
    }
}

/// Takes the locks of the migrations that are missing. It is empty if none of them has a lock.
pub(crate) fn lock_tables(schemas: &[SchemaLocks<'_>], patience: Patience) -> Statement {
    let queries = Vec::from_iter(schemas.iter().flat_map(SchemaLocks::queries));
    let Some(first) = schemas.first().filter(|_| !queries.is_empty()) else { return Statement::of("", &[]) };
    let words = [
        ("schema", first.schema.as_str().to_owned()),
        ("patience", patience.interval().to_owned()),
        ("queries", queries.join(",")),
    ];
    Statement::of(sql::statement("lock_tables"), &words)
}

/// What a transaction that migrates begins with: it excludes other migrations, creates the tables that list them, and takes the locks.
pub(crate) fn lock_all(schemas: &[SchemaLocks<'_>], patience: Patience) -> Statement {
    let mut statements = Vec::new();
    for SchemaLocks { schema, .. } in schemas {
        let words = [("schema", schema.as_str().to_owned()), ("patience", patience.interval().to_owned())];
        statements.push(Statement::of(sql::statement("lock_migrations"), &words));
        statements.push(create_migration_table(schema));
    }
    statements.push(lock_tables(schemas, patience));
    Statement::of(&Vec::from_iter(statements.iter().map(|statement| statement.text().0)).join("\n"), &[])
}

/// [`lock_all`] for a caller that tries again after [a conflict](report_conflict).
pub(crate) fn lock_for_one_round(locks: SchemaLocks<'_>) -> Statement {
    Statement::of(sql::statement("lock_for_one_round"), &[])
        .nest("{statements}", &lock_all(&[locks], Patience::OneRound))
}

/// Logs why a migration is tried again, unless the statements above have given the lock and the session as a warning.
pub(crate) fn report_conflict(doing: &str, error: &sqlx::Error) {
    let details = error.as_database_error().and_then(|error| error.try_downcast_ref::<PgDatabaseError>());
    if let Some(details) = details.filter(|details| details.schema().is_none()) {
        tracing::warn!("{doing} failed, and will be tried again: {}", details.message());
    }
}
