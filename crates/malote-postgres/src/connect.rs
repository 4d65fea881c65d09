//! The connection pool, and how a connection gets back into it.
//!
//! Every returned connection is checked for two things:
//!
//! * It must not be inside a transaction. sqlx does not know of one that was begun by a statement,
//!   so nobody will ever commit it, and the next borrower's writes would go into it.
//!   The check is `BEGIN; ROLLBACK` in one message: it ends whatever was open, and warns of nothing
//!   where nothing was. It costs the borrower no time; the connection comes back a little later.
//! * It must be newer than the last sign that the server was down, stopping or demoted. One failed statement thus
//!   replaces all older connections, and none needs a test before use. The maximum lifetime is 15 minutes.

use crate::{
    Problem,
    error::invalidates_connection,
    failover,
    hosts::{Hosts, ServerRun},
    identifier::Identifier,
    reader::Reader,
    spares::Spares,
    sql::{AnchoredStatements, Statements},
    store::{Inner, Postgres, SessionTimeouts},
    wake::Wake,
};
use futures::FutureExt;
use malote_core::{Expectations, StoreError};
use sqlx::{
    ConnectOptions, Connection, Executor, PgConnection, PgPool, SqlSafeStr,
    postgres::{PgConnectOptions, PgPoolOptions},
};
use std::{
    error::Error,
    io,
    str::FromStr,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::sync::{Notify, Semaphore};

/// The maximum lifetime of a connection, so that a failover behind a DNS name is noticed.
pub(crate) const MAX_LIFETIME: Duration = Duration::from_secs(15 * 60);

/// How long a connection may take to end what was left running on it, before it is thrown away.
const CLEAN_TIMEOUT: Duration = Duration::from_secs(10);

/// Connections reserved for background tasks, if the pool is larger.
const RESERVED_CONNECTIONS: u32 = 2;

/// The timeout of the extra connection that diagnoses a connection failure.
pub(crate) const PROBE_TIMEOUT: Duration = Duration::from_secs(2);

/// Settings of a [`Postgres`].
#[derive(Clone)]
pub struct Builder {
    url: String,
    schema: String,
    connections: u32,
    acquire_timeout: Duration,
    at_once: bool,
    behind_pooler: bool,
    partition_rows: i64,
    keep_outbox: Duration,
}

impl Builder {
    /// Creates a builder for `postgres://user:password@host:port/database`. With several comma-separated hosts and
    /// `?target_session_attrs=read-write`, it finds the primary, also after a failover.
    pub fn new(url: impl Into<String>) -> Self {
        Self {
            url: url.into(),
            schema: "malote".into(),
            connections: 10,
            acquire_timeout: Duration::from_secs(10),
            at_once: false,
            behind_pooler: false,
            partition_rows: 250_000,
            keep_outbox: Duration::from_secs(24 * 3600),
        }
    }

    /// The schema of malote's tables; `malote` by default.
    #[must_use]
    pub fn schema(mut self, name: impl Into<String>) -> Self {
        self.schema = name.into();
        self
    }

    /// Sets the pool size. Defaults to 10, of which two are reserved for background tasks. In addition, the relay uses
    /// up to two connections, and one listens for wake-ups.
    #[must_use]
    pub fn connections(mut self, most: u32) -> Self {
        self.connections = most.max(1);
        self
    }

    /// Sets how long to wait for a free connection. Defaults to 10 s.
    #[must_use]
    pub fn acquire_timeout(mut self, longest: Duration) -> Self {
        self.acquire_timeout = longest;
        self
    }

    /// The former name of [`acquire_timeout`](Self::acquire_timeout).
    #[deprecated(note = "is called `acquire_timeout`")]
    #[must_use]
    pub fn patience(self, longest: Duration) -> Self {
        self.acquire_timeout(longest)
    }

    /// Fails immediately if the server refuses connections, as suits an interactive tool. By default, connecting is
    /// retried for the time set by [`acquire_timeout`](Self::acquire_timeout), since the server may be starting.
    #[must_use]
    pub fn at_once(mut self, yes: bool) -> Self {
        self.at_once = yes;
        self
    }

    /// Enables support for a pooler in transaction mode, such as PgBouncer. Slower; off by default.
    ///
    /// Each store operation then runs in its own transaction, which discards the server connection's earlier prepared
    /// statements. `LISTEN` is not used, so the relay polls for rows from other processes. Your own statements work
    /// inside a `Tx`; on [`Postgres::pool`], only those without parameters do.
    #[must_use]
    pub fn behind_pooler(mut self, is: bool) -> Self {
        self.behind_pooler = is;
        self
    }

    /// Sets the number of positions per outbox partition, the unit in which rows are deleted. It should exceed a few
    /// seconds of writes. Defaults to 250,000.
    #[must_use]
    pub fn partition_rows(mut self, rows: i64) -> Self {
        self.partition_rows = rows.max(1);
        self
    }

    /// Sets how long published rows are kept for replay. Defaults to a day; zero keeps none. This is a minimum, because
    /// rows are deleted by partition.
    #[must_use]
    pub fn keep_outbox(mut self, long: Duration) -> Self {
        self.keep_outbox = long;
        self
    }

    /// Connects.
    ///
    /// # Errors
    /// When the URL or the schema's name is invalid, the server cannot be reached or is too old, or a
    /// pooler in transaction mode stands between without [`Builder::behind_pooler`].
    pub async fn connect(self) -> Result<Postgres, StoreError> {
        let doing = "connecting to PostgreSQL";
        let schema = Identifier::new("the schema", &self.schema).map_err(|e| e.while_doing(doing))?;
        let mut hosts = Hosts::of(&self.url, |url| self.options(url)).map_err(|e| e.while_doing(doing))?;
        let doing = format!("{doing}{}", describe_hosts(hosts.all()));
        let failed = |problem: Problem| problem.while_doing(&doing);
        let patience = if self.at_once { Duration::ZERO } else { self.acquire_timeout };
        let options = hosts.first(patience).await.map_err(failed)?;
        let cutoff = Arc::new(ConnectionCutoff::default());
        let session_timeouts = Arc::new(SessionTimeouts::default());
        let pool = self.pool(&options, &cutoff, &session_timeouts);
        let relay = self.relay_pool(&options, &cutoff);
        let server = self.check(&pool, &options).await.map_err(failed)?;
        let (lost, sql) = (cutoff.lost.clone(), Statements::new(&schema));
        let inner = Arc::new(Inner {
            request_permits: Arc::new(Semaphore::new(request_permits(self.connections))),
            spares: Spares::new(pool.clone()),
            pool,
            relay: relay.into(),
            failed_over: Notify::new(),
            anchored: AnchoredStatements::new(&sql),
            sql,
            wake: Wake::new(&schema, (!self.behind_pooler).then_some(options)),
            schema,
            cutoff,
            session_timeouts,
            behind_pooler: self.behind_pooler,
            partition_rows: self.partition_rows,
            attaching: Default::default(),
            keep_outbox: self.keep_outbox,
            reader: Reader::default(),
            connect_failure: Default::default(),
            has_large_rows: AtomicBool::default(),
            expectations: Expectations::default(),
        });
        tokio::spawn(failover::follow(hosts, server, Arc::downgrade(&inner), lost));
        Ok(Postgres { inner })
    }

    fn options(&self, url: &str) -> Result<PgConnectOptions, Problem> {
        let known = ["postgres://", "postgresql://"].iter().any(|scheme| url.starts_with(scheme));
        let options =
            PgConnectOptions::from_str(&without_key_password(url)).ok().filter(|_| known).ok_or(Problem::Url)?;
        let options =
            if options.get_application_name().is_none() { options.application_name("malote") } else { options };
        // what a server of today does by itself, and what PgBouncer refuses
        Ok(options.extra_float_digits(None).disable_statement_logging())
    }

    fn pool(
        &self,
        options: &PgConnectOptions,
        cutoff: &Arc<ConnectionCutoff>,
        session_timeouts: &Arc<SessionTimeouts>,
    ) -> PgPool {
        let (after, session_timeouts) = (cutoff.clone(), session_timeouts.clone());
        let behind_pooler = self.behind_pooler;
        self.pool_options(cutoff)
            .max_connections(self.connections)
            .after_connect(move |connection, _| {
                let session_timeouts = session_timeouts.clone();
                Box::pin(async move {
                    keep_alive(connection).await?;
                    session_timeouts.ask(connection).await
                })
            })
            .after_release(move |connection, is| {
                let trusted = after.covers(is.age);
                Box::pin(async move {
                    if trusted { clean(connection, behind_pooler).await.map(|()| true) } else { Ok(false) }
                })
            })
            .connect_lazy_with(options.clone())
    }

    /// The relay has its own connections, so that handlers cannot starve it. Only its statements run on them, so they
    /// need no check when they return.
    fn relay_pool(&self, options: &PgConnectOptions, cutoff: &Arc<ConnectionCutoff>) -> PgPool {
        let pool = self.pool_options(cutoff).max_connections(2);
        pool.after_connect(|connection, _| Box::pin(keep_alive(connection))).connect_lazy_with(for_relay(options))
    }

    /// Neither pool tests a connection before use; both discard those older than the cutoff.
    fn pool_options(&self, cutoff: &Arc<ConnectionCutoff>) -> PgPoolOptions {
        let cutoff = cutoff.clone();
        PgPoolOptions::new()
            .acquire_timeout(self.acquire_timeout)
            .max_lifetime(MAX_LIFETIME)
            .test_before_acquire(false)
            .before_acquire(move |_, is| Box::pin(std::future::ready(Ok(cutoff.covers(is.age)))))
    }

    async fn check(&self, pool: &PgPool, options: &PgConnectOptions) -> Result<ServerRun, Problem> {
        if self.at_once {
            let answer = tokio::time::timeout(self.acquire_timeout, options.connect()).await;
            let none =
                || io::Error::new(io::ErrorKind::TimedOut, format!("no answer within {:?}", self.acquire_timeout));
            answer.map_err(|_| sqlx::Error::Io(none()))??.close().await?;
        }
        let mut connection = match pool.acquire().await {
            // the pool kept retrying, and hides the underlying error
            Err(sqlx::Error::PoolTimedOut) => {
                return Err(connect_error(options).await.into());
            }
            done => done?,
        };
        let version = connection.server_version_num().unwrap_or(0) / 10_000;
        if version < 15 {
            return Err(Problem::Old(version));
        }
        if !self.behind_pooler && shares_backend(&mut connection, options).await? {
            return Err(Problem::Pooler);
        }
        Ok(ServerRun::of(&mut *connection).await?)
    }
}

/// How many connections external callers may hold at once; the rest are for background tasks.
fn request_permits(connections: u32) -> usize {
    connections.saturating_sub(RESERVED_CONNECTIONS).max(1) as usize
}

/// For the relay's connections the planner is told what it cannot know: a partition that is empty now will be large when the
/// same plan is used again. A scan that cannot be avoided then seems to cost more than anything, for which the server would
/// compile the statement anew each time; that takes a second. Plans are kept: planning a read of a few rows costs more than
/// running it.
pub(crate) fn for_relay(options: &PgConnectOptions) -> PgConnectOptions {
    options.clone().options([
        ("enable_seqscan", "off"),
        ("enable_bitmapscan", "off"),
        ("jit", "off"),
        ("plan_cache_mode", "force_generic_plan"),
    ])
}

/// Enables TCP keepalives, so that the server notices a dead client.
async fn keep_alive(connection: &mut PgConnection) -> Result<(), sqlx::Error> {
    // by the simple protocol, which prepares nothing
    connection.execute(include_str!("../sql/keep_alive.sql")).await.map(drop)
}

/// Describes the hosts for an error message, unless an unescaped password may have been parsed as part of one.
fn describe_hosts(hosts: &[PgConnectOptions]) -> String {
    let Some(first) = hosts.first() else { return String::new() };
    let database = first.get_database().unwrap_or_else(|| first.get_username());
    let place = |options: &PgConnectOptions| match options.get_socket() {
        Some(socket) => socket.display().to_string(),
        None => format!("{}:{}", options.get_host(), options.get_port()),
    };
    let at = hosts.iter().map(place).collect::<Vec<_>>().join(" and ");
    if at.contains('@') || database.contains('@') {
        return String::new();
    }
    format!(" at {at}, database {database:?}")
}

/// The error that prevents a connection.
async fn connect_error(options: &PgConnectOptions) -> sqlx::Error {
    match tokio::time::timeout(PROBE_TIMEOUT, options.connect()).await {
        Ok(Err(error)) => error,
        _ => sqlx::Error::PoolTimedOut,
    }
}

/// Detects a pooler: two sessions share a backend, or one session sees two. Prepared statements would then be lost or
/// mixed up.
pub(crate) async fn shares_backend(first: &mut PgConnection, options: &PgConnectOptions) -> Result<bool, sqlx::Error> {
    let before = backend(first).await?;
    let mut second = options.connect().await?;
    second.execute("BEGIN").await?;
    let other = backend(&mut second).await?;
    second.execute("ROLLBACK").await?;
    second.close().await?;
    Ok(other == before || backend(first).await? != before)
}

/// The server process behind a session; by the simple protocol, which prepares nothing.
async fn backend(connection: &mut PgConnection) -> Result<i32, sqlx::Error> {
    let row = connection.fetch_one("SELECT pg_backend_pid()").await?;
    sqlx::Row::try_get(&row, 0)
}

/// Ends whatever the last borrower left open.
async fn clean(connection: &mut PgConnection, behind_pooler: bool) -> Result<(), sqlx::Error> {
    let quiet = async {
        match behind_pooler {
            // The next transaction may get another server connection. The cache cannot be turned off instead: sqlx then
            // uses unnamed statements, and loses one when it looks up a custom type.
            true => connection.clear_cached_statements().await,
            // sends nothing from the second time on, and waits for what is in flight
            false => connection.prepare("SELECT".into_sql_str()).await.map(drop),
        }
    };
    tokio::time::timeout(CLEAN_TIMEOUT, quiet).await.map_err(|late| sqlx::Error::Io(late.into()))??;
    // The pool tests the connection right after this, and waits for both answers together.
    connection.execute("BEGIN; ROLLBACK").now_or_never().transpose().map(drop)
}

/// Removes the key password, which the driver does not support and would log as an unknown parameter.
fn without_key_password(url: &str) -> String {
    let Some((place, parameters)) = url.split_once('?') else { return url.to_owned() };
    let is_known = |parameter: &&str| !parameter.to_ascii_lowercase().starts_with("sslpassword=");
    format!("{place}?{}", parameters.split('&').filter(is_known).collect::<Vec<_>>().join("&"))
}

/// Connections made before a certain moment are not to be trusted.
#[derive(Debug)]
pub(crate) struct ConnectionCutoff {
    start: Instant,
    /// Microseconds since `start`.
    since: AtomicU64,
    /// Notified when a server may be lost, and at the end.
    lost: Arc<Notify>,
}

impl Drop for ConnectionCutoff {
    fn drop(&mut self) {
        self.lost.notify_one();
    }
}

impl Default for ConnectionCutoff {
    fn default() -> Self {
        Self { start: Instant::now(), since: AtomicU64::new(0), lost: Arc::default() }
    }
}

impl ConnectionCutoff {
    pub(crate) fn covers(&self, age: Duration) -> bool {
        let made = self.start.elapsed().saturating_sub(age);
        made >= Duration::from_micros(self.since.load(Ordering::Relaxed))
    }

    /// Moves the cutoff to now.
    pub(crate) fn advance(&self) {
        let now = self.start.elapsed().as_micros().try_into().unwrap_or(u64::MAX);
        self.since.fetch_max(now, Ordering::Relaxed);
    }

    /// Moves the cutoff to now if the error shows that the server was lost.
    pub(crate) fn learn(&self, error: &(dyn Error + 'static)) {
        if invalidates_connection(error) {
            self.advance();
            self.lost.notify_one();
        }
        // the current host is unreachable
        if matches!(error.downcast_ref(), Some(sqlx::Error::PoolTimedOut)) {
            self.lost.notify_one();
        }
    }
}
