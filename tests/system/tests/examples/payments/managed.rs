//! Behind PgBouncer, with a role without DDL privileges, for 30 days of the database's clock.

use malote::postgres::{Grants, Postgres};
use malote_testkit::{
    servers::{self, PgBouncer},
    wait::wait_until,
};
use std::time::Duration;
use system_tests::{
    Backend, System,
    payments::{APPROVE_ALL, SERVICES, until_idle},
};

const MONTH: Duration = Duration::from_secs(30 * 24 * 3600);
const ROWS: &str = "SELECT (SELECT count(*) FROM malote.inbox) + count(*) FROM malote.outbox";

#[tokio::test]
async fn a_month_in_session_mode() {
    Box::pin(a_month("session", "")).await;
}

#[tokio::test]
async fn a_month_in_transaction_mode() {
    Box::pin(a_month("transaction", "?pooler=transaction")).await;
}

async fn a_month(mode: &str, parameters: &str) {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let backend = Backend::on(server.at());
    let grants = Grants::SERVICE.sql("malote_service", None).unwrap();
    server.psql("postgres", "CREATE ROLE malote_service LOGIN").unwrap();
    let pooler = PgBouncer::with_defaults(&server, mode, "malote_service").unwrap();
    let mut databases = Vec::new();
    for service in SERVICES {
        backend.create_database(service);
        let db = backend.db(service).await;
        let schema = format!("{}/../../examples/payments/schema/{service}.sql", env!("CARGO_MANIFEST_DIR"));
        db.execute(&Postgres::migration_sql("malote", 0).unwrap()).await.unwrap();
        db.execute(&std::fs::read_to_string(schema).unwrap()).await.unwrap();
        db.stop_clock().await;
        let own = "GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO malote_service";
        db.execute(&format!("{grants}{own}")).await.unwrap();
        databases.push(db);
    }
    let store = pooler.url(&backend.database("{service}")).replace("postgres@", "malote_service@") + parameters;
    let settings = [("MALOTE_STORE", &*store), ("MALOTE_UPKEEP_MS", "100"), APPROVE_ALL];
    let system = System::start(backend, &["payments"], &settings).await;
    let client = system.client("payments");
    let pay = async || {
        let id = client.pay(1500, "alice", "bob").await;
        assert_eq!(client.ended_payment(&id).await["status"], "SETTLED");
        until_idle(&system).await;
    };
    pay().await;
    let while_ready = async |sql: &str| {
        let ready = client.get("/ready").await;
        assert_eq!(ready.status, 200, "{}", ready.text);
        futures::future::join_all(databases.iter().map(|db| db.number(sql))).await
    };
    for db in &databases {
        db.advance_clock(MONTH).await;
    }
    wait_until("old rows are deleted", || while_ready(ROWS), |counts| counts == &[0; 4]).await;
    pay().await;
    system.stop().await;
}
