//! Whoever ends a lane and whoever puts something into it never wait for each other in a circle.

use crate::common::{execute, migrated, open, pass, scalar, sealer, spawn, stop_clock, until_lock_waiters};
use malote_core::{
    AttemptOutcome, Attempted, DeadLetter, GivenUpBy, History, Lane, LaneState, Parked, ParkingStore, RetryState,
    Store, StoreError, ToPark, Transaction,
    inspect::{Filter, Inspect},
};
use malote_postgres::{Postgres, Tx};
use malote_testkit::conformance::messages::{self, AT_ONCE, CONSUMER, LONG, act, envelope, to_park};
use malote_testkit::wait::{STALL_LIMIT, wait_until};
use sqlx::Executor;
use std::{cell::Cell, slice, time::Duration};

fn lane(key: &str) -> Lane {
    messages::lane(&envelope(key))
}

fn failed(wait: Duration) -> RetryState {
    RetryState { wait, ..messages::failed(&History::default(), 1, "away") }
}

fn message(key: &str, retry: Option<RetryState>) -> ToPark {
    to_park(&envelope(key), retry)
}

fn dead(key: &str) -> DeadLetter {
    messages::letter(GivenUpBy::Consumer(CONSUMER.into()), &envelope(key), History::default(), 1, "no such account")
}

/// Parks a message of each key: one that failed and is due after `wait`, or without that one that only queues.
async fn park(store: &Postgres, keys: &[&str], wait: Option<Duration>) {
    let mut tx = store.begin(sealer()).await.unwrap();
    let messages: Vec<ToPark> = keys.iter().map(|key| message(key, wait.map(failed))).collect();
    store.park(&mut tx, CONSUMER, &messages).await.unwrap();
    tx.commit().await.unwrap();
}

/// Parks a failed message of each key, and claims them.
async fn park_and_claim(store: &Postgres, keys: &[&str]) -> Vec<Parked> {
    park(store, keys, Some(Duration::ZERO)).await;
    claim(store, keys.len()).await
}

/// Claims until so many heads were due.
async fn claim(store: &Postgres, most: usize) -> Vec<Parked> {
    let mut heads = Vec::new();
    let claim = async || {
        heads.extend(messages::claim(store).await);
        heads.len()
    };
    wait_until("heads are due", claim, |heads| *heads >= most).await;
    heads.sort_by(|a, b| a.lane.cmp(&b.lane));
    heads
}

/// Settles one attempt, and returns the next messages of its lane.
async fn settle(
    store: &Postgres,
    attempt: &mut Tx,
    head: &Parked,
    ending: &AttemptOutcome,
) -> Result<Vec<Parked>, StoreError> {
    let lane = Attempted { claimed: slice::from_ref(head), endings: slice::from_ref(ending), most: 1 };
    let next = store.settle(attempt, CONSUMER, &[lane]).await?;
    Ok(next.expect("the claim is not over").remove(0))
}

async fn in_time(test: impl Future<Output = ()>) {
    tokio::time::timeout(STALL_LIMIT, test).await.expect("somebody waits for somebody else");
}

/// A consumer has seen two lanes busy and is about to put something behind; an attempt at the head of one
/// is put off and the other lane looks empty, in one transaction.
#[tokio::test]
async fn ending_a_lane_waits_for_nobody() {
    let Some(store) = open().await else { return };
    in_time(async {
        let heads = park_and_claim(&store, &["a", "b"]).await;
        let mut consumer = store.begin(sealer()).await.unwrap();
        let lanes = [lane("a"), lane("b")];
        let seen = store.lanes(&mut consumer, CONSUMER, &lanes).await.unwrap();
        assert_eq!(seen, [LaneState::Busy, LaneState::Busy]);

        let mut attempt = store.begin(sealer()).await.unwrap();
        let again = AttemptOutcome::Again(failed(Duration::ZERO));
        assert!(settle(&store, &mut attempt, &heads[0], &again).await.unwrap().is_empty());
        assert!(settle(&store, &mut attempt, &heads[1], &AttemptOutcome::Done).await.unwrap().is_empty());
        let behind = [message("a", None), message("b", None)];
        store.park(&mut consumer, CONSUMER, &behind).await.unwrap();
        consumer.commit().await.unwrap();
        attempt.commit().await.unwrap();

        let heads = claim(&store, 2).await;
        assert_eq!(heads[0].attempts, 2);
        assert_eq!(heads[1].what, behind[1].what, "what was put into the lane meanwhile is at its head");
    })
    .await;
}

