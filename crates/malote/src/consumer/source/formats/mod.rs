//! Applies the stored formats of topics to received records. `letters.rs` applies them to earlier dead letters, and `incidents.rs`
//! reports the records whose identities are in doubt.

mod incidents;
mod letters;

use super::other_topics::History;
use crate::{consumer::Consumer, lock::lock};
use malote_core::{
    Delivery, Envelope, RawRecord, RecordFormat, RecordOffset, ServiceStore,
    internal::formats::{
        Formats, Mapped, MappedRecord, cloud_event_type, forwarded_from, is_foreign, label, stored_formats,
        with_identity_of_original,
    },
    wire,
};
use std::{
    collections::BTreeSet,
    ops::ControlFlow,
    sync::{Arc, Mutex},
    time::Instant,
};

#[derive(Default)]
pub(in crate::consumer) struct TopicFormats {
    /// Also those of topics that it no longer consumes, because their events may still arrive as copies.
    pub(super) stored: Mutex<Arc<Formats>>,
    history: Mutex<Arc<History>>,
    /// When they were last read. It stays locked until they are in force, so that no record is mapped by the previous ones.
    read_at: tokio::sync::Mutex<Option<Instant>>,
    /// The dead letters that `stored` cannot convert.
    unconvertible: Mutex<BTreeSet<i64>>,
    noticed: incidents::Noticed,
}

/// A received record after its topic's format.
pub(super) enum Received {
    /// With the event's aliases: the other identities under which the inbox may know it.
    Record(Delivery, Vec<Envelope>),
    /// The format cannot read it, for this reason.
    Unreadable(Delivery, String),
    Skipped(RecordOffset),
}

impl<S: ServiceStore> Consumer<S> {
    /// Reads the formats again. Call it before a partition starts, because its previous owner may have used other formats, or left
    /// dead letters for lack of one.
    pub(super) async fn load_formats(&self) -> ControlFlow<()> {
        *lock(&self.formats.noticed.started_at) = self.now();
        let mut read_at = self.formats.read_at.lock().await;
        let (began, formats) = (Instant::now(), self.read_formats().await?);
        *lock(&self.formats.history) = Arc::new(Box::pin(self.read_history(&formats)).await?);
        self.adopt_formats(formats).await?;
        *read_at = Some(began);
        ControlFlow::Continue(())
    }

    /// In a rolling deploy, another process stores a format while this one keeps its partitions. That process waits until this
    /// cache has expired.
    async fn refresh_formats(&self, deliveries: &[Delivery]) -> ControlFlow<()> {
        let stored = lock(&self.formats.stored).clone();
        if !deliveries.iter().any(|Delivery { place, record }| is_foreign(record) || stored.contains_key(&place.topic))
        {
            return ControlFlow::Continue(());
        }
        let mut read_at = self.formats.read_at.lock().await;
        if read_at.is_none_or(|at| at.elapsed() >= self.timing().release_cache) {
            let (began, formats) = (Instant::now(), self.read_formats().await?);
            if formats != **lock(&self.formats.stored) {
                self.adopt_formats(formats).await?;
            }
            *read_at = Some(began);
        }
        ControlFlow::Continue(())
    }

    pub(super) async fn read_formats(&self) -> ControlFlow<(), Formats> {
        let service = &self.service;
        self.retry_statement(|| Box::pin(stored_formats(&service.store, Some(&service.name)))).await
    }

    async fn adopt_formats(&self, formats: Formats) -> ControlFlow<()> {
        if formats != **lock(&self.formats.stored) {
            lock(&self.formats.unconvertible).clear();
        }
        if !formats.is_empty()
            && let Some(store) = self.service.store.internal()
        {
            // first, so that a redrive knows of each newer message that is handled meanwhile
            self.convert_dead_letters(store, &formats).await?;
        }
        *lock(&self.formats.stored) = Arc::new(formats);
        ControlFlow::Continue(())
    }

    fn has_handler(&self, topic: &str, kind: &str) -> bool {
        self.engine.route(Some(topic), kind).is_some() && !self.belongs_elsewhere(topic, kind)
    }

    /// Routing alone would give a record to the handler of its type on another topic.
    fn belongs_elsewhere(&self, topic: &str, kind: &str) -> bool {
        let mut consumed = self.service.topology().routes.iter().map(|route| &route.consumes);
        consumed.any(|of| of.name == kind && of.topic != topic)
    }

    /// Says so if no record that the format maps could have a handler. That is a mistake, and a skip would lose the records.
    fn skips_all(&self, topic: &str, format: &RecordFormat) -> Option<String> {
        let kind = format.constant_type(topic)?;
        let has_handler =
            [kind].into_iter().chain(format.type_of_tombstones()).any(|kind| self.has_handler(topic, kind));
        (!has_handler).then(|| format!("the topic's format gives every record the type {kind}, which has no handler"))
    }

