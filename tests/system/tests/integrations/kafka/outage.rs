//! A broker that comes back after an outage meets no retry storm.

use crate::common::*;
use malote::{Envelope, Service, Transport, kafka::Kafka, retry::Backoff, sqlite::Sqlite};
use malote_testkit::{
    faults::{Fate, Faulty},
    servers, soak,
};
use std::{
    collections::HashSet,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

/// Rows a second that may be sent a second time, by all replicas together.
const RATE: u32 = 20;
/// The time after the recovery that is looked at.
const WINDOW: Duration = Duration::from_secs(10);

/// Rows written before the outage.
const BEFORE: i64 = 100;
/// Rows written during the outage: twice as many as may be resent in the window.
const DURING: i64 = 400;

/// A service of several replicas, and what they hand over to the broker.
struct Replicas {
    count: usize,
    store: Sqlite,
    sent: Arc<Mutex<Vec<(i64, Instant)>>>,
    running: Vec<Running>,
}

impl Replicas {
    async fn start(count: usize, bootstrap: &str) -> Self {
        let (store, sent) = (Sqlite::fresh("asker").await.unwrap(), Arc::<Mutex<Vec<_>>>::default());
        let mut running = Vec::new();
        for _ in 0..count {
            let kafka = Kafka::builder(bootstrap).partitions(3).delivery_limit(Duration::from_secs(2)).connect();
            let seen = sent.clone();
            let transport = Faulty::new(Arc::new(kafka.unwrap()), move |envelope: &Envelope| {
                let n = envelope.open::<Ping>().map_or(-1, |ping| ping.n);
                seen.lock().unwrap().push((n, Instant::now()));
                Fate::Pass
            });
            let transport: Arc<dyn Transport> = Arc::new(transport);
            let service = Service::new("asker", store.clone(), transport)
                .emits::<Ping>()
                .answered_within(Duration::from_secs(3))
                .backoff(Backoff { first: Duration::from_millis(50), most: Duration::from_secs(1) })
                .resent_per_second(RATE);
            running.push(serve(service).await);
        }
        Self { count, store, sent, running }
    }

    async fn write(&self, numbers: std::ops::Range<i64>) {
        ask(&self.store, numbers.map(|n| ping(&format!("k{}", n % 20), n))).await;
    }

    async fn until_published(&self, rows: i64) {
        let cursor = async || {
            let high = "select coalesce(max(high), 0) from malote.relay where name = 'asker'";
            let gaps = "select coalesce(max(gaps), '[]') from malote_relay where name = 'asker'";
            let high = self.store.count(high).await;
            (high, sqlx::query_scalar::<_, String>(gaps).fetch_one(self.store.pool()).await.unwrap())
        };
        wait_until("all rows are published", cursor, |(high, gaps)| *high == rows && gaps == "[]").await;
    }

    fn has_sent(&self, number: i64) -> bool {
        self.sent.lock().unwrap().iter().any(|(n, _)| *n == number)
    }

    /// How many were handed over again from one moment until another.
    fn again(&self, from: Instant, until: Instant) -> usize {
        let (sent, mut seen) = (self.sent.lock().unwrap(), HashSet::new());
        sent.iter().filter(|(n, at)| !seen.insert(*n) && *at >= from && *at < until).count()
    }
}

/// With 1, 2 and 4 replicas, through one outage of up to a minute.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "make soak"]
async fn soak_an_outage_of_the_broker_ends_in_no_storm() {
    let outage = soak::duration(Duration::from_secs(5)).min(Duration::from_secs(60));
    let Some(broker) = tokio::task::spawn_blocking(servers::Kafka::start_or_skip).await.unwrap() else { return };
    let mut all = Vec::new();
    for count in [1, 2, 4] {
        let replicas = Replicas::start(count, broker.bootstrap()).await;
        replicas.write(0..BEFORE).await;
        replicas.until_published(BEFORE).await;
        all.push(replicas);
    }
    broker.sigstop().unwrap();
    for replicas in &all {
        replicas.write(BEFORE..BEFORE + DURING).await;
    }
    let met = async || all.iter().map(|replicas| replicas.has_sent(BEFORE)).collect::<Vec<_>>();
    wait_until("each service has met the outage", met, |met| !met.contains(&false)).await;
    tokio::time::sleep(outage).await; // the fault
    broker.sigcont().unwrap();
    let back = Instant::now();
    for replicas in all {
        replicas.until_published(BEFORE + DURING).await;
        let (again, count) = (replicas.again(back, back + WINDOW), replicas.count);
        assert!(replicas.again(back, Instant::now()) > 0, "{count} replicas resent nothing after the outage");
        stop_all(replicas.running).await;
        let allowed = WINDOW.as_secs_f64() * f64::from(RATE) * 1.1 + f64::from(RATE) / 10.0;
        assert!(again as f64 <= allowed, "{count} replicas sent {again} rows again, {allowed} are allowed");
    }
}
