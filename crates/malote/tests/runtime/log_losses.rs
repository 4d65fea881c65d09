//! The PostgreSQL log loses acknowledged records, and the relay publishes them again.

use crate::common::*;
use malote::{
    AdoptedRelay, Envelope, Service, Transaction, Transport,
    postgres::{Adopted, Layout, Postgres},
    sqlite::Sqlite,
};
use malote_testkit::servers::{self, PostgresAt};
use std::{ops::Range, sync::Arc};

/// A producer, and a consumer of its pings, on a log that can be backed up and restored.
#[derive(Clone)]
struct Scene<S> {
    server: PostgresAt,
    database: String,
    log: Arc<dyn Transport>,
    asker: S,
    worker: S,
    handled: Log<Ping>,
}

impl<S: TestStore> Scene<S> {
    async fn new() -> Option<Self> {
        let (server, database) = (servers::postgres()?, servers::unique("log"));
        let log = Arc::new(postgres_log(&server.create_database(&database).unwrap(), 4).await);
        let (asker, worker) = (S::fresh("asker").await?, S::fresh("worker").await?);
        Some(Self { server, database, log, asker, worker, handled: Log::default() })
    }

    fn client(&self, program: &str, arguments: &[&str]) {
        let mut command = std::process::Command::new(servers::postgres_program(program).unwrap());
        let output = command.args(["--dbname", &self.server.url(&self.database)]).args(arguments).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    }

    fn back_up(&self) -> String {
        let file = temp_path("log.dump");
        self.client("pg_dump", &["--format", "custom", "--file", &file]);
        file
    }

    /// As docs/operating/recovery.md says.
    fn restore(&self, file: &str) {
        self.server.psql("postgres", &format!("DROP DATABASE {} WITH (FORCE)", self.database)).unwrap();
        self.server.create_database(&self.database).unwrap();
        self.client("pg_restore", &["--single-transaction", file]);
    }

    async fn relay(&self) -> Running {
        serve(asker(&self.asker, &self.log)).await
    }

    async fn consumer(&self) -> Running {
        serve(
            Service::new("worker", self.worker.clone(), self.log.clone()).on(malote::with(self.handled.clone(), note)),
        )
        .await
    }

    async fn ask(&self, numbers: Range<i64>) {
        ask(&self.asker, numbers.map(|n| ping("k", n))).await;
    }

    /// Waits until the stored cursor covers them.
    async fn publish(&self, numbers: Range<i64>) {
        self.ask(numbers.clone()).await;
        self.asker.until_count("select max(high) from malote.relay", numbers.end).await;
    }

    async fn expect(&self, numbers: impl IntoIterator<Item = i64>) {
        let expected = Vec::from_iter(numbers);
        let handled = self.handled.until(|all| all.last().map(|ping| &ping.n) == expected.last()).await;
        assert_eq!(Vec::from_iter(handled.iter().map(|ping| ping.n)), expected);
    }

    async fn incidents(&self, text: &str) -> i64 {
        self.asker
            .count(&format!(
                "select count(*) from malote.incident where kind = 'log-rewound' and detail like '%{text}%'"
            ))
            .await
    }
}

/// The next event follows the lost ones, although the relay still held its lease.
async fn a_running_relay_resends_before_it_continues<S: TestStore>(scene: Scene<S>) {
    let relay = scene.relay().await;
    scene.publish(0..5).await;
    let backup = scene.back_up();
    scene.publish(5..10).await;
    scene.restore(&backup);
    scene.ask(10..12).await;
    let consumer = scene.consumer().await;
    scene.expect(0..12).await;
    assert_eq!(scene.incidents("positions 6 to 10 again").await, 1);
    stop_all([relay, consumer]).await;
}

/// The consumer had read some of the lost records, and other records may take their offsets.
async fn processes_that_were_down_lose_and_repeat_nothing<S: TestStore>(scene: Scene<S>) {
    let (relay, consumer) = (scene.relay().await, scene.consumer().await);
    scene.publish(0..5).await;
    let backup = scene.back_up();
    scene.publish(5..8).await;
    scene.expect(0..8).await;
    consumer.stop().await;
    scene.publish(8..12).await;
    relay.stop().await;
    scene.restore(&backup);
    scene.ask(12..14).await;
    let running = [scene.consumer().await, scene.relay().await];
    scene.expect(0..14).await;
    assert_eq!(scene.incidents("positions 6 to 12 again").await, 1);
    stop_all(running).await;
    let counted = "select coalesce(max(events), 0) from malote.traffic where activity = 'published'";
    assert!(scene.asker.count(counted).await <= 14, "resent events are no new traffic");
}

