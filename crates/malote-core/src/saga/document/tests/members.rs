//! The rules for the nested fields of two versions' states.

use super::versions::{Change, after, first, run};
use crate::saga::{
    Stored,
    document::{Deployed, Document, Fit, Hazard, Upgrade},
};
use serde_json::{Value, json};

/// A version whose `charge` reads a list of a union. Its second type has these members; one named `id` has no default.
fn with_lines(version: u32, members: &[&str], change: Change) -> Document {
    let mut document = first();
    (document["version"], document["state"]["lines"]) = (version.into(), "array?".into());
    document["steps"][2]["fields"] = json!(["lines?"]);
    change(&mut document);
    let describe = |name: &str| if name == "id" { json!({}) } else { json!({"default": 0}) };
    let line =
        json!({"properties": Value::from_iter(members.iter().map(|name| (*name, describe(name)))), "required": ["id"]});
    let variants = json!([{"type": "null"}, {"properties": {"price": {}, "amount": {}}}, {"$ref": "#/$defs/Line"}]);
    let state = json!({"properties": {"lines": {"items": {"anyOf": variants}}}, "$defs": {"Line": line}});
    let declaration = json!({"sagas": [document], "saga_states": {"order": {version.to_string(): state}}});
    Document::parse_all(&declaration.to_string()).unwrap().remove(0)
}

#[test]
fn a_new_member_must_be_neither_a_replacement_nor_a_result_nor_without_a_default() {
    let hold_sets_lines: Change = |it| it["steps"][0]["done"] = json!(["lines?"]);
    let cases: [(&[&str], Change, &str, &str); 6] = [
        (&["sku", "price", "note"], |_| (), "", ""),
        (&["sku"], |_| (), "", ""),
        (
            &["sku", "amount"],
            |_| (),
            "`lines[][2].amount` instead of `lines[][2].price`",
            "a value in `lines[][2].price`",
        ),
        (&["sku", "price", "id"], |_| (), "no constant default", "no constant default"),
        (
            &["sku", "price", "tax"],
            hold_sets_lines,
            ".tax`, which the step \"hold\" may set",
            "may set `lines[][2].tax`",
        ),
        (&["sku", "price"], hold_sets_lines, "", ""),
    ];
    let matches = |found: Option<String>, expected: &str| {
        let found = found.unwrap_or_default();
        assert!(found.contains(expected) && found.is_empty() == expected.is_empty(), "{expected}: {found}");
    };
    for (members, change, hazard, refusal) in cases {
        let old = with_lines(1, &["sku", "price"], change);
        let new = with_lines(2, members, change);
        let first_hazard =
            |deployed: &[Document]| Deployed::new(deployed, []).hazards(&old, &[]).first().map(Hazard::to_string);
        matches(first_hazard(std::slice::from_ref(&new)), hazard);
        // only the kept version has that function, and it shares the changed type
        let mut without_charge = first();
        (without_charge["version"], without_charge["steps"][2]["send"]) = (2.into(), "undo".into());
        without_charge["steps"][2]["name"] = "other".into();
        let highest = Document::parse_all(&json!({"sagas": [without_charge]}).to_string()).unwrap().remove(0);
        matches(first_hazard(&[with_lines(1, members, change), highest]), hazard);

        let state = r#"{"id":"1","cents":5,"lines":[{"price":0},{"price":5}]}"#.into();
        matches(Upgrade::new(&old, &new).apply(&Stored { state, ..after(&["held"]) }).err(), refusal);
        let is_unchanged = members == ["sku", "price"];
        assert_eq!(old.members().difference(new.members()).is_none(), is_unchanged);
        let stands_in = Deployed::new(&[old], []).fit(&new, "charge", &[]);
        assert_eq!(matches!(stands_in, Fit::Ahead { is_compatible: true }), is_unchanged);
    }
}

#[test]
fn a_kept_signal_must_have_the_members_of_the_target() {
    let wait_sets_lines: Change = |it| it["steps"][1]["done"] = json!(["lines?"]);
    let old = with_lines(1, &["sku", "price"], wait_sets_lines);
    let cases = [(&["sku", "amount"][..], true), (&["sku", "price", "id"], true), (&["sku", "price", "note"], false)];
    for (members, is_refused) in cases {
        let refusal = Upgrade::new(&old, &with_lines(2, members, wait_sets_lines)).apply(&run(&old, &["yes"])).err();
        assert_eq!(refusal.is_some_and(|why| why.contains("keeps the signal")), is_refused, "{members:?}");
    }
}

#[test]
fn a_version_without_members_takes_those_that_it_has_run_with_or_is_reported() {
    let declared = |version, member| with_lines(version, &["sku", member], |_| ());
    let first = declared(1, "price").with_state_schema(Value::Null).stored_unguarded(true);
    for have_run_together in [true, false] {
        let second = declared(2, "price").stored_unguarded(have_run_together);
        let rolled_back = declared(9, "price").with_state_schema(Value::Null).stored_unguarded(true);
        let stored = first.clone().with_inherited_members([&first, &second, &rolled_back].into_iter());
        let hazards = Deployed::new(&[declared(3, "amount")], []).hazards(&stored, &[]);
        assert_eq!(hazards.is_empty(), !have_run_together);
        for version in [1, 3] {
            let warnings = Deployed::new(&[declared(version, "amount")], []).warnings(&stored, &[].into());
            assert_eq!(warnings.concat().contains("`lines` are not compared"), !have_run_together);
        }
    }
}

#[test]
fn any_schema_is_read_in_bounded_time() {
    fn schema(random: &mut fastrand::Rng, depth: u8) -> Value {
        let mut inner = || schema(random, depth + 1);
        let children = if depth < 4 { vec![inner(), inner()] } else { vec![Value::Null, 1.into()] };
        match random.u8(..6) {
            0 => json!({"$ref": format!("#/$defs/{}", random.u8(..20))}),
            1 => json!({"$ref": random.choice(["#", "", "#/none", "é"]), "items": children}),
            2 => json!({"anyOf": children, "properties": 3}),
            3 => json!({"additionalProperties": children[0], "prefixItems": children[1]}),
            _ => json!({"properties": {"a": children[0], "é.[": children[1]}}),
        }
    }
    for seed in 0..12 {
        let random = &mut fastrand::Rng::with_seed(seed);
        let definitions = Vec::from_iter((0..20).map(|_| schema(random, 0)));
        let schema = json!({"properties": {"cents": schema(random, 0)}, "$defs": definitions});
        let declaration = json!({"saga_states": {"order": {"1": schema}}, "sagas": [first()]});
        let document = Document::parse_all(&declaration.to_string()).unwrap().remove(0);
        assert!(document.members().paths().all(|member| member.starts_with("cents")));
    }
}
