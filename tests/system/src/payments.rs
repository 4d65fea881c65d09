//! The payments example: its interface, a load and the final check.

use crate::{Answer, Client, Edge, Load, System};
use checker::payments::{Snapshot, check, pending_work};
use malote_testkit::wait::wait_until;
use serde_json::{Value, json};

/// Its services.
pub const SERVICES: &[&str] = &["payment", "fraud", "ledger", "notification"];

/// The setting under which fraud rejects nothing by chance.
pub const APPROVE_ALL: (&str, &str) = ("MALOTE_FRAUD_APPROVE_PERCENT", "100");

/// The request for a payment.
pub fn body(amount: i64, from: &str, to: &str) -> String {
    json!({"amount": amount, "from": from, "to": to}).to_string()
}

impl Client {
    /// Posts a payment under a key.
    pub async fn post_payment(&self, key: &str, body: &str) -> Answer {
        self.post("/payment", Some(key), body).await
    }

    /// Makes a payment, which must be accepted, and returns its id.
    pub async fn pay(&self, amount: i64, from: &str, to: &str) -> String {
        self.create("/payment", &body(amount, from, to)).await
    }

    /// Waits until a payment has ended, and returns it.
    pub async fn ended_payment(&self, id: &str) -> Value {
        let has_ended = |payment: &Value| matches!(payment["status"].as_str(), Some("SETTLED" | "REJECTED" | "FAILED"));
        self.until_json(&format!("/payment/{id}"), has_ended).await
    }
}

/// Customers who pay back and forth between two accounts; one in ten cannot afford it. Each ends with the payment's id.
pub fn load(system: &System) -> Load<String> {
    Load::new(system.edge("payment"), customer)
}

async fn customer(edge: Edge, number: usize) -> String {
    let amount = 1 + number as i64 % 1500;
    let body = match number % 10 {
        9 => body(999_999_999, "carol", "bob"),
        0 | 2 | 4 | 6 | 8 => body(amount, "alice", "bob"),
        _ => body(amount, "bob", "alice"),
    };
    edge.post("/payment", Some(&format!("payment-{number}")), &body, &[202]).await.id()
}

/// The sender of the payments of [`tenant_load`]. It has no account, so they move no money.
pub const TENANT: &str = "tenant";

/// Customers whose payments a fault can tell from those of [`load`].
pub fn tenant_load(system: &System) -> Load<String> {
    Load::new(system.edge("payment"), tenant_customer)
}

async fn tenant_customer(edge: Edge, number: usize) -> String {
    edge.post("/payment", Some(&format!("tenant-{number}")), &body(1, TENANT, "bob"), &[202]).await.id()
}

/// How many payments have not ended, or have not been notified.
pub async fn unfinished(system: &System) -> i64 {
    checker::payments::unfinished(&system.backend.databases()).await.expect("the databases are there")
}

/// Waits until the four services have no work left.
pub async fn until_idle(system: &System) {
    let databases = system.backend.databases();
    let pending = async || pending_work(&databases).await.expect("the databases are there");
    wait_until("the payment services are idle", pending, Vec::is_empty).await;
}

/// What the checker finds in an idle system, where customers saw exactly the payments `accepted`.
pub async fn violations(system: &System, accepted: &[String]) -> Vec<String> {
    let snapshot = Snapshot::read(&system.backend.databases()).await.expect("the databases are there");
    let topics = system.backend.topics().await;
    println!("{} payments, {} events, {} duplicates", accepted.len(), topics.first.len(), topics.duplicates);
    [check(accepted, &snapshot, &topics), system.topic_violations(&topics).await].concat()
}

/// Waits until the services are idle, and asserts that there are no [`violations`].
pub async fn assert_consistent(system: &System, accepted: &[String]) {
    until_idle(system).await;
    let violations = violations(system, accepted).await;
    assert!(violations.is_empty(), "{} violations:\n{}", violations.len(), violations.join("\n"));
}
