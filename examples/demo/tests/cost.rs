//! What the demonstration costs in SQL statements: a payment, and a while in which nothing happens. Counts, so that a slow
//! machine does not matter. Whoever changes a figure here has made it dearer, or cheaper.
#![allow(missing_docs)]

use malote_testkit::servers::{self, Port};
use serde_json::{Value, json};
use std::{
    io::{BufRead, BufReader},
    ops::RangeInclusive,
    process::{Child, ChildStderr, Command, Stdio},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    thread,
    time::{Duration, Instant},
};

/// Of one payment after the other, through all of its services and the log.
const PAYMENT: f64 = 68.0;
/// Of all eight services and the log, while each relay renews its lease once, which is every two and a half seconds.
const IDLE: f64 = 37.0;
/// How far a count may be off: what happens by the clock happens more often in a payment that takes longer.
const TOLERANCE: RangeInclusive<f64> = 0.7..=1.4;

/// The statements of all files, with those that begin and end transactions.
const STATEMENTS: &str =
    "error,sqlx::query=debug,malote_sqlite::store::statements=debug,malote_sqlite::embedded::statements=debug";
const RELAYS: u64 = 7;

struct Program(Child);

impl Drop for Program {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// What the program has said so far.
#[derive(Clone, Default)]
struct Said {
    statements: Arc<AtomicU64>,
    renewals: Arc<AtomicU64>,
}

impl Said {
    fn listen(&self, log: ChildStderr) {
        let said = self.clone();
        thread::spawn(move || {
            for line in BufReader::new(log).lines().map_while(Result::ok).filter(|line| line.contains(" DEBUG ")) {
                // a look at a payment is the test's own
                said.statements.fetch_add(u64::from(!line.contains("SELECT amount, sender")), Relaxed);
                said.renewals.fetch_add(u64::from(line.contains("Stores the cursor and renews")), Relaxed);
            }
        });
    }

    /// Waits until each relay has renewed its lease so often, and says how many statements there were meanwhile.
    async fn renewals(&self, times: u64) -> f64 {
        let (before, renewed) = (self.statements.load(Relaxed), self.renewals.load(Relaxed));
        until(async || (self.renewals.load(Relaxed) >= renewed + times * RELAYS).then_some(())).await;
        (self.statements.load(Relaxed) - before) as f64 / times as f64
    }
}

async fn until<T>(ask: impl AsyncFn() -> Option<T>) -> T {
    let end = Instant::now() + Duration::from_secs(120);
    loop {
        if let Some(answer) = ask().await {
            return answer;
        }
        assert!(Instant::now() < end, "in vain");
        tokio::time::sleep(Duration::from_millis(5)).await; // between two looks
    }
}

fn as_expected(what: &str, cost: f64, expected: f64) {
    eprintln!("{what}: {cost:.1} statements");
    assert!(TOLERANCE.contains(&(cost / expected)), "{what} takes {cost:.1} statements, and {expected} were expected");
}

#[tokio::test]
async fn a_payment_and_doing_nothing_cost_as_many_statements_as_before() {
    let (port, provider, folder) = (Port::claim().unwrap(), Port::claim().unwrap(), tempfile::tempdir().unwrap());
    let address = |port: &Port| format!("127.0.0.1:{}", port.number());
    let mut command = Command::new(env!("CARGO_BIN_EXE_demo"));
    command.env("MALOTE_HTTP", address(&port)).env("MALOTE_PROVIDER_HTTP", address(&provider));
    command.env("MALOTE_DATA", folder.path()).env("RUST_LOG", STATEMENTS);
    let mut program = Program(servers::bound(&command).stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap());
    let said = Said::default();
    said.listen(program.0.stderr.take().unwrap());
    let (http, base) = (reqwest::Client::new(), format!("http://{}", address(&port)));
    until(async || http.get(format!("{base}/ready")).send().await.ok().filter(|ready| ready.status() == 200)).await;

    let pay = async |n: u32| {
        let payment = json!({"amount": 1, "from": "alice", "to": "bob"});
        let sent = http.post(format!("{base}/payment")).header("Idempotency-Key", format!("{n}")).json(&payment);
        let id = sent.send().await.unwrap().json::<Value>().await.unwrap()["id"].as_str().unwrap().to_owned();
        until(async || {
            let payment = http.get(format!("{base}/payment/{id}")).send().await.ok()?.json::<Value>().await.ok()?;
            (payment["status"] == "SETTLED").then_some(())
        })
        .await;
    };
    // each partition is taken into custody once
    for n in 0..20 {
        pay(n).await;
    }
    let before = said.statements.load(Relaxed);
    for n in 20..70 {
        pay(n).await;
    }
    as_expected("a payment", (said.statements.load(Relaxed) - before) as f64 / 50.0, PAYMENT);
    // Each commit has every background task look once more, the slowest after five seconds. So the first windows still
    // count the end of the payments, and a later one may count a clean-up: the cheapest one is the idle one.
    let mut idle = f64::MAX;
    for _ in 0..4 {
        idle = idle.min(said.renewals(2).await);
    }
    as_expected("doing nothing", idle, IDLE);
}
