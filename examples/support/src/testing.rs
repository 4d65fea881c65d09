//! Fixtures for the examples' own tests: polling, throw-away storage, services in this process, and plain SQL. Whatever
//! goes wrong here fails the test.
#![allow(clippy::missing_panics_doc, clippy::expect_used, clippy::panic)]

use crate::{
    app::{App, Part},
    settings::{Common, from_pairs},
};
use malote_testkit::servers::{self, PostgresAt};
use sqlx::{AssertSqlSafe, PgPool, SqlitePool, sqlite::SqliteConnectOptions};
use std::{
    path::{Path, PathBuf},
    process::Command,
    time::{Duration, Instant},
};
use tempfile::TempDir;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

/// A generous limit for anything that has to happen. It is shorter for mutants, whose tests are expected to time out.
pub fn timeout() -> Duration {
    let planted = std::env::var("MALOTE_PLANTED").is_ok_and(|switch| !switch.is_empty());
    Duration::from_secs(if planted { 20 } else { 120 })
}

/// Polls until there is a value.
pub async fn until<T, F: Future<Output = Option<T>>>(what: &str, mut poll: impl FnMut() -> F) -> T {
    let end = Instant::now() + timeout();
    loop {
        if let Some(value) = poll().await {
            return value;
        }
        assert!(Instant::now() < end, "timed out: {what}");
        tokio::time::sleep(Duration::from_millis(10)).await; // between two looks
    }
}

/// Polls until a condition holds.
pub async fn eventually(what: &str, holds: impl AsyncFn() -> bool) {
    until(what, || async { holds().await.then_some(()) }).await;
}

/// Where the services of one test keep their state: a temporary folder, and databases in it or on PostgreSQL.
pub struct Storage {
    folder: TempDir,
    /// A URL in which `{service}` stands for the service.
    postgres: Option<String>,
}

impl Storage {
    /// SQLite files.
    pub fn sqlite() -> Self {
        Self { folder: tempfile::tempdir().expect("a folder"), postgres: None }
    }

    /// New databases on the shared server, or nothing after a `malote-skip:` line.
    pub fn postgres(services: &[&str]) -> Option<Self> {
        Some(Self::on(&servers::postgres()?, services))
    }

    /// New databases on this server.
    pub fn on(server: &PostgresAt, services: &[&str]) -> Self {
        let suffix = servers::unique("examples");
        for service in services {
            server.create_database(&format!("{service}_{suffix}")).expect("a database");
        }
        Self { postgres: Some(server.url(&format!("{{service}}_{suffix}"))), ..Self::sqlite() }
    }

    /// SQLite, and PostgreSQL if it is there.
    pub fn both(services: &[&str]) -> impl Iterator<Item = Self> + use<> {
        [Some(Self::sqlite()), Self::postgres(services)].into_iter().flatten()
    }

    /// Whether the databases are on PostgreSQL.
    pub fn is_postgres(&self) -> bool {
        self.postgres.is_some()
    }

    /// The folder.
    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// A file in the folder.
    pub fn path(&self, file: &str) -> PathBuf {
        self.folder().join(file)
    }

    /// The path or URL of the databases, in which `{service}` stands for the service.
    pub fn pattern(&self) -> String {
        self.postgres.clone().unwrap_or_else(|| self.path("{service}.db").display().to_string())
    }

    /// The path or URL of a service's database.
    pub fn location(&self, service: &str) -> String {
        self.pattern().replace("{service}", service)
    }

    /// Connects to a service's database.
    pub async fn db(&self, service: &str) -> TestDb {
        match self.postgres {
            None => TestDb::sqlite(Path::new(&self.location(service))).await,
            Some(_) => TestDb::Postgres(PgPool::connect(&self.location(service)).await.expect("connects")),
        }
    }

