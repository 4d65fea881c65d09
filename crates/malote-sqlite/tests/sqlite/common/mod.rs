//! What the tests of the store share.

use bytes::Bytes;
use malote_core::{
    Envelope, ProcessId, Row, Store, Transaction,
    relay::{Ranges, Window},
};
use malote_sqlite::{Builder, Sqlite};
use std::time::Duration;
use tempfile::TempDir;
use uuid::Uuid;

pub use malote_testkit::conformance::store::sealer;

/// Longer than anything here takes.
pub const LONG: Duration = Duration::from_secs(3600);

pub fn envelope(key: &str, payload: impl Into<Bytes>) -> Envelope {
    malote_testkit::conformance::transport::envelope("thing.happened.v1", key, payload)
}

/// A fresh store in a folder that goes with it.
pub async fn store() -> (TempDir, Sqlite) {
    let folder = TempDir::new().unwrap();
    let store = open(&folder).await;
    (folder, store)
}

pub async fn open(folder: &TempDir) -> Sqlite {
    open_with(folder, Sqlite::builder()).await
}

pub async fn open_with(folder: &TempDir, builder: Builder) -> Sqlite {
    let path = folder.path().join("service.db");
    let store = builder.sync_every_commit(false).open(path.to_str().unwrap()).await.unwrap();
    store.migrate().await.unwrap();
    store
}

/// Appends an event of each key, in one transaction.
pub async fn append(store: &Sqlite, keys: &[&str]) {
    let mut tx = store.begin(sealer()).await.unwrap();
    tx.append(keys.iter().map(|key| envelope(key, "1")).collect()).await.unwrap();
    tx.commit().await.unwrap();
}

/// The first hundred rows of the outbox.
pub async fn outbox(store: &Sqlite) -> Vec<Row> {
    store.read(&window(0, 100)).await.unwrap().rows
}

/// Runs statements in a transaction of their own.
pub async fn by_hand(store: &Sqlite, sql: &'static str) {
    let mut tx = store.begin(sealer()).await.unwrap();
    sqlx::raw_sql(sql).execute(&mut *tx).await.unwrap();
    tx.commit().await.unwrap();
}

/// From here on the database's clock stands still.
pub async fn stop_clock(store: &Sqlite) {
    by_hand(
        store,
        "CREATE TABLE stopped (now INTEGER); INSERT INTO stopped VALUES (1764500000000);
         DROP VIEW malote_clock; CREATE VIEW malote_clock AS SELECT now FROM stopped",
    )
    .await;
}

pub fn window(high: i64, limit: usize) -> Window {
    Window { high, gaps: Ranges::new(), limit }
}

pub fn somebody() -> ProcessId {
    ProcessId(Uuid::now_v7())
}
