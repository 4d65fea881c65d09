//! Steps that many cases share.

use super::{messages::LONG, store::sealer};
use crate::wait::{STALL_LIMIT, wait_until};
use malote_core::{
    BoxFuture, Envelope, Lease, LeaseOutcome, ProcessId, Prune, RetentionStore, Store, StoreError, Transaction,
    relay::{Cursor, Ranges, Window},
};
use std::{
    fmt::Debug,
    sync::Arc,
    time::{Duration, Instant},
};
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

/// Waits until `read` finds a value in `source`.
///
/// It works on clones and is boxed so that the cases' futures are `Send`, which the compiler cannot prove of a
/// [`wait_until`] that borrows.
pub(super) async fn until_some<S, T, F>(what: &'static str, source: &S, read: impl Fn(S) -> F + Send + 'static) -> T
where
    S: Clone + Send + 'static,
    T: Debug + Send + 'static,
    F: Future<Output = Option<T>> + Send + 'static,
{
    let source = source.clone();
    let found: BoxFuture<'static, _> = Box::pin(wait_until(what, move || read(source.clone()), Option::is_some));
    found.await.expect("a value")
}

/// Waits until so many rows are old enough to be pruned.
pub(super) async fn until_old<S: RetentionStore>(store: &S, what: Prune, rows: u64) {
    until_some("rows are old", store, move |store| async move {
        (store.prune(what, u32::MAX, true).await.unwrap().rows >= rows).then_some(())
    })
    .await;
}

/// The retention in cases that wait for rows to become old. A store's clock cannot be moved from here.
pub(super) const KEEP: Duration = Duration::from_millis(400);

/// Whether a row that was written after `since` may be older than [`KEEP`], by a clock of whole milliseconds.
pub(super) fn may_be_old(since: Instant) -> bool {
    since.elapsed() + Duration::from_millis(1) >= KEEP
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
    let mut results = Vec::new();
    while let Some(result) = timeout(STALL_LIMIT, tasks.join_next()).await.expect("nobody waits for ever") {
        results.push(result.unwrap());
    }
    results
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
