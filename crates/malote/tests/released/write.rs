//! Writes the folder of this version.

use crate::{common::*, dump, fill::*, function_sagas, recovery, requests, schema, sidecar, statements};
use malote::{
    Outbox, Transport,
    postgres::Postgres,
    sqlite::{Embedded, Sqlite},
};
use malote_testkit::servers::fresh_database;
use std::sync::Arc;

/// An embedded log, and its path.
async fn embedded_log() -> (Arc<dyn Transport>, String) {
    let path = temp_path("log.db");
    (Arc::new(Embedded::builder().partitions(2).largest_record(LARGEST_RECORD).open(&path).await.unwrap()), path)
}

#[test]
#[ignore = "run at a release: see README.md"]
fn writes_the_statements() {
    statements::write(&dump::target());
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "run at a release: see README.md"]
async fn writes_a_sqlite_store() {
    let (path, (log, log_path)) = (temp_path("desk.db"), embedded_log().await);
    let store = Sqlite::open(&path).await.unwrap();
    store.migrate().await.unwrap();
    Box::pin(fill(&store, &log)).await;
    store.close().await;
    dump::save("sqlite.sql", &dump::file(&path));
    dump::save("log.sql", &dump::file(&log_path));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "run at a release: see README.md"]
async fn writes_a_postgresql_store() {
    let (url, (log, log_path)) = (fresh_database("desk").expect("a server"), embedded_log().await);
    let store = Postgres::connect(&url).await.unwrap();
    store.migrate().await.unwrap();
    // a position is taken by a transaction that never ends well: a gap in the relay's cursor
    let mut gap = Outbox::new("desk", store.clone()).begin().await.unwrap();
    gap.publish(parcels("never", 99..100).remove(0)).await.unwrap();
    Box::pin(fill(&store, &log)).await;
    fill_adopted(&store, &log).await;
    dump::save("postgres.sql", &dump::database(&url));
    dump::save("log-of-postgres.sql", &dump::file(&log_path));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "run at a release: see README.md"]
async fn writes_a_sidecars_database() {
    let url = fresh_database("depot").expect("a server");
    Box::pin(sidecar::fill(&url)).await;
    requests::fill(&url).await;
    dump::save("sidecar.sql", &dump::database(&url));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "run at a release: see README.md"]
async fn writes_sagas_of_functions() {
    let url = fresh_database("hotel").expect("a server");
    Box::pin(function_sagas::fill(&url)).await;
    dump::save("function-sagas.sql", &dump::database(&url));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "run at a release: see README.md"]
async fn writes_runs() {
    let url = fresh_database("hotel").expect("a server");
    Box::pin(function_sagas::runs::fill(&url)).await;
    dump::save("runs.sql", &dump::database(&url));
}

async fn write_restored<S: recovery::Restorable>() {
    let (log, log_path) = embedded_log().await;
    let place = Box::pin(recovery::fill::<S>(&log)).await;
    dump::save(S::DUMP, &S::dump(&place));
    dump::save(S::LOG_DUMP, &dump::file(&log_path));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "run at a release: see README.md"]
async fn writes_restored_stores() {
    write_restored::<Sqlite>().await;
    write_restored::<Postgres>().await;
}

/// After all writers, also the console's.
#[test]
#[ignore = "run at a release: see README.md"]
fn shares_the_schema() {
    schema::share(&dump::target());
}
