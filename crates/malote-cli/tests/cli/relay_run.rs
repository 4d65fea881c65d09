//! `malote relay run`: a relay as a process of its own, as an operator meets it.

use crate::common::*;
use malote::{Envelope, Runtime, Service, Transport, sqlite::Embedded};
use malote_core::wire;
use malote_testkit::servers;
use sqlx::{AssertSqlSafe, Executor, PgPool};
use std::{
    collections::BTreeMap,
    io::{BufRead, BufReader, Read as _, Write as _},
    net::TcpStream,
    process::{Child, Command, Stdio},
    sync::{Arc, Condvar, Mutex},
    time::Instant,
};

/// The relay as a process; killed when it is dropped.
struct Relay {
    child: Child,
    logged: Arc<(Mutex<Vec<String>>, Condvar)>,
}

impl Relay {
    fn start(cli: &Cli, options: &str) -> Self {
        Self::spawn(&mut cli.command(&format!("relay run --http 127.0.0.1:0 {options}")))
    }

    fn spawn(command: &mut Command) -> Self {
        let mut child = command.stderr(Stdio::piped()).env_remove("RUST_LOG").spawn().expect("starts");
        let lines = BufReader::new(child.stderr.take().expect("piped")).lines();
        let logged = Arc::new((Mutex::new(Vec::new()), Condvar::new()));
        let writer = logged.clone();
        std::thread::spawn(move || {
            for line in lines.map_while(Result::ok) {
                writer.0.lock().expect("whole").push(line);
                writer.1.notify_all();
            }
        });
        Self { child, logged }
    }

    /// Waits for a line of its log, and returns it.
    #[track_caller]
    fn logs(&self, what: &str) -> String {
        let end = Instant::now() + LONG;
        let mut logged = self.logged.0.lock().expect("whole");
        loop {
            if let Some(line) = logged.iter().find(|line| line.contains(what)) {
                return line.clone();
            }
            let left = end.saturating_duration_since(Instant::now());
            assert!(!left.is_zero(), "not logged: {what}\n{}", logged.join("\n"));
            logged = self.logged.1.wait_timeout(logged, left).expect("whole").0;
        }
    }

    /// Where it serves HTTP.
    fn address(&self) -> String {
        self.logs("are served at http://").rsplit_once("http://").expect("said").1.to_owned()
    }

    /// What it answers to a GET.
    fn get(&self, path: &str) -> String {
        let mut stream = TcpStream::connect(self.address()).expect("listens");
        write!(stream, "GET {path} HTTP/1.1\r\nHost: relay\r\nConnection: close\r\n\r\n").expect("asked");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("answers");
        answer
    }

    /// Sends SIGTERM, checks that it ends with 0, and returns its log.
    fn stop(mut self) -> String {
        assert!(Command::new("kill").arg(self.child.id().to_string()).status().expect("starts").success());
        let (status, log) = (self.child.wait().expect("ends"), self.logged.0.lock().expect("whole").join("\n"));
        assert!(status.success(), "{status}: {log}");
        log
    }
}

impl Drop for Relay {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// All events of some topics, until there are so many; a member of a group of its own.
async fn events(transport: &dyn Transport, topics: &[String], many: usize) -> Vec<Envelope> {
    let mut subscription = transport.subscribe(&servers::unique("look"), topics).await.expect("joined");
    let mut found: BTreeMap<_, Envelope> = BTreeMap::new();
    let all = async {
        while found.len() < many {
            for delivery in subscription.next(1000).await.expect("read") {
                let envelope = wire::decode(&delivery.place.topic, &delivery.record).expect("an event");
                found.entry((envelope.source.clone(), envelope.id)).or_insert(envelope);
            }
        }
    };
    let came = tokio::time::timeout(LONG, all).await.is_ok();
    assert!(came, "{} of {many} came", found.len());
    subscription.close().await;
    found.into_values().collect()
}

const TABLE: &str = "CREATE TABLE outbox (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), aggregate_type text NOT NULL,
    aggregate_id uuid NOT NULL, event_type text NOT NULL, payload jsonb NOT NULL,
    created_at timestamptz NOT NULL DEFAULT clock_timestamp(), published_at timestamptz);
    CREATE INDEX ON outbox (created_at) WHERE published_at IS NULL";

/// A pool, after these statements.
async fn connect(url: &str, sql: &str) -> PgPool {
    let db = PgPool::connect(url).await.expect("connected");
    run(&db, sql).await;
    db
}

async fn run(db: &PgPool, sql: &str) {
    db.execute(AssertSqlSafe(sql.to_owned())).await.expect("run");
}

