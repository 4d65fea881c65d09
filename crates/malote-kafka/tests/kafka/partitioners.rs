//! What a relay does, and what `doctor` predicts, on a topic that another program has written.

use crate::common::*;
use malote_core::{
    BoxFuture, Report, StoreError, Transport,
    inspect::Severity,
    internal::{Placements, StoredPlacement, StoredPlacements, diagnosis::Kind, formats::Formats},
};
use malote_kafka::Kafka;
use malote_testkit::servers;
use rdkafka::{
    ClientConfig,
    producer::{FutureProducer, FutureRecord},
};
use std::sync::{Arc, Mutex};

const KEYS: i64 = 30;

/// A relay's database, in memory.
#[derive(Clone, Default)]
struct Database {
    stored: Arc<Mutex<StoredPlacements>>,
    finding: Arc<Mutex<Option<(Kind, String)>>>,
}

type Answer<'a, T> = BoxFuture<'a, Result<T, StoreError>>;

impl Placements for Database {
    fn placements(&self) -> Arc<dyn Placements> {
        Arc::new(self.clone())
    }

    fn stored_placements(&self) -> Answer<'_, Option<StoredPlacements>> {
        Box::pin(async { Ok(Some(self.stored.lock().unwrap().clone())) })
    }

    fn save_placement<'a>(
        &'a self,
        topic: &'a str,
        placement: &'a StoredPlacement,
        _: Option<&'a StoredPlacement>,
    ) -> Answer<'a, bool> {
        self.stored.lock().unwrap().topics.insert(topic.to_owned(), placement.clone());
        Box::pin(async { Ok(true) })
    }

    fn relay_formats(&self) -> Answer<'_, Formats> {
        Box::pin(async { Ok(Formats::default()) })
    }

    fn report_partitioner<'a>(&'a self, _: &'a str, finding: Option<(Kind, &'a str)>) -> Answer<'a, ()> {
        *self.finding.lock().unwrap() = finding.map(|(kind, summary)| (kind, summary.to_owned()));
        Box::pin(async { Ok(()) })
    }
}

struct Takeover {
    bootstrap: String,
    topic: String,
    database: Database,
}

impl Takeover {
    /// Writes a topic of `count` partitions with librdkafka's hash, unless a `partition` is given.
    async fn of(count: u32, partition: Option<i32>, key: fn(i64) -> Vec<u8>) -> Option<Self> {
        let bootstrap = servers::kafka()?;
        let topic = new_topic(&builder(&bootstrap).partitions(count).connect().unwrap()).await;
        let producer: FutureProducer = ClientConfig::new().set("bootstrap.servers", &bootstrap).create().unwrap();
        for key in (0..KEYS).map(key) {
            let record = FutureRecord { partition, ..FutureRecord::to(&topic).key(&key).payload("{}") };
            producer.send(record, STALL_LIMIT).await.unwrap();
        }
        Some(Self { bootstrap, topic, database: Database::default() })
    }

    /// Starts a relay with these parameters, and returns its finding. Checks that the topic waits only with
    /// `partitioner_unknown`, and that `doctor` has predicted that.
    async fn start(&self, parameters: &str) -> Option<(Kind, String)> {
        let kafka =
            Kafka::connect(&format!("{}?{}", self.bootstrap, parameters.replace("TOPIC", &self.topic))).unwrap();
        let stored = self.database.stored_placements().await.unwrap();
        let topics = [self.topic.clone()];
        let predicted = kafka.doctor("shop", &[], &topics, stored.as_ref()).await.unwrap();
        let mut publisher = kafka.placing_publisher(Some(self.database.placements())).await.unwrap();
        let reports = send(&mut publisher, vec![envelope(&self.topic, "order-1", 0)]).await;

        let finding = self.database.finding.lock().unwrap().clone();
        let waits = matches!(finding, Some((Kind::PartitionerUnknown, _)));
        assert_eq!(!matches!(reports[..], [Report::Stored]), waits, "{parameters}: {reports:?}, {finding:?}");
        assert_eq!(predicted.iter().any(|finding| finding.grade == Severity::Fault), waits, "{predicted:?}");
        finding
    }

    async fn assert_reports(&self, parameters: &str, kind: Kind, text: &str) {
        let finding = self.start(parameters).await;
        let text = text.replace("TOPIC", &self.topic);
        let is_expected = finding.as_ref().is_some_and(|found| found.0 == kind && found.1.contains(&text));
        assert!(is_expected, "{parameters}: {finding:?}");
    }
}

fn text_key(number: i64) -> Vec<u8> {
    format!("order-{number}").into_bytes()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_partitioner_for_all_topics_waits_until_it_is_corrected_removed_or_set_for_the_topic() {
    for way_out in ["partitioner=librdkafka", "", "partitioner.TOPIC=sarama"] {
        let Some(takeover) = Takeover::of(6, None, text_key).await else { return };
        for wrong in ["partitioner=sarama", "partitioner=java&partitions=6"] {
            takeover.assert_reports(wrong, Kind::PartitionerUnknown, "They fit librdkafka").await;
        }
        assert_eq!(takeover.start(way_out).await, None, "{way_out}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_partitioner_for_all_topics_is_reported_by_a_relay_that_has_published_before() {
    for is_inherited in [false, true] {
        let Some(takeover) = Takeover::of(6, None, text_key).await else { return };
        if is_inherited {
            takeover.database.stored.lock().unwrap().is_inherited = true;
        } else {
            assert_eq!(takeover.start("").await, None);
        }
        takeover
            .assert_reports("partitioner=sarama&partitions=6", Kind::PartitionerDiffers, "They fit librdkafka")
            .await;
        assert_eq!(takeover.start("partitioner.TOPIC=sarama").await, None);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn encoded_keys_wait_for_the_topics_own_setting_however_many_partitions_there_are() {
    let long: fn(i64) -> Vec<u8> = |number| number.to_be_bytes().into();
    let enveloped: fn(i64) -> Vec<u8> = |number| format!(r#"{{"schema":null,"payload":"order-{number}"}}"#).into();
    for (count, key, parameters) in [(1, long, ""), (1, enveloped, ""), (6, enveloped, "partitioner=librdkafka")] {
        let Some(takeover) = Takeover::of(count, None, key).await else { return };
        takeover.assert_reports(parameters, Kind::PartitionerUnknown, "key deserializers").await;
        takeover.assert_reports("partitioner=java", Kind::PartitionerUnknown, "partitioner.TOPIC=").await;
        assert_eq!(takeover.start("partitioner.TOPIC=java").await, None);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn keys_that_are_all_in_the_first_partition_wait_unless_they_stay_there() {
    for parameters in ["", "partitioner=librdkafka"] {
        let Some(takeover) = Takeover::of(6, Some(0), text_key).await else { return };
        takeover.assert_reports(parameters, Kind::PartitionerUnknown, "partitions.TOPIC=1").await;
        assert_eq!(takeover.start("partitioner.TOPIC=java&partitions.TOPIC=1").await, None);

        // malote's own record shows a new database that one partition is in use
        let takeover = Takeover { database: Database::default(), ..takeover };
        assert_eq!(takeover.start(parameters).await, None);
        assert_eq!(takeover.database.stored.lock().unwrap().topics[&takeover.topic].partitions, 1);
    }
    for (count, parameters) in [(1, ""), (1, "partitioner=sarama"), (6, "partitions=1")] {
        let Some(takeover) = Takeover::of(count, Some(0), text_key).await else { return };
        assert_eq!(takeover.start(parameters).await, None, "{parameters}");
    }
}
