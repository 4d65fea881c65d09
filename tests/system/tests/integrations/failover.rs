//! A running service follows a failover of its database, and publishes everything that the new primary commits.

use crate::common::*;
use malote::{Message, Runtime, Service, Transaction, inspect::Inspect, postgres::Postgres, sqlite::Sqlite, with};
use malote_core::internal::IncidentKind;
use malote_testkit::{proxy::Proxy, servers};
use std::{
    net::{Ipv4Addr, SocketAddr},
    time::Duration,
};

fn at(port: u16) -> SocketAddr {
    (Ipv4Addr::LOCALHOST, port).into()
}

fn pair() -> Option<(servers::Postgres, servers::Postgres)> {
    let old = servers::Postgres::start_or_skip()?;
    old.create_database("store").unwrap();
    let new = servers::Postgres::builder().standby_of(&old).unwrap();
    Some((old, new))
}

async fn until_answer(server: &servers::Postgres, sql: &str, expected: &str) {
    wait_until(sql, async || server.psql("store", sql).ok(), |answer| answer.as_deref() == Some(expected)).await;
}

/// The service `asker` on PostgreSQL. It hears its own pings, and so does a listener elsewhere.
struct Asker {
    store: Postgres,
    running: Running,
    heard: [Log<Ping>; 2],
}

impl Asker {
    /// Publishes ping 0, and waits until `replica` has the cursor that covers it.
    async fn start(url: &str, replica: &servers::Postgres) -> Self {
        let store = Box::pin(Postgres::connect(url)).await.unwrap();
        store.migrate().await.unwrap();
        let (log, heard) = (log().await, [Log::default(), Log::default()]);
        let asker = asker(&store, &log).on(with(heard[0].clone(), note::<malote::postgres::Tx>));
        let listener = Service::new("listener", Sqlite::fresh("listener").await.unwrap(), log);
        let listener = listener.on(with(heard[1].clone(), note::<malote::sqlite::Tx>));
        let running = start(Runtime::new().with(asker).with(listener)).await;
        ask(&store, [ping("k", 0)]).await;
        until_answer(replica, "SELECT max(high) + (SELECT count(*) FROM malote.inbox) FROM malote.relay", "2").await;
        Self { store, running, heard }
    }

    /// What the listener has heard, once both have heard `last`.
    async fn until_heard(&self, last: i64) -> Vec<i64> {
        for heard in &self.heard {
            heard.until(|all| all.iter().any(|ping| ping.n == last)).await;
        }
        self.heard[1].all().iter().map(|ping| ping.n).collect()
    }

    async fn incidents(&self) -> Vec<String> {
        let rows = self.store.internal().unwrap().incidents(10).await.unwrap();
        rows.into_iter().map(|row| row.incident.kind).collect()
    }
}

async fn ask_on(server: &servers::Postgres, numbers: impl Iterator<Item = i64>) {
    ask(&Box::pin(Postgres::connect(&server.url("store"))).await.unwrap(), numbers.map(|n| ping("k", n))).await;
}

/// The new primary has passed the relay's cursor before the relay first reads it.
#[tokio::test(flavor = "multi_thread")]
async fn events_after_an_asynchronous_failover_are_published() {
    let Some((old, new)) = pair() else { return };
    let proxy = Proxy::before(at(old.port()), Duration::ZERO).await.unwrap();
    let asker = Asker::start(&format!("postgres://postgres@127.0.0.1:{}/store", proxy.port()), &new).await;
    new.psql("postgres", "SELECT pg_promote()").unwrap();
    ask(&asker.store, (1..=80).map(|n| ping("k", n))).await;
    asker.until_heard(80).await;
    until_answer(&old, "SELECT max(high) FROM malote.relay", "81").await;
    ask_on(&new, 101..=200).await;

    // only new connections fail over, so the relay sees no error of its own
    proxy.switch(at(new.port()));
    let mut tx = malote::Outbox::new("asker", asker.store.clone()).begin().await.unwrap();
    let unused = tx.sealer().seal(Message::of(&ping("k", -1)).unwrap()).unwrap();
    tx.run("SELECT pg_terminate_backend(pg_backend_pid())".into()).await.unwrap_err();
    tx.append(vec![unused]).await.unwrap_err();
    drop(tx);

    assert_eq!(asker.until_heard(200).await, Vec::from_iter((0..=80).chain(101..=200)));
    assert!(asker.incidents().await.iter().any(|kind| kind == IncidentKind::OutboxRewound.as_str()));
    asker.running.stop().await;
}

/// `url` gets the ports of a name that moves to the new primary, of the old primary, and of the new one.
async fn a_hung_primary_is_left(url: impl Fn(u16, u16, u16) -> String) {
    let Some((old, new)) = pair() else { return };
    let hanging = Proxy::before(at(old.port()), Duration::ZERO).await.unwrap();
    let name = Proxy::before(at(hanging.port()), Duration::ZERO).await.unwrap();
    let asker = Asker::start(&url(name.port(), hanging.port(), new.port()), &new).await;
    // one connection fails, as some do when a host goes down; the others hear nothing
    let mut tx = malote::Outbox::new("asker", asker.store.clone()).begin().await.unwrap();
    tx.run("SELECT pg_terminate_backend(pg_backend_pid())".into()).await.unwrap_err();
    tx.commit().await.unwrap_err();
    hanging.set_delay(HOUR);
    new.psql("postgres", "SELECT pg_promote()").unwrap();
    name.switch(at(new.port()));
    ask_on(&new, 1..=3).await;

    assert_eq!(asker.until_heard(3).await, [0, 1, 2, 3]);
    ask(&asker.store, [ping("k", 4)]).await;
    asker.until_heard(4).await;
    let findings = async || malote::inspect::Inspect::doctor(&asker.store).await.unwrap();
    wait_until("it listens again", findings, |all| all.iter().any(|finding| finding.says.starts_with("listening")))
        .await;
    assert!(!asker.incidents().await.iter().any(|kind| kind == IncidentKind::OutboxRewound.as_str()));
    asker.running.until_ready().await;
    asker.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hung_primary_is_left_for_another_host_of_the_url() {
    a_hung_primary_is_left(|_, old, new| {
        format!("postgres://postgres@127.0.0.1:{old},127.0.0.1:{new}/store?target_session_attrs=read-write")
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hung_primary_is_left_when_its_name_moves() {
    a_hung_primary_is_left(|name, _, _| format!("postgres://postgres@127.0.0.1:{name}/store")).await;
}
