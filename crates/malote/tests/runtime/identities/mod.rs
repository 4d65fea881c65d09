//! A second database or a new name is held back; a failover, a restore or a move is not.

mod names;

use crate::common::scenarios::takeover;
use crate::common::*;
use malote::{
    Runtime, Service, Timing, Transport,
    postgres::{Adopted, Layout, Postgres},
    sqlite::Sqlite,
};
use malote_core::internal::identity::IdentityAction;
use malote_testkit::servers;
use std::sync::Arc;
use takeover::*;

on_each_store!(
    a_second_database_under_one_name_starts_when_the_first_stops,
    a_confirmed_conflict_outlasts_both_sides_until_a_takeover,
    the_claim_of_a_killed_process_expires,
    replicas_on_different_transports_both_register,
    unrelated_databases_publish_under_one_name,
    a_store_without_identity_tables_starts,
);

/// No overlap is long enough to confirm a conflict.
const BRIEF_OVERLAP: Timing = Timing { identity_grace: HOUR, ..TIMING };
const HOLDS: &str = "SELECT count(held_by) FROM malote.registration";

async fn a_second_database_under_one_name_starts_when_the_first_stops<S: TestStore>(a: S, b: S) {
    let (log, heard) = (log().await, Log::default());
    let first = serve_with(TIMING, listener("ledger", &a, &log, &heard)).await;
    let second = Running::spawn_with(BRIEF_OVERLAP, Runtime::new().with(listener("ledger", &b, &log, &heard)));
    second.until_failing("ledger identity", "consumes under the same name").await;
    a.until_count("SELECT count(*) FROM malote.registration WHERE problem = 'identity_contested'", 1).await;
    deliver(&log, (0..20).map(|n| ping(&n.to_string(), n))).await;
    a.until_count("SELECT count(*) FROM malote.inbox", 20).await;
    first.stop().await;
    second.until_ready().await;
    b.until_count("SELECT count(problem) FROM malote.registration", 0).await;
    second.stop().await;
}

async fn a_confirmed_conflict_outlasts_both_sides_until_a_takeover<S: TestStore>(a: S, b: S) {
    let (log, own_log, heard) = (log().await, log().await, Log::default());
    let original = serve_with(TIMING, listener("ledger", &a, &log, &heard)).await;
    let id = a.count("SELECT id FROM malote.store_identity").await;
    b.execute(&format!("INSERT INTO malote.store_identity (one, id) VALUES (true, {id})")).await;
    let copy = spawn(listener("ledger", &b, &log, &heard));
    b.until_count(HOLDS, 1).await;
    original.stop().await;
    copy.until_failing("ledger identity", "has conflicted with").await;
    // as when the copy is refreshed from the original
    b.execute("UPDATE malote.registration SET held_by = NULL, is_copy = NULL").await;
    b.until_count(HOLDS, 1).await;
    copy.stop().await;

    // neither a run on another transport, a restart nor another name ends the hold
    serve_with(TIMING, listener("ledger", &b, &own_log, &heard)).await.stop().await;
    let restarted = [spawn(listener("ledger", &b, &log, &heard)), spawn(asker(&b, &log))];
    for held in &restarted {
        assert!(until_held_back(held).await.contains("malote identity takeover"));
    }
    serve_with(TIMING, listener("ledger", &a, &log, &heard)).await.stop().await;
    assert_eq!(a.count(HOLDS).await, 0);

    change(&b, "ledger", IdentityAction::Takeover).await;
    for running in &restarted {
        running.until_ready().await;
    }
    assert_eq!(b.count(HOLDS).await, 0);
    stop_all(restarted).await;
}

async fn the_claim_of_a_killed_process_expires<S: TestStore>(a: S, b: S) {
    let (log, timing) = (log().await, Timing { identity_lease: TIMING.identity_poll * 3, ..BRIEF_OVERLAP });
    serve_with(timing, asker(&a, &log)).await.kill();
    let id = a.count("SELECT id FROM malote.store_identity").await;
    b.execute(&format!("INSERT INTO malote.store_identity (one, id) VALUES (true, {id})")).await;
    serve_with(timing, asker(&b, &log)).await.stop().await;
}

