//! The rules between two versions that the random programs of `tests/sequential` do not reach.

use crate::saga::{
    Direction, ErasedSaga, Input, OperationId, Reply, Stored,
    document::{Deployed, Document, Fit, Upgrade, Waiver},
    instance::reason::NOT_CALLED,
};
use serde_json::{Value, json};

/// `hold` with its undo, a wait, and the pivot `charge`.
pub(super) fn first() -> Value {
    json!({
        "saga": "order", "version": 1, "key": "id",
        "state": {"id": "string", "cents": "integer", "coupon": "string?"},
        "messages": {"hold": {"done": "held"}, "undo": {"done": "undone"}, "charge": {"done": "charged"}},
        "steps": [
            {"send": "hold", "stuck_on_failure": true, "fields": ["id"], "undo": [{"send": "undo", "fields": ["id"]}]},
            {"wait": "yes", "within": "1d"},
            {"send": "charge", "stuck_on_failure": true, "fields": ["cents"], "pivot": true},
        ],
    })
}

pub(super) type Change = fn(&mut Value);

pub(super) fn second(change: Change) -> Value {
    let mut document = first();
    (document["version"], document["state"]["new"], document["defaults"]) =
        (2.into(), "integer".into(), json!({"new": 7}));
    change(&mut document);
    document
}

pub(super) fn parse(document: &Value) -> Document {
    Document::parse(&document.to_string()).unwrap()
}

pub(super) fn deploy(document: &Value, options: &Value, waived: &[&str]) -> Deployed {
    let declared = Document::parse_all(&json!({"sagas": [document], "saga_options": {"order": options}}).to_string());
    let waiver = |field: &&str| Waiver { saga: "order".into(), field: (*field).into(), versions: Vec::new() };
    Deployed::new(&declared.unwrap(), waived.iter().map(waiver))
}

fn charge_reads_new(document: &mut Value) {
    document["steps"][2]["fields"] = json!(["cents", "new"]);
}

pub(super) fn add_tax(document: &mut Value) {
    charge_reads_new(document);
    document["messages"]["tax"] = json!({"done": "taxed"});
    let tax = json!({"send": "tax", "stuck_on_failure": true, "done": ["new"], "nothing_to_undo": true});
    document["steps"].as_array_mut().unwrap().insert(2, tax);
}

/// The functions of the first version that must not run.
pub(super) fn forbidden(deployed: &Deployed, stored: &[Document]) -> Vec<&'static str> {
    let is_unsafe = |kind: &&str| matches!(deployed.fit(&stored[0], kind, stored), Fit::Unsafe(_));
    ["hold", "undo", "charge"].into_iter().filter(is_unsafe).collect()
}

#[test]
fn a_hazard_names_its_field_and_stops_the_functions_up_to_its_own() {
    let cases: [(Change, &str, &[&str]); 9] = [
        (charge_reads_new, "", &[]),
        (add_tax, "reads `new` from the step \"tax\"", &["hold", "charge"]),
        (
            |it| it["steps"][2]["fields"] = json!(["cents", "coupon?"]),
            "`coupon`, but would get its default",
            &["hold", "charge"],
        ),
        (
            |it| (charge_reads_new(it), it["defaults"] = Value::Null).0,
            "`new`, which has no constant default",
            &["hold", "charge"],
        ),
        (
            |it| (it["steps"][2]["fields"] = json!(["new"]), it["state"].as_object_mut().unwrap().remove("cents")).0,
            "`new` instead of `cents`",
            &["hold", "charge"],
        ),
        (
            |it| (it["steps"][0]["done"], it["steps"][0]["undo"][0]["fields"]) = (json!(["new"]), json!(["id", "new"])),
            "the undo of \"hold\" reads `new`",
            &["hold", "undo"],
        ),
        (
            |it| {
                (it["steps"][0]["done"], it["steps"][1]["when"]) =
                    (json!(["new"]), json!({"path": "state.new", "gt": 0}))
            },
            "returns `new` for the step \"yes\"",
            &["hold"],
        ),
        (
            |it| (it["steps"][1]["done"], it["steps"][0]["undo"][0]["fields"]) = (json!(["new"]), json!(["id", "new"])),
            "the undo of \"hold\" reads `new` from the step \"yes\"",
            &["hold"],
        ),
        (
            |it| {
                add_tax(it);
                it["steps"][2] = json!({"name": "again", "send": "hold", "done": ["new"], "nothing_to_undo": true});
            },
            "from the step \"again\", which this version does not run",
            &["hold", "charge"],
        ),
    ];
    for (change, expected, functions) in cases {
        let (deployed, stored) = (deploy(&second(change), &json!({}), &[]), [parse(&first())]);
        let hazards = Vec::from_iter(deployed.hazards(&stored[0], &stored).iter().map(ToString::to_string)).join("; ");
        assert!(hazards.contains(expected), "{hazards}");
        assert_eq!(forbidden(&deployed, &stored), functions, "{hazards}");
    }
}

