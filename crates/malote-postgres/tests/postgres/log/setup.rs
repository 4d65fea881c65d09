//! Schemas, migrations, privileges and session defaults.

use super::{Fixture, TOPIC, builder};
use malote_core::{Transport, chain, inspect::Severity};
use malote_postgres::{Log, Postgres};
use malote_testkit::{conformance::transport::*, servers, wait::wait_until};
use sqlx::{AssertSqlSafe, PgPool};
use std::time::Duration;

#[tokio::test(flavor = "multi_thread")]
async fn a_role_without_ddl_publishes_consumes_and_applies_retention() {
    let Some(url) = servers::fresh_database("log") else { return };
    let (admin, role) = (PgPool::connect(&url).await.unwrap(), servers::unique("service"));
    let execute = async |sql: String| sqlx::raw_sql(AssertSqlSafe(sql)).execute(&admin).await.unwrap();
    execute(format!("CREATE ROLE {role} LOGIN; ALTER ROLE {role} SET default_transaction_isolation = serializable"))
        .await;
    let limited = format!("{url}?user={role}");
    let log = builder(&limited).connect().await.unwrap();
    let refused = log.migrate().await.unwrap_err();
    assert!(!refused.transient && chain(&refused).contains("malote log migrate"), "{refused}");

    let script = Log::builder("").migration_sql().unwrap();
    execute(format!("{script}{script}")).await;
    let grant = |privileges| format!("GRANT {privileges} ON ALL TABLES IN SCHEMA malote_log TO {role}");
    execute(format!("GRANT USAGE ON SCHEMA malote_log TO {role}; {}", grant("SELECT"))).await;
    let warnings = async || log.status().await.unwrap().findings.iter().filter(|f| f.grade > Severity::Fine).count();
    assert_eq!(warnings().await, 1);
    execute(grant("INSERT, UPDATE, DELETE")).await;
    assert_eq!((warnings().await, log.migrate().await.unwrap()), (0, 0));

    let fixture = Fixture::at(limited).await;
    let mut member = join(&fixture.log, "g", &[TOPIC]).await;
    fixture.publish(0..3).await;
    fixture.drain("g", member.as_mut(), 3).await;
    log.set_retention(Duration::ZERO).await.unwrap();
    let retain = async || {
        log.retain().await.unwrap();
        log.status().await.unwrap().topics[0].records
    };
    wait_until("the records have expired", retain, |records| *records == 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn logs_and_a_store_share_a_database_by_schema() {
    let Some(url) = servers::fresh_database("log") else { return };
    Postgres::connect(&url).await.unwrap().migrate().await.unwrap();
    let open = async |parameters: &str| Log::connect(&format!("{url}?{parameters}")).await;
    let taken = open("log_schema=malote").await.unwrap().migrate().await.unwrap_err();
    assert!(chain(&taken).contains("holds a service's tables"), "{taken}");

    let (usual, other) = (open("").await.unwrap(), open("partitions=7&log_schema=Other").await.unwrap());
    assert!(chain(&other.ensure(&[]).await.unwrap_err()).contains("malote log migrate"));
    let (first, again, _) = tokio::try_join!(usual.migrate(), usual.migrate(), other.migrate()).unwrap();
    assert_eq!(first.max(again), 6);
    ensure(&other, &[TOPIC]).await;
    assert!(usual.status().await.unwrap().topics.is_empty());
    assert_eq!(other.status().await.unwrap().topics[0].partitions, 7);
    for wrong in ["partitions=0", "partitions=many", "partitions=1025", "log_schema=a'b", "log_schema="] {
        assert!(open(wrong).await.is_err_and(|error| !error.transient), "{wrong}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_database_in_another_encoding_holds_a_log() {
    let (Some(server), name) = (servers::postgres(), servers::unique("latin")) else { return };
    server
        .psql("postgres", &format!("CREATE DATABASE {name} TEMPLATE template0 ENCODING 'LATIN1' LOCALE 'C'"))
        .unwrap();
    let fixture = Fixture::at(server.url(&name)).await;
    let mut member = join(&fixture.log, "g", &[TOPIC]).await;
    publish(&fixture.log, vec![envelope(TOPIC, "\u{20ac}", "\u{2026}")]).await;
    assert_eq!(texts(&take(member.as_mut(), 1, &Features::default()).await), ["\u{2026}"]);
}
