//! `reply_later` and `send_reply`.

use crate::{
    common::{changed, lock_waiters, open, sealer},
    grants::{create_role, without_public_execute},
    session::{BEGIN_REQUEST, FINISH_HANDLER, FINISH_REQUEST, Session, begin_batch, begin_handler, token},
};
use malote_core::{
    ReplyOutcome, Sealer,
    internal::document::Document,
    saga::{OperationId, SagaStore},
};
use malote_postgres::{Grants, Postgres, Tx};
use malote_testkit::wait::wait_until;
use serde_json::json;
use uuid::Uuid;

const DECLARE: &str = r#"INSERT INTO malote.declaration (service, id, release, strict_mode, emits, content)
    VALUES ('shop', gen_random_uuid(), gen_random_uuid(), true, '{"b.v1": ["replies"], "c.v1": ["c.v1"]}',
            '{"topology": {"routes": [{"consumes": {"type": "a.v1"}, "emits": [{"type": "b.v1", "topic": "replies"}]}]}}')"#;
const SEND: &str = "SELECT malote.send_reply('shop', 'r', 'b.v1', '1.10')";

fn defer(n: u128) -> String {
    format!("BEGIN; {}; SELECT malote.reply_later('r'); {FINISH_HANDLER}; COMMIT", begin_handler(n, true))
}

fn published(n: u128) -> String {
    format!(
        "SELECT string_agg(concat_ws(' ', e ->> 'topic', e ->> 'key', e ->> 'payload', e ->> 'is_reply'), ', ')
           FROM json_array_elements(malote.test_published('{}')) AS e",
        Uuid::from_u128(n)
    )
}

#[tokio::test]
async fn any_later_transaction_sends_the_reply_once_with_the_documented_grants() {
    let Some((_, store)) = without_public_execute().await else { return };
    let (mut owner, mut db) = (Session::of(&store).await, Session::of(&store).await);
    let role = create_role(&store, Grants::APPLICATION).await;
    db.run(&format!("{DECLARE}; SELECT {}; SET ROLE {role}", token(0, false))).await;
    for (n, begin, finish) in [
        (1, "SELECT".to_owned(), "SELECT 1"),
        (2, begin_handler(11, false), "SELECT malote.publish('c.v1', '2', 'own'), malote.finish_handler()"),
        (3, begin_handler(12, true), "SELECT malote.reply('b.v1', '3'), malote.finish_handler()"),
        (4, begin_batch([13, 14]), "SELECT malote.publish_for(1, 'c.v1', '4'), malote.finish_handler()"),
        (5, BEGIN_REQUEST.to_owned(), FINISH_REQUEST),
    ] {
        db.run(&defer(n)).await;
        assert_eq!(db.run(&format!("BEGIN; {}; ROLLBACK", begin_handler(n, true))).await, "f");
        assert_eq!(owner.run(&published(n)).await, "");
        assert_eq!(db.run(&format!("BEGIN; {begin}; {SEND}")).await, "sent");
        assert_eq!(db.run(&format!("{finish}; COMMIT; {SEND}")).await, "duplicate");
        assert_eq!(owner.run(&published(n)).await, format!("replies k{n} 1.10 true"));
    }
    assert_eq!(owner.run(&published(11)).await, "c.v1 own 2 false");
}

#[tokio::test]
async fn mistakes_are_refused_and_leave_the_operation_pending() {
    let Some(store) = open().await else { return };
    let mut db = Session::of(&store).await;
    db.fails(SEND, "has no operation with this reference").await;
    db.run(&format!("{DECLARE}; {}", defer(1))).await;
    db.fails(&format!("BEGIN; {}; SELECT malote.reply_later('s')", begin_handler(2, false)), "admitted command").await;
    for (calls, error) in [
        ("reply_later('r')", "another unanswered operation"),
        ("reply_later(NULL)", "is NULL"),
        ("reply_later(' ')", "is blank"),
        ("reply_later('undefined')", "missing value"),
        ("reply_later(repeat('x', 256))", "255 bytes"),
        ("reply_later('s'), malote.reply('b.v1', '1')", "twice"),
        ("reply('b.v1', '1'), malote.reply_later('s')", "already"),
        ("send_reply('shop', 'r', 'b.v1', '1'), malote.finish_handler()", "reply() was not called"),
        ("send_reply('other', 'r', 'b.v1', '1')", "has no operation"),
        ("send_reply('shop', 'r', 'c.v1', '1')", "c.v1 is not a reply to a.v1"),
        ("send_reply('shop', 'r', 'b.v1', '{')", "not valid application/json"),
        ("send_reply('shop', 'r', 'b.v1', NULL)", "needs a service"),
    ] {
        db.fails(&format!("BEGIN; {}; SELECT malote.{calls}", begin_handler(2, true)), error).await;
    }
    assert_eq!(db.run(SEND).await, "sent");
}

#[tokio::test]
async fn a_reply_has_the_topic_that_is_declared_when_it_is_sent() {
    let Some(store) = open().await else { return };
    let mut db = Session::of(&store).await;
    db.run(&format!("{DECLARE}; {}", defer(1))).await;
    db.run(&format!("DELETE FROM malote.declaration; {}", DECLARE.replace("replies", "moved"))).await;
    assert_eq!(db.run(SEND).await, "sent");
    assert_eq!(db.run(&published(1)).await, "moved k1 1.10 true");
}

