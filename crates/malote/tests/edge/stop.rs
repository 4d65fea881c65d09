//! Graceful shutdown.

use super::fixture::{Bank, EdgeFixture, HELD, SHORT, Setup, leave, raw_payment};
use crate::common::{HOUR, signal, wait_until};
use malote::{edge::Server, sqlite::Sqlite};
use std::time::Duration;
use tokio::net::TcpStream;

async fn fixture(grace: Duration) -> EdgeFixture<Sqlite> {
    EdgeFixture::sqlite(Setup { server: Server { grace, ..Setup::default().server }, ..Setup::default() }).await
}

async fn until_closed(fixture: &EdgeFixture<Sqlite>) {
    let is_open = async || TcpStream::connect(fixture.address).await.is_ok();
    wait_until("the port is closed", is_open, |is_open| !is_open).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_request_in_work_is_answered_and_the_port_is_closed() {
    let fixture = fixture(HOUR).await;
    let idle = TcpStream::connect(fixture.address).await.unwrap();
    let held = fixture.spawn_payment("k", HELD);
    fixture.state.until_waiting(1).await;
    fixture.stop.cancel();
    until_closed(&fixture).await;
    fixture.state.gate.add_permits(1);
    assert_eq!(held.await.unwrap().status, 202);
    signal("the server stops", fixture.serving).await.unwrap().unwrap();
    drop(idle);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn work_without_its_client_is_waited_for() {
    let mut fixture = fixture(HOUR).await;
    let client = fixture.send_raw(&raw_payment("k", HELD)).await;
    fixture.state.until_waiting(1).await;
    leave(client).await;
    fixture.stop.cancel();
    until_closed(&fixture).await;
    tokio::select! {
        biased;
        () = tokio::task::yield_now() => {}
        _ = &mut fixture.serving => panic!("it did not wait for the work"),
    }
    fixture.state.gate.add_permits(1);
    signal("the server stops", fixture.serving).await.unwrap().unwrap();
    assert_eq!(fixture.store.payments("k").await, 1, "it did not wait for the work");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_outlasts_the_grace_time_is_cut() {
    let fixture = fixture(SHORT).await;
    let held = fixture.spawn_payment("k", HELD);
    fixture.state.until_waiting(1).await;
    let _half = fixture.send_raw("POST /payment HT").await;
    fixture.stop.cancel();
    signal("the server stops", fixture.serving).await.unwrap().unwrap();
    assert!(held.await.is_err(), "it was answered");
}
