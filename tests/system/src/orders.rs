//! The orders example: its interface, its provider, a load and the final check.

use crate::{Client, Edge, Load, System, redelivery};
use checker::{
    orders::{Arrival, Decision, Expected, LARGE_AMOUNT, Lines, Locations, Lost, Placed, Snapshot, check},
    topics::Topics,
};
use malote_testkit::wait::wait_until;
use reqwest::Method;
use serde_json::{Value, json};
use std::{collections::BTreeMap, time::Duration};

/// Its services. They need the role `provider` beside them.
pub const SERVICES: &[&str] = &["order", "inventory", "billing", "shipping"];

/// How many kinds of items the load orders.
const ITEMS: usize = 50;
/// One of it is exactly enough to need approval.
const LARGE_ITEM: &str = "item-large";
/// The price of every other item.
pub const PRICE: i64 = 100;
const ADDRESS: &str = "Rua das Flores 1, Porto";

/// The request for one item.
pub fn one(sku: &str, card: &str) -> Value {
    json!({"items": [{"sku": sku, "quantity": 1}], "card": card, "address": ADDRESS})
}

impl Client {
    /// Places an order, which must be accepted, and returns its id.
    pub async fn place(&self, order: Value) -> String {
        self.create("/orders", &order.to_string()).await
    }

    /// Waits until an order is as expected, and returns it.
    pub async fn order_that(&self, id: &str, expected: impl Fn(&Value) -> bool) -> Value {
        self.until_json(&format!("/orders/{id}"), expected).await
    }

    /// Waits until an order moves neither forward nor back, and returns it.
    pub async fn settled_order(&self, id: &str) -> Value {
        let waits = |step: &Value| ["asked", "resting", "undoing", "undo resting"].iter().any(|s| step["state"] == *s);
        self.order_that(id, |order| {
            order["outcome"] != "IN_PROGRESS" && !order["steps"].as_array().expect("steps").iter().any(waits)
        })
        .await
    }
}

/// Replaces the faults of the provider; `provider::Faults` lists them.
pub async fn set_provider_faults(system: &System, faults: Value) {
    let (headers, faults) = ([("content-type", "application/json")], faults.to_string());
    let answer = system.client("provider").send(Method::PUT, "/faults", &headers, &faults).await;
    assert_eq!(answer.status, 200, "{answer:?}");
}

/// All effects in the provider's book, in their order.
pub async fn provider_effects(system: &System) -> Vec<Value> {
    system.client("provider").get("/book").await.json()["effects"].as_array().expect("effects").clone()
}

/// Adds the items that [`load`] orders. Of every other one there are too few for so many orders.
pub async fn fill_stock(system: &System, orders: usize) -> Lines {
    let demand = orders as i64 * 9 / 4 / ITEMS as i64; // for each item, on average
    let stock = |number: usize| if number.is_multiple_of(2) { 1 + demand / 2 } else { 1_000_000 };
    let stock: Lines =
        (0..ITEMS).map(|number| (item(number), stock(number))).chain([(LARGE_ITEM.into(), 1_000_000)]).collect();
    let items = Vec::from_iter(stock.iter().map(|(sku, n)| format!("('{sku}', {n}, {n})"))).join(", ");
    let insert = format!("INSERT INTO items (sku, total, available) VALUES {items}");
    system.db("inventory").await.execute(&insert).await.expect("written");
    let price = |sku: &str| if sku == LARGE_ITEM { LARGE_AMOUNT } else { PRICE };
    let products = Vec::from_iter(stock.keys().map(|sku| format!("('{sku}', {})", price(sku)))).join(", ");
    let insert = format!("INSERT INTO products (sku, price) VALUES {products}");
    system.db("order").await.execute(&insert).await.expect("written");
    stock
}

fn item(number: usize) -> String {
    format!("item-{number:02}")
}

/// An order that a customer saw accepted.
#[derive(Clone, Debug)]
pub struct Order {
    /// Its idempotency key.
    pub key: String,
    /// What the checker expects of it.
    pub placed: Placed,
    /// Whether the customer wants to send it back.
    pub is_unwanted: bool,
}

