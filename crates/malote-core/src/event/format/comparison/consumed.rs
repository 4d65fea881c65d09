//! Finds the signs that a format would give other producers' records a wrong type or identity, which no error would reveal.

use super::{foreign, header_names, header_values, is_incidental, quoted, sentences};
use crate::event::{
    Envelope, RawRecord, RecordFormat, RecordOffset,
    format::{
        Mapped,
        mapping::has_other_key,
        proposal::{ID_HEADERS, TYPE_FIELDS, find_header},
        propose,
        values::{connect_value, field},
    },
    pattern, wire,
};
use std::collections::{BTreeMap, BTreeSet};

/// End the names of headers that may hold a type, in lower case.
const TYPE_WORDS: [&str; 6] = ["type", "typeid__", "name", "event", "kind", "class"];

/// NestJS and Spring Kafka put this header on a request.
const REPLY_PARTITION: &str = "kafka_replyPartition";

/// Says how a consumer of the `handled` types may misread the other producers' among `records`.
pub fn misreadings(topic: &str, format: Option<&RecordFormat>, handled: &[&str], records: &[RawRecord]) -> Vec<String> {
    let records = foreign(records);
    let plain = Vec::from_iter(records.iter().copied().filter(|record| wire::decode(topic, record).is_err()));
    let events = Vec::from_iter((0..).zip(&records).filter_map(|(offset, record)| read(topic, format, offset, record)));
    let of_format = match format {
        Some(format) => vec![
            unread_type(topic, format, &plain),
            replaced_types(topic, format, &records),
            unread_id(topic, format, &plain),
            ambiguous_type(topic, format, handled, &records),
            keyless(&records),
            unreadable(topic, format, &plain),
        ],
        None => vec![plain.first().map(|record| without_format(topic, record)), unordered(topic, &records)],
    };
    sentences(
        topic,
        of_format.into_iter().chain([
            shared_id(&events),
            wrapped_values(&events),
            other_keys(topic, format.is_some(), &records),
            unhandled_types(format, handled, &events),
        ]),
    )
}

/// For a topic with one partition, says so if its consumers have seen the records of different keys in one order.
pub fn total_order(topic: &str, records: &[RawRecord]) -> Option<String> {
    let keys = BTreeSet::from_iter(foreign(records).into_iter().filter_map(|record| record.key.as_ref()));
    let says = "have several keys in one partition. Most consumers handle those in their order, but malote handles keys in parallel. \
                If a handler depends on the order of different keys, see \"Prepare\" in the manual's page on takeovers";
    sentences(topic, [(keys.len() > 1).then(|| says.to_owned())]).pop()
}

/// Says so if requests name a partition for their replies, and `has_partition_header` is false for the topic of those.
pub fn reply_partitions(
    topic: &str,
    records: &[RawRecord],
    has_partition_header: impl Fn(&str) -> bool,
) -> Vec<String> {
    let requests = foreign(records).into_iter().filter(|record| wire::header(record, REPLY_PARTITION).is_some());
    let reply_topic = |record| str::from_utf8(wire::header(record, "kafka_replyTopic")?).ok();
    let names =
        requests.map(|record| reply_topic(record).filter(|name| wire::verbatim::is_topic(name)).unwrap_or("TOPIC"));
    let lacking = BTreeSet::from_iter(names).into_iter().filter(|name| !has_partition_header(name));
    let says = lacking.map(|name| {
        Some(format!(
            "have the header {REPLY_PARTITION}, so their sender misses a reply in any other partition. Pass that header on with each \
             reply, and add partition_header.{name}={REPLY_PARTITION} to the transport's URL"
        ))
    });
    sentences(topic, says)
}

fn read(topic: &str, format: Option<&RecordFormat>, offset: i64, record: &RawRecord) -> Option<Envelope> {
    let place = RecordOffset { topic: topic.to_owned(), partition: 0, offset, assignment: 0 };
    match format.map_or(Mapped::Unchanged, |format| format.map(&place, record)) {
        Mapped::Unchanged => wire::decode(topic, record).ok(),
        Mapped::Record(mapped) => wire::decode(topic, &mapped.record).ok(),
        Mapped::Skipped | Mapped::Unreadable(_) => None,
    }
}

