//! Conversions give earlier versions of an event to the handler of a later one.

use crate::common::*;
use malote::{
    Failure, IdempotencyKey, Message, Outcome, Received, Runtime, Service, Transaction,
    inspect::{AuditInfo, Filter, Inspect, Redrive},
    retry::Policy,
    sqlite::{Sqlite, Tx},
    with,
};
use serde::{Deserialize, Serialize};
use std::time::Duration;

#[derive(Clone, Debug, Serialize, Deserialize)]
struct PingV2 {
    key: String,
    number: i64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct PingV3 {
    key: String,
    // a consumer's type need not read what it writes
    #[serde(rename(serialize = "unread"), default)]
    count: i64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Elsewhere(Ping);

malote::event!(PingV2 = "ping.v2" on "ping.v1", PingV3 = "ping.v3" on "ping.v1"; key = |event| event.key);
malote::event!(Elsewhere = "ping.v9"; key = |event| event.0.key);
malote::command!(PingV3 => Pong | malote::saga::Never);

fn to_v2(old: Ping) -> PingV2 {
    PingV2 { key: old.key, number: old.n }
}

fn to_v3(old: PingV2) -> PingV3 {
    PingV3 { key: old.key, count: old.number }
}

/// Pings of one key, in the three versions in turn.
fn mixed(numbers: std::ops::Range<i64>) -> impl Iterator<Item = Message> {
    numbers.map(|n| match (n % 3, ping("k", n)) {
        (0, ping) => Message::of(&ping).unwrap(),
        (1, ping) => Message::of(&to_v2(ping)).unwrap(),
        (_, ping) => {
            let payload = format!(r#"{{"key": "k", "count": {n}}}"#).into();
            Message { payload, ..Message::of(&to_v3(to_v2(ping))).unwrap() }
        }
    })
}

async fn count<T: Transaction>(ping: Received<PingV3>, _: &mut T, log: &Log<i64>) -> Outcome {
    assert_eq!(ping.envelope.kind, "ping.v3");
    log.add(ping.event.count);
    Ok(())
}

async fn record<T: Transaction>(_: (), _: &mut T) -> Outcome {
    Ok(())
}

on_each_store!(parked_and_dead_events_reach_the_later_handler_in_order);

async fn parked_and_dead_events_reach_the_later_handler_in_order<S: TestStore>(store: S) {
    async fn fail<T: Transaction>(ping: Ping, _: &mut T) -> Outcome {
        Err(if ping.n == 0 { Failure::reject("wrong") } else { Failure::retry("not yet") })
    }
    let (log, handled, writer) = (log().await, Log::default(), Sqlite::fresh("asker").await.unwrap());
    let asking = serve(asker(&writer, &log)).await;
    let worker = || Service::new("worker", store.clone(), log.clone()).retry(Policy::default().hold());

    let old = serve(worker().on(fail::<S::Tx>)).await;
    ask(&writer, (0..5).map(|n| ping("k", n))).await;
    store.until_count("SELECT count(*) FROM malote.dead", 1).await;
    store.until_count("SELECT count(*) FROM malote.parked", 4).await;
    old.stop().await;

    let new = serve(worker().convert(to_v2).on(with(handled.clone(), count::<S::Tx>)).convert(to_v3)).await;
    publish(&writer, mixed(5..30)).await;
    store.until_count("SELECT count(*) FROM malote.parked", 29).await;
    let audit = AuditInfo { actor: "test".into(), reason: "converted".into() };
    Inspect::redrive(&store, &audit, &Filter::default(), Redrive { dry: false, per_second: 0, although_newer: false })
        .await
        .unwrap();
    assert_eq!(handled.until(|handled| handled.len() >= 30).await, Vec::from_iter(0..30));
    store.until_count("SELECT count(*) FROM malote.parked", 0).await;
    stop_all([asking, new]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn every_kind_of_handler_gets_converted_events() {
    async fn batch(pings: &[PingV3], _: &mut Tx, log: &Log<i64>) -> Outcome {
        pings.iter().for_each(|ping| log.add(ping.count));
        Ok(())
    }
    async fn call(ping: PingV3, _: IdempotencyKey, log: &Log<i64>) -> Outcome {
        log.add(ping.count);
        Ok(())
    }
    async fn record_all(_: &[()], _: &mut Tx) -> Outcome {
        Ok(())
    }
    async fn command(ping: PingV3, _: &mut Tx, log: &Log<i64>) -> Outcome<malote::saga::Answer<PingV3>> {
        log.add(ping.count);
        Ok(Ok(Pong { key: ping.key, n: ping.count }))
    }
    type AddHandler = fn(Service<Sqlite>, Log<i64>) -> Service<Sqlite>;
    let kinds: [AddHandler; 4] = [
        |service, log| service.on_batch(with(log, batch)),
        |service, log| service.effect(with(log, call), record::<Tx>),
        |service, log| service.effect_batch(with(log, call), record_all),
        |service, log| service.command(with(log, command)),
    ];
    for add_handler in kinds {
        let (log, handled, store) = (log().await, Log::default(), Sqlite::fresh("worker").await.unwrap());
        let running = serve(add_handler(asker(&store, &log), handled.clone()).convert(to_v2).convert(to_v3)).await;
        publish(&store, mixed(0..12)).await;
        assert_eq!(handled.until(|handled| handled.len() >= 12).await, Vec::from_iter(0..12));
        running.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_effect_keeps_its_idempotency_key_across_the_conversion() {
    async fn fail(_: Ping, key: IdempotencyKey, keys: &Log<String>) -> Outcome {
        keys.add(format!("old {}", key.0));
        Err(Failure::retry("no reply"))
    }
    async fn succeed(_: PingV2, key: IdempotencyKey, keys: &Log<String>) -> Outcome {
        keys.add(format!("new {}", key.0));
        Ok(())
    }
    let (log, keys, store) = (log().await, Log::default(), Sqlite::fresh("worker").await.unwrap());
    let policy = Policy::default().attempts(u32::MAX).backoff(Duration::from_millis(5), Duration::from_millis(20));
    let old = serve(asker(&store, &log).retry(policy).effect(with(keys.clone(), fail), record::<Tx>)).await;
    ask(&store, [ping("k", 1)]).await;
    store.until_count("SELECT count(*) FROM malote.parked", 1).await;
    old.stop().await;
    let new = serve(asker(&store, &log).effect(with(keys.clone(), succeed), record::<Tx>).convert(to_v2)).await;
    let keys = keys.until(|keys| keys.last().is_some_and(|last| last.starts_with("new"))).await;
    assert_eq!(keys[0].strip_prefix("old"), keys[keys.len() - 1].strip_prefix("new"));
    new.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_converted_event_ends_a_flow() {
    async fn ignore(_: PingV2, _: &mut Tx) -> Outcome {
        Ok(())
    }
    let (log, store) = (log().await, Sqlite::fresh("worker").await.unwrap());
    let service = Service::new("asker", store.clone(), log.clone()).emits::<Pong>().on(ignore).convert(to_v2);
    let running = serve(service.must_lead_to::<Pong, PingV2>(HOUR)).await;
    publish(&store, [Message::of(&Pong { key: "k".into(), n: 1 }).unwrap()]).await;
    store.until_count("SELECT count(*) FROM malote.flow WHERE ended_at IS NULL", 1).await;
    deliver(&log, [ping("k", 1)]).await;
    store.until_count("SELECT count(*) FROM malote.flow WHERE ended_at IS NULL", 0).await;
    running.stop().await;
}

#[tokio::test]
async fn a_conversion_that_cannot_work_prevents_the_start() {
    async fn ignore<E: malote::Event>(_: E, _: &mut Tx) -> Outcome {
        Ok(())
    }
    let (log, store) = (log().await, Sqlite::fresh("worker").await.unwrap());
    let worker = || Service::new("worker", store.clone(), log.clone());
    for (service, why) in [
        (worker().convert(to_v2), "converts ping.v1 to ping.v2, which has no handler"),
        (worker().on(ignore::<Ping>).on(ignore::<PingV2>).convert(to_v2), "already handles or converts ping.v1"),
        (worker().on(ignore::<Ping>).convert(|same: Ping| same), "already handles or converts ping.v1"),
        (worker().on(ignore::<Elsewhere>).convert(Elsewhere), "declare ping.v9 `on \"ping.v1\"`"),
    ] {
        let error = Runtime::new().with(service).run_until(async {}).await.unwrap_err().to_string();
        assert!(error.contains(why), "{error}");
    }
}