async fn an_empty_log_gets_the_outbox_and_what_is_gone_is_reported<S: TestStore>(scene: Scene<S>) {
    let (backup, relay) = (scene.back_up(), scene.relay().await);
    let mut tx = malote::Outbox::new("asker", scene.asker.clone()).begin().await.unwrap();
    let a_month_ago = |n| Envelope { time: chrono::Utc::now() - chrono::TimeDelta::days(30), ..sealed(&ping("k", n)) };
    tx.append((0..4).map(a_month_ago).collect()).await.unwrap();
    tx.commit().await.unwrap();
    scene.publish(4..9).await;
    relay.stop().await;
    scene.asker.execute("delete from malote.outbox where seq <= 2").await;
    scene.restore(&backup);
    let running = [scene.relay().await, scene.consumer().await];
    scene.expect(4..9).await;
    assert_eq!(scene.incidents("positions 5 to 9 again. Positions 1 to 4 are NOT").await, 1);
    stop_all(running).await;
}

/// A restore that loses nothing, a change of leader, and a visit to another transport.
async fn nothing_is_resent_or_reported_without_a_loss<S: TestStore>(scene: Scene<S>) {
    let relay = scene.relay().await;
    scene.publish(0..3).await;
    scene.restore(&scene.back_up());
    scene.publish(3..5).await;
    relay.stop().await;
    let elsewhere: Arc<dyn Transport> = Arc::new(malote::sqlite::Embedded::open(temp_path("log.db")).await.unwrap());
    let relay = serve(asker(&scene.asker, &elsewhere)).await;
    scene.publish(5..7).await;
    scene.asker.until_count("select count(*) from malote.setting where name = 'log:outbox'", 0).await;
    relay.stop().await;
    let running = [scene.relay().await, scene.consumer().await];
    scene.ask(7..9).await;
    scene.expect((0..5).chain(7..9)).await;
    assert_eq!(scene.incidents("").await, 0);
    stop_all(running).await;
}

/// After a crash only the cursor is behind the checkpoint. After a restore the rows are gone, or others have their positions.
async fn only_an_outbox_that_has_lost_published_rows_is_an_incident<S: TestStore>(scene: Scene<S>) {
    let set_sequence = match std::any::type_name::<S>().contains("Sqlite") {
        true => "update sqlite_sequence set seq = 2 where name = 'malote_outbox'",
        false => "select setval('malote.outbox_seq_seq', 2)",
    };
    let publish_until = async |last: i64| {
        let relay = scene.relay().await;
        scene.publish(last - 1..last).await;
        relay.stop().await;
    };
    scene.ask(0..4).await;
    publish_until(5).await;
    for (is_restored, rows) in [(false, 5), (true, 9), (true, 2), (false, 3)] {
        scene.asker.execute("update malote.relay set high = 2, saved_high = 2 where name = 'asker'").await;
        if is_restored {
            scene.asker.execute("delete from malote.outbox where seq > 2").await;
            scene.asker.execute(set_sequence).await;
            scene.ask(2..rows).await;
        }
        publish_until(rows + 1).await;
        let incidents = scene.asker.count("select count(*) from malote.incident where kind = 'outbox-rewound'").await;
        assert_eq!(incidents, i64::from(is_restored), "with {rows} rows");
        scene.asker.execute("delete from malote.incident").await;
    }
}

macro_rules! on_each_store {
    ($($name:ident)+) => {
        mod sqlite {
            $(#[tokio::test(flavor = "multi_thread")]
            async fn $name() {
                let Some(scene) = super::Scene::<super::Sqlite>::new().await else { return };
                Box::pin(super::$name(scene)).await;
            })+
        }
        mod postgres {
            $(#[tokio::test(flavor = "multi_thread")]
            async fn $name() {
                let Some(scene) = super::Scene::<super::Postgres>::new().await else { return };
                Box::pin(super::$name(scene)).await;
            })+
        }
    };
}

on_each_store! {
    a_running_relay_resends_before_it_continues
    processes_that_were_down_lose_and_repeat_nothing
    an_empty_log_gets_the_outbox_and_what_is_gone_is_reported
    nothing_is_resent_or_reported_without_a_loss
    only_an_outbox_that_has_lost_published_rows_is_an_incident
}

