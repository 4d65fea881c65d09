//! Keeps the credentials for new connections current.
//!
//! The driver has no hook before it connects. So the password, `~/.pgpass` and the certificate files are read again at
//! intervals, and at once after a refused login.

use crate::{
    Problem,
    store::Inner,
    url::{Url, hosts::Hosts},
};
use malote_core::{BoxFuture, chain};
use std::{
    error::Error,
    path::PathBuf,
    sync::{Arc, Weak},
    time::Duration,
};
use tokio::{
    sync::Notify,
    time::{sleep, timeout},
};

/// Well below the 15 minutes for which the shortest-lived tokens, those of RDS, are valid.
const INTERVAL: Duration = Duration::from_secs(60);
/// The interval for a password file, and after a failure.
const SHORT_INTERVAL: Duration = Duration::from_secs(5);
/// The least time between two refreshes, however many logins are refused.
const PAUSE: Duration = Duration::from_secs(1);
const PROVIDER_TIMEOUT: Duration = Duration::from_secs(30);

pub(crate) type BoxError = Box<dyn Error + Send + Sync>;

/// The source of a password that changes.
#[derive(Clone)]
pub(crate) enum Password {
    File(PathBuf),
    Provider(Arc<dyn Fn() -> BoxFuture<'static, Result<String, BoxError>> + Send + Sync>),
}

impl Password {
    async fn get(&self) -> Result<String, String> {
        match self {
            Self::File(path) => {
                let failed = |why: &str| format!("cannot read password_file {}: {why}", path.display());
                let text = tokio::fs::read_to_string(path).await.map_err(|error| failed(&error.to_string()))?;
                match text.trim_start_matches('\u{feff}').trim_end_matches(['\r', '\n']) {
                    // as it is while it is being rewritten
                    "" => Err(failed("it is empty")),
                    password => Ok(password.to_owned()),
                }
            }
            Self::Provider(provide) => match timeout(PROVIDER_TIMEOUT, provide()).await {
                Ok(password) => password.map_err(|error| format!("the password provider failed: {}", chain(&*error))),
                Err(_) => Err(format!("the password provider timed out after {PROVIDER_TIMEOUT:?}")),
            },
        }
    }
}

/// A URL, and the source of its password.
pub(crate) struct Credentials {
    pub(crate) url: Url,
    pub(crate) password: Option<Password>,
}

impl Credentials {
    /// The URL's hosts, with the current credentials.
    pub(crate) async fn load(&self) -> Result<Hosts, Problem> {
        let password = match &self.password {
            Some(source) => Some(source.get().await.map_err(Problem::NoConnection)?),
            None => None,
        };
        let options =
            |url: &str| Ok(password.iter().fold(self.url.options(url)?, |options, new| options.password(new)));
        Hosts::of(&self.url.plain, options)
    }

    /// Runs until the store is dropped or closed. `refused` signals a refused login.
    pub(crate) async fn keep_current(self, hosts: Hosts, store: Weak<Inner>, refused: Arc<Notify>) {
        let mut is_failing = false;
        loop {
            let is_urgent = is_failing || matches!(self.password, Some(Password::File(_)));
            let _ = timeout(if is_urgent { SHORT_INTERVAL } else { INTERVAL }, refused.notified()).await;
            let Some(pool) = store.upgrade().map(|store| store.pool.clone()).filter(|pool| !pool.is_closed()) else {
                return;
            };
            let loaded = self.load().await.map(|current| hosts.update(&current, &pool));
            match (&loaded, is_failing) {
                (Err(error), false) => tracing::warn!(%error, "cannot refresh the password; using the previous one"),
                (Ok(()), true) => tracing::info!("the password was refreshed"),
                _ => {}
            }
            is_failing = loaded.is_err();
            drop(pool);
            sleep(PAUSE).await;
        }
    }
}
