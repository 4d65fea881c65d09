//! `begin_batch` and `publish_for`.

use crate::{
    common::{LEASE, changed, execute, open, scalar, sealer},
    session::{FINISH_HANDLER, Session, begin_batch, begin_batch_of, begin_handler, token},
};
use chrono::{DateTime, Utc};
use malote_core::{
    Admission, Causation, Envelope, Lane, Message, RecordOffset, inbox::Arrival, internal::operator::Operator,
};
use malote_postgres::tokens::{self, Attempt, TokenKey};

const INBOX: &str = "SELECT count(*) FROM malote.inbox WHERE state = 'done'";

fn event(key: &str) -> Envelope {
    sealer().seal(Message::of(&changed(key, 1)).unwrap()).unwrap()
}

/// A sidecar's token, as a literal.
fn signed(key: &TokenKey, event: &Envelope, parked: Option<(Admission, DateTime<Utc>)>) -> String {
    let attempt = Attempt {
        consumer: "shop",
        request: 7,
        event,
        lane: &Lane { topic: "t".into(), key: event.key.clone() },
        parked,
        cause: Causation::of(event),
        is_command: false,
        address: None,
        withheld: None,
        holds: None,
        follows: None,
        timeout: LEASE,
    };
    format!("'{}'", key.token(&attempt).unwrap())
}

#[tokio::test]
async fn a_batch_writes_the_rows_of_single_deliveries() {
    const WRITTEN: &str = "SELECT concat(current_setting('idle_in_transaction_session_timeout'),
        ARRAY(SELECT (id, type, topic, key, headers, payload) FROM malote.outbox ORDER BY id),
        ARRAY(SELECT (id, type, topic, key, headers, payload, due_at) FROM malote.scheduled ORDER BY id),
        ARRAY(SELECT (consumer, event_id, day, state, source, request) FROM malote.inbox ORDER BY 1),
        ARRAY(SELECT (key, passed) FROM malote.lane ORDER BY 1))";
    let Some(store) = open().await else { return };
    let (mut db, key) = (Session::of(&store).await, tokens::key(&store).await.unwrap());
    let mut events = Vec::from_iter((0..40).map(|n| event(&format!("k{n}"))));
    events.push(Envelope { source: "another".into(), key: "é\n".into(), ..events[0].clone() });
    let tokens = Vec::from_iter(events.iter().map(|event| signed(&key, event, None)));
    db.run(
        "INSERT INTO malote.lane (consumer, topic, key, dead) VALUES ('shop', 't', 'k3', 1), ('shop', 't', 'é\n', 1)",
    )
    .await;
    let options =
        ["NULL", "'k'", "'k', topic => 't'", "'k', due_at => '2100-01-01Z'", r#"'k', headers => '{"a": "b"}'"#];
    let mut random = fastrand::Rng::with_seed(1);
    let mut calls = vec![(1, "'b.v1', '0', 'k', id => 'given'".to_owned())];
    for n in 0..200 {
        calls.push((random.usize(1..=tokens.len()), format!("'b.v1', '{n}', {}", random.choice(options).unwrap())));
    }

    assert_eq!(db.run(&format!("BEGIN; {}", begin_batch_of(&tokens))).await, "t");
    for (position, arguments) in &calls {
        db.run(&format!("SELECT malote.publish_for({position}, {arguments})")).await;
    }
    let batched = db.run(&format!("{FINISH_HANDLER}; {WRITTEN}; ROLLBACK")).await;

    let mut singly = String::new();
    for (position, token) in (1..).zip(&tokens) {
        db.run(&format!("BEGIN; SELECT malote.admit({token})")).await;
        for (_, arguments) in calls.iter().filter(|call| call.0 == position) {
            db.run(&format!("SELECT malote.publish({arguments})")).await;
        }
        singly = db.run(&format!("{WRITTEN}; COMMIT")).await;
    }
    assert_eq!(batched, singly);
}

#[tokio::test]
async fn a_batch_is_admitted_entirely_or_not_at_all() {
    let Some(store) = open().await else { return };
    let mut db = Session::of(&store).await;
    db.run(&format!("BEGIN; {}; {FINISH_HANDLER}; COMMIT", begin_handler(1, false))).await;
    for events in [[1, 2, 3], [2, 3, 1], [2, 3, 2]] {
        for (next, error) in [
            ("COMMIT", "cannot commit"),
            ("RELEASE s; COMMIT", "cannot commit"),
            (FINISH_HANDLER, "no handler is running"),
            ("CREATE TABLE effect ()", "read-only"),
        ] {
            assert_eq!(db.run(&format!("BEGIN; SAVEPOINT s; {}", begin_batch(events))).await, "f");
            db.fails(next, error).await;
        }
    }
    assert_eq!(db.run(INBOX).await, "1");
}

