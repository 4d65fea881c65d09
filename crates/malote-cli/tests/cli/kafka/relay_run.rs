//! `malote relay run`, from a table to Kafka.

use crate::common::{relay::*, *};
use malote_core::Delivery;
use malote_testkit::{
    servers,
    wait::{blocking, wait_until},
};

#[tokio::test(flavor = "multi_thread")]
async fn two_relays_bring_a_table_to_kafka_in_order_though_one_is_killed() {
    let (Some(url), Some(kafka)) = (servers::fresh_database("shop"), servers::kafka()) else { return };
    let (cli, kind) = (Cli::new(&[]), servers::unique("payment.received"));
    let db = connect(&url, TABLE).await;
    insert(&db, &kind, 1, 300).await;
    let transport = format!("kafka://{kafka}?partitions=2");
    let arguments = format!("--store {url} --table outbox --transport {transport} --batch 20");
    let relays = [0; 2].map(|_| Relay::start(&cli, &arguments));
    for relay in &relays {
        let asked = format!("relay ready --http {}", relay.address());
        relay.logs("publishes the rows of outbox");
        blocking::wait_until("the relay is ready", || cli.output(&asked), |answer| answer.status.success());
    }
    let [mut one, other] = relays;
    one.child.kill().expect("killed");
    insert(&db, &kind, 301, 600).await;
    let reader = malote::kafka::Kafka::connect(&transport).expect("fine");
    let found = events(&reader, &[kind], 600).await;
    assert!(
        found.iter().all(|event| event.content_type == "application/json" && event.source.ends_with("/public/outbox"))
    );
    let count = || sqlx::query_scalar::<_, i64>("SELECT count(*) FROM outbox WHERE published_at IS NULL");
    wait_until("all rows are marked", async || count().fetch_one(&db).await.expect("asked"), |left| *left == 0).await;
    let logged = other.stop();
    assert!(logged.contains("stopped") && !logged.contains("ERROR"), "{logged}");
}

#[tokio::test(flavor = "multi_thread")]
async fn tombstones_binary_keys_and_headers_reach_kafka() {
    let (Some(url), Some(kafka)) = (servers::fresh_database("shop"), servers::kafka()) else { return };
    let (cli, topic) = (Cli::new(&[]), servers::unique("customers"));
    let table = r#"CREATE TABLE outbox (id serial PRIMARY KEY, aggregate_id bytea, event_type text, payload text, headers json);
        INSERT INTO outbox VALUES (1, '\x00ff', 'Customer+Erased', NULL, '{"Tenant-Id": "north"}')"#;
    connect(&url, table).await;
    let transport = format!("kafka://{kafka}?partitions=7");
    let table = format!("--table outbox --delete --column headers=headers --topic {topic}");
    let relay = Relay::start(&cli, &format!("--store {url} --transport {transport} {table}"));
    let count = || relay.metrics(&["malote_published_total"]);
    blocking::wait_until("the row is published", count, |lines| lines.iter().any(|line| line.ends_with(" 1")));
    let reader = malote::kafka::Kafka::connect(&transport).expect("fine");
    let Delivery { record, place, .. } =
        read(&reader, &[topic], 1, |found| ((), found)).await.remove(&()).expect("read");
    assert_eq!((record.key.as_deref(), record.payload), (Some(&b"\x00\xff"[..]), None));
    assert_eq!(i64::from(place.partition), i64::from(malote_core::partition::of_key(b"\x00\xff", 7)));
    assert!(record.headers.contains(&("Tenant-Id".into(), "north".into())), "{:?}", record.headers);
    relay.stop();
}

#[test]
fn an_unknown_kafka_setting_ends_it() {
    let line = "relay run --http none --transport kafka://ADDRESS?sasl.passwort=canary";
    let closed = ClosedPort::new();
    Cli::on_file().rejects(&closed.fill(line), "sasl.passwort");
}

/// The table, and what becomes of its rows, are those of Debezium's documentation of its outbox event router; the time is
/// what its extension for Quarkus adds.
#[tokio::test(flavor = "multi_thread")]
async fn debeziums_table_is_published_as_debezium_does_it() {
    let (Some(url), Some(kafka)) = (servers::fresh_database("orders"), servers::kafka()) else { return };
    let (cli, aggregate) = (Cli::new(&[]), servers::unique("customers"));
    let table = "CREATE TABLE outboxevent (id uuid NOT NULL PRIMARY KEY, aggregatetype varchar(255) NOT NULL,
        aggregateid varchar(255) NOT NULL, type varchar(255) NOT NULL, timestamp timestamp NOT NULL, payload jsonb)";
    let db = connect(&url, table).await;
    let transport = format!("kafka://{kafka}?partitions=2");
    let table = "--table outboxevent --layout debezium --column order=timestamp";
    let relay = Relay::start(&cli, &format!("--store {url} --transport {transport} {table}"));
    relay.logs("publishes the rows of outboxevent");

    let insert = format!(
        "INSERT INTO outboxevent SELECT ('00000000-0000-4000-8000-00000000000' || n)::uuid, '{aggregate}', 'c' || n % 2,
         'CustomerMoved', clock_timestamp(), jsonb_build_object('n', n) FROM generate_series(1, 6) n"
    );
    // as the extension does it unless told otherwise; the server's figures follow at once
    run(&db, &format!("BEGIN; {insert}; DELETE FROM outboxevent; COMMIT; SELECT pg_stat_force_next_flush()")).await;
    let line = relay.logs("6 rows were written to public.outboxevent and deleted again");
    assert!(line.contains("WARN") && line.contains("quarkus.debezium-outbox.remove-after-insert=false"), "{line}");

    run(&db, &insert).await;
    let service = url.rsplit_once('/').expect("a name").1;
    let expected = [("malote_published_total", " 6"), ("malote_outbox_pending", " 0"), ("malote_relay_leader", " 1")];
    for (metric, value) in expected {
        let what = format!("{metric} is{value}");
        let is_expected = |line: &String| line.contains(service) && line.ends_with(value);
        blocking::wait_until(&what, || relay.metrics(&[metric]), |lines| lines.iter().any(is_expected));
    }
    blocking::wait_until("the relay is ready", || relay.get("/ready"), |(status, _)| status.contains(" 200 "));
    let reader = malote::kafka::Kafka::connect(&transport).expect("fine");
    let entry = |Delivery { record, .. }| {
        let id = record.headers.into_iter().find(|(name, _)| name == "id").expect("a header").1;
        (id, (record.key.expect("a key"), record.payload.expect("a value")))
    };
    let found = read(&reader, &[format!("outbox.event.{aggregate}")], 6, entry).await;
    for (n, (id, (key, value))) in (1..).zip(found) {
        assert_eq!(id, format!("00000000-0000-4000-8000-00000000000{n}"));
        assert_eq!((&key[..], &value[..]), (format!("c{}", n % 2).as_bytes(), format!("{{\"n\": {n}}}").as_bytes()));
    }
    let count = || sqlx::query_scalar::<_, i64>("SELECT count(*) FROM outboxevent");
    wait_until("all rows are deleted", async || count().fetch_one(&db).await.expect("asked"), |left| *left == 0).await;
    relay.stop();
}
