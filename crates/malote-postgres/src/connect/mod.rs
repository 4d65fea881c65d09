//! Connecting: finds the server, checks it, and assembles the store.

mod budget;
mod builder;
pub(crate) mod credentials;
mod cutoff;
pub(crate) mod failover;
pub(crate) mod failure;
mod pooler;
mod pools;

pub(crate) use budget::{DEFAULT_BUDGET, parse_budget};
pub use builder::Builder;
pub(crate) use cutoff::{ConnectionCutoff, is_refused_login};
pub(crate) use pooler::shares_backend;

use crate::{
    Problem,
    connect::credentials::{Credentials, Password},
    control::{Connector, Control, Target},
    outbox::{append::AppendStatements, wake::Wake},
    pool::Pool,
    sql::{AnchoredStatements, Statements, identifier::Identifier},
    store::{Inner, Postgres},
    url::{
        Url,
        hosts::{Hosts, ServerRun},
        invalid, search_path_in,
    },
};
use builder::Source;
use malote_core::{Expectations, StoreError};
use pools::{PoolState, RELAY_SETTINGS, session_setup};
use sqlx::{AssertSqlSafe, ConnectOptions, Connection, Executor, PgPool, postgres::PgConnectOptions};
use std::{
    io,
    sync::{Arc, atomic::AtomicBool},
    time::{Duration, Instant},
};
use tokio::sync::{Notify, Semaphore, watch};

/// Connections reserved for background tasks, if the pool is larger.
const RESERVED_CONNECTIONS: u32 = 2;

