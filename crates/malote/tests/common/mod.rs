//! What the runtime's tests share: a fresh service on each store, events, and a record of what happened.
#![allow(missing_docs, dead_code)]

use malote::{
    Envelope, Event, Message, Outcome, Runtime, ServiceStore, SystemClock, Transaction, Transport,
    sqlite::{Embedded, Sqlite},
};
use malote_core::Sealer;
use malote_testkit::servers;
use serde::{Deserialize, Serialize};
use std::{
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};
use tokio::{
    sync::{oneshot, watch},
    task::JoinHandle,
};

/// Longer than anything here takes; a test that waits so long has failed.
pub const LONG: Duration = Duration::from_secs(60);

/// Waits until something is so that gives no sign of it.
pub async fn eventually(what: &str, is: impl Fn() -> bool) {
    let end = Instant::now() + LONG;
    while !is() {
        assert!(Instant::now() < end, "not in time: {what}");
        tokio::time::sleep(Duration::from_millis(5)).await; // between two looks
    }
}

#[derive(Clone, Debug, Serialize, Deserialize, PartialEq)]
pub struct Ping {
    pub key: String,
    pub n: i64,
}
malote::event!(Ping = "ping.v1"; key = |event| event.key);

#[derive(Clone, Debug, Serialize, Deserialize, PartialEq)]
pub struct Pong {
    pub key: String,
    pub n: i64,
}
malote::event!(Pong = "pong.v1"; key = |event| event.key);

pub fn ping(key: &str, n: i64) -> Ping {
    Ping { key: key.into(), n }
}

/// What happened, in order, with a way to wait for it.
#[derive(Clone)]
pub struct Log<T>(Arc<Mutex<Vec<T>>>, watch::Sender<usize>);

impl<T: Clone + std::fmt::Debug> Default for Log<T> {
    fn default() -> Self {
        Self(Arc::default(), watch::Sender::new(0))
    }
}

impl<T: Clone + std::fmt::Debug> Log<T> {
    pub fn add(&self, what: T) {
        let mut log = self.0.lock().unwrap();
        log.push(what);
        self.1.send_replace(log.len());
    }
    pub fn all(&self) -> Vec<T> {
        self.0.lock().unwrap().clone()
    }
    /// Waits until something is true of all that happened.
    pub async fn until(&self, what: impl Fn(&[T]) -> bool) -> Vec<T> {
        self.within(LONG, what).await
    }
    /// The same, for what takes its time.
    pub async fn within(&self, time: Duration, what: impl Fn(&[T]) -> bool) -> Vec<T> {
        let mut changes = self.1.subscribe();
        let waited = tokio::time::timeout(time, async {
            while !what(&self.0.lock().unwrap()) {
                changes.changed().await.unwrap();
            }
        });
        let (came, all) = (waited.await.is_ok(), self.all());
        assert!(came, "did not come to it: {} in all, the last {:?}", all.len(), &all[all.len().saturating_sub(50)..]);
        all
    }
}

/// As a service `maker` says it.
pub fn sealed(ping: &Ping) -> Envelope {
    Sealer::new("maker", Arc::new(SystemClock)).seal(Message::of(ping).unwrap()).unwrap()
}

/// Has these lie in the log, in one batch, as a relay elsewhere does.
pub async fn deliver(log: &Arc<dyn Transport>, pings: impl IntoIterator<Item = Ping>) {
    log.ensure(&[Ping::TYPE.to_owned()]).await.unwrap();
    let sealed = pings.into_iter().map(|ping| sealed(&ping)).collect();
    log.publisher().await.unwrap().send(sealed).await.unwrap().await;
}

/// Notes what is handled.
pub async fn note<T: Transaction>(ping: Ping, _: &mut T, log: &Log<Ping>) -> Outcome {
    log.add(ping);
    Ok(())
}

/// Notes what is handled and answers it.
pub async fn answer<T: Transaction>(ping: Ping, _: &mut T, log: &Log<Ping>) -> Outcome<Pong> {
    log.add(ping.clone());
    Ok(Pong { key: ping.key, n: ping.n })
}

/// Answers and notes nothing: only what is committed is heard.
pub async fn reply<T: Transaction>(ping: Ping, _: &mut T) -> Outcome<Pong> {
    Ok(Pong { key: ping.key, n: ping.n })
}

pub fn numbers(pongs: &[Pong]) -> Vec<i64> {
    pongs.iter().map(|pong| pong.n).collect()
}

pub async fn hear<T: Transaction>(pong: Pong, _: &mut T, log: &Log<Pong>) -> Outcome {
    log.add(pong);
    Ok(())
}

/// A store that a test can make and look into.
#[allow(async_fn_in_trait)]
pub trait TestStore: ServiceStore {
    /// With its URL, for other processes. None where its server cannot be had, which is then counted as skipped.
    async fn shared(name: &str) -> Option<(Self, String)>;
    async fn fresh(name: &str) -> Option<Self> {
        Some(Self::shared(name).await?.0)
    }
    async fn count(&self, query: &str) -> i64;
    async fn execute(&self, query: &str);
    /// Waits until a count is what is expected; the store gives no sign of it.
    async fn until_count(&self, query: &str, expected: i64) {
        let end = Instant::now() + LONG;
        loop {
            let found = self.count(query).await;
            if found == expected {
                return;
            }
            assert!(Instant::now() < end, "{query}: {found}, not {expected}");
            tokio::time::sleep(Duration::from_millis(10)).await; // between two looks
        }
    }
}

