//! A small bank behind the edge, and a client for it.

use super::handler::{HandlerState, busy, pay};
use crate::common::{TestStore, eventually, wait_for};
use axum::{Router, routing::post};
use malote::{
    IdempotencyStore, Outbox,
    edge::{self, Body, Idempotency, Limits, Redis, Server},
    postgres::Postgres,
    sqlite::Sqlite,
};
use malote_testkit::servers;
use std::{sync::Arc, time::Duration};
use tokio::{
    io::AsyncWriteExt,
    net::{TcpListener, TcpStream},
    task::JoinHandle,
};
use tokio_util::sync::CancellationToken;

pub use crate::common::LONG;

pub const PAY: &str = r#"{"amount": 5}"#;
/// A payment whose handler waits at the gate, before its transaction.
pub const HELD: &str = r#"{"amount": 5, "hold": "before"}"#;

/// Makes a test of each function for each store, alone and with Redis in front.
macro_rules! on_each_edge {
    ($($test:ident),+ $(,)?) => {
        on_each_edge!(@ sqlite, malote::sqlite::Sqlite, Alone, $($test),+);
        on_each_edge!(@ postgres, malote::postgres::Postgres, Alone, $($test),+);
        on_each_edge!(@ sqlite_redis, malote::sqlite::Sqlite, Redis, $($test),+);
        on_each_edge!(@ postgres_redis, malote::postgres::Postgres, Redis, $($test),+);
    };
    (@ $name:ident, $store:ty, $front:ident, $($test:ident),+) => {
        mod $name {
            $(#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
            async fn $test() {
                use $crate::edge::fixture::{EdgeFixture, Front, Setup};
                if let Some(fixture) = EdgeFixture::<$store>::start(Front::$front, Setup::default()).await {
                    super::$test(fixture).await;
                }
            })+
        }
    };
}

/// What lies before the store.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Front {
    Alone,
    Redis,
}

/// A store in which the bank keeps its payments.
#[allow(async_fn_in_trait)]
pub trait Bank: TestStore + IdempotencyStore {
    /// Without a unique key: doubles must show.
    const TABLE: &str = "create table payment (key text not null, caller text not null, path text not null)";
    /// Lets every lease of a claim be over.
    async fn end_leases(&self);
    /// Waits until nobody is inside a transaction.
    async fn until_no_transaction_is_open(&self);
    /// Forgets all that was answered.
    async fn forget_everything(&self) {
        self.execute("delete from malote.idempotency").await;
    }
    async fn payments(&self, key: &str) -> i64 {
        self.count(&format!("select count(*) from payment where key = '{key}'")).await
    }
}

impl Bank for Sqlite {
    async fn end_leases(&self) {
        self.execute("update malote.idempotency set lease_until = 0").await;
    }
    async fn until_no_transaction_is_open(&self) {
        // there is one writer, so a second transaction begins when the first is over
        let begun = tokio::time::timeout(LONG, Outbox::new("test", self.clone()).begin()).await;
        begun.expect("somebody is inside a transaction").unwrap().rollback().await.unwrap();
    }
}

impl Bank for Postgres {
    async fn end_leases(&self) {
        self.execute("update malote.idempotency set lease_until = 'epoch'").await;
    }
    async fn until_no_transaction_is_open(&self) {
        let inside = "select count(*) from pg_stat_activity \
                      where datname = current_database() and state like 'idle in transaction%'";
        self.until_count(inside, 0).await;
    }
}

/// The settings of a bench.
#[derive(Clone)]
pub struct Setup {
    pub limits: Limits,
    pub server: Server,
    /// Instead of the shared Redis.
    pub redis: Option<Redis>,
}

impl Default for Setup {
    fn default() -> Self {
        let limits = Limits { work_time: Duration::from_secs(15), ..Limits::default() };
        Self { limits, server: Server::default(), redis: None }
    }
}

/// A running bank.
pub struct EdgeFixture<S> {
    pub store: S,
    pub state: Arc<HandlerState>,
    pub address: std::net::SocketAddr,
    pub stop: CancellationToken,
    pub serving: JoinHandle<std::io::Result<()>>,
    front: Front,
    http: reqwest::Client,
}

impl EdgeFixture<Sqlite> {
    /// On SQLite, without Redis.
    pub async fn sqlite(setup: Setup) -> Self {
        Self::start(Front::Alone, setup).await.expect("SQLite is always there")
    }
}

impl<S: Bank> EdgeFixture<S> {
    /// `None` where a server is missing.
    pub async fn start(front: Front, setup: Setup) -> Option<Self> {
        let store = S::fresh("edge").await?;
        store.execute(S::TABLE).await;
        Self::over(store, front, setup).await
    }

