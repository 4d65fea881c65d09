//! A handler that hangs, waits for a lock or loses its connection blocks its own key, and the others only briefly.

use crate::common::*;
use malote::{
    Failure, Outbox, Outcome, Service, Timing,
    inspect::{Filter, Inspect},
    postgres::{Postgres, Tx},
    retry::Policy,
    with,
};
use malote_testkit::conformance::messages::act;
use std::{ops::Range, sync::Arc, time::Duration};
use tokio::sync::{Notify, Semaphore};

on_postgres!(
    a_statement_that_waits_for_a_lock_is_ended,
    a_message_that_takes_its_connection_along_is_found,
    a_handler_that_hangs_when_tried_again_keeps_no_other_waiting,
    when_most_hang_the_others_have_connections,
    when_most_wait_for_a_lock_the_others_have_connections,
    an_erased_key_holds_up_no_other,
    when_most_hang_after_a_death_the_others_have_connections,
    slow_keys_take_turns,
);

/// A shared retry transaction soon times out. Its lanes are then tried again, which counts as no attempt.
const IMPATIENT: Timing = Timing { retry_tx_timeout: Duration::from_millis(100), ..Timing::QUICK };

const IN_TRANSACTION: &str =
    "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND state = 'idle in transaction'";

/// A store with a table for effects, and a log that holds a ping of each of twenty keys.
struct TwentyKeys {
    store: Postgres,
    log: Arc<dyn malote::Transport>,
}

impl Fixture for TwentyKeys {
    async fn create() -> Option<Self> {
        let (store, log) = (Postgres::fresh("worker").await?, log().await);
        store.execute("CREATE TABLE effect (n bigint, at bigserial)").await;
        deliver(&log, turns(0..20)).await;
        Some(Self { store, log })
    }
}

/// Creates the table `account` and locks its only row until the transaction ends.
async fn lock_account(store: &Postgres) -> Tx {
    store.execute("CREATE TABLE account AS SELECT 0::bigint AS balance").await;
    let mut holder = Outbox::new("maker", store.clone()).begin().await.unwrap();
    holder.run("UPDATE account SET balance = 2".into()).await.unwrap();
    holder
}

/// Retries soon, and gives an attempt all the time it wants.
fn without_deadline() -> Policy {
    Policy::default().backoff(Duration::from_millis(10), Duration::from_millis(20)).deadline(HOUR)
}

/// Retries only when the test asks for it.
fn on_request() -> Policy {
    Policy::default().backoff(HOUR, HOUR)
}

/// Pings of twenty keys in turn.
fn turns(numbers: Range<i64>) -> impl Iterator<Item = Ping> {
    numbers.map(|n| ping(&format!("k{}", n % 20), n))
}

/// Waits until `sessions` counts no more than the four lanes that run by themselves and one shared transaction.
async fn until_few(store: &Postgres, sessions: &str) {
    wait_until(sessions, async || store.count(sessions).await, |count| *count <= 5).await;
}

async fn effect(ping: Ping, tx: &mut Tx) -> Outcome {
    sqlx::query("INSERT INTO effect VALUES ($1)").bind(ping.n).execute(&mut **tx).await?;
    Ok(())
}

async fn waits(ping: Ping, tx: &mut Tx) -> Outcome {
    if ping.n == 7 {
        sqlx::query("UPDATE account SET balance = 1").execute(&mut **tx).await?;
    }
    effect(ping, tx).await
}

/// Its deadline alone would not end the statement: a rollback waits for it.
async fn a_statement_that_waits_for_a_lock_is_ended(TwentyKeys { store, log }: TwentyKeys) {
    let holder = lock_account(&store).await;

    let policy = Policy::default()
        .attempts(u32::MAX)
        .backoff(Duration::from_millis(10), Duration::from_millis(20))
        .deadline(Duration::from_millis(200));
    let worker = Service::new("worker", store.clone(), log).on(waits).retry(policy);
    let running =
        serve_with(Timing { min_statement_timeout: Duration::from_millis(300), ..Timing::QUICK }, worker).await;
    store.until_count("SELECT count(*) FROM effect WHERE n <> 7", 19).await;
    store.until_count("SELECT count(*) FROM malote.parked", 1).await;
    holder.rollback().await.unwrap();
    store.until_count("SELECT count(*) FROM effect", 20).await;
    running.stop().await;
}

/// One ends its connection and hears of it; of another's the server ends it while it does something else.
async fn disconnects(ping: Ping, tx: &mut Tx, store: &Postgres) -> Outcome {
    let pid: i32 = sqlx::query_scalar("SELECT pg_backend_pid()").fetch_one(&mut **tx).await?;
    let end = sqlx::query("SELECT pg_terminate_backend($1)").bind(pid);
    match ping.n {
        7 => end.execute(&mut **tx).await.map(drop)?,
        12 => end.execute(store.pool()).await.map(drop)?,
        _ => effect(ping, tx).await?,
    }
    Ok(())
}

