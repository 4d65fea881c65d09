//! `malote consumer` on Kafka.

#[macro_use]
#[path = "../../../../crates/malote-cli/tests/cli/consumer/scenarios.rs"]
mod scenarios;

use crate::common::Cli;
use malote::{Transport, kafka::Kafka, sqlite::Sqlite};
use std::sync::Arc;

async fn connect(_: &Cli) -> Option<(Arc<dyn Transport>, String)> {
    let url = format!("kafka://{}?partitions=2", malote_testkit::servers::kafka()?);
    Some((Arc::new(Kafka::connect(&url).unwrap()), url))
}

scenarios!(kafka, Sqlite, connect);
