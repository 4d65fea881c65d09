//! Appends records. A publisher has one append in flight; the sends that queue up meanwhile share the next one.

use super::{
    LogInner,
    database::{Outdated, is_outdated},
    member::notification,
    topics::{Catalog, Topic},
};
use crate::sql::Query;
use bytes::Bytes;
use malote_core::{
    BoxFuture, Envelope, Publisher, Report, Reports, TransportError, chain,
    internal::{
        Receipt,
        log::{READ_BATCH, frame},
    },
    partition, wire,
};
use sqlx::Row;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};
use tokio::sync::{mpsc, oneshot};

/// The sends that may wait for an append.
const QUEUE: usize = 64;
/// No further send is added to an append of this size.
const APPEND_BYTES: usize = 4 << 20;
/// A batch, the unit of reading, ends at this size.
const BATCH_BYTES: usize = 256 << 10;

struct Record {
    topic: String,
    key: Option<Bytes>,
    headers: Vec<u8>,
    payload: Option<Bytes>,
}

impl Record {
    fn of(envelope: Envelope) -> Self {
        let raw = wire::encode(&envelope);
        Self { topic: envelope.topic, key: raw.key, headers: frame::write(&raw.headers), payload: raw.payload }
    }

    fn size(&self) -> usize {
        let length = |part: &Option<Bytes>| part.as_ref().map_or(0, Bytes::len);
        length(&self.key) + self.headers.len() + length(&self.payload)
    }
}

struct Sending {
    records: Vec<Record>,
    reports: oneshot::Sender<Vec<Report>>,
}

/// Starts a publisher. With an `incarnation`, it appends to no other.
pub(super) fn start(log: Arc<LogInner>, incarnation: Option<String>) -> Box<dyn Publisher> {
    let (queue, sends) = mpsc::channel(QUEUE);
    tokio::spawn(Appender { log, incarnation, catalog: Catalog::default() }.run(sends));
    Box::new(LogPublisher(queue))
}

struct LogPublisher(mpsc::Sender<Sending>);

impl Publisher for LogPublisher {
    fn send(&mut self, batch: Vec<Envelope>) -> BoxFuture<'_, Result<Reports, TransportError>> {
        const STOPPED: &str = "the publisher has stopped";
        Box::pin(async move {
            let (count, (reports, received)) = (batch.len(), oneshot::channel());
            let send = Sending { records: batch.into_iter().map(Record::of).collect(), reports };
            self.0.send(send).await.map_err(|_| TransportError::transient("publishing", STOPPED))?;
            let stopped = move |_| vec![Report::Unknown(STOPPED.into()); count];
            Ok(Box::pin(async move { received.await.unwrap_or_else(stopped) }) as Reports)
        })
    }
}

struct Appender {
    log: Arc<LogInner>,
    incarnation: Option<String>,
    catalog: Catalog,
}

/// Consecutive records of one partition: a row of the table `batch`.
struct Batch<'r> {
    topic: Arc<Topic>,
    partition: i64,
    /// The number of records in this append's earlier batches of the partition.
    preceding: usize,
    records: Vec<&'r Record>,
    bytes: usize,
}

/// The end offsets of partitions that are yet to be announced, by notification channel.
type Ends = BTreeMap<String, BTreeMap<i64, i64>>;

