//! The relay with bad rows, failing topics, a broker outage, stops and crashes.

use crate::common::*;
use crate::spy::{Spy, number};
use malote::{Envelope, InvalidEvent, Message, Outbox, Runtime, Service, Timing, Transaction, retry::Backoff};
use malote_core::MAX_ENVELOPE_BYTES;
use malote_testkit::faults::Fate;
use std::{
    collections::{BTreeMap, HashSet},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering::SeqCst},
    },
    time::Duration,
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
    Running::spawn(Runtime::new().with(service))
}

/// Starts a relay after another was killed, and lets the lease of that one expire.
async fn take_over<S: TestStore>(store: &S, service: Service<S>) -> Running {
    const EPOCH: &str = "select coalesce(max(epoch), 0) from malote.relay where name = 'asker'";
    let before = store.count(EPOCH).await;
    let running = spawn(service);
    // more than once if a renewal was still on its way
    let epoch = async || {
        let epoch = store.count(EPOCH).await;
        if epoch == before {
            store.advance_clock(HOUR).await;
        }
        epoch
    };
    wait_until("the next relay has the lease", epoch, |epoch| *epoch > before).await;
    running
}

async fn an_unreadable_row_is_set_aside_and_holds_up_no_key<S: TestStore>(a: S, b: S) {
    let spy = Spy::new(|_, _| Fate::Pass).await;
    ask(&a, (1..=100).map(|n| ping(&format!("k{n}"), n))).await;
    a.execute("update malote.outbox set topic = 'no such topic!' where seq = 50").await;
    let (running, heard) = spy.start_both(&a, b).await;
    let heard = heard.until(|all| all.len() == 99).await;
    a.until_count(DEAD, 1).await;
    running.stop().await;
    assert!(heard.iter().all(|p| p.n != 50));
}

async fn a_start_sends_nothing_again_that_was_settled<S: TestStore>(a: S) {
    let spy = Spy::new(|_, _| Fate::Pass).await;
    let mut running: Vec<_> = (0..3).map(|_| spawn(spy.asker(&a))).collect();
    let mut n = 0;
    for _ in 0..12 {
        ask(&a, (n..n + 20).map(|n| ping(&format!("k{}", n % 7), n))).await;
        n += 20;
        running.remove(0).stop().await;
        running.push(spawn(spy.asker(&a)));
    }
    spy.until_sent(n as usize).await;
    stop_all(running).await;
    let again: Vec<_> = spy.times().into_iter().filter(|(_, times)| *times > 1).collect();
    assert_eq!(again, [], "after clean stops");
    // a death: what was settled by then is not sent again
    let killed = serve(spy.asker(&a)).await;
    a.until_count("select high from malote.relay where name = 'asker'", n).await;
    killed.kill();
    let next = take_over(&a, spy.asker(&a)).await;
    ask(&a, [ping("k", n)]).await;
    spy.until_sent(n as usize + 1).await;
    next.stop().await;
    assert!(spy.times().values().all(|times| *times == 1));
}

async fn a_stop_at_any_moment_sends_nothing_twice<S: TestStore>(a: S) {
    const ROUNDS: i64 = 12;
    let spy = Spy::new(takes_its_time).await;
    let write = async |first: i64| ask(&a, (first..first + 20).map(|n| ping(&format!("k{}", n % 7), n))).await;
    for round in 0..ROUNDS {
        write(round * 60).await;
        let before = spy.attempts();
        // the lease outlasts the test unless it is released
        let running = spawn(spy.asker(&a));
        spy.until_attempt_after(before).await;
        let more = async {
            write(round * 60 + 20).await;
            write(round * 60 + 40).await;
        };
        let stop = async {
            tokio::time::sleep(Duration::from_millis(2) * round as u32).await; // the moment of the fault
            running.stop().await;
        };
        tokio::join!(more, stop);
    }
    let running = serve(spy.asker(&a)).await;
    spy.until_sent(ROUNDS as usize * 60).await;
    running.stop().await;
    let again: Vec<_> = spy.times().into_iter().filter(|(_, times)| *times > 1).collect();
    assert_eq!(again, []);
}

async fn a_transport_that_never_answers_does_not_keep_the_lease<S: TestStore>(a: S) {
    let silent = Arc::new(AtomicBool::new(true));
    let is_silent = silent.clone();
    let spy = Spy::new(move |_, _| if is_silent.load(SeqCst) { Fate::Silence } else { Fate::Pass }).await;
    let timing = Timing { handler_grace: Duration::from_millis(50), ..Timing::QUICK };
    let running = start_with(timing, Runtime::new().with(spy.asker(&a))).await;
    ask(&a, [ping("k", 1)]).await;
    spy.until_sent(1).await;
    signal("the relay stops", running.stop()).await;
    silent.store(false, SeqCst);
    let next = serve(spy.asker(&a)).await;
    spy.until_attempt_after(1).await;
    next.stop().await;
}

async fn rows_that_always_fail_do_not_starve_good_ones<S: TestStore>(a: S) {
    let spy = Spy::new(|e, _| if number(e) < 300 { Fate::Refuse("always".into()) } else { Fate::Pass }).await;
    ask(&a, (0..300).map(|n| ping(&format!("bad{n}"), n))).await;
    ask(&a, (300..1300).map(|n| ping(&format!("k{}", n % 10), n))).await;
    let running = serve(spy.asker(&a)).await;
    a.until_count(DEAD, 300).await;
    spy.until_sent(1300).await;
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
    let unsent = async || (10..20).filter(|n| !spy.times().contains_key(n)).count();
    wait_until("the others are out", unsent, |unsent| *unsent == 0).await;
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
    spy.until_sent(14).await;
    running.stop().await;
}

