//! Behind a pooler in transaction mode: every promise is kept there, too.

use crate::common::{ADVISORY_LOCKS, LEASE, Relay, admission, changed, migrated, sealer};
use malote_core::{
    IdempotencyStore, LeaseOutcome, ProcessId, RequestKey, Store, TimerStore, inspect::Inspect, relay::Cursor,
};
use malote_postgres::Postgres;
use malote_testkit::{
    servers::{self, PgBouncer},
    wait::wait_until,
};
use std::{
    cell::RefCell,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};
use uuid::Uuid;

thread_local! {
    /// The conformance suites take the store alone, so the test's thread keeps its servers.
    static SERVERS: RefCell<Vec<(PgBouncer, servers::Postgres)>> = const { RefCell::new(Vec::new()) };
}

fn start() -> Option<(PgBouncer, servers::Postgres)> {
    let server = servers::Postgres::start_or_skip()?;
    Some((PgBouncer::before(&server).unwrap(), server))
}

async fn open() -> Option<Postgres> {
    let (pooler, server) = start()?;
    let url = pooler.url("postgres");
    SERVERS.with_borrow_mut(|servers| servers.push((pooler, server)));
    Some(migrated(Postgres::builder(url).behind_pooler(true).connections(20)).await)
}

mod conformance {
    use super::open;

    malote_testkit::store_conformance!(open);
    malote_testkit::inspect_conformance!(open);
}

/// Three nodes start at once, migrate and run: no hang, one leader, and no lock that stays on a server connection
/// which is somebody else's by now.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_lock_stays_on_a_server_connection() {
    let Some((pooler, server)) = start() else { return };
    let url = pooler.url("postgres");
    let (mut nodes, rounds) = (Vec::new(), Arc::new(AtomicUsize::new(0)));
    for n in 0..3 {
        let (url, rounds) = (url.clone(), rounds.clone());
        nodes.push(tokio::spawn(async move {
            let store = migrated(Postgres::builder(url).behind_pooler(true).connections(4)).await;
            let who = ProcessId(Uuid::now_v7());
            let mut led = false;
            for round in 0..10 {
                let mut tx = store.begin(sealer()).await.unwrap();
                tx.schedule(changed(n.to_string(), round), Duration::ZERO).await.unwrap();
                tx.commit().await.unwrap();
                store.fire(5).await.unwrap();
                store.upkeep(&Cursor::default()).await.unwrap();
                led |= matches!(store.take_lease("relay", who, LEASE).await.unwrap(), LeaseOutcome::Mine { .. });
                rounds.fetch_add(1, Ordering::Relaxed);
            }
            led
        }));
    }
    let rounds = async || rounds.load(Ordering::Relaxed);
    wait_until("all nodes are done", rounds, |_| nodes.iter().all(|node| node.is_finished())).await;
    let led = futures::future::try_join_all(nodes).await.unwrap();
    assert_eq!(led.into_iter().filter(|led| *led).count(), 1);
    assert_eq!(server.psql("postgres", ADVISORY_LOCKS).unwrap(), "0", "a lock was left on a server connection");
    let store = Postgres::builder(url).behind_pooler(true).connect().await.unwrap();
    while store.fire(100).await.unwrap().moved > 0 {}
    assert_eq!(store.status().await.unwrap().outbox.pending, 30);
}

/// Without the setting, one clear error at the start; with it, everything works, whichever server
/// connection a statement meets.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn behind_a_pooler_in_transaction_mode() {
    let Some((pooler, _server)) = start() else { return };
    let refused = Postgres::connect(&pooler.url("postgres")).await.map(drop).unwrap_err();
    assert!(refused.to_string().contains("behind_pooler"), "{refused}");

    let store = migrated(Postgres::builder(pooler.url("postgres")).behind_pooler(true).connections(8)).await;
    let mut users = tokio::task::JoinSet::new();
    for user in 0..8 {
        users.spawn(use_all(store.clone(), user));
    }
    users.join_all().await;
    let mut relay = Relay::start(&store).await;
    relay.drain().await;
    assert_eq!(relay.sent.len(), 8 * 20);
}

#[tokio::test]
async fn the_doctor_finds_a_pooler_that_the_url_denies() {
    let Some((pooler, _server)) = start() else { return };
    // one client, so that PgBouncer has one server connection until the doctor looks for a second
    let store = Postgres::builder(pooler.url("postgres") + "?pooler=session").connections(1).connect().await.unwrap();
    let findings = store.doctor().await.unwrap();
    let found = findings.iter().find(|finding| finding.what == "pooler");
    assert!(found.is_some_and(|found| found.says.contains("add pooler=transaction")), "{findings:#?}");
}

async fn use_all(store: Postgres, user: u64) {
    for n in 0..20u32 {
        let mut tx = store.begin(sealer()).await.unwrap();
        let event = admission(Default::default());
        assert_eq!(store.admit(&mut tx, "ledger", &[event]).await.unwrap(), [true]);
        tx.publish(changed(user.to_string(), n.into())).await.unwrap();
        tx.commit().await.unwrap();
        assert_eq!(store.seen("ledger", &[event]).await.unwrap(), [true]);
        let request = RequestKey { caller: user.to_string(), scope: "POST /".into(), key: n.to_string() };
        let owner = Uuid::now_v7();
        store.claim(&request, &[0; 32], owner, LEASE).await.unwrap();
        assert!(store.release(&request, owner).await.unwrap());
    }
}