/// Publishes pings as service `asker`.
pub async fn ask<S: TestStore>(store: &S, pings: impl IntoIterator<Item = Ping>) {
    say(store, pings.into_iter().map(|ping| malote::Message::of(&ping).unwrap())).await;
}

/// Publishes as service `asker`, in one transaction.
pub async fn say<S: TestStore>(store: &S, messages: impl IntoIterator<Item = malote::Message>) {
    let outbox = malote::Outbox::new("asker", store.clone());
    let mut tx = outbox.begin().await.unwrap();
    let sealed = messages.into_iter().map(|message| tx.sealer().seal(message).unwrap()).collect();
    tx.append(sealed).await.unwrap();
    tx.commit().await.unwrap();
}

impl TestStore for Sqlite {
    async fn shared(name: &str) -> Option<(Self, String)> {
        let path = folder().join(format!("{name}.db")).to_str().unwrap().to_owned();
        let store = Sqlite::open(&path).await.unwrap();
        store.migrate().await.unwrap();
        Some((store, path))
    }
    async fn count(&self, query: &str) -> i64 {
        sqlx::query_scalar(sqlx::AssertSqlSafe(query.replace("malote.", "malote_")))
            .fetch_one(self.pool())
            .await
            .unwrap()
    }
    async fn execute(&self, query: &str) {
        let outbox = malote::Outbox::new("test", self.clone());
        let mut tx = outbox.begin().await.unwrap();
        sqlx::query(sqlx::AssertSqlSafe(query.replace("malote.", "malote_"))).execute(&mut *tx).await.unwrap();
        tx.commit().await.unwrap();
    }
}

impl TestStore for malote::postgres::Postgres {
    async fn shared(name: &str) -> Option<(Self, String)> {
        let url = servers::fresh_database(name)?;
        let store = malote::postgres::Postgres::connect(&url).await.unwrap();
        store.migrate().await.unwrap();
        Some((store, url))
    }
    async fn count(&self, query: &str) -> i64 {
        sqlx::query_scalar(sqlx::AssertSqlSafe(query.to_owned())).fetch_one(self.pool()).await.unwrap()
    }
    async fn execute(&self, query: &str) {
        sqlx::query(sqlx::AssertSqlSafe(query.to_owned())).execute(self.pool()).await.unwrap();
    }
}

/// A folder of this test's own; the system's temporary folder is cleared by the system.
pub fn folder() -> std::path::PathBuf {
    tempfile::Builder::new().prefix("malote-").tempdir().unwrap().keep()
}

pub async fn log() -> Arc<dyn Transport> {
    Arc::new(Embedded::open(folder().join("log.db").to_str().unwrap()).await.unwrap())
}

/// A log that several processes share. What one of them had is soon another's when it dies.
pub async fn log_at(path: &str) -> Arc<dyn Transport> {
    Arc::new(Embedded::builder().lease(Duration::from_millis(500)).open(path).await.unwrap())
}

/// A runtime at work, until it is stopped.
pub struct Running(oneshot::Sender<()>, JoinHandle<()>);

pub async fn start(runtime: Runtime) -> Running {
    let health = runtime.health();
    let running = Running::spawn(runtime);
    tokio::time::timeout(LONG, health.ready()).await.unwrap_or_else(|_| panic!("not ready: {:?}", health.parts()));
    running
}

impl Running {
    /// Does not wait until it is ready.
    pub fn spawn(runtime: Runtime) -> Self {
        Self::of(|stopped| async move { runtime.run_until(stopped).await.unwrap() })
    }

    /// Anything else that runs until it is stopped, such as a relay by itself.
    pub fn of<F: Future<Output = ()> + Send + 'static>(run: impl FnOnce(oneshot::Receiver<()>) -> F) -> Self {
        let (stop, stopped) = oneshot::channel();
        Self(stop, tokio::spawn(run(stopped)))
    }

    pub async fn stop(self) {
        drop(self.0);
        self.1.await.unwrap();
    }
}

/// A test that stands still fails.
pub async fn in_time(test: impl Future<Output = ()>) {
    tokio::time::timeout(2 * LONG, test).await.expect("the test stands still");
}

/// Runs each test on every store.
#[macro_export]
macro_rules! on_each_store {
    ($($test:ident),+ $(,)?) => {
        mod sqlite {
            $(#[tokio::test(flavor = "multi_thread")] async fn $test() {
                $crate::common::in_time(super::$test::<malote::sqlite::Sqlite>()).await
            })+
        }
        mod postgres {
            $(#[tokio::test(flavor = "multi_thread")] async fn $test() {
                $crate::common::in_time(super::$test::<malote::postgres::Postgres>()).await
            })+
        }
    };
}
