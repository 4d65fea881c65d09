//! Applies the stored formats of topics to received records, and to the dead letters from before a topic had its format.

use crate::consumer::{Consumer, execute::ExecutionError, lock};
use malote_core::{
    DeadLetter, Delivery, Envelope, RawRecord, RecordOffset, ServiceStore, Transaction,
    inbox::{Arrival, Identity},
    inspect::Letter,
    internal::{
        InternalStore,
        formats::{Formats, Mapped, stored_formats},
        operator::Operator,
    },
    wire,
};
use std::{
    collections::{BTreeSet, HashMap},
    ops::ControlFlow,
    sync::{Arc, Mutex},
};

/// How many dead letters are converted in one transaction.
const PAGE: u32 = 100;
const CONVERTED: &str = "it arrived before its topic had a format, and can now be redriven";

#[derive(Default)]
pub(in crate::consumer) struct TopicFormats {
    /// Those of the consumed topics.
    stored: Mutex<Arc<Formats>>,
    /// The topics on which a record has lacked its ID.
    warned: Mutex<BTreeSet<String>>,
}

/// A received record after its topic's format.
pub(super) enum Received {
    Record(Delivery),
    /// The format cannot read it, for this reason.
    Unreadable(Delivery, String),
    Skipped(RecordOffset),
}

/// A mapped record that was a CloudEvent already.
struct Original {
    /// Its index among the received records.
    index: usize,
    event: Envelope,
    record: RawRecord,
}

impl<S: ServiceStore> Consumer<S> {
    /// Reads the formats again. Call it before a partition starts, because its previous owner may have used a newer one.
    pub(super) async fn load_formats(&self) -> ControlFlow<()> {
        let Some(store) = self.service.store.internal() else { return ControlFlow::Continue(()) };
        let mut formats = self.retry_statement(|| Box::pin(stored_formats(&self.service.store))).await?;
        let topics = self.service.topology().topics();
        formats.retain(|topic, _| topics.contains(topic));
        if formats != **lock(&self.formats.stored) {
            // first, so that a redrive knows of each newer message that is handled meanwhile
            self.convert_dead_letters(store, &formats).await?;
            *lock(&self.formats.stored) = Arc::new(formats);
        }
        ControlFlow::Continue(())
    }

    /// Breaks when it is stopped while the store is unavailable.
    pub(super) async fn apply_formats(&self, deliveries: Vec<Delivery>) -> ControlFlow<(), Vec<Received>> {
        let formats = lock(&self.formats.stored).clone();
        let (mut received, mut originals) = (Vec::with_capacity(deliveries.len()), Vec::new());
        for (index, mut delivery) in deliveries.into_iter().enumerate() {
            let format = formats.get(&delivery.place.topic);
            received.push(
                match format.map_or(Mapped::Unchanged, |format| format.map(&delivery.place, &delivery.record)) {
                    Mapped::Unchanged => Received::Record(delivery),
                    Mapped::Skipped => Received::Skipped(delivery.place),
                    Mapped::Unreadable(why) => Received::Unreadable(delivery, why),
                    Mapped::Record(mapped) => {
                        if mapped.lacks_id {
                            self.warn_of_missing_id(&delivery.place);
                        }
                        let record = std::mem::replace(&mut delivery.record, mapped.record);
                        originals.extend(mapped.cloud_event.map(|event| Original { index, event, record }));
                        Received::Record(delivery)
                    }
                },
            );
        }
        for Original { index, record, .. } in self.known_as_cloud_events(originals).await? {
            if let Received::Record(delivery) = &mut received[index] {
                delivery.record = record;
            }
        }
        ControlFlow::Continue(received)
    }

    /// Returns the events that arrived before their topic had a format. They keep the identity under which the inbox knows them, so
    /// that they are skipped as duplicates, or reopened by a rebuild.
    async fn known_as_cloud_events(&self, mut originals: Vec<Original>) -> ControlFlow<(), Vec<Original>> {
        let Some(store) = self.service.store.internal().filter(|_| !originals.is_empty()) else {
            return ControlFlow::Continue(Vec::new());
        };
        let rows = Vec::from_iter(originals.iter().flat_map(|original| Arrival::of(&original.event).places()));
        let entries = self.retry_statement(|| store.inbox_entries(&self.service.name, &rows)).await?;
        let entries: HashMap<_, _> = entries.into_iter().map(|entry| (entry.row, entry)).collect();
        originals.retain(|Original { event, .. }| {
            let source = Identity::of(event).source;
            Arrival::of(event).places().iter().filter_map(|row| entries.get(row)).any(|entry| entry.is_from(&source))
        });
        ControlFlow::Continue(originals)
    }

