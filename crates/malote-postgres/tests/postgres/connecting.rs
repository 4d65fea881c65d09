//! Connecting, migrating, and wake-ups between processes.

use crate::common::{
    ADVISORY_LOCKS, LEASE, Relay, execute, migrated, open, open_with, publish, scalar, sealer, spawn, until_blocked,
};
use malote_core::{IdempotencyStore, ProcessId, Store};
use malote_postgres::Postgres;
use malote_testkit::{
    servers::{self, Port},
    wait::STALL_LIMIT,
};
use sqlx::Executor;
use std::time::Duration;
use uuid::Uuid;

/// The driver looks such a type up between preparing and running a statement, which an unnamed one would not survive.
#[tokio::test]
async fn types_of_the_service_work_with_the_setting_for_poolers() {
    let Some(store) = open_with(|builder| builder.behind_pooler(true).connections(1)).await else { return };
    execute(&store, "CREATE TYPE size AS ENUM ('small', 'large')").await;
    for commits in [true, false, true] {
        let mut tx = store.begin(sealer()).await.unwrap();
        for _ in 0..2 {
            sqlx::query("SELECT $1::text::size").bind("large").fetch_one(&mut *tx).await.unwrap();
        }
        if commits {
            tx.commit().await.unwrap();
        }
    }
}

/// Nobody listens there: it is said where nobody listens, and nothing that is secret.
#[tokio::test]
async fn a_connection_that_is_refused_is_not_one_that_was_late() {
    let unused = Port::claim().unwrap();
    let port = unused.number();
    let url = format!("postgres://u:canary@127.0.0.1:{port}/shop?sslmode=disable");
    let refused =
        Postgres::builder(url).acquire_timeout(Duration::from_millis(100)).connect().await.map(drop).unwrap_err();
    let message = refused.to_string();
    for word in [format!("127.0.0.1:{port}"), "\"shop\"".into(), "Connection refused".into()] {
        assert!(message.contains(&word), "{message}");
    }
    assert!(!message.contains("canary") && !format!("{refused:?}").contains("canary"), "{refused:?}");
    assert_eq!(refused.class, malote_core::Class::Transient);
    // a password that was not written as it has to be: the user is taken for the host
    let url = format!("postgres://localhost:{port}/canary@127.0.0.1/shop");
    let refused =
        Postgres::builder(url).acquire_timeout(Duration::from_millis(100)).connect().await.map(drop).unwrap_err();
    assert!(!refused.to_string().contains("canary"), "{refused}");
}

/// Many at once, again and again; one that is killed half-way leaves nothing and holds nobody up.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn migrations_run_by_many_and_killed() {
    let Some(url) = servers::fresh_database("store") else { return };
    let admin = Postgres::connect(&url).await.unwrap();
    // somebody who is killed in the middle of the first step: the tables are there, and not committed
    let mut half = admin.pool().begin().await.unwrap();
    half.execute("SELECT pg_advisory_xact_lock(hashtextextended('malote migration malote', 0)); CREATE SCHEMA malote; CREATE TABLE malote.outbox (n int)")
        .await
        .unwrap();
    let killed: i32 = sqlx::query_scalar("SELECT pg_backend_pid()").fetch_one(&mut *half).await.unwrap();

    let mut migrators = tokio::task::JoinSet::new();
    for _ in 0..8 {
        let store = Postgres::connect(&url).await.unwrap();
        migrators.spawn(async move {
            for _ in 0..3 {
                store.migrate().await.unwrap();
            }
        });
    }
    until_blocked(&admin, 8).await;
    sqlx::query("SELECT pg_terminate_backend($1)").bind(killed).execute(admin.pool()).await.unwrap();
    migrators.join_all().await;

    let run = "SELECT count(*), max(version)::bigint FROM malote.migration";
    let (run, last): (i64, i64) = sqlx::query_as(run).fetch_one(admin.pool()).await.unwrap();
    assert!(run == last && last > 0, "{run} steps up to {last}");
    publish(&admin, "a", 1).await;
    assert_eq!(scalar::<i64>(&admin, ADVISORY_LOCKS).await, 0, "a lock was left behind");
}

#[tokio::test]
async fn the_server_limits_a_request_that_others_may_wait_for() {
    let Some(url) = servers::fresh_database("store") else { return };
    let set = "DO $$BEGIN EXECUTE format('ALTER DATABASE %I SET statement_timeout = 60000', current_database()); END$$";
    Postgres::connect(&url).await.unwrap().pool().execute(set).await.unwrap();
    let store = Postgres::connect(&url).await.unwrap();
    for is_shared in [false, true] {
        let mut tx = store.begin_request(sealer(), Duration::from_secs(20), is_shared).await.unwrap();
        let limits = "SELECT current_setting('lock_timeout'), current_setting('idle_in_transaction_session_timeout')";
        let (lock, idle): (String, String) = sqlx::query_as(limits).fetch_one(&mut *tx).await.unwrap();
        assert_eq!((&*lock, &*idle), (if is_shared { "20ms" } else { "20s" }, "25s"));
    }
}

