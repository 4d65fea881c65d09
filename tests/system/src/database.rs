//! Plain SQL on either store.

use malote_testkit::wait::STALL_LIMIT;
use sqlx::{AssertSqlSafe, PgPool, SqlitePool, sqlite::SqliteConnectOptions};
use std::time::Duration;

/// A database of either kind. Malote's own tables are written `malote.x` for both.
pub enum Database {
    /// A file.
    Sqlite(SqlitePool),
    /// On a server.
    Postgres(PgPool),
}

impl Database {
    /// Opens a path or a `postgres://` URL. A file enforces foreign keys, as it does for the services.
    pub async fn open(location: &str) -> Self {
        if location.starts_with("postgres") {
            return Self::Postgres(PgPool::connect(location).await.expect("connects"));
        }
        let options = SqliteConnectOptions::new().filename(location).foreign_keys(true).busy_timeout(STALL_LIMIT);
        Self::Sqlite(SqlitePool::connect_with(options).await.expect("opens"))
    }

    /// SQLite has no schemas.
    fn sql(&self, sql: &str) -> AssertSqlSafe<String> {
        AssertSqlSafe(match self {
            Self::Sqlite(_) => sql.replace("malote.", "malote_"),
            Self::Postgres(_) => sql.to_owned(),
        })
    }

    /// The one number that a query returns.
    pub async fn number(&self, sql: &str) -> i64 {
        let number = match self {
            Self::Sqlite(pool) => sqlx::query_scalar(self.sql(sql)).fetch_one(pool).await,
            Self::Postgres(pool) => sqlx::query_scalar(self.sql(sql)).fetch_one(pool).await,
        };
        number.unwrap_or_else(|error| panic!("{sql}: {error}"))
    }

    /// A text column.
    pub async fn texts(&self, sql: &str) -> Vec<String> {
        let texts = match self {
            Self::Sqlite(pool) => sqlx::query_scalar(self.sql(sql)).fetch_all(pool).await,
            Self::Postgres(pool) => sqlx::query_scalar(self.sql(sql)).fetch_all(pool).await,
        };
        texts.unwrap_or_else(|error| panic!("{sql}: {error}"))
    }

    /// Runs statements, and returns the number of changed rows.
    pub async fn execute(&self, sql: &str) -> Result<u64, sqlx::Error> {
        match self {
            Self::Sqlite(pool) => sqlx::raw_sql(self.sql(sql)).execute(pool).await.map(|done| done.rows_affected()),
            Self::Postgres(pool) => sqlx::raw_sql(self.sql(sql)).execute(pool).await.map(|done| done.rows_affected()),
        }
    }

    /// Stops the clock that malote reads: no lease expires and no timer fires until [`Self::advance_clock`].
    pub async fn stop_clock(&self) {
        let stop = match self {
            Self::Sqlite(_) => {
                "BEGIN IMMEDIATE; CREATE TABLE stopped_clock AS SELECT now FROM malote_clock; DROP VIEW malote_clock;
                 CREATE VIEW malote_clock AS SELECT now FROM stopped_clock; COMMIT"
            }
            Self::Postgres(_) => {
                "CREATE TABLE public.stopped_clock AS SELECT malote.clock() AS now;
                 CREATE OR REPLACE FUNCTION malote.clock() RETURNS timestamptz LANGUAGE sql VOLATILE PARALLEL SAFE
                     AS 'SELECT now FROM public.stopped_clock'"
            }
        };
        self.execute(stop).await.expect("the clock stops");
    }

    /// Moves a stopped clock forward.
    pub async fn advance_clock(&self, by: Duration) {
        let unit = if matches!(self, Self::Postgres(_)) { "interval '1 millisecond'" } else { "1" };
        let advance = format!("UPDATE stopped_clock SET now = now + {} * {unit}", by.as_millis());
        self.execute(&advance).await.expect("the clock is stopped");
    }
}
