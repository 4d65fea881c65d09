//! Checks that Kafka still has the offsets that a service's previous consumer needs at a return.

use crate::{
    connect::transport,
    output::{CommandError, quoted},
};
use malote::inspect::Inspect;
use malote_core::{
    chain,
    internal::positions::{PartitionBounds, PreviousOffset},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    error::Error,
    time::SystemTime,
};

/// The partitions of the topics for which offsets were stored at the takeover.
#[derive(Default)]
pub(super) struct PreviousOffsets(Vec<Partition>);

struct Partition {
    group: String,
    now: PartitionBounds,
    /// Whether the group is named after the service. Any other may be a further listener's, or another service's.
    is_own_group: bool,
    /// The group's offset at the takeover, if it had one.
    stored: Option<i64>,
}

impl Partition {
    /// Without an offset, a client starts at the first record or after the last.
    fn is_in_doubt(&self) -> bool {
        match PreviousOffset::new(&self.group, &self.now) {
            Some(present) => self.stored.is_some_and(|stored| present.offset < stored),
            None => self.now.first < self.now.end,
        }
    }

    fn advice(&self) -> Vec<String> {
        let Self { group, now: PartitionBounds { topic, partition, first, end, .. }, stored, .. } = self;
        let offset = stored.unwrap_or(*first).max(*first);
        let state = match (stored, PreviousOffset::new(group, &self.now)) {
            (Some(stored), Some(present)) => format!("has gone back from the offset {stored} to {}", present.offset),
            (Some(stored), None) => format!("has lost the offset {stored}"),
            (None, _) => "has no offset".to_owned(),
        };
        let mut lines = vec![format!(
            "the group {group} {state} in partition {partition} of {topic}. Leave it alone if that is intended, or if another service \
             reads that topic in this group. Otherwise stop the group's members, and run: kafka-consumer-groups.sh \
             --bootstrap-server BROKER --group {} --topic {topic}:{partition} --reset-offsets --to-offset {offset} --execute",
            quoted(group)
        )];
        if offset < *end {
            lines.push(format!(
                "it then gets the records from that offset on. If it has handled or skipped those, use --to-offset {end}"
            ));
        }
        lines
    }
}

impl PreviousOffsets {
    pub(super) async fn add(
        &mut self,
        consumers: &BTreeSet<&String>,
        store: &dyn Inspect,
        transport: Option<&str>,
    ) -> Result<(), CommandError> {
        let read = self.read(consumers, store, transport).await;
        read.map_err(|error| CommandError::new("checking the previous consumer's offsets", chain(&*error)))
    }

    async fn read(
        &mut self,
        consumers: &BTreeSet<&String>,
        store: &dyn Inspect,
        transport: Option<&str>,
    ) -> Result<(), Box<dyn Error + Send + Sync>> {
        let mut by_group = BTreeMap::<String, Vec<PreviousOffset>>::new();
        for consumer in consumers {
            let settings = store.settings(&PreviousOffset::prefix_of(consumer)).await?;
            for stored in settings.iter().filter_map(PreviousOffset::of) {
                by_group.entry(stored.group.clone()).or_default().push(stored);
            }
        }
        if by_group.is_empty() {
            return Ok(());
        }
        let transport = transport::open_existing(transport).await.map_err(|error| error.to_string())?;
        let transport = transport.ok_or("there is no transport; pass --transport")?;
        let admin = transport.groups().ok_or("the transport does not support it")?;
        for (group, offsets) in by_group {
            let topics = BTreeSet::from_iter(offsets.iter().map(|stored| stored.topic.clone()));
            let bounds = admin.bounds(&group, &Vec::from_iter(topics), SystemTime::now()).await?;
            self.0.extend(bounds.into_iter().map(|now| {
                let stored = offsets.iter().find(|stored| stored.is_in(&now)).map(|stored| stored.offset);
                let mut suffixes = consumers.iter().filter_map(|consumer| group.strip_prefix(consumer.as_str()));
                let is_own_group = suffixes.any(|suffix| now.topic.ends_with(suffix));
                Partition { group: group.clone(), now, is_own_group, stored }
            }));
        }
        Ok(())
    }

    pub(super) fn lost(&self) -> u64 {
        self.0.iter().filter(|it| it.is_own_group && it.stored.is_some() && it.is_in_doubt()).count() as u64
    }

    /// Says what to restore, what is unknown, and what was checked.
    pub(super) fn advice(&self) -> Vec<String> {
        let mut lines = Vec::from_iter(self.0.iter().filter(|it| it.is_in_doubt()).flat_map(Partition::advice));
        let checked =
            BTreeSet::from_iter(self.0.iter().map(|it| format!("{} in the group {}", it.now.topic, it.group)));
        lines.push(match Vec::from_iter(checked).join(", ") {
            none if none.is_empty() => {
                "no topic is known that only the next consumer reads. If it has one, check its offsets".into()
            }
            checked => format!(
                "looked for expired offsets of {checked}. If only the next consumer reads another topic, check that too"
            ),
        });
        lines
    }
}
