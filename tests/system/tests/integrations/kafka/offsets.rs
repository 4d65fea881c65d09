//! The scenarios of `recovery.rs` on Kafka, and those that need a broker or a failover.

use super::connect;
use crate::common::{
    scenarios::recovery::{self, Broker, Worker},
    *,
};
use malote::{Timing, Transport, postgres::Postgres, sqlite::Sqlite};
use malote_core::internal::IncidentKind;
use malote_testkit::{proxy::Proxy, servers};
use rdkafka::{
    ClientConfig, Offset, TopicPartitionList,
    admin::{AdminClient, AdminOptions},
    client::DefaultClientContext,
    consumer::{BaseConsumer, CommitMode, Consumer},
    producer::{BaseProducer, BaseRecord, Producer},
};
use std::{
    net::{Ipv4Addr, SocketAddr},
    sync::Arc,
    time::Duration,
};
use tokio::task::block_in_place;

struct KafkaBroker {
    transport: Arc<dyn Transport>,
    config: ClientConfig,
    /// Outside the group, like `kafka-consumer-groups`.
    tool: BaseConsumer,
    admin: AdminClient<DefaultClientContext>,
    topic: String,
    group: String,
}

impl KafkaBroker {
    fn at(bootstrap: &str) -> Self {
        let prefix = servers::unique("recovery");
        let (topic, group) = (format!("{prefix}.ping.v1"), format!("{prefix}.worker"));
        let config = ClientConfig::new().set("bootstrap.servers", bootstrap).clone();
        let (tool, admin) = (config.clone().set("group.id", &group).create().unwrap(), config.create().unwrap());
        Self { transport: connect(bootstrap, &prefix, 1), config, tool, admin, topic, group }
    }

    fn shared() -> Option<Self> {
        Some(Self::at(&servers::kafka()?))
    }

    fn offset(&self, offset: Offset) -> TopicPartitionList {
        let mut list = TopicPartitionList::new();
        list.add_partition_offset(&self.topic, 0, offset).unwrap();
        list
    }
}

impl Broker for KafkaBroker {
    fn transport(&self) -> Arc<dyn Transport> {
        self.transport.clone()
    }
    async fn committed(&self) -> Option<i64> {
        let found = block_in_place(|| self.tool.committed_offsets(self.offset(Offset::Invalid), STALL_LIMIT)).ok()?;
        found.elements()[0].offset().to_raw()
    }
    async fn delete_group(&self) {
        let deleted = self.admin.delete_groups(&[&self.group], &AdminOptions::new()).await.unwrap();
        assert!(deleted[0].is_ok(), "{deleted:?}");
    }
    async fn reset_group(&self, offset: i64) {
        block_in_place(|| self.tool.commit(&self.offset(Offset::Offset(offset)), CommitMode::Sync)).unwrap();
    }
    async fn remove_records(&self, before: i64) {
        self.admin.delete_records(&self.offset(Offset::Offset(before)), &AdminOptions::new()).await.unwrap();
    }
    async fn recreate_topic(&mut self) {
        self.admin.delete_topics(&[&self.topic], &AdminOptions::new()).await.unwrap();
        let exists = async || {
            let all = block_in_place(|| self.admin.inner().fetch_metadata(None, STALL_LIMIT)).unwrap();
            all.topics().iter().any(|topic| topic.name() == self.topic)
        };
        wait_until("the topic is gone", exists, |exists| !exists).await;
        self.transport.ensure(&["ping.v1".into()]).await.unwrap();
    }
}

macro_rules! on_kafka {
    ($($scenario:ident: $store:ty),+) => {
        $(#[tokio::test(flavor = "multi_thread")]
        async fn $scenario() {
            let (Some(broker), Some(store)) = (KafkaBroker::shared(), <$store>::fresh("worker").await) else { return };
            Box::pin(recovery::$scenario(store, broker)).await;
        })+
    };
}

on_kafka!(
    a_restored_database_rewinds: Postgres,
    a_database_that_goes_back_under_its_consumer_rewinds: Postgres,
    expired_offsets_repeat_nothing_and_resets_are_followed: Sqlite,
    removed_records_are_an_incident_at_once: Postgres,
    a_recreated_topic_is_read_from_its_start: Sqlite
);

async fn worker_on(broker: KafkaBroker) -> Worker<Sqlite, KafkaBroker> {
    Worker::new(Sqlite::fresh("worker").await.unwrap(), broker)
}

