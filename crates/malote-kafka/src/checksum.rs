//! Tells malote's own records from those to which another program has copied their headers, as Kafka Streams does by default.
//!
//! Each record gets a checksum of its topic, key, value and record headers. Records stay in topics, so its computation can never change.

use crc::{CRC_32_ISCSI, Crc, Digest, Table};
use malote_core::{RawRecord, internal::formats::COPIED_HEADERS};

pub(crate) const HEADER: &str = "malote-checksum";

static CRC_32C: Crc<u32, Table<16>> = Crc::<u32, Table<16>>::new(&CRC_32_ISCSI);

pub(crate) struct Checksum(Digest<'static, u32, Table<16>>);

impl Checksum {
    pub(crate) fn new(topic: &str, key: Option<&[u8]>, value: Option<&[u8]>) -> Self {
        let mut checksum = Self(CRC_32C.digest());
        for part in [topic.as_bytes(), key.unwrap_or_default(), value.unwrap_or_default()] {
            checksum.add(part);
        }
        checksum
    }

    /// Leaves out the headers that a program may change when it passes the same event on.
    pub(crate) fn add_header(&mut self, name: &str, value: &[u8]) {
        if !name.starts_with("ce_") && !matches!(name, "traceparent" | "tracestate" | HEADER) {
            self.add(name.as_bytes());
            self.add(value);
        }
    }

    fn add(&mut self, part: &[u8]) {
        self.0.update(&(part.len() as u64).to_be_bytes());
        self.0.update(part);
    }

    pub(crate) fn finish(self) -> String {
        format!("{:08x}", self.0.finalize())
    }
}

/// Removes a received record's checksum, and marks the record if that belongs to another. Returns whether it does.
pub(crate) fn mark_if_copied(topic: &str, record: &mut RawRecord) -> bool {
    let Some((_, sent)) = record.headers.extract_if(.., |(name, _)| name == HEADER).last() else { return false };
    let mut checksum = Checksum::new(topic, record.key.as_deref(), record.payload.as_deref());
    record.headers.iter().for_each(|(name, value)| checksum.add_header(name, value));
    let is_copied = checksum.finish().as_bytes() != sent;
    if is_copied {
        record.headers.push((COPIED_HEADERS.to_owned(), bytes::Bytes::new()));
    }
    is_copied
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_copied(topic: &str, key: &'static str, value: &'static str, header: (&str, &'static str)) -> bool {
        let headers = [("id", "7"), (HEADER, "b0325c98"), header].map(|(name, value)| (name.to_owned(), value.into()));
        let mut record = RawRecord { key: Some(key.into()), headers: headers.into(), payload: Some(value.into()) };
        mark_if_copied(topic, &mut record)
    }

    #[test]
    fn another_topic_key_value_or_record_header_makes_a_record_a_copy() {
        let trace = ("traceparent", "another");
        assert!(!is_copied("orders", "o1", "{}", trace));
        assert!(is_copied("lines", "o1", "{}", trace));
        assert!(is_copied("orders", "o2", "{}", trace));
        assert!(is_copied("orders", "o1", "[]", trace));
        assert!(is_copied("orders", "o1", "{}", ("id", "8")));
    }
}
