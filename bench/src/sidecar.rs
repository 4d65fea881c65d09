//! A library behind `malote sidecar`, against the same handler in a hand-written consumer, in Go and in Spring. Both read from Kafka,
//! and both relay the event that the handler publishes.

use crate::{
    Fallible,
    fixtures::{BenchStore, PARTITIONS, Pong, ping},
    peers,
    rounds::{self, Row, Unit},
};
use malote::{Envelope, Event, Message, SystemClock, Transport, kafka::Kafka, postgres::Postgres};
use malote_core::Sealer;
use malote_testkit::servers;
use std::{
    fs,
    net::TcpListener,
    path::PathBuf,
    process::Command,
    sync::Arc,
    time::{Duration, SystemTime},
};
use tokio::process::Child;

const BACKLOG: i64 = 20_000;
const BATCH: u32 = 100;
/// Both exceed what the Kafka client prefetches.
const MEMORY_BACKLOGS: [i64; 2] = [1_000_000, 200_000];
/// A JVM compiles its code during the first events, which are not timed.
const JVM_WARM_UP: i64 = 20_000;
const JVM_BACKLOG: i64 = 10_000;
const PACED_EVENTS: i64 = 500;
const PACE: Duration = Duration::from_millis(10);
const SECRET: (&str, &str) = ("MALOTE_WEBHOOK_SECRETS", "whsec_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA");
/// In microseconds since 1970.
const COMMITTED: &str = "(extract(epoch FROM pg_xact_commit_timestamp(xmin)) * 1e6)::bigint";

struct Scene<'a> {
    server: &'a servers::Postgres,
    node: servers::Kafka,
    kafka: Kafka,
    folder: PathBuf,
    settings: tempfile::TempDir,
}

/// How events reach the handler.
#[derive(Clone, Copy, PartialEq)]
enum Way {
    Sidecar,
    Batched,
    HandWritten,
    /// The hand-written consumer with an HTTP request before each transaction: the upper bound for single events.
    Forwarder,
}

impl Way {
    fn or_hand_written(self, is_this: bool) -> Self {
        if is_this { self } else { Self::HandWritten }
    }
}

/// A consumer with a database of its own. The first process reads from Kafka.
struct Consumer {
    store: Postgres,
    processes: Vec<Child>,
}

impl<'a> Scene<'a> {
    async fn new(server: &'a servers::Postgres, peer: &str) -> Fallible<Self> {
        let folder = peers::installed(peer).await?;
        let node = tokio::task::spawn_blocking(servers::Kafka::start).await??;
        let kafka = Kafka::builder(node.bootstrap()).partitions(PARTITIONS).set("compression.type", "lz4").connect()?;
        kafka.ensure(&[Pong::TYPE.to_owned()]).await?;
        Ok(Self { server, node, kafka, folder, settings: tempfile::tempdir()? })
    }

    /// Starts the sidecar of the application at `address`.
    fn sidecar(&self, name: &str, declaration: &[u8], url: &str, address: &str) -> Fallible<Child> {
        let settings = format!("[services.{name}]\ndeclaration = \"worker.malote.json\"\n");
        fs::write(self.settings.path().join("worker.malote.json"), declaration)?;
        fs::write(self.settings.path().join("malote.toml"), settings)?;
        let mut sidecar = Command::new(crate::fixtures::malote_binary()?);
        sidecar.current_dir(self.settings.path()).envs([SECRET]);
        sidecar.args(["sidecar", "--service", name, "--store", url, "--http", "none"]);
        // as many transactions at once as the hand-written consumer
        sidecar.args(["--concurrency", &PARTITIONS.to_string()]);
        sidecar.args(["--transport", &format!("kafka://{}?compression.type=lz4", self.node.bootstrap())]);
        sidecar.args(["--to", &format!("http://{address}/events")]);
        peers::start(&sidecar, &self.folder)
    }

    /// A new service's name, its database's URL, and that database.
    async fn database(&self) -> Fallible<(String, String, Postgres)> {
        let name = servers::unique("worker");
        let url = self.server.create_database(&name)?;
        let store = crate::fixtures::migrated(&url).await?;
        store.create_table("effects").await?;
        store.execute("CREATE TABLE inbox (event_id uuid PRIMARY KEY)").await?;
        Ok((name, url, store))
    }

