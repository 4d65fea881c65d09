//! Watermill's outbox: its forwarder reads a table that its SQL publisher has filled, and publishes to Kafka.

use crate::{
    Fallible,
    fixtures::{Ping, Topic},
    relaying::{self, by_relay},
    rounds::{self, Row},
};
use malote::Event;
use malote_testkit::servers;
use std::{path::Path, process::Command, time::Duration};

/// It awaits each row, so that a few tell its rate.
const ROWS: i64 = 2_000;

async fn by_forwarder(server: &servers::Postgres, program: &Path, topic: &Topic) -> Fallible<Duration> {
    let url = server.create_database(&servers::unique("watermill"))?;
    let watermill = || Command::new(program.join("watermill"));
    let filled = watermill().args(["fill", &url, Ping::TYPE, &ROWS.to_string()]).output()?;
    if !filled.status.success() {
        return Err(String::from_utf8_lossy(&filled.stderr).into());
    }
    let before = topic.records().await?;
    let _forwarder = super::start(watermill().args(["forward", &url, &topic.bootstrap]), program)?;
    Ok(topic.time_for(before, ROWS).await? * u32::try_from(relaying::ROWS / ROWS)?)
}

pub async fn measure(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    let program = super::installed("watermill").await?;
    let node = servers::Kafka::start()?;
    let topic = Topic::on(node.bootstrap()).await?;
    let samples = rounds::alternate(async |malote| match malote {
        true => by_relay(server, &topic.kafka).await,
        false => by_forwarder(server, &program, &topic).await,
    });
    let what = "PostgreSQL to Kafka: a backlog, against Watermill's forwarder";
    Ok(vec![Row::of_times(what, &samples.await?)])
}
