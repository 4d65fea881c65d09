//! Transactions: no connection is handed out inside one, and no swallowed error is taken for success.

use crate::common::{
    changed, execute, migrated, open, open_with, outbox, publish, publishing, scalar, sealer, until_blocked,
};
use chrono::{DateTime, Utc};
use futures::FutureExt;
use malote_core::{Class, Envelope, Expectation, Message, Store, Transaction};
use malote_postgres::Postgres;
use malote_testkit::{proxy::Proxy, servers, wait::wait_until};
use sqlx::{Connection, Executor, PgConnection};
use std::{net::ToSocketAddrs, time::Duration};

/// A store behind a proxy, with one connection; and a second one on the straight way.
async fn behind_proxy(delay: Duration) -> Option<(Proxy, Postgres, PgConnection)> {
    behind_proxy_with(1, delay).await
}

async fn behind_proxy_with(connections: u32, delay: Duration) -> Option<(Proxy, Postgres, PgConnection)> {
    let url = servers::fresh_database("store")?;
    let authority = url.split('@').nth(1).unwrap().split('/').next().unwrap().to_owned();
    let server = authority.to_socket_addrs().unwrap().next().unwrap();
    let proxy = Proxy::before(server, Duration::ZERO).await.unwrap();
    let through = url.replace(&authority, &format!("127.0.0.1:{}", proxy.port()));
    let store = migrated(Postgres::builder(through).connections(connections)).await;
    execute(&store, "CREATE TABLE n (n int)").await;
    proxy.set_delay(delay);
    Some((proxy, store, PgConnection::connect(&url).await.unwrap()))
}

/// Waits until the pool has a connection, and none is borrowed.
async fn until_all_are_back(store: &Postgres) {
    let connections = async || (store.pool().num_idle(), store.pool().size() as usize);
    wait_until("all connections are idle", connections, |&(idle, all)| idle > 0 && idle == all).await;
}

/// How many rows of the table `n` another connection sees.
async fn committed_rows(watcher: &mut PgConnection) -> i64 {
    sqlx::query_scalar("SELECT count(*) FROM n").fetch_one(watcher).await.unwrap()
}

/// The begin is given up at many instants of its way there and back; each time the next borrower
/// writes, and another connection sees it.
#[tokio::test]
async fn a_begin_that_was_given_up_is_no_ones_transaction() {
    let way = Duration::from_micros(700);
    let Some((_proxy, store, mut watcher)) = behind_proxy(way).await else { return };
    let mut dice = fastrand::Rng::with_seed(30);
    for n in 0..40 {
        let instant = Duration::from_micros(dice.u64(0..4_000));
        // malote's own, and what a service may do on the pool
        if n % 2 == 0 {
            drop(tokio::time::timeout(instant, store.begin(sealer())).await);
        } else {
            drop(tokio::time::timeout(instant, store.pool().begin()).await);
        }
        sqlx::query("INSERT INTO n VALUES ($1)").bind(n).execute(store.pool()).await.unwrap();
        let seen = committed_rows(&mut watcher).await;
        assert_eq!(seen, i64::from(n) + 1, "the write went into a transaction that nobody commits");
    }
}

/// The answer to the begin is still on its way when the connection goes back.
#[tokio::test]
async fn what_was_begun_is_ended_when_its_answer_has_come() {
    let Some((_proxy, store, mut watcher)) = behind_proxy(Duration::from_millis(20)).await else { return };
    for n in 1..=4_i64 {
        until_all_are_back(&store).await;
        let mut begin =
            if n % 2 == 0 { store.pool().begin().map(drop).boxed() } else { store.begin(sealer()).map(drop).boxed() };
        assert!(futures::poll!(&mut begin).is_pending());
        drop(begin);
        execute(&store, "INSERT INTO n VALUES (1)").await;
        assert_eq!(committed_rows(&mut watcher).await, n, "the write went into a transaction that nobody commits");
    }
}

