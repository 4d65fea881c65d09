//! Headers that keep their exact names.

use super::{own::envelope, record};
use malote_core::{InvalidEvent, wire};
use proptest::{collection::btree_map, prelude::*, test_runner::RngSeed};

#[test]
fn a_records_own_headers_are_read_as_text_and_the_last_of_a_name_counts() {
    let mut foreign = wire::encode(&envelope());
    let own: [(&str, &[u8]); 5] = [
        ("Tenant-Id", b"a"),
        ("Tenant-Id", "ação".as_bytes()),
        ("count", b"\0\x07"),
        ("none", b""),
        ("malote-x", b"1"),
    ];
    foreign.headers.extend(record(&own, None, None).headers);
    let headers = wire::decode("t", &foreign).unwrap().record_headers();
    let headers = Vec::from_iter(headers.iter().map(|(name, value)| (name.as_str(), value.as_str())));
    assert_eq!(headers, [("Tenant-Id", "ação"), ("count", "data:application/octet-stream;base64,AAc="), ("none", "")]);
}

#[test]
fn the_attribute_that_an_earlier_relay_sends_is_read_too() {
    let mut sent = wire::encode(&envelope());
    sent.headers.push(("ce_maloterecordheaders".into(), r#"{"a-b": "c", "ce_id": "forged"}"#.into()));
    let received = wire::decode("t", &sent).unwrap();
    assert_eq!(received.record_headers(), [("a-b".into(), "c".into())].into());
}

#[test]
fn reserved_names_are_refused_in_any_case() {
    for name in ["", "ce_id", "CE-Type", "Content-Type", "traceparent", "TraceState", "Malote-Damaged", "a\0"] {
        let refused = envelope().with_record_headers(&[(name, "x")]);
        assert!(matches!(refused, Err(InvalidEvent::RecordHeaders(..))), "{name}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn they_are_sent_under_their_names_and_read_back(headers in btree_map("[_x]\\PC{0,9}", "\\PC{0,9}", 0..4)) {
        let pairs = Vec::from_iter(headers.iter().map(|(name, value)| (name.as_str(), value.as_str())));
        let sent = wire::encode(&envelope().with_record_headers(&pairs).unwrap());
        let (common, own) = sent.headers.split_at(sent.headers.len() - pairs.len());
        prop_assert_eq!(common, wire::encode(&envelope()).headers);
        prop_assert!(own.iter().map(|(name, value)| (name.as_str(), str::from_utf8(value).unwrap())).eq(pairs));
        prop_assert_eq!(wire::decode("t", &sent).unwrap().record_headers(), headers);
    }
}
