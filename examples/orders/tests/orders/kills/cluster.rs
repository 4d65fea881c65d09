//! The processes: four services and a payment provider.

use super::{
    MAX_OPEN,
    client::{ITEMS, item},
    poll,
    redelivery::{self, Duplicator},
};
use crate::support::{SERVICES, Storage};
use malote_testkit::{
    child,
    fleet::Fleet,
    servers::{Kafka, Postgres},
};
use orders_checker::{Lines, Locations, Snapshot, Topics, read_kafka, read_log};
use serde_json::json;
use std::time::{Duration, Instant};
use tokio_util::sync::CancellationToken;

/// A database server and a broker; without them the services use SQLite and the embedded log.
pub struct Servers {
    postgres: Postgres,
    kafka: Kafka,
}

impl Servers {
    pub fn start() -> Option<Self> {
        Some(Self { postgres: Postgres::start_or_skip()?, kafka: Kafka::start_or_skip()? })
    }
}

pub struct Cluster<'a> {
    // before what its processes use
    pub fleet: Fleet,
    pub locations: Locations,
    storage: Storage,
    kafka: Option<&'a str>,
}

impl<'a> Cluster<'a> {
    pub async fn start(servers: Option<&'a Servers>) -> Self {
        let storage = servers.map_or_else(Storage::sqlite, |servers| Storage::on(servers.postgres.at(), SERVICES));
        let kafka = servers.map(|servers| servers.kafka.bootstrap());
        let book = storage.path("provider.db").display().to_string();
        let locations = Locations { services: storage.pattern(), provider: book.clone() };
        let mut fleet = Fleet::new(storage.folder());
        fleet.add("provider", "/health", move |address| child::command(&[address, &book]));
        let provider = fleet.base(0);
        let transport = kafka.map(|bootstrap| format!("kafka://{bootstrap}")).unwrap_or_default();
        for &service in SERVICES {
            let settings = [
                ("MALOTE_TRANSPORT", &*transport),
                ("MALOTE_KAFKA_SESSION_MS", "3000"),
                ("MALOTE_KAFKA_INSTANCE", service),
                ("MALOTE_PROVIDER", &provider),
                ("MALOTE_PROVIDER_MS", "500"),
                ("MALOTE_LEASE_MS", "1000"),
                ("MALOTE_REQUEST_MS", "3000"),
                // short, so that timeouts, late answers and expired reservations do happen
                ("MALOTE_ANSWER_MS", "5000"),
                ("MALOTE_PAYMENT_ANSWER_MS", "3000"),
                ("MALOTE_PAYMENT_ASKS", "6"),
                ("MALOTE_RESERVATION_MS", "30000"),
            ];
            fleet.add(service, "/ready", storage.launcher(env!("CARGO_BIN_EXE_orders"), service, &settings));
        }
        for at in 0..fleet.size() {
            fleet.ready(at).await;
        }
        // drawn for itself each: about one request in five meets one of them
        let faults = json!({"seed": 7, "error_percent": 7, "slow_percent": 5, "slow_ms": 250, "lose_percent": 5,
                            "timeout_percent": 4, "timeout_ms": 1_000});
        let set = reqwest::Client::new().put(format!("{provider}/faults")).json(&faults).send().await;
        assert_eq!(set.expect("an answer").status(), 200);
        Self { fleet, locations, storage, kafka }
    }

    /// Where orders are taken.
    pub fn base(&self) -> String {
        self.fleet.base(1)
    }

    /// Fills the shelves: of every other item there are too few for so many orders.
    pub async fn stock(&self, orders: usize) -> Lines {
        let wanted = orders as i64 * 9 / 4 / ITEMS as i64; // of each item, about
        let stock = |number: usize| if number.is_multiple_of(2) { 1 + wanted / 2 } else { 2 * wanted + 10 };
        let stock: Lines = (0..ITEMS).map(|number| (item(number), stock(number))).collect();
        let rows: Vec<_> = stock.iter().map(|(sku, n)| format!("('{sku}', {n}, {n})")).collect();
        self.run("inventory", &format!("INSERT INTO items (sku, total, available) VALUES {}", rows.join(", "))).await;
        let rows: Vec<_> = stock.keys().map(|sku| format!("('{sku}', 100)")).collect();
        self.run("order", &format!("INSERT INTO products (sku, price) VALUES {}", rows.join(", "))).await;
        stock
    }

