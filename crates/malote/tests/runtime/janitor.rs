//! Old rows are deleted however busy the service is.

use crate::common::*;
use malote::{Retention, Runtime, Service, Transport, postgres::Postgres, sqlite::Sqlite};
use malote_testkit::{servers, soak};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};

/// Rows of one transaction, and how often one is made.
const EACH: i64 = 100;
const PACE: Duration = Duration::from_millis(50);
/// The duration, unless `make soak` sets one.
const MINUTE: Duration = Duration::from_secs(60);
/// A fifth of the usual period, for a tenth of the minutes that the rule speaks of.
const UPKEEP: Duration = Duration::from_millis(500);

fn asker<S: TestStore>(store: &S, log: Arc<dyn Transport>) -> Service<S> {
    Service::new("asker", store.clone(), log).emits::<Ping>().upkeep_every(UPKEEP)
}

/// Keeps no published rows.
async fn sqlite() -> Sqlite {
    let store = Sqlite::builder().keep_outbox(Duration::ZERO).open(&temp_path("asker.db")).await.unwrap();
    store.migrate().await.unwrap();
    store
}

/// Keeps no published rows. In a cluster of its own, because old transactions elsewhere would hold rows back.
async fn postgres() -> Option<(Postgres, servers::Postgres)> {
    let server = servers::Postgres::builder().setting("autovacuum_naptime", "1s").start_or_skip()?;
    let store = Postgres::builder(server.create_database("asker").unwrap());
    let store = store.keep_outbox(Duration::ZERO).connect().await.unwrap();
    store.migrate().await.unwrap();
    Some((store, server))
}

/// Writes without a pause until the first rows are gone.
async fn deletes_while_writing<S: TestStore>(store: S) {
    let running = serve(asker(&store, log().await).upkeep_every(Duration::ZERO)).await;
    let write_and_count = async || {
        ask(&store, (0..10).map(|n| ping("k", n))).await;
        store.count("select count(*) from malote.outbox where seq <= 200").await
    };
    for _ in 0..20 {
        write_and_count().await;
    }
    wait_until("the first rows are deleted", write_and_count, |left| *left == 0).await;
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn rows_go_under_load_on_sqlite() {
    deletes_while_writing(sqlite().await).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn rows_go_under_load_on_postgres() {
    let Some((store, _server)) = postgres().await else { return };
    deletes_while_writing(store).await;
}

/// Writes the next transaction's rows, and is never further ahead of the relay than a few of them.
async fn write<S: TestStore>(store: &S, n: i64) -> i64 {
    ask(store, (n..n + EACH).map(|n| ping(&format!("k{}", n % 50), n))).await;
    if n % 1_000 == 0 {
        let behind = format!("select count(*) from malote.relay where name = 'asker' and high >= {}", n - 2_000);
        store.until_count(&behind, 1).await;
    }
    n + EACH
}

/// Under a steady load few of the rows are there at once, and a row takes no more of tables and indexes at the
/// end than it did at the beginning: nothing that is removed leaves its room behind. `bytes` asks for what they
/// take, all in all.
async fn stays_bounded<S: TestStore>(store: S, bytes: &str) {
    let running = serve(asker(&store, log().await)).await;
    let (began, lasts) = (Instant::now(), soak::duration(MINUTE));
    let (mut n, mut pace, mut early, mut peak) = (0, tokio::time::interval(PACE), [0; 2], [0; 2]);
    pace.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    while began.elapsed() < lasts {
        pace.tick().await;
        n = write(&store, n).await;
        if n % 1_000 == 0 {
            let now = [store.count("select count(*) from malote.outbox").await, store.count(bytes).await];
            for (peak, now) in peak.iter_mut().zip(now) {
                *peak = (*peak).max(now);
            }
            if began.elapsed() < lasts / 3 {
                early = peak;
            }
        }
    }
    running.stop().await;
    println!("{n} rows written steadily; at most {} rows and {} bytes were there, of which", peak[0], peak[1]);
    println!("{} rows and {} bytes in the first third of the time", early[0], early[1]);
    assert!(peak[0] < n / 3, "{peak:?} of {n} rows");
    assert!(peak[1] * early[0] < early[1] * peak[0] * 3 / 2, "{peak:?}, after {early:?}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make soak"]
async fn soak_rows_go_under_load_on_sqlite() {
    let store = sqlite().await;
    let used = "select (p.page_count - f.freelist_count) * s.page_size \
                from pragma_page_count p, pragma_freelist_count f, pragma_page_size s";
    stays_bounded(store, used).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make soak"]
async fn soak_rows_go_under_load_on_postgres() {
    let Some((store, _server)) = postgres().await else { return };
    let used = "select sum(pg_total_relation_size(c.oid))::int8 from pg_class c \
                where c.relnamespace = 'malote'::regnamespace and c.relkind = 'r'";
    stays_bounded(store, used).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refused_clean_up_leaves_the_process_ready() {
    let retention = Retention { inbox: HOUR, ..Retention::default() };
    let running = Running::spawn(Runtime::new().with(asker(&sqlite().await, log().await).retention(retention)));
    running.until_failing("asker janitor", "the inbox is not cleaned up").await;
    running.until_ready().await;
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failing_clean_up_leaves_the_process_ready_and_the_others_run() {
    let store = sqlite().await;
    let old = "INSERT INTO malote_idempotency (caller, scope, key, fingerprint, owner, lease_until)
               VALUES ('', '', '', x'', '', 0);
               INSERT INTO malote_audit (at, actor, act, target, reason, outcome) VALUES (0, '', '', '', '', '');
               CREATE TRIGGER refuse BEFORE DELETE ON malote_idempotency BEGIN SELECT RAISE(ABORT, 'not now'); END";
    store.execute(old).await;
    let running = Running::spawn(Runtime::new().with(asker(&store, log().await)));
    running.until_failing("asker janitor", "not now").await;
    assert_eq!(store.count("select count(*) from malote.audit").await, 0, "its turn comes after the failing one");
    running.until_ready().await;
    running.stop().await;
}
