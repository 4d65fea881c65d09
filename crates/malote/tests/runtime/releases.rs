//! Two releases of a service side by side, on topics that both read: what only one of them handles waits for it.

use crate::common::*;
use malote::{
    Event, Failure, Outcome, Service, Transaction, Transport,
    inspect::{Filter, Inspect},
    kafka::Kafka,
    retry::Policy,
    sqlite::Sqlite,
    with,
};
use malote_testkit::servers;
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

on_each_store!(
    what_only_the_new_release_handles_waits_for_it,
    a_new_release_is_known_before_its_first_message,
    what_the_new_release_has_parked_is_not_given_up_by_the_old,
    what_no_release_handles_is_passed_over,
    what_a_release_that_was_rolled_back_handled_waits_for_it,
    what_the_next_release_does_without_is_given_up,
);

/// Declares an event that shares its topic with the others.
macro_rules! thing {
    ($name:ident, $kind:literal) => {
        #[derive(Clone, Debug, Serialize, Deserialize)]
        struct $name {
            key: String,
            n: i64,
        }
        malote::event!($name = $kind on "things"; key = |event| event.key);
        impl From<$name> for (String, i64) {
            fn from(thing: $name) -> Self {
                (thing.key, thing.n)
            }
        }
    };
}
thing!(Known, "thing.known.v1");
thing!(Added, "thing.added.v1");
thing!(Foreign, "thing.foreign.v1");

type Handled = Log<(String, i64)>;

async fn note<E: Event + Into<(String, i64)>, T: Transaction>(thing: E, _: &mut T, handled: &Handled) -> Outcome {
    handled.add(thing.into());
    Ok(())
}

/// Refuses all things until it is mended.
async fn fails<T: Transaction>(thing: Added, tx: &mut T, (handled, mended): &(Handled, Arc<AtomicBool>)) -> Outcome {
    match mended.load(Ordering::Acquire) {
        false => Err(Failure::retry("not yet")),
        true => note(thing, tx, handled).await,
    }
}

/// A service that runs in two releases, and a producer on its topic.
struct Rollout<S> {
    store: S,
    log: Arc<dyn Transport>,
    writer: Sqlite,
    writing: Running,
    handled: Handled,
}

impl<S: TestStore> Fixture for Rollout<S> {
    async fn create() -> Option<Self> {
        Self::on(log_with_partitions(8).await).await
    }
}

impl<S: TestStore> Rollout<S> {
    async fn on(log: Arc<dyn Transport>) -> Option<Self> {
        let (store, writer) = (S::fresh("worker").await?, Sqlite::fresh("asker").await?);
        let asker = Service::new("asker", writer.clone(), log.clone());
        let writing = serve(asker.emits::<Known>().emits::<Added>().emits::<Foreign>()).await;
        Some(Self { store, log, writer, writing, handled: Log::default() })
    }

    fn older(&self) -> Service<S> {
        let policy = Policy::default().attempts(5).backoff(Duration::from_millis(5), Duration::from_millis(50));
        let service = Service::new("worker", self.store.clone(), self.log.clone()).retry(policy);
        service.on(with(self.handled.clone(), note::<Known, S::Tx>))
    }

    fn newer(&self) -> Service<S> {
        self.older().on(with(self.handled.clone(), note::<Added, S::Tx>))
    }

    /// Writes things of several keys, of the known type and of another in turn.
    async fn publish(&self, numbers: std::ops::Range<i64>, other: fn(String, i64) -> malote::Message) {
        let message = |n: i64| {
            let key = format!("k{}", n / 2 % 10);
            if n % 2 == 0 { malote::Message::of(&Known { key, n }).unwrap() } else { other(key, n) }
        };
        publish(&self.writer, numbers.map(message)).await;
    }

    async fn nothing_is_left(self) {
        self.store.until_count("SELECT count(*) FROM malote.parked", 0).await;
        assert_eq!(self.store.count("SELECT count(*) FROM malote.dead").await, 0);
        self.writing.stop().await;
    }
}

fn added(key: String, n: i64) -> malote::Message {
    malote::Message::of(&Added { key, n }).unwrap()
}

fn foreign(key: String, n: i64) -> malote::Message {
    malote::Message::of(&Foreign { key, n }).unwrap()
}

/// Each of them, in the order of its key. What was undone with another that failed was done again: the last time counts.
fn in_order(handled: &[(String, i64)], numbers: impl Iterator<Item = i64>) {
    let (mut last, mut all) = (BTreeMap::new(), Vec::new());
    for (_, (key, n)) in handled.iter().enumerate().filter(|(at, this)| !handled[at + 1..].contains(this)) {
        let before = last.insert(key, *n);
        assert!(before.is_none_or(|before| before < *n), "{key}: {n} came after {before:?}");
        all.push(*n);
    }
    all.sort_unstable();
    assert_eq!(all, numbers.collect::<Vec<_>>());
}

