//! The rules of each draft, equal subschemas, and schemas without values.

use super::{Schema, failures, summary};
use crate::schema::compare_versions;
use serde_json::{Value, json};

fn object(fields: Value) -> Value {
    json!({ "type": "object", "properties": fields })
}

fn typed(kind: &str) -> Value {
    json!({ "type": kind })
}

fn in_draft(draft: &str, mut schema: Value) -> Value {
    schema["$schema"] = json!(format!("http://json-schema.org/{draft}/schema#"));
    schema
}

/// The failures of `diff`, backward and forward.
fn diff(old: &Value, new: &Value) -> [String; 2] {
    compare_versions(&Schema::new(old).unwrap(), &Schema::new(new).unwrap()).map(|mut differences| {
        differences.retain(|difference| !difference.is_compatible());
        summary(&differences)
    })
}

#[test]
fn a_keyword_applies_from_the_draft_that_introduced_it() {
    const DRAFTS: [&str; 6] = ["draft-04", "draft-06", "draft-07", "draft/2019-09", "draft/2020-12", "unknown"];
    for (first, field) in [
        (1, json!({ "const": 1 })),
        (2, json!({ "if": typed("array"), "then": false })),
        (3, json!({ "$ref": "#/definitions/any", "maxItems": 0 })),
        (4, json!({ "prefixItems": [typed("null")] })),
    ] {
        for (index, draft) in DRAFTS.into_iter().enumerate() {
            let plain =
                in_draft(draft, json!({ "properties": { "a": field }, "definitions": { "any": {} }, "$id": "inner" }));
            let embedded = in_draft("draft/2020-12", json!({ "$ref": "inner", "$defs": { "a": plain } }));
            for reader in [plain, embedded] {
                let failures = failures(&object(json!({ "a": typed("array") })), &reader);
                assert_eq!(summary(&failures).ends_with("rejected"), index >= first, "{reader}");
            }
        }
    }
}

#[test]
fn a_contradiction_beside_a_reference_hides_no_change() {
    let of = |draft, kind| {
        let field = json!({ "type": "array", "$ref": "#/definitions/A" });
        in_draft(draft, json!({ "properties": { "a": field }, "definitions": { "A": typed(kind) } }))
    };
    for (draft, expected) in [("draft-07", "a: rejected"), ("draft/2020-12", "a: undecided")] {
        assert_eq!(diff(&of(draft, "integer"), &of(draft, "string")), [expected; 2]);
    }
}

#[test]
fn references_and_anchors_are_relative_to_the_enclosing_id() {
    let resource =
        |id, kind| json!({ "$id": id, "$ref": "#value", "$defs": { "v": { "$anchor": "value", "type": kind } } });
    let mut referring =
        object(json!({ "a": { "$ref": "https://shop.example/v1/text" }, "b": { "$ref": "../flag#value" } }));
    referring["$id"] = json!("https://shop.example/v1/order");
    referring["$defs"] = json!({ "100%25": resource("text", "string"), "default": resource("/flag", "boolean") });
    assert_eq!(diff(&referring, &object(json!({ "a": typed("string"), "b": typed("boolean") }))), [""; 2]);
}

#[test]
fn a_schema_without_values_is_refused() {
    for empty in [
        json!(false),
        json!({ "not": {} }),
        json!({ "type": "array", "allOf": [typed("object")] }),
        json!({ "type": "string", "enum": [1] }),
        json!({ "type": "integer", "minimum": 2, "maximum": 1 }),
        json!({ "type": "array", "minItems": 2, "maxItems": 1 }),
        json!({ "type": "array", "minItems": 1, "items": false }),
        json!({ "type": "object", "required": ["b"], "additionalProperties": false }),
    ] {
        assert!(Schema::new(&empty).is_err_and(|why| why.contains("no payload satisfies")), "{empty}");
        assert!(Schema::new(&json!({ "anyOf": [empty, typed("null")] })).is_ok(), "{empty}");
        let mut outer = object(json!({ "a": empty }));
        assert!(Schema::new(&outer).is_ok(), "{empty}");
        outer["required"] = json!(["a"]);
        assert!(Schema::new(&outer).is_err_and(|why| why.contains("schema: `a")), "{empty}");
    }
}

