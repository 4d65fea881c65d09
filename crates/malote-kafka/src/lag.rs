//! Measures a consumer group's lag, regardless of who owns the partitions.
//!
//! Offsets alone overstate it, because transaction markers are never acknowledged. So a client outside the group
//! fetches the first pending record of all partitions at once. Records behind an open transaction count, although no
//! member can read them yet: one of them may be a reply that a deadline must wait for.

use crate::{config::Builder, lock, log::LoggingContext};
use malote_core::{PartitionBacklog, PartitionLag, TransportError, internal::OpenTransaction};
use rdkafka::{
    ClientConfig, Message, Offset, TopicPartitionList,
    consumer::{BaseConsumer, Consumer, ConsumerContext},
    error::{KafkaError, KafkaResult, RDKafkaErrorCode},
    message::BorrowedMessage,
};
use std::{
    collections::HashMap,
    sync::{Arc, Mutex},
    time::{Duration, Instant, SystemTime},
};

/// How long the broker may take to answer.
const QUERY_TIMEOUT: Duration = Duration::from_secs(5);
/// The poll interval.
const POLL_INTERVAL: Duration = Duration::from_millis(5);

impl ConsumerContext for LoggingContext {}

type LagConsumer = Arc<BaseConsumer<LoggingContext>>;

/// The measuring clients, by group.
#[derive(Default)]
pub(crate) struct LagReaders(Mutex<HashMap<String, Arc<Mutex<LagReader>>>>);

/// Two clients, because a client's isolation level decides where a partition ends for it, and cannot be changed.
struct LagReader {
    /// Sees what a member of the group sees: no aborted record, and none from the oldest open transaction on.
    committed: LagConsumer,
    uncommitted: LagConsumer,
}

/// Where a partition ends.
struct PartitionEnd {
    topic: String,
    partition: i32,
    /// The first offset of the oldest open transaction, or else `written`. Kafka calls it the last stable offset.
    stable: i64,
    written: i64,
}

impl LagReaders {
    /// `partitions` are all those of the topics, by name and count.
    pub(crate) async fn waiting(
        &self,
        config: &Builder,
        group: &str,
        partitions: Vec<(String, u32)>,
    ) -> Result<Vec<PartitionBacklog>, TransportError> {
        let doing = format!("asking what the group {group:?} has not read");
        self.ask(config, group, &doing, move |reader| reader.measure(&partitions)).await
    }

    pub(crate) async fn open_transactions(
        &self,
        config: &Builder,
        group: &str,
        partitions: Vec<(String, u32)>,
    ) -> Result<Vec<OpenTransaction>, TransportError> {
        let ends = self.ask(config, group, "looking for open transactions", move |reader| reader.ends(&partitions));
        let open = ends.await?.into_iter().filter(|end| end.stable < end.written);
        Ok(open.map(|end| OpenTransaction { topic: end.topic, partition: end.partition, offset: end.stable }).collect())
    }

    async fn ask<T: Send + 'static>(
        &self,
        config: &Builder,
        group: &str,
        doing: &str,
        query: impl FnOnce(&LagReader) -> KafkaResult<T> + Send + 'static,
    ) -> Result<T, TransportError> {
        let failed = |error: KafkaError| TransportError::transient(doing, error);
        let reader = self.reader(config, group).map_err(failed)?;
        let asking = tokio::task::spawn_blocking(move || query(&lock(&reader)));
        asking.await.map_err(|error| TransportError::transient(doing, error))?.map_err(failed)
    }

    fn reader(&self, config: &Builder, group: &str) -> KafkaResult<Arc<Mutex<LagReader>>> {
        let mut readers = lock(&self.0);
        if let Some(known) = readers.get(group) {
            return Ok(known.clone());
        }
        let create = |settings: ClientConfig| -> KafkaResult<LagConsumer> {
            let client: BaseConsumer<_> = settings.create_with_context(LoggingContext::default())?;
            Ok(config.credentials.attach(client))
        };
        let reader = LagReader {
            committed: create(config.reader(group))?,
            uncommitted: create(config.uncommitted_reader(group))?,
        };
        Ok(readers.entry(group.to_owned()).or_insert(Arc::new(Mutex::new(reader))).clone())
    }
}

impl LagReader {
    fn measure(&self, partitions: &[(String, u32)]) -> KafkaResult<Vec<PartitionBacklog>> {
        if partitions.is_empty() {
            return Ok(Vec::new());
        }
        drain_events(&self.committed, QUERY_TIMEOUT / 50);
        let acknowledged = self.committed.committed_offsets(list(partitions, Offset::Invalid)?, QUERY_TIMEOUT)?;
        let oldest = offsets_at(&self.committed, partitions, Offset::Beginning)?;
        let (mut readable, mut hidden) = (Vec::new(), Vec::new());
        for PartitionEnd { topic, partition, stable, written } in self.ends(partitions)? {
            let Some(oldest) = offset_in(&oldest, &topic, partition) else { continue };
            let from = offset_in(&acknowledged, &topic, partition).unwrap_or(oldest).max(oldest);
            if from < stable {
                readable.push(LaggingPartition { topic: topic.clone(), partition, from, until: written });
            }
            if from.max(stable) < written {
                hidden.push(LaggingPartition { topic, partition, from: from.max(stable), until: written });
            }
        }
        let mut backlogs = first_records(&self.committed, &readable)?;
        // a partition's backlog begins at its open transaction only if no readable record precedes that
        hidden.retain(|lagging| !backlogs.iter().any(|backlog| lagging.is_partition_of(backlog)));
        backlogs.extend(first_records(&self.uncommitted, &hidden)?);
        Ok(backlogs)
    }

