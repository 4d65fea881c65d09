//! `malote dead redrive --all`, against release 0.3.0. A sidecar of that release creates the dead letters for both.

use crate::{
    Fallible, peers,
    rounds::{self, Row, Unit},
};
use axum::{Json, Router, extract::State, http::StatusCode, routing::post};
use malote_testkit::{servers, wait::wait_until};
use sqlx::{AssertSqlSafe, Connection, PgConnection};
use std::{
    path::{Path, PathBuf},
    process::Command,
    time::{Duration, Instant},
};
use tokio::{net::TcpListener, process::Child, sync::mpsc};

const LETTERS: u32 = 100_000;
/// The baseline would need minutes for all letters. Its time for these is scaled linearly.
const FEW_LETTERS: u32 = 5_000;
const LETTERS_PER_KEY: u32 = 10;
const DEAD: &str = "SELECT count(*) FROM malote.dead";

struct Scene<'a> {
    server: &'a servers::Postgres,
    folder: &'a Path,
    current: PathBuf,
    baseline: PathBuf,
    /// The origin of the application, which has the paths `/reject` and `/accept`.
    application: String,
}

pub async fn measure(server: &servers::Postgres, folder: &Path) -> Fallible<Vec<Row>> {
    let (application, accepted) = serve().await?;
    let current = std::env::current_exe()?.with_file_name("malote");
    let baseline = peers::installed("malote-0.3.0").await?.join("malote");
    let scene = Scene { server, folder, current, baseline, application };
    let (few, all) = (scene.template(FEW_LETTERS).await?, scene.template(LETTERS).await?);

    let runs = rounds::alternate(async |is_current| match is_current {
        true => scene.time(&scene.current, &all).await,
        false => scene.time(&scene.baseline, &few).await,
    })
    .await?;
    let times = Vec::from_iter(runs.iter().map(|(this, other)| (this.0, other.0 * (LETTERS / FEW_LETTERS))));
    let (_, least) = scene.time(&scene.current, &few).await?;
    let memory = runs.iter().map(|(this, _)| (this.1, least)).collect();
    let rows = vec![
        Row::of_times("redriving 100,000 dead letters / release 0.3.0", &times)
            .headline(Unit::PerSecond(LETTERS.into())),
        Row::of_amounts("a redrive's peak memory in MiB: 100,000 dead letters / 5,000", memory),
    ];
    scene.check_kill(&all, accepted).await?;
    Ok(rows)
}