/// A service's own tasks limit their statements, unless the database does that already.
#[tokio::test]
async fn time_limits_of_the_database_stay() {
    let Some(url) = servers::fresh_database("store") else { return };
    let limit = async |store: &Postgres| -> String {
        let mut tx = store.begin_bounded(sealer(), Duration::from_secs(20)).await.unwrap();
        sqlx::query_scalar("SELECT current_setting('statement_timeout')").fetch_one(&mut *tx).await.unwrap()
    };
    let admin = Postgres::connect(&url).await.unwrap();
    for (own, expected) in [("0", "20s"), ("2h", "20s"), ("90min", "20s"), ("7s", "7s")] {
        let set = "DO $$BEGIN EXECUTE format('ALTER DATABASE %I SET statement_timeout = %L', current_database(), 'OWN'); END$$";
        admin.pool().execute(sqlx::AssertSqlSafe(set.replace("OWN", own))).await.unwrap();
        assert_eq!(limit(&Postgres::connect(&url).await.unwrap()).await, expected, "{own}");
    }
}

/// What a machine that is gone had locked is free again within a minute.
#[tokio::test]
async fn the_server_looks_whether_its_clients_are_there() {
    let Some(url) = servers::fresh_database("store") else { return };
    let store = Postgres::connect(&url).await.unwrap();
    let idle = "SELECT current_setting('tcp_keepalives_idle')::int FROM pg_stat_activity \
                WHERE pid = pg_backend_pid() AND client_addr IS NOT NULL";
    let idle: Option<i32> = sqlx::query_scalar(idle).fetch_optional(store.pool()).await.unwrap();
    assert!(idle.expect("a connection by TCP") <= 60, "{idle:?} seconds");
}

/// Two services in one database, each with its own schema, do not see each other.
#[tokio::test]
async fn two_schemas_do_not_cross() {
    let Some(url) = servers::fresh_database("store") else { return };
    let mut stores = Vec::new();
    for schema in ["ledger", "Select"] {
        let store = migrated(Postgres::builder(&url).schema(schema)).await;
        publish(&store, schema, 1).await;
        stores.push(store);
    }
    for store in stores {
        let mut relay = Relay::start(&store).await;
        relay.drain().await;
        assert_eq!(relay.keys(), [store.schema()]);
        store.upkeep(&relay.save().await).await.unwrap();
    }
}

/// Names are identifiers or are refused.
#[tokio::test]
async fn a_name_is_not_sql() {
    let Some(url) = servers::fresh_database("store") else { return };
    let long = "x".repeat(64);
    let bad = ["", "1a", "a.b", "a\"b", "a;b", "a b", "a'b", "a-b", "é", "x; DROP TABLE canary", &long];
    for name in bad {
        let refused = Postgres::builder(&url).schema(name).connect().await.map(drop).unwrap_err();
        assert!(refused.to_string().contains("not a valid name"), "{refused}");
    }
}

/// Whatever is wrong with a URL, the password is not in what is said about it.
#[tokio::test]
async fn a_password_is_not_printed() {
    let unused = Port::claim().unwrap();
    let port = unused.number();
    for password in ["c4n4ry", "c4n4ry/x", "c4n4ry#x", "c4n4ry?x", "c4n4ry%zz", "c4n4ry:1@x", "c4n4ry[x", "c4n4ry x"] {
        for url in [
            format!("postgres://localhost:{password}@127.0.0.1:{port}/d"),
            format!("postgres://u:{password}@127.0.0.1:99999/d"),
            format!("postgres://u:{password}@[::/d"),
            format!("postgres//u:{password}@127.0.0.1/d"),
            format!("mysql://u:{password}@127.0.0.1/d"),
            format!("postgres://127.0.0.1:{port}/d?password={password}&sslmode={password}"),
        ] {
            let connect = Postgres::builder(&url).acquire_timeout(Duration::from_millis(20)).connect();
            let Err(error) = connect.await else { panic!("connected to nothing") };
            assert!(!format!("{error} {error:?}").contains("c4n4ry"), "{error:?}");
        }
    }
}

/// A commit is heard in another process, by a connection that came back after it was cut; also while the writer's own
/// process cleans up.
#[tokio::test]
async fn other_processes_are_woken() {
    let Some(url) = servers::fresh_database("store") else { return };
    let writer = migrated(Postgres::builder(&url)).await;
    let reader = Postgres::connect(&format!("{url}?application_name=reader")).await.unwrap();
    writer.take_lease("janitor store", ProcessId(Uuid::now_v7()), LEASE).await.unwrap();
    for round in 0..2 {
        // the first time it begins to listen, and says so by one wake-up for nothing
        tokio::time::timeout(STALL_LIMIT, reader.woken()).await.expect("listening");
        let waiting = spawn(&reader, async |reader| reader.woken().await);
        publish(&writer, "a", round).await;
        tokio::time::timeout(STALL_LIMIT, waiting).await.expect("woken").unwrap();
        let cut = "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE application_name = 'reader' AND datname = current_database()";
        let cut: i64 = sqlx::query_scalar(cut).fetch_one(writer.pool()).await.unwrap();
        assert!(cut > 0, "nobody listens");
    }
}

/// Not while the relay is in the writer's own process: then nobody else needs to know.
#[tokio::test]
async fn nobody_is_notified_while_the_relay_is_here() {
    let Some(store) = open().await else { return };
    let mut listener = sqlx::postgres::PgListener::connect_with(store.pool()).await.unwrap();
    listener.listen("malote.outbox").await.unwrap();
    let mut relay = Relay::start(&store).await;
    publish(&store, "a", 1).await;
    relay.drain().await;
    execute(&store, "NOTIFY \"malote.outbox\", 'marker'").await;
    store.release_lease(&relay.lease).await.unwrap();
    publish(&store, "a", 2).await;
    for expected in ["marker", ""] {
        let heard = tokio::time::timeout(STALL_LIMIT, listener.recv()).await.expect("a notification").unwrap();
        assert_eq!(heard.payload(), expected, "only the second commit is told");
    }
}
