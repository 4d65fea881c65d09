//! A record's own headers, which are no CloudEvents attributes and keep their exact names, such as `tenant-id`.
//!
//! An [`Envelope`] has no field for them. They are one of its further attributes, a JSON object, so that outboxes, timers and sidecars
//! carry them like any other. Only a record has them as separate headers.
//!
//! JSON holds only text, so a binary value is a data URL there. So is text that begins like one, which makes the form unambiguous.

use crate::event::{Envelope, InvalidEvent, RawRecord};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::json;
use std::{borrow::Cow, collections::BTreeMap};

/// The attribute.
pub const RECORD_HEADERS: &str = "maloterecordheaders";

/// Precedes the Base64 of a binary value.
const DATA_URL: &str = "data:application/octet-stream;base64,";

type Headers = BTreeMap<String, String>;

impl Envelope {
    /// Returns the headers of its record that are no CloudEvents attributes, by their exact names. Of several with one name, the last
    /// counts. A binary value is given as `data:application/octet-stream;base64,` and its Base64. So is text that begins that way.
    pub fn record_headers(&self) -> BTreeMap<String, String> {
        attribute(&self.headers).and_then(parse).unwrap_or_default()
    }

    /// Adds headers that its record will have under exactly these names. A value in the binary form of
    /// [`record_headers`](Self::record_headers) is sent as its bytes.
    ///
    /// # Errors
    /// If a name is empty or reserved, or the envelope becomes too large. The names `content-type`, `traceparent` and `tracestate`
    /// are reserved, and so are all that begin with `ce_`, `ce-` or `malote-`.
    pub fn with_record_headers(mut self, headers: &[(&str, &str)]) -> Result<Self, InvalidEvent> {
        let mut all = self.record_headers();
        all.extend(headers.iter().map(|&(name, value)| (name.to_owned(), value.to_owned())));
        set(&mut self.headers, &all);
        self.check().map(|()| self)
    }
}

/// Whether a record cannot have a header of its own with this name. `check_record_headers` in SQL mirrors it.
pub(in crate::event) fn is_reserved(name: &str) -> bool {
    let begins_with = |prefix: &str| name.get(..prefix.len()).is_some_and(|start| start.eq_ignore_ascii_case(prefix));
    ["ce_", "ce-", "malote-"].into_iter().any(begins_with)
        || ["", "content-type", "traceparent", "tracestate"].iter().any(|own| own.eq_ignore_ascii_case(name))
        || name.contains('\0')
}

/// Says why an envelope's record headers cannot be sent, if they cannot.
pub(in crate::event) fn fault(envelope: &Envelope) -> Option<String> {
    let Some(headers) = parse(attribute(&envelope.headers)?) else {
        return Some("they are not a JSON object of strings".into());
    };
    headers.keys().find(|name| is_reserved(name)).map(|name| format!("the name {name:?} is reserved"))
}

/// Adds a record's own headers to the attributes that were read from it. The relay of 0.6.0 sends them as an attribute.
pub(super) fn read(record: &RawRecord, attributes: &mut Vec<(String, String)>) {
    let mut all = attribute(attributes).and_then(parse).unwrap_or_default();
    all.retain(|name, _| !is_reserved(name));
    for (name, value) in record.headers.iter().filter(|(name, _)| !is_reserved(name)) {
        all.insert(name.clone(), to_text(value));
    }
    set(attributes, &all);
}

/// A header's value as the attribute holds it.
pub(in crate::event) fn to_text(value: &[u8]) -> String {
    match str::from_utf8(value) {
        // PostgreSQL cannot store a NUL as text
        Ok(text) if !text.contains('\0') && !text.starts_with(DATA_URL) => text.to_owned(),
        _ => format!("{DATA_URL}{}", BASE64_STANDARD.encode(value)),
    }
}

/// The inverse of [`to_text`]. Any other text is sent as it is.
pub(super) fn to_bytes(text: &str) -> Cow<'_, [u8]> {
    match text.strip_prefix(DATA_URL).map(|digits| BASE64_STANDARD.decode(digits)) {
        Some(Ok(bytes)) => bytes.into(),
        _ => text.as_bytes().into(),
    }
}

pub(in crate::event) fn set(attributes: &mut Vec<(String, String)>, headers: &Headers) {
    attributes.retain(|(name, _)| name != RECORD_HEADERS);
    if !headers.is_empty() {
        attributes.push((RECORD_HEADERS.to_owned(), json!(headers).to_string()));
    }
}

fn attribute(attributes: &[(String, String)]) -> Option<&str> {
    attributes.iter().rfind(|(name, _)| name == RECORD_HEADERS).map(|(_, value)| value.as_str())
}

fn parse(json: &str) -> Option<Headers> {
    let members: BTreeMap<String, Option<String>> = serde_json::from_str(json).ok()?;
    Some(members.into_iter().filter_map(|(name, value)| Some((name, value?))).collect())
}

#[cfg(test)]
mod tests {
    use crate::event::{Envelope, RawRecord, wire};
    use bytes::Bytes;

    const URL: &str = "data:application/octet-stream;base64,";

    fn received(value: Option<&[u8]>) -> Envelope {
        let attributes = [("ce_specversion", "1.0"), ("ce_id", "1"), ("ce_source", "shop"), ("ce_type", "asked.v1")];
        let mut headers = Vec::from_iter(attributes.map(|(name, value)| (name.to_owned(), Bytes::from(value))));
        headers.extend(value.map(|value| ("own".to_owned(), Bytes::copy_from_slice(value))));
        wire::decode("t", &RawRecord { key: None, headers, payload: Some("{}".into()) }).unwrap()
    }

    fn sent(text: &str) -> Vec<u8> {
        let event = received(None).with_record_headers(&[("own", text)]).unwrap();
        wire::header(&wire::encode(&event), "own").unwrap().to_vec()
    }

    #[test]
    fn every_value_that_a_handler_passes_on_is_sent_as_it_was_received() {
        let mut random = fastrand::Rng::with_seed(1);
        let parts = [URL, "data:", "0x", "00", "AAc=", "AAAA", "=", "\0", "é", "\"", "\\", " ", "\n"];
        for _ in 0..5_000 {
            let mut value = Vec::new();
            for _ in 0..random.usize(..5) {
                match random.u8(..4) {
                    0 => value.push(random.u8(..)),
                    _ => value.extend(random.choice(parts).unwrap().bytes()),
                }
            }
            let text = &received(Some(&value)).record_headers()["own"];
            assert!(!text.contains('\0'));
            assert_eq!(sent(text), value, "{text}");
        }
    }

    #[test]
    fn only_a_data_url_stands_for_bytes() {
        assert_eq!(received(Some(b"\0\x07")).record_headers()["own"], format!("{URL}AAc="));
        for text in ["", "0xdeadbeef", "ação", "data:image/png;base64,AAc="] {
            assert_eq!(received(Some(text.as_bytes())).record_headers()["own"], text);
            assert_eq!(sent(text), text.as_bytes());
        }
        let malformed = format!("{URL}no Base64");
        assert_eq!(sent(&malformed), malformed.as_bytes());
    }
}
