//! Adopted outbox tables: a row that cannot be sent holds up no other, and operators can see it.

use crate::common::*;
use malote::{
    AdoptedRelay, Envelope, Runtime, Transport,
    inspect::{Filter, Inspect},
    postgres::{Adopted, Layout, Postgres},
};
use malote_testkit::conformance::messages::{AT_ONCE, act};
use malote_testkit::faults::{Fate, Faulty};
use std::sync::{
    Arc,
    atomic::{AtomicBool, AtomicI64, Ordering::Relaxed},
};

on_postgres!(
    without_malotes_tables_a_bad_row_is_left_alone,
    a_row_that_cannot_be_read_holds_up_no_other,
    a_refused_row_is_a_dead_letter_until_a_person_has_decided,
    a_topic_that_takes_nothing_holds_up_no_other,
    many_broken_topics_with_a_backlog_block_no_other,
    a_topic_that_never_answers_blocks_no_other,
    a_batch_that_exceeds_a_quota_is_sent_in_parts,
    invalid_topics_block_no_other_without_dead_letters,
    a_row_that_cannot_be_marked_is_sent_once_and_reported,
    a_producer_lives_as_long_as_its_relay,
    rows_of_two_tables_with_the_same_ids_are_different_events,
    rows_that_stay_in_their_table_are_told,
    running_ids_that_come_again_are_reported,
);

/// A typical outbox table, with no constraint that keeps a row from being bad.
async fn create_table(db: &Postgres, name: &str) {
    let columns = "id bigint PRIMARY KEY, aggregate_type text, aggregate_id text, event_type text, payload jsonb,
        created_at timestamptz DEFAULT clock_timestamp(), published_at timestamptz";
    db.execute(&format!("CREATE TABLE {name} ({columns})")).await;
}

/// Rows `from` to `to`, all good.
async fn insert(db: &Postgres, table: &str, from: i64, to: i64) {
    db.execute(&format!(
        "INSERT INTO {table} (id, aggregate_type, aggregate_id, event_type, payload)
         SELECT n, 'order', 'o' || n % 5, 'order.placed.v1', jsonb_build_object('n', n) FROM generate_series({from}, {to}) n"
    ))
    .await;
}

const UNPUBLISHED: &str = "SELECT count(*) FROM outbox WHERE published_at IS NULL";

/// A log in front of which `decide` says what becomes of each envelope; what passes is noted.
async fn transport(decide: impl Fn(&Envelope) -> Fate + Send + Sync + 'static) -> (Faulty, Log<Envelope>) {
    let sent = Log::default();
    let noted = sent.clone();
    let transport = Faulty::new(log().await, move |envelope| {
        let fate = decide(envelope);
        if fate == Fate::Pass {
            noted.add(envelope.clone());
        }
        fate
    });
    for topic in ["order.placed.v1", "order.paid.v1"] {
        transport.ensure(&[topic.to_owned()]).await.unwrap();
    }
    (transport, sent)
}

async fn start_relay(db: &Postgres, layout: Layout, transport: &Faulty) -> Running {
    let relay = AdoptedRelay::new(Adopted::open(db, layout).await.unwrap(), Arc::new(transport.clone()));
    Running::task(|stopped| relay.batch(10).run_until(stopped))
}

/// Each is bad in another way, and older than the good ones.
async fn a_row_that_cannot_be_read_holds_up_no_other(db: Postgres) {
    create_table(&db, "outbox").await;
    for (id, column, value) in [
        (1, "event_type", "NULL"),
        (2, "event_type", "'not a topic'"),
        (3, "event_type", "' '"),
        (4, "payload", "to_jsonb(repeat('x', 1000001))"),
        (5, "payload", "to_jsonb(repeat('x', 5000000))"),
    ] {
        insert(&db, "outbox", id, id).await;
        db.execute(&format!("UPDATE outbox SET {column} = {value} WHERE id = {id}")).await;
    }
    // what is only lacking does not decide over the event
    insert(&db, "outbox", 11, 14).await;
    db.execute("UPDATE outbox SET aggregate_id = NULL WHERE id = 11").await;
    db.execute("UPDATE outbox SET created_at = NULL WHERE id = 12").await;
    db.execute("UPDATE outbox SET created_at = 'infinity' WHERE id = 13").await;
    db.execute("UPDATE outbox SET payload = NULL WHERE id = 14").await;
    insert(&db, "outbox", 101, 130).await;
    let (transport, sent) = transport(|_| Fate::Pass).await;
    let relay = start_relay(&db, Layout::published_at("outbox"), &transport).await;
    sent.until(|all| all.len() == 34).await;
    db.until_count(UNPUBLISHED, 5).await;
    db.until_count("SELECT count(*) FROM malote.dead", 5).await;
    relay.stop().await;
    let letters = db.dead(&Filter::default(), 10).await.unwrap();
    let found: Vec<_> = letters.iter().map(|letter| (letter.by.as_str(), letter.what.as_str())).collect();
    assert_eq!(found, ["row 1", "row 2", "row 3", "row 4", "row 5"].map(|row| ("relay public.outbox", row)));
    assert!(letters[0].reason.contains("event_type"), "{}", letters[0].reason);
    assert!(letters.iter().all(|letter| !letter.reason.contains("xx")));
}

