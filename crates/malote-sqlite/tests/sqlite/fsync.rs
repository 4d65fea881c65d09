//! What a power cut may still take back has not left the file.

use crate::common::{LONG, envelope, outbox, sealer, window};
use malote_core::{Class, IdempotencyStore, RequestClaim, RequestKey, Store, StoredResponse, Transaction, Transport};
use malote_sqlite::{Embedded, Sqlite};
use malote_testkit::conformance::transport::reports;
use std::{fs, path::Path};
use uuid::Uuid;

/// From now on the disk takes nothing of this file's log, though SQLite goes on writing it.
fn break_fsync(database: &Path) {
    let wal = database.with_extension("db-wal");
    fs::rename(&wal, database.with_extension("away")).unwrap();
    fs::create_dir(&wal).unwrap();
}

async fn answer_request(store: &Sqlite, request: &RequestKey) -> Result<(), malote_core::StoreError> {
    let owner = Uuid::now_v7();
    assert_eq!(store.claim(request, &[1; 32], owner, LONG).await.unwrap(), RequestClaim::Won);
    let mut tx = store.begin(sealer()).await.unwrap();
    let answer = StoredResponse { status: 201, headers: Vec::new(), body: "done".into() };
    assert!(store.finish(&mut tx, request, owner, &answer).await.unwrap());
    tx.append(vec![envelope("k", "1")]).await.unwrap();
    tx.commit().await
}

#[tokio::test]
async fn nothing_leaves_that_is_not_on_the_disk() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("service.db");
    let store = Sqlite::open(path.to_str().unwrap()).await.unwrap();
    store.migrate().await.unwrap();
    let request = |key: &str| RequestKey { caller: "ana".into(), scope: "POST /".into(), key: key.into() };
    answer_request(&store, &request("before")).await.unwrap();
    assert_eq!(outbox(&store).await.len(), 1);

    break_fsync(&path);
    // it may be there after a restart or not, and so nobody hears of it
    assert_eq!(answer_request(&store, &request("after")).await.unwrap_err().class, Class::Unknown);
    // a failed sync is permanent; without the file, a new connection would fail the reads for another reason
    fs::remove_dir(path.with_extension("db-wal")).unwrap();
    fs::rename(path.with_extension("away"), path.with_extension("db-wal")).unwrap();
    assert!(store.read(&window(1, 10)).await.is_err(), "the relay would hand it on");
    assert!(
        store.claim(&request("after"), &[1; 32], Uuid::now_v7(), LONG).await.is_err(),
        "the client would hear of it"
    );
}

#[tokio::test]
async fn a_record_that_is_not_on_the_disk_is_not_reported_as_stored() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("log.db");
    let log = Embedded::open(path.to_str().unwrap()).await.unwrap();
    log.ensure(&["thing.happened.v1".into()]).await.unwrap();
    let mut publisher = log.publisher().await.unwrap();
    let mut send = async || reports(publisher.as_mut(), vec![envelope("k", "1")]).await;
    assert_eq!(send().await, [malote_core::Report::Stored]);
    break_fsync(&path);
    assert!(matches!(send().await[..], [malote_core::Report::Unknown(_)]));
}
