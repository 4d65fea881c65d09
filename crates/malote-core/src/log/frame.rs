//! A record's headers as bytes: per header the length of its name, the name, the length of its value,
//! the value; lengths are 32 bits, little-endian. A value need not be text.

use crate::event::{RawRecord, wire};
use bytes::{Buf, BufMut, Bytes};

/// Encodes headers.
pub fn write(headers: &[(String, Bytes)]) -> Vec<u8> {
    let size = headers.iter().map(|(name, value)| 8 + name.len() + value.len()).sum();
    let mut out = Vec::with_capacity(size);
    for (name, value) in headers {
        for part in [name.as_bytes(), value] {
            // nothing longer than a record gets here, and a record is checked to be far shorter
            out.put_u32_le(u32::try_from(part.len()).unwrap_or(u32::MAX));
            out.put_slice(part);
        }
    }
    out
}

/// None when these are not headers.
fn read(mut rest: Bytes) -> Option<Vec<(String, Bytes)>> {
    let mut part = move || -> Option<Option<Bytes>> {
        if rest.is_empty() {
            return Some(None);
        }
        let length = rest.try_get_u32_le().ok()? as usize;
        (length <= rest.len()).then(|| Some(rest.split_to(length)))
    };
    let mut headers = Vec::with_capacity(wire::OWN);
    while let Some(name) = part()? {
        headers.push((String::from_utf8(name.to_vec()).ok()?, part()??));
    }
    Some(headers)
}

/// Decodes a stored record. One without readable headers is marked, so that its consumer dead-letters it and continues.
pub fn record(key: Option<Bytes>, headers: Option<Bytes>, payload: Option<Bytes>) -> RawRecord {
    match headers.clone().and_then(read) {
        Some(headers) => RawRecord { key, headers, payload },
        None => damaged(key, headers, payload),
    }
}

/// Marks a stored record as corrupt.
pub fn damaged(key: Option<Bytes>, headers: Option<Bytes>, payload: Option<Bytes>) -> RawRecord {
    RawRecord { key, headers: vec![(wire::DAMAGED.to_owned(), headers.unwrap_or_default())], payload }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_written_is_read_and_what_is_cut_is_not() {
        let headers = vec![
            ("ce_id".to_owned(), Bytes::from_static(b"7")),
            ("naïve".to_owned(), Bytes::from_static(b"\xff\x00")),
            (String::new(), Bytes::new()),
        ];
        let bytes = write(&headers);
        assert_eq!(read(bytes.clone().into()), Some(headers));
        assert_eq!(read(Bytes::new()), Some(Vec::new()));
        for cut in [1, 3, 5, bytes.len() - 1] {
            assert_eq!(read(bytes[..cut].to_vec().into()), None, "{cut}");
        }
    }
}
