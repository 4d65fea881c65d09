//! What the tests of the orders share: services and a provider in this process, and a client.

pub use ::support::testing::{Storage, TestDb, eventually, until};

use ::support::testing::InProcess;
use orders::{
    app::{self, Name},
    config::Config,
};
use reqwest::Method;
use serde_json::{Value, json};
use tokio_util::sync::CancellationToken;

pub const SERVICES: &[&str] = &["order", "inventory", "billing", "shipping"];

/// The four services and a provider in this process, with the embedded log.
pub struct Services {
    pub storage: Storage,
    http: reqwest::Client,
    app: InProcess,
    provider: String,
}

impl Services {
    /// Runs all of them; `settings` are as in the environment.
    pub async fn run(storage: Storage, settings: &[(&str, &str)]) -> Self {
        let (config, stop): (Config, _) = (storage.config(settings), CancellationToken::new());
        let (parts, provider) = app::parts(&Name::ALL, &config, &stop).await.expect("opens");
        let app = InProcess::start(parts, &config.common, stop).await;
        Self { storage, http: reqwest::Client::new(), app, provider }
    }

    pub async fn stop(self) {
        self.app.stop().await;
    }

    pub async fn db(&self, service: &str) -> TestDb {
        self.storage.db(service).await
    }

    /// How many globes are available, reserved and sold; there are three.
    pub async fn globes(&self) -> String {
        let stock = "SELECT available || ' ' || reserved || ' ' || sold FROM items WHERE sku = 'globe'";
        self.db("inventory").await.texts(stock).await.remove(0)
    }

    /// An order of one item that must come to be confirmed; its id.
    pub async fn confirmed(&self, sku: &str, card: &str) -> String {
        let id = self.placed(one(sku, card)).await;
        assert_eq!(self.settled(&id).await["outcome"], "CONFIRMED");
        id
    }

    /// A request; status and body.
    pub async fn send(&self, method: Method, path: &str, key: Option<&str>, body: Value) -> (u16, Value) {
        let mut request = self.http.request(method.clone(), format!("{}{path}", self.app.base));
        if method != Method::GET {
            request = request.json(&body);
        }
        if let Some(key) = key {
            request = request.header("Idempotency-Key", key);
        }
        let answer = request.send().await.expect("an answer");
        (answer.status().as_u16(), answer.json().await.expect("JSON"))
    }

    /// An order under a fresh key that must be accepted; its id.
    pub async fn placed(&self, body: Value) -> String {
        let key = uuid::Uuid::now_v7().to_string();
        let (status, answer) = self.send(Method::POST, "/orders", Some(&key), body).await;
        assert_eq!(status, 202, "{answer}");
        answer["id"].as_str().expect("an id").to_owned()
    }

    /// The order as it is.
    pub async fn order(&self, id: &str) -> Value {
        let (status, order) = self.send(Method::GET, &format!("/orders/{id}"), None, Value::Null).await;
        assert_eq!(status, 200, "{order}");
        order
    }

    /// The order, once it is neither on its way forward nor back: nothing of it is waited for.
    pub async fn settled(&self, id: &str) -> Value {
        self.order_that(id, |order| {
            let waits =
                |step: &Value| ["asked", "resting", "undoing", "undo resting"].iter().any(|s| step["state"] == *s);
            order["outcome"] != "IN_PROGRESS" && !order["steps"].as_array().expect("steps").iter().any(waits)
        })
        .await
    }

    /// The order, once this holds.
    pub async fn order_that(&self, id: &str, holds: impl Fn(&Value) -> bool) -> Value {
        until(&format!("order {id} as expected"), || async { Some(self.order(id).await).filter(&holds) }).await
    }

    /// All of the provider's effects, in their order.
    pub async fn effects(&self) -> Vec<Value> {
        let book: Value = self.http.get(format!("{}/book", self.provider)).send().await.unwrap().json().await.unwrap();
        book["effects"].as_array().expect("effects").clone()
    }

    /// The kinds of the provider's effects for an order, in their order.
    pub async fn effects_for(&self, order: &str) -> Vec<String> {
        let effects = self.effects().await.into_iter().filter(|effect| effect["reference"] == order);
        effects.map(|effect| effect["kind"].as_str().expect("text").to_owned()).collect()
    }

    /// Sets the provider's faults.
    pub async fn faults(&self, faults: Value) {
        let set = self.http.put(format!("{}/faults", self.provider)).json(&faults).send().await.expect("an answer");
        assert_eq!(set.status(), 200);
    }
}

/// An order of one item.
pub fn one(sku: &str, card: &str) -> Value {
    json!({"items": [{"sku": sku, "quantity": 1}], "card": card, "address": "Rua das Flores 1, Porto"})
}
