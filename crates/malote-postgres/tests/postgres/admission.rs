//! The admission that shares a message with BEGIN agrees with the separate statements.

use crate::common::{execute, open, scalar, sealer, spawn, until_lock_waiters};
use chrono::DateTime;
use malote_core::{
    Envelope, ParkingStore, Store,
    internal::{AdmissionRequest, Admissions, AdmittedBatch, OffsetClaim, Offsets},
};
use malote_postgres::{Builder, Postgres, Tx};
use malote_testkit::conformance::messages::{CONSUMER, LONG, envelope, to_park};
use sqlx::postgres::PgPoolOptions;

async fn begin(store: &Postgres, consumer: &str, events: &[&Envelope]) -> Option<AdmittedBatch> {
    let request =
        AdmissionRequest { consumer, events, sealer: sealer(), timeout: LONG, lock_wait: None, reads_offsets: true };
    store.begin_admitting(request).await.unwrap()
}

/// A store whose admission waits for locks, however slow the machine is.
async fn open_patient() -> Option<Postgres> {
    let store = open().await?;
    execute(&store, "ALTER FUNCTION malote.admit_batch SET lock_timeout = 0").await;
    Some(store)
}

#[tokio::test]
async fn any_source_time_and_repeat_gives_the_same_rows() {
    const PARTS: [&str; 14] = ["'", "\\", "\"", ",", "{", "}", "NULL", " ", "$2", "é", "\n", "\0", ";--", "malote."];
    const TIMES: [i64; 4] = [-62_167_219_200, -1, 1_800_000_000, 253_402_387_200];
    const ODD_NAME: &str = "it's \\ $3";
    let Some(store) = open_patient().await else { return };
    let mut random = fastrand::Rng::with_seed(53);
    let templates = Vec::from_iter((0..20).map(|_| envelope("k")));
    for size in (0..8).cycle().take(40) {
        let events = Vec::from_iter((0..size).map(|_| Envelope {
            source: (0..random.usize(..3)).map(|_| random.choice(PARTS).unwrap()).collect(),
            time: DateTime::from_timestamp(random.choice(TIMES).unwrap(), 0).unwrap(),
            ..random.choice(&templates).unwrap().clone()
        }));
        let events = Vec::from_iter(&events);
        let combined = begin(&store, ODD_NAME, &events).await.unwrap();
        let mut tx = *combined.tx.downcast::<Tx>().unwrap();
        // a nested transaction must become a savepoint, on a new connection and on a reused one
        tx.begin().await.unwrap().rollback().await.unwrap();
        assert_eq!(combined.rows, store.admit_events(&mut tx, CONSUMER, &events).await.unwrap(), "{events:?}");
        tx.commit().await.unwrap();
    }
    let copies =
        "SELECT array_agg(DISTINCT n) FROM (SELECT count(*) AS n FROM malote.inbox GROUP BY event_id, day, source) c";
    assert_eq!(scalar::<Vec<i64>>(&store, copies).await, [2]);
}

#[tokio::test]
async fn it_sees_the_lane_of_a_transaction_that_it_waited_for() {
    let Some(store) = open_patient().await else { return };
    let event = envelope("k");
    let first = begin(&store, CONSUMER, &[&event]).await.unwrap();
    assert!(!first.may_have_lanes);
    let mut tx = *first.tx.downcast::<Tx>().unwrap();
    store.park(&mut tx, CONSUMER, &[to_park(&event, None)]).await.unwrap();
    let second = spawn(&store, |store| async move { begin(&store, CONSUMER, &[&event]).await.unwrap() });
    until_lock_waiters(&store, 1, || false).await;
    tx.commit().await.unwrap();
    let second = second.await.unwrap();
    assert!(second.may_have_lanes && !second.rows[0].new);
    assert!(!begin(&store, "another", &[&envelope("k")]).await.unwrap().may_have_lanes);
}

#[tokio::test]
async fn a_long_lock_wait_is_left_to_the_caller() {
    let Some(store) = open().await else { return };
    let (free, locked) = (envelope("a"), envelope("b"));
    let mut holder = store.begin(sealer()).await.unwrap();
    store.admit_events(&mut holder, CONSUMER, &[&locked]).await.unwrap();
    assert!(begin(&store, CONSUMER, &[&free, &locked]).await.is_none());
    assert!(store.admit_events(&mut holder, CONSUMER, &[&free]).await.unwrap()[0].new);
}

#[tokio::test]
async fn it_reads_the_offsets_and_leaves_the_handlers_settings_alone() {
    let Some(store) = open_patient().await else { return };
    let claim = OffsetClaim { topic: "t".into(), partition: 3, topic_id: None, offset: 7, expected: None };
    store.claim_offsets(CONSUMER, -5, &[claim]).await.unwrap();
    let begun = begin(&store, CONSUMER, &[&envelope("k")]).await.unwrap();
    assert_eq!(begun.offsets, store.offsets(CONSUMER).await.unwrap());
    assert!(begun.offsets[0].is_intact(-5, 7));
    let settings = sqlx::query_scalar("SELECT current_setting('plan_cache_mode') || current_setting('enable_seqscan')");
    let settings: String = settings.fetch_one(&mut *begun.tx.downcast::<Tx>().unwrap()).await.unwrap();
    assert_eq!(settings, "autoon");
}

#[tokio::test]
async fn a_failed_admission_leaves_an_applications_statements_usable() {
    let Some(store) = open().await else { return };
    let options = store.pool().connect_options().as_ref().clone();
    let pool = PgPoolOptions::new().max_connections(1).connect_with(options).await.unwrap();
    // in this mode, BEGIN deallocates the connection's statements
    let shared = Builder::from_pool(pool.clone()).behind_pooler(true).connect().await.unwrap();
    execute(&store, "DROP FUNCTION malote.admit_batch").await;
    for _ in 0..2 {
        sqlx::query("SELECT 53").execute(&pool).await.unwrap();
        assert!(begin(&shared, CONSUMER, &[&envelope("k")]).await.is_none());
    }
}
