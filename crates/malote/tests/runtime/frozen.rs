//! A process that is frozen inside a handler blocks only the key of its message, and only for a while.

use crate::common::*;
use malote::{
    Outcome, Service,
    postgres::{Postgres, Tx},
    retry::Policy,
    sqlite::Sqlite,
    with,
};
use malote_testkit::{
    child::{ChildProcess, say, told},
    servers,
};
use sqlx::{Connection, Executor, SqliteConnection};
use std::{collections::BTreeSet, future::pending, time::Duration};

/// What is never done where it is handled first.
const ENDLESS: i64 = 0;

/// What was handled; none in a process that is to stand still.
type Handled = Option<Log<i64>>;

async fn work(ping: Ping, tx: &mut Tx, handled: &Handled) -> Outcome {
    match handled {
        Some(handled) => handled.add(ping.n),
        None if ping.n == ENDLESS => {
            let session: i32 = sqlx::query_scalar("SELECT pg_backend_pid()").fetch_one(&mut **tx).await?;
            say(session);
            pending::<()>().await;
        }
        None => {}
    }
    Ok(())
}

async fn worker(url: &str, log: &str, handled: Handled) -> Running {
    let store = Postgres::connect(url).await.unwrap();
    let service = Service::new("worker", store, log_at(log).await).on(with(handled, work));
    serve(service.retry(Policy::default().deadline(Duration::from_secs(4)))).await
}

/// The entry point of a worker process.
#[tokio::test(flavor = "multi_thread")]
async fn child() {
    let Some(words) = told() else { return };
    let _running = worker(&words[0], &words[1], None).await;
    pending::<()>().await;
}

/// Between two of its writes to the log, or it would hold up everybody there.
async fn freeze(other: &ChildProcess, log: &str) {
    let mut log = SqliteConnection::connect(&format!("sqlite://{log}")).await.unwrap();
    loop {
        other.signal("STOP");
        if log.execute("BEGIN IMMEDIATE; ROLLBACK").await.is_ok() {
            return;
        }
        other.signal("CONT");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_frozen_process_holds_up_the_key_of_its_message_only() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let (url, log) = (server.create_database("worker").unwrap(), temp_path("log.db"));
    Postgres::connect(&url).await.unwrap().migrate().await.unwrap();
    let store = Sqlite::fresh("asker").await.unwrap();
    let asking = serve(asker(&store, &log_at(&log).await)).await;

    ask(&store, [ping("held", ENDLESS)]).await;
    let other = ChildProcess::start_with(&[&url, &log]);
    let (other, session) = tokio::task::spawn_blocking(move || {
        let mut other = other;
        let session = other.hear().expect("it handles");
        (other, session)
    })
    .await
    .unwrap();
    freeze(&other, &log).await;

    ask(&store, [ping("held", 1)].into_iter().chain((2..64).map(|n| ping(&format!("k{n}"), n)))).await;
    let handled = Log::default();
    let successor = worker(&url, &log, Some(handled.clone())).await;
    let others = handled.until(|all: &[i64]| all.len() == 62).await;
    assert_eq!(others.into_iter().collect::<BTreeSet<_>>(), (2..64).collect(), "all but those of the key that is held");
    let open = format!("SELECT state FROM pg_stat_activity WHERE pid = {session}");
    assert_eq!(server.psql("worker", &open).unwrap(), "idle in transaction", "nobody waited for its end");

    // the server ends it
    let all = handled.until(|all: &[i64]| all.len() == 64).await;
    assert_eq!(all[62..], [ENDLESS, 1], "in order");
    drop(other);
    successor.stop().await;
    asking.stop().await;
}
