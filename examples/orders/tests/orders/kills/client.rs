//! The customers: each sends an order under its key until it is accepted; some cancel it at once, and
//! some send back what they got.

use super::poll;
use orders_checker::Placed;
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
    time::Duration,
};

#[derive(Clone)]
pub struct Client {
    http: reqwest::Client,
    base: String,
    accepted: Arc<Mutex<BTreeMap<String, Placed>>>,
    unwanted: Arc<Mutex<Vec<String>>>,
}

impl Client {
    pub fn new(base: String) -> Self {
        let http = reqwest::Client::builder().timeout(Duration::from_secs(5)).build().expect("a client");
        Self { http, base, accepted: Arc::default(), unwanted: Arc::default() }
    }

    pub async fn place(self, number: usize) {
        let key = format!("kills-{number}");
        let (lines, card) = wanted(number);
        let items: Vec<Value> = lines.iter().map(|(sku, quantity)| json!({"sku": sku, "quantity": quantity})).collect();
        let body = json!({"items": items, "card": card, "address": "Rua das Flores 1, Porto"});
        let request = self.http.post(format!("{}/orders", self.base)).header("Idempotency-Key", &key).json(&body);
        let id = send_until(request, &[202]).await["id"].as_str().expect("an id").to_owned();
        let placed = Placed { id: id.clone(), lines };
        self.accepted.lock().expect("no panic").insert(key, placed);
        match number % 20 {
            // in time or not: there is an answer
            7 => drop(send_until(self.http.post(format!("{}/orders/{id}/cancel", self.base)), &[200, 202, 409]).await),
            3 | 13 => self.unwanted.lock().expect("no panic").push(id),
            _ => {}
        }
    }

    /// The orders that their customers want to send back.
    pub fn unwanted(&self) -> Vec<String> {
        self.unwanted.lock().expect("no panic").clone()
    }

    pub fn accepted(&self) -> BTreeMap<String, Placed> {
        self.accepted.lock().expect("no panic").clone()
    }
}

/// Repeats a request until it gets one of these statuses; the answer's body.
async fn send_until(request: reqwest::RequestBuilder, statuses: &[u16]) -> Value {
    let attempt = || async {
        let answer = request.try_clone().expect("no stream").send().await.map_err(|error| error.to_string())?;
        if !statuses.contains(&answer.status().as_u16()) {
            return Err(format!("{answer:?}"));
        }
        answer.json::<Value>().await.map_err(|error| error.to_string())
    };
    poll(Duration::from_millis(100), attempt).await.unwrap_or_else(|last| panic!("{request:?}: {last}"))
}

/// What is ordered, always the same: one or two items, and a card; about every third card has a fault.
fn wanted(number: usize) -> (BTreeMap<String, i64>, &'static str) {
    let mut dice = fastrand::Rng::with_seed(number as u64);
    let lines = (0..dice.usize(1..=2)).map(|_| (item(dice.usize(..ITEMS)), dice.i64(1..=2))).collect();
    let card = match number % 30 {
        1 | 11 | 21 => "tok_declined",
        5 | 15 => "tok_timeout",
        9 | 19 => "tok_slow",
        23 => "tok_refund_fails",
        _ => "tok_ok",
    };
    (lines, card)
}

/// How many items there are.
pub const ITEMS: usize = 50;

/// An item's name.
pub fn item(number: usize) -> String {
    format!("item-{number:02}")
}
