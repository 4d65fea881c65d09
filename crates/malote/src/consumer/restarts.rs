//! Tests: a task that is aborted strands no claims.

use super::{
    Consumer,
    standstill::{Job, consumer, job, record},
};
use crate::health::supervise::Heartbeat;
use malote_core::{Failure, IdempotencyKey, Outcome, internal::delivery::Origin, retry::Policy, with};
use malote_testkit::wait::wait_until;
use std::{
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering::SeqCst},
    },
    time::Duration,
};

/// The first attempt fails, and every retry hangs.
async fn call(_: Job, _: IdempotencyKey, calls: &Arc<AtomicUsize>) -> Outcome {
    match calls.fetch_add(1, SeqCst) {
        0 => Err(Failure::retry("not yet")),
        _ => std::future::pending().await,
    }
}

/// Aborts the retry task during each of so many retries. Returns the number of dead letters once the next run has dealt with it.
async fn dead_letters_after(aborts: usize, follows_crash: bool, is_suspended: bool) -> i64 {
    let (folder, calls) = (tempfile::tempdir().unwrap(), Arc::<AtomicUsize>::default());
    let brief = Duration::from_millis(1);
    let policy = Policy::default().backoff(brief, brief).deadline(Duration::from_secs(3600));
    let first = consumer(&folder, Heartbeat::detached(), |mut service| {
        // with a lease, each takeover waits for seconds, and a stranded claim would expire by itself
        service.context.settings.timing.claim_lease = Duration::MAX;
        service.effect(with(calls.clone(), call), record).retry(policy)
    })
    .await;
    let log = &first.service.transport;
    log.ensure(&[job().topic]).await.unwrap();
    log.publisher().await.unwrap().send(vec![job()]).await.unwrap().await;
    let state = async || {
        let dead = sqlx::query_scalar("SELECT count(*) FROM malote_dead").fetch_one(first.service.store.pool());
        (dead.await.unwrap(), calls.load(SeqCst))
    };
    let restarts = async {
        let mut dead = 0;
        for expected in 2..aborts + 3 {
            let heartbeat = Heartbeat::detached().following(follows_crash);
            let task = Consumer::new(first.engine.clone(), Origin::Parked, heartbeat);
            let has_run = |(dead, calls): &(i64, usize)| *dead > 0 || *calls == expected;
            tokio::select! {
                state = wait_until("it is retried", &state, has_run) => dead = state.0,
                () = Box::pin(task.retry()) => panic!("the task has ended"),
            }
            if is_suspended {
                first.engine.routes[0].gate.adopt("the provider is down".into());
            }
        }
        dead
    };
    tokio::select! { dead = Box::pin(restarts) => dead, ended = Box::pin(first.consume()) => panic!("{ended:?}") }
}

#[tokio::test]
async fn a_failover_releases_claims_and_counts_no_crash() {
    assert_eq!(dead_letters_after(5, false, false).await, 0);
}

#[tokio::test]
async fn a_retry_that_stalls_its_task_three_times_is_a_dead_letter() {
    for is_suspended in [false, true] {
        assert_eq!(dead_letters_after(3, true, is_suspended).await, 1);
    }
}
