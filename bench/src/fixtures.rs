//! What measurements share: fresh stores and logs, the events, and writers.

use crate::Fallible;
use malote::{
    Event, Message, Outbox, Runtime, Service, ServiceStore, Transaction, Transport,
    kafka::Kafka,
    postgres::Postgres,
    sqlite::{Embedded, Sqlite},
};
use malote_testkit::servers::{self, PostgresAt};
use serde::{Deserialize, Serialize};
use std::{
    env,
    path::{self, Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{
    sync::oneshot,
    task::{JoinHandle, JoinSet},
};

/// Something to be handled.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Ping {
    pub key: String,
    pub n: i64,
    /// As long as a business event is.
    pub filler: String,
}

/// An answer.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Pong {
    pub key: String,
    pub n: i64,
}

malote::event!(Ping = "ping.v1", Pong = "pong.v1"; key = |event| event.key);

pub const PARTITIONS: u32 = 8;

pub fn ping(key: i64, n: i64) -> Ping {
    Ping { key: format!("k{key}"), n, filler: "x".repeat(250) }
}

/// The `malote` command.
pub fn malote_binary() -> Fallible<PathBuf> {
    Ok(match env::var_os("MALOTE_BINARY") {
        Some(given) => path::absolute(given)?,
        None => env::current_exe()?.with_file_name("malote"),
    })
}

/// The service that publishes pings.
pub fn producer<S: ServiceStore>(store: S, transport: Arc<dyn Transport>) -> Service<S> {
    Service::new("asker", store, transport).emits::<Ping>().terminal::<Pong>()
}

/// A transaction that a service's own statements can run in.
pub trait BenchTx: Transaction {
    fn run(&mut self, statement: &str) -> impl Future<Output = Result<(), sqlx::Error>> + Send;
    /// Adds a row of some length to a table from [`BenchStore::create_table`].
    fn insert(&mut self, table: &str, n: i64) -> impl Future<Output = Result<(), sqlx::Error>> + Send;
}

macro_rules! runs {
    ($($tx:ty),+) => {$(
        impl BenchTx for $tx {
            async fn run(&mut self, statement: &str) -> Result<(), sqlx::Error> {
                sqlx::query(sqlx::AssertSqlSafe(statement.to_owned())).execute(&mut **self).await.map(drop)
            }
            async fn insert(&mut self, table: &str, n: i64) -> Result<(), sqlx::Error> {
                let statement = sqlx::AssertSqlSafe(format!("INSERT INTO {table} VALUES ($1, $2)"));
                sqlx::query(statement).bind(n).bind("x".repeat(250)).execute(&mut **self).await.map(drop)
            }
        }
    )+};
}
runs!(malote::sqlite::Tx, malote::postgres::Tx);

/// A store that can be made, and asked for a number.
#[allow(async_fn_in_trait)]
pub trait BenchStore: ServiceStore<Tx: BenchTx> {
    /// Where fresh ones are made.
    type Home: ?Sized;
    const NAME: &'static str;
    async fn fresh(home: &Self::Home, name: &str) -> Fallible<Self>;
    async fn count(&self, query: &str) -> Fallible<i64>;

    /// Runs a statement in a transaction of its own.
    async fn execute(&self, statement: &str) -> Fallible<()> {
        let mut tx = Outbox::new("bench", self.clone()).begin().await?;
        tx.run(statement).await?;
        Ok(tx.commit().await?)
    }

    async fn create_table(&self, name: &str) -> Fallible<()> {
        self.execute(&format!("CREATE TABLE {name} (id bigint PRIMARY KEY, text text NOT NULL)")).await
    }

    /// Waits until a count has come to what is expected; returns when it had.
    async fn until(&self, query: &str, expected: i64) -> Fallible<Instant> {
        let end = Instant::now() + Duration::from_secs(120);
        loop {
            let (found, now) = (self.count(query).await?, Instant::now());
            if found >= expected {
                return Ok(now);
            }
            if now > end {
                return Err(format!("{query}: {found} after two minutes, not {expected}").into());
            }
            tokio::time::sleep(Duration::from_millis(10)).await; // between two looks
        }
    }
}

impl BenchStore for Sqlite {
    type Home = Path;
    const NAME: &'static str = "SQLite";
    async fn fresh(home: &Path, name: &str) -> Fallible<Self> {
        let path = home.join(format!("{}.db", servers::unique(name)));
        let store = Sqlite::open(path.to_str().ok_or("a path that is no text")?).await?;
        store.migrate().await?;
        Ok(store)
    }
    async fn count(&self, query: &str) -> Fallible<i64> {
        let query = query.replace("malote.", "malote_");
        Ok(sqlx::query_scalar(sqlx::AssertSqlSafe(query)).fetch_one(self.pool()).await?)
    }
}