async fn insert(db: &PgPool, kind: &str, from: i64, to: i64) {
    let insert = format!(
        "INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload)
         SELECT 'payment', ('00000000-0000-4000-8000-00000000000' || n % 5)::uuid, '{kind}', jsonb_build_object('n', n)
           FROM generate_series({from}, {to}) n"
    );
    run(db, &insert).await;
}

fn n(envelope: &Envelope) -> i64 {
    serde_json::from_slice::<serde_json::Value>(&envelope.payload).expect("JSON")["n"].as_i64().expect("a number")
}

#[tokio::test(flavor = "multi_thread")]
async fn two_relays_bring_a_table_to_kafka_in_order_though_one_is_killed() {
    let (Some(url), Some(kafka)) = (servers::fresh_database("shop"), servers::kafka()) else { return };
    let (cli, kind) = (Cli::new(&[]), servers::unique("payment.received"));
    let db = connect(&url, TABLE).await;
    insert(&db, &kind, 1, 300).await;
    let transport = format!("kafka://{kafka}?partitions=2");
    let arguments = format!("--store {url} --table outbox --transport {transport} --batch 20");
    let relays = [0; 2].map(|_| Relay::start(&cli, &arguments));
    for relay in &relays {
        let asked = format!("relay ready --http {}", relay.address());
        relay.logs("publishes the rows of outbox");
        let end = Instant::now() + LONG;
        while !cli.output(&asked).status.success() {
            assert!(Instant::now() < end, "{}", relay.logged.0.lock().expect("whole").join("\n"));
        }
    }
    let [mut one, other] = relays;
    one.child.kill().expect("killed");
    insert(&db, &kind, 301, 600).await;
    let reader = malote::kafka::Kafka::connect(&transport).expect("fine");
    let found = events(&reader, &[kind], 600).await;
    assert!(
        found.iter().all(|event| event.content_type == "application/json" && event.source.ends_with("/public/outbox"))
    );
    let end = Instant::now() + LONG;
    let unmarked = "SELECT count(*) FROM outbox WHERE published_at IS NULL";
    while sqlx::query_scalar::<_, i64>(unmarked).fetch_one(&db).await.expect("asked") > 0 {
        assert!(Instant::now() < end, "not all are marked");
    }
    let logged = other.stop();
    assert!(logged.contains("stopped") && !logged.contains("ERROR"), "{logged}");
}

/// Rows of other programs, whose topics nobody has declared.
async fn malotes_own_outbox_is_served<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    ledger.publish(&(1..=50).map(|n| moved("k", n)).collect::<Vec<_>>()).await;
    let relay = Relay::start(&cli, "--transport embedded:log.db");
    relay.logs("publishes malote's outbox");
    let reader = Embedded::open(cli.path("log.db")).await.expect("opened");
    let found = events(&reader, &["moved.v1".to_owned()], 50).await;
    assert_eq!(found.iter().map(n).collect::<Vec<_>>(), (1..=50).collect::<Vec<_>>());
    cli.until("relay", |relays| rows(relays) == 1 && relays[0]["high"] == 50).await;
    relay.stop();
}

/// Metrics and alarms tell relays apart by the service, and the database has another name.
async fn is_named_after_its_service<S: TestStore>(cli: Cli, Ledger { store, log, .. }: Ledger<S>, service_leads: bool) {
    let relay = Relay::start(&cli, "--transport embedded:log.db");
    relay.logs("waits for the first event");
    assert!(relay.get("/ready").starts_with("HTTP/1.1 200 "), "{}", relay.get("/ready"));
    let bank = Service::new("bank", store.clone(), log);
    let running = start(Runtime::new().with(if service_leads { bank } else { bank.without_relay() })).await;
    if !service_leads {
        publish(&store, "bank", &[moved("k", 1)]).await;
    }
    let end = Instant::now() + LONG;
    let metrics = loop {
        let metrics = relay.get("/metrics");
        if metrics.contains("malote_relay_leader{service=\"bank\"}") {
            break metrics;
        }
        assert!(Instant::now() < end, "{metrics}");
    };
    assert!(!metrics.contains("service=\"ledger"), "{metrics}");
    cli.until("relay", |relays| rows(relays) == 1 && relays[0]["name"] == "bank").await;
    running.stop().await;
    relay.stop();
}

async fn a_relay_takes_its_name_from_the_lease<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    is_named_after_its_service(cli, ledger, true).await;
}

async fn a_relay_takes_its_name_from_the_first_event<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    is_named_after_its_service(cli, ledger, false).await;
}

