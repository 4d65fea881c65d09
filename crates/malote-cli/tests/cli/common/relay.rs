//! `malote relay run` as a process, and an outbox table for it.

use super::{Cli, exit_code, signal};
use malote::{Envelope, Transport};
use malote_core::{Delivery, wire};
use malote_testkit::{
    servers,
    wait::{STALL_LIMIT, blocking::wait_until},
};
use rustix::process::Signal;
use sqlx::{AssertSqlSafe, Executor, PgPool};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    io::{Read as _, Write as _},
    net::TcpStream,
    process::{Child, Command},
};
use tempfile::NamedTempFile;

/// The relay as a process; killed when it is dropped.
pub struct Relay {
    pub child: Child,
    log: NamedTempFile,
}

impl Relay {
    pub fn start(cli: &Cli, options: &str) -> Self {
        Self::spawn(&mut cli.command(&format!("relay run --http 127.0.0.1:0 {options}")))
    }

    pub fn spawn(command: &mut Command) -> Self {
        let log = NamedTempFile::new().expect("a file");
        Self { child: command.stderr(log.reopen().expect("opened")).spawn().expect("starts"), log }
    }

    pub fn log(&self) -> String {
        String::from_utf8_lossy(&fs::read(&self.log).expect("read")).into_owned()
    }

    /// Waits for a line of its log, and returns it without its time.
    pub fn logs(&self, what: &str) -> String {
        // a repeated message is no progress
        let messages = || -> BTreeSet<String> {
            let log = self.log();
            let lines = log.split_inclusive('\n').filter_map(|line| line.strip_suffix('\n')?.split_once(' '));
            lines.map(|(_time, message)| message.to_owned()).collect()
        };
        let find = |messages: &BTreeSet<String>| messages.iter().find(|message| message.contains(what)).cloned();
        let logged = wait_until(&format!("the relay logs {what:?}"), messages, |messages| find(messages).is_some());
        find(&logged).expect("found")
    }

    /// Where it serves HTTP.
    pub fn address(&self) -> String {
        self.logs("are served at http://").rsplit_once("http://").expect("said").1.to_owned()
    }

    /// The status line and the body of its answer to a GET.
    pub fn get(&self, path: &str) -> (String, String) {
        let mut stream = TcpStream::connect(self.address()).expect("listens");
        let request = format!("GET {path} HTTP/1.1\r\nHost: relay\r\nConnection: close\r\n\r\n");
        stream.write_all(request.as_bytes()).expect("asked");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("answers");
        let (head, body) = answer.split_once("\r\n\r\n").expect("a response");
        (head.lines().next().expect("a status").to_owned(), body.to_owned())
    }

    /// The lines of these metrics, sorted.
    pub fn metrics(&self, names: &[&str]) -> BTreeSet<String> {
        let (_, all) = self.get("/metrics");
        let is_named = |line: &&str| line.split_once('{').is_some_and(|(name, _)| names.contains(&name));
        all.lines().filter(is_named).map(str::to_owned).collect()
    }

    /// Sends SIGTERM, checks that it ends with 0, and returns its log.
    pub fn stop(mut self) -> String {
        signal(&self.child, Signal::TERM);
        assert_eq!(exit_code(&mut self.child), Some(0), "{}", self.log());
        self.log()
    }
}

impl Drop for Relay {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Reads topics in a group of its own, until `count` records with different keys have come.
pub async fn read<K: Ord, V>(
    transport: &dyn Transport,
    topics: &[String],
    count: usize,
    entry: impl Fn(Delivery) -> (K, V),
) -> BTreeMap<K, V> {
    let mut subscription = transport.subscribe(&servers::unique("look"), topics).await.expect("joined");
    let mut found = BTreeMap::new();
    while found.len() < count {
        let more = tokio::time::timeout(STALL_LIMIT, subscription.next(1000)).await;
        let more = more.unwrap_or_else(|_| panic!("{} of {count} came", found.len()));
        found.extend(more.expect("read").into_iter().map(&entry));
    }
    subscription.close().await;
    found
}

/// So many events of some topics, without duplicates, by their ids.
pub async fn events(transport: &dyn Transport, topics: &[String], count: usize) -> Vec<Envelope> {
    let entry = |delivery: Delivery| {
        let envelope = wire::decode(&delivery.place.topic, &delivery.record).expect("an event");
        ((envelope.source.clone(), envelope.id), envelope)
    };
    read(transport, topics, count, entry).await.into_values().collect()
}

pub const TABLE: &str =
    "CREATE TABLE outbox (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), aggregate_type text NOT NULL,
    aggregate_id uuid NOT NULL, event_type text NOT NULL, payload jsonb NOT NULL,
    created_at timestamptz NOT NULL DEFAULT clock_timestamp(), published_at timestamptz);
    CREATE INDEX ON outbox (created_at) WHERE published_at IS NULL";

/// A pool, after these statements.
pub async fn connect(url: &str, sql: &str) -> PgPool {
    let db = PgPool::connect(url).await.expect("connected");
    run(&db, sql).await;
    db
}

pub async fn run(db: &PgPool, sql: &str) {
    db.execute(AssertSqlSafe(sql.to_owned())).await.expect("run");
}

pub async fn insert(db: &PgPool, kind: &str, from: i64, to: i64) {
    let insert = format!(
        "INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload)
         SELECT 'payment', ('00000000-0000-4000-8000-00000000000' || n % 5)::uuid, '{kind}', jsonb_build_object('n', n)
           FROM generate_series({from}, {to}) n"
    );
    run(db, &insert).await;
}