    /// The settings for this storage and any free port, followed by `overrides`.
    pub fn env<'a>(&'a self, overrides: &[(&'a str, &'a str)]) -> Vec<(&'a str, &'a str)> {
        let folder = self.folder().to_str().expect("a plain path");
        let store = self.postgres.as_deref().unwrap_or_default();
        [&[("MALOTE_DATA", folder), ("MALOTE_STORE", store), ("MALOTE_HTTP", "127.0.0.1:0")], overrides].concat()
    }

    /// [`Self::env`], as a program reads it.
    pub fn config<T: clap::Args>(&self, overrides: &[(&str, &str)]) -> T {
        from_pairs(&self.env(overrides)).expect("good settings")
    }

    /// How a `Fleet` starts one service of a program on this storage.
    pub fn launcher(
        &self,
        program: &'static str,
        service: &'static str,
        overrides: &[(&str, &str)],
    ) -> impl Fn(&str) -> Command + use<> {
        let env: Vec<_> =
            self.env(overrides).iter().map(|(name, value)| (name.to_string(), value.to_string())).collect();
        move |address| {
            let mut command = Command::new(program);
            command.arg(service).envs(env.clone()).env("MALOTE_HTTP", address).env("RUST_LOG", "info");
            command
        }
    }
}

/// Services that run in this process.
pub struct InProcess {
    /// Where they serve HTTP: `http://127.0.0.1:20001`.
    pub base: String,
    stop: CancellationToken,
    task: JoinHandle<()>,
}

impl InProcess {
    /// Opens them, and runs them until `stop`.
    pub async fn start(parts: Vec<Part>, settings: &Common, stop: CancellationToken) -> Self {
        let app = App::open(parts, settings, &stop).await.expect("opens").expect("not stopped");
        let base = format!("http://{}", app.address().expect("an address"));
        Self { base, stop, task: tokio::spawn(async move { app.run().await.expect("runs") }) }
    }

    /// Shuts them down gracefully.
    pub async fn stop(self) {
        self.stop.cancel();
        self.task.await.expect("ends well");
    }
}

/// A database of either kind, for plain SQL. Malote's own tables are written `malote.x` for both.
pub enum TestDb {
    /// A file.
    Sqlite(SqlitePool),
    /// On a server.
    Postgres(PgPool),
}

impl TestDb {
    /// A SQLite file; it enforces foreign keys, as services do.
    pub async fn sqlite(path: &Path) -> Self {
        let options = SqliteConnectOptions::new().filename(path).foreign_keys(true);
        Self::Sqlite(SqlitePool::connect_with(options).await.expect("opens"))
    }

    /// SQLite has no schemas.
    fn sql(&self, sql: &str) -> AssertSqlSafe<String> {
        AssertSqlSafe(match self {
            Self::Sqlite(_) => sql.replace("malote.", "malote_"),
            Self::Postgres(_) => sql.to_owned(),
        })
    }

    /// The one number that a query gives.
    pub async fn number(&self, sql: &str) -> i64 {
        let number = match self {
            Self::Sqlite(pool) => sqlx::query_scalar(self.sql(sql)).fetch_one(pool).await,
            Self::Postgres(pool) => sqlx::query_scalar(self.sql(sql)).fetch_one(pool).await,
        };
        number.unwrap_or_else(|error| panic!("{sql}: {error}"))
    }

    /// A text column.
    pub async fn texts(&self, sql: &str) -> Vec<String> {
        let texts = match self {
            Self::Sqlite(pool) => sqlx::query_scalar(self.sql(sql)).fetch_all(pool).await,
            Self::Postgres(pool) => sqlx::query_scalar(self.sql(sql)).fetch_all(pool).await,
        };
        texts.unwrap_or_else(|error| panic!("{sql}: {error}"))
    }

    /// Runs a statement.
    pub async fn execute(&self, sql: &str) -> Result<u64, sqlx::Error> {
        match self {
            Self::Sqlite(pool) => sqlx::query(self.sql(sql)).execute(pool).await.map(|done| done.rows_affected()),
            Self::Postgres(pool) => sqlx::query(self.sql(sql)).execute(pool).await.map(|done| done.rows_affected()),
        }
    }
}