/// Rows of an adopted table, published by a relay that checks the log when it starts.
impl Scene<Postgres> {
    async fn publish_rows(&self, ids: Range<i64>) {
        let (first, last) = (ids.start, ids.end - 1);
        let columns = "id bigint PRIMARY KEY, aggregate_type text, aggregate_id text, event_type text, payload jsonb,
            created_at timestamptz DEFAULT clock_timestamp(), published_at timestamptz";
        self.asker.execute(&format!("CREATE TABLE IF NOT EXISTS outbox ({columns})")).await;
        let rows = format!("SELECT n, 'order', 'o', 'order.placed.v1', '{{}}' FROM generate_series({first}, {last}) n");
        self.asker.execute(&format!("INSERT INTO outbox {rows}")).await;
        let relay = self.table_relay().await;
        self.asker.until_count("SELECT count(*) FROM outbox WHERE published_at IS NULL", 0).await;
        relay.stop().await;
    }

    /// As another process, which remembers nothing.
    async fn table_relay(&self) -> Running {
        let log = Arc::new(postgres_log(&self.server.url(&self.database), 4).await);
        let relay = AdoptedRelay::new(Adopted::open(&self.asker, Layout::published_at("outbox")).await.unwrap(), log);
        Running::task(|stopped| relay.run_until(stopped))
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn lost_rows_of_an_adopted_table_are_an_incident() {
    let Some(scene) = Scene::<Postgres>::new().await else { return };
    scene.publish_rows(0..3).await;
    let backup = scene.back_up();
    scene.restore(&backup);
    scene.publish_rows(3..6).await;
    scene.publish_rows(6..9).await;
    assert_eq!(scene.incidents("").await, 0, "the restore has lost nothing");

    scene.restore(&backup);
    // Other records take the offsets of the lost ones. The restore has ended the connections of the scene's log.
    let log: Arc<dyn Transport> = Arc::new(postgres_log(&scene.server.url(&scene.database), 4).await);
    for ids in [3, 6].map(|first| first..first + 3) {
        let topic = "order.placed.v1".to_owned();
        let others = ids.map(|n| Envelope { topic: topic.clone(), ..sealed(&ping("o", n)) });
        deliver_envelopes(&log, others).await;
    }
    scene.publish_rows(9..10).await;
    scene.publish_rows(10..11).await;
    assert_eq!(scene.incidents("mark the rows of public.outbox as pending that were published since 2").await, 1);
    assert_eq!(scene.asker.count("SELECT count(*) FROM malote.setting WHERE name LIKE 'log-receipt:%'").await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn each_older_backup_is_another_incident() {
    let Some(scene) = Scene::<Postgres>::new().await else { return };
    let mut backups = Vec::new();
    for n in 0..3 {
        scene.publish_rows(n..n + 1).await;
        backups.push(scene.back_up());
    }
    for backup in [&backups[1], &backups[0]] {
        scene.restore(backup);
        let relay = scene.table_relay().await;
        scene.asker.until_count("SELECT count(*) FROM malote.incident", 1).await;
        relay.stop().await;
        scene.asker.execute("DELETE FROM malote.incident").await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_relay_with_few_privileges_records_a_loss() {
    let Some(scene) = Scene::<Postgres>::new().await else { return };
    scene.publish_rows(0..1).await;
    let backup = scene.back_up();
    scene.publish_rows(1..2).await;
    scene.restore(&backup);
    let role = servers::unique("relay");
    let grants = malote::postgres::Grants::TABLE_RELAY.sql(&role, None).unwrap();
    let script = format!("CREATE ROLE {role} LOGIN; GRANT SELECT, UPDATE ON outbox TO {role}; {grants}");
    sqlx::raw_sql(sqlx::AssertSqlSafe(script)).execute(scene.asker.pool()).await.unwrap();
    let options = (*scene.asker.pool().connect_options()).clone().options([("role", &role)]);
    let store = Postgres::from_pool(sqlx::PgPool::connect_with(options).await.unwrap()).await.unwrap();
    let relay = Scene { asker: store, ..scene.clone() }.table_relay().await;
    scene.asker.until_count("SELECT count(*) FROM malote.incident", 1).await;
    relay.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_url_names_the_transport() {
    let Some(url) = servers::fresh_database("log") else { return };
    for (url, system) in [(url, "malote_postgres"), (format!("embedded:{}", temp_path("log.db")), "malote_embedded")] {
        let transport = Box::pin(malote::connect_transport(&url)).await.unwrap();
        deliver(&transport, [ping("k", 1)]).await;
        assert_eq!(transport.system(), system);
    }
    for wrong in ["", "embedded:", "amqp://user:secret@127.0.0.1"] {
        let error = Box::pin(malote::connect_transport(wrong)).await.err().unwrap().to_string();
        assert!(error.contains("postgres://") && !error.contains("secret"), "{error}");
    }
}
