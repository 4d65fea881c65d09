//! A service's grants, and what `doctor` and errors say about a database in trouble.

use crate::common::*;
use malote::{chain, inspect::Inspect as _, postgres::Postgres, retry::Policy};
use malote_testkit::{
    servers::{self, unique},
    wait::wait_until,
};
use std::time::Duration;

on_each_store!(the_doctor_finds_a_cursor_that_is_ahead_of_the_sequence);

/// The grade and the text of one finding.
fn finding(cli: &Cli, what: &str) -> String {
    let findings = serde_json::from_slice(&cli.output("doctor --json").stdout).expect("JSON");
    let found = items(&findings).find(|finding| finding["what"] == what).expect("checked");
    format!("{} {}", found["grade"].as_str().expect("text"), found["says"])
}

async fn the_doctor_finds_a_cursor_that_is_ahead_of_the_sequence<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    ledger.publish(&[moved("a", 1)]).await;
    let relay = if cli.store().starts_with("postgres") { "malote.relay" } else { "malote_relay" };
    ledger.store.run(&format!("INSERT INTO {relay} (name, high) VALUES ('ledger', 1)")).await;
    assert!(finding(&cli, "cursor").starts_with("fine"));
    ledger.store.run(&format!("UPDATE {relay} SET high = 2")).await;
    let found = finding(&cli, "cursor");
    assert!(found.starts_with("fault") && found.contains("malote relay reset"), "{found}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_doctor_finds_a_full_disk_and_counts_the_connections_of_a_service() {
    let Some((cli, Ledger::<Postgres> { store, .. })) = set_up().await else { return };
    assert!(finding(&cli, "connections").contains("may take 13"));
    assert!(finding(&cli, "space").starts_with("fine"));
    let full = "CREATE FUNCTION full_disk() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
                CREATE EVENT TRIGGER full_disk ON ddl_command_start EXECUTE FUNCTION full_disk()";
    store.run(full).await;
    assert!(finding(&cli, "space").starts_with("fault"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_service_migrates_and_works_with_the_documented_grants() {
    let Some((cli, Ledger::<Postgres> { store, log, books })) = set_up().await else { return };
    let role = unique("service");
    store.run(&format!("CREATE ROLE {role} LOGIN PASSWORD 'service'; GRANT ALL ON booked TO {role}")).await;
    store.run(&cli.text(&format!("grants service {role}"))).await;
    let (_, server) = cli.store().rsplit_once('@').expect("a user");
    let store = Postgres::connect(&format!("postgres://{role}:service@{server}")).await.expect("connected");
    assert_eq!(store.migrate().await.expect("nothing to do"), 0);

    let ledger = Ledger { store, log, books };
    let running = ledger.start(Policy::default()).await;
    ledger.publish(&[moved("a", 1)]).await;
    ledger.until_handled(&[moved("a", 1)]).await;
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refused_connection_is_not_reported_as_a_timeout_of_the_pool() {
    let Some(mut server) = servers::Postgres::start_or_skip() else { return };
    let builder = Postgres::builder(server.url("postgres")).acquire_timeout(Duration::from_millis(200));
    // the short timeout applies to connecting, too
    let store = std::sync::OnceLock::new();
    let connect = async || builder.clone().connect().await.is_ok_and(|connected| store.set(connected).is_ok());
    wait_until("it is connected", connect, |is_connected| *is_connected).await;
    let store = store.get().expect("connected");
    server.stop().expect("stopped");
    let error = async || store.tables().await.err().map(|error| chain(&error)).unwrap_or_default();
    let error = wait_until("the error names its cause", error, |error| error.contains("refused")).await;
    assert!(!error.contains("pool timed out"), "{error}");
}
