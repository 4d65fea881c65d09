//! What comes takes effect once, in order, and a bad message is nobody else's trouble.

use crate::common::*;
use malote::{
    Failure, Outcome, Received, Runtime, Service, Transaction, Transport, partition, retry::Policy, sqlite::Embedded,
    with,
};
use malote_core::{
    Admission, Lane, ToPark,
    inspect::{Act, Filter},
    wire,
};
use sqlx::Connection;
use std::{
    sync::{Arc, atomic::AtomicI64, atomic::Ordering},
    time::Duration,
};
use tokio::sync::Semaphore;

on_each_store!(
    a_handler_may_ask_for_the_envelope,
    an_effect_is_called_with_one_key_and_recorded_once,
    what_was_not_handled_when_it_stopped_comes_again,
    what_was_under_way_when_it_was_cut_off_comes_again,
    a_slow_handler_keeps_no_whole_batch_open,
    quick_ones_that_become_slow_share_no_long_transaction,
    records_that_are_no_events_are_set_aside,
    events_without_a_key_do_not_wait_for_each_other,
    events_with_a_blank_id_are_a_dead_letter_each,
    what_was_parked_under_a_blank_key_leaves_nothing_behind,
);

fn quick() -> Policy {
    Policy { attempts: 1000, ..Policy::default() }.backoff(Duration::from_millis(5), Duration::from_millis(50))
}

fn asker<S: TestStore>(store: &S, log: &Arc<dyn Transport>) -> Service<S> {
    Service::new("asker", store.clone(), log.clone()).emits::<Ping>()
}

async fn heed<T: Transaction>(ping: Received<Ping>, _: &mut T, log: &Log<Received<Ping>>) -> Outcome<Pong> {
    log.add(ping.clone());
    Ok(Pong { key: ping.event.key, n: ping.event.n })
}

async fn overhear<T: Transaction>(pong: Received<Pong>, _: &mut T, log: &Log<Received<Pong>>) -> Outcome {
    log.add(pong);
    Ok(())
}

async fn a_handler_may_ask_for_the_envelope<S: TestStore>() {
    let (Some(a), Some(b)) = (S::fresh("asker").await, S::fresh("answerer").await) else { return };
    let (log, asked, heard) = (log().await, Log::default(), Log::default());
    let runtime = Runtime::new()
        .with(asker(&a, &log).on(with(heard.clone(), overhear::<S::Tx>)))
        .with(Service::new("answerer", b, log).on(with(asked.clone(), heed::<S::Tx>)));
    assert_eq!(runtime.flow().check(), vec![]);
    let running = start(runtime).await;
    ask(&a, [ping("k", 7)]).await;
    let heard = heard.until(|all: &[Received<Pong>]| !all.is_empty()).await.remove(0);
    running.stop().await;
    let asked = asked.all().remove(0);
    assert_eq!((asked.event, &*asked.envelope.source), (ping("k", 7), "asker"));
    assert_eq!((heard.event.n, heard.envelope.causation_id), (7, Some(asked.envelope.id)));
    assert_eq!(heard.envelope.correlation_id, Some(asked.envelope.id.to_string()));
}

