//! The connection budget of a store and its log.

use crate::common::{LEASE, Relay, execute, migrated, publish, scalar, sealer};
use futures::{FutureExt, future::try_join_all};
use malote_core::{
    Store, Transport,
    inspect::{Inspect, Severity},
};
use malote_postgres::{Log, Postgres};
use malote_testkit::{
    conformance::transport::{self, Features},
    servers,
    wait::{STALL_LIMIT, wait_until},
};
use sqlx::{Connection, Executor, PgConnection, PgPool, pool::PoolConnection};

fn pool_size(store: &Postgres) -> u32 {
    store.pool().options().get_max_connections()
}

async fn exhaust(store: &Postgres) -> Vec<PoolConnection<sqlx::Postgres>> {
    try_join_all((0..pool_size(store)).map(|_| store.pool().acquire())).await.unwrap()
}

async fn open_log(url: &str) -> Log {
    let log = Log::builder(url).lease(LEASE).connect().await.unwrap();
    log.migrate().await.unwrap();
    transport::ensure(&log, &["things"]).await;
    log
}

fn encoded(url: &str) -> String {
    url.bytes().map(|byte| format!("%{byte:02X}")).collect()
}

#[tokio::test]
async fn a_pool_size_overrides_the_url_which_overrides_the_builder() {
    let Some(url) = servers::fresh_database("budget") else { return };
    let limited = format!("{url}?connections=6");
    let log = Log::connect(&limited).await.unwrap();
    for (builder, size) in [
        (Postgres::builder(&url), 10),
        (Postgres::builder(&url).connection_budget(8), 5),
        (Postgres::builder(&limited).connection_budget(8), 3),
        (Postgres::builder(&limited).connections(20).log(&log), 20),
        (Postgres::builder(&url).log(&log), 5),
        (Postgres::builder(&url).connection_budget(4).log(&log), 3),
    ] {
        assert_eq!(pool_size(&builder.connect().await.unwrap()), size);
    }
    let error = Postgres::builder(&url).connection_budget(4).connect().await.map(drop).unwrap_err();
    assert!(error.to_string().contains("at least 5 are needed"), "{error}");
}

#[tokio::test]
async fn an_exhausted_pool_blocks_no_lease_and_shrinks_afterwards() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let admin = PgPool::connect(&server.url("postgres")).await.unwrap();
    let scenario = async |name: &str, is_shared: bool, budget: i64, idle: i64| {
        let parameters = format!("?connections={budget}&application_name={name}");
        let url = server.create_database(name).unwrap() + &parameters;
        let log_url = if is_shared { url.clone() } else { server.url("postgres") + &parameters };
        let count = "SELECT count(*) FROM pg_stat_activity WHERE application_name = $1";
        let count = async || sqlx::query_scalar::<_, i64>(count).bind(name).fetch_one(&admin).await.unwrap();
        let log = open_log(&log_url).await;
        let store = migrated(Postgres::builder(&url).log(&log)).await;
        let mut member = log.subscribe("group", &["things".into()]).await.unwrap();
        publish(&store, "a", 1).await;

        let held = exhaust(&store).await;
        store.woken().await;
        let mut relay = Relay::start(&store).await;
        assert_eq!(relay.step().await, 1);
        relay.save().await;
        let other = open_log(log_url.split('?').next().unwrap()).await;
        transport::publish(&other, vec![transport::envelope("things", "k", "1")]).await;
        transport::take(&mut *member, 1, &Features::default()).await;
        wait_until("the whole budget is in use", count, |count| *count == budget).await;

        drop(held);
        wait_until("the pool has shrunk", count, |count| *count == idle).await;
    };
    tokio::join!(Box::pin(scenario("shared", true, 3, 2)), Box::pin(scenario("separate", false, 8, 4)));
}

#[tokio::test]
async fn handlers_leave_a_connection_for_nested_queries() {
    let Some(url) = servers::fresh_database("budget") else { return };
    let store = migrated(Postgres::builder(url).connection_budget(5)).await;
    let handle = async |_| {
        let tx = store.begin_bounded(sealer(), LEASE).await?;
        execute(&store, "SELECT 1").await;
        publish(&store, "a", 1).await;
        tx.commit().await
    };
    try_join_all((0..8).map(handle)).await.unwrap();
    assert_eq!(scalar::<i64>(&store, "SELECT count(*) FROM malote.outbox").await, 8);
}