/// sqlx does not know of such a transaction. Its answer may still be on the way when the connection goes back.
#[tokio::test]
async fn a_transaction_that_a_statement_began_ends_when_its_connection_returns() {
    let Some((_proxy, store, mut watcher)) = behind_proxy(Duration::from_millis(5)).await else { return };
    for (n, is_awaited) in [(1, true), (2, false)] {
        let mut connection = store.pool().acquire().await.unwrap();
        let begin = connection.execute("BEGIN");
        if is_awaited {
            begin.await.unwrap();
        } else {
            assert!(begin.now_or_never().is_none());
        }
        drop(connection);
        execute(&store, "INSERT INTO n VALUES (1)").await;
        assert_eq!(committed_rows(&mut watcher).await, n, "the write went into a transaction that nobody commits");
    }
}

/// Whatever a transaction was doing when it was dropped, and wherever: on no runtime, too.
#[tokio::test]
async fn a_dropped_transaction_leaves_a_clean_connection() {
    let Some((_proxy, store, mut watcher)) = behind_proxy(Duration::ZERO).await else { return };
    for n in 0..4 {
        let mut tx = store.begin(sealer()).await.unwrap();
        tx.execute("INSERT INTO n VALUES (0)").await.unwrap();
        match n {
            0 => drop(tx),
            1 => {
                watcher.execute("SELECT pg_advisory_lock(1)").await.unwrap();
                let waiters = "SELECT count(*) FROM pg_locks WHERE pg_backend_pid() = ANY (pg_blocking_pids(pid))";
                let waiters = async || sqlx::query_scalar(waiters).fetch_one(&mut watcher).await.unwrap();
                tokio::select! {
                    _ = tx.execute("SELECT pg_advisory_xact_lock(1)") => panic!("the lock is held"),
                    _ = wait_until("the statement is blocked", waiters, |count: &i64| *count > 0) => {}
                }
                drop(tx);
                watcher.execute("SELECT pg_advisory_unlock(1)").await.unwrap();
            }
            2 => {
                tx.execute("SELECT 1 / 0").await.unwrap_err();
                drop(tx);
            }
            _ => std::thread::spawn(move || drop(tx)).join().unwrap(),
        }
        assert_eq!(scalar::<i64>(&store, "SELECT count(*) FROM n").await, 0);
        execute(&store, "INSERT INTO n VALUES (1)").await;
        assert_eq!(committed_rows(&mut watcher).await, 1, "the next borrower's write was not committed");
        execute(&store, "TRUNCATE n").await;
    }
}

/// Nobody hears any more how it ended, on no runtime either; the next borrower's write is its own.
#[tokio::test]
async fn an_end_that_was_given_up_leaves_a_clean_connection() {
    let Some((_proxy, store, mut watcher)) = behind_proxy(Duration::from_millis(20)).await else { return };
    for commits in [true, false] {
        let mut tx = store.begin(sealer()).await.unwrap();
        tx.publish(changed("a", 1)).await.unwrap();
        let mut end = if commits { tx.commit().boxed() } else { tx.rollback().boxed() };
        assert!(futures::poll!(&mut end).is_pending());
        std::thread::spawn(move || drop(end)).join().unwrap();
        execute(&store, "INSERT INTO n VALUES (1)").await;
    }
    assert_eq!(committed_rows(&mut watcher).await, 2);
}

/// sqlx rolls back everything when the begin of a nested transaction is given up, and each statement is a transaction
/// of its own from then on.
#[tokio::test]
async fn nothing_is_published_after_a_rollback_that_nobody_asked_for() {
    let Some((_proxy, store, mut watcher)) = behind_proxy(Duration::from_millis(20)).await else { return };
    let mut tx = store.begin(sealer()).await.unwrap();
    tx.execute("INSERT INTO n VALUES (1)").await.unwrap();
    assert!(Connection::begin(&mut *tx).now_or_never().is_none());
    assert_eq!(tx.check().unwrap_err().class, Class::Final);
    let published = tx.publish(changed("a", 1)).await;
    let committed = tx.commit().await;
    let seen: i64 = sqlx::query_scalar("SELECT count(*) FROM malote.outbox").fetch_one(&mut watcher).await.unwrap();
    assert_eq!((published.is_err(), committed.is_err(), seen), (true, true, 0));
}

