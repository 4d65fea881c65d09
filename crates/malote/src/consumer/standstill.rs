//! Tests: a message that takes its time is no standstill, nor are many of them, nor is waiting for the write lock.

use super::{Consumer, Engine, source::OwnedPartitions};
use crate::{
    Service,
    health::supervise::{Heartbeat, attempt_limit},
    time::clock::SystemClock,
};
use malote_core::{
    Delivery, Envelope, IdempotencyKey, Message, Outcome, ProcessId, RecordOffset, Sealer, internal::delivery::Origin,
    wire, with,
};
use malote_sqlite::{Embedded, Sqlite, Tx};
use malote_testkit::wait::wait_until;
use serde::{Deserialize, Serialize};
use std::{
    pin::pin,
    sync::{Arc, Mutex},
    time::Duration,
};
use tokio::time::Instant;
use uuid::Uuid;

#[derive(Serialize, Deserialize)]
pub(super) struct Job {
    key: String,
}
malote_core::event!(Job = "job.v1"; key = |job| job.key);

pub(super) fn job() -> Envelope {
    Sealer::new("maker", Arc::new(SystemClock)).seal(Message::of(&Job { key: "k".into() }).unwrap()).unwrap()
}

pub(super) async fn consumer(
    folder: &tempfile::TempDir,
    heartbeat: Heartbeat,
    define: impl FnOnce(Service<Sqlite>) -> Service<Sqlite>,
) -> Consumer<Sqlite> {
    let store = Sqlite::open(folder.path().join("store.db").to_str().unwrap()).await.unwrap();
    store.migrate().await.unwrap();
    let log = Embedded::builder().lease(Duration::from_secs(3600)).open(folder.path().join("log.db")).await.unwrap();
    let service = define(Service::new("worker", store, Arc::new(log)));
    Consumer::new(Engine::new(Arc::new(service.context), ProcessId(Uuid::now_v7())), Origin::Transport, heartbeat)
}

/// For each run: its time, and that of the last heartbeat before it.
type Runs = (Heartbeat, Arc<Mutex<Vec<(Instant, Option<Instant>)>>>);

async fn call(_: Job, _: IdempotencyKey, (heartbeat, runs): &Runs) -> Outcome {
    runs.lock().unwrap().push((Instant::now(), heartbeat.silent_since()));
    Ok(())
}

async fn handle(job: Job, _: &mut Tx, runs: &Runs) -> Outcome {
    call(job, IdempotencyKey(String::new()), runs).await
}

pub(super) async fn record((): (), _: &mut Tx) -> Outcome {
    Ok(())
}

/// So the limit has to cover one message only, however many there are.
async fn a_heartbeat_follows_each_message(define: impl FnOnce(Service<Sqlite>, Runs) -> Service<Sqlite>) {
    let (folder, runs): (_, Runs) = (tempfile::tempdir().unwrap(), (Heartbeat::detached(), Arc::default()));
    let consumer = consumer(&folder, runs.0.clone(), |service| define(service, runs.clone())).await;
    let log = &consumer.service.transport;
    log.ensure(&[job().topic]).await.unwrap();
    log.publisher().await.unwrap().send((0..8).map(|_| job()).collect()).await.unwrap().await;
    let all = wait_until("all have run", async || runs.1.lock().unwrap().clone(), |all| all.len() == 8);
    let all = tokio::select! { all = all => all, ended = consumer.consume() => panic!("{ended:?}") };
    assert!(all.windows(2).all(|pair| pair[1].1 >= Some(pair[0].0)), "{all:?}");
}

#[tokio::test]
async fn many_calls_of_one_key_are_none() {
    a_heartbeat_follows_each_message(|service, runs| service.effect(with(runs, call), record)).await;
}

#[tokio::test]
async fn many_handlers_of_one_fetch_are_none() {
    a_heartbeat_follows_each_message(|service, runs| service.on(with(runs, handle))).await;
}

#[tokio::test]
async fn a_turn_that_is_waited_for_is_none() {
    let (folder, heartbeat) = (tempfile::tempdir().unwrap(), Heartbeat::detached());
    let consumer = consumer(&folder, heartbeat.clone(), |service| service).await;
    let _writer = consumer.outbox.begin().await.unwrap();
    let expects_no_heartbeat_during = async |waiting: malote_core::BoxFuture<'_, ()>| {
        assert!(heartbeat.silent_since().is_some());
        let mut waiting = pin!(waiting);
        assert!(futures::poll!(&mut waiting).is_pending());
        assert_eq!(heartbeat.silent_since(), None);
    };
    expects_no_heartbeat_during(Box::pin(async { drop(consumer.begin().await) })).await;
    let place = RecordOffset { topic: job().topic, partition: 0, offset: 0, assignment: 1 };
    let (mut partitions, deliveries) = (OwnedPartitions::default(), [Delivery { place, record: wire::encode(&job()) }]);
    let claim = async { _ = consumer.claim_partitions(&mut partitions, &deliveries).await };
    expects_no_heartbeat_during(Box::pin(claim)).await;
}

#[test]
fn a_call_of_the_whole_deadline_is_none() {
    assert_eq!(attempt_limit(Duration::from_secs(6), Duration::from_secs(1)), Duration::from_secs(13));
    assert_eq!(attempt_limit(Duration::MAX, Duration::from_secs(1)), Duration::MAX);
}
