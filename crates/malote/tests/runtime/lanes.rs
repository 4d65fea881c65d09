//! Lanes that another transaction changes concurrently, and commits whose acknowledgement is lost.

use crate::common::proxy::{Break, Proxied, Proxy};
use crate::common::*;
use malote::{
    Failure, IdempotencyKey, Outcome, Service,
    postgres::{Postgres, Tx},
    retry::Policy,
    with,
};
use malote_core::inspect::{Filter, Inspect};
use malote_testkit::conformance::messages::{AT_ONCE, act};
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering::SeqCst},
    },
    time::Duration,
};
use tokio::sync::Notify;

on_postgres!(
    only_later_messages_of_a_transaction_make_a_dead_letter_stale,
    lanes_that_two_make_at_once,
    lanes_that_are_given_up_and_parked_in,
    lanes_that_are_given_up_and_passed,
    a_lane_goes_on_after_a_commit_of_which_nobody_heard,
    a_claim_of_which_nobody_heard_does_not_last,
    a_call_that_failed_while_its_lane_ended_is_made_again,
);

async fn only_later_messages_of_a_transaction_make_a_dead_letter_stale() {
    async fn reject_even(ping: Ping, _: &mut Tx) -> Outcome {
        if ping.n % 2 == 0 { Err(Failure::reject("even")) } else { Ok(()) }
    }
    let Some(store) = Postgres::fresh("worker").await else { return };
    let log = log_with_partitions(1).await;
    deliver(&log, [0, 1, 2, 3, 4].map(|n| ping("a", n))).await;
    let running = serve(Service::new("worker", store.clone(), log).on(reject_even)).await;
    store.until_count("SELECT count(*) FROM malote.dead", 3).await;
    running.stop().await;
    let letters = Inspect::dead(&store, &Filter::default(), 9).await.unwrap();
    assert_eq!(Vec::from_iter(letters.iter().map(|letter| letter.newer)), [2, 1, 0]);
}

/// Another process makes lanes that the batch makes, too.
async fn lanes_that_two_make_at_once() {
    let make =
        |key: &str| format!("INSERT INTO malote.lane (consumer, topic, key) VALUES ('worker', 'ping.v1', '{key}')");
    race_with_batch(&[], [make("a"), make("b")]).await;
}

/// A retrier ends what is redriven in lanes in which the batch gives something up and parks something.
async fn lanes_that_are_given_up_and_parked_in() {
    race_with_batch(&["a", "b"], [change("a"), change("b")]).await;
}

/// A retrier ends what is redriven in lanes in which the batch gives something up and passes something.
async fn lanes_that_are_given_up_and_passed() {
    race_with_batch(&["Z", "a"], [change("Z"), change("a")]).await;
}

fn change(key: &str) -> String {
    format!("UPDATE malote.lane SET passed = passed + 1 WHERE key = '{key}'")
}

/// Who is well waits for the other transaction, so that this one has its first lane by then.
type Gate = Arc<(Log<i64>, Notify)>;

async fn work(ping: Ping, tx: &mut Tx, gate: &Gate) -> Outcome {
    match &*ping.key {
        "a" => Err(Failure::reject("bad")),
        "b" => Err(Failure::retry("away")),
        _ => {
            // only the order of the lanes is to prevent a deadlock here
            sqlx::query("SET LOCAL lock_timeout = 0").execute(&mut *tx).await?;
            gate.0.add(ping.n);
            gate.1.notified().await;
            Ok(())
        }
    }
}

