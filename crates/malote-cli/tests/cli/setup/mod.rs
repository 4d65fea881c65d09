//! Two services behind sidecars, set up correctly or with a mistake.

mod declaration;
mod mistakes;
mod positions;
mod subscriptions;

use crate::common::{Cli, migrated_database, relay::Relay};
use axum::{Router, http::StatusCode, middleware::map_response, response::Response, routing::post};
use malote_testkit::wait::wait_until;
use serde_json::Value;
use sqlx::{AssertSqlSafe, Connection, PgConnection};
use std::{
    hash::{BuildHasher, BuildHasherDefault, DefaultHasher},
    sync::{Arc, Mutex},
};

const SETTINGS: &str = r#"
strict_mode = true

[relay]
transport = "${SHOP}"

[services.shop]
store = "${SHOP}"
emits = [{ type = ["order.placed.v1", "order.paid.v1", "cart.emptied.v1"], topic = "orders", terminal = true }]

[services.stock]
store = "${STOCK}"
consumes = [{ type = "order.placed.v1" }, { type = "order.paid.v1" }]

[services.stock.sidecar]
to = "${ENDPOINT}"
at_least_once = true
"#;
const CONSUMES: &str = r#"consumes = [{ type = "order.placed.v1" }, { type = "order.paid.v1" }]"#;

struct System {
    cli: Cli,
    shop: String,
    application: Arc<Mutex<Application>>,
}

#[derive(Default)]
struct Application {
    /// The types of the events that it has accepted.
    received: Vec<String>,
    failing_type: Option<&'static str>,
    /// Its response to GET, if it uses a library.
    declaration: Option<(StatusCode, String)>,
}

impl System {
    async fn new() -> Option<Self> {
        let (shop, stock) = (migrated_database("shop").await?, migrated_database("stock").await?);
        let application = Arc::new(Mutex::new(Application::default()));
        let state = application.clone();
        let receive = async move |body: String| {
            let (event, mut state) = (serde_json::from_str::<Value>(&body).unwrap(), state.lock().unwrap());
            if event["type"].as_str() == state.failing_type {
                return StatusCode::INTERNAL_SERVER_ERROR;
            }
            state.received.push(event["type"].as_str().unwrap().to_owned());
            StatusCode::OK
        };
        let state = application.clone();
        let declare = async move || state.lock().unwrap().declaration.clone().ok_or(StatusCode::METHOD_NOT_ALLOWED);
        let state = application.clone();
        let add_hash = move |mut response: Response| {
            if let Some(declaration) = &state.lock().unwrap().declaration {
                let hash = BuildHasherDefault::<DefaultHasher>::new().hash_one(declaration);
                response.headers_mut().insert("malote-declaration", hash.into());
            }
            std::future::ready(response)
        };
        let router = Router::new().route("/", post(receive).get(declare)).layer(map_response(add_hash));
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let endpoint = format!("http://{}/", listener.local_addr().unwrap());
        tokio::spawn(async { axum::serve(listener, router).await });
        let cli =
            Cli::new(&[("malote.toml", SETTINGS)]).env("SHOP", &shop).env("STOCK", stock).env("ENDPOINT", endpoint);
        Some(Self { cli, shop, application })
    }

    /// Writes the settings with one replacement.
    fn edit(&self, from: &str, to: &str) {
        assert!(SETTINGS.contains(from), "{from}");
        self.cli.write("malote.toml", SETTINGS.replacen(from, to, 1));
    }

    fn spawn(&self, options: &str) -> Relay {
        Relay::spawn(&mut self.cli.command(&format!("sidecar --http 127.0.0.1:0 --service {options}")))
    }

    async fn start(&self, options: &str) -> Relay {
        let sidecar = self.spawn(options);
        wait_until("the sidecar is ready", async || sidecar.get("/ready"), |(status, _)| status.contains("200")).await;
        sidecar
    }

    /// Calls `publish` in the shop's database, for `n` from 1 to `count`. An error includes its hint.
    async fn publish(&self, arguments: &str, count: usize) -> Result<(), String> {
        let mut db = PgConnection::connect(&self.shop).await.unwrap();
        let call = format!("SELECT malote.publish({arguments}) FROM generate_series(1, {count}) n");
        sqlx::raw_sql(AssertSqlSafe(call))
            .execute(&mut db)
            .await
            .map(drop)
            .map_err(|error| format!("{error} {error:?}"))
    }

    async fn until_received(&self, count: usize) -> Vec<String> {
        let received = async || self.application.lock().unwrap().received.clone();
        wait_until("the events have arrived", received, |all| all.len() >= count).await
    }

    /// The exit code of `status --check`, and its output without the figures, which change by themselves.
    fn check(&self) -> (Option<i32>, String) {
        let output = self.cli.output("status --check");
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        let words = text.split_whitespace().filter(|word| !word.starts_with(|c: char| c.is_ascii_digit()));
        (output.status.code(), Vec::from_iter(words).join(" "))
    }

    async fn until_reported(&self, text: &str) {
        let is_reported = |(code, output): &(_, String)| *code == Some(1) && output.contains(text);
        wait_until(&format!("the check fails with {text:?}"), async || self.check(), is_reported).await;
    }
}
