//! The default of a new nullable field, which a library describes beside the document.

use super::versions::{after, first, forbidden, parse, second};
use crate::saga::document::{Deployed, Document, Upgrade};
use serde_json::{Value, json};

/// A version whose `charge` reads `ceiling`, and takes its absence for null.
fn with_ceiling(version: u32, description: &Value) -> Document {
    let mut document = second(|it| it["steps"][2]["fields"] = json!(["cents", "ceiling?"]));
    document["version"] = version.into();
    document["state"]["ceiling"] = "integer?".into();
    let fields = if description.is_null() { json!({}) } else { json!({"ceiling": description}) };
    let states = json!({"order": {version.to_string(): {"x-malote-nullable": fields}}});
    Document::parse_all(&json!({"sagas": [document], "saga_states": states}).to_string()).unwrap().remove(0)
}

#[test]
fn an_older_saga_gets_a_constant_default_in_its_commands_and_by_an_upgrade() {
    let long = "100000000000000000001";
    let (old, new) = (parse(&first()), with_ceiling(2, &json!({"default": long})));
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
fn a_default_that_is_generated_or_has_changed_is_a_hazard_and_an_unknown_one_a_warning() {
    let stored = [parse(&first()), with_ceiling(2, &json!({"default": "500"}))];
    for (description, is_unsafe, is_warned) in [
        (json!({"default": "500"}), false, false),
        (json!({"default": "600"}), true, false),
        (json!({"required": true}), true, false),
        (Value::Null, true, false),
        (json!({}), true, true),
    ] {
        let deployed = Deployed::new(&[with_ceiling(3, &description)], []);
        assert_eq!(forbidden(&deployed, &stored).contains(&"charge"), is_unsafe, "{description}");
        assert_eq!(!deployed.warnings(&stored[0], &[].into()).is_empty(), is_warned, "{description}");
    }
    let generated = with_ceiling(2, &json!({"required": true}));
    let refusal = Upgrade::new(&stored[0], &generated).apply(&after(&["held"])).unwrap_err();
    assert!(refusal.contains("`ceiling` has no constant default"), "{refusal}");
}
