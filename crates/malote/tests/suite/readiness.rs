//! Ready means that something advances, not that something lives.

use crate::common::*;
use malote::{Event, Outcome, Retention, Runtime, RuntimeError, Service, State, Transaction, retry::Policy, with};
use malote_core::{Class, PartitionBacklog, PartitionLag, TransportError, chain};
use malote_testkit::faults::Faulty;
use std::{
    sync::Arc,
    time::{Duration, Instant},
};

on_each_store!(
    rows_that_nobody_publishes_turn_readiness_red,
    what_nobody_handles_turns_readiness_red,
    a_batch_that_takes_long_turns_nothing_red,
    calls_that_queue_turn_nothing_red,
    while_the_broker_is_away_nothing_stands_still,
    what_a_killed_process_said_of_its_backlog_is_forgotten
);

/// Nothing waits any more, and whoever handled it was no process that looked before.
async fn what_a_killed_process_said_of_its_backlog_is_forgotten<S: TestStore>() {
    let Some(store) = S::fresh("idle").await else { return };
    store.keep_backlog("idle", 1, Duration::from_secs(60)).await.unwrap();
    let idle = Service::new("idle", store.clone(), log().await).on(with(Log::default(), hear::<S::Tx>));
    let running = start(Runtime::new().with(idle)).await;
    let end = Instant::now() + LONG;
    while !store.backlogs().await.unwrap().is_empty() {
        assert!(Instant::now() < end, "one message waits for ever");
        tokio::time::sleep(Duration::from_millis(10)).await; // between two looks
    }
    running.stop().await;
}

async fn rows_that_nobody_publishes_turn_readiness_red<S: TestStore>() {
    let Some(store) = S::fresh("asker").await else { return };
    let log = log().await;
    let retention = Retention { lag: Duration::from_millis(100), ..Retention::default() };
    let service = |relay: bool| {
        let service = Service::new("asker", store.clone(), log.clone()).emits::<Ping>().retention(retention);
        if relay { service } else { service.without_relay() }
    };
    let lonely = Runtime::new().with(service(false));
    let health = lonely.health();
    let running = start(lonely).await;
    ask(&store, [ping("k", 1)]).await;
    eventually("it is said that nothing is published", || {
        let parts = health.parts();
        matches!(parts.get("asker outbox"), Some(State::Failing(why)) if why.contains("1 rows are not published") && why.contains("ping.v1"))
    })
    .await;
    assert!(!health.is_ready());
    // a relay anywhere mends it
    let beside = start(Runtime::new().with(service(true))).await;
    eventually("it is ready again", || health.is_ready()).await;
    beside.stop().await;
    running.stop().await;
}

async fn what_nobody_handles_turns_readiness_red<S: TestStore>() {
    let (Some(a), Some(b)) = (S::fresh("asker").await, S::fresh("worker").await) else { return };
    let (log, done) = (log().await, Log::default());
    let retention = Retention { lag: Duration::from_millis(100), ..Retention::default() };
    // a member that lives, has its share of the partitions, and reads nothing
    log.ensure(&[Ping::topic().into()]).await.unwrap();
    let idle = log.subscribe("worker", &[Ping::topic().into()]).await.unwrap();
    let asker = Service::new("asker", a.clone(), log.clone()).emits::<Ping>();
    let worker = Service::new("worker", b.clone(), log.clone())
        .on(with(done.clone(), answer::<S::Tx>))
        .terminal::<Pong>()
        .retry(Policy::default().deadline(Duration::from_millis(100)))
        .retention(retention);
    let runtime = Runtime::new().with(asker).with(worker);
    let health = runtime.health();
    let running = start(runtime).await;
    ask(&a, (0..20).map(|n| ping(&format!("k{n}"), n))).await;
    eventually("it is said that something stands still", || {
        let parts = health.parts();
        matches!(parts.get("worker backlog"), Some(State::Failing(why)) if why.contains("of ping.v1, the first (offset 0)"))
    })
    .await;
    assert_eq!(health.parts()["worker consumer"], State::Working, "it handles what it gets");
    assert!(!health.is_ready() && done.all().len() < 20);
    let backlogs = b.backlogs().await.unwrap();
    assert!(matches!(&backlogs[..], [waits] if waits.consumer == "worker" && waits.messages > 0), "{backlogs:?}");
    idle.close().await;
    done.until(|all| all.len() == 20).await;
    eventually("it is ready again", || health.is_ready()).await;
    running.stop().await;
}

/// Each message has its time, and all together take far longer than anything may stand still.
async fn a_batch_that_takes_long_turns_nothing_red<S: TestStore>() {
    let (Some(a), Some(b)) = (S::fresh("asker").await, S::fresh("worker").await) else { return };
    let (log, done) = (log().await, Log::default());
    let worker = Service::new("worker", b, log.clone())
        .on(with(done.clone(), take_time::<S::Tx>))
        .retry(Policy::default().deadline(Duration::from_millis(500)))
        .retention(Retention { lag: Duration::from_millis(500), ..Retention::default() });
    // all lie there when it begins
    let asker = start(Runtime::new().with(Service::new("asker", a.clone(), log.clone()).emits::<Ping>())).await;
    ask(&a, (0..120).map(|n| ping("k", n))).await;
    let topics = [Ping::topic().to_owned()];
    let mut all = log.subscribe("other", &topics).await.unwrap();
    let mut came = 0;
    while came < 120 {
        came += all.next(120).await.unwrap().len();
    }
    all.close().await;
    let runtime = Runtime::new().with(worker);
    let health = runtime.health();
    let running = start(runtime).await;
    done.until(|all| {
        assert!(health.is_ready(), "{:?} after {}", health.parts(), all.len());
        all.len() == 120
    })
    .await;
    running.stop().await;
    asker.stop().await;
}

