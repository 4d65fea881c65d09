//! A service consumes or writes a topic whose other records are not CloudEvents.

mod earlier_dead_letters;
mod incidents;
mod keyless;
mod other_topics;
mod previous_consumer;

use crate::common::*;
use malote::{
    Clock as _, Event, Failure, Outcome, RecordFormat, Runtime, Service, Store as _, SystemClock, Timing, Transport,
    inspect::{AuditInfo, ConsumerProcess, Filter, Inspect as _, Redrive},
    kafka::Kafka,
    postgres::Postgres,
    sqlite::Sqlite,
    with,
};
use malote_core::internal::{
    diagnosis::{Kind, Snapshot, diagnose},
    operator::Operator,
};
use malote_testkit::{
    conformance::transport::{self, Features},
    servers,
    wait::STALL_LIMIT,
};
use rdkafka::{
    ClientConfig, Message as _, Offset, TopicPartitionList,
    consumer::{Consumer as _, StreamConsumer},
    message::{Header, OwnedHeaders},
    producer::{FutureProducer, FutureRecord},
};
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};

/// One for each test.
const TOPICS: [&str; 46] = [
    "outbox.event.a",
    "outbox.event.b",
    "plain-records",
    "changed-format",
    "ordered-a",
    "ordered-b",
    "rolling-format",
    "not-stale",
    "written",
    "forwarded",
    "earlier-deployment",
    "ambiguous",
    "branch",
    "trunk",
    "mirrored",
    "mirror",
    "two-relays",
    "two-relays-handler",
    "rebuilt",
    "rebuilt-mirror",
    "rolled",
    "rolled-mirror",
    "discarded",
    "filter-input",
    "filter-output",
    "without-id",
    "dropped-input",
    "dropped-output",
    "without-key",
    "cloud-events-without-key",
    "corrected-a",
    "corrected-b",
    "routed-input",
    "routed-output",
    "shards",
    "event-times",
    "inherited",
    "abandoned",
    "merged-orders",
    "merged-payments",
    "joined-customers",
    "joined-orders",
    "last-handled",
    "waiting-customers",
    "overtaking-orders",
    "other-partition-key",
];

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Placed<const TEST: usize> {
    /// Missing in a tombstone's message.
    n: Option<i64>,
}

impl<const TEST: usize> Event for Placed<TEST> {
    const TYPE: &'static str = "order.placed.v1";

    fn topic() -> &'static str {
        TOPICS[TEST]
    }

    fn key(&self) -> String {
        "o1".into()
    }
}

/// It is deferred until the test has added `REPAIRED` to the calls.
const DEFERRED: i64 = 13;
const REPAIRED: i64 = 0;
const TOMBSTONE: i64 = -1;

async fn handle<const TEST: usize, T: Send>(placed: Placed<TEST>, _: &mut T, calls: &Log<i64>) -> Outcome {
    let n = placed.n.unwrap_or(TOMBSTONE);
    if n == DEFERRED && !calls.all().contains(&REPAIRED) {
        return Err(Failure::defer(HOUR, "not yet"));
    }
    calls.add(n);
    Ok(())
}

fn audit() -> AuditInfo {
    AuditInfo { actor: "ana".into(), reason: "it is repaired".into() }
}

/// A consumer, and another program that writes its topic. That has one partition, so all records are in order.
struct Mail<S, const TEST: usize> {
    name: String,
    store: S,
    kafka: Arc<Kafka>,
    producer: FutureProducer,
    calls: Log<i64>,
}

impl<S: TestStore, const TEST: usize> Mail<S, TEST> {
    async fn open() -> Option<Self> {
        let bootstrap = servers::kafka()?;
        let kafka = Arc::new(Kafka::builder(&bootstrap).partitions(1).connect().unwrap());
        let topics = [TOPICS[TEST].to_owned()];
        wait_until("the topic exists", async || kafka.ensure(&topics).await, Result::is_ok).await.unwrap();
        let producer = ClientConfig::new().set("bootstrap.servers", &bootstrap).create().unwrap();
        let store = S::fresh("mail").await?;
        Some(Self { name: servers::unique("mail"), store, kafka, producer, calls: Log::default() })
    }

    fn service(&self) -> Service<S> {
        Service::new(&self.name, self.store.clone(), self.kafka.clone()).on(with(self.calls.clone(), handle::<TEST, _>))
    }

    fn start(&self, format: Option<RecordFormat>) -> Running {
        let service =
            format.into_iter().fold(self.service(), |service, format| service.topic_format(TOPICS[TEST], format));
        Running::spawn(Runtime::new().with(service))
    }

