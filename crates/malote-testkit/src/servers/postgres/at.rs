//! The address of a PostgreSQL server, and the databases that tests create there.

use std::io;
use std::net::{TcpStream, ToSocketAddrs};
use std::process::Command;

use sqlx::{AssertSqlSafe, Connection, PgConnection, Row, postgres::PgRow};

use super::programs;
use crate::servers::{process, process_table, unique};

/// Where a PostgreSQL server listens, and how to make databases there.
#[derive(Clone, Debug)]
pub struct PostgresAt {
    base: String,
    /// An existing database to connect to.
    database: String,
}

impl PostgresAt {
    pub(in crate::servers) fn new(url: String) -> Self {
        let host = url.find("://").map_or(0, |scheme| scheme + 3);
        let (base, path) = url.split_at(url[host..].find('/').map_or(url.len(), |path| host + path));
        let database = Some(path.trim_matches('/')).filter(|name| !name.is_empty()).unwrap_or("postgres");
        Self { base: base.to_owned(), database: database.to_owned() }
    }

    /// A server that the user has named, checked. Its host becomes an IP address and a port, which tests put proxies before.
    pub(in crate::servers) fn given(url: &str) -> io::Result<Self> {
        let mut at = Self::new(url.to_owned());
        let (user, host) = at.base.rsplit_once('@').filter(|_| !url.contains('?')).ok_or_else(|| {
            io::Error::other("expected postgres://USER[:PASSWORD]@HOST[:PORT][/DATABASE], without parameters")
        })?;
        let addresses = host.to_socket_addrs().or_else(|_| format!("{host}:5432").to_socket_addrs());
        let address = addresses?.find(|address| TcpStream::connect(address).is_ok());
        at.base = format!("{user}@{}", address.ok_or_else(|| io::Error::other("no server accepts connections there"))?);
        for (condition, need) in [
            ("current_setting('is_superuser')::bool", "a superuser"),
            ("current_setting('server_version_num')::int >= 150000", "PostgreSQL 15 or later"),
            ("current_setting('max_connections')::int >= 300", "max_connections of 300 or more"),
        ] {
            if at.query(&format!("SELECT ({condition})::text"))? != ["true"] {
                return Err(io::Error::other(format!("the tests need {need}")));
            }
        }
        Ok(at)
    }

    pub(in crate::servers) fn admin_url(&self) -> String {
        self.url(&self.database)
    }

    /// The URL without a database, such as `postgres://postgres@127.0.0.1:5555`.
    pub fn base(&self) -> &str {
        &self.base
    }

    /// The URL of a database; creates nothing.
    pub fn url(&self, database: &str) -> String {
        format!("{}/{database}", self.base)
    }

    /// Creates a database and returns its URL.
    ///
    /// # Errors
    /// If there is no connection, or the name is taken.
    pub fn create_database(&self, name: &str) -> io::Result<String> {
        self.query(&format!("CREATE DATABASE {}", quoted(name)))?;
        Ok(self.url(name))
    }

    /// Runs SQL by `psql` and returns its bare output: one row a line, columns
    /// apart by `|`. For a test's preparation and last look, not for speed.
    ///
    /// # Errors
    /// What `psql` says.
    pub fn psql(&self, database: &str, sql: &str) -> io::Result<String> {
        let mut psql = Command::new(programs::client("psql")?);
        psql.args(["-X", "-q", "-A", "-t", "-v", "ON_ERROR_STOP=1", "-c", sql, &self.url(database)]);
        process::run("psql", &mut psql, None).map(|output| output.trim_end().to_owned())
    }

    /// Drops the databases that the processes of a test run have left: those of ended processes, or all of them and
    /// their roles.
    pub(in crate::servers) fn clean_up(&self, run: &str, all: bool) -> io::Result<()> {
        let has_ended = |pid| pid != unique::WHOLE_RUN && !process_table::is_alive(pid);
        let is_left = |name: &String| unique::owner(name, run).is_some_and(|pid| all || has_ended(pid));
        let databases = self.query("SELECT datname::text FROM pg_database")?.into_iter().filter(is_left);
        let roles = if all { self.query("SELECT rolname::text FROM pg_roles")? } else { Vec::new() };
        let drops = databases
            .map(|name| format!("DROP DATABASE IF EXISTS {} WITH (FORCE)", quoted(&name)))
            .chain(roles.into_iter().filter(is_left).map(|name| format!("DROP ROLE IF EXISTS {}", quoted(&name))));
        // all are tried, whichever fails
        let results: Vec<_> = drops.map(|drop| self.query(&drop)).collect();
        results.into_iter().try_for_each(|result| result.map(drop))
    }

    /// The first column of the result. It needs no client program, and blocks on a thread of its own because the
    /// caller may be in an async runtime.
    fn query(&self, sql: &str) -> io::Result<Vec<String>> {
        let query = async {
            let mut connection = PgConnection::connect(&self.admin_url()).await?;
            let rows = sqlx::raw_sql(AssertSqlSafe(sql)).fetch_all(&mut connection).await?;
            connection.close().await?;
            rows.iter().map(|row: &PgRow| row.try_get(0)).collect::<Result<_, sqlx::Error>>()
        };
        let run = || {
            tokio::runtime::Builder::new_current_thread()
                .enable_all()
                .build()?
                .block_on(query)
                .map_err(io::Error::other)
        };
        std::thread::scope(|scope| scope.spawn(run).join()).unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    }
}

fn quoted(name: &str) -> String {
    format!("\"{}\"", name.replace('"', "\"\""))
}

#[cfg(test)]
mod tests {
    use super::PostgresAt;

    #[test]
    fn a_url_may_name_a_database() {
        for server in ["postgres://127.0.0.1", "postgresql://ana:s%2F@[::1]:5432", "postgres://"] {
            for (path, database) in [("", "postgres"), ("/", "postgres"), ("/ana", "ana")] {
                let at = PostgresAt::new(format!("{server}{path}"));
                assert_eq!((at.base(), &*at.database), (server, database));
                assert_eq!(at.url("ledger"), format!("{server}/ledger"));
            }
        }
    }
}
