//! Maps a record by its topic's format. Inboxes store the resulting identities, so their derivation can never change.

use super::{
    Location, RecordFormat, Tombstones, TypeSource, Values,
    values::{connect_key, connect_value},
};
use crate::event::{
    Envelope, GIVEN_ID, ORIGINAL_ID, RawRecord, RecordOffset,
    wire::{
        self, Malformed,
        record_time::{self, RECORD_TIME},
        verbatim,
    },
};
use bytes::Bytes;
use chrono::{DateTime, SecondsFormat};
use serde_json::json;
use uuid::{Builder, Uuid};

/// The header with which a transport marks a record to which another program has copied the headers of one of malote's.
pub const COPIED_HEADERS: &str = "malote-copied-headers";
/// The same for one of malote's records that another program has passed on to this topic, with its key and value. It holds the
/// original topic.
pub const FORWARDED: &str = "malote-forwarded";
/// The same for each header that another program has added to one of malote's records, or has changed. It holds that header's name.
pub const ADDED_HEADER: &str = "malote-added-header";
/// The attribute that keeps a `partitionkey` which the record's key has replaced.
const ORIGINAL_KEY: &str = "maloteoriginalkey";
/// Begins the attributes of a saga's messages.
const SAGA_ATTRIBUTES: &str = "malotesaga";

/// The source of the events that are mapped from a topic's records.
pub fn topic_source(topic: &str) -> String {
    format!("topic:{topic}")
}

/// What a format makes of a record.
#[derive(Debug, PartialEq)]
pub enum Mapped {
    /// It is read as it would be without a format.
    Unchanged,
    /// A tombstone that is to be skipped.
    Skipped,
    /// It lacks something that the format needs; with the reason.
    Unreadable(String),
    /// It is replaced by this record.
    Record(Box<MappedRecord>),
}

/// A record in malote's own wire format.
#[derive(Debug, Default, PartialEq)]
pub struct MappedRecord {
    /// It keeps the original's other headers.
    pub record: RawRecord,
    /// The original, if that is a CloudEvent with another identity. An inbox may know it by that one.
    pub cloud_event: Option<Envelope>,
    /// A second type that it has, if it is a CloudEvent.
    pub other_type: Option<OtherType>,
    /// Whether it has no ID in the format's place, so that other programs know only its position.
    pub is_positional: bool,
    /// Whether the format names an ID that this record, which is no tombstone, should have had.
    pub lacks_id: bool,
}

/// The type that a mapped CloudEvent has not been given.
#[derive(Debug, PartialEq)]
pub enum OtherType {
    /// Its own, which the format has replaced.
    Own(String),
    /// The one that the format gives all records. The event may be such a record under a new name, or a different event.
    Constant(String),
}

impl MappedRecord {
    /// Gives a CloudEvent its own type back, if only that one `is_handled`. Otherwise a format for another producer's records would
    /// make the consumer skip events that it has handled so far. Fails if a skip and a delivery could both be wrong.
    pub fn choose_type(&mut self, is_handled: impl Fn(&str) -> bool) -> Result<(), String> {
        let Some((_, kind)) = self.record.headers.iter_mut().rfind(|(name, _)| name == "ce_type") else {
            return Ok(());
        };
        let given = String::from_utf8_lossy(kind).into_owned();
        match &self.other_type {
            _ if is_handled(&given) => {}
            Some(OtherType::Own(own)) if is_handled(own) => *kind = own.clone().into(),
            Some(OtherType::Constant(constant)) if is_handled(constant) => {
                return Err(format!(
                    "the topic's format gives every record the type {constant}, but this is a CloudEvent of the type {given}, which has \
                     no handler. In the format's `types`, map {given} to {constant} to handle it, or to itself to skip it"
                ));
            }
            _ => {}
        }
        Ok(())
    }
}

/// Whether it is a saga's command, reply, signal or timer.
pub fn is_saga_message(event: &Envelope) -> bool {
    event.headers.iter().any(|(name, _)| name.starts_with(SAGA_ATTRIBUTES))
}

