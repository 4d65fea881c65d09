//! Tests: a task that is aborted, as after a failover, strands no claims.

use super::{
    Consumer,
    standstill::{Job, consumer, job, record},
};
use crate::{Failure, IdempotencyKey, Outcome, retry::Policy, supervise::Heartbeat, with};
use malote_core::internal::delivery::Origin;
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

/// More often than a message may crash a process.
#[tokio::test]
async fn a_restarted_task_releases_its_claims() {
    let (folder, calls) = (tempfile::tempdir().unwrap(), Arc::<AtomicUsize>::default());
    let policy = Policy::default().deadline(Duration::from_secs(3600));
    let first = consumer(&folder, Heartbeat::detached(), |service| {
        service.effect(with(calls.clone(), call), record).retry(policy)
    })
    .await;
    let log = &first.service.transport;
    log.ensure(&[job().topic]).await.unwrap();
    log.publisher().await.unwrap().send(vec![job()]).await.unwrap().await;
    let restarts = async {
        for expected in 2..8 {
            let task = Consumer::new(first.engine.clone(), Origin::Parked, Heartbeat::detached());
            tokio::select! {
                _ = wait_until("it is retried", async || calls.load(SeqCst), |calls| *calls == expected) => {}
                () = Box::pin(task.retry()) => panic!("the task has ended"),
            }
        }
    };
    tokio::select! { () = Box::pin(restarts) => {}, ended = Box::pin(first.consume()) => panic!("{ended:?}") }
}