async fn what_only_the_new_release_handles_waits_for_it<S: TestStore>(rollout: Rollout<S>) {
    let old = serve(rollout.older()).await;
    let new = serve(rollout.newer()).await;
    rollout.publish(0..200, added).await;
    let handled = rollout.handled.until(|handled| handled.len() >= 200).await;
    in_order(&handled, 0..200);
    stop_all([old, new]).await;
    rollout.nothing_is_left().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_only_the_new_release_handles_waits_for_it_on_kafka() {
    let Some(bootstrap) = servers::kafka() else { return };
    let kafka = Kafka::builder(&bootstrap).partitions(8).session(Duration::from_secs(6)).connect().unwrap();
    let Some(rollout) = Rollout::<Sqlite>::on(Arc::new(kafka)).await else { return };
    in_time(what_only_the_new_release_handles_waits_for_it(rollout)).await;
}

/// What is known of other releases is not looked up for each message.
async fn a_new_release_is_known_before_its_first_message<S: TestStore>(rollout: Rollout<S>) {
    let old = serve(rollout.older()).await;
    let new = async {
        let new = serve(rollout.newer()).await;
        rollout.publish(1_000..1_100, added).await;
        new
    };
    let others = async {
        for n in 0.. {
            rollout.publish(2 * n..2 * n + 2, foreign).await;
        }
    };
    let new = tokio::select! { new = new => new, () = others => unreachable!() };
    rollout.handled.until(|handled| handled.iter().filter(|(_, n)| *n >= 1_000).count() == 100).await;
    stop_all([old, new]).await;
    rollout.nothing_is_left().await;
}

async fn what_the_new_release_has_parked_is_not_given_up_by_the_old<S: TestStore>(rollout: Rollout<S>) {
    let mended = Arc::new(AtomicBool::new(false));
    let newer = || {
        let policy = Policy::default().attempts(10_000).backoff(Duration::from_millis(5), Duration::from_millis(50));
        rollout.older().retry(policy).on(with((rollout.handled.clone(), mended.clone()), fails::<S::Tx>))
    };
    let new = serve(newer()).await;
    let old = serve(rollout.older()).await;
    rollout.publish(0..40, added).await;
    rollout.store.until_count("SELECT count(*) FROM malote.parked WHERE error = 'not yet'", 10).await;
    new.stop().await;
    rollout.store.until_count("SELECT count(*) FROM malote.parked WHERE class = 'unhandled'", 10).await;
    mended.store(true, Ordering::Release);
    let new = serve(newer()).await;
    rollout.store.until_count("SELECT count(*) FROM malote.inbox WHERE state = 'done'", 40).await;
    in_order(&rollout.handled.all(), 0..40);
    stop_all([old, new]).await;
    rollout.nothing_is_left().await;
}

async fn what_no_release_handles_is_passed_over<S: TestStore>(rollout: Rollout<S>) {
    let old = serve(rollout.older()).await;
    let new = serve(rollout.newer()).await;
    rollout.publish(0..100, foreign).await;
    let known = || (0..100).filter(|n| n % 2 == 0);
    in_order(&rollout.handled.until(|handled| handled.len() >= 50).await, known());
    stop_all([old, new]).await;
    assert_eq!(rollout.store.count("SELECT count(*) FROM malote.inbox").await, 50);
    rollout.nothing_is_left().await;
}

async fn what_a_release_that_was_rolled_back_handled_waits_for_it<S: TestStore>(rollout: Rollout<S>) {
    let old = serve(rollout.older()).await;
    serve(rollout.newer()).await.stop().await;
    rollout.publish(0..20, added).await;
    rollout.store.until_count("SELECT count(*) FROM malote.parked WHERE class = 'unhandled'", 10).await;
    let waits = Inspect::parked(&rollout.store, &Filter::default(), 1).await.unwrap().remove(0);
    assert_eq!((waits.attempts, waits.error.as_deref()), (0, Some("waits for a process that handles thing.added.v1")));
    let new = serve(rollout.newer()).await;
    in_order(&rollout.handled.until(|handled| handled.len() >= 20).await, 0..20);
    stop_all([old, new]).await;
    rollout.nothing_is_left().await;
}

/// How a store writes an hour.
trait Hours: TestStore {
    const HOUR: &str;
}

impl Hours for Sqlite {
    const HOUR: &str = "3600000";
}

impl Hours for malote::postgres::Postgres {
    const HOUR: &str = "interval '1 hour'";
}

/// Nothing piles up for ever: what was parked meanwhile waits for a person, and what comes is other services' affair.
async fn what_the_next_release_does_without_is_given_up<S: Hours>(rollout: Rollout<S>) {
    serve(rollout.newer()).await.stop().await;
    let next = || rollout.older().on(with(rollout.handled.clone(), note::<Foreign, S::Tx>));
    let running = serve(next()).await;
    rollout.publish(0..20, added).await;
    rollout.store.until_count("SELECT count(*) FROM malote.parked WHERE class = 'unhandled'", 10).await;
    running.stop().await;
    // time goes by
    let hour = S::HOUR;
    rollout
        .store
        .execute(&format!("UPDATE malote.release SET seen_at = seen_at - {hour}, since = since - {hour}"))
        .await;
    rollout.store.execute(&format!("UPDATE malote.lane SET due_at = due_at - {hour}")).await;
    let running = serve(next()).await;
    rollout
        .store
        .until_count("SELECT count(*) FROM malote.dead WHERE reason = 'worker has no handler for thing.added.v1'", 10)
        .await;
    rollout.publish(20..40, added).await;
    rollout.handled.until(|handled| handled.len() >= 20).await;
    running.stop().await;
    assert_eq!(rollout.store.count("SELECT count(*) FROM malote.parked").await, 0);
    rollout.writing.stop().await;
}