/// Whether a transport has found that its attributes belong to another record.
pub fn has_copied_headers(record: &RawRecord) -> bool {
    wire::header(record, COPIED_HEADERS).is_some()
}

/// Whether a format may identify it by its position and time.
pub fn may_be_plain(record: &RawRecord) -> bool {
    let has = |wanted: &str| record.headers.iter().any(|(name, _)| name == wanted);
    let has_text = |name| has(name) && wire::header(record, name).is_some_and(|value| !value.trim_ascii().is_empty());
    has(COPIED_HEADERS)
        || has(ADDED_HEADER)
        || ![wire::SPEC_VERSION, "ce_id", "ce_source", "ce_type"].into_iter().all(has_text)
}

/// The type of a CloudEvent in binary mode.
pub fn cloud_event_type(record: &RawRecord) -> Option<&str> {
    str::from_utf8(wire::header(record, "ce_type")?).ok()
}

/// The topic to which malote has published it, if another program has passed it on unchanged.
pub fn forwarded_from(record: &RawRecord) -> Option<&str> {
    str::from_utf8(wire::header(record, FORWARDED)?).ok()
}

/// Whether it has a position in malote's outbox. Other producers use that attribute too, but do not pad it like this.
pub(super) fn is_from_outbox(record: &RawRecord) -> bool {
    wire::header(record, "ce_sequence").is_some_and(|sequence| sequence.len() == 20 && sequence.starts_with(b"0"))
}

/// Whether a record has anything that malote does not write itself, so that a format may apply to it.
pub fn is_foreign(record: &RawRecord) -> bool {
    let is_own = |name: &str| {
        name.starts_with("ce_") || matches!(name, "content-type" | "traceparent" | "tracestate" | RECORD_TIME)
    };
    may_be_plain(record) || !record.headers.iter().all(|(name, _)| is_own(name))
}

impl RecordFormat {
    /// Maps the record at `place`.
    #[doc(hidden)]
    pub fn map(&self, place: &RecordOffset, record: &RawRecord) -> Mapped {
        if wire::header(record, wire::UNMAPPED).is_some() {
            let mut record = record.clone();
            record.headers.retain(|(name, _)| !name.eq_ignore_ascii_case(wire::UNMAPPED));
            return match self.map(place, &record) {
                Mapped::Unchanged => Mapped::Record(Box::new(MappedRecord { record, ..MappedRecord::default() })),
                mapped => mapped,
            };
        }
        // A stream processor passes its input's headers on, so their attributes describe another record.
        if self.reads_plain_records() && (has_copied_headers(record) || self.is_retyped(record)) {
            return self.map_plain(place, record);
        }
        match wire::decode(&place.topic, record) {
            Ok(event) => self.map_cloud_event(record, event),
            Err(Malformed::Missing(wire::SPEC_VERSION)) => self.map_plain(place, record),
            // Debezium can be told to write some attributes, and a payload may have a field `specversion`
            Err(Malformed::Missing(_)) if self.reads_plain_records() => self.map_plain(place, record),
            Err(_) => Mapped::Unchanged,
        }
    }

    /// Whether another program has passed one of malote's records on with another type in its header, and so as another event.
    pub(super) fn is_retyped(&self, record: &RawRecord) -> bool {
        let TypeSource::At(location @ Location::Header(header)) = &self.kind else { return false };
        let is_added =
            |(mark, name): &(String, Bytes)| mark == ADDED_HEADER && name.eq_ignore_ascii_case(header.as_bytes());
        let own_type = || cloud_event_type(record).map(|name| self.mapped_type(name.to_owned()));
        record.headers.iter().any(is_added)
            && location.read(record, &[]).is_some_and(|name| Some(self.mapped_type(name)) != own_type())
    }