/// Each statement is a transaction of its own from then on: what it says would be true whatever becomes of the rest.
#[tokio::test]
async fn nothing_is_published_in_a_transaction_that_a_statement_has_ended() {
    let Some(store) = open().await else { return };
    execute(&store, "CREATE TABLE n (n int)").await;
    let counts = "SELECT (SELECT count(*) FROM malote.outbox) + (SELECT count(*) FROM malote.scheduled)
                       + (SELECT count(*) FROM malote.flow)";
    // each event ends a flow of its key, and begins the next one
    let kind = sealed("a").kind;
    let ends = vec![kind.clone()];
    store.expect(Expectation { consumer: "shop".into(), begins: kind, ends, within: Duration::from_secs(60) });
    for end in ["ROLLBACK", "COMMIT", "ROLLBACK; BEGIN", "COMMIT; BEGIN"] {
        for last in 0..3 {
            let mut tx = publishing(&store, "a", 1).await;
            tx.execute("INSERT INTO n VALUES (1)").await.unwrap();
            tx.execute(end).await.unwrap();
            let before: i64 = scalar(&store, counts).await;
            let error = match last {
                0 => tx.publish(changed("a", 2)).await.map(drop),
                1 => tx.append(["b", "c"].map(sealed).into()).await,
                _ => tx.schedule(changed("a", 2), Duration::ZERO).await.map(drop),
            }
            .unwrap_err();
            assert!(error.class == Class::Final && error.to_string().contains("tx.commit()"), "{end}: {error}");
            let is_open = end.ends_with("BEGIN");
            assert_eq!(tx.commit().await.is_ok(), is_open, "{end}, then {last}");
            let after: i64 = scalar(&store, counts).await;
            assert_eq!(after, before, "{end}, then {last}");
        }
    }
}

/// PostgreSQL answers COMMIT of a dead transaction with a rollback and no error.
#[tokio::test]
async fn a_swallowed_error_is_not_committed() {
    let Some(store) = open().await else { return };
    execute(&store, "CREATE TABLE n (n int PRIMARY KEY); INSERT INTO n VALUES (1)").await;
    let mut tx = publishing(&store, "a", 1).await;
    let _swallowed = tx.execute("INSERT INTO n VALUES (1)").await;
    let error = tx.commit().await.unwrap_err();
    assert_eq!(error.class, Class::Final);
    assert!(error.to_string().contains("tx.attempt()"), "{error}");

    let mut tx = store.begin(sealer()).await.unwrap();
    let tried = tx.attempt(async |tx| tx.execute("INSERT INTO n VALUES (1)").await.map(drop)).await.unwrap();
    assert!(tried.is_err());
    let kept = tx.attempt(async |tx| tx.execute("INSERT INTO n VALUES (2)").await.map(drop)).await.unwrap();
    assert!(kept.is_ok());
    let nested = tx.attempt(async |tx| {
        tx.attempt(async |tx| tx.execute("INSERT INTO n VALUES (3)").await.map(drop)).await.unwrap().unwrap();
        Err::<(), _>("all of it")
    });
    assert_eq!(nested.await.unwrap(), Err("all of it"));
    tx.publish(changed("b", 1)).await.unwrap();
    tx.commit().await.unwrap();
    let kept: Vec<i32> = sqlx::query_scalar("SELECT n FROM n ORDER BY n").fetch_all(store.pool()).await.unwrap();
    assert_eq!(kept, [1, 2]);
    assert_eq!(outbox(&store).await.len(), 1);
}

#[tokio::test]
async fn a_constraint_that_is_checked_at_commit_blames_the_rows() {
    let Some(store) = open().await else { return };
    let make = "CREATE TABLE parent (n int PRIMARY KEY); \
                CREATE TABLE child (n int REFERENCES parent (n) DEFERRABLE INITIALLY DEFERRED)";
    execute(&store, make).await;
    let mut tx = store.begin(sealer()).await.unwrap();
    tx.execute("INSERT INTO child VALUES (1)").await.unwrap();
    let error = tx.commit().await.unwrap_err();
    assert!(store.blames_rows(&error), "{error:?}");
}

