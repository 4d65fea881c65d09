//! The write lock, begun and given up, among tasks and among processes; migrations under the same.

use crate::common::{LONG, append, by_hand, envelope, open, outbox, sealer, store};
use malote_core::{Class, Store, Transaction};
use malote_sqlite::{Sqlite, Tx};
use malote_testkit::{
    child::{ChildProcess, say, told},
    wait::STALL_LIMIT,
};
use sqlx::Executor;
use std::{path::Path, task::Poll, time::Duration};
use tempfile::TempDir;
use tokio::{task::JoinSet, time::timeout};

const TASKS: usize = 8;

async fn begin(store: &Sqlite) -> Tx {
    store.begin(sealer()).await.unwrap()
}

async fn count(store: &Sqlite, sql: &'static str) -> i64 {
    sqlx::query_scalar(sql).fetch_one(store.pool()).await.unwrap()
}

async fn keys(store: &Sqlite) -> Vec<String> {
    outbox(store).await.into_iter().map(|row| row.envelope.unwrap().key).collect()
}

/// Reads, then writes what it read plus one: on a stale snapshot this can never work.
async fn read_then_write(store: &Sqlite) -> Result<(), Box<dyn std::error::Error + Send + Sync>> {
    let mut tx = store.begin(sealer()).await?;
    let n: i64 = sqlx::query_scalar("SELECT n FROM counter").fetch_one(&mut *tx).await?;
    sqlx::query("UPDATE counter SET n = $1").bind(n + 1).execute(&mut *tx).await?;
    tx.commit().await?;
    Ok(())
}