async fn a_message_that_takes_its_connection_along_is_found(TwentyKeys { store, log }: TwentyKeys) {
    let policy = Policy::default().attempts(2).backoff(Duration::from_millis(5), Duration::from_millis(40));
    let worker = Service::new("worker", store.clone(), log).on(with(store.clone(), disconnects)).retry(policy);
    let running = serve(worker).await;
    store.until_count("SELECT count(*) FROM effect", 18).await;
    store.until_count("SELECT count(*) FROM malote.dead WHERE key IN ('k7', 'k12') AND attempts = 2", 2).await;
    running.stop().await;
    assert_eq!(store.count("SELECT count(*) FROM malote.inbox WHERE state = 'done'").await, 18);
}

/// Fails when it is not parked yet.
async fn fails_first(ping: &Ping, tx: &mut Tx) -> Outcome {
    let parked = sqlx::query_scalar("SELECT count(*) FROM malote.parked WHERE key = $1").bind(&ping.key);
    let parked: i64 = parked.fetch_one(&mut **tx).await?;
    if parked == 0 { Err(Failure::retry("not yet")) } else { Ok(()) }
}

/// Fails at first; then one of them hangs.
async fn hangs(ping: Ping, tx: &mut Tx, hung: &Arc<Notify>) -> Outcome {
    fails_first(&ping, tx).await?;
    if ping.n == 7 {
        hung.notify_one();
        std::future::pending::<()>().await;
    }
    effect(ping, tx).await
}

async fn a_handler_that_hangs_when_tried_again_keeps_no_other_waiting(TwentyKeys { store, log }: TwentyKeys) {
    let hung = Arc::new(Notify::new());
    let worker = Service::new("worker", store.clone(), log).on(with(hung.clone(), hangs)).retry(without_deadline());
    let running = serve_with(Timing { handler_grace: Duration::ZERO, ..IMPATIENT }, worker).await;
    signal("a handler hangs", hung.notified()).await;
    store.until_count("SELECT count(*) FROM effect", 19).await;
    running.stop().await;
    let due = "SELECT count(*) FROM malote.lane JOIN malote.parked USING (consumer, topic, key) \
               WHERE key = 'k7' AND due_at <= malote.clock() AND begun = 0";
    assert_eq!(store.count(due).await, 1, "handed back at the stop");
}

/// Fails at first; then all of them but one hang until they are let go.
async fn all_but_one_hang(ping: Ping, tx: &mut Tx, gate: &Arc<Semaphore>) -> Outcome {
    fails_first(&ping, tx).await?;
    if ping.n != 7 {
        let _ = gate.acquire().await?;
    }
    effect(ping, tx).await
}

/// A few do so with a connection each; the others wait for a place, which is no attempt, and what is well gets through.
async fn when_most_hang_the_others_have_connections(TwentyKeys { store, log }: TwentyKeys) {
    let gate = Arc::new(Semaphore::new(0));
    let worker = Service::new("worker", store.clone(), log).on(with(gate.clone(), all_but_one_hang));
    let running = serve_with(IMPATIENT, worker.retry(without_deadline().attempts(2)).without_circuit_breaker()).await;
    store.until_count("SELECT count(*) FROM effect", 1).await;
    until_few(&store, IN_TRANSACTION).await;
    gate.add_permits(20);
    store.until_count("SELECT count(*) FROM effect", 20).await;
    running.stop().await;
    assert_eq!(store.count("SELECT count(*) FROM malote.dead").await, 0);
}

/// Fails at first; then all of them but one wait for a row that somebody has locked.
async fn all_but_one_wait(ping: Ping, tx: &mut Tx, waits: &Log<i64>) -> Outcome {
    fails_first(&ping, tx).await?;
    if ping.n != 7 {
        waits.add(ping.n);
        sqlx::query("SET LOCAL lock_timeout = 0").execute(&mut *tx).await?;
        sqlx::query("UPDATE account SET balance = 1").execute(&mut **tx).await?;
    }
    effect(ping, tx).await
}

/// What is given up over a statement has a connection until the server has ended that.
async fn when_most_wait_for_a_lock_the_others_have_connections(TwentyKeys { store, log }: TwentyKeys) {
    let holder = lock_account(&store).await;
    let waits = Log::default();
    let worker = Service::new("worker", store.clone(), log).on(with(waits.clone(), all_but_one_wait));
    // each timeout replaces a connection, and the first transaction of a new one is several times slower
    let timing = Timing { retry_tx_timeout: Duration::from_millis(500), ..Timing::QUICK };
    let running =
        serve_with(timing, worker.retry(without_deadline().attempts(u32::MAX)).without_circuit_breaker()).await;
    let waiting =
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'";
    store.until_count("SELECT count(*) FROM effect", 1).await;
    // more waits than the pool has connections
    waits.until(|all| all.len() > 10).await;
    until_few(&store, waiting).await;
    holder.rollback().await.unwrap();
    store.until_count("SELECT count(*) FROM effect", 20).await;
    running.stop().await;
}

