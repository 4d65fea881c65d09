//! Several hosts in one URL: `postgres://user@one:5432,two:5432/shop?target_session_attrs=read-write`.
//!
//! The driver supports one host. This module tries each in turn and points the pools at the first suitable one, and
//! repeats that when a connection is lost or the server becomes read-only.

use crate::{Problem, connect::PROBE_TIMEOUT, store::Inner};
use sqlx::{ConnectOptions, Connection, Executor, Row, postgres::PgConnectOptions};
use std::{
    sync::{Arc, Weak},
    time::{Duration, Instant},
};
use tokio::sync::Notify;

/// The delay between attempts while no host is suitable.
const PAUSE: Duration = Duration::from_millis(200);

/// The hosts of a URL.
pub(crate) struct Hosts {
    all: Vec<PgConnectOptions>,
    /// Whether the host must accept writes.
    writes: bool,
}

impl Hosts {
    /// Parses a URL; `options` parses one with a single host.
    pub(crate) fn of(url: &str, options: impl Fn(&str) -> Result<PgConnectOptions, Problem>) -> Result<Self, Problem> {
        let (urls, wanted) = split_hosts(url).ok_or(Problem::Url)?;
        let writes = match wanted {
            None | Some("any") => false,
            Some("read-write" | "primary") => true,
            // of one host there is nothing to choose
            Some(_) if urls.len() < 2 => false,
            Some(_) => return Err(Problem::Refused("target_session_attrs may be any, read-write or primary here")),
        };
        Ok(Self { all: urls.iter().map(|url| options(url)).collect::<Result<_, _>>()?, writes })
    }

    pub(crate) fn all(&self) -> &[PgConnectOptions] {
        &self.all
    }

    /// Picks the initial host. A single host need not be reachable yet.
    pub(crate) async fn first(&self, patience: Duration) -> Result<PgConnectOptions, Problem> {
        if let ([only], false) = (&self.all[..], self.writes) {
            return Ok(only.clone());
        }
        let begun = Instant::now();
        loop {
            match self.find().await {
                Err(_) if begun.elapsed() < patience => tokio::time::sleep(PAUSE).await,
                done => return done,
            }
        }
    }

    /// Returns the first reachable and suitable host.
    async fn find(&self) -> Result<PgConnectOptions, Problem> {
        let mut why = Problem::Standby;
        for options in &self.all {
            match tokio::time::timeout(PROBE_TIMEOUT, self.is_suitable(options)).await {
                Ok(Ok(true)) => return Ok(options.clone()),
                Ok(Ok(false)) => {}
                // a wrong password is the same everywhere, and does not pass
                _ if why.refuses_login() => {}
                Ok(Err(error)) => why = error.into(),
                Err(_) => why = sqlx::Error::PoolTimedOut.into(),
            }
        }
        Err(why)
    }

    async fn is_suitable(&self, options: &PgConnectOptions) -> Result<bool, sqlx::Error> {
        let mut connection = options.connect().await?;
        // by the simple protocol, which prepares nothing
        let row = connection.fetch_one("SELECT current_setting('transaction_read_only') = 'off'").await?;
        connection.close().await?;
        // text, as everything is by that protocol
        Ok(!self.writes || row.try_get(0)?)
    }

    /// Redirects the store whenever its host is lost, until the store is dropped.
    pub(crate) async fn follow(self, store: Weak<Inner>, lost: Arc<Notify>) {
        loop {
            lost.notified().await;
            loop {
                let found = self.find().await;
                let Some(store) = store.upgrade() else { return };
                if let Ok(options) = &found {
                    store.redirect_to(options);
                    break;
                }
                drop(store);
                tokio::time::sleep(PAUSE).await;
            }
        }
    }
}

/// The URL once for each of its hosts, and the kind of server that is wanted, which the driver does not ask for.
fn split_hosts(url: &str) -> Option<(Vec<String>, Option<&str>)> {
    let (scheme, rest) = url.split_once("://")?;
    let (place, rest) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
    let (user, hosts) = place.split_at(place.rfind('@').map_or(0, |at| at + 1));
    let (path, query) = rest.split_once('?').unwrap_or((rest, ""));
    let wanted = query.split('&').find_map(|parameter| parameter.strip_prefix("target_session_attrs="));
    if !hosts.contains(',') && wanted.is_none() {
        return Some((vec![url.to_owned()], None));
    }
    let others = query.split('&').filter(|parameter| !parameter.starts_with("target_session_attrs="));
    let others = others.collect::<Vec<_>>().join("&");
    Some((hosts.split(',').map(|host| format!("{scheme}://{user}{host}{path}?{others}")).collect(), wanted))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_is_one_for_each_of_its_hosts() {
        let each = |url| split_hosts(url).map(|(urls, wanted)| (urls.join(" "), wanted));
        let cases = [
            ("postgres://u:p@h:1/d?sslmode=disable", "postgres://u:p@h:1/d?sslmode=disable", None),
            ("postgres://u:a,b@h/d", "postgres://u:a,b@h/d", None),
            ("postgres://h:1,[::1]:2/d", "postgres://h:1/d? postgres://[::1]:2/d?", None),
            (
                "postgres://u@a,b/d?x=1&target_session_attrs=read-write&y=2",
                "postgres://u@a/d?x=1&y=2 postgres://u@b/d?x=1&y=2",
                Some("read-write"),
            ),
            ("postgres://a?target_session_attrs=any", "postgres://a?", Some("any")),
        ];
        for (url, urls, wanted) in cases {
            assert_eq!(each(url), Some((urls.to_owned(), wanted)), "{url}");
        }
        assert_eq!(each("postgres//a,b/d"), None);
    }
}
