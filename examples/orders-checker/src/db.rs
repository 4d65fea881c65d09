//! One way to read a SQLite file and a PostgreSQL database: every column as text.

use sqlx::{
    AssertSqlSafe, Connection, PgConnection, Row, SqliteConnection,
    postgres::PgRow,
    sqlite::{SqliteConnectOptions, SqliteRow},
};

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
        let options = SqliteConnectOptions::new().filename(location).read_only(true);
        Ok(Self::Sqlite(SqliteConnection::connect_with(&options).await?))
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
pub(crate) fn number(text: &str) -> Result<i64, sqlx::Error> {
    text.parse().map_err(|_| sqlx::Error::Decode(format!("{text:?} is no number").into()))
}