    /// Suppose that an old relay and malote's have both sent a row. Only malote's record is a CloudEvent, but both have the ID that
    /// the format names, so that ID decides. A saga's message keeps its own identity, on which its proofs depend.
    fn map_cloud_event(&self, record: &RawRecord, event: Envelope) -> Mapped {
        if is_saga_message(&event) {
            return Mapped::Unchanged;
        }
        let mut mapped = event.clone();
        // In structured mode, the payload is only the value's `data`, where `id` or `type` may describe an entity.
        let value = record.payload.as_ref().map(|value| self.unwrap(value)).unwrap_or_default();
        let read_id = self.id.as_ref().and_then(|id| id.read(record, &value));
        let is_positional = read_id.is_none();
        let id = self.id_of_cloud_event(record, &event, read_id);
        // The attribute `partitionkey` may differ from the record's key, but other consumers rely on the order of the latter.
        let record_key = record.key.as_ref().and_then(|key| self.key_text(key));
        let named_key = || self.key_text(event.key.as_bytes()).filter(|_| id.is_some());
        mapped.key = record_key.or_else(named_key).unwrap_or(mapped.key);
        if has_other_key(record, &event) && mapped.key != event.key {
            mapped.headers.retain(|(name, _)| name != ORIGINAL_KEY);
            mapped.headers.push((ORIGINAL_KEY.into(), event.key.clone()));
        }
        if let Some(id) = &id {
            mapped.payload = self.unwrap(&event.payload);
            mapped.source = topic_source(&event.topic);
            mapped.id = wire::event_id(id, &mapped.source);
            if mapped.id != event.id && event.headers.iter().all(|(name, _)| name != ORIGINAL_ID) {
                mapped.headers.push((ORIGINAL_ID.into(), event.id.to_string()));
            }
        }
        // a constant type says nothing about the event, so it replaces only a row's
        let may_have_plain_copy = match self.kind {
            TypeSource::At(_) => id.is_some() && event.sequence.is_none(),
            TypeSource::Topic | TypeSource::Fixed(_) => id.is_some() && is_row(record, &event),
        };
        let other_type;
        match (&record.payload, &self.tombstones) {
            (None, Tombstones::Skip) => return Mapped::Skipped,
            (None, Tombstones::Deliver(kind)) => {
                (mapped.kind, mapped.payload, other_type) = (kind.clone(), key_payload(Some(&mapped.key)), None);
                mapped.content_type = "application/json".into();
            }
            _ if id.is_none() && self.values == Values::Unreadable => {
                if mapped.key == event.key {
                    return Mapped::Unchanged;
                }
                let record = encode_with_headers_of(record, mapped);
                return Mapped::Record(Box::new(MappedRecord { record, ..MappedRecord::default() }));
            }
            _ => (mapped.kind, other_type) = self.types_of(record, &value, &mapped, may_have_plain_copy),
        }
        // a service may consume both topics, and two publishers may use one ID
        if id.is_none() && self.reads_plain_records() && forwarded_from(record).is_some() {
            mapped.source = format!("{}/{}", topic_source(&event.topic), event.source);
            mapped.source.extend(self.label(record).map(|label| format!("#{}", label.simple())));
        }
        let record = if mapped == event { record.clone() } else { encode_with_headers_of(record, mapped.clone()) };
        let cloud_event = (mapped.source != event.source).then_some(event);
        Mapped::Record(Box::new(MappedRecord { record, cloud_event, other_type, is_positional, lacks_id: false }))
    }

    fn id_of_cloud_event(&self, record: &RawRecord, event: &Envelope, read: Option<String>) -> Option<String> {
        // The field `id` is the event's ID in structured mode. In binary mode it would be the payload's, which is often an entity's.
        // Only a row of an outbox table keeps that, because another relay's copy of it has no attributes.
        if matches!(&self.id, Some(Location::Field(path)) if path == "id")
            && !is_row(record, event)
            && let Some(own) = wire::header(record, "ce_id")
        {
            return wire::key_text(own);
        }
        // An event of malote's outbox gets the ID that a relay with this format writes, so that it does not matter which relay has
        // sent it. Another relay writes none, or the one that `publish` was given, which events of several types may share.
        let given = event.headers.iter().find(|(name, _)| name == GIVEN_ID).map(|(_, id)| id);
        let is_named_id = matches!(&self.id, Some(Location::Header(name)) if name.eq_ignore_ascii_case("id"));
        let given = given.filter(|_| is_named_id && wire::header(record, wire::CHOSEN_ID).is_none());
        let lacks_header = matches!(self.id, Some(Location::Header(_))) && (read.is_none() || read.as_ref() == given);
        if lacks_header && event.sequence.is_some() { Some(event.id.to_string()) } else { read }
    }

