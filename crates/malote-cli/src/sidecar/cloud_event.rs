//! Writes an event in the JSON format of CloudEvents. In the binary mode, the signature would not cover its attributes.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use malote::{Envelope, sidecar::Request};
use malote_core::{
    internal::{formats::topic_source, framed_json},
    wire,
};
use serde::Serialize;
use serde_json::value::RawValue;
use std::collections::BTreeMap;

pub const MEDIA_TYPE: &str = "application/cloudevents+json; charset=utf-8";
pub const BATCH_MEDIA_TYPE: &str = "application/cloudevents-batch+json";

/// How a handler takes its payload.
#[derive(Clone, Copy)]
pub enum Form {
    /// As JSON or text, if the content type says so. JSON loses what surrounds it, such as a schema registry's header.
    Readable,
    Bytes,
}

#[derive(Serialize)]
struct CloudEvent<'a> {
    #[serde(flatten)]
    attributes: BTreeMap<String, String>,
    #[serde(flatten)]
    data: Option<Data<'a>>,
    /// The later steps of a command's run.
    #[serde(rename = "maloterun", skip_serializing_if = "Vec::is_empty")]
    followers: Vec<Self>,
}

#[derive(Serialize)]
enum Data<'a> {
    /// Byte for byte, so that no number is rounded.
    #[serde(rename = "data")]
    Json(&'a RawValue),
    #[serde(rename = "data")]
    Text(&'a str),
    #[serde(rename = "data_base64")]
    Binary(String),
}

pub fn write(event: &Envelope, form: Form, followers: Vec<Request<'_>>) -> serde_json::Result<Vec<u8>> {
    serde_json::to_vec(&CloudEvent {
        attributes: attributes(event),
        data: data(event, form),
        followers: steps(followers),
    })
}

/// Writes an array of events.
pub fn write_batch(requests: Vec<Request<'_>>, form: Form) -> serde_json::Result<Vec<u8>> {
    serde_json::to_vec(&Vec::from_iter(requests.into_iter().map(|request| member(request, form))))
}

/// An event that shares its request has its token and trace, which replace any attributes of the producer with those names.
fn member(Request { event, token, trace, followers, .. }: Request<'_>, form: Form) -> CloudEvent<'_> {
    let (mut attributes, (parent, state)) = (attributes(event), trace.map(|trace| (trace.parent, trace.state)).unzip());
    for (name, value) in [("maloteattempt", token), ("traceparent", parent), ("tracestate", state.flatten())] {
        match value.filter(|value| !value.is_empty()) {
            Some(value) => attributes.insert(name.to_owned(), value),
            None => attributes.remove(name),
        };
    }
    CloudEvent { attributes, data: data(event, form), followers: steps(followers) }
}

/// A step also has the key that its own request would have, so that the application starts no second attempt beside it.
fn steps(followers: Vec<Request<'_>>) -> Vec<CloudEvent<'_>> {
    let mut events = Vec::with_capacity(followers.len());
    for mut request in followers {
        let key = std::mem::take(&mut request.idempotency_key);
        let mut event = member(request, Form::Readable);
        event.attributes.insert("maloteidempotencykey".into(), key);
        events.push(event);
    }
    events
}

fn attributes(event: &Envelope) -> BTreeMap<String, String> {
    let mut attributes = BTreeMap::new();
    wire::headers(event, |header, value| {
        let name = if header == "content-type" { Some("datacontenttype") } else { header.strip_prefix("ce_") };
        // an SDK refuses the whole event over an invalid name or an empty value
        let is_valid = |name: &&str| name.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit());
        if let Some(name) = name.filter(is_valid).filter(|name| *name != "data" && !value.is_empty()) {
            attributes.entry(name.to_owned()).or_insert_with(|| value.to_owned());
        }
    });
    attributes.extend(event.headers.iter().filter(|(name, _)| name == wire::RECORD_HEADERS).cloned());
    attributes
}

fn data(Envelope { content_type, payload, source, topic, .. }: &Envelope, form: Form) -> Option<Data<'_>> {
    let framed = framed_json(payload);
    // only CloudEvents obliges a producer to name the content type correctly
    let is_mapped_json =
        matches!(payload.trim_ascii_start().first(), Some(b'{' | b'[')) && *source == topic_source(topic);
    let may_be_json = wire::is_json(content_type) || framed.is_some() || is_mapped_json;
    let json =
        || serde_json::from_str(str::from_utf8(framed.unwrap_or(payload)).ok()?.trim_start_matches('\u{feff}')).ok();
    let readable = match form {
        Form::Bytes => None,
        Form::Readable if may_be_json && let Some(json) = json() => Some(Data::Json(json)),
        Form::Readable if wire::is_json(content_type) => None,
        Form::Readable if content_type.to_ascii_lowercase().starts_with("text/") => {
            str::from_utf8(payload).ok().map(Data::Text)
        }
        Form::Readable => None,
    };
    (!payload.is_empty()).then(|| readable.unwrap_or_else(|| Data::Binary(BASE64_STANDARD.encode(payload))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use malote::{Message, SystemClock};
    use malote_core::{RawRecord, Sealer};
    use std::sync::Arc;

    #[test]
    fn a_mapped_records_json_is_written_as_json_whatever_its_content_type() {
        let written = |source: &str, content_type: &str, payload: &'static [u8]| {
            let (kind, topic, key) = ("a.v1".to_owned(), "a".to_owned(), "k".to_owned());
            let message = Message { kind, topic, key, content_type: content_type.into(), payload: payload.into() };
            let event = Sealer::new(source, Arc::new(SystemClock)).seal(message).unwrap();
            serde_json::to_string(&data(&event, Form::Readable)).unwrap()
        };
        assert_eq!(written("topic:a", "text/plain", b"{}"), r#"{"data":{}}"#);
        assert_eq!(written("topic:a", "application/vnd.shop.order", b"{}"), r#"{"data":{}}"#);
        assert_eq!(written("topic:a", "text/plain", b"1.10"), r#"{"data":"1.10"}"#);
        assert_eq!(written("shop", "text/plain", b"{}"), r#"{"data":"{}"}"#);
        assert_eq!(written("shop", "application/octet-stream", b"\0\0\0\0\x07{}"), r#"{"data":{}}"#);
    }

    #[test]
    fn json_behind_a_schema_registrys_header_is_written_as_json_and_avro_as_bytes() {
        let written = |payload: &'static [u8]| {
            let (kind, topic, key) = ("a.v1".to_owned(), "a".to_owned(), "k".to_owned());
            let message =
                Message { kind, topic, key, content_type: "application/json".into(), payload: payload.into() };
            let event = Sealer::new("shop", Arc::new(SystemClock)).seal(message).unwrap();
            serde_json::to_string(&data(&event, Form::Readable)).unwrap()
        };
        assert_eq!(written(b"\0\0\0\0\x07{\"cents\": 5}"), r#"{"data":{"cents": 5}}"#);
        // a schema ID that is not UTF-8, and a byte-order mark
        assert_eq!(written(b"\0\0\x01\xff\xfe\xef\xbb\xbf[1]"), r#"{"data":[1]}"#);
        assert_eq!(written(b"\0\0\0\0\x072"), r#"{"data_base64":"AAAAAAcy"}"#);
    }

    #[test]
    fn every_payload_reads_back_unchanged() {
        let payloads: [&[u8]; 5] =
            [b"", b"{\"n\": 1.00000000000000000001}", b"{broken", b"\xff\x00", "ação".as_bytes()];
        for content_type in ["application/json", "application/x+json", "text/plain", "application/octet-stream"] {
            for payload in payloads {
                let (kind, topic, key) = ("a.v1".to_owned(), "a".to_owned(), "k\"é".to_owned());
                let message = Message { kind, topic, key, content_type: content_type.into(), payload: payload.into() };
                let mut event = Sealer::new("shop", Arc::new(SystemClock)).seal(message).unwrap();
                event.headers.push(("tenant".into(), "x".into()));
                let event = event.with_record_headers(&[("Tenant-Id", "x")]).unwrap();
                let record = RawRecord {
                    key: None,
                    headers: Vec::new(),
                    payload: Some(write(&event, Form::Readable, Vec::new()).unwrap().into()),
                };
                assert_eq!(wire::decode("a", &record).unwrap(), event, "{content_type} {payload:?}");
            }
        }
    }
}
