//! The released versions, and their files.

use crate::common::temp_path;
use sqlx::{AssertSqlSafe, Connection, Executor, PgConnection, SqliteConnection};
use std::path::Path;

#[derive(Clone, Copy)]
pub struct Release {
    /// The name of its folder.
    name: &'static str,
    /// The version of its tables on PostgreSQL.
    pub tables: i64,
    pub sqlite_tables: i64,
}

pub const V0_1_0: Release = Release { name: "0.1.0", tables: 5, sqlite_tables: 5 };
pub const V0_2_0: Release = Release { name: "0.2.0", tables: 11, sqlite_tables: 11 };
pub const V0_3_0: Release = Release { name: "0.3.0", tables: 17, sqlite_tables: 14 };
pub const V0_4_0: Release = Release { name: "0.4.0", tables: 38, sqlite_tables: 23 };

impl Release {
    pub fn text(self, file: &str) -> String {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released").join(self.name).join(file);
        std::fs::read_to_string(path).unwrap()
    }

    /// Restores a SQLite file from its dump, and returns its path.
    pub async fn sqlite_file(self, dump: &str) -> String {
        let path = temp_path("released.db");
        let mut connection = SqliteConnection::connect(&format!("sqlite:{path}?mode=rwc")).await.unwrap();
        connection.execute(AssertSqlSafe(self.text(dump))).await.unwrap();
        connection.close().await.unwrap();
        path
    }

    /// Restores the PostgreSQL database, and returns its URL; `None` where there is no server.
    pub async fn postgres_database(self) -> Option<String> {
        self.restore("postgres.sql").await
    }

    /// The same for any dump.
    pub async fn restore(self, dump: &str) -> Option<String> {
        let url = malote_testkit::servers::fresh_database("released")?;
        let mut connection = PgConnection::connect(&url).await.unwrap();
        connection.execute(AssertSqlSafe(self.text(dump))).await.unwrap();
        connection.close().await.unwrap();
        Some(url)
    }
}