    async fn send(&self, headers: &[(&str, &str)], value: Option<&str>) {
        let add = |all: OwnedHeaders, (key, value): &(&str, &str)| all.insert(Header { key, value: Some(*value) });
        let mut record =
            FutureRecord::to(TOPICS[TEST]).key("o1").headers(headers.iter().fold(OwnedHeaders::new(), add));
        record.payload = value;
        self.producer.send(record, STALL_LIMIT).await.unwrap();
    }

    /// An outbox row, as Debezium's router sends it.
    async fn send_as_debezium(&self, n: i64) {
        let value = format!(r#"{{"schema":{{"type":"string"}},"payload":"{{\"n\":{n}}}"}}"#);
        self.send(&[("id", &n.to_string()), ("eventType", "OrderPlaced")], Some(&value)).await;
    }

    /// The same row, as malote's relay sends it.
    async fn send_as_malote(&self, n: i64) {
        let id = n.to_string();
        let attributes =
            [("ce_specversion", "1.0"), ("ce_id", &id), ("ce_source", "shop"), ("ce_type", "order.placed.v1")];
        self.send(
            &[&attributes[..], &[("ce_partitionkey", "o1"), ("malote-row", "true"), ("id", &id)]].concat(),
            Some(&format!(r#"{{"n":{n}}}"#)),
        )
        .await;
    }

    /// Waits for the call of this event, and returns all calls.
    async fn calls_until(&self, last: i64) -> Vec<i64> {
        self.calls.until(|all| all.contains(&last)).await
    }

    async fn redrive(&self, although_newer: bool) -> (u64, usize) {
        let how = Redrive { dry: false, per_second: 0, although_newer };
        let acted = self.store.redrive(&audit(), &Filter::default(), how).await.unwrap();
        (acted.done, acted.refused.len())
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn records_without_an_id_keep_their_identity_through_a_retry_and_a_second_reading() {
    let Some(mail) = Mail::<Postgres, 2>::open().await else { return };
    let format =
        RecordFormat::spring().map_type("com.shop.Placed", "order.placed.v1").tombstone_type("order.placed.v1");
    let send = async |n: i64| mail.send(&[("__TypeId__", "com.shop.Placed")], Some(&format!(r#"{{"n":{n}}}"#))).await;
    let running = mail.start(Some(format));
    for n in [1, 1] {
        send(n).await;
    }
    mail.store.until_count("select count(*) from malote.inbox", 2).await;
    send(DEFERRED).await;
    mail.send(&[], None).await;
    mail.send(&[], Some("{}")).await;
    mail.store.until_count("select count(*) from malote.parked", 2).await;
    mail.calls.add(REPAIRED);
    mail.store.retry_now(&audit(), &Filter::default(), false).await.unwrap();
    assert_eq!(mail.calls_until(TOMBSTONE).await, [1, 1, REPAIRED, DEFERRED, TOMBSTONE]);
    mail.store.until_count("select count(*) from malote.dead where reason like '%the header __TypeId__%'", 1).await;
    mail.store.until_count("select count(*) from malote.inbox where state = 'done'", 4).await;
    running.stop().await;

    // behind the group's offset, as after a restore that has kept the inbox's rows
    mail.store.execute("update malote.consumer_offset set next_offset = 0").await;
    let running = mail.start(None);
    send(2).await;
    assert_eq!(mail.calls_until(2).await, [1, 1, REPAIRED, DEFERRED, TOMBSTONE, 2]);
    assert_eq!(mail.store.count("select count(*) from malote.incident").await, 1, "it has read the topic again");
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_format_is_refused_beside_an_earlier_release_and_if_it_changes_the_identity() {
    let Some(mail) = Mail::<Sqlite, 3>::open().await else { return };
    let (consumer, format) =
        (format!("{} consumer", mail.name), RecordFormat::debezium().fixed_type("order.placed.v1"));
    // seen in the future, so that it does not expire on a slow machine
    let earlier = [ConsumerProcess { host: "old".into(), pid: 7, seen: SystemClock.now() + HOUR }.setting()];
    mail.store.keep_settings(&earlier[0].0, &earlier).await.unwrap();
    mail.send_as_debezium(1).await;
    let running = mail.start(Some(format.clone()));
    running.until_failing(&consumer, "a release before 0.7.0 (pid 7 on old)").await;
    mail.store.keep_settings(&earlier[0].0, &[]).await.unwrap();
    mail.calls_until(1).await;
    running.stop().await;

    let running = mail.start(Some(format.clone().id_header("eventId")));
    running.until_failing(&consumer, "identified by the header id, and would now be by the header eventId").await;
    running.stop().await;

    let running = mail.start(Some(format.skip_tombstones()));
    mail.send(&[], None).await;
    mail.send_as_debezium(2).await;
    assert_eq!(mail.calls_until(2).await, [1, 2]);
    assert_eq!(mail.store.count("select count(*) from malote.dead").await, 0);
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_running_process_adopts_the_format_of_its_own_service_and_of_no_other() {
    let Some(mail) = Mail::<Postgres, 6>::open().await else { return };
    let uncached = Timing { release_cache: Duration::ZERO, ..Timing::QUICK };
    let running = Running::spawn_with(uncached, Runtime::new().with(mail.service()));
    mail.send_as_malote(1).await;
    mail.calls_until(1).await;
    // as other processes would store them; the other service's name sorts last
    let operator = Operator::new(mail.store.internal().unwrap());
    for (consumer, kind) in [(&*mail.name, "order.placed.v1"), ("other", "other.v1")] {
        let format = RecordFormat::debezium().fixed_type(kind);
        assert!(operator.save_format(consumer, TOPICS[6], &format, None).await.unwrap());
    }
    mail.send_as_debezium(2).await;
    mail.calls_until(2).await;
    running.stop().await;
}

/// As in a rolling deploy, the relay's process is older than the format.
#[tokio::test(flavor = "multi_thread")]
async fn a_relay_writes_the_headers_of_a_format_that_another_process_has_stored() {
    let Some(mail) = Mail::<Postgres, 8>::open().await else { return };
    let service = || Service::new(&mail.name, mail.store.clone(), mail.kafka.clone());
    let relay = serve(service()).await;
    let format = RecordFormat::spring().id_header("eventId").map_type("com.shop.Placed", "order.placed.v1");
    serve(service().topic_format(TOPICS[8], format)).await.stop().await;

    let mut tx = service().outbox().begin().await.unwrap();
    let given = [("tenant-id", "t1"), ("EVENTID", "that of another event")];
    let id = tx.publish_with_record_headers(Placed::<8> { n: Some(1) }, &given).await.unwrap().to_string();
    tx.commit().await.unwrap();
    let mut reader = mail.kafka.subscribe(&mail.name, &[TOPICS[8].to_owned()]).await.unwrap();
    let record = transport::take(reader.as_mut(), 1, &Features::default()).await.remove(0).record;
    let own = record.headers.iter().filter(|(name, _)| !name.starts_with("ce_") && name != "content-type");
    let own = Vec::from_iter(own.map(|(name, value)| (name.as_str(), str::from_utf8(value).unwrap())));
    assert_eq!(own, [("__TypeId__", "com.shop.Placed"), ("eventId", &id), ("tenant-id", "t1")]);
    assert_eq!(record.payload.unwrap(), r#"{"n":1}"#);
    relay.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_events_of_a_key_reach_topics_with_formats_in_their_order() {
    const PAIRS: i64 = 10;
    let Some(mail) = Mail::<Sqlite, 40>::open().await else { return };
    let topics = Vec::from_iter(TOPICS[40..42].iter().map(|topic| (*topic).to_owned()));
    wait_until("the topics exist", async || mail.kafka.ensure(&topics).await, Result::is_ok).await.unwrap();
    // the relay has the formats only from the database
    let new_service = || Service::new(&mail.name, mail.store.clone(), mail.kafka.clone());
    let with_formats = topics.iter().fold(new_service(), |it, topic| it.topic_format(topic, RecordFormat::plain()));
    serve(with_formats).await.stop().await;
    let service = new_service();
    let mut tx = service.outbox().begin().await.unwrap();
    for n in 0..PAIRS {
        tx.publish(Placed::<40> { n: Some(n) }).await.unwrap();
        tx.publish(Placed::<41> { n: Some(n) }).await.unwrap();
    }
    tx.commit().await.unwrap();
    let relay = serve(service).await;

    // only such a transport passes on the timestamps of malote's own records
    let kafka = Kafka::builder(servers::kafka().unwrap()).partitions(1).with_event_time("none").connect().unwrap();
    let mut reader = kafka.subscribe(&mail.name, &topics).await.unwrap();
    let mut sent = transport::take(reader.as_mut(), 2 * PAIRS as usize, &Features::default()).await;
    sent.sort_by_key(|it| (it.place.offset, it.place.topic.clone()));
    let timestamps = Vec::from_iter(sent.iter().map(|it| malote_core::wire::record_time::millis(&it.record).unwrap()));
    assert!(timestamps.is_sorted_by(|earlier, later| earlier < later), "{timestamps:?}");
    relay.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_event_overtakes_one_of_its_key_on_a_failing_topic_with_a_report() {
    let Some(mail) = Mail::<Sqlite, 43>::open().await else { return };
    // the first topic has fewer partitions than are configured, so it waits
    let kafka =
        Kafka::connect(&format!("{}?partitions=1&partitions.{}=2", servers::kafka().unwrap(), TOPICS[43])).unwrap();
    let service = Service::new(&mail.name, mail.store.clone(), Arc::new(kafka));
    let service = TOPICS[43..45].iter().fold(service, |it, topic| it.topic_format(*topic, RecordFormat::plain()));
    let mut tx = service.outbox().begin().await.unwrap();
    tx.publish(Placed::<43> { n: Some(1) }).await.unwrap();
    tx.publish(Placed::<44> { n: Some(2) }).await.unwrap();
    tx.commit().await.unwrap();
    let relay = Running::spawn(Runtime::new().with(service));
    mail.store.until_count("select count(*) from malote.incident where kind = 'topics-reordered'", 1).await;
    relay.stop().await;
}

async fn first_headers(topic: &str) -> OwnedHeaders {
    let mut config = ClientConfig::new();
    config.set("bootstrap.servers", servers::kafka().unwrap()).set("group.id", servers::unique("stream"));
    let reader: StreamConsumer = config.create().unwrap();
    let mut partition = TopicPartitionList::new();
    partition.add_partition_offset(topic, 0, Offset::Beginning).unwrap();
    reader.assign(&partition).unwrap();
    reader.recv().await.unwrap().headers().unwrap().detach()
}

/// Kafka Streams gives each output the headers of its input.
#[tokio::test(flavor = "multi_thread")]
async fn records_with_the_copied_headers_of_an_event_are_not_taken_for_that_event() {
    let Some(mail) = Mail::<Sqlite, 9>::open().await else { return };
    let running = mail.start(Some(RecordFormat::plain().fixed_type("order.placed.v1")));
    publish(&mail.store, [malote::Message::of(&Placed::<9> { n: Some(1) }).unwrap()]).await;
    mail.calls_until(1).await;

    let headers = first_headers(TOPICS[9]).await;
    // the first is an exact copy, and so a duplicate
    for value in [r#"{"n":1}"#, r#"{"n":2}"#, r#"{"n":3}"#] {
        let record = FutureRecord::to(TOPICS[9]).key("o1").payload(value).headers(headers.clone());
        mail.producer.send(record, STALL_LIMIT).await.unwrap();
    }
    mail.send(&[], Some(r#"{"n":4}"#)).await;
    assert_eq!(mail.calls_until(4).await, [1, 2, 3, 4]);
    running.stop().await;

    let without_format = Mail::<Sqlite, 9>::open().await.unwrap();
    let running = without_format.start(None);
    without_format.store.until_count("select count(*) from malote.incident where kind = 'copied-headers'", 1).await;
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restart_of_an_earlier_deployment_removes_no_mapped_name() {
    let Some(mail) = Mail::<Sqlite, 10>::open().await else { return };
    let earlier = RecordFormat::spring().map_type("A", "order.placed.v1");
    for (n, format) in [(1, earlier.clone().map_type("B", "order.placed.v1")), (3, earlier)] {
        let running = mail.start(Some(format));
        for (n, name) in [(n, "B"), (n + 1, "A")] {
            mail.send(&[("__TypeId__", name)], Some(&format!(r#"{{"n":{n}}}"#))).await;
        }
        mail.calls_until(n + 1).await;
        running.stop().await;
    }
    assert_eq!(mail.calls.all(), [1, 2, 3, 4]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cloud_event_that_contradicts_the_format_can_be_redriven_only_once_its_type_is_mapped() {
    let Some(mail) = Mail::<Sqlite, 11>::open().await else { return };
    let format = RecordFormat::plain().fixed_type("order.placed.v1");
    let running = mail.start(Some(format.clone()));
    let attributes = [("ce_specversion", "1.0"), ("ce_id", "1"), ("ce_source", "shop"), ("ce_type", "placed.v2")];
    mail.send(&attributes, Some(r#"{"n":1}"#)).await;
    mail.store.until_count("select count(*) from malote.dead where reason like '%map placed.v2 to%'", 1).await;
    assert_eq!(mail.redrive(false).await, (1, 0));
    mail.store.until_count("select count(*) from malote.dead where reason like '%correct the format%'", 1).await;
    running.stop().await;

    let running = mail.start(Some(format.map_type("placed.v2", "order.placed.v1")));
    mail.store.until_count("select count(*) from malote.dead where type = 'order.placed.v1'", 1).await;
    mail.store.until_count("select count(*) from malote.dead where type is null", 0).await;
    assert_eq!(mail.redrive(true).await, (1, 0));
    mail.calls_until(1).await;
    running.stop().await;
}
