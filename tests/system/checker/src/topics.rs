//! Reads the topics of Kafka or of either log, and compares them with the outboxes.

use crate::{
    Violations,
    db::{Db, TIMEOUT, open_file},
};
use rdkafka::{
    ClientConfig, Message, Offset, TopicPartitionList,
    consumer::{BaseConsumer, Consumer},
    error::KafkaError,
    message::{BorrowedMessage, Headers},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

/// The events on the topics, after removing duplicates.
#[derive(Debug, Default)]
pub struct Topics {
    /// The first record of each event id.
    pub first: BTreeMap<String, Event>,
    /// Records that were duplicates.
    pub duplicates: usize,
    /// The partitions in which each (topic, key) was seen.
    partitions_of_key: BTreeMap<(String, String), BTreeSet<i64>>,
}

/// One event as its record shows it.
#[derive(Debug)]
pub struct Event {
    /// Its type.
    pub kind: String,
    /// Its record's key.
    pub key: String,
    /// The event that led to it.
    pub cause: Option<String>,
}

impl Topics {
    /// The topics hold exactly the events in the outboxes of `services`, and each key stays in one partition. Returns
    /// the violations.
    pub async fn check(&self, databases: &str, services: &[&str]) -> Result<Vec<String>, sqlx::Error> {
        let (mut outbox, mut violations) = (BTreeSet::new(), Violations::default());
        for service in services {
            let ids = Db::of(databases, service).await?.rows(["id"], "malote.outbox").await?;
            outbox.extend(ids.into_iter().flatten());
        }
        let lost: Vec<_> = outbox.iter().filter(|id| !self.first.contains_key(*id)).collect();
        let phantom: Vec<_> = self.first.keys().filter(|id| !outbox.contains(*id)).collect();
        violations.check(lost.is_empty(), || format!("written and never published: {lost:?}"));
        violations.check(phantom.is_empty(), || format!("published and never written: {phantom:?}"));
        for (key, partitions) in &self.partitions_of_key {
            violations.check(partitions.len() == 1, || format!("{key:?} is in partitions {partitions:?}"));
        }
        Ok(violations.0)
    }

    /// Adds the events in the outboxes of `services` on PostgreSQL, which stand in for records that the broker has lost.
    pub async fn add_outboxes(&mut self, databases: &str, services: &[&str]) -> Result<(), sqlx::Error> {
        for service in services {
            let columns = ["id", "type", "key", "headers ->> 'causationid'"];
            for [id, kind, key, cause] in Db::of(databases, service).await?.rows(columns, "malote.outbox").await? {
                self.first.entry(id).or_insert(Event { kind, key, cause: Some(cause).filter(|id| !id.is_empty()) });
            }
        }
        Ok(())
    }

    fn add(&mut self, topic: &str, partition: i64, key: &[u8], header: impl Fn(&str) -> Option<String>) {
        let key = String::from_utf8_lossy(key).into_owned();
        self.partitions_of_key.entry((topic.to_owned(), key.clone())).or_default().insert(partition);
        let id = header("ce_id").unwrap_or_else(|| format!("a record on {topic} without an id"));
        if self.first.contains_key(&id) {
            self.duplicates += 1;
            return;
        }
        let kind = header("ce_type").unwrap_or_default();
        self.first.insert(id, Event { kind, key, cause: header("ce_causationid") });
    }
}

/// Reads every topic of a log that is a SQLite file. A record lies at its partition's number * 2^40 + its offset;
/// its headers are names and values in turn, each behind its length, in 32 bits, little-endian.
pub async fn read_log(path: &Path) -> Result<Topics, sqlx::Error> {
    let mut log = open_file(path).await?;
    let records = "SELECT topic.name, partition.number, record.key, record.headers FROM record
                     JOIN partition ON partition.id = record.at >> 40 JOIN topic ON topic.id = partition.topic
                    ORDER BY record.at";
    Ok(from_rows(sqlx::query_as(records).fetch_all(&mut log).await?))
}

/// Reads every topic of the PostgreSQL log, whose headers are encoded in the same way.
pub async fn read_postgres(url: &str) -> Result<Topics, sqlx::Error> {
    let mut log = <sqlx::PgConnection as sqlx::Connection>::connect(url).await?;
    let records = "SELECT topic, partition::int8, key, headers FROM malote_log.record ORDER BY 1, 2, \"offset\"";
    Ok(from_rows(sqlx::query_as(records).fetch_all(&mut log).await?))
}

/// Topic, partition, key and headers.
type Row = (String, i64, Option<Vec<u8>>, Vec<u8>);

fn from_rows(rows: Vec<Row>) -> Topics {
    let mut topics = Topics::default();
    for (topic, partition, key, headers) in rows {
        let headers = decode_headers(&headers);
        let header = |name: &str| headers.iter().find(|(found, _)| found == name).map(|(_, value)| value.clone());
        topics.add(&topic, partition, &key.unwrap_or_default(), header);
    }
    topics
}

fn decode_headers(mut bytes: &[u8]) -> Vec<(String, String)> {
    let mut next = || {
        let (length, rest) = bytes.split_first_chunk::<4>()?;
        let (part, rest) = rest.split_at_checked(u32::from_le_bytes(*length) as usize)?;
        bytes = rest;
        Some(String::from_utf8_lossy(part).into_owned())
    };
    std::iter::from_fn(|| Some((next()?, next()?))).collect()
}

/// Reads every topic of a Kafka from its beginning to its present end.
pub fn read_kafka(bootstrap: &str) -> Result<Topics, KafkaError> {
    let mut topics = Topics::default();
    each_record(bootstrap, |record| {
        let key = record.key().unwrap_or_default();
        topics.add(record.topic(), record.partition().into(), key, |name| header(record, name));
    })?;
    Ok(topics)
}

/// A header of a Kafka record, as text.
pub fn header(record: &impl Message, name: &str) -> Option<String> {
    let found = record.headers()?.iter().find(|header| header.key == name)?;
    Some(String::from_utf8_lossy(found.value?).into_owned())
}

/// Visits every record that a Kafka has now.
pub fn each_record(bootstrap: &str, mut visit: impl FnMut(&BorrowedMessage<'_>)) -> Result<(), KafkaError> {
    let consumer: BaseConsumer = ClientConfig::new()
        .set("bootstrap.servers", bootstrap)
        .set("group.id", "checker")
        .set("enable.auto.commit", "false")
        .set("isolation.level", "read_committed")
        .create()?;
    let (mut assignment, mut left) = (TopicPartitionList::new(), BTreeMap::new());
    let metadata = consumer.fetch_metadata(None, TIMEOUT)?;
    for topic in metadata.topics().iter().filter(|topic| !topic.name().starts_with("__")) {
        for partition in topic.partitions() {
            let (low, high) = consumer.fetch_watermarks(topic.name(), partition.id(), TIMEOUT)?;
            if low < high {
                assignment.add_partition_offset(topic.name(), partition.id(), Offset::Offset(low))?;
                left.insert((topic.name().to_owned(), partition.id()), high);
            }
        }
    }
    consumer.assign(&assignment)?;
    while !left.is_empty() {
        let Some(record) = consumer.poll(TIMEOUT) else { break };
        let record = record?;
        let at = (record.topic().to_owned(), record.partition());
        if left.get(&at).is_some_and(|high| record.offset() + 1 >= *high) {
            left.remove(&at);
        }
        visit(&record);
    }
    Ok(())
}
