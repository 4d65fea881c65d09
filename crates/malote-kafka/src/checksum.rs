//! Tells malote's own records from those to which another program has copied their headers, as Kafka Streams does by default.
//!
//! Each record gets a checksum of its key and value, and one of its topic. A mirror or a filter changes only the second.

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
    format!("{:08x}{:08x}", content.finalize(), CRC_32C.checksum(topic.as_bytes()))
}

/// Removes a received record's checksum, and marks the record if that does not match.
pub(crate) fn verify(topic: &str, record: &mut RawRecord) {
    const CONTENT_DIGITS: usize = 8;
    let Some((_, sent)) = record.headers.extract_if(.., |(name, _)| name == HEADER).last() else { return };
    let own = of(topic, record.key.as_deref(), record.payload.as_deref());
    if own.as_bytes() != sent {
        let mark = if sent.starts_with(&own.as_bytes()[..CONTENT_DIGITS]) { FORWARDED } else { COPIED_HEADERS };
        record.headers.push((mark.to_owned(), bytes::Bytes::new()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_key_or_value_makes_a_record_a_copy_and_another_topic_a_forwarded_one() {
        let mark = |topic, key: &'static str, value: &'static str| {
            let headers = vec![(HEADER.to_owned(), "7517c87009a7c08a".into())];
            let mut record = RawRecord { key: Some(key.into()), headers, payload: Some(value.into()) };
            verify(topic, &mut record);
            record.headers.pop().map(|(name, _)| name)
        };
        assert_eq!(mark("orders", "o1", "{}"), None);
        assert_eq!(mark("large", "o1", "{}").unwrap(), FORWARDED);
        for (key, value) in [("o2", "{}"), ("o1", "[]"), ("o1{", "}")] {
            assert_eq!(mark("large", key, value).unwrap(), COPIED_HEADERS);
        }
    }
}
