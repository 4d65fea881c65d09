//! Readiness means that work makes progress, not only that the process is alive.

use crate::common::*;
use malote::{
    Event, Health, Outbox, Outcome, Retention, Runtime, RuntimeError, Service, State, Timing, Transaction,
    postgres::Postgres, retry::Policy, sqlite::Sqlite, with,
};
use malote_core::{PartitionBacklog, PartitionLag, RetentionStore as _, TransportError};
use malote_testkit::faults::Faulty;
use std::{
    collections::BTreeSet,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::Semaphore;

on_each_store!(
    rows_that_nobody_publishes_turn_readiness_red,
    what_nobody_handles_turns_readiness_red,
    a_batch_that_takes_long_turns_nothing_red,
    calls_that_queue_turn_nothing_red,
    while_the_broker_is_away_nothing_stands_still,
    what_a_killed_process_said_of_its_backlog_is_forgotten
);

/// How long the first unread record of an [`impatient`] service may stay first.
const LIMIT: Duration = Duration::from_millis(300);
/// Checks the backlog at least four times within [`LIMIT`].
const OFTEN: Timing = Timing { backlog_poll: Duration::from_millis(50), ..Timing::QUICK };

/// The limit is the lag plus two deadlines.
fn impatient<S: TestStore>(service: Service<S>) -> Service<S> {
    service.retry(Policy::default().deadline(LIMIT / 3)).retention(Retention { lag: LIMIT / 3, ..Retention::default() })
}

/// Nothing waits any more, and whoever handled it was no process that looked before.
async fn what_a_killed_process_said_of_its_backlog_is_forgotten<S: TestStore>(store: S) {
    store.keep_backlog("idle", 1, Duration::from_secs(60)).await.unwrap();
    let idle = Service::new("idle", store.clone(), log().await).on(with(Log::default(), hear::<S::Tx>));
    let running = serve(idle).await;
    until_no_backlog(&store).await;
    running.stop().await;
}

async fn until_no_backlog<S: TestStore>(store: &S) {
    wait_until("no backlog is stored", async || store.backlogs().await.unwrap().len(), |count| *count == 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stale_backlog_is_forgotten_though_the_first_write_times_out() {
    let (store, checks) = (Sqlite::fresh("idle").await.unwrap(), Log::default());
    store.keep_backlog("idle", 1, Duration::from_secs(60)).await.unwrap();
    // as after an earlier run: the first start of all needs the write lock
    malote_core::internal::identity::Identities::identity(&store, "idle").await.unwrap();
    let noted = checks.clone();
    let log = Faulty::none(log().await).telling(move |_, _, _| {
        noted.add(());
        Box::pin(std::future::ready(Ok(Some(Vec::new()))))
    });
    let write_lock = Outbox::new("somebody", store.clone()).begin().await.unwrap();
    let idle = Service::new("idle", store.clone(), Arc::new(log)).on(with(Log::default(), hear));
    let running = Running::spawn_with(OFTEN, Runtime::new().with(idle));
    checks.until(|checks| checks.len() > 1).await;
    write_lock.rollback().await.unwrap();
    until_no_backlog(&store).await;
    running.stop().await;
}

async fn rows_that_nobody_publishes_turn_readiness_red<S: TestStore>(store: S) {
    let log = log().await;
    let service = |relay: bool| {
        let service = Service::new("asker", store.clone(), log.clone()).emits::<Ping>();
        if relay { service } else { service.without_relay() }
    };
    let running = serve(service(false)).await;
    ask(&store, [ping("k", 1)]).await;
    store.advance_clock(Retention::default().lag).await;
    running.until_failing("asker outbox", "1 rows are not published").await;
    running.until_failing("asker outbox", "ping.v1").await;
    assert!(!running.health.is_ready());
    // a relay anywhere mends it
    let with_relay = serve(service(true)).await;
    running.until_ready().await;
    with_relay.stop().await;
    running.stop().await;
}

async fn what_nobody_handles_turns_readiness_red<S: TestStore>(a: S, b: S) {
    let (log, done) = (log().await, Log::default());
    // a member that lives, has its share of the partitions, and reads nothing
    log.ensure(&[Ping::topic().into()]).await.unwrap();
    let idle = log.subscribe("worker", &[Ping::topic().into()]).await.unwrap();
    let asker = Service::new("asker", a.clone(), log.clone()).emits::<Ping>();
    let worker = impatient(Service::new("worker", b.clone(), log.clone()).on(with(done.clone(), note::<S::Tx>)));
    let running = start_with(OFTEN, Runtime::new().with(asker).with(worker)).await;
    ask(&a, (0..20).map(|n| ping(&format!("k{n}"), n))).await;
    running.until_failing("worker backlog", "of ping.v1; the first (offset 0)").await;
    let consumer = async || running.health.parts().remove("worker consumer");
    wait_until("it handles what it gets", consumer, |state| *state == Some(State::Working)).await;
    // an attempt that misses the short deadline is repeated
    let handled = |all: &[Ping]| all.iter().map(|ping| ping.n).collect::<BTreeSet<_>>().len();
    assert!(!running.health.is_ready() && handled(&done.all()) < 20);
    let is_stored = async || matches!(&b.backlogs().await.unwrap()[..], [waits] if waits.consumer == "worker" && waits.messages > 0);
    wait_until("operators see the backlog", is_stored, |is_stored| *is_stored).await;
    idle.close().await;
    done.until(|all| handled(all) == 20).await;
    running.until_ready().await;
    running.stop().await;
}

/// Runs a service for which `script` reports the backlog, until the script ends with `None`. The script gets the number
/// of the check and the time since the first. Fails if any check finds a stall.
async fn never_stalls<S: TestStore>(
    store: S,
    handlers: impl FnOnce(Service<S>) -> Service<S>,
    script: impl Fn(i64, Duration) -> Option<Result<PartitionLag, TransportError>> + Send + Sync + 'static,
) {
    let (health, checks, began) = (Health::default(), Log::default(), std::sync::OnceLock::new());
    let (observed, noted) = (health.clone(), checks.clone());
    let log = Faulty::none(log().await).telling(move |_, _, _| {
        let answer = script(noted.all().len() as i64, began.get_or_init(Instant::now).elapsed());
        // the verdict of the check before this one
        noted.add((observed.parts().remove("worker backlog"), answer.is_none()));
        let backlog =
            |unread: Option<_>| Some(Vec::from_iter(unread.map(|unread| PartitionBacklog { unread, age: None })));
        Box::pin(std::future::ready(answer.transpose().map(backlog)))
    });
    let worker = impatient(handlers(Service::new("worker", store, Arc::new(log))));
    let running = Running::spawn_with(OFTEN, Runtime::new().with_health(health).with(worker));
    let checks = checks.until(|checks| checks.iter().any(|(_, is_last)| *is_last)).await;
    running.stop().await;
    assert!(checks.iter().all(|(state, _)| *state == Some(State::Working)), "{checks:?}");
}

fn unread(offset: i64, records: u64) -> PartitionLag {
    PartitionLag { topic: Ping::topic().into(), partition: 0, offset, records }
}

/// So many checks take longer than [`LIMIT`].
const CHECKS: i64 = 14;

/// Its first records are acknowledged while it runs, and a backlog that moves has not stalled.
async fn a_batch_that_takes_long_turns_nothing_red<S: TestStore>(b: S) {
    async fn hold_the_last<T: Transaction>(ping: Ping, _: &mut T, gate: &Arc<Semaphore>) -> Outcome {
        if ping.n == 0 {
            gate.acquire().await?.forget();
        }
        Ok(())
    }
    let (log, gate) = (log().await, Arc::new(Semaphore::new(0)));
    let worker = Service::new("worker", b.clone(), log.clone()).on(with(gate.clone(), hold_the_last::<S::Tx>));
    // SQLite saves offsets only between transactions: there the last record lies beyond two batches
    let count = if b.parallel() > 1 { 120 } else { 1200 };
    // all lie there when it begins
    deliver(&log, (0..count).rev().map(|n| ping("k", n))).await;
    let running = Running::spawn(Runtime::new().with(worker.retry(Policy::default().deadline(HOUR))));
    let topics = [Ping::topic().to_owned()];
    let first = async || log.unread("worker", &topics).await.unwrap().unwrap().first().map(|first| first.offset);
    wait_until("the first records are acknowledged", first, |offset| *offset > Some(0)).await;
    gate.add_permits(1);
    running.stop().await;

    let handlers = |service: Service<S>| service.on(with(Log::default(), note::<S::Tx>));
    never_stalls(b, handlers, |check, _| (check < CHECKS).then(|| Ok(unread(check, 100)))).await;
}

/// It reports a record, then nothing for longer than the limit, then the same record.
async fn while_the_broker_is_away_nothing_stands_still<S: TestStore>(store: S) {
    let reports = std::sync::atomic::AtomicUsize::new(0);
    let script = move |check, since| match check > 0 && since < 2 * LIMIT {
        true => Some(Err(TransportError::transient("asking", "the broker is away"))),
        false => (reports.fetch_add(1, std::sync::atomic::Ordering::SeqCst) < 2).then(|| Ok(unread(7, 1))),
    };
    never_stalls(store, |service| service.on(with(Log::default(), note::<S::Tx>)), script).await;
}

/// A few at a time are called, and the first of a partition may have to wait for many of others.
async fn calls_that_queue_turn_nothing_red<S: TestStore>(store: S) {
    let handlers = |service: Service<S>| service.effect(call, with(Log::default(), note::<S::Tx>));
    never_stalls(store, handlers, |check, _| (check < CHECKS).then(|| Ok(unread(7, 2400)))).await;
}

async fn call(ping: Ping, _: malote::IdempotencyKey) -> Outcome<Ping> {
    tokio::time::sleep(Duration::from_millis(50)).await; // what is tested: each takes a while
    Ok(ping)
}

/// The same with real calls. It needs a machine that keeps their deadline.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "make soak"]
async fn soak_calls_that_queue_turn_nothing_red() {
    Test::run(many_calls_queue::<Sqlite>).await;
    Test::run(many_calls_queue::<Postgres>).await;
}

async fn many_calls_queue<S: TestStore>(a: S, b: S) {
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
    done.until(all_done).await;
    running.stop().await;
}

#[tokio::test]
async fn two_services_of_one_name_do_not_start() {
    let log = log().await;
    let twin = async || Service::new("twin", Sqlite::fresh("twin").await.unwrap(), log.clone());
    let runtime = Runtime::new().with(twin().await).with(twin().await);
    let refused =
        runtime.run_until(std::future::pending::<()>()).await.expect_err("each receive only part of the events");
    assert!(matches!(refused, RuntimeError::Definition(_)));
    assert!(format!("{refused:?}").contains("two services are named twin"), "{refused:?}");
}
