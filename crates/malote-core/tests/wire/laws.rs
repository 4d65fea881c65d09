//! What holds for every record and every envelope.

use super::own;
use bytes::Bytes;
use chrono::{DateTime, SecondsFormat};
use malote_core::{Envelope, RawRecord, TraceContext, wire};
use proptest::{
    collection::vec,
    option,
    prelude::*,
    sample::{Index, select},
    test_runner::RngSeed,
};
use uuid::Uuid;

fn trace() -> impl Strategy<Value = TraceContext> {
    ("[0-9a-f-]{1,60}", option::of("[a-z=,]{1,40}")).prop_map(|(parent, state)| TraceContext { parent, state })
}

fn envelope() -> impl Strategy<Value = Envelope> {
    let names = (any::<u128>(), "\\PC{0,9}[a-z]", "\\PC{0,9}[a-z]", "\\PC{0,9}[a-z]");
    let optional = (option::of("\\PC{1,20}"), option::of(any::<u128>()), option::of(trace()), option::of(trace()));
    let rest = (0..4_000_000_000_000_000_i64, option::of(0..i64::MAX), vec(("x[a-z0-9]{0,9}", "\\PC{0,9}"), 0..4));
    (names, optional, rest, vec(any::<u8>(), 0..40)).prop_map(
        |((id, kind, key, source), (correlation_id, cause, trace, hop), (time, sequence, headers), payload)| {
            let trace = trace.map(|trace| TraceContext { state: None, ..trace });
            Envelope {
                id: Uuid::from_u128(id),
                kind,
                key,
                source,
                correlation_id,
                causation_id: cause.map(Uuid::from_u128),
                hop: hop.or_else(|| trace.clone()),
                trace,
                time: DateTime::from_timestamp_micros(time).unwrap(),
                sequence,
                headers,
                payload: payload.into(),
                ..own::envelope()
            }
        },
    )
}

/// As the first release writes: its processes read and write the same topics.
fn as_first_released(envelope: &Envelope) -> RawRecord {
    let hop = envelope.hop.as_ref().or(envelope.trace.as_ref());
    let headers = [
        ("ce_specversion", Some("1.0".to_owned())),
        ("ce_id", Some(envelope.id.to_string())),
        ("ce_source", Some(envelope.source.clone())),
        ("ce_type", Some(envelope.kind.clone())),
        ("ce_time", Some(envelope.time.to_rfc3339_opts(SecondsFormat::Micros, true))),
        ("ce_partitionkey", Some(envelope.key.clone())),
        ("content-type", Some(envelope.content_type.clone())),
        ("ce_correlationid", envelope.correlation_id.clone()),
        ("ce_causationid", envelope.causation_id.map(|id| id.to_string())),
        ("ce_sequence", envelope.sequence.map(|n| format!("{n:020}"))),
        ("ce_traceparent", envelope.trace.as_ref().map(|trace| trace.parent.clone())),
        ("traceparent", hop.map(|hop| hop.parent.clone())),
        ("tracestate", hop.and_then(|hop| hop.state.clone())),
    ];
    let known = headers.into_iter().filter_map(|(name, value)| Some((name.to_owned(), Bytes::from(value?))));
    let more = envelope.headers.iter().map(|(name, value)| (format!("ce_{name}"), Bytes::from(value.clone())));
    RawRecord {
        key: Some(Bytes::from(envelope.key.clone())),
        headers: known.chain(more).collect(),
        payload: Some(envelope.payload.clone()),
    }
}

/// Headers that mean something, with any value.
fn header() -> impl Strategy<Value = (String, Bytes)> {
    let known = select(vec![
        "content-type",
        "ce_specversion",
        "ce_id",
        "ce-source",
        "ce_type",
        "ce_time",
        "ce_partitionkey",
        "ce_sequence",
        "ce_causationid",
        "traceparent",
        "ce_",
        "ce",
        "cé_",
        "",
    ]);
    let values = prop_oneof![
        vec(any::<u8>(), 0..12),
        select(vec!["application/cloudevents+json", "text/plain;", "1.0", "2026-05-04T10:11", "1e300", "-0", "\""])
            .prop_map(|text| text.as_bytes().to_vec()),
    ];
    (known, values).prop_map(|(name, value)| (name.to_owned(), value.into()))
}

/// A structured event in which some bytes were changed.
fn corrupted() -> impl Strategy<Value = Vec<u8>> {
    let whole =
        br#"{"specversion":"1.0","id":"a","source":"b","type":"c","time":"2026-05-04T10:11Z","data_base64":"YWI="}"#;
    vec((any::<Index>(), any::<u8>()), 0..4).prop_map(move |changes| {
        let mut bytes = whole.to_vec();
        for (at, byte) in changes {
            let at = at.index(bytes.len());
            bytes[at] = byte;
        }
        bytes
    })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 500, rng_seed: RngSeed::Fixed(17), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn what_is_written_is_read_back_also_by_the_first_release(sent in envelope()) {
        let record = wire::encode(&sent);
        prop_assert_eq!(&record, &as_first_released(&sent));
        prop_assert_eq!(wire::decode(&sent.topic, &record).unwrap(), sent);
    }

    #[test]
    fn reading_never_panics(
        headers in vec(header(), 0..9),
        key in option::of(vec(any::<u8>(), 0..9)),
        payload in option::of(prop_oneof![vec(any::<u8>(), 0..40), corrupted()]),
    ) {
        let record = RawRecord { key: key.map(Bytes::from), headers, payload: payload.map(Bytes::from) };
        if let Ok(envelope) = wire::decode("t", &record) {
            prop_assert!(!envelope.key.trim().is_empty() && !envelope.key.contains('\0'));
            // whatever was read can be sent again
            prop_assert_eq!(wire::decode("t", &wire::encode(&envelope)).unwrap().key, envelope.key);
        }
    }
}