#[tokio::test]
async fn a_retry_in_a_batch_needs_its_latest_token() {
    let Some(store) = open().await else { return };
    let (mut db, key, event) = (Session::of(&store).await, tokens::key(&store).await.unwrap(), event("k"));
    let first = signed(&key, &event, None);
    db.run(&format!("BEGIN; SELECT malote.admit({first}); UPDATE malote.inbox SET state = 'parked'; COMMIT")).await;
    let row = Admission { event_id: event.id, day: scalar(&store, "SELECT day FROM malote.inbox").await };
    let renew = async || signed(&key, &event, Some((row, tokens::renew(&store, "shop", row).await.unwrap().unwrap())));
    for (attempt, result) in [(first, "f"), (renew().await, "f"), (renew().await, "t")] {
        assert_eq!(db.run(&format!("ROLLBACK; BEGIN; {}", begin_batch_of(&[attempt, token(1, false)]))).await, result);
    }
    assert_eq!(db.run(&format!("{FINISH_HANDLER}; COMMIT; {INBOX}")).await, "2");
}

#[tokio::test]
async fn a_batch_and_a_redrive_do_not_overtake_each_other() {
    let Some(store) = open().await else { return };
    let (mut db, mut operator) = (Session::of(&store).await, Session::of(&store).await);
    let begin = format!("BEGIN; {}", begin_batch(1..4));
    operator.run("INSERT INTO malote.lane (consumer, topic, key) VALUES ('shop', 'a.v1', 'k2')").await;
    db.run(&begin).await;
    operator.fails("SELECT FROM malote.lane FOR UPDATE NOWAIT", "could not obtain lock").await;
    db.run("ROLLBACK").await;
    let redrive = "INSERT INTO malote.parked (consumer, topic, key, what, event_id, header_names, header_values) \
                   VALUES ('shop', 'a.v1', 'k2', 'earlier', gen_random_uuid(), '{}', '{}')";
    operator.run(redrive).await;
    db.fails(&begin, "has just been redriven").await;
}

#[tokio::test]
async fn a_misuse_of_a_batch_is_an_error() {
    let Some(store) = open().await else { return };
    let mut db = Session::of(&store).await;
    for tokens in ["NULL", "'[]'", "'{}'", r#"'"[]"'"#] {
        db.fails(&format!("SELECT malote.begin_batch({tokens})"), "needs a JSON array").await;
    }
    for wrong in ["NULL".into(), "'a.!'".into(), format!("'0' || {}", token(2, false))] {
        db.fails(&begin_batch_of(&[token(1, false), wrong]), "token 2 is not from a sidecar").await;
    }
    db.fails(&begin_batch_of(&[token(1, true)]), "a command cannot").await;
    db.fails("SELECT malote.publish_for(1, 'b.v1', '1')", "needs a batch").await;
    for (call, error) in [
        ("publish('b.v1', '1')", "which event of the batch"),
        ("publish('b.v1', '1', id => 'i')", "which event of the batch"),
        ("reply('b.v1', '1')", "not a command"),
        ("publish_for(0, 'b.v1', '1')", "between 1 and 2"),
        ("publish_for(3, 'b.v1', '1')", "between 1 and 2"),
        ("publish_for(NULL, 'b.v1', '1')", "between 1 and 2"),
    ] {
        db.run(&format!("BEGIN; {}; SELECT malote.publish_for(1, 'b.v1', '1')", begin_batch([1, 2]))).await;
        db.fails(&format!("SELECT malote.{call}"), error).await;
    }
}

/// A hash can look like a UUIDv7 of any year up to 10889.
#[tokio::test]
async fn a_token_names_the_inbox_row_whatever_the_day_of_the_id() {
    const REBUILD: &str = "INSERT INTO malote.consumer_seek VALUES ('shop', 't', 0, '[]', 'p', 1, 0, 1, 'infinity')
        ON CONFLICT DO NOTHING";
    let Some(store) = open().await else { return };
    let key = tokens::key(&store).await.unwrap();
    for start in ["00000000-0000", "e677d21f-dbff", "e677d21f-dc00", "f5a3795a-f32c", "ffffffff-ffff"] {
        let event = Envelope { id: format!("{start}-739c-76a8-7a27d7a21956").parse().unwrap(), ..event("k") };
        let token = signed(&key, &event, None);
        let mut tx = store.pool().begin().await.unwrap();
        let admit = format!("SELECT malote.admit({token})");
        assert!(sqlx::query_scalar::<_, bool>(sqlx::AssertSqlSafe(admit)).fetch_one(&mut *tx).await.unwrap());
        tx.commit().await.unwrap();
        let day = scalar(&store, &format!("SELECT day FROM malote.inbox WHERE event_id = '{}'", event.id)).await;
        assert_eq!(Admission { event_id: event.id, day }, Arrival::of(&event).places()[0]);

        execute(&store, REBUILD).await;
        let place = RecordOffset { topic: "t".into(), partition: 0, offset: 0, assignment: 1 };
        Operator::new(&store).reopen_events("shop", &[(&place, &event)]).await.unwrap();
        assert_eq!(scalar::<i64>(&store, INBOX).await, 0);
    }
}
