//! Four services that a saga leads, and their payment provider.

mod flow;
mod kills;
mod operators;
mod waiting;

use malote::postgres::Postgres;
use malote_testkit::servers;
use serde_json::Value;
use system_tests::{
    Backend, System,
    orders::{SERVICES, one, provider_effects},
};

/// The provider, and the four services in one process.
async fn start(backend: Backend, settings: &[(&str, &str)]) -> System {
    if backend.is_postgres() {
        for service in SERVICES {
            copy_database(&backend.database(service)).await;
        }
    }
    System::start(backend, &["provider", "orders"], settings).await
}

/// Creates a database with malote's tables on the shared server. In the gate, the services start on empty ones.
async fn copy_database(name: &str) {
    let migrate = async |url: String| {
        let store = Postgres::connect(&url).await.unwrap();
        store.migrate().await.unwrap();
        store.pool().close().await;
    };
    let url = Box::pin(servers::migrated_database("orders", migrate)).await.unwrap();
    let (_, copy) = url.rsplit_once('/').unwrap();
    servers::postgres().unwrap().psql("postgres", &format!("ALTER DATABASE {copy} RENAME TO {name}")).unwrap();
}

/// Places an order of one item, and waits until it is confirmed. Returns its id.
async fn confirmed(system: &System, sku: &str, card: &str) -> String {
    let client = system.client("orders");
    let id = client.place(one(sku, card)).await;
    assert_eq!(client.settled_order(&id).await["outcome"], "CONFIRMED");
    id
}

/// How many globes are available, reserved and sold; there are three.
async fn globes(system: &System) -> String {
    let stock = "SELECT available || ' ' || reserved || ' ' || sold FROM items WHERE sku = 'globe'";
    system.db("inventory").await.texts(stock).await.remove(0)
}

/// The kinds of the provider's effects for an order, in their order.
async fn effects_for(system: &System, order: &str) -> Vec<String> {
    let effects = provider_effects(system).await.into_iter().filter(|effect| effect["reference"] == order);
    effects.map(|effect: Value| effect["kind"].as_str().expect("text").to_owned()).collect()
}