async fn replicas_on_different_transports_both_register<S: TestStore>(store: S) {
    let [first, second] = [log().await, log().await].map(|log| spawn(asker(&store, &log)));
    let current = "SELECT count(*) FROM malote.registration WHERE NOT withdrawn";
    store.until_count(current, 2).await;
    first.stop().await;
    store.until_count(current, 1).await;
    second.stop().await;
}

#[tokio::test]
async fn a_contested_claim_is_renewed_while_its_database_is_down() {
    let (Some(mut server), Some((other, url))) = (servers::Postgres::start_or_skip(), Postgres::shared("log").await)
    else {
        return;
    };
    let (log, heard): (Arc<dyn Transport>, _) = (Arc::new(postgres_log(&url, 1).await), Log::default());
    let store = migrated(&server.url("postgres")).await;
    let first = serve_with(TIMING, listener("ledger", &store, &log, &heard)).await;
    let second = spawn(listener("ledger", &other, &log, &heard));
    store.until_count("SELECT count(*) FROM malote.registration WHERE problem = 'identity_contested'", 1).await;
    server.kill9().unwrap();
    let version = async || other.count("SELECT xmin::text::int8 FROM malote_log.claim WHERE is_active").await;
    for _ in 0..3 {
        let before = version().await;
        wait_until("the claim is renewed", version, |now| *now != before).await;
    }
    first.kill();
    second.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replica_leaves_its_group_while_it_cannot_reach_the_database() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let (url, log, heard) = (server.url("postgres"), log().await, Log::default());
    let sql = |statement: &str| server.psql("postgres", statement).unwrap();
    sql("CREATE ROLE remote SUPERUSER LOGIN");
    let store = migrated(&url).await;
    let remote = migrated(&format!("postgres://remote@127.0.0.1:{}/postgres", server.port())).await;
    let healthy = serve_with(TIMING, listener("ledger", &store, &log, &heard)).await;
    let timing = Timing { store_timeout: TIMING.identity_poll * 5, ..TIMING };
    let cut_off = serve_with(timing, listener("ledger", &remote, &log, &heard)).await;

    sql("ALTER ROLE remote NOLOGIN");
    let state = async || {
        // repeated, because a login may have been under way
        sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'remote'");
        format!("{:?}", cut_off.health.parts().remove("ledger consumer"))
    };
    wait_until("the consumer leaves", state, |state| state.contains("has left its group")).await;
    deliver(&log, (0..20).map(|n| ping(&n.to_string(), n))).await;
    store.until_count("SELECT count(*) FROM malote.inbox", 20).await;

    healthy.stop().await;
    sql("ALTER ROLE remote LOGIN");
    deliver(&log, (20..40).map(|n| ping(&n.to_string(), n))).await;
    store.until_count("SELECT count(*) FROM malote.inbox", 40).await;
    cut_off.stop().await;
}

async fn unrelated_databases_publish_under_one_name<S: TestStore>(a: S, b: S) {
    let log = log().await;
    stop_all([serve_with(TIMING, asker(&a, &log)).await, serve_with(TIMING, asker(&b, &log)).await]).await;
}

async fn a_store_without_identity_tables_starts<S: TestStore>(store: S) {
    store.execute("DROP TABLE malote.store_identity").await;
    let running = serve(asker(&store, &log().await)).await;
    store.until_count("SELECT count(*) FROM malote.registration WHERE problem = 'not_checked'", 1).await;
    running.stop().await;
}

