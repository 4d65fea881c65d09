//! `begin_request` and `finish_request`. The runtime's `edge::sql` tests compare them with the HTTP edge.

use crate::{
    common::{ADVISORY_LOCKS, LEASE, open, pass, sealer, stop_clock},
    session::{BEGIN_REQUEST, FINISH_REQUEST, Session},
};
use malote_core::{
    IdempotencyStore, RequestKey, Store, StoredResponse, inspect::Inspect, internal::identity::IdentityAction,
};
use malote_testkit::conformance::messages::act;
use uuid::Uuid;

/// Begins a request. Returns the status of its response, or nothing if the handler is to run.
async fn begin(db: &mut Session, key: &str, body: &str) -> String {
    begin_in("shop", db, key, body).await
}

async fn begin_in(service: &str, db: &mut Session, key: &str, body: &str) -> String {
    db.run(&format!(
        "BEGIN; SELECT malote.begin_request('{service}', '{key}', 'POST', '/orders', '{body}') ->> 'status'"
    ))
    .await
}

#[tokio::test]
async fn a_concurrent_request_is_refused_without_waiting() {
    let Some(store) = open().await else { return };
    let (mut first, mut second) = (Session::of(&store).await, Session::of(&store).await);
    second.run("SET lock_timeout = '10s'").await;
    for (end, afterwards) in [("ROLLBACK", ["", ""]), ("COMMIT", ["201", "422"])] {
        assert_eq!(begin(&mut first, "k", "one").await, "");
        assert_eq!(first.run("SHOW idle_in_transaction_session_timeout").await, "30s");
        for (key, body, status) in [("k", "one", "409"), ("k", "two", "422"), ("other", "one", "")] {
            assert_eq!(begin(&mut second, key, body).await, status);
            second.run("ROLLBACK").await;
        }
        first.run(&format!("{FINISH_REQUEST}; {end}")).await;
        for (body, status) in ["one", "two"].into_iter().zip(afterwards) {
            assert_eq!(begin(&mut second, "k", body).await, status);
            assert_eq!(
                second.run(&format!("{ADVISORY_LOCKS}; ROLLBACK")).await,
                if status.is_empty() { "3" } else { "0" }
            );
        }
    }
}

#[tokio::test]
async fn a_request_that_is_invisible_to_the_snapshot_does_not_run_again() {
    let Some(store) = open().await else { return };
    let (mut first, mut second) = (Session::of(&store).await, Session::of(&store).await);
    second.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1").await;
    first.run(&format!("BEGIN; {BEGIN_REQUEST}; {FINISH_REQUEST}; COMMIT")).await;
    second.fails(BEGIN_REQUEST, "could not serialize").await;
}

