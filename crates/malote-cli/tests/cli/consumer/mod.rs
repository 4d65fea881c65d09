//! `malote consumer` on every transport.

#[macro_use]
mod scenarios;

use crate::common::{Cli, HOUR, log};
use malote::{
    Transport,
    postgres::{Log, Postgres},
    sqlite::Sqlite,
};
use std::sync::Arc;

async fn embedded_log(cli: &Cli) -> Option<(Arc<dyn Transport>, String)> {
    Some((log(cli.folder()).await, "embedded:log.db".into()))
}

async fn postgres_log(_: &Cli) -> Option<(Arc<dyn Transport>, String)> {
    let url = malote_testkit::servers::fresh_database("log")?;
    let log = Log::builder(&url).lease(HOUR).connect().await.unwrap();
    log.migrate().await.unwrap();
    Some((Arc::new(log), url))
}

#[cfg(feature = "kafka")]
async fn broker(_: &Cli) -> Option<(Arc<dyn Transport>, String)> {
    let url = format!("kafka://{}?partitions=2", malote_testkit::servers::kafka()?);
    Some((Arc::new(malote::kafka::Kafka::connect(&url).unwrap()), url))
}

#[cfg(feature = "kafka")]
scenarios!(kafka, Sqlite, broker);
scenarios!(sqlite, Sqlite, embedded_log);
scenarios!(postgres, Postgres, postgres_log);
