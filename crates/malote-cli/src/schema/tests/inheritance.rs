//! A discriminator on a parent, whose children extend it by `allOf`.

use super::{Schema, failures, summary};
use serde_json::{Value, json};

fn to(name: &str) -> Value {
    json!({ "$ref": format!("#/$defs/{name}") })
}

fn pets(mut root: Value, discriminator: &Value, n: &str) -> Value {
    root["$defs"] = json!({
        "Pet": { "type": "object", "required": ["kind"], "properties": { "kind": { "type": "string" } }, "discriminator": discriminator },
        "Mammal": { "allOf": [to("Pet"), { "properties": { "legs": { "type": "integer" } } }] },
        "Cat": { "allOf": [to("Mammal"), { "required": ["n"], "properties": { "n": { "type": n } } }] },
        "Fish": { "allOf": [to("Pet"), { "properties": { "fins": { "type": "integer" } } }] },
    });
    root
}

fn mapped(target: &str) -> Value {
    json!({ "propertyName": "kind", "mapping": { "cat": target } })
}

#[test]
fn a_change_in_a_child_is_found_wherever_its_parent_is_used() {
    let field = |pet| json!({ "type": "object", "properties": { "pet": pet } });
    for discriminator in [mapped("#/$defs/Cat"), mapped("Cat"), json!({ "propertyName": "kind" }), json!("kind")] {
        for (root, expected) in [
            (to("Pet"), "n: rejected"),
            (to("Mammal"), "n: rejected"),
            (to("Cat"), "n: rejected"),
            (to("Fish"), ""),
            (field(to("Pet")), "pet.n: rejected"),
            (field(json!({ "allOf": [to("Pet")], "nullable": true })), "pet.n: rejected"),
            (field(json!({ "type": "object", "discriminator": mapped("Cat") })), "pet.n: rejected"),
        ] {
            let [old, new] = ["number", "integer"].map(|n| pets(root.clone(), &discriminator, n));
            assert_eq!(summary(&failures(&old, &new)), expected, "{old}");
            assert_eq!(failures(&new, &old), [], "{old}");
        }
    }
}

#[test]
fn a_child_that_cannot_be_found_or_selected_is_refused() {
    assert!(Schema::new(&pets(to("Pet"), &mapped("Lion"), "string")).is_err_and(|why| why.contains("Lion")));
    let mut schema = pets(to("Pet"), &json!("kind"), "string");
    schema["$defs"]["Pet"]["properties"]["kind"]["enum"] = json!(["feline", "Fish"]);
    assert!(Schema::new(&schema).is_err_and(|why| why.contains("Cat")));
}
