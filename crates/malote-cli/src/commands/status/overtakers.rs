//! Finds handled records that a service's successor would handle again.
//!
//! Keys are handled in parallel, so a consumer that stops with a backlog has handled some records beyond its group's offset. The
//! successor receives those again. It recognises them only if they have an ID, and the handlers have kept its table of handled IDs.

use crate::{connect::transport, output::CommandError};
use futures::future::try_join_all;
use malote::{RecordFormat, inspect::Inspect};
use malote_core::{
    Envelope, PartitionLag, RawRecord, RecordOffset, chain,
    inbox::Arrival,
    internal::{
        InternalStore,
        formats::{Mapped, stored_formats},
        positions::GroupAdmin,
    },
    wire,
};
use std::{collections::BTreeSet, error::Error};

/// How many offsets are read at once.
const WINDOW: usize = 1_000;

type Checked<T> = Result<T, Box<dyn Error + Send + Sync>>;

/// The program that is to replace a service.
#[derive(Clone, Copy)]
pub(super) struct Successor {
    /// Whether it skips the records whose IDs the service has handled.
    pub deduplicates: bool,
}

/// The consumers' topics that have such records.
pub(super) async fn topics(
    consumers: &BTreeSet<&String>,
    store: &dyn Inspect,
    transport: Option<&str>,
    successor: Successor,
) -> Result<BTreeSet<String>, CommandError> {
    match try_join_all(consumers.iter().map(|consumer| check(consumer, store, transport, successor))).await {
        Ok(found) => Ok(found.into_iter().flatten().collect()),
        Err(error) => Err(CommandError::new("looking for handled records beyond the group's offsets", chain(&*error))),
    }
}

async fn check(
    consumer: &str,
    store: &dyn Inspect,
    transport: Option<&str>,
    successor: Successor,
) -> Checked<BTreeSet<String>> {
    let formats = stored_formats(store, Some(consumer)).await?;
    let store = store.internal().ok_or("the store does not support it")?;
    let mut topics = BTreeSet::from_iter(store.offsets(consumer).await?.into_iter().map(|stored| stored.topic));
    if successor.deduplicates {
        topics.retain(|topic| formats.get(topic).is_some_and(RecordFormat::reads_plain_records));
    }
    let mut found = BTreeSet::new();
    if topics.is_empty() {
        return Ok(found);
    }
    let transport = transport::open_existing(transport).await.map_err(|error| error.to_string())?;
    let transport = transport.ok_or("there is no transport; pass --transport")?;
    let admin = transport.groups().ok_or("the transport does not support it")?;
    let lags = transport.unread(consumer, &Vec::from_iter(topics)).await?;
    for lag in lags.ok_or("the transport does not know the backlog")? {
        let partition = Partition { lag: &lag, format: formats.get(&lag.topic), successor };
        if !found.contains(&lag.topic) && partition.has_overtaker(consumer, store, admin).await? {
            found.insert(lag.topic);
        }
    }
    Ok(found)
}

struct Partition<'p> {
    lag: &'p PartitionLag,
    format: Option<&'p RecordFormat>,
    successor: Successor,
}

impl Partition<'_> {
    async fn has_overtaker(&self, consumer: &str, store: &dyn InternalStore, admin: &dyn GroupAdmin) -> Checked<bool> {
        let PartitionLag { topic, partition, offset, records } = self.lag;
        let end = offset.saturating_add_unsigned(*records);
        for start in (*offset..end).step_by(WINDOW) {
            let mut ranges = Vec::from_iter((0..*partition).map(|_| 0..0));
            ranges.push(start..end.min(start + WINDOW as i64));
            let records = admin.scan(topic, &ranges, |_| true).await?;
            let events = records.iter().filter_map(|(offset, record)| self.unrecognised_event(*offset, record));
            let rows = Vec::from_iter(events.flat_map(|event| Arrival::of(&event).places()));
            if !rows.is_empty() && !store.inbox_entries(consumer, &rows).await?.is_empty() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// A record's event, unless the successor would skip it as a duplicate.
    fn unrecognised_event(&self, offset: i64, record: &RawRecord) -> Option<Envelope> {
        let PartitionLag { topic, partition, .. } = self.lag;
        let place = RecordOffset { topic: topic.clone(), partition: *partition, offset, assignment: 0 };
        match self.format.map_or(Mapped::Unchanged, |format| format.map(&place, record)) {
            Mapped::Record(mapped) if mapped.is_positional || !self.successor.deduplicates => {
                wire::decode(topic, &mapped.record).ok()
            }
            Mapped::Unchanged if !self.successor.deduplicates => wire::decode(topic, record).ok(),
            _ => None,
        }
    }
}
