//! Sidecars stay within their connection budgets, on a server with the default `max_connections`.

use axum::{
    Router,
    extract::State,
    http::{HeaderMap, StatusCode},
    routing::post,
};
use malote_testkit::{fleet::Fleet, servers::Postgres, wait::wait_until};
use sqlx::{AssertSqlSafe, Connection, PgConnection, PgPool, postgres::PgPoolOptions};
use std::{
    process::Command,
    sync::{
        Arc, Mutex,
        atomic::{AtomicUsize, Ordering},
    },
};
use tokio::net::TcpListener;

const APPLICATION_POOL: u32 = 3;
const IDLE_CONNECTIONS: i64 = 4;

/// What the applications have done.
#[derive(Default)]
struct Results {
    commits: AtomicUsize,
    errors: Mutex<Vec<String>>,
}

/// Services that each consume their own events, with the log in a separate database.
struct Deployment {
    // before the server, so that the processes end first
    fleet: Fleet,
    /// The pool of one application for each service.
    pools: Vec<PgPool>,
    settings: String,
    results: Arc<Results>,
    observer: PgConnection,
    server: Postgres,
    folder: tempfile::TempDir,
}

impl Deployment {
    async fn start() -> Option<Self> {
        let server = Postgres::builder().setting("max_connections", "100").start_or_skip()?;
        let observer = PgConnection::connect(&server.create_database("log").unwrap()).await.unwrap();
        let folder = tempfile::tempdir().unwrap();
        let fleet = Fleet::new(folder.path());
        Some(Self {
            fleet,
            pools: Vec::new(),
            settings: String::new(),
            results: Arc::default(),
            observer,
            server,
            folder,
        })
    }

    /// Starts the applications of a new service, each with a sidecar. `settings` are lines for `malote.toml`.
    async fn add_service(&mut self, replicas: usize, settings: &str) {
        let service = format!("service{}", self.pools.len());
        let url = self.server.create_database(&service).unwrap();
        self.settings += &format!("[services.{service}]\nstore = '{url}'\n{settings}\n");
        std::fs::write(self.folder.path().join("malote.toml"), &self.settings).unwrap();
        let new_pool = || PgPoolOptions::new().max_connections(APPLICATION_POOL).connect_lazy(&url).unwrap();
        let pools = Vec::from_iter((0..replicas).map(|_| new_pool()));
        for (replica, pool) in pools.iter().enumerate() {
            let name = format!("sidecar-{service}-{replica}");
            let store = format!("{url}?application_name={name}");
            let log = format!("{}?application_name={name}", self.server.url("log"));
            let (service, to) = (service.clone(), serve(pool.clone(), self.results.clone()).await);
            let folder = self.folder.path().to_owned();
            self.fleet.add(name, "/ready", move |http| {
                let mut command = Command::new(system_tests::program("malote"));
                command.args(["sidecar", "--service", &service, "--type", &service, "--to", &to, "--http", http]);
                command.args(["--store", &store, "--transport", &log, "--timeout", "1h"]).current_dir(&folder);
                command
            });
            self.fleet.ready(self.fleet.size() - 1).await;
        }
        self.pools.extend(pools.into_iter().take(1));
    }

    async fn add_console(&mut self) {
        let (folder, log) = (self.folder.path().to_owned(), self.server.url("log"));
        self.fleet.add("console", "/", move |http| {
            let mut command = Command::new(system_tests::program("malote"));
            command.args(["console", "--http", http, "--transport", &log, "--index", "index.db"]).current_dir(&folder);
            command
        });
        self.fleet.ready(self.fleet.size() - 1).await;
    }

    /// The highest number of connections that one sidecar holds now.
    async fn connections(&mut self) -> i64 {
        let most = "SELECT count(*) FROM pg_stat_activity WHERE application_name ~ '^sidecar-'
                     GROUP BY application_name ORDER BY 1 DESC LIMIT 1";
        sqlx::query_scalar(most).fetch_one(&mut self.observer).await.unwrap()
    }

    /// Publishes and handles `events` in all, and returns the peak of [`Self::connections`].
    async fn burst(&mut self, events: usize) -> i64 {
        let each = events / self.pools.len();
        let publish =
            format!("SELECT malote.publish(current_database(), '{{}}', n::text) FROM generate_series(1, {each}) n");
        for pool in &self.pools {
            sqlx::raw_sql(AssertSqlSafe(&*publish)).execute(pool).await.unwrap();
        }
        let mut peak = 0;
        let commits = async || {
            peak = peak.max(self.connections().await);
            self.results.commits.load(Ordering::Relaxed)
        };
        assert_eq!(wait_until("every event is handled", commits, |commits| *commits >= events).await, events);
        assert_eq!(*self.results.errors.lock().unwrap(), [""; 0]);
        peak
    }

    async fn until_idle(&mut self) {
        wait_until("the pools have shrunk", async || self.connections().await, |most| *most <= IDLE_CONNECTIONS).await;
    }
}

impl Drop for Deployment {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}", self.fleet.logs());
        }
    }
}

/// Starts an application, and returns its endpoint.
async fn serve(pool: PgPool, results: Arc<Results>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}/events", listener.local_addr().unwrap());
    let router = Router::new().route("/events", post(handle)).with_state((pool, results));
    tokio::spawn(async { axum::serve(listener, router).await.unwrap() });
    url
}

async fn handle(State((pool, results)): State<(PgPool, Arc<Results>)>, headers: HeaderMap) -> StatusCode {
    let attempt = headers["malote-attempt"].to_str().unwrap();
    let transaction = async {
        let mut tx = pool.begin().await?;
        let is_admitted: bool = sqlx::query_scalar("SELECT malote.admit($1)").bind(attempt).fetch_one(&mut *tx).await?;
        tx.commit().await.map(|()| results.commits.fetch_add(is_admitted.into(), Ordering::Relaxed))
    };
    match transaction.await {
        Ok(_) => StatusCode::OK,
        Err(error) => {
            results.errors.lock().unwrap().push(error.to_string());
            StatusCode::INTERNAL_SERVER_ERROR
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sidecar_holds_at_most_8_connections_when_busy_and_4_when_idle() {
    let Some(mut deployment) = Deployment::start().await else { return };
    let saga = r#"{"saga": "job", "version": 1, "key": "n", "state": {"n": "integer"}, "steps": [{"name": "rest", "sleep": "1h"}]}"#;
    std::fs::write(deployment.folder.path().join("job.json"), saga).unwrap();
    deployment.add_service(1, "sagas = ['job.json']").await;
    let start =
        "SELECT malote.start_saga('service0', 'job', json_build_object('n', n)::text) FROM generate_series(1, 1000) n";
    sqlx::raw_sql(start).execute(&deployment.pools[0]).await.unwrap();
    let peak = deployment.burst(1_000).await;
    assert!(peak <= 8, "{peak} connections");
    deployment.until_idle().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn ten_sidecars_and_the_console_pass_a_burst_on_a_default_server() {
    Box::pin(burst_on_ten_sidecars(2_000)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn ten_sidecars_and_the_console_pass_a_long_burst() {
    Box::pin(burst_on_ten_sidecars(10_000)).await;
}

async fn burst_on_ten_sidecars(events: usize) {
    let Some(mut deployment) = Deployment::start().await else { return };
    for _ in 0..5 {
        deployment.add_service(2, "connections = 5").await;
    }
    deployment.add_console().await;
    let peak = deployment.burst(events).await;
    assert!(peak <= 5, "{peak} connections");
    deployment.until_idle().await;
    for process in 0..deployment.fleet.size() {
        deployment.fleet.ready(process).await;
    }
}
