//! The migration from the ring of tables of 0.3.0.

use super::{Fixture, TOPIC, builder};
use crate::old_partitions::start_slow_vacuum;
use malote_postgres::Log;
use malote_testkit::{
    conformance::transport::*,
    servers,
    wait::{STALL_LIMIT, wait_until},
};
use sqlx::PgPool;
use std::sync::atomic::{AtomicBool, AtomicI64, Ordering::Relaxed};

const APPEND: &str = "SELECT log.append(log.incarnation(), '{1}', '{1}', '{1}', '{1}', '{k}', '{\"\"}', '{p}')";

/// A log of version 1, with a record in each of three segments.
async fn ring() -> Option<Fixture> {
    Some(ring_at(servers::fresh_database("log")?).await)
}

async fn ring_at(url: String) -> Fixture {
    let fixture =
        Fixture { log: builder(&url).connect().await.unwrap(), admin: PgPool::connect_lazy(&url).unwrap(), url };
    let script = Log::builder("").migration_sql().unwrap();
    fixture.execute("ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC").await;
    fixture.execute(script.split_once("\n-- 2: ").unwrap().0).await;
    let topic = format!(
        "INSERT INTO log.topic (name) VALUES ('{TOPIC}'); INSERT INTO log.partition (topic, number) VALUES (1, 0)"
    );
    let turn = "UPDATE log.segment SET opened_at = opened_at - interval '4 days'; SELECT log.retain()";
    fixture.execute(&[&topic, APPEND, turn, APPEND, turn, APPEND].join(";")).await;
    fixture
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upgrade_keeps_records_files_and_privileges_and_can_be_restored() {
    let (Some(mut fixture), role) = (ring().await, servers::unique("service")) else { return };
    let grant = |what| format!("GRANT {what} SCHEMA malote_log TO {role};");
    let grants = ["USAGE ON", "ALL ON ALL TABLES IN", "EXECUTE ON ALL FUNCTIONS IN"].map(grant).concat();
    fixture.execute(&format!("CREATE ROLE {role} LOGIN; {grants}")).await;
    let files = "SELECT sum(pg_relation_filenode(tableoid)::int8)::int8 FROM log.batch";
    let before = fixture.count(files).await;
    assert_eq!((fixture.log.migrate().await.unwrap(), fixture.count(files).await), (5, before));
    fixture.dump_and_restore(&[]);

    fixture.log = builder(&format!("{}?user={role}", fixture.url)).connect().await.unwrap();
    let mut member = join(&fixture.log, "g", &[TOPIC, "new"]).await;
    fixture.publish(3..4).await;
    fixture.drain("g", member.as_mut(), 4).await;
    fixture.pass_days(8, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upgrade_waits_for_a_dump_and_lets_appends_pass() {
    let Some(fixture) = ring().await else { return };
    let mut dump = fixture.admin.begin().await.unwrap();
    sqlx::query("LOCK malote_log.batch IN ACCESS SHARE MODE").execute(&mut *dump).await.unwrap();
    let meanwhile = async {
        let waiting = "SELECT count(*) FROM pg_stat_activity
                        WHERE datname = current_database() AND wait_event IN ('relation', 'PgSleep')";
        wait_until("the migration waits", async || fixture.count(waiting).await, |count| *count > 0).await;
        fixture.execute(APPEND).await;
        dump.commit().await.unwrap();
    };
    let (applied, ()) = tokio::join!(fixture.log.migrate(), meanwhile);
    assert_eq!((applied.unwrap(), fixture.records().await), (5, 4));
}

/// An append locks its topic, and then the tables.
#[tokio::test(flavor = "multi_thread")]
async fn an_upgrade_gets_its_locks_while_a_topic_is_never_idle() {
    let Some(fixture) = ring().await else { return };
    let (appended, is_over) = (AtomicI64::new(0), AtomicBool::new(false));
    // the load under test: each append holds its topic for a while, so that they overlap
    let slow_append = format!("{}; SELECT pg_sleep(0.01)", APPEND.replace("log.", "malote_log."));
    let relay = async || {
        while !is_over.load(Relaxed) {
            match sqlx::raw_sql(sqlx::AssertSqlSafe(slow_append.clone())).execute(&fixture.admin).await {
                Ok(_) => drop(appended.fetch_add(1, Relaxed)),
                // it began with the old function, so its relay must repeat it
                Err(error) => assert!(
                    ["42601", "42703"].contains(&&*error.as_database_error().unwrap().code().unwrap()),
                    "{error}"
                ),
            }
        }
    };
    let upgrade = async {
        wait_until("relays append", async || appended.load(Relaxed), |count| *count >= 3).await;
        tokio::time::timeout(STALL_LIMIT, fixture.log.migrate()).await.expect("the migration ends").unwrap();
        is_over.store(true, Relaxed);
    };
    tokio::join!(relay(), relay(), relay(), upgrade);
    assert_eq!(fixture.records().await, 3 + appended.load(Relaxed));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upgrade_interrupts_autovacuum() {
    let Some(server) = servers::Postgres::builder().setting("autovacuum_naptime", "1s").start_or_skip() else { return };
    let fixture = ring_at(server.url("postgres")).await;
    let fill = "ALTER TABLE log.topic SET (fillfactor = 10, autovacuum_enabled = off);
        INSERT INTO log.topic (name) SELECT n || repeat('x', 500) FROM generate_series(1, 1000) n;
        SELECT pg_stat_force_next_flush()";
    fixture.execute(fill).await;
    start_slow_vacuum(&fixture.admin, "malote_log.topic").await;
    tokio::time::timeout(STALL_LIMIT, fixture.log.migrate()).await.expect("the migration ends").unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restricted_role_starts_without_optional_migrations_only() {
    let (Some(mut fixture), role) = (ring().await, servers::unique("service")) else { return };
    let grant = |what| format!("GRANT {what} SCHEMA malote_log TO {role};");
    let grants = ["USAGE ON", "ALL ON ALL TABLES IN", "EXECUTE ON ALL FUNCTIONS IN"].map(grant).concat();
    fixture.execute(&format!("CREATE ROLE {role} LOGIN; {grants}")).await;
    fixture.log = builder(&format!("{}?user={role}", fixture.url)).connect().await.unwrap();
    fixture.log.migrate().await.unwrap_err();

    let script = Log::builder("").migration_sql().unwrap();
    let required = script.split_once("\n-- 6: ").unwrap().0.to_owned();
    sqlx::raw_sql(sqlx::AssertSqlSafe(required)).execute(&fixture.admin).await.unwrap();
    assert_eq!(fixture.log.migrate().await.unwrap(), 0);
    fixture.log.migrate_all().await.unwrap_err();
    let mut member = join(&fixture.log, "g", &[TOPIC]).await;
    fixture.publish(3..4).await;
    fixture.drain("g", member.as_mut(), 4).await;
    fixture.pass_days(8, 0).await;
}
