//! What the tests share: the services in this process or in one that can be killed, a client, and the checker.

pub mod client;
pub mod program;

pub use ::support::testing::{Storage, TestDb, eventually, timeout, until};

use ::support::testing::InProcess;
use client::Client;
use payments::config::Config;
use payments_checker::{Snapshot, check, read_kafka, read_log, unfinished};
use std::time::{Duration, Instant};
use tokio_util::sync::CancellationToken;

pub const SERVICES: &[&str] = &["payment", "fraud", "ledger", "notification"];

/// Fraud rejects nothing by chance.
pub const APPROVE_ALL: (&str, &str) = ("MALOTE_FRAUD_APPROVE_PERCENT", "100");

/// Services in this process, with the embedded log.
pub struct Services {
    pub client: Client,
    pub storage: Storage,
    app: InProcess,
}

impl Services {
    /// Runs some of the services; `settings` are as in the environment.
    pub async fn run(storage: Storage, names: &[&str], settings: &[(&str, &str)]) -> Self {
        let config: Config = storage.config(settings);
        let mut parts = payments::parts(&config).expect("good settings");
        parts.retain(|part| names.contains(&part.name));
        let app = InProcess::start(parts, &config.common, CancellationToken::new()).await;
        Self { client: Client::new(&app.base), storage, app }
    }

    pub async fn stop(self) {
        self.app.stop().await;
    }
}

/// Waits until all payments have ended and been notified, and returns what the checker finds; it also finds those that
/// have not. The events are on `kafka`, or else in the embedded log.
pub async fn violations(storage: &Storage, kafka: Option<&str>, accepted: &[String]) -> Vec<String> {
    // once for the payments, and once more for their notifications
    let (databases, end) = (storage.pattern(), Instant::now() + 2 * timeout());
    while unfinished(&databases).await.expect("the databases are there") > 0 && Instant::now() < end {
        tokio::time::sleep(Duration::from_millis(50)).await; // between two looks
    }
    let snapshot = Snapshot::read(&databases).await.expect("the databases are there");
    let topics = match kafka {
        Some(bootstrap) => read_kafka(bootstrap).expect("Kafka is up"),
        None => read_log(&storage.path("log.db")).await.expect("the log is there"),
    };
    println!("{} events, {} duplicates on the topics", topics.first.len(), topics.duplicates);
    check(accepted, &snapshot, &topics)
}

/// Asserts that exactly these payments end, and that the checker finds nothing.
pub async fn assert_consistent(storage: &Storage, accepted: &[String]) {
    assert_eq!(violations(storage, None, accepted).await, [""; 0]);
}

/// The texts in the mailbox folder; none may be half-written.
pub fn mails(storage: &Storage) -> Vec<String> {
    let files = std::fs::read_dir(storage.path("mailbox")).expect("a mailbox").flatten();
    let mails: Vec<_> = files.map(|file| std::fs::read_to_string(file.path()).expect("readable")).collect();
    assert!(mails.iter().all(|mail| mail.starts_with("Message-ID: ") && mail.ends_with('\n')), "half-written");
    mails
}