on_each_store!(
    malotes_own_outbox_is_served,
    a_relay_takes_its_name_from_the_lease,
    a_relay_takes_its_name_from_the_first_event
);

#[tokio::test(flavor = "multi_thread")]
async fn a_database_that_is_not_there_yet_is_waited_for() {
    let Some(mut server) = servers::Postgres::start_or_skip() else { return };
    let cli = Cli::new(&[]);
    let url = server.create_database("shop").expect("made");
    let db = connect(&url, TABLE).await;
    insert(&db, "payment.received.v1", 1, 3).await;
    db.close().await;
    server.kill9().expect("killed");
    let relay = Relay::start(&cli, &format!("--store {url} --table outbox --transport embedded:log.db"));
    relay.logs("waiting for shop database");
    cli.complains(1, &format!("relay ready --http {}", relay.address()), &["shop database", "failing"]);
    server.start_again().expect("started");
    let reader = Embedded::open(cli.path("log.db")).await.expect("opened");
    events(&reader, &["payment.received.v1".to_owned()], 3).await;
    relay.stop();
}

#[tokio::test(flavor = "multi_thread")]
async fn what_waiting_does_not_mend_ends_it() {
    let Some(url) = servers::fresh_database("shop") else { return };
    connect(&url, "CREATE TABLE outbox (id uuid PRIMARY KEY, kind text, payload jsonb, created_at timestamptz)").await;
    let cli = Cli::new(&[]);
    let log = "--transport embedded:log.db";
    for (arguments, expected) in [
        ("", "where do events go? kafka://"),
        ("--transport amqp://u:canary@h", "kafka://host:port"),
        ("--transport kafka://127.0.0.1:1?sasl.passwort=canary", "sasl.passwort"),
        (&format!("{log} --table outbox"), "has no column event_type"),
        (&format!("{log} --table outbox"), "it has id, kind, payload, created_at"),
        (&format!("{log} --table shop.outbox"), "no table shop.outbox"),
        (&format!("{log} --table outbox --column colour=blue"), "such as key=order_id"),
        (&format!("{log} --table 'outbox; DROP TABLE x'"), "not a valid name"),
        (log, "no tables of malote"),
    ] {
        cli.rejects(&format!("relay run --http none --store {url} {arguments}"), expected);
    }
    cli.rejects(&format!("relay run --http none --store x.db {log}"), "x.db");
}

/// What stands in `malote.toml`, with secrets from the environment, is what options say.
#[tokio::test(flavor = "multi_thread")]
async fn settings_may_stand_in_a_file() {
    let Some(url) = servers::fresh_database("shop") else { return };
    connect(&url, "CREATE SCHEMA shop; CREATE TABLE shop.events (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, kind text, \
              order_id text, body text, sent boolean DEFAULT false); \
              INSERT INTO shop.events (kind, order_id, body) VALUES ('placed', 'o1', '{\"n\": 1}'), ('placed', 'o1', 'text')")
        .await;
    let cli = Cli::new(&[(
        "malote.toml",
        "[relay]
         transport = 'embedded:${LOG}'
         http = '127.0.0.1:0'
         [services.shop]
         store = '${DATABASE}'
         [services.shop.relay]
         table = 'shop.events'
         columns = { type = 'kind', key = 'order_id', payload = 'body', order = 'id', published = 'sent' }
         topic_prefix = 'shop.'
         source = '/shop'",
    )]);
    let log = cli.path("log.db");
    let relay = Relay::spawn(cli.command("relay run").env("DATABASE", &url).env("LOG", &log));
    relay.address();
    let reader = Embedded::open(&log).await.expect("opened");
    let mut found = events(&reader, &["shop.placed".to_owned()], 2).await;
    found.sort_by_key(|event| event.content_type.clone());
    let attributes: Vec<_> = found.iter().map(|event| (&*event.key, &*event.source, &*event.content_type)).collect();
    assert_eq!(attributes, [("o1", "/shop", "application/json"), ("o1", "/shop", "text/plain; charset=utf-8")]);
    relay.stop();
}

/// As of malote's own outbox.
#[tokio::test(flavor = "multi_thread")]
async fn who_publishes_a_table_is_named() {
    let Some(url) = servers::fresh_database("shop") else { return };
    let (cli, service) = (Cli::new(&[]).env("MALOTE_STORE", &url), url.rsplit_once('/').expect("a name").1);
    cli.text("migrate");
    connect(&url, TABLE).await;
    let relay = Relay::start(&cli, &format!("--store {url} --table outbox --transport embedded:log.db"));
    let pid = relay.child.id();
    let led = cli.until("relay", |found| found[0]["leads"] == true).await;
    assert!(led[0]["name"] == "public.outbox" && led[0]["pid"] == pid, "{led:#}");
    let process = format!("{} pid {pid}", led[0]["host"].as_str().expect("a name"));
    assert!(cli.text("status").contains(&format!("{process} publishes for {service}")));
    relay.stop();
    assert!(cli.text("relay").contains(&format!("nobody leads; the last was {process}")));
    assert!(cli.text("status").contains("no process publishes its events"));
}

