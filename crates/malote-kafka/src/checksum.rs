//! Tells malote's own records from those to which another program has copied their headers, as Kafka Streams does by default.
//!
//! Each record gets a checksum of its key and value. A mirror or a retry changes neither, so its record is still the same event.

use crc::{CRC_32_ISCSI, Crc, Table};
use malote_core::{RawRecord, internal::formats::COPIED_HEADERS};

pub(crate) const HEADER: &str = "malote-checksum";

static CRC_32C: Crc<u32, Table<16>> = Crc::<u32, Table<16>>::new(&CRC_32_ISCSI);

/// Records stay in topics, so this computation can never change.
pub(crate) fn of(key: Option<&[u8]>, value: Option<&[u8]>) -> String {
    let mut digest = CRC_32C.digest();
    for part in [key, value].map(Option::unwrap_or_default) {
        digest.update(&(part.len() as u64).to_be_bytes());
        digest.update(part);
    }
    format!("{:08x}", digest.finalize())
}

/// Removes a received record's checksum, and marks the record if that belongs to another. Returns whether it does.
pub(crate) fn mark_if_copied(record: &mut RawRecord) -> bool {
    let Some((_, sent)) = record.headers.extract_if(.., |(name, _)| name == HEADER).last() else { return false };
    let is_copied = of(record.key.as_deref(), record.payload.as_deref()).as_bytes() != sent;
    if is_copied {
        record.headers.push((COPIED_HEADERS.to_owned(), bytes::Bytes::new()));
    }
    is_copied
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_key_or_value_makes_a_record_a_copy() {
        let is_copied = |key: &'static str, value: &'static str| {
            let headers = vec![(HEADER.to_owned(), "7517c870".into())];
            mark_if_copied(&mut RawRecord { key: Some(key.into()), headers, payload: Some(value.into()) })
        };
        assert!(!is_copied("o1", "{}"));
        assert!(is_copied("o2", "{}") && is_copied("o1", "[]") && is_copied("o1{", "}"));
    }
}
