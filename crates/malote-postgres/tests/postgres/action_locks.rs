//! Operator actions do not deadlock with the transactions of a consumer or of a sidecar's application.

use crate::common::{open, spawn, until_lock_waiters};
use malote_core::inspect::{Inspect, Redrive};
use malote_postgres::Postgres;
use malote_testkit::{
    conformance::messages::{AT_ONCE, LONG, act, dies, envelope, of_key, waits},
    wait::STALL_LIMIT,
};
use sqlx::Executor;

const ACTIONS: [&str; 3] = ["redrive", "discard", "erase"];
const LOCK_INBOX: &str = "UPDATE malote.inbox SET at = at";

/// Gives the key a dead letter and a parked message.
async fn fill(store: &Postgres, key: &str) {
    dies(store, &envelope(key), "a bug").await;
    waits(store, &envelope(key), LONG).await;
}

/// Runs an action on the key of the same name.
async fn run(store: Postgres, action: &'static str, dry: bool) {
    let acted = match action {
        "redrive" => store.redrive(&act(), &of_key(action), Redrive { dry, ..AT_ONCE }).await,
        "discard" => store.discard(&act(), &of_key(action), dry).await,
        _ => store.erase(&act(), action, dry).await,
    };
    assert!(acted.unwrap().done > 0, "{action}");
}

/// Starts an action between two statements of another transaction.
async fn interleave(store: &Postgres, action: &'static str, first: &'static str, second: &'static str) {
    fill(store, action).await;
    let mut other = store.pool().begin().await.unwrap();
    other.execute(first).await.unwrap();
    let acting = spawn(store, |store| run(store, action, false));
    until_lock_waiters(store, 1, || acting.is_finished()).await;
    tokio::time::timeout(STALL_LIMIT, other.execute(second)).await.expect(action).expect(action);
    other.commit().await.unwrap();
    acting.await.unwrap();
}

#[tokio::test]
async fn actions_lock_inbox_rows_before_lanes() {
    let Some(store) = open().await else { return };
    for action in ACTIONS {
        Box::pin(interleave(&store, action, LOCK_INBOX, "SELECT FROM malote.lane FOR KEY SHARE NOWAIT")).await;
    }
}

#[tokio::test]
async fn erase_yields_to_a_retry_that_has_locked_its_lane_first() {
    let Some(store) = open().await else { return };
    let lock_lane = "SET LOCAL deadlock_timeout = '1h'; SELECT FROM malote.lane FOR NO KEY UPDATE";
    Box::pin(interleave(&store, "erase", lock_lane, LOCK_INBOX)).await;
}

#[tokio::test]
async fn previews_lock_no_rows() {
    let Some(store) = open().await else { return };
    for action in ACTIONS {
        fill(&store, action).await;
        let mut other = store.pool().begin().await.unwrap();
        other.execute("LOCK malote.dead, malote.inbox, malote.lane, malote.parked IN EXCLUSIVE MODE").await.unwrap();
        tokio::time::timeout(STALL_LIMIT, run(store.clone(), action, true)).await.expect(action);
        other.rollback().await.unwrap();
    }
}