/// The consumer puts nothing there after all: the empty lane does not stay.
#[tokio::test]
async fn a_lane_that_was_left_empty_is_ended_by_a_claim() {
    let Some(store) = open().await else { return };
    in_time(async {
        let heads = park_and_claim(&store, &["a", "b"]).await;
        let mut consumer = store.begin(sealer()).await.unwrap();
        store.lanes(&mut consumer, CONSUMER, &[lane("b")]).await.unwrap();
        let mut attempt = store.begin(sealer()).await.unwrap();
        for head in &heads {
            assert!(settle(&store, &mut attempt, head, &AttemptOutcome::Done).await.unwrap().is_empty());
        }
        attempt.commit().await.unwrap();
        consumer.rollback().await.unwrap();

        let claim_and_look = async || {
            assert!(messages::claim(&store).await.is_empty());
            let mut looking = store.begin(sealer()).await.unwrap();
            let seen = store.lanes(&mut looking, CONSUMER, &[lane("a"), lane("b")]).await.unwrap();
            looking.rollback().await.unwrap();
            assert_eq!(seen[0], LaneState::Free, "nobody was at it");
            seen[1]
        };
        wait_until("the empty lane is ended", claim_and_look, |lane| *lane == LaneState::Free).await;
    })
    .await;
}

/// What a consumer that has to wait for a lane sees: the lane as it was left, not as it was before.
async fn seen_after(store: &Postgres, other: Tx) -> LaneState {
    let seeing = spawn(store, async |store| {
        let mut consumer = store.begin(sealer()).await.unwrap();
        store.lanes(&mut consumer, CONSUMER, &[lane("k")]).await.unwrap()[0]
    });
    until_lock_waiters(store, 1, || seeing.is_finished()).await;
    assert!(!seeing.is_finished(), "it did not wait");
    other.commit().await.unwrap();
    seeing.await.unwrap()
}

/// The last message of a lane becomes a dead letter while a consumer has something more of the same key. Nobody
/// would ever look at what is put behind into a lane that is not due.
#[tokio::test]
async fn nothing_goes_behind_what_ends_just_now() {
    let Some(store) = open().await else { return };
    in_time(async {
        park(&store, &["k"], Some(Duration::ZERO)).await;
        park(&store, &["k"], None).await;
        let head = claim(&store, 1).await.remove(0);
        let mut attempt = store.begin(sealer()).await.unwrap();
        attempt.set_savepoint().await.unwrap();
        let ending = AttemptOutcome::Dead { dead: Box::new(dead("k")), hold: false };
        let head = settle(&store, &mut attempt, &head, &ending).await.unwrap().remove(0);
        attempt.set_savepoint().await.unwrap();
        assert!(settle(&store, &mut attempt, &head, &AttemptOutcome::Done).await.unwrap().is_empty());
        assert_eq!(seen_after(&store, attempt).await, LaneState::Passing);
    })
    .await;
}

/// Lanes with dead letters that a consumer sees passing, before something is put into them and claimed.
async fn passing(store: &Postgres, keys: &[&str]) -> (Tx, Vec<Parked>) {
    for key in keys {
        let make = "INSERT INTO malote.lane (consumer, topic, key, dead) VALUES ($1, 'things', $2, 2)";
        sqlx::query(make).bind(CONSUMER).bind(key).execute(store.pool()).await.unwrap();
    }
    let mut consumer = store.begin(sealer()).await.unwrap();
    let lanes: Vec<Lane> = keys.iter().map(|key| lane(key)).collect();
    let seen = store.lanes(&mut consumer, CONSUMER, &lanes).await.unwrap();
    assert!(seen.iter().all(|state| *state == LaneState::Passing), "{seen:?}");
    // somebody redrives what is dead
    (consumer, park_and_claim(store, keys).await)
}

