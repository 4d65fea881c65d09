//! After a restore, reads a coordinator's backlog once before handling it. Its topics and lanes run in any order, so a saga
//! would otherwise act before it has seen what was lost.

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

impl<S: ServiceStore> Scanner<'_, S> {
    /// Reads all partitions, because a saga's messages may go to different processes.
    pub(crate) async fn scan_lost_sagas(&self) -> Result<(), Box<dyn Error + Send + Sync>> {
        let (Some(store), Some(admin)) = (self.store.internal(), self.transport.groups()) else {
            return Ok(());
        };
        let coordinator = self.coordinator;
        let is_ours = |event: &Envelope| {
            event.headers.iter().any(|(name, value)| name == DEFINITION && coordinator.newest(value).is_some())
        };
        let consumed = coordinator.routes().into_iter().map(|route| (route.consumes.name, route.consumes.topic));
        let (types, topics): (BTreeSet<_>, BTreeSet<_>) = consumed.unzip();
        let (stored, mut losses) = (store.offsets(self.consumer).await?, Losses::default());
        let mut versions = BTreeMap::new();
        for topic in topics {
            let mut bounds = admin.bounds(self.consumer, std::slice::from_ref(&topic), SystemTime::now()).await?;
            bounds.sort_by_key(|bounds| bounds.partition);
            let mut unread = Vec::from_iter(bounds.iter().map(|bounds| bounds.unhandled(&stored)));
            while let Some(ranges) = take_batch(&mut unread) {
                let records = admin.scan(&topic, &ranges, has_origin).await?;
                let events = records.iter().filter_map(|(_, record)| wire::decode(&topic, record).ok()).filter(is_ours);
                let events = Vec::from_iter(events);
                for event in &events {
                    if let Ok(Some(to)) = Incoming::read(&coordinator.timers, event) {
                        let first = versions.entry((to.definition, to.version)).or_insert(event.time);
                        *first = event.time.min(*first);
                    }
                }
                coordinator.add_losses(events, &types, &mut losses).await?;
            }
        }
        for ((saga, version), first) in versions {
            coordinator.check_version(&saga, version, first).await?;
        }
        let mut rows = losses.into_rows().peekable();
        while rows.peek().is_some() {
            let mut tx = coordinator.outbox.begin().await?;
            save_lost(self.store, &mut tx, rows.by_ref().take(BATCH).collect()).await?;
            tx.commit().await?;
        }
        Ok(())
    }
}

impl<S: ServiceStore> Coordinator<S> {
    /// Reports a version that the backup lacks: nothing then keeps its number from getting another definition. `first` is the
    /// time of its oldest unread message.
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

    /// `types` has those of the replies: a command or a notice names an operation too.
    async fn add_losses(
        &self,
        events: Vec<Envelope>,
        types: &BTreeSet<String>,
        losses: &mut Losses,
    ) -> Result<(), StoreError> {
        let mut tx = self.outbox.begin().await?;
        for event in events {
            let input = Incoming::read(&self.timers, &event).ok().flatten().map(|message| message.input);
            let counts = match input {
                Some(Input::Deadline(_)) => self.is_proven(&mut tx, &event).await?,
                _ => types.contains(&event.kind),
            };
            losses.add_message(&event, input.as_ref().filter(|_| counts));
        }
        tx.rollback().await
    }
}

fn has_origin(record: &RawRecord) -> bool {
    wire::decode("", record).is_ok_and(|event| Origin::of(&event).is_some())
}

/// Splits a prefix off each range; `None` if all are empty.
fn take_batch(unread: &mut [Range<i64>]) -> Option<Vec<Range<i64>>> {
    let mut room = BATCH as i64;
    let prefixes = Vec::from_iter(unread.iter_mut().map(|range| {
        let length = (range.end - range.start).clamp(0, room);
        (room, range.start) = (room - length, range.start + length);
        range.start - length..range.start
    }));
    (!prefixes.iter().all(Range::is_empty)).then_some(prefixes)
}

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