impl Order {
    /// Orders one item of [`fill_stock`] that is in stock, with a good card. A large order needs approval.
    pub async fn place(edge: &Edge, is_large: bool) -> Self {
        let (key, sku) = (uuid::Uuid::now_v7().to_string(), if is_large { LARGE_ITEM.into() } else { item(1) });
        let id = edge.post("/orders", Some(&key), &one(&sku, "tok_ok").to_string(), &[202]).await.id();
        Self { key, placed: Placed { id, lines: [(sku, 1)].into(), decisions: Vec::new() }, is_unwanted: false }
    }

    /// Places a small order in the purchase by SQL, because its API chooses the ID itself.
    pub async fn place_with_id(system: &System, id: &str, item_number: usize, quantity: i64) -> Self {
        let (sku, amount) = (item(item_number), quantity * PRICE);
        let lines = json!([{"sku": sku, "quantity": quantity}]);
        let state = json!({"order": id, "lines": lines, "amount": amount, "card": "tok_ok", "address": ADDRESS});
        let place = format!(
            "INSERT INTO orders (id, amount) VALUES ('{id}', {amount});
             INSERT INTO order_lines VALUES ('{id}', '{sku}', {quantity});
             SELECT malote.start_saga('order', 'purchase', '{state}')"
        );
        system.db("order").await.execute(&place).await.expect("placed");
        let placed = Placed { id: id.to_owned(), lines: [(sku, quantity)].into(), decisions: Vec::new() };
        Self { key: id.to_owned(), placed, is_unwanted: false }
    }

    /// Approves or rejects it, whether or not that is in time.
    pub async fn decide(&mut self, edge: &Edge, approves: bool) {
        let path = format!("/orders/{}/{}", self.placed.id, if approves { "approve" } else { "reject" });
        edge.post(&path, None, "", &[202, 409]).await;
        self.placed.decisions.push(Decision::acknowledged_now(approves));
    }
}

/// Large orders, each with one or two decisions that follow within half a second. Half of them are unwanted.
pub fn large_load(system: &System) -> Load<Order> {
    Load::new(system.edge("order"), |edge, number| async move {
        let (mut order, mut dice) = (Order::place(&edge, true).await, fastrand::Rng::with_seed(number as u64));
        for _ in 0..dice.usize(1..=2) {
            tokio::time::sleep(Duration::from_millis(dice.u64(..250))).await;
            order.decide(&edge, dice.u8(..4) > 0).await;
        }
        Order { is_unwanted: dice.bool(), ..order }
    })
}

/// Customers who order one or two items of [`fill_stock`], the same in every run. About every third card has a fault;
/// some customers cancel at once, and some want to send back what they get.
pub fn load(system: &System) -> Load<Order> {
    Load::new(system.edge("order"), customer)
}

/// Like [`load`], with orders whose outcome follows from their request alone, so that handling them again changes nothing.
pub fn plain_load(system: &System) -> Load<Order> {
    // of every 60 customers, these have a card that is accepted or declined at once, and do not cancel
    Load::new(system.edge("order"), |edge, number| customer(edge, number / 5 * 60 + [0, 1, 2, 4, 6][number % 5]))
}

async fn customer(edge: Edge, number: usize) -> Order {
    let mut dice = fastrand::Rng::with_seed(number as u64);
    let lines: Lines = (0..dice.usize(1..=2)).map(|_| (item(dice.usize(..ITEMS)), dice.i64(1..=2))).collect();
    let card = match number % 30 {
        1 | 11 | 21 => "tok_declined",
        5 | 15 => "tok_timeout",
        9 | 19 => "tok_slow",
        23 => "tok_refund_fails",
        _ => "tok_ok",
    };
    let items: Vec<Value> = lines.iter().map(|(sku, quantity)| json!({"sku": sku, "quantity": quantity})).collect();
    let (key, body) = (format!("order-{number}"), json!({"items": items, "card": card, "address": ADDRESS}));
    let id = edge.post("/orders", Some(&key), &body.to_string(), &[202]).await.id();
    if number % 20 == 7 {
        // in time or not: there is an answer
        edge.post(&format!("/orders/{id}/cancel"), None, "", &[200, 202, 409]).await;
    }
    Order { key, placed: Placed { id, lines, decisions: Vec::new() }, is_unwanted: number % 10 == 3 }
}