async fn begin(store: &Postgres) -> Tx {
    store.begin(Sealer { source: "shop".into(), ..sealer() }).await.unwrap()
}

async fn until_waiting(store: &Postgres) {
    wait_until("a session waits", || lock_waiters(store), |sessions| *sessions == 1).await;
}

#[tokio::test]
async fn of_concurrent_replies_and_compensations_the_first_wins() {
    let Some(store) = open().await else { return };
    let mut db = Session::of(&store).await;
    let operation = |n| format!("{}:do:1:test", Uuid::from_u128(n)).parse::<OperationId>().unwrap();
    for (n, expected) in [(1, "compensated"), (2, "duplicate")] {
        db.run(&defer(n)).await;
        let mut first = begin(&store).await;
        match expected {
            "compensated" => store.call_off(&mut first, "shop", &operation(n)).await.unwrap(),
            _ => assert_eq!(first.send_reply("r", changed("k", 1)).await.unwrap(), ReplyOutcome::Sent),
        }
        let commit = async {
            until_waiting(&store).await;
            first.commit().await.unwrap();
        };
        assert_eq!(tokio::join!(db.run(SEND), commit).0, expected);
    }
    for (n, is_compensation) in [(3, true), (4, false)] {
        assert_eq!(db.run(&format!("{}; BEGIN; {SEND}", defer(n))).await, "sent");
        let second = async {
            let mut tx = begin(&store).await;
            match is_compensation {
                true => store.call_off(&mut tx, "shop", &operation(n)).await.unwrap(),
                false => assert_eq!(tx.send_reply("r", changed("k", 1)).await.unwrap(), ReplyOutcome::Duplicate),
            }
            tx.commit().await.unwrap();
        };
        tokio::join!(second, async {
            until_waiting(&store).await;
            db.run("COMMIT").await
        });
    }
    assert_eq!(db.run("SELECT count(*) FROM malote.outbox").await, "4");
    assert_eq!(db.run("SELECT count(*) FROM malote.operation WHERE compensated").await, "1");
}

#[tokio::test]
async fn a_reply_for_another_key_leaves_the_operation_pending() {
    let Some(store) = open().await else { return };
    let mut db = Session::of(&store).await;
    let checked = |keys: &str| defer(1).replace("reply_later('r')", &format!("reply_later_checked('r', '{keys}')"));
    db.fails(&checked(r#"{"b.v1": 7}"#), "not an object of objects").await;
    db.run(&checked(r#"{"b.v1": {"order": 7}}"#)).await;
    let send = |kind: &str, payload: &str| {
        format!("BEGIN; SELECT malote.send_reply('shop', 'r', '{kind}', '{payload}'); ROLLBACK")
    };
    db.fails(&send("b.v1", r#"{"order": 8}"#), r#"key "order" differs"#).await;
    for (kind, payload) in [
        ("b.v1", r#"{"order": 7, "a": "\u0000"}"#),
        ("b.v1", r#"{"order": "7"}"#),
        ("b.v1", r#"{"order": 0}"#),
        ("c.v1", r#"{"order": 8}"#),
    ] {
        assert_eq!(db.run(&send(kind, payload)).await, "sent");
    }
}

#[tokio::test]
async fn the_reply_of_a_renamed_step_is_accepted_under_both_names() {
    // the pending command is `a.v1`, of the step's former name and then of its present one
    for steps in [[("a.v1", "b.v1"), ("x.v1", "y.v1")], [("x.v1", "y.v1"), ("a.v1", "b.v1")]] {
        let Some((_, store)) = without_public_execute().await else { return };
        for (version, (name, (command, done))) in (1..).zip(["collect", "pay"].into_iter().zip(steps)) {
            let saga = json!({
                "saga": "order", "version": version, "key": "id", "state": {"id": "string"}, "messages": {command: {"done": done}},
                "steps": [{"name": name, "send": command, "stuck_on_failure": true, "pivot": true}],
            });
            let declaration = json!({"sagas": [saga], "saga_options": {"order": {"renamed": {"collect": "pay"}}}});
            store.store_saga_documents("shop", &Document::parse_all(&declaration.to_string()).unwrap()).await.unwrap();
        }
        let mut owner = Session::of(&store).await;
        let mut db = Session::of(&store).await;
        let role = create_role(&store, Grants::APPLICATION).await;
        db.run(&format!("{DECLARE}; SELECT {}; SET ROLE {role}", token(0, false))).await;
        db.run(&defer(1)).await;
        db.fails(&SEND.replace("b.v1", "c.v1"), "c.v1 is not a reply to a.v1").await;
        assert_eq!(db.run(&SEND.replace("b.v1", "y.v1")).await, "sent");
        assert_eq!(db.run(SEND).await, "duplicate");
        assert_eq!(owner.run(&published(1)).await, "replies k1 1.10 true");
        assert_eq!(owner.run("SELECT type FROM malote.operation").await, "b.v1");
    }
}
