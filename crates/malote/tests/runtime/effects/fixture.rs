//! A provider whose answers a test decides, and the services around it.

use crate::common::*;
use malote::{
    Class, Event, Failure, IdempotencyKey, Message, Outcome, Runtime, Service, StoreError, Transaction, Transport,
    partition, retry::Policy, with,
};
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeSet,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering::SeqCst},
    },
    time::Duration,
};
use tokio::sync::watch;

/// Answers at once, but for the numbers that are held; refuses those that fail.
#[derive(Clone, Default)]
pub struct Provider {
    pub begun: Log<i64>,
    /// The idempotency key of each call.
    pub keys: Log<(i64, String)>,
    /// The calls that found their number held.
    blocked: Log<i64>,
    held: watch::Sender<BTreeSet<i64>>,
    failing: watch::Sender<BTreeSet<i64>>,
    active: Arc<AtomicUsize>,
    /// How many calls have been under way at once.
    peak: Arc<AtomicUsize>,
}

impl Provider {
    pub fn holding(numbers: impl IntoIterator<Item = i64>) -> Self {
        let this = Self::default();
        this.hold(numbers);
        this
    }
    pub fn hold(&self, numbers: impl IntoIterator<Item = i64>) {
        self.held.send_modify(|held| held.extend(numbers));
    }
    pub fn release(&self, n: i64) {
        self.held.send_modify(|held| held.retain(|m| *m != n));
    }
    pub fn release_all(&self) {
        self.held.send_modify(BTreeSet::clear);
    }
    pub fn fail(&self, numbers: impl IntoIterator<Item = i64>) {
        self.failing.send_modify(|failing| failing.extend(numbers));
    }
    pub fn mend(&self) {
        self.failing.send_modify(BTreeSet::clear);
    }
    pub fn times(&self, n: i64) -> usize {
        self.begun.all().iter().filter(|m| **m == n).count()
    }
    pub fn peak(&self) -> usize {
        self.peak.load(SeqCst)
    }
    /// Waits until a call is held.
    pub async fn until_blocked(&self, n: i64) {
        self.blocked.until(|all| all.contains(&n)).await;
    }
    pub async fn until_begun(&self, n: i64) {
        self.until_begun_times(n, 1).await;
    }
    pub async fn until_begun_times(&self, n: i64, times: usize) {
        self.begun.until(|all| all.iter().filter(|m| **m == n).count() >= times).await;
    }
}

pub async fn call(ping: Ping, key: IdempotencyKey, provider: &Provider) -> Outcome<Ping> {
    provider.peak.fetch_max(provider.active.fetch_add(1, SeqCst) + 1, SeqCst);
    provider.keys.add((ping.n, key.0));
    provider.begun.add(ping.n);
    let is_free = |held: &BTreeSet<i64>| {
        if held.contains(&ping.n) {
            provider.blocked.add(ping.n);
        }
        !held.contains(&ping.n)
    };
    let released = provider.held.subscribe().wait_for(is_free).await.map(drop);
    provider.active.fetch_sub(1, SeqCst);
    released.map_err(|gone| Failure::retry(gone.to_string()))?;
    match provider.failing.borrow().contains(&ping.n) {
        // such as a call meets that uses a database of its own
        true => Err(StoreError { doing: "a call".into(), class: Class::Conflict, source: "it failed".into() }.into()),
        false => Ok(ping),
    }
}

/// Handled, not called.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Tick {
    pub key: String,
    pub n: i64,
}
impl Event for Tick {
    const TYPE: &'static str = "tick.v1";
    /// Beside the pings, so that the two keep order.
    fn topic() -> &'static str {
        Ping::topic()
    }
    fn key(&self) -> String {
        self.key.clone()
    }
}

pub fn tick_of(key: &str, n: i64) -> Message {
    Message::of(&Tick { key: key.into(), n }).unwrap()
}

pub async fn tick<T: Transaction>(tick: Tick, _: &mut T, done: &Log<i64>) -> Outcome {
    done.add(tick.n);
    Ok(())
}

async fn record<T: Transaction>(ping: Ping, tx: &mut T, done: &Log<i64>) -> Outcome<Pong> {
    done.add(ping.n);
    reply(ping, tx).await
}