/// The first eight fail at first, and hang until they are let go.
async fn eight_hang(ping: Ping, tx: &mut Tx, (hung, gate): &(Arc<Notify>, Arc<Semaphore>)) -> Outcome {
    if ping.n < 8 {
        fails_first(&ping, tx).await?;
        hung.notify_one();
        let _ = gate.acquire().await?;
    }
    effect(ping, tx).await
}

/// Of what was claimed together one may have gone when the rest is handed back.
async fn an_erased_key_holds_up_no_other(TwentyKeys { store, log }: TwentyKeys) {
    let (hung, gate) = (Arc::new(Notify::new()), Arc::new(Semaphore::new(0)));
    let worker = Service::new("worker", store.clone(), log).on(with((hung.clone(), gate.clone()), eight_hang));
    let running = serve(worker.retry(on_request().deadline(HOUR))).await;
    store.until_count("SELECT count(*) FROM malote.parked", 8).await;
    assert_eq!(store.retry_now(&act(), &Filter::default(), false).await.unwrap().done, 8);
    signal("a handler hangs", hung.notified()).await;
    assert_eq!(store.erase(&act(), "k7", false).await.unwrap().done, 1);
    gate.add_permits(20);
    store.until_count("SELECT count(*) FROM effect", 19).await;
    running.stop().await;
}

/// Fails at first; what comes behind hangs until it is let go.
async fn hangs_behind(ping: Ping, tx: &mut Tx, gate: &Arc<Semaphore>) -> Outcome {
    match ping.n {
        ..20 => fails_first(&ping, tx).await?,
        _ => drop(gate.acquire().await?),
    }
    effect(ping, tx).await
}

/// What a process died over goes alone; what follows it has no connection of its own beside the others.
async fn when_most_hang_after_a_death_the_others_have_connections(TwentyKeys { store, log }: TwentyKeys) {
    let gate = Arc::new(Semaphore::new(0));
    let worker = Service::new("worker", store.clone(), log.clone()).on(with(gate.clone(), hangs_behind));
    let running = serve_with(IMPATIENT, worker.retry(on_request().deadline(HOUR)).without_circuit_breaker()).await;
    store.until_count("SELECT count(*) FROM malote.parked", 20).await;
    deliver(&log, turns(20..40)).await;
    store.until_count("SELECT count(*) FROM malote.parked", 40).await;
    store.execute("UPDATE malote.parked SET begun = 1 WHERE attempts > 0").await;
    store.execute("UPDATE malote.lane SET due_at = malote.clock()").await;
    store.until_count("SELECT count(*) FROM effect", 20).await;
    until_few(&store, IN_TRANSACTION).await;
    gate.add_permits(20);
    store.until_count("SELECT count(*) FROM effect", 40).await;
    running.stop().await;
}

/// Fails at first; then those of five keys take longer than a transaction is shared for.
async fn five_are_slow(ping: Ping, tx: &mut Tx) -> Outcome {
    if ping.n % 20 < 5 {
        if ping.n < 20 {
            fails_first(&ping, tx).await?;
        }
        tokio::time::sleep(Duration::from_millis(150)).await; // longer than the timeout
    }
    effect(ping, tx).await
}

/// There are four places for what is slow: no key keeps one until nothing is left of it.
async fn slow_keys_take_turns(TwentyKeys { store, log }: TwentyKeys) {
    let worker = Service::new("worker", store.clone(), log.clone()).on(five_are_slow);
    let running = serve_with(IMPATIENT, worker.retry(on_request())).await;
    store.until_count("SELECT count(*) FROM malote.parked", 5).await;
    deliver(&log, turns(20..200)).await;
    store.until_count("SELECT count(*) FROM malote.parked", 50).await;
    store.execute("UPDATE malote.lane SET due_at = malote.clock()").await;
    store.until_count("SELECT count(DISTINCT n % 20) FROM effect WHERE n % 20 < 5", 5).await;
    let longest = "WITH slow AS (SELECT n % 20 AS key, at FROM effect WHERE n % 20 < 5) \
                   SELECT count(*) FROM slow WHERE at <= ANY (SELECT min(at) FROM slow GROUP BY key) \
                   GROUP BY key ORDER BY 1 DESC LIMIT 1";
    assert!(store.count(longest).await < 8, "one had to wait until another was through");
    running.stop().await;
}
