//! Slow and silent clients.

use super::fixture::{EdgeFixture, HELD, SHORT, Setup, read_until_closed};
use crate::common::signal;
use malote::{
    edge::{Limits, Server},
    sqlite::Sqlite,
};
use std::{io::Write as _, net::SocketAddr, time::Duration};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
};

fn patient_server() -> Server {
    Setup::default().server
}

fn patient_limits() -> Limits {
    Setup::default().limits
}

async fn fixture(server: Server, limits: Limits) -> EdgeFixture<Sqlite> {
    EdgeFixture::sqlite(Setup { server, limits, ..Setup::default() }).await
}

/// Sends a byte now and then, as long as somebody takes it.
async fn dribble(mut stream: tokio::net::tcp::OwnedWriteHalf) {
    while stream.write_all(b"x").await.is_ok() {
        tokio::time::sleep(Duration::from_millis(10)).await; // the fault
    }
}

async fn assert_cut_while_dribbling(stream: TcpStream) {
    let (read, write) = stream.into_split();
    let dribbling = tokio::spawn(dribble(write));
    read_until_closed(read).await;
    dribbling.abort();
}

#[tokio::test]
async fn a_header_that_never_ends_is_cut() {
    let fixture = fixture(Server { header_time: SHORT, ..patient_server() }, patient_limits()).await;
    for begin in ["", "POST /payment HTTP/1.1\r\nhost: bank\r\nx-slow: "] {
        read_until_closed(fixture.send_raw(begin).await).await;
        assert_cut_while_dribbling(fixture.send_raw(begin).await).await;
    }
}

/// What is no HTTP never comes to a handler, and is told what is wrong all the same.
#[tokio::test]
async fn what_cannot_be_read_as_a_request_is_a_problem_too() {
    let fixture = fixture(patient_server(), patient_limits()).await;
    let many = format!("GET /x HTTP/1.1\r\nhost: bank\r\n{}\r\n", "x-many: 1\r\n".repeat(200));
    let long = format!("GET /{} HTTP/1.1\r\nhost: bank\r\n\r\n", "x".repeat(70_000));
    for (begin, status) in [
        ("hello\r\n\r\n", 400),
        ("GET /x HTTP/1.1\r\nhost: bank\r\nno colon\r\n\r\n", 400),
        ("GET /x HTTP/1.1\r\nbad\0name: 1\r\n\r\n", 400),
        ("POST /payment HTTP/1.1\r\nhost: bank\r\ncontent-length: many\r\n\r\n", 400),
        (&*many, 431),
        (&*long, 414),
    ] {
        let response = read_until_closed(fixture.send_raw(begin).await).await;
        let (head, body) = response.split_once("\r\n\r\n").unwrap_or_else(|| panic!("{begin:.40}: {response}"));
        assert!(head.starts_with(&format!("HTTP/1.1 {status} ")), "{begin:.40}: {response}");
        assert!(head.contains("content-type: application/problem+json"), "{response}");
        let problem: serde_json::Value = serde_json::from_str(body).unwrap();
        assert_eq!(problem["status"], status);
        assert!(problem["detail"].as_str().is_some_and(|detail| detail.len() > 20), "{problem}");
    }
}

const REQUEST: &[u8] = b"GET / HTTP/1.1\r\nhost: bank\r\n\r\n";

/// Connects, and sends a request. Blocks the server's thread, so that the request is there before any timeout starts.
fn connect_with_request(address: SocketAddr) -> TcpStream {
    let mut stream = std::net::TcpStream::connect(address).unwrap();
    stream.write_all(REQUEST).unwrap();
    stream.set_nonblocking(true).unwrap();
    TcpStream::from_std(stream).unwrap()
}

/// Reads one response of the fixture's fallback.
async fn read_not_found(stream: &mut TcpStream) {
    while signal("a response", stream.read_u8()).await.expect("the connection is open") != b'}' {}
}

#[tokio::test]
async fn an_idle_connection_is_closed_after_the_idle_time() {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let stream = connect_with_request(listener.local_addr().unwrap());
    tokio::spawn(patient_server().serve_with_idle_time(SHORT, listener, axum::Router::new(), Default::default()));
    let response = read_until_closed(stream).await;
    assert!(response.starts_with("HTTP/1.1 404"), "{response}");
}

