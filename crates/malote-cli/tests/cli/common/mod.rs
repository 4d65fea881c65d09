//! What the command's tests share: the command itself, and a service on each store for it to look at.
#![allow(dead_code)]

pub mod api;
mod cli;
pub mod relay;
pub mod saga;

pub use cli::*;

use malote::{
    Clock as _, Failure, Message, Outbox, Outcome, Runtime, Service, ServiceStore, SystemClock, Timing, Transaction,
    Transport,
    postgres::Postgres,
    retry::Policy,
    sqlite::{Embedded, Sqlite},
    with,
};
use malote_core::BoxFuture;
use malote_testkit::wait::{STALL_LIMIT, wait_until};
use serde::{Deserialize, Serialize};
use sqlx::{AssertSqlSafe, Executor as _};
use std::{
    net::{TcpListener, TcpStream},
    path::{Path, PathBuf},
    sync::{Arc, Mutex},
    time::Duration,
};
use tokio::{sync::oneshot, task::JoinHandle};

/// For leases, deadlines and backoffs that must not end during a test.
pub const HOUR: Duration = Duration::from_secs(3600);

/// The repository's root.
pub fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// A loopback port that refuses connections, and that nobody else gets while this lives.
pub struct ClosedPort([TcpStream; 2]);

impl ClosedPort {
    pub fn new() -> Self {
        // an accepted connection keeps the port after its listener is gone
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let client = TcpStream::connect(listener.local_addr().expect("bound")).expect("connected");
        Self([listener.accept().expect("accepted").0, client])
    }

    /// Replaces `ADDRESS` and `PORT` in a text.
    pub fn fill(&self, text: &str) -> String {
        let address = self.0[0].local_addr().expect("bound");
        text.replace("ADDRESS", &address.to_string()).replace("PORT", &address.port().to_string())
    }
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

/// Makes the ledger's handler fail.
#[derive(Clone, Default)]
pub struct Books(Arc<Mutex<Option<Fault>>>);

/// Which ones fail, and how.
type Fault = (fn(&Moved) -> bool, fn() -> Failure);

impl Books {
    /// From now on, these fail.
    pub fn fail(&self, which: fn(&Moved) -> bool, how: fn() -> Failure) {
        *self.0.lock().expect("whole") = Some((which, how));
    }
    pub fn mend(&self) {
        *self.0.lock().expect("whole") = None;
    }
}

/// Writes in the handler's transaction, so that an attempt that is rolled back does not count.
async fn book<S: TestStore>(moved: Moved, tx: &mut S::Tx, books: &Books) -> Outcome {
    let fault = *books.0.lock().expect("whole");
    if let Some((_, how)) = fault.filter(|(which, _)| which(&moved)) {
        return Err(how());
    }
    let Moved { key, n } = moved;
    let insert = format!("INSERT INTO booked SELECT '{key}', {n}, count(*) FROM booked WHERE key = '{key}'");
    Ok(S::run_in(tx, insert).await?)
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
        store.run("CREATE TABLE booked (key text, n bigint, position bigint)").await;
        Self { store, log: log(folder).await, books: Books::default() }
    }
}

impl<S: TestStore> Ledger<S> {
    pub fn service(&self, retry: Policy) -> Service<S> {
        let handler = with(self.books.clone(), book::<S>);
        Service::new("ledger", self.store.clone(), self.log.clone()).emits::<Moved>().on(handler).retry(retry)
    }

    pub async fn start(&self, retry: Policy) -> Running {
        start(Runtime::new().with(self.service(retry))).await
    }

    pub async fn publish(&self, moves: &[Moved]) {
        publish(&self.store, "ledger", moves).await;
    }

    /// What was handled, by key and then in the order of handling: different keys have no order.
    pub async fn handled(&self) -> Vec<Moved> {
        let rows = self.store.pairs("SELECT key, n FROM booked ORDER BY key, position").await;
        rows.into_iter().map(|(key, n)| Moved { key, n }).collect()
    }

    /// Waits until exactly these were [handled](Self::handled).
    pub async fn until_handled(&self, expected: &[Moved]) {
        wait_until(&format!("{expected:?} are handled"), async || self.handled().await, |found| found == expected)
            .await;
    }
}