/// Nobody knows what belongs to it.
#[tokio::test]
async fn an_attempt_that_was_given_up_cannot_be_committed() {
    let Some(store) = open().await else { return };
    let mut tx = store.begin(sealer()).await.unwrap();
    let (begin, begun) = tokio::sync::oneshot::channel();
    let attempt = tx.attempt(async |_| {
        begin.send(()).unwrap();
        std::future::pending::<Result<(), ()>>().await
    });
    tokio::select! {
        ended = attempt => panic!("{ended:?}"),
        _ = begun => {}
    }
    assert_eq!(tx.commit().await.unwrap_err().class, Class::Final);
}

/// It may have the connection of the last one, and neither its time nor what was set for it.
#[tokio::test]
async fn a_transaction_begins_anew() {
    let Some(store) = open().await else { return };
    for _ in 0..10 {
        let before: DateTime<Utc> = scalar(&store, "SELECT clock_timestamp()").await;
        let mut tx = store.begin(sealer()).await.unwrap();
        let set = "SELECT now(), current_setting('transaction_isolation'), current_setting('statement_timeout')";
        let (since, isolation, limit): (DateTime<Utc>, String, String) =
            sqlx::query_as(set).fetch_one(&mut *tx).await.unwrap();
        assert!(since >= before, "it began at {since}, and that was before {before}");
        assert_eq!((&*isolation, &*limit), ("read committed", "0"));
        tx.commit().await.unwrap();
        let mut other = store.begin_bounded(sealer(), Duration::from_secs(700)).await.unwrap();
        other.execute("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE").await.unwrap();
        other.commit().await.unwrap();
    }
}

/// Whoever asks the pool gets all of its connections, also the one that a transaction had last.
#[tokio::test]
async fn a_connection_that_nobody_wants_is_the_pools() {
    let Some(store) = open_with(|builder| builder.connections(2)).await else { return };
    // none is kept while the pool has no other
    until_all_are_back(&store).await;
    store.begin(sealer()).await.unwrap().commit().await.unwrap();
    let (_first, _second) = (store.pool().acquire().await.unwrap(), store.pool().acquire().await.unwrap());
}

/// The server restarts between two uses: connections that it closed are replaced, not handed out.
#[tokio::test]
async fn connections_that_died_in_the_pool_are_replaced() {
    for connections in [1, 5] {
        let Some((proxy, store, mut watcher)) = behind_proxy_with(connections, Duration::ZERO).await else { return };
        for _ in 0..5 {
            proxy.cut();
            let mut open = Vec::new();
            for _ in 0..connections.div_ceil(2) {
                open.push(store.begin(sealer()).await.unwrap());
            }
            for mut tx in open {
                tx.publish(changed("a", 1)).await.unwrap();
                tx.commit().await.unwrap();
            }
        }
        let rows: i64 = sqlx::query_scalar("SELECT count(*) FROM malote.outbox").fetch_one(&mut watcher).await.unwrap();
        assert_eq!(rows, i64::from(5 * connections.div_ceil(2)));
    }
}

/// A connection whose transaction began before the loss, and was committed after it, is as old as the others.
#[tokio::test]
async fn a_connection_that_was_in_use_when_the_server_was_lost_is_replaced() {
    let Some((_proxy, store, _watcher)) = behind_proxy_with(3, Duration::from_millis(20)).await else { return };
    until_all_are_back(&store).await;
    let mut begin = store.begin(sealer()).boxed();
    assert!(futures::poll!(&mut begin).is_pending());
    store.classify(&sqlx::Error::WorkerCrashed);
    let mut backends = Vec::new();
    for begin in [begin, store.begin(sealer()).boxed()] {
        let mut tx = begin.await.unwrap();
        let backend: i32 = sqlx::query_scalar("SELECT pg_backend_pid()").fetch_one(&mut *tx).await.unwrap();
        backends.push(backend);
        tx.commit().await.unwrap();
    }
    assert_ne!(backends[0], backends[1]);
}

/// A connection that waits for the next transaction is no way around it.
#[tokio::test]
async fn nothing_begins_once_the_pool_is_closed() {
    let Some(store) = open().await else { return };
    store.begin(sealer()).await.unwrap().commit().await.unwrap();
    let closed = store.pool().close();
    store.begin(sealer()).await.map(drop).unwrap_err();
    closed.await;
}