    fn warn_of_missing_id(&self, RecordOffset { topic, partition, offset, .. }: &RecordOffset) {
        if lock(&self.formats.warned).insert(topic.clone()) {
            tracing::warn!(service = %self.service.name, topic, partition, offset,
                "a record lacks the ID that its topic's format names; a producer's duplicates of such records are not detected");
        }
    }

    /// A dead letter that was no event has neither an inbox row nor a lane, so its redrive could repeat an event or overtake one
    /// unnoticed. It is therefore replaced by the dead letter of its mapped record.
    async fn convert_dead_letters(&self, store: &dyn InternalStore, formats: &Formats) -> ControlFlow<()> {
        let (operator, name) = (Operator::new(store), &*self.service.name);
        let topics = Vec::from_iter(formats.keys().cloned());
        let (mut after, mut converted, mut removed) = (0, 0, 0);
        loop {
            let letters =
                self.retry_statement(|| Box::pin(operator.page_unreadable(name, &topics, after, PAGE))).await?;
            let Some(last) = letters.last() else { break };
            after = last.id;
            let (mut obsolete, mut readable) = (Vec::new(), Vec::new());
            for letter in &letters {
                match map_letter(formats, letter) {
                    Mapped::Skipped => obsolete.push(letter.id),
                    Mapped::Record(mapped) => {
                        if let Ok(event) = wire::decode(&letter.dead.topic, &mapped.record) {
                            obsolete.push(letter.id);
                            readable.push((event, DeadLetter { record: mapped.record, ..letter.dead.clone() }));
                        }
                    }
                    Mapped::Unchanged | Mapped::Unreadable(_) => {}
                }
            }
            if !obsolete.is_empty() {
                // after a crash in between, the inbox knows the events, so the old letters are only removed
                let stored = self.retry_store(|| Box::pin(self.store_converted(&readable))).await?;
                self.retry_statement(|| Box::pin(operator.remove_unreadable(&obsolete))).await?;
                (converted, removed) = (converted + stored, removed + obsolete.len() - stored);
            }
            self.heartbeat.advanced();
        }
        if converted + removed > 0 {
            tracing::info!(
                service = name,
                converted,
                removed,
                "applied the topics' formats to earlier dead letters; duplicates and skipped tombstones were removed"
            );
        }
        ControlFlow::Continue(())
    }

    /// Stores the dead letters of those events that are new to the inbox, and returns their number.
    async fn store_converted(&self, letters: &[(Envelope, DeadLetter)]) -> Result<usize, ExecutionError> {
        if letters.is_empty() {
            return Ok(0);
        }
        let (store, mut tx) = (&self.service.store, Box::pin(self.begin()).await?);
        let events = Vec::from_iter(letters.iter().map(|(event, _)| event));
        let admitted = store.admit_events(&mut tx, &self.service.name, &events).await?;
        let mut stored = 0;
        for ((event, letter), admitted) in letters.iter().zip(admitted).filter(|(_, admitted)| admitted.new) {
            let letter = DeadLetter {
                what: admitted.name(event),
                admission: Some(admitted.row),
                kind: Some(event.kind.clone()),
                key: Some(self.service.lane_key(event)),
                reason: CONVERTED.into(),
                ..letter.clone()
            };
            store.set_aside(&mut tx, &letter).await?;
            stored += 1;
        }
        tx.commit().await?;
        Ok(stored)
    }
}

fn map_letter(formats: &Formats, Letter { dead, .. }: &Letter) -> Mapped {
    // an erased record would pass for a tombstone
    let is_erased = dead.record == RawRecord::default();
    let Some(format) = formats.get(&dead.topic).filter(|_| !is_erased) else { return Mapped::Unchanged };
    let place = |partition, offset| RecordOffset { topic: dead.topic.clone(), partition, offset, assignment: 0 };
    match (dead.partition, dead.offset) {
        (Some(partition), Some(offset)) => format.map(&place(partition, offset), &dead.record),
        // An earlier redrive has dropped its position. Its name still differs from that of every other letter.
        _ => {
            let name = uuid::Uuid::new_v5(&uuid::Uuid::NAMESPACE_OID, dead.what.as_bytes());
            format.map(&place(-1, name.as_u64_pair().1.cast_signed()), &dead.record)
        }
    }
}