impl Scene<'_> {
    /// Creates a database with dead letters, and returns its name.
    async fn template(&self, letters: u32) -> Fallible<String> {
        let name = servers::unique("template");
        let url = self.server.create_database(&name)?;
        self.migrate(&self.baseline, &url).await?;
        let (mut db, keys) = (PgConnection::connect(&url).await?, letters / LETTERS_PER_KEY);
        let publish = format!("malote.publish('ping', json_build_object('n', n), (n % {keys})::text)");
        execute(&mut db, format!("SELECT count({publish}) FROM generate_series(0, {letters} - 1) n")).await?;
        let mut sidecar = self.sidecar(&self.baseline, &url, "reject")?;
        until(&mut db, DEAD, |dead| dead == i64::from(letters)).await;
        sidecar.kill().await?;
        execute(&mut db, "VACUUM ANALYZE".into()).await?;
        db.close().await?;
        Ok(name)
    }

    /// Copies a template, and migrates the copy for `program`.
    async fn copy(&self, program: &Path, template: &str) -> Fallible<(String, PgConnection)> {
        let mut admin = PgConnection::connect(&self.server.url("postgres")).await?;
        execute(&mut admin, "DROP DATABASE IF EXISTS letters WITH (FORCE)".into()).await?;
        execute(&mut admin, format!("CREATE DATABASE letters TEMPLATE {template} STRATEGY file_copy")).await?;
        let url = self.server.url("letters");
        self.migrate(program, &url).await?;
        let db = PgConnection::connect(&url).await?;
        Ok((url, db))
    }

    /// Returns the command's duration, and its peak memory in MiB.
    async fn time(&self, program: &Path, template: &str) -> Fallible<(Duration, f64)> {
        let (url, mut db) = self.copy(program, template).await?;
        let start = Instant::now();
        let memory = self.finish(self.redrive(program, &url)?).await?;
        let duration = start.elapsed();
        until(&mut db, DEAD, |dead| dead == 0).await;
        Ok((duration, memory))
    }

    /// Kills a redrive halfway and repeats it, beside a running consumer. Each event must arrive once, in its key's order.
    async fn check_kill(&self, template: &str, mut accepted: mpsc::UnboundedReceiver<u64>) -> Fallible<()> {
        let (url, mut db) = self.copy(&self.current, template).await?;
        let _sidecar = self.sidecar(&self.current, &url, "accept")?;
        let mut first = self.redrive(&self.current, &url)?;
        until(&mut db, DEAD, |dead| dead <= i64::from(LETTERS / 2)).await;
        first.kill().await?;
        let left = until(&mut db, DEAD, |dead| dead > 0).await;
        self.finish(self.redrive(&self.current, &url)?).await?;

        let keys = u64::from(LETTERS / LETTERS_PER_KEY);
        let mut next = Vec::from_iter(0..keys);
        for _ in 0..LETTERS {
            let n = tokio::time::timeout(Duration::from_secs(60), accepted.recv()).await?.ok_or("no application")?;
            if std::mem::replace(&mut next[(n % keys) as usize], n + keys) != n {
                return Err(format!("event {n} is repeated or out of order").into());
            }
        }
        until(&mut db, "SELECT count(*) FROM malote.parked", |parked| parked == 0).await;
        if let Ok(n) = accepted.try_recv() {
            return Err(format!("event {n} is repeated").into());
        }
        eprintln!("killed with {left} dead letters left: all {LETTERS} events arrived once and in order");
        Ok(())
    }

    async fn migrate(&self, program: &Path, url: &str) -> Fallible<()> {
        let migrate = peers::start(Command::new(program).args(["migrate", "--store", url]), self.folder)?;
        self.finish(migrate).await.map(drop)
    }

    fn redrive(&self, program: &Path, url: &str) -> Fallible<Child> {
        let args = ["dead", "redrive", "--all", "--yes", "--reason", "benchmark", "--store", url];
        peers::start(Command::new(program).args(args), self.folder)
    }

    fn sidecar(&self, program: &Path, url: &str, path: &str) -> Fallible<Child> {
        let mut sidecar = Command::new(program);
        sidecar.args(["sidecar", "--service", "worker", "--store", url, "--transport", url, "--http", "none"]);
        sidecar.args(["--at-least-once", "--concurrency", "256", "--type", "ping"]);
        peers::start(sidecar.args(["--to", &format!("{}/{path}", self.application)]), self.folder)
    }

    /// Waits for the process to succeed, and returns its peak memory in MiB.
    async fn finish(&self, mut process: Child) -> Fallible<f64> {
        let mut peak = 0.0;
        loop {
            peak = peers::peak_memory(&process).unwrap_or(peak);
            if let Ok(status) = tokio::time::timeout(Duration::from_millis(20), process.wait()).await {
                let output = std::fs::read_to_string(self.folder.join("run.log"))?;
                return if status?.success() { Ok(peak) } else { Err(output.into()) };
            }
        }
    }
}

/// Starts the application. Returns its origin, and the numbers of the events that it accepts.
async fn serve() -> Fallible<(String, mpsc::UnboundedReceiver<u64>)> {
    async fn accept(State(numbers): State<mpsc::UnboundedSender<u64>>, Json(event): Json<serde_json::Value>) {
        let _ = event["data"]["n"].as_u64().map(|n| numbers.send(n));
    }
    let reject = async |_: String| (StatusCode::UNPROCESSABLE_ENTITY, [("malote-reject", "a bad deploy")]);
    let (sender, receiver) = mpsc::unbounded_channel();
    let routes = Router::new().route("/accept", post(accept)).route("/reject", post(reject)).with_state(sender);
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let origin = format!("http://{}", listener.local_addr()?);
    tokio::spawn(axum::serve(listener, routes).into_future());
    Ok((origin, receiver))
}

async fn execute(db: &mut PgConnection, statement: String) -> sqlx::Result<()> {
    sqlx::raw_sql(AssertSqlSafe(statement)).execute(db).await.map(drop)
}

async fn until(db: &mut PgConnection, count: &'static str, is_reached: impl Fn(i64) -> bool) -> i64 {
    let read = async || sqlx::query_scalar(count).fetch_one(&mut *db).await.ok();
    wait_until(count, read, |rows: &Option<i64>| rows.is_some_and(&is_reached)).await.unwrap_or_default()
}
