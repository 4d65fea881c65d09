//! The servers that all test programs of one run share.

use std::io::{self, ErrorKind};
use std::process::Command;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread::{self, JoinHandle, ScopedJoinHandle};
use std::time::Duration;

use super::postgres::{Cluster, TEMPLATE_ENV};
use super::{KAFKA_ENV, Kafka, POSTGRES_ENV, Postgres, PostgresAt, REDIS_ENV, Redis, unique};

const CLEAN_UP_INTERVAL: Duration = Duration::from_secs(2);

/// What `malote-servers` runs beside its command. Dropping it stops the servers.
#[doc(hidden)]
pub struct Shared {
    variables: Vec<(&'static str, String)>,
    // before the server that it connects to
    _cleaner: Option<Cleaner>,
    _servers: (Option<Postgres>, Option<Redis>, Option<Kafka>, Option<Cluster>),
}

impl Shared {
    /// Starts the servers that are `wanted` by name, except those that the environment names already.
    ///
    /// # Errors
    /// If one does not start, or the PostgreSQL that the environment names cannot be used.
    pub fn start(wanted: impl Fn(&str) -> bool) -> io::Result<Self> {
        let kinds = [("postgres", POSTGRES_ENV), ("redis", REDIS_ENV), ("kafka", KAFKA_ENV)];
        // An empty address means that there is no such server; `None` that one is to be started.
        let [postgres_url, redis_url, kafka_address] =
            kinds.map(|(name, variable)| if wanted(name) { std::env::var(variable).ok() } else { Some(String::new()) });
        let has_postgres = postgres_url.as_deref() != Some("");
        let given = postgres_url.as_deref().filter(|_| has_postgres).map(PostgresAt::given).transpose();
        let given = given.map_err(|error| io::Error::other(format!("{POSTGRES_ENV}: {error}")))?;
        let servers = thread::scope(|scope| {
            let postgres = scope.spawn(|| postgres_url.is_none().then(Postgres::start).transpose());
            let redis = scope.spawn(|| redis_url.is_none().then(Redis::start).transpose());
            let kafka = scope.spawn(|| kafka_address.is_none().then(Kafka::start).transpose());
            let template = match has_postgres.then(Cluster::empty).transpose() {
                Err(error) if error.kind() == ErrorKind::NotFound => None,
                template => template?,
            };
            io::Result::Ok((join(postgres)?, join(redis)?, join(kafka)?, template))
        })?;
        let (postgres, redis, kafka, template) = &servers;
        let postgres_url = given.as_ref().map(PostgresAt::admin_url);
        let postgres_url = postgres_url.or_else(|| Some(postgres.as_ref()?.at().base().to_owned())).unwrap_or_default();
        let run = unique::new_run();
        let cleaner = has_postgres.then(|| Cleaner::start(PostgresAt::new(postgres_url.clone()), run.clone()));
        let mut variables = vec![
            (POSTGRES_ENV, postgres_url),
            (REDIS_ENV, redis.as_ref().map(Redis::url).or(redis_url).unwrap_or_default()),
            (
                KAFKA_ENV,
                kafka.as_ref().map(|server| server.bootstrap().to_owned()).or(kafka_address).unwrap_or_default(),
            ),
            (unique::RUN_ENV, run),
        ];
        variables.extend(template.as_ref().map(|cluster| (TEMPLATE_ENV, cluster.data().display().to_string())));
        Ok(Self { variables, _cleaner: cleaner, _servers: servers })
    }

    /// Tells a command where the servers are.
    pub fn configure(&self, command: &mut Command) {
        command.envs(self.variables.clone());
    }
}

fn join<T>(thread: ScopedJoinHandle<'_, T>) -> T {
    thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}

/// Drops the databases of ended tests: a run creates gigabytes of them, perhaps on somebody's own server.
struct Cleaner {
    stop: mpsc::Sender<()>,
    thread: Option<JoinHandle<io::Result<()>>>,
}

impl Cleaner {
    fn start(server: PostgresAt, run: String) -> Self {
        let (stop, stopped) = mpsc::channel();
        let thread = thread::spawn(move || {
            while stopped.recv_timeout(CLEAN_UP_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                // the last round repeats what fails here, and reports it
                let _ = server.clean_up(&run, false);
            }
            server.clean_up(&run, true)
        });
        Self { stop, thread: Some(thread) }
    }
}

impl Drop for Cleaner {
    fn drop(&mut self) {
        let _ = self.stop.send(());
        if let Some(Ok(Err(error))) = self.thread.take().map(JoinHandle::join) {
            eprintln!("malote-servers: some test databases or roles were not dropped: {error}");
        }
    }
}
