//! A sidecar skips the types that it does not know, also between a handler's creation and its own restart. A seek delivers them.

use crate::{connect::store::Url, input::clock, shared::consumer_state::Consumer};
use chrono::TimeDelta;
use malote::{EventType, StartPosition, Transport, inspect::AuditInfo};
use malote_core::internal::{pattern, positions::Request};
use std::{collections::BTreeSet, error::Error};

/// Well within the inbox's retention, so that a handler which is removed and restored repeats nothing.
const HISTORY: TimeDelta = TimeDelta::days(7);

/// Moves back those of a stopped sidecar's `subscriptions` that are new on a topic which it has read.
pub async fn new_types(
    name: &str,
    subscriptions: &[EventType],
    url: &Url,
    transport: Option<&dyn Transport>,
) -> Result<(), Box<dyn Error>> {
    let (store, _) = url.open().await?;
    let inspect = store.inspect();
    let consumer = Consumer { name, inspect, store: inspect.internal().ok_or("the store has no offsets")?, transport };
    let Some(earlier) = consumer.declaration().await? else { return Ok(()) };
    let offsets = consumer.store.offsets(name).await?;
    let read =
        BTreeSet::from_iter(earlier.subscriptions().map(|of| &of.topic).chain(offsets.iter().map(|of| &of.topic)));
    let is_new = |own: &&EventType| read.contains(&own.topic) && earlier.subscriptions().all(|known| known != *own);
    let new = Vec::from_iter(subscriptions.iter().filter(is_new));
    if new.is_empty() {
        return Ok(());
    }
    let (topics, since) = (BTreeSet::from_iter(new.iter().map(|of| of.topic.clone())), clock::now() - HISTORY);
    let topics = Vec::from_iter(topics);
    let bounds = consumer.groups().map_err(|error| error.0)?.bounds(name, &topics, since.into()).await?;
    let partitions = consumer.partitions::<Box<dyn Error>>(&topics, &bounds).await?;
    if partitions.iter().all(|at| at.position <= at.bounds.at_time && at.pending.is_none()) {
        return Ok(());
    }
    // a seek replaces an unfinished one only if it includes its types
    let pending = partitions.iter().flat_map(|at| &at.pending).flat_map(|seek| seek.types.clone());
    let types = Vec::from_iter(BTreeSet::from_iter(new.into_iter().map(pattern::key).chain(pending)));
    let plan = Request { to: StartPosition::At(since), types, ..Request::default() }.plan(partitions)?;
    let audit = AuditInfo { actor: "malote dev".into(), reason: "new handler".into() };
    // without keys, a declared `start` still applies
    Ok(consumer.operator().seek(&audit, name, &plan, &[]).await?)
}
