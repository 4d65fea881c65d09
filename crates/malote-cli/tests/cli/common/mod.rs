//! What the command's tests share: the command itself, and a service on each store for it to look at.
#![allow(dead_code)]

mod cli;
pub mod saga;

pub use cli::*;

use malote::{
    Failure, Message, Outbox, Outcome, Runtime, Service, ServiceStore, Transaction, Transport,
    postgres::Postgres,
    retry::Policy,
    sqlite::{Embedded, Sqlite},
    with,
};
use malote_testkit::faults::{Faulty, Gate};
use serde::{Deserialize, Serialize};
use std::{
    path::{Path, PathBuf},
    sync::{Arc, LazyLock, Mutex},
    time::Duration,
};
use tokio::{
    sync::{Notify, oneshot},
    task::JoinHandle,
};

/// Longer than anything here takes; a test that waits so long has failed.
pub const LONG: Duration = Duration::from_secs(60);

/// The repository's root.
pub fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Moved {
    pub key: String,
    pub n: i64,
}

malote::event!(Moved = "moved.v1"; key = |event| event.key);

pub fn moved(key: &str, n: i64) -> Moved {
    Moved { key: key.into(), n }
}

/// Fails when it is told to, and remembers what it handled.
#[derive(Clone, Default)]
pub struct Books {
    written: Arc<Mutex<Written>>,
    more: Arc<Notify>,
}

/// Which ones fail, and how.
type Fault = (fn(&Moved) -> bool, fn() -> Failure);

#[derive(Default)]
struct Written {
    handled: Vec<Moved>,
    fault: Option<Fault>,
}

impl Books {
    /// From now on, these fail.
    pub fn fail(&self, which: fn(&Moved) -> bool, how: fn() -> Failure) {
        self.written.lock().expect("whole").fault = Some((which, how));
    }
    pub fn mend(&self) {
        self.written.lock().expect("whole").fault = None;
    }
    pub fn handled(&self) -> Vec<Moved> {
        self.written.lock().expect("whole").handled.clone()
    }
    /// Waits until exactly these were handled.
    pub async fn until(&self, what: &[Moved]) {
        while self.handled() != what {
            let more = tokio::time::timeout(LONG, self.more.notified()).await;
            assert!(more.is_ok(), "{:?}", self.handled());
        }
    }
}

async fn book<T: Transaction>(moved: Moved, _: &mut T, books: &Books) -> Outcome {
    let mut written = books.written.lock().expect("whole");
    match written.fault {
        Some((which, how)) if which(&moved) => Err(how()),
        _ => {
            written.handled.push(moved);
            books.more.notify_one();
            Ok(())
        }
    }
}

/// A service `ledger` that consumes what it publishes itself. It runs once it is started.
pub struct Ledger<S> {
    pub store: S,
    pub log: Arc<dyn Transport>,
    pub books: Books,
}

impl<S: TestStore> Fixture for Ledger<S> {
    type Store = S;

    async fn new(store: S, folder: &Path) -> Self {
        store.create_tables().await;
        Self { store, log: log(folder).await, books: Books::default() }
    }
}

impl<S: ServiceStore> Ledger<S> {
    pub fn service(&self, retry: Policy) -> Service<S> {
        let handler = with(self.books.clone(), book::<S::Tx>);
        Service::new("ledger", self.store.clone(), self.log.clone()).emits::<Moved>().on(handler).retry(retry)
    }

    pub async fn start(&self, retry: Policy) -> Running {
        start(Runtime::new().with(self.service(retry))).await
    }

    pub async fn publish(&self, moves: &[Moved]) {
        publish(&self.store, "ledger", moves).await;
    }
}

/// So many attempts, each after the first only when somebody asks for it.
pub fn attempts(attempts: u32) -> Policy {
    Policy::default().attempts(attempts).backoff(Duration::from_secs(3600), Duration::from_secs(3600))
}

pub fn bank_is_away() -> Failure {
    Failure::retry("the bank is away")
}

pub async fn publish<S: ServiceStore>(store: &S, source: &str, moves: &[Moved]) {
    let mut tx = Outbox::new(source, store.clone()).begin().await.expect("begun");
    let sealed = moves.iter().map(|moved| tx.sealer().seal(Message::of(moved).expect("fit")).expect("sealed"));
    let sealed = sealed.collect();
    tx.append(sealed).await.expect("written");
    tx.commit().await.expect("committed");
}

