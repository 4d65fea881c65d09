//! How soon an event is with Kafka after its commit, at a steady rate, and what that costs; beside a relay by hand that asks
//! every five milliseconds.

pub mod cpu;

use crate::{
    Fallible,
    fixtures::{BenchStore, BenchTx, Ping, Topic, append, ping, producer, start},
    relaying::{Observed, Polling, Stored, make_polled},
    rounds::{ROUNDS, Row, Unit},
};
use cpu::Cpu;
use malote::{Envelope, Outbox, Runtime, Transport, kafka::Kafka, postgres::Postgres};
use malote_testkit::servers;
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{sync::mpsc, task::JoinSet};

/// Events a second.
const RATE: u32 = 300;
const EVENTS: i64 = 10 * RATE as i64;
/// So many go before, and do not count.
const WARM: i64 = RATE as i64;
const POLL: Duration = Duration::from_millis(5);

struct Sample {
    p50: Duration,
    p99: Duration,
    /// Of this process, which writes and publishes, and of the database.
    cpu: Duration,
}

#[derive(Clone)]
enum Writer {
    Malote(Outbox<Postgres>),
    ByHand(Postgres),
}

impl Writer {
    /// A row and its event in one transaction; returns when that was committed.
    async fn write(self, n: i64) -> Fallible<Instant> {
        let event = ping(n % 1_000, n);
        match self {
            Self::Malote(outbox) => {
                let mut tx = outbox.begin().await?;
                tx.insert("here", n).await?;
                append(&mut tx, [event]).await?;
                tx.commit().await?;
            }
            Self::ByHand(store) => {
                let mut tx = store.pool().begin().await?;
                let row = sqlx::query("INSERT INTO here VALUES ($1, $2)").bind(n).bind("x".repeat(250));
                row.execute(&mut *tx).await?;
                let row = sqlx::query("INSERT INTO outbox (key, payload) VALUES ($1, $2::text::jsonb)");
                row.bind(&event.key).bind(serde_json::to_string(&event)?).execute(&mut *tx).await?;
                tx.commit().await?;
            }
        }
        Ok(Instant::now())
    }
}

fn number(envelope: &Envelope) -> i64 {
    envelope.open::<Ping>().expect("nothing else is written").n
}

async fn by_relay(server: &servers::Postgres, kafka: &Kafka) -> Fallible<Sample> {
    let store = fresh(server).await?;
    let (kafka, stored) = Observed::new(kafka, number);
    let service = producer(store.clone(), Arc::new(kafka));
    let running = start(Runtime::new().with(service));
    let sample = measure_one(Writer::Malote(Outbox::new("asker", store.clone())), stored).await?;
    running.stop().await?;
    Ok(sample)
}

async fn by_polling(server: &servers::Postgres, kafka: &Kafka) -> Fallible<Sample> {
    let store = fresh(server).await?;
    make_polled(&store).await?;
    let (kafka, stored) = Observed::new(kafka, number);
    let mut publisher = kafka.publisher().await?;
    let polled = store.clone();
    let mut polling = JoinSet::new();
    polling.spawn(async move {
        loop {
            Polling::Tuned.poll(&polled, &mut *publisher).await?;
            tokio::time::sleep(POLL).await; // the way that is measured
        }
        #[expect(unreachable_code, reason = "says what it fails with")]
        Fallible::Ok(())
    });
    tokio::select! {
        sample = measure_one(Writer::ByHand(store.clone()), stored) => sample,
        Some(failed) = polling.join_next() => Err(failed?.err().ok_or("the polling has ended")?),
    }
}

async fn fresh(server: &servers::Postgres) -> Fallible<Postgres> {
    let store = Postgres::fresh(server.at(), "asker").await?;
    store.create_table("here").await?;
    Ok(store)
}

/// Writes at the rate, whatever the others do. Returns when each event was committed, and the CPU used before those that count.
async fn write_all(writer: Writer) -> Fallible<(Vec<Option<Instant>>, Cpu)> {
    let mut writes = JoinSet::new();
    let (mut before, mut ticks) = (Cpu::default(), tokio::time::interval(Duration::from_secs(1) / RATE));
    for n in 0..WARM + EVENTS {
        if n == WARM {
            before = Cpu::now()?;
        }
        ticks.tick().await;
        let writer = writer.clone();
        writes.spawn(async move { Fallible::Ok((n, writer.write(n).await?)) });
    }
    let mut committed = vec![None; (WARM + EVENTS) as usize];
    while let Some(write) = writes.join_next().await {
        let (n, at) = write??;
        committed[n as usize] = Some(at);
    }
    Ok((committed, before))
}

/// What the writers take with no relay at all.
async fn writers_alone(server: &servers::Postgres) -> Fallible<Duration> {
    let store = fresh(server).await?;
    make_polled(&store).await?;
    let (_, before) = write_all(Writer::ByHand(store)).await?;
    let cpu = Cpu::now()? - before;
    Ok(cpu.own + cpu.postgres)
}

/// Writes, and hears when each event is stored.
async fn measure_one(writer: Writer, mut stored: mpsc::UnboundedReceiver<Stored>) -> Fallible<Sample> {
    let (mut committed, before) = write_all(writer).await?;
    let (mut waits, mut left) = (Vec::new(), WARM + EVENTS);
    while left > 0 {
        let batch = tokio::time::timeout(Duration::from_secs(60), stored.recv()).await?.ok_or("the relay has ended")?;
        for n in batch.numbers {
            // one that is sent a second time was there before
            let Some(commit) = committed[n as usize].take() else { continue };
            left -= 1;
            if n >= WARM {
                waits.push(batch.at.saturating_duration_since(commit));
            }
        }
    }
    let cpu = Cpu::now()? - before;
    waits.sort();
    let percentile = |of: usize| waits[(waits.len() - 1) * of / 100];
    Ok(Sample { p50: percentile(50), p99: percentile(99), cpu: cpu.own + cpu.postgres })
}

pub async fn measure(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    let node = tokio::task::spawn_blocking(servers::Kafka::start).await??;
    let Topic { kafka, .. } = Topic::on(node.bootstrap()).await?;
    eprintln!("{RATE} events a second, the writers alone: CPU {:.1?} for {EVENTS}", writers_alone(server).await?);
    let mut samples = Vec::new();
    for _ in 0..ROUNDS {
        let round = (by_relay(server, &kafka).await?, by_polling(server, &kafka).await?);
        for (who, Sample { p50, p99, cpu }) in [("relay", &round.0), ("polling", &round.1)] {
            eprintln!("{RATE} events a second, {who}: p50 {p50:.1?}, p99 {p99:.1?}, CPU {cpu:.1?} for {EVENTS}");
        }
        samples.push(round);
    }
    let row = |what, of: fn(&Sample) -> Duration| {
        let pairs: Vec<_> = samples.iter().map(|(relay, polling)| (of(relay), of(polling))).collect();
        let what = format!("PostgreSQL to Kafka, {RATE} events a second: {what}, against polling every 5 ms");
        Row::of_times(what, &pairs)
    };
    Ok(vec![
        row("median from commit to acknowledgement", |sample| sample.p50).headline(Unit::Milliseconds),
        row("99th percentile from commit to acknowledgement", |sample| sample.p99).headline(Unit::Milliseconds),
        row("CPU of service and database", |sample| sample.cpu),
    ])
}
