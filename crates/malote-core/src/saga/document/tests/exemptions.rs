//! The changes between two versions that stop only some sagas, or none.

use super::versions::{Change, add_tax, deploy, first, forbidden, parse, second};
use crate::saga::document::{Deployed, Document, Waiver};
use serde_json::json;

#[test]
fn a_result_is_a_hazard_only_if_a_function_can_use_it() {
    let cases: [(Change, &[&str]); 5] = [
        (|it| it["steps"][2]["done"] = json!(["new"]), &[]),
        (|it| it["steps"][2]["refused"] = json!(["new"]), &["hold", "charge"]),
        (|it| it["steps"][1]["done"] = json!(["new"]), &["hold"]),
        // an operator may compensate such a pivot
        (
            |it| {
                it["steps"][2]["done"] = json!(["new"]);
                it["steps"][2]["undo"] = json!([{"send": "undo", "on_request": true}]);
            },
            &["hold", "charge"],
        ),
        // an added step sets it too, and nothing reads it afterwards
        (
            |it| {
                it["steps"][2]["done"] = json!(["new"]);
                let again = json!({"name": "again", "send": "hold", "stuck_on_failure": true, "done": ["new"]});
                it["steps"].as_array_mut().unwrap().push(again);
            },
            &[],
        ),
    ];
    for (change, functions) in cases {
        let mut new = second(change);
        new["steps"][0]["undo"][0]["fields"] = json!(["id", "new"]);
        assert_eq!(forbidden(&deploy(&new, &json!({}), &[]), &[parse(&first())]), functions, "{new}");
    }
}

#[test]
fn a_renamed_step_and_an_added_or_removed_result_need_no_warning() {
    let version = |number: u32, step: &str, result: &str| {
        let mut document = first();
        let decision = format!("when:{step}");
        document["version"] = number.into();
        document["state"][result] = "string?".into();
        document["state"][&decision] = "boolean?".into();
        document["messages"][step] = json!({"done": format!("{step}.done")});
        document["messages"][format!("{step}.when")] = json!({"done": format!("{step}.decided")});
        let when = json!({"path": format!("state.{decision}"), "eq": true});
        document["steps"].as_array_mut().unwrap().extend([
            json!({"send": format!("{step}.when"), "stuck_on_failure": true, "done": {decision: "reply.holds"}}),
            json!({"send": step, "stuck_on_failure": true, "when": when, "done": [format!("{result}?")]}),
        ]);
        document
    };
    let options = json!({"renamed": {"mail": "notify", "mail.when": "notify.when"}});
    let deployed = deploy(&version(2, "notify", "ticket"), &options, &[]);
    assert_eq!(deployed.warnings(&parse(&version(1, "mail", "letter")), &[].into()), [""; 0]);
}

#[test]
fn a_waiver_excuses_the_versions_that_it_names_or_else_all() {
    let declared = Document::parse_all(&json!({"sagas": [second(add_tax)]}).to_string()).unwrap();
    let stored = [parse(&first())];
    for (versions, is_excused) in [(vec![1], true), (vec![3], false), (vec![], true)] {
        let is_unnamed = versions.is_empty();
        let deployed = Deployed::new(&declared, [Waiver { saga: "order".into(), field: "new".into(), versions }]);
        assert_eq!(forbidden(&deployed, &stored).is_empty(), is_excused);
        assert_eq!(deployed.waived_for_any_version(&stored[0], "charge", &stored).is_some(), is_unnamed);
    }
}

#[test]
fn a_member_that_accepts_less_than_before_is_reported() {
    let version = |number: u32, types: &[&str], required: &[&str]| {
        let mut document = first();
        (document["version"], document["state"]["lines"]) = (number.into(), "array?".into());
        let variants = Vec::from_iter(types.iter().map(|kind| json!({"type": kind})));
        let line = json!({"properties": {"weight": {"anyOf": variants}}, "required": required});
        let states = json!({"order": {number.to_string(): {"properties": {"lines": {"items": line}}}}});
        Document::parse_all(&json!({"sagas": [document], "saga_states": states}).to_string()).unwrap().remove(0)
    };
    let old = version(1, &["integer", "null"], &[]);
    for (types, required, expected) in [
        (&["null", "number", "string"][..], &[][..], ""),
        (&[], &[], ""),
        (&["string", "null"], &[], "`lines[].weight` may be integer"),
        (&["integer"], &[], "`lines[].weight` may be null"),
        (&["integer", "null"], &["weight"], "`lines[].weight` may be absent"),
    ] {
        let warnings = Deployed::new(&[version(2, types, required)], []).warnings(&old, &[].into()).concat();
        assert!(warnings.contains(expected) && warnings.is_empty() == expected.is_empty(), "{types:?}: {warnings}");
    }
}

#[test]
fn a_waiver_hides_no_later_change() {
    let stored = [parse(&first()), parse(&second(add_tax))];
    let cases: [(Change, &str); 4] = [
        (|_| (), ""),
        (|it| it["defaults"]["new"] = 200.into(), "differs from that of version 2"),
        (|it| it["steps"][2]["name"] = "duty".into(), "another hazard than the one of version 2"),
        (
            |it| {
                let levy = json!({"name": "levy", "send": "tax", "stuck_on_failure": true, "done": ["new"], "nothing_to_undo": true});
                it["steps"].as_array_mut().unwrap().insert(3, levy);
            },
            "will not run the step \"levy\"",
        ),
    ];
    for (change, expected) in cases {
        let mut third = second(add_tax);
        third["version"] = 3.into();
        change(&mut third);
        let deployed = deploy(&third, &json!({}), &["new"]);
        let mut warnings = deployed.outdated_waivers(&stored[0], &stored);
        warnings.extend(deployed.warnings(&stored[0], &["new".into()].into()));
        warnings.retain(|warning| !warning.contains("will not run the step \"tax\""));
        assert!(warnings.concat().contains(expected) && warnings.is_empty() == expected.is_empty(), "{warnings:?}");
    }
}

#[test]
fn a_field_that_another_function_reads_under_a_new_name_is_reported() {
    let mut old = first();
    old["steps"][0]["fields"] = json!(["id", "coupon?"]);
    for (version, is_reported) in [(&old, true), (&first(), false)] {
        let new = second(|it| {
            it["state"].as_object_mut().unwrap().remove("coupon");
            it["steps"][2]["fields"] = json!(["cents", "new"]);
        });
        let warnings = deploy(&new, &json!({}), &[]).warnings(&parse(version), &[].into()).concat();
        assert_eq!(warnings.contains("default of `new`, and no function reads their `coupon`"), is_reported);
    }
}

#[test]
fn own_functions_hide_no_change_of_a_deferred_result() {
    for (name, is_named) in [("code", false), ("coupon", true)] {
        let (mut old, mut new) = (first(), second(|_| {}));
        old["steps"][2]["done"] = json!({"coupon": "reply.code?"});
        new["steps"][2]["done"] = json!({"coupon": format!("reply.{name}?")});
        let declaration = json!({"sagas": [old, new], "saga_options": {"order": {"own_functions": [1]}}});
        let deployed = Deployed::new(&Document::parse_all(&declaration.to_string()).unwrap(), []);
        assert_eq!(
            deployed.warnings(&parse(&old), &[].into()).concat().contains("`reply.code` from \"charge\""),
            is_named
        );
    }
}