/// Notified whenever a service of these tests acknowledges a message.
pub static ACKNOWLEDGED: LazyLock<Gate> = LazyLock::new(Gate::default);

pub async fn log(folder: &Path) -> Arc<dyn Transport> {
    let log = Embedded::open(folder.join("log.db")).await.expect("opened");
    let mut log = Faulty::none(Arc::new(log));
    log.gate = ACKNOWLEDGED.clone();
    Arc::new(log)
}

/// A runtime at work, until it is stopped.
pub struct Running(oneshot::Sender<()>, JoinHandle<()>);

pub async fn start(runtime: Runtime) -> Running {
    let (stop, stopped) = oneshot::channel::<()>();
    let health = runtime.health();
    let task = tokio::spawn(async move { runtime.run_until(stopped).await.expect("well defined") });
    tokio::time::timeout(LONG, health.ready()).await.unwrap_or_else(|_| panic!("not ready: {:?}", health.parts()));
    Running(stop, task)
}

impl Running {
    pub async fn stop(self) {
        drop(self.0);
        self.1.await.expect("stopped");
    }
}

/// A store that a test can make.
pub trait TestStore: ServiceStore {
    /// One without tables, and its URL; none if its server is missing, which counts as skipped.
    async fn empty(folder: &Path) -> Option<(Self, String)>;
    async fn create_tables(&self);
}

impl TestStore for Sqlite {
    async fn empty(folder: &Path) -> Option<(Self, String)> {
        let url = folder.join("ledger.db").to_str().expect("text").to_owned();
        Some((Sqlite::open(&url).await.expect("opened"), url))
    }

    async fn create_tables(&self) {
        self.migrate().await.expect("migrated");
    }
}

impl TestStore for Postgres {
    async fn empty(_: &Path) -> Option<(Self, String)> {
        let url = malote_testkit::servers::fresh_database("ledger")?;
        Some((Postgres::connect(&url).await.expect("connected"), url))
    }

    async fn create_tables(&self) {
        self.migrate().await.expect("migrated");
    }
}

/// What a test starts from, built on an empty store.
pub trait Fixture {
    type Store: TestStore;
    async fn new(store: Self::Store, folder: &Path) -> Self;
}

/// The empty store itself.
impl<S: TestStore> Fixture for S {
    type Store = S;

    async fn new(store: S, _: &Path) -> Self {
        store
    }
}

/// A fixture, and the command with its store in `MALOTE_STORE`.
pub async fn set_up<F: Fixture>() -> Option<(Cli, F)> {
    let cli = Cli::new(&[]);
    let (store, url) = F::Store::empty(cli.folder()).await?;
    Some((cli.env("MALOTE_STORE", url), F::new(store, cli.folder()).await))
}

/// A ledger in the file `ledger.db`.
pub async fn on_sqlite() -> (Cli, Ledger<Sqlite>) {
    set_up().await.expect("SQLite needs no server")
}

/// A SQLite file with malote's tables.
pub async fn sqlite(file: PathBuf) -> Sqlite {
    let store = Sqlite::open(file.to_str().expect("text")).await.expect("opened");
    store.migrate().await.expect("migrated");
    store
}

/// Sets a test up and runs it; one that stands still fails.
pub async fn run_test<F: Fixture, T: Future<Output = ()>>(test: impl FnOnce(Cli, F) -> T) {
    let Some((cli, fixture)) = set_up().await else { return };
    tokio::time::timeout(3 * LONG, test(cli, fixture)).await.expect("the test stands still");
}

/// Runs each test on every store, with the fixture that it takes.
#[macro_export]
macro_rules! on_each_store {
    ($($test:ident),+ $(,)?) => {
        mod sqlite {
            $(#[tokio::test(flavor = "multi_thread")] async fn $test() {
                $crate::common::run_test(super::$test::<malote::sqlite::Sqlite>).await
            })+
        }
        mod postgres {
            $(#[tokio::test(flavor = "multi_thread")] async fn $test() {
                $crate::common::run_test(super::$test::<malote::postgres::Postgres>).await
            })+
        }
    };
}
