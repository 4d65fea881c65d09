//! The mixed system: the four payment services of the folder `mixed`, each either hand-written or replaced with malote.
//!
//! Its calls to Kafka and to commands block, so use a multi-threaded runtime.

mod customers;
mod kafka;
mod page;
mod processes;
mod switches;

pub use customers::under_load;
pub use processes::{Processes, Role};

use crate::{Client, Edge, Load};
use checker::mixed::Payment;
use kafka::Kafka;
use malote_testkit::{servers::PostgresAt, wait::wait_until};
use std::collections::BTreeSet;

/// The services, in the order in which a payment first reaches them.
pub const SERVICES: [&str; 4] = ["payment", "fraud", "ledger", "notification"];

const UNSENT_OLD_ROWS: &str = "SELECT count(*) FROM outbox WHERE published_at IS NULL";

/// Which program does a service's work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Implementation {
    /// The hand-written one.
    Old,
    /// The one with malote.
    New,
}

impl Implementation {
    /// As in the table `deliveries`.
    fn name(self) -> &'static str {
        match self {
            Self::Old => "old",
            Self::New => "new",
        }
    }
}

/// The running system.
pub struct Mixed {
    /// Its processes.
    pub processes: Processes,
    postgres: PostgresAt,
    kafka: Kafka,
    replaced: BTreeSet<&'static str>,
}

impl Mixed {
    /// Starts the hand-written services, on servers that nothing else uses. They reach `postgres` at `address`, a URL
    /// without a database.
    pub async fn start(postgres: &PostgresAt, address: &str, bootstrap: &str) -> Self {
        let kafka = Kafka::new(bootstrap);
        kafka.create_topics().await;
        let processes = Processes::new(address, bootstrap);
        let mut system = Self { processes, postgres: postgres.clone(), kafka, replaced: BTreeSet::new() };
        for service in SERVICES {
            postgres.create_database(service).expect("a database");
            system.sql(service, include_str!("../../mixed/schema.sql"));
            system.start_old(service).await;
        }
        let accounts = Vec::from_iter((0..customers::ACCOUNTS).map(customers::account)).join("'), ('");
        system.sql("ledger", &format!("INSERT INTO accounts (name) VALUES ('{accounts}')"));
        system
    }

    /// Customers, who repeat a request until either implementation of `payment` accepts it.
    pub fn load(&self) -> Load<Payment> {
        Load::new(Edge::new(vec![Client::new(format!("http://{}", self.processes.api()))]), customers::customer)
    }

    /// The one that a service has now.
    pub fn implementation(&self, service: &str) -> Implementation {
        if self.replaced.contains(service) { Implementation::New } else { Implementation::Old }
    }

    /// Runs statements in a service's database, and returns their output.
    pub fn sql(&self, service: &str, sql: &str) -> String {
        self.postgres.psql(service, sql).unwrap_or_else(|error| panic!("{sql}: {error}"))
    }

    fn number(&self, service: &str, sql: &str) -> i64 {
        self.sql(service, sql).parse().expect("a number")
    }

    /// How many rows of the hand-written outbox wait.
    pub fn unsent_old_rows(&self, service: &str) -> i64 {
        self.number(service, UNSENT_OLD_ROWS)
    }

    /// The IDs of the events that have taken effect in this implementation.
    pub fn handled(&self, service: &str, by: Implementation) -> BTreeSet<String> {
        self.deliveries(service, by, true)
    }

    /// The IDs of the events that have reached this implementation's handler, and were in `processed_events` already.
    pub fn skipped(&self, service: &str, by: Implementation) -> BTreeSet<String> {
        self.deliveries(service, by, false)
    }

    fn deliveries(&self, service: &str, to: Implementation, is_new: bool) -> BTreeSet<String> {
        let query =
            format!("SELECT event_id FROM deliveries WHERE implementation = '{}' AND is_new = {is_new}", to.name());
        self.sql(service, &query).lines().map(str::to_owned).collect()
    }

    /// Writes the records of these events to their partitions again, as a relay does after a crash.
    pub async fn send_again(&self, events: &BTreeSet<String>) {
        self.kafka.send_again(events).await;
    }

    /// The work that is left, in words. It follows a payment's path, so that none can slip past it.
    pub fn pending_work(&self) -> Vec<String> {
        let mut pending = Vec::from_iter(self.stored_work("payment"));
        for service in ["fraud", "ledger", "notification", "payment"] {
            match self.kafka.lag(service) {
                Ok(0) => {}
                Ok(lag) => pending.push(format!("{service} has {lag} records to read")),
                Err(error) => pending.push(format!("the lag of {service} is unknown: {error}")),
            }
            pending.extend(self.stored_work(service));
        }
        pending
    }

    fn stored_work(&self, service: &str) -> Option<String> {
        let query = match self.implementation(service) {
            Implementation::Old => UNSENT_OLD_ROWS,
            Implementation::New => {
                "SELECT (SELECT count(*) FROM malote.parked) + count(*) FROM malote.outbox_status WHERE NOT published"
            }
        };
        let count = self.number(service, query);
        (count > 0).then(|| format!("{service} has {count} unsent or parked messages"))
    }

    /// Waits until no work is left.
    pub async fn until_idle(&self) {
        wait_until("the services are idle", async || self.pending_work(), Vec::is_empty).await;
    }

    /// What the checker finds in an idle system, where customers saw exactly the payments `accepted`.
    pub async fn violations(&self, accepted: &[Payment]) -> Vec<String> {
        let in_rows = checker::mixed::check(&self.postgres.url("{service}"), accepted).await.expect("the databases");
        let in_records = checker::mixed::check_records(&self.kafka.bootstrap).expect("Kafka is up");
        [in_rows, in_records, self.processes.crashes()].concat()
    }
}
