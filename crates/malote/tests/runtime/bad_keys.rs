//! Keys that fail cost the others little: measured side by side in one run, printed as a ratio.

use crate::common::*;
use malote::{Budget, Failure, Outcome, Service, Transaction, inspect::Filter, retry::Policy, with};
use malote_testkit::soak;
use std::{
    collections::HashMap,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

on_each_store!(soak_bad_keys_cost_the_good_ones_little);

const KEYS: i64 = 1_000;
/// Keys whose first message fails always, and those of which it fails three times.
const ALWAYS: i64 = 10;
const THRICE: i64 = 50;

/// Messages of each key, in the short form.
const EACH: i64 = 4;

/// How often the first message of each key has failed; `None` in a run without bad keys.
type Failures = Option<Arc<Mutex<HashMap<String, u32>>>>;

/// Answers every message, so that the answers show which are through, and in which order.
async fn work<T: Transaction>(ping: Ping, _: &mut T, failures: &Failures) -> Outcome<Pong> {
    let number: i64 = ping.key[1..].parse()?;
    if let Some(failures) = failures.as_ref().filter(|_| ping.n == 0 && number < ALWAYS + THRICE) {
        let mut failures = failures.lock().unwrap();
        let count = failures.entry(ping.key.clone()).or_default();
        *count += 1;
        // the first run may be made twice: with its neighbours, and alone
        if number < ALWAYS || *count <= 4 {
            return Err(Failure::retry("one of the bad ones"));
        }
    }
    Ok(Pong { key: ping.key, n: ping.n })
}

/// Fills a log, then handles it; returns how long the good keys took.
async fn run<S: TestStore>(bad: bool) -> Option<Duration> {
    let (store, log) = (S::fresh("worker").await?, log().await);
    for n in 0..EACH {
        deliver(&log, (0..KEYS).map(|key| ping(&format!("k{key}"), n))).await;
    }
    let policy = Policy::default().attempts(5).backoff(Duration::from_millis(20), Duration::from_millis(200));
    let worker = Service::new("worker", store.clone(), log.clone())
        .on(with(bad.then(Arc::default), work::<S::Tx>))
        .retry(policy)
        .retry_budget(Budget { per_second: 1_000.0, burst: 1_000.0 });
    let good = "select count(*) from malote.outbox where type = 'pong.v1'";
    let began = Instant::now();
    let running = serve(worker).await;
    // as many as the good keys have; the bad ones lag behind
    wait_for(|| store.count(good), |count| *count >= (KEYS - ALWAYS - THRICE) * EACH).await;
    let took = began.elapsed();
    let given_up = if bad { ALWAYS } else { 0 };
    store.until_count(good, KEYS * EACH - given_up).await;
    store.until_count("select count(*) from malote.dead", given_up).await;
    for (key, heard) in read_pongs(&log, (KEYS * EACH - given_up) as usize).await {
        // only a first message is ever given up
        assert!(heard[0] <= 1 && heard.iter().copied().eq(heard[0]..EACH), "{key}: {heard:?}");
    }
    running.stop().await;
    assert_eq!(store.count("select count(*) from malote.parked").await, 0);
    for letter in store.dead(&Filter::default(), 100).await.unwrap() {
        assert_eq!((letter.attempts, letter.history.entries().len()), (5, 5), "{letter:?}");
    }
    Some(took)
}

async fn soak_bad_keys_cost_the_good_ones_little<S: TestStore>() {
    let (end, mut without, mut with, mut rounds) =
        (Instant::now() + soak::duration(Duration::ZERO), Duration::ZERO, Duration::ZERO, 0);
    while rounds < 1 || Instant::now() < end {
        let (Some(plain), Some(bad)) = (run::<S>(false).await, run::<S>(true).await) else { return };
        (without, with, rounds) = (without + plain, with + bad, rounds + 1);
    }
    let ratio = without.as_secs_f64() / with.as_secs_f64();
    println!(
        "{KEYS} keys, {ALWAYS} failing always, {THRICE} three times, {rounds} rounds: the good keys' throughput is \
         {ratio:.2} of that without bad ones"
    );
}
