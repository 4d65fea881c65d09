//! Signals and replies that have another version's name for a field.

use super::{
    json,
    running::Run,
    versions::{first, parse},
};
use crate::saga::{
    ErasedSaga, IgnoredReason, Input, Status, Verdict,
    document::{Document, Waiver},
};
use serde_json::{Value, json};
use std::sync::Arc;

/// A version whose step at this index copies the optional `name` to `cents`. The last step reads that.
fn version(number: u32, step: usize, name: &str) -> Value {
    let mut document = first();
    (document["version"], document["defaults"]) = (number.into(), json!({"cents": 0}));
    document["steps"][step]["done"] = json!({"cents": format!("reply.{name}?")});
    document
}

fn beside(own: Document, other: Document) -> Document {
    let stored: Arc<[Document]> = [own.clone(), other].into();
    own.with_other_versions(&stored)
}

fn is_invalid(document: &Document, payload: &str) -> bool {
    let mut run = Run::start(document, "{'id':'k'}");
    let signal = Input::signal(uuid::Uuid::nil(), "yes", json(payload).into(), None);
    let verdict = run.saga.advance_stored(&mut run.instance, signal).unwrap().verdict;
    verdict == Verdict::Ignored(IgnoredReason::InvalidSignal)
}

#[test]
fn a_signal_with_only_the_name_of_an_earlier_or_a_later_version_is_invalid() {
    for (own, other) in [(1, 2), (2, 1)] {
        let document = beside(parse(&version(own, 1, "own")), parse(&version(other, 1, "other")));
        let payloads = [
            ("{'other':700}", true),
            ("{'own':700}", false),
            ("{'own':700,'other':700}", false),
            ("{'own':700,'other':0}", false),
            ("{'own':null,'other':700}", true),
            ("{'own':0,'other':700}", true),
            ("{'other':null}", false),
            ("{'other':0.0}", false),
            ("{'unknown':700}", false),
        ];
        for (payload, expected) in payloads {
            assert_eq!(is_invalid(&document, payload), expected, "{own}: {payload}");
        }
        for (versions, expected) in [(vec![own], false), (vec![], false), (vec![other], true)] {
            let waiver = Waiver { saga: "order".into(), field: "cents".into(), versions };
            assert_eq!(is_invalid(&document.clone().with_waivers(&[waiver]), "{'other':700}"), expected);
        }
    }
}

#[test]
fn a_signal_may_leave_out_an_added_field_or_one_that_nothing_reads() {
    let mut new = version(2, 1, "amount");
    (new["steps"][1]["done"]["coupon"], new["steps"][2]["fields"]) =
        ("reply.coupon?".into(), json!(["cents", "coupon?"]));
    let old = parse(&version(1, 1, "cents"));
    assert!(!is_invalid(&beside(parse(&new), old.clone()), "{'cents':7,'amount':7}"));
    new["steps"][2]["fields"] = json!(["id"]);
    assert!(!is_invalid(&beside(parse(&new), old), "{'cents':7}"));
}

/// The same as [`version`] for the wait, but the state's field is renamed too.
fn with_field(number: u32, name: &str) -> Document {
    let mut document = first();
    (document["version"], document["defaults"]) = (number.into(), json!({name: 0}));
    document["state"] = json!({"id": "string", name: "integer"});
    document["steps"][1]["done"] = json!([format!("{name}?")]);
    document["steps"][2]["fields"] = json!([name]);
    parse(&document)
}

#[test]
fn different_fields_of_the_state_are_paired_only_with_versions_that_may_send() {
    // the saga's version, the other's, a payload, and whether it is invalid
    for (own, other, payload, expected) in [
        (1, 3, "{'other':7}", true),
        (1, 3, "{'own':0,'other':7}", true),
        (1, 3, "{'own':5,'other':7}", false),
        (2, 1, "{'other':7}", true),
        (2, 1, "{'own':null,'other':7}", false),
    ] {
        let document = beside(with_field(own, "own"), with_field(other, "other"));
        assert_eq!(is_invalid(&document, payload), expected, "{own} {other}: {payload}");
    }
    let stored: Arc<[Document]> = [with_field(1, "other"), with_field(2, "own"), with_field(3, "own")].into();
    assert!(!is_invalid(&stored[2].clone().with_other_versions(&stored), "{'other':7}"));
}

