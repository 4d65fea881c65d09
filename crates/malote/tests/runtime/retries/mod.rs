//! What fails is retried a bounded number of times and in order, and does not affect other keys.

mod dead_letters;
mod fairness;
mod renewal;

use crate::common::*;
use malote::{
    Failure, Outcome, Runtime, Service, Transaction, Transport, inspect::Filter, retry::Policy, retrying, with,
};
use std::{
    collections::BTreeSet,
    sync::{Arc, Mutex},
    time::Duration,
};

on_each_store!(
    a_key_that_fails_waits_in_order_and_the_others_go_on,
    a_message_is_given_up_after_its_attempts_and_its_key_goes_on,
    an_attempt_may_take_as_long_as_it_likes,
    what_is_put_off_is_no_attempt_and_says_what_it_waits_for,
    a_handler_that_panics_is_a_failure,
    a_handler_over_its_deadline_is_tried_again_and_given_up,
);

/// Tried again at once, three times in all.
fn quick() -> Policy {
    Policy::default().attempts(3).backoff(Duration::from_millis(5), Duration::from_millis(40))
}

/// The numbers that fail, and everything that is tried, in order.
#[derive(Clone, Default)]
struct Script {
    failing: Arc<Mutex<BTreeSet<i64>>>,
    tried: Log<Ping>,
    /// What the asker has heard: what was really done.
    done: Log<Pong>,
}

impl Script {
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

/// A service that asks and notes the answers, and the store of a worker that answers.
struct Scene<S> {
    asker: S,
    store: S,
    log: Arc<dyn Transport>,
    script: Script,
}

impl<S: TestStore> Fixture for Scene<S> {
    async fn create() -> Option<Self> {
        let (asker, store) = (S::fresh("asker").await?, S::fresh("worker").await?);
        Some(Self { asker, store, log: log().await, script: Script::default() })
    }
}

impl<S: TestStore> Scene<S> {
    /// The worker, without a handler.
    fn service(&self) -> Service<S> {
        Service::new("worker", self.store.clone(), self.log.clone())
    }

    fn worker(&self, policy: Policy) -> Service<S> {
        self.service().on(with(self.script.clone(), work::<S::Tx>)).retry(policy)
    }

    fn asker(&self) -> Service<S> {
        asker(&self.asker, &self.log).on(with(self.script.done.clone(), hear::<S::Tx>))
    }

