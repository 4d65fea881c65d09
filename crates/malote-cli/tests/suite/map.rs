//! What `malote map` refuses and advises, and the AsyncAPI documents of the examples.

use crate::common::{ended, folder, malote, root};
use serde_json::Value;
use std::fs;

/// A shop that asks a warehouse, which has one answer; with what is said of their events.
fn asking(contracts: &str) -> String {
    let event = |name: &str| format!(r#"{{"type": "{name}", "topic": "{name}"}}"#);
    let (placed, packed) = (event("placed.v1"), event("packed.v1"));
    format!(
        r#"{{"services": [
            {{"name": "shop", "emits": [{placed}], "routes": [{{"consumes": {packed}, "by": "handler"}}]}},
            {{"name": "warehouse", "routes": [{{"consumes": {placed}, "by": "handler", "emits": [{packed}]}}]}}
        ], "contracts": {{{contracts}}}}}"#
    )
}

#[test]
fn advice_counts_where_it_is_asked_for() {
    let certain = r#""warehouse": {"placed.v1": {"cannot_fail": true}}"#;
    let files = folder(&[("open.json", &asking("")), ("certain.json", &asking(certain))]);
    let (out, err) = ended(&malote(files.path(), &["map", "open.json"]), 0);
    let advice = "malote: advice: warehouse answers placed.v1 with packed.v1 only";
    assert!(out.contains("placed.v1") && err.starts_with(advice) && err.contains("shop waits for packed.v1"), "{err}");
    assert_eq!(ended(&malote(files.path(), &["map", "open.json", "--strict"]), 1).1, err);
    assert_eq!(ended(&malote(files.path(), &["map", "certain.json", "--strict"]), 0).1, "");
}

#[test]
fn strict_settings_refuse_a_flow_without_a_failure_path_or_a_deadline() {
    for (setting, code) in [("", 0), ("strict = true", 1)] {
        let files =
            folder(&[("open.json", &asking("")), ("malote.toml", &format!("flows = ['open.json']\n{setting}"))]);
        let (_, err) = ended(&malote(files.path(), &["map"]), code);
        assert!(err.contains("return another event") && err.contains("schedule an event"), "{err}");
    }
}

#[test]
fn what_services_say_of_their_events_is_compared() {
    let keys = r#""shop": {"placed.v1": {"key": "order"}}, "warehouse": {"placed.v1": {"key": "shelf"}}"#;
    let followed = r#""shop": {"packed.v1": {"always_followed": true}}"#;
    let files = folder(&[("keys.json", &asking(keys)), ("nothing.json", &asking(followed))]);
    let (_, err) = ended(&malote(files.path(), &["map", "keys.json"]), 1);
    assert!(err.contains("placed.v1 is keyed by order for shop, and by shelf for warehouse"), "{err}");
    // a document may contradict itself; then it says nothing
    assert!(!ended(&malote(files.path(), &["map", "nothing.json"]), 0).1.contains("never ends"));
}

#[test]
fn a_step_without_a_limit_is_advised() {
    let event = |name: &str| format!(r#"{{"type": "{name}", "topic": "t"}}"#);
    let (pay, paid) = (event("pay.v1"), event("paid.v1"));
    let shop = format!(
        r#"{{"services": [
            {{"name": "shop", "emits": [{pay}], "routes": [{{"consumes": {paid}, "by": "saga"}}],
              "sagas": [{{"saga": "buy", "version": 3, "steps": [{{"stage": 0, "name": "take money", "kind": "pivot",
                "per_part": false, "conditional": false, "deadline_ms": {}, "attempts": 20, "undone_by": [],
                "asks": {{"command": {pay}, "done": {paid}, "refused": null}}}}]}}]}},
            {{"name": "till", "routes": [{{"consumes": {pay}, "by": "handler", "emits": [{paid}]}}]}}]}}"#,
        u64::MAX
    );
    let files = folder(&[("shop.json", &shop)]);
    let (_, err) = ended(&malote(files.path(), &["map", "shop.json"]), 0);
    let said = "malote: advice: saga buy version 3 of shop waits for ever in its step \"take money\": say .within(…)";
    assert!(err.starts_with(said) && err.lines().count() == 1, "{err}");
}

#[test]
fn names_are_text_in_every_drawing() {
    let event = r#"{"type": "a\"]\n<img src=x>`b`", "topic": "t"}"#;
    let odd = format!(
        r#"{{"services": [{{"name": "end", "emits": [{event}], "terminal": [{event}]}},
                          {{"name": "a b", "routes": []}}, {{"name": "a-b", "routes": []}}]}}"#
    );
    let files = folder(&[("odd.json", &odd)]);
    let drawn = |format: &str| ended(&malote(files.path(), &["map", "odd.json", "--format", format]), 0).0;
    let mermaid = "flowchart LR\n  end_0[\"end\"]\n  a_b_1[\"a b\"]\n  a_b_2[\"a-b\"]\n  \
                   end_0 -.->|\"a]img src=xb\"| nobody0([nobody])\n";
    assert_eq!(drawn("mermaid"), mermaid);
    assert!(drawn("dot").contains("\"end\" -> nobody0 [label=\"a]img src=xb\", style=dashed];"), "{}", drawn("dot"));
}

/// Each example has its document beside its flow, so that a review shows what changes for others. `scripts/asyncapi` gives
/// them to AsyncAPI's own parser.
#[test]
fn the_asyncapi_documents_of_the_examples_are_fresh() {
    for example in ["payments", "orders"] {
        let folder = root().join("examples").join(example);
        let fresh = ended(&malote(&folder, &["map", "flow.json", "--format", "asyncapi"]), 0).0;
        let kept = folder.join("asyncapi.json");
        if std::env::var("MALOTE_WRITE_DOCS").is_ok_and(|yes| yes == "1") {
            fs::write(&kept, &fresh).expect("written");
        }
        let kept = fs::read_to_string(kept).expect("readable");
        assert_eq!(kept, fresh, "write it anew: MALOTE_WRITE_DOCS=1 cargo test -p malote-cli --test suite asyncapi");
    }
}

#[test]
fn one_service_has_an_asyncapi_document_of_its_own() {
    let ledger = |more: &[&str]| malote(&root(), &[&["map", "--service", "ledger"], more].concat());
    let (text, err) = ended(&ledger(&["--format", "asyncapi"]), 0);
    let document: Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!((document["info"]["title"].as_str(), err.as_str()), (Some("ledger"), ""));
    let names = |place: &str| document[place].as_object().expect("an object").keys().cloned().collect::<Vec<_>>();
    assert_eq!(names("channels"), ["payment.approved.v1", "payment.failed.v1", "payment.settled.v1"]);
    let operations =
        ["ledger.receive.payment.approved.v1", "ledger.send.payment.failed.v1", "ledger.send.payment.settled.v1"];
    assert_eq!(names("operations"), operations);
    assert!(ended(&ledger(&[]), 2).1.contains("it is for --format asyncapi"));
    let (_, err) = ended(&malote(&root(), &["map", "--service", "bank", "--format", "asyncapi"]), 2);
    assert!(err.contains("there is no \"bank\"; there are payment, fraud, ledger"), "{err}");
}
