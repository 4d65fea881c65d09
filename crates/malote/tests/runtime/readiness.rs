//! Readiness means that work makes progress, not only that the process is alive.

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
async fn what_a_killed_process_said_of_its_backlog_is_forgotten<S: TestStore>(store: S) {
    store.keep_backlog("idle", 1, Duration::from_secs(60)).await.unwrap();
    let idle = Service::new("idle", store.clone(), log().await).on(with(Log::default(), hear::<S::Tx>));
    let running = serve(idle).await;
    wait_for(|| async { store.backlogs().await.unwrap() }, Vec::is_empty).await;
    running.stop().await;
}

async fn rows_that_nobody_publishes_turn_readiness_red<S: TestStore>(store: S) {
    let log = log().await;
    let retention = Retention { lag: Duration::from_millis(100), ..Retention::default() };
    let service = |relay: bool| {
        let service = Service::new("asker", store.clone(), log.clone()).emits::<Ping>().retention(retention);
        if relay { service } else { service.without_relay() }
    };
    let running = serve(service(false)).await;
    ask(&store, [ping("k", 1)]).await;
    running.until_failing("asker outbox", "1 rows are not published").await;
    running.until_failing("asker outbox", "ping.v1").await;
    assert!(!running.health.is_ready());
    // a relay anywhere mends it
    let with_relay = serve(service(true)).await;
    eventually("it is ready again", || running.health.is_ready()).await;
    with_relay.stop().await;
    running.stop().await;
}

async fn what_nobody_handles_turns_readiness_red<S: TestStore>(a: S, b: S) {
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
    let running = start(Runtime::new().with(asker).with(worker)).await;
    ask(&a, (0..20).map(|n| ping(&format!("k{n}"), n))).await;
    running.until_failing("worker backlog", "of ping.v1, the first (offset 0)").await;
    assert_eq!(running.health.parts()["worker consumer"], State::Working, "it handles what it gets");
    assert!(!running.health.is_ready() && done.all().len() < 20);
    let backlogs = b.backlogs().await.unwrap();
    assert!(matches!(&backlogs[..], [waits] if waits.consumer == "worker" && waits.messages > 0), "{backlogs:?}");
    idle.close().await;
    done.until(|all| all.len() == 20).await;
    eventually("it is ready again", || running.health.is_ready()).await;
    running.stop().await;
}

/// Each message has its time, and all together take far longer than anything may stand still.
async fn a_batch_that_takes_long_turns_nothing_red<S: TestStore>(b: S) {
    let (log, done) = (log().await, Log::default());
    let worker = Service::new("worker", b, log.clone())
        .on(with(done.clone(), take_time::<S::Tx>))
        .retry(Policy::default().deadline(Duration::from_millis(500)))
        .retention(Retention { lag: Duration::from_millis(500), ..Retention::default() });
    // all lie there when it begins
    deliver(&log, (0..120).map(|n| ping("k", n))).await;
    let running = serve(worker).await;
    done.until(|all| {
        assert!(running.health.is_ready(), "{:?} after {}", running.health.parts(), all.len());
        all.len() == 120
    })
    .await;
    running.stop().await;
}

async fn take_time<T: Transaction>(ping: Ping, _: &mut T, log: &Log<Ping>) -> Outcome {
    tokio::time::sleep(Duration::from_millis(50)).await; // what is tested: each takes a while
    log.add(ping);
    Ok(())
}

/// It does not say what is unread for longer than anything may stand still, and what it was when it does.
async fn while_the_broker_is_away_nothing_stands_still<S: TestStore>(store: S) {
    const AWAY: Duration = Duration::from_secs(6);
    let (polls, since) = (Log::default(), Instant::now());
    let noted = polls.clone();
    let away = Faulty::none(log().await).telling(move |_, _, topics| {
        let before = noted.all();
        let answer = match since.elapsed() < AWAY && !before.is_empty() {
            true => Err(TransportError::transient("asking", "the broker is away")),
            // it is handled soon after
            false if before.iter().filter(|answered| **answered).count() > 1 => Ok(Some(Vec::new())),
            false => {
                let unread = PartitionLag { topic: topics[0].clone(), partition: 0, offset: 7, records: 1 };
                Ok(Some(vec![PartitionBacklog { unread, age: None }]))
            }
        };
        noted.add(answer.is_ok());
        Box::pin(std::future::ready(answer))
    });
    let worker = Service::new("worker", store, Arc::new(away))
        .on(with(Log::default(), take_time::<S::Tx>))
        .retry(Policy::default().deadline(Duration::from_millis(500)))
        .retention(Retention { lag: Duration::from_secs(3), ..Retention::default() });
    let running = serve(worker).await;
    polls
        .until(|polls| {
            assert!(running.health.is_ready(), "{:?}", running.health.parts());
            polls.iter().filter(|answered| **answered).count() > 2
        })
        .await;
    running.stop().await;
}

async fn call(ping: Ping, _: malote::IdempotencyKey) -> Outcome<Ping> {
    tokio::time::sleep(Duration::from_millis(50)).await; // what is tested: each takes a while
    Ok(ping)
}

/// A few at a time are called, and the first of a partition may have to wait for many of others.
async fn calls_that_queue_turn_nothing_red<S: TestStore>(a: S, b: S) {
    let (log, done) = (log().await, Log::default());
    let worker = Service::new("worker", b, log.clone())
        .effect(call, with(done.clone(), note::<S::Tx>))
        .retry(Policy::default().deadline(Duration::from_millis(500)))
        .retention(Retention { lag: Duration::from_millis(500), ..Retention::default() });
    let running = start(Runtime::new().with(Service::new("asker", a.clone(), log).emits::<Ping>()).with(worker)).await;
    ask(&a, (0..2400).map(|n| ping(&format!("k{n}"), n))).await;
    let all_done = |all: &[Ping]| {
        assert!(running.health.is_ready(), "{:?} after {}", running.health.parts(), all.len());
        all.len() == 2400
    };
    done.within(Duration::from_secs(60), all_done).await;
    running.stop().await;
}

#[tokio::test]
async fn two_services_of_one_name_do_not_start() {
    let log = log().await;
    let twin = async || Service::new("twin", malote::sqlite::Sqlite::fresh("twin").await.unwrap(), log.clone());
    let runtime = Runtime::new().with(twin().await).with(twin().await);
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