/// A batch gives up in lane `a`, parks in `b` and handles in `Z`. In `known` lanes something is dead already. The other
/// transaction has changed its first lane when the batch comes to write, and changes its second one when the batch waits.
async fn race_with_batch(known: &[&str], [first, second]: [String; 2]) {
    let Some(store) = Postgres::fresh("worker").await else { return };
    for key in known {
        let row = format!("('worker', 'ping.v1', '{key}', 1)");
        store.execute(&format!("INSERT INTO malote.lane (consumer, topic, key, dead) VALUES {row}")).await;
    }
    let log = log_with_partitions(1).await;
    deliver(&log, [ping("a", 0), ping("b", 1), ping("Z", 2)]).await;

    let gate = Gate::default();
    let worker = Service::new("worker", store.clone(), log)
        .on(with(gate.clone(), work))
        .retry(Policy::default().attempts(3).backoff(HOUR, HOUR).deadline(HOUR));
    let running = serve(worker).await;
    gate.0.until(|begun| begun.len() == 1).await;
    let mut other = store.pool().begin().await.unwrap();
    sqlx::query(sqlx::AssertSqlSafe(first)).execute(&mut *other).await.unwrap();
    gate.1.notify_one();
    store.until_count(WAITING, 1).await;
    sqlx::query(sqlx::AssertSqlSafe(second)).execute(&mut *other).await.unwrap();
    other.commit().await.unwrap();
    // where the batch was the one that had to give way, it runs once more
    gate.1.notify_one();
    store.until_count("SELECT count(*) FROM malote.inbox WHERE state IN ('done', 'dead', 'parked')", 3).await;
    running.stop().await;
    assert_eq!(gate.0.all(), [2], "the batch ran again: somebody had waited for somebody else in a circle");
    let dead = "SELECT count(*) FROM malote.lane WHERE key = 'a' AND due_at IS NULL AND dead = ";
    assert_eq!(store.count(&format!("{dead}{}", 1 + i64::from(known.contains(&"a")))).await, 1);
    assert_eq!(store.count("SELECT count(*) FROM malote.lane WHERE key = 'b' AND due_at > malote.clock()").await, 1);
}

fn retry_soon() -> Policy {
    Policy::default().attempts(u32::MAX).backoff(Duration::from_millis(50), Duration::from_millis(50)).deadline(HOUR)
}

/// Sessions that wait for a lock.
const WAITING: &str =
    "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND datname = current_database()";

/// Fails until it is parked; then the first of its key takes too long for the next one to share its transaction, and
/// the answer to its COMMIT is lost.
async fn loses_commit_ack(ping: Ping, tx: &mut Tx, (proxy, clock): &(Proxy, TxClock)) -> Outcome {
    let parked = sqlx::query_scalar("SELECT count(*) FROM malote.parked WHERE key = $1").bind(&ping.key);
    let parked: i64 = parked.fetch_one(&mut **tx).await?;
    if parked < 3 && ping.n == 0 {
        return Err(Failure::retry("the others are not there yet"));
    }
    if ping.n == 0 {
        clock.advance(Duration::from_millis(150));
        proxy.breaks(Break::BehindCommit);
    }
    sqlx::query("INSERT INTO effect VALUES ($1)").bind(ping.n).execute(&mut **tx).await?;
    Ok(())
}

/// What followed was claimed in the same COMMIT: it does not wait until that claim ends.
async fn a_lane_goes_on_after_a_commit_of_which_nobody_heard(db: Proxied) {
    db.direct.execute("CREATE TABLE effect (n bigint UNIQUE)").await;
    let (log, clock) = (log().await, TxClock::default());
    let worker = Service::new("worker", db.proxied, log.clone()).on(with((db.proxy, clock.clone()), loses_commit_ack));
    let running = serve_with(clock.timing(), worker.retry(retry_soon())).await;
    deliver(&log, (0..3).map(|n| ping("k", n))).await;
    db.direct.until_count("SELECT count(*) FROM effect", 3).await;
    running.stop().await;
}

/// Fails once.
async fn fails_once(ping: Ping, tx: &mut Tx, tried: &Arc<AtomicBool>) -> Outcome {
    if !tried.swap(true, SeqCst) {
        return Err(Failure::retry("away"));
    }
    sqlx::query("INSERT INTO effect VALUES ($1)").bind(ping.n).execute(&mut **tx).await?;
    Ok(())
}

