//! The demonstration, today's beside that of the first release: payments from the POST to their end.
//!
//! Both are built as `make demo` builds them, the old one from the repository's history, into a folder under `target/`. Each
//! has new files for each round.

use crate::{
    Fallible,
    rounds::{self, Row},
};
use futures::FutureExt as _;
use malote_testkit::servers::{Port, bound};
use serde_json::json;
use sqlx::{SqlitePool, sqlite::SqliteConnectOptions};
use std::{
    collections::HashMap,
    fs,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};
use tokio::{task::JoinSet, time::sleep};

/// The commit of the first release.
const FIRST: &str = "134b7ef";
const CLIENTS: usize = 12;
/// Payments of each client in a round.
const PAYMENTS: usize = 80;
/// Payments that come one at a time.
const SINGLY: usize = 100;
/// For the start to settle, and then once more for measuring what follows; the slowest background task polls every 5 s.
const IDLE: Duration = Duration::from_secs(5);
/// Between two looks.
const LOOK: Duration = Duration::from_millis(10);

/// What one start of a demonstration took.
struct Sample {
    /// CPU while nothing happens.
    idle: Duration,
    /// CPU for payments that come one at a time.
    singly: Duration,
    /// All payments of all clients, from the first POST until the last one has ended.
    together: Duration,
}

pub async fn measure() -> Fallible<Vec<Row>> {
    let (today, first) = tokio::task::spawn_blocking(|| Fallible::Ok((today()?, first()?))).await??;
    let samples = rounds::alternate(async |this| run(if this { &today } else { &first }).await).await?;
    let row = |what: &str, of: fn(&Sample) -> Duration| {
        let pairs: Vec<_> = samples.iter().map(|(today, first)| (of(today), of(first))).collect();
        Row::of_times(format!("SQLite: `make demo` against that of {FIRST}: {what}"), &pairs)
    };
    Ok(vec![
        row(&format!("payments of {CLIENTS} clients"), |sample| sample.together),
        row("CPU for a payment, one at a time", |sample| sample.singly),
        row("CPU while nothing happens", |sample| sample.idle),
    ])
}

fn today() -> Fallible<PathBuf> {
    build(&root(), &["--no-default-features", "--config", "dev/demo.toml"])
}

fn first() -> Fallible<PathBuf> {
    let sources = root().join("target").join(format!("demo-{FIRST}"));
    if !sources.join("Cargo.toml").exists() {
        fs::create_dir_all(&sources)?;
        let mut archive =
            Command::new("git").args(["archive", FIRST]).current_dir(root()).stdout(Stdio::piped()).spawn()?;
        let files = archive.stdout.take().ok_or("git says nothing")?;
        let unpacked = succeed(Command::new("tar").arg("-x").current_dir(&sources).stdin(files));
        if !archive.wait()?.success() {
            return Err(format!("{FIRST} is not in the history that is here: `git fetch --unshallow` brings it").into());
        }
        unpacked?;
    }
    build(&sources, &[])
}

/// Builds the demonstration of a source tree, and returns the program.
fn build(sources: &Path, options: &[&str]) -> Fallible<PathBuf> {
    let target = sources.join("target");
    let mut cargo = Command::new("cargo");
    cargo.args(["build", "--quiet", "--profile", "demo", "--locked", "-p", "demo", "-p", "malote-cli"]).args(options);
    succeed(cargo.current_dir(sources).env("CARGO_TARGET_DIR", &target))?;
    Ok(target.join("demo/demo"))
}

fn succeed(command: &mut Command) -> Fallible<()> {
    match command.status()?.success() {
        true => Ok(()),
        false => Err(format!("{command:?} failed").into()),
    }
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// A demonstration at work.
struct Program(Child);

impl Program {
    /// The CPU that it uses while `work` is done. Threads are counted by themselves, because only they are counted in
    /// nanoseconds; one that ends meanwhile had nothing to do.
    async fn cpu_during(&self, work: impl Future<Output = Fallible<()>>) -> Fallible<Duration> {
        let before = self.threads()?;
        work.await?;
        let used = |(thread, now): (PathBuf, u64)| now.saturating_sub(before.get(&thread).copied().unwrap_or(0));
        Ok(Duration::from_nanos(self.threads()?.into_iter().map(used).sum()))
    }

    fn threads(&self) -> Fallible<HashMap<PathBuf, u64>> {
        let used = |thread: PathBuf| {
            let nanos = fs::read_to_string(thread.join("schedstat")).ok()?.split(' ').next()?.parse().ok()?;
            Some((thread, nanos))
        };
        Ok(fs::read_dir(format!("/proc/{}/task", self.0.id()))?.flatten().filter_map(|it| used(it.path())).collect())
    }
}

impl Drop for Program {
    fn drop(&mut self) {
        // one that has ended is none to end
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

async fn run(program: &Path) -> Fallible<Sample> {
    let (port, provider, folder) = (Port::claim()?, Port::claim()?, tempfile::tempdir()?);
    let address = |port: &Port| format!("127.0.0.1:{}", port.number());
    let mut command = Command::new(program);
    command.env("MALOTE_HTTP", address(&port)).env("MALOTE_PROVIDER_HTTP", address(&provider));
    // the first release refuses some payments by chance, which is less work
    command.env("MALOTE_DATA", folder.path()).env("MALOTE_FRAUD_APPROVE_PERCENT", "100");
    let program = Program(bound(&command).stdout(Stdio::null()).stderr(Stdio::null()).spawn()?);
    let (http, base) = (reqwest::Client::new(), format!("http://{}", address(&port)));
    while !http.get(format!("{base}/ready")).send().await.is_ok_and(|ready| ready.status().is_success()) {
        sleep(LOOK).await;
    }
    let file = SqliteConnectOptions::new().filename(folder.path().join("payment.db")).read_only(true);
    let (payments, url) = (SqlitePool::connect_with(file).await?, format!("{base}/payment"));
    sleep(IDLE).await;
    let idle = program.cpu_during(sleep(IDLE).map(Ok)).await?;
    let singly = program.cpu_during(async {
        for paid in 1..=SINGLY {
            post(http.clone(), url.clone(), 1).await?;
            ended(&payments, paid).await?;
        }
        Ok(())
    });
    let singly = singly.await?;
    let (began, mut clients) = (Instant::now(), JoinSet::new());
    for _ in 0..CLIENTS {
        clients.spawn(post(http.clone(), url.clone(), PAYMENTS));
    }
    clients.join_all().await.into_iter().collect::<Fallible<()>>()?;
    ended(&payments, SINGLY + CLIENTS * PAYMENTS).await?;
    Ok(Sample { idle, singly, together: began.elapsed() })
}

/// Waits until so many payments have ended.
async fn ended(payments: &SqlitePool, count: usize) -> Fallible<()> {
    let ended = "SELECT count(*) FROM payments WHERE status IN ('SETTLED', 'REJECTED', 'FAILED')";
    while sqlx::query_scalar::<_, i64>(ended).fetch_one(payments).await? < count as i64 {
        sleep(LOOK).await;
    }
    Ok(())
}

/// One client: the next payment when the last one is answered.
async fn post(http: reqwest::Client, url: String, payments: usize) -> Fallible<()> {
    let body = json!({"amount": 1, "from": "alice", "to": "bob"}).to_string();
    for _ in 0..payments {
        let request = http.post(&url).header("content-type", "application/json").body(body.clone());
        request.header("idempotency-key", uuid::Uuid::now_v7().to_string()).send().await?.error_for_status()?;
    }
    Ok(())
}
