//! The program as a newcomer meets it: nothing installed.

use super::mails;
use reqwest::Method;
use system_tests::{
    Backend, Client, System,
    payments::{APPROVE_ALL, SERVICES, assert_consistent, body},
};

const FIRST: &str = "11111111-1111-1111-1111-111111111111";
const SECOND: &str = "33333333-3333-3333-3333-333333333333";

/// The two requests of the description, as curl sends them.
async fn two_requests(client: &Client) -> [String; 2] {
    let headers = [("content-type", "application/json"), ("x-idempotency-key", FIRST)];
    let request = r#"{"amount": 1500, "from": "alice", "to": "bob"}"#;
    let first = client.send(Method::POST, "/payment", &headers, request).await;
    let headers = [("content-type", "application/x-www-form-urlencoded"), ("x-idempotency-key", SECOND)];
    let request = r#"{"amount": 999999999, "from": "carol", "to": "bob"}"#;
    let second = client.send(Method::POST, "/payment", &headers, request).await;
    for answer in [&first, &second] {
        assert_eq!((answer.status, answer.content_type.as_str()), (202, "application/json"), "{answer:?}");
        assert_eq!(answer.json()["status"], "CREATED");
        assert_eq!(answer.location, Some(format!("/payment/{}", answer.id())));
    }
    let ended = client.ended_payment(&first.id()).await;
    assert!(ended["status"] == "SETTLED" || (ended["status"] == "REJECTED" && ended["reason"] == "RISK"), "{ended}");
    let ended = client.ended_payment(&second.id()).await;
    let failed = ended["status"] == "FAILED" && ended["reason"] == "INSUFFICIENT_FUNDS";
    assert!(failed || (ended["status"] == "REJECTED" && ended["reason"] == "RISK"), "{ended}");
    [first.id(), second.id()]
}

#[tokio::test]
async fn the_two_requests_end_and_the_next_start_remembers_them() {
    // the default lease, in case the graceful stop has no time to give it back
    let mut system = System::start(Backend::files(), &["payments"], &[("MALOTE_LEASE_MS", "")]).await;
    let (client, banner) = (system.client("payments"), system.stdout("payments"));
    for expected in ["\"amount\": 1500", "\"amount\": 999999999", "(edge)", "payment.approved.v1", "mailbox"] {
        assert!(banner.contains(expected), "{banner}");
    }
    let ids = two_requests(&client).await;
    let before = [client.ended_payment(&ids[0]).await, client.ended_payment(&ids[1]).await];
    system.stop_process("payments", "INT").await;
    assert_eq!(system.stdout("payments"), banner + "stopped\n");

    system.restart("payments").await;
    assert_eq!([client.ended_payment(&ids[0]).await, client.ended_payment(&ids[1]).await], before);
    let again = client.post_payment(FIRST, r#"{"amount": 1500, "from": "alice", "to": "bob"}"#).await;
    assert!(again.replayed && again.id() == ids[0], "{again:?}");
    assert_consistent(&system, &ids).await;
    assert_eq!(mails(&system).len(), 2);
    system.stop().await;
}

#[tokio::test]
async fn four_processes_do_what_one_does() {
    let system = System::start(Backend::files(), SERVICES, &[]).await;
    for service in SERVICES {
        assert_eq!(system.client(service).get("/health").await.status, 200);
    }
    let ids = two_requests(&system.client("payment")).await;
    assert_consistent(&system, &ids).await;
    system.stop().await;
}

#[tokio::test]
async fn one_key_is_one_payment() {
    let system = System::start(Backend::files(), &["payments"], &[APPROVE_ALL]).await;
    let client = system.client("payments");
    let request = body(1500, "alice", "bob");
    let first = client.post_payment("key", &request).await;
    let again = client.post_payment("\"key\"", &request).await;
    assert_eq!((first.id(), first.replayed, again.id(), again.replayed), (first.id(), false, first.id(), true));
    let headers = [("content-type", "application/json"), ("idempotency-key", "key")];
    let there = client.send(Method::POST, "/payments", &headers, &request).await;
    assert_eq!((there.id(), there.replayed), (first.id(), true), "the other path is the same place");
    let other = client.post_payment("key", &body(1501, "alice", "bob")).await;
    assert_eq!((other.status, other.content_type.as_str()), (422, "application/problem+json"), "{other:?}");
    assert_eq!(client.ended_payment(&first.id()).await["status"], "SETTLED");
    assert_consistent(&system, &[first.id()]).await;
}
