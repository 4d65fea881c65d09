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

/// The offsets that were stored at the takeover, each with its partition's present state.
#[derive(Default)]
pub(super) struct PreviousOffsets(Vec<(PreviousOffset, PartitionBounds)>);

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
            for stored in offsets {
                // its topic may have been deleted
                let now = bounds.iter().find(|now| now.topic == stored.topic && now.partition == stored.partition);
                self.0.extend(now.map(|now| (stored, now.clone())));
            }
        }
        Ok(())
    }

    pub(super) fn lost(&self) -> u64 {
        self.0.iter().filter(|(stored, now)| stored.to_restore(now).is_some()).count() as u64
    }

    /// Says what to restore, what is unknown, and what was checked.
    pub(super) fn advice(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for (stored, now) in &self.0 {
            let Some(offset) = stored.to_restore(now) else { continue };
            let command = reset_command(stored, offset);
            lines.push(format!("stop every member of the group {}, and restore its offset: {command}", stored.group));
            if offset < now.end {
                lines.push(format!(
                    "records follow that offset. If the group has handled them after the takeover, use --to-offset {} instead",
                    now.end
                ));
            }
        }
        let checked =
            BTreeSet::from_iter(self.0.iter().map(|(it, _)| format!("{} in the group {}", it.topic, it.group)));
        lines.push(match Vec::from_iter(checked).join(", ") {
            none if none.is_empty() => {
                "no topic is known that only the next consumer reads. If it has one, check its offsets".into()
            }
            checked => format!(
                "checked the offsets of {checked}. If only the next consumer reads another topic, check those too"
            ),
        });
        lines
    }
}

fn reset_command(PreviousOffset { group, topic, partition, .. }: &PreviousOffset, offset: i64) -> String {
    format!(
        "kafka-consumer-groups.sh --bootstrap-server BROKER --group {} --topic {topic}:{partition} --reset-offsets --to-offset {offset} \
         --execute",
        quoted(group)
    )
}
