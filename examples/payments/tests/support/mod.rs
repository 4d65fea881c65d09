//! What the tests of the payments share: services on a folder of their own, in this process or in one
//! that can be killed; a client; and a look into the databases.
#![allow(dead_code)] // each test program uses a part of it

pub mod books;
pub mod client;
pub mod program;

pub use ::support::testing::{Book, Store, patience, until};

use ::support::app::App;
use books::Books;
use client::Client;
use malote::{Transport, inspect::Inspect, postgres, sqlite};
use payments::config::Config;
use tempfile::TempDir;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

/// The services.
pub const SERVICES: &[&str] = &["payment", "fraud", "ledger", "notification"];

/// Both stores, as far as they are there.
pub fn both() -> Vec<Store> {
    Store::both(SERVICES)
}

/// Services in this process, on a folder of their own, with the embedded log.
pub struct Services {
    pub client: Client,
    pub folder: TempDir,
    store: Store,
    stop: CancellationToken,
    running: JoinHandle<()>,
}

impl Services {
    /// Runs some of the services; `settings` are as in the environment.
    pub async fn run(store: Store, names: &[&str], settings: &[(&str, &str)]) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let data = folder.path().to_str().expect("a plain path").to_owned();
        let config = ::support::settings::read(|name| match name {
            "MALOTE_DATA" => Some(data.clone()),
            "MALOTE_HTTP" => Some("127.0.0.1:0".into()),
            "MALOTE_STORE" => store.setting(),
            other => settings.iter().find(|(key, _)| *key == other).map(|(_, value)| (*value).to_owned()),
        });
        let stop = CancellationToken::new();
        let config: Config = config.expect("good settings");
        let mut parts = payments::parts(&config).expect("good settings");
        parts.retain(|part| names.contains(&part.name));
        let app = App::open(parts, &config.common, &stop).await.expect("opens").expect("not stopped");
        let client = Client::new(&app.address().expect("an address").to_string());
        let running = tokio::spawn(async move { app.run().await.expect("runs") });
        Self { client, folder, store, stop, running }
    }

    pub fn path(&self, file: &str) -> std::path::PathBuf {
        self.folder.path().join(file)
    }

    /// A look into one service's database.
    pub async fn book(&self, name: &str) -> Book {
        self.store.book(self.folder.path(), name).await
    }

    /// Where one service's database is.
    pub fn place(&self, name: &str) -> String {
        self.store.place(self.folder.path(), name)
    }

    /// What operators may ask of one service's database.
    pub async fn inspect(&self, name: &str) -> Box<dyn Inspect> {
        let place = self.place(name);
        match self.store {
            Store::Files => Box::new(sqlite::Sqlite::open(&place).await.expect("opens")),
            Store::Postgres(_) => Box::new(postgres::Postgres::connect(&place).await.expect("connects")),
        }
    }

    /// A look into all four.
    pub async fn books(&self) -> Books {
        Books {
            payment: self.book("payment").await,
            fraud: self.book("fraud").await,
            ledger: self.book("ledger").await,
            notification: self.book("notification").await,
        }
    }

    /// What was said about a payment on a topic, as it went over the log, once there is something.
    pub async fn heard(&self, topic: &str, payment: &str) -> String {
        let log = sqlite::Embedded::open(self.path("log.db")).await.expect("opens");
        let topics = [topic.to_owned()];
        log.ensure(&topics).await.expect("is there");
        // a group of its own starts at the oldest record
        let mut ear = log.subscribe(&uuid::Uuid::now_v7().to_string(), &topics).await.expect("joins");
        let listening = async {
            loop {
                let deliveries = ear.next(100).await.expect("readable");
                let mut records = deliveries.into_iter().map(|delivery| delivery.record);
                if let Some(found) = records.find(|record| record.key.as_deref() == Some(payment.as_bytes())) {
                    return String::from_utf8(found.payload.expect("a payload").to_vec()).expect("JSON");
                }
            }
        };
        let heard = tokio::time::timeout(patience(), listening).await;
        ear.close().await;
        heard.unwrap_or_else(|_| panic!("in vain: {topic} about {payment}"))
    }

    /// Stops in good order.
    pub async fn stop(self) {
        self.stop.cancel();
        self.running.await.expect("ends well");
    }
}
