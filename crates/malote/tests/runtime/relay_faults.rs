//! The relay with bad rows, failing topics, a broker outage, stops and crashes.

use crate::common::*;
use crate::spy::{Spy, number};
use malote::{Envelope, InvalidEvent, Message, Outbox, Runtime, Service, Transaction, retry::Backoff};
use malote_core::MAX_ENVELOPE_BYTES;
use malote_testkit::faults::Fate;
use std::{
    collections::{BTreeMap, HashSet},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering::SeqCst},
    },
    time::{Duration, Instant},
};

on_each_store!(
    an_unreadable_row_is_set_aside_and_holds_up_no_key,
    a_start_sends_nothing_again_that_was_settled,
    a_stop_at_any_moment_sends_nothing_twice,
    a_transport_that_never_answers_does_not_keep_the_lease,
    rows_that_always_fail_do_not_starve_good_ones,
    a_row_that_is_too_large_is_refused_once,
    large_rows_that_were_in_doubt_are_sent_again,
    a_topic_that_never_answers_holds_up_no_other,
    a_batch_that_gets_nowhere_always_waits,
    what_is_sent_again_keeps_to_its_budget_whatever_the_number_of_replicas,
    a_relay_that_dies_at_any_moment_passes_over_nothing,
    a_duplicate_counts_as_published,
);

const DEAD: &str = "select count(*) from malote.dead where \"by\" = 'relay asker'";

/// So that rows are under way at any moment.
fn takes_its_time(_: &Envelope, _: usize) -> Fate {
    std::thread::sleep(Duration::from_micros(500));
    Fate::Pass
}

/// A runtime that is not waited for.
fn spawn<S: TestStore>(service: Service<S>) -> Running {
    // nothing is to be cut off, however slow the machine
    Running::spawn(Runtime::new().with(service).grace(LONG))
}

async fn an_unreadable_row_is_set_aside_and_holds_up_no_key<S: TestStore>(a: S, b: S) {
    let spy = Spy::new(|_, _| Fate::Pass).await;
    ask(&a, (1..=1000).map(|n| ping(&format!("k{n}"), n))).await;
    a.execute("update malote.outbox set topic = 'no such topic!' where seq = 500").await;
    let (running, heard) = spy.start_both(&a, b).await;
    let heard = heard.until(|all| all.len() == 999).await;
    a.until_count(DEAD, 1).await;
    running.stop().await;
    assert!(heard.iter().all(|p| p.n != 500));
}

async fn a_start_sends_nothing_again_that_was_settled<S: TestStore>(a: S) {
    let spy = Spy::new(|_, _| Fate::Pass).await;
    let service = |lease| spy.asker(&a).lease(Duration::from_secs(lease));
    let mut running: Vec<_> = (0..3).map(|_| spawn(service(600))).collect();
    let mut n = 0;
    for _ in 0..10 {
        for _ in 0..3 {
            ask(&a, (n..n + 20).map(|n| ping(&format!("k{}", n % 7), n))).await;
            n += 20;
            running.remove(0).stop().await;
            running.push(spawn(service(600)));
        }
    }
    eventually("all is sent", || spy.times().len() as i64 == n).await;
    stop_all(running).await;
    let again: Vec<_> = spy.times().into_iter().filter(|(_, times)| *times > 1).collect();
    assert_eq!(again, [], "after clean stops");
    // a death: what was settled by then is not sent again
    let killed = spawn(service(2));
    a.until_count("select count(*) from malote.relay where name = 'asker' and high = 600", 1).await;
    killed.kill();
    let next = spawn(service(2));
    ask(&a, [ping("k", n)]).await;
    eventually("the next one sends", || spy.times().contains_key(&n)).await;
    next.stop().await;
    assert!(spy.times().values().all(|times| *times == 1));
}