    /// The type that a CloudEvent gets, and the other one. If it `may_have_plain_copy`, both must get the same.
    fn types_of(
        &self,
        record: &RawRecord,
        value: &[u8],
        event: &Envelope,
        may_have_plain_copy: bool,
    ) -> (String, Option<OtherType>) {
        let own = event.kind.clone();
        let is_in_field = matches!(self.kind, TypeSource::At(Location::Field(_)));
        let name = match self.constant_type(&event.topic) {
            Some(constant) if !may_have_plain_copy && !self.types.contains_key(&own) => {
                return (own, Some(OtherType::Constant(constant.to_owned())));
            }
            Some(_) if !may_have_plain_copy => own.clone(),
            // In binary mode, the value is only the event's data, where the field may describe an entity.
            None if is_in_field && !may_have_plain_copy && self.types.contains_key(&own) => own.clone(),
            _ => self.type_name(&event.topic, record, value).unwrap_or_else(|_| own.clone()),
        };
        (self.mapped_type(name), Some(OtherType::Own(own)))
    }

    fn map_plain(&self, place: &RecordOffset, record: &RawRecord) -> Mapped {
        let key = record.key.as_ref().and_then(|key| self.key_text(key));
        let (kind, payload) = match (&record.payload, &self.tombstones) {
            (None, Tombstones::Skip) => return Mapped::Skipped,
            (None, Tombstones::Deliver(kind)) => (kind.clone(), key_payload(key.as_deref())),
            (None, Tombstones::Unreadable) => {
                return Mapped::Unreadable(
                    "a tombstone: the topic's format must skip tombstones, or give them a type".into(),
                );
            }
            (Some(_), _) if self.values == Values::Unreadable => return Mapped::Unchanged,
            (Some(value), _) => {
                let payload = self.unwrap(value);
                match self.type_name(&place.topic, record, &payload) {
                    Ok(name) => (self.mapped_type(name), payload),
                    Err(why) => return Mapped::Unreadable(why),
                }
            }
        };
        // a tombstone's payload is malote's own, and has no ID
        let own_payload = if record.payload.is_some() { &payload[..] } else { &[] };
        let id = self.id.as_ref().and_then(|id| id.read(record, own_payload));
        let is_positional = id.is_none();
        let millis = record_time::millis(record).unwrap_or(0);
        let time = DateTime::from_timestamp_millis(millis).unwrap_or_default();
        let attributes = [
            (wire::SPEC_VERSION, Some("1.0".to_owned())),
            ("ce_id", Some(id.unwrap_or_else(|| positional_id(place, millis, record).to_string()))),
            ("ce_source", Some(topic_source(&place.topic))),
            ("ce_type", Some(kind)),
            ("ce_time", Some(time.to_rfc3339_opts(SecondsFormat::Millis, true))),
            ("ce_partitionkey", key),
            ("content-type", record.payload.is_none().then(|| "application/json".to_owned())),
        ];
        let mut headers = Vec::from_iter(own_headers(record));
        if !has_copied_headers(record) && !self.is_retyped(record) {
            headers.extend(record.headers.iter().filter(|(name, _)| is_extension(name)).cloned());
        }
        headers.extend(attributes.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?.into()))));
        let lacks_id = is_positional && self.id.is_some() && record.payload.is_some();
        let record = RawRecord { key: record.key.clone(), headers, payload: Some(payload) };
        Mapped::Record(Box::new(MappedRecord { record, cloud_event: None, other_type: None, is_positional, lacks_id }))
    }

    pub(super) fn unwrap(&self, bytes: &Bytes) -> Bytes {
        if self.values == Values::Connect { connect_value(bytes) } else { bytes.clone() }
    }

    fn key_text(&self, key: &[u8]) -> Option<String> {
        if self.values == Values::Connect { wire::key_text(&connect_key(key)) } else { wire::key_text(key) }
    }

    /// The type as the record has it, or why it has none.
    fn type_name(&self, topic: &str, record: &RawRecord, payload: &[u8]) -> Result<String, String> {
        match &self.kind {
            TypeSource::Topic => Ok(topic.to_owned()),
            TypeSource::Fixed(name) => Ok(name.clone()),
            TypeSource::At(location) => location
                .read(record, payload)
                .ok_or_else(|| format!("the topic's format takes the type from {location}, which this record lacks")),
        }
    }

    fn mapped_type(&self, name: String) -> String {
        self.types.get(&name).cloned().unwrap_or(name)
    }
}