#[test]
fn a_hazard_follows_a_rename_and_ends_with_a_waiver_or_for_versions_that_have_run_together() {
    let mut renamed = second(add_tax);
    (renamed["steps"][3]["send"], renamed["messages"]["bill"]) = ("bill".into(), json!({"done": "billed"}));
    let options = json!({"renamed": {"charge": "bill"}});
    let stored =
        |unguarded: [bool; 2]| [0, 1].map(|at| parse([&first(), &renamed][at]).stored_unguarded(unguarded[at]));
    assert_eq!(forbidden(&deploy(&renamed, &options, &["other"]), &stored([true, false])), ["hold", "charge"]);
    assert!(forbidden(&deploy(&renamed, &options, &["new"]), &stored([true, false])).is_empty());
    assert!(forbidden(&deploy(&renamed, &options, &[]), &stored([true, true])).is_empty());
}

#[test]
fn a_further_field_of_an_element_and_a_changed_default_are_hazards() {
    let (mut old, mut between) = (first(), second(charge_reads_new));
    (old["state"]["lines"], old["steps"][0]["each"]) = ("array".into(), json!({"in": "state.lines", "by": "sku"}));
    (between["state"]["lines"], between["steps"][0]) = ("array".into(), old["steps"][0].clone());
    let mut new = between.clone();
    (new["version"], new["defaults"]["new"], new["steps"][0]["fields"]) =
        (3.into(), 9.into(), json!({"qty": "part.qty"}));
    let stored = [&old, &between].map(parse);
    let hazards = deploy(&new, &json!({}), &[]).hazards(&stored[0], &stored);
    assert_eq!(Vec::from_iter(hazards.iter().map(|hazard| &hazard.field)), ["lines", "new"]);
}

#[test]
fn a_step_that_runs_more_or_less_often_than_in_the_later_version_is_a_hazard() {
    let cases: [(Change, &str); 3] = [
        (|it| it["steps"][2]["when"] = json!({"path": "state.cents", "gt": 5}), "may leave out"),
        (|it| it["steps"][2]["optional"] = true.into(), "may leave out"),
        (|it| it["steps"][0]["each"] = json!({"in": "state.coupon"}), "another `each`"),
    ];
    for (change, expected) in cases {
        let mut old = second(add_tax);
        old["version"] = 1.into();
        change(&mut old);
        let hazards = deploy(&second(add_tax), &json!({}), &[]).hazards(&parse(&old), &[]);
        assert!(hazards.first().is_some_and(|hazard| hazard.to_string().contains(expected)), "{expected}: {hazards:?}");
    }
}

