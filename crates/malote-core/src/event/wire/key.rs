//! Finds the ordering key of a record.

use crate::event::RawRecord;
use std::fmt::Write as _;
use uuid::Uuid;

/// The attribute `partitionkey`, or else the record's key. If both are missing or blank, the event's id, so that it
/// waits for no other.
pub(super) fn of(named: Option<&[u8]>, record: &RawRecord, id: Uuid) -> String {
    let own = || record.key.as_deref().and_then(text);
    named.and_then(text).or_else(own).unwrap_or_else(|| id.to_string())
}

/// A key as text; `None` if it is blank. Binary keys (a Java `Long`, Avro, a UUID's bytes) are written in hexadecimal,
/// so that distinct ones stay distinct.
pub(in crate::event) fn text(key: &[u8]) -> Option<String> {
    match str::from_utf8(key) {
        // a key with a NUL counts as binary, since PostgreSQL cannot store it as text
        Ok(text) if !text.contains('\0') => Some(text).filter(|text| !text.trim().is_empty()).map(str::to_owned),
        _ => Some(hex(key)),
    }
}

fn hex(key: &[u8]) -> String {
    key.iter().fold("0x".to_owned(), |mut text, byte| {
        let _ = write!(text, "{byte:02x}");
        text
    })
}