    async fn topic(&self, backlog: i64) -> Fallible<String> {
        let topic = servers::unique("ping");
        self.kafka.ensure(std::slice::from_ref(&topic)).await?;
        let mut publisher = self.kafka.publisher().await?;
        for first in (0..backlog).step_by(1_000) {
            let batch = (first..first + 1_000).map(|n| sealed(&topic, n)).collect::<Fallible<_>>()?;
            publisher.send(batch).await?.await;
        }
        Ok(topic)
    }

    async fn consumer(&self, topic: &str, way: Way) -> Fallible<Consumer> {
        let (name, url, store) = self.database().await?;
        let mut handler = Command::new(self.folder.join("handler"));
        if way == Way::HandWritten {
            let consumer = peers::start(handler.args(["consume", &url, self.node.bootstrap(), topic]), &self.folder)?;
            return Ok(Consumer { store, processes: vec![consumer] });
        }
        let address = TcpListener::bind("127.0.0.1:0")?.local_addr()?.to_string();
        if way == Way::Forwarder {
            let handler = peers::start(handler.args(["receive", &url, &address, self.node.bootstrap()]), &self.folder)?;
            let mut forwarder = Command::new(self.folder.join("handler"));
            forwarder.args(["forward", &address, self.node.bootstrap(), topic]);
            return Ok(Consumer { store, processes: vec![peers::start(&forwarder, &self.folder)?, handler] });
        }
        let batch = if way == Way::Batched { BATCH } else { 1 }.to_string();
        let service = [name.as_str(), topic, batch.as_str()];
        handler.arg("serve").args(service).args([&url, &address]).envs([SECRET]);
        let handler = peers::start(&handler, &self.folder)?;
        let declaration = Command::new(self.folder.join("handler")).arg("declare").args(service).output()?.stdout;
        Ok(Consumer { store, processes: vec![self.sidecar(&name, &declaration, &url, &address)?, handler] })
    }

    /// From the end of the warm-up to the last commit.
    async fn time_in_spring(&self, has_starter: bool) -> Fallible<Duration> {
        let (topic, (name, url, store)) = (self.topic(JVM_WARM_UP + JVM_BACKLOG).await?, self.database().await?);
        let address = TcpListener::bind("127.0.0.1:0")?.local_addr()?.to_string();
        let (user, place) = url.trim_start_matches("postgres://").split_once('@').ok_or("the URL has no user")?;
        let mut java = Command::new("java");
        java.arg("-jar").arg(self.folder.join("handler.jar")).arg(if has_starter { "serve" } else { "consume" });
        java.envs([SECRET]).args([
            format!("--spring.application.name={name}"),
            format!("--spring.datasource.url=jdbc:postgresql://{place}"),
            format!("--spring.datasource.username={user}"),
            "--spring.datasource.hikari.maximum-pool-size=16".to_owned(),
            format!("--spring.kafka.bootstrap-servers={}", self.node.bootstrap()),
            format!("--malote.listen={address}"),
            format!("--topic={topic}"),
        ]);
        let mut consumer = Consumer { store, processes: vec![peers::start(&java, &self.folder)?] };
        if has_starter {
            // the handler names no topic, because each round has its own
            let declaration = serde_json::json!({
                "service": name,
                "consumes": [{"type": "ping.v1", "topic": topic, "emits": [Pong::TYPE]}],
                "emits": [{"type": Pong::TYPE, "terminal": true}],
            });
            consumer.processes.push(self.sidecar(&name, declaration.to_string().as_bytes(), &url, &address)?);
        }
        consumer.until(JVM_WARM_UP).await?;
        consumer.until(JVM_WARM_UP + JVM_BACKLOG).await?;
        let timed = format!("SELECT {COMMITTED} AS at FROM effects ORDER BY 1 OFFSET {JVM_WARM_UP}");
        consumer.duration(&format!("SELECT max(at) - min(at) FROM ({timed}) AS timed")).await
    }

    /// From the first commit to the last.
    async fn time_for_backlog(&self, way: Way) -> Fallible<Duration> {
        let consumer = self.consumer(&self.topic(BACKLOG).await?, way).await?;
        consumer.until(BACKLOG).await?;
        consumer.duration(&format!("SELECT max({COMMITTED}) - min({COMMITTED}) FROM effects")).await
    }

