//! What the tests share: the program, a client, and polling.
#![allow(dead_code)] // each test program uses a part of it

use futures::FutureExt as _;
use malote::{Clock as _, SystemClock, chain, inspect::Inspect, sqlite::Sqlite, topology::Topology};
use malote_console::facts::Service;
use malote_testkit::servers::{Port, bound};
use serde_json::{Value, json};
use std::{
    fs,
    path::Path,
    process::{Child, Command, Stdio},
    sync::Arc,
    time::{Duration, Instant},
};
use tempfile::TempDir;

/// A generous limit for anything that has to happen.
pub const TIMEOUT: Duration = Duration::from_secs(120);

/// Polls, with so many milliseconds in between, until there is success. A timeout shows the last error.
pub async fn until<T>(pause: u64, mut attempt: impl AsyncFnMut() -> Result<T, String>) -> T {
    let end = Instant::now() + TIMEOUT;
    loop {
        match attempt().await {
            Ok(value) => return value,
            Err(last) => assert!(Instant::now() < end, "timed out: {last}"),
        }
        tokio::time::sleep(Duration::from_millis(pause)).await;
    }
}

/// The program `demo`, on a folder and a port of its own; it is killed when this is dropped.
pub struct Demo {
    pub child: Child,
    pub client: Client,
    pub folder: TempDir,
    _port: Port,
}

impl Demo {
    /// Starts it, and waits until it is ready.
    pub async fn start() -> Self {
        let demo = Self::spawn(&[], Stdio::inherit());
        demo.client.ready().await;
        demo
    }

    pub fn spawn(settings: &[(&str, &str)], stderr: Stdio) -> Self {
        let (port, folder) = (Port::claim().unwrap(), tempfile::tempdir().unwrap());
        let address = format!("127.0.0.1:{}", port.number());
        let mut command = Command::new(env!("CARGO_BIN_EXE_demo"));
        command.env("MALOTE_HTTP", &address).env("MALOTE_DATA", folder.path()).envs(settings.iter().copied());
        let child = bound(&command).stdout(Stdio::piped()).stderr(stderr).spawn().unwrap();
        Self { child, client: Client::new(format!("http://{address}")), folder, _port: port }
    }
}

impl Drop for Demo {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// What `malote demo break` does.
pub fn break_service(data: &Path, service: &str, class: &str) {
    fs::create_dir_all(data.join("faults")).unwrap();
    fs::write(data.join("faults").join(service), class).unwrap();
}

/// The databases in a folder, as the console reads them.
pub fn console_services(data: &Path, flow: &Topology) -> Vec<Service> {
    let service = |name: &str| {
        let path = data.join(format!("{name}.db")).display().to_string();
        Service::new(name, Box::new(move || open(path.clone()).boxed()))
    };
    flow.services.iter().map(|declared| service(&declared.name)).collect()
}

async fn open(path: String) -> Result<Arc<dyn Inspect>, String> {
    Ok(Arc::new(Sqlite::open(&path).await.map_err(|error| chain(&error))?))
}

/// A customer of both systems.
pub struct Client {
    pub http: reqwest::Client,
    pub base: String,
}

impl Client {
    pub fn new(base: String) -> Self {
        Self { http: reqwest::Client::new(), base }
    }

    /// The JSON at a path, once it is as expected.
    pub async fn get_until(&self, path: &str, expected: impl Fn(&Value) -> bool) -> Value {
        let get = async || self.http.get(format!("{}{path}", self.base)).send().await?.json::<Value>().await;
        until(5, async || match get().await {
            Ok(json) if expected(&json) => Ok(json),
            other => Err(format!("{path}: {other:?}")),
        })
        .await
    }

    pub async fn ready(&self) {
        self.get_until("/ready", |ready| ready["status"] == "ready").await;
    }

    /// A payment's status, once it is final.
    pub async fn outcome(&self, id: &str) -> Value {
        let is_final = |payment: &Value| matches!(payment["status"].as_str(), Some("SETTLED" | "REJECTED" | "FAILED"));
        self.get_until(&format!("/payment/{id}"), is_final).await["status"].take()
    }

    async fn post(&self, path: &str, body: Value) -> String {
        let key = SystemClock.new_id().to_string();
        accepted(self.http.post(format!("{}{path}", self.base)).header("Idempotency-Key", key).json(&body)).await
    }

    /// The payment's id.
    pub async fn pay(&self, amount: i64) -> String {
        self.post("/payment", json!({"amount": amount, "from": "carol", "to": "bob"})).await
    }

    /// The order's id.
    pub async fn order(&self, card: &str, address: &str) -> String {
        let items = json!([{"sku": "book", "quantity": 1}]);
        self.post("/orders", json!({"items": items, "card": card, "address": address})).await
    }
}

/// Sends a request that must be accepted; the id in its answer.
pub async fn accepted(request: reqwest::RequestBuilder) -> String {
    let answer = request.send().await.unwrap();
    assert_eq!(answer.status(), 202, "{answer:?}");
    answer.json::<Value>().await.unwrap()["id"].as_str().unwrap().to_owned()
}
