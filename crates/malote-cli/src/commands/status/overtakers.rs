//! Finds handled records that a service's successor would handle again.
//!
//! Keys are handled in parallel, so a consumer that stops with a backlog has handled some records beyond its group's offset. The
//! successor receives those again, and cannot recognise the ones that have no ID.

use crate::{
    connect::{database::DatabaseArgs, transport},
    output::CommandError,
};
use futures::future::try_join_all;
use malote::{RecordFormat, inspect::Inspect};
use malote_core::{
    PartitionLag, RecordOffset, chain,
    inbox::Arrival,
    internal::{
        InternalStore,
        diagnosis::ServiceSnapshot,
        formats::{Mapped, stored_formats},
        positions::GroupAdmin,
    },
    wire,
};
use std::{collections::BTreeSet, error::Error};

/// How many offsets are read at once.
const WINDOW: usize = 1_000;

type Checked<T> = Result<T, Box<dyn Error + Send + Sync>>;

/// The service's topics that have such records.
pub(super) async fn topics(
    service: &ServiceSnapshot,
    database: &DatabaseArgs,
    transport: Option<&str>,
) -> Result<BTreeSet<String>, CommandError> {
    const DOING: &str = "looking for handled records beyond the group's offsets";
    let mut found = BTreeSet::new();
    // with --store, the service's name need not be its consumer's
    let consumers = BTreeSet::from_iter(service.status.consumers.iter().map(|of| &of.name).chain([&service.name]));
    for (_, url) in database.services().await?.into_iter().filter(|(name, _)| *name == service.name) {
        let (store, _) = url.open().await.map_err(|error| CommandError::new(DOING, error))?;
        let checked = try_join_all(consumers.iter().map(|consumer| check(consumer, store.inspect(), transport))).await;
        store.close().await;
        found.extend(checked.map_err(|error| CommandError::new(DOING, chain(&*error)))?.into_iter().flatten());
    }
    Ok(found)
}

async fn check(consumer: &str, store: &dyn Inspect, transport: Option<&str>) -> Checked<BTreeSet<String>> {
    let (mut formats, mut found) = (stored_formats(store, Some(consumer)).await?, BTreeSet::new());
    formats.retain(|_, format| format.reads_plain_records());
    if formats.is_empty() {
        return Ok(found);
    }
    let transport = transport::open_existing(transport).await.map_err(|error| error.to_string())?;
    let transport = transport.ok_or("there is no transport; pass --transport")?;
    let (store, admin) = store.internal().zip(transport.groups()).ok_or("the transport does not support it")?;
    let topics = Vec::from_iter(formats.keys().cloned());
    for lag in transport.unread(consumer, &topics).await?.ok_or("the transport does not know the backlog")? {
        if let Some(format) = formats.get(&lag.topic)
            && !found.contains(&lag.topic)
            && has_overtaker(consumer, store, admin, format, &lag).await?
        {
            found.insert(lag.topic);
        }
    }
    Ok(found)
}

async fn has_overtaker(
    consumer: &str,
    store: &dyn InternalStore,
    admin: &dyn GroupAdmin,
    format: &RecordFormat,
    PartitionLag { topic, partition, offset, records }: &PartitionLag,
) -> Checked<bool> {
    let end = offset.saturating_add_unsigned(*records);
    for start in (*offset..end).step_by(WINDOW) {
        let mut ranges = Vec::from_iter((0..*partition).map(|_| 0..0));
        ranges.push(start..end.min(start + WINDOW as i64));
        let mut rows = Vec::new();
        for (offset, record) in admin.scan(topic, &ranges, |_| true).await? {
            let place = RecordOffset { topic: topic.clone(), partition: *partition, offset, assignment: 0 };
            if let Mapped::Record(mapped) = format.map(&place, &record)
                && mapped.is_positional
                && let Ok(event) = wire::decode(topic, &mapped.record)
            {
                rows.extend(Arrival::of(&event).places());
            }
        }
        if !rows.is_empty() && !store.inbox_entries(consumer, &rows).await?.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}
