//! One point of the charts. It is measured in a process of its own, whose memory is that of this work alone.

use crate::{
    Fallible,
    fixtures::{BenchStore, BenchTx, Ping, Topic, append, migrated, ping, producer, start},
};
use malote::{
    Outbox, Outcome, Runtime, Service,
    postgres::{Postgres, Tx},
};
use serde::{Deserialize, Serialize};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{process::Command, task::JoinSet, time::sleep_until};

/// For so long events are written at the rate in question.
const SECONDS: i64 = 10;
/// Events of one transaction.
const EACH: i64 = 10;

#[derive(Serialize, Deserialize)]
pub struct Point {
    /// Events a second that are written, or events that wait.
    pub load: i64,
    /// Events a second that have arrived.
    pub rate: f64,
    /// Milliseconds until half of them had, and 99 of 100.
    pub p50: f64,
    pub p99: f64,
    /// The most that the process had at once, in MiB.
    pub memory: f64,
}

impl Point {
    /// Has [`measure`] run by a process of its own.
    pub async fn in_child<const N: usize>(words: [&str; N]) -> Fallible<Self> {
        let mut child = Command::new(std::env::current_exe()?);
        let ended = child.arg("point").args(words).stderr(std::process::Stdio::inherit()).kill_on_drop(true).output();
        let ended = ended.await?;
        if !ended.status.success() {
            return Err(format!("no point for {} {}", words[0], words[1]).into());
        }
        eprintln!("{} {}", words[0], String::from_utf8_lossy(&ended.stdout).trim());
        Ok(serde_json::from_slice(&ended.stdout)?)
    }
}

/// Measures what the words say, and prints it as JSON.
pub async fn measure(words: &[String]) -> Fallible<()> {
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let point = match words[..] {
        ["load", rate, kafka, asker, worker] => load(rate.parse()?, &Topic::on(kafka).await?, asker, worker).await?,
        ["backlog", rows, kafka, asker] => backlog(rows.parse()?, &Topic::on(kafka).await?, asker).await?,
        _ => return Err("this is for the charts' own use".into()),
    };
    println!("{}", serde_json::to_string(&point)?);
    Ok(())
}

async fn take_effect(ping: Ping, tx: &mut Tx) -> Outcome {
    tx.insert("there", ping.n).await?;
    Ok(())
}

/// Rows with an event each, in one transaction.
async fn write(outbox: Outbox<Postgres>, first: i64) -> Fallible<()> {
    let mut tx = outbox.begin().await?;
    for n in first..first + EACH {
        tx.insert("here", n).await?;
    }
    append(&mut tx, (first..first + EACH).map(|n| ping(n % 1_000, n))).await?;
    Ok(tx.commit().await?)
}

/// Events at a steady rate, by a service that writes them, relay, Kafka, and a service that handles them.
async fn load(rate: i64, topic: &Topic, asker: &str, worker: &str) -> Fallible<Point> {
    let (from, to) = (migrated(asker).await?, migrated(worker).await?);
    from.create_table("here").await?;
    to.create_table("there").await?;
    let kafka = Arc::new(topic.kafka.clone());
    let asker = producer(from.clone(), kafka.clone());
    let outbox = asker.outbox();
    let worker = Service::new("worker", to.clone(), kafka).on(take_effect).without_relay();
    let running = start(Runtime::new().with(asker).with(worker));
    write(outbox.clone(), -EACH).await?;
    to.until("SELECT count(*) FROM there", EACH).await?; // everything is at work

    let (began, events, mut writers) = (Instant::now(), rate * SECONDS, JoinSet::new());
    for first in (0..events).step_by(EACH as usize) {
        sleep_until((began + Duration::from_secs_f64(first as f64 / rate as f64)).into()).await;
        writers.spawn(write(outbox.clone(), first));
    }
    while let Some(written) = writers.join_next().await {
        written??;
    }
    let took = to.until("SELECT count(*) FROM there", EACH + events).await? - began;
    running.stop().await?;
    let waits = waits(&from, &to).await?;
    let wait = |hundredth: usize| waits[(waits.len() - 1) * hundredth / 100];
    Ok(Point { load: rate, rate: events as f64 / took.as_secs_f64(), p50: wait(50), p99: wait(99), memory: memory()? })
}

/// Milliseconds from the commit of each row here to the commit of its effect there, by the clock of the server that both are
/// on; the shortest first.
async fn waits(from: &Postgres, to: &Postgres) -> Fallible<Vec<f64>> {
    let commits = async |store: &Postgres, table| {
        let of = format!(
            "SELECT extract(epoch FROM pg_xact_commit_timestamp(xmin))::float8 * 1000 FROM {table} WHERE id >= 0 ORDER BY id"
        );
        sqlx::query_scalar::<_, f64>(sqlx::AssertSqlSafe(of)).fetch_all(store.pool()).await
    };
    let (causes, effects) = (commits(from, "here").await?, commits(to, "there").await?);
    let mut waits: Vec<f64> = causes.iter().zip(&effects).map(|(cause, effect)| effect - cause).collect();
    waits.sort_by(f64::total_cmp);
    Ok(waits)
}

/// Events that have gathered while there was no relay.
async fn backlog(rows: i64, topic: &Topic, asker: &str) -> Fallible<Point> {
    let (store, before) = (Postgres::connect(asker).await?, topic.records().await?);
    let service = producer(store, Arc::new(topic.kafka.clone()));
    let (began, running) = (Instant::now(), start(Runtime::new().with(service)));
    let first = topic.until(before + 1).await?;
    let [half, most, all] = [rows / 2, rows * 99 / 100, rows];
    let [half, most] = [topic.until(before + half).await? - began, topic.until(before + most).await? - began];
    let took = topic.until(before + all).await? - first;
    running.stop().await?;
    let (p50, p99) = (half.as_secs_f64() * 1000.0, most.as_secs_f64() * 1000.0);
    Ok(Point { load: rows, rate: rows as f64 / took.as_secs_f64(), p50, p99, memory: memory()? })
}

fn memory() -> Fallible<f64> {
    let status = std::fs::read_to_string("/proc/self/status")?;
    let most = status.lines().find_map(|line| line.strip_prefix("VmHWM:")?.trim().strip_suffix(" kB"));
    Ok(most.ok_or("the kernel does not say how much memory this took")?.parse::<f64>()? / 1024.0)
}