/// An operator compensates each unwanted order once it is confirmed. Returns how many there were so far.
pub async fn take_back_unwanted(system: &System, orders: &[Order]) -> i64 {
    let unwanted = orders.iter().filter(|order| order.is_unwanted);
    let ids: Vec<_> = unwanted.map(|order| format!("'{}'", order.placed.id)).collect();
    if ids.is_empty() {
        return 0;
    }
    let now = if system.backend.is_postgres() { "malote.clock()" } else { "(SELECT now FROM malote.clock)" };
    let order = if system.backend.is_postgres() { "state::json ->> 'order'" } else { "id" };
    let ask = format!(
        "INSERT INTO malote.saga_act (saga, deed, actor, reason, asked_at)
         SELECT id, '\"compensate\"', 'ana', 'it was sent back', {now} FROM malote.saga AS s
          WHERE status = 'completed' AND {order} IN ({})
            AND NOT EXISTS (SELECT 1 FROM malote.saga_act AS a WHERE a.saga = s.id)",
        ids.join(", ")
    );
    let db = system.db("order").await;
    db.execute(&ask).await.expect("written");
    db.number("SELECT count(*) FROM malote.saga_act WHERE actor = 'ana'").await
}

fn locations(system: &System) -> Locations {
    let provider = system.backend.path("provider.db").display().to_string();
    Locations { services: system.backend.databases(), provider }
}

/// How many sagas are in progress, by the service that they wait for.
pub async fn open_sagas(system: &System) -> BTreeMap<String, usize> {
    Snapshot::open_sagas(&locations(system)).await.expect("the database is there")
}

/// How many signals the sagas' histories record, by their arrival.
pub async fn signals(system: &System) -> BTreeMap<Arrival, usize> {
    Snapshot::signals(&locations(system)).await.expect("the database is there")
}

/// Waits until the four services have no work left.
pub async fn until_idle(system: &System) {
    wait_until("the order services are idle", || pending_work(system), Vec::is_empty).await;
}

/// The work that the four services have left, in words.
pub async fn pending_work(system: &System) -> Vec<String> {
    let mut pending = Snapshot::pending_work(&locations(system)).await.expect("the databases are there");
    pending.extend(redelivery::unread(&system.backend).await);
    pending
}

/// What the checker finds in an idle system that began with `stock`, where customers saw exactly these orders accepted.
pub async fn violations(system: &System, accepted: &[Order], stock: Lines) -> Vec<String> {
    let topics = system.backend.topics().await;
    let of_orders = violations_among(system, accepted, BTreeMap::new(), stock, &topics).await;
    [of_orders, system.topic_violations(&topics).await].concat()
}

/// The completed orders that differ from their participants' rows. The system need not be idle.
pub async fn wrong_outcomes(system: &System) -> Vec<String> {
    checker::orders::wrong_outcomes(&Snapshot::read(&locations(system)).await.expect("the databases are there"))
}

/// Like [`violations`], with lost orders and these events, and without comparing the events with the outboxes.
pub async fn violations_among(
    system: &System,
    accepted: &[Order],
    lost: BTreeMap<String, Lost>,
    stock: Lines,
    topics: &Topics,
) -> Vec<String> {
    let snapshot = Snapshot::read(&locations(system)).await.expect("the databases are there");
    println!("{} orders, {} duplicates: {}", accepted.len(), topics.duplicates, snapshot.summary());
    let accepted = accepted.iter().map(|order| (order.key.clone(), order.placed.clone())).collect();
    check(&Expected { accepted, stock, lost }, &snapshot, topics)
}

/// Waits until the services are idle, and asserts that there are no [`violations`].
pub async fn assert_consistent(system: &System, accepted: &[Order], stock: Lines) {
    until_idle(system).await;
    let violations = violations(system, accepted, stock).await;
    assert!(violations.is_empty(), "{} violations:\n{}", violations.len(), violations.join("\n"));
}