    /// Starts the asker and a worker for which these numbers fail.
    async fn start(&self, worker: Service<S>, failing: impl IntoIterator<Item = i64>) -> Running {
        self.script.fail(failing);
        start(Runtime::new().with(self.asker()).with(worker)).await
    }
}

async fn work<T: Transaction>(ping: Ping, _: &mut T, script: &Script) -> Outcome<Pong> {
    match script.fails(&ping) {
        true => Err(Failure::retry(format!("{} fails", ping.n))),
        false => Ok(Pong { key: ping.key, n: ping.n }),
    }
}

async fn a_key_that_fails_waits_in_order_and_the_others_go_on<S: TestStore>(scene: Scene<S>) {
    let policy = Policy { attempts: u32::MAX, ..quick() };
    let running = scene.start(scene.worker(policy), [0]).await;
    let some = |numbers: std::ops::Range<i64>| {
        numbers.map(|n| ping(if n % 4 == 0 { "bad" } else { ["x", "y", "z"][n as usize % 4 - 1] }, n))
    };
    // some in the batch of the failure, some in a later one
    ask(&scene.asker, some(0..20)).await;
    scene.store.until_count("select count(*) from malote.parked", 5).await;
    ask(&scene.asker, some(20..40)).await;
    scene.script.done.until(|all| all.len() == 30).await;
    assert!(scene.script.done.all().iter().all(|pong| pong.key != "bad"), "nothing of the failing key is done yet");
    scene.store.until_count("select count(*) from malote.parked", 10).await;
    assert_eq!(scene.store.count("select count(*) from malote.lane").await, 1);
    assert_eq!(scene.store.count("select count(*) from malote.inbox where state = 'parked'").await, 10);
    scene.script.mend();
    let all = scene.script.done.until(|all| all.len() == 40).await;
    let of_bad: Vec<i64> = all.iter().filter(|pong| pong.key == "bad").map(|pong| pong.n).collect();
    assert_eq!(of_bad, (0..10).map(|n| 4 * n).collect::<Vec<_>>());
    scene.store.until_count("select count(*) from malote.lane", 0).await;
    assert_eq!(scene.store.count("select count(*) from malote.inbox where state = 'done'").await, 40);
    assert_eq!(scene.store.count("select count(*) from malote.dead").await, 0);
    running.stop().await;
}

async fn a_message_is_given_up_after_its_attempts_and_its_key_goes_on<S: TestStore>(scene: Scene<S>) {
    let running = scene.start(scene.worker(quick()), [1]).await;
    ask(&scene.asker, (0..4).map(|n| ping("k", n))).await;
    let all = scene.script.done.until(|all| all.len() == 3).await;
    assert_eq!(numbers(&all), [0, 2, 3]);
    // together, alone, and twice from its lane
    assert!((3..=4).contains(&scene.script.attempts(1)), "{}", scene.script.attempts(1));
    let dead = scene.store.dead(&Filter::default(), 10).await.unwrap();
    assert_eq!(dead.len(), 1);
    let letter = &dead[0];
    assert_eq!((letter.attempts, &*letter.by, letter.key.as_deref()), (3, "consumer worker", Some("k")));
    assert_eq!(letter.class, "transient");
    assert!(letter.reason.contains("1 fails") && letter.correlation_id.is_some() && letter.first_at <= letter.last_at);
    assert_eq!(letter.history.entries().iter().map(|entry| entry.attempt).collect::<Vec<_>>(), [1, 2, 3].map(Some));
    running.stop().await;
}

/// Its limit is the longest duration that there is, and all that is reckoned with it holds.
async fn an_attempt_may_take_as_long_as_it_likes<S: TestStore>(scene: Scene<S>) {
    let patient = quick().attempts(u32::MAX).deadline(Duration::MAX);
    let running = scene.start(scene.worker(patient), [0]).await;
    ask(&scene.asker, (0..2).map(|n| ping("k", n))).await;
    scene.store.until_count("select count(*) from malote.parked", 2).await;
    scene.script.mend();
    assert_eq!(numbers(&scene.script.done.until(|all| all.len() == 2).await), [0, 1]);
    running.stop().await;
}

/// Puts off the numbers that fail.
async fn defers<T: Transaction>(ping: Ping, tx: &mut T, script: &Script) -> Outcome<Pong> {
    match work(ping, tx, script).await {
        Err(failure) => Err(Failure::defer(Duration::from_millis(5), failure.to_string())),
        done => done,
    }
}

async fn call_defers(ping: Ping, _: malote::IdempotencyKey, script: &Script) -> Outcome<Ping> {
    if script.fails(&ping) { Err(Failure::defer(Duration::from_millis(5), "nobody answers")) } else { Ok(ping) }
}

async fn what_is_put_off_is_no_attempt_and_says_what_it_waits_for<S: TestStore>(scene: Scene<S>, c: S) {
    let (working, calling) = (&scene.script, &Script::default());
    working.fail([1]);
    calling.fail([1]);
    let worker = scene.service().on(with(working.clone(), defers::<S::Tx>)).retry(quick());
    let caller = Service::new("caller", c.clone(), scene.log.clone())
        .effect(retrying(quick(), with(calling.clone(), call_defers)), reply::<S::Tx>);
    let running = start(Runtime::new().with(scene.asker()).with(worker).with(caller)).await;
    ask(&scene.asker, [ping("k", 1), ping("k", 2)]).await;
    for (store, script, why) in [(&scene.store, working, "1 fails"), (&c, calling, "nobody answers")] {
        // far more often than its policy allows attempts
        script.tried.until(|all| all.iter().filter(|ping| ping.n == 1).count() >= 9).await;
        let first = store.parked(&Filter::default(), 10).await.unwrap().remove(0);
        assert!(first.error.as_deref() == Some(why) && first.attempts == 0, "{first:?}");
        assert_eq!(store.count("select count(*) from malote.dead").await, 0);
        script.mend();
    }
    let all = working.done.until(|all| all.len() == 4).await;
    assert_eq!(numbers(&all).iter().filter(|n| **n == 1).count(), 2);
    running.stop().await;
}

async fn panics<T: Transaction>(ping: Ping, _: &mut T, script: &Script) -> Outcome<Pong> {
    assert!(!script.fails(&ping), "the handler trips over {}", ping.n);
    Ok(Pong { key: ping.key, n: ping.n })
}

async fn a_handler_that_panics_is_a_failure<S: TestStore>(scene: Scene<S>) {
    let worker = scene.service().on(with(scene.script.clone(), panics::<S::Tx>)).retry(quick());
    let running = scene.start(worker, [3]).await;
    ask(&scene.asker, (0..6).map(|n| ping("k", n))).await;
    let all = scene.script.done.until(|all| all.len() == 5).await;
    running.stop().await;
    assert_eq!(numbers(&all), [0, 1, 2, 4, 5]);
    let dead = scene.store.dead(&Filter::default(), 10).await.unwrap();
    assert!(dead.len() == 1 && dead[0].reason.contains("the handler trips over 3"), "{dead:?}");
}

async fn hangs<T: Transaction>(ping: Ping, _: &mut T, script: &Script) -> Outcome<Pong> {
    if script.fails(&ping) {
        std::future::pending::<()>().await;
    }
    Ok(Pong { key: ping.key, n: ping.n })
}

async fn a_handler_over_its_deadline_is_tried_again_and_given_up<S: TestStore>(scene: Scene<S>) {
    let policy = quick().deadline(Duration::from_millis(100));
    let worker = scene.service().on(with(scene.script.clone(), hangs::<S::Tx>)).retry(policy);
    let running = scene.start(worker, [1]).await;
    ask(&scene.asker, (0..3).map(|n| ping("k", n))).await;
    let all = scene.script.done.until(|all| all.len() == 2).await;
    running.stop().await;
    assert_eq!(numbers(&all), [0, 2]);
    let dead = scene.store.dead(&Filter::default(), 10).await.unwrap();
    assert!(dead[0].reason.contains("timed out after 100ms") && dead[0].attempts == 3, "{dead:?}");
}
