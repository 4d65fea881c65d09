//! The rules between two versions that the random programs of `tests/sequential` do not reach.

use crate::saga::{
    Direction, ErasedSaga, Input, OperationId, Reply, Stored,
    document::{Deployed, Document, Fit, Hazard, Upgrade, Waiver},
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
        let (old, new) = (with_lines(1, &["sku", "price"], change), with_lines(2, members, change));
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
