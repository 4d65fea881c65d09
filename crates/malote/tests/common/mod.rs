//! Shared by the runtime's tests: fixtures for each store, events, handlers, and ways to wait.
#![allow(missing_docs, dead_code)]

use malote::{
    Envelope, Health, Message, Outcome, Runtime, Service, ServiceStore, SystemClock, Transaction, Transport,
    sqlite::{Embedded, Sqlite},
};
use malote_core::Sealer;
use malote_testkit::{
    conformance::transport::{self, Features},
    servers, soak,
};
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    fmt::Debug,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};
use tokio::{
    sync::{oneshot, watch},
    task::JoinHandle,
};

/// Longer than anything here takes; a test that waits so long has failed.
pub const LONG: Duration = Duration::from_secs(60);

/// Polls a condition until it holds.
pub async fn eventually(what: &str, is: impl Fn() -> bool) {
    let end = Instant::now() + LONG;
    while !is() {
        assert!(Instant::now() < end, "not in time: {what}");
        tokio::time::sleep(Duration::from_millis(5)).await; // between two looks
    }
}

/// A limit for much work on a loaded machine. It is shorter for mutants, whose tests are expected to time out.
fn patience() -> Duration {
    let planted = std::env::var("MALOTE_PLANTED").is_ok_and(|switch| !switch.is_empty());
    if planted { LONG } else { 4 * LONG }
}