/// So many attempts, each after the first only when somebody asks for it.
pub fn attempts(attempts: u32) -> Policy {
    Policy::default().attempts(attempts).backoff(HOUR, HOUR)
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

pub async fn log(folder: &Path) -> Arc<dyn Transport> {
    Arc::new(Embedded::builder().lease(HOUR).open(folder.join("log.db")).await.expect("opened"))
}

/// A runtime at work, until it is stopped.
pub struct Running(oneshot::Sender<()>, JoinHandle<()>);

pub async fn start(runtime: Runtime) -> Running {
    let (stop, stopped) = oneshot::channel::<()>();
    let runtime = runtime.timing(Timing::QUICK);
    let health = runtime.health();
    let task = tokio::spawn(async move { runtime.run_until(stopped).await.expect("well defined") });
    tokio::time::timeout(STALL_LIMIT, health.ready())
        .await
        .unwrap_or_else(|_| panic!("not ready: {:?}", health.parts()));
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
    /// The same with malote's tables.
    async fn with_tables(folder: &Path) -> Option<(Self, String)> {
        let (store, url) = Self::empty(folder).await?;
        store.create_tables().await;
        Some((store, url))
    }
    async fn create_tables(&self);
    fn run_in(tx: &mut Self::Tx, statements: String) -> BoxFuture<'_, Result<(), sqlx::Error>>;
    async fn pairs(&self, query: &'static str) -> Vec<(String, i64)>;
    /// Stops the database's clock.
    async fn stop_clock(&self);

    async fn run(&self, statements: &str) {
        let mut tx = Outbox::new("test", self.clone()).begin().await.expect("begun");
        Self::run_in(&mut tx, statements.to_owned()).await.expect("done");
        tx.commit().await.expect("committed");
    }
}

impl TestStore for Sqlite {
    async fn empty(folder: &Path) -> Option<(Self, String)> {
        let url = folder.join("ledger.db").to_str().expect("text").to_owned();
        Some((Sqlite::open(&url).await.expect("opened"), url))
    }

    async fn create_tables(&self) {
        self.migrate().await.expect("migrated");
    }

    fn run_in(tx: &mut Self::Tx, statements: String) -> BoxFuture<'_, Result<(), sqlx::Error>> {
        Box::pin(async move { tx.execute(AssertSqlSafe(statements)).await.map(drop) })
    }

    async fn pairs(&self, query: &'static str) -> Vec<(String, i64)> {
        sqlx::query_as(query).fetch_all(self.pool()).await.expect("read")
    }

    async fn stop_clock(&self) {
        self.run(&sqlite_clock_at(SystemClock.now().timestamp_millis())).await;
    }
}

/// The statements that stop the clock of a SQLite file.
pub fn sqlite_clock_at(milliseconds: i64) -> String {
    format!("DROP VIEW malote_clock; CREATE VIEW malote_clock AS SELECT {milliseconds} AS now")
}

/// The URL of a new PostgreSQL database with malote's tables. They are copied, which is quicker than migrating.
pub async fn migrated_database(prefix: &str) -> Option<String> {
    let migrate = async |url: String| {
        let store = Postgres::connect(&url).await.expect("connected");
        store.create_tables().await;
        store.pool().close().await;
    };
    Box::pin(malote_testkit::servers::migrated_database(prefix, migrate)).await
}

impl TestStore for Postgres {
    async fn empty(_: &Path) -> Option<(Self, String)> {
        let url = malote_testkit::servers::fresh_database("ledger")?;
        Some((Postgres::connect(&url).await.expect("connected"), url))
    }

    async fn with_tables(_: &Path) -> Option<(Self, String)> {
        let url = migrated_database("ledger").await?;
        Some((Postgres::connect(&url).await.expect("connected"), url))
    }

    async fn create_tables(&self) {
        self.migrate().await.expect("migrated");
    }

    fn run_in(tx: &mut Self::Tx, statements: String) -> BoxFuture<'_, Result<(), sqlx::Error>> {
        Box::pin(async move { tx.execute(AssertSqlSafe(statements)).await.map(drop) })
    }

    async fn pairs(&self, query: &'static str) -> Vec<(String, i64)> {
        sqlx::query_as(query).fetch_all(self.pool()).await.expect("read")
    }

    async fn stop_clock(&self) {
        let function = "CREATE OR REPLACE FUNCTION malote.clock() RETURNS timestamptz LANGUAGE sql";
        // on a whole second: some times are stored rounded, and would be off by a fraction
        self.run(&format!("{function} AS 'SELECT to_timestamp({})'", SystemClock.now().timestamp())).await;
    }
}

/// What a test starts from, built on a store without rows.
pub trait Fixture {
    type Store: TestStore;
    /// Whether that store has malote's tables.
    const HAS_TABLES: bool = true;
    async fn new(store: Self::Store, folder: &Path) -> Self;
}

/// The store itself.
impl<S: TestStore> Fixture for S {
    type Store = S;

    async fn new(store: S, _: &Path) -> Self {
        store
    }
}

/// A store without tables.
pub struct Empty<S>(pub S);

impl<S: TestStore> Fixture for Empty<S> {
    type Store = S;
    const HAS_TABLES: bool = false;

    async fn new(store: S, _: &Path) -> Self {
        Self(store)
    }
}

/// A fixture, and the command with its store in `MALOTE_STORE`.
pub async fn set_up<F: Fixture>() -> Option<(Cli, F)> {
    let cli = Cli::new(&[]);
    let (store, url) = match F::HAS_TABLES {
        true => F::Store::with_tables(cli.folder()).await?,
        false => F::Store::empty(cli.folder()).await?,
    };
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

/// Sets a test up and runs it.
pub async fn run_test<F: Fixture, T: Future<Output = ()>>(test: impl FnOnce(Cli, F) -> T) {
    let Some((cli, fixture)) = set_up().await else { return };
    Box::pin(test(cli, fixture)).await;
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
