//! Undos that a version adds or removes, and results that it discards.

use super::versions::{Change, after, first, forbidden, parse, second};
use crate::saga::document::{Deployed, Document, Fit, Upgrade, Waiver};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// `undos` is the list of its real undos, or null.
fn declared(document: &Value, undos: &Value) -> Document {
    let states = json!({"order": {document["version"].to_string(): {"x-malote-undos": undos}}});
    Document::parse_all(&json!({"sagas": [document], "saga_states": states}).to_string()).unwrap().remove(0)
}

#[test]
fn a_change_between_a_real_and_an_empty_undo_is_never_silent() {
    let (real, empty, unknown) = (json!(["undo"]), json!([]), Value::Null);
    let cases = [
        (&real, second(|_| {}), &real, &[][..], ""),
        (&empty, second(|_| {}), &empty, &[], ""),
        (&real, second(|_| {}), &empty, &["undo"], ""),
        (&empty, second(|_| {}), &real, &[], "they will run the undo of \"hold\", which version 2 has added"),
        (&unknown, second(|_| {}), &empty, &[], "they will not run the undo of \"hold\""),
        (&unknown, second(|_| {}), &real, &[], ""),
        (&real, first(), &empty, &[], "they will no longer run the undo of \"hold\""),
        (&empty, first(), &real, &[], ""),
    ];
    for (old, today, new, stopped, warning) in cases {
        let stored = [declared(&first(), old)];
        let deployed = Deployed::new(&[declared(&today, new)], []);
        let warnings = deployed.warnings(&stored[0], &BTreeSet::new()).join("\n");
        assert_eq!(forbidden(&deployed, &stored), stopped, "{old} to {new}");
        assert!(
            warnings.starts_with(warning) && warnings.is_empty() == warning.is_empty(),
            "{old} to {new}: {warnings}"
        );
    }
}

#[test]
fn a_waiver_excuses_a_removed_undo() {
    let waiver = Waiver { saga: "order".into(), field: "undo:hold".into(), versions: vec![1] };
    let deployed = Deployed::new(&[declared(&second(|_| {}), &json!([]))], [waiver]);
    assert!(forbidden(&deployed, &[declared(&first(), &json!(["undo"]))]).is_empty());
}

#[test]
fn after_a_rollback_only_an_undo_of_the_same_kind_stands_in() {
    for (old, new) in [(true, true), (true, false), (false, true), (false, false)] {
        let undos = |is_real| if is_real { json!(["undo"]) } else { json!([]) };
        let deployed = Deployed::new(&[declared(&first(), &undos(old))], []);
        let fit = deployed.fit(&declared(&second(|_| {}), &undos(new)), "undo", &[]);
        assert!(matches!(fit, Fit::Ahead { is_compatible } if is_compatible == (old == new)), "{old} to {new}");
    }
}

#[test]
fn an_upgrade_or_a_rollback_does_not_drop_an_undo_silently() {
    let (real, empty) = (json!(["undo"]), json!([]));
    for (undos, is_refused) in [(&real, false), (&empty, true)] {
        let (from, to) = (declared(&first(), &real), declared(&second(|_| {}), undos));
        let refusal = Upgrade::new(&from, &to).apply(&after(&["held"])).err();
        assert_eq!(refusal.is_some_and(|why| why.contains("whose undo version 2 lacks")), is_refused);

        let stored = [declared(&first(), undos), declared(&second(|_| {}), &real)];
        let warnings = Deployed::new(&stored[..1], []).withheld_undos(&stored[0], &stored);
        assert_eq!(warnings.len(), usize::from(is_refused));
    }
}

#[test]
fn a_discarded_result_is_a_hazard_for_an_earlier_compensation_unless_it_follows_the_pivot() {
    for (writer, stopped) in [("/steps/1", &["hold"][..]), ("/steps/1/undo/0", &["undo"]), ("/steps/3", &[])] {
        let [old, mut new] = [first(), second(|_| {})].map(|mut it| {
            (it["messages"]["book"], it["messages"]["cancel"]) =
                (json!({"done": "booked"}), json!({"done": "cancelled"}));
            let book = json!({"send": "book", "undo": [{"send": "cancel", "fields": ["coupon?"]}]});
            it["steps"].as_array_mut().unwrap().insert(0, book);
            it
        });
        new.pointer_mut(writer).unwrap()["done"] = json!(["coupon"]);
        assert_eq!(forbidden(&Deployed::new(&[declared(&new, &Value::Null)], []), &[parse(&old)]), stopped, "{writer}");
    }
}

#[test]
fn a_discarded_result_is_a_hazard_if_a_condition_or_an_end_event_reads_it() {
    let readers: [(Change, &str, &[&str]); 5] = [
        (|_| {}, "/steps/0", &[]),
        (|it| it["on_end"] = json!({"compensated": {"publish": "failed", "fields": ["coupon?"]}}), "/steps/2", &[]),
        (|it| it["steps"][2]["when"] = json!({"path": "state.coupon", "eq": "a"}), "/steps/0", &["hold"]),
        (|it| it["on_end"] = json!({"completed": {"publish": "paid", "fields": ["coupon?"]}}), "/steps/0", &["hold"]),
        (
            |it| it["on_end"] = json!({"compensated": {"publish": "failed", "fields": ["coupon?"]}}),
            "/steps/0/undo/0",
            &["undo"],
        ),
    ];
    for (add_reader, writer, stopped) in readers {
        let (mut old, mut new) = (first(), second(|_| {}));
        add_reader(&mut old);
        add_reader(&mut new);
        new.pointer_mut(writer).unwrap()["done"] = json!(["coupon"]);
        assert_eq!(forbidden(&Deployed::new(&[declared(&new, &Value::Null)], []), &[parse(&old)]), stopped, "{new}");
    }
}

#[test]
fn a_step_that_needs_an_undo_does_not_run_for_a_saga_that_cannot_call_it() {
    fn without_undo(document: &mut Value) {
        document["steps"][0].as_object_mut().unwrap().remove("undo");
        document["messages"].as_object_mut().unwrap().remove("undo");
        document["steps"][0]["nothing_to_undo"] = true.into();
    }
    let (real, empty) = (json!(["undo"]), json!([]));
    let mut old = first();
    without_undo(&mut old);
    for (undos, stopped) in [(&real, &["hold"][..]), (&empty, &[])] {
        assert_eq!(forbidden(&Deployed::new(&[declared(&second(|_| {}), undos)], []), &[parse(&old)]), stopped);
    }
    let rolled_back = Deployed::new(&[declared(&first(), &real)], []);
    for (newer, undos, stands_in) in
        [(second(without_undo), &empty, false), (second(|_| {}), &empty, false), (second(|_| {}), &real, true)]
    {
        let fit = rolled_back.fit(&declared(&newer, undos), "hold", &[]);
        assert!(matches!(fit, Fit::Ahead { is_compatible } if is_compatible == stands_in), "{newer}");
    }
}
