//! The ID and the source that a format gives a record.

use super::*;

#[test]
fn long_numbers_are_distinct_ids_and_a_missing_id_is_reported() {
    let format = RecordFormat::plain().id_field("id");
    let id = |value: &str| event(&format, &record("o1", &[], Some(value))).id;
    assert_ne!(id(r#"{"id":123456789012345678901}"#), id(r#"{"id":123456789012345678902}"#));
    assert_eq!(id(r#"{"id":17,"sent":1}"#), id("\0\0\0\0\x07{\"id\":\"17\",\"sent\":2}"));
    for value in [r#"{"id":null}"#, r#"{"id":" "}"#, "{}", "no JSON"] {
        assert!(mapped(&format, 7, &record("o1", &[], Some(value))).lacks_id, "{value}");
    }
}

#[test]
fn a_record_without_an_id_is_identified_by_its_position_time_and_content() {
    let id = |offset, record: &RawRecord| {
        wire::decode("orders", &mapped(&RecordFormat::plain(), offset, record).record).unwrap().id
    };
    let first = record("o1", &[], Some("{}"));
    let mut later = first.clone();
    later.headers[0].1 = "1799056800001".into();
    let others =
        [id(8, &first), id(7, &later), id(7, &record("o2", &[], Some("{}"))), id(7, &record("o1", &[], Some("[]")))];
    assert!(!others.contains(&id(7, &first)));
    // inboxes store it
    assert_eq!(id(7, &first).to_string(), "01a2e024-3900-7390-bce0-84f8bad5afd6");
    assert_eq!(id(7, &first).get_timestamp().unwrap().to_unix().0, 1_799_056_800);
}

#[test]
fn a_row_that_two_relays_have_sent_has_one_identity_and_one_type() {
    let format = RecordFormat::debezium().type_header("eventType").map_type("OrderPlaced", "placed.v1");
    for id in [ID, "17"] {
        let old = event(&format, &record("o1", &[("id", id), ("eventType", "OrderPlaced")], Some("{}")));
        let own = cloud_event(&[("id", id), ("ce_tenant", "a")]);
        let new = event(&format, &own);
        assert_eq!((new.id, &new.source, &new.kind), (old.id, &old.source, &old.kind));
        assert!(new.headers.contains(&("tenant".to_owned(), "a".to_owned())));
        assert_eq!(new.record_headers(), [("id".to_owned(), id.to_owned())].into());
        assert_eq!(mapped(&format, 7, &own).cloud_event, wire::decode("orders", &own).ok());
    }
}

#[test]
fn copied_attributes_are_ignored() {
    let copied = [(COPIED_HEADERS, ""), ("ce_partitionkey", "upstream"), ("__TypeId__", "Line"), ("id", ID)];
    for format in [RecordFormat::spring(), RecordFormat::spring().id_header("id")] {
        let plain = record("o1", &copied[2..], Some("{}"));
        assert_eq!(mapped(&format, 7, &cloud_event(&copied)), mapped(&format, 7, &plain));
    }
    // except by the format for CloudEvents, which takes only the key from the record
    let original = wire::decode("orders", &cloud_event(&copied)).unwrap();
    let read = event(&RecordFormat::cloud_events(), &cloud_event(&copied));
    assert_eq!((read.id, read.source, read.kind, &*read.key), (original.id, original.source, original.kind, "o1"));
}

#[test]
fn an_event_of_malotes_outbox_has_one_identity_whichever_relay_or_program_sends_it() {
    let identity = |record: RawRecord| {
        let event = event(&RecordFormat::debezium(), &record);
        (event.source, event.id)
    };
    let own = |more: &[(&str, &str)]| cloud_event(&[&[("ce_sequence", "1"), ("ce_id", ID)], more].concat());
    let plain = identity(record("o1", &[("id", ID)], Some("{}")));
    for more in [&[][..], &[("id", ID)], &[("id", "request-1"), ("ce_malotegivenid", "request-1")]] {
        assert_eq!(identity(own(more)), plain, "{more:?}");
    }
    let plain = identity(record("o1", &[("id", "17")], Some("{}")));
    assert_eq!(identity(own(&[("id", "17")])), plain);
    let mut chosen = wire::decode("orders", &own(&[("id", "17"), ("ce_malotegivenid", "17")])).unwrap();
    chosen.headers.push(("id".into(), "17".into()));
    assert_eq!(identity(wire::encode(&chosen)), plain);
}

#[test]
fn a_forwarded_event_gets_its_topics_source_whatever_its_type() {
    let forwarded = cloud_event(&[(FORWARDED, "all-orders")]);
    for format in [RecordFormat::plain(), RecordFormat::plain().map_type("OrderPlaced", "orders")] {
        assert_eq!(event(&format, &forwarded).source, "topic:orders/shop");
        assert_eq!(event(&format, &cloud_event(&[])).source, "shop");
    }
}

#[test]
fn a_record_to_which_another_program_has_given_another_type_is_another_event() {
    let format = RecordFormat::plain().type_header("eventType").map_type("com.shop.Placed", "OrderPlaced");
    for place in [&[(FORWARDED, "all-orders")][..], &[]] {
        for (added, name, is_other_event) in [
            ("eventType", "shipped", true),
            ("eventType", "OrderPlaced", false),
            ("eventType", "com.shop.Placed", false),
            ("tenant", "shipped", false),
        ] {
            let record = cloud_event(&[place, &[(ADDED_HEADER, added), ("eventType", name)]].concat());
            assert_eq!(event(&format, &record).source == "topic:orders", is_other_event, "{added} {name}");
            let kind = event(&format, &record).kind;
            assert_eq!(map_as_on("orders", Some(&format), &at(7), &record, &kind).is_none(), is_other_event);
        }
    }
}

#[test]
fn copies_with_different_added_headers_are_different_events_unless_the_format_names_an_id() {
    let source = |format: &RecordFormat, added: &[(&str, &str)]| {
        let marks = Vec::from_iter(added.iter().map(|(name, _)| (ADDED_HEADER, *name)));
        event(format, &cloud_event(&[&[(FORWARDED, "all-orders"), ("id", ID)], added, &marks].concat())).source
    };
    let plain = RecordFormat::plain();
    let north = source(&plain, &[("warehouse", "north"), ("shift", "1")]);
    assert_eq!(north, source(&plain, &[("shift", "1"), ("warehouse", "north"), ("b3", "7")]));
    assert_ne!(north, source(&plain, &[("warehouse", "south"), ("shift", "1")]));
    assert_eq!(source(&plain, &[("b3", "7")]), source(&plain, &[]));
    let with_id = plain.id_header("id");
    assert_eq!(source(&with_id, &[("warehouse", "north")]), source(&with_id, &[]));
}

#[test]
fn a_record_that_contradicts_an_earlier_one_with_its_id_is_noticed() {
    let copy =
        |id, span| cloud_event(&[(FORWARDED, "all-orders"), ("ce_id", id), ("span", span), (ADDED_HEADER, "span")]);
    let plain = |key, kind, value| record(key, &[("id", ID), ("type", kind)], Some(value));
    let with_header = |name| record("o1", &[("type", "placed"), ("id", ID), (name, "1")], Some("1"));
    let changed = |more: &[(&str, &str)]| RawRecord { payload: Some("[]".into()), ..cloud_event(more) };
    let without_id = RecordFormat::plain();
    let with_id = RecordFormat::plain().id_header("id").type_header("type");
    let first = plain("o1", "placed", "1");
    for (format, first, second, expected) in [
        (&without_id, &copy("1", "x"), copy("1", "x"), None),
        (&without_id, &copy("1", "x"), copy("2", "y"), None),
        (&without_id, &copy("1", "x"), copy("1", "y"), Some(Contradiction::CopiesDiffer)),
        (&without_id, &first, plain("o2", "placed", "1"), None),
        (&without_id, &cloud_event(&[]), cloud_event(&[]), None),
        (&without_id, &cloud_event(&[]), cloud_event(&[("ce_subject", "a")]), Some(Contradiction::HeadersDiffer)),
        (&without_id, &cloud_event(&[]), cloud_event(&[("ce_tracestate", "a=1")]), None),
        (&without_id, &cloud_event(&[]), changed(&[]), Some(Contradiction::SharedId)),
        (&without_id, &cloud_event(&[]), changed(&[("ce_source", "other")]), None),
        (&RecordFormat::cloud_events(), &cloud_event(&[]), changed(&[]), Some(Contradiction::SharedId)),
        (&with_id, &first, first.clone(), None),
        (&with_id, &first, cloud_event(&[("id", ID), (wire::ROW, "true")]), None),
        (&with_id, &first, plain("o2", "placed", "1"), Some(Contradiction::SharedId)),
        (&with_id, &first, plain("o1", "paid", "1"), Some(Contradiction::SharedId)),
        (&with_id, &first, plain("o1", "placed", "2"), Some(Contradiction::SharedId)),
        (&with_id, &first, with_header("warehouse"), Some(Contradiction::HeadersDiffer)),
        (&with_id, &first, with_header("b3"), None),
    ] {
        let mut recent = RecentRecords::default();
        let mut add = |topic, record| recent.add(topic, Some(format), record, &format.map(&at(7), record));
        assert_eq!([add("a", first), add("b", &second), add("a", &second)], [None, None, expected], "{second:?}");
    }
}

#[test]
fn a_serial_id_identifies_an_event_only_on_the_topics_that_it_has_been_on() {
    let format = RecordFormat::plain().id_header("id");
    let on = |topic, more: &[(&str, &str)]| {
        map_as_on(topic, Some(&format), &at(7), &cloud_event(more), "OrderPlaced").is_some()
    };
    assert!(on("orders", &[("id", "7")]));
    assert!(on("invoices", &[("id", "7"), (FORWARDED, "invoices")]));
    assert!(on("invoices", &[("id", ID), ("ce_id", ID)]));
    assert!(!on("invoices", &[("id", "7")]));
}

#[test]
fn an_id_header_is_preferred_in_its_exact_spelling_and_null_is_no_id() {
    let format = RecordFormat::debezium();
    assert_eq!(event(&format, &record("o1", &[("id", ID), ("Id", "7")], Some("{}"))).id.to_string(), ID);
    assert!(mapped(&format, 7, &record("o1", &[("id", "null")], Some("{}"))).lacks_id);
}

#[test]
fn only_a_change_of_identity_conflicts() {
    let stored = RecordFormat::debezium();
    assert_eq!(stored.clone().id_header("ID").type_header("t").skip_tombstones().conflict_with(&stored), None);
    for changed in [RecordFormat::plain(), stored.clone().id_header("eventId"), stored.clone().id_field("id")] {
        assert!(changed.conflict_with(&stored).is_some() && stored.conflict_with(&changed).is_some());
    }
    assert!(RecordFormat::cloud_events().conflict_with(&RecordFormat::plain()).is_some());
    assert_eq!(RecordFormat::plain().conflict_with(&RecordFormat::cloud_events()), None);
    assert!(stored.id_field("id").conflict_with(&RecordFormat::plain().id_field("id")).is_some());
}

#[test]
fn an_event_keeps_the_text_of_its_id_unless_that_is_its_uuid() {
    const UUID: &str = "0197b3c2-7a10-7000-8000-00000000000a";
    let other_texts = ["01JGZ8Q4W5X6Y7Z8A9B0C1D2E3".into(), "7".into(), UUID.replace('-', ""), UUID.to_uppercase()];
    for id in other_texts.iter().map(String::as_str).chain([UUID]) {
        let structured = format!(r#"{{"specversion": "1.0", "id": "{id}", "source": "shop", "type": "placed"}}"#);
        for sent in [cloud_event(&[("ce_id", id)]), record("o1", &[], Some(&structured))] {
            let mapped = event(&RecordFormat::plain().id_field("id"), &sent);
            for received in [wire::decode("orders", &sent).unwrap(), mapped] {
                let original = received.headers.iter().find(|(name, _)| name == "maloteoriginalid");
                assert_eq!(original.map(|(_, text)| text.as_str()), (id != UUID).then_some(id));
            }
        }
    }
    let replaced = event(&RecordFormat::plain().id_header("id"), &cloud_event(&[("ce_id", UUID), ("id", "7")]));
    assert!(replaced.headers.contains(&("maloteoriginalid".into(), UUID.into())), "{:?}", replaced.headers);
}

#[test]
fn the_field_id_is_a_cloud_events_own_id_in_either_mode() {
    let format = RecordFormat::plain().id_field("id");
    let with_entity = |more: &[(&str, &str)]| {
        event(&format, &RawRecord { payload: Some(r#"{"id":"order-1"}"#.into()), ..cloud_event(more) }).id
    };
    let structured = r#"{"specversion":"1.0","id":"17","source":"shop","type":"OrderPlaced","data":{"id":"order-1"}}"#;
    assert_eq!(with_entity(&[]), event(&format, &record("o1", &[], Some(structured))).id);
    assert_eq!(with_entity(&[("ce_sequence", "1"), ("ce_id", ID), ("id", "request-1")]).to_string(), ID);

    assert_eq!(with_entity(&[("ce_id", ID), ("id", ID)]).to_string(), ID);
    let of_old_relay = event(&format, &record("o1", &[], Some(r#"{"id":"order-1"}"#))).id;
    assert_eq!(
        with_entity(&[("id", "17"), (wire::ROW, "true")]),
        of_old_relay,
        "a row of an outbox table is identified as its other copy"
    );
}

#[test]
fn only_the_table_relay_of_any_release_writes_a_row() {
    let format = RecordFormat::plain().id_field("id");
    let payload = r#"{"id":"order-1"}"#;
    let of_old_relay = event(&format, &record("o1", &[], Some(payload))).id;
    let is_row = |record: &RawRecord| event(&format, record).id == of_old_relay;
    for id in [ID, "17"] {
        let row = Envelope {
            id: wire::verbatim::row_event_id("shop", id),
            headers: vec![("id".into(), id.into())],
            payload: payload.into(),
            ..wire::decode("orders", &cloud_event(&[])).unwrap()
        };
        let mut written = wire::encode(&row);
        let mut earlier = written.clone();
        earlier.headers.retain(|(name, _)| name != wire::ROW);
        assert!(is_row(&written) && is_row(&earlier));
        written.headers.reverse();
        assert!(is_row(&written), "a mirror may reorder the headers");

        let mut of_java = earlier.clone();
        of_java.headers[4..7].rotate_right(1);
        let mut without_content_type = earlier.clone();
        without_content_type.headers.remove(6);
        let mut with_other_id = earlier;
        with_other_id.headers.push(("id".into(), "18".into()));
        for foreign in [of_java, without_content_type, with_other_id] {
            assert!(!is_row(&foreign), "{:?}", foreign.headers);
        }
    }
}

#[test]
fn binary_ids_that_look_like_a_string_behind_a_schema_registrys_header_stay_distinct() {
    let id = |long| event(&RecordFormat::debezium(), &record("o1", &[("id", long)], Some("{}"))).id;
    assert_ne!(id("\0\0\0\0\x01\"A\""), id("\0\0\0\0\x02\"A\""));
}

#[test]
fn a_copy_takes_the_source_of_its_original_only_if_malote_has_generated_its_id() {
    let format = RecordFormat::plain();
    let source = |more: &[(&str, &str)]| {
        // SQL's `publish` generates random UUIDs
        let common = [(FORWARDED, "all-orders"), ("ce_id", "0b0e4b52-6b3c-4a53-9d0e-3f1f6f0c7a11")];
        let record = cloud_event(&[&common[..], more].concat());
        let copy = with_identity_of_original(None, &at(7), &record, &mapped(&format, 7, &record).record)?;
        Some(wire::decode("orders", &copy).unwrap().source)
    };
    let sequence = ("ce_sequence", "00000000000000000001");
    assert_eq!(source(&[sequence]).as_deref(), Some("shop"));
    assert_eq!(source(&[sequence, ("ce_malotegivenid", "o1")]), None);
    assert_eq!(source(&[]), None);
}
