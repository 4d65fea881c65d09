//! Batches stay full when other writers keep the store busy.

use crate::common::*;
use malote::{
    Failure, Outbox, Outcome, Service, Transport,
    inspect::{Filter, Inspect},
    retry::Policy,
    sqlite::{Sqlite, Tx},
    with,
};
use malote_testkit::conformance::messages::act;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering::SeqCst},
    },
    time::Duration,
};

const DONE: &str = "SELECT count(*) FROM malote.inbox WHERE state = 'done'";

/// Messages of as many keys.
const ALL: i64 = 24;

/// What the handler shares with the test: how many were committed before each message, and whether it works.
#[derive(Clone)]
struct Work {
    store: Sqlite,
    before: Log<i64>,
    works: Arc<AtomicBool>,
    clock: TxClock,
}

/// Notes how many were committed before: of one transaction all say the same.
async fn counts(_: Ping, _: &mut Tx, work: &Work) -> Outcome {
    if !work.works.load(SeqCst) {
        return Err(Failure::retry("not yet"));
    }
    work.before.add(work.store.count(DONE).await);
    Ok(())
}

impl Work {
    async fn start(works: bool) -> (Self, Running, Arc<dyn Transport>) {
        let (store, log) = (Sqlite::fresh("worker").await.unwrap(), log_with_partitions(1).await);
        let (before, clock) = Default::default();
        let work = Self { store: store.clone(), before, works: Arc::new(AtomicBool::new(works)), clock };
        let worker =
            Service::new("worker", store, log.clone()).on(with(work.clone(), counts)).without_circuit_breaker();
        let running = serve_with(work.clock.timing(), worker.retry(Policy::default().backoff(HOUR, HOUR))).await;
        (work, running, log)
    }

    /// Another writer takes every second turn until the first handler runs, and each of its turns takes an hour. No
    /// other time passes. Returns how many messages shared each transaction.
    async fn batches(&self, begin: impl Future) -> Vec<usize> {
        let client = Outbox::new("client", self.store.clone());
        let mut tx = client.begin().await.unwrap();
        let busy = async {
            while self.before.all().is_empty() {
                // lets the service queue for the lock; if it is late, it waits behind the next turn
                tokio::time::sleep(Duration::from_millis(20)).await;
                self.clock.advance(HOUR);
                drop(tx);
                tx = client.begin().await.unwrap();
            }
            drop(tx);
        };
        signal("the first handler runs", async { tokio::join!(busy, begin) }).await;
        let before = self.before.until(|all| all.len() as i64 == ALL).await;
        before.chunk_by(|one, next| one == next).map(<[i64]>::len).collect()
    }
}

fn pings() -> impl Iterator<Item = Ping> {
    (0..ALL).map(|n| ping(&n.to_string(), n))
}

#[tokio::test(flavor = "multi_thread")]
async fn waiting_for_a_turn_makes_no_batch_smaller() {
    let (work, running, log) = Work::start(true).await;
    assert_eq!(work.batches(deliver(&log, pings())).await, [8, 16]);
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn waiting_for_a_turn_has_no_fewer_tried_again_together() {
    let (work, running, log) = Work::start(false).await;
    deliver(&log, pings()).await;
    work.store.until_count("SELECT count(*) FROM malote.parked WHERE attempts = 1", ALL).await;
    work.works.store(true, SeqCst);
    let retry = async { work.store.retry_now(&act(), &Filter::default(), false).await.unwrap() };
    // the next lanes are claimed while a transaction runs, so they may be fewer than it allows
    let batches = work.batches(retry).await;
    assert!(batches.iter().all(|size| *size >= 8), "{batches:?}");
    running.stop().await;
}
