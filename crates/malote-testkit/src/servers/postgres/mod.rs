//! A throw-away PostgreSQL.

mod at;
mod cluster;
mod programs;
mod template;

use std::io;
use std::process::Command;

use super::POSTGRES;
use super::ports::Port;
use super::process::{Process, Signal};

pub use at::PostgresAt;
pub(super) use cluster::{Cluster, TEMPLATE_ENV};
pub use programs::client as program;
pub(super) use programs::service_user;
pub use template::migrated_database;

/// How to start a [`Postgres`].
#[derive(Clone, Debug, Default)]
pub struct Builder {
    fsync: bool,
    settings: Vec<(String, String)>,
}

impl Builder {
    /// Whether commits reach the disk before they are acknowledged. Off unless
    /// asked for: it guards against a machine that loses power, which no test
    /// here brings about, and costs most of a commit's time.
    #[must_use]
    pub fn fsync(mut self, on: bool) -> Self {
        self.fsync = on;
        self
    }

    /// A line for `postgresql.conf`; a later one wins.
    #[must_use]
    pub fn setting(mut self, name: &str, value: &str) -> Self {
        self.settings.push((name.to_owned(), value.to_owned()));
        self
    }

    /// Starts the server and waits until it takes connections.
    ///
    /// # Errors
    /// When PostgreSQL is not installed or does not start; the message holds
    /// the end of its log.
    pub fn start(self) -> io::Result<Postgres> {
        self.start_on(Cluster::empty()?)
    }

    /// Starts a streaming copy of a server, which takes no writes until it is promoted (`SELECT pg_promote()`).
    ///
    /// # Errors
    /// As [`start`](Self::start).
    pub fn standby_of(self, primary: &Postgres) -> io::Result<Postgres> {
        self.start_on(Cluster::standby_of(&primary.url("postgres"))?)
    }

    fn start_on(self, cluster: Cluster) -> io::Result<Postgres> {
        let port = Port::claim()?;
        let at = PostgresAt::new(format!("postgres://postgres@127.0.0.1:{}", port.number()));
        let mut server = Postgres { process: None, at, port, options: self, cluster };
        server.start_again()?;
        Ok(server)
    }

    /// As [`start`](Self::start), or `None` after a `malote-skip:` line where it
    /// is not installed or was left out of this run.
    ///
    /// # Panics
    /// If it is installed but does not start, or would be skipped with `CI=true`.
    pub fn start_or_skip(self) -> Option<Postgres> {
        POSTGRES.own(|| self.start())
    }
}

/// A PostgreSQL server of the version that is installed, with room for
/// 300 connections and ten prepared transactions, open to everyone on
/// 127.0.0.1. Its superuser is `postgres`.
#[derive(Debug)]
pub struct Postgres {
    process: Option<Process>,
    at: PostgresAt,
    port: Port,
    options: Builder,
    cluster: Cluster,
}

impl Postgres {
    /// Starts a server with the settings of [`Postgres::builder`].
    ///
    /// # Errors
    /// See [`Builder::start`].
    pub fn start() -> io::Result<Self> {
        Self::builder().start()
    }

    /// As [`start`](Self::start), or `None` after a `malote-skip:` line where it
    /// is not installed or was left out of this run.
    ///
    /// # Panics
    /// If it is installed but does not start, or would be skipped with `CI=true`.
    pub fn start_or_skip() -> Option<Self> {
        POSTGRES.own(Self::start)
    }

    /// Settings before the start.
    pub fn builder() -> Builder {
        Builder::default()
    }

    /// Where it listens; stays true after the server's end.
    pub fn at(&self) -> &PostgresAt {
        &self.at
    }

    /// The URL of a database; creates nothing.
    pub fn url(&self, database: &str) -> String {
        self.at.url(database)
    }

    /// The port on 127.0.0.1.
    pub fn port(&self) -> u16 {
        self.port.number()
    }

    /// Creates a database and returns its URL.
    ///
    /// # Errors
    /// See [`PostgresAt::create_database`].
    pub fn create_database(&self, name: &str) -> io::Result<String> {
        self.at.create_database(name)
    }

    /// Runs SQL by `psql`; see [`PostgresAt::psql`].
    ///
    /// # Errors
    /// What `psql` says.
    pub fn psql(&self, database: &str, sql: &str) -> io::Result<String> {
        self.at.psql(database, sql)
    }

    /// Ends all sessions and starts again on the same data: with a checkpoint,
    /// or, `immediate`, by recovery from the log.
    ///
    /// # Errors
    /// When it does not end or does not come back.
    pub fn restart(&mut self, immediate: bool) -> io::Result<()> {
        self.end(if immediate { Signal::Quit } else { Signal::Interrupt })?;
        self.start_again()
    }

    /// Kills the server and all its sessions, as a power cut would.
    ///
    /// # Errors
    /// When a process will not die.
    pub fn kill9(&mut self) -> io::Result<()> {
        self.process.take().map_or(Ok(()), Process::kill9)
    }

    /// Suspends the server and all its sessions: they keep their connections and answer nothing, until [`Self::kill9`].
    #[doc(hidden)]
    pub fn freeze(&self) -> io::Result<()> {
        self.process.as_ref().map_or(Ok(()), Process::freeze)
    }

    /// Starts on the same data and port after [`kill9`](Self::kill9) or
    /// [`stop`](Self::stop); does nothing while it runs.
    ///
    /// # Errors
    /// When it does not start; the message holds the end of its log.
    pub fn start_again(&mut self) -> io::Result<()> {
        if self.process.is_some() {
            return Ok(());
        }
        let log = self.cluster.scratch.path().join("log");
        // not `KILL`, which would leave its shared memory behind
        let mut process = Process::start("PostgreSQL", self.command()?, self.cluster.user, log, Signal::Quit)?;
        let mut isready = Command::new(programs::server("pg_isready")?);
        isready.args(["-q", "-h", "127.0.0.1", "-p", &self.port().to_string(), "-d", "postgres", "-U", "postgres"]);
        process.wait_ready(|| isready.status().is_ok_and(|status| status.success()))?;
        self.process = Some(process);
        Ok(())
    }

    /// Stops it after its sessions were ended; the data stays until the drop.
    ///
    /// # Errors
    /// When it had to be killed.
    pub fn stop(&mut self) -> io::Result<()> {
        self.end(Signal::Interrupt)
    }

    fn end(&mut self, signal: Signal) -> io::Result<()> {
        self.process.take().map_or(Ok(()), |process| process.end(signal))
    }

    fn command(&self) -> io::Result<Command> {
        let mut postgres = Command::new(programs::server("postgres")?);
        postgres.arg("-D").arg(self.cluster.data()).current_dir(self.cluster.scratch.path());
        // On macOS the server refuses to start without a locale.
        postgres.env("LC_ALL", "C");
        let on_off = |on| if on { "on" } else { "off" };
        let mut set = |name: &str, value: &str| {
            postgres.arg("-c").arg(format!("{name}={value}"));
        };
        set("listen_addresses", "127.0.0.1");
        set("port", &self.port.number().to_string());
        set("unix_socket_directories", "");
        set("fsync", on_off(self.options.fsync));
        set("full_page_writes", on_off(self.options.fsync));
        set("max_connections", "300");
        for (name, value) in &self.options.settings {
            set(name, value);
        }
        Ok(postgres)
    }
}

impl Drop for Postgres {
    fn drop(&mut self) {
        // Nothing can be done about an error here, and the data is to go anyway.
        let _ = self.end(Signal::Quit);
    }
}
