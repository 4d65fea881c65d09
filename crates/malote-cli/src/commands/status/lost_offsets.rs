//! Finds the offsets that a service's previous consumer needs at a return, and that Kafka no longer has.

use crate::{
    connect::transport,
    output::{CommandError, quoted},
};
use malote::inspect::Inspect;
use malote_core::{chain, internal::positions::PreviousOffset};
use std::{
    collections::{BTreeMap, BTreeSet},
    error::Error,
    time::SystemTime,
};

pub(super) async fn find(
    consumers: &BTreeSet<&String>,
    store: &dyn Inspect,
    transport: Option<&str>,
) -> Result<Vec<PreviousOffset>, CommandError> {
    let found = compare(consumers, store, transport).await;
    found.map_err(|error| CommandError::new("checking the previous consumer's offsets", chain(&*error)))
}

async fn compare(
    consumers: &BTreeSet<&String>,
    store: &dyn Inspect,
    transport: Option<&str>,
) -> Result<Vec<PreviousOffset>, Box<dyn Error + Send + Sync>> {
    let mut by_group = BTreeMap::<String, Vec<PreviousOffset>>::new();
    for consumer in consumers {
        for saved in store.settings(&PreviousOffset::prefix_of(consumer)).await?.iter().filter_map(PreviousOffset::of) {
            by_group.entry(saved.group.clone()).or_default().push(saved);
        }
    }
    let mut lost = Vec::new();
    if by_group.is_empty() {
        return Ok(lost);
    }
    let transport = transport::open_existing(transport).await.map_err(|error| error.to_string())?;
    let transport = transport.ok_or("there is no transport; pass --transport")?;
    let admin = transport.groups().ok_or("the transport does not support it")?;
    for (group, offsets) in by_group {
        let topics = BTreeSet::from_iter(offsets.iter().map(|saved| saved.topic.clone()));
        let bounds = admin.bounds(&group, &Vec::from_iter(topics), SystemTime::now()).await?;
        lost.extend(offsets.into_iter().filter(|saved| bounds.iter().any(|now| saved.is_lost(now))));
    }
    Ok(lost)
}

/// The command of Kafka's own tool that restores an offset.
pub(super) fn repair(PreviousOffset { group, topic, partition, offset }: &PreviousOffset) -> String {
    let group = quoted(group);
    format!(
        "kafka-consumer-groups.sh --bootstrap-server BROKER --group {group} --topic {topic}:{partition} --reset-offsets \
         --to-offset {offset} --execute"
    )
}
