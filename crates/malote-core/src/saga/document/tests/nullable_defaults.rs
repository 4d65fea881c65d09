//! The default of a new nullable field, which a library describes beside the document.

use super::versions::{after, deploy, first, forbidden, parse, second};
use crate::saga::document::{Deployed, Document, Upgrade};
use serde_json::{Value, json};

/// A version whose `charge` reads `ceiling`, and takes its absence for null.
fn with_ceiling(version: u32, description: &Value) -> Document {
    let mut document = second(|it| it["steps"][2]["fields"] = json!(["cents", "ceiling?"]));
    document["version"] = version.into();
    described(document, description)
}

fn described(mut document: Value, description: &Value) -> Document {
    document["state"]["ceiling"] = "integer?".into();
    let fields = if description.is_null() { json!({}) } else { json!({"ceiling": description}) };
    let states = json!({"order": {document["version"].to_string(): {"x-malote-nullable": fields}}});
    Document::parse_all(&json!({"sagas": [document], "saga_states": states}).to_string()).unwrap().remove(0)
}

#[test]
fn an_older_saga_gets_a_constant_default_in_its_commands_and_by_an_upgrade() {
    let long = "100000000000000000001";
    let old = parse(&first());
    let new = with_ceiling(2, &json!({"default": long}));
    let deployed = Deployed::new(std::slice::from_ref(&new), []);
    assert!(deployed.hazards(&old, &[]).is_empty());
    let payload = deployed.with_defaults(&old, "charge", b"{}", &[]).unwrap();
    assert_eq!(String::from_utf8(payload).unwrap(), format!(r#"{{"ceiling":{long}}}"#));
    assert!(Upgrade::new(&old, &new).apply(&after(&["held"])).unwrap().state.contains(long));
}

#[test]
fn a_null_of_a_version_that_has_the_field_is_not_replaced() {
    let [old, new] = [2, 3].map(|version| with_ceiling(version, &json!({"default": "500"})));
    for declared in [&old, &new] {
        let deployed = Deployed::new(std::slice::from_ref(declared), []);
        assert_eq!(deployed.with_defaults(&old, "charge", b"{}", &[]), None);
    }
}

#[test]
fn a_function_gets_a_null_where_its_own_type_would_take_another_default() {
    let needs_null = |version, description| {
        let mut document = second(|it| it["steps"][2]["fields"] = json!({"ceiling": {"nullable": "state.ceiling"}}));
        document["version"] = version;
        described(document, &description)
    };
    let with_null = with_ceiling(2, &json!({"default": "null"}));
    for (old, description, gets_null) in [
        (&with_null, json!({"default": "500"}), true),
        (&parse(&first()), json!({"default": "null"}), true),
        (&parse(&first()), Value::Null, false),
    ] {
        let payload = Deployed::new(&[needs_null(3.into(), description)], []).with_defaults(old, "charge", b"{}", &[]);
        assert_eq!(payload, gets_null.then(|| br#"{"ceiling":null}"#.to_vec()));
    }
}

#[test]
fn an_upgrade_accepts_a_null_default_that_is_described() {
    for (description, is_accepted) in [(json!({"default": "null"}), true), (Value::Null, false)] {
        let document = second(|it| it["steps"][2]["fields"] = json!({"ceiling": {"nullable": "state.ceiling"}}));
        let upgraded = Upgrade::new(&parse(&first()), &described(document, &description)).apply(&after(&["held"]));
        assert_eq!(upgraded.is_ok(), is_accepted, "{upgraded:?}");
    }
}

#[test]
fn a_field_that_is_no_longer_nullable_is_said_to_get_its_default() {
    let new = second(|it| {
        it["state"]["coupon"] = "string".into();
        it["defaults"]["coupon"] = "none".into();
    });
    let warnings = deploy(&new, &json!({}), &[]).warnings(&parse(&first()), &[].into()).concat();
    assert!(warnings.contains("if their `coupon` is null, they get its default"), "{warnings}");
}

#[test]
fn a_call_in_flight_is_not_upgraded_to_a_version_that_adds_a_nullable_default() {
    for (default, is_refused) in [("500", true), ("null", false)] {
        let old = parse(&first());
        let new = with_ceiling(2, &json!({"default": default}));
        let refusal = Upgrade::new(&old, &new).apply(&after(&["held", "yes"])).err();
        assert_eq!(refusal.is_some_and(|why| why.contains("upgrade it after that reply")), is_refused);
    }
}

#[test]
fn every_change_of_a_default_that_older_sagas_get_is_reported() {
    let descriptions = [json!({"default": "500"}), json!({"default": "600"}), json!({"default": "null"})];
    for (before, now) in descriptions.iter().flat_map(|before| descriptions.iter().map(move |now| (before, now))) {
        let stored = [parse(&first()), with_ceiling(2, before)];
        let raised = Deployed::new(&[with_ceiling(3, now)], []);
        assert_eq!(forbidden(&raised, &stored).contains(&"charge"), before != now, "{before} {now}");
        assert_eq!(raised.warnings(&stored[1], &[].into()).is_empty(), before == now, "{before} {now}");
        let unraised = Deployed::new(&[with_ceiling(2, now)], []);
        assert_eq!(unraised.unversioned_defaults(&stored[0], &stored).is_empty(), before == now, "{before} {now}");
    }
}

#[test]
fn a_generated_default_is_a_hazard_and_an_unreadable_one_a_warning() {
    let stored = [parse(&first())];
    for (description, is_unsafe, is_warned) in
        [(json!({"required": true}), true, false), (json!({}), false, true), (Value::Null, false, false)]
    {
        let deployed = Deployed::new(&[with_ceiling(2, &description)], []);
        assert_eq!(forbidden(&deployed, &stored).contains(&"charge"), is_unsafe, "{description}");
        assert_eq!(!deployed.warnings(&stored[0], &[].into()).is_empty(), is_warned, "{description}");
    }
    let generated = with_ceiling(2, &json!({"required": true}));
    let refusal = Upgrade::new(&stored[0], &generated).apply(&after(&["held"])).unwrap_err();
    assert!(refusal.contains("`ceiling` has no constant default"), "{refusal}");
}