/// What is redriven ends while a consumer counts what it handled in the same lanes.
async fn counting(store: Postgres) {
    let (mut consumer, heads) = passing(&store, &["B", "a"]).await;
    let mut attempt = store.begin(sealer()).await.unwrap();
    settle(&store, &mut attempt, &heads[0], &AttemptOutcome::Done).await.unwrap();
    let lanes = [lane("a"), lane("B")];
    let has_passed = Cell::new(false);
    let passing = async {
        let passed = store.pass(&mut consumer, CONSUMER, &lanes).await;
        has_passed.set(true);
        passed
    };
    let (passed, settled) = tokio::join!(passing, async {
        until_lock_waiters(&store, 1, || has_passed.get()).await;
        let settled = settle(&store, &mut attempt, &heads[1], &AttemptOutcome::Done).await;
        attempt.commit().await.and(settled)
    });
    settled.unwrap();
    passed.unwrap();
    consumer.commit().await.unwrap();
}

/// Where capital letters come after small ones, too.
#[tokio::test]
async fn lanes_are_locked_in_one_order_in_any_collation() {
    let Some(url) = malote_testkit::servers::fresh_database("store") else { return };
    let name = malote_testkit::servers::unique("sorted");
    let make = format!(
        "CREATE DATABASE {name} TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en-US' LOCALE 'C' ENCODING 'UTF8'"
    );
    Postgres::connect(&url).await.unwrap().pool().execute(sqlx::AssertSqlSafe(make)).await.unwrap();
    let sorted = format!("{}/{name}", url.rsplit_once('/').unwrap().0);
    for url in [url, sorted] {
        let store = migrated(Postgres::builder(url).connections(24)).await;
        in_time(counting(store)).await;
    }
}

/// A consumer handles the newer message just now: whoever redrives the older one waits, and is told.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_redrive_sees_what_is_being_handled() {
    let Some(store) = open().await else { return };
    in_time(async {
        let newer = lane("k");
        let mut tx = store.begin(sealer()).await.unwrap();
        store.set_aside(&mut tx, &dead("k")).await.unwrap();
        tx.commit().await.unwrap();
        let mut consumer = store.begin(sealer()).await.unwrap();
        let seen = store.lanes(&mut consumer, CONSUMER, std::slice::from_ref(&newer)).await.unwrap();
        assert_eq!(seen, [LaneState::Passing]);

        let redriving = spawn(&store, async |store| store.redrive(&act(), &Filter::default(), AT_ONCE).await.unwrap());
        until_lock_waiters(&store, 1, || redriving.is_finished()).await;
        store.pass(&mut consumer, CONSUMER, &[newer]).await.unwrap();
        consumer.commit().await.unwrap();
        let acted = redriving.await.unwrap();
        assert!(acted.done == 0 && acted.refused[0].stale, "{acted:?}");
    })
    .await;
}

/// A person has what waits tried now, and a lane of it is claimed when that statement has looked already.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn retrying_now_takes_nothing_from_who_is_at_it() {
    let Some(store) = open().await else { return };
    in_time(Box::pin(async {
        stop_clock(&store).await;
        // having looked at the clock, it waits until it may go on
        let clock = "CREATE OR REPLACE FUNCTION malote.clock() RETURNS timestamptz LANGUAGE plpgsql AS $$ \
                     DECLARE now timestamptz := (SELECT at FROM public.standing); \
                     BEGIN IF current_query() LIKE '%AS seen%' THEN PERFORM pg_advisory_xact_lock(7); END IF; RETURN now; END $$";
        execute(&store, clock).await;
        let mut gate = store.pool().acquire().await.unwrap();
        gate.execute("SELECT pg_advisory_lock(7)").await.unwrap();
        park(&store, &["k"], Some(LONG)).await;
        let asking = spawn(&store, async |store| store.retry_now(&act(), &Filter::default(), false).await.unwrap());
        until_lock_waiters(&store, 1, || false).await;
        pass(&store, LONG).await;
        claim(&store, 1).await;
        gate.execute("SELECT pg_advisory_unlock(7)").await.unwrap();
        assert_eq!(asking.await.unwrap().done, 0);
        assert!(messages::claim(&store).await.is_empty(), "claimed twice at once");
    }))
    .await;
}