#[test]
fn neither_an_unrelated_field_nor_a_zero_hides_a_renamed_value() {
    let mut old = version(1, 1, "cents");
    old["steps"][1]["done"]["coupon"] = "reply.coupon?".into();
    let document = beside(parse(&old), parse(&version(2, 1, "amount")));
    assert!(is_invalid(&document, "{'amount':7,'coupon':'c'}"));
    let mut run = Run::start(&document, "{'id':'k','cents':900}");
    run.reply("held", "{}");
    run.feed(Input::signal(uuid::Uuid::nil(), "yes", json("{'amount':0}").into(), None));
    run.assert_stuck("it has `reply.amount`");
    run.feed(Input::signal(uuid::Uuid::nil(), "yes", json("{'amount':0,'cents':0}").into(), None));
    assert_eq!(
        (run.instance.status, &*run.sent.last().unwrap().address.operation.leg.step),
        (Status::Running, "charge")
    );
}

#[test]
fn a_renamed_member_counts_and_the_check_warns_of_both_kinds() {
    let [old, new] = [(1, "price"), (2, "amount")].map(|(number, name)| {
        let mut document = version(number, 1, name);
        document["state"]["lines"] = "array?".into();
        document["steps"][1]["done"]["lines"] = "reply.lines?".into();
        document["steps"][2]["fields"] = json!(["lines?"]);
        let line = json!({"properties": {"sku": {}, name: {"default": 0}}});
        parse(&document).with_state_schema(json!({"properties": {"lines": {"items": line}}}))
    });
    let targets = Vec::from_iter(old.renamed_in_signals(&new).into_iter().map(|(target, _)| target));
    assert_eq!(targets, ["cents", "lines[].price"]);
    assert!(old.renamed_in_signals(&old).is_empty());
    let document = beside(old, new);
    assert!(is_invalid(&document, "{'lines':[{'amount':0},{'amount':7}]}"));
    assert!(!is_invalid(&document, "{'lines':[{'amount':7,'price':7}]}"));
}

#[test]
fn a_functions_reply_with_another_versions_name_makes_the_saga_stuck_also_if_its_step_is_renamed() {
    for success in ["held", "reserved"] {
        let mut new = version(2, 0, "amount");
        new["messages"]["hold"]["done"] = success.into();
        let new = parse(&new).with_renamed_replies([("held".into(), success.into())].into());
        let old = parse(&version(1, 0, "cents"));
        let cases = [(beside(old.clone(), new.clone()), "held", "amount"), (beside(new, old), success, "cents")];
        for (document, kind, foreign) in cases {
            let mut run = Run::start(&document, "{'id':'k'}");
            run.reply(kind, &format!("{{'{foreign}':7}}"));
            run.assert_stuck(&format!("it has `reply.{foreign}`"));
            let mut run = Run::start(&document, "{'id':'k'}");
            run.reply(kind, "{'amount':7,'cents':7}");
            assert_eq!(run.instance.status, Status::Running);
        }
    }
}

#[test]
fn a_used_value_that_an_older_replica_does_not_send_has_a_warning_in_both_directions() {
    for (step, target, expected) in
        [(0, "cents", "if \"hold\" returns `Pending`"), (1, "cents", "the signal yes"), (1, "coupon", "")]
    {
        let mut higher = first();
        higher["version"] = 2.into();
        higher["steps"][step]["done"] = json!({target: "reply.added?"});
        let warnings = parse(&first()).added_in_replies(&parse(&higher)).concat();
        assert!(warnings.contains(expected) && warnings.is_empty() == expected.is_empty(), "{target}: {warnings}");
        assert_eq!(parse(&higher).added_in_replies(&parse(&first())).concat(), warnings);
    }
}
