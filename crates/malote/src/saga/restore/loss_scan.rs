//! After a restore, reads a coordinator's unread messages once before handling them, to find out what was lost.
//!
//! Suppose that an order had reserved stock and charged a card, and a restore loses it. Its replies and timers are
//! still on the transport, but their topics are handled in any order. If the order starts again and meets an old
//! deadline first, it would be cancelled although it is paid.
//!
//! So this scan stores what the messages show of each saga: its replies, its timers, its version, and its *origin*,
//! which tells apart the instances with one ID. The checks on each message then compare the saga with that. The scan
//! also reports a version of a definition that the restore has lost entirely.

use super::scanner::Scanner;
use crate::saga::{coordinator::Coordinator, notes::execute};
use chrono::{DateTime, Utc};
use malote_core::{
    Envelope, RawRecord, ServiceStore, StoreError, Transaction,
    internal::{
        IncidentKind,
        coordinator::Incoming,
        operator::Query,
        restore::{Losses, Origin},
    },
    saga::{DEFINITION, Input},
    wire,
};
use serde_json::Value;
use std::{
    collections::{BTreeMap, BTreeSet},
    error::Error,
    ops::Range,
    time::SystemTime,
};

/// The most records of one read, and the most rows of one transaction.
const BATCH: usize = 5_000;

/// What the unread messages show.
#[derive(Default)]
struct Findings {
    losses: Losses,
    /// The time of the oldest message, by the name and version of its definition.
    versions: BTreeMap<(String, u32), DateTime<Utc>>,
}

impl<S: ServiceStore> Scanner<'_, S> {
    /// Stores what the unread messages show of lost sagas, and reports lost versions.
    pub(crate) async fn scan_lost_sagas(&self) -> Result<(), Box<dyn Error + Send + Sync>> {
        let Findings { losses, versions } = self.read_backlog().await?;
        for ((saga, version), first) in versions {
            self.coordinator.check_version(&saga, version, first).await?;
        }
        let mut rows = losses.into_rows().peekable();
        while rows.peek().is_some() {
            let mut tx = self.coordinator.outbox.begin().await?;
            save_lost(self.store, &mut tx, rows.by_ref().take(BATCH).collect()).await?;
            tx.commit().await?;
        }
        Ok(())
    }

    /// Reads all partitions, because a saga's messages may go to different processes. It finds nothing if the store
    /// keeps no offsets, or the transport cannot be read outside the consumer's group.
    async fn read_backlog(&self) -> Result<Findings, Box<dyn Error + Send + Sync>> {
        let mut findings = Findings::default();
        let (Some(store), Some(admin)) = (self.store.internal(), self.transport.groups()) else {
            return Ok(findings);
        };
        let mut types = BTreeSet::new();
        let mut topics = BTreeSet::new();
        for route in self.coordinator.routes() {
            types.insert(route.consumes.name);
            topics.insert(route.consumes.topic);
        }
        let offsets = store.offsets(self.consumer).await?;
        for topic in topics {
            let mut bounds = admin.bounds(self.consumer, std::slice::from_ref(&topic), SystemTime::now()).await?;
            bounds.sort_by_key(|bounds| bounds.partition);
            let mut unread = Vec::from_iter(bounds.iter().map(|bounds| bounds.unhandled(&offsets)));
            while let Some(ranges) = take_batch(&mut unread) {
                let records = admin.scan(&topic, &ranges, has_origin).await?;
                let events = self.decode_ours(&topic, &records);
                self.note_versions(&events, &mut findings);
                self.coordinator.add_losses(events, &types, &mut findings.losses).await?;
            }
        }
        Ok(findings)
    }

    /// Decodes the messages of this coordinator's definitions. Other coordinators may share a topic.
    fn decode_ours(&self, topic: &str, records: &[(i64, RawRecord)]) -> Vec<Envelope> {
        let is_ours = |event: &Envelope| {
            event.headers.iter().any(|(name, value)| name == DEFINITION && self.coordinator.newest(value).is_some())
        };
        let events = records.iter().filter_map(|(_, record)| wire::decode(topic, record).ok());
        events.filter(is_ours).collect()
    }

    fn note_versions(&self, events: &[Envelope], findings: &mut Findings) {
        for event in events {
            let Ok(Some(message)) = Incoming::read(&self.coordinator.timers, event) else { continue };
            let oldest = findings.versions.entry((message.definition, message.version)).or_insert(event.time);
            *oldest = event.time.min(*oldest);
        }
    }
}

impl<S: ServiceStore> Coordinator<S> {
    /// Reports a version that was first used after the backup was taken. The database has forgotten it, and so would
    /// accept different steps under the same number. `first` is the time of its oldest unread message.
    async fn check_version(&self, saga: &str, version: u32, first: DateTime<Utc>) -> Result<(), StoreError> {
        let mut tx = self.outbox.begin().await?;
        let query = Query::new("check_lost_version").bind(saga).bind(i64::from(version)).bind(first);
        if execute(self.store(), &mut tx, "checking a lost version", query).await? {
            let detail = format!(
                "a restore has lost the definition and all sagas of {saga} version {version}. Use that number only for \
                 the same definition; with another, they would repeat steps or miss compensations"
            );
            self.report(&mut tx, IncidentKind::SagaRewound, detail).await?;
        }
        tx.commit().await
    }

    /// Adds the messages to `losses`. `types` are those that the coordinator consumes.
    async fn add_losses(
        &self,
        events: Vec<Envelope>,
        types: &BTreeSet<String>,
        losses: &mut Losses,
    ) -> Result<(), StoreError> {
        let mut tx = self.outbox.begin().await?;
        for event in events {
            let input = Incoming::read(&self.timers, &event).ok().flatten().map(|message| message.input);
            // Every message shows that its saga existed. Only some were also inputs that advanced it.
            let was_input = match input {
                // Other services can write to the timer topic, so a timer counts only with a valid signature.
                Some(Input::Deadline(_)) => self.is_proven(&mut tx, &event).await?,
                // A command has the same saga attributes as its reply, so only the type tells them apart.
                _ => types.contains(&event.kind),
            };
            let input = if was_input { input.as_ref() } else { None };
            losses.add_message(&event, input);
        }
        tx.rollback().await
    }
}

fn has_origin(record: &RawRecord) -> bool {
    wire::decode("", record).is_ok_and(|event| Origin::of(&event).is_some())
}

/// Splits a prefix off each range, with at most [`BATCH`] offsets in all. `None` if all ranges are empty.
fn take_batch(unread: &mut [Range<i64>]) -> Option<Vec<Range<i64>>> {
    let mut room = BATCH as i64;
    let mut prefixes = Vec::with_capacity(unread.len());
    for range in unread {
        let length = (range.end - range.start).clamp(0, room);
        prefixes.push(range.start..range.start + length);
        range.start += length;
        room -= length;
    }
    if prefixes.iter().all(Range::is_empty) { None } else { Some(prefixes) }
}

/// Stores the rows of [`Losses::into_rows`].
pub(super) async fn save_lost<S: ServiceStore>(store: &S, tx: &mut S::Tx, rows: Value) -> Result<(), StoreError> {
    execute(store, tx, "storing lost sagas", Query::new("save_lost_sagas").bind(rows)).await.map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn batches_cover_every_range_once() {
        let mut unread = [10..4_010, 7..7, 0..1_500];
        let batches = Vec::from_iter(std::iter::from_fn(|| take_batch(&mut unread)));
        assert_eq!(batches, [[10..4_010, 7..7, 0..1_000], [4_010..4_010, 7..7, 1_000..1_500]]);
    }
}
