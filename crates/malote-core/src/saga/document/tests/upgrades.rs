//! The moves of a running saga to another version that are refused, and those that are not.

use super::versions::{Change, add_tax, after, first, parse, run, second};
use crate::{
    port::AuditInfo,
    saga::{ErasedSaga, Input, SagaAction, Status, document::Upgrade},
};
use serde_json::{Value, json};

#[test]
fn a_renamed_field_of_a_signal_refuses_an_upgrade() {
    let version = |number: u32, name: &str| {
        let mut document = first();
        (document["version"], document["steps"][1]["done"]) =
            (number.into(), json!({"coupon": format!("reply.{name}?")}));
        document
    };
    let old = parse(&version(1, "code"));
    for (name, is_renamed) in [("code", false), ("voucher", true)] {
        let refusal = Upgrade::new(&old, &parse(&version(2, name))).apply(&run(&old, &["yes"])).err();
        assert_eq!(refusal.is_some_and(|why| why.contains("keeps the signal")), is_renamed);
    }
}

#[test]
fn an_upgrade_does_not_put_an_unfinished_or_dependent_group_in_sequence() {
    let version = |number: u32, is_group: bool, wait_sets: &str| {
        let mut document = first();
        document["version"] = number.into();
        document["steps"][1]["done"] = json!([format!("{wait_sets}?")]);
        document["steps"][0]["fields"] = json!(["id", "cents"]);
        let steps = document["steps"].as_array_mut().unwrap();
        steps.swap(0, 1);
        if is_group {
            let group = Vec::from_iter(steps.drain(..2));
            steps.insert(0, json!({"parallel": group}));
        }
        parse(&document)
    };
    let cases: [(&[&str], &str, bool); 5] = [
        (&[], "coupon", false),
        (&["held"], "coupon", false),
        (&["yes"], "coupon", false),
        (&["held", "yes"], "coupon", true),
        (&["held", "yes"], "cents", false),
    ];
    for (inputs, wait_sets, may_move) in cases {
        for (from, to) in [(1, 2), (2, 1)] {
            let from = version(from, true, wait_sets);
            let instance = run(&from, inputs);
            let refusal = Upgrade::new(&from, &version(to, false, wait_sets)).apply(&instance).err();
            assert_eq!(
                refusal.as_ref().map(|why| why.contains("in parallel")),
                (!may_move).then_some(true),
                "{inputs:?}: {refusal:?}"
            );
            assert!(Upgrade::new(&from, &version(to, true, wait_sets)).apply(&instance).is_ok());
        }
    }
}

#[test]
fn a_saga_does_not_move_back_after_a_function_whose_result_is_divided_differently() {
    let version = |number: u32, tax_sets: Option<&str>| {
        let mut document = first();
        document["version"] = number.into();
        document["steps"][0]["done"] = json!(["cents?"]);
        if let Some(field) = tax_sets {
            document["messages"]["tax"] = json!({"done": "taxed"});
            let tax = json!({"send": "tax", "stuck_on_failure": true, "done": [field], "nothing_to_undo": true});
            document["steps"].as_array_mut().unwrap().insert(2, tax);
        }
        parse(&document)
    };
    for (lower, higher, may_move) in [
        (Some("cents"), None, false),
        (None, Some("cents"), false),
        (Some("cents"), Some("cents"), true),
        (Some("coupon"), None, true),
    ] {
        let from = version(2, higher);
        let refusal = Upgrade::new(&from, &version(1, lower)).apply(&run(&from, &["held"])).err();
        assert_eq!(
            refusal.as_ref().map(|why| why.contains("divides")),
            (!may_move).then_some(true),
            "{lower:?} {higher:?}: {refusal:?}"
        );
    }
}

#[test]
fn a_condition_that_has_missed_a_parallel_result_keeps_its_group_together() {
    let version = |number: u32, is_group: bool| {
        let mut document = first();
        document["version"] = number.into();
        document["steps"][0]["done"] = json!(["cents?"]);
        document["steps"][1]["when"] = json!({"path": "state.cents", "eq": 9});
        let steps = document["steps"].as_array_mut().unwrap();
        if is_group {
            let group = Vec::from_iter(steps.drain(..2));
            steps.insert(0, json!({"parallel": group}));
        }
        parse(&document)
    };
    let from = version(1, true);
    let refusal = Upgrade::new(&from, &version(2, false)).apply(&run(&from, &["held"])).unwrap_err();
    assert!(refusal.contains("in parallel"), "{refusal}");
}

