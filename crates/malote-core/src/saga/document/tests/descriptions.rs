//! What a library says of a version beside its document, in `saga_states`.

use super::versions::first;
use crate::saga::document::{Deployed, Document};
use serde_json::{Value, json};

/// A version whose `charge` reads `lines`, with this schema for a line's `payment`.
fn with_payment(version: u32, payment: Value) -> Document {
    let mut document = first();
    (document["version"], document["state"]["lines"]) = (version.into(), "array?".into());
    document["steps"][2]["fields"] = json!(["lines?"]);
    let line = json!({"properties": {"payment": payment}});
    let declared = Document::parse_all(&json!({"sagas": [document]}).to_string()).unwrap().remove(0);
    declared.with_state_schema(json!({"properties": {"lines": {"items": line}}}))
}

fn card_or_gift(amount: &str) -> Value {
    json!({"x-malote-variants": [{"properties": {amount: {}}}, {"properties": {"code": {}}}]})
}

#[test]
fn the_fields_of_unvalidated_variants_are_compared_if_both_versions_describe_them() {
    let old = with_payment(1, card_or_gift("cents"));
    for (amount, is_renamed) in [("cents", false), ("amount", true)] {
        let new = with_payment(2, card_or_gift(amount));
        assert_eq!(old.members().difference(new.members()).is_some(), is_renamed);
        assert_eq!(!Deployed::new(&[new], []).hazards(&old, &[]).is_empty(), is_renamed);
    }
    let of_earlier_library = with_payment(1, json!({}));
    assert_eq!(of_earlier_library.members().difference(old.members()), None);
    assert!(old.members().completes(of_earlier_library.members()));
    assert!(!of_earlier_library.members().completes(old.members()));
}

#[test]
fn a_declaration_without_descriptions_is_reported() {
    let old = with_payment(1, json!({}));
    let new = with_payment(2, json!({}));
    for (declared, is_reported) in [(new.clone(), false), (new.with_state_schema(Value::Null), true)] {
        let warnings = Deployed::new(&[declared], []).warnings(&old, &[].into());
        assert_eq!(warnings.concat().contains("`malote declaration`"), is_reported, "{warnings:?}");
    }
}

#[test]
fn a_state_that_its_library_cannot_describe_is_reported_unlike_a_flat_one() {
    for (schema, is_reported) in [(json!({"type": "object"}), true), (json!({"x-malote-undos": []}), false)] {
        let [old, new] = [1, 2].map(|version| with_payment(version, json!({})).with_state_schema(schema.clone()));
        let warnings = Deployed::new(&[new], []).warnings(&old, &[].into()).concat();
        assert_eq!(warnings.contains("within `lines` are not compared"), is_reported, "{warnings}");
    }
}

#[test]
fn a_value_is_either_compared_or_reported_as_uncompared() {
    let record = |name: &str| json!({"properties": {name: {"type": "integer"}}, "additionalProperties": {}});
    let typed_map = json!({"type": "object", "additionalProperties": {"type": "integer"}});
    let union = |names: &[&str]| json!({"anyOf": Vec::from_iter(names.iter().map(|name| record(name)))});
    let with_address = json!({"properties": {"cents": {"type": "integer"}, "address": {"properties": {"any": {}}}}});
    for (old, new, is_reported) in [
        (record("cents"), record("cents"), false),
        (record("cents"), with_address, false),
        (typed_map.clone(), typed_map.clone(), false),
        (union(&["cash", "cents"]), union(&["cash", "cents"]), false),
        (json!({}), json!({}), true),
        (json!({}), record("amount"), true),
        (record("cents"), json!({}), true),
        (typed_map, record("amount"), true),
        (json!({"type": "object", "additionalProperties": true}), json!({"type": "object"}), true),
        (json!({"type": "array", "items": {}}), json!({"type": "array", "items": {}}), true),
        (union(&["cash", "cents"]), union(&["cash", "cents", "amount"]), true),
    ] {
        let deployed = Deployed::new(&[with_payment(2, new.clone())], []);
        let warnings = deployed.warnings(&with_payment(1, old.clone()), &[].into()).concat();
        assert_eq!(warnings.contains("within `lines[].payment` are not compared"), is_reported, "{old} {new}");
        assert_eq!(warnings.contains("not compared"), is_reported, "{warnings}");
    }
}