#[test]
fn without_run_it_lists_who_publishes() {
    let cli = Cli::on_file();
    assert_eq!(cli.text("relay"), "no relay has run yet\n");
    assert_eq!(cli.text("relay --json --most 3 --store a.db"), "[]\n");
}

/// The table, and what becomes of its rows, are those of Debezium's documentation of its outbox event router; the time is
/// what its extension for Quarkus adds.
#[tokio::test(flavor = "multi_thread")]
async fn debeziums_table_is_published_as_debezium_does_it() {
    let (Some(url), Some(kafka)) = (servers::fresh_database("orders"), servers::kafka()) else { return };
    let (cli, aggregate) = (Cli::new(&[]), servers::unique("customers"));
    let table = "CREATE TABLE outboxevent (id uuid NOT NULL PRIMARY KEY, aggregatetype varchar(255) NOT NULL,
        aggregateid varchar(255) NOT NULL, type varchar(255) NOT NULL, timestamp timestamp NOT NULL, payload jsonb)";
    let db = connect(&url, table).await;
    let transport = format!("kafka://{kafka}?partitions=2");
    let table = "--table outboxevent --layout debezium --column order=timestamp";
    let relay = Relay::start(&cli, &format!("--store {url} --transport {transport} {table}"));
    relay.logs("publishes the rows of outboxevent");

    let insert = format!(
        "INSERT INTO outboxevent SELECT ('00000000-0000-4000-8000-00000000000' || n)::uuid, '{aggregate}', 'c' || n % 2,
         'CustomerMoved', clock_timestamp(), jsonb_build_object('n', n) FROM generate_series(1, 6) n"
    );
    // as the extension does it unless told otherwise; the server's figures follow at once
    run(&db, &format!("BEGIN; {insert}; DELETE FROM outboxevent; COMMIT; SELECT pg_stat_force_next_flush()")).await;
    let line = relay.logs("6 rows were written to public.outboxevent and deleted again");
    assert!(line.contains("WARN") && line.contains("quarkus.debezium-outbox.remove-after-insert=false"), "{line}");

    run(&db, &insert).await;
    let service = url.rsplit_once('/').expect("a name").1;
    let is = |answer: &str, metric: &str, value: &str| {
        let mut of = answer.lines().filter(|line| line.starts_with(metric) && line.contains(service));
        of.any(|line| line.ends_with(value))
    };
    let end = Instant::now() + LONG;
    loop {
        let (ready, metrics) = (relay.get("/ready"), relay.get("/metrics"));
        let all = [("malote_published_total", " 6"), ("malote_outbox_pending", " 0"), ("malote_relay_leader", " 1")];
        if ready.starts_with("HTTP/1.1 200 ") && all.iter().all(|(metric, value)| is(&metrics, metric, value)) {
            break;
        }
        assert!(Instant::now() < end, "{ready}\n{metrics}");
    }
    let reader = malote::kafka::Kafka::connect(&transport).expect("fine");
    let topics = [format!("outbox.event.{aggregate}")];
    let mut subscription = reader.subscribe(&servers::unique("look"), &topics).await.expect("joined");
    let mut found = BTreeMap::new();
    while found.len() < 6 {
        let more = tokio::time::timeout(LONG, subscription.next(1000)).await.expect("in time");
        for delivery in more.expect("read") {
            let record = delivery.record;
            let id = record.headers.into_iter().find(|(name, _)| name == "id").expect("a header").1;
            found.insert(id, (record.key.expect("a key"), record.payload.expect("a value")));
        }
    }
    subscription.close().await;
    for (n, (id, (key, value))) in (1..).zip(found) {
        assert_eq!(id, format!("00000000-0000-4000-8000-00000000000{n}"));
        assert_eq!((&key[..], &value[..]), (format!("c{}", n % 2).as_bytes(), format!("{{\"n\": {n}}}").as_bytes()));
    }
    let left: i64 = sqlx::query_scalar("SELECT count(*) FROM outboxevent").fetch_one(&db).await.expect("asked");
    assert_eq!(left, 0);
    relay.stop();
}
