//! Debezium's embedded engine with its outbox event router, as a relay to Kafka: it reads PostgreSQL's log.

use crate::{
    Fallible,
    fixtures::{Ping, Topic},
    relaying::{ROWS, by_relay},
    rounds::{self, Row, Unit},
};
use malote::Event;
use malote_testkit::servers;
use sqlx::{Connection, Executor, PgConnection};
use std::{
    path::{Path, PathBuf},
    process::Command,
    time::Duration,
};
use tokio::process::Child;

/// Rows for an engine that has just started. Java compiles while it works, so the first thousands are slow.
const COLD: i64 = 20_000;
/// Rows that it has published before it counts as warm.
const WARMING: i64 = 400_000;

/// The columns are those of the router's defaults.
const TABLE: &str = "CREATE TABLE outbox (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), aggregatetype text NOT NULL,
                     aggregateid text NOT NULL, type text NOT NULL, payload jsonb NOT NULL);
                     CREATE PUBLICATION outbox FOR TABLE outbox";
const SLOT: &str = "SELECT pg_create_logical_replication_slot(current_database(), 'pgoutput')";
/// All rows become visible, and readable in the log, at once.
const FILL: &str = "INSERT INTO outbox (aggregatetype, aggregateid, type, payload)
                    SELECT 'ping', 'k' || n % 1000, $1,
                           jsonb_build_object('key', 'k' || n % 1000, 'n', n, 'filler', repeat('x', 250))
                      FROM generate_series(1, $2) AS n";

struct Outbox<'a> {
    url: String,
    connection: PgConnection,
    program: PathBuf,
    topic: &'a Topic,
}

impl<'a> Outbox<'a> {
    async fn fresh(server: &servers::Postgres, program: &Path, topic: &'a Topic) -> Fallible<Self> {
        let url = server.create_database(&servers::unique("debezium"))?;
        let mut connection = PgConnection::connect(&url).await?;
        connection.execute(TABLE).await?;
        connection.execute(SLOT).await?;
        Ok(Self { url, connection, program: program.to_owned(), topic })
    }

    async fn fill(&mut self, rows: i64) -> Fallible<()> {
        sqlx::query(FILL).bind(Ping::TYPE).bind(rows).execute(&mut self.connection).await?;
        Ok(())
    }

    fn engine(&self) -> Fallible<Child> {
        let classes = format!("{0}/classes:{0}/libs/*", self.program.display());
        let mut java = Command::new("java");
        java.args(["-Xmx1g", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", &classes, "Relay", &self.url]);
        super::start(java.arg(&self.topic.bootstrap), &self.program)
    }

    /// How long an engine takes for what waits, that starts now.
    async fn cold(mut self) -> Fallible<Duration> {
        self.fill(COLD).await?;
        let before = self.topic.records().await?;
        let _engine = self.engine()?;
        Ok(self.topic.time_for(before, COLD).await? * u32::try_from(ROWS / COLD)?)
    }

    /// How long a running engine takes.
    async fn warm(&mut self) -> Fallible<Duration> {
        let before = self.topic.records().await?;
        self.fill(ROWS).await?;
        self.topic.time_for(before, ROWS).await
    }
}

pub async fn measure(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    let program = super::installed("debezium").await?;
    let node = servers::Kafka::start()?;
    let topic = Topic::on(node.bootstrap()).await?;

    let cold = rounds::alternate(async |malote| match malote {
        true => by_relay(server, &topic.kafka).await,
        false => Outbox::fresh(server, &program, &topic).await?.cold().await,
    });
    let what = "PostgreSQL to Kafka: a backlog, against Debezium's engine";
    let cold = Row::of_times(format!("{what}, just started"), &cold.await?);

    let mut outbox = Outbox::fresh(server, &program, &topic).await?;
    let engine = outbox.engine()?;
    for _ in 0..WARMING / ROWS {
        outbox.warm().await?;
    }
    let warm = rounds::alternate(async |malote| match malote {
        true => super::suspended(&engine, by_relay(server, &topic.kafka)).await,
        false => outbox.warm().await,
    });
    Ok(vec![cold, Row::of_times(format!("{what}, warmed up"), &warm.await?).headline(Unit::PerSecond(ROWS))])
}
