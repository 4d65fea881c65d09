//! A thousand orders while one process after another is killed with its own work in flight, the payment
//! provider fails at one request in five, records come twice and answers in another order. Verified by a
//! checker that shares no code with any of it.
//!
//! `make test` shares them out among both stores; `MALOTE_SOAK_MINUTES=n` takes all of them on each, and begins
//! anew until the time is over.

mod client;
mod cluster;
mod redelivery;

use client::Client;
use cluster::{Cluster, Servers};
use orders_checker::{Expected, Snapshot, check};
use std::time::{Duration, Instant};
use tokio::task::JoinSet;

/// Polls until there is success; or the last error, after half as long again as other tests may wait, and at least 45 s.
async fn poll<T, E, F: Future<Output = Result<T, E>>>(pause: Duration, attempt: impl Fn() -> F) -> Result<T, E> {
    let end = Instant::now() + support::testing::timeout().mul_f32(1.5).max(Duration::from_secs(45));
    loop {
        match attempt().await {
            Err(_) if Instant::now() < end => {}
            result => return result,
        }
        tokio::time::sleep(pause).await;
    }
}

/// More are sent when no more orders than this are under way: customers who do not get through are no test.
const MAX_OPEN: usize = 12;
/// Kills that meet work of the killed process in flight.
const KILLS: usize = 30;

/// The same at a small size: each process is killed once.
#[tokio::test(flavor = "multi_thread")]
async fn a_few_orders_end_well_while_each_process_is_killed() {
    run(None, 40, 5).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn soak_every_order_ends_well_while_processes_are_killed_on_files() {
    soak(false, 700).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn soak_every_order_ends_well_while_processes_are_killed_on_servers() {
    soak(true, 300).await;
}

/// Once with `few` orders, or with a thousand as often as the time allows.
async fn soak(on_servers: bool, few: usize) {
    let long = std::env::var(malote_testkit::soak::MINUTES_ENV).is_ok();
    let end = Instant::now() + malote_testkit::soak::duration(Duration::ZERO);
    loop {
        let servers = on_servers.then(Servers::start).flatten();
        if on_servers && servers.is_none() {
            return;
        }
        run(servers, if long { 1000 } else { few }, KILLS).await;
        if Instant::now() >= end {
            return;
        }
    }
}

/// So many orders or a few more, over so many kills that meet work in flight.
async fn run(servers: Option<Servers>, orders: usize, kills: usize) {
    static TURN: tokio::sync::Mutex<()> = tokio::sync::Mutex::const_new(());
    let _alone = TURN.lock().await; // beside each other they would only be slower
    let began = Instant::now();
    let mut cluster = Cluster::start(servers.as_ref()).await;
    let stock = cluster.stock(orders).await;
    let duplicator = cluster.duplicator();
    let client = Client::new(cluster.base());
    let (mut placing, mut sent) = (JoinSet::new(), 0);
    let (mut hits, mut rounds, mut reordered) = (0, 0, 0);
    while hits < kills {
        cluster.until_few_are_open().await;
        // after a kill that met nothing, too: otherwise there would be nothing left to meet
        for number in sent..sent + orders.div_ceil(kills) {
            placing.spawn(client.clone().place(number));
        }
        sent += orders.div_ceil(kills);
        let victim = rounds % cluster.fleet.size();
        let busy = cluster.busy(victim).await;
        cluster.fleet.kill9(victim);
        // what it was asked is still asked: the kill has met it
        hits += usize::from(busy && cluster.waits_for(victim).await);
        reordered += cluster.reorder_answers(victim).await;
        cluster.fleet.restart(victim);
        cluster.fleet.ready(victim).await;
        cluster.compensate(&client.unwanted()).await;
        rounds += 1;
        assert!(rounds < 5 * kills, "{hits} kills of {rounds} met work in flight\n{}", cluster.fleet.logs());
    }
    while let Some(placed) = placing.join_next().await {
        placed.expect("every order is accepted");
    }
    cluster.until_idle().await;
    let returned = cluster.compensate(&client.unwanted()).await;
    let repeated = duplicator.stop().await;
    cluster.until_idle().await;
    let snapshot = Snapshot::read(&cluster.locations).await.expect("the databases are there");
    let expected = Expected { accepted: client.accepted(), stock };
    let violations = check(&expected, &snapshot, &cluster.topics().await);
    println!(
        "{sent} orders, {hits} kills with the process's work in flight of {rounds}, {repeated} records repeated, \
         {reordered} answers in another order, {returned} orders sent back, in {:?}: {}",
        began.elapsed(),
        snapshot.summary()
    );
    assert!(
        violations.is_empty(),
        "{} violations:\n{}\n{}",
        violations.len(),
        violations.join("\n"),
        cluster.fleet.logs()
    );
}
