//! Each message takes effect once and in order, and a bad one does not affect the others.

use crate::common::*;
use malote::{Failure, Outcome, Received, Runtime, Service, Timing, Transaction, Transport, retry::Policy, with};
use malote_core::{Admission, Lane, ToPark, inspect::Filter, wire};
use malote_testkit::conformance::messages::act;
use std::{sync::Arc, time::Duration};
use tokio::sync::Semaphore;

on_each_store!(
    a_handler_may_ask_for_the_envelope,
    an_effect_is_called_with_one_key_and_recorded_once,
    what_was_under_way_when_it_was_cut_off_comes_again,
    a_slow_handler_keeps_no_whole_batch_open,
    quick_ones_that_become_slow_share_no_long_transaction,
    records_that_are_no_events_are_set_aside,
    events_without_a_key_do_not_wait_for_each_other,
    events_with_a_blank_id_are_a_dead_letter_each,
    what_was_parked_under_a_blank_key_leaves_nothing_behind,
);

const DEAD: &str = "select count(*) from malote.dead where \"by\" = 'consumer listener'";

fn quick() -> Policy {
    Policy { attempts: u32::MAX, ..Policy::default() }.backoff(Duration::from_millis(5), Duration::from_millis(50))
}

async fn answer_received<T: Transaction>(ping: Received<Ping>, _: &mut T, log: &Log<Received<Ping>>) -> Outcome<Pong> {
    log.add(ping.clone());
    Ok(Pong { key: ping.event.key, n: ping.event.n })
}

async fn note_received<T: Transaction>(pong: Received<Pong>, _: &mut T, log: &Log<Received<Pong>>) -> Outcome {
    log.add(pong);
    Ok(())
}

async fn a_handler_may_ask_for_the_envelope<S: TestStore>(a: S, b: S) {
    let (log, asked, heard) = (log().await, Log::default(), Log::default());
    let runtime = Runtime::new()
        .with(asker(&a, &log).on(with(heard.clone(), note_received::<S::Tx>)))
        .with(Service::new("answerer", b, log).on(with(asked.clone(), answer_received::<S::Tx>)));
    assert_eq!(runtime.topology().check(), vec![]);
    let running = start(runtime).await;
    ask(&a, [ping("k", 7)]).await;
    let heard = heard.until(|all: &[Received<Pong>]| !all.is_empty()).await.remove(0);
    running.stop().await;
    let asked = asked.all().remove(0);
    assert_eq!((asked.event, &*asked.envelope.source), (ping("k", 7), "asker"));
    assert_eq!((heard.event.n, heard.envelope.causation_id), (7, Some(asked.envelope.id)));
    assert_eq!(heard.envelope.correlation_id, Some(asked.envelope.id.to_string()));
}

/// Always fails for the key "bad".
async fn fails_for_bad_key<T: Transaction>(ping: Ping, tx: &mut T, log: &Log<Ping>) -> Outcome {
    match &*ping.key {
        "bad" => Err(Failure::retry("not today")),
        _ => note(ping, tx, log).await,
    }
}

/// A service that notes what it handles.
fn listener<S: TestStore>(store: &S, log: &Arc<dyn Transport>, done: &Log<Ping>) -> Service<S> {
    Service::new("listener", store.clone(), log.clone()).on(with(done.clone(), note::<S::Tx>))
}