async fn hammer(store: &Sqlite, each: usize) {
    let mut tasks = JoinSet::new();
    for _ in 0..TASKS {
        let store = store.clone();
        tasks.spawn(async move {
            for _ in 0..each {
                read_then_write(&store).await.unwrap();
            }
        });
    }
    tasks.join_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_reader_that_turns_writer_is_never_told_locked() {
    count_in_two_processes(25).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make soak"]
async fn soak_ten_thousand_readers_turn_writers() {
    count_in_two_processes(625).await;
}

/// Two processes with eight tasks each, of which every one makes `each` transactions.
async fn count_in_two_processes(each: usize) {
    let (folder, store) = store().await;
    by_hand(&store, "CREATE TABLE counter (n INTEGER NOT NULL); INSERT INTO counter VALUES (0)").await;
    let mut other = ChildProcess::start_with(&["hammer", folder.path().to_str().unwrap(), &each.to_string()]);
    assert_eq!(other.hear().as_deref(), Some("ready"));
    hammer(&store, each).await;
    tokio::task::spawn_blocking(|| other.finish()).await.unwrap();
    assert_eq!(count(&store, "SELECT n FROM counter").await, 2 * (TASKS * each) as i64);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_begin_that_is_given_up_leaves_no_transaction_open() {
    let (_folder, store) = store().await;
    by_hand(&store, "CREATE TABLE written (n INTEGER PRIMARY KEY)").await;
    for n in 0..100i64 {
        // given up at each of its waits in turn
        let (mut given_up, mut waits) = (Box::pin(store.begin(sealer())), 0..n % 4);
        std::future::poll_fn(|context| match given_up.as_mut().poll(context) {
            Poll::Pending if waits.next().is_some() => Poll::Pending,
            _ => Poll::Ready(()),
        })
        .await;
        drop(given_up);
        let mut tx = begin(&store).await;
        sqlx::query("INSERT INTO written VALUES ($1)").bind(n).execute(&mut *tx).await.unwrap();
        tx.commit().await.unwrap();
        assert_eq!(count(&store, "SELECT count(*) FROM written").await, n + 1, "seen by another connection");
    }
}

#[tokio::test]
async fn a_transaction_that_is_dropped_leaves_nothing_and_the_next_one_begins() {
    let (_folder, store) = store().await;
    for _ in 0..50 {
        let mut tx = begin(&store).await;
        tx.append(vec![envelope("lost", "1")]).await.unwrap();
        // dropped where there is no runtime
        std::thread::spawn(move || drop(tx)).join().unwrap();
    }
    // a handler may even end the transaction behind malote's back
    let mut tx = begin(&store).await;
    sqlx::raw_sql("ROLLBACK").execute(&mut *tx).await.unwrap();
    drop(tx);
    append(&store, &["kept"]).await;
    assert_eq!(keys(&store).await, ["kept"]);
}

/// The commit runs to its end apart from whoever waits for it, the waking of the relay included.
#[tokio::test]
async fn a_commit_that_is_given_up_is_done() {
    let (_folder, store) = store().await;
    let mut tx = begin(&store).await;
    tx.append(vec![envelope("a", "1")]).await.unwrap();
    let mut commit = Box::pin(tx.commit());
    assert!(futures::poll!(&mut commit).is_pending());
    drop(commit);
    timeout(STALL_LIMIT, store.woken()).await.expect("the relay is woken");
    assert_eq!(outbox(&store).await.len(), 1);
}

#[tokio::test]
async fn an_attempt_that_fails_is_undone_and_the_rest_stays() {
    let (_folder, store) = store().await;
    let mut tx = begin(&store).await;
    tx.execute("CREATE TABLE name (text TEXT PRIMARY KEY); INSERT INTO name VALUES ('bob')").await.unwrap();
    let attempt = tx.attempt(async |tx| {
        tx.append(vec![envelope("undone", "1")]).await.map_err(|e| e.to_string())?;
        let taken = sqlx::query("INSERT INTO name VALUES ('bob')").execute(&mut **tx).await;
        taken.map(drop).map_err(|e| e.to_string())
    });
    assert!(attempt.await.unwrap().unwrap_err().contains("UNIQUE"));
    let kept = tx.attempt(async |tx| tx.append(vec![envelope("kept", "1")]).await);
    kept.await.unwrap().unwrap();
    tx.commit().await.unwrap();
    assert_eq!(keys(&store).await, ["kept"]);
    assert_eq!(count(&store, "SELECT count(*) FROM name").await, 1);
}

#[tokio::test]
async fn what_is_scheduled_is_undone_with_the_statements_around_it() {
    let (_folder, store) = store().await;
    let mut tx = begin(&store).await;
    Transaction::schedule(&mut tx, LONG.into(), envelope("kept", "1")).await.unwrap();
    sqlx::raw_sql("SAVEPOINT mine").execute(&mut *tx).await.unwrap();
    tx.append(vec![envelope("undone", "1")]).await.unwrap();
    Transaction::schedule(&mut tx, LONG.into(), envelope("undone", "2")).await.unwrap();
    sqlx::raw_sql("ROLLBACK TO mine").execute(&mut *tx).await.unwrap();
    tx.commit().await.unwrap();
    let scheduled: Vec<String> =
        sqlx::query_scalar("SELECT key FROM malote_scheduled").fetch_all(store.pool()).await.unwrap();
    assert_eq!(scheduled, ["kept"]);
}

#[tokio::test]
async fn a_constraint_that_is_checked_at_commit_blames_the_rows() {
    let (_folder, store) = store().await;
    let mut tx = begin(&store).await;
    let make = "CREATE TABLE parent (n INTEGER PRIMARY KEY); \
                CREATE TABLE child (n INTEGER REFERENCES parent (n) DEFERRABLE INITIALLY DEFERRED)";
    sqlx::raw_sql(make).execute(&mut *tx).await.unwrap();
    sqlx::query("INSERT INTO child VALUES (1)").execute(&mut *tx).await.unwrap();
    let error = tx.commit().await.unwrap_err();
    assert!(store.blames_rows(&error), "{error:?}");
}

/// Another process holds the lock: it is waited for as long as the setting says, then it is a conflict.
#[tokio::test]
async fn a_lock_that_is_held_elsewhere_is_waited_for() {
    let (folder, patient) = store().await;
    let path = folder.path().join("service.db");
    let hasty = Sqlite::builder().lock_wait(Duration::from_millis(50)).open(path.to_str().unwrap()).await.unwrap();
    let other = open(&folder).await;
    let held = begin(&patient).await;
    assert_eq!(hasty.begin(sealer()).await.unwrap_err().class, Class::Conflict);
    let mut waiting = Box::pin(other.begin(sealer()));
    assert!(futures::poll!(&mut waiting).is_pending());
    held.rollback().await.unwrap();
    timeout(STALL_LIMIT, waiting).await.unwrap().unwrap().rollback().await.unwrap();
}

#[tokio::test]
async fn a_database_in_memory_is_refused_with_the_reason() {
    let error = Sqlite::open("sqlite::memory:").await.err().unwrap();
    assert!(error.to_string().contains("has to be a file"), "{error}");
    let error = Sqlite::open("/nowhere/at/all.db").await.err().unwrap();
    assert!(error.to_string().contains("/nowhere/at/all.db"), "{error}");
}

/// Killed at each step, run by several at once, and with a newer version's step already taken.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn migrations_may_be_killed_and_run_together() {
    let mut dice = fastrand::Rng::with_seed(21);
    for killed_after in [0, 1, 3, 8, 20].map(Duration::from_millis) {
        let folder = TempDir::new().unwrap();
        let mut killed = ChildProcess::start("migrate", folder.path());
        assert_eq!(killed.hear().as_deref(), Some("ready"));
        tokio::time::sleep(killed_after).await;
        killed.kill();
        let path = folder.path().join("service.db").to_str().unwrap().to_owned();
        let mut together = JoinSet::new();
        for _ in 0..4 {
            let (path, given_up_after) = (path.clone(), Duration::from_micros(dice.u64(0..2_000)));
            together.spawn(async move {
                let store = Sqlite::builder().sync_every_commit(false).open(&path).await.unwrap();
                let _ = timeout(given_up_after, store.migrate()).await;
                store.migrate().await.unwrap();
            });
        }
        together.join_all().await;
        let store = open(&folder).await;
        let steps = count(&store, "SELECT count(*) FROM malote_migration").await;
        assert_eq!(steps, count(&store, "SELECT max(number) FROM malote_migration").await, "each step once");
        works(&store).await;
        let newer = "ALTER TABLE malote_outbox ADD COLUMN later TEXT; INSERT INTO malote_migration (number, name) VALUES (9999, 'later')";
        by_hand(&store, newer).await;
        assert_eq!(store.migrate().await.unwrap(), 0);
        works(&store).await;
    }
}

async fn works(store: &Sqlite) {
    append(store, &["a"]).await;
    assert!(!outbox(store).await.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "the entry point of a child process"]
async fn child() {
    let Some(told) = told() else { return };
    let path = Path::new(&told[1]).join("service.db");
    let path = path.to_str().unwrap();
    match told[0].as_str() {
        "hammer" => {
            let store = Sqlite::builder().sync_every_commit(false).open(path).await.unwrap();
            say("ready");
            hammer(&store, told[2].parse().unwrap()).await;
        }
        "migrate" => {
            say("ready");
            Sqlite::open(path).await.unwrap().migrate().await.unwrap();
        }
        other => panic!("nobody is {other}"),
    }
}