    /// Over a store that is there.
    pub async fn over(store: S, front: Front, setup: Setup) -> Option<Self> {
        let mut layer = Idempotency::new(store.clone(), &servers::unique("bank")).limits(setup.limits).unwrap();
        layer = layer.caller(|parts| {
            let caller = parts.headers.get("x-caller").map(|value| String::from_utf8_lossy(value.as_bytes()));
            Ok(caller.map_or_else(|| "anonymous".to_owned(), std::borrow::Cow::into_owned))
        });
        if front == Front::Redis {
            let redis = match setup.redis {
                Some(redis) => redis,
                None => Redis::new(&servers::redis()?).unwrap(),
            };
            layer = layer.redis(redis);
        }
        let state = Arc::<HandlerState>::default();
        let router = Router::new()
            .route("/payment", post(pay::<S>).patch(pay::<S>))
            .route("/refund", post(pay::<S>))
            .route("/payment/{id}/capture", post(pay::<S>))
            .route("/payments", post(pay::<S>))
            .route_layer(layer.alias("/payments", "/payment"))
            .route("/large", axum::routing::get(|| async { vec![b'x'; 64 << 20] }))
            .route("/read", axum::routing::post(|Body(value): Body<serde_json::Value>| async { Body(value) }))
            .route("/busy", axum::routing::get(busy))
            .with_state(state.clone())
            .merge(edge::health_routes(malote::Health::default()));
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let (address, stop) = (listener.local_addr().unwrap(), CancellationToken::new());
        let serving = tokio::spawn(setup.server.serve(listener, edge::with_fallbacks(router), stop.clone()));
        let http = reqwest::Client::builder().timeout(LONG).no_proxy().build().unwrap();
        Some(Self { store, state, address, stop, serving, front, http })
    }

    /// The same bank with other limits.
    pub async fn with_limits(self, limits: Limits) -> Self {
        self.stop.cancel();
        Self::over(self.store, self.front, Setup { limits, ..Setup::default() }).await.expect("its servers are there")
    }

    /// Opens a connection and writes `text` to it.
    pub async fn send_raw(&self, text: &str) -> TcpStream {
        let mut stream = TcpStream::connect(self.address).await.unwrap();
        stream.write_all(text.as_bytes()).await.unwrap();
        stream
    }

    pub fn request(&self, path: &str) -> reqwest::RequestBuilder {
        self.http.post(format!("http://{}{path}", self.address))
    }

    /// Sends a payment.
    pub async fn pay(&self, key: &str, body: &str) -> Reply {
        self.send("/payment", key, body).await
    }

    pub async fn send(&self, path: &str, key: &str, body: &str) -> Reply {
        Reply::of(self.request(path).header("idempotency-key", key).body(body.to_owned())).await
    }

    /// Sends a payment from a task of its own.
    pub fn spawn_payment(&self, key: &str, body: &str) -> JoinHandle<Reply> {
        tokio::spawn(Reply::of(self.request("/payment").header("idempotency-key", key).body(body.to_owned())))
    }

    /// Waits until the server holds no connection, as the system counts them.
    pub async fn until_nobody_is_connected(&self) {
        const OPEN: [&str; 2] = ["01", "08"]; // established, or left by the client
        let port = format!(":{:04X}", self.address.port());
        let open = |line: &str| {
            let fields: Vec<_> = line.split_whitespace().collect();
            fields[1].ends_with(&port) && OPEN.contains(&fields[3])
        };
        let table = || std::fs::read_to_string("/proc/net/tcp").unwrap();
        eventually("the server has seen who left", || !table().lines().any(open)).await;
    }

    /// Repeats a payment until it is not running any more. Gives up before a lease could free its key.
    pub async fn pay_to_the_end(&self, key: &str, body: &str) -> Reply {
        let paid = wait_for(|| self.pay(key, body), |reply| reply.status != 409);
        tokio::time::timeout(Duration::from_secs(20), paid).await.unwrap_or_else(|_| panic!("{key} is locked"))
    }
}

/// A payment as it goes over the wire.
pub fn raw_payment(key: &str, body: &str) -> String {
    let length = body.len();
    format!("POST /payment HTTP/1.1\r\nhost: bank\r\nidempotency-key: {key}\r\ncontent-length: {length}\r\n\r\n{body}")
}

/// What a client sees.
#[derive(Clone, Debug, PartialEq)]
pub struct Reply {
    pub status: u16,
    pub replayed: bool,
    pub retry_after: Option<String>,
    pub content_type: String,
    pub location: Option<String>,
    pub body: String,
}

impl Reply {
    pub async fn of(request: reqwest::RequestBuilder) -> Self {
        let response = request.send().await.expect("an answer");
        let header = |name: &str| response.headers().get(name).map(|value| value.to_str().unwrap().to_owned());
        Self {
            status: response.status().as_u16(),
            replayed: header("idempotency-replayed").is_some_and(|value| value == "true"),
            retry_after: header("retry-after"),
            content_type: header("content-type").unwrap_or_default(),
            location: header("location"),
            body: response.text().await.expect("a body"),
        }
    }

    /// The same answer, as one that asks again gets it.
    pub fn again(&self) -> Self {
        Self { replayed: true, ..self.clone() }
    }

    /// Checks that it is a problem that says `hint`.
    pub fn problem(&self, status: u16, hint: &str) {
        assert_eq!(self.status, status, "{self:?}");
        assert_eq!(self.content_type, "application/problem+json", "{self:?}");
        let problem: serde_json::Value = serde_json::from_str(&self.body).unwrap();
        assert_eq!(problem["status"], status);
        assert!(problem["title"].is_string() && problem["type"].is_string(), "{problem}");
        assert!(problem["detail"].as_str().unwrap().contains(hint), "{hint:?}: {problem}");
    }
}
