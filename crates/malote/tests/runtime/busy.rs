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

/// Longer than a transaction of the consumer's is to take.
const HELD: Duration = Duration::from_millis(600);

const DONE: &str = "SELECT count(*) FROM malote.inbox WHERE state = 'done'";

/// Messages of as many keys.
const ALL: i64 = 24;

/// What the handler shares with the test: how many were committed before each message, and whether it works.
#[derive(Clone)]
struct Work {
    store: Sqlite,
    before: Log<i64>,
    works: Arc<AtomicBool>,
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
    /// A service that has got all messages by now or gets them at once.
    async fn begin(works: bool) -> (Self, Running, Arc<dyn Transport>) {
        let store = Sqlite::fresh("worker").await.unwrap();
        let (log, hour) = (log().await, Duration::from_secs(3600));
        let work = Self { store: store.clone(), before: Log::default(), works: Arc::new(AtomicBool::new(works)) };
        let worker = Service::new("worker", store, log.clone()).on(with(work.clone(), counts));
        let running = serve(worker.retry(Policy::default().backoff(hour, hour))).await;
        (work, running, log)
    }

    /// Somebody has the store nearly all the time from now on, until all is handled; how many shared each transaction.
    async fn batches(&self, begin: impl AsyncFnOnce()) -> Vec<usize> {
        let client = Outbox::new("client", self.store.clone());
        let mut tx = client.begin().await.unwrap();
        let busy = tokio::spawn(async move {
            loop {
                tokio::time::sleep(HELD).await; // what it does meanwhile
                drop(tx);
                tx = client.begin().await.unwrap();
            }
        });
        begin().await;
        let before = self.before.until(|all| all.len() as i64 == ALL).await;
        busy.abort();
        before.chunk_by(|one, next| one == next).map(<[i64]>::len).collect()
    }
}

/// A slow machine may rightly make a batch smaller in one round. Counting the wait as work does so in every round.
async fn some_round_has_full_batches(round: impl AsyncFn() -> Vec<usize>) {
    let mut rounds = Vec::new();
    while rounds.len() < 5 {
        let batches = round().await;
        if batches.iter().all(|batch| *batch >= 8) {
            return;
        }
        rounds.push(batches);
    }
    panic!("{rounds:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn waiting_for_a_turn_makes_no_batch_smaller() {
    some_round_has_full_batches(async || {
        let (work, running, log) = Work::begin(true).await;
        let batches = work.batches(async || deliver(&log, (0..ALL).map(|n| ping(&n.to_string(), n))).await).await;
        running.stop().await;
        batches
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn waiting_for_a_turn_has_no_fewer_tried_again_together() {
    some_round_has_full_batches(async || {
        let (work, running, log) = Work::begin(false).await;
        deliver(&log, (0..ALL).map(|n| ping(&n.to_string(), n))).await;
        work.store.until_count("SELECT count(*) FROM malote.parked WHERE attempts = 1", ALL).await;
        work.works.store(true, SeqCst);
        let batches =
            work.batches(async || drop(work.store.retry_now(&act(), &Filter::default(), false).await.unwrap())).await;
        running.stop().await;
        batches
    })
    .await;
}