/// The answer to the COMMIT of a claim is lost: what it was for does not wait until it ends.
async fn a_claim_of_which_nobody_heard_does_not_last(db: Proxied) {
    db.direct.execute("CREATE TABLE effect (n bigint UNIQUE)").await;
    // whoever claims waits for this
    let mut budget = db.direct.pool().begin().await.unwrap();
    sqlx::query("INSERT INTO malote.budget (consumer, tokens) VALUES ('worker', 100)")
        .execute(&mut *budget)
        .await
        .unwrap();
    let log = log().await;
    let worker = Service::new("worker", db.proxied, log.clone()).on(with(Arc::default(), fails_once));
    let running = serve(worker.retry(retry_soon())).await;
    deliver(&log, [ping("k", 0)]).await;
    db.direct.until_count(WAITING, 1).await;
    db.proxy.breaks(Break::BehindCommit);
    budget.commit().await.unwrap();
    db.direct.until_count("SELECT count(*) FROM effect", 1).await;
    running.stop().await;
}

/// What is outside refuses the first two until it is `mended`. The third call fails once, when it is told to.
#[derive(Default)]
struct Provider {
    calls: Log<i64>,
    mended: AtomicBool,
    fails: Notify,
}

async fn call(ping: Ping, _: IdempotencyKey, provider: &Arc<Provider>) -> Outcome<i64> {
    provider.calls.add(ping.n);
    match ping.n {
        0 | 1 if !provider.mended.load(SeqCst) => Err(Failure::reject("no such account")),
        2 if provider.calls.all().iter().filter(|n| **n == 2).count() == 1 => {
            provider.fails.notified().await;
            Err(Failure::retry("away"))
        }
        n => Ok(n),
    }
}

async fn keep(_: i64, _: &mut Tx) -> Outcome {
    Ok(())
}

/// A call was begun when nothing waited of its key. When it fails, what a person has put there meanwhile comes to its end:
/// it is not put into a lane to which nobody comes.
async fn a_call_that_failed_while_its_lane_ended_is_made_again(store: Postgres) {
    let (log, provider) = (log().await, Arc::<Provider>::default());
    let caller = Service::new("caller", store.clone(), log.clone()).effect(with(provider.clone(), call), keep);
    let running = serve(caller.retry(retry_soon())).await;
    deliver(&log, (0..3).map(|n| ping("k", n))).await;
    provider.calls.until(|calls| calls.contains(&2)).await;
    store.until_count("SELECT count(*) FROM malote.dead", 2).await;
    // a COMMIT that takes its time, as where a synchronous copy is waited for
    let mut gate = store.pool().acquire().await.unwrap();
    for statement in [
        "SELECT pg_advisory_lock(7)",
        "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$ \
         BEGIN PERFORM pg_advisory_xact_lock_shared(7); RETURN NULL; END $$",
        "CREATE CONSTRAINT TRIGGER slow AFTER DELETE ON malote.parked DEFERRABLE INITIALLY DEFERRED \
         FOR EACH ROW EXECUTE FUNCTION slow()",
    ] {
        sqlx::query(statement).execute(&mut *gate).await.unwrap();
    }
    provider.mended.store(true, SeqCst);
    let filter = Filter { ids: Some(vec![store.count("SELECT min(id) FROM malote.dead").await]), ..Filter::default() };
    assert_eq!(store.redrive(&act(), &filter, AT_ONCE).await.unwrap().done, 1);
    store.until_count(WAITING, 1).await;
    provider.fails.notify_one();
    store.until_count(WAITING, 2).await;
    sqlx::query("SELECT pg_advisory_unlock(7)").execute(&mut *gate).await.unwrap();
    provider.calls.until(|calls| calls == [0, 1, 2, 0, 2]).await;
    running.stop().await;
}
