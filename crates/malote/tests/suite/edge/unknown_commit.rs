//! A database that goes silent, and one that is lost in the middle of a COMMIT.

use super::{
    fixture::{Bank, Bench, Front, HELD, LONG, PAY, Setup},
    proxy::{Break, Proxied, Proxy},
};
use crate::common::{Fixture, TestStore, wait_for};
use malote::{edge::Limits, postgres::Postgres};
use std::time::Duration;

const SHORT: Duration = Duration::from_millis(300);
/// A client that waits so long waits for ever.
const PATIENCE: Duration = Duration::from_secs(20);

/// A bench that reaches PostgreSQL through a proxy, and the same store reached directly.
async fn start(setup: Setup) -> Option<(Bench<Postgres>, Postgres, Proxy)> {
    let Proxied { direct, proxied, proxy } = Proxied::create().await?;
    direct.execute(<Postgres as Bank>::TABLE).await;
    Some((Bench::over(proxied, Front::Alone, setup).await?, direct, proxy))
}

async fn broken(when: Break) -> Option<(Bench<Postgres>, Postgres)> {
    let (bench, direct, proxy) = start(Setup::default()).await?;
    let once = std::sync::Once::new();
    *bench.state.before_commit.lock().unwrap() = Some(Box::new(move || once.call_once(|| proxy.breaks(when))));
    Some((bench, direct))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_commit_whose_answer_is_lost_is_looked_up() {
    let Some((bench, direct)) = broken(Break::BehindCommit).await else { return };
    let first = bench.pay("k", PAY).await;
    assert_eq!((first.status, first.replayed), (202, false), "{first:?}");
    assert_eq!(bench.pay("k", PAY).await, first.again());
    assert_eq!(direct.payments("k").await, 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_commit_that_never_arrived_leaves_the_key_free() {
    let Some((bench, direct)) = broken(Break::BeforeCommit).await else { return };
    bench.pay("k", PAY).await.problem(503, "same key");
    assert_eq!(direct.payments("k").await, 0);
    let second = bench.pay("k", PAY).await;
    assert_eq!((second.status, second.replayed), (202, false), "{second:?}");
    assert_eq!(direct.payments("k").await, 1);
    direct.until_no_transaction_is_open().await;
}

/// The handler's time is over while its commit waits for a lock: the commit decides.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_commit_that_has_begun_is_waited_for() {
    let limits = Limits { work_time: SHORT, ..Limits::default() };
    let Some(bench) = Bench::<Postgres>::start(Front::Alone, Setup { limits, ..Setup::default() }).await else {
        return;
    };
    let reply = bench.spawn_payment("k", HELD);
    bench.state.until_waiting(1).await;
    let mut lock = bench.store.pool().begin().await.unwrap();
    sqlx::query("select from malote.idempotency for update").execute(&mut *lock).await.unwrap();
    bench.state.gate.add_permits(1);
    let mut over = bench.state.over.subscribe();
    tokio::time::timeout(LONG, over.wait_for(|over| *over == 1)).await.expect("the handler goes on").unwrap();
    lock.rollback().await.unwrap();
    let reply = reply.await.unwrap();
    assert_eq!((reply.status, reply.replayed), (202, false), "{reply:?}");
    assert_eq!(bench.store.payments("k").await, 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_database_that_does_not_answer_holds_no_client() {
    let limits = Limits { work_time: SHORT, lease: 3 * SHORT, ..Limits::default() };
    let Some((bench, direct, proxy)) = start(Setup { limits, ..Setup::default() }).await else { return };
    assert_eq!(bench.pay("before", PAY).await.status, 202);
    proxy.stalled.send_replace(true);
    let unanswered = tokio::time::timeout(PATIENCE, bench.pay("k", PAY)).await.expect("it hangs with the database");
    unanswered.problem(503, "a little later");
    proxy.stalled.send_replace(false);
    // what was on its way may have claimed the key after all; then its lease frees it
    wait_for(|| bench.pay("k", PAY), |reply| reply.status == 202).await;
    assert_eq!(direct.payments("k").await, 1);
}