    async fn run(&self, service: &str, statement: &str) {
        self.storage.db(service).await.execute(statement).await.expect(statement);
    }

    /// An operator compensates those of these orders that are confirmed, each once; how many so far.
    pub async fn compensate(&self, orders: &[String]) -> i64 {
        let ids: Vec<_> = orders.iter().map(|id| format!("'{id}'")).collect();
        if ids.is_empty() {
            return 0;
        }
        let now = if self.storage.is_postgres() { "malote.clock()" } else { "(SELECT now FROM malote.clock)" };
        let ask = format!(
            "INSERT INTO malote.saga_act (saga, deed, actor, reason, asked_at)
             SELECT id, '\"compensate\"', 'ana', 'it was sent back', {now} FROM malote.saga AS s
              WHERE status = 'completed' AND id IN ({})
                AND NOT EXISTS (SELECT 1 FROM malote.saga_act AS a WHERE a.saga = s.id)",
            ids.join(", ")
        );
        self.run("order", &ask).await;
        self.storage.db("order").await.number("SELECT count(*) FROM malote.saga_act WHERE actor = 'ana'").await
    }

    pub fn duplicator(&self) -> Duplicator {
        match self.kafka {
            None => Duplicator::on_log(self.storage.path("log.db")),
            Some(bootstrap) => Duplicator::on_kafka(bootstrap.to_owned()),
        }
    }

    pub async fn topics(&self) -> Topics {
        match self.kafka {
            None => read_log(&self.storage.path("log.db")).await.expect("the log is there"),
            Some(bootstrap) => read_kafka(bootstrap).expect("Kafka is up"),
        }
    }

    /// Whether a saga waits for a process.
    pub async fn waits_for(&self, at: usize) -> bool {
        let open_sagas = Snapshot::open_sagas(&self.locations).await.expect("the database is there");
        match self.fleet.name(at) {
            "order" => !open_sagas.is_empty(),
            "provider" => open_sagas.contains_key("billing"),
            service => open_sagas.contains_key(service),
        }
    }

    /// Waits until more orders can be sent.
    pub async fn until_few_are_open(&self) {
        let few = poll(Duration::from_millis(20), || async {
            let open = Snapshot::open_sagas(&self.locations).await.expect("the database is there");
            if open.values().sum::<usize>() <= MAX_OPEN { Ok(()) } else { Err(open) }
        });
        few.await.unwrap_or_else(|open| panic!("no progress: {open:?}\n{}", self.fleet.logs()));
    }

    /// Waits until a process has work in flight; not for long, since there may be nothing left to do.
    pub async fn busy(&self, at: usize) -> bool {
        let end = Instant::now() + Duration::from_secs(3);
        while !self.waits_for(at).await {
            if Instant::now() > end {
                return false;
            }
            tokio::time::sleep(Duration::from_millis(2)).await; // between two looks
        }
        true
    }

    /// While the order service is dead, lets the answers to it come in another order than they were given;
    /// how many changed their places. Kafka lets nobody do so.
    pub async fn reorder_answers(&self, victim: usize) -> usize {
        match (self.kafka, self.fleet.name(victim)) {
            (None, "order") => redelivery::reorder_answers(&self.storage.path("log.db")).await,
            _ => 0,
        }
    }

    /// Waits until no work is pending.
    pub async fn until_idle(&self) {
        let idle = poll(Duration::from_millis(100), || async {
            let mut pending = Snapshot::pending_work(&self.locations).await.expect("the databases are there");
            if self.kafka.is_none() {
                pending.extend(redelivery::unread(&self.storage.path("log.db")).await);
            }
            if pending.is_empty() { Ok(()) } else { Err(pending) }
        });
        idle.await.unwrap_or_else(|pending| panic!("never idle: {pending:#?}\n{}", self.fleet.logs()));
    }
}

/// Runs the provider, where this is one of the test's processes.
#[tokio::test(flavor = "multi_thread")]
async fn child() {
    let Some(words) = child::told() else { return };
    let book = provider::Book::open(words[1].as_ref()).await.expect("its book");
    let listener = tokio::net::TcpListener::bind(&words[0]).await.expect("its address");
    provider::serve(listener, book, CancellationToken::new()).await;
}
