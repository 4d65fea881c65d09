//! A server that was demoted or is gone, and calls that were given up: malote goes on by itself.

use crate::{
    common::{LEASE, changed, execute, migrated, open_alone, pass, sealer, spawn, stop_clock},
    session::Session,
};
use malote_core::{
    Class, LeaseOutcome, ProcessId, Store, StoreError, TimerStore,
    inspect::{Inspect, Severity},
    relay::Cursor,
};
use malote_postgres::Postgres;
use malote_testkit::{
    proxy::Proxy,
    servers::{self, Port},
    wait::{STALL_LIMIT, wait_until},
};
use std::{
    net::{Ipv4Addr, SocketAddr},
    time::Duration,
};
use test_support::statements;
use uuid::Uuid;

fn at(server: &servers::Postgres) -> SocketAddr {
    (Ipv4Addr::LOCALHOST, server.port()).into()
}

async fn write(store: &Postgres, n: i64) -> Result<(), StoreError> {
    let mut tx = store.begin(sealer()).await?;
    tx.publish(changed("a", n)).await?;
    tx.commit().await
}

/// Writes as soon as that is possible again. No failure on the way is final.
async fn write_again(store: &Postgres, n: i64) {
    let attempt = async || {
        let written = write(store, n).await;
        written.inspect_err(|error| assert_ne!(error.class, Class::Final, "{error:?}")).map_err(|error| error.class)
    };
    wait_until("writes resume", attempt, Result::is_ok).await.unwrap();
}

async fn until_answer(what: &str, server: &servers::Postgres, sql: &str, expected: &str) {
    wait_until(what, async || server.psql("store", sql).unwrap(), |answer| answer == expected).await;
}

/// A proxy in front of the server, and the URL of the database `store` through it.
async fn proxied(server: &servers::Postgres) -> (Proxy, String) {
    let proxy = Proxy::before(at(server), Duration::ZERO).await.unwrap();
    let url = format!("postgres://postgres@127.0.0.1:{}/store", proxy.port());
    (proxy, url)
}

fn set_read_only(server: &servers::Postgres, to: &str) {
    server.psql("postgres", &format!("ALTER SYSTEM SET default_transaction_read_only = {to}")).unwrap();
    server.psql("postgres", "SELECT pg_reload_conf()").unwrap();
}

async fn until_replicated(primary: &servers::Postgres) {
    let caught_up = "SELECT count(*) = 1 FROM pg_stat_replication WHERE replay_lsn >= pg_current_wal_lsn()";
    until_answer("the standby has caught up", primary, caught_up, "t").await;
}

/// Read-only for a while: each write says that it may be tried again, reads go on, and so do the writes afterwards.
#[tokio::test]
async fn read_only_for_a_while() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let url = server.create_database("store").unwrap();
    let store = migrated(Postgres::builder(url).connections(4)).await;
    write(&store, 0).await.unwrap();
    set_read_only(&server, "on");
    let error = wait_until("writes are refused", || write(&store, 1), Result::is_err).await.unwrap_err();
    assert_eq!(error.class, Class::Transient, "{error:?}");
    store.status().await.unwrap();
    let findings = store.doctor().await.unwrap();
    assert!(findings.iter().any(|f| f.grade == Severity::Fault && f.says.contains("read-only")), "{findings:?}");
    set_read_only(&server, "off");
    write_again(&store, 2).await;
}

/// The copy is promoted; the old primary still answers, and takes no writes. New connections are led to the new one,
/// and nothing cuts the old ones.
#[tokio::test]
async fn a_copy_is_promoted() {
    let Some(old) = servers::Postgres::start_or_skip() else { return };
    old.create_database("store").unwrap();
    let new = servers::Postgres::builder().standby_of(&old).unwrap();
    let (proxy, url) = proxied(&old).await;
    let store = migrated(Postgres::builder(url).connections(6)).await;
    let idle = futures::future::try_join_all((0..4).map(|_| store.begin(sealer()))).await.unwrap();
    drop(idle);
    write(&store, 0).await.unwrap();
    until_replicated(&old).await;

    set_read_only(&old, "on");
    new.psql("postgres", "SELECT pg_promote()").unwrap();
    proxy.switch(at(&new));
    until_answer("the old one takes no writes", &old, "SHOW default_transaction_read_only", "on").await;
    for n in 1..10 {
        write_again(&store, n).await;
    }
    let rows = |server: &servers::Postgres| server.psql("store", "SELECT count(*) FROM malote.outbox").unwrap();
    assert_eq!((rows(&old), rows(&new)), ("1".into(), "10".into()));
}

/// Two hosts in the URL: the one that takes writes is found, wherever it stands in it, and again when it has changed.
#[tokio::test]
async fn of_several_hosts_the_primary_is_found() {
    let Some(mut old) = servers::Postgres::start_or_skip() else { return };
    old.create_database("store").unwrap();
    let mut new = servers::Postgres::builder().standby_of(&old).unwrap();
    let url = |hosts: [&servers::Postgres; 2], wanted: &str| {
        let [one, two] = hosts.map(servers::Postgres::port);
        format!("postgres://postgres@127.0.0.1:{one},127.0.0.1:{two}/store?target_session_attrs={wanted}")
    };
    let store = migrated(Postgres::builder(url([&new, &old], "read-write")).connections(4)).await;
    write(&store, 0).await.unwrap();
    until_replicated(&old).await;
    let first = url([&new, &old], "any");
    old.kill9().unwrap();
    new.psql("postgres", "SELECT pg_promote()").unwrap();
    write_again(&store, 1).await;
    assert_eq!(new.psql("store", "SELECT count(*) FROM malote.outbox").unwrap(), "2");
    // one of them is enough
    let other = Postgres::connect(&first).await.unwrap();
    write(&other, 2).await.unwrap();
    // none of them
    new.kill9().unwrap();
    let none =
        Postgres::builder(first).acquire_timeout(Duration::from_millis(100)).connect().await.map(drop).unwrap_err();
    let message = none.to_string();
    assert!(message.contains(" and 127.0.0.1:") && message.contains("refused"), "{message}");
}

