//! An event is its source and its id together, whoever else uses that id and however often it is sent.

use crate::common::*;
use chrono::{DateTime, TimeDelta};
use malote::{Envelope, Failure, IdempotencyKey, Outcome, Service, Transaction, inspect::Filter, retry::Policy, with};
use malote_testkit::conformance::messages::{AT_ONCE, act};
use std::{
    collections::BTreeSet,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use uuid::Uuid;

on_each_store!(
    two_sources_may_use_one_id_and_an_event_may_come_with_another_time,
    what_two_sources_call_the_same_is_parked_given_up_and_redriven_apart,
    calls_have_a_key_for_each_event,
    the_key_of_a_call_is_that_of_the_release_before,
);

/// The order's own id, as two services use it for what they say about it.
const ORDER: Uuid = Uuid::from_u128(0x17_0000_0000_4000_8000_0000_0000_0017);

/// What another program sends.
fn foreign(source: &str, day: i64, event: &Ping) -> Envelope {
    Envelope {
        id: ORDER,
        kind: "ping.v1".into(),
        topic: "ping.v1".into(),
        key: event.key.clone(),
        source: source.into(),
        time: DateTime::from_timestamp(1_777_939_199, 0).unwrap() + TimeDelta::days(day),
        content_type: "application/json".into(),
        correlation_id: None,
        causation_id: None,
        trace: None,
        hop: None,
        sequence: None,
        headers: Vec::new(),
        payload: serde_json::to_vec(event).unwrap().into(),
    }
}

async fn two_sources_may_use_one_id_and_an_event_may_come_with_another_time<S: TestStore>(store: S) {
    let (log, handled) = (log().await, Log::default());
    let last = Envelope { id: Uuid::now_v7(), ..foreign("/shop", 0, &ping("k", 3)) };
    let again = [foreign("/shop", 1, &ping("k", 1)), foreign("/billing", 30, &ping("k", 2))];
    let first = [foreign("/shop", 0, &ping("k", 1)), foreign("/billing", 0, &ping("k", 2))];
    deliver_envelopes(&log, first.into_iter().chain(again).chain([last])).await;
    let worker = Service::new("worker", store, log).on(with(handled.clone(), record::<S::Tx>));
    let running = serve(worker).await;
    let handled = handled.until(|all: &[i64]| all.contains(&3)).await;
    running.stop().await;
    assert_eq!(handled, [1, 2, 3]);
}

async fn fragile<T: Transaction>(ping: Ping, _: &mut T, (done, mended): &(Log<i64>, Arc<AtomicBool>)) -> Outcome {
    if !mended.load(Ordering::Acquire) {
        return Err(Failure::retry("not today"));
    }
    done.add(ping.n);
    Ok(())
}

async fn what_two_sources_call_the_same_is_parked_given_up_and_redriven_apart<S: TestStore>(store: S) {
    let (log, state) = (log().await, <(Log<i64>, Arc<AtomicBool>)>::default());
    deliver_envelopes(&log, [foreign("/shop", 0, &ping("a", 1)), foreign("/billing", 0, &ping("b", 2))]).await;
    let policy = Policy::default().attempts(3).backoff(Duration::from_millis(5), Duration::from_millis(20));
    let worker = Service::new("worker", store.clone(), log.clone()).on(with(state.clone(), fragile::<S::Tx>));
    let running = serve(worker.retry(policy)).await;
    store.until_count("select count(*) from malote.dead", 2).await;
    let dead = store.dead(&Filter::default(), 10).await.unwrap();
    let names: BTreeSet<&str> = dead.iter().map(|letter| letter.what.as_str()).collect();
    assert_eq!(names.len(), 2, "{names:?}");
    assert!(names.contains(&*ORDER.to_string()), "{names:?}");
    let by_id = Filter { event: Some(ORDER.to_string()), ..Filter::default() };
    assert_eq!(store.dead(&by_id, 10).await.unwrap().len(), 2, "{names:?}");

    state.1.store(true, Ordering::Release);
    assert_eq!(store.redrive(&act(), &Filter::default(), AT_ONCE).await.unwrap().done, 2);
    state.0.until(|all| all.len() == 2).await;
    store.until_count("select count(*) from malote.parked", 0).await;
    // both are known from here on
    let last = Envelope { id: Uuid::now_v7(), ..foreign("/shop", 0, &ping("a", 3)) };
    deliver_envelopes(&log, [foreign("/billing", 1, &ping("a", 2)), foreign("/shop", 1, &ping("a", 1)), last]).await;
    let mut done = state.0.until(|all| all.contains(&3)).await;
    running.stop().await;
    done.sort_unstable();
    assert_eq!(done, [1, 2, 3]);
}

/// The outside does the first call for each, and does not answer it.
async fn call(ping: Ping, key: IdempotencyKey, calls: &Log<(i64, String)>) -> Outcome<Ping> {
    let is_first = calls.all().iter().all(|(n, _)| *n != ping.n);
    calls.add((ping.n, key.0));
    if is_first { Err(Failure::retry("no answer")) } else { Ok(ping) }
}

async fn record<T: Transaction>(ping: Ping, _: &mut T, done: &Log<i64>) -> Outcome {
    done.add(ping.n);
    Ok(())
}

/// Calls for these events, and what each was called with.
async fn calls<S: TestStore>(store: S, events: Vec<Envelope>) -> Vec<(i64, String)> {
    let (log, calls, done) = (log().await, Log::default(), Log::default());
    let count = events.len();
    deliver_envelopes(&log, events).await;
    let caller = Service::new("caller", store, log)
        .effect(with(calls.clone(), call), with(done.clone(), record::<S::Tx>))
        .retry(Policy::default().backoff(Duration::from_millis(5), Duration::from_millis(20)));
    let running = serve(caller).await;
    done.until(|all: &[i64]| all.len() == count).await;
    running.stop().await;
    calls.all()
}

async fn calls_have_a_key_for_each_event<S: TestStore>(store: S) {
    let events = vec![foreign("/shop", 0, &ping("a", 1)), foreign("/billing", 0, &ping("b", 2))];
    let calls = calls(store, events).await;
    assert_eq!(calls.len(), 4, "{calls:?}");
    let keys: BTreeSet<(i64, String)> = calls.into_iter().collect();
    let each: BTreeSet<&String> = keys.iter().map(|(_, key)| key).collect();
    assert_eq!((keys.len(), each.len()), (2, 2), "each has its own, at every attempt: {keys:?}");
}

/// It may have called before this process came.
async fn the_key_of_a_call_is_that_of_the_release_before<S: TestStore>(store: S) {
    let sealed = Envelope {
        id: Uuid::now_v7(),
        sequence: Some(7),
        correlation_id: Some("c".into()),
        ..foreign("asker", 0, &ping("b", 2))
    };
    let before = [ORDER, sealed.id].map(|id| Uuid::new_v5(&id, b"caller\nping.v1").to_string());
    let calls = calls(store, vec![foreign("/shop", 0, &ping("a", 1)), sealed]).await;
    assert_eq!(calls.len(), 4, "{calls:?}");
    assert!(calls.iter().all(|(n, key)| *key == before[*n as usize - 1]), "{calls:?}");
}
