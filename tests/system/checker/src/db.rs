//! One way to read a SQLite file and a PostgreSQL database: every column as text.

use sqlx::{
    AssertSqlSafe, Connection, PgConnection, Row, SqliteConnection,
    postgres::PgRow,
    sqlite::{SqliteConnectOptions, SqliteRow},
};
use std::{path::Path, time::Duration};

/// How long a locked file or a silent broker is waited for.
pub const TIMEOUT: Duration = Duration::from_secs(30);

/// Opens a SQLite file for reading.
pub async fn open_file(path: impl AsRef<Path>) -> Result<SqliteConnection, sqlx::Error> {
    SqliteConnection::connect_with(&SqliteConnectOptions::new().filename(path).read_only(true).busy_timeout(TIMEOUT))
        .await
}

/// A database, to be read only.
#[derive(Debug)]
pub enum Db {
    /// A file.
    Sqlite(SqliteConnection),
    /// A database on a server.
    Postgres(PgConnection),
}

impl Db {
    /// Opens a path or a `postgres://` URL.
    pub async fn open(location: &str) -> Result<Self, sqlx::Error> {
        if location.starts_with("postgres") {
            return Ok(Self::Postgres(PgConnection::connect(location).await?));
        }
        Ok(Self::Sqlite(open_file(location).await?))
    }

    /// Opens the database of a service.
    pub async fn of(databases: &str, service: &str) -> Result<Self, sqlx::Error> {
        Self::open(&databases.replace("{service}", service)).await
    }

    /// The number of rows.
    pub async fn count(&mut self, from: &str) -> Result<i64, sqlx::Error> {
        number(self.rows(["count(*)"], from).await?.first().map_or("0", |[count]| count))
    }

    /// What malote has yet to do in this database, in words. Counts of finished work are added to show progress.
    pub async fn pending_work(&mut self, service: &str) -> Result<Vec<String>, sqlx::Error> {
        let mut pending = Vec::new();
        for (what, from) in [
            ("messages wait", "malote.parked"),
            ("messages are scheduled", "malote.scheduled"),
            ("events are unpublished", "malote.outbox_status WHERE NOT published"),
        ] {
            let count = self.count(from).await?;
            if count > 0 {
                let (handled, written) = (self.count("malote.inbox").await?, self.count("malote.outbox").await?);
                pending.push(format!("{count} {what} in {service} ({handled} handled, {written} written)"));
            }
        }
        Ok(pending)
    }

    /// Some columns of a table, as text, empty where NULL. Malote's own tables are written `malote.x`; SQLite has
    /// no schemas.
    pub async fn rows<const N: usize>(
        &mut self,
        columns: [&str; N],
        from: &str,
    ) -> Result<Vec<[String; N]>, sqlx::Error> {
        let columns = columns.map(|column| format!("coalesce(CAST({column} AS TEXT), '')")).join(", ");
        let query = format!("SELECT {columns} FROM {from}");
        let texts: Vec<Vec<String>> = match self {
            Self::Sqlite(db) => {
                let query = sqlx::query(AssertSqlSafe(query.replace("malote.", "malote_")));
                query.try_map(|row: SqliteRow| (0..N).map(|at| row.try_get(at)).collect()).fetch_all(db).await?
            }
            Self::Postgres(db) => {
                let query = sqlx::query(AssertSqlSafe(query));
                query.try_map(|row: PgRow| (0..N).map(|at| row.try_get(at)).collect()).fetch_all(db).await?
            }
        };
        Ok(texts.into_iter().map(|row| row.try_into().expect("N columns were read")).collect())
    }
}

/// A whole number that came as text.
pub fn number(text: &str) -> Result<i64, sqlx::Error> {
    text.parse().map_err(|_| sqlx::Error::Decode(format!("{text:?} is no number").into()))
}
