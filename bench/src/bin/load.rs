//! Many clients that post payments as fast as they are answered, as a busy day has them.
//!
//! ```text
//! make up
//! cargo run --release --manifest-path bench/Cargo.toml --bin load -- --clients 64
//! ```
//!
//! Each payment is followed to its final state. If payments end as fast as they are accepted, what is open
//! stays small; if the clients run ahead of the services, it grows until they stop.

use clap::Parser;
use serde_json::{Value, json};
use std::{
    process::ExitCode,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};
use tokio::{sync::mpsc, task::JoinSet, time::sleep};

/// Posts payments with many clients at once, and prints how fast they are accepted and how fast they end.
#[derive(Clone, Parser)]
struct Load {
    /// Where the payment service listens.
    #[arg(default_value = "127.0.0.1:8080")]
    address: String,
    /// How many clients post at once.
    #[arg(long, default_value_t = 64)]
    clients: usize,
    /// For how long they do.
    #[arg(long, default_value_t = 120)]
    seconds: u64,
}

/// So many look at what has been accepted, each at its own share in the order of acceptance: enough that payments are
/// not looked at more slowly than they end.
const FOLLOWERS: usize = 16;
/// Between two looks at a payment that has not ended.
const POLL: Duration = Duration::from_millis(50);
/// Between two lines of progress.
const REPORT: Duration = Duration::from_secs(10);
/// How long the last payments are waited for.
const TIMEOUT: Duration = Duration::from_secs(600);

/// What has been counted so far.
#[derive(Default)]
struct Counts {
    accepted: AtomicU64,
    refused: AtomicU64,
    ended: AtomicU64,
    reviewed: AtomicU64,
    /// Looks at `/ready` that found a service that is not.
    not_ready: AtomicU64,
    over: AtomicBool,
}

struct Accepted {
    id: String,
    posted: Instant,
}