#[tokio::test]
async fn an_idle_connection_outlasts_the_header_time_until_its_next_request_begins() {
    let fixture = fixture(Server { header_time: SHORT, ..patient_server() }, patient_limits()).await;
    let mut idle = connect_with_request(fixture.address);
    read_not_found(&mut idle).await;
    // the header time has passed when a later, silent connection is closed
    read_until_closed(fixture.send_raw("").await).await;
    idle.write_all(REQUEST).await.unwrap();
    read_not_found(&mut idle).await;
    idle.write_all(b"GET / HTTP/1.1\r\nx-slow: ").await.unwrap();
    assert_cut_while_dribbling(idle).await;
}

const BEGIN: &str = "POST /payment HTTP/1.1\r\nhost: bank\r\nidempotency-key: k\r\ncontent-length: 5000\r\n\r\n{";
const ALONE: &str = "POST /read HTTP/1.1\r\nhost: bank\r\ncontent-length: 5000\r\n\r\n{";

/// By the layer's limit, and by the server's where there is no layer.
#[tokio::test]
async fn a_body_that_never_ends_is_cut() {
    for (begin, server, limits) in [
        (BEGIN, patient_server(), Limits { body_time: SHORT, ..patient_limits() }),
        (BEGIN, Server { body_time: SHORT, ..patient_server() }, patient_limits()),
        (ALONE, Server { body_time: SHORT, ..patient_server() }, patient_limits()),
    ] {
        let fixture = fixture(server, limits).await;
        let response = read_until_closed(fixture.send_raw(begin).await).await;
        assert!(response.starts_with("HTTP/1.1 408") && response.contains("did not arrive"), "{response}");
        assert_cut_while_dribbling(fixture.send_raw(begin).await).await;
        assert_eq!(*fixture.state.runs.borrow(), 0);
    }
}

#[tokio::test]
async fn a_client_that_takes_nothing_of_its_answer_is_cut() {
    let fixture = fixture(Server { write_time: SHORT, ..patient_server() }, patient_limits()).await;
    let (_unread, write) = fixture.send_raw("GET /large HTTP/1.1\r\nhost: bank\r\n\r\n").await.into_split();
    signal("the server closes the connection", dribble(write)).await;
}

/// Whoever asks how a process is decides whether it is restarted.
#[tokio::test]
async fn health_is_told_however_many_clients_there_are() {
    let fixture = fixture(Server { connections: 1, ..patient_server() }, patient_limits()).await;
    let health = async || {
        let response = read_until_closed(
            fixture.send_raw("GET /health HTTP/1.1\r\nhost: bank\r\nconnection: close\r\n\r\n").await,
        )
        .await;
        assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    };
    let mut silent = Vec::new();
    for _ in 0..300 {
        silent.push(fixture.send_raw("").await);
    }
    health().await;
    let requests: Vec<_> = (0..100).map(|n| fixture.spawn_payment(&format!("k{n}"), HELD)).collect();
    fixture.state.until_waiting(1).await;
    health().await;
    fixture.state.gate.add_permits(requests.len());
    let mut statuses = Vec::new();
    for request in requests {
        statuses.push(request.await.unwrap().status);
    }
    assert!(statuses.iter().all(|status| matches!(status, 202 | 503)), "{statuses:?}");
    assert!(statuses.iter().filter(|status| **status == 202).count() > 60, "{statuses:?}");
}

#[tokio::test]
async fn connections_above_the_cap_wait() {
    let fixture = fixture(Server { connections: 2, ..patient_server() }, patient_limits()).await;
    let get =
        async |path| fixture.send_raw(&format!("GET {path} HTTP/1.1\r\nhost: bank\r\nconnection: close\r\n\r\n")).await;
    let clients = futures::future::join_all((0..30).map(|_| get("/busy"))).await;
    fixture.state.until_waiting(2).await;
    // a later request is answered, so the earlier ones have been read
    read_until_closed(get("/health").await).await;
    fixture.state.gate.add_permits(clients.len());
    for client in clients {
        let response = read_until_closed(client).await;
        assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    }
    assert_eq!(fixture.state.busy.lock().unwrap().1, 2, "connections served at once");
}
