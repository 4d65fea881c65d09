//! The wire format: what malote writes, what others write, and what cannot be read.
#![allow(missing_docs)]

mod laws;
mod others;
mod own;
mod record_headers;
mod schema_registry;

use bytes::Bytes;
use malote_core::RawRecord;

/// A record as it lies in a topic.
fn record(headers: &[(&str, &[u8])], key: Option<&[u8]>, payload: Option<&[u8]>) -> RawRecord {
    let bytes = |part: &[u8]| Bytes::copy_from_slice(part);
    RawRecord {
        key: key.map(bytes),
        headers: headers.iter().map(|(name, value)| ((*name).to_owned(), bytes(value))).collect(),
        payload: payload.map(bytes),
    }
}
