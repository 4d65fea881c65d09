//! The commit guard, `cancel`, and the functions for an application's tests.

use crate::{
    common::{open, open_with},
    session::{BEGIN_REQUEST, FINISH_HANDLER, FINISH_REQUEST, Session, begin_batch, begin_handler},
};
use serde_json::{Value, json};
use sqlx::AssertSqlSafe;
use uuid::Uuid;

const REFUSED: &str = "cannot commit before finish_";
const IMMEDIATE: &str = "SET CONSTRAINTS ALL IMMEDIATE";
const ROWS: &str = "SELECT (SELECT count(*) FROM malote.inbox) + (SELECT count(*) FROM malote.idempotency)";

/// The opening and closing calls for an event, a command, a request and a batch, which write five rows in all.
fn guarded_calls() -> [(String, &'static str); 4] {
    [
        (begin_handler(1, false), FINISH_HANDLER),
        (begin_handler(2, true), "SELECT malote.reply('b.v1', '{}'), malote.finish_handler()"),
        (BEGIN_REQUEST.into(), FINISH_REQUEST),
        (begin_batch([3, 4]), FINISH_HANDLER),
    ]
}

/// Sends each statement separately, in the extended query protocol.
async fn run_prepared(db: &mut Session, script: &str) -> Result<(), sqlx::Error> {
    for statement in script.split("; ") {
        sqlx::query(AssertSqlSafe(statement.to_owned())).execute(&mut db.0).await?;
    }
    Ok(())
}

#[tokio::test]
async fn a_transaction_cannot_commit_before_its_closing_call() {
    // without a template database, so that a mutant takes effect
    let Some(store) = open_with(|builder| builder).await else { return };
    let mut db = Session::of(&store).await;
    for (begin, finish) in guarded_calls() {
        for script in [
            begin.clone(),
            format!("BEGIN; {begin}; COMMIT"),
            format!("BEGIN; {begin}; COMMIT AND CHAIN"),
            format!("BEGIN; {begin}; {IMMEDIATE}; COMMIT"),
            format!("BEGIN; {IMMEDIATE}; {begin}; COMMIT"),
            format!("BEGIN; {begin}; SET TRANSACTION READ ONLY; COMMIT"),
            format!("BEGIN; SAVEPOINT s; {begin}; RELEASE s; COMMIT"),
            format!("BEGIN; {begin}; SAVEPOINT s; {IMMEDIATE}; ROLLBACK TO s; COMMIT"),
            format!("BEGIN; {begin}; SAVEPOINT s; {finish}; {IMMEDIATE}; ROLLBACK TO s; COMMIT"),
        ] {
            db.fails(&script, REFUSED).await;
            let error = run_prepared(&mut db, &script).await.expect_err(&script);
            assert!(error.to_string().contains(REFUSED), "{script}: {error}");
            assert_eq!(db.run(ROWS).await, "0", "{script}");
        }
    }
    // a pooler may hand this connection to another client
    for (begin, finish) in guarded_calls() {
        db.run(&format!("BEGIN; {begin}; {finish}; COMMIT")).await;
    }
    assert_eq!(db.run(ROWS).await, "5");
}

#[tokio::test]
async fn handlers_share_an_outer_transaction_and_may_check_constraints() {
    let Some(store) = open_with(|builder| builder.schema("other")).await else { return };
    let mut db = Session::of(&store).await;
    for (check, end) in [("SELECT", "ROLLBACK"), (IMMEDIATE, "COMMIT")] {
        db.run("BEGIN").await;
        for (begin, finish) in guarded_calls() {
            let script = format!("{check}; SAVEPOINT s; {begin}; {IMMEDIATE}; {IMMEDIATE}; {finish}; RELEASE s");
            let with_duplicate = format!("{script}; SAVEPOINT s; {begin}; ROLLBACK TO s");
            run_prepared(&mut db, &with_duplicate.replace("malote.", "other.")).await.expect(&script);
        }
        db.run(end).await;
    }
    assert_eq!(db.run(&ROWS.replace("malote.", "other.")).await, "5");
}

#[tokio::test]
async fn calls_out_of_order_are_refused() {
    let Some(store) = open().await else { return };
    let mut db = Session::of(&store).await;
    let event = begin_handler(9, false);
    for (begin, _) in guarded_calls() {
        db.fails(&format!("BEGIN; {event}; {begin}"), "unfinished handler or request").await;
        for finish in [FINISH_HANDLER, FINISH_REQUEST] {
            db.fails(&format!("BEGIN; {begin}; ROLLBACK; BEGIN; {finish}"), "is running in this").await;
        }
    }
    db.fails(&format!("BEGIN; {event}; {FINISH_REQUEST}"), "no request is running").await;
    db.fails(&format!("BEGIN; {BEGIN_REQUEST}; {FINISH_HANDLER}"), "no handler is running").await;
    db.fails(&format!("BEGIN; {}; {FINISH_HANDLER}", begin_handler(1, true)), "reply() was not called").await;
    db.run(&format!("BEGIN; {event}; {FINISH_HANDLER}; COMMIT")).await;
    assert_eq!(db.run(&format!("BEGIN; {event}")).await, "f");
    db.fails(FINISH_HANDLER, "no handler is running").await;
}

#[tokio::test]
async fn a_scheduled_message_is_cancelled_with_its_transaction() {
    let Some(store) = open().await else { return };
    let mut db = Session::of(&store).await;
    let schedule = "SELECT malote.publish('a.v1', '{}', 'k', due_at => now())";
    let (id, other) = (db.run(schedule).await, db.run(schedule).await);
    for (end, result) in [("ROLLBACK", "t"), ("COMMIT", "t"), ("COMMIT", "f")] {
        assert_eq!(db.run(&format!("BEGIN; SELECT malote.cancel('{id}'); {end}")).await, result);
    }
    assert_eq!(db.run("SELECT string_agg(id::text, '') FROM malote.scheduled").await, other);
}

#[tokio::test]
async fn a_test_sees_what_its_event_has_caused_in_order() {
    let Some(store) = open().await else { return };
    let mut db = Session::of(&store).await;
    db.run("INSERT INTO malote.declaration VALUES ('shop', gen_random_uuid(), gen_random_uuid(), true, '{}', '{}')")
        .await;
    db.run(&format!("BEGIN; SET LOCAL TimeZone = UTC; {}", begin_handler(1, true))).await;
    let event = db.run("SELECT malote.publish('b.v1', '9007199254740993', 'x', 't')").await;
    let deadline = db.run("SELECT malote.publish('c.v1', '1', 'y', due_at => '2100-01-01Z')").await;
    let reply = db.run("SELECT malote.reply('d.v1', '2')").await;
    db.run(&format!("{FINISH_HANDLER}; SELECT malote.publish('unrelated.v1', '3')")).await;
    let published = |n| format!("SELECT malote.test_published('{}')", Uuid::from_u128(n));
    let due_at = "2100-01-01T00:00:00+00:00";
    assert_eq!(
        db.run(&published(1)).await.parse::<Value>().unwrap(),
        json!([
            {"id": event, "type": "b.v1", "topic": "t", "key": "x", "payload": "9007199254740993", "due_at": null, "is_reply": false},
            {"id": deadline, "type": "c.v1", "topic": "c.v1", "key": "y", "payload": "1", "due_at": due_at, "is_reply": false},
            {"id": reply, "type": "d.v1", "topic": "d.v1", "key": "k1", "payload": "2", "due_at": null, "is_reply": true},
        ])
    );
    assert_eq!(db.run(&published(2)).await, "[]");
}
