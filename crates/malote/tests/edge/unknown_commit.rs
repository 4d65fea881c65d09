//! A database that goes silent, and one that is lost in the middle of a COMMIT.

use super::fixture::{Bank, EdgeFixture, HASTY, HELD, PAY, Reply, SHORT, Setup};
use crate::common::proxy::{Break, Proxied, Proxy};
use crate::common::{Fixture, TestStore, signal, wait_until};
use malote::{
    edge::{Idempotency, Limits},
    postgres::Postgres,
};

type Finish = fn(Idempotency<Postgres>) -> Idempotency<Postgres>;
/// With a separate claim, and without.
const LAYERS: [Finish; 2] = [|layer| layer, Idempotency::single_commit];

/// A bank that reaches PostgreSQL through a proxy, and the same store reached directly.
async fn start(setup: Setup, finish: Finish) -> Option<(EdgeFixture<Postgres>, Postgres, Proxy)> {
    let Proxied { direct, proxied, proxy } = Proxied::create().await?;
    direct.execute(<Postgres as Bank>::TABLE).await;
    Some((EdgeFixture::over(proxied, setup, finish).await, direct, proxy))
}

async fn broken(when: Break, finish: Finish) -> Option<(EdgeFixture<Postgres>, Postgres)> {
    let (fixture, direct, proxy) = start(Setup::default(), finish).await?;
    let once = std::sync::Once::new();
    *fixture.state.before_commit.lock().unwrap() = Some(Box::new(move || once.call_once(|| proxy.breaks(when))));
    Some((fixture, direct))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_commit_whose_answer_is_lost_is_looked_up() {
    for layer in LAYERS {
        let Some((fixture, direct)) = broken(Break::BehindCommit, layer).await else { return };
        let first = fixture.pay("k", PAY).await;
        assert_eq!((first.status, first.replayed), (202, false), "{first:?}");
        assert_eq!(fixture.pay("k", PAY).await, first.again());
        assert_eq!(direct.payments("k").await, 1);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_commit_that_never_arrived_leaves_the_key_free() {
    for layer in LAYERS {
        let Some((fixture, direct)) = broken(Break::BeforeCommit, layer).await else { return };
        fixture.pay("k", PAY).await.problem(503, "same key");
        assert_eq!(direct.payments("k").await, 0);
        let second = fixture.pay("k", PAY).await;
        assert_eq!((second.status, second.replayed), (202, false), "{second:?}");
        assert_eq!(direct.payments("k").await, 1);
        direct.until_no_transaction_is_open().await;
    }
}

/// Otherwise a few such commits would keep all connections that requests may use.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_commit_that_hangs_releases_its_connection() {
    for layer in LAYERS {
        let setup = Setup::default();
        let Some((fixture, direct, proxy)) = start(setup.clone(), layer).await else { return };
        let limits = Limits { work_time: SHORT, lease: 3 * SHORT, ..setup.limits };
        let hasty = EdgeFixture::over(fixture.store.clone(), Setup { limits, ..setup }, layer).await;
        let (abandoned, once) = (proxy.abandoned.subscribe(), std::sync::Once::new());
        *hasty.state.before_commit.lock().unwrap() =
            Some(Box::new(move || once.call_once(|| proxy.breaks(Break::Hang))));
        // on a slow machine, a request can time out before its commit
        let repeat = async || (hasty.pay("k", PAY).await, *abandoned.borrow()).1;
        wait_until("the commit is abandoned", repeat, |is_abandoned| *is_abandoned).await;
        wait_until("the request succeeds", async || fixture.pay("k", PAY).await.status, |status| *status == 202).await;
        assert_eq!(direct.payments("k").await, 1);
    }
}

/// The handler's time is over while its commit waits for a lock: the commit decides.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_commit_that_has_begun_is_waited_for() {
    let Some(fixture) = EdgeFixture::<Postgres>::create().await else { return };
    let reply = tokio::spawn(Reply::of(fixture.request(HASTY).header("idempotency-key", "k").body(HELD)));
    fixture.state.until_waiting(1).await;
    let mut lock = fixture.store.pool().begin().await.unwrap();
    sqlx::query("select from malote.idempotency for update").execute(&mut *lock).await.unwrap();
    fixture.state.gate.add_permits(1);
    let mut over = fixture.state.over.subscribe();
    signal("the handler is stopped", over.wait_for(|over| *over == 1)).await.unwrap();
    lock.rollback().await.unwrap();
    let reply = reply.await.unwrap();
    assert_eq!((reply.status, reply.replayed), (202, false), "{reply:?}");
    assert_eq!(fixture.store.payments("k").await, 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_database_that_does_not_answer_holds_no_client() {
    let setup = Setup::default();
    let Some((fixture, direct, proxy)) = start(setup.clone(), |layer| layer).await else { return };
    let limits = Limits { work_time: SHORT, lease: 3 * SHORT, ..setup.limits };
    let hasty = EdgeFixture::over(fixture.store.clone(), Setup { limits, ..setup }, |layer| layer).await;
    assert_eq!(fixture.pay("before", PAY).await.status, 202);
    proxy.stalled.send_replace(true);
    hasty.pay("k", PAY).await.problem(503, "a little later");
    proxy.stalled.send_replace(false);
    // what was on its way may have claimed the key after all; then its lease frees it
    wait_until("the key is free", async || fixture.pay("k", PAY).await.status, |status| *status == 202).await;
    assert_eq!(direct.payments("k").await, 1);
}
