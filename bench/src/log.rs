//! The PostgreSQL log by itself: beside pgmq, when idle, and under an old snapshot.

use crate::{
    Fallible,
    fixtures::{Ping, ping},
    peers::pgmq::Queue,
    rounds::{self, Row, Unit},
};
use malote::{Envelope, Event, Message, Publisher, Sealer, SystemClock, Transport, postgres::Log};
use malote_core::{Report, Subscription, relay::Cursor};
use malote_testkit::servers::{self, PgBouncer};
use sqlx::{Connection, Executor, PgConnection};
use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// Messages that are sent, or received, together.
pub const BATCH: usize = 500;
const MESSAGES: usize = 100_000;
/// The messages, and the pause between them, when latency is measured.
const PACED: usize = 2_000;
const PAUSE: Duration = Duration::from_millis(2);
const IDLE: Duration = Duration::from_secs(20);

fn events(count: usize) -> Fallible<Vec<Envelope>> {
    let sealer = Sealer::new("asker", Arc::new(SystemClock));
    (0..count as i64).map(|n| Ok(sealer.seal(Message::of(&ping(n % 1_000, n))?)?)).collect()
}

/// A producer and a consumer on a new log, each with its own connections.
async fn open(url: &str) -> Fallible<(Log, Box<dyn Subscription>)> {
    let log = Log::connect(url).await?;
    log.migrate().await?;
    let member = Log::connect(url).await?.subscribe("worker", &[Ping::TYPE.to_owned()]).await?;
    Ok((log, member))
}

async fn send(publisher: &mut dyn Publisher, batch: Vec<Envelope>) -> Fallible<()> {
    let unstored = publisher.send(batch).await?.await.into_iter().find(|report| *report != Report::Stored);
    unstored.map_or(Ok(()), |report| Err(format!("{report:?}").into()))
}

/// Takes and acknowledges records, and shows each to `see`.
async fn receive(member: &mut dyn Subscription, mut count: usize, see: impl Fn(&[u8])) -> Fallible<()> {
    while count > 0 {
        let records = member.next(BATCH.min(count)).await?;
        records.iter().for_each(|delivery| see(delivery.record.payload.as_deref().unwrap_or_default()));
        count -= records.len();
        member.acknowledge(&Vec::from_iter(records.into_iter().map(|delivery| delivery.place))).await?;
    }
    Ok(())
}

/// The time until all events are appended, read and acknowledged.
async fn move_all(url: &str, events: &[Envelope]) -> Fallible<Duration> {
    let (log, mut member) = open(url).await?;
    let (mut publisher, batches) = (log.publisher().await?, Vec::from_iter(events.chunks(BATCH).map(<[_]>::to_vec)));
    let began = Instant::now();
    let sending = async {
        for batch in batches {
            send(&mut *publisher, batch).await?;
        }
        Ok(())
    };
    tokio::try_join!(sending, receive(&mut *member, events.len(), |_| ()))?;
    member.close().await;
    Ok(began.elapsed())
}

/// Sends at a fixed rate, and keeps the time from each send to its receipt.
pub struct Pace {
    began: tokio::time::Instant,
    times: Mutex<(Vec<Instant>, Vec<Duration>)>,
}

impl Pace {
    pub fn new() -> Self {
        Self { began: tokio::time::Instant::now(), times: Mutex::default() }
    }

    fn times(&self) -> MutexGuard<'_, (Vec<Instant>, Vec<Duration>)> {
        self.times.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits until message `n` is due.
    pub async fn send(&self, n: usize) {
        tokio::time::sleep_until(self.began + PAUSE * n as u32).await;
        self.times().0.push(Instant::now());
    }

    pub fn receive(&self, n: usize) {
        let (sent, took) = &mut *self.times();
        took.push(sent[n].elapsed());
    }

    pub fn received(&self) -> usize {
        self.times().1.len()
    }

    pub fn median(&self) -> Duration {
        let took = &mut self.times().1;
        took.sort();
        took[took.len() / 2]
    }
}

async fn latency(url: &str, events: &[Envelope]) -> Fallible<Duration> {
    let (log, mut member) = open(url).await?;
    let (mut publisher, pace) = (log.publisher().await?, Pace::new());
    let sending = async {
        for (n, event) in events.iter().enumerate() {
            pace.send(n).await;
            // as a relay does, it does not wait for the report
            drop(publisher.send(vec![event.clone()]).await?);
        }
        Ok(())
    };
    let see = |payload: &[u8]| {
        serde_json::from_slice(payload).into_iter().for_each(|ping: Ping| pace.receive(ping.n as usize))
    };
    tokio::time::timeout(Duration::from_secs(60), async {
        tokio::try_join!(sending, receive(&mut *member, events.len(), see))
    })
    .await??;
    member.close().await;
    Ok(pace.median())
}

