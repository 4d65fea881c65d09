//! A server that was demoted or is gone, and calls that were given up: malote goes on by itself.

use crate::common::{PATIENCE, changed, execute, migrated, sealer, spawn, until};
use malote_core::{
    Class, LeaseOutcome, ProcessId, Store, StoreError, TimerStore,
    inspect::{Inspect, Severity},
    relay::Cursor,
};
use malote_postgres::Postgres;
use malote_testkit::{proxy::Proxy, servers};
use std::{
    net::{Ipv4Addr, SocketAddr},
    time::{Duration, Instant},
};
use uuid::Uuid;

/// Writes have to be possible again within this time.
const SOON: Duration = Duration::from_secs(5);

fn at(server: &servers::Postgres) -> SocketAddr {
    (Ipv4Addr::LOCALHOST, server.port()).into()
}

async fn write(store: &Postgres, n: i64) -> Result<(), StoreError> {
    let mut tx = store.begin(sealer()).await?;
    tx.publish(changed("a", n)).await?;
    tx.commit().await
}

/// Tries again and again; returns how long it took.
async fn write_again(store: &Postgres, n: i64) -> Duration {
    let start = Instant::now();
    while let Err(error) = write(store, n).await {
        assert_ne!(error.class, Class::Final, "{error:?}");
        assert!(start.elapsed() < PATIENCE, "writes never resume: {error:?}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    start.elapsed()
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
    until("the standby has caught up", async || primary.psql("postgres", caught_up).unwrap() == "t").await;
}

/// Read-only for a while: each write says that it may be tried again, reads go on, and so do the writes afterwards.
#[tokio::test]
async fn read_only_for_a_while() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let url = server.create_database("store").unwrap();
    let store = migrated(Postgres::builder(url).connections(4)).await;
    write(&store, 0).await.unwrap();
    set_read_only(&server, "on");
    until("writes are refused", async || match write(&store, 1).await {
        Ok(()) => false,
        Err(error) => {
            assert_eq!(error.class, Class::Transient, "{error:?}");
            true
        }
    })
    .await;
    store.status().await.unwrap();
    let findings = store.doctor().await.unwrap();
    assert!(findings.iter().any(|f| f.grade == Severity::Fault && f.says.contains("read-only")), "{findings:?}");
    set_read_only(&server, "off");
    assert!(write_again(&store, 2).await < SOON);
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
    until("the old one takes no writes", async || {
        old.psql("store", "SHOW default_transaction_read_only").unwrap() == "on"
    })
    .await;
    assert!(write_again(&store, 1).await < SOON);
    for n in 2..10 {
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
    let new = servers::Postgres::builder().standby_of(&old).unwrap();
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
    assert!(write_again(&store, 1).await < PATIENCE);
    assert_eq!(new.psql("store", "SELECT count(*) FROM malote.outbox").unwrap(), "2");
    // one of them is enough
    let other = Postgres::connect(&first).await.unwrap();
    write(&other, 2).await.unwrap();
    // none of them
    drop(new);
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
    tokio::time::timeout(PATIENCE, store.woken()).await.expect("listening");
    let wake_up = async |grade: Severity| {
        let findings = store.doctor().await.unwrap_or_default();
        findings.iter().any(|f| f.what == "wake-up" && f.grade == grade)
    };
    assert!(wake_up(Severity::Fine).await);
    // nobody listens at the place to which new connections are led
    let nowhere = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    proxy.switch(nowhere);
    proxy.cut();
    until("the loss is told", async || {
        let findings = store.doctor().await.unwrap();
        findings.iter().any(|f| f.grade == Severity::Fault && f.what == "connection")
    })
    .await;
    proxy.switch(at(&server));
    until("it listens again", async || wake_up(Severity::Fine).await).await;
    let waiting = spawn(&store, async |store| {
        store.woken().await;
        store.woken().await;
    });
    until("commits elsewhere are heard again", async || {
        write(&direct, 1).await.unwrap();
        waiting.is_finished()
    })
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
    let lease = Duration::from_millis(300);
    proxy.set_delay(Duration::from_millis(2));
    let mut dice = fastrand::Rng::with_seed(22);
    for n in 0..100 {
        let patience = Duration::from_micros(dice.u64(0..9_000));
        let asking = slow.take_lease("relay", ProcessId(Uuid::now_v7()), lease);
        drop(tokio::time::timeout(patience, asking).await);
        drop(tokio::time::timeout(patience, slow.upkeep(&Cursor::default())).await);
        drop(tokio::time::timeout(patience, slow.fire(1)).await);
        if n % 10 != 0 {
            continue;
        }
        let start = Instant::now();
        let leader = loop {
            match other.take_lease("relay", ProcessId(Uuid::now_v7()), lease).await.unwrap() {
                LeaseOutcome::Mine { lease, .. } => break lease,
                LeaseOutcome::Theirs(left) => assert!(left <= lease, "held for {left:?}"),
            }
            assert!(start.elapsed() < PATIENCE, "nobody leads");
            tokio::time::sleep(Duration::from_millis(5)).await;
        };
        other.release_lease(&leader).await.unwrap();
        // what is due moves, whoever may have been about to move it
        let mut tx = other.begin(sealer()).await.unwrap();
        tx.schedule(changed("a", n), Duration::ZERO).await.unwrap();
        tx.commit().await.unwrap();
        until("what is due is sent", async || {
            other.fire(10).await.unwrap();
            other.scheduled(10).await.unwrap().is_empty()
        })
        .await;
    }
    drop(slow);
    let held = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'";
    until("no lock is left", async || server.psql("store", held).unwrap() == "0").await;
    execute(&other, "SELECT 1").await;
}
