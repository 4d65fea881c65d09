//! A database that is dumped and restored elsewhere goes on where it was.

use crate::common::{LEASE, Relay, migrated, open, publish, publishing};
use malote_core::{LeaseOutcome, ProcessId, Store};
use malote_postgres::Postgres;
use malote_testkit::servers;
use std::process::Command;
use uuid::Uuid;

/// The new cluster's transaction ids begin anew, far below those of the old one.
#[tokio::test]
async fn a_restored_dump_goes_on() {
    let Some(old) = servers::Postgres::start_or_skip() else { return };
    let url = old.create_database("store").unwrap();
    let store = migrated(Postgres::builder(&url).keep_outbox(std::time::Duration::ZERO)).await;
    let mut relay = Relay::start(&store).await;
    // ids that a new cluster will not have for long
    let burn = "DO $$BEGIN FOR i IN 1..5000 LOOP PERFORM pg_current_xact_id(); COMMIT; END LOOP; END$$";
    old.psql("store", burn).unwrap();
    let hidden = publishing(&store, "never committed", 1).await;
    for n in 0..100 {
        publish(&store, &n.to_string(), n).await;
        if n == 50 {
            relay.step().await;
        }
    }
    // half of it sent, and a gap open: that of the transaction which the dump does not hold
    let stored = relay.save().await;
    assert_eq!((stored.high, stored.gaps.first()), (52, Some(1)));

    let scratch = tempfile::tempdir().unwrap();
    let dump = scratch.path().join("dump.sql");
    run("pg_dump", &["--file", dump.to_str().unwrap(), &url]);
    drop(hidden);

    let new = servers::Postgres::start().unwrap();
    let url = new.create_database("store").unwrap();
    run("psql", &["-X", "-q", "-v", "ON_ERROR_STOP=1", "--file", dump.to_str().unwrap(), &url]);
    let ids = |server: &servers::Postgres| -> u64 {
        server.psql("store", "SELECT pg_current_xact_id()").unwrap().parse().unwrap()
    };
    assert!(ids(&new) + 1_000 < ids(&old));

    let store = migrated(Postgres::builder(&url).keep_outbox(std::time::Duration::ZERO)).await;
    // the lease of the old relay is in the dump, too; this one is its heir
    new.psql("store", "UPDATE malote.relay SET expires_at = 'epoch'").unwrap();
    publish(&store, "100", 100).await;
    let mut relay = Relay::take_up(&store, LEASE, relay.sent).await;
    relay.drain().await;
    let expected: Vec<String> = (0..=100).map(|n| n.to_string()).collect();
    assert_eq!(relay.keys(), expected, "each once, and in order");
}

/// Positions that have gone back are told, so that the relay can stop and say so.
#[tokio::test]
async fn a_sequence_that_was_set_back_is_told() {
    let Some(store) = open().await else { return };
    let mut relay = Relay::start(&store).await;
    for n in 0..3 {
        publish(&store, &n.to_string(), n).await;
    }
    relay.drain().await;
    relay.save().await;
    sqlx::query("SELECT setval('malote.outbox_seq_seq', 1)").execute(store.pool()).await.unwrap();
    store.release_lease(&relay.lease).await.unwrap();
    let taken = store.take_lease("relay", ProcessId(Uuid::now_v7()), LEASE).await.unwrap();
    assert!(matches!(taken, LeaseOutcome::Mine { cursor, last: 1, .. } if cursor.high == 3));
}

pub fn run(program: &str, args: &[&str]) {
    let output = Command::new(servers::postgres_program(program).unwrap()).args(args).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}
