//! What the records of other producers reveal about a format.

use super::*;

fn plain(headers: &[(&str, &str)]) -> RawRecord {
    record("o1", headers, Some("{}"))
}

fn with_value(value: &str) -> RawRecord {
    record("o1", &[], Some(value))
}

/// An empty text expects no warning.
#[track_caller]
fn assert_only(found: &[String], expected: &str) {
    assert_eq!(found.len(), usize::from(!expected.is_empty()), "{expected}: {found:?}");
    assert!(found.concat().contains(expected), "{expected}: {found:?}");
}

#[test]
fn whatever_a_published_event_would_lack_is_named() {
    let format = RecordFormat::debezium().type_header("type").map_type("Placed", "OrderPlaced");
    let quoted = format!("\"{ID}\"");
    let own = Envelope { sequence: Some(1), ..wire::decode("orders", &cloud_event(&[("own", "1")])).unwrap() };
    for (format, foreign, expected) in [
        (
            Some(&format),
            plain(&[("id", ID), ("type", "Placed"), ("b3", "1"), ("content-type", "application/json")]),
            "",
        ),
        (Some(&format), plain(&[("tenant", "t")]), r#"the headers "tenant", which"#),
        (Some(&format), plain(&[("id", "42")]), "not plain UUIDs"),
        (Some(&format), plain(&[("id", &quoted)]), "not plain UUIDs"),
        (Some(&format), plain(&[("type", "Old")]), r#""Old" in the header type, but malote would write "Placed""#),
        (None, plain(&[("id", ID)]), r#"the headers "id", which"#),
        (None, cloud_event(&[("ce_time", "2027-01-04T10:00:00Z")]), ""),
        (None, cloud_event(&[("tenant", "t")]), r#"the headers "tenant", which"#),
        (None, cloud_event(&[("ce_subject", "s")]), "as headers, without `ce_`"),
        (None, cloud_event(&[("ce_correlationid", "r")]), "as headers, without `ce_`"),
        (None, cloud_event(&[("ce_sequence", "5009")]), "numbers its events anew"),
        (None, plain(&[("baggage_tenant", "t")]), "as record headers"),
        (None, plain(&[("ce-id", ID)]), "change those consumers first"),
        (None, plain(&[("Content-Type", "application/json")]), "change those consumers first"),
        (None, plain(&[("content-type", "application/vnd.a+json")]), "bytes with their content type"),
        (None, plain(&[("baggage", "tenant=t")]), "as record headers"),
        (None, cloud_event(&[("ce_type", "Old")]), r#""Old" in the header ce_type"#),
        (None, cloud_event(&[("ce_source", "/old")]), r#""/old" in the header ce_source"#),
        (None, with_value("[1]"), ""),
        (None, with_value(r#"{"schema": {"type": "string"}, "payload": "{}"}"#), "Kafka Connect"),
        (None, with_value(r#""{}""#), "a JSON string"),
        (None, with_value(r#"{"specversion": "1.0", "id": "1", "source": "shop", "type": "a"}"#), "structured mode"),
        (None, with_value("\0\0\0\0\x07{}"), "no plain JSON"),
        (None, with_value("<order/>"), "no plain JSON"),
        (None, record("o1", &[], None), "tombstones"),
    ] {
        assert_only(&differences("shop", "orders", format, &["OrderPlaced"], &[foreign, wire::encode(&own)]), expected);
    }
}

#[test]
fn signs_of_a_wrong_type_or_id_are_named() {
    let constant = RecordFormat::plain().fixed_type("placed").map_type("Paid", "paid");
    let identified = constant.clone().id_header("id");
    let typed = RecordFormat::plain().type_header("type").id_header("id").map_type("paid", "paid");
    let event = |id, kind| plain(&[("id", id), ("type", kind)]);
    for (format, records, expected) in [
        (None, vec![plain(&[("type", "placed")])], r#"type_header = "type" } fits"#),
        (None, vec![RawRecord { key: None, ..cloud_event(&[("ce_type", "placed")]) }], "handled in any order"),
        (Some(&constant), vec![plain(&[("tenant", "t"), ("contentType", "json")])], ""),
        (
            Some(&constant),
            vec![plain(&[("X-Event-Type", "Placed")])],
            r#"the header "X-Event-Type", but the format gives"#,
        ),
        (Some(&constant), vec![plain(&[("what", "Paid")])], "set `type_header`"),
        (Some(&constant), vec![with_value(r#"{"eventType": "Paid"}"#)], "set `type_field`"),
        (Some(&constant), vec![plain(&[("message_id", "1")])], "set `id_header`"),
        (Some(&typed), vec![event("1", "placed"), event("1", "placed"), event("2", "paid")], ""),
        (Some(&typed), vec![event("1", "placed"), event("2", "placed-as-gift")], "would be skipped"),
        (Some(&typed), vec![event("1", "placed"), plain(&[("id", "2")])], "would become dead letters"),
        (Some(&typed), vec![event("1", "placed"), record("o1", &[], None)], "a tombstone"),
        (Some(&typed), vec![RawRecord { key: None, ..event("1", "placed") }], "lets later records pass"),
        (Some(&typed), vec![event("1", "placed"), event("1", "paid")], "different events with one ID"),
        (Some(&typed), vec![event("1", "placed"), RawRecord { key: None, ..event("2", "placed") }], "keeps no order"),
        (
            Some(&identified),
            vec![cloud_event(&[("id", ID), (wire::ROW, "true")])],
            r#"CloudEvents of the types "OrderPlaced""#,
        ),
        (
            Some(&typed),
            vec![event("1", "placed"), RawRecord { key: Some("o2".into()), ..event("1", "placed") }],
            "with one ID",
        ),
        (Some(&constant), vec![plain(&[("id", "1")]), record("o2", &[("id", "1")], Some("{}"))], ""),
        (
            Some(&constant),
            vec![plain(&[]), cloud_event(&[(FORWARDED, "all"), ("ce_sequence", "00000000000000000001")])],
            "would become dead letters",
        ),
        (Some(&typed), vec![event("1", "Placed")], r#"the types "Placed", which have no handler"#),
    ] {
        assert_only(&misreadings("orders", format, &["placed"], &records), expected);
    }
}

#[test]
fn debeziums_context_headers_are_neither_a_type_nor_a_difference() {
    let context = [("id", ID), ("__debezium.context.connectorLogicalName", "shop")];
    let found = |more: &[(&str, &str)]| {
        misreadings("orders", Some(&RecordFormat::debezium()), &["orders"], &[plain(&[&context[..], more].concat())])
    };
    assert_only(&found(&[]), "");
    assert_only(&found(&[("appName", "shop"), ("eventType", "Placed")]), r#"header "eventType""#);
}

#[test]
fn a_published_topic_whose_consumers_have_had_no_id_is_named() {
    let records = [record("o1", &[("id", "1")], Some("{}"))];
    assert!(missing_ids("orders", Some(&RecordFormat::plain()), &records).unwrap().contains("skip duplicates"));
    assert_eq!(missing_ids("orders", Some(&RecordFormat::plain().id_header("id")), &records), None);
    assert!(missing_ids("orders", Some(&RecordFormat::plain().id_header("eventId")), &records).is_some());
    assert_eq!(missing_ids("orders", None, &[]), None);
}

#[test]
fn only_several_keys_have_an_order_to_lose() {
    let records = ["o1", "o1", "o2"].map(|key| record(key, &[], Some("{}")));
    assert_eq!(total_order("orders", &records[..2]), None);
    assert!(total_order("orders", &records).unwrap().contains("in parallel"));
}

#[test]
fn only_a_topic_that_other_programs_have_written_needs_a_format_for_its_order() {
    assert!(missing_order("orders", &[record("o1", &[], Some("{}"))]).unwrap().contains("give each a format"));
    assert_eq!(missing_order("orders", &[]), None);
}

#[test]
fn a_request_that_names_a_partition_for_its_reply_needs_a_setting() {
    let records = [plain(&[("kafka_replyTopic", "quote.reply"), ("kafka_replyPartition", "1")])];
    let says = reply_partitions("quote", &records, |_| false).concat();
    assert!(says.contains("partition_header.quote.reply=kafka_replyPartition"), "{says}");
    assert!(reply_partitions("quote", &records, |topic| topic == "quote.reply").is_empty());
}

#[test]
fn a_cloud_event_on_a_topic_with_a_format_has_its_records_key() {
    let attributes = [("ce_specversion", "1.0"), ("ce_id", "1"), ("ce_source", "shop"), ("ce_type", "placed")];
    let records = [plain(&[&attributes[..], &[("ce_partitionkey", "line-1")]].concat())];
    assert!(misreadings("orders", None, &["placed"], &records).concat().contains("`partitionkey`"));
    let place = RecordOffset { topic: "orders".into(), partition: 0, offset: 0, assignment: 0 };
    let original = wire::decode("orders", &records[0]).unwrap();
    for format in [RecordFormat::cloud_events(), RecordFormat::plain(), RecordFormat::plain().id_header("ce_id")] {
        let Mapped::Record(mapped) = format.map(&place, &records[0]) else { panic!("{format:?}") };
        let event = wire::decode("orders", &mapped.record).unwrap();
        assert_eq!(event.key, "o1", "{format:?}");
        assert!(event.headers.contains(&("maloteoriginalkey".into(), "line-1".into())), "{format:?}");
        assert!(format.id.is_some() || (event.id, &event.source) == (original.id, &original.source), "{format:?}");
    }
}

#[test]
fn connects_envelope_is_named_unless_the_format_unwraps_it() {
    let records = [with_value(r#"{"schema":{"type":"string"},"payload":"{}"}"#)];
    for (format, is_named) in [(RecordFormat::plain(), true), (RecordFormat::debezium(), false)] {
        let says = misreadings("orders", Some(&format), &["orders"], &records).concat();
        assert_eq!(says.contains("Kafka Connect's converter"), is_named, "{says}");
    }
}