#[test]
fn a_saga_does_not_move_back_after_an_undo_whose_result_is_divided_differently() {
    let version = |number: u32, pivot_has_undo: bool| {
        let mut document = first();
        document["version"] = number.into();
        document["steps"][0]["undo"][0]["done"] = json!(["cents?"]);
        if pivot_has_undo {
            document["steps"][2]["undo"] = json!([{"send": "undo", "on_request": true, "done": ["cents?"]}]);
        }
        parse(&document)
    };
    let from = version(2, true);
    let lower = version(1, false);
    let mut instance = run(&from, &["held"]);
    assert!(Upgrade::new(&from, &lower).apply(&instance).is_ok());
    let act = AuditInfo { actor: "a".into(), reason: "r".into() };
    from.saga().advance_stored(&mut instance, Input::Act(act, SagaAction::Compensate)).unwrap();
    let refusal = Upgrade::new(&from, &lower).apply(&instance).unwrap_err();
    assert!(refusal.contains("divides"), "{refusal}");
}

#[test]
fn an_upgrade_names_the_cause_of_its_refusal() {
    let cases: [(&[&str], Change, &str); 13] = [
        (&[], |it| it["steps"][0]["done"] = json!(["new"]), "has other results"),
        (&["held"], |it| it["steps"][0]["done"] = json!(["new"]), "takes `new`"),
        (
            &["held"],
            |it| (it["state"]["x"], it["steps"][2]["fields"]) = ("any?".into(), json!({"x": {"nullable": "state.x"}})),
            "`x` would be null",
        ),
        (&["held"], |it| it["steps"][0]["fields"] = json!(["id", "cents"]), "without `cents`"),
        (&["held", "yes"], add_tax, "passed the place of the step \"tax\""),
        (&["held"], |it| it["steps"][0]["name"] = "other".into(), "\"hold\", which version 2 lacks"),
        (&["held"], |it| it["steps"][1]["wait"] = "yes".into(), ""),
        (
            &["held"],
            |it| (it["steps"][0]["pivot"], it["steps"][2]["pivot"]) = (true.into(), false.into()),
            "moves the pivot",
        ),
        (&["held"], |it| it["steps"][0]["undo"] = Value::Null, "has no compensation"),
        (&["held"], |it| drop(it["state"].as_object_mut().unwrap().remove("coupon")), "a value in `coupon`"),
        (&["held"], |it| it["defaults"] = Value::Null, "`state.new` must be set"),
        (&[], |it| it["steps"][0]["fields"] = json!(["id", "cents"]), "without `cents`"),
        (&["yes"], |it| it["steps"][1]["done"] = json!(["new"]), "keeps the signal yes"),
    ];
    for (inputs, change, expected) in cases {
        let (from, to) = (parse(&first()), parse(&second(change)));
        let refusal = Upgrade::new(&from, &to).apply(&after(inputs)).err().unwrap_or_default();
        assert!(refusal.contains(expected) && refusal.is_empty() == expected.is_empty(), "{expected}: {refusal}");
    }
}

#[test]
fn a_step_whose_parts_have_begun_cannot_move_to_another_list_of_equal_length() {
    let [from, to] = [(1, "wishes"), (2, "offers")].map(|(version, list)| {
        let mut document = first();
        document["version"] = version.into();
        document["defaults"] = json!({"wishes": ["a"], "offers": ["b"]});
        document["state"]["wishes"] = "array".into();
        document["state"]["offers"] = "array".into();
        document["steps"][0]["each"] = json!({"in": format!("state.{list}"), "by_position": true});
        parse(&document)
    });
    let refusal = Upgrade::new(&from, &to).apply(&run(&from, &[])).unwrap_err();
    assert!(refusal.contains("has another `each`"), "{refusal}");
}

#[test]
fn an_upgrade_keeps_a_deadline_and_inserts_a_step_before_a_function_that_was_not_called() {
    let (from, to) = (parse(&first()), parse(&second(add_tax)));
    let upgrade = Upgrade::new(&from, &to);
    for (inputs, sent) in [(&["held"][..], &[][..]), (&["held", "yes", "not called"], &["tax"])] {
        let mut instance = upgrade.apply(&after(inputs)).unwrap();
        assert_eq!(upgrade.next_commands(&instance), [("tax", true), ("charge", true)]);
        let act = AuditInfo { actor: "a".into(), reason: "r".into() };
        let decision = to.saga().advance_stored(&mut instance, Input::Act(act, SagaAction::upgrade(2, &[]))).unwrap();
        assert_eq!(Vec::from_iter(decision.sends.iter().map(|send| &send.message.kind)), sent);
        assert_eq!((instance.status, decision.timers.len()), (Status::Running, sent.len()));
    }
}