#[tokio::main]
async fn main() -> ExitCode {
    let load = Load::parse();
    let counts = Arc::new(Counts::default());
    let http = reqwest::Client::new();
    let (mut clients, mut followers) = (JoinSet::new(), JoinSet::new());
    let queues: Vec<_> = (0..FOLLOWERS)
        .map(|_| {
            let (queue, accepted) = mpsc::unbounded_channel();
            followers.spawn(follow(http.clone(), load.address.clone(), accepted, counts.clone()));
            queue
        })
        .collect();
    let (begun, end) = (Instant::now(), Instant::now() + Duration::from_secs(load.seconds));
    for client in 0..load.clients {
        let queue = queues[client % FOLLOWERS].clone();
        clients.spawn(post(http.clone(), load.address.clone(), end, queue, counts.clone()));
    }
    drop(queues);
    let watching = tokio::spawn(watch(http, load.address.clone(), counts.clone()));
    while clients.join_next().await.is_some() {}
    let (accepted, ended) = (counts.accepted.load(Relaxed), counts.ended.load(Relaxed));
    let (took, stopped) = (begun.elapsed().as_secs_f64(), Instant::now());
    let mut times = Vec::new();
    let all = async {
        while let Some(followed) = followers.join_next().await {
            times.extend(followed.unwrap_or_default());
        }
    };
    let all_ended = tokio::time::timeout(TIMEOUT, all).await.is_ok();
    counts.over.store(true, Relaxed);
    let _ = watching.await;
    times.sort_unstable();
    let at =
        |share: f64| times.get((times.len() as f64 * share) as usize).or(times.last()).copied().unwrap_or_default();
    println!(
        "{} clients, {took:.0} s: {:.0} accepted/s, {:.0} ended/s; from POST to the final state p50 {:.2} s, p99 {:.2} s, \
         longest {:.2} s; the last ended {:.1} s after the clients stopped; {} not accepted, {} under review, \
         {} times not ready",
        load.clients,
        accepted as f64 / took,
        ended as f64 / took,
        at(0.5).as_secs_f64(),
        at(0.99).as_secs_f64(),
        at(1.0).as_secs_f64(),
        stopped.elapsed().as_secs_f64(),
        counts.refused.load(Relaxed),
        counts.reviewed.load(Relaxed),
        counts.not_ready.load(Relaxed),
    );
    if !all_ended {
        eprintln!("load: some payments have not ended within {TIMEOUT:?}");
        return ExitCode::FAILURE;
    }
    if counts.reviewed.load(Relaxed) + counts.not_ready.load(Relaxed) > 0 {
        eprintln!("load: payments were put under review, or the services were not ready, though nothing was wrong");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

/// One client: the next payment when the last one is answered.
async fn post(
    http: reqwest::Client,
    address: String,
    end: Instant,
    queue: mpsc::UnboundedSender<Accepted>,
    counts: Arc<Counts>,
) {
    let body = json!({"amount": 1, "from": "alice", "to": "bob"}).to_string();
    while Instant::now() < end {
        let posted = Instant::now();
        let request = http.post(format!("http://{address}/payment")).header("content-type", "application/json");
        let request = request.header("idempotency-key", uuid::Uuid::now_v7().to_string()).body(body.clone());
        match answered(request, 202).await.and_then(|answer| answer["id"].as_str().map(str::to_owned)) {
            Some(id) => {
                counts.accepted.fetch_add(1, Relaxed);
                let _ = queue.send(Accepted { id, posted });
            }
            None => {
                counts.refused.fetch_add(1, Relaxed);
                sleep(POLL).await; // as a client does that is told to come again
            }
        }
    }
}

/// Follows payments to their final state, the oldest first; says how long each took.
async fn follow(
    http: reqwest::Client,
    address: String,
    mut accepted: mpsc::UnboundedReceiver<Accepted>,
    counts: Arc<Counts>,
) -> Vec<Duration> {
    let mut times = Vec::new();
    while let Some(Accepted { id, posted }) = accepted.recv().await {
        let mut reviewed = false;
        loop {
            let payment = answered(http.get(format!("http://{address}/payment/{id}")), 200).await.unwrap_or_default();
            match payment["status"].as_str() {
                Some("SETTLED" | "REJECTED" | "FAILED") => break,
                Some("UNDER_REVIEW") if !reviewed => {
                    reviewed = true;
                    counts.reviewed.fetch_add(1, Relaxed);
                }
                _ => {}
            }
            sleep(POLL).await;
        }
        times.push(posted.elapsed());
        counts.ended.fetch_add(1, Relaxed);
    }
    times
}

/// Looks whether the services are ready, and says now and then how it goes.
async fn watch(http: reqwest::Client, address: String, counts: Arc<Counts>) {
    let (mut last, mut before) = (Instant::now(), (0, 0));
    while !counts.over.load(Relaxed) {
        if answered(http.get(format!("http://{address}/ready")), 200).await.is_none() {
            counts.not_ready.fetch_add(1, Relaxed);
        }
        if last.elapsed() >= REPORT {
            let (now, seconds) = ((counts.accepted.load(Relaxed), counts.ended.load(Relaxed)), last.elapsed());
            let rate = |now: u64, before: u64| (now - before) as f64 / seconds.as_secs_f64();
            let (accepted, ended) = (rate(now.0, before.0), rate(now.1, before.1));
            eprintln!("{accepted:.0} accepted/s, {ended:.0} ended/s, {} open", now.0 - now.1);
            (last, before) = (Instant::now(), now);
        }
        sleep(Duration::from_secs(1)).await;
    }
}

/// The answer to a request, if it is the expected one.
async fn answered(request: reqwest::RequestBuilder, expected: u16) -> Option<Value> {
    let answer = request.send().await.ok()?;
    let is_expected = answer.status().as_u16() == expected;
    let text = answer.text().await.ok()?;
    is_expected.then(|| serde_json::from_str(&text).unwrap_or_default())
}