async fn take_time<T: Transaction>(ping: Ping, _: &mut T, log: &Log<Ping>) -> Outcome {
    tokio::time::sleep(Duration::from_millis(50)).await; // what is tested: each takes a while
    log.add(ping);
    Ok(())
}

/// It does not say what is unread for longer than anything may stand still, and what it was when it does.
async fn while_the_broker_is_away_nothing_stands_still<S: TestStore>() {
    const AWAY: Duration = Duration::from_secs(6);
    let Some(store) = S::fresh("worker").await else { return };
    let (looks, since) = (Log::default(), Instant::now());
    let told = looks.clone();
    let away = Faulty::none(log().await).telling(move |_, _, topics| {
        let before = told.all();
        let answer = match since.elapsed() < AWAY && !before.is_empty() {
            true => Err(TransportError::transient("asking", "the broker is away")),
            // it is handled soon after
            false if before.iter().filter(|told| **told).count() > 1 => Ok(Some(Vec::new())),
            false => {
                let unread = PartitionLag { topic: topics[0].clone(), partition: 0, offset: 7, records: 1 };
                Ok(Some(vec![PartitionBacklog { unread, age: None }]))
            }
        };
        told.add(answer.is_ok());
        Box::pin(std::future::ready(answer))
    });
    let worker = Service::new("worker", store, Arc::new(away))
        .on(with(Log::default(), take_time::<S::Tx>))
        .retry(Policy::default().deadline(Duration::from_millis(500)))
        .retention(Retention { lag: Duration::from_secs(3), ..Retention::default() });
    let runtime = Runtime::new().with(worker);
    let health = runtime.health();
    let running = start(runtime).await;
    looks
        .until(|looks| {
            assert!(health.is_ready(), "{:?}", health.parts());
            looks.iter().filter(|told| **told).count() > 2
        })
        .await;
    running.stop().await;
}

async fn call(ping: Ping, _: malote::IdempotencyKey) -> Outcome<Ping> {
    tokio::time::sleep(Duration::from_millis(50)).await; // what is tested: each takes a while
    Ok(ping)
}

/// A few at a time are called, and the first of a partition may have to wait for many of others.
async fn calls_that_queue_turn_nothing_red<S: TestStore>() {
    let (Some(a), Some(b)) = (S::fresh("asker").await, S::fresh("worker").await) else { return };
    let (log, done) = (log().await, Log::default());
    let worker = Service::new("worker", b, log.clone())
        .effect(call, with(done.clone(), note::<S::Tx>))
        .retry(Policy::default().deadline(Duration::from_millis(500)))
        .retention(Retention { lag: Duration::from_millis(500), ..Retention::default() });
    let runtime = Runtime::new().with(Service::new("asker", a.clone(), log).emits::<Ping>()).with(worker);
    let health = runtime.health();
    let running = start(runtime).await;
    ask(&a, (0..2400).map(|n| ping(&format!("k{n}"), n))).await;
    let all_done = |all: &[Ping]| {
        assert!(health.is_ready(), "{:?} after {}", health.parts(), all.len());
        all.len() == 2400
    };
    done.within(Duration::from_secs(60), all_done).await;
    running.stop().await;
}

#[tokio::test]
async fn two_services_of_one_name_do_not_start() {
    let log = log().await;
    let mut runtime = Runtime::new();
    for place in ["a", "b"] {
        runtime = runtime.with(Service::new(
            "twin",
            <malote::sqlite::Sqlite as TestStore>::fresh(place).await.unwrap(),
            log.clone(),
        ));
    }
    let refused = runtime.run_until(std::future::pending::<()>()).await.expect_err("each would get half of the events");
    assert!(matches!(refused, RuntimeError::Definition(_)));
    assert!(format!("{refused:?}").contains("two services are named twin"), "{refused:?}");
}

/// It says why, instead of being refused each write for ever.
#[tokio::test]
async fn a_service_does_not_run_on_a_standby() {
    let Some(primary) = malote_testkit::servers::Postgres::start_or_skip() else { return };
    primary.create_database("store").unwrap();
    let copy = malote_testkit::servers::Postgres::builder().standby_of(&primary).unwrap();
    let store = malote::postgres::Postgres::connect(&copy.url("store")).await.unwrap();
    let refused = store.migrate().await.unwrap_err();
    assert!(refused.class == Class::Final && chain(&refused).contains("standby"), "{refused:?}");
    let service = Service::new("copied", store, log().await);
    let running = Runtime::new().with(service).run_until(std::future::pending::<()>());
    let refused = tokio::time::timeout(LONG, running).await.expect("it ends").expect_err("nothing can be written");
    assert!(refused.to_string().contains("standby"), "{refused:?}");
}