/// Whether an event's attribute `partitionkey` differs from its record's key.
pub(super) fn has_other_key(record: &RawRecord, event: &Envelope) -> bool {
    record.key.as_ref().and_then(|key| wire::key_text(key)).is_some_and(|key| key != event.key)
}

/// Whether malote's relay has read it from an outbox table. Releases before 0.7.0 write no mark, but a layout of their own, with the
/// row's ID and the event ID that follows from it.
fn is_row(record: &RawRecord, event: &Envelope) -> bool {
    let row_id = wire::header(record, "id").and_then(|id| str::from_utf8(id).ok());
    let is_of_earlier_release = || {
        wire::has_own_layout(record) && row_id.is_some_and(|id| verbatim::row_event_id(&event.source, id) == event.id)
    };
    event.sequence.is_none() && (wire::header(record, wire::ROW).is_some() || is_of_earlier_release())
}

fn encode_with_headers_of(record: &RawRecord, mut event: Envelope) -> RawRecord {
    // the record keeps them as they are
    event.headers.retain(|(name, _)| name != wire::RECORD_HEADERS);
    let RawRecord { headers, payload, .. } = wire::encode(&event);
    let is_replaced = |name: &str| headers.iter().any(|(new, _)| new.eq_ignore_ascii_case(name));
    let mut all = Vec::from_iter(own_headers(record).filter(|(name, _)| !is_replaced(name)));
    all.extend(headers);
    RawRecord { key: record.key.clone(), headers: all, payload }
}

/// The headers that are no CloudEvents attributes, nor a transport's.
fn own_headers(record: &RawRecord) -> impl Iterator<Item = (String, Bytes)> {
    let is_own = |name: &str| {
        wire::attribute(name).is_none() && ![RECORD_TIME, COPIED_HEADERS, FORWARDED, ADDED_HEADER].contains(&name)
    };
    record.headers.iter().filter(move |(name, _)| is_own(name)).cloned()
}

/// Whether a header holds an attribute that only the application reads, such as `subject`.
pub(super) fn is_extension(header: &str) -> bool {
    const INTERPRETED: [&str; 8] =
        ["specversion", "id", "source", "type", "time", "partitionkey", "sequence", "datacontenttype"];
    wire::attribute(header).is_some_and(|name| !INTERPRETED.contains(&&*name) && !name.starts_with("malote"))
}

fn key_payload(key: Option<&str>) -> Bytes {
    json!({ "key": key }).to_string().into()
}

/// A recreated topic has the same positions again, so time and content count too. As a UUIDv7, the ID takes one inbox row, in the
/// partition of its day.
fn positional_id(place: &RecordOffset, millis: i64, record: &RawRecord) -> Uuid {
    let position = format!("{} {} {} {millis}", place.topic, place.partition, place.offset);
    let mut hash = Uuid::new_v5(&Uuid::NAMESPACE_URL, position.as_bytes());
    for part in [&record.key, &record.payload] {
        hash = Uuid::new_v5(&hash, part.as_deref().unwrap_or_default());
    }
    let [.., a, b, c, d, e, f, g, h, i, j] = hash.into_bytes();
    Builder::from_unix_timestamp_millis(millis.unsigned_abs(), &[a, b, c, d, e, f, g, h, i, j]).into_uuid()
}
