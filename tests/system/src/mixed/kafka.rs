//! The mixed system's topics and consumer groups.

use checker::topics::{each_record, header};
use malote_testkit::wait::STALL_LIMIT;
use rdkafka::{
    ClientConfig, Message, Offset, TopicPartitionList,
    admin::{AdminClient, AdminOptions, NewTopic, TopicReplication},
    consumer::{BaseConsumer, Consumer},
    error::KafkaResult,
    producer::{FutureProducer, FutureRecord},
};
use std::collections::BTreeSet;

const PARTITIONS: i32 = 4;
const TOPICS: [&str; 5] =
    ["payment.received.v1", "payment.approved.v1", "payment.rejected.v1", "payment.settled.v1", "payment.failed.v1"];

fn topics_of(group: &str) -> &'static [&'static str] {
    match group {
        "fraud" => &TOPICS[..1],
        "ledger" => &TOPICS[1..2],
        _ => &TOPICS[2..],
    }
}

pub(super) struct Kafka {
    pub bootstrap: String,
}

impl Kafka {
    pub fn new(bootstrap: &str) -> Self {
        Self { bootstrap: bootstrap.to_owned() }
    }

    fn config(&self) -> ClientConfig {
        let mut config = ClientConfig::new();
        config.set("bootstrap.servers", &self.bootstrap);
        config
    }

    /// With a replica on each broker.
    pub async fn create_topics(&self) {
        let brokers = self.bootstrap.split(',').count().try_into().expect("few");
        let topics = TOPICS.map(|topic| NewTopic::new(topic, PARTITIONS, TopicReplication::Fixed(brokers)));
        let admin: AdminClient<_> = self.config().create().expect("a client");
        let options = AdminOptions::new().operation_timeout(Some(STALL_LIMIT));
        for created in admin.create_topics(&topics, &options).await.expect("Kafka is up") {
            created.expect("a topic");
        }
    }

    /// How many records lie beyond the group's committed offsets.
    pub fn lag(&self, group: &str) -> KafkaResult<i64> {
        let consumer: BaseConsumer = self.config().set("group.id", group).create()?;
        let mut partitions = TopicPartitionList::new();
        for topic in topics_of(group) {
            partitions.add_partition_range(topic, 0, PARTITIONS - 1);
        }
        let mut lag = 0;
        for commit in consumer.committed_offsets(partitions, STALL_LIMIT)?.elements() {
            let (_, end) = consumer.fetch_watermarks(commit.topic(), commit.partition(), STALL_LIMIT)?;
            lag += if let Offset::Offset(next) = commit.offset() { end - next } else { end };
        }
        Ok(lag)
    }

    pub async fn send_again(&self, events: &BTreeSet<String>) {
        let mut left = events.clone();
        let mut records = Vec::new();
        each_record(&self.bootstrap, |record| {
            if header(record, "id").is_some_and(|id| left.remove(&id)) {
                records.push(record.detach());
            }
        })
        .expect("Kafka is up");
        assert!(left.is_empty(), "no record has the IDs {left:?}");
        let producer: FutureProducer = self.config().create().expect("a client");
        let copies = records.iter().map(|record| {
            let copy = FutureRecord::to(record.topic())
                .partition(record.partition())
                .key(record.key().expect("a key"))
                .payload(record.payload().expect("a payload"))
                .headers(record.headers().expect("headers").clone());
            producer.send(copy, STALL_LIMIT)
        });
        futures::future::try_join_all(copies).await.expect("Kafka takes them");
    }
}