async fn a_stop_at_any_moment_sends_nothing_twice<S: TestStore>(a: S) {
    let spy = Spy::new(takes_its_time).await;
    let writing = AtomicBool::new(true);
    let write = async {
        let mut n = 0;
        while writing.load(SeqCst) {
            if n > spy.attempts() as i64 + 300 {
                tokio::time::sleep(Duration::from_millis(1)).await; // between two looks
                continue;
            }
            ask(&a, (n..n + 30).map(|n| ping(&format!("k{}", n % 7), n))).await;
            n += 30;
        }
        n
    };
    let stops = async {
        for _ in 0..25 {
            let before = spy.attempts();
            // a lease that would outlast the test if it were not given back
            let running = spawn(spy.asker(&a).lease(Duration::from_secs(600)));
            eventually("it sends", || spy.attempts() > before).await;
            tokio::time::sleep(Duration::from_micros(fastrand::u64(0..20_000))).await; // a random moment
            running.stop().await;
        }
        writing.store(false, SeqCst);
    };
    let (n, ()) = tokio::join!(write, stops);
    let running = serve(spy.asker(&a)).await;
    eventually("all is sent", || spy.times().len() as i64 == n).await;
    running.stop().await;
    let again: Vec<_> = spy.times().into_iter().filter(|(_, times)| *times > 1).collect();
    assert_eq!(again, [], "of {n} rows");
}

async fn a_transport_that_never_answers_does_not_keep_the_lease<S: TestStore>(a: S) {
    let silent = Arc::new(AtomicBool::new(true));
    let is_silent = silent.clone();
    let spy = Spy::new(move |_, _| if is_silent.load(SeqCst) { Fate::Silence } else { Fate::Pass }).await;
    let service = || spy.asker(&a).lease(Duration::from_secs(600));
    let running = start(Runtime::new().with(service()).grace(Duration::from_secs(1))).await;
    ask(&a, [ping("k", 1)]).await;
    eventually("it is handed over", || spy.times().contains_key(&1)).await;
    running.stop().await;
    silent.store(false, SeqCst);
    let next = serve(service()).await;
    eventually("the next one sends it", || spy.times()[&1] == 2).await;
    next.stop().await;
}

async fn rows_that_always_fail_do_not_starve_good_ones<S: TestStore>(a: S) {
    let spy = Spy::new(|e, _| if number(e) < 300 { Fate::Refuse("always".into()) } else { Fate::Pass }).await;
    ask(&a, (0..300).map(|n| ping(&format!("bad{n}"), n))).await;
    ask(&a, (300..1300).map(|n| ping(&format!("k{}", n % 10), n))).await;
    let running = serve(spy.asker(&a)).await;
    a.until_count(DEAD, 300).await;
    eventually("good ones are out", || spy.times().len() == 1300).await;
    running.stop().await;
    assert!(spy.times().values().all(|times| *times == 1), "a refused row is handed over once");
}

async fn a_row_that_is_too_large_is_refused_once<S: TestStore>(a: S) {
    // the topic takes less than the writer was told
    let spy =
        Spy::new(|e, _| if e.payload.len() > 900_000 { Fate::Refuse("too large".into()) } else { Fate::Pass }).await;
    let running = serve(spy.asker(&a)).await;
    let mut tx = Outbox::new("asker", a.clone()).begin().await.unwrap();
    let limit = MAX_ENVELOPE_BYTES;
    let seal = |tx: &mut S::Tx, n: i64, size: usize| {
        let message = |fill: usize| Message { payload: padded(n, fill), ..Message::of(&ping("big", n)).unwrap() };
        let base = tx.sealer().seal(message(0)).unwrap().size();
        tx.sealer().seal(message(size - base))
    };
    let fits = [seal(&mut tx, 1, limit - 1).unwrap(), seal(&mut tx, 2, limit).unwrap()];
    assert_eq!(fits[1].size(), limit);
    assert!(matches!(seal(&mut tx, 3, limit + 1), Err(InvalidEvent::Large { .. })), "found when it is written");
    // headers count, too; somebody wrote this one by hand
    let mut headed = seal(&mut tx, 4, 800_000).unwrap();
    headed.headers.push(("reason".into(), "y".repeat(300_000)));
    let mut all = fits.to_vec();
    all.push(headed);
    tx.append(all).await.unwrap();
    tx.commit().await.unwrap();
    ask(&a, (10..20).map(|n| ping(&format!("k{n}"), n))).await;
    a.until_count(DEAD, 3).await;
    eventually("the others are out", || (10..20).all(|n| spy.times().contains_key(&n))).await;
    running.stop().await;
    let times = spy.times();
    assert_eq!((times[&1], times[&2], times.get(&4)), (1, 1, None), "a refusal is final");
}

