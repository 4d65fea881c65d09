//! Malformed, recursive and huge schemas get an answer.

use super::{Problem, Schema, compare, failures, random, summary};
use fastrand::Rng;
use serde_json::{Map, Value, json};

/// Definitions `0` to `count`, of which the last is `end`; the root is the first.
fn chain(count: usize, link: impl Fn(Value) -> Value, end: &str) -> Value {
    let links = (0..count).map(|n| (n.to_string(), link(json!({ "$ref": format!("#/$defs/{}", n + 1) }))));
    let definitions: Map<_, _> = links.chain([(count.to_string(), json!({ "type": end }))]).collect();
    json!({ "$ref": "#/$defs/0", "$defs": definitions })
}

fn wide(count: usize, kind: &str) -> Value {
    let fields: Map<_, _> =
        (0..count).map(|n| (format!("f{n}"), json!({ "type": if n == 0 { kind } else { "boolean" } }))).collect();
    json!({ "type": "object", "required": fields.keys().collect::<Vec<_>>(), "properties": fields })
}

#[test]
fn a_malformed_schema_is_refused_with_its_cause() {
    for (schema, why) in [
        (json!([]), "expected an object"),
        (json!({ "amount": 1500, "from": "alice" }), "not a payload's schema"),
        (json!({ "type": "record" }), "not a valid JSON Schema"),
        (json!({ "properties": { "a": { "minimum": "1" } } }), "/properties/a/minimum"),
        (json!({ "type": "string", "pattern": "(" }), "not a valid JSON Schema"),
        (json!({ "$ref": "#/$defs/gone" }), "does not lead to a schema"),
        (json!({ "$ref": "urn:example:order" }), "is neither in this document"),
        (json!({ "type": "object", "$dynamicRef": "#node" }), "$dynamicRef is not supported"),
        (json!({ "$ref": "#" }), "leads back to itself"),
        (json!({ "anyOf": [{ "not": { "$ref": "#" } }] }), "leads back to itself"),
        (chain(40, |next| json!({ "allOf": [next, next] }), "string"), "schemas apply to one value"),
        (chain(5000, |next| next, "string"), "references follow each other"),
        (wide(60_000, "string"), "the limit is"),
    ] {
        let error = Schema::new(&schema).err().unwrap_or_else(|| panic!("accepted, instead of {why}"));
        assert!(error.contains(why), "{error}, instead of {why}");
    }
}

#[test]
fn a_comparison_past_its_limits_is_undecided() {
    let deep = |end| chain(5000, |next| json!({ "type": "object", "properties": { "a": next } }), end);
    let doubling = |end| chain(40, |next| json!({ "type": "object", "properties": { "a": next, "b": next } }), end);
    let unions =
        |end| chain(30, |next| json!({ "allOf": [next], "anyOf": [{ "minLength": 1 }, { "maxLength": 9 }] }), end);
    for of in [&deep as &dyn Fn(&'static str) -> Value, &doubling, &unions] {
        assert_eq!(summary(&failures(&of("string"), &of("boolean"))), ": undecided");
    }
}

#[test]
fn large_ordinary_schemas_are_decided() {
    assert_eq!(summary(&failures(&wide(2000, "string"), &wide(2000, "integer"))), "f0: rejected");
    let doubling = |end| chain(40, |next| json!({ "type": "object", "properties": { "a": next, "b": next } }), end);
    assert_eq!(failures(&doubling("integer"), &doubling("number")), []);
    let codes =
        |count: usize| json!({ "oneOf": (0..count).map(|n| json!({ "const": format!("C{n}") })).collect::<Vec<_>>() });
    assert_eq!(failures(&codes(500), &codes(501)), []);
    assert_eq!(failures(&codes(501), &codes(500))[0].example, Some(json!("C500")));
    let many = failures(&wide(0, "string"), &wide(1000, "string"));
    assert_eq!((many.len(), &many[200].problem), (201, &Problem::Undecided));
}

#[test]
fn a_keyword_with_any_value_does_not_panic() {
    const KEYWORDS: [&str; 24] = [
        "type",
        "properties",
        "required",
        "items",
        "prefixItems",
        "allOf",
        "anyOf",
        "oneOf",
        "enum",
        "const",
        "$ref",
        "$id",
        "nullable",
        "discriminator",
        "dependencies",
        "exclusiveMinimum",
        "maximum",
        "maxItems",
        "minItems",
        "minLength",
        "format",
        "x-aliases",
        "x-other",
        "if",
    ];
    let values =
        json!([null, true, -1, 0, 1e300, u64::MAX, "", "#", "a", [], ["a"], [{}], {}, { "a": 1 }, { "a": ["b"] }]);
    for seed in 0..400 {
        let rng = &mut Rng::with_seed(seed);
        let sound = random::document(rng);
        let mut odd = sound.clone();
        let mut places = Vec::new();
        crate::schema::keywords::each_subschema(&mut odd, &mut |at, _| places.push(at.to_owned()));
        let place = odd.pointer_mut(&places[rng.usize(..places.len())]).expect("a schema");
        place[KEYWORDS[rng.usize(..KEYWORDS.len())]] = values[rng.usize(..15)].clone();
        if let (Ok(sound), Ok(odd)) = (Schema::new(&sound), Schema::new(&odd)) {
            let differences =
                [compare(&sound, &odd, &Default::default()), compare(&odd, &sound, &Default::default())].concat();
            assert!(differences.iter().all(|difference| !difference.why.is_empty()), "seed {seed}");
        }
    }
}

#[test]
fn a_deep_payload_of_a_recursive_union_is_rejected() {
    let variant =
        |op: &str| json!({ "type": "object", "properties": { "op": { "const": op }, "arg": { "$ref": "#" } } });
    let reader =
        Schema::new(&json!({ "oneOf": [variant("not"), variant("neg"), variant("abs"), { "type": "integer" }] }))
            .unwrap();
    let nested = |end| (0..100).fold(end, |arg, _| json!({ "op": "not", "arg": arg }));
    assert_eq!(reader.rejection(&nested(json!(1))), None);
    assert!(reader.rejection(&nested(json!("x"))).is_some());
}
