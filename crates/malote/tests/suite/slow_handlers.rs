//! What a message does to its transaction, or to its time, holds its own key up, and the others for a moment.

use crate::common::*;
use malote::{
    Failure, Outbox, Outcome, Runtime, Service,
    inspect::{Act, Filter, Inspect},
    postgres::{Postgres, Tx},
    retry::Policy,
    with,
};
use std::{
    ops::Range,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::{Notify, Semaphore};

/// A store with room for effects, and a log that holds a ping of each of twenty keys.
async fn twenty() -> Option<(Postgres, Arc<dyn malote::Transport>)> {
    let store = Postgres::fresh("worker").await?;
    store.execute("CREATE TABLE effect (n bigint)").await;
    let log = log().await;
    deliver(&log, turns(0..20)).await;
    Some((store, log))
}

/// Pings of twenty keys in turn.
fn turns(numbers: Range<i64>) -> impl Iterator<Item = Ping> {
    numbers.map(|n| ping(&format!("k{}", n % 20), n))
}

async fn effect(ping: Ping, tx: &mut Tx) -> Outcome {
    sqlx::query("INSERT INTO effect VALUES ($1)").bind(ping.n).execute(&mut **tx).await?;
    Ok(())
}

async fn waits(ping: Ping, tx: &mut Tx, _: &()) -> Outcome {
    if ping.n == 7 {
        sqlx::query("UPDATE account SET balance = 1").execute(&mut **tx).await?;
    }
    effect(ping, tx).await
}

/// Its deadline alone would not end the statement: a rollback waits for it.
#[tokio::test(flavor = "multi_thread")]
async fn ac_052_a_statement_that_waits_for_a_lock_is_ended() {
    let Some((store, log)) = twenty().await else { return };
    store.execute("CREATE TABLE account (balance bigint)").await;
    store.execute("INSERT INTO account VALUES (0)").await;
    let mut holder = Outbox::new("maker", store.clone()).begin().await.unwrap();
    sqlx::query("UPDATE account SET balance = 2").execute(&mut *holder).await.unwrap();

    let policy = Policy::default().attempts(1_000).deadline(Duration::from_millis(100));
    let worker = Service::new("worker", store.clone(), log).on(with((), waits)).retry(policy);
    let running = start(Runtime::new().with(worker)).await;
    store.until_count("SELECT count(*) FROM effect WHERE n <> 7", 19).await;
    assert_eq!(store.count("SELECT count(*) FROM malote.parked").await, 1);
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

#[tokio::test(flavor = "multi_thread")]
async fn a_message_that_takes_its_connection_along_is_found() {
    let Some((store, log)) = twenty().await else { return };
    let policy = Policy::default().attempts(2).backoff(Duration::from_millis(5), Duration::from_millis(40));
    let worker = Service::new("worker", store.clone(), log).on(with(store.clone(), disconnects)).retry(policy);
    let running = start(Runtime::new().with(worker)).await;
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

#[tokio::test(flavor = "multi_thread")]
async fn a_handler_that_hangs_when_tried_again_keeps_no_other_waiting() {
    let Some((store, log)) = twenty().await else { return };
    let hung = Arc::new(Notify::new());
    let policy = Policy::default()
        .backoff(Duration::from_millis(100), Duration::from_millis(200))
        .deadline(Duration::from_secs(3_600));
    let worker = Service::new("worker", store.clone(), log).on(with(hung.clone(), hangs)).retry(policy);
    let running = start(Runtime::new().with(worker)).await;
    hung.notified().await;
    store.until_count("SELECT count(*) FROM effect", 19).await;
    running.stop().await;
    let due = "SELECT count(*) FROM malote.lane JOIN malote.parked USING (consumer, topic, key) \
               WHERE key = 'k7' AND due_at <= malote.clock() AND begun = 0";
    assert_eq!(store.count(due).await, 1, "handed back at the stop");
}

/// Fails at first; then all of them but one hang until they are let go.
async fn crowds(ping: Ping, tx: &mut Tx, exit: &Arc<Semaphore>) -> Outcome {
    fails_first(&ping, tx).await?;
    if ping.n != 7 {
        let _ = exit.acquire().await?;
    }
    effect(ping, tx).await
}

/// A few do so with a connection each; the others wait for a place, which is no attempt, and what is well gets through.
#[tokio::test(flavor = "multi_thread")]
async fn when_most_hang_the_others_have_connections() {
    let Some((store, log)) = twenty().await else { return };
    let exit = Arc::new(Semaphore::new(0));
    let policy = Policy::default().attempts(2).backoff(Duration::from_millis(100), Duration::from_millis(200));
    let worker = Service::new("worker", store.clone(), log)
        .on(with(exit.clone(), crowds))
        .retry(policy.deadline(Duration::from_secs(3_600)));
    let running = start(Runtime::new().with(worker)).await;
    store.until_count("SELECT count(*) FROM effect", 1).await;
    let hanging =
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND state = 'idle in transaction'";
    assert!(store.count(hanging).await <= 6);
    exit.add_permits(20);
    store.until_count("SELECT count(*) FROM effect", 20).await;
    running.stop().await;
    assert_eq!(store.count("SELECT count(*) FROM malote.dead").await, 0);
}

/// Fails at first; then all of them but one wait for a row that somebody has locked.
async fn queues(ping: Ping, tx: &mut Tx, _: &()) -> Outcome {
    fails_first(&ping, tx).await?;
    if ping.n != 7 {
        sqlx::query("UPDATE account SET balance = 1").execute(&mut **tx).await?;
    }
    effect(ping, tx).await
}

/// What is given up over a statement has a connection until the server has ended that.
#[tokio::test(flavor = "multi_thread")]
async fn when_most_wait_for_a_lock_the_others_have_connections() {
    let Some((store, log)) = twenty().await else { return };
    store.execute("CREATE TABLE account (balance bigint)").await;
    store.execute("INSERT INTO account VALUES (0)").await;
    let mut holder = Outbox::new("maker", store.clone()).begin().await.unwrap();
    sqlx::query("UPDATE account SET balance = 2").execute(&mut *holder).await.unwrap();
    let policy = Policy::default().backoff(Duration::from_millis(100), Duration::from_millis(200));
    let worker = Service::new("worker", store.clone(), log)
        .on(with((), queues))
        .retry(policy.deadline(Duration::from_secs(3_600)));
    let running = start(Runtime::new().with(worker)).await;
    let waiting =
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'";
    store.until_count("SELECT count(*) FROM effect", 1).await;
    let end = Instant::now() + Duration::from_secs(6);
    while Instant::now() < end {
        let waiting = store.count(waiting).await;
        assert!(waiting <= 6, "{waiting} of ten connections");
        tokio::time::sleep(Duration::from_millis(50)).await; // between two looks
    }
    holder.rollback().await.unwrap();
    store.until_count("SELECT count(*) FROM effect", 20).await;
    running.stop().await;
}

/// The first eight fail at first, and hang until they are let go.
async fn eight_hang(ping: Ping, tx: &mut Tx, (hung, exit): &(Arc<Notify>, Arc<Semaphore>)) -> Outcome {
    if ping.n < 8 {
        fails_first(&ping, tx).await?;
        hung.notify_one();
        let _ = exit.acquire().await?;
    }
    effect(ping, tx).await
}

/// Of what was claimed together one may have gone when the rest is handed back.
#[tokio::test(flavor = "multi_thread")]
async fn an_erased_key_holds_up_no_other() {
    let Some((store, log)) = twenty().await else { return };
    let (hung, exit) = (Arc::new(Notify::new()), Arc::new(Semaphore::new(0)));
    let later = Duration::from_secs(3_600);
    let worker = Service::new("worker", store.clone(), log)
        .on(with((hung.clone(), exit.clone()), eight_hang))
        .retry(Policy::default().backoff(later, later).deadline(later));
    let running = start(Runtime::new().with(worker)).await;
    store.until_count("SELECT count(*) FROM malote.parked", 8).await;
    let act = Act { actor: "tester".into(), reason: "try it".into() };
    assert_eq!(store.retry_now(&act, &Filter::default(), false).await.unwrap().done, 8);
    hung.notified().await;
    assert_eq!(store.erase(&act, "k7", false).await.unwrap().done, 1);
    exit.add_permits(20);
    store.until_count("SELECT count(*) FROM effect", 19).await;
    running.stop().await;
}

/// Fails at first; what comes behind hangs until it is let go.
async fn hangs_behind(ping: Ping, tx: &mut Tx, exit: &Arc<Semaphore>) -> Outcome {
    match ping.n {
        ..20 => fails_first(&ping, tx).await?,
        _ => drop(exit.acquire().await?),
    }
    effect(ping, tx).await
}

/// What a process died over goes alone; what follows it has no connection of its own beside the others.
#[tokio::test(flavor = "multi_thread")]
async fn when_most_hang_after_a_death_the_others_have_connections() {
    let Some((store, log)) = twenty().await else { return };
    let (exit, later) = (Arc::new(Semaphore::new(0)), Duration::from_secs(3_600));
    let worker = Service::new("worker", store.clone(), log.clone())
        .on(with(exit.clone(), hangs_behind))
        .retry(Policy::default().backoff(later, later).deadline(later));
    let running = start(Runtime::new().with(worker)).await;
    store.until_count("SELECT count(*) FROM malote.parked", 20).await;
    deliver(&log, turns(20..40)).await;
    store.until_count("SELECT count(*) FROM malote.parked", 40).await;
    store.execute("UPDATE malote.parked SET begun = 1 WHERE attempts > 0").await;
    store.execute("UPDATE malote.lane SET due_at = malote.clock()").await;
    store.until_count("SELECT count(*) FROM effect", 20).await;
    let hanging =
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND state = 'idle in transaction'";
    assert!(store.count(hanging).await <= 6);
    exit.add_permits(20);
    store.until_count("SELECT count(*) FROM effect", 40).await;
    running.stop().await;
}

/// Fails at first; then those of five keys take longer than a transaction is shared for.
async fn plods(ping: Ping, tx: &mut Tx, _: &()) -> Outcome {
    if ping.n % 20 < 5 {
        if ping.n < 20 {
            fails_first(&ping, tx).await?;
        }
        tokio::time::sleep(Duration::from_millis(1_200)).await; // as a slow handler does
    }
    effect(ping, tx).await
}

/// There are four places for what is slow: no key keeps one until nothing is left of it.
#[tokio::test(flavor = "multi_thread")]
async fn slow_keys_take_turns() {
    let Some((store, log)) = twenty().await else { return };
    let later = Duration::from_secs(3_600);
    let worker = Service::new("worker", store.clone(), log.clone())
        .on(with((), plods))
        .retry(Policy::default().backoff(later, later));
    let running = start(Runtime::new().with(worker)).await;
    store.until_count("SELECT count(*) FROM malote.parked", 5).await;
    deliver(&log, turns(20..200)).await;
    store.until_count("SELECT count(*) FROM malote.parked", 50).await;
    store.execute("UPDATE malote.lane SET due_at = malote.clock()").await;
    store.until_count("SELECT count(DISTINCT n % 20) FROM effect WHERE n % 20 < 5", 5).await;
    let most =
        store.count("SELECT max(count) FROM (SELECT count(*) FROM effect WHERE n % 20 < 5 GROUP BY n % 20) AS a");
    assert!(most.await < 8, "one had to wait until another was through");
    running.stop().await;
}