/// Fails for the first of the key "bad" until told otherwise.
async fn fragile<T: Transaction>(ping: Ping, _: &mut T, (log, mended): &(Log<Ping>, Arc<AtomicI64>)) -> Outcome {
    if ping.key == "bad" && ping.n < 2 && mended.load(Ordering::Acquire) == 0 {
        return Err(Failure::retry("not today"));
    }
    log.add(ping);
    Ok(())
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

async fn an_effect_is_called_with_one_key_and_recorded_once<S: TestStore>() {
    let (Some(a), Some(b)) = (S::fresh("asker").await, S::fresh("caller").await) else { return };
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

async fn what_was_not_handled_when_it_stopped_comes_again<S: TestStore>() {
    let (Some(a), Some(b)) = (S::fresh("asker").await, S::fresh("fragile").await) else { return };
    let (log, done, mended) = (log().await, Log::default(), Arc::new(AtomicI64::new(0)));
    let runtime = || {
        let handler = with((done.clone(), mended.clone()), fragile::<S::Tx>);
        let fragile = Service::new("fragile", b.clone(), log.clone()).on(handler).retry(quick());
        Runtime::new().with(asker(&a, &log)).with(fragile)
    };
    let running = start(runtime()).await;
    let beside =
        (0..).map(|n| format!("good{n}")).find(|k| partition::of_key(k.as_bytes(), 4) == partition::of_key(b"bad", 4));
    ask(&a, [ping("bad", 1), ping(&beside.unwrap(), 2)]).await;
    done.until(|all| all.len() == 1).await;
    running.stop().await;
    mended.store(1, Ordering::Release);
    let running = start(runtime()).await;
    let all = done.until(|all| all.len() == 2).await;
    running.stop().await;
    assert_eq!(all.iter().map(|p| p.n).collect::<Vec<_>>(), [2, 1]);
}

/// Begins, and comes to no end while it is held.
async fn begins<T: Transaction>(ping: Ping, _: &mut T, (begun, held): &(Log<Ping>, Arc<AtomicI64>)) -> Outcome {
    begun.add(ping);
    match held.load(Ordering::Acquire) {
        0 => Ok(()),
        _ => std::future::pending().await,
    }
}

async fn what_was_under_way_when_it_was_cut_off_comes_again<S: TestStore>() {
    let (Some(a), Some(b)) = (S::fresh("asker").await, S::fresh("slow").await) else { return };
    let (log, begun, held) = (log().await, Log::default(), Arc::new(AtomicI64::new(1)));
    let runtime = || {
        let slow = Service::new("slow", b.clone(), log.clone())
            .on(with((begun.clone(), held.clone()), begins::<S::Tx>))
            .retry(quick());
        Runtime::new().grace(Duration::from_millis(100)).with(asker(&a, &log)).with(slow)
    };
    let running = start(runtime()).await;
    ask(&a, [ping("k", 1)]).await;
    begun.until(|all| all.len() == 1).await;
    running.stop().await;
    held.store(0, Ordering::Release);
    let running = start(runtime()).await;
    begun.until(|all| all.len() == 2).await;
    running.stop().await;
}

/// Halts at the tenth until it may go on.
async fn halts<T: Transaction>(ping: Ping, _: &mut T, (begun, go): &(Log<Ping>, Arc<Semaphore>)) -> Outcome {
    begun.add(ping.clone());
    if ping.n == 10 {
        go.acquire().await?.forget();
    }
    Ok(())
}

async fn a_slow_handler_keeps_no_whole_batch_open<S: TestStore>() {
    let Some(b) = S::fresh("slow").await else { return };
    let (log, begun, go) = (log().await, Log::default(), Arc::new(Semaphore::new(0)));
    deliver(&log, (1..=20).map(|n| ping("k", n))).await;
    let slow = Service::new("slow", b.clone(), log).on(with((begun.clone(), go.clone()), halts::<S::Tx>));
    let running = start(Runtime::new().with(slow)).await;
    begun.until(|all| all.len() == 10).await;
    let done = "select count(*) from malote.inbox where state = 'done'";
    assert_eq!(b.count(done).await, 8, "what came first is through");
    go.add_permits(1);
    b.until_count(done, 20).await;
    running.stop().await;
}

/// Those from 1000 on are slow.
async fn slows_down<T: Transaction>(ping: Ping, _: &mut T, begun: &Log<i64>) -> Outcome {
    begun.add(ping.n);
    if ping.n >= 1000 {
        tokio::time::sleep(Duration::from_millis(150)).await; // as a slow handler does
    }
    Ok(())
}

async fn quick_ones_that_become_slow_share_no_long_transaction<S: TestStore>() {
    let (Some(a), Some(b)) = (S::fresh("asker").await, S::fresh("worker").await) else { return };
    let (log, begun) = (log().await, Log::default());
    let worker = Service::new("worker", b.clone(), log.clone()).on(with(begun.clone(), slows_down::<S::Tx>));
    let running = start(Runtime::new().with(asker(&a, &log)).with(worker)).await;
    ask(&a, (0..1000).map(|n| ping("k", n))).await;
    b.until_count("select count(*) from malote.inbox where state = 'done'", 1000).await;
    ask(&a, (1000..1200).map(|n| ping("k", n))).await;
    let committed = async {
        while b.count("select count(*) from malote.inbox where state = 'done'").await == 1000 {
            tokio::time::sleep(Duration::from_millis(20)).await; // between two looks
        }
    };
    committed.await;
    // the rest of a batch may have come apart
    let slow = begun.all().into_iter().filter(|n| *n >= 1000).max().unwrap() - 1000;
    running.stop().await;
    assert!(slow < 100, "{slow} of them shared a transaction");
}

async fn records_that_are_no_events_are_set_aside<S: TestStore>() {
    let (Some(a), Some(b)) = (S::fresh("asker").await, S::fresh("listener").await) else { return };
    let (log, done) = (log().await, Log::default());
    let listener = Service::new("listener", b.clone(), log.clone()).on(with(done.clone(), answer::<S::Tx>));
    let running = start(Runtime::new().with(asker(&a, &log)).with(listener.terminal::<Pong>())).await;
    let mut publisher = log.publisher().await.unwrap();
    // a source of nothing but a NUL, no source at all, and bytes that are no JSON
    let mut strange = [0, 1, 2].map(|n| sealed(&ping("k", n)));
    strange[0].source = String::new();
    strange[1].kind = String::new();
    strange[2].payload = vec![0xff, 0, 0xfe].into();
    publisher.send(strange.into()).await.unwrap().await;
    ask(&a, [ping("k", 9)]).await;
    done.until(|all| all.iter().any(|p| p.n == 9)).await;
    running.stop().await;
    assert_eq!(done.all().len(), 1);
    assert_eq!(b.count("select count(*) from malote.dead where \"by\" = 'consumer listener'").await, 3);
}

/// One identity for all of them would have the first handled, and the others gone without a trace.
async fn events_with_a_blank_id_are_a_dead_letter_each<S: TestStore>() {
    let (Some(a), Some(b)) = (S::fresh("asker").await, S::fresh("listener").await) else { return };
    let (log, done) = (log().await, Log::default());
    let listener = Service::new("listener", b.clone(), log.clone()).on(with(done.clone(), answer::<S::Tx>));
    let running = start(Runtime::new().with(asker(&a, &log)).with(listener.terminal::<Pong>())).await;
    let mut foreign = Vec::new();
    for n in 0..25 {
        let said = ping("k", n);
        let data = serde_json::to_string(&said).unwrap();
        let blank = ["", " ", "\\t"][n as usize % 3];
        let whole = format!(r#"{{"specversion":"1.0","id":"{blank}","source":"php","type":"ping.v1","data":{data}}}"#);
        foreign.push(malote::Envelope {
            content_type: "application/cloudevents+json".into(),
            payload: whole.into(),
            ..sealed(&said)
        });
    }
    log.publisher().await.unwrap().send(foreign).await.unwrap().await;
    b.until_count("select count(*) from malote.dead where \"by\" = 'consumer listener'", 25).await;
    running.stop().await;
    assert_eq!(done.all(), []);
}

/// As the first release did it. Today such an event has a key to itself.
async fn what_was_parked_under_a_blank_key_leaves_nothing_behind<S: TestStore>() {
    let Some(b) = S::fresh("listener").await else { return };
    let (log, done) = (log().await, Log::default());
    let listener = Service::new("listener", b.clone(), log).on(with(done.clone(), answer::<S::Tx>));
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

    let running = start(Runtime::new().with(listener.terminal::<Pong>())).await;
    done.until(|all| !all.is_empty()).await;
    b.until_count("select count(*) from malote.parked", 0).await;
    running.stop().await;
    assert_eq!(b.count("select count(*) from malote.dead").await, 1);
    let act = Act { actor: "ana".into(), reason: "no ping".into() };
    assert_eq!(b.discard(&act, &Filter::default(), false).await.unwrap().done, 1);
    assert_eq!(b.count("select count(*) from malote.lane").await, 0);
}

/// As another program writes them: CloudEvents in structured mode, in a log whose records have no key.
async fn events_without_a_key_do_not_wait_for_each_other<S: TestStore>() {
    let Some(b) = S::fresh("fragile").await else { return };
    let path = folder().join("log.db");
    let log: Arc<dyn Transport> = Arc::new(Embedded::open(path.to_str().unwrap()).await.unwrap());
    log.ensure(&["ping.v1".into()]).await.unwrap();
    let mut foreign = Vec::new();
    for said in [ping("bad", 1), ping("good", 2)] {
        let mut envelope = sealed(&said);
        envelope.key = "one partition".into();
        envelope.content_type = "application/cloudevents+json".into();
        let data = serde_json::to_string(&said).unwrap();
        let id = said.n;
        envelope.payload =
            format!(r#"{{"specversion":"1.0","id":"{id}","source":"php","type":"ping.v1","data":{data}}}"#).into();
        foreign.push(envelope);
    }
    log.publisher().await.unwrap().send(foreign).await.unwrap().await;
    let mut file = sqlx::SqliteConnection::connect(&format!("sqlite://{}", path.display())).await.unwrap();
    sqlx::query("UPDATE record SET key = NULL").execute(&mut file).await.unwrap();

    let (done, never) = (Log::default(), Arc::new(AtomicI64::new(0)));
    let handler = with((done.clone(), never), fragile::<S::Tx>);
    let fragile = Service::new("fragile", b.clone(), log).on(handler).retry(quick());
    let running = start(Runtime::new().with(fragile)).await;
    let done = done.until(|all| !all.is_empty()).await;
    running.stop().await;
    assert_eq!(done, [ping("good", 2)]);
    assert_eq!(b.count("select count(*) from malote.parked").await, 1, "the other one is still being tried");
}
