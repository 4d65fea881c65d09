//! A process that is frozen inside a handler blocks only the key of its message, and only for a while.

use crate::common::*;
use malote::{
    Outcome, Runtime, Service,
    postgres::{Postgres, Tx},
    retry::Policy,
    sqlite::Sqlite,
    with,
};
use malote_testkit::child::{ChildProcess, told};
use sqlx::Executor;
use std::{collections::BTreeSet, future::pending};

/// What is never done where it is handled first.
const ENDLESS: i64 = 0;

async fn work(ping: Ping, _: &mut Tx, handled: &Log<i64>) -> Outcome {
    handled.add(ping.n);
    Ok(())
}

/// Notes its session, and after how long the server ends it.
async fn hang(_: Ping, tx: &mut Tx, notes: &Notes) -> Outcome {
    let session = "SELECT pg_backend_pid() || ' ' || current_setting('idle_in_transaction_session_timeout')";
    notes.add(sqlx::query_scalar::<_, String>(session).fetch_one(&mut **tx).await?);
    pending().await
}

async fn worker(url: &str, log: &str) -> Service<Postgres> {
    let store = Postgres::connect(url).await.unwrap();
    Service::new("worker", store, log_at(log).await).retry(Policy::default().deadline(HOUR))
}

/// The entry point of a worker process.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "the entry point of a child process"]
async fn child() {
    let Some(words) = told() else { return };
    let worker = worker(&words[0], &words[1]).await.without_relay();
    serve_until_killed(worker.on(with(Notes(words[2].clone()), hang))).await;
}

/// Between two of its writes to the log, or it would hold up everybody there.
async fn freeze(other: &ChildProcess, log: &str) {
    let mut log = connect_to_log(log).await;
    log.execute("BEGIN IMMEDIATE").await.unwrap();
    other.signal("STOP");
    log.execute("ROLLBACK").await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_frozen_process_holds_up_the_key_of_its_message_only() {
    let Some((db, url)) = Postgres::shared("worker").await else { return };
    let (store, log, notes) = (Sqlite::fresh("asker").await.unwrap(), temp_path("log.db"), Notes::new());
    let asking = serve(asker(&store, &log_at(&log).await)).await;

    ask(&store, [ping("held", ENDLESS)]).await;
    let other = ChildProcess::start_with(&[&url, &log, &notes.0]);
    let note = notes.first("the handler runs").await;
    let (session, idle_timeout) = note.split_once(' ').unwrap();
    freeze(&other, &log).await;
    advance_log_clock(&log, HOUR).await;

    ask(&store, [ping("held", 1)].into_iter().chain((2..64).map(|n| ping(&format!("k{n}"), n)))).await;
    let handled = Log::default();
    let successor = Running::spawn(Runtime::new().with(worker(&url, &log).await.on(with(handled.clone(), work))));
    let others = handled.until(|all: &[i64]| all.len() >= 62).await;
    assert_eq!(others.into_iter().collect::<BTreeSet<_>>(), (2..64).collect(), "all but those of the key that is held");
    let open = format!("SELECT count(*) FROM pg_stat_activity WHERE pid = {session} AND state = 'idle in transaction'");
    assert_eq!(db.count(&open).await, 1, "nobody waited for its end");

    // the server would end the session soon after the handler's deadline; the test does so now
    assert_eq!(idle_timeout, "3605s");
    db.execute(&format!("SELECT pg_terminate_backend({session})")).await;
    let all = handled.until(|all: &[i64]| all.len() == 64).await;
    assert_eq!(all[62..], [ENDLESS, 1], "in order");
    drop(other);
    stop_all([successor, asking]).await;
}