    fn ends(&self, partitions: &[(String, u32)]) -> KafkaResult<Vec<PartitionEnd>> {
        if partitions.is_empty() {
            return Ok(Vec::new());
        }
        drain_events(&self.uncommitted, POLL_INTERVAL);
        // in this order, so that a record that is written in between does not pass for an open transaction
        let written = offsets_at(&self.uncommitted, partitions, Offset::End)?;
        let stable = offsets_at(&self.committed, partitions, Offset::End)?;
        let mut ends = Vec::new();
        for element in stable.elements() {
            let (topic, partition) = (element.topic(), element.partition());
            let Offset::Offset(stable) = element.offset() else { continue };
            let written = offset_in(&written, topic, partition).unwrap_or(stable).max(stable);
            ends.push(PartitionEnd { topic: topic.to_owned(), partition, stable, written });
        }
        Ok(ends)
    }
}

fn offset_in(list: &TopicPartitionList, topic: &str, partition: i32) -> Option<i64> {
    match list.find_partition(topic, partition)?.offset() {
        Offset::Offset(offset) => Some(offset),
        _ => None,
    }
}

fn list(partitions: &[(String, u32)], offset: Offset) -> KafkaResult<TopicPartitionList> {
    let mut list = TopicPartitionList::new();
    for (topic, count) in partitions {
        for partition in 0..count.cast_signed() {
            list.add_partition_offset(topic, partition, offset)?;
        }
    }
    Ok(list)
}

/// The beginning or the end of each partition.
pub(crate) fn offsets_at(
    reader: &BaseConsumer<impl ConsumerContext>,
    partitions: &[(String, u32)],
    at: Offset,
) -> KafkaResult<TopicPartitionList> {
    let last = Instant::now() + QUERY_TIMEOUT;
    // a broker may not know yet that it leads a new partition, which fails the request or only that partition
    let is_early = |error: &KafkaError| {
        use RDKafkaErrorCode::*;
        let codes =
            [NotLeaderForPartition, LeaderNotAvailable, UnknownLeaderEpoch, FencedLeaderEpoch, OffsetNotAvailable];
        error.rdkafka_error_code().is_some_and(|code| codes.contains(&code))
    };
    loop {
        let result = reader.offsets_for_times(list(partitions, at)?, QUERY_TIMEOUT);
        let must_wait = match &result {
            Ok(list) => list.elements().iter().any(|element| element.error().is_err_and(|error| is_early(&error))),
            Err(error) => is_early(error),
        };
        if !must_wait || Instant::now() > last {
            return result;
        }
        drain_events(reader, POLL_INTERVAL);
    }
}

/// A partition with unacknowledged offsets.
struct LaggingPartition {
    topic: String,
    partition: i32,
    from: i64,
    until: i64,
}

impl LaggingPartition {
    fn is_partition_of(&self, backlog: &PartitionBacklog) -> bool {
        self.partition == backlog.unread.partition && self.topic == backlog.unread.topic
    }

    /// By its first record.
    fn waiting(&self, first: &BorrowedMessage<'_>) -> PartitionBacklog {
        let (topic, partition, offset) = (self.topic.clone(), self.partition, first.offset());
        let records = (self.until - offset).max(1).cast_unsigned();
        let written = first.timestamp().to_millis().and_then(|millis| u64::try_from(millis).ok());
        let written = written.map(|millis| SystemTime::UNIX_EPOCH + Duration::from_millis(millis));
        // by another machine's clock, which may be ahead of this one's
        let age = written.map(|written| written.elapsed().unwrap_or_default());
        PartitionBacklog { unread: PartitionLag { topic, partition, offset, records }, age }
    }
}

/// The backlog of each partition in which this client finds a record.
fn first_records(reader: &LagConsumer, behind: &[LaggingPartition]) -> KafkaResult<Vec<PartitionBacklog>> {
    let backlogs = read(reader, behind);
    reader.unassign()?;
    backlogs
}

fn read(reader: &LagConsumer, behind: &[LaggingPartition]) -> KafkaResult<Vec<PartitionBacklog>> {
    let (mut list, mut waiting) = (TopicPartitionList::with_capacity(behind.len()), Vec::new());
    for lagging in behind {
        list.add_partition_offset(&lagging.topic, lagging.partition, Offset::Offset(lagging.from))?;
        // split the queues before the first fetch, because an end-of-partition event lacks the topic
        waiting.extend(reader.split_partition_queue(&lagging.topic, lagging.partition).map(|queue| (lagging, queue)));
    }
    if !waiting.is_empty() {
        reader.assign(&list)?;
    }
    let (mut unread, end) = (Vec::new(), Instant::now() + QUERY_TIMEOUT);
    let mut why = KafkaError::MessageConsumption(RDKafkaErrorCode::OperationTimedOut);
    while !waiting.is_empty() {
        if Instant::now() > end {
            return Err(why);
        }
        drain_events(reader, POLL_INTERVAL);
        waiting.retain(|(lagging, queue)| match queue.poll(Duration::ZERO) {
            Some(Ok(record)) => {
                unread.push(lagging.waiting(&record));
                false
            }
            Some(Err(KafkaError::PartitionEOF(_))) => false,
            Some(Err(error)) => {
                why = error;
                true
            }
            None => true,
        });
    }
    Ok(unread)
}

/// Drains the client's events for `time`. They report every unreachable broker, even irrelevant ones; requests return
/// their own errors.
fn drain_events(reader: &BaseConsumer<impl ConsumerContext>, time: Duration) {
    let end = Instant::now() + time;
    let timeout = || end.saturating_duration_since(Instant::now()).min(POLL_INTERVAL);
    while reader.poll(timeout()).is_some() && Instant::now() < end {}
}
