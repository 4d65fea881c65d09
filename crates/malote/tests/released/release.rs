//! The released versions, and their files.

use crate::{
    common::{HOUR, temp_path},
    dump::{restore_database, restore_file},
    schema,
    service::YEARS,
};
use malote::{Transport, sqlite::Embedded};
use std::{path::Path, sync::Arc};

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
pub const V0_5_0: Release = Release { name: "0.5.0", tables: 39, sqlite_tables: 24 };
pub const V0_6_0: Release = Release { name: "0.6.0", tables: 40, sqlite_tables: 24 };

impl Release {
    pub fn text(self, file: &str) -> String {
        schema::read(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released").join(self.name), file)
    }

    /// Restores a SQLite file from its dump, and returns its path.
    pub async fn sqlite_file(self, dump: &str) -> String {
        let path = temp_path("released.db");
        restore_file(&self.text(dump), &path).await;
        path
    }

    /// Restores an embedded log, and opens it.
    pub async fn embedded_log(self, dump: &str) -> Arc<dyn Transport> {
        let builder = Embedded::builder().partitions(2).keep(YEARS).lease(HOUR);
        Arc::new(builder.open(&self.sqlite_file(dump).await).await.unwrap())
    }

    /// Restores the PostgreSQL database, and returns its URL; `None` where there is no server.
    pub async fn postgres_database(self) -> Option<String> {
        self.restore("postgres.sql").await
    }

    /// The same for any dump.
    pub async fn restore(self, dump: &str) -> Option<String> {
        restore_database(&self.text(dump)).await
    }
}
