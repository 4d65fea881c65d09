//! Looking at a service from outside: while it runs, while it writes, and when it is down.

use crate::common::{append, by_hand, envelope, sealer, stop_clock, store};
use malote_core::{
    Store, Transaction,
    inspect::{Filter, Finding, Inspect, Severity, Status},
};
use malote_sqlite::Sqlite;
use malote_testkit::{
    child::{ChildProcess, say, told},
    conformance::messages::{AT_ONCE, act, dies},
    wait::{STALL_LIMIT, wait_until},
};
use std::path::Path;
use tempfile::TempDir;
use tokio::time::timeout;

async fn outside(folder: &TempDir) -> Sqlite {
    let path = folder.path().join("service.db");
    Sqlite::builder().create(false).open(path.to_str().unwrap()).await.unwrap()
}

/// Looking blocks nobody and waits for nobody; acting waits for its turn like everybody.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_service_that_writes_is_looked_at_from_another_process() {
    let folder = TempDir::new().unwrap();
    let mut service = ChildProcess::start("write", folder.path());
    assert_eq!(service.hear().as_deref(), Some("holds the lock"));
    let outside = outside(&folder).await;
    let all = Filter::default();
    let looks = async {
        assert_eq!(outside.status().await.unwrap().consumers[0].dead, 1);
        assert_eq!(outside.dead(&all, 10).await.unwrap().len(), 1);
        assert!(outside.parked(&all, 10).await.unwrap().is_empty());
        assert_eq!(outside.outbox(&all, 10).await.unwrap().len(), 1, "what is not committed is not seen");
    };
    timeout(STALL_LIMIT, looks).await.expect("readers wait for nobody");

    let findings = outside.doctor().await.unwrap();
    let lock = findings.iter().find(|finding| finding.what == "write lock").unwrap();
    assert_eq!(lock.grade, Severity::Warning);
    // only Linux tells which process holds a lock
    assert_eq!(lock.says.contains("by process"), cfg!(target_os = "linux"), "{}", lock.says);

    let asked = act();
    let mut acting = Box::pin(outside.redrive(&asked, &all, AT_ONCE));
    assert!(futures::poll!(&mut acting).is_pending());
    service.kill();
    assert_eq!(timeout(STALL_LIMIT, acting).await.unwrap().unwrap().done, 1);
    assert_eq!(outside.parked(&all, 10).await.unwrap().len(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "the entry point of a child process"]
async fn child() {
    let Some(told) = told() else { return };
    let path = Path::new(&told[1]).join("service.db");
    let store = Sqlite::open(path.to_str().unwrap()).await.unwrap();
    store.migrate().await.unwrap();
    dies(&store, &envelope("k", "1"), "away").await;
    append(&store, &["k"]).await;
    let mut tx = store.begin(sealer()).await.unwrap();
    tx.append(vec![envelope("k", "2")]).await.unwrap();
    say("holds the lock");
    std::future::pending::<()>().await;
}

#[tokio::test]
async fn a_file_that_is_not_there_is_not_made() {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("nobody.db");
    assert!(Sqlite::builder().create(false).open(path.to_str().unwrap()).await.is_err());
    assert!(!path.exists());
}

#[tokio::test]
async fn the_doctor_finds_what_is_wrong() {
    let (folder, healthy) = store().await;
    // the doctor waits only briefly for the write lock
    let is_fine = |finding: &Finding| finding.grade == Severity::Fine || finding.what == "space";
    let unwell = async || healthy.doctor().await.unwrap().into_iter().find(|finding| !is_fine(finding));
    wait_until("all is fine", unwell, Option::is_none).await;
    let findings = healthy.doctor().await.unwrap();
    let names: Vec<&str> = findings.iter().map(|finding| finding.what.as_str()).collect();
    assert_eq!(names, ["file", "space", "journal", "log size", "integrity", "tables", "clock", "cursor", "write lock"]);

    let grade = async |store: &Sqlite, what: &str| {
        store.doctor().await.unwrap().into_iter().find(|finding| finding.what == what).unwrap().grade
    };
    stop_clock(&healthy).await;
    assert_eq!(grade(&healthy, "clock").await, Severity::Warning);
    by_hand(&healthy, "INSERT INTO malote_migration (number, name) VALUES (99, 'later')").await;
    assert_eq!(grade(&healthy, "tables").await, Severity::Warning);
    healthy.close().await;

    let empty = folder.path().join("empty.db");
    let empty = Sqlite::open(empty.to_str().unwrap()).await.unwrap();
    assert_eq!(grade(&empty, "tables").await, Severity::Fault);
}

/// What there may be any number of is counted up to a limit.
#[tokio::test]
async fn a_look_takes_no_longer_the_worse_it_stands() {
    let (_folder, store) = store().await;
    by_hand(
        &store,
        "CREATE TEMP TABLE many AS WITH RECURSIVE n (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM n LIMIT 100500) SELECT n FROM n;
         INSERT INTO malote_lane (consumer, topic, key, held) SELECT 'ledger', 't', n, 1 FROM many WHERE n <= 3;
         INSERT INTO malote_parked (consumer, topic, key, what, parked_at, record_headers)
         SELECT 'ledger', 't', n % 3 + 1, n, (SELECT now FROM malote_clock) - n * 1000, '[]' FROM many;
         INSERT INTO malote_dead (by, what, topic, reason, attempts, first_at, last_at, record_headers)
         SELECT b.value, n, 't', '', 1, 0, 0, '[]' FROM json_each('[\"consumer ledger\", \"relay ledger\"]') AS b, many;
         INSERT INTO malote_scheduled (id, due_at, type, topic, key, headers, payload, created_at)
         SELECT n, 1e15, 't', 't', 'k', '{}', '', 0 FROM many",
    )
    .await;
    let status = store.status().await.unwrap();
    let more = Status::COUNTED + 1;
    let [ledger] = &*status.consumers else { panic!("{:?}", status.consumers) };
    assert_eq!((ledger.parked_messages, ledger.parked_keys, ledger.held_keys, ledger.dead), (more, 3, 3, more));
    assert_eq!((status.relay_dead, status.scheduled), (more, more));
    assert!(ledger.oldest_parked_seconds.is_some_and(|age| age > 100_499.0), "{ledger:?}");
}