/// All of them, though no read shows as many.
async fn large_rows_that_were_in_doubt_are_sent_again<S: TestStore>(a: S) {
    let first = AtomicBool::new(true);
    let spy = Spy::new(move |_, _| if first.swap(false, SeqCst) { Fate::Vanish } else { Fate::Pass }).await;
    publish(&a, (0..14).map(|n| Message { payload: padded(n, 900_000), ..Message::of(&ping("k", n)).unwrap() })).await;
    let running = serve(spy.asker(&a)).await;
    eventually("all are sent", || spy.times().len() == 14).await;
    running.stop().await;
}

/// A ping with blanks behind it.
fn padded(n: i64, fill: usize) -> bytes::Bytes {
    let mut payload = serde_json::to_vec(&ping("big", n)).unwrap();
    payload.resize(payload.len() + fill, b' ');
    payload.into()
}

async fn a_topic_that_never_answers_holds_up_no_other<S: TestStore>(a: S) {
    const ROWS: i64 = 13_000;
    let silent = Arc::new(AtomicBool::new(true));
    let is_silent = silent.clone();
    let spy =
        Spy::new(move |e, _| if e.kind == "ping.v1" && is_silent.load(SeqCst) { Fate::Silence } else { Fate::Pass })
            .await;
    for first in (0..ROWS).step_by(500) {
        let both = |n| [Message::of(&ping("a", n)).unwrap(), Message::of(&Pong { key: "b".into(), n }).unwrap()];
        publish(&a, (first..first + 500).flat_map(both)).await;
    }
    let service = spy.asker(&a).answered_within(Duration::from_secs(5)).resent_per_second(1_000_000);
    let running = spawn(service);
    let sent_of =
        |kind: &str| spy.sent().iter().filter(|sent| sent.kind == kind).map(|sent| sent.n).collect::<Vec<_>>();
    eventually("the other topic is out", || sent_of("pong.v1").len() as i64 == ROWS).await;
    assert!(sent_of("pong.v1").is_sorted());
    silent.store(false, SeqCst);
    let last = || sent_of("ping.v1").last() == Some(&(ROWS - 1));
    eventually("the silent one follows", || {
        last() && sent_of("ping.v1").iter().collect::<HashSet<_>>().len() as i64 == ROWS
    })
    .await;
    running.stop().await;
    // after the last doubt, each once and in order
    let pings = sent_of("ping.v1");
    let begun = pings.iter().rposition(|n| *n == 0).unwrap();
    assert_eq!(pings[begun..], (0..ROWS).collect::<Vec<_>>());
    assert_eq!(sent_of("pong.v1").len() as i64, ROWS, "the other topic had no part in it");
}

async fn a_batch_that_gets_nowhere_always_waits<S: TestStore>(a: S) {
    let spy = Spy::new(|_, _| Fate::Vanish).await;
    let begun = Instant::now();
    let waits = Backoff { first: Duration::from_millis(400), most: Duration::from_millis(400) };
    ask(&a, (0..100).map(|n| ping("k", n))).await;
    let service = spy.asker(&a).backoff(waits).resent_per_second(1_000_000);
    let running = spawn(service);
    eventually("it was tried often", || spy.transport.publishers() > 20).await;
    // the shortest wait is a tenth of the first bound
    let cycles = spy.transport.publishers() as u32 - 1;
    assert!(begun.elapsed() >= waits.first / 10 * (cycles - 1), "{cycles} cycles in {:?}", begun.elapsed());
    running.stop().await;
}

