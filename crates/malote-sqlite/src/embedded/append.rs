//! Creates topics and appends records.

use super::{log, queue::Job, writer::LogTx};
use crate::sql;
use bytes::Bytes;
use malote_core::{
    RawRecord, Report,
    internal::log::{Appended, frame},
    partition,
};
use std::{collections::HashMap, sync::Arc};
use tokio::sync::oneshot;

/// Topics by name.
pub(super) type TopicCache = HashMap<String, Arc<TopicIds>>;

/// A topic's number, and those of its partitions in order.
pub(super) struct TopicIds {
    pub(super) id: i64,
    pub(super) partitions: Vec<i64>,
}

/// A record on its way in.
pub(super) struct NewRecord {
    topic: String,
    headers: Vec<u8>,
    record: Arc<RawRecord>,
}

impl NewRecord {
    pub(super) fn of(topic: &str, record: RawRecord) -> Self {
        Self { topic: topic.to_owned(), headers: frame::write(&record.headers), record: Arc::new(record) }
    }

    fn size(&self) -> usize {
        let length = |part: &Option<Bytes>| part.as_ref().map_or(0, Bytes::len);
        length(&self.record.key) + self.headers.len() + length(&self.record.payload)
    }
}

/// A batch of one publisher.
pub(super) struct Append {
    records: Vec<NewRecord>,
    largest: usize,
    reports: Vec<Report>,
    reply: oneshot::Sender<Vec<Report>>,
}

impl Append {
    pub(super) fn new(records: Vec<NewRecord>, largest: usize, reply: oneshot::Sender<Vec<Report>>) -> Self {
        Self { reports: Vec::with_capacity(records.len()), records, largest, reply }
    }
}

impl Job for Append {
    fn run(&mut self, log: &mut LogTx<'_>) -> rusqlite::Result<()> {
        let places = self.records.iter().map(|record| place(log, record, self.largest));
        let places = places.collect::<rusqlite::Result<Vec<_>>>()?;
        let mut next = HashMap::new();
        places.iter().flatten().for_each(|partition| *next.entry(*partition).or_default() += 1);
        for (partition, next) in &mut next {
            *next = take_offsets(log, *partition, *next)?;
        }
        self.reports.clear();
        for (record, place) in self.records.iter().zip(places) {
            self.reports.push(match place {
                Ok(partition) => {
                    let next = next.entry(partition).or_default();
                    insert(log, record, partition, *next)?;
                    *next += 1;
                    Report::Stored
                }
                Err(why) => Report::Refused(why),
            });
        }
        Ok(())
    }

    fn complete(self: Box<Self>, committed: Result<(), &str>) {
        let reports = match committed {
            Ok(()) => self.reports,
            Err(reason) => vec![Report::Unknown(reason.into()); self.records.len()],
        };
        // the publisher may be gone
        let _ = self.reply.send(reports);
    }

    fn size(&self) -> usize {
        self.records.iter().map(NewRecord::size).sum()
    }
}

/// The partition of a record, or why the log does not take it.
fn place(log: &mut LogTx<'_>, new: &NewRecord, largest: usize) -> rusqlite::Result<Result<i64, String>> {
    let size = new.size();
    if size > largest {
        return Ok(Err(format!("the record has {size} bytes; the log's limit is {largest}")));
    }
    let Some(topic) = topic(log, &new.topic)? else {
        return Ok(Err(format!("unknown topic {:?}; declare its events with `Service::emits`", new.topic)));
    };
    let number = partition::of_key(new.record.key.as_deref().unwrap_or_default(), topic.partitions.len() as u32);
    Ok(Ok(topic.partitions[number as usize]))
}

/// Takes the next offsets of a partition, one for each record, and returns the first.
fn take_offsets(log: &LogTx<'_>, partition: i64, records: i64) -> rusqlite::Result<i64> {
    let mut statement = log.connection.prepare_cached(sql::embedded("take_offsets"))?;
    statement.query_row([partition, records], |row| row.get(0))
}

fn insert(log: &mut LogTx<'_>, new: &NewRecord, partition: i64, offset: i64) -> rusqlite::Result<()> {
    let record = &new.record;
    log.run(
        sql::embedded("insert_record"),
        (log::at(partition, offset), record.key.as_deref(), &new.headers, record.payload.as_deref()),
    )?;
    log.changed.appended.push(Appended { partition, offset, record: record.clone() });
    Ok(())
}

/// A topic, if there is one.
pub(super) fn topic(log: &mut LogTx<'_>, name: &str) -> rusqlite::Result<Option<Arc<TopicIds>>> {
    if let Some(topic) = log.topics.get(name) {
        return Ok(Some(topic.clone()));
    }
    let mut statement = log.connection.prepare_cached(sql::embedded("list_partitions"))?;
    let rows = statement.query_map([name], |row| Ok((row.get(0)?, row.get(1)?)))?;
    let rows = rows.collect::<rusqlite::Result<Vec<(i64, i64)>>>()?;
    let Some(&(id, _)) = rows.first() else { return Ok(None) };
    let topic = Arc::new(TopicIds { id, partitions: rows.into_iter().map(|row| row.1).collect() });
    log.topics.insert(name.to_owned(), topic.clone());
    Ok(Some(topic))
}

/// A topic, made now if there is none.
pub(super) fn ensure_topic(log: &mut LogTx<'_>, name: &str, partitions: u32) -> rusqlite::Result<Arc<TopicIds>> {
    if let Some(topic) = topic(log, name)? {
        return Ok(topic);
    }
    log.run(sql::embedded("create_topic"), (name, partitions))?;
    let id = log.connection.last_insert_rowid();
    let mut numbers = Vec::new();
    for number in 0..partitions {
        log.run(sql::embedded("create_partition"), (id, number))?;
        numbers.push(log.connection.last_insert_rowid());
    }
    let topic = Arc::new(TopicIds { id, partitions: numbers });
    log.topics.insert(name.to_owned(), topic.clone());
    Ok(topic)
}
