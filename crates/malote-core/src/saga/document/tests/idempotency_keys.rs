//! The changes between two versions that may give a lost saga other idempotency keys.

use super::versions::{Change, first, parse, second};
use serde_json::{Value, json};

fn with_end_function() -> Value {
    let mut document = first();
    document["on_end"] = json!({"function": {"publish": "end"}});
    document
}

#[test]
fn a_change_is_named_unless_it_is_known_to_keep_the_keys() {
    let cases: [(Change, &str); 13] = [
        (|_| {}, ""),
        (|it| it["steps"].as_array_mut().unwrap().push(json!({"name": "again", "send": "charge"})), ""),
        (|it| it["steps"][1] = json!({"name": "approval", "wait": "yes", "within": "2d"}), ""),
        (|it| it["state"]["when:hold"] = json!("boolean?"), ""),
        (|it| it["steps"][2]["name"] = json!("pay"), "\"charge\" is renamed"),
        (|it| it["steps"][0]["each"] = json!({"in": "state.coupon"}), "`each` has changed in \"hold\""),
        (|it| it["on_end"] = json!({}), "the end function"),
        (|it| it["unique_keys"] = json!(true), "`unique_keys`"),
        (|it| it["key"] = json!("cents"), "`key`"),
        (|it| it["state"]["other"] = json!("string?"), "state differs in `other`"),
        (|it| it["state"]["cents"] = json!("string"), "state differs in `cents`"),
        (|it| it["defaults"] = json!({"cents": 1}), "state differs in `cents`"),
        (|it| it["state"] = json!({"id": "string", "cents": "integer"}), "state differs in `coupon`"),
    ];
    for (change, expected) in cases {
        let mut other = with_end_function();
        change(&mut other);
        let changes = |hashes_state| parse(&with_end_function()).changes_of_keys(&parse(&other), hashes_state).concat();
        let all = changes(true);
        assert!(all.contains(expected) && all.is_empty() == expected.is_empty(), "{expected}: {all}");
        assert!(!changes(false).contains("state"));
    }
}

#[test]
fn any_change_of_the_schema_but_its_annotations_may_change_the_keys() {
    let version = |property: &Value| parse(&first()).with_state_schema(json!({"properties": {"title": property}}));
    let date = version(&json!({"format": "date", "title": "Due"}));
    let stored = parse(&first()).with_stored_digest(date.state_digest());
    for (property, is_named) in [
        (json!({"description": "The day.", "format": "date"}), false),
        (json!({"format": "date-time"}), true),
        (json!({"format": "date", "default": {"title": "a"}}), true),
    ] {
        assert_eq!(!stored.changes_of_keys(&version(&property), true).is_empty(), is_named, "{property}");
    }
    assert_eq!(parse(&first()).changes_of_keys(&date, true), ["the state's types or defaults may differ"]);
}

#[test]
fn the_hash_leaves_out_the_defaults_that_no_earlier_release_has_hashed() {
    let schema = json!({"properties": {"coupon": {"default": "none"}}});
    let version = parse(&second(|it| it["state"]["note"] = json!("string?"))).with_state_schema(schema);
    assert_eq!(version.unhashed_defaults(&[]), r#"{"coupon":"none","new":7,"note":null}"#);
    assert_eq!(version.unhashed_defaults(&[parse(&first())]), r#"{"new":7,"note":null}"#);
}
