//! Text outside the encoding of a consumer's database never stops the consumer.

use crate::common::*;
use malote::{
    Class, Envelope, Failure, Outcome, Service, chain,
    inspect::{Filter, Inspect, Redrive},
    postgres::{Postgres, Tx},
    retry::Policy,
    saga::{Answer, Never},
    with,
};
use malote_core::saga::{Address, Direction, LegId, OperationId};
use malote_testkit::conformance::messages::{AT_ONCE, act};
use malote_testkit::servers;
use std::time::Duration;

/// No encoding but UTF8 has it.
const CRAB: &str = "🦀";

fn database(encoding: &str) -> Option<String> {
    let (server, name) = (servers::postgres()?, servers::unique("encoding"));
    server
        .psql("postgres", &format!("CREATE DATABASE {name} TEMPLATE template0 ENCODING '{encoding}' LOCALE 'C'"))
        .unwrap();
    Some(server.url(&name))
}

async fn open(encoding: &str) -> Option<Postgres> {
    let store = Postgres::connect(&database(encoding)?).await.unwrap();
    store.migrate().await.unwrap();
    Some(store)
}

async fn work(ping: Ping, _: &mut Tx) -> Outcome<Pong> {
    match ping.n {
        1 => Err(Failure::retry(format!("{} {CRAB}\0", ping.key))),
        2 => Ok(Pong { key: CRAB.into(), n: 2 }),
        n => Ok(Pong { key: "handled".into(), n }),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn text_outside_the_encoding_makes_a_dead_letter_and_other_text_is_kept() {
    for (encoding, native) in [("WIN1252", "€ação"), ("LATIN1", "ação"), ("EUC_JP", "東京")] {
        let (Some(store), log) = (open(encoding).await, log().await) else { return };
        let (event, header) = (|n| sealed(&ping(native, n)), || vec![(CRAB.to_owned(), CRAB.to_owned())]);
        let dead = [
            sealed(&ping(CRAB, 0)),
            sealed(&ping(&CRAB.repeat(200), 0)),
            Envelope { source: CRAB.into(), ..event(0) },
            Envelope { correlation_id: Some(CRAB.into()), ..event(0) },
            Envelope { headers: header(), ..event(1) },
            event(2),
        ];
        let skipped = Envelope { kind: CRAB.into(), ..sealed(&ping(CRAB, 0)) };
        let handled = [Envelope { headers: header(), ..event(3) }, event(4)];
        deliver_envelopes(&log, [&dead[..], &dead, &[skipped], &handled].concat()).await;
        let policy = Policy::default().attempts(3).backoff(Duration::from_millis(1), Duration::from_millis(1));
        let running = serve(Service::new("worker", store.clone(), log.clone()).on(work).retry(policy)).await;
        assert_eq!(read_pongs(&log, 2).await["handled"], [3, 4]);
        store.until_count("select count(*) from malote.dead", 6).await;

        assert_eq!(
            store.redrive(&act(), &Filter::default(), Redrive { although_newer: true, ..AT_ONCE }).await.unwrap().done,
            6
        );
        store.until_count("select count(*) from malote.dead", 6).await;
        running.stop().await;
        for (condition, count) in [
            ("reason like '%cannot store the event''s key%' and key like '<U+1F980>%'".to_owned(), 2),
            (format!("reason like '%cannot store the event''s source%' and key = '{native}'"), 1),
            (format!("reason like '%{native} <U+1F980>%' and attempts = 3"), 1),
        ] {
            assert_eq!(
                store.count(&format!("select count(*) from malote.dead where {condition}")).await,
                count,
                "{condition}"
            );
        }
        let by_key = Filter { key: Some(CRAB.into()), ..Filter::default() };
        assert_eq!(store.dead(&by_key, 10).await.unwrap().len(), 1);
        assert!(store.requests(CRAB).await.unwrap().is_empty());
        assert!(store.scheduled_for(&[CRAB.into()], 10).await.unwrap().is_empty());
        assert_eq!(store.erase(&act(), CRAB, false).await.unwrap().done, 1);
        assert_eq!(store.discard(&act(), &Filter::default(), false).await.unwrap().done, 6);
    }
}

#[derive(serde::Serialize, serde::Deserialize)]
struct Order {
    key: String,
}
malote::event!(Order = "ping.v1"; key = |order| order.key);
malote::command!(Order => Pong | Never);

#[tokio::test(flavor = "multi_thread")]
async fn a_saga_is_told_of_a_command_that_cannot_be_stored() {
    async fn execute(order: Order, _: &mut Tx) -> Outcome<Answer<Order>> {
        Ok(Ok(Pong { key: order.key, n: 0 }))
    }
    let (Some(store), log) = (open("WIN1252").await, log().await) else { return };
    let command = |key, definition: &str| {
        let event = sealed(&ping(key, 0));
        let operation = OperationId { saga: event.id, leg: LegId::of("reserve"), direction: Direction::Do, attempt: 1 };
        Envelope {
            headers: Address { definition: definition.into(), version: 1, operation, undoes: None }.headers(),
            ..event
        }
    };
    let correlated = Envelope { correlation_id: Some(CRAB.into()), ..command("k", "order") };
    deliver_envelopes(&log, [command(CRAB, "order"), command("k", CRAB), correlated]).await;
    let running = serve(Service::new("worker", store.clone(), log).command(execute)).await;
    store.until_count("select count(*) from malote.dead", 3).await;
    assert_eq!(store.count("select count(*) from malote.outbox where type <> 'pong.v1'").await, 3);
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn sql_ascii_stores_any_key() {
    let (Some(store), log) = (open("SQL_ASCII").await, log().await) else { return };
    deliver(&log, [ping(CRAB, 2)]).await;
    let running = serve(Service::new("worker", store, log.clone()).on(work)).await;
    assert_eq!(read_pongs(&log, 1).await[CRAB], [2]);
    running.stop().await;
}

#[tokio::test]
async fn an_encoding_without_a_conversion_is_refused_with_the_reason() {
    let Some(url) = database("MULE_INTERNAL") else { return };
    let error = Postgres::connect(&url).await.err().unwrap();
    assert!(error.class == Class::Final && chain(&error).contains("cannot use this encoding"), "{error:?}");
}

/// A shortened key has an ellipsis, which LATIN1 lacks.
#[tokio::test(flavor = "multi_thread")]
async fn a_long_key_begins_a_flow() {
    let (Some(store), log) = (open("LATIN1").await, log().await) else { return };
    let service = asker(&store, &log).on(with(Log::default(), hear::<Tx>)).must_lead_to::<Ping, Pong>(HOUR);
    let (outbox, running) = (service.outbox(), serve(service).await);
    let mut tx = outbox.begin().await.unwrap();
    tx.publish(ping(&"a".repeat(2_000), 0)).await.unwrap();
    tx.schedule(ping(&"b".repeat(2_000), 1), Duration::ZERO).await.unwrap();
    tx.commit().await.unwrap();
    store.until_count("select count(*) from malote.flow", 2).await;
    running.stop().await;
}
