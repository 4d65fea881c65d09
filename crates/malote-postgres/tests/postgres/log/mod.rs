//! The PostgreSQL log.

mod appends;
mod copies;
mod locks;
mod members;
mod polls;
mod retention;
mod setup;
mod upgrade;

use crate::common::LEASE;
use malote_core::{Subscription, Transport};
use malote_postgres::{Log, LogBuilder};
use malote_testkit::{
    conformance::transport::{Capability, Features, TransportFixture, acknowledge, ensure, envelope, publish, take},
    servers,
    wait::wait_until,
};
use sqlx::{AssertSqlSafe, PgPool};
use std::ops::Range;

const TOPIC: &str = "things";

/// A migrated log in a database of its own.
struct Fixture {
    url: String,
    log: Log,
    admin: PgPool,
}

impl Fixture {
    async fn new() -> Option<Self> {
        Some(Self::at(servers::fresh_database("log")?).await)
    }

    async fn at(url: String) -> Self {
        let log = builder(&url).connect().await.unwrap();
        log.migrate().await.unwrap();
        ensure(&log, &[TOPIC]).await;
        Self { admin: PgPool::connect_lazy(&url).unwrap(), url, log }
    }

    async fn execute(&self, sql: &str) {
        let parts = Vec::from_iter(sql.split("pg_catalog.").map(|part| part.replace("log.", "malote_log.")));
        sqlx::raw_sql(AssertSqlSafe(parts.join("pg_catalog."))).execute(&self.admin).await.unwrap();
    }

    async fn count(&self, sql: &str) -> i64 {
        sqlx::query_scalar(AssertSqlSafe(sql.replace("log.", "malote_log."))).fetch_one(&self.admin).await.unwrap()
    }

    /// Publishes numbers under one key.
    async fn publish(&self, numbers: Range<usize>) {
        publish(&self.log, numbers.map(|n| envelope(TOPIC, "k", n.to_string())).collect()).await;
    }

    /// Takes and acknowledges records, and waits until the group has no backlog.
    async fn drain(&self, group: &str, member: &mut dyn Subscription, count: usize) {
        let records = take(member, count, &Features::default()).await;
        acknowledge(member, &records).await;
        let backlog = async || self.log.unread(group, &[TOPIC.into()]).await.unwrap().unwrap();
        wait_until("the offsets are committed", backlog, Vec::is_empty).await;
    }
}

/// With a lease so long that only a notification can wake a member in time.
fn builder(url: &str) -> LogBuilder {
    Log::builder(url).lease(LEASE).handover(LEASE)
}

impl TransportFixture for Fixture {
    type Transport = Log;
    async fn open(&self) -> Log {
        builder(&self.url).connect().await.unwrap()
    }
    fn features(&self) -> Features {
        Features::default()
    }
    fn capabilities(&self) -> &'static [Capability] {
        Capability::ALL
    }
}

malote_testkit::transport_conformance!(Fixture::new);
