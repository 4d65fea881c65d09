//! Steps that many cases share.

use super::{
    messages::LONG,
    store::{PATIENCE, sealer},
};
use malote_core::{
    Envelope, Lease, LeaseOutcome, ProcessId, Store, StoreError, Transaction,
    relay::{Cursor, Ranges, Window},
};
use std::{sync::Arc, time::Instant};
use tokio::{sync::Barrier, task::JoinSet, time::timeout};
use uuid::Uuid;

/// Runs `work` in a transaction and commits it.
pub(super) async fn committed<S: Store, T>(
    store: &S,
    work: impl AsyncFnOnce(&mut S::Tx) -> Result<T, StoreError>,
) -> T {
    let mut tx = store.begin(sealer()).await.unwrap();
    let result = work(&mut tx).await.unwrap();
    tx.commit().await.unwrap();
    result
}

/// Runs `work` in a transaction and rolls it back.
pub(super) async fn rolled_back<S: Store, T>(
    store: &S,
    work: impl AsyncFnOnce(&mut S::Tx) -> Result<T, StoreError>,
) -> T {
    let mut tx = store.begin(sealer()).await.unwrap();
    let result = work(&mut tx).await.unwrap();
    tx.rollback().await.unwrap();
    result
}

/// Polls until there is a value.
pub(super) async fn poll<T, F: Future<Output = Option<T>>>(what: &str, read: impl Fn() -> F) -> T {
    let deadline = Instant::now() + PATIENCE;
    loop {
        if let Some(value) = read().await {
            return value;
        }
        assert!(Instant::now() < deadline, "timed out waiting for {what}");
        tokio::task::yield_now().await;
    }
}

/// Runs the futures as tasks that start at the same moment. Their results come in any order.
pub(super) async fn race<F>(racers: impl IntoIterator<Item = F>) -> Vec<F::Output>
where
    F: Future<Output: Send> + Send + 'static,
{
    let racers: Vec<F> = racers.into_iter().collect();
    let (start, mut tasks) = (Arc::new(Barrier::new(racers.len())), JoinSet::new());
    for racer in racers {
        let start = start.clone();
        tasks.spawn(async move {
            start.wait().await;
            racer.await
        });
    }
    // a hundred racers may commit one after the other, on a loaded machine
    timeout(8 * PATIENCE, tasks.join_all()).await.expect("nobody waits for ever")
}

pub(super) fn cursor(high: i64, gaps: &[(i64, i64)]) -> Cursor {
    Cursor { high, gaps: gaps.iter().copied().collect() }
}

/// Takes the lease of the relay `ledger` and saves its cursor.
pub(super) async fn relay_at<S: Store>(store: &S, cursor: Cursor) -> Lease {
    let taken = store.take_lease("ledger", ProcessId(Uuid::now_v7()), LONG).await.unwrap();
    let LeaseOutcome::Mine { lease, .. } = taken else { panic!("{taken:?}") };
    store.save(&lease, &cursor, LONG).await.unwrap();
    lease
}

/// The envelopes in the outbox after a position.
pub(super) async fn outbox_after<S: Store>(store: &S, high: i64) -> Vec<Envelope> {
    let read = store.read(&Window { high, gaps: Ranges::new(), limit: 10_000 }).await.unwrap();
    read.rows.into_iter().map(|row| row.envelope.unwrap()).collect()
}