#[tokio::test]
async fn a_log_without_claims_is_reported_as_not_checked() {
    let Some((store, url)) = Postgres::shared("ledger").await else { return };
    let log: Arc<dyn Transport> = Arc::new(postgres_log(&url, 1).await);
    store.execute("DROP TABLE malote_log.claim CASCADE").await;
    let running = serve(listener("ledger", &store, &log, &Log::default())).await;
    store.until_count("SELECT count(*) FROM malote.registration WHERE problem = 'not_checked'", 1).await;
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copied_file_waits_for_a_takeover() {
    let (store, path) = Sqlite::shared("ledger").await.unwrap();
    let log = log().await;
    Box::pin(a_copy_waits_for_a_takeover(store, async || copy_file(&path).await, [log.clone(), log])).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_promoted_base_backup_waits_for_a_takeover() {
    let Some(primary) = servers::Postgres::start_or_skip() else { return };
    let store = migrated(&primary.url("postgres")).await;
    let log = Arc::new(postgres_log(&primary.create_database("log").unwrap(), 4).await);
    let standby = std::cell::OnceCell::new();
    let copy = async || {
        let standby = standby.get_or_init(|| servers::Postgres::builder().standby_of(&primary).unwrap());
        standby.psql("postgres", "SELECT pg_promote()").unwrap();
        migrated(&standby.url("postgres")).await
    };
    Box::pin(a_copy_waits_for_a_takeover(store, copy, [log.clone(), log])).await;
}

async fn migrated(url: &str) -> Postgres {
    let store = Box::pin(Postgres::connect(url)).await.unwrap();
    Box::pin(store.migrate()).await.unwrap();
    store
}

/// Replaces the database `to` by a copy of `from`, whatever is connected to them.
fn clone_database(server: &servers::Postgres, from: &str, to: &str) {
    for statement in [
        format!("ALTER DATABASE {from} ALLOW_CONNECTIONS false"),
        format!("SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity WHERE datname = '{from}'"),
        format!("DROP DATABASE IF EXISTS {to} WITH (FORCE)"),
        format!("CREATE DATABASE {to} TEMPLATE {from}"),
        format!("ALTER DATABASE {from} ALLOW_CONNECTIONS true"),
    ] {
        server.psql("postgres", &statement).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_relays_of_a_template_copy_wait_until_it_is_detached() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let log: Arc<dyn Transport> = Arc::new(postgres_log(&server.url("postgres"), 1).await);
    let store = migrated(&server.create_database("shop").unwrap()).await;
    store.execute(ADOPTED_TABLE).await;
    serve_with(TIMING, asker(&store, &log)).await.stop().await;
    clone_database(&server, "shop", "copy");
    let (store, copy) = (migrated(&server.url("shop")).await, migrated(&server.url("copy")).await);
    let original = serve_with(TIMING, asker(&store, &log)).await;

    let table =
        malote::AdoptedRelay::new(Adopted::open(&copy, Layout::published_at("outbox")).await.unwrap(), log.clone());
    let relays = [
        spawn(Service::new("fork", copy.clone(), log.clone()).only_relay()),
        Running::spawn_with(TIMING, Runtime::new().with_claim_relay("table", table)),
    ];
    for relay in &relays {
        until_held_back(relay).await;
    }
    change(&copy, "fork", IdentityAction::Detach).await;
    for relay in &relays {
        relay.until_ready().await;
    }
    let checkpoint = "SELECT value FROM malote.setting WHERE name = 'log:outbox'";
    assert_ne!(store.count(checkpoint).await, copy.count(checkpoint).await);
    stop_all(relays.into_iter().chain([original])).await;
}

const ADOPTED_TABLE: &str = "CREATE TABLE outbox (id uuid PRIMARY KEY, aggregate_type text NOT NULL, aggregate_id text NOT NULL,
    event_type text NOT NULL, payload jsonb NOT NULL, created_at timestamptz NOT NULL DEFAULT now(), published_at timestamptz)";

/// A killed replica's claim on the first instance stays for an hour.
#[tokio::test(flavor = "multi_thread")]
async fn a_restart_and_a_restore_under_a_running_process_hold_nothing_back() {
    let Some(mut server) = servers::Postgres::start_or_skip() else { return };
    let (url, log, heard) = (server.create_database("shop").unwrap(), log().await, Log::default());
    serve_with(TIMING, asker(&migrated(&url).await, &log)).await.stop().await;
    clone_database(&server, "shop", "backup");
    let running = serve_with(TIMING, listener("ledger", &migrated(&url).await, &log, &heard)).await;
    serve_with(TIMING, asker(&migrated(&url).await, &log)).await.kill();
    for n in 0..2 {
        match n {
            0 => server.restart(false).unwrap(),
            _ => clone_database(&server, "backup", "shop"),
        }
        let other_url = url.replace("127.0.0.1", "localhost");
        serve_with(TIMING, asker(&migrated(&other_url).await, &log)).await.stop().await;
        deliver(&log, [ping("k", n)]).await;
        heard.until(|all| all.contains(&ping("k", n))).await;
        assert_eq!(running.health.held_back(), [""; 0]);
    }
    running.stop().await;
}
