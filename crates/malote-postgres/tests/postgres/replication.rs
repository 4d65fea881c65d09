//! Logical replication carries all that upkeep does.

use crate::{
    common::{execute, migrated},
    upkeep::{count, fill, fill_inbox, prune_inbox, through},
};
use malote_core::Store;
use malote_postgres::Postgres;
use malote_testkit::{servers, wait::wait_until};
use std::time::Duration;

struct Replicated {
    publisher: Postgres,
    subscriber: Postgres,
    _server: servers::Postgres,
}

impl Replicated {
    async fn start(via_root: bool) -> Option<Self> {
        let server = servers::Postgres::builder().setting("wal_level", "logical");
        let server = server.setting("wal_retrieve_retry_interval", "100ms").start_or_skip()?;
        let open = |url: String| migrated(Postgres::builder(url).keep_outbox(Duration::ZERO));
        let publisher = open(server.url("postgres")).await;
        let subscriber = open(server.create_database("copy").unwrap()).await;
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
}

#[tokio::test]
async fn a_subscriber_follows_inserts_updates_and_deletes() {
    for via_root in [false, true] {
        let Some(Replicated { publisher, subscriber, _server }) = Replicated::start(via_root).await else { return };
        fill(&publisher, 60).await;
        fill_inbox(&publisher, 5).await;
        execute(&publisher, "UPDATE malote.inbox SET state = 'parked' WHERE day = '2020-01-01'").await;
        publisher.upkeep(&through(50)).await.unwrap();
        prune_inbox(&publisher, 100).await;
        let copied = async || (count(&subscriber, "outbox").await, count(&subscriber, "inbox").await);
        wait_until("the subscriber has the same rows", copied, |copied| *copied == (10, 5)).await;
    }
}
