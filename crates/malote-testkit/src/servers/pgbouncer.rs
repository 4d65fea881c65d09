//! A connection pooler in front of a throw-away PostgreSQL.

use std::fs;
use std::io;
use std::os::unix::fs::chown;
use std::process::Command;

use super::ports::Port;
use super::postgres::{Postgres, service_user};
use super::process::{self, Process, Signal};
use super::scratch::Scratch;

/// A `PgBouncer` that pools by transaction: what a session sets, prepares or
/// listens to does not last beyond it, which is how many production databases
/// are reached. All else is as it comes: it refuses parameters that it does not know.
#[derive(Debug)]
pub struct PgBouncer {
    process: Option<Process>,
    port: Port,
    _scratch: Scratch,
}

impl PgBouncer {
    /// Starts one in front of `postgres` and waits until a query passes.
    ///
    /// # Errors
    /// When it is not installed or does not start; the message holds the end of
    /// its log.
    pub fn before(postgres: &Postgres) -> io::Result<Self> {
        Self::start("", |port| settings(port, postgres.port()))
    }

    /// Starts one with default settings in this pool `mode`. It logs in to the server as `user`.
    ///
    /// # Errors
    /// See [`Self::before`].
    pub fn with_defaults(postgres: &Postgres, mode: &str, user: &str) -> io::Result<Self> {
        Self::start("", |port| {
            format!(
                "[databases]\n* = host=127.0.0.1 port={} user={user}\n[pgbouncer]\nlisten_addr = 127.0.0.1\n\
                 listen_port = {port}\nunix_socket_dir =\nauth_type = any\npool_mode = {mode}\n",
                postgres.port()
            )
        })
    }

    /// Starts one in transaction mode that asks for passwords. It knows `postgres` and the `users`, all with the
    /// password `secret`.
    #[doc(hidden)]
    pub fn with_passwords(postgres: &Postgres, users: &[&str]) -> io::Result<Self> {
        let users: Vec<_> = users.iter().chain(&["postgres"]).map(|user| format!("\"{user}\" \"secret\"\n")).collect();
        Self::start(&users.concat(), |port| {
            format!(
                "[databases]\n* = host=127.0.0.1 port={}\n[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\n\
                 unix_socket_dir =\nauth_type = scram-sha-256\nauth_file = users\npool_mode = transaction\n\
                 server_login_retry = 0\n",
                postgres.port()
            )
        })
    }

    fn start(users: &str, settings: impl FnOnce(u16) -> String) -> io::Result<Self> {
        let port = Port::claim()?;
        let scratch = Scratch::new("pgbouncer")?;
        let user = service_user()?;
        let config = scratch.path().join("pgbouncer.ini");
        for (file, text) in [(&config, &*settings(port.number())), (&scratch.path().join("users"), users)] {
            fs::write(file, text)?;
            if let Some(user) = user {
                chown(file, Some(user.id), Some(user.group))?;
            }
        }
        let mut command = Command::new(process::find("pgbouncer")?);
        command.arg("-q").arg(&config).current_dir(scratch.path());
        let mut process = Process::start("PgBouncer", command, user, scratch.path().join("log"), Signal::Kill)?;
        let at = super::PostgresAt::new(base(&port).replace('@', ":secret@"));
        process.wait_ready(|| at.psql("postgres", "SELECT 1").is_ok())?;
        Ok(Self { process: Some(process), port, _scratch: scratch })
    }

    /// The URL of a database behind it.
    pub fn url(&self, database: &str) -> String {
        format!("{}/{database}", base(&self.port))
    }
}

impl Drop for PgBouncer {
    fn drop(&mut self) {
        // Nothing can be done about an error here.
        let _ = self.process.take().map(|process| process.end(Signal::Terminate));
    }
}

fn base(port: &Port) -> String {
    format!("postgres://postgres@127.0.0.1:{}", port.number())
}

/// Each database has a pool of its own, whose connections stay for ten minutes unless told otherwise: a hundred tests
/// with a database each would use up the server's.
fn settings(port: u16, server: u16) -> String {
    format!(
        "[databases]\n\
         * = host=127.0.0.1 port={server} user=postgres\n\
         [pgbouncer]\n\
         listen_addr = 127.0.0.1\n\
         listen_port = {port}\n\
         unix_socket_dir =\n\
         auth_type = any\n\
         pool_mode = transaction\n\
         max_client_conn = 300\n\
         default_pool_size = 20\n\
         max_user_connections = 200\n\
         server_idle_timeout = 5\n"
    )
}
