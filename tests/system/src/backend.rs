//! Where the services keep their state, and what carries their events.

use crate::Database;
use checker::topics::{Topics, read_kafka, read_log, read_postgres};
use malote_testkit::servers::{self, Kafka, Postgres, PostgresAt, Redis};
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// Where the services' databases are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Store {
    /// In files.
    Sqlite,
    /// On the server that all tests share.
    SharedPostgres,
    /// On a server that the test may stop, and on which no other test holds a transaction open.
    OwnPostgres,
}

/// What carries the events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transport {
    /// The embedded log.
    Embedded,
    /// The PostgreSQL log, on the server of the stores.
    Postgres,
    /// A broker for this test alone, because the examples' topics have fixed names.
    Kafka,
}

/// A data folder and the servers of one test.
pub struct Backend {
    folder: TempDir,
    postgres: Option<PostgresAt>,
    /// Keeps the databases apart from those of other tests.
    suffix: String,
    pub(crate) own_postgres: Option<Postgres>,
    pub(crate) kafka: Option<Kafka>,
    redis: Option<Redis>,
    /// The address of PostgreSQL, if the test runs it.
    given: Option<String>,
    /// The transport's URL, unless it is the embedded log.
    pub transport: Option<String>,
}

impl Backend {
    /// Starts the servers. Returns `None`, after a `malote-skip:` line, if one is not available.
    pub fn new(store: Store, transport: Transport) -> Option<Self> {
        let (postgres, own_postgres) = match store {
            Store::Sqlite => (None, None),
            Store::SharedPostgres => (Some(servers::postgres()?), None),
            Store::OwnPostgres => Postgres::start_or_skip().map(|own| (Some(own.at().clone()), Some(own)))?,
        };
        let kafka = match transport {
            Transport::Embedded | Transport::Postgres => None,
            Transport::Kafka => Some(Kafka::start_or_skip()?),
        };
        let suffix = servers::unique("system");
        let log = postgres.as_ref().filter(|_| transport == Transport::Postgres);
        let log = log.map(|server| server.create_database(&format!("log_{suffix}")).expect("a database"));
        let transport = log.or(kafka.as_ref().map(|kafka| format!("kafka://{}", kafka.bootstrap())));
        let folder = tempfile::tempdir().expect("a folder");
        Some(Self { folder, postgres, suffix, own_postgres, kafka, redis: None, given: None, transport })
    }

    /// SQLite and the embedded log.
    pub fn files() -> Self {
        Self::new(Store::Sqlite, Transport::Embedded).expect("files need no server")
    }

    /// PostgreSQL, Kafka and Redis, all for this test alone.
    pub fn servers() -> Option<Self> {
        let redis = Some(Redis::start_or_skip()?);
        Some(Self { redis, ..Self::new(Store::OwnPostgres, Transport::Kafka)? })
    }

    /// Servers that the test runs itself. `postgres` is a URL without a database.
    pub fn given(admin: &PostgresAt, postgres: &str, transport: &str) -> Self {
        let (given, transport) = (Some(postgres.to_owned()), Some(transport.to_owned()));
        Self { postgres: Some(admin.clone()), given, transport, ..Self::files() }
    }

    /// A PostgreSQL that the test runs itself, and the embedded log.
    pub fn on(server: &PostgresAt) -> Self {
        Self { postgres: Some(server.clone()), ..Self::files() }
    }

    /// SQLite and then the shared PostgreSQL, each with the embedded log.
    pub fn each_store() -> impl Iterator<Item = Self> {
        [Store::Sqlite, Store::SharedPostgres].into_iter().filter_map(|store| Self::new(store, Transport::Embedded))
    }

    /// Whether the databases are on PostgreSQL.
    pub fn is_postgres(&self) -> bool {
        self.postgres.is_some()
    }

    /// The data folder.
    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// A file in the data folder.
    pub fn path(&self, file: &str) -> PathBuf {
        self.folder().join(file)
    }

    /// The file of the embedded log, if that is the transport.
    pub fn log(&self) -> Option<PathBuf> {
        self.transport.is_none().then(|| self.path("log.db"))
    }

    /// The path or URL of the databases, in which `{service}` stands for the service.
    pub fn databases(&self) -> String {
        self.location("{service}")
    }

    /// The path or URL of a service's database.
    pub fn location(&self, service: &str) -> String {
        match (&self.given, &self.postgres) {
            (Some(server), _) => format!("{server}/{}", self.database(service)),
            (None, Some(server)) => server.url(&self.database(service)),
            (None, None) => self.path(&format!("{service}.db")).display().to_string(),
        }
    }

    /// The name of a service's database on PostgreSQL.
    pub fn database(&self, service: &str) -> String {
        format!("{service}_{}", self.suffix)
    }

    /// Connects to a service's database.
    pub async fn db(&self, service: &str) -> Database {
        Database::open(&self.location(service)).await
    }

    /// Reads all records of all topics.
    pub async fn topics(&self) -> Topics {
        match self.transport.as_deref().map(|url| (url, url.strip_prefix("kafka://"))) {
            Some((_, Some(brokers))) => read_kafka(brokers).expect("Kafka is up"),
            Some((url, None)) => read_postgres(url).await.expect("the log is there"),
            None => read_log(&self.path("log.db")).await.expect("the log is there"),
        }
    }

    /// A service creates its own file, but not its own database on a server. Does nothing if it exists.
    pub fn create_database(&self, service: &str) {
        if let Some(server) = &self.postgres
            && let Err(error) = server.create_database(&self.database(service))
        {
            assert!(error.to_string().contains("already exists"), "{error}");
        }
    }

    /// The settings that make a program use all this.
    pub(crate) fn settings(&self) -> Vec<(&'static str, String)> {
        let mut settings = vec![("MALOTE_DATA", self.folder().display().to_string())];
        settings.extend(self.is_postgres().then(|| ("MALOTE_STORE", self.databases())));
        settings.extend(self.transport.clone().map(|url| ("MALOTE_TRANSPORT", url)));
        settings.extend(self.redis.iter().map(|redis| ("MALOTE_REDIS", redis.url())));
        settings
    }
}