    /// Maps a record with regard to this consumer's handlers.
    fn map(&self, history: &History, formats: &Formats, place: &RecordOffset, record: &RawRecord) -> Mapped {
        if formats.is_empty() {
            return Mapped::Unchanged;
        }
        let mut mapped = self.map_by_format(formats, place, record);
        let Some(kind) = delivered_type(&mapped, record) else { return mapped };
        // by this process's settings, because a stored mapping cannot be removed
        let is_set_to_skip = self.service.formats.get(&place.topic).is_some_and(|format| format.maps_to_itself(&kind));
        if is_set_to_skip && self.other_topic_of_handler(formats, &place.topic, &kind).is_some() {
            return Mapped::Skipped;
        }
        let Some(origin) = forwarded_from(record) else { return mapped };
        if self.is_known_as_other_type(history, formats, place, record, &kind) {
            if let Mapped::Record(mapped) = &mut mapped {
                mapped.cloud_event = None;
            }
            return mapped;
        }
        // a later release may consume the original's topic, and handle the original as another type
        if !self.has_consumed(history, origin) {
            return mapped;
        }
        // copies with different added headers must not meet in one inbox row
        if label(formats.get(&place.topic), record).is_some() {
            return mapped;
        }
        // The original and all its copies then meet in one inbox row, wherever the handler is.
        let as_original =
            |delivered: &RawRecord| with_identity_of_original(formats.get(origin), place, record, delivered);
        if let Mapped::Record(mapped) = &mut mapped {
            if let Some(copy) = as_original(&mapped.record) {
                mapped.record = copy;
            }
        } else if let Some(copy) = as_original(record) {
            return Mapped::Record(Box::new(MappedRecord { record: copy, ..MappedRecord::default() }));
        }
        mapped
    }

    /// Whether this is a forwarded event whose original the inbox may know as a message of another type than `kind`.
    pub(super) fn is_known_as_other_type(
        &self,
        history: &History,
        formats: &Formats,
        place: &RecordOffset,
        record: &RawRecord,
        kind: &str,
    ) -> bool {
        let Some(origin) = forwarded_from(record) else { return false };
        if let Some(own) = cloud_event_type(record)
            && own != kind
            && (self.belongs_elsewhere(&place.topic, own) || history.has_on_other_topic(own, &place.topic))
        {
            return true;
        }
        if !self.has_consumed(history, origin) {
            return false;
        }
        let original = self.map_by_format(formats, &on_topic(origin, place), record);
        delivered_type(&original, record).as_deref() != Some(kind)
    }

    fn has_consumed(&self, history: &History, topic: &str) -> bool {
        history.has_topic(topic) || self.service.topology().routes.iter().any(|route| route.consumes.topic == topic)
    }

    fn map_by_format(&self, formats: &Formats, place: &RecordOffset, record: &RawRecord) -> Mapped {
        let Some(format) = formats.get(&place.topic) else { return Mapped::Unchanged };
        let mut mapped = match format.map(place, record) {
            Mapped::Record(mapped) => mapped,
            other => return other,
        };
        let is_tombstone = record.payload.is_none() && format.type_of_tombstones().is_some();
        let mistake = match mapped.other_type {
            Some(_) => self.choose_type(&mut mapped, &place.topic).err(),
            // only its key has changed
            None if !format.reads_plain_records() && !is_tombstone => None,
            None => self.skips_all(&place.topic, format),
        };
        if mapped.lacks_id {
            self.warn_of_missing_id(place);
        }
        mistake.map_or(Mapped::Record(mapped), Mapped::Unreadable)
    }

    /// Prefers a type that has a handler on this topic, and then one that has a handler on another.
    fn choose_type(&self, mapped: &mut MappedRecord, topic: &str) -> Result<(), String> {
        mapped.choose_type(|kind| self.has_handler(topic, kind))?;
        if cloud_event_type(&mapped.record).is_some_and(|kind| self.has_handler(topic, kind)) {
            return Ok(());
        }
        mapped.choose_type(|kind| self.belongs_elsewhere(topic, kind))
    }

    /// Breaks when it is stopped while the store is unavailable.
    pub(super) async fn apply_formats(&self, deliveries: Vec<Delivery>) -> ControlFlow<(), Vec<Received>> {
        self.refresh_formats(&deliveries).await?;
        let formats = lock(&self.formats.stored).clone();
        let history = lock(&self.formats.history).clone();
        Box::pin(self.report_copied_headers(&deliveries, &formats)).await?;
        let mut contradictions = incidents::Contradictions::new();
        let mut received = Vec::with_capacity(deliveries.len());
        for delivery in deliveries {
            let mapped = self.map(&history, &formats, &delivery.place, &delivery.record);
            self.formats.noticed.compare(&formats, &delivery, &mapped, &mut contradictions);
            received.push(self.apply_format(&formats, &history, delivery, mapped));
        }
        Box::pin(self.report_contradictions(contradictions)).await?;
        Box::pin(self.report_missing_ids()).await?;
        ControlFlow::Continue(received)
    }

    fn apply_format(&self, formats: &Formats, history: &History, mut delivery: Delivery, mapped: Mapped) -> Received {
        let mut aliases = Vec::new();
        if !formats.is_empty()
            && let Some(kind) = delivered_type(&mapped, &delivery.record)
        {
            aliases = self.on_other_topics(history, formats, &delivery, &kind);
        }
        match mapped {
            Mapped::Unchanged => Received::Record(delivery, aliases),
            Mapped::Skipped => Received::Skipped(delivery.place),
            Mapped::Unreadable(why) => {
                if wire::decode(&delivery.place.topic, &delivery.record).is_ok() {
                    delivery.record.headers.push((wire::UNMAPPED.to_owned(), "".into()));
                }
                Received::Unreadable(delivery, why)
            }
            Mapped::Record(mapped) => {
                aliases.extend(mapped.cloud_event);
                Received::Record(Delivery { record: mapped.record, ..delivery }, aliases)
            }
        }
    }
}

/// The type with which a record is delivered.
fn delivered_type(mapped: &Mapped, record: &RawRecord) -> Option<String> {
    let delivered = match mapped {
        Mapped::Record(mapped) => &mapped.record,
        Mapped::Unchanged => record,
        _ => return None,
    };
    cloud_event_type(delivered).map(str::to_owned)
}

fn on_topic(topic: &str, place: &RecordOffset) -> RecordOffset {
    RecordOffset { topic: topic.to_owned(), ..place.clone() }
}