fn without_format(topic: &str, record: &RawRecord) -> String {
    let settings = propose(topic, record).join(", ");
    format!(
        "are not CloudEvents, and would become dead letters. Give the topic a format; {{ {settings} }} fits one of them"
    )
}

fn is_keyless(record: &RawRecord) -> bool {
    record.key.as_ref().is_none_or(|key| key.is_empty())
}

fn unordered(topic: &str, records: &[&RawRecord]) -> Option<String> {
    records.iter().any(|record| is_keyless(record) && wire::decode(topic, record).is_ok()).then(|| {
        "include some without a key, which would be handled in any order. To keep their partition's order, give the topic the format \
         `cloudevents`"
            .into()
    })
}

fn other_keys(topic: &str, has_format: bool, records: &[&RawRecord]) -> Option<String> {
    let differs = |record: &&RawRecord| wire::decode(topic, record).is_ok_and(|event| has_other_key(record, &event));
    let consequence = match has_format {
        true => "They are ordered only by their key, and a handler finds the attribute as `maloteoriginalkey`",
        false => {
            "They are ordered only by that attribute. To keep the order of their keys, give the topic the format `cloudevents`"
        }
    };
    records
        .iter()
        .any(differs)
        .then(|| format!("have an attribute `partitionkey` that differs from their key. {consequence}"))
}

fn wrapped_values(events: &[Envelope]) -> Option<String> {
    let is_wrapped = |event: &Envelope| event.payload != "null" && connect_value(&event.payload) != event.payload;
    events.iter().any(is_wrapped).then(|| {
        "have values in a JSON string, or in the envelope of Kafka Connect's converter, which a handler would get as they are. The \
         format `debezium` unwraps them"
            .into()
    })
}

fn keyless(records: &[&RawRecord]) -> Option<String> {
    let count = records.iter().filter(|record| is_keyless(record)).count();
    let with_others =
        if count < records.len() { " It keeps no order between those and the ones with a key." } else { "" };
    (count > 0).then(|| {
        format!(
            "include some without a key. Most consumers block their partition during a retry, but malote lets later records pass.\
             {with_others} If a handler depends on their order, see \"Prepare\" in the manual's page on takeovers"
        )
    })
}

fn unreadable(topic: &str, format: &RecordFormat, records: &[&RawRecord]) -> Option<String> {
    let place = RecordOffset { topic: topic.to_owned(), partition: 0, offset: 0, assignment: 0 };
    records.iter().find_map(|record| match format.map(&place, record) {
        Mapped::Unreadable(why) => {
            Some(format!("include some that would become dead letters, such as one with this reason: {why}"))
        }
        _ => None,
    })
}

/// A CloudEvent that looks like a row of an outbox table gets the constant type.
fn replaced_types(topic: &str, format: &RecordFormat, records: &[&RawRecord]) -> Option<String> {
    let kind = format.constant_type(topic)?;
    let is_replaced =
        |record: &&RawRecord| read(topic, Some(format), 0, record).is_some_and(|event| event.kind == kind);
    let own_events = records.iter().copied().filter(is_replaced).filter_map(|record| wire::decode(topic, record).ok());
    let own_types = Vec::from_iter(own_events.map(|event| event.kind));
    let mut replaced = BTreeSet::from_iter(own_types.iter().map(String::as_str));
    replaced.retain(|own| *own != kind && !format.types.contains_key(*own));
    (!replaced.is_empty()).then(|| {
        format!(
            "include CloudEvents of the types {}, but the format gives them the type {kind}. To keep their own, set `type_header = \"ce_type\"`",
            quoted(&replaced)
        )
    })
}

