//! What a look found is remembered only until somebody writes, in whichever process.

use crate::common::{LONG, envelope, open, outbox, sealer, store};
use malote_core::{
    Budget, ClaimDue, Class, History, ParkingStore, RetryState, Store, TimerStore, Transaction, When, inspect::Inspect,
    internal::Restrictions, saga::SagaStore,
};
use malote_sqlite::Sqlite;
use malote_testkit::{
    conformance::messages::{CONSUMER, claim, failed, to_park, waits},
    wait::{STALL_LIMIT, wait_until},
};
use sqlx::Executor;
use std::{
    fs::File,
    path::Path,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, SystemTime},
};

#[derive(Clone, Copy, Debug)]
enum Work {
    Published,
    Scheduled,
    Parked,
    Unhandled,
    Act,
    Pause,
    TypeLimit,
    Incident,
}

/// Whether everybody who looks for such work finds some.
async fn finds(store: &Sqlite, work: Work) -> bool {
    let status = store.status().await.unwrap();
    let internal = Inspect::internal(store).unwrap();
    match work {
        Work::Published => !outbox(store).await.is_empty() && status.outbox.pending == 1,
        Work::Scheduled => store.due().await.unwrap().next.is_some() && status.scheduled == 1,
        Work::Parked => !claim(store).await.is_empty() && status.consumers.len() == 1,
        Work::Unhandled => {
            let budget = Budget { per_second: 1e6, burst: 1e6 };
            let ask = ClaimDue { most: 1, suspect: true, holds: LONG, budget };
            let types = ["thing.happened.v1".to_owned()];
            let waits = !store.unhandled().await.unwrap().is_empty();
            waits && !store.claim_unhandled(CONSUMER, &types, &ask).await.unwrap().heads.is_empty()
        }
        Work::Act => !store.open_acts(0, 10).await.unwrap().is_empty() && status.open_acts == 1,
        Work::Pause => {
            let is_listed = !internal.pauses().await.unwrap().is_empty();
            is_listed & internal.restrictions(CONSUMER).await.unwrap().is_paused
        }
        Work::TypeLimit => {
            let is_listed = !internal.type_limits().await.unwrap().is_empty();
            let is_other_restricted = internal.restrictions("other").await.unwrap() != Restrictions::default();
            is_listed
                & !is_other_restricted
                & (internal.restrictions(CONSUMER).await.unwrap() != Restrictions::default())
        }
        Work::Incident => !internal.incidents(10).await.unwrap().is_empty(),
    }
}

async fn make(store: &Sqlite, file: &Path, work: Work) {
    let message = envelope("k", "1");
    let execute = |sql: &str| rusqlite::Connection::open(file).unwrap().execute_batch(sql).unwrap();
    let mut tx = match work {
        Work::Pause => {
            return execute(&format!(
                "INSERT INTO malote_pause (consumer, at, actor, reason) VALUES ('{CONSUMER}', 0, 'bob', '')"
            ));
        }
        Work::TypeLimit => {
            return execute(&format!(
                "INSERT INTO malote_type_limit (consumer, type, paused, at, actor, reason) VALUES ('{CONSUMER}', 't', 1, 0, 'bob', '')"
            ));
        }
        Work::Incident => {
            return execute("INSERT INTO malote_incident (at, kind, service, detail) VALUES (0, 'k', 's', '')");
        }
        Work::Parked => return waits(store, &message, Duration::ZERO).await,
        Work::Act => {
            // of a saga that there need not be
            let act = "PRAGMA foreign_keys = off;
                       INSERT INTO malote_saga_act (saga, deed, actor, reason, asked_at) VALUES ('s', '{}', 'bob', '', 0)";
            return execute(act);
        }
        _ => store.begin(sealer()).await.unwrap(),
    };
    match work {
        Work::Scheduled => Transaction::schedule(&mut tx, When::from(LONG), message).await.unwrap(),
        Work::Unhandled => {
            let nobody = failed(&History::default(), 0, "nobody here");
            let letter = to_park(&message, Some(RetryState { class: Class::Unhandled, wait: LONG, ..nobody }));
            store.park(&mut tx, CONSUMER, &[letter]).await.unwrap();
        }
        _ => tx.append(vec![message]).await.unwrap(),
    }
    tx.commit().await.unwrap();
}

fn set_last_write(folder: &Path, at: SystemTime) {
    File::options().write(true).open(folder.join("service.db-wal")).unwrap().set_modified(at).unwrap();
}

#[tokio::test]
async fn what_another_process_commits_is_found_at_the_next_look() {
    use Work::*;
    for work in [Published, Scheduled, Parked, Unhandled, Act, Pause, TypeLimit, Incident] {
        let (folder, store) = store().await;
        let other = open(&folder).await;
        // so that the next write has another time, however coarse the file system's clock is
        set_last_write(folder.path(), SystemTime::now() - LONG);
        for _ in 0..3 {
            assert!(!finds(&store, work).await, "{work:?}");
        }
        make(&other, &folder.path().join("service.db"), work).await;
        assert!(finds(&store, work).await, "{work:?}");
        if matches!(work, Pause | TypeLimit | Incident) {
            assert!(finds(&store, work).await, "{work:?} is found again");
        }
    }
}

/// As where its writer waits for the disk between writing and committing, or a file's time has whole seconds.
#[tokio::test]
async fn a_commit_is_found_though_the_log_was_last_written_to_before() {
    let (folder, store) = store().await;
    let other = open(&folder).await;
    assert!(!finds(&store, Work::Published).await);
    let before = SystemTime::now() - Duration::from_millis(10);
    set_last_write(folder.path(), before);
    for _ in 0..3 {
        assert!(!finds(&store, Work::Published).await);
    }
    make(&other, folder.path(), Work::Published).await;
    set_last_write(folder.path(), before);
    wait_until("the commit is found", async || finds(&store, Work::Published).await, |found| *found).await;
}

/// SQLite goes on with the statement of a handler that was given up, for as long as that takes.
#[tokio::test]
async fn a_look_does_not_wait_for_what_was_given_up() {
    let (_folder, store) = store().await;
    store.due().await.unwrap();
    let mut tx = store.begin(sealer()).await.unwrap();
    let goes_on = Arc::new(AtomicBool::new(true));
    let asked = goes_on.clone();
    tx.lock_handle().await.unwrap().set_progress_handler(1_000, move || asked.load(Ordering::Relaxed));
    let endless = "WITH RECURSIVE n (n) AS (VALUES (1) UNION ALL SELECT n + 1 FROM n) SELECT count(*) FROM n";
    assert!(futures::poll!(tx.execute(endless)).is_pending());
    drop(tx);
    let looked = tokio::time::timeout(STALL_LIMIT, store.due()).await;
    goes_on.store(false, Ordering::Relaxed);
    looked.expect("it waits").unwrap();
}
