//! An event and its unchanged copies on other topics, as a mirror or a filter writes them.
//!
//! A format makes an event's identity depend on its topic. So the inbox recognises a copy only if it is asked for the identity that the
//! event has on the other topic.

use super::{FORWARDED, Mapped, RecordFormat, cloud_event_type, forwarded_from, has_copied_headers};
use crate::event::{RawRecord, RecordOffset, wire};

/// Maps the CloudEvent at `place` as if it had been received on `topic`, which has this format. `None` if the record is no unchanged
/// CloudEvent, if it could not have the type `kind` there, or if another event could have that identity.
pub fn map_as_on(
    topic: &str,
    format: Option<&RecordFormat>,
    place: &RecordOffset,
    record: &RawRecord,
    kind: &str,
) -> Option<RawRecord> {
    if cloud_event_type(record).is_none() || has_copied_headers(record) {
        return None;
    }
    let origin = forwarded_from(record).unwrap_or(&place.topic);
    let mut copy = record.clone();
    copy.headers.retain(|(name, _)| name != FORWARDED);
    if topic != origin {
        copy.headers.push((FORWARDED.to_owned(), origin.to_owned().into()));
    }
    let there = RecordOffset { topic: topic.to_owned(), ..place.clone() };
    let mapped = match format.map_or(Mapped::Unchanged, |format| format.map(&there, &copy)) {
        Mapped::Unchanged => copy,
        Mapped::Record(mut mapped) => {
            mapped.choose_type(|candidate| candidate == kind).ok()?;
            mapped.record
        }
        Mapped::Skipped | Mapped::Unreadable(_) => return None,
    };
    // Two topics may each number their records from 1, so such an ID identifies the event only on a topic that it has been on.
    let has_been_there = topic == origin || topic == place.topic;
    let keeps_its_id = wire::header(&mapped, "ce_id") == wire::header(record, "ce_id");
    (cloud_event_type(&mapped) == Some(kind) && (has_been_there || keeps_its_id)).then_some(mapped)
}
