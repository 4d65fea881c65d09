//! A handler of batches: work for many events at once, with the promises of one for each.

use crate::common::*;
use malote::{Failure, Outcome, Received, Runtime, Service, Transaction, retry::Policy, retrying, with};
use serde::{Deserialize, Serialize};
use std::{
    collections::HashMap,
    sync::{Arc, Mutex},
    time::Duration,
};
use uuid::Uuid;

on_each_store!(
    each_event_causes_its_own,
    one_that_fails_takes_none_of_the_others_along,
    what_failed_for_a_while_is_handled_in_its_order,
    results_that_do_not_fit_are_nobody_elses,
);

/// The sizes of batches, with what is in them.
type Batches = Log<Vec<(i64, Uuid)>>;

async fn answer_all<T: Transaction>(pings: &[Received<Ping>], _: &mut T, batches: &Batches) -> Outcome<Vec<Pong>> {
    batches.add(pings.iter().map(|ping| (ping.event.n, ping.envelope.id)).collect());
    Ok(pings.iter().map(|Received { event, .. }| Pong { key: event.key.clone(), n: event.n }).collect())
}

async fn hear_why<T: Transaction>(pong: Received<Pong>, _: &mut T, heard: &Log<(i64, Option<Uuid>)>) -> Outcome {
    heard.add((pong.event.n, pong.envelope.causation_id));
    Ok(())
}

async fn each_event_causes_its_own<S: TestStore>(a: S, b: S) {
    let (log, batches, heard) = (log().await, Batches::default(), Log::default());
    ask(&a, (0..600).map(|n| ping(&format!("k{}", n % 7), n))).await;
    let runtime = Runtime::new()
        .with(asker(&a, &log).on(with(heard.clone(), hear_why::<S::Tx>)))
        .with(Service::new("answerer", b, log).on_batch(with(batches.clone(), answer_all::<S::Tx>)));
    assert_eq!(runtime.topology().check(), vec![]);
    let running = start(runtime).await;
    let heard = heard.until(|all| all.len() == 600).await;
    running.stop().await;
    let batches = batches.all();
    assert!(batches.len() < 60, "{} batches for 600 events", batches.len());
    let ids: HashMap<i64, Uuid> = batches.iter().flatten().copied().collect();
    assert!(heard.iter().all(|(n, cause)| *cause == Some(ids[n])));
    for key in 0..7 {
        let order: Vec<i64> = batches.iter().flatten().map(|(n, _)| *n).filter(|n| n % 7 == key).collect();
        assert!(order.is_sorted(), "{key}: {order:?}");
    }
}

/// As a number of failures: the event is rejected.
const ALWAYS: u32 = u32::MAX;

/// Which events fail, how often, and how often the handler was asked.
#[derive(Clone, Default)]
struct Failing(Arc<Mutex<(HashMap<i64, u32>, u32)>>);

async fn note_all<T: RawSql>(pings: &[Ping], tx: &mut T, failing: &Failing) -> Outcome {
    for ping in pings {
        tx.run(format!("INSERT INTO note (n) VALUES ({})", ping.n)).await?;
    }
    let mut failing = failing.0.lock().unwrap();
    failing.1 += 1;
    // whoever meets several tells of the first one only
    match pings.iter().find_map(|ping| failing.0.get(&ping.n).map(|left| (ping.n, *left))) {
        Some((n, ALWAYS)) => Err(Failure::reject(format!("{n} is no number"))),
        Some((n, left)) if left > 0 => {
            failing.0.insert(n, left - u32::from(pings.len() == 1));
            Err(Failure::retry(format!("{n} fails {left} times yet")))
        }
        _ => Ok(()),
    }
}

/// Handles the pings until each is noted or a dead letter; returns how often the handler ran.
async fn note_with_failures<S: TestStore>(store: &S, failures: &[(i64, u32)], pings: Vec<Ping>) -> u32 {
    // a number twice breaks the transaction
    store.execute("CREATE TABLE note (n bigint PRIMARY KEY)").await;
    let (log, failing) = (log().await, Failing::default());
    failing.0.lock().unwrap().0.extend(failures.iter().copied());
    let (all, dead) = (pings.len() as i64, failures.iter().filter(|(_, times)| *times == ALWAYS).count() as i64);
    deliver(&log, pings).await;
    let policy = Policy::default().backoff(Duration::from_millis(5), Duration::from_millis(20));
    let handler = retrying(policy, with(failing.clone(), note_all::<S::Tx>));
    let running = serve(Service::new("noter", store.clone(), log).on_batch(handler)).await;
    store.until_count("SELECT count(*) FROM note", all - dead).await;
    store.until_count("SELECT count(*) FROM malote.dead", dead).await;
    running.stop().await;
    failing.0.lock().unwrap().1
}

async fn one_that_fails_takes_none_of_the_others_along<S: TestStore>(store: S) {
    let pings = (0..400).map(|n| ping(&format!("k{n}"), n)).collect();
    let asked = note_with_failures(&store, &[(37, ALWAYS), (212, ALWAYS), (399, ALWAYS)], pings).await;
    assert_eq!(store.count("SELECT count(*) FROM note WHERE n IN (37, 212, 399)").await, 0);
    assert!(asked < 150, "asked {asked} times for 400 events of which 3 fail");
}

async fn what_failed_for_a_while_is_handled_in_its_order<S: TestStore>(store: S) {
    note_with_failures(&store, &[(3, 2), (40, 3)], (0..100).map(|n| ping(&format!("k{}", n % 5), n)).collect()).await;
    assert_eq!(store.count("SELECT count(*) FROM malote.inbox WHERE state = 'done'").await, 100);
}

/// Something that is answered one time too often.
#[derive(Clone, Serialize, Deserialize)]
struct Odd {
    key: String,
}
malote::event!(Odd = "odd.v1"; key = |event| event.key);

async fn one_more<T: Transaction>(odd: &[Odd], _: &mut T) -> Outcome<Vec<Pong>> {
    Ok((0..=odd.len()).map(|n| Pong { key: "k".into(), n: n as i64 }).collect())
}

async fn results_that_do_not_fit_are_nobody_elses<S: TestStore>(a: S, b: S) {
    let (log, done) = (log().await, Batches::default());
    let odd = (0..3).map(|n| malote::Message::of(&Odd { key: format!("k{n}") }).unwrap());
    publish(&a, odd.chain([malote::Message::of(&ping("k", 1)).unwrap()])).await;
    let answerer = Service::new("answerer", b.clone(), log.clone())
        .on_batch(one_more::<S::Tx>)
        .on_batch(with(done.clone(), answer_all::<S::Tx>))
        .terminal::<Pong>();
    let running = start(Runtime::new().with(asker(&a, &log).emits::<Odd>()).with(answerer)).await;
    done.until(|all| !all.is_empty()).await;
    b.until_count("SELECT count(*) FROM malote.dead WHERE reason LIKE '%2 results for 1 events%'", 3).await;
    running.stop().await;
    assert_eq!(b.count("SELECT count(*) FROM malote.outbox").await, 1);
}
