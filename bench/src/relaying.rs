//! How soon what waits in an outbox is with Kafka, beside a producer that has the same records in memory.

use crate::{
    Fallible,
    fixtures::{BenchStore, PARTITIONS, Ping, Topic, ping, producer, start, write},
    latency::cpu::Cpu,
    rounds::{self, Row, Unit},
};
use malote::{Event, Message, Runtime, SystemClock, Transport, TransportError, kafka::Kafka, postgres::Postgres};
use malote_core::{BoxFuture, Envelope, Publisher, RawRecord, Reports, Sealer, Subscription, partition, wire};
use malote_testkit::servers;
use rdkafka::{
    ClientConfig,
    error::{KafkaError, RDKafkaErrorCode},
    message::{Header, OwnedHeaders},
    producer::{BaseProducer, BaseRecord, Producer},
};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::mpsc;

pub const ROWS: i64 = 100_000;
/// Rows of one transaction.
const EACH: i64 = 1_000;

/// Kafka, with a channel that reports each acknowledged batch.
#[derive(Clone)]
pub struct Observed {
    kafka: Kafka,
    listener: Listener,
}

/// The channel, and which number of each envelope it reports.
type Listener = (mpsc::UnboundedSender<Stored>, fn(&Envelope) -> i64);

/// A batch of which the broker has everything.
pub struct Stored {
    pub sent: Instant,
    pub at: Instant,
    pub numbers: Vec<i64>,
}

impl Observed {
    pub fn new(kafka: &Kafka, number: fn(&Envelope) -> i64) -> (Self, mpsc::UnboundedReceiver<Stored>) {
        let (stored, receiver) = mpsc::unbounded_channel();
        (Self { kafka: kafka.clone(), listener: (stored, number) }, receiver)
    }
}

impl Transport for Observed {
    fn system(&self) -> &'static str {
        self.kafka.system()
    }
    fn ensure<'a>(&'a self, topics: &'a [String]) -> BoxFuture<'a, Result<(), TransportError>> {
        self.kafka.ensure(topics)
    }
    fn publisher(&self) -> BoxFuture<'_, Result<Box<dyn Publisher>, TransportError>> {
        Box::pin(async {
            let publisher = self.kafka.publisher().await?;
            Ok(Box::new(ObservedPublisher { publisher, listener: self.listener.clone() }) as Box<dyn Publisher>)
        })
    }
    fn subscribe<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Box<dyn Subscription>, TransportError>> {
        self.kafka.subscribe(group, topics)
    }
}

struct ObservedPublisher {
    publisher: Box<dyn Publisher>,
    listener: Listener,
}

impl Publisher for ObservedPublisher {
    fn send(&mut self, batch: Vec<Envelope>) -> BoxFuture<'_, Result<Reports, TransportError>> {
        let (sent, (stored, number)) = (Instant::now(), self.listener.clone());
        let numbers = batch.iter().map(number).collect();
        Box::pin(async move {
            let reports = self.publisher.send(batch).await?;
            Ok(Box::pin(async move {
                let reports = reports.await;
                // nobody listens after the last one
                let _ = stored.send(Stored { sent, at: Instant::now(), numbers });
                reports
            }) as Reports)
        })
    }
}

pub async fn by_relay(server: &servers::Postgres, kafka: &Kafka) -> Fallible<Duration> {
    drain(Postgres::fresh(server.at(), "asker").await?, kafka).await
}

/// Writes [`ROWS`] events, and times a relay from its first batch to its last acknowledgement.
pub async fn drain(store: Postgres, kafka: &Kafka) -> Fallible<Duration> {
    write(&store, ROWS, EACH).await?;
    let (kafka, mut stored) = Observed::new(kafka, |_| 0);
    let service = producer(store, Arc::new(kafka));
    let running = start(Runtime::new().with(service));
    let (mut left, mut began, mut took, before) = (ROWS as usize, None, Duration::ZERO, Cpu::now()?);
    while left > 0 {
        let batch =
            tokio::time::timeout(Duration::from_secs(120), stored.recv()).await?.ok_or("the relay has ended")?;
        left = left.saturating_sub(batch.numbers.len());
        took = batch.at - *began.get_or_insert(batch.sent);
    }
    print_cpu("the relay", took, before)?;
    running.stop().await?;
    Ok(took)
}

/// Prints the CPU time for each row.
fn print_cpu(who: &str, took: Duration, before: Cpu) -> Fallible<()> {
    let (used, each) = (Cpu::now()? - before, |used: Duration| used.as_secs_f64() * 1e6 / ROWS as f64);
    let (own, postgres, kafka) = (each(used.own), each(used.postgres), each(used.kafka));
    eprintln!("{who}: {took:.2?}; CPU for each row: {own:.1} µs, PostgreSQL {postgres:.1}, Kafka {kafka:.1}");
    Ok(())
}

fn sealer(source: &str) -> Sealer {
    Sealer::new(source, Arc::new(SystemClock))
}

/// By the client itself, with the records as the relay sends them.
async fn from_memory(bootstrap: &str) -> Fallible<Duration> {
    let sealer = sealer("maker");
    let record = |n| {
        let mut envelope = sealer.seal(Message::of(&ping(n % 1_000, n))?)?;
        envelope.sequence = Some(n);
        Ok((partition::of_key(envelope.key.as_bytes(), PARTITIONS).cast_signed(), wire::encode(&envelope)))
    };
    let records = (0..ROWS).map(record).collect::<Fallible<Vec<_>>>()?;
    let producer: BaseProducer = ClientConfig::new()
        .set("bootstrap.servers", bootstrap)
        .set("enable.idempotence", "true")
        .set("compression.type", "lz4")
        .set("queue.buffering.max.messages", "50000")
        .create()?;
    tokio::task::spawn_blocking(move || {
        // the client may wait 500 ms for its producer id
        produce(&producer, records[0].0, &records[0].1)?;
        producer.flush(Duration::from_secs(60))?;
        let (began, before) = (Instant::now(), Cpu::now()?);
        records.iter().try_for_each(|(partition, record)| produce(&producer, *partition, record))?;
        producer.flush(Duration::from_secs(60))?;
        let took = began.elapsed();
        print_cpu("the client itself", took, before)?;
        Ok(took)
    })
    .await?
}

