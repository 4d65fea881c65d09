//! A record's own headers, which are no CloudEvents attributes and keep their exact names, such as `tenant-id`.
//!
//! An [`Envelope`] has no field for them. They are one of its further attributes, a JSON object, so that outboxes, timers and sidecars
//! carry them like any other. Only a record has them as separate headers.

use super::key::hex;
use crate::event::{Envelope, InvalidEvent, RawRecord};
use serde_json::json;
use std::collections::BTreeMap;

/// The attribute.
pub const RECORD_HEADERS: &str = "maloterecordheaders";

type Headers = BTreeMap<String, String>;

impl Envelope {
    /// Returns the headers of its record that are no CloudEvents attributes, by their exact names. Of several with one name, the last
    /// counts. A value that is not text is given as `0x` and hexadecimal digits.
    pub fn record_headers(&self) -> BTreeMap<String, String> {
        attribute(&self.headers).and_then(parse).unwrap_or_default()
    }

    /// Adds headers that its record will have under exactly these names.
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
        // PostgreSQL cannot store a NUL as text
        let text = str::from_utf8(value).ok().filter(|text| !text.contains('\0'));
        all.insert(name.clone(), text.map_or_else(|| hex(value), str::to_owned));
    }
    set(attributes, &all);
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
