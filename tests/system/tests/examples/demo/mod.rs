//! The demonstration: both examples and the console.

mod browser;
mod cost;
mod program;
mod reconcile;
mod stories;

use futures::FutureExt as _;
use malote::{chain, inspect::Inspect, sqlite::Sqlite, topology::Topology};
use malote_console::facts::Service;
use serde_json::json;
use std::sync::Arc;
use system_tests::{Backend, Client, System};

/// The program `demo`, and a client of it.
async fn start(settings: &[(&str, &str)]) -> (System, Client) {
    let system = System::start(Backend::files(), &["demo"], settings).await;
    let client = system.client("demo");
    (system, client)
}

/// Makes a payment from the poorest account, and returns its id.
async fn pay(client: &Client, amount: i64) -> String {
    client.pay(amount, "carol", "bob").await
}

/// Orders a book, and returns the order's id.
async fn order(client: &Client, card: &str, address: &str) -> String {
    client.place(json!({"items": [{"sku": "book", "quantity": 1}], "card": card, "address": address})).await
}

/// The databases, as the console reads them.
fn console_services(backend: &Backend, flow: &Topology) -> Vec<Service> {
    let service = |name: &str| {
        let path = backend.location(name);
        Service::new(name, Box::new(move || open(path.clone()).boxed()))
    };
    flow.services.iter().map(|declared| service(&declared.name)).collect()
}

async fn open(path: String) -> Result<Arc<dyn Inspect>, String> {
    Ok(Arc::new(Sqlite::open(&path).await.map_err(|error| chain(&error))?))
}