/// Waits where the client has no room.
fn produce(producer: &BaseProducer, partition: i32, record: &RawRecord) -> Fallible<()> {
    let headers = record
        .headers
        .iter()
        .fold(OwnedHeaders::new(), |headers, (key, value)| headers.insert(Header { key, value: Some(&value[..]) }));
    let mut out = BaseRecord::to(Ping::TYPE).partition(partition).headers(headers);
    (out.key, out.payload) = (record.key.as_deref(), record.payload.as_deref());
    while let Err((error, back)) = producer.send::<[u8], [u8]>(out) {
        if error != KafkaError::MessageProduction(RDKafkaErrorCode::QueueFull) {
            return Err(error.into());
        }
        producer.poll(Duration::from_millis(1));
        out = back;
    }
    producer.poll(Duration::ZERO);
    Ok(())
}

/// A relay as one writes it by hand, for a table that marks what is published.
#[derive(Clone, Copy)]
pub enum Polling {
    /// As in most articles: each row is published, awaited and marked by itself.
    EachRow,
    /// A thousand rows are published together and marked by one statement.
    Tuned,
}

/// Its table.
pub async fn make_polled(store: &Postgres) -> Fallible<()> {
    let table = "CREATE TABLE outbox (id bigserial PRIMARY KEY, key text NOT NULL, payload jsonb NOT NULL,
                 created_at timestamptz NOT NULL DEFAULT now(), published_at timestamptz)";
    store.execute(table).await?;
    store.execute("CREATE INDEX ON outbox (created_at, id) WHERE published_at IS NULL").await
}

impl Polling {
    /// Publishes what it finds, in one transaction; says whether it found anything.
    pub async fn poll(self, store: &Postgres, publisher: &mut dyn Publisher) -> Fallible<bool> {
        const SELECT: &str = "SELECT id, payload::text FROM outbox WHERE published_at IS NULL ORDER BY created_at, id
                              LIMIT $1 FOR UPDATE SKIP LOCKED";
        const MARK: &str = "UPDATE outbox SET published_at = now() WHERE id = ANY($1)";
        let each = if matches!(self, Self::Tuned) { EACH } else { 100 };
        let mut tx = store.pool().begin().await?;
        let rows: Vec<(i64, String)> = sqlx::query_as(SELECT).bind(each).fetch_all(&mut *tx).await?;
        let found = !rows.is_empty();
        let sealer = sealer("poller");
        let (mut ids, mut batch) = (Vec::new(), Vec::new());
        for (id, payload) in rows {
            ids.push(id);
            batch.push(sealer.seal(Message::of(&serde_json::from_str::<Ping>(&payload)?)?)?);
        }
        match self {
            Self::Tuned if found => {
                publisher.send(batch).await?.await;
                sqlx::query(MARK).bind(ids).execute(&mut *tx).await?;
            }
            Self::Tuned => {}
            Self::EachRow => {
                for (id, envelope) in ids.into_iter().zip(batch) {
                    publisher.send(vec![envelope]).await?.await;
                    sqlx::query(MARK).bind(vec![id]).execute(&mut *tx).await?;
                }
            }
        }
        tx.commit().await?;
        Ok(found)
    }
}

/// How long it takes to publish as many rows; the slow way is timed with fewer.
async fn by_polling(server: &servers::Postgres, kafka: &Kafka, polling: Polling) -> Fallible<Duration> {
    let rows = if matches!(polling, Polling::Tuned) { ROWS } else { ROWS / 50 };
    let store = Postgres::fresh(server.at(), "poller").await?;
    make_polled(&store).await?;
    let fill = "INSERT INTO outbox (key, payload) SELECT 'k' || n % 1000,
                jsonb_build_object('key', 'k' || n % 1000, 'n', n, 'filler', repeat('x', 250)) FROM generate_series(1, ROWS) AS n";
    store.execute(&fill.replace("ROWS", &rows.to_string())).await?;
    let mut publisher = kafka.publisher().await?;
    let began = Instant::now();
    while polling.poll(&store, &mut *publisher).await? {}
    Ok(began.elapsed() * u32::try_from(ROWS / rows)?)
}

pub async fn measure(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    let node = tokio::task::spawn_blocking(servers::Kafka::start).await??;
    let Topic { kafka, .. } = Topic::on(node.bootstrap()).await?;
    // the broker compiles its code while it works, at the expense of whoever comes first
    for _ in 0..3 {
        by_relay(server, &kafka).await?;
    }
    let mut rows = Vec::new();
    for (other, what) in [
        (None, "the same records from memory"),
        (Some(Polling::Tuned), "hand-written polling of 1,000 rows at a time"),
        (Some(Polling::EachRow), "hand-written polling, row by row"),
    ] {
        let samples = rounds::alternate(async |relay| match (relay, other) {
            (true, _) => by_relay(server, &kafka).await,
            (false, None) => from_memory(node.bootstrap()).await,
            (false, Some(polling)) => by_polling(server, &kafka, polling).await,
        });
        let row = Row::of_times(format!("PostgreSQL to Kafka: a backlog, against {what}"), &samples.await?);
        rows.push(if matches!(other, Some(Polling::Tuned)) { row.headline(Unit::PerSecond(ROWS)) } else { row });
    }
    Ok(rows)
}