/// One person redrives the letters of a key, and another one discards the last of them.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_do_not_wait_for_each_other_in_a_circle() {
    let Some(store) = open().await else { return };
    in_time(Box::pin(async {
        let mut tx = store.begin(sealer()).await.unwrap();
        for _ in 0..2 {
            store.set_aside(&mut tx, &dead("k")).await.unwrap();
        }
        tx.commit().await.unwrap();
        // between the first letter and the second
        let mut gate = store.pool().acquire().await.unwrap();
        gate.execute(
            "SELECT pg_advisory_lock(7); \
             CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$ \
             BEGIN PERFORM pg_advisory_xact_lock(7); RETURN NEW; END $$; \
             CREATE TRIGGER slow BEFORE INSERT ON malote.parked FOR EACH ROW EXECUTE FUNCTION slow()",
        )
        .await
        .unwrap();
        let redriving = spawn(&store, async |store| store.redrive(&act(), &Filter::default(), AT_ONCE).await);
        until_lock_waiters(&store, 1, || false).await;
        let last = scalar(&store, "SELECT max(id) FROM malote.dead").await;
        let discarding = spawn(&store, async move |store| {
            store.discard(&act(), &Filter { ids: Some(vec![last]), ..Filter::default() }, false).await
        });
        until_lock_waiters(&store, 2, || false).await;
        gate.execute("SELECT pg_advisory_unlock(7)").await.unwrap();
        assert_eq!((redriving.await.unwrap().unwrap().done, discarding.await.unwrap().unwrap().done), (2, 0));
    }))
    .await;
}

/// Nobody heard that a head was put off: whoever gives its lane back ends no wait.
#[tokio::test]
async fn a_wait_lasts_of_which_nobody_heard() {
    let Some(store) = open().await else { return };
    let head = park_and_claim(&store, &["k"]).await.remove(0);
    let mut attempt = store.begin(sealer()).await.unwrap();
    settle(&store, &mut attempt, &head, &AttemptOutcome::Again(failed(LONG))).await.unwrap();
    attempt.commit().await.unwrap();
    let mut back = store.begin(sealer()).await.unwrap();
    let lane = Attempted { claimed: slice::from_ref(&head), endings: &[], most: 0 };
    assert!(store.settle(&mut back, CONSUMER, &[lane]).await.unwrap().is_none());
}

#[tokio::test]
async fn a_renewal_extends_only_a_claim_that_has_not_ended() {
    let Some(store) = open().await else { return };
    let lanes = "INSERT INTO malote.lane (consumer, topic, key, due_at, epoch)
        VALUES ('c', 't', 'running', now(), 1), ('c', 't', 'settled', now(), 1), ('c', 't', 'taken', now(), 2),
               ('c', 't', 'held', NULL, 1), ('c', 't', 'settling', now(), 1);
        INSERT INTO malote.parked (consumer, topic, key, what, header_names, header_values, begun)
        SELECT consumer, topic, key, key, '{}', '{}', (key <> 'settled')::int FROM malote.lane";
    execute(&store, lanes).await;
    let mut settling = store.pool().begin().await.unwrap();
    sqlx::query("UPDATE malote.lane SET due_at = now() WHERE key = 'settling'").execute(&mut *settling).await.unwrap();

    let claim = |key: &str| (Lane { topic: "t".into(), key: key.into() }, 1);
    let claims = ["running", "settled", "taken", "held", "settling", "gone"].map(claim);
    let lease = Duration::from_secs(3600);
    malote_core::internal::Lanes::renew_claims(&store, "c", &claims, lease).await.unwrap();
    settling.commit().await.unwrap();
    let renewed = "SELECT array_agg(key) FROM malote.lane WHERE due_at > now() + interval '30 minutes'";
    assert_eq!(scalar::<Vec<String>>(&store, renewed).await, ["running"]);
}