impl BenchStore for Postgres {
    type Home = PostgresAt;
    const NAME: &'static str = "PostgreSQL";
    async fn fresh(home: &PostgresAt, name: &str) -> Fallible<Self> {
        let (home, name) = (home.clone(), servers::unique(name));
        let url = tokio::task::spawn_blocking(move || home.create_database(&name)).await??;
        migrated(&url).await
    }
    async fn count(&self, query: &str) -> Fallible<i64> {
        Ok(sqlx::query_scalar(sqlx::AssertSqlSafe(query.to_owned())).fetch_one(self.pool()).await?)
    }
}

/// Connects to a new database, and makes malote's tables.
pub async fn migrated(url: &str) -> Fallible<Postgres> {
    let store = Postgres::connect(url).await?;
    store.migrate().await?;
    Ok(store)
}

/// A log of its own, in a folder that goes with it.
pub async fn log(folder: &Path) -> Fallible<Arc<dyn Transport>> {
    let log = Embedded::open(folder.join("log.db")).await?;
    log.ensure(&["ping.v1".into(), "pong.v1".into()]).await?;
    Ok(Arc::new(log))
}

/// The topic of pings on a Kafka, watched from outside: so one sees what any program publishes.
pub struct Topic {
    pub bootstrap: String,
    pub kafka: Kafka,
}

impl Topic {
    pub async fn on(bootstrap: &str) -> Fallible<Self> {
        let kafka = Kafka::builder(bootstrap).partitions(PARTITIONS).set("compression.type", "lz4").connect()?;
        kafka.ensure(&[Ping::TYPE.to_owned()]).await?;
        Ok(Self { bootstrap: bootstrap.to_owned(), kafka })
    }

    pub async fn records(&self) -> Fallible<i64> {
        let unread = self.kafka.unread("nobody", &[Ping::TYPE.to_owned()]).await?;
        let unread = unread.ok_or("Kafka does not say what there is")?;
        Ok(unread.iter().map(|partition| partition.records).sum::<u64>().cast_signed())
    }

    /// Waits until the topic has that many records; returns when it had.
    pub async fn until(&self, records: i64) -> Fallible<Instant> {
        let end = Instant::now() + Duration::from_secs(180);
        while self.records().await? < records {
            if Instant::now() > end {
                return Err(format!("not {records} records on Kafka after three minutes").into());
            }
            tokio::time::sleep(Duration::from_millis(5)).await; // between two looks
        }
        Ok(Instant::now())
    }

    /// How long it takes from the first record after `before` to the last of so many.
    pub async fn time_for(&self, before: i64, rows: i64) -> Fallible<Duration> {
        let first = self.until(before + 1).await?;
        Ok(self.until(before + rows).await? - first)
    }
}

/// Adds pings to a transaction's outbox.
pub async fn append(tx: &mut impl Transaction, pings: impl IntoIterator<Item = Ping>) -> Fallible<()> {
    let mut sealed = Vec::new();
    for ping in pings {
        sealed.push(tx.sealer().seal(Message::of(&ping)?)?);
    }
    tx.append(sealed).await?;
    Ok(())
}

/// Writes so many pings of a thousand keys to an outbox, `each` of them in one transaction.
pub async fn write<S: BenchStore>(store: &S, rows: i64, each: i64) -> Fallible<()> {
    for first in (0..rows).step_by(each as usize) {
        let mut tx = Outbox::new("asker", store.clone()).begin().await?;
        append(&mut tx, (first..first + each).map(|n| ping(n % 1_000, n))).await?;
        tx.commit().await?;
    }
    Ok(())
}

/// Publishes pings directly, without an outbox.
pub async fn fill<S: BenchStore>(
    log: &Arc<dyn Transport>,
    maker: &S,
    pings: impl Iterator<Item = Ping>,
) -> Fallible<()> {
    let mut tx = Outbox::new("maker", maker.clone()).begin().await?;
    let mut publisher = log.publisher().await?;
    let mut batch = Vec::new();
    for ping in pings {
        batch.push(tx.sealer().seal(Message::of(&ping)?)?);
        if batch.len() == 1_000 {
            publisher.send(std::mem::take(&mut batch)).await?.await;
        }
    }
    publisher.send(batch).await?.await;
    tx.rollback().await?;
    Ok(())
}

/// Does something with each number below `end`, by so many writers at once.
pub async fn by_writers<F>(writers: i64, end: i64, write: impl Fn(i64) -> F + Clone + Send + 'static) -> Fallible<()>
where
    F: Future<Output = Fallible<()>> + Send,
{
    let mut tasks = JoinSet::new();
    for writer in 0..writers {
        let write = write.clone();
        tasks.spawn(async move {
            for n in (writer..end).step_by(writers as usize) {
                write(n).await?;
            }
            Fallible::Ok(())
        });
    }
    tasks.join_all().await.into_iter().collect()
}

/// A runtime at work, until it is stopped.
pub struct Running(oneshot::Sender<()>, JoinHandle<Result<(), malote::RuntimeError>>);

pub fn start(runtime: Runtime) -> Running {
    let (stop, stopped) = oneshot::channel::<()>();
    Running(stop, tokio::spawn(async move { runtime.run_until(stopped).await }))
}

impl Running {
    pub async fn stop(self) -> Fallible<()> {
        drop(self.0);
        Ok(self.1.await??)
    }
}
