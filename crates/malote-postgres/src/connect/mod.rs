//! Connecting: finds the server, checks it, and assembles the store.

mod builder;
mod cutoff;
mod pooler;
mod pools;

pub use builder::Builder;
pub(crate) use builder::PARTITION_ROWS;
pub(crate) use cutoff::{ConnectionCutoff, is_refused_login};
pub(crate) use pooler::shares_backend;

use crate::{
    Problem,
    credentials::{Credentials, Password},
    failover,
    hosts::{Hosts, ServerRun},
    identifier::Identifier,
    reader::Reader,
    spares::Spares,
    sql::{AnchoredStatements, Statements},
    store::{Inner, Postgres, SessionDefaults},
    url::{Url, invalid, search_path_in},
    wake::Wake,
};
use builder::Source;
use malote_core::{Expectations, StoreError};
use sqlx::{ConnectOptions, Connection, Executor, PgPool, postgres::PgConnectOptions};
use std::{
    io,
    sync::{Arc, atomic::AtomicBool},
    time::Duration,
};
use tokio::sync::{Notify, Semaphore};

/// Connections reserved for background tasks, if the pool is larger.
const RESERVED_CONNECTIONS: u32 = 2;

/// The timeout of the extra connection that diagnoses a connection failure.
pub(crate) const PROBE_TIMEOUT: Duration = Duration::from_secs(2);

impl Builder {
    async fn open(mut self) -> Result<Postgres, StoreError> {
        let doing = "connecting to PostgreSQL";
        let schema = Identifier::new("the schema", &self.schema).map_err(|e| e.while_doing(doing))?;
        let (mut hosts, credentials) = self.hosts().await.map_err(|e| e.while_doing(doing))?;
        let url = credentials.as_ref().map(|credentials| &credentials.url);
        let doing = format!("{doing}{}", describe_hosts(&hosts.all()));
        let failed = |problem: Problem| with_advice(problem, url).while_doing(&doing);
        let declared = url.and_then(|url| url.behind_pooler);
        self.behind_pooler |= declared == Some(true);
        let patience = if self.at_once { Duration::ZERO } else { self.acquire_timeout };
        let options = hosts.first(patience).await.map_err(failed)?;
        let search_path =
            url.and_then(|url| url.search_path.clone().or_else(|| search_path_in(options.get_options()?)));
        let set_path = |is_local| search_path.as_ref().map(|path| set_config("search_path", path, is_local));
        let (cutoff, defaults) = (Arc::new(ConnectionCutoff::default()), Arc::new(SessionDefaults::default()));
        let mut probes = !self.behind_pooler && declared.is_none();
        if probes && search_path.is_some() {
            // first without the search path, which would stay on a pooler's server connection
            let plain = self.pool(&options, &cutoff, &defaults, None);
            let checked = self.check(&plain, &defaults, true).await;
            plain.close().await;
            checked.map_err(failed)?;
            probes = false;
        }
        let (pool, is_shared) = match &self.source {
            Source::Pool(pool) => (pool.clone(), true),
            Source::Url(_) => (self.pool(&options, &cutoff, &defaults, set_path(false)), false),
        };
        let (server, role) = self.check(&pool, &defaults, probes).await.map_err(failed)?;
        // the application's hooks may have switched the role
        let relay_setup = set_path(false).into_iter().chain(is_shared.then(|| set_config("role", &role, false)));
        let relay = self.relay_pool(&options, &cutoff, relay_setup.collect());
        let url_warnings = url.map(|url| url.warnings.clone()).unwrap_or_default();
        url_warnings.iter().for_each(|warning| tracing::warn!("{warning}"));
        let (lost, refused) = (cutoff.lost.clone(), cutoff.refused.clone());
        let mut inner = self.inner(schema, options, pool, relay, cutoff, defaults);
        (inner.set_local_path, inner.url_warnings) = (set_path(true), url_warnings);
        let inner = Arc::new(inner);
        if let Some(credentials) = credentials {
            tokio::spawn(credentials.keep_current(hosts.clone(), Arc::downgrade(&inner), refused));
        }
        tokio::spawn(failover::follow(hosts, server, Arc::downgrade(&inner), lost));
        Ok(Postgres { inner })
    }

    /// A store whose pools are closed, and which has no listener.
    pub(crate) async fn offline() -> Postgres {
        let (builder, options) =
            (Self::new("").behind_pooler(true), PgConnectOptions::new_without_pgpass().socket("/dev/null"));
        let pool = PgPool::connect_lazy_with(options.clone());
        pool.close().await;
        let schema = Identifier::new("the schema", &builder.schema).expect("the default is valid");
        Postgres { inner: Arc::new(builder.inner(schema, options, pool.clone(), pool, Arc::default(), Arc::default())) }
    }

