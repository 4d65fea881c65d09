//! [`Builder`]: the settings of a store.

use crate::{
    Log, Postgres,
    connect::credentials::{BoxError, Password},
};
use futures::FutureExt;
use malote_core::StoreError;
use sqlx::PgPool;
use std::{error::Error, sync::Arc, time::Duration};

/// Where connections come from.
#[derive(Clone)]
pub(super) enum Source {
    Url(String),
    Pool(PgPool),
}

/// Settings of a [`Postgres`].
#[derive(Clone)]
pub struct Builder {
    pub(super) source: Source,
    pub(super) password: Option<Password>,
    pub(super) schema: String,
    /// A pool size, which overrides the budget.
    pub(super) connections: Option<u32>,
    pub(super) budget: Option<u32>,
    pub(super) log: Option<Log>,
    pub(super) acquire_timeout: Duration,
    pub(super) at_once: bool,
    pub(super) behind_pooler: bool,
    /// Whether only the log's statements run on the pool.
    pub(super) is_log: bool,
    /// Whether no statement of the application runs on the pool.
    pub(super) is_private: bool,
    pub(super) keep_outbox: Duration,
}

// 0.1.0 and 0.2.0 have these auto traits, which a pool or a callback would remove.
impl std::panic::UnwindSafe for Builder {}
impl std::panic::RefUnwindSafe for Builder {}

impl Builder {
    /// Creates a builder for `postgres://user:password@host:port/database`. With several comma-separated hosts and
    /// `?target_session_attrs=read-write`, it finds the primary, also after a failover.
    ///
    /// Besides the driver's parameters, the URL may have these:
    ///
    /// | parameter | effect |
    /// |---|---|
    /// | `pooler=transaction` | see [`behind_pooler`](Self::behind_pooler); `session` or `none` skips the detection |
    /// | `listen_url=URL` | behind such a pooler, a percent-encoded URL that bypasses it, for notifications |
    /// | `connections=N` | see [`connection_budget`](Self::connection_budget) |
    /// | `password_file=PATH` | reads the password from a file, again every 5 s and after a refused login |
    /// | `search_path=a,b`, `currentSchema=a`, `schema=a` | sets the search path for your own tables |
    /// | `sslrootcert=system` | verifies the server against the system's trusted roots |
    pub fn new(url: impl Into<String>) -> Self {
        Self::of(Source::Url(url.into()))
    }

    /// Creates a builder that shares the application's pool; see [`Postgres::from_pool`]. The pool's own size, timeout and
    /// credentials apply, so [`connections`](Self::connections) and [`acquire_timeout`](Self::acquire_timeout) have no
    /// effect.
    pub fn from_pool(pool: PgPool) -> Self {
        Self::of(Source::Pool(pool))
    }

    fn of(source: Source) -> Self {
        Self {
            source,
            password: None,
            schema: "malote".into(),
            connections: None,
            budget: None,
            log: None,
            acquire_timeout: Duration::from_secs(10),
            at_once: false,
            behind_pooler: false,
            is_log: false,
            is_private: false,
            keep_outbox: Duration::from_secs(24 * 3600),
        }
    }

    pub(crate) fn for_log(self) -> Self {
        Self { is_log: true, ..self.private() }
    }

    /// For the command: only malote's own statements run on the pool, so it ignores the search path of role and URL.
    #[doc(hidden)]
    #[must_use]
    pub fn private(self) -> Self {
        Self { is_private: true, ..self }
    }

    /// The schema of malote's tables; `malote` by default.
    #[must_use]
    pub fn schema(mut self, name: impl Into<String>) -> Self {
        self.schema = name.into();
        self
    }

    /// Sets a callback for a password or token that changes. It replaces the password of the URL.
    ///
    /// It is called when the store connects, then every minute and after a refused login. It must return a password
    /// that stays valid for longer than that. If a later call fails, the previous password stays in use.
    ///
    /// ```no_run
    /// # async fn fetch_token() -> std::io::Result<String> { Ok(String::new()) }
    /// # async fn f(url: &str) -> Result<(), malote_core::StoreError> {
    /// # use malote_postgres::Postgres;
    /// let store = Postgres::builder(url).password_provider(fetch_token).connect().await?;
    /// # Ok(())
    /// # }
    /// ```
    #[must_use]
    pub fn password_provider<F, E>(mut self, provide: impl Fn() -> F + Send + Sync + 'static) -> Self
    where
        F: Future<Output = Result<String, E>> + Send + 'static,
        E: Into<Box<dyn Error + Send + Sync>>,
    {
        let provide = move || provide().map(|password| password.map_err(Into::<BoxError>::into)).boxed();
        self.password = Some(Password::Provider(Arc::new(provide)));
        self
    }

    /// Sets how many connections this store and its PostgreSQL log may open together. The URL parameter `connections`
    /// takes precedence. Defaults to 13; the minimum is 5, or 3 if both [share a database](Self::log).
    ///
    /// One connection serves leases and notifications. A [named log](Self::log) takes what it uses: two connections by
    /// default. Otherwise a fifth of the budget, and at least two, is reserved for one.
    /// The rest is the pool, which shrinks to one connection while the process is idle.
    #[must_use]
    pub fn connection_budget(mut self, connections: u32) -> Self {
        self.budget = Some(connections);
        self
    }

    /// Names the log that shares the [budget](Self::connection_budget). If both URLs have the same host, database and
    /// user, the log uses the store's connections from then on, and none is reserved for it. A store with
    /// [its own pool size](Self::connections) or the application's pool shares nothing.
    ///
    /// ```no_run
    /// # async fn f(url: &str) -> Result<(), Box<dyn std::error::Error>> {
    /// # use malote_postgres::{Log, Postgres};
    /// let log = Log::connect(url).await?;
    /// let store = Postgres::builder(url).connection_budget(4).log(&log).connect().await?;
    /// # Ok(())
    /// # }
    /// ```
    #[must_use]
    pub fn log(mut self, log: &Log) -> Self {
        self.log = Some(log.clone());
        self
    }

    /// Sets the pool size, regardless of the [budget](Self::connection_budget). Two of these connections are reserved
    /// for background tasks. One more serves leases and notifications.
    #[must_use]
    pub fn connections(mut self, most: u32) -> Self {
        self.connections = Some(most.max(1));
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
    #[doc(hidden)]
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

    /// Enables support for a pooler in transaction mode, such as PgBouncer. Slower; off by default. The URL
    /// parameter `pooler=transaction` does the same. A pooler in session mode needs no setting.
    ///
    /// Each store operation then runs in its own transaction, which discards the server connection's earlier prepared
    /// statements. Without `listen_url`, the relay polls for rows from other processes. Your own statements work
    /// inside a `Tx`; on [`Postgres::pool`], only those without parameters do.
    #[must_use]
    pub fn behind_pooler(mut self, is: bool) -> Self {
        self.behind_pooler = is;
        self
    }

    /// Has no effect: published rows are deleted in batches.
    #[deprecated(note = "has no effect: the outbox no longer rotates partitions")]
    #[must_use]
    pub fn partition_rows(self, _rows: i64) -> Self {
        self
    }

    /// Sets how long published rows are kept for replay. Defaults to a day; zero keeps none.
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
        // boxed, because it would make its callers overflow the stack in unoptimised builds
        Box::pin(self.open()).await
    }
}
