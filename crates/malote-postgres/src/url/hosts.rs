//! Several hosts in one URL: `postgres://user@one:5432,two:5432/shop?target_session_attrs=read-write`.
//!
//! The driver supports one host. This module tries each in turn for the first suitable one; `failover.rs` repeats that.

use crate::{Problem, connect::PROBE_TIMEOUT};
use sqlx::{
    ConnectOptions, Connection, Executor, PgPool, Row,
    postgres::{PgConnectOptions, PgRow},
};
use std::{
    sync::{Arc, Mutex, PoisonError},
    time::{Duration, Instant},
};

/// The delay between attempts while no host is suitable.
pub(crate) const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// The hosts of a URL. Clones share their credentials.
#[derive(Clone)]
pub(crate) struct Hosts {
    list: List,
    /// Whether the host must accept writes.
    writes: bool,
    /// The host to try first.
    preferred: usize,
}

#[derive(Clone)]
enum List {
    OfUrl(Arc<Mutex<Vec<PgConnectOptions>>>),
    /// The one host to which the application's pool connects now.
    OfPool(PgPool),
}

impl Hosts {
    pub(crate) fn of_pool(pool: &PgPool) -> Self {
        Self { list: List::OfPool(pool.clone()), writes: false, preferred: 0 }
    }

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
        let all = urls.iter().map(|url| options(url)).collect::<Result<_, _>>()?;
        Ok(Self { list: List::OfUrl(Arc::new(Mutex::new(all))), writes, preferred: 0 })
    }

    pub(crate) fn all(&self) -> Vec<PgConnectOptions> {
        match &self.list {
            List::OfUrl(all) => all.lock().unwrap_or_else(PoisonError::into_inner).clone(),
            List::OfPool(pool) => vec![(*pool.connect_options()).clone()],
        }
    }

    /// Takes over the credentials of `current`, and gives `pool` those of its host.
    pub(crate) fn update(&self, current: &Self, pool: &PgPool) {
        let List::OfUrl(all) = &self.list else { return };
        let (current, used) = (current.all(), pool.connect_options());
        let is_used = |host: &&PgConnectOptions| {
            (host.get_host(), host.get_port(), host.get_socket())
                == (used.get_host(), used.get_port(), used.get_socket())
        };
        if let Some(host) = current.iter().find(is_used) {
            pool.set_connect_options(host.clone());
        }
        *all.lock().unwrap_or_else(PoisonError::into_inner) = current;
    }

    /// Picks the initial host. A single host need not be reachable yet.
    pub(crate) async fn first(&mut self, patience: Duration) -> Result<PgConnectOptions, Problem> {
        if let ([only], false) = (&self.all()[..], self.writes) {
            return Ok(only.clone());
        }
        let begun = Instant::now();
        loop {
            match self.find().await {
                Err(_) if begun.elapsed() < patience => tokio::time::sleep(RETRY_PAUSE).await,
                done => return done.map(|(options, _)| options),
            }
        }
    }

    /// Returns the first reachable and suitable host. A primary that was found is tried first from then on, so that a
    /// former one which wakes up is not used again.
    pub(crate) async fn find(&mut self) -> Result<(PgConnectOptions, ServerRun), Problem> {
        let (mut why, all) = (Problem::Standby, self.all());
        for at in (self.preferred..all.len()).chain(0..self.preferred) {
            let options = &all[at];
            match tokio::time::timeout(PROBE_TIMEOUT, Box::pin(self.suitable(options))).await {
                Ok(Ok(Some(server))) => {
                    self.preferred = if self.writes { at } else { 0 };
                    return Ok((options.clone(), server));
                }
                Ok(Ok(None)) => {}
                // a wrong password is the same everywhere, and does not pass
                _ if why.refuses_login() => {}
                Ok(Err(error)) => why = error.into(),
                Err(_) => why = sqlx::Error::PoolTimedOut.into(),
            }
        }
        Err(why)
    }

    async fn suitable(&self, options: &PgConnectOptions) -> Result<Option<ServerRun>, sqlx::Error> {
        let mut connection = options.connect().await?;
        // by the simple protocol, which prepares nothing
        let row = connection.fetch_one("SELECT current_setting('transaction_read_only') = 'off'").await?;
        let server = ServerRun::of(&mut connection).await?;
        connection.close().await?;
        // text, as everything is by that protocol
        Ok((!self.writes || row.try_get(0)?).then_some(server))
    }
}

/// Identifies one run of one server by the time of its start, and a database on it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ServerRun(String);

impl ServerRun {
    /// It runs before the search path is set, so its operators must match the built-in ones exactly.
    pub(crate) const QUERY: &str =
        "SELECT extract(epoch FROM pg_postmaster_start_time())::text || ' ' || current_database()::text";

    pub(crate) fn from_rows(rows: &[PgRow]) -> Result<Self, sqlx::Error> {
        rows.first().ok_or(sqlx::Error::RowNotFound)?.try_get(0).map(Self)
    }

    pub(crate) async fn of<'c>(server: impl Executor<'c, Database = sqlx::Postgres>) -> Result<Self, sqlx::Error> {
        // by the simple protocol, which prepares nothing
        Self::from_rows(&server.fetch_all(Self::QUERY).await?)
    }
}

/// The URL once for each of its hosts, and the kind of server that is wanted, which the driver does not ask for.
fn split_hosts(url: &str) -> Option<(Vec<String>, Option<&str>)> {
    let (scheme, rest) = url.split_once("://")?;
    let (place, rest) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
    let (user, hosts) = place.split_at(place.rfind('@').map_or(0, |at| at + 1));
    let (path, query) = rest.split_once('?').unwrap_or((rest, ""));
    let wanted = query.rsplit('&').find_map(|parameter| parameter.strip_prefix("target_session_attrs="));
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
