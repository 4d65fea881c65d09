//! Keys that fail cost the others little work. `bench` measures the throughput; `malote_core::sequence` tests the rule.

use crate::common::*;
use malote::{Failure, Outcome, Service, Transaction, inspect::Filter, retry::Policy, with};
use std::{
    collections::HashMap,
    sync::{Arc, Mutex},
    time::Duration,
};

on_each_store!(bad_keys_cost_the_good_ones_little);

const KEYS: i64 = 200;
/// Keys whose first message always fails, and keys whose first message fails in its first four runs.
const ALWAYS: i64 = 2;
const AT_FIRST: i64 = 10;
/// Messages per key.
const EACH: i64 = 3;

/// How often each message has run, by the numbers of its key and of itself.
type Runs = Arc<Mutex<HashMap<(i64, i64), u32>>>;

async fn work<T: Transaction>(ping: Ping, _: &mut T, runs: &Runs) -> Outcome<Pong> {
    let key: i64 = ping.key[1..].parse()?;
    let run = *runs.lock().unwrap().entry((key, ping.n)).and_modify(|runs| *runs += 1).or_insert(1);
    if ping.n == 0 && (key < ALWAYS || key < ALWAYS + AT_FIRST && run <= 4) {
        return Err(Failure::retry("one of the bad ones"));
    }
    Ok(Pong { key: ping.key, n: ping.n })
}

async fn bad_keys_cost_the_good_ones_little<S: TestStore>(store: S) {
    let (log, runs) = (log().await, Runs::default());
    for n in 0..EACH {
        deliver(&log, (0..KEYS).map(|key| ping(&format!("k{}", key * 17 % KEYS), n))).await;
    }
    let policy = Policy::default().attempts(5).backoff(Duration::from_millis(5), Duration::from_millis(20));
    let worker = Service::new("worker", store.clone(), log.clone()).on(with(runs.clone(), work::<S::Tx>));
    let running = serve(worker.retry(policy)).await;
    store.until_count("select count(*) from malote.outbox", KEYS * EACH - ALWAYS).await;
    store.until_count("select count(*) from malote.dead", ALWAYS).await;
    for (key, heard) in read_pongs(&log, (KEYS * EACH - ALWAYS) as usize).await {
        // only a first message is ever given up
        assert!(heard[0] <= 1 && heard.iter().copied().eq(heard[0]..EACH), "{key}: {heard:?}");
    }
    running.stop().await;
    assert_eq!(store.count("select count(*) from malote.parked").await, 0);
    for letter in store.dead(&Filter::default(), 100).await.unwrap() {
        assert_eq!((letter.attempts, letter.history.entries().len()), (5, 5), "{letter:?}");
    }
    // without savepoints, with them, and after a rollback to one
    let runs = runs.lock().unwrap();
    let most = runs.iter().filter(|((key, _), _)| *key >= ALWAYS + AT_FIRST).max_by_key(|(_, runs)| **runs);
    assert!(most.is_some_and(|(_, runs)| *runs <= 3), "{most:?}");
}