#[tokio::test]
async fn a_claim_of_the_edge_holds_until_its_lease_expires() {
    let Some(store) = open().await else { return };
    stop_clock(&store).await;
    let mut db = Session::of(&store).await;
    begin(&mut db, "k", "one").await;
    let fingerprint: [u8; 32] =
        sqlx::query_scalar("SELECT fingerprint FROM malote.idempotency").fetch_one(&mut db.0).await.unwrap();
    db.run("ROLLBACK").await;
    let request = RequestKey { caller: "anonymous".into(), scope: "POST /orders".into(), key: "k".into() };
    let owner = Uuid::now_v7();
    IdempotencyStore::claim(&store, &request, &fingerprint, owner, LEASE).await.unwrap();
    assert!(db.run(BEGIN_REQUEST).await.contains(r#"["retry-after", "3600"]"#));

    pass(&store, LEASE).await;
    db.fails(&format!("BEGIN; {BEGIN_REQUEST}; COMMIT"), "cannot commit").await;
    db.run(&format!("BEGIN; {BEGIN_REQUEST}; {FINISH_REQUEST}; COMMIT")).await;
    let mut tx = Store::begin(&store, sealer()).await.unwrap();
    let late = StoredResponse { status: 200, headers: Vec::new(), body: "late".into() };
    assert!(!IdempotencyStore::finish(&store, &mut tx, &request, owner, &late).await.unwrap());
}

#[tokio::test]
async fn events_of_a_request_name_the_service_and_are_found_by_its_key() {
    let Some(store) = open().await else { return };
    let (mut db, id) = (Session::of(&store).await, Uuid::now_v7());
    begin(&mut db, "k", "one").await;
    db.run("SELECT malote.publish('a.v1', '{}', 'order-1234')").await;
    assert_eq!(db.run(&format!("SELECT malote.publish('a.v1', '1', id => '{id}')")).await, id.to_string());
    db.run(r#"SELECT malote.finish_request(201, '[["Location", "/orders/order-1234"]]', NULL); COMMIT"#).await;
    let roots = "SELECT count(*) FROM malote.outbox WHERE headers ->> 'source' = 'shop' AND headers ->> 'correlationid' = id::text";
    assert_eq!(db.run(roots).await, "2");
    assert_eq!(Inspect::requests(&store, "k").await.unwrap()[0].names, ["order-1234"]);
}

#[tokio::test]
async fn an_invalid_response_is_an_error() {
    let Some(store) = open().await else { return };
    let mut db = Session::of(&store).await;
    let finish = |arguments: &str| format!("BEGIN; {BEGIN_REQUEST}; SELECT malote.finish_request({arguments})");
    for headers in ["{}", r#""[]""#, r#"["a", "b"]"#, "[[]]", r#"[["a"]]"#, r#"[["a", 1]]"#, r#"[["a", ["b"]]]"#] {
        db.fails(&finish(&format!("200, '{headers}', ''")), "pairs of strings").await;
    }
    db.fails(&finish("NULL, '[]', ''"), "the status must be").await;
    db.fails(&finish("200, NULL, repeat('x', 1048577)::bytea"), "the limit is").await;
    assert_eq!(db.run(&finish("200, NULL, repeat('x', 1048576)::bytea")).await, "t");
}

async fn finish(db: &mut Session, status: u16) {
    db.run(&format!("SELECT malote.finish_request({status}, NULL, NULL); COMMIT")).await;
}

/// Like `begin_in`, but rolls back.
async fn probe(service: &str, db: &mut Session, key: &str, body: &str) -> String {
    let status = begin_in(service, db, key, body).await;
    db.run("ROLLBACK").await;
    status
}

#[tokio::test]
async fn each_service_has_its_own_keys_and_keeps_them_through_renames() {
    let Some(store) = open().await else { return };
    let (mut first, mut second, mut db) =
        (Session::of(&store).await, Session::of(&store).await, Session::of(&store).await);
    assert_eq!([begin_in("a", &mut first, "k", "one").await, begin_in("b", &mut second, "k", "two").await], ["", ""]);
    assert_eq!([probe("a", &mut db, "k", "two").await, probe("b", &mut db, "k", "two").await], ["422", "409"]);
    db.run("BEGIN ISOLATION LEVEL REPEATABLE READ").await;
    assert_eq!(probe("c", &mut db, "k", "two").await, "409");
    finish(&mut first, 201).await;
    finish(&mut second, 202).await;
    assert_eq!(probe("c", &mut db, "k", "one").await, "");
    for (old, new) in [("a", "a2"), ("b", "b2"), ("b2", "b3")] {
        let rename = IdentityAction::Continue(old.into());
        Inspect::internal(&store).unwrap().change_identity(&act(), new, &rename).await.unwrap();
    }
    assert_eq!(probe("a2", &mut db, "k", "one").await, "201");
    db.run("DELETE FROM malote.idempotency WHERE status = 201").await;
    for name in ["b", "b2", "b3"] {
        assert_eq!(probe(name, &mut db, "k", "two").await, "202");
    }
}

#[tokio::test]
async fn a_request_of_an_earlier_release_holds_its_key_for_every_service() {
    let Some(store) = open().await else { return };
    let (mut old, mut db, form) = (Session::of(&store).await, Session::of(&store).await, "--a\r\n\r\n1\r\n--a--");
    let released =
        include_str!("../../sql/migrations/0033_requests.sql").split_once("FUNCTION malote.begin_request").unwrap().1;
    old.run(&format!("CREATE FUNCTION pg_temp.begin_request{}$$", released.split_once("$$;").unwrap().0)).await;
    let begin_old =
        |key| format!("SELECT pg_temp.begin_request('shop', '{key}', 'POST', '/orders', '{form}') ->> 'status'");
    begin(&mut db, "new", form).await;
    assert_eq!(old.run(&begin_old("new")).await, "409");
    finish(&mut db, 201).await;
    assert_eq!(old.run(&begin_old("new")).await, "201");

    old.run(&format!("BEGIN; {}", begin_old("old"))).await;
    assert_eq!(probe("shop", &mut db, "old", form).await, "409");
    finish(&mut old, 201).await;
    assert_eq!([probe("shop", &mut db, "old", form).await, probe("other", &mut db, "old", form).await], ["201"; 2]);
}

#[tokio::test]
async fn forms_are_equal_if_only_their_boundaries_differ() {
    let Some(store) = open().await else { return };
    let (mut db, mut other, mut random) =
        (Session::of(&store).await, Session::of(&store).await, fastrand::Rng::with_seed(5));
    let form = |boundary: &str, parts: &[String]| {
        String::from_iter(parts.iter().map(|part| format!("--{boundary}\r\n{part}\r\n")))
            + &format!("--{boundary}--\r\n")
    };
    for key in (0..40).map(|n| n.to_string()) {
        let pieces = [r"\\", r"\\b", r"\000", r"\377", "b", "--", "\r\n", "é"];
        let parts = [(); 2].map(|()| String::from_iter((0..random.u8(..5)).map(|_| random.choice(pieces).unwrap())));
        let repeat = form(&format!("--(x+{})", random.u64(..)), &parts);
        begin(&mut db, &key, &form("one", &parts)).await;
        assert_eq!(probe("shop", &mut other, &key, &repeat).await, "409");
        finish(&mut db, 201).await;
        assert_eq!(probe("shop", &mut db, &key, &repeat).await, "201");
        for separator in ["\r\n", "\\\\b\r\n", "\r\n--one\r\n"] {
            assert_eq!(probe("shop", &mut db, &key, &form("two", &[parts.join(separator)])).await, "422");
        }
    }
    begin(&mut db, "text", "-- a comment\r\ntext").await;
    finish(&mut db, 201).await;
    assert_eq!(probe("shop", &mut db, "text", "-- another\r\ntext").await, "422");
}

#[tokio::test]
async fn an_invisible_request_does_not_run_again_after_another_service_has_freed_its_key() {
    let Some(store) = open().await else { return };
    let (mut other, mut first, mut repeat) =
        (Session::of(&store).await, Session::of(&store).await, Session::of(&store).await);
    other.run(&format!("BEGIN; {}", BEGIN_REQUEST.replace("'shop'", "'other'"))).await;
    repeat.run("SET default_transaction_isolation = 'repeatable read'").await;
    repeat.run("BEGIN; SELECT 1").await;
    first.run(&format!("BEGIN; {BEGIN_REQUEST}; {FINISH_REQUEST}; COMMIT")).await;
    other.run("ROLLBACK").await;
    repeat.fails(BEGIN_REQUEST, "could not serialize").await;
    assert_eq!(begin(&mut repeat, "new", "one").await, "");
    repeat.run("SET CONSTRAINTS ALL IMMEDIATE").await;
    finish(&mut repeat, 201).await;
    assert_eq!(repeat.run("SELECT count(*) FROM malote.idempotency").await, "2");
}