/// The search path of malote's own connections. In another schema, any role with `CREATE` could add a function that matches a call
/// more closely than the built-in one.
const OWN_PATH: &str = "pg_catalog, pg_temp";
/// The same for one transaction, as behind a pooler.
pub(crate) const SET_LOCAL_OWN_PATH: &str = "SET LOCAL search_path = pg_catalog, pg_temp";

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
        let search_path = match self.is_private {
            true => Some(OWN_PATH.to_owned()),
            false => url.and_then(|url| url.search_path.clone().or_else(|| search_path_in(options.get_options()?))),
        };
        let set_path = |is_local| search_path.as_ref().map(|path| set_config("search_path", path, is_local));
        let (size, log) = url.map_or(Ok((0, None)), |url| self.divide_budget(url, &options)).map_err(failed)?;
        let state = PoolState::default();
        let (pool, is_shared) = match &self.source {
            Source::Pool(pool) => (pool.clone(), true),
            Source::Url(_) => (self.pool(&options, size, &state), false),
        };
        let probes = !self.behind_pooler && declared.is_none();
        let session_path = set_path(false).filter(|_| !self.behind_pooler && !is_shared);
        let (server, role) = self.check(&pool, &state, probes, session_path).await.map_err(failed)?;
        let server = watch::Sender::new(server);
        // the application's hooks may have switched the role
        let set_role = |is_local| is_shared.then(|| set_config("role", &role, is_local));
        let own_path = set_config("search_path", OWN_PATH, false);
        let setup = [own_path.clone()].into_iter().chain(set_role(false)).chain([RELAY_SETTINGS.to_owned()]);
        let control = self.control(Target::Pool(pool.clone()), (!self.behind_pooler).then(|| session_setup(setup)));
        let direct = self.listen_credentials(url, &options).map_err(failed)?;
        let direct = direct
            .map(|to| self.control(Target::Direct(Box::new(to), server.subscribe()), Some(session_setup([own_path]))));
        let url_warnings = url.map(|url| url.warnings.clone()).unwrap_or_default();
        url_warnings.iter().for_each(|warning| tracing::warn!("{warning}"));
        let (lost, refused) = (state.cutoff.lost.clone(), state.cutoff.refused.clone());
        let inner = Inner {
            server,
            budget: url.and_then(|url| url.budget).or(self.budget),
            set_local_path: set_path(true),
            set_local_role: set_role(true),
            url_warnings,
            ..self.inner(schema, pool, state, control, direct)
        };
        let inner = Arc::new(inner);
        if let Some(credentials) = credentials {
            tokio::spawn(credentials.keep_current(hosts.clone(), Arc::downgrade(&inner), refused));
        }
        tokio::spawn(failover::follow(hosts, Arc::downgrade(&inner), lost));
        if !is_shared {
            tokio::spawn(Pool::shrink_when_quiet(Arc::downgrade(&inner.sessions)));
        }
        if let Some(log) = log {
            log.use_connections_of(&inner);
        }
        Ok(Postgres { inner })
    }

    /// A store whose pools are closed, and which has no listener.
    pub(crate) async fn offline() -> Postgres {
        let (builder, options) =
            (Self::new("").behind_pooler(true), PgConnectOptions::new_without_pgpass().socket("/dev/null"));
        let pool = PgPool::connect_lazy_with(options);
        pool.close().await;
        let schema = Identifier::new("the schema", &builder.schema).expect("the default is valid");
        let control = builder.control(Target::Pool(pool.clone()), None);
        Postgres { inner: Arc::new(builder.inner(schema, pool, PoolState::default(), control, None)) }
    }

    fn control(&self, target: Target, setup: Option<Arc<str>>) -> Arc<Control> {
        Arc::new(Control::new(Connector { target, setup, timeout: self.timeout() }))
    }

    /// The credentials of `listen_url`, which applies only behind a pooler.
    fn listen_credentials(&self, url: Option<&Url>, pooler: &PgConnectOptions) -> Result<Option<Credentials>, Problem> {
        let Some(text) = url.and_then(|url| url.listen_url.as_ref()).filter(|_| self.behind_pooler) else {
            return Ok(None);
        };
        let named = |problem: Problem| invalid(format!("listen_url: {problem}"));
        let url = Url::parse(text, &|name| std::env::var(name).ok()).map_err(named)?;
        let is_pooler = |host: &PgConnectOptions| {
            (host.get_host(), host.get_port(), host.get_socket(), host.get_database())
                == (pooler.get_host(), pooler.get_port(), pooler.get_socket(), pooler.get_database())
        };
        if Hosts::of(&url.plain, |host| url.options(host)).map_err(named)?.all().iter().any(is_pooler) {
            return Err(invalid("listen_url names the pooler; it must lead directly to the server"));
        }
        let password = url.password_file.clone().map(Password::File).or(self.password.clone());
        Ok(Some(Credentials { url, password }))
    }

    fn inner(
        &self,
        schema: Identifier,
        pool: PgPool,
        PoolState { cutoff, defaults, activity, .. }: PoolState,
        control: Arc<Control>,
        direct: Option<Arc<Control>>,
    ) -> Inner {
        let (sql, is_shared) = (Statements::new(&schema), matches!(self.source, Source::Pool(_)));
        let size = pool.options().get_max_connections();
        let permits = |reserved| Arc::new(Semaphore::new(size.saturating_sub(reserved).max(1) as usize));
        let listening = direct.clone().or((!self.behind_pooler).then(|| control.clone()));
        Inner {
            request_permits: permits(RESERVED_CONNECTIONS),
            handler_permits: permits(u32::from(self.connections.is_none() && !is_shared)),
            sessions: Pool::new(pool.clone(), cutoff.clone(), activity, !self.behind_pooler && !is_shared, self.is_log),
            pool,
            is_shared,
            is_log: self.is_log,
            control,
            direct,
            budget: None,
            large_counts: Default::default(),
            server: watch::Sender::default(),
            failed_over: Notify::new(),
            anchored: AnchoredStatements::new(&sql),
            appends: AppendStatements::new(&sql),
            sql,
            wake: Wake::new(&schema, listening),
            schema,
            cutoff,
            defaults,
            behind_pooler: self.behind_pooler,
            set_local_path: None,
            set_local_role: None,
            url_warnings: Vec::new(),
            pruned: Default::default(),
            keep_outbox: self.keep_outbox,
            replanned: Instant::now().into(),
            connect_failure: Default::default(),
            has_large_rows: AtomicBool::default(),
            horizon_schedule: Default::default(),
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

    /// Checks the server on the pool's first connection, and returns it with the role of the pool's sessions.
    async fn check(
        &self,
        pool: &PgPool,
        PoolState { defaults, set_path, .. }: &PoolState,
        probes: bool,
        session_path: Option<String>,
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
            // a return to the pool would prepare a statement on the pooler's server connection
            let _ = connection.close().await;
            return Err(Problem::Pooler);
        }
        // not before the probe: the path would stay on a pooler's server connection
        if let Some(statement) = session_path {
            connection.execute(AssertSqlSafe(set_path.get_or_init(|| statement).clone())).await?;
        }
        defaults.ask(&mut connection).await?;
        defaults.encoding.load(&mut connection).await?;
        let role = sqlx::Row::try_get(&connection.fetch_one("SELECT current_user::text").await?, 0)?;
        Ok((ServerRun::of(&mut *connection).await?, role))
    }
}

/// A statement that changes a setting to any text, for the session or the transaction.
pub(crate) fn set_config(name: &'static str, value: &str, is_local: bool) -> String {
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
        false if text.contains("MULE_INTERNAL") => Some("malote cannot use this encoding; move to a database in UTF8"),
        false => url.and_then(|url| url.tls.advice(&text)),
    };
    advice.map_or(problem, |advice| invalid(format!("{text}; {advice}")))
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
pub(crate) async fn connect_error(options: &PgConnectOptions) -> sqlx::Error {
    match tokio::time::timeout(PROBE_TIMEOUT, options.connect()).await {
        Ok(Err(error)) => error,
        _ => sqlx::Error::PoolTimedOut,
    }
}
