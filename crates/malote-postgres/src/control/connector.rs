//! Opens control connections.

use crate::{connect::credentials::Credentials, url::hosts::ServerRun};
use sqlx::{
    AssertSqlSafe, Executor, PgPool,
    postgres::{PgConnectOptions, PgListener, PgPoolOptions},
};
use std::{sync::Arc, time::Duration};
use tokio::sync::watch;

pub(crate) struct Connector {
    pub(crate) target: Target,
    /// The statements for a new session; none behind a pooler.
    pub(crate) setup: Option<Arc<str>>,
    pub(crate) timeout: Duration,
}

pub(crate) enum Target {
    /// The current host and credentials of this pool.
    Pool(PgPool),
    /// The parameter `listen_url`, which must lead to the pool's server.
    Direct(Box<Credentials>, watch::Receiver<ServerRun>),
}

impl Connector {
    /// The driver listens only on a pooled connection, and keeps an abandoned one until it answers. This pool allows one
    /// successor meanwhile, so blocked statements cannot pile up on the server.
    pub(super) fn slots(&self) -> PgPool {
        let pool = PgPoolOptions::new().max_connections(2).max_lifetime(None).idle_timeout(None);
        let pool = pool.acquire_timeout(self.timeout).after_release(|_, _| Box::pin(async { Ok(false) }));
        pool.connect_lazy_with(PgConnectOptions::new_without_pgpass())
    }

    pub(super) async fn connect(&self, slots: &PgPool) -> Result<PgListener, sqlx::Error> {
        slots.set_connect_options(self.options().await?);
        let mut connection = PgListener::connect_with(slots).await?;
        connection.eager_reconnect(false);
        if let Target::Direct(_, server) = &self.target
            && ServerRun::of(&mut connection).await? != *server.borrow()
        {
            return Err(sqlx::Error::Configuration("listen_url leads to another server or database".into()));
        }
        if let Some(setup) = &self.setup {
            connection.execute(AssertSqlSafe(setup.clone())).await?;
        }
        Ok(connection)
    }

    pub(super) async fn options(&self) -> Result<PgConnectOptions, sqlx::Error> {
        match &self.target {
            Target::Pool(pool) if pool.is_closed() => Err(sqlx::Error::PoolClosed),
            Target::Pool(pool) => Ok((*pool.connect_options()).clone()),
            Target::Direct(credentials, _) => {
                let options = async { credentials.load().await?.first(Duration::ZERO).await };
                options.await.map_err(|problem| sqlx::Error::Configuration(problem.into()))
            }
        }
    }
}