#[test]
fn an_older_command_gets_the_default_of_a_new_field() {
    let (deployed, stored) = (deploy(&second(charge_reads_new), &json!({}), &[]), [parse(&first())]);
    let payload = deployed.with_defaults(&stored[0], "charge", br#"{"cents":1.50}"#, &stored);
    assert_eq!(payload.unwrap(), br#"{"cents":1.50,"new":7}"#);
}

#[test]
fn a_lower_release_stands_in_only_if_it_ignores_no_field_that_it_knows_and_no_result() {
    let cases: [(Change, bool); 4] = [
        (charge_reads_new, true),
        (add_tax, false),
        (|it| it["steps"][2]["fields"] = json!(["cents", "coupon?"]), false),
        (|it| it["steps"][2]["fields"] = json!(["new"]), false),
    ];
    for (change, expected) in cases {
        let deployed = deploy(&first(), &json!({}), &[]);
        let higher = parse(&second(change));
        let stands_in = |kind| matches!(deployed.fit(&higher, kind, &[]), Fit::Ahead { is_compatible: true });
        assert_eq!([stands_in("hold"), stands_in("charge")], [true, expected]);
    }
}

#[test]
fn a_lower_release_does_not_stand_in_if_other_steps_share_in_a_result_that_is_read() {
    let version = |number: u32, tax_sets: Option<&str>, hold_sets: &str| {
        let mut document = first();
        document["version"] = number.into();
        document["steps"][0]["done"] = json!([hold_sets]);
        if let Some(field) = tax_sets {
            document["messages"]["tax"] = json!({"done": "taxed"});
            let tax = json!({"send": "tax", "stuck_on_failure": true, "done": [field], "nothing_to_undo": true});
            document["steps"].as_array_mut().unwrap().insert(1, tax);
        }
        document
    };
    for (lower, higher, field, stands_in) in [
        (Some("cents"), Some("cents"), "cents", true),
        (Some("cents"), None, "cents", false),
        (None, Some("cents"), "cents", false),
        (Some("cents"), Some("coupon"), "cents", false),
        (None, Some("coupon"), "cents", true),
        (None, Some("coupon"), "coupon", true),
    ] {
        let fit =
            deploy(&version(1, lower, field), &json!({}), &[]).fit(&parse(&version(2, higher, field)), "hold", &[]);
        assert!(
            matches!(fit, Fit::Ahead { is_compatible } if is_compatible == stands_in),
            "{lower:?} {higher:?} {field}"
        );
    }
}

#[test]
fn functions_that_were_kept_apart_do_not_silently_run_for_each_other() {
    let version = |number: u32| {
        let mut document = first();
        document["version"] = number.into();
        document
    };
    for (kept, stands_in) in [(1, true), (2, false), (3, false), (4, true)] {
        let stored = [1, 2, 3, 4].map(|number| parse(&version(number)).with_kept_functions(number == kept));
        let deployed = deploy(&version(2), &json!({}), &[]);
        let fit = deployed.fit(&stored[3], "charge", &stored);
        assert!(matches!(fit, Fit::Ahead { is_compatible } if is_compatible == stands_in), "{kept}");
        assert_eq!(deployed.warnings(&stored[0], &[].into()).concat().contains("kept their own"), kept == 1);
    }
}

#[test]
fn a_lower_release_does_not_stand_in_after_a_step_that_the_higher_version_has_dropped() {
    let mut lower = second(add_tax);
    lower["version"] = 1.into();
    let fit = deploy(&lower, &json!({}), &[]).fit(&parse(&second(charge_reads_new)), "charge", &[]);
    assert!(matches!(fit, Fit::Ahead { is_compatible: false }));
}

#[test]
fn a_loop_is_withheld_if_it_reads_its_own_new_result() {
    for (is_loop, functions) in [(false, &[][..]), (true, &["hold", "charge"])] {
        let returns_new: Change = |it| (charge_reads_new(it), it["steps"][2]["done"] = json!(["new"])).0;
        let [old, new] = [first(), second(returns_new)].map(|mut document| {
            document["state"]["rooms"] = "array".into();
            document["steps"][2]["each"] = is_loop.then(|| json!({"in": "state.rooms"})).into();
            document
        });
        assert_eq!(forbidden(&deploy(&new, &json!({}), &[]), &[parse(&old)]), functions);
    }
}

#[test]
fn the_undo_of_a_loop_is_withheld_if_it_reads_its_own_new_result() {
    for (is_loop, functions) in [(false, &[][..]), (true, &["undo"])] {
        let returns_new: Change =
            |it| it["steps"][0]["undo"] = json!([{"send": "undo", "fields": ["id", "new"], "done": ["new"]}]);
        let [old, new] = [first(), second(returns_new)].map(|mut document| {
            document["state"]["rooms"] = "array".into();
            document["steps"][0]["each"] = is_loop.then(|| json!({"in": "state.rooms"})).into();
            document
        });
        assert_eq!(forbidden(&deploy(&new, &json!({}), &[]), &[parse(&old)]), functions);
    }
}

#[test]
fn a_lower_release_runs_no_undo_that_may_get_a_new_result_of_a_later_step() {
    for (is_set, expected) in [(false, true), (true, false)] {
        let mut higher = second(if is_set { add_tax } else { charge_reads_new });
        higher["steps"][0]["undo"][0]["fields"] = json!(["id", "new"]);
        let fit = deploy(&first(), &json!({}), &[]).fit(&parse(&higher), "undo", &[]);
        assert_eq!(matches!(fit, Fit::Ahead { is_compatible: true }), expected);
    }
}

fn add_condition_function(document: &mut Value) {
    (document["state"]["when:charge"], document["messages"]["charge.when"]) =
        ("boolean?".into(), json!({"done": "decided"}));
    document["steps"][2]["when"] = json!({"path": "state.when:charge", "eq": true});
    let done = json!({"when:charge": "reply.holds"});
    let condition = json!({"send": "charge.when", "stuck_on_failure": true, "done": done, "nothing_to_undo": true});
    document["steps"].as_array_mut().unwrap().insert(2, condition);
}

#[test]
fn a_function_is_withheld_if_its_condition_tests_a_further_field() {
    let above = |limit| json!({"path": "state.cents", "gt": limit});
    let cases: [(Value, Change, &[&str]); 5] = [
        (above(5), |it| it["steps"][2]["when"] = json!({"path": "state.cents.net", "gt": 9}), &["charge"]),
        (Value::Null, |it| it["steps"][2]["when"] = json!({"path": "state.cents", "gt": 9}), &["charge"]),
        (above(5), |it| it["steps"][2]["when"] = json!({"path": "state.cents", "gt": 9}), &[]),
        (above(5), add_condition_function, &["charge"]),
        (above(5), |_| (), &[]),
    ];
    for (condition, change, functions) in cases {
        let mut old = first();
        old["steps"][2]["when"] = condition;
        assert_eq!(forbidden(&deploy(&second(change), &json!({}), &[]), &[parse(&old)]), functions, "{old}");
        // after a rollback, the lower version's function counts on its condition in the same way
        let mut lower = second(change);
        (lower["version"], old["version"]) = (1.into(), 2.into());
        let stands_in = deploy(&lower, &json!({}), &[]).fit(&parse(&old), "charge", &[]);
        assert_eq!(matches!(stands_in, Fit::Ahead { is_compatible: true }), functions.is_empty(), "{old}");
    }
}

#[test]
fn an_upgrade_past_a_condition_function_needs_its_confirmation() {
    let [from, to] = [1, 2].map(|version| {
        let mut document = second(add_condition_function);
        document["version"] = version.into();
        parse(&document)
    });
    let refusal = |inputs: &[&str], kept: &[String]| {
        Upgrade::new(&from, &to).keeping(kept).and_then(|it| it.apply(&run(&from, inputs))).err()
    };
    assert_eq!(refusal(&["held"], &[]), None);
    assert!(refusal(&["held"], &["hold".into()]).unwrap().contains("has no function as its condition"));
    assert!(refusal(&["held", "yes"], &[]).unwrap().contains("--keep-condition \"charge\""));
    assert_eq!(refusal(&["held", "yes"], &["charge".into()]), None);
}

fn operation(step: &str) -> OperationId {
    OperationId { saga: uuid::Uuid::nil(), leg: step.to_owned().into(), direction: Direction::Do, attempt: 1 }
}

/// Runs the first version with so many of its inputs.
pub(super) fn after(inputs: &[&str]) -> Stored {
    run(&parse(&first()), inputs)
}

pub(super) fn run(document: &Document, inputs: &[&str]) -> Stored {
    let saga = document.saga();
    let mut instance = saga.begin_stored(uuid::Uuid::nil(), r#"{"id":"1","cents":5,"coupon":"x"}"#.into()).unwrap();
    let inputs = inputs.iter().map(|input| match *input {
        "held" => Input::Reply(Reply {
            operation: operation("hold"),
            kind: "held".into(),
            payload: "{}".into(),
            envelope: None,
        }),
        "not called" => Input::GivenUp { operation: operation("charge"), reason: NOT_CALLED.into() },
        signal => Input::signal(uuid::Uuid::nil(), signal, "{}".into(), None),
    });
    for input in [Input::Started].into_iter().chain(inputs) {
        saga.advance_stored(&mut instance, input).unwrap();
    }
    instance
}

#[test]
fn every_element_is_a_part_by_its_position() {
    let mut document = first();
    document["state"]["lines"] = "array".into();
    document["steps"][0]["each"] = json!({"in": "state.lines", "by_position": true});
    document["steps"][0]["fields"] = json!({"sku": "part.sku"});
    assert_eq!(parse(&document).problems(), [""; 0]);
    let saga = parse(&document).beside_earlier_coordinator().saga();
    let state = r#"{"id":"1","cents":5,"lines":[{"sku":"a"},{"sku":"a"}]}"#;
    let mut instance = saga.begin_stored(uuid::Uuid::nil(), state.into()).unwrap();
    let sends = saga.advance_stored(&mut instance, Input::Started).unwrap().sends;
    assert_eq!(Vec::from_iter(sends.iter().map(|send| send.address.operation.leg.to_string())), ["hold#0", "hold#1"]);

    // the later parts would get other elements
    document["steps"][0]["done"] = json!(["lines"]);
    assert!(parse(&document).problems()[0].contains("holds its parts"));
}