/// A service that calls the provider for pings, handles ticks of the same topic, and notes both in `done`.
pub fn caller<S: TestStore>(store: &S, log: &Arc<dyn Transport>, provider: &Provider, done: &Log<i64>) -> Service<S> {
    Service::new("caller", store.clone(), log.clone())
        .effect(with(provider.clone(), call), with(done.clone(), record::<S::Tx>))
        .on(with(done.clone(), tick::<S::Tx>))
}

/// A service that asks, and hears what took effect.
pub fn hearing_asker<S: TestStore>(store: &S, log: &Arc<dyn Transport>, heard: &Log<Pong>) -> Service<S> {
    asker(store, log).emits::<Tick>().on(with(heard.clone(), hear::<S::Tx>))
}

pub struct Scene<S> {
    pub asker: S,
    pub caller: S,
    pub log: Arc<dyn Transport>,
    /// The answers that were committed.
    pub heard: Log<Pong>,
    /// The pings and ticks that the caller has handled.
    pub done: Log<i64>,
    marks: std::sync::atomic::AtomicI64,
}

impl<S: TestStore> Fixture for Scene<S> {
    async fn create() -> Option<Self> {
        let (asker, caller) = (S::fresh("asker").await?, S::fresh("caller").await?);
        Some(Self { asker, caller, log: log().await, heard: Log::default(), done: Log::default(), marks: 1_000.into() })
    }
}

impl<S: TestStore> Scene<S> {
    pub fn caller(&self, provider: &Provider) -> Service<S> {
        caller(&self.caller, &self.log, provider, &self.done).retry(quick())
    }

    pub fn asker(&self) -> Service<S> {
        hearing_asker(&self.asker, &self.log, &self.heard)
    }

    pub fn runtime(&self, caller: Service<S>) -> Runtime {
        Runtime::new().with(self.asker()).with(caller)
    }

    pub async fn start(&self, caller: Service<S>) -> Running {
        start(self.runtime(caller)).await
    }

    pub async fn done(&self, n: i64) {
        self.done.until(|all| all.contains(&n)).await;
    }

    /// Asks, and waits until all of it has come to the caller: a mark of another key in the same partition has.
    pub async fn ask(&self, pings: impl IntoIterator<Item = Ping>) {
        let pings: Vec<Ping> = pings.into_iter().collect();
        let messages: Vec<Message> = pings.iter().map(|ping| Message::of(ping).unwrap()).collect();
        self.mark(pings.iter().map(|ping| &*ping.key), messages).await;
    }

    /// Sends messages with a mark behind them in the partition of each key, and waits for the marks.
    pub async fn mark<'k>(&self, keys: impl IntoIterator<Item = &'k str>, messages: impl IntoIterator<Item = Message>) {
        let n = self.marks.fetch_add(1, SeqCst);
        let marks: Vec<Message> = keys.into_iter().map(|key| tick_of(&neighbour(key), n)).collect();
        let expected = marks.len();
        publish(&self.asker, messages.into_iter().chain(marks)).await;
        self.done.until(|all| all.iter().filter(|m| **m == n).count() == expected).await;
    }

    pub async fn heard(&self, n: i64) {
        self.heard.until(|all| all.iter().any(|pong| pong.n == n)).await;
    }
}

/// Tried again soon, given time without end.
pub fn quick() -> Policy {
    Policy::default().attempts(u32::MAX).backoff(Duration::from_millis(20), Duration::from_millis(40)).deadline(HOUR)
}

pub fn partition_of(key: &str) -> u32 {
    partition::of_key(key.as_bytes(), 4)
}

/// Other keys of the same partition.
pub fn neighbours(key: &str) -> impl Iterator<Item = String> + use<> {
    let partition = partition_of(key);
    (0..).map(|n| format!("key{n}")).filter(move |key| partition_of(key) == partition)
}

/// A key of the same partition, for marks.
pub fn neighbour(key: &str) -> String {
    (0..).map(|n| format!("mark{n}")).find(|mark| partition_of(mark) == partition_of(key)).unwrap()
}

/// A key of another partition.
pub fn key_of_other_partition(key: &str) -> String {
    (0..).map(|n| format!("else{n}")).find(|other| partition_of(other) != partition_of(key)).unwrap()
}
