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
    let cases: [(Change, &str); 9] = [
        (|_| {}, ""),
        (|it| it["steps"].as_array_mut().unwrap().push(json!({"name": "again", "send": "charge"})), ""),
        (|it| it["steps"][1] = json!({"name": "approval", "wait": "yes", "within": "2d"}), ""),
        (|it| it["state"]["other"] = json!("string?"), ""),
        (|it| it["steps"][2]["name"] = json!("pay"), "\"charge\" is renamed"),
        (|it| it["steps"][0]["each"] = json!({"in": "state.coupon"}), "`each` has changed in \"hold\""),
        (|it| it["on_end"] = json!({}), "the end function"),
        (|it| it["unique_keys"] = json!(true), "`unique_keys`"),
        (|it| it["key"] = json!("cents"), "`key`"),
    ];
    for (change, expected) in cases {
        let mut other = with_end_function();
        change(&mut other);
        let changes = |hashes_state| parse(&with_end_function()).changes_of_keys(&parse(&other), hashes_state).concat();
        let named = changes(false);
        assert!(named.contains(expected) && named.is_empty() == expected.is_empty(), "{expected}: {named}");
        assert!(changes(true).contains("the initial state"));
    }
}

#[test]
fn the_hash_leaves_out_the_defaults_that_no_earlier_release_has_hashed() {
    let version = parse(&second(|it| it["state"]["note"] = json!("string?")));
    assert_eq!(version.unhashed_defaults(&[]), r#"{"coupon":null,"new":7,"note":null}"#);
    assert_eq!(version.unhashed_defaults(&[parse(&first())]), r#"{"new":7,"note":null}"#);
}