async fn what_is_sent_again_keeps_to_its_budget_whatever_the_number_of_replicas<S: TestStore>(a: S) {
    const ROWS: usize = 1_500;
    const RATE: u32 = 1_000;
    let away = Arc::new(AtomicBool::new(true));
    let is_away = away.clone();
    let spy = Spy::new(move |_, _| if is_away.load(SeqCst) { Fate::LoseAnswer } else { Fate::Pass }).await;
    ask(&a, (0..ROWS as i64).map(|n| ping(&format!("k{}", n % 5), n))).await;
    let running: Vec<_> = (0..3).map(|_| spawn(spy.asker(&a).resent_per_second(RATE))).collect();
    let handed_over = || spy.attempts();
    eventually("the outage was met a few times", || handed_over() > ROWS && spy.transport.publishers() > 3).await;
    away.store(false, SeqCst);
    a.until_count(&format!("select count(*) from malote.relay where name = 'asker' and high = {ROWS}"), 1).await;
    stop_all(running).await;
    let sent = spy.sent();
    let (first, last) = (sent[0].at, sent[sent.len() - 1].at);
    let again = (sent.len() - ROWS) as f64;
    let allowed = (last - first).as_secs_f64() * f64::from(RATE) * 1.1 + f64::from(RATE) / 10.0;
    assert!(again >= ROWS as f64 && again <= allowed, "{again} sent again in {:?}", last - first);
}

async fn a_relay_that_dies_at_any_moment_passes_over_nothing<S: TestStore>(a: S) {
    let spy = Spy::new(takes_its_time).await;
    let writing = AtomicBool::new(true);
    let write = async {
        let (mut n, mut committed) = (0, HashSet::new());
        while writing.load(SeqCst) {
            let rows = fastrand::i64(1..=50);
            let mut tx = Outbox::new("asker", a.clone()).begin().await.unwrap();
            let sealed =
                (n..n + rows).map(|n| tx.sealer().seal(Message::of(&ping("k", n)).unwrap()).unwrap()).collect();
            tx.append(sealed).await.unwrap();
            match fastrand::u8(..) {
                0..30 => tx.rollback().await.unwrap(),
                _ => {
                    tx.commit().await.unwrap();
                    committed.extend(n..n + rows);
                }
            }
            n += rows;
        }
        committed
    };
    let deaths = async {
        for _ in 0..10 {
            let before = spy.attempts();
            let relay = spawn(spy.asker(&a).lease(Duration::from_millis(500)));
            eventually("it sends", || spy.attempts() > before).await;
            tokio::time::sleep(Duration::from_micros(fastrand::u64(0..60_000))).await; // a random moment
            relay.kill();
        }
        writing.store(false, SeqCst);
    };
    let (committed, ()) = tokio::join!(write, deaths);
    let running = serve(spy.asker(&a).lease(Duration::from_millis(500))).await;
    eventually("all that was committed is sent", || spy.times().len() >= committed.len()).await;
    running.stop().await;
    let sent = spy.sent();
    let mut first: BTreeMap<i64, usize> = BTreeMap::new();
    for (position, sent) in sent.iter().enumerate() {
        first.entry(sent.n).or_insert(position);
    }
    assert_eq!(first.keys().copied().collect::<HashSet<_>>(), committed);
    assert!(first.values().is_sorted(), "first occurrences keep their order");
}

async fn a_duplicate_counts_as_published<S: TestStore>(a: S, b: S) {
    let spy = Spy::new(|_, times| if times == 1 { Fate::LoseAnswer } else { Fate::Duplicate }).await;
    ask(&a, [ping("k", 1)]).await;
    let (running, heard) = spy.start_both(&a, b).await;
    a.until_count("select count(*) from malote.relay where name = 'asker' and high = 1", 1).await;
    heard.until(|all| all.len() == 1).await;
    running.stop().await;
    assert_eq!(spy.times()[&1], 2, "and it is not tried any more");
}