    fn inner(
        &self,
        schema: Identifier,
        options: PgConnectOptions,
        pool: PgPool,
        relay: PgPool,
        cutoff: Arc<ConnectionCutoff>,
        defaults: Arc<SessionDefaults>,
    ) -> Inner {
        let sql = Statements::new(&schema);
        Inner {
            request_permits: Arc::new(Semaphore::new(request_permits(pool.options().get_max_connections()))),
            spares: Spares::new(pool.clone()),
            followed: Arc::new(options.clone()).into(),
            pool,
            is_shared: matches!(self.source, Source::Pool(_)),
            relay: relay.into(),
            failed_over: Notify::new(),
            anchored: AnchoredStatements::new(&sql),
            sql,
            wake: Wake::new(&schema, (!self.behind_pooler).then_some(options)),
            schema,
            cutoff,
            defaults,
            behind_pooler: self.behind_pooler,
            set_local_path: None,
            url_warnings: Vec::new(),
            partition_rows: self.partition_rows,
            attaching: Default::default(),
            keep_outbox: self.keep_outbox,
            reader: Reader::default(),
            connect_failure: Default::default(),
            has_large_rows: AtomicBool::default(),
            expectations: Expectations::default(),
        }
    }

    /// The hosts, and their credentials unless the application's pool has them.
    async fn hosts(&self) -> Result<(Hosts, Option<Credentials>), Problem> {
        match &self.source {
            Source::Pool(_) if self.password.is_some() => Err(invalid(
                "password_provider needs a URL; to change the password of a pool, call its set_connect_options",
            )),
            Source::Pool(pool) => Ok((Hosts::of_pool(pool), None)),
            Source::Url(url) => {
                let url = Url::parse(url, &|name| std::env::var(name).ok())?;
                let password = self.password.clone().or(url.password_file.clone().map(Password::File));
                let credentials = Credentials { url, password };
                Ok((credentials.load().await?, Some(credentials)))
            }
        }
    }

    fn timeout(&self) -> Duration {
        match &self.source {
            Source::Url(_) => self.acquire_timeout,
            Source::Pool(pool) => pool.options().get_acquire_timeout(),
        }
    }

    /// Checks the server, and returns it with the role of the pool's sessions.
    async fn check(
        &self,
        pool: &PgPool,
        defaults: &SessionDefaults,
        probes: bool,
    ) -> Result<(ServerRun, String), Problem> {
        let options = pool.connect_options();
        if self.at_once {
            let answer = tokio::time::timeout(self.timeout(), options.connect()).await;
            let none = || io::Error::new(io::ErrorKind::TimedOut, format!("no answer within {:?}", self.timeout()));
            answer.map_err(|_| sqlx::Error::Io(none()))??.close().await?;
        }
        let mut connection = match pool.acquire().await {
            // the pool kept retrying, and hides the underlying error
            Err(sqlx::Error::PoolTimedOut) => {
                return Err(connect_error(&options).await.into());
            }
            done => done?,
        };
        let version = connection.server_version_num().unwrap_or(0) / 10_000;
        if version < 15 {
            return Err(Problem::Old(version));
        }
        if probes && shares_backend(&mut connection, &options).await? {
            return Err(Problem::Pooler);
        }
        defaults.ask(&mut connection).await?;
        let role = sqlx::Row::try_get(&connection.fetch_one("SELECT current_user::text").await?, 0)?;
        Ok((ServerRun::of(&mut *connection).await?, role))
    }
}

/// A statement that changes a setting to any text, for the session or the transaction.
fn set_config(name: &'static str, value: &str, is_local: bool) -> String {
    format!("SELECT set_config('{name}', E'{}', {is_local})", value.replace('\\', "\\\\").replace('\'', "''"))
}

/// Adds the fix to a connection error whose own text does not lead to it.
fn with_advice(problem: Problem, url: Option<&Url>) -> Problem {
    let text = problem.to_string();
    // as PgBouncer and RDS Proxy say it
    let refuses_options = ["startup parameter: options", "parameter in options", "command-line options"];
    let advice = match refuses_options.iter().any(|words| text.contains(words)) {
        true => {
            Some("remove `options` from the URL: use search_path=NAME there, and ALTER ROLE … SET for other settings")
        }
        false => url.and_then(|url| url.tls.advice(&text)),
    };
    advice.map_or(problem, |advice| invalid(format!("{text}; {advice}")))
}

/// How many connections external callers may hold at once; the rest are for background tasks.
fn request_permits(connections: u32) -> usize {
    connections.saturating_sub(RESERVED_CONNECTIONS).max(1) as usize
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