/// A ping as another program sends it: a CloudEvent in structured mode.
fn structured(id: &str, ping: &Ping) -> malote::Envelope {
    let data = serde_json::to_string(ping).unwrap();
    let event = format!(r#"{{"specversion":"1.0","id":"{id}","source":"php","type":"ping.v1","data":{data}}}"#);
    malote::Envelope { content_type: "application/cloudevents+json".into(), payload: event.into(), ..sealed(ping) }
}

/// Calls the outside, which fails twice for each event.
async fn call(ping: Ping, key: malote::IdempotencyKey, calls: &Log<(i64, String)>) -> Outcome<i64> {
    calls.add((ping.n, key.0));
    match calls.all().iter().filter(|(n, _)| *n == ping.n).count() {
        1 | 2 => Err(Failure::retry("no answer from outside")),
        _ => Ok(ping.n),
    }
}

async fn record<T: Transaction>(n: i64, _: &mut T) -> Outcome<Pong> {
    Ok(Pong { key: "k".into(), n })
}

async fn an_effect_is_called_with_one_key_and_recorded_once<S: TestStore>(a: S, b: S) {
    let (log, calls, heard) = (log().await, Log::default(), Log::default());
    let caller =
        Service::new("caller", b, log.clone()).effect(with(calls.clone(), call), record::<S::Tx>).retry(quick());
    let running = start(Runtime::new().with(asker(&a, &log).on(with(heard.clone(), hear::<S::Tx>))).with(caller)).await;
    ask(&a, (0..5).map(|n| ping("k", n))).await;
    let heard = heard.until(|all: &[Pong]| all.len() == 5).await;
    running.stop().await;
    assert_eq!(heard.iter().map(|p| p.n).collect::<Vec<_>>(), [0, 1, 2, 3, 4], "in the order of their key");
    for n in 0..5 {
        let keys: Vec<_> = calls.all().into_iter().filter(|(m, _)| *m == n).map(|(_, k)| k).collect();
        assert_eq!(keys.len(), 3);
        assert!(keys.iter().all(|k| *k == keys[0]), "one key for all attempts: {keys:?}");
    }
}

/// Never returns from its first run.
async fn hangs_once<T: Transaction>(ping: Ping, _: &mut T, begun: &Log<Ping>) -> Outcome {
    begun.add(ping);
    if begun.all().len() == 1 {
        std::future::pending::<()>().await;
    }
    Ok(())
}

async fn what_was_under_way_when_it_was_cut_off_comes_again<S: TestStore>(store: S) {
    let (log, begun) = (log().await, Log::default());
    for runs in 1..=2 {
        let slow = Service::new("slow", store.clone(), log.clone()).on(with(begun.clone(), hangs_once::<S::Tx>));
        let running = serve_with(CANCEL_AT_STOP, slow.retry(quick())).await;
        if runs == 1 {
            deliver(&log, [ping("k", 1)]).await;
        }
        begun.until(|all| all.len() == runs).await;
        running.stop().await;
    }
}

/// Halts at the tenth until it may go on.
async fn halts<T: Transaction>(ping: Ping, _: &mut T, (begun, go): &(Log<Ping>, Arc<Semaphore>)) -> Outcome {
    begun.add(ping.clone());
    if ping.n == 10 {
        go.acquire().await?.forget();
    }
    Ok(())
}

async fn a_slow_handler_keeps_no_whole_batch_open<S: TestStore>(b: S) {
    let (log, begun, go) = (log().await, Log::default(), Arc::new(Semaphore::new(0)));
    deliver(&log, (1..=20).map(|n| ping("k", n))).await;
    let slow = Service::new("slow", b.clone(), log).on(with((begun.clone(), go.clone()), halts::<S::Tx>));
    // not ready yet, perhaps: on SQLite the blocked handler holds the write lock
    let running = Running::spawn(Runtime::new().with(slow));
    begun.until(|all| all.len() == 10).await;
    let done = "select count(*) from malote.inbox where state = 'done'";
    assert_eq!(b.count(done).await, 8, "what came first is through");
    go.add_permits(1);
    b.until_count(done, 20).await;
    running.stop().await;
}

/// Blocks from the tenth on, until the gate opens.
async fn slows_down<T: Transaction>(ping: Ping, _: &mut T, gate: &Arc<Semaphore>) -> Outcome {
    if ping.n >= 10 {
        drop(gate.acquire().await?);
    }
    Ok(())
}

/// The ninth shares a transaction with the tenth, and commits only because that transaction times out.
async fn quick_ones_that_become_slow_share_no_long_transaction<S: TestStore>(store: S) {
    let (log, gate) = (log().await, Arc::new(Semaphore::new(0)));
    deliver(&log, (1..=24).map(|n| ping("k", n))).await;
    let worker = Service::new("worker", store.clone(), log).on(with(gate.clone(), slows_down::<S::Tx>));
    let timing = Timing { shared_tx_timeout: Duration::from_millis(100), ..Timing::QUICK };
    // not ready yet, perhaps: on SQLite the blocked handler holds the write lock
    let running = Running::spawn_with(timing, Runtime::new().with(worker.retry(quick().deadline(HOUR))));
    let done = "select count(*) from malote.inbox where state = 'done'";
    store.until_count(done, 9).await;
    gate.add_permits(1);
    store.until_count(done, 24).await;
    running.stop().await;
}

async fn records_that_are_no_events_are_set_aside<S: TestStore>(store: S) {
    let (log, done) = (log().await, Log::default());
    let running = serve(listener(&store, &log, &done)).await;
    // no source, no type, bytes that are no JSON, and then a good one
    let mut records = [0, 1, 2, 9].map(|n| sealed(&ping("k", n)));
    records[0].source = String::new();
    records[1].kind = String::new();
    records[2].payload = vec![0xff, 0, 0xfe].into();
    deliver_envelopes(&log, records).await;
    store.until_count(DEAD, 3).await;
    done.until(|all| all.iter().any(|p| p.n == 9)).await;
    running.stop().await;
    assert_eq!(done.all(), [ping("k", 9)]);
}

/// One identity for all of them would have the first handled, and the others gone without a trace.
async fn events_with_a_blank_id_are_a_dead_letter_each<S: TestStore>(store: S) {
    let (log, done) = (log().await, Log::default());
    let running = serve(listener(&store, &log, &done)).await;
    deliver_envelopes(&log, (0..25).map(|n| structured(["", " ", "\\t"][n as usize % 3], &ping("k", n)))).await;
    store.until_count(DEAD, 25).await;
    running.stop().await;
    assert_eq!(done.all(), []);
}

/// As the first release did it. Today such an event has a key to itself.
async fn what_was_parked_under_a_blank_key_leaves_nothing_behind<S: TestStore>(b: S) {
    let (log, done) = (log().await, Log::default());
    let listener = listener(&b, &log, &done);
    let mut letters = Vec::new();
    for payload in ["no ping", r#"{"key":"k","n":1}"#] {
        let envelope = malote::Envelope { payload: payload.into(), ..sealed(&ping("k", 1)) };
        let mut record = wire::encode(&envelope);
        record.headers.push(("ce_partitionkey".into(), "".into()));
        record.key = Some("".into());
        letters.push(ToPark {
            lane: Lane { topic: envelope.topic.clone(), key: String::new() },
            what: envelope.id.to_string(),
            admission: Some(Admission::of(&envelope)),
            kind: Some(envelope.kind.clone()),
            record,
            setback: None,
        });
    }
    let mut tx = listener.outbox().begin().await.unwrap();
    b.admit(&mut tx, "listener", &letters.iter().filter_map(|letter| letter.admission).collect::<Vec<_>>())
        .await
        .unwrap();
    b.park(&mut tx, "listener", &letters).await.unwrap();
    tx.commit().await.unwrap();

    let running = serve(listener).await;
    done.until(|all| !all.is_empty()).await;
    b.until_count("select count(*) from malote.parked", 0).await;
    running.stop().await;
    assert_eq!(b.count("select count(*) from malote.dead").await, 1);
    assert_eq!(b.discard(&act(), &Filter::default(), false).await.unwrap().done, 1);
    assert_eq!(b.count("select count(*) from malote.lane").await, 0);
}

/// As another program writes them: CloudEvents in structured mode, in a log whose records have no key.
async fn events_without_a_key_do_not_wait_for_each_other<S: TestStore>(b: S) {
    let path = temp_path("log.db");
    let log = log_at(&path).await;
    let events = [structured("1", &ping("bad", 1)), structured("2", &ping("good", 2))];
    deliver_envelopes(&log, events.map(|event| malote::Envelope { key: "one partition".into(), ..event })).await;
    let mut file = connect_to_log(&path).await;
    sqlx::query("UPDATE record SET key = NULL").execute(&mut file).await.unwrap();

    let done = Log::default();
    let worker = Service::new("worker", b.clone(), log).on(with(done.clone(), fails_for_bad_key::<S::Tx>));
    let running = serve(worker.retry(quick())).await;
    let done = done.until(|all| !all.is_empty()).await;
    running.stop().await;
    assert_eq!(done, [ping("good", 2)]);
    assert_eq!(b.count("select count(*) from malote.parked").await, 1, "the other one is still being tried");
}
