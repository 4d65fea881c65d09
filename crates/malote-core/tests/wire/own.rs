//! What malote writes itself.

use bytes::Bytes;
use chrono::DateTime;
use malote_core::{Envelope, RawRecord, TraceContext, wire};
use uuid::Uuid;

pub fn envelope() -> Envelope {
    let trace = |span, state| TraceContext { parent: format!("00-0af7651916cd43dd8448eb211c80319c-{span}-01"), state };
    Envelope {
        id: Uuid::from_u128(7),
        kind: "payment.settled.v1".into(),
        topic: "payment.settled.v1".into(),
        key: "chave-ação".into(),
        source: "ledger".into(),
        time: DateTime::from_timestamp_micros(1_764_500_000_123_456).unwrap(),
        content_type: "application/json".into(),
        correlation_id: Some("c".into()),
        causation_id: Some(Uuid::from_u128(8)),
        trace: Some(trace("b7ad6b7169203331", None)),
        hop: Some(trace("00f067aa0ba902b7", Some("a=b".into()))),
        sequence: Some(42),
        headers: vec![("dataschema".into(), "x".into())],
        payload: Bytes::from_static(br#"{"n":9007199254740993, "d":0.123456789012345678901234567890}"#),
    }
}

fn shown(record: &RawRecord) -> Vec<String> {
    record.headers.iter().map(|(name, value)| format!("{name}: {}", String::from_utf8_lossy(value))).collect()
}

#[test]
fn the_headers_are_those_of_the_kafka_binding() {
    let record = wire::encode(&envelope());
    let headers = [
        "ce_specversion: 1.0",
        "ce_id: 00000000-0000-0000-0000-000000000007",
        "ce_source: ledger",
        "ce_type: payment.settled.v1",
        "ce_time: 2025-11-30T10:53:20.123456Z",
        "ce_partitionkey: chave-ação",
        "content-type: application/json",
        "ce_correlationid: c",
        "ce_causationid: 00000000-0000-0000-0000-000000000008",
        "ce_sequence: 00000000000000000042",
        "ce_traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01",
        "traceparent: 00-0af7651916cd43dd8448eb211c80319c-00f067aa0ba902b7-01",
        "tracestate: a=b",
        "ce_dataschema: x",
    ];
    assert_eq!(shown(&record), headers);
    assert_eq!(record.key.as_deref(), Some("chave-ação".as_bytes()));
}

/// As in a row that another program wrote.
#[test]
fn an_attribute_among_the_headers_changes_nothing() {
    let mut sent = envelope();
    sent.headers.extend([("id".into(), "7".into()), ("Type".into(), "other".into())]);
    // the row's ID is a header of the record
    let expected = envelope().with_record_headers(&[("id", "7")]).unwrap();
    assert_eq!(wire::decode(&sent.topic, &wire::encode(&sent)).unwrap(), expected);
}

/// The libraries for Java, Go and .NET refuse an event with other names.
#[test]
fn attributes_go_out_under_names_that_cloudevents_has() {
    let named = |name: &str| Envelope { headers: vec![(name.into(), "x".into())], ..envelope() };
    for (name, header) in [("Tenant-Id", "ce_tenantid: x"), ("tenant_id", "ce_tenantid: x"), ("região", "ce_regio: x")]
    {
        assert_eq!(shown(&wire::encode(&named(name))).last().unwrap(), header, "{name}");
    }
    for reserved in ["data", "Data", "datacontenttype", "-", ""] {
        assert_eq!(shown(&wire::encode(&named(reserved))).last().unwrap(), "tracestate: a=b", "{reserved:?}");
    }
}

/// It may stand in a table that another program writes.
#[test]
fn a_blank_key_does_not_go_out() {
    for key in ["", " \t"] {
        let record = wire::encode(&Envelope { key: key.into(), ..envelope() });
        assert!(record.key.is_none() && !shown(&record).iter().any(|header| header.starts_with("ce_partitionkey")));
        assert_eq!(wire::decode("t", &record).unwrap().key, envelope().id.to_string());
    }
}

#[test]
fn every_broken_record_says_what_is_wrong() {
    let whole = wire::encode(&envelope());
    for needed in ["ce_specversion", "ce_id", "ce_source", "ce_type"] {
        let mut record = whole.clone();
        record.headers.retain(|(name, _)| name != needed);
        assert_eq!(wire::decode("t", &record), Err(wire::Malformed::Missing(needed)));
    }
    let mut record = whole.clone();
    record.headers.push(("ce_type".into(), Bytes::from_static(b"\xff")));
    assert_eq!(wire::decode("t", &record), Err(wire::Malformed::NotText("ce_type")));
    let damaged = RawRecord { headers: vec![(wire::DAMAGED.into(), Bytes::new())], ..whole };
    assert_eq!(wire::decode("t", &damaged), Err(wire::Malformed::Damaged));
}
