//! Logical replication copies no DDL. Both documented remedies keep a subscriber going.

use crate::{
    common::{Relay, execute, migrated, pass, publish, scalar, stop_clock},
    managed::documented_sql,
};
use malote_core::{Prune, RetentionStore, Store};
use malote_postgres::Postgres;
use malote_testkit::{servers, wait::wait_until};
use std::time::Duration;

const DAY: Duration = Duration::from_secs(24 * 3600);
/// More than the first partitions hold.
const EVENTS: i64 = 60;

struct Replicated {
    publisher: Postgres,
    subscriber: Postgres,
    _server: servers::Postgres,
}

impl Replicated {
    async fn start(via_root: bool) -> Option<Self> {
        let server = servers::Postgres::builder().setting("wal_level", "logical");
        let server = server.setting("wal_retrieve_retry_interval", "100ms").start_or_skip()?;
        let open = |url: String| migrated(Postgres::builder(url).partition_rows(10).keep_outbox(DAY));
        let publisher = open(server.url("postgres")).await;
        let subscriber = open(server.create_database("copy").unwrap()).await;
        stop_clock(&publisher).await;
        let publication = format!(
            "CREATE PUBLICATION copy FOR TABLES IN SCHEMA malote WITH (publish_via_partition_root = {via_root})"
        );
        execute(&publisher, &publication).await;
        // within one server, a subscription that creates its slot waits for itself
        execute(&publisher, "SELECT pg_create_logical_replication_slot('copy', 'pgoutput')").await;
        let subscription = format!(
            "CREATE SUBSCRIPTION copy CONNECTION '{}' PUBLICATION copy WITH (create_slot = false, copy_data = false)",
            server.url("postgres")
        );
        execute(&subscriber, &subscription).await;
        Some(Self { publisher, subscriber, _server: server })
    }

    /// Publishes with upkeep in between, and waits until the subscriber has every event.
    async fn publish_all(&self) -> Relay {
        let mut relay = Relay::start(&self.publisher).await;
        for n in 0..EVENTS {
            publish(&self.publisher, "a", n).await;
            if n % 10 == 9 {
                relay.drain().await;
                self.publisher.upkeep(&relay.save().await).await.unwrap();
            }
        }
        let copied = || scalar::<i64>(&self.subscriber, "SELECT count(*) FROM malote.outbox");
        wait_until("the subscriber has every event", copied, |copied| *copied == EVENTS).await;
        relay
    }

    async fn partitions(&self) -> Vec<String> {
        let names =
            "SELECT array_agg(relname::text ORDER BY relname) FROM pg_class WHERE relname ~ '^(in|out)box_[0-9]+$'";
        scalar(&self.publisher, names).await
    }
}

#[tokio::test]
async fn a_publication_via_the_root_survives_new_partitions() {
    let Some(pair) = Replicated::start(true).await else { return };
    let first = pair.partitions().await;
    pair.publish_all().await;
    assert_ne!(pair.partitions().await, first);
}

#[tokio::test]
async fn frozen_partitions_are_neither_created_nor_dropped_until_the_row_is_deleted() {
    let Some(pair) = Replicated::start(false).await else { return };
    let store = &pair.publisher;
    execute(store, documented_sql("Logical replication")).await;
    let first = pair.partitions().await;
    let cursor = pair.publish_all().await.save().await;
    pass(store, 30 * DAY).await;
    let maintain = async || {
        store.upkeep(&cursor).await.unwrap();
        store.prune(Prune::Inbox(21 * DAY), 100, false).await.unwrap();
        pair.partitions().await
    };
    let pruned =
        async || (maintain().await, scalar::<i64>(store, "SELECT count(*) FROM malote.outbox WHERE seq <= 10").await);
    wait_until("old rows are still removed", pruned, |(_, rows)| *rows == 0).await;
    assert_eq!(maintain().await, first);

    execute(store, "DELETE FROM malote.setting WHERE name = 'partitions-frozen'").await;
    let are_new = |now: &Vec<String>| !now.is_empty() && now.iter().all(|name| !first.contains(name));
    wait_until("the partitions are replaced", maintain, are_new).await;
}
