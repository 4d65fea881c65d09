//! Slow and silent clients.

use super::fixture::{EdgeFixture, HELD, Setup};
use malote::{
    edge::{Limits, Server},
    sqlite::Sqlite,
};
use std::time::Duration;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
};

const SHORT: Duration = Duration::from_millis(300);
/// A client that is still there after this will be there for ever.
const PATIENCE: Duration = Duration::from_secs(20);

async fn fixture(server: Server, limits: Limits) -> EdgeFixture<Sqlite> {
    EdgeFixture::sqlite(Setup { server, limits, ..Setup::default() }).await
}

/// Everything the server says until it closes the connection, which it must.
async fn read_until_closed(mut stream: TcpStream) -> String {
    let mut response = Vec::new();
    // a reset is an end too
    let _ = tokio::time::timeout(PATIENCE, stream.read_to_end(&mut response)).await.expect("the connection stays open");
    String::from_utf8_lossy(&response).into_owned()
}

/// Sends a byte now and then, as long as somebody takes it.
async fn dribble(mut stream: tokio::net::tcp::OwnedWriteHalf) {
    while stream.write_all(b"x").await.is_ok() {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

async fn assert_cut_while_dribbling(stream: TcpStream) {
    let (mut read, write) = stream.into_split();
    let dribbling = tokio::spawn(dribble(write));
    let cut = tokio::time::timeout(PATIENCE, read.read_to_end(&mut Vec::new())).await;
    assert!(cut.is_ok(), "a client that dribbles stays");
    dribbling.abort();
}

#[tokio::test]
async fn a_header_that_never_ends_is_cut() {
    let fixture = fixture(Server { header_time: SHORT, ..Server::default() }, Limits::default()).await;
    for begin in ["", "POST /payment HTTP/1.1\r\nhost: bank\r\nx-slow: "] {
        read_until_closed(fixture.send_raw(begin).await).await;
        assert_cut_while_dribbling(fixture.send_raw(begin).await).await;
    }
}

/// What is no HTTP never comes to a handler, and is told what is wrong all the same.
#[tokio::test]
async fn what_cannot_be_read_as_a_request_is_a_problem_too() {
    let fixture = fixture(Server::default(), Limits::default()).await;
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

#[tokio::test]
async fn a_connection_that_lies_idle_is_cut() {
    let fixture = fixture(Server { header_time: SHORT, ..Server::default() }, Limits::default()).await;
    let response = read_until_closed(fixture.send_raw("GET /nowhere HTTP/1.1\r\nhost: bank\r\n\r\n").await).await;
    assert!(response.starts_with("HTTP/1.1 404"), "{response}");
}

const BEGIN: &str = "POST /payment HTTP/1.1\r\nhost: bank\r\nidempotency-key: k\r\ncontent-length: 5000\r\n\r\n{";
const ALONE: &str = "POST /read HTTP/1.1\r\nhost: bank\r\ncontent-length: 5000\r\n\r\n{";

/// By the layer's limit, and by the server's where there is no layer.
#[tokio::test]
async fn a_body_that_never_ends_is_cut() {
    for (begin, server, limits) in [
        (BEGIN, Server::default(), Limits { body_time: SHORT, ..Limits::default() }),
        (BEGIN, Server { body_time: SHORT, ..Server::default() }, Limits::default()),
        (ALONE, Server { body_time: SHORT, ..Server::default() }, Limits::default()),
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
    let fixture = fixture(Server { write_time: SHORT, ..Server::default() }, Limits::default()).await;
    let (_unread, write) = fixture.send_raw("GET /large HTTP/1.1\r\nhost: bank\r\n\r\n").await.into_split();
    tokio::time::timeout(PATIENCE, dribble(write)).await.expect("it stays");
}

/// Whoever asks how a process is decides whether it is restarted.
#[tokio::test]
async fn health_is_told_however_many_clients_there_are() {
    let forever = Duration::from_secs(3600);
    let fixture =
        fixture(Server { connections: 1, header_time: forever, ..Server::default() }, Limits::default()).await;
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
    let fixture = fixture(Server { connections: 2, ..Server::default() }, Limits::default()).await;
    let clients = (0..30).map(|_| async {
        let begin = "GET /busy HTTP/1.1\r\nhost: bank\r\nconnection: close\r\n\r\n";
        let response = read_until_closed(fixture.send_raw(begin).await).await;
        assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    });
    futures::future::join_all(clients).await;
    assert_eq!(fixture.state.busy.lock().unwrap().1, 2, "connections served at once");
}