/// Binds the parameters that `append_and_notify` has beyond those of `append`.
fn bind_layout(query: Query, batches: &[Batch<'_>]) -> Query {
    let starts = batches.iter().scan(1, |next: &mut i32, batch| {
        let start = *next;
        *next += batch.records.len() as i32;
        Some(start)
    });
    let channels: BTreeSet<&str> = batches.iter().map(|batch| batch.topic.channel.as_str()).collect();
    query
        .bind(Vec::from_iter(starts))
        .bind(Vec::from_iter(batches.iter().map(|batch| batch.preceding as i32)))
        .bind(Vec::from_iter(channels))
}

impl Appender {
    async fn run(mut self, mut queue: mpsc::Receiver<Sending>) {
        // after an append in doubt, later records must not overtake it
        let mut failure: Option<String> = None;
        while let Some(first) = queue.recv().await {
            let size = |send: &Sending| send.records.iter().map(Record::size).sum::<usize>();
            let (mut bytes, mut sends) = (size(&first), vec![first]);
            while bytes < APPEND_BYTES
                && let Ok(send) = queue.try_recv()
            {
                bytes += size(&send);
                sends.push(send);
            }
            let records: Vec<&Record> = sends.iter().flat_map(|send| &send.records).collect();
            let appended = match failure.clone() {
                Some(why) => Err(why),
                None => self.append(&records).await.map_err(|error| chain(&error)),
            };
            let (reports, ends) = appended
                .unwrap_or_else(|why| (vec![Report::Unknown(failure.insert(why).clone()); records.len()], Ends::new()));
            let mut reports = reports.into_iter();
            for send in sends {
                // the sender may be gone
                let _ = send.reports.send(reports.by_ref().take(send.records.len()).collect());
            }
            self.notify(&ends).await;
        }
    }

    async fn append(&mut self, records: &[&Record]) -> Result<(Vec<Report>, Ends), TransportError> {
        match self.try_append(records).await {
            // nothing was stored
            Err(error) if is_outdated(&error) && self.incarnation.is_none() => {
                self.catalog = Catalog::default();
                self.try_append(records).await
            }
            result => result,
        }
    }

    async fn try_append(&mut self, records: &[&Record]) -> Result<(Vec<Report>, Ends), TransportError> {
        self.look_up_topics(records).await?;
        let (reports, batches) = self.batches(records);
        let mut ends = Ends::new();
        if batches.is_empty() {
            return Ok((reports, ends));
        }
        let topics: BTreeSet<i64> = batches.iter().map(|batch| batch.topic.id).collect();
        let all = || batches.iter().flat_map(|batch| &batch.records);
        let database = &self.log.database;
        let bind = |query: Query| {
            query
                .bind(&self.catalog.incarnation)
                .bind(Vec::from_iter(topics))
                .bind(Vec::from_iter(batches.iter().map(|batch| batch.partition)))
                .bind(Vec::from_iter(batches.iter().map(|batch| batch.records.len() as i32)))
                .bind(Vec::from_iter(batches.iter().map(|batch| batch.bytes as i32)))
                .bind(Vec::from_iter(all().map(|record| record.key.as_deref())))
                .bind(Vec::from_iter(all().map(|record| &record.headers[..])))
                .bind(Vec::from_iter(all().map(|record| record.payload.as_deref())))
        };
        let read = |row: &sqlx::postgres::PgRow| Ok((row.try_get::<Vec<i64>, _>(0)?, row.try_get(1)?));
        let (doing, can_call) =
            ("appending to the log", self.catalog.has_procedure && !database.server().needs_transaction());
        let ((reached, written_at), has_notified) = if can_call {
            let query = bind_layout(bind(database.sql.append_and_notify.query()), &batches);
            database.call_and_notify(doing, query, read).await?
        } else {
            (database.call(doing, &database.sql.append, bind, read).await?, false)
        };
        for (batch, end) in batches.iter().zip(reached) {
            if !has_notified {
                ends.entry(batch.topic.channel.clone()).or_default().insert(batch.partition, end);
            }
            // a session has its checkpoints
            if self.incarnation.is_none() {
                let (topic, incarnation) = (batch.records[0].topic.clone(), self.catalog.incarnation.clone());
                self.log.receipts.insert(Receipt { topic, incarnation, partition: batch.partition, end, written_at });
            }
        }
        Ok((reports, ends))
    }

    async fn look_up_topics(&mut self, records: &[&Record]) -> Result<(), TransportError> {
        if records.iter().all(|record| self.catalog.topics.contains_key(&record.topic)) {
            return Ok(());
        }
        let names: BTreeSet<&String> = records.iter().map(|record| &record.topic).collect();
        let mut found = self.log.catalog(&names.into_iter().cloned().collect::<Vec<_>>()).await?;
        if self.incarnation.as_ref().is_some_and(|expected| *expected != found.incarnation) {
            let why = Outdated("the log's server has restarted or failed over, or the log was restored".into());
            return Err(TransportError::transient("appending to the log", why));
        }
        if found.incarnation == self.catalog.incarnation {
            found.topics.extend(self.catalog.topics.drain());
        }
        self.catalog = found;
        Ok(())
    }

    /// Sorts records into batches. The reports hold once these are committed.
    fn batches<'r>(&self, records: &[&'r Record]) -> (Vec<Report>, Vec<Batch<'r>>) {
        let mut by_partition: BTreeMap<i64, Vec<Batch<'r>>> = BTreeMap::new();
        let place = |record: &&'r Record| {
            let (size, limit) = (record.size(), self.log.settings.largest);
            if size > limit {
                return Report::Refused(format!("the record has {size} bytes; the log's limit is {limit}"));
            }
            let Some(topic) = self.catalog.topics.get(&record.topic) else {
                return Report::Refused(format!(
                    "unknown topic {:?}; declare its events with `Service::emits`",
                    record.topic
                ));
            };
            let number = partition::of_key(record.key.as_deref().unwrap_or_default(), topic.partitions.len() as u32);
            let partition = topic.partitions[number as usize];
            let batches = by_partition.entry(partition).or_default();
            match batches.last_mut().filter(|batch| batch.records.len() < READ_BATCH && batch.bytes < BATCH_BYTES) {
                Some(batch) => {
                    batch.records.push(record);
                    batch.bytes += size;
                }
                None => {
                    let preceding = batches.last().map_or(0, |last| last.preceding + last.records.len());
                    batches.push(Batch {
                        topic: topic.clone(),
                        partition,
                        preceding,
                        records: vec![record],
                        bytes: size,
                    });
                }
            }
            Report::Stored
        };
        let reports = records.iter().map(place).collect();
        (reports, by_partition.into_values().flatten().collect())
    }

    /// After the commit: within it, `NOTIFY` would hold a server-wide lock while the commit is flushed and replicated.
    async fn notify(&self, ends: &Ends) {
        let database = &self.log.database;
        if !ends.is_empty()
            && let Err(error) = database.run("notifying", database.simple_query(notification::statement(ends))).await
        {
            tracing::debug!("consumers will find the new records by polling: {}", chain(&error));
        }
    }
}