#[test]
fn an_equal_subschema_is_skipped_in_any_spelling() {
    let of = |inner: &Value, kind| {
        // too many alternatives to compare
        let unions = vec![json!({ "anyOf": [{ "minLength": 1 }, inner] }); 30];
        let mut schema = object(json!({ "a": object(json!({ "b": { "allOf": unions } })), "n": typed(kind) }));
        schema["$defs"] = json!({ "text": typed("string") });
        schema
    };
    for (one, other) in [
        (typed("string"), json!({ "type": ["string"], "minLength": 0 })),
        (typed("string"), json!({ "allOf": [{ "$ref": "#/$defs/text" }] })),
        (json!({ "type": ["null", "string"] }), json!({ "type": "string", "nullable": true })),
        (json!({ "const": "a" }), json!({ "enum": ["a"] })),
        (json!({ "required": ["a", "b"] }), json!({ "required": ["b", "a"] })),
        (json!(true), json!({ "required": [] })),
    ] {
        assert_eq!(diff(&of(&one, "integer"), &of(&other, "number")), ["", "n: rejected"], "{other}");
    }
}

#[test]
fn a_condition_is_compared_through_its_references() {
    let of = |name, kind| {
        let mut schema = object(json!({ "a": true, "b": true, "c": true, "n": typed(kind) }));
        schema["oneOf"] = json!([{ "required": ["a"] }, { "required": ["b"] }]);
        schema["not"] = json!({ "$ref": "#/$defs/forbidden" });
        schema["$defs"] = json!({ "forbidden": { "required": [name] } });
        schema
    };
    assert_eq!(diff(&of("c", "integer"), &of("c", "number")), ["", "n: rejected"]);
    assert_eq!(diff(&of("c", "integer"), &of("n", "integer")), [": rejected"; 2]);
}

#[test]
fn diff_reports_only_the_shadowing_that_a_change_causes() {
    let union = |first: &Value, second| json!({ "anyOf": [first, object(second)] });
    let (mut browser, device) = (object(json!({ "browser": typed("string") })), json!({ "device": typed("string") }));
    let old = union(&browser, device.clone());
    assert_eq!(diff(&old, &union(&browser, json!({ "device": typed("string"), "model": true }))), [""; 2]);
    assert_eq!(diff(&old, &union(&browser, json!({ "device": typed("integer") }))), ["device: shadowed"; 2]);
    browser["required"] = json!(["browser"]);
    assert_eq!(diff(&union(&browser, device), &old)[0], "device: shadowed");
}

#[test]
fn an_example_satisfies_all_constraints_of_the_writer() {
    let closed = |kind| json!({ "type": "object", "required": ["n"], "properties": { "n": typed(kind), "b": true } });
    for (keyword, value) in [("minProperties", json!(2)), ("dependentRequired", json!({ "n": ["b"] }))] {
        let mut writer = closed("string");
        writer[keyword] = value;
        assert_eq!(summary(&failures(&writer, &closed("integer"))), "n: rejected", "{keyword}");
    }
    for (keyword, value) in [
        ("format", "email"),
        ("format", "uri"),
        ("format", "hostname"),
        ("format", "date-time"),
        ("pattern", "^x-[0-9]+$"),
    ] {
        let of = |length| json!({ "type": "string", keyword: value, "maxLength": length });
        assert_eq!(diff(&of(128), &of(200)), ["", ": rejected"], "{value}");
    }
}

#[test]
fn a_format_limits_the_length_of_a_string() {
    for (format, enough, too_short) in [("uuid", 36, 35), ("date", 10, 9), ("hostname", 255, 250), ("email", 320, 255)]
    {
        let writer = json!({ "type": "string", "format": format });
        let with_limit = |length| summary(&failures(&writer, &json!({ "type": "string", "maxLength": length })));
        assert_eq!([enough, too_short].map(with_limit), ["", ": rejected"], "{format}");
    }
}

#[test]
fn a_wider_schema_is_only_backward_compatible() {
    let tuples = |kind| {
        let tuple =
            |tag| json!({ "type": "array", "prefixItems": [{ "const": tag }, object(json!({ "n": typed(kind) }))] });
        json!({ "anyOf": Vec::from_iter((0..60).map(tuple)) })
    };
    let patterns = |kind| json!({ "type": "object", "patternProperties": { "^a": typed(kind), "^b": true } });
    for (old, new, forward) in [
        (tuples("integer"), tuples("number"), "[1].n: rejected"),
        (patterns("integer"), patterns("number"), "*: rejected"),
        (json!({ "type": "integer", "minimum": 0, "maximum": u64::MAX }), typed("integer"), ": rejected"),
        (json!({ "type": "object", "maxProperties": 0 }), object(json!({ "a": typed("string") })), ": rejected"),
    ] {
        assert_eq!(diff(&old, &new), ["", forward], "{new}");
    }
}
