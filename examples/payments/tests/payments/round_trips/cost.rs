//! The statements and commits of payments, over all four services and the log.
//!
//! A transaction counts in full if it sends or receives a payment's ID, even if it only reads. So empty polls, heartbeats and
//! cursors, whose number depends on the elapsed time, do not count. Nor does `DISCARD PLANS`, which a busy store adds to one
//! BEGIN a second; it has its own limit.

use super::{
    QUORUM, Services,
    wire::{Link, Trip},
};
use malote_testkit::{servers, wait::wait_until};
use serde_json::{Value, json};
use sqlx::{Connection, PgConnection};
use std::{
    collections::{BTreeMap, HashSet},
    time::{Duration, Instant},
};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
};

const LONE_BUDGET: Cost = Cost { statements: 55, commits: 13 };
const BURST: usize = 32;
/// For the whole burst.
const BURST_BUDGET: Cost = Cost { statements: 17 * BURST, commits: 3 * BURST / 2 };
const MAX_SAMPLES: usize = 30;

const SERVICES: [&str; 4] = ["payment", "fraud", "ledger", "notification"];

/// The stages of a payment: an index into [`SERVICES`], and a text in the last write to its store. `None` is an append to the log.
const STAGES: [(usize, Option<&str>); 5] =
    [(0, None), (1, None), (2, None), (0, Some("SETTLED")), (3, Some("INSERT INTO notifications"))];

#[derive(Clone, Copy, Debug)]
struct Cost {
    statements: usize,
    commits: usize,
}

impl Cost {
    fn of(trips: &[Trip]) -> Self {
        Self {
            statements: trips.iter().map(|trip| trip.statements.saturating_sub(replans(trip))).sum(),
            commits: trips.iter().filter(|trip| trip.ends_transaction).count(),
        }
    }
}

fn replans(trip: &Trip) -> usize {
    trip.sql.matches("DISCARD PLANS").count()
}

impl Services {
    /// Returns the round trips of so many payments. In a burst, each stage is suspended until all its input is waiting.
    async fn settle(&self, payments: usize) -> Vec<Trip> {
        let signal = |service: usize, name: &str| {
            if payments > 1 {
                self.fleet.signal(service, name);
            }
        };
        let first = self.trace.lock().unwrap().trips.len();
        (0..SERVICES.len()).for_each(|service| signal(service, "STOP"));
        let (mut requests, mut ids) = (Vec::new(), Vec::new());
        for number in 0..payments {
            requests.push(post(&self.fleet.base(0), number).await);
        }
        for (service, last_write) in STAGES {
            signal(service, "CONT");
            for request in requests.drain(..) {
                ids.push(read_id(request).await);
            }
            let link = Link { service: SERVICES[service], to_log: last_write.is_none() };
            let text = last_write.unwrap_or_default();
            let count = async || count_committed(&self.trace.lock().unwrap().trips[first..], link, text, &ids);
            wait_until(&format!("{} has committed", link.service), count, |count| *count == payments).await;
            signal(service, "STOP");
        }
        carrying(&self.trace.lock().unwrap().trips[first..], &ids)
    }
}

/// Returns when the kernel has the request, which an HTTP client would not reveal.
async fn post(base: &str, number: usize) -> TcpStream {
    let address = base.trim_start_matches("http://");
    let body =
        json!({"amount": 1, "from": format!("a{}", 2 * number), "to": format!("a{}", 2 * number + 1)}).to_string();
    let request = format!(
        "POST /payment HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\nIdempotency-Key: {}\r\n\
         Content-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
        servers::unique("key"),
        body.len()
    );
    let mut stream = TcpStream::connect(address).await.unwrap();
    stream.write_all(request.as_bytes()).await.unwrap();
    stream
}

async fn read_id(mut stream: TcpStream) -> String {
    let mut response = String::new();
    stream.read_to_string(&mut response).await.unwrap();
    assert!(response.starts_with("HTTP/1.1 202"), "{response}");
    let body: Value = serde_json::from_str(response.lines().find(|line| line.starts_with('{')).unwrap()).unwrap();
    body["id"].as_str().unwrap().to_owned()
}

/// How many of the payments were sent with that text, in a transaction that has committed.
fn count_committed(trips: &[Trip], link: Link, text: &str, ids: &[String]) -> usize {
    let own = || trips.iter().filter(move |trip| trip.link == link);
    let commits = own().filter(|trip| trip.ends_transaction && !trip.received.contains("ROLLBACK"));
    let committed: HashSet<u64> = commits.map(|trip| trip.transaction).collect();
    let sent: String = own()
        .filter(|trip| committed.contains(&trip.transaction) && (trip.sql.contains(text) || trip.sent.contains(text)))
        .map(|trip| trip.sent.as_str())
        .collect();
    ids.iter().filter(|id| sent.contains(id.as_str())).count()
}

/// The round trips of the transactions that carry any of the payments.
fn carrying(trips: &[Trip], ids: &[String]) -> Vec<Trip> {
    let mut transactions = HashSet::new();
    for trip in trips {
        let carries = |id: &String| trip.sent.contains(id.as_str()) || trip.received.contains(id.as_str());
        if !transactions.contains(&trip.transaction) && ids.iter().any(carries) {
            transactions.insert(trip.transaction);
        }
    }
    trips.iter().filter(|trip| transactions.contains(&trip.transaction)).cloned().collect()
}

/// Cold connections and a stalled process only add to the cost, so `quorum` samples within the budget suffice.
async fn assert_budget(payments: usize, budget: Cost, quorum: usize) {
    let Some(services) = Services::start_with(&SERVICES, Duration::ZERO, &[]).await else { return };
    // each payment has its own accounts, because lock waits depend on timing
    let accounts = sqlx::query("INSERT INTO accounts SELECT 'a' || n, 1000, 1000 FROM generate_series(0, 2 * $1) n");
    accounts
        .bind(payments as i64)
        .execute(&mut PgConnection::connect(&services.stores[2]).await.unwrap())
        .await
        .unwrap();
    let begun = Instant::now();
    // after it, every consumer has its partitions
    let mut trips = services.settle(1).await;
    let (mut samples, mut within_budget) = (0, 0);
    let mut replanned = 0;
    while within_budget < quorum && samples < MAX_SAMPLES {
        trips = services.settle(payments).await;
        let cost = Cost::of(&trips);
        println!("{payments} at once: {cost:?}");
        samples += 1;
        replanned += trips.iter().map(replans).sum::<usize>();
        within_budget += usize::from(cost.statements <= budget.statements && cost.commits <= budget.commits);
    }
    let mut statements = BTreeMap::<String, usize>::new();
    for trip in &trips {
        *statements.entry(format!("{trip:?}")).or_default() += trip.statements;
    }
    println!("the statements of the last sample, by round trip:");
    for (trip, count) in statements {
        println!("{count:4} {trip}");
    }
    assert!(within_budget >= quorum, "only {within_budget} of {samples} samples are within {budget:?}");
    let seconds = begun.elapsed().as_secs() as usize + 1;
    assert!(replanned <= SERVICES.len() * seconds, "plans were discarded {replanned} times in {seconds} s");
}

#[tokio::test]
async fn a_lone_payment_stays_within_its_statements_and_commits() {
    assert_budget(1, LONE_BUDGET, QUORUM).await;
}

#[tokio::test]
async fn a_burst_stays_within_its_statements_and_commits() {
    assert_budget(BURST, BURST_BUDGET, 2).await;
}