/// The server heeds a cancellation between two statements: what was committed by then stays so, and is told so.
#[tokio::test]
async fn a_cancellation_that_comes_too_late_is_no_refusal() {
    // only where commits reach the disk can they be made slow
    let Some(server) = servers::Postgres::builder().fsync(true).start_or_skip() else { return };
    let store = Postgres::connect(&server.url("postgres")).await.unwrap();
    let mut tx = store.begin(sealer()).await.unwrap();
    tx.execute("CREATE TABLE kept (); SET LOCAL commit_delay = 100000; SET LOCAL commit_siblings = 0").await.unwrap();
    let backend: i32 = sqlx::query_scalar("SELECT pg_backend_pid()").fetch_one(&mut *tx).await.unwrap();
    let commit = tokio::spawn(tx.commit());
    let cancel = "SELECT count(pg_cancel_backend(pid)) = 1 FROM pg_stat_activity
                   WHERE pid = $1 AND state = 'active' AND query LIKE '%COMMIT%'";
    let cancel = async || sqlx::query_scalar(cancel).bind(backend).fetch_one(store.pool()).await.unwrap();
    wait_until("it was cancelled, or is done", cancel, |cancelled| *cancelled || commit.is_finished()).await;
    let committed = commit.await.unwrap();
    let kept: bool = scalar(&store, "SELECT to_regclass('kept') IS NOT NULL").await;
    assert_eq!(committed.is_ok(), kept, "{committed:?}");
}

/// Lost while the commit is on its way: it may have taken effect, and nothing else is claimed.
#[tokio::test]
async fn a_commit_whose_answer_is_lost_is_unknown() {
    let Some((proxy, store, mut watcher)) = behind_proxy_with(3, Duration::ZERO).await else { return };
    // the commit waits in the server until its answer can no longer pass
    let gate = "CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql AS
                    'BEGIN PERFORM pg_advisory_xact_lock(7); RETURN NULL; END';
                CREATE CONSTRAINT TRIGGER wait AFTER INSERT ON n INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION wait();
                SELECT pg_advisory_lock(7)";
    watcher.execute(gate).await.unwrap();
    let mut tx = store.begin(sealer()).await.unwrap();
    tx.execute("INSERT INTO n VALUES (1)").await.unwrap();
    let commit = tokio::spawn(tx.commit());
    until_blocked(&store, 1).await;
    proxy.set_delay(Duration::from_secs(3600));
    watcher.execute("SELECT pg_advisory_unlock(7)").await.unwrap();
    wait_until("the commit took effect", async || committed_rows(&mut watcher).await, |rows| *rows == 1).await;
    proxy.cut();
    assert_eq!(commit.await.unwrap().unwrap_err().class, Class::Unknown);
}

/// A server that turned read-only (a demoted one) is left as soon as it says so.
#[tokio::test]
async fn a_read_only_connection_is_replaced() {
    let Some(store) = open_with(|builder| builder.connections(1)).await else { return };
    // this session only, as if the others went to the new primary
    execute(&store, "SET default_transaction_read_only = on").await;
    let mut tx = store.begin(sealer()).await.unwrap();
    let error = tx.publish(changed("a", 1)).await.unwrap_err();
    assert_eq!(error.class, Class::Transient);
    drop(tx);
    publish(&store, "a", 1).await;
}

/// An error is printed in many places; the row that it is about is in none of them.
#[tokio::test]
async fn an_error_does_not_show_the_payload() {
    let Some(store) = open().await else { return };
    execute(&store, "ALTER TABLE malote.outbox ADD CHECK (key <> 'refused')").await;
    let mut tx = publishing(&store, "secret", 1).await;
    let error = tx.publish(changed("refused", 1)).await.unwrap_err();
    let printed = format!("{error} {error:?}");
    assert!(printed.contains("violates check constraint") && !printed.contains("Failing row"), "{printed}");
}

fn sealed(key: &str) -> Envelope {
    sealer().seal(Message::of(&changed(key, 1)).unwrap()).unwrap()
}
