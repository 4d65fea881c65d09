//! A backlog is handled by several transactions at once where the store allows it, and each key in its order.

use crate::common::*;
use malote::{
    Outcome, Runtime, Service, Transaction,
    postgres::{Postgres, Tx},
    with,
};
use std::{
    collections::{HashMap, HashSet},
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

on_each_store!(several_transactions_keep_the_order_of_each_key);

#[derive(Clone, Default)]
struct Seen {
    handled: Log<Ping>,
    active: Arc<AtomicUsize>,
    peak: Arc<AtomicUsize>,
}

async fn see<T: Transaction>(ping: Ping, _: &mut T, seen: &Seen) -> Outcome {
    let active = seen.active.fetch_add(1, Ordering::SeqCst) + 1;
    seen.peak.fetch_max(active, Ordering::SeqCst);
    tokio::task::yield_now().await;
    seen.active.fetch_sub(1, Ordering::SeqCst);
    seen.handled.add(ping);
    Ok(())
}

async fn several_transactions_keep_the_order_of_each_key<S: TestStore>(a: S, b: S) {
    let (log, seen) = (log().await, Seen::default());
    ask(&a, (0..10_000).map(|n| ping(&format!("k{}", n % 97), n))).await;
    let seer = Service::new("seer", b.clone(), log.clone()).on(with(seen.clone(), see::<S::Tx>));
    let running = start(Runtime::new().with(asker(&a, &log)).with(seer)).await;
    b.until_count("SELECT count(*) FROM malote.inbox WHERE state = 'done'", 10_000).await;
    running.stop().await;
    let mut last: HashMap<String, i64> = HashMap::new();
    for ping in seen.handled.all() {
        let before = last.insert(ping.key.clone(), ping.n);
        assert!(before.is_none_or(|before| before < ping.n), "{ping:?} after {before:?}");
    }
    let peak = seen.peak.load(Ordering::SeqCst);
    assert!((1..=b.parallel()).contains(&peak) && (peak > 1) == (b.parallel() > 1), "{peak} at once");
}

/// Notes the transactions that run beside another. The first of them is ended as if by a deadlock.
async fn deadlocks_once(_: Ping, tx: &mut Tx, (active, concurrent): &(Arc<AtomicUsize>, Log<i64>)) -> Outcome {
    let id = sqlx::query_scalar("SELECT txid_current()").fetch_one(&mut **tx).await?;
    let is_concurrent = active.fetch_add(1, Ordering::SeqCst) > 0;
    tokio::time::sleep(Duration::from_millis(10)).await; // what is tested: a batch takes several transactions
    active.fetch_sub(1, Ordering::SeqCst);
    if is_concurrent {
        concurrent.add(id);
    }
    if is_concurrent && concurrent.all().len() == 1 {
        sqlx::query("DO $$BEGIN RAISE deadlock_detected; END$$").execute(&mut **tx).await?;
    }
    Ok(())
}

#[tokio::test]
async fn batches_that_have_conflicted_take_turns() {
    let Some(store) = Postgres::fresh("seer").await else { return };
    let (log, concurrent) = (log().await, Log::default());
    deliver(&log, (0..600).map(|n| ping(&format!("k{n}"), n))).await;
    let seer = Service::new("seer", store.clone(), log)
        .batch(200)
        .on(with((Arc::default(), concurrent.clone()), deadlocks_once));
    let running = serve(seer).await;
    store.until_count("SELECT count(*) FROM malote.inbox", 600).await;
    running.stop().await;
    // the two that met, the one in which the loser ran again, and one that began just before
    let transactions: HashSet<i64> = concurrent.all().into_iter().collect();
    assert!((1..=4).contains(&transactions.len()), "{} transactions ran beside another", transactions.len());
}
