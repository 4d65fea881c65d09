//! The demonstration as a newcomer meets it: one process, nothing installed.

use crate::support::{
    APPROVE_ALL, Storage, assert_consistent,
    client::{Client, body},
    mails,
    program::Program,
};
use reqwest::Method;

const FIRST: &str = "11111111-1111-1111-1111-111111111111";
const SECOND: &str = "33333333-3333-3333-3333-333333333333";

/// The two requests of the description, as curl sends them.
async fn two_requests(client: &Client) -> [String; 2] {
    let headers = [("content-type", "application/json"), ("x-idempotency-key", FIRST)];
    let request = r#"{"amount": 1500, "from": "alice", "to": "bob"}"#;
    let first = client.send(Method::POST, "/payment", &headers, request).await.expect("an answer");
    let headers = [("content-type", "application/x-www-form-urlencoded"), ("x-idempotency-key", SECOND)];
    let request = r#"{"amount": 999999999, "from": "carol", "to": "bob"}"#;
    let second = client.send(Method::POST, "/payment", &headers, request).await.expect("an answer");
    for answer in [&first, &second] {
        assert_eq!((answer.status, answer.content_type.as_str()), (202, "application/json"), "{answer:?}");
        assert_eq!(answer.json()["status"], "CREATED");
        assert_eq!(answer.location, Some(format!("/payment/{}", answer.id())));
    }
    let ended = client.ended(&first.id()).await;
    assert!(ended["status"] == "SETTLED" || (ended["status"] == "REJECTED" && ended["reason"] == "RISK"), "{ended}");
    let ended = client.ended(&second.id()).await;
    let failed = ended["status"] == "FAILED" && ended["reason"] == "INSUFFICIENT_FUNDS";
    assert!(failed || (ended["status"] == "REJECTED" && ended["reason"] == "RISK"), "{ended}");
    [first.id(), second.id()]
}

#[tokio::test]
async fn the_two_requests_end_and_the_next_start_remembers_them() {
    let storage = Storage::sqlite();
    let program = Program::start(&storage, &[]).await;
    for expected in ["\"amount\": 1500", "\"amount\": 999999999", "(edge)", "payment.approved.v1", "mailbox"] {
        assert!(program.banner.contains(expected), "{}", program.banner);
    }
    let ids = two_requests(&program.client).await;
    let before = [program.client.ended(&ids[0]).await, program.client.ended(&ids[1]).await];
    assert!(program.stop("INT").await.contains("stopped"));

    let program = Program::start(&storage, &[]).await;
    assert_eq!([program.client.ended(&ids[0]).await, program.client.ended(&ids[1]).await], before);
    let again =
        program.client.pay(FIRST, r#"{"amount": 1500, "from": "alice", "to": "bob"}"#).await.expect("an answer");
    assert!(again.replayed && again.id() == ids[0], "{again:?}");
    assert_consistent(&storage, &ids).await;
    assert_eq!(mails(&storage).len(), 2);
    program.stop("TERM").await;
}

#[tokio::test]
async fn four_processes_do_what_one_does() {
    let storage = Storage::sqlite();
    // each with its own port; the events go through one log
    let mut programs = Vec::new();
    for service in ["notification", "ledger", "fraud", "payment"] {
        let program = Program::start_one(service, &storage, &[]).await;
        program.client.ready().await;
        assert_eq!(program.client.get("/health").await.expect("an answer").status, 200);
        programs.push(program);
    }
    let ids = two_requests(&programs[3].client).await;
    assert_consistent(&storage, &ids).await;
    for program in programs {
        program.stop("TERM").await;
    }
}

#[tokio::test]
async fn one_key_is_one_payment() {
    let storage = Storage::sqlite();
    let program = Program::start(&storage, &[APPROVE_ALL]).await;
    let request = body(1500, "alice", "bob");
    let first = program.client.pay("key", request.clone()).await.expect("an answer");
    let again = program.client.pay("\"key\"", request.clone()).await.expect("an answer");
    assert_eq!((first.id(), first.replayed, again.id(), again.replayed), (first.id(), false, first.id(), true));
    let headers = [("content-type", "application/json"), ("idempotency-key", "key")];
    let there = program.client.send(Method::POST, "/payments", &headers, request).await.expect("an answer");
    assert_eq!((there.id(), there.replayed), (first.id(), true), "the other path is the same place");
    let other = program.client.pay("key", body(1501, "alice", "bob")).await.expect("an answer");
    assert_eq!((other.status, other.content_type.as_str()), (422, "application/problem+json"), "{other:?}");
    assert_eq!(program.client.ended(&first.id()).await["status"], "SETTLED");
    assert_consistent(&storage, &[first.id()]).await;
}
