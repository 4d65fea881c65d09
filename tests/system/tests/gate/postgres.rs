//! A primary with an asynchronous replica, behind one address.

use crate::reconcile;
use malote_testkit::{
    proxy::Proxy,
    servers::{Postgres, PostgresBuilder, postgres_program},
    wait::wait_until,
};
use std::{
    net::{Ipv4Addr, SocketAddr},
    path::Path,
    process::Command,
    time::Duration,
};

pub struct Cluster {
    pub primary: Postgres,
    replica: Option<Postgres>,
    /// Stands for a DNS name or a virtual address: a failover moves only new connections.
    pub address: Proxy,
}

fn at(server: &Postgres) -> SocketAddr {
    (Ipv4Addr::LOCALHOST, server.port()).into()
}

/// A server with PostgreSQL's default connection limit, plus what the loops of `malote reconcile` need.
fn default_server() -> PostgresBuilder {
    let limit = if reconcile::wanted_runs() > 0 { 100 + reconcile::CONNECTIONS } else { 100 };
    Postgres::builder().setting("max_connections", &limit.to_string())
}

impl Cluster {
    pub async fn start() -> Option<Self> {
        let primary = default_server().start_or_skip()?;
        let address = Proxy::before(at(&primary), Duration::ZERO).await.expect("a port");
        Some(Self { primary, replica: None, address })
    }

    pub fn url(&self) -> String {
        format!("postgres://postgres@127.0.0.1:{}", self.address.port())
    }

    pub fn sql(&self, database: &str, sql: &str) -> String {
        self.primary.psql(database, sql).unwrap_or_else(|error| panic!("{sql}: {error}"))
    }

    pub fn number(&self, database: &str, sql: &str) -> i64 {
        self.sql(database, sql).parse().expect("a number")
    }

    /// Waits until the result of a query is above `floor`.
    pub async fn until_above(&self, database: &str, sql: &str, floor: i64) {
        wait_until(sql, async || self.number(database, sql), |number| *number > floor).await;
    }

    /// Starts a replica if there is none, as after a failover.
    pub fn replicate(&mut self) {
        if self.replica.is_none() {
            self.replica = Some(default_server().standby_of(&self.primary).expect("a replica"));
        }
    }

    /// Waits until the replica has everything that is committed now.
    pub async fn until_replicated(&self) {
        let replica = self.replica.as_ref().expect("a replica");
        let end = self.sql("postgres", "SELECT pg_current_wal_flush_lsn()");
        let lag = format!("SELECT greatest('{end}' - pg_last_wal_replay_lsn(), 0)");
        wait_until(
            "the replica has caught up",
            async || replica.psql("postgres", &lag).ok(),
            |lag| lag.as_deref() == Some("0"),
        )
        .await;
    }

    /// Makes commits wait for the replica.
    pub async fn make_synchronous(&self) {
        self.sql("postgres", "ALTER SYSTEM SET synchronous_standby_names = '*'");
        self.sql("postgres", "SELECT pg_reload_conf()");
        let state = async || self.sql("postgres", "SELECT sync_state FROM pg_stat_replication");
        wait_until("the replica is synchronous", state, |state| state == "sync").await;
        self.until_replicated().await;
    }

    /// Promotes the replica. What the primary commits from now on is lost in the failover.
    pub fn promote(&self) {
        self.replica.as_ref().expect("a replica").psql("postgres", "SELECT pg_promote()").expect("promoted");
    }

    /// Moves the address to the promoted replica, and returns the former primary.
    pub fn fail_over(&mut self) -> Postgres {
        let new = self.replica.take().expect("a replica");
        self.address.switch(at(&new));
        std::mem::replace(&mut self.primary, new)
    }

    pub fn dump(&self, database: &str, file: &Path) {
        run("pg_dump", &["--file", file.to_str().expect("text"), &self.primary.url(database)]);
    }

    pub fn restore(&self, database: &str, file: &Path) {
        self.sql("postgres", &format!("DROP DATABASE {database} WITH (FORCE)"));
        let url = self.primary.create_database(database).expect("a database");
        run(
            "psql",
            &[
                "-X",
                "-q",
                "--single-transaction",
                "-v",
                "ON_ERROR_STOP=1",
                "--file",
                file.to_str().expect("text"),
                &url,
            ],
        );
    }
}

fn run(program: &str, arguments: &[&str]) {
    let output = Command::new(postgres_program(program).expect("installed")).args(arguments).output().expect("it runs");
    assert!(output.status.success(), "{program}: {}", String::from_utf8_lossy(&output.stderr));
}