/// Polls a value until it is as expected, and returns it.
pub async fn wait_for<T: Debug, F: Future<Output = T>>(read: impl Fn() -> F, is_expected: impl Fn(&T) -> bool) -> T {
    let end = Instant::now() + patience();
    loop {
        let value = read().await;
        if is_expected(&value) {
            return value;
        }
        assert!(Instant::now() < end, "timed out; the last value was {value:#?}");
        tokio::time::sleep(Duration::from_millis(10)).await; // between two looks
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

impl<T: Clone + Debug> Default for Log<T> {
    fn default() -> Self {
        Self(Arc::default(), watch::Sender::new(0))
    }
}

impl<T: Clone + Debug> Log<T> {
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
        self.within(patience(), what).await
    }
    /// The same, with another time limit.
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

/// A ping as the service `maker` would publish it.
pub fn sealed(ping: &Ping) -> Envelope {
    Sealer::new("maker", Arc::new(SystemClock)).seal(Message::of(ping).unwrap()).unwrap()
}

/// Puts pings into the log in one batch, as another service's relay would.
pub async fn deliver(log: &Arc<dyn Transport>, pings: impl IntoIterator<Item = Ping>) {
    deliver_envelopes(log, pings.into_iter().map(|ping| sealed(&ping))).await;
}

/// The same for any envelopes of one topic.
pub async fn deliver_envelopes(log: &Arc<dyn Transport>, envelopes: impl IntoIterator<Item = Envelope>) {
    let envelopes: Vec<Envelope> = envelopes.into_iter().collect();
    log.ensure(&[envelopes[0].topic.clone()]).await.unwrap();
    log.publisher().await.unwrap().send(envelopes).await.unwrap().await;
}

/// Reads so many pongs from the log; their numbers by key, in the order in which they came.
pub async fn read_pongs(log: &Arc<dyn Transport>, count: usize) -> BTreeMap<String, Vec<i64>> {
    let mut reader = log.subscribe("reader", &["pong.v1".into()]).await.unwrap();
    let mut by_key: BTreeMap<String, Vec<i64>> = BTreeMap::new();
    for delivery in transport::take(reader.as_mut(), count, &Features::default()).await {
        let pong: Pong = serde_json::from_slice(&delivery.record.payload.unwrap()).unwrap();
        by_key.entry(pong.key).or_default().push(pong.n);
    }
    reader.close().await;
    by_key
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

/// A transaction of either store in which a handler can run SQL.
pub trait RawSql: Transaction {
    fn run(&mut self, sql: String) -> impl Future<Output = Result<(), sqlx::Error>> + Send;
}

impl RawSql for malote::sqlite::Tx {
    async fn run(&mut self, sql: String) -> Result<(), sqlx::Error> {
        sqlx::query(sqlx::AssertSqlSafe(sql)).execute(&mut **self).await.map(drop)
    }
}

impl RawSql for malote::postgres::Tx {
    async fn run(&mut self, sql: String) -> Result<(), sqlx::Error> {
        sqlx::query(sqlx::AssertSqlSafe(sql)).execute(&mut **self).await.map(drop)
    }
}

/// A store that a test can create and query.
#[allow(async_fn_in_trait)]
pub trait TestStore: ServiceStore<Tx: RawSql> {
    /// With its URL, for other processes. None where its server cannot be had, which is then counted as skipped.
    async fn shared(name: &str) -> Option<(Self, String)>;
    async fn fresh(name: &str) -> Option<Self> {
        Some(Self::shared(name).await?.0)
    }
    async fn count(&self, query: &str) -> i64;
    async fn execute(&self, query: &str);
    /// Polls a count until it is as expected.
    async fn until_count(&self, query: &str, expected: i64) {
        // the query is part of the value, so that a timeout names it
        wait_for(|| async { (query, self.count(query).await) }, |found| found.1 == expected).await;
    }
}

/// The service `asker`, whose relay sends what `ask` publishes.
pub fn asker<S: TestStore>(store: &S, log: &Arc<dyn Transport>) -> Service<S> {
    Service::new("asker", store.clone(), log.clone()).emits::<Ping>()
}

/// Publishes pings as service `asker`.
pub async fn ask<S: TestStore>(store: &S, pings: impl IntoIterator<Item = Ping>) {
    publish(store, pings.into_iter().map(|ping| Message::of(&ping).unwrap())).await;
}

/// Publishes as service `asker`, in one transaction.
pub async fn publish<S: TestStore>(store: &S, messages: impl IntoIterator<Item = Message>) {
    let outbox = malote::Outbox::new("asker", store.clone());
    let mut tx = outbox.begin().await.unwrap();
    let sealed = messages.into_iter().map(|message| tx.sealer().seal(message).unwrap()).collect();
    tx.append(sealed).await.unwrap();
    tx.commit().await.unwrap();
}

impl TestStore for Sqlite {
    async fn shared(name: &str) -> Option<(Self, String)> {
        let path = temp_path(&format!("{name}.db"));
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

/// A folder of this test's own; `scripts/test` removes it after the run.
pub fn folder() -> std::path::PathBuf {
    tempfile::Builder::new().prefix("malote-").tempdir().unwrap().keep()
}

/// The path of a file in a new folder.
pub fn temp_path(name: &str) -> String {
    folder().join(name).to_str().unwrap().to_owned()
}

pub async fn log() -> Arc<dyn Transport> {
    Arc::new(Embedded::open(temp_path("log.db")).await.unwrap())
}

pub async fn log_with_partitions(count: u32) -> Arc<dyn Transport> {
    Arc::new(Embedded::builder().partitions(count).open(temp_path("log.db")).await.unwrap())
}

/// A log that several processes share. Its short lease soon reassigns the partitions of one that dies.
pub async fn log_at(path: &str) -> Arc<dyn Transport> {
    Arc::new(Embedded::builder().lease(Duration::from_millis(500)).open(path).await.unwrap())
}

/// A runtime that runs until it is stopped.
pub struct Running {
    pub health: Health,
    stop: oneshot::Sender<()>,
    task: JoinHandle<()>,
}

/// Starts a runtime and waits until it is ready.
pub async fn start(runtime: Runtime) -> Running {
    let running = Running::spawn(runtime);
    let ready = tokio::time::timeout(LONG, running.health.ready()).await;
    ready.unwrap_or_else(|_| panic!("not ready: {:?}", running.health.parts()));
    running
}

/// The same for a runtime of one service.
pub fn serve<S: TestStore>(service: Service<S>) -> impl Future<Output = Running> + use<S> {
    start(Runtime::new().with(service))
}

impl Running {
    /// Does not wait until it is ready.
    pub fn spawn(runtime: Runtime) -> Self {
        let health = runtime.health();
        Self { health, ..Self::task(|stopped| async move { runtime.run_until(stopped).await.unwrap() }) }
    }

    /// Anything else that runs until it is stopped, such as a relay by itself.
    pub fn task<F: Future<Output = ()> + Send + 'static>(run: impl FnOnce(oneshot::Receiver<()>) -> F) -> Self {
        let (stop, stopped) = oneshot::channel();
        Self { health: Health::default(), stop, task: tokio::spawn(run(stopped)) }
    }

    /// Waits until a part of the runtime fails with a reason that contains `text`.
    pub async fn until_failing(&self, part: &str, text: &str) {
        let state = || async { self.health.parts().remove(part) };
        wait_for(state, |state| matches!(state, Some(malote::State::Failing(why)) if why.contains(text))).await;
    }

    pub async fn stop(self) {
        drop(self.stop);
        self.task.await.unwrap();
    }

    /// Ends it as a crash would: nothing is finished or handed back.
    pub fn kill(self) {
        self.task.abort();
        std::mem::forget(self.stop); // dropping it would begin an orderly stop
    }
}

pub async fn stop_all(all: impl IntoIterator<Item = Running>) {
    for running in all {
        running.stop().await;
    }
}

/// Fails a test that hangs.
pub async fn in_time(test: impl Future<Output = ()>) {
    let limit = 2 * patience() + soak::duration(Duration::ZERO);
    tokio::time::timeout(limit, test).await.expect("the test hangs");
}

/// What a test can take as an argument, such as an empty store.
#[allow(async_fn_in_trait)]
pub trait Fixture: Sized {
    /// `None` where a server is missing, which skips the test.
    async fn create() -> Option<Self>;
}

impl<S: TestStore> Fixture for S {
    async fn create() -> Option<Self> {
        S::fresh("store").await
    }
}

/// An async function of up to two fixtures.
#[allow(async_fn_in_trait)]
pub trait Test<Fixtures> {
    async fn run(self);
}

impl<T: FnOnce() -> F, F: Future<Output = ()>> Test<()> for T {
    async fn run(self) {
        Box::pin(self()).await;
    }
}

impl<T: FnOnce(A) -> F, F: Future<Output = ()>, A: Fixture> Test<(A,)> for T {
    async fn run(self) {
        let Some(a) = A::create().await else { return };
        Box::pin(self(a)).await;
    }
}

impl<T: FnOnce(A, B) -> F, F: Future<Output = ()>, A: Fixture, B: Fixture> Test<(A, B)> for T {
    async fn run(self) {
        let (Some(a), Some(b)) = (A::create().await, B::create().await) else { return };
        Box::pin(self(a, b)).await;
    }
}

/// Runs each [`Test`] on every store.
#[macro_export]
macro_rules! on_each_store {
    ($($test:ident),+ $(,)?) => {
        $crate::tests_in!(sqlite: $($test = super::$test::<malote::sqlite::Sqlite>),+);
        $crate::tests_in!(postgres: $($test = super::$test::<malote::postgres::Postgres>),+);
    };
}

/// Runs each [`Test`] of what only PostgreSQL can show.
#[macro_export]
macro_rules! on_postgres {
    ($($test:ident),+ $(,)?) => { $crate::tests_in!(postgres: $($test = super::$test),+); };
}

#[macro_export]
macro_rules! tests_in {
    ($module:ident: $($name:ident = $test:expr),+) => {
        mod $module {
            $(#[tokio::test(flavor = "multi_thread")] async fn $name() {
                $crate::common::in_time($crate::common::Test::run($test)).await
            })+
        }
    };
}