/// The connection that listens dies: that is told, polling does, and it comes back.
#[tokio::test]
async fn a_dead_listener_is_noticed_and_comes_back() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    server.create_database("store").unwrap();
    let (proxy, url) = proxied(&server).await;
    let store = migrated(Postgres::builder(&url)).await;
    let direct = Postgres::connect(&server.url("store")).await.unwrap();
    tokio::time::timeout(STALL_LIMIT, store.woken()).await.expect("listening");
    let wake_up = async |grade: Severity| {
        let findings = store.doctor().await.unwrap_or_default();
        findings.iter().any(|f| f.what == "wake-up" && f.grade == grade)
    };
    assert!(wake_up(Severity::Fine).await);
    // nobody listens at the place to which new connections are led
    let nowhere = Port::claim().unwrap();
    proxy.switch((Ipv4Addr::LOCALHOST, nowhere.number()).into());
    proxy.cut();
    let is_told = async || {
        let findings = store.doctor().await.unwrap();
        findings.iter().any(|f| f.grade == Severity::Fault && f.what == "connection")
    };
    wait_until("the loss is told", is_told, |is_told| *is_told).await;
    proxy.switch(at(&server));
    wait_until("it listens again", || wake_up(Severity::Fine), |listens| *listens).await;
    let waiting = spawn(&store, async |store| {
        store.woken().await;
        store.woken().await;
    });
    wait_until(
        "commits elsewhere are heard again",
        async || write(&direct, 1).await.unwrap(),
        |()| waiting.is_finished(),
    )
    .await;
}

/// A call is given up while the server grants what was asked for. Who leads is a row with an end, and other locks
/// end with their transactions, so nobody holds anything that nobody knows of.
#[tokio::test]
async fn a_call_that_was_given_up_holds_nothing() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let url = server.create_database("store").unwrap();
    let (proxy, through) = proxied(&server).await;
    let slow = migrated(Postgres::builder(through).connections(2)).await;
    let other = Postgres::connect(&url).await.unwrap();
    stop_clock(&other).await;
    proxy.set_delay(Duration::from_millis(2));
    let mut dice = fastrand::Rng::with_seed(22);
    for n in 0..100 {
        let patience = Duration::from_micros(dice.u64(0..9_000));
        let asking = slow.take_lease("relay", ProcessId(Uuid::now_v7()), LEASE);
        drop(tokio::time::timeout(patience, asking).await);
        drop(tokio::time::timeout(patience, slow.upkeep(&Cursor::default())).await);
        drop(tokio::time::timeout(patience, slow.fire(1)).await);
        if n % 10 != 0 {
            continue;
        }
        // a call that was given up may get the lease at any moment
        let lead = async || {
            pass(&other, LEASE).await;
            match other.take_lease("relay", ProcessId(Uuid::now_v7()), LEASE).await.unwrap() {
                LeaseOutcome::Mine { lease, .. } => Some(lease),
                LeaseOutcome::Theirs(left) => {
                    assert!(left <= LEASE, "held for {left:?}");
                    None
                }
            }
        };
        let leader = wait_until("another relay leads", lead, Option::is_some).await.unwrap();
        other.release_lease(&leader).await.unwrap();
        // what is due moves, whoever may have been about to move it
        let mut tx = other.begin(sealer()).await.unwrap();
        tx.schedule(changed("a", n), Duration::ZERO).await.unwrap();
        tx.commit().await.unwrap();
        let scheduled = async || {
            other.fire(10).await.unwrap();
            other.scheduled(10).await.unwrap().len()
        };
        wait_until("what is due is sent", scheduled, |scheduled| *scheduled == 0).await;
    }
    drop(slow);
    let held = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'";
    until_answer("no lock is left", &server, held, "0").await;
    execute(&other, "SELECT 1").await;
}

#[tokio::test]
async fn a_server_is_synchronous_only_if_its_commits_wait_for_a_standby() {
    let Some((_server, store)) = open_alone().await else { return };
    let mut db = Session::of(&store).await;
    db.run("INSERT INTO malote.store_identity (id) VALUES (1) ON CONFLICT DO NOTHING").await;
    let load =
        statements::postgres("load_identity").replace("{instance}", "SELECT '' AS instance").replace("$1", "'s'");
    let is_synchronous = format!("SELECT is_synchronous FROM ({load}) AS identity");
    assert_eq!(db.run(&is_synchronous).await, "f");

    db.run("ALTER SYSTEM SET synchronous_standby_names = '*'").await;
    db.run("SELECT pg_reload_conf()").await;
    wait_until("the setting is loaded", async || db.run(&is_synchronous).await, |found| found == "t").await;
    for (commit, expected) in [("off", "f"), ("local", "f"), ("remote_write", "t")] {
        assert_eq!(db.run(&format!("SET synchronous_commit = {commit}; {is_synchronous}")).await, expected, "{commit}");
    }
}