#[tokio::test]
async fn on_a_full_server_a_transaction_gets_the_next_free_connection() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    server.psql("postgres", "CREATE ROLE tenant LOGIN").unwrap();
    let url = server.url("postgres").replace("postgres@", "tenant@");
    let store = Postgres::builder(url).acquire_timeout(STALL_LIMIT).connect().await.unwrap();
    let first = store.begin(sealer()).await.unwrap();
    // with an idle connection, the others would not have to wait
    let mut held = Vec::new();
    while 1 + held.len() < store.pool().size() as usize {
        held.push(store.begin(sealer()).await.unwrap());
    }
    server.psql("postgres", "ALTER ROLE tenant CONNECTION LIMIT 1").unwrap();
    let mut others = try_join_all((0..4).map(async |_| store.begin(sealer()).await?.commit().await)).boxed_local();
    assert!(futures::poll!(&mut others).is_pending());
    first.commit().await.unwrap();
    others.await.unwrap();
}

#[tokio::test]
async fn doctor_judges_the_tightest_limit_by_its_free_connections() {
    let Some(server) = servers::Postgres::builder().setting("max_connections", "43").start_or_skip() else { return };
    let mut admin = PgConnection::connect(&server.url("postgres")).await.unwrap();
    admin.execute("CREATE ROLE tenant LOGIN").await.unwrap();
    let store = Postgres::connect(&server.url("postgres").replace("postgres@", "tenant@")).await.unwrap();
    let expect = async |grade, text: &str| {
        let finding = store.doctor().await.unwrap().into_iter().find(|finding| finding.what == "connections").unwrap();
        assert!(finding.grade == grade && finding.says.contains(text), "{finding:?}");
    };
    expect(Severity::Fine, "of 40 connections").await;
    let url = server.url("postgres");
    let _other_roles = try_join_all((0..27).map(|_| PgConnection::connect(&url))).await.unwrap();
    expect(Severity::Warning, "raise max_connections").await;
    admin.execute("ALTER ROLE tenant CONNECTION LIMIT 8").await.unwrap();
    expect(Severity::Warning, "raise the role's CONNECTION LIMIT").await;
}

#[tokio::test]
async fn doctor_expects_idle_processes_to_grow_to_their_budget() {
    let Some(server) = servers::Postgres::builder().setting("max_connections", "60").start_or_skip() else { return };
    let url = server.url("postgres") + "?application_name=malote";
    let _idle = try_join_all((0..32).map(|_| PgConnection::connect(&url))).await.unwrap();
    for (budget, grade) in [(5, Severity::Fine), (8, Severity::Warning)] {
        let store = Postgres::builder(&url).connection_budget(budget).connect().await.unwrap();
        let finding = store.doctor().await.unwrap().into_iter().find(|finding| finding.what == "connections").unwrap();
        assert_eq!(finding.grade, grade, "{finding:?}");
    }
}

#[tokio::test]
async fn listen_url_delivers_notifications_and_must_name_the_same_database() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let url = server.create_database("store").unwrap();
    let pooled = |direct: &str| format!("{url}?pooler=transaction&listen_url={}", encoded(direct));
    let reader = migrated(Postgres::builder(pooled(&url.replace("127.0.0.1", "localhost")))).await;
    let writer = Postgres::connect(&url).await.unwrap();
    tokio::time::timeout(STALL_LIMIT, reader.woken()).await.expect("listening");
    publish(&writer, "a", 1).await;
    tokio::time::timeout(STALL_LIMIT, reader.woken()).await.expect("a notification");

    let findings = Postgres::connect(&pooled(&server.url("postgres"))).await.unwrap().doctor().await.unwrap();
    assert!(findings.iter().any(|finding| finding.says.contains("another server or database")), "{findings:?}");
    let error = Postgres::connect(&pooled(&url)).await.map(drop).unwrap_err();
    assert!(error.to_string().contains("listen_url names the pooler"), "{error}");
}
