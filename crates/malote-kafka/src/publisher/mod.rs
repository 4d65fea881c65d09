//! Publishing: a batch goes out partition by partition, each in order, and each record comes back with its own report.
//!
//! The promise is that a record is never on a topic behind a later one of its partition, counting
//! first occurrences. Kafka's idempotent producer keeps that only while nothing fails, so the first
//! failure ends the publisher, and the caller takes a new one and sends again from the first
//! record without a report. Three cases need more than that:
//!
//! - **The first request of a producer to a partition** is not protected by the broker: [`first_records`].
//! - **A refusal of a request with many records** says nothing about any one of them. They are
//!   reported as unknown, and the next publisher sends as many records singly, until the one at fault
//!   is found; then it gathers speed again.
//! - **Expiry.** librdkafka expires records one by one and goes on with the later ones. So it is told
//!   to expire nothing, and a publisher whose broker is silent for too long is ended as a whole.
//!
//! ```text
//!   send ──▶ gates ──▶ client's buffer ──▶ broker
//!    ▲                                       │
//!    └─ reports ◀── delivery reports ◀── thread ◀─────┘   the first failure: nothing is enqueued any more,
//!                                                what is queued or in flight is given up
//! ```

mod classify;
mod delivery_reports;
mod first_records;
mod late_records;
mod partition_header;
mod producer;

use crate::{KafkaShared, Partitioner, topics::Placement};
use delivery_reports::OpenBatch;
use first_records::{Enqueued, PendingRecord};
use late_records::LateRecords;
use malote_core::{BoxFuture, Envelope, Publisher, Report, Reports, TransportError, internal::Placements};
use producer::ProducerHandle;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

/// How many records are enqueued before the task yields.
const STRIDE: usize = 128;
/// How soon a full buffer of the client is tried again.
const FULL_BUFFER_RETRY: Duration = Duration::from_millis(5);

pub(crate) struct KafkaPublisher {
    shared: Arc<KafkaShared>,
    producer: ProducerHandle,
    /// The publisher's database, if it has malote's tables.
    placements: Option<Arc<dyn Placements>>,
    /// Each topic's placement, or why nothing is sent to it. A failure stays for this publisher even after its
    /// cause is gone: later records must not be stored before the ones that were held back.
    topics: BTreeMap<String, Result<Placement, String>>,
    late_records: LateRecords,
}

impl KafkaPublisher {
    pub(crate) async fn start(
        shared: Arc<KafkaShared>,
        placements: Option<Arc<dyn Placements>>,
    ) -> Result<Self, TransportError> {
        shared.config.credentials.ready().await?;
        let producer = ProducerHandle::start(&shared)?;
        Ok(Self { shared, producer, placements, topics: BTreeMap::new(), late_records: LateRecords::default() })
    }

    async fn send_batch(&mut self, batch: Vec<Envelope>) -> Result<Reports, TransportError> {
        self.restore_batching().await?;
        if let Some(why) = self.producer.state.reports.ended() {
            return Err(TransportError::transient("sending to Kafka", why));
        }
        // whatever has not been enqueued when this is dropped is reported as not sent
        let (open_batch, reports) = self.producer.state.reports.open(batch.len());
        self.check_topics(&batch).await?;
        self.check_named_partitions(&batch).await?;
        if let Some(first) = batch.iter().find(|envelope| self.partition(envelope).is_ok()) {
            self.producer.request_id(&first.topic);
        }
        self.check_timestamps(&batch).await;
        self.enqueue_batch(batch, &open_batch).await;
        Ok(reports)
    }

    /// A header may name a partition that was added since the brokers were last asked.
    async fn check_named_partitions(&self, batch: &[Envelope]) -> Result<(), TransportError> {
        let named = batch.iter().filter(|event| self.shared.config.configured_partition_header(&event.topic).is_some());
        let refused = named.filter(|event| matches!(self.partition(event), Err(Report::Refused(_))));
        let topics = BTreeSet::from_iter(refused.map(|event| event.topic.clone()));
        self.shared.topics.refresh(&Vec::from_iter(topics)).await
    }

    async fn check_timestamps(&mut self, batch: &[Envelope]) {
        for event in batch.iter().filter(|event| self.shared.config.uses_event_time(&event.topic)) {
            if let Ok(partition) = self.partition(event) {
                self.late_records.watch(&self.shared.topics, &event.topic).await;
                self.late_records.add(event, partition, event_millis(event));
            }
        }
        self.late_records.report(self.placements.as_deref()).await;
    }

    /// Once all suspects have their reports, goes on with requests of the usual size.
    async fn restore_batching(&mut self) -> Result<(), TransportError> {
        let reports = &self.producer.state.reports;
        if self.producer.is_past_suspects() {
            reports.wait(|| reports.open_records() == 0 || reports.is_ended()).await;
            if !reports.is_ended() {
                self.shared.suspects.store(0, Ordering::SeqCst);
                self.producer = ProducerHandle::start(&self.shared)?;
            }
        }
        Ok(())
    }

