//! The latency from a commit after an idle period until the relay sends the event, and until Kafka acknowledges it. A
//! `malote.publish()` of another connection notifies the relay, whereas a commit of its own process wakes it directly.

use crate::{
    Fallible,
    fixtures::{BenchStore, Ping, Topic, append, ping, producer, start},
    relaying::Observed,
    rounds::{ROUNDS, Row},
};
use malote::{Event, Outbox, Runtime, kafka::Kafka, postgres::Postgres};
use malote_testkit::servers;
use sqlx::Connection;
use std::{
    sync::Arc,
    time::{Duration, Instant},
};

/// In milliseconds. They differ modulo the poll interval, so that commits fall on different phases of it.
const IDLE_PERIODS: [u64; 7] = [103, 211, 318, 526, 1033, 2041, 5048];

/// The latencies after each idle period, sorted.
#[derive(Default)]
struct Latencies {
    sent: Vec<Duration>,
    acknowledged: Vec<Duration>,
}

async fn latencies(server: &servers::Postgres, kafka: &Kafka, through_sql: bool) -> Fallible<Latencies> {
    let store = Postgres::fresh(server.at(), "asker").await?;
    let mut other = sqlx::PgConnection::connect_with(&store.pool().connect_options()).await?;
    let (kafka, mut stored) = Observed::new(kafka, |event| event.open::<Ping>().expect("only pings are written").n);
    let running = start(Runtime::new().with(producer(store.clone(), Arc::new(kafka))));
    let (outbox, mut latencies) = (Outbox::new("asker", store), Latencies::default());
    // the first event waits for the relay to start, and does not count
    for (n, idle) in (0..).zip([0].into_iter().chain(IDLE_PERIODS)) {
        tokio::time::sleep(Duration::from_millis(idle)).await;
        let event = ping(0, n);
        if through_sql {
            let publish = sqlx::query("SELECT malote.publish($1, $2, $3)").bind(Ping::TYPE);
            publish.bind(serde_json::to_string(&event)?).bind(&event.key).execute(&mut other).await?;
        } else {
            let mut tx = outbox.begin().await?;
            append(&mut tx, [event]).await?;
            tx.commit().await?;
        }
        let committed = Instant::now();
        let batch = tokio::time::timeout(Duration::from_secs(60), stored.recv()).await?.ok_or("the relay has ended")?;
        if batch.numbers != [n] {
            return Err(format!("expected event {n}, but the relay sent {:?}", batch.numbers).into());
        }
        if n > 0 {
            latencies.sent.push(batch.sent.saturating_duration_since(committed));
            latencies.acknowledged.push(batch.at.saturating_duration_since(committed));
        }
    }
    running.stop().await?;
    latencies.sent.sort();
    latencies.acknowledged.sort();
    Ok(latencies)
}

pub async fn measure(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    let node = tokio::task::spawn_blocking(servers::Kafka::start).await??;
    let Topic { kafka, .. } = Topic::on(node.bootstrap()).await?;
    let mut rounds = Vec::new();
    for _ in 0..ROUNDS {
        rounds.push((latencies(server, &kafka, true).await?, latencies(server, &kafka, false).await?));
    }
    let row = |what: &str, pick: fn(&Latencies) -> Duration| {
        let pairs: Vec<_> = rounds.iter().map(|(sql, own)| (pick(sql), pick(own))).collect();
        Row::of_times(format!("malote.publish() to {what} latency, against Outbox::begin"), &pairs)
    };
    Ok(vec![
        row("the relay after idling: median", |all| all.sent[IDLE_PERIODS.len() / 2]),
        row("Kafka after idling: median", |all| all.acknowledged[IDLE_PERIODS.len() / 2]),
        row("Kafka after idling: highest", |all| all.acknowledged[IDLE_PERIODS.len() - 1]),
    ])
}