/// The new topic gets fewer records than the old one had, and then more.
#[tokio::test(flavor = "multi_thread")]
async fn a_topic_that_is_recreated_under_its_consumer_is_read_and_committed() {
    let Some(broker) = KafkaBroker::shared() else { return };
    let mut worker = worker_on(broker).await;
    let running = serve(worker.service()).await;
    worker.send(0..9).await;
    worker.until_committed(9).await;
    for numbers in [9..12, 12..20] {
        worker.broker.recreate_topic().await;
        worker.send(numbers.clone()).await;
        worker.until_committed(numbers.end - numbers.start).await;
    }
    running.stop().await;
    worker.expect([0..9, 9..20]).await;
    worker.expect_incidents(&[(IncidentKind::TopicRecreated, "starts at offset 0.")]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_transaction_marker_is_no_lost_record() {
    let Some(broker) = KafkaBroker::shared() else { return };
    let worker = worker_on(broker).await;
    worker.send(0..1).await;
    let KafkaBroker { config, topic, .. } = &worker.broker;
    let abort = || {
        let producer: BaseProducer = config.clone().set("transactional.id", topic).create()?;
        producer.init_transactions(STALL_LIMIT)?;
        producer.begin_transaction()?;
        producer.send(BaseRecord::to(topic).key("k").payload("aborted")).map_err(|(error, _)| error)?;
        producer.flush(STALL_LIMIT)?;
        producer.abort_transaction(STALL_LIMIT)
    };
    block_in_place(abort).unwrap();
    worker.run_to(3).await;
    worker.broker.remove_records(3).await;
    worker.send(1..2).await;
    worker.run_to(4).await;
    worker.expect([0..1, 1..2]).await;
    worker.expect_incidents(&[]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_consumer_is_ready_only_while_it_is_in_its_group() {
    let Some(server) = servers::Kafka::start_or_skip() else { return };
    let worker = worker_on(KafkaBroker::at(server.bootstrap())).await;
    let owner = serve(worker.service()).await;
    // there is no partition for this one
    serve(worker.service()).await.stop().await;
    worker.send(0..1).await;
    worker.until_committed(1).await;
    server.sigstop().unwrap();
    owner.until_failing("worker consumer", "has not rejoined").await;
    server.sigcont().unwrap();
    owner.until_ready().await;
    worker.send(1..2).await;
    worker.expect([0..1, 1..2]).await;
    owner.stop().await;
    worker.expect_incidents(&[]).await;
}

/// The pings 3 to 5 are handled after replication has ended. With `ack_interval`, their offsets are saved or not.
async fn fail_over(ack_interval: Duration, incidents: &[(IncidentKind, &str)]) {
    let (Some(broker), Some(old)) = (KafkaBroker::shared(), servers::Postgres::start_or_skip()) else { return };
    old.create_database("store").unwrap();
    let new = servers::Postgres::builder().standby_of(&old).unwrap();
    let at = |server: &servers::Postgres| SocketAddr::from((Ipv4Addr::LOCALHOST, server.port()));
    let proxy = Proxy::before(at(&old), Duration::ZERO).await.unwrap();
    let store = Postgres::connect(&format!("postgres://postgres@127.0.0.1:{}/store", proxy.port())).await.unwrap();
    store.migrate().await.unwrap();
    let worker = Worker::new(store, broker);
    worker.send(0..3).await;
    worker.run_to(3).await;

    // only the check before a transaction can notice the failover in time
    let timing = Timing { ack_interval, observer_poll: HOUR, offset_check: Duration::ZERO, ..Timing::QUICK };
    let running = serve_with(timing, worker.service()).await;
    let row = |server: &servers::Postgres| server.psql("store", "TABLE malote.consumer_offset").ok();
    wait_until("the standby has the claim", async || (row(&old), row(&new)), |(old, new)| old == new).await;
    new.psql("postgres", "SELECT pg_promote()").unwrap();
    worker.send(3..6).await;
    worker.store.until_count("SELECT count(*) FROM malote.inbox", 6).await;
    if !incidents.is_empty() {
        worker.until_committed(6).await;
    }
    proxy.switch(at(&new));
    proxy.cut();
    worker.send(6..8).await;
    worker.expect([0..6, 3..8]).await;
    worker.expect_incidents(incidents).await;
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn after_an_asynchronous_failover_lost_commits_are_repeated_in_order() {
    Box::pin(fail_over(Duration::ZERO, &[(IncidentKind::ConsumerRewound, "offset 6, starts at 3.")])).await;
}

/// The stored offset does not go back here.
#[tokio::test(flavor = "multi_thread")]
async fn commits_that_a_failover_loses_before_their_offsets_are_saved_are_repeated() {
    Box::pin(fail_over(HOUR, &[])).await;
}
