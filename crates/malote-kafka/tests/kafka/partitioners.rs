//! What a relay does, and what `doctor` predicts, on a topic that another program has written.

use crate::{common::*, partition_counts::grow};
use malote_core::{
    BoxFuture, Report, StoreError, Transport,
    inspect::Severity,
    internal::{Incident, Placements, StoredPlacement, StoredPlacements, diagnosis::Kind, formats::Formats},
};
use malote_kafka::{Builder, Kafka};
use malote_testkit::servers;
use rdkafka::{
    ClientConfig,
    producer::{FutureProducer, FutureRecord},
};
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
    time::{Duration, SystemTime},
};

const KEYS: i64 = 30;

/// A relay's database, in memory.
#[derive(Clone, Default)]
pub struct Database {
    pub stored: Arc<Mutex<StoredPlacements>>,
    pub finding: Arc<Mutex<Option<(Kind, String)>>>,
    pub incidents: Arc<Mutex<Vec<String>>>,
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

    fn report_incident<'a>(&'a self, incident: &'a Incident) -> Answer<'a, ()> {
        self.incidents.lock().unwrap().push(incident.kind.clone());
        Box::pin(async { Ok(()) })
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
    /// Writes a topic of `count` partitions with librdkafka's hash, unless a `partition` is given. An empty key is omitted.
    async fn of(count: u32, partition: Option<i32>, key: fn(i64) -> Vec<u8>) -> Option<Self> {
        let bootstrap = servers::kafka()?;
        let topic = new_topic(&builder(&bootstrap).partitions(count).connect().unwrap()).await;
        let takeover = Self { bootstrap, topic, database: Database::default() };
        takeover.write(partition, key).await;
        Some(takeover)
    }

    async fn write(&self, partition: Option<i32>, key: fn(i64) -> Vec<u8>) {
        let producer: FutureProducer = ClientConfig::new().set("bootstrap.servers", &self.bootstrap).create().unwrap();
        for key in (0..KEYS).map(key) {
            let key = (!key.is_empty()).then_some(&key);
            let record = FutureRecord { partition, key, ..FutureRecord::to(&self.topic).payload("{}") };
            producer.send(record, STALL_LIMIT).await.unwrap();
        }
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
        if let Some((Kind::PartitionerDiffers, summary)) = &finding {
            assert!(predicted.iter().any(|predicted| predicted.says.contains(summary)), "{summary}, {predicted:?}");
        }
        finding
    }

    fn stored(&self) -> (String, u32) {
        let StoredPlacement { partitioner, partitions, .. } =
            self.database.stored.lock().unwrap().topics[&self.topic].clone();
        (partitioner.unwrap(), partitions)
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
async fn a_record_header_chooses_the_partition_whatever_the_topics_keys_are() {
    let Some(takeover) = Takeover::of(6, Some(0), text_key).await else { return };
    let topic = &takeover.topic;
    let kafka = Kafka::connect(&format!("{}?partition_header.{topic}=to", takeover.bootstrap)).unwrap();
    let mut publisher = kafka.placing_publisher(Some(takeover.database.placements())).await.unwrap();
    let to = |value: &str| envelope(topic, "order-1", 0).with_record_headers(&[("to", value)]).unwrap();
    let events =
        vec![to("1"), to("6"), to("data:application/octet-stream;base64,AAAABQ=="), envelope(topic, "k", 0), to("2")];
    let reports = send(&mut publisher, events).await;
    assert!(
        matches!(reports[..], [Report::Stored, Report::Refused(_), Report::Stored, Report::Refused(_), Report::Stored]),
        "{reports:?}"
    );
    let bounds = kafka.groups().unwrap().bounds("shop", std::slice::from_ref(topic), SystemTime::now()).await.unwrap();
    let ends = BTreeMap::from_iter(bounds.into_iter().map(|of| (of.partition, of.end)));
    assert_eq!(Vec::from_iter(ends.into_values()), [KEYS, 1, 1, 0, 0, 1]);
    assert!(takeover.database.stored.lock().unwrap().topics.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_partitioner_for_all_topics_is_reported_by_a_relay_of_an_earlier_release() {
    let Some(takeover) = Takeover::of(6, None, text_key).await else { return };
    takeover.database.stored.lock().unwrap().is_inherited = true;
    takeover.assert_reports("partitioner=sarama&partitions=6", Kind::PartitionerDiffers, "They fit librdkafka").await;
    assert_eq!(takeover.start("partitioner.TOPIC=sarama").await, None);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_partitioner_for_all_topics_does_not_replace_a_stored_one() {
    for (way_out, stored) in [
        ("", "librdkafka"),
        ("partitioner=librdkafka", "librdkafka"),
        ("partitioner=sarama&partitioner.TOPIC=librdkafka", "librdkafka"),
        ("partitioner.TOPIC=sarama", "sarama"),
    ] {
        let Some(takeover) = Takeover::of(6, None, text_key).await else { return };
        assert_eq!(takeover.start("").await, None);
        for wrong in ["partitioner=sarama", "partitioner=java"] {
            takeover.assert_reports(wrong, Kind::PartitionerUnknown, "partitioner.TOPIC=librdkafka").await;
        }
        assert_eq!(takeover.start(way_out).await, None, "{way_out}");
        assert_eq!(takeover.stored(), (stored.into(), 6));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn keys_that_rule_out_javas_hash_wait_even_if_they_are_too_few_to_adopt_another() {
    for way_out in ["partitioner.TOPIC=librdkafka", "partitioner=librdkafka"] {
        let Some(takeover) = Takeover::of(3, None, |number| text_key(number % 15)).await else { return };
        takeover.assert_reports("", Kind::PartitionerUnknown, "partitioner.TOPIC=librdkafka").await;
        assert_eq!(takeover.start(way_out).await, None, "{way_out}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn too_low_a_count_for_all_topics_waits_until_it_is_removed_or_set_for_the_topic() {
    for way_out in ["", "partitions=6&partitions.TOPIC=12", "partitioner.TOPIC=librdkafka&partitions.TOPIC=6"] {
        let Some(takeover) = Takeover::of(12, None, text_key).await else { return };
        for partitioner in ["", "partitioner=librdkafka", "partitioner.TOPIC=librdkafka"] {
            let parameters = format!("partitions=6&{partitioner}");
            takeover.assert_reports(&parameters, Kind::PartitionerUnknown, "partitions.TOPIC=12").await;
        }
        assert_eq!(takeover.start(way_out).await, None, "{way_out}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn too_low_a_stored_count_is_reported_until_the_topics_count_is_set() {
    for parameters in ["", "partitioner=librdkafka", "partitions=6&partitioner.TOPIC=librdkafka"] {
        let Some(takeover) = Takeover::of(12, None, text_key).await else { return };
        let row = StoredPlacement { partitioner: Some("librdkafka".into()), partitions: 6, is_waiting: false };
        takeover.database.save_placement(&takeover.topic, &row, None).await.unwrap();
        takeover.start(parameters).await;
        let finding = async || takeover.database.finding.lock().unwrap().clone();
        let (kind, says) = malote_testkit::wait::wait_until("a finding", finding, Option::is_some).await.unwrap();
        assert_eq!(kind, Kind::PartitionerDiffers);
        assert!(says.contains(&format!("partitions.{}=12", takeover.topic)) && !says.contains("=NAME"), "{says}");
        assert_eq!(takeover.start(&format!("{parameters}&partitions.TOPIC=12")).await, None, "{parameters}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_running_relay_reports_another_producer_that_begins_to_use_added_partitions() {
    for parameters in ["", "partitioner=librdkafka", "partitioner.TOPIC=librdkafka"] {
        let Some(takeover) = Takeover::of(3, None, text_key).await else { return };
        let Takeover { bootstrap, topic, database } = &takeover;
        let url = format!("{bootstrap}?{}", parameters.replace("TOPIC", topic));
        let kafka = Builder::from_url(&url).unwrap().watch_partitions(Duration::from_millis(100)).connect().unwrap();
        let start = async || kafka.placing_publisher(Some(database.placements())).await.unwrap();
        let publisher = tokio::sync::Mutex::new(start().await);
        let publish = async || {
            store(&mut *publisher.lock().await, vec![envelope(topic, "order-1", 0)]).await;
            (kafka.outgrown(), database.finding.lock().unwrap().clone())
        };
        publish().await;
        grow(bootstrap, topic, 6).await;
        wait_until("the relay sees the added partitions", &publish, |(outgrown, _)| !outgrown.is_empty()).await;
        assert_eq!(publish().await.1, None, "nobody uses them yet");

        takeover.write(None, text_key).await;
        // a relay replaces its publisher after each failure
        for _ in 0..2 {
            publish().await;
            let (kind, says) = wait_until("a finding", &publish, |(_, finding)| finding.is_some()).await.1.unwrap();
            assert!(kind == Kind::PartitionerDiffers && says.contains(&format!("partitions.{topic}=6")), "{says}");
            *publisher.lock().await = start().await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn records_that_mostly_lack_a_key_are_reported_until_the_relay_sends_none_either() {
    let none: fn(i64) -> Vec<u8> = |_| Vec::new();
    for parameters in ["", "partitioner=librdkafka"] {
        let Some(takeover) = Takeover::of(6, None, none).await else { return };
        takeover.assert_reports(parameters, Kind::PartitionerDiffers, "have no key").await;
        assert_eq!(takeover.start("partitioner.TOPIC=java").await, None);
    }
    let Some(takeover) = Takeover::of(6, None, none).await else { return };
    takeover.assert_reports("record_key.TOPIC=none", Kind::PartitionerDiffers, "by an entity").await;
    let most: fn(i64) -> Vec<u8> = |number| if number < 6 { Vec::new() } else { text_key(number) };
    let Some(takeover) = Takeover::of(6, None, most).await else { return };
    assert_eq!(takeover.start("").await, None);

    let Some(takeover) = Takeover::of(1, None, none).await else { return };
    takeover.assert_reports("", Kind::PartitionerDiffers, "record_key.").await;
    assert_eq!(takeover.start("record_key.TOPIC=none").await, None);
    let kafka = builder(&takeover.bootstrap).partitions(1).connect().unwrap();
    let mut member = subscribe(&kafka, &unique("look"), &takeover.topic).await;
    let records = read(&mut member, KEYS as usize + 2).await;
    member.close().await;
    let keys = Vec::from_iter(records.iter().rev().take(2).map(|found| found.record.key.as_deref()));
    assert_eq!(keys, [None, Some(&b"order-1"[..])]);
}

/// `publish` can send the same text, so the topic does not wait.
#[tokio::test(flavor = "multi_thread")]
async fn keys_that_are_json_objects_or_arrays_are_reported() {
    let object: fn(i64) -> Vec<u8> = |number| format!(r#"{{ "id": "order-{number}" }}"#).into();
    let array: fn(i64) -> Vec<u8> = |number| format!("[7,{number}]").into();
    for key in [object, array] {
        let Some(takeover) = Takeover::of(6, None, key).await else { return };
        takeover.assert_reports("", Kind::PartitionerDiffers, "exactly that text").await;
        assert_eq!(takeover.start("partitioner.TOPIC=librdkafka").await, None);
    }
    let Some(takeover) = Takeover::of(6, None, |number| format!("{{{number}-ação}}").into()).await else { return };
    assert_eq!(takeover.start("").await, None);
}

#[tokio::test(flavor = "multi_thread")]
async fn encoded_keys_wait_for_the_topics_own_setting_however_many_partitions_there_are() {
    let long: fn(i64) -> Vec<u8> = |number| number.to_be_bytes().into();
    let enveloped: fn(i64) -> Vec<u8> = |number| format!(r#"{{"schema":null,"payload":"order-{number}"}}"#).into();
    let protobuf: fn(i64) -> Vec<u8> = |number| format!("\x0a\x09order-{number:03}").into();
    let cases = [(1, long, ""), (1, enveloped, ""), (6, enveloped, "partitioner=librdkafka"), (6, protobuf, "")];
    for (count, key, parameters) in cases {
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
        assert_eq!(takeover.stored().1, 1);
    }
    for (count, parameters) in [(1, ""), (1, "partitioner=sarama"), (6, "partitions=1")] {
        let Some(takeover) = Takeover::of(count, Some(0), text_key).await else { return };
        assert_eq!(takeover.start(parameters).await, None, "{parameters}");
    }
}
