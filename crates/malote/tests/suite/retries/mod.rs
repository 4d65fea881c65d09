//! What fails is tried again a bounded number of times, in order, and is nobody else's trouble.

mod dead_letters;
mod fairness;

use crate::common::*;
use malote::{
    Failure, Outcome, Runtime, Service, Transaction, Transport, inspect::Filter, retry::Policy, retrying, with,
};
use std::{
    collections::BTreeSet,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

on_each_store!(
    a_key_that_fails_waits_in_order_and_the_others_go_on,
    a_message_is_given_up_after_its_attempts_and_its_key_goes_on,
    an_attempt_may_take_as_long_as_it_likes,
    what_is_put_off_is_no_attempt_and_says_what_it_waits_for,
    ac_012_a_handler_that_panics_is_a_failure,
    ac_052_a_handler_over_its_deadline_is_tried_again_and_given_up,
);

/// Tried again at once, three times in all.
fn quick() -> Policy {
    Policy::default().attempts(3).backoff(Duration::from_millis(5), Duration::from_millis(40))
}

/// Asks, and hears the answers.
fn asker<S: TestStore>(store: &S, log: &Arc<dyn Transport>, bench: &Bench) -> Service<S> {
    Service::new("asker", store.clone(), log.clone()).emits::<Ping>().on(with(bench.done.clone(), hear::<S::Tx>))
}

/// The numbers that fail, and everything that is tried, in order.
#[derive(Clone, Default)]
struct Bench {
    failing: Arc<Mutex<BTreeSet<i64>>>,
    tried: Log<Ping>,
    /// What the asker has heard: what was really done.
    done: Log<Pong>,
}

impl Bench {
    fn fail(&self, numbers: impl IntoIterator<Item = i64>) {
        self.failing.lock().unwrap().extend(numbers);
    }
    fn mend(&self) {
        self.failing.lock().unwrap().clear();
    }
    fn fails(&self, ping: &Ping) -> bool {
        self.tried.add(ping.clone());
        self.failing.lock().unwrap().contains(&ping.n)
    }
    fn attempts(&self, n: i64) -> usize {
        self.tried.all().iter().filter(|ping| ping.n == n).count()
    }
}

async fn work<T: Transaction>(ping: Ping, _: &mut T, bench: &Bench) -> Outcome<Pong> {
    match bench.fails(&ping) {
        true => Err(Failure::retry(format!("{} fails", ping.n))),
        false => Ok(Pong { key: ping.key, n: ping.n }),
    }
}

/// A service `worker` at a bench, and one that asks it.
async fn at_work<S: TestStore>(policy: Policy, bench: &Bench) -> Option<(S, S, Running, Arc<dyn Transport>)> {
    let (a, b) = (S::fresh("asker").await?, S::fresh("worker").await?);
    let log = log().await;
    let worker = Service::new("worker", b.clone(), log.clone()).on(with(bench.clone(), work::<S::Tx>)).retry(policy);
    let running = start(Runtime::new().with(asker(&a, &log, bench)).with(worker)).await;
    Some((a, b, running, log))
}

async fn a_key_that_fails_waits_in_order_and_the_others_go_on<S: TestStore>() {
    let bench = Bench::default();
    bench.fail([0]);
    let policy = Policy { attempts: 1000, ..quick() };
    let Some((a, b, running, _)) = at_work::<S>(policy, &bench).await else { return };
    let some = |numbers: std::ops::Range<i64>| {
        numbers.map(|n| ping(if n % 4 == 0 { "bad" } else { ["x", "y", "z"][n as usize % 4 - 1] }, n))
    };
    // some in the batch of the failure, some in a later one
    ask(&a, some(0..20)).await;
    b.until_count("select count(*) from malote.parked", 5).await;
    ask(&a, some(20..40)).await;
    bench.done.until(|all| all.len() == 30).await;
    assert!(bench.done.all().iter().all(|pong| pong.key != "bad"), "nothing of the failing key is done yet");
    assert_eq!(b.count("select count(*) from malote.parked").await, 10);
    assert_eq!(b.count("select count(*) from malote.lane").await, 1);
    assert_eq!(b.count("select count(*) from malote.inbox where state = 'parked'").await, 10);
    bench.mend();
    let all = bench.done.until(|all| all.len() == 40).await;
    let of_bad: Vec<i64> = all.iter().filter(|pong| pong.key == "bad").map(|pong| pong.n).collect();
    assert_eq!(of_bad, (0..10).map(|n| 4 * n).collect::<Vec<_>>());
    b.until_count("select count(*) from malote.lane", 0).await;
    assert_eq!(b.count("select count(*) from malote.inbox where state = 'done'").await, 40);
    assert_eq!(b.count("select count(*) from malote.dead").await, 0);
    running.stop().await;
}

async fn a_message_is_given_up_after_its_attempts_and_its_key_goes_on<S: TestStore>() {
    let bench = Bench::default();
    bench.fail([1]);
    let Some((a, b, running, _)) = at_work::<S>(quick(), &bench).await else { return };
    ask(&a, (0..4).map(|n| ping("k", n))).await;
    let all = bench.done.until(|all| all.len() == 3).await;
    assert_eq!(numbers(&all), [0, 2, 3]);
    // together, alone, and twice from its lane
    assert!((3..=4).contains(&bench.attempts(1)), "{}", bench.attempts(1));
    let dead = b.dead(&Filter::default(), 10).await.unwrap();
    assert_eq!(dead.len(), 1);
    let letter = &dead[0];
    assert_eq!((letter.attempts, &*letter.by, letter.key.as_deref()), (3, "consumer worker", Some("k")));
    assert_eq!(letter.class, "transient");
    assert!(letter.reason.contains("1 fails") && letter.correlation_id.is_some() && letter.first_at <= letter.last_at);
    assert_eq!(letter.history.entries().iter().map(|entry| entry.attempt).collect::<Vec<_>>(), [1, 2, 3].map(Some));
    running.stop().await;
}

/// Its limit is the longest duration that there is, and all that is reckoned with it holds.
async fn an_attempt_may_take_as_long_as_it_likes<S: TestStore>() {
    let bench = Bench::default();
    bench.fail([0]);
    let patient = quick().attempts(1000).deadline(Duration::MAX);
    let Some((a, b, running, _)) = at_work::<S>(patient, &bench).await else { return };
    ask(&a, (0..2).map(|n| ping("k", n))).await;
    b.until_count("select count(*) from malote.parked", 2).await;
    bench.mend();
    assert_eq!(numbers(&bench.done.until(|all| all.len() == 2).await), [0, 1]);
    running.stop().await;
}

async fn call(ping: Ping, _: malote::IdempotencyKey, bench: &Bench) -> Outcome<Ping> {
    if bench.fails(&ping) {
        return Err(Failure::retry("nobody answers"));
    }
    Ok(ping)
}

/// Puts off the numbers that fail.
async fn puts_off<T: Transaction>(ping: Ping, tx: &mut T, bench: &Bench) -> Outcome<Pong> {
    match work(ping, tx, bench).await {
        Err(failure) => Err(Failure::defer(Duration::from_millis(5), failure.to_string())),
        done => done,
    }
}

async fn calls_later(ping: Ping, key: malote::IdempotencyKey, bench: &Bench) -> Outcome<Ping> {
    call(ping, key, bench).await.map_err(|failure| Failure::defer(Duration::from_millis(5), failure.to_string()))
}

async fn what_is_put_off_is_no_attempt_and_says_what_it_waits_for<S: TestStore>() {
    let (Some(a), Some(b), Some(c)) = (S::fresh("asker").await, S::fresh("worker").await, S::fresh("caller").await)
    else {
        return;
    };
    let (log, working, calling) = (log().await, Bench::default(), Bench::default());
    working.fail([1]);
    calling.fail([1]);
    let worker =
        Service::new("worker", b.clone(), log.clone()).on(with(working.clone(), puts_off::<S::Tx>)).retry(quick());
    let caller = Service::new("caller", c.clone(), log.clone())
        .effect(retrying(quick(), with(calling.clone(), calls_later)), reply::<S::Tx>);
    let running = start(Runtime::new().with(asker(&a, &log, &working)).with(worker).with(caller)).await;
    ask(&a, [ping("k", 1), ping("k", 2)]).await;
    for (store, bench, why) in [(&b, &working, "1 fails"), (&c, &calling, "nobody answers")] {
        // far more often than its policy allows attempts
        bench.tried.until(|all| all.iter().filter(|ping| ping.n == 1).count() >= 9).await;
        let first = store.parked(&Filter::default(), 10).await.unwrap().remove(0);
        assert!(first.error.as_deref() == Some(why) && first.attempts == 0, "{first:?}");
        assert_eq!(store.count("select count(*) from malote.dead").await, 0);
        bench.mend();
    }
    let all = working.done.until(|all| all.len() == 4).await;
    assert_eq!(numbers(&all).iter().filter(|n| **n == 1).count(), 2);
    running.stop().await;
}

async fn panics<T: Transaction>(ping: Ping, _: &mut T, bench: &Bench) -> Outcome<Pong> {
    assert!(!bench.fails(&ping), "the handler trips over {}", ping.n);
    Ok(Pong { key: ping.key, n: ping.n })
}

async fn ac_012_a_handler_that_panics_is_a_failure<S: TestStore>() {
    let (Some(a), Some(b)) = (S::fresh("asker").await, S::fresh("worker").await) else { return };
    let (log, bench) = (log().await, Bench::default());
    bench.fail([3]);
    let worker = Service::new("worker", b.clone(), log.clone()).on(with(bench.clone(), panics::<S::Tx>)).retry(quick());
    let running = start(Runtime::new().with(asker(&a, &log, &bench)).with(worker)).await;
    ask(&a, (0..6).map(|n| ping("k", n))).await;
    let all = bench.done.until(|all| all.len() == 5).await;
    running.stop().await;
    assert_eq!(numbers(&all), [0, 1, 2, 4, 5]);
    let dead = b.dead(&Filter::default(), 10).await.unwrap();
    assert!(dead.len() == 1 && dead[0].reason.contains("the handler trips over 3"), "{dead:?}");
}

async fn dawdles<T: Transaction>(ping: Ping, _: &mut T, bench: &Bench) -> Outcome<Pong> {
    if bench.fails(&ping) {
        std::future::pending::<()>().await;
    }
    Ok(Pong { key: ping.key, n: ping.n })
}

async fn ac_052_a_handler_over_its_deadline_is_tried_again_and_given_up<S: TestStore>() {
    let (Some(a), Some(b)) = (S::fresh("asker").await, S::fresh("worker").await) else { return };
    let (log, bench) = (log().await, Bench::default());
    bench.fail([1]);
    let policy = quick().deadline(Duration::from_millis(100));
    let worker = Service::new("worker", b.clone(), log.clone()).on(with(bench.clone(), dawdles::<S::Tx>)).retry(policy);
    let running = start(Runtime::new().with(asker(&a, &log, &bench)).with(worker)).await;
    ask(&a, (0..3).map(|n| ping("k", n))).await;
    let all = bench.done.until(|all| all.len() == 2).await;
    running.stop().await;
    assert_eq!(numbers(&all), [0, 2]);
    let dead = b.dead(&Filter::default(), 10).await.unwrap();
    assert!(dead[0].reason.contains("not done within 100ms") && dead[0].attempts == 3, "{dead:?}");
}
