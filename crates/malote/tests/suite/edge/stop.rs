//! Graceful shutdown.

use super::fixture::{Bank, Bench, HELD, LONG, Setup, raw_payment};
use crate::common::wait_for;
use malote::{edge::Server, sqlite::Sqlite};
use std::time::Duration;
use tokio::net::TcpStream;

async fn bench(grace: Duration) -> Bench<Sqlite> {
    Bench::sqlite(Setup { server: Server { grace, ..Server::default() }, ..Setup::default() }).await
}

async fn until_closed(bench: &Bench<Sqlite>) {
    wait_for(|| TcpStream::connect(bench.address), Result::is_err).await.unwrap_err();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_request_in_work_is_answered_and_the_port_is_closed() {
    let bench = bench(LONG).await;
    let idle = TcpStream::connect(bench.address).await.unwrap();
    let held = bench.spawn_payment("k", HELD);
    bench.state.until_waiting(1).await;
    bench.stop.cancel();
    until_closed(&bench).await;
    bench.state.gate.add_permits(1);
    assert_eq!(held.await.unwrap().status, 202);
    tokio::time::timeout(LONG, bench.serving).await.expect("it stops").unwrap().unwrap();
    drop(idle);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn work_without_its_client_is_waited_for() {
    let mut bench = bench(LONG).await;
    let client = bench.send_raw(&raw_payment("k", HELD)).await;
    bench.state.until_waiting(1).await;
    drop(client);
    bench.until_nobody_is_connected().await;
    bench.stop.cancel();
    until_closed(&bench).await;
    tokio::select! {
        biased;
        () = tokio::task::yield_now() => {}
        _ = &mut bench.serving => panic!("it did not wait for the work"),
    }
    bench.state.gate.add_permits(1);
    tokio::time::timeout(LONG, bench.serving).await.expect("it stops").unwrap().unwrap();
    assert_eq!(bench.store.payments("k").await, 1, "it did not wait for the work");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_outlasts_the_grace_time_is_cut() {
    let bench = bench(Duration::from_millis(100)).await;
    let held = bench.spawn_payment("k", HELD);
    bench.state.until_waiting(1).await;
    let _half = bench.send_raw("POST /payment HT").await;
    bench.stop.cancel();
    // before the client itself gives up
    tokio::time::timeout(LONG / 2, bench.serving).await.expect("it stops").unwrap().unwrap();
    assert!(held.await.is_err(), "it was answered");
}
