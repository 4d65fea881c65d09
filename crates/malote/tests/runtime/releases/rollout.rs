//! A service in two releases, and its events. The system tests run its one test on Kafka too.

use crate::common::*;
use malote::{Event, Outcome, Service, Transaction, Transport, retry::Policy, sqlite::Sqlite, with};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc, time::Duration};

/// Declares an event that shares its topic with the others.
macro_rules! thing {
    ($name:ident, $kind:literal) => {
        #[derive(Clone, Debug, Serialize, Deserialize)]
        pub struct $name {
            pub key: String,
            pub n: i64,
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

pub type Handled = Log<(String, i64)>;

pub async fn note<E: Event + Into<(String, i64)>, T: Transaction>(thing: E, _: &mut T, handled: &Handled) -> Outcome {
    handled.add(thing.into());
    Ok(())
}

/// A service that runs in two releases, and a producer on its topic.
pub struct Rollout<S> {
    pub store: S,
    log: Arc<dyn Transport>,
    writer: Sqlite,
    pub writing: Running,
    pub handled: Handled,
}

impl<S: TestStore> Fixture for Rollout<S> {
    async fn create() -> Option<Self> {
        Self::on(log_with_partitions(8).await).await
    }
}

impl<S: TestStore> Rollout<S> {
    pub async fn on(log: Arc<dyn Transport>) -> Option<Self> {
        let (store, writer) = (S::fresh("worker").await?, Sqlite::fresh("asker").await?);
        let asker = Service::new("asker", writer.clone(), log.clone());
        let writing = serve(asker.emits::<Known>().emits::<Added>().emits::<Foreign>()).await;
        Some(Self { store, log, writer, writing, handled: Log::default() })
    }

    pub fn older(&self) -> Service<S> {
        let policy = Policy::default().attempts(5).backoff(Duration::from_millis(5), Duration::from_millis(50));
        let service = Service::new("worker", self.store.clone(), self.log.clone()).retry(policy);
        service.on(with(self.handled.clone(), note::<Known, S::Tx>))
    }

    pub fn newer(&self) -> Service<S> {
        self.older().on(with(self.handled.clone(), note::<Added, S::Tx>))
    }

    /// Writes things of several keys, of the known type and of another in turn.
    pub async fn publish(&self, numbers: std::ops::Range<i64>, other: fn(String, i64) -> malote::Message) {
        let message = |n: i64| {
            let key = format!("k{}", n / 2 % 10);
            if n % 2 == 0 { malote::Message::of(&Known { key, n }).unwrap() } else { other(key, n) }
        };
        publish(&self.writer, numbers.map(message)).await;
    }

    pub async fn until_done(&self, count: i64) {
        self.store.until_count("SELECT count(*) FROM malote.inbox WHERE state = 'done'", count).await;
    }

    pub async fn nothing_is_left(self) {
        self.store.until_count("SELECT count(*) FROM malote.parked", 0).await;
        assert_eq!(self.store.count("SELECT count(*) FROM malote.dead").await, 0);
        self.writing.stop().await;
    }
}

pub fn added(key: String, n: i64) -> malote::Message {
    malote::Message::of(&Added { key, n }).unwrap()
}

pub fn foreign(key: String, n: i64) -> malote::Message {
    malote::Message::of(&Foreign { key, n }).unwrap()
}

/// Each of them, in the order of its key. What was undone with another that failed was done again: the last time counts.
pub fn in_order(handled: &[(String, i64)], numbers: impl Iterator<Item = i64>) {
    let (mut last, mut all) = (BTreeMap::new(), Vec::new());
    for (_, (key, n)) in handled.iter().enumerate().filter(|(at, this)| !handled[at + 1..].contains(this)) {
        let before = last.insert(key, *n);
        assert!(before.is_none_or(|before| before < *n), "{key}: {n} came after {before:?}");
        all.push(*n);
    }
    all.sort_unstable();
    assert_eq!(all, numbers.collect::<Vec<_>>());
}

pub async fn what_only_the_new_release_handles_waits_for_it<S: TestStore>(rollout: Rollout<S>) {
    let old = serve(rollout.older()).await;
    let new = serve(rollout.newer()).await;
    rollout.publish(0..200, added).await;
    rollout.until_done(200).await;
    in_order(&rollout.handled.all(), 0..200);
    stop_all([old, new]).await;
    rollout.nothing_is_left().await;
}
