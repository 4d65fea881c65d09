//! Tells malote's own records from those to which another program has copied their headers, as Kafka Streams does by default.
//!
//! Each record gets a checksum of its key and value, followed by its topic. A mirror or a filter changes only the topic.

use crc::{CRC_32_ISCSI, Crc, Table};
use malote_core::{
    RawRecord,
    internal::formats::{COPIED_HEADERS, FORWARDED},
};

pub(crate) const HEADER: &str = "malote-checksum";

static CRC_32C: Crc<u32, Table<16>> = Crc::<u32, Table<16>>::new(&CRC_32_ISCSI);

/// Records stay in topics, so this computation can never change.
pub(crate) fn of(topic: &str, key: Option<&[u8]>, value: Option<&[u8]>) -> String {
    let mut content = CRC_32C.digest();
    for part in [key, value].map(Option::unwrap_or_default) {
        content.update(&(part.len() as u64).to_be_bytes());
        content.update(part);
    }
    format!("{:08x} {topic}", content.finalize())
}

/// Removes a received record's checksum, and marks the record if that does not match.
pub(crate) fn verify(topic: &str, record: &mut RawRecord) {
    const BEFORE_TOPIC: usize = 9;
    let Some((_, sent)) = record.headers.extract_if(.., |(name, _)| name == HEADER).last() else { return };
    let own = of(topic, record.key.as_deref(), record.payload.as_deref());
    if own.as_bytes() != sent {
        record.headers.push(match sent.starts_with(&own.as_bytes()[..BEFORE_TOPIC]) {
            true => (FORWARDED.to_owned(), sent.slice(BEFORE_TOPIC..)),
            false => (COPIED_HEADERS.to_owned(), bytes::Bytes::new()),
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_key_or_value_makes_a_record_a_copy_and_another_topic_a_forwarded_one() {
        let mark = |topic, key: &'static str, value: &'static str| {
            let headers = vec![(HEADER.to_owned(), "7517c870 orders".into())];
            let mut record = RawRecord { key: Some(key.into()), headers, payload: Some(value.into()) };
            verify(topic, &mut record);
            record.headers.pop()
        };
        assert_eq!(mark("orders", "o1", "{}"), None);
        assert_eq!(mark("large", "o1", "{}").unwrap(), (FORWARDED.to_owned(), "orders".into()));
        for (key, value) in [("o2", "{}"), ("o1", "[]"), ("o1{", "}")] {
            assert_eq!(mark("large", key, value).unwrap().0, COPIED_HEADERS);
        }
    }
}