/// The statements a second that a member without work sends to its database.
async fn idle(server: &servers::Postgres, database: &str, url: &str) -> Fallible<f64> {
    let (_, member) = open(url).await?;
    tokio::time::sleep(IDLE / 4).await; // polls slow down
    server.psql("postgres", "CREATE EXTENSION IF NOT EXISTS pg_stat_statements; SELECT pg_stat_statements_reset()")?;
    tokio::time::sleep(IDLE).await; // what is measured
    let calls = format!(
        "SELECT sum(calls) FROM pg_stat_statements JOIN pg_database d ON d.oid = dbid WHERE datname = '{database}'"
    );
    let calls: f64 = server.psql("postgres", &calls)?.parse()?;
    member.close().await;
    Ok(calls / IDLE.as_secs_f64())
}

pub async fn measure(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    let (all, fresh) = (events(MESSAGES)?, || server.create_database(&servers::unique("log")));
    let rates = rounds::alternate(async |is_log| match is_log {
        true => move_all(&fresh()?, &all).await,
        false => Queue::create(server).await?.move_all(&all).await,
    });
    let rates = Row::of_times("PostgreSQL log: messages sent, read and acknowledged, against pgmq", &rates.await?);
    let waits = rounds::alternate(async |is_log| match is_log {
        true => latency(&fresh()?, &all[..PACED]).await,
        false => Queue::create(server).await?.latency(&all[..PACED]).await,
    });
    let waits = Row::of_times(
        "PostgreSQL log: median from append to receipt at 500/s, against pgmq polled every 1 ms",
        &waits.await?,
    );

    let (direct, pooler) = (server.create_database("direct")?, PgBouncer::before(server)?);
    server.create_database("pooled")?;
    let direct = idle(server, "direct", &direct).await?;
    let pooled = idle(server, "pooled", &format!("{}?pooler=transaction", pooler.url("pooled"))).await?;
    let idle = Row::of_amounts(
        "PostgreSQL log: statements a second of an idle consumer, against one behind a pooler",
        vec![(direct, pooled)],
    );
    Ok(vec![rates.headline(Unit::PerSecond(MESSAGES as i64)), waits.headline(Unit::Milliseconds), idle])
}

/// Moves small batches as fast as it can for `MINUTES` (30), with a retention of a minute and a snapshot held open.
pub async fn under_snapshot(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    const SMALL: usize = 20;
    let minutes: usize = std::env::var("MINUTES").ok().and_then(|text| text.parse().ok()).unwrap_or(30).max(2);
    let url = server.create_database("log")?;
    let (log, mut member) = open(&url).await?;
    log.set_retention(Duration::from_secs(60)).await?;
    let mut reader = PgConnection::connect(&url).await?;
    reader.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_current_xact_id()").await?;
    let (producer, events, mut cursor) = (log.producer(1).await?, events(1_000)?, Cursor::default());
    let (mut publisher, mut rates) = (producer.publisher(), Vec::new());
    for minute in 1..=minutes {
        let (began, before) = (Instant::now(), cursor.high);
        while began.elapsed() < Duration::from_secs(60) {
            let sending = async {
                for batch in events.chunks(SMALL) {
                    send(&mut *publisher, batch.to_vec()).await?;
                }
                Ok(())
            };
            tokio::try_join!(sending, receive(&mut *member, events.len(), |_| ()))?;
            cursor.high += events.len() as i64;
            producer.save(&cursor).await?;
        }
        rates.push((cursor.high - before) as f64 / began.elapsed().as_secs_f64());
        eprintln!(
            "minute {minute}: {:.0} messages a second, {} MiB",
            rates[minute - 1],
            log.status().await?.bytes >> 20
        );
    }
    reader.close().await?;
    let pairs =
        rates.iter().rev().zip(&rates).take((minutes / 2).min(5)).map(|(late, early)| (1.0 / late, 1.0 / early));
    let what = format!("PostgreSQL log: the last of {minutes} minutes under a held snapshot, against the first");
    Ok(vec![Row::of_amounts(what, pairs.collect()).headline(Unit::PerSecond(1))])
}