/// A format with one type for all records would give one handler the records of every type.
fn unread_type(topic: &str, format: &RecordFormat, records: &[&RawRecord]) -> Option<String> {
    let kind = format.constant_type(topic)?;
    let names_type = |header: &&str| {
        let name = header.to_ascii_lowercase();
        let is_like_type = TYPE_WORDS.iter().any(|word| name.ends_with(word)) && !name.contains("content");
        is_like_type || header_values(records, header).iter().any(|value| format.types.contains_key(*value))
    };
    let payloads = Vec::from_iter(records.iter().filter_map(|record| Some(format.unwrap(record.payload.as_ref()?))));
    let candidates = header_names(records).into_iter().filter(|name| !is_incidental(name)).filter(names_type);
    let in_header =
        candidates.min_by_key(|name| !name.to_ascii_lowercase().contains("type")).map(|name| ("header", name));
    let has_field = |name: &&str| payloads.iter().any(|payload| field(payload, name).is_some());
    let (part, name) = in_header.or_else(|| {
        Some(("field", TYPE_FIELDS.into_iter().chain(["event", "eventName", "event_name", "kind"]).find(has_field)?))
    })?;
    Some(format!(
        "have the {part} {name:?}, but the format gives all of them the type {kind}. If that {part} names the event's type, set `type_{part}`"
    ))
}

/// A CloudEvent that contradicts a constant type becomes a dead letter.
fn ambiguous_type(topic: &str, format: &RecordFormat, handled: &[&str], records: &[&RawRecord]) -> Option<String> {
    let place = RecordOffset { topic: topic.to_owned(), partition: 0, offset: 0, assignment: 0 };
    let why = records.iter().find_map(|record| match format.map(&place, record) {
        Mapped::Record(mut mapped) => {
            mapped.choose_type(|kind| handled.iter().any(|name| pattern::matches(name, kind))).err()
        }
        _ => None,
    })?;
    Some(format!("include some that would become dead letters: {why}"))
}

/// A header that different records share is no ID.
fn unread_id(topic: &str, format: &RecordFormat, records: &[&RawRecord]) -> Option<String> {
    let name = records.iter().find_map(|record| find_header(record, &ID_HEADERS))?;
    let proposed = format.clone().id_header(name);
    let events =
        Vec::from_iter((0..).zip(records).filter_map(|(offset, record)| read(topic, Some(&proposed), offset, record)));
    (format.id.is_none() && shared_id(&events).is_none()).then(|| {
        format!("have the header {name:?}, but the format names no ID, so duplicates are not detected. If no two events share it, as when the previous consumer has recognised duplicates by it, set `id_header`")
    })
}

/// A true duplicate has the same key, type and payload.
fn shared_id(events: &[Envelope]) -> Option<String> {
    let mut contents = BTreeMap::new();
    let mut differing = events.iter().filter(|event| {
        let content = (&event.key, &event.kind, &event.payload);
        *contents.entry((&event.source, event.id)).or_insert(content) != content
    });
    differing.next().map(|_| {
        "include different events with one ID, of which only the first would be handled. Take the ID from a place that identifies the \
         event, and not an entity"
            .into()
    })
}

/// Skipping a type is ordinary, unless a handler gets nothing at the same time. With a format, the previous consumer may have handled it
/// as a subclass.
fn unhandled_types(format: Option<&RecordFormat>, handled: &[&str], events: &[Envelope]) -> Option<String> {
    let found = BTreeSet::from_iter(events.iter().map(|event| event.kind.as_str()));
    let mut skipped = found.clone();
    skipped.retain(|kind| !handled.iter().any(|name| pattern::matches(name, kind)));
    let mut idle = BTreeSet::from_iter(handled.iter().copied());
    idle.retain(|name| !found.iter().any(|kind| pattern::matches(name, kind)));
    if !skipped.is_empty() && !idle.is_empty() {
        return Some(format!(
            "have the types {}, which have no handler, and none has the type {}. If those are the same events, map the names in the \
             format's `types`",
            quoted(&skipped),
            quoted(&idle)
        ));
    }
    let format = format.filter(|format| format.reads_plain_records() && format.constant_type("").is_none())?;
    skipped.retain(|kind| !format.maps_to_itself(kind));
    (!skipped.is_empty()).then(|| {
        format!(
            "have the types {}, which have no handler and would be skipped. In the format's `types`, map each to a handled type, or to \
             itself if the previous consumer has ignored it",
            quoted(&skipped)
        )
    })
}
