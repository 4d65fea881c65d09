//! Shared by the runtime's tests: fixtures for each store, events, handlers, and ways to wait.
#![allow(missing_docs, dead_code)]

#[macro_use]
mod fixtures;
mod stores;

#[allow(unused_imports)]
pub use fixtures::*;
pub use stores::*;

use malote::{
    Envelope, Health, Message, Outcome, Runtime, Service, ServiceStore, SystemClock, Timing, Transaction, Transport,
    sqlite::{Embedded, Sqlite},
};
use malote_core::Sealer;
use malote_testkit::{
    conformance::transport::{self, Features},
    servers,
};
use serde::{Deserialize, Serialize};
use sqlx::Connection as _;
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

pub use malote_testkit::wait::{STALL_LIMIT, wait_until};

/// For a lease or a timeout that must not run out by itself.
pub const HOUR: Duration = Duration::from_secs(3600);

/// Awaits one event, such as a message on a channel. Fails after [`STALL_LIMIT`].
pub async fn signal<T>(what: &str, event: impl Future<Output = T>) -> T {
    let result = tokio::time::timeout(STALL_LIMIT, event).await;
    result.unwrap_or_else(|_| panic!("timed out after {STALL_LIMIT:?} while waiting until {what}"))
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
    /// Waits until `is_done` accepts the entries. Fails if none is added for [`STALL_LIMIT`].
    pub async fn until(&self, is_done: impl Fn(&[T]) -> bool) -> Vec<T> {
        let mut changes = self.1.subscribe();
        while !is_done(&self.0.lock().unwrap()) {
            if tokio::time::timeout(STALL_LIMIT, changes.changed()).await.is_err() {
                let all = self.all();
                let last = &all[all.len().saturating_sub(50)..];
                panic!("no progress for {STALL_LIMIT:?}: {} entries, the last are {last:?}", all.len());
            }
        }
        self.all()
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

/// A folder of this test's own; `scripts/test` removes it after the run.
pub fn folder() -> std::path::PathBuf {
    tempfile::Builder::new().prefix("malote-").tempdir().unwrap().keep()
}

/// The path of a file in a new folder.
pub fn temp_path(name: &str) -> String {
    folder().join(name).to_str().unwrap().to_owned()
}

pub async fn log() -> Arc<dyn Transport> {
    log_with_partitions(4).await
}

/// The embedded log or, with `MALOTE_TEST_TRANSPORT=postgres`, the PostgreSQL log.
pub async fn log_with_partitions(count: u32) -> Arc<dyn Transport> {
    if std::env::var("MALOTE_TEST_TRANSPORT").is_ok_and(|name| name == "postgres") {
        let url = servers::fresh_database("log").expect("MALOTE_TEST_TRANSPORT needs PostgreSQL");
        return Arc::new(postgres_log(&url, count).await);
    }
    Arc::new(Embedded::builder().partitions(count).lease(HOUR).handover(HOUR).open(temp_path("log.db")).await.unwrap())
}

pub async fn postgres_log(url: &str, partitions: u32) -> malote::postgres::Log {
    let log = Box::pin(malote::postgres::Log::builder(url).partitions(partitions).lease(HOUR).handover(HOUR).connect())
        .await
        .unwrap();
    Box::pin(log.migrate()).await.unwrap();
    log
}

/// A log that several processes share. Its clock stands still, so a member expires only after [`advance_log_clock`].
pub async fn log_at(path: &str) -> Arc<dyn Transport> {
    // the lease only sets the interval of heartbeats, with which members notice that another has expired
    let log = Embedded::builder().lease(Duration::from_millis(300)).handover(HOUR).open(path).await.unwrap();
    advance_log_clock(path, Duration::ZERO).await;
    Arc::new(log)
}

/// A connection to the file of an embedded log.
pub async fn connect_to_log(path: &str) -> sqlx::SqliteConnection {
    let options = sqlx::sqlite::SqliteConnectOptions::new().filename(path).busy_timeout(STALL_LIMIT);
    sqlx::SqliteConnection::connect_with(&options).await.unwrap()
}

/// Moves the clock of the log at `path` forward, and stops it there. Live members may expire too; they join again.
pub async fn advance_log_clock(path: &str, by: Duration) {
    let mut connection = connect_to_log(path).await;
    let mut tx = connection.begin_with("BEGIN IMMEDIATE").await.unwrap();
    let now: i64 = sqlx::query_scalar("SELECT now FROM log_clock").fetch_one(&mut *tx).await.unwrap();
    let set = format!("DROP VIEW log_clock; CREATE VIEW log_clock AS SELECT {now} + {} AS now", by.as_millis());
    sqlx::query(sqlx::AssertSqlSafe(set)).execute(&mut *tx).await.unwrap();
    tx.commit().await.unwrap();
    connection.close().await.unwrap();
}

/// A clock for the duration of transactions that only the test moves. A handler moves it to be slow.
#[derive(Clone)]
pub struct TxClock(Arc<Mutex<Instant>>);

impl Default for TxClock {
    fn default() -> Self {
        Self(Arc::new(Mutex::new(Instant::now())))
    }
}

impl TxClock {
    pub fn advance(&self, by: Duration) {
        *self.0.lock().unwrap() += by;
    }

    /// [`Timing::QUICK`] with this clock.
    pub fn timing(&self) -> Timing {
        let now = self.0.clone();
        Timing { tx_clock: Box::leak(Box::new(move || *now.lock().unwrap())), ..Timing::QUICK }
    }
}

/// For a runtime that is stopped while a handler or an effect blocks: the shutdown cancels it at once.
pub const CANCEL_AT_STOP: Timing = Timing { handler_grace: Duration::ZERO, ..Timing::QUICK };

/// A runtime that runs until it is stopped.
pub struct Running {
    pub health: Health,
    stop: oneshot::Sender<()>,
    task: JoinHandle<()>,
}

/// Starts a runtime with [`Timing::QUICK`] and waits until it is ready.
pub async fn start(runtime: Runtime) -> Running {
    start_with(Timing::QUICK, runtime).await
}

/// The same with another timing.
pub async fn start_with(timing: Timing, runtime: Runtime) -> Running {
    let running = Running::spawn_with(timing, runtime);
    running.until_ready().await;
    running
}

/// The same for a runtime of one service.
pub fn serve<S: TestStore>(service: Service<S>) -> impl Future<Output = Running> + use<S> {
    start(Runtime::new().with(service))
}

/// The same with another timing.
pub fn serve_with<S: TestStore>(timing: Timing, service: Service<S>) -> impl Future<Output = Running> + use<S> {
    start_with(timing, Runtime::new().with(service))
}

impl Running {
    /// Starts a runtime with [`Timing::QUICK`]. Does not wait until it is ready.
    pub fn spawn(runtime: Runtime) -> Self {
        Self::spawn_with(Timing::QUICK, runtime)
    }

    /// The same with another timing.
    pub fn spawn_with(timing: Timing, runtime: Runtime) -> Self {
        let runtime = runtime.timing(timing);
        let health = runtime.health();
        Self { health, ..Self::task(|stopped| async move { runtime.run_until(stopped).await.unwrap() }) }
    }

    /// Anything else that runs until it is stopped, such as a relay by itself.
    pub fn task<F: Future<Output = ()> + Send + 'static>(run: impl FnOnce(oneshot::Receiver<()>) -> F) -> Self {
        let (stop, stopped) = oneshot::channel();
        Self { health: Health::default(), stop, task: tokio::spawn(run(stopped)) }
    }

    pub async fn until_ready(&self) {
        let state = async || (self.health.is_ready(), self.health.parts());
        wait_until("the runtime is ready", state, |(is_ready, _)| *is_ready).await;
    }

    /// Waits until a part of the runtime fails with a reason that contains `text`.
    pub async fn until_failing(&self, part: &str, text: &str) {
        let (what, state) = (format!("{part} fails with {text:?}"), async || self.health.parts().remove(part));
        wait_until(&what, state, |state| matches!(state, Some(malote::State::Failing(why)) if why.contains(text)))
            .await;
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

/// The body of a child process: runs the service until the parent kills the process. Returns if the parent has died.
pub async fn serve_until_killed<S: TestStore>(service: Service<S>) {
    let (parent, running) = (std::os::unix::process::parent_id(), Running::spawn(Runtime::new().with(service)));
    let mut poll = tokio::time::interval(Duration::from_secs(1));
    while std::os::unix::process::parent_id() == parent {
        poll.tick().await;
    }
    running.kill();
}

/// Lines that a child process writes and its parent polls.
#[derive(Clone)]
pub struct Notes(pub String);

impl Notes {
    pub fn new() -> Self {
        Self(temp_path("notes"))
    }

    pub fn add(&self, line: impl std::fmt::Display) {
        let mut file = std::fs::OpenOptions::new().create(true).append(true).open(&self.0).unwrap();
        std::io::Write::write_all(&mut file, format!("{line}\n").as_bytes()).unwrap();
    }

    pub fn all(&self) -> Vec<String> {
        let text = std::fs::read_to_string(&self.0).unwrap_or_default();
        text.split_inclusive('\n').filter_map(|line| line.strip_suffix('\n')).map(str::to_owned).collect()
    }

    /// Waits for the first line.
    pub async fn first(&self, what: &str) -> String {
        wait_until(what, async || self.all(), |lines| !lines.is_empty()).await.remove(0)
    }
}

pub async fn stop_all(all: impl IntoIterator<Item = Running>) {
    for running in all {
        running.stop().await;
    }
}