async fn a_refused_row_is_a_dead_letter_until_a_person_has_decided(db: Postgres) {
    create_table(&db, "outbox").await;
    insert(&db, "outbox", 1, 20).await;
    let accepts = Arc::new(AtomicBool::new(false));
    let is_accepting = accepts.clone();
    let (transport, sent) = transport(move |envelope| {
        let n = serde_json::from_slice::<serde_json::Value>(&envelope.payload).unwrap()["n"].as_i64().unwrap();
        match n {
            3 | 7 if !is_accepting.load(Relaxed) => Fate::Refuse("too large for the topic".into()),
            _ => Fate::Pass,
        }
    })
    .await;
    let relay = start_relay(&db, Layout::published_at("outbox"), &transport).await;
    db.until_count("SELECT count(*) FROM malote.dead", 2).await;
    sent.until(|all| all.len() == 18).await;
    let letters = db.dead(&Filter::default(), 10).await.unwrap();
    assert_eq!(letters[0].kind.as_deref(), Some("order.placed.v1"));
    assert_eq!((letters[0].key.as_deref(), letters[0].reason.as_str()), (Some("o3"), "too large for the topic"));
    // a relay that is started again leaves them alone
    relay.stop().await;
    accepts.store(true, Relaxed);
    let relay = start_relay(&db, Layout::published_at("outbox"), &transport).await;
    insert(&db, "outbox", 21, 21).await;
    sent.until(|all| all.len() == 19).await;
    db.until_count(UNPUBLISHED, 2).await;
    let of = |id| Filter { ids: Some(vec![id]), ..Filter::default() };
    let discarded = db.discard(&act(), &of(letters[1].id), false).await.unwrap();
    let redriven = db.redrive(&act(), &of(letters[0].id), AT_ONCE).await.unwrap();
    assert_eq!((discarded.done, redriven.done), (1, 1));
    let all = sent.until(|all| all.len() == 20).await;
    assert_eq!(all[19].payload, r#"{"n": 3}"#);
    insert(&db, "outbox", 22, 22).await;
    sent.until(|all| all.len() == 21).await;
    relay.stop().await;
    assert_eq!((db.count(UNPUBLISHED).await, db.count("SELECT count(*) FROM malote.outbox").await), (1, 0));
    assert_eq!(db.count("SELECT count(*) FROM malote.dead").await, 0);
}

/// As for a service that has nothing of malote but the relay.
async fn without_malotes_tables_a_bad_row_is_left_alone() {
    let Some(url) = malote_testkit::servers::fresh_database("bare") else { return };
    let db = Postgres::connect(&url).await.unwrap();
    create_table(&db, "outbox").await;
    insert(&db, "outbox", 1, 30).await;
    db.execute("UPDATE outbox SET event_type = NULL WHERE id = 1").await;
    let (transport, sent) = transport(|_| Fate::Pass).await;
    let relay = start_relay(&db, Layout::published_at("outbox"), &transport).await;
    sent.until(|all| all.len() == 29).await;
    relay.stop().await;
    assert_eq!(db.count(UNPUBLISHED).await, 1);
}

async fn a_topic_that_takes_nothing_holds_up_no_other(db: Postgres) {
    create_table(&db, "outbox").await;
    insert(&db, "outbox", 1, 50).await;
    db.execute("UPDATE outbox SET event_type = 'order.paid.v1'").await;
    insert(&db, "outbox", 101, 130).await;
    let accepts = Arc::new(AtomicBool::new(false));
    let is_accepting = accepts.clone();
    let (transport, sent) = transport(move |envelope| match &*envelope.topic {
        "order.paid.v1" if !is_accepting.load(Relaxed) => Fate::Vanish,
        _ => Fate::Pass,
    })
    .await;
    let relay = start_relay(&db, Layout::published_at("outbox"), &transport).await;
    sent.until(|all| all.len() == 30).await;
    accepts.store(true, Relaxed);
    let all = sent.until(|all| all.len() == 80).await;
    relay.stop().await;
    let paid = all.iter().filter(|envelope| envelope.topic == "order.paid.v1");
    let paid: Vec<String> = paid.map(|envelope| String::from_utf8_lossy(&envelope.payload).into_owned()).collect();
    assert_eq!(paid, (1..=50).map(|n| format!(r#"{{"n": {n}}}"#)).collect::<Vec<_>>(), "in order");
}

/// Each broken topic has more than a batch of rows, all older than those of the healthy topics.
async fn many_broken_topics_with_a_backlog_block_no_other(db: Postgres) {
    create_table(&db, "outbox").await;
    insert(&db, "outbox", 0, 599).await;
    let topics = "CASE WHEN id < 500 THEN 'broken.' || id / 25 ELSE 'healthy.' || id % 20 END";
    db.execute(&format!("UPDATE outbox SET event_type = {topics}")).await;
    let accepts = Arc::new(AtomicBool::new(false));
    let is_accepting = accepts.clone();
    let (transport, sent) = transport(move |envelope| match envelope.topic.starts_with("broken") {
        true if !is_accepting.load(Relaxed) => Fate::Vanish,
        _ => Fate::Pass,
    })
    .await;
    let relay = start_relay(&db, Layout::published_at("outbox"), &transport).await;
    db.until_count(UNPUBLISHED, 500).await;
    accepts.store(true, Relaxed);
    db.until_count(UNPUBLISHED, 0).await;
    relay.stop().await;
    let mut last = std::collections::BTreeMap::new();
    for envelope in sent.all() {
        let n = serde_json::from_slice::<serde_json::Value>(&envelope.payload).unwrap()["n"].as_i64();
        assert!(last.insert(envelope.topic.clone(), n).flatten() < n, "{} in order, and once", envelope.topic);
    }
}

async fn a_topic_that_never_answers_blocks_no_other(db: Postgres) {
    create_table(&db, "outbox").await;
    insert(&db, "outbox", 1, 60).await;
    db.execute("UPDATE outbox SET event_type = 'order.paid.v1' WHERE id % 2 = 1").await;
    let (transport, _) =
        transport(|envelope| if envelope.topic == "order.paid.v1" { Fate::Silence } else { Fate::Pass }).await;
    let source = Adopted::open(&db, Layout::published_at("outbox")).await.unwrap();
    let relay = AdoptedRelay::new(source, Arc::new(transport)).batch(10).answered_within(HOUR);
    let relay = Running::task(|stopped| relay.run_until(stopped));
    db.until_count(UNPUBLISHED, 30).await;
    relay.stop().await;
}

/// The broker answers in time only for the next 15 rows, so a whole batch never gets its reports.
async fn a_batch_that_exceeds_a_quota_is_sent_in_parts(db: Postgres) {
    create_table(&db, "outbox").await;
    insert(&db, "outbox", 1, 40).await;
    let marked = Arc::new(AtomicI64::new(0));
    let seen = marked.clone();
    let (transport, _) = transport(move |envelope| {
        let n = serde_json::from_slice::<serde_json::Value>(&envelope.payload).unwrap()["n"].as_i64().unwrap();
        if n <= seen.load(Relaxed) + 15 { Fate::Pass } else { Fate::Silence }
    })
    .await;
    let source = Adopted::open(&db, Layout::published_at("outbox")).await.unwrap();
    let relay = AdoptedRelay::new(source, Arc::new(transport)).answered_within(std::time::Duration::from_millis(300));
    let relay = Running::task(|stopped| relay.run_until(stopped));
    let pending = async || {
        let pending = db.count(UNPUBLISHED).await;
        marked.store(40 - pending, Relaxed);
        pending
    };
    malote_testkit::wait::wait_until("all rows are published", pending, |pending| *pending == 0).await;
    relay.stop().await;
}

/// More rows than the relay can remember one by one.
async fn invalid_topics_block_no_other_without_dead_letters() {
    let Some(url) = malote_testkit::servers::fresh_database("bare") else { return };
    let db = Postgres::connect(&url).await.unwrap();
    create_table(&db, "outbox").await;
    let (transport, sent) = transport(|_| Fate::Pass).await;
    let relay = start_relay(&db, Layout::published_at("outbox"), &transport).await;
    db.execute("INSERT INTO outbox (id, event_type) SELECT n, 'Order+Placed' FROM generate_series(1, 11000) n").await;
    insert(&db, "outbox", 20_001, 20_003).await;
    sent.until(|all| all.len() == 3).await;
    relay.stop().await;
}

/// One mark fails silently, the other with an error.
async fn a_row_that_cannot_be_marked_is_sent_once_and_reported(db: Postgres) {
    create_table(&db, "outbox").await;
    let (transport, sent) = transport(|_| Fate::Pass).await;
    let source = Adopted::open(&db, Layout::published_at("outbox")).await.unwrap();
    db.execute("CREATE SEQUENCE attempts").await;
    db.execute(
        "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
             IF NEW.id = 3 THEN PERFORM nextval('attempts'); RAISE 'frozen'; END IF;
             RETURN CASE WHEN NEW.id = 2 THEN OLD ELSE NEW END;
         END$$",
    )
    .await;
    db.execute("CREATE TRIGGER t BEFORE UPDATE ON outbox FOR EACH ROW EXECUTE FUNCTION f()").await;
    insert(&db, "outbox", 1, 30).await;
    let relay = AdoptedRelay::new(source, Arc::new(transport)).batch(2);
    let running = Running::spawn(Runtime::new().with_claim_relay("shop", relay));
    db.until_count(UNPUBLISHED, 2).await;
    running.until_failing("shop relay", "2 published rows cannot be marked").await;
    db.until_count("SELECT least(last_value, 5) FROM attempts", 5).await;
    db.execute("DROP TRIGGER t ON outbox").await;
    db.until_count(UNPUBLISHED, 0).await;
    running.stop().await;
    assert_eq!(sent.all().len(), 30);
}

async fn a_producer_lives_as_long_as_its_relay(db: Postgres) {
    create_table(&db, "outbox").await;
    insert(&db, "outbox", 1, 200).await;
    let (transport, sent) = transport(|_| Fate::Pass).await;
    let relay = start_relay(&db, Layout::published_at("outbox"), &transport).await;
    sent.until(|all| all.len() == 200).await;
    relay.stop().await;
    assert_eq!(transport.publishers(), 1, "for 20 batches");
}

/// Two tables count their rows from 1, as tables do.
async fn rows_of_two_tables_with_the_same_ids_are_different_events(db: Postgres) {
    db.execute("CREATE SCHEMA other").await;
    let (transport, sent) = transport(|_| Fate::Pass).await;
    let mut relays = Vec::new();
    for (schema, name) in [("public", "orders"), ("public", "payments"), ("other", "orders")] {
        let of = format!("{schema}.{name}");
        create_table(&db, &of).await;
        insert(&db, &of, 1, 10).await;
        let layout = Layout { schema: schema.into(), ..Layout::published_at(name) };
        relays.push(start_relay(&db, layout, &transport).await);
    }
    let all = sent.until(|all| all.len() == 30).await;
    stop_all(relays).await;
    let named = |of: fn(&Envelope) -> String| all.iter().map(of).collect::<std::collections::BTreeSet<_>>().len();
    assert_eq!((named(|e| e.source.clone()), named(|e| e.id.to_string())), (3, 30));
}

/// As readiness, whoever should have published them.
async fn rows_that_stay_in_their_table_are_told(db: Postgres) {
    create_table(&db, "outbox").await;
    insert(&db, "outbox", 1, 3).await;
    db.execute("UPDATE outbox SET created_at = now() - interval '5 minutes'").await;
    let (transport, _) = transport(|_| Fate::Vanish).await;
    let source = Adopted::open(&db, Layout::published_at("outbox")).await.unwrap();
    let relay = AdoptedRelay::new(source, Arc::new(transport));
    let running = Running::spawn(Runtime::new().with_claim_relay("shop", relay));
    running.until_failing("shop outbox", "3 rows are not published").await;
    running.stop().await;
}

#[derive(serde::Serialize, serde::Deserialize)]
struct Placed {
    n: i64,
}
malote::event!(Placed = "order.placed.v1"; key = |event| event.n);

async fn placed(_: Placed, _: &mut malote::postgres::Tx) -> malote::Outcome {
    Ok(())
}

/// A row that is sent twice is a duplicate; a new row with an old id is not.
async fn running_ids_that_come_again_are_reported(db: Postgres) {
    create_table(&db, "outbox").await;
    let (transport, _) = transport(|_| Fate::Pass).await;
    let relay = start_relay(&db, Layout::published_at("outbox"), &transport).await;
    let consumer = serve(malote::Service::new("reader", db.clone(), Arc::new(transport.clone())).on(placed)).await;
    let handled = "SELECT count(DISTINCT event_id) FROM malote.inbox";
    insert(&db, "outbox", 1, 3).await;
    db.until_count(handled, 3).await;
    db.execute("UPDATE outbox SET published_at = NULL").await;
    // these have the same keys, so the repeats come first
    insert(&db, "outbox", 6, 8).await;
    db.until_count(handled, 6).await;
    assert_eq!(db.count("SELECT count(*) FROM malote.incident").await, 0);

    db.execute("DELETE FROM outbox").await;
    insert(&db, "outbox", 2, 3).await;
    db.until_count("SELECT count(DISTINCT detail) FROM malote.incident WHERE kind = 'ids-reused'", 1).await;
    stop_all([relay, consumer]).await;
}