    /// Checks topics that are new to this transport. Nothing is sent to a missing one, since some brokers
    /// would create it with their own partition count.
    async fn check_topics(&mut self, batch: &[Envelope]) -> Result<(), TransportError> {
        self.shared.topics.watch();
        let mut topics = BTreeSet::new();
        topics.extend(batch.iter().map(|envelope| envelope.topic.as_str()));
        topics.retain(|topic| self.topics.get(*topic).is_none_or(Result::is_ok));
        self.shared.topics.check(&topics).await?;
        for topic in topics {
            let placed = match (self.shared.topics.count(topic), self.topics.get(topic)) {
                (None, _) => Err(format!("the topic {topic:?} is missing, has no leader, or lacks the right Write")),
                // a header places its records, so the partitioner is neither used nor stored
                (Some(count), _) if self.shared.config.configured_partition_header(topic).is_some() => {
                    Ok(Placement { partitioner: Partitioner::Java, partitions: count })
                }
                (Some(count), None) => self.shared.topics.place(topic, count, self.placements.as_deref()).await,
                // a placement must not change while records are in flight
                (Some(count), Some(Ok(used))) if count < used.partitions => {
                    Err(format!("the topic {topic:?} was recreated with fewer partitions"))
                }
                (Some(count), Some(placed)) => {
                    if let (Ok(used), Some(store)) = (placed, &self.placements) {
                        self.shared.topics.watch_unused(topic, count, used.partitions, store);
                    }
                    continue;
                }
            };
            self.topics.insert(topic.to_owned(), placed);
        }
        Ok(())
    }

    /// Partition by partition, so that the client has many records for one request.
    async fn enqueue_batch(&self, batch: Vec<Envelope>, open_batch: &OpenBatch) {
        let mut order = Vec::with_capacity(batch.len());
        for (at, envelope) in batch.iter().enumerate() {
            match self.partition(envelope) {
                Ok(partition) => order.push((partition, at)),
                Err(report) => self.producer.state.reports.notify(&open_batch.entry(at), report),
            }
        }
        order.sort_unstable();
        let mut batch: Vec<Option<Envelope>> = batch.into_iter().map(Some).collect();
        for (enqueued, (partition, at)) in order.into_iter().enumerate() {
            let Some(envelope) = batch[at].take() else { continue };
            if !self.enqueue(envelope, partition, at, open_batch).await {
                return;
            }
            if enqueued % STRIDE == STRIDE - 1 {
                tokio::task::yield_now().await;
            }
        }
    }

    /// Enqueues one record, waiting for room. False once the publisher has ended.
    async fn enqueue(&self, envelope: Envelope, partition: i32, at: usize, open_batch: &OpenBatch) -> bool {
        let is_keyless = self.shared.config.is_keyless(&envelope.topic);
        let timestamp = self.shared.config.uses_event_time(&envelope.topic).then(|| event_millis(&envelope));
        let mut entry = Box::new(open_batch.entry(at));
        entry.has_event_time = timestamp.is_some();
        let mut pending = PendingRecord { partition, envelope, is_keyless, timestamp, entry };
        let reports = &self.producer.state.reports;
        loop {
            let reported = reports.reported();
            open_batch.mark_in_flight(at);
            pending = match self.producer.state.enqueue(pending) {
                Enqueued::Taken | Enqueued::Refused => return true,
                Enqueued::Full(pending) => *pending,
                Enqueued::Ended => {
                    open_batch.mark_unsent(at);
                    return false;
                }
            };
            open_batch.mark_unsent(at);
            // the buffer frees up a moment after the reports, so a timeout backs them up
            let room = reports.wait(|| reports.reported() > reported || reports.is_ended());
            let _ = tokio::time::timeout(FULL_BUFFER_RETRY, room).await;
        }
    }

    /// A record's partition, or the report that says why it is not sent.
    fn partition(&self, envelope: &Envelope) -> Result<i32, Report> {
        let topic = &envelope.topic;
        let placed = self.topics.get(topic).ok_or_else(|| Report::Unknown("the topic was not checked".into()))?;
        let placement = placed.as_ref().map_err(|why| Report::Unknown(why.clone()))?;
        if let Some(name) = self.shared.config.configured_partition_header(topic) {
            let count = self.shared.topics.count(topic).unwrap_or(placement.partitions);
            return partition_header::partition(envelope, name, count).map_err(Report::Refused);
        }
        let key = malote_core::wire::verbatim::key(envelope).unwrap_or(envelope.key.as_bytes().into());
        // the count is one of Kafka's, which fits
        Ok(i32::try_from(placement.partition(&key)).unwrap_or(0))
    }
}

impl Publisher for KafkaPublisher {
    fn send(&mut self, batch: Vec<Envelope>) -> BoxFuture<'_, Result<Reports, TransportError>> {
        Box::pin(self.send_batch(batch))
    }
}

/// The time in an event's header `time`, or else its own. 1970 is the time of a received event that has none, and Kafka's retention
/// would delete such a record at once. The client takes 0 for the time of sending.
fn event_millis(envelope: &Envelope) -> i64 {
    let given = envelope.headers.iter().rfind(|(name, _)| name.eq_ignore_ascii_case("time"));
    let given = given.and_then(|(_, time)| malote_core::wire::time(time)).filter(|time| time.timestamp_millis() > 0);
    given.unwrap_or(envelope.time).timestamp_millis().max(0)
}
