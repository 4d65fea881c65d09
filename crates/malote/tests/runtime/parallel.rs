//! A backlog is handled by several transactions at once where the store allows it, and each key in its order.

use crate::common::*;
use malote::{
    Outcome, Service,
    postgres::{Postgres, Tx},
    with,
};
use std::{
    collections::{HashMap, HashSet},
    sync::{
        Arc, OnceLock,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};
use tokio::sync::watch;

on_each_store!(several_transactions_keep_the_order_of_each_key);

/// A batch of this size without a conflict lets the next one run in two transactions, where the store allows it.
const FIRST: i64 = 96;

const DONE: &str = "SELECT count(*) FROM malote.inbox WHERE state = 'done'";

#[derive(Clone, Default)]
struct Seen {
    handled: Log<Ping>,
    active: Arc<AtomicUsize>,
    peak: watch::Sender<usize>,
}

/// After the first batch, waits until `together` handlers have run at once.
async fn see<T: RawSql>(ping: Ping, tx: &mut T, (seen, together): &(Seen, usize)) -> Outcome {
    if *together > 1 {
        // a second run would look like a change of order
        tx.run("SET LOCAL lock_timeout = 0".into()).await?;
    }
    let active = seen.active.fetch_add(1, Ordering::SeqCst) + 1;
    seen.peak.send_modify(|peak| *peak = active.max(*peak));
    seen.peak.subscribe().wait_for(|peak| ping.n < FIRST || peak >= together).await?;
    tokio::task::yield_now().await;
    seen.active.fetch_sub(1, Ordering::SeqCst);
    seen.handled.add(ping);
    Ok(())
}

async fn several_transactions_keep_the_order_of_each_key<S: TestStore>(b: S) {
    let (log, seen) = (log().await, Seen::default());
    let seer = Service::new("seer", b.clone(), log.clone()).on(with((seen.clone(), b.parallel().min(2)), see::<S::Tx>));
    let running = serve(seer).await;
    for numbers in [0..FIRST, FIRST..800, 800..2_000] {
        deliver(&log, numbers.clone().map(|n| ping(&format!("k{}", n % 47), n))).await;
        b.until_count(DONE, numbers.end).await;
    }
    running.stop().await;
    let mut last: HashMap<String, i64> = HashMap::new();
    for ping in seen.handled.all() {
        let before = last.insert(ping.key.clone(), ping.n);
        assert!(before.is_none_or(|before| before < ping.n), "{ping:?} after {before:?}");
    }
    let peak = *seen.peak.borrow();
    assert!((1..=b.parallel()).contains(&peak) && (peak > 1) == (b.parallel() > 1), "{peak} at once");
}

#[derive(Clone, Default)]
struct Conflict {
    active: Arc<AtomicUsize>,
    /// The transactions that ran beside another.
    concurrent: Log<i64>,
    /// The ping that has lost the conflict.
    loser: Arc<OnceLock<i64>>,
    /// The length of `concurrent` when it ran again. Until then, the consumer may not know of the conflict.
    before_rerun: Arc<OnceLock<usize>>,
    clock: TxClock,
    /// Decides how many messages share a transaction.
    handler_time: Duration,
}

/// The first two transactions after the first batch meet, and one of them ends as if by a deadlock.
async fn deadlocks_once(ping: Ping, tx: &mut Tx, conflict: &Conflict) -> Outcome {
    let Conflict { active, concurrent, loser, before_rerun, clock, handler_time } = conflict;
    if loser.get() == Some(&ping.n) {
        before_rerun.get_or_init(|| concurrent.all().len());
    }
    clock.advance(*handler_time);
    let is_concurrent = active.fetch_add(1, Ordering::SeqCst) > 0;
    let id = sqlx::query_scalar("SELECT txid_current()").fetch_one(&mut **tx).await?;
    if is_concurrent {
        concurrent.add(id);
    } else if ping.n >= FIRST {
        concurrent.until(|all| !all.is_empty()).await;
    }
    active.fetch_sub(1, Ordering::SeqCst);
    if is_concurrent && loser.set(ping.n).is_ok() {
        sqlx::query("DO $$BEGIN RAISE deadlock_detected; END$$").execute(&mut **tx).await?;
    }
    Ok(())
}

/// The transaction of each handler that ran beside another after the conflict.
async fn concurrent_after_conflict(handler_time: Duration) -> Option<Vec<i64>> {
    let store = Postgres::fresh("seer").await?;
    let (log, conflict) = (log().await, Conflict { handler_time, ..Conflict::default() });
    let seer = Service::new("seer", store.clone(), log.clone()).on(with(conflict.clone(), deadlocks_once));
    let running = serve_with(conflict.clock.timing(), seer).await;
    for numbers in [0..FIRST, FIRST..400] {
        deliver(&log, numbers.clone().map(|n| ping(&format!("k{n}"), n))).await;
        store.until_count(DONE, numbers.end).await;
    }
    running.stop().await;
    let before_rerun = *conflict.before_rerun.get().expect("the loser ran again");
    Some(conflict.concurrent.all().split_off(before_rerun))
}

#[tokio::test]
async fn transactions_that_have_conflicted_take_turns() {
    let Some(concurrent) = concurrent_after_conflict(Duration::from_secs(1)).await else { return };
    // the three that may have been running, and one that began just before
    let transactions: HashSet<i64> = concurrent.into_iter().collect();
    assert!(transactions.len() <= 4, "{} transactions ran beside another", transactions.len());
}