/// A ping with blanks behind it.
fn padded(n: i64, fill: usize) -> bytes::Bytes {
    let mut payload = serde_json::to_vec(&ping("big", n)).unwrap();
    payload.resize(payload.len() + fill, b' ');
    payload.into()
}

async fn a_topic_that_never_answers_holds_up_no_other<S: TestStore>(a: S) {
    /// More than a sender may have in flight.
    const PINGS: i64 = 13_000;
    const PONGS: i64 = 26;
    let silent = Arc::new(AtomicBool::new(true));
    let is_silent = silent.clone();
    // a duplicate is confirmed at once, so only silence meets the deadline
    let fate = move |e: &Envelope, _| match e.kind == "ping.v1" && is_silent.load(SeqCst) {
        true => Fate::Silence,
        false => Fate::Duplicate,
    };
    let spy = Spy::new(fate).await;
    for n in 0..PONGS {
        let pings = (n * PINGS / PONGS..(n + 1) * PINGS / PONGS).map(|n| Message::of(&ping("a", n)).unwrap());
        publish(&a, pings.chain([Message::of(&Pong { key: "b".into(), n }).unwrap()])).await;
    }
    let running = spawn(spy.asker(&a).answered_within(Duration::from_millis(500)).resent_per_second(1_000_000));
    let sent_of =
        |kind: &str| spy.sent().iter().filter(|sent| sent.kind == kind).map(|sent| sent.n).collect::<Vec<_>>();
    wait_until("the other topic is out", async || sent_of("pong.v1").len(), |sent| *sent >= PONGS as usize).await;
    silent.store(false, SeqCst);
    a.until_count("select high from malote.relay where name = 'asker'", PINGS + PONGS).await;
    spy.until_sent(PINGS as usize).await;
    running.stop().await;
    // after the last doubt, each once and in order
    let pings = sent_of("ping.v1");
    let begun = pings.iter().rposition(|n| *n == 0).unwrap();
    assert!(pings[begun..].iter().copied().eq(0..PINGS), "{} pings since the last doubt", pings.len() - begun);
    assert_eq!(sent_of("pong.v1"), (0..PONGS).collect::<Vec<_>>(), "the other topic had no part in it");
}

async fn a_batch_that_gets_nowhere_always_waits<S: TestStore>(a: S) {
    // the spy sees only the first row of each publisher
    let spy = Spy::new(|_, _| Fate::Vanish).await;
    let waits = Backoff { first: Duration::from_millis(200), most: Duration::from_millis(200) };
    ask(&a, (0..100).map(|n| ping("k", n))).await;
    let running = spawn(spy.asker(&a).backoff(waits).resent_per_second(1_000_000));
    spy.until_attempt_after(6).await;
    running.stop().await;
    let pauses: Vec<_> = spy.sent().windows(2).map(|pair| pair[1].at - pair[0].at).collect();
    // the shortest wait is a tenth of the first bound
    assert!(pauses.iter().all(|pause| *pause >= waits.first / 10), "{pauses:?}");
}

async fn what_is_sent_again_keeps_to_its_budget_whatever_the_number_of_replicas<S: TestStore>(a: S) {
    const ROWS: usize = 300;
    const RATE: u32 = 400;
    let away = Arc::new(AtomicBool::new(true));
    let is_away = away.clone();
    let spy = Spy::new(move |_, _| if is_away.load(SeqCst) { Fate::LoseAnswer } else { Fate::Pass }).await;
    ask(&a, (0..ROWS as i64).map(|n| ping(&format!("k{}", n % 5), n))).await;
    let running: Vec<_> = (0..3).map(|_| spawn(spy.asker(&a).resent_per_second(RATE))).collect();
    let progress = async || (spy.attempts() > ROWS, spy.transport.publishers().min(4));
    wait_until("the outage was met a few times", progress, |progress| *progress == (true, 4)).await;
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
    let (mut random, mut n, mut committed) = (fastrand::Rng::with_seed(7), 0, HashSet::new());
    let mut write = async |commits: bool| {
        let rows = random.i64(1..=30);
        let mut tx = Outbox::new("asker", a.clone()).begin().await.unwrap();
        let sealed = (n..n + rows).map(|n| tx.sealer().seal(Message::of(&ping("k", n)).unwrap()).unwrap()).collect();
        tx.append(sealed).await.unwrap();
        if commits {
            tx.commit().await.unwrap();
            committed.extend(n..n + rows);
        } else {
            tx.rollback().await.unwrap();
        }
        n += rows;
    };
    for round in 0..8 {
        let relay = take_over(&a, spy.asker(&a)).await;
        let before = spy.attempts();
        write(true).await;
        spy.until_attempt_after(before).await;
        let more = async {
            for commits in [true, false, true] {
                write(commits).await;
            }
        };
        let death = async {
            tokio::time::sleep(Duration::from_millis(5) * round).await; // the moment of the fault
            relay.kill();
        };
        tokio::join!(more, death);
    }
    let running = take_over(&a, spy.asker(&a)).await;
    spy.until_sent(committed.len()).await;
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