    /// From the send to the commit. An event's number is the time of its send.
    async fn median_latency(&self, way: Way) -> Fallible<Duration> {
        const WARM_UP: i64 = 1_000;
        let topic = self.topic(WARM_UP).await?;
        let consumer = self.consumer(&topic, way).await?;
        consumer.until(WARM_UP).await?;
        let (mut publisher, mut pace) = (self.kafka.publisher().await?, tokio::time::interval(PACE));
        for _ in 0..PACED_EVENTS {
            pace.tick().await;
            let now = i64::try_from(SystemTime::UNIX_EPOCH.elapsed()?.as_micros())?;
            publisher.send(vec![sealed(&topic, now)?]).await?.await;
        }
        consumer.until(WARM_UP + PACED_EVENTS).await?;
        let median = format!("percentile_disc(0.5) WITHIN GROUP (ORDER BY {COMMITTED} - id)");
        consumer.duration(&format!("SELECT {median} FROM effects WHERE id >= {WARM_UP}")).await
    }

    /// The sidecar's peak memory in MiB, when it has delivered the first events of `topic`.
    async fn peak_memory(&self, topic: &str) -> Fallible<f64> {
        let consumer = self.consumer(topic, Way::Sidecar).await?;
        consumer.until(BACKLOG).await?;
        peers::peak_memory(&consumer.processes[0])
    }
}

impl Consumer {
    /// Counts rarely, since counting competes with the handler.
    async fn until(&self, events: i64) -> Fallible<()> {
        for _ in 0..240 {
            if self.store.count("SELECT count(*) FROM effects").await? >= events {
                return Ok(());
            }
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
        Err(format!("fewer than {events} events were handled in two minutes").into())
    }

    async fn duration(&self, microseconds: &str) -> Fallible<Duration> {
        Ok(Duration::from_micros(self.store.count(microseconds).await?.try_into()?))
    }
}

fn sealed(topic: &str, n: i64) -> Fallible<Envelope> {
    let message = Message { topic: topic.into(), ..Message::of(&ping(n % 1_000, n))? };
    Ok(Sealer::new("asker", Arc::new(SystemClock)).seal(message)?)
}

fn what(case: &str) -> String {
    format!("The Go client behind the sidecar, {case}, against a hand-written Go consumer that does not batch")
}

pub async fn rates(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    let scene = Scene::new(server, "franz-go").await?;
    let (mut singly, mut batched) = (Vec::new(), Vec::new());
    let mut turns = [(Way::Sidecar, &mut singly), (Way::Batched, &mut batched)];
    for _ in 0..rounds::ROUNDS {
        // the baseline runs between the two, which swap places
        let before = scene.time_for_backlog(turns[0].0).await?;
        let baseline = scene.time_for_backlog(Way::HandWritten).await?;
        let after = scene.time_for_backlog(turns[1].0).await?;
        turns[0].1.push((before, baseline));
        turns[1].1.push((after, baseline));
        turns.reverse();
    }
    Ok(vec![
        Row::of_times(what("a backlog of single events"), &singly).headline(Unit::PerSecond(BACKLOG)),
        Row::of_times(what(&format!("batches of up to {BATCH}")), &batched).headline(Unit::PerSecond(BACKLOG)),
    ])
}

pub async fn spring(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    let scene = Scene::new(server, "spring").await?;
    let times = rounds::alternate(async |this| scene.time_in_spring(this).await).await?;
    let what = "The Spring Boot starter behind the sidecar, a backlog of single events, against a hand-written Spring consumer";
    Ok(vec![Row::of_times(what, &times).headline(Unit::PerSecond(JVM_BACKLOG))])
}

pub async fn costs(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    let scene = Scene::new(server, "franz-go").await?;
    let bound =
        rounds::alternate(async |this| scene.time_for_backlog(Way::Forwarder.or_hand_written(this)).await).await?;
    let latencies =
        rounds::alternate(async |this| scene.median_latency(Way::Sidecar.or_hand_written(this)).await).await?;
    let [large, small] = MEMORY_BACKLOGS;
    let topics = (scene.topic(large).await?, scene.topic(small).await?);
    let memory = (scene.peak_memory(&topics.0).await?, scene.peak_memory(&topics.1).await?);

    Ok(vec![
        Row::of_times("The same handler behind a bare HTTP forwarder, a backlog, against that consumer", &bound)
            .headline(Unit::PerSecond(BACKLOG)),
        Row::of_times(what("100 events a second: median from send to commit"), &latencies).headline(Unit::Milliseconds),
        Row::of_amounts(
            format!("The sidecar's peak MiB with a backlog of {large} events, against {small}"),
            vec![memory],
        ),
    ])
}
