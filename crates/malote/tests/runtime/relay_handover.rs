//! On PostgreSQL, a relay sends its own process's commits without reading them, and still finds all others.

use crate::{common::*, spy::Spy};
use malote::{Outbox, Timing, postgres::Postgres};
use malote_testkit::{faults::Fate, servers};

#[tokio::test]
async fn an_own_commit_is_sent_without_a_read() {
    const READS: &str = "SELECT coalesce(sum(calls), 0)::int8 FROM pg_stat_statements WHERE query ~ '^WITH snapshot'";
    let server = servers::Postgres::builder().setting("shared_preload_libraries", "pg_stat_statements");
    let Some(server) = server.start_or_skip() else { return };
    let store = Postgres::connect(&server.url("postgres")).await.unwrap();
    store.migrate().await.unwrap();
    store.execute("CREATE EXTENSION pg_stat_statements").await;
    let spy = Spy::new(|_, _| Fate::Pass).await;
    let running = serve_with(Timing { fallback_poll: HOUR, ..Timing::QUICK }, spy.asker(&store)).await;
    store.until_count("SELECT count(*) FROM malote.notify_until WHERE is_called", 1).await;
    let mut reads = Vec::new();
    for n in 1..=11 {
        let before = store.count(READS).await;
        ask(&store, [ping("k", n)]).await;
        spy.until_sent(n as usize).await;
        reads.push(store.count(READS).await - before);
    }
    running.stop().await;
    assert!(store.count(READS).await > 0, "reads are not counted");
    reads.sort_unstable();
    assert_eq!(reads[5], 0, "{reads:?}");
}

/// Each key's writers take turns. The last row of each comes from one that wakes nobody.
#[tokio::test(flavor = "multi_thread")]
async fn own_commits_and_those_of_other_writers_keep_their_order() {
    const KEYS: i64 = 3;
    const EACH: i64 = 60;
    let Some(store) = Postgres::fresh("asker").await else { return };
    let spy = Spy::new(|_, _| Fate::Pass).await;
    let running = serve(spy.asker(&store)).await;
    let outbox = Outbox::new("asker", store.clone());
    let write = async |key: i64| {
        for n in key * EACH..(key + 1) * EACH {
            let event = ping(&key.to_string(), n);
            match n % 12 {
                5 => {
                    let mut tx = store.pool().begin().await.unwrap();
                    outbox.publish_in(&mut tx, event).await.unwrap();
                    tx.commit().await.unwrap();
                }
                11 => {
                    let row = format!("'ping.v1', '{key}', '{}'", serde_json::to_string(&event).unwrap());
                    store.execute(&format!("INSERT INTO malote.outbox (type, key, payload) VALUES ({row})")).await;
                }
                _ => ask(&store, [event]).await,
            }
        }
    };
    tokio::join!(Box::pin(write(0)), Box::pin(write(1)), Box::pin(write(2)));
    spy.until_sent((KEYS * EACH) as usize).await;
    running.stop().await;
    let mut sent: Vec<i64> = spy.sent().iter().map(|sent| sent.n).collect();
    sent.sort_by_key(|n| n / EACH);
    assert_eq!(sent, Vec::from_iter(0..KEYS * EACH));
}
